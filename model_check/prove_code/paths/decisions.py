"""The decisions that lead to a path.

Python cannot copy a running function. So each path starts afresh, follows a script of decisions,
and leaves a script for the other side of each fork that it meets after that.

For `if a: ...` followed by `if b: ...`, the first path takes [a, b], and leaves the scripts [not a]
and [a, not b]. This covers all branches only if a second run meets the same conditions in the same
order. So each decision records its condition, and a mismatch leaves the proof open.
"""

from collections.abc import Callable
from dataclasses import dataclass
from math import prod
from typing import NamedTuple

from ionian.model_check.prove_code.values.signals import Undecided

MAX_DECISIONS = 400
"""The limit on the decisions of one path."""


class Decision(NamedTuple):
    """The branch that a path takes at a condition."""

    value: bool
    is_forced: bool
    """Whether the other value is impossible."""
    condition: object
    """Its key. A second run that meets another condition here would lose a branch."""


@dataclass(frozen=True, slots=True)
class Joined:
    """The branches through a call or an `if` that a path takes all at once."""

    ways: tuple[Steps, ...]


type Steps = list[Decision | Joined]
ALONE = Joined(())
"""The path takes a single branch, whose steps follow."""


def paths_without_joins(steps: Steps) -> int:
    """At most how many paths this one would be if no branches were joined."""
    joins = [step for step in steps if isinstance(step, Joined) and step is not ALONE]
    return prod(sum(map(paths_without_joins, each.ways)) for each in joins)


@dataclass(slots=True)
class Script:
    """Steps, and how many of them were taken."""

    steps: Steps
    later: list[Steps]
    """Gets the steps to the other side of each fork."""
    position: int = 0

    @property
    def has_ended(self) -> bool:
        """Whether the next step is a new one."""
        return self.position == len(self.steps)

    def decision(self, condition: object, forced: Callable[[], bool | None]) -> Decision:
        """The next decision. For a new one, `forced` gives the only possible value, or None."""
        if self.has_ended:
            if sum(step is not ALONE for step in self.steps) >= MAX_DECISIONS:
                reason = f"a path has more than {MAX_DECISIONS} decisions"
                raise Undecided(reason, "give the loop or the recursion here a bound")
            value = forced()
            sides = (True, False) if value is None else (value,)
            self.fork([[Decision(side, value is not None, condition)] for side in sides])
        step = self.steps[self.position]
        if not isinstance(step, Decision) or step.condition is not condition:
            raise strayed()
        self.position += 1
        return step

    def joined(self) -> Joined:
        """The next step, at a join."""
        step = self.steps[self.position]
        if not isinstance(step, Joined):
            raise strayed()
        self.position += 1
        return step

    def fork(self, ends: list[Steps]) -> None:
        """This script continues with the first of the ends. Each other one gets its own."""
        self.later += [self.steps + end for end in reversed(ends[1:])]
        self.steps += ends[0]


def strayed() -> Undecided:
    """The error for a path that leaves its script. To continue could lose a branch."""
    advice = "report this as a bug of model_check/prove_code"
    return Undecided("a path runs differently the second time", advice)
