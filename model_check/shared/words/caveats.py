"""What a verdict does not cover: what was assumed, replaced, turned off, skipped or unreached.

Every result has one list of caveats. The gate, the terminal, JSON and the `assert_` functions read
this list and add nothing to it, so they cannot disagree.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

Kind = Literal["assumed", "replaced", "switched_off", "skipped", "never_reached"]
type Effect = Literal["note", "fails_assertion", "not_green"]

NOT_COVERED = "not covered"
TO_SEE_IT = "to see it: "
"""The beginning of a fix that is a whole command. A report prints it so that it can be copied."""


@dataclass(frozen=True)
class Caveat:
    """One limit of a verdict. `str` gives it as the terminal does: `what: names (fix)`.

    Attributes:
        kind: `assumed`, `replaced`, `switched_off`, `skipped` or `never_reached`.
        what: What is the matter with the names, or a whole statement if there are none.
        names: The actions, properties, variables, rules, keys or fields concerned.
        fix: What the user can do about it. Empty if there is nothing to say.
        effect: A `note` is only named. With `not_green`, the gate refuses a passing verdict.
            With `fails_assertion`, the status is 0, but `assert_holds` must be told to allow it.
        routine: Whether the user has chosen this limit, or the method always has it. A report
            highlights the other caveats.
    """

    kind: Kind
    what: str
    names: tuple[str, ...] = ()
    fix: str = ""
    effect: Effect = "note"
    routine: bool = False

    @property
    def statement(self) -> str:
        """The caveat without its fix."""
        return f"{self.what}: {', '.join(self.names)}" if self.names else self.what

    def __str__(self) -> str:
        return f"{self.statement} ({self.fix})" if self.fix else self.statement

    def to_json(self) -> dict[str, object]:
        """An entry of the list `caveats` in JSON."""
        return {**vars(self), "names": list(self.names)}


def naming(
    kind: Kind,
    what: str,
    names: Iterable[str],
    fix: str = "",
    effect: Effect = "note",
    *,
    routine: bool = False,
) -> tuple[Caveat, ...]:
    """A caveat about some names, or none if there are no names."""
    listed = tuple(names)
    return (Caveat(kind, what, listed, fix, effect, routine),) if listed else ()


def not_covered(kind: Kind, *parts: str) -> tuple[Caveat, ...]:
    """A routine caveat about what is beyond a verdict, or none if there are no parts."""
    return naming(kind, NOT_COVERED, parts, routine=True)


def obstacle(caveats: Iterable[Caveat]) -> Caveat | None:
    """The first caveat that rules out a passing verdict."""
    return next((caveat for caveat in caveats if caveat.effect == "not_green"), None)
