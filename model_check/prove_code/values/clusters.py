"""A cluster of any size: a few *watched* nodes, and any number of *unseen* ones.

A path has the ids and the items of the watched nodes, and only counts the unseen ones. The first
watched nodes are those that the call names, such as the node itself and the sender. The last one is
arbitrary. So a real call has a path for each choice of that node, and this follows:

    What all paths claim or require of the last watched node holds for each unseen node.

What a path merely *finds* at the watched nodes says nothing of the others. So a model must never
choose its result by that. It may only refuse, because one refusal leaves the whole proof open.

Take a leader that counts its votes. The result is the sum of one flag for each watched node, plus
an unknown number from 0 to the number of unseen nodes. To show that each counted node has really
voted, the proof claims it of the last watched node, which may be any of them.
"""

import operator
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial

from ionian.model_check.prove_code.values.choices import Case
from ionian.model_check.prove_code.values.lists import as_items, holds_item
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import (
    Bool,
    Int,
    all_of,
    any_of,
    declared,
    flag,
    implies,
    is_formula,
    ite,
    make,
    not_,
    number,
)

LIMIT = 2**63
"""No message can hold a larger id."""


class Cluster(tuple[int, ...]):
    """The ids of the watched nodes. A plain tuple in its place is a whole cluster."""

    role: str
    lowest: int | None
    """No id is below it. With None, an id is any integer."""
    present: tuple[bool, ...]
    """For each watched node: whether it is a member. So the cluster may be smaller."""
    unseen: int
    """The number of all other members."""
    has_a_spare = False
    """Whether the call names only the first node. The second may then be that with a maximum."""

    @property
    def is_bounded(self) -> bool:
        """Whether all nodes are watched, because the proof is for this number of nodes only."""
        return is_zero(self.unseen)

    def size(self) -> int:
        """The number of members, watched and unseen."""
        return sum(self.present) + self.unseen

    def hides(self, node: int) -> bool:
        """Whether an id is that of an unseen node."""
        is_watched = holds_item(self, node)
        if is_watched is True:
            return False
        is_member = make(Int, declared(f"is a {self.role}"), node) != 0
        is_an_id = self.lowest is None or all_of(self.lowest <= node, node < LIMIT)
        return all_of(is_member, not_(is_watched), is_an_id, self.unseen > 0)


def is_zero(count: int) -> bool:
    """Whether a count is the constant 0, whatever the inputs are."""
    return type(count) is int and count == 0


def at_most(name: str, count: int) -> int:
    """A new input from 0 to `count`. If that is the constant 0, no input is needed."""
    if is_zero(count):
        return 0
    found = number(name)
    now.run.define(found <= count)
    return found


@dataclass(frozen=True, eq=False)
class Subset:
    """Some nodes of a cluster, such as the voters of a configuration."""

    flags: tuple[bool, ...]
    """For each watched node: whether it is among them."""
    unseen: int = 0
    """How many unseen nodes are among them."""
    which: int = 0
    """Identifies those unseen nodes: think of all sets of unseen nodes as numbered."""

    @classmethod
    def any(cls, ids: Sequence[int], name: str) -> Subset:
        """An arbitrary subset of the members. `name` labels its inputs."""
        members = enumerate(watched_members(ids), 1)
        flags = tuple(all_of(present, flag(f"{i} in {name}")) for i, (present, _) in members)
        unseen = at_most(f"unseen nodes in {name}", unseen_in(ids))
        return cls(flags, unseen, 0 if is_zero(unseen) else now.run.new(f"unseen {name}", int))

    def size(self) -> int:
        """The number of its nodes."""
        return sum(self.flags) + self.unseen

    def is_filled(self) -> bool:
        """Whether it has a node."""
        return any_of(*self.flags, self.unseen > 0)

    def has_the_unseen_of(self, other: Subset) -> bool:
        """Whether both have the same unseen nodes."""
        are_the_same = any_of(self.unseen == 0, other.unseen == 0, self.which == other.which)
        return all_of(self.unseen == other.unseen, are_the_same)

    def equals(self, other: Subset) -> bool:
        """Whether both have the same nodes."""
        return all_of(same_flags(self.flags, other.flags), self.has_the_unseen_of(other))

    def unless(self, condition: bool, other: Subset) -> Subset:
        """`other if condition else self`, without a fork."""
        pick = partial(ite, condition)
        flags = tuple(map(pick, other.flags, self.flags))
        return Subset(flags, pick(other.unseen, self.unseen), pick(other.which, self.which))


def same_flags(a: Sequence[bool], b: Sequence[bool]) -> bool:
    """Whether two sets have the same watched nodes. As a claim, this is enough for equality."""
    return all_of(*[x is y or _iff(x, y) for x, y in zip(a, b, strict=True)])


def _iff(a: bool, b: bool) -> bool:
    return make(Bool, operator.eq, a, b) if is_formula(a) or is_formula(b) else a == b


def watched_members(ids: Sequence[int]) -> list[Case[int]]:
    """A pair for each watched node: whether it is a member, and its id."""
    present = ids.present if isinstance(ids, Cluster) else [True] * len(ids)
    return list(zip(present, ids, strict=True))


def unseen_in(ids: Sequence[int]) -> int:
    """The number of the members that are not among the ids."""
    return ids.unseen if isinstance(ids, Cluster) else 0


def size_of_cluster(ids: Sequence[int]) -> int:
    """The number of all members, watched or not."""
    return ids.size() if isinstance(ids, Cluster) else len(ids)


def is_unseen(ids: Sequence[int], node: int) -> bool:
    """Whether a node is a member that is not among the ids."""
    return isinstance(ids, Cluster) and ids.hides(node)


def is_member(ids: Sequence[int], node: int) -> bool:
    """Whether a node is a member, watched or not."""
    return any_of(is_unseen(ids, node), *[all_of(c, n == node) for c, n in watched_members(ids)])


def any_member(ids: Sequence[int], name: str) -> int:
    """An arbitrary member. Its input is its position among the ids, starting at 1."""
    options = [*ids, now.run.new(f"unseen {name}", int)] if isinstance(ids, Cluster) else [*ids]
    place = number(name, 1, len(options))
    if isinstance(ids, Cluster):
        allowed = enumerate([*ids.present, ids.hides(options[-1])], 1)
        now.run.define(all_of(*[implies(place == i, is_there) for i, is_there in allowed]))
    return as_items(options).read(place - 1)


@dataclass(frozen=True, eq=False)
class Tally:
    """Some nodes that the code has counted. They may serve the spec as a quorum."""

    role: str
    has_the_last: bool
    """Whether the last watched node is among them."""
    unseen: int
    size: int
    """The code's result. It does not depend on which nodes are watched."""
    among: Subset | None = None
    """The group within which the code has counted; None for the whole cluster."""
    has_reached: bool = False
    """Whether they are the nodes that have reached some number. This is only a hint."""

    def unless(self, condition: bool, other: Tally) -> Tally:
        """`other if condition else self`, without a fork."""
        return Tally(
            self.role,
            ite(condition, other.has_the_last, self.has_the_last),
            ite(condition, other.unseen, self.unseen),
            ite(condition, other.size, self.size),
            self.among and other.among and self.among.unless(condition, other.among),
            other.has_reached,
        )
