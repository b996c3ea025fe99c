"""Byte strings that begin with a configuration.

A symbolic string is only its rank among all strings. Those from some rank on are *marked*, because
a configuration sorts after every command. Functions of the rank give the configuration a number,
and say what follows it. Functions of that number say which ids each group has. So two strings
agree if their numbers are equal. In a replay, `impl/raft/members.py` reads the real bytes.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache
from itertools import combinations
from typing import Any, NamedTuple, cast

import z3

from ionian.impl.raft.members import Members, members_in, without_members
from ionian.model_check.symbolic.paths.inputs import SMALL
from ionian.model_check.symbolic.values import terms
from ionian.model_check.symbolic.values.run import now, running
from ionian.model_check.symbolic.values.terms import (
    Bool,
    Bytes,
    Int,
    all_of,
    any_of,
    implies,
    ite,
    not_,
)

Flags = tuple[bool, ...]
"""For each id of the cluster, in their order in the scene: whether a group has it."""

_FIRST_MARKED = terms.variable(Int, "the first marked rank")
_HEAD = terms.declared("number of the members")
_REST = terms.declared("rank after the members")


class Groups(NamedTuple):
    """The content of a configuration."""

    voters: Flags
    old_voters: Flags
    learners: Flags
    next_voters: Flags

    @property
    def nodes(self) -> Flags:
        """The ids that are in any group."""
        return tuple(map(any_of, *self))

    @property
    def goal(self) -> tuple[Flags, Flags]:
        """The voters and the learners at the end of its change."""
        waits = all_of(any_of(*self.next_voters), not_(any_of(*self.old_voters)))
        pairs = zip(self.next_voters, self.voters, strict=True)
        return tuple(ite(waits, new, old) for new, old in pairs), self.learners


def _iff(a: Any, b: Any) -> Any:
    return a == b


def are_equal(a: Sequence[Flags], b: Sequence[Flags]) -> bool:
    """Whether some groups have the same ids as others."""
    pairs = zip(sum(a, ()), sum(b, ()), strict=True)
    return all_of(*[x is y or terms.make(Bool, _iff, x, y) for x, y in pairs])


def _agree(a: Any, b: Any) -> Any:
    return _HEAD(a) == _HEAD(b)


def _is_marked(rank: Any) -> Any:
    return z3.And(rank > 0, rank >= terms.lift(_FIRST_MARKED))


def _rest(rank: Any) -> Any:
    return z3.If(_is_marked(rank), z3.If(_is_marked(_REST(rank)), 0, _REST(rank)), rank)


def is_marked(data: bytes) -> bool:
    """Whether a string begins with a configuration."""
    if now.is_symbolic:
        return terms.make(Bool, _is_marked, data)
    return members_in(data) is not None


def rest_of(data: bytes) -> bytes:
    """A string without its configuration. No second one follows the first."""
    if now.is_symbolic:
        return terms.make(Bytes, _rest, data)
    return without_members(data)


@cache
def _bit(group: str, place: int) -> Callable[[Any], Any]:
    function = z3.Function(f"{place} in {group}", z3.IntSort(), z3.BoolSort())
    return lambda rank: function(_HEAD(rank))


@cache
def _groups_at(key: object, count: int) -> Groups:
    rank = key.term if isinstance(key, terms.Key) else key
    found = [[terms.make(Bool, _bit(g, i), rank) for i in range(count)] for g in Groups._fields]
    voters = found[0]
    voters[0] = any_of(voters[0], not_(any_of(*voters[1:])))  # the encoding needs a voter
    return Groups(*map(tuple, found))


class Encoding:
    """The configurations of a few ids, and the one with which the cluster has begun."""

    def __init__(self, ids: Sequence[int]) -> None:
        self.ids = ids
        self.first = now.run.new("first members", bytes)
        now.run.define(is_marked(self.first))
        now.run.define(not_(any_of(*sum(self.groups(self.first)[1:], ()))))
        now.run.wish(self._wishes)

    def _wishes(self, _: object) -> list[bool]:
        """In a replay, equal groups have equal numbers, and equal strings have equal ranks."""
        wishes, marked = [_FIRST_MARKED == 3], cast("Sequence[bytes]", range(3, SMALL + 1))
        for a, b in combinations(marked, 2):
            are_alike = are_equal(self.groups(a), self.groups(b))
            wishes.append(implies(are_alike, self.agree(a, b), rest_of(a) != rest_of(b)))
        return wishes + [rest_of(rank) >= b"" for rank in marked]

    def groups(self, held: bytes | Members) -> Groups:
        """Of a marked string, or of `Members`. For any other string, the result means nothing."""
        if now.is_symbolic:
            return _groups_at(terms.key_of(held), len(self.ids))
        members = members_in(held) or Members(()) if isinstance(held, bytes) else held
        groups = [getattr(members, name) for name in Groups._fields]
        now.run.define(all(n in self.ids for group in groups for n in group))
        return Groups(*[tuple(n in group for n in self.ids) for group in groups])

    def agree(self, a: bytes | Members, b: bytes | Members) -> bool:
        """Whether two configurations have the same groups."""
        if now.is_symbolic:
            return terms.make(Bool, _agree, a, b)
        return are_equal(self.groups(a), self.groups(b))

    def in_force(self, data: bytes) -> bytes:
        """A marked string itself. Any other stands for the first members."""
        return ite(is_marked(data), data, self.first)

    def begin_alike(self, a: bytes, b: bytes) -> bool:
        """Whether two strings begin with the same configuration, or both with none."""
        return ite(is_marked(a), all_of(is_marked(b), self.agree(a, b)), not_(is_marked(b)))

    def with_groups(self, groups: Groups) -> bytes:
        """A symbolic string. There must be a voter."""
        made = now.run.new("configuration", bytes)
        now.run.define(all_of(is_marked(made), are_equal(self.groups(made), groups)))
        return made

    def encoded(self, members: bytes, rest: bytes = b"") -> bytes:
        """A symbolic string with the members of another one. The rest must not be marked."""
        made = now.run.new("encoded", bytes)
        now.run.define(all_of(is_marked(made), self.agree(made, members), rest_of(made) == rest))
        return made

    def plain(self, rank: int, value: Callable[[Any], Any]) -> bytes | None:
        """The real bytes of a marked rank in a solution."""
        if not value(terms.make(Bool, _is_marked, rank)):
            return None
        groups = [
            tuple(sorted(value(n) for n, has in zip(self.ids, flags, strict=True) if value(has)))
            for flags in _groups_at(rank, len(self.ids))
        ]
        rest: bytes = value(terms.make(Bytes, _rest, rank))
        with running(None):
            return Members(*groups).encode() + rest
