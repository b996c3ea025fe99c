"""The result of comparing the members' whole states, and how it follows from their hashes.

Two members are equal if their hashes are. Otherwise they differ, unless they declare different
releases; then the answer is unknown.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from itertools import combinations, product
from typing import Literal

from ionian.service.replica.network.frames import Hashed

ADVICE = "to find and repair the difference, see docs/how-to/operate-replicas.md"

# Why a member was not compared.
UNREACHABLE = "it is unreachable"
LATE = "it has not answered in time"
BUSY = "it is still hashing earlier states"
CHANGING = "its state takes long to copy, and kept changing; stop the writes, or allow a pause"
SLOW = "it takes too long to return its state"
FAILED = "its snapshot failed"
IGNORES = 'it has on_difference="ignore"'
OTHER_LAYOUT = "its release declares other fields, another apply_version or another method"

_REMEDIES = {
    UNREACHABLE: "start it or repair its connection, and compare again",
    LATE: "allow more time",
    BUSY: "compare again later",
    SLOW: "request a comparison, or give the object a fast comparable_state()",
    FAILED: "fix that method",
    IGNORES: "request a comparison",
    OTHER_LAYOUT: "compare again after the upgrade",
}
_TO_BE_SURE = "to be sure, give the object a method comparable_state()"
LETS_PASS = (
    'on_difference="stop" only reports the differences that may be harmless: the same values in '
    "other places; other bytes, long strings or JSON; other string keys in a small dict; another "
    "length of a tuple or of a mixed list; and any difference after a change of snapshot(), or of "
    "the type or length of its first result. To stop for every difference, give the object a "
    "method comparable_state(), or write comparable_state = snapshot in its class"
)
_OTHER_ORDER = (
    "this may be harmless, since they hold the same values, rearranged, or with another constant "
    f"of snapshot(); {_TO_BE_SURE}"
)
_OTHER_OUTLINE = (
    "this may be harmless, since it involves keys, tuples, serialized values such as pickles, or "
    f"a change of snapshot(); {_TO_BE_SURE}, or raise apply_version if this is an upgrade"
)


@dataclass(frozen=True)
class StateComparison:
    """Which members had the same state at one log index."""

    index: int
    groups: tuple[tuple[int, ...], ...]
    """The members that were compared, grouped by their state. The largest group comes first."""
    skipped: dict[int, str] = field(default_factory=dict)
    """The other members, each with the reason."""
    caveat: str = ""
    """Why a difference may be harmless, and how to find out."""

    @property
    def differs(self) -> bool:
        """Whether two members had different states."""
        return len(self.groups) > 1

    @property
    def answer(self) -> Literal["equal", "different", "unknown"]:
        """The answer for the whole cluster. It is "equal" only if no member was skipped."""
        if self.differs:
            return "different"
        return "unknown" if self.skipped else "equal"

    @property
    def compared(self) -> tuple[int, ...]:
        """The members in all groups."""
        return tuple(sorted(node for group in self.groups for node in group))

    def __str__(self) -> str:
        if self.differs:
            sides = " versus ".join(map(named, self.groups))
            caveat = f"; {self.caveat}" if self.caveat else ""
            return f"the states differ at index {self.index}: {sides}{caveat}"
        unknown = f"unknown for {named(self.skipped)}; " if self.skipped else ""
        if len(self.compared) > 1:
            return f"{unknown}{named(self.compared)} have the same state at index {self.index}"
        return f"{unknown}no two states were compared at index {self.index}"


def named(nodes: Collection[int]) -> str:
    """Some nodes, in words."""
    *others, last = map(str, nodes)
    return f"nodes {', '.join(others)} and {last}" if others else f"node {last}"


def with_remedy(reason: str) -> str:
    """A reason in `skipped`, followed by what to do about it."""
    remedies = [remedy for start, remedy in _REMEDIES.items() if reason.startswith(start)]
    return "; ".join([reason, *remedies])


def compare(index: int, answers: Mapping[int, Hashed], silent: dict[int, str]) -> StateComparison:
    """Group the members by their hashes. `silent` has those without an answer."""
    skipped = silent | {node: each.problem for node, each in answers.items() if each.problem}
    groups = _groups({node: answers[node] for node in sorted(answers) if node not in skipped})
    if not groups:
        return StateComparison(index, (), dict(sorted(skipped.items())))

    def pairs(one: tuple[int, ...], other: tuple[int, ...]) -> list[tuple[Hashed, Hashed]]:
        return [(answers[a], answers[b]) for a, b in product(one, other)]

    def differ(one: tuple[int, ...], other: tuple[int, ...]) -> bool:
        return any(_differs(*pair) for pair in pairs(one, other))

    # The result shows the largest group that differs from any other, and those others.
    first = next((a for a, b in combinations(groups, 2) if differ(a, b)), groups[0])
    kept = [group for group in groups if group == first or differ(first, group)]
    for group in groups:
        if group not in kept:
            skipped |= dict.fromkeys(group, OTHER_LAYOUT)
    opposed = [pair for a, b in combinations(kept, 2) for pair in pairs(a, b) if _differs(*pair)]
    return StateComparison(index, tuple(kept), dict(sorted(skipped.items())), _caveat(opposed))


def really_differs(one: Hashed, other: Hashed) -> bool:
    """Whether two states differ in a way that no order, serialization or upgrade explains."""
    has_other_contents = one.outline == other.outline and one.contents != other.contents
    return has_other_contents and _differs(one, other)


def _groups(hashed: Mapping[int, Hashed]) -> list[tuple[int, ...]]:
    groups: dict[object, list[int]] = {}
    for node, answer in hashed.items():
        groups.setdefault((answer.state, answer.tuples), []).append(node)
    return sorted(map(tuple, groups.values()), key=lambda group: (-len(group), group))


def _differs(one: Hashed, other: Hashed) -> bool:
    is_equal = (one.state, one.tuples) == (other.state, other.tuples)
    names = one.used | other.used
    is_upgrade = any(one.classes.get(name) != other.classes.get(name) for name in names)
    return not (is_equal or is_upgrade)


def _caveat(opposed: list[tuple[Hashed, Hashed]]) -> str:
    if not opposed or any(really_differs(*pair) for pair in opposed):
        return ""
    return _OTHER_ORDER if all(a.outline == b.outline for a, b in opposed) else _OTHER_OUTLINE
