"""The ladder of a spec: a few scopes that together test each of its rules."""

from __future__ import annotations

from dataclasses import KW_ONLY, dataclass

from ionian.spec.language.values.context import Scope


@dataclass(frozen=True)
class Rung:
    """One scope of a `scope_ladder`. `ionian check SPEC --thorough` explores the rungs in order."""

    scope: Scope
    """The sizes that differ from the spec's `default_scope`, or all sizes."""
    shows: tuple[str, ...] = ()
    """The named rules whose removal violates a property here, and on no earlier rung."""
    _: KW_ONLY
    unreduced: bool = False
    """Whether a search of this scope also ends without `--eager`."""
