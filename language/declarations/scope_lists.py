"""A spec's scope list, `thorough_scopes`: a few scopes that together test each of its rules."""

from dataclasses import KW_ONLY, dataclass

from ionian.language.values.context import Scope


@dataclass(frozen=True)
class ThoroughScope:
    """One entry of `thorough_scopes`. `ionian check SPEC --thorough` explores them in order."""

    scope: Scope
    """The sizes that differ from the spec's `default_scope`, or all sizes."""
    shows: tuple[str, ...] = ()
    """The named rules whose removal should first violate a property here. `check` verifies it."""
    _: KW_ONLY
    unreduced: bool = False
    """Whether a search of this scope also finishes without `--eager`."""
    by_default: bool = False
    """Whether `ionian check SPEC` without options explores this scope after the default one."""
    seconds: float = 0
    """Roughly how long the search takes on two cores. 0 if that is not known."""
    fallback: Scope | None = None
    """Smaller sizes that `--thorough` explores instead, if this scope does not finish in a minute.

    A scope may need a method of search, such as decision diagrams, that a variant cannot use.
    """
    walk: bool = False
    """Whether this scope gets random walks instead of a search, if the spec is not proved.

    `seconds` then chooses their effort, which is counted and not timed. The default is 5.
    """
    constraints: tuple[str, ...] = ()
    """With `walk`: the spec's constraints that the walks obey, so that they get deeper."""


def declares_scopes(cls: type) -> bool:
    """Whether a class sets its scope list itself, and does not inherit it."""
    return "thorough_scopes" in vars(cls)


def has_thorough_scope(value: object) -> bool:
    """Whether a value is meant as a scope list, even if it is malformed."""
    entries = value if isinstance(value, tuple | list) else [value]
    return any(isinstance(entry, ThoroughScope) for entry in entries)
