"""The result of comparing the members' whole states, and how it follows from their hashes."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from ionian.impl.runtime.network.frames import Hashed

ADVICE = "to find and repair the difference, see docs/how-to/compare-replicas.md"
OTHER_LAYOUT = "its release has other fields; compare again after the upgrade"


@dataclass(frozen=True)
class StateComparison:
    """Which members had the same state at one log index."""

    index: int
    groups: tuple[tuple[int, ...], ...]
    """The members that were compared, grouped by their state. The largest group comes first."""
    skipped: dict[int, str] = field(default_factory=dict)
    """The other members, each with the reason."""

    @property
    def differs(self) -> bool:
        """Whether two members had different states."""
        return len(self.groups) > 1

    @property
    def compared(self) -> tuple[int, ...]:
        """The members in all groups."""
        return tuple(sorted(node for group in self.groups for node in group))

    def __str__(self) -> str:
        if self.differs:
            sides = " versus ".join(map(named, self.groups))
            return f"the states differ at index {self.index}: {sides}"
        if len(self.compared) > 1:
            rest = f"; not compared: {named(self.skipped)}" if self.skipped else ""
            return f"{named(self.compared)} have the same state at index {self.index}{rest}"
        return f"no two states were compared at index {self.index}"


def named(nodes: Collection[int]) -> str:
    """Some nodes, in words."""
    *others, last = map(str, nodes)
    return f"nodes {', '.join(others)} and {last}" if others else f"node {last}"


def compare(index: int, answers: Mapping[int, Hashed], silent: dict[int, str]) -> StateComparison:
    """Group the members by their hashes. `silent` has those without an answer."""
    skipped = silent | {node: each.problem for node, each in answers.items() if each.problem}
    hashed = {node: answers[node] for node in sorted(answers) if node not in skipped}
    by_state: dict[bytes, list[int]] = {}
    for node, answer in hashed.items():
        by_state.setdefault(answer.state, []).append(node)
    groups = sorted(map(tuple, by_state.values()), key=len, reverse=True)
    opposed = {a.state for a in hashed.values() if any(conflict(a, b) for b in hashed.values())}
    kept = [group for group in groups if hashed[group[0]].state in opposed] or groups[:1]
    skipped |= {node: OTHER_LAYOUT for group in groups if group not in kept for node in group}
    return StateComparison(index, tuple(kept), dict(sorted(skipped.items())))


def conflict(one: Hashed, other: Hashed) -> bool:
    """Whether two states differ, and no upgrade explains that."""
    return one.state != other.state and not _has_other_fields(one, other)


def _has_other_fields(one: Hashed, other: Hashed) -> bool:
    if any(one.classes.get(name) != other.classes.get(name) for name in one.used | other.used):
        return True
    ours, theirs = one.initial_state, other.initial_state
    if ours < theirs or theirs < ours:
        return True
    # A container that only one node has filled is no excuse: it is a common real difference.
    return ours != theirs and one.code != other.code
