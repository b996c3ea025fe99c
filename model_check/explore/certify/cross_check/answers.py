"""What the cross-check asks the checker about one state of a box."""

from dataclasses import dataclass
from typing import Protocol

from ionian.model_check.explore.common.round_certificate import Box


@dataclass(frozen=True)
class Members:
    """One member of each set of a box, as the row of its local state. Rounds count from 0."""

    round: int
    box: Box
    rows: tuple[int, ...]


@dataclass(frozen=True)
class Evaluation:
    """The rows in which the checker evaluates some invariants.

    They read `shared`, and `local` of the first `nodes` nodes. The rest of a row means nothing.
    """

    invariants: frozenset[str]
    nodes: int
    local: frozenset[str]
    shared: frozenset[str]
    rows: frozenset[int]


@dataclass(frozen=True)
class KnownExit:
    """The rows of the shared value and of the node's local state after an action."""

    action: str
    shared: int
    local: int


class Answers(Protocol):
    """The checker's answers for the box that has only some members."""

    def evaluations(self, members: Members) -> list[Evaluation]:
        """Where the invariants are evaluated, up to the first row in which one fails."""

    def exits(self, members: Members, node: int) -> set[KnownExit]:
        """The results of a node's actions that use shared variables, or always leave the box."""
