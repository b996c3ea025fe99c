"""The result of comparing the members' whole states, and how it follows from their hashes."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from itertools import chain, permutations

from ionian.impl.runtime.network.frames import Hashed

ADVICE = "to find and repair the difference, see docs/how-to/compare-replicas.md"
OTHER_LAYOUT = "its release has other fields; compare again after the upgrade"
UNDECIDED = "its snapshot may differ only in form, which the next comparison decides"
BY_ATTRIBUTES = "their snapshots differ, but the attributes that snapshot() reads are equal"


@dataclass(frozen=True)
class StateComparison:
    """Which members had the same state at one log index."""

    index: int
    groups: tuple[tuple[int, ...], ...]
    """The members that were compared, grouped by their state. The largest group comes first."""
    skipped: dict[int, str] = field(default_factory=dict)
    """The other members, each with the reason."""
    caveat: str = ""
    """Why a difference may be harmless, and how to find out. Or why equality is less sure."""

    @property
    def differs(self) -> bool:
        """Whether two members had different states."""
        return len(self.groups) > 1

    @property
    def compared(self) -> tuple[int, ...]:
        """The members in all groups."""
        return tuple(sorted(node for group in self.groups for node in group))

    def __str__(self) -> str:
        caveat = f"; {self.caveat}" if self.caveat else ""
        if self.differs:
            sides = " versus ".join(map(named, self.groups))
            return f"the states differ at index {self.index}: {sides}{caveat}"
        if len(self.compared) > 1:
            rest = f"; not compared: {named(self.skipped)}" if self.skipped else ""
            same = f"{named(self.compared)} have the same state at index {self.index}"
            return f"{same}{caveat}{rest}"
        return f"no two states were compared at index {self.index}"


def named(nodes: Collection[int]) -> str:
    """Some nodes, in words."""
    *others, last = map(str, nodes)
    return f"nodes {', '.join(others)} and {last}" if others else f"node {last}"


def compare(index: int, answers: Mapping[int, Hashed], silent: dict[int, str]) -> StateComparison:
    """Group the members by their hashes. `silent` has those without an answer."""
    skipped = silent | {node: each.problem for node, each in answers.items() if each.problem}
    hashed = {node: answers[node] for node in sorted(answers) if node not in skipped}
    groups: list[tuple[int, ...]] = []
    for node, answer in hashed.items():
        equal = [group for group in groups if any(_is_equal(answer, hashed[n]) for n in group)]
        groups = [group for group in groups if group not in equal]
        groups.append(tuple(sorted(chain([node], *equal))))
    groups.sort(key=lambda group: (-len(group), group))
    pairs = [(a, b) for one, other in permutations(groups, 2) for a in one for b in other]
    if any(_is_undecided(hashed[a], hashed[b]) for a, b in pairs):
        return StateComparison(index, (), skipped | dict.fromkeys(hashed, UNDECIDED))
    opposed = [(a, b) for a, b in pairs if conflict(hashed[a], hashed[b])]
    kept = [group for group in groups if any(a in group for a, _ in opposed)] or groups[:1]
    skipped |= {node: OTHER_LAYOUT for group in groups if group not in kept for node in group}
    caveat = max((_caveat(hashed[a], hashed[b]) for a, b in opposed), default="")
    if len(kept) == 1 and len({hashed[node].state for node in kept[0]}) > 1:
        caveat = BY_ATTRIBUTES
    return StateComparison(index, tuple(kept), dict(sorted(skipped.items())), caveat)


def conflict(one: Hashed, other: Hashed) -> bool:
    """Whether two states differ, and neither their form nor an upgrade explains that."""
    return not (_is_equal(one, other) or _has_other_fields(one, other))


def may_differ_in_form(one: Hashed, other: Hashed) -> bool:
    """Whether only the objects' attributes can tell if two states are equal."""
    is_hashed = not (one.problem or other.problem)
    return is_hashed and one.state != other.state and one.byte_sum == other.byte_sum


def _is_equal(one: Hashed, other: Hashed) -> bool:
    has_same_attributes = one.attributes == other.attributes != b""
    return one.state == other.state or (has_same_attributes and may_differ_in_form(one, other))


def _is_undecided(one: Hashed, other: Hashed) -> bool:
    has_looked = all(each.attributes or each.obstacle for each in (one, other))
    return may_differ_in_form(one, other) and not has_looked


def _has_other_fields(one: Hashed, other: Hashed) -> bool:
    if any(one.classes.get(name) != other.classes.get(name) for name in one.used | other.used):
        return True
    return one.release != other.release and one.fields != other.fields


def _caveat(one: Hashed, other: Hashed) -> str:
    if may_differ_in_form(one, other) and (obstacle := one.obstacle or other.obstacle):
        fix = "to be sure, make snapshot() return plain values, and sets as sets"
        return f"equal states may give different snapshots here ({obstacle}); {fix}"
    if one.release != other.release:
        return "their code or its global data differs too; if that is an upgrade, compare after it"
    return ""
