"""A cluster of any size: a few *watched* nodes, and any number of *unseen* ones.

A path has the ids and the items of the watched nodes, and only counts the unseen ones. The first
watched nodes are those that the call names, such as the node itself and the sender. The last one is
arbitrary. So a real call has a path for each choice of that node, and this follows:

    What all paths claim or demand of the last watched node holds for each unseen node.

What a path merely *finds* at the watched nodes says nothing of the others. So a model must never
choose its result by that. It may only refuse, because one refusal leaves the whole proof open.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ionian.model_check.symbolic.values.choices import Case
from ionian.model_check.symbolic.values.lists import as_items, holds_item
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.terms import (
    Int,
    all_of,
    any_of,
    declared,
    implies,
    ite,
    make,
    not_,
    number,
)

LIMIT = 2**63
"""No message has room for a larger id."""


class Cluster(tuple[int, ...]):
    """The ids of the watched nodes. A plain tuple in its place is a whole cluster."""

    role: str
    lowest: int
    """No id is below it."""
    present: tuple[bool, ...]
    """For each watched node: whether it is a member. So the cluster may be smaller."""
    unseen: int
    """The number of all other members."""
    has_a_spare = False
    """Whether the call names only the first node. The second may then be that with a maximum."""

    def size(self) -> int:
        """The number of all members."""
        return sum(self.present) + self.unseen

    def hides(self, node: int) -> bool:
        """Whether an id is that of an unseen node."""
        is_watched = holds_item(self, node)
        if is_watched is True:
            return False
        is_member = make(Int, declared(f"is a {self.role}"), node) != 0
        is_an_id = all_of(self.lowest <= node, node < LIMIT)
        return all_of(is_member, not_(is_watched), is_an_id, self.unseen > 0)


def watched_members(ids: Sequence[int]) -> list[Case[int]]:
    """Each id, after the condition under which it is that of a member."""
    present = ids.present if isinstance(ids, Cluster) else [True] * len(ids)
    return list(zip(present, ids, strict=True))


def is_unseen(ids: Sequence[int], node: int) -> bool:
    """Whether a node is a member that is not among the ids."""
    return isinstance(ids, Cluster) and ids.hides(node)


def is_member(ids: Sequence[int], node: int) -> bool:
    """Whether a node is a member, watched or not."""
    return any_of(is_unseen(ids, node), *[all_of(c, n == node) for c, n in watched_members(ids)])


def any_member(ids: Sequence[int], name: str) -> int:
    """Its input is its place among the ids, from 1 on."""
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

    def unless(self, condition: bool, other: Tally) -> Tally:
        """The other one if a condition holds, else this one."""
        return Tally(
            self.role,
            ite(condition, other.has_the_last, self.has_the_last),
            ite(condition, other.unseen, self.unseen),
            ite(condition, other.size, self.size),
        )
