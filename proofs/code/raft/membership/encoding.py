"""How the proof sees a configuration within a command or a snapshot, without modelling bytes.

The core stores members inside ordinary byte strings: a mark, four groups of ids, then anything.
`MARK + b"1,2,3;;4;;" + state` is a snapshot with the voters 1, 2 and 3 and the learner 4. Z3 is
slow with strings, and the code only ever asks a few questions of one: how it compares with
another, whether it holds members, which ones, and what follows them.

So a symbolic string is one integer, its rank among all strings (`../byte_strings.py`), and each
question is an unknown function of that rank. For the snapshot above, with a rank r:

    function                       value here   meaning
    matches(r)                     true         four well-formed groups follow the mark
    h = number of the members(r)   some number  equal numbers mean equal members
    0 in voters(h)                 true         the first watched id, say 1, is a voter
    1 in voters(h)                 false        the second, say 4, is not
    2 in voters(h)                 true         the third, say 2, is; likewise for the other groups
    unseen nodes in voters(h)      1            how many other ids are voters: only 3
    rank after the members(r)      some rank    that of `state`, which may hold members itself

`__init__.py` explains watched and unseen ids. A string is *marked* if its rank is among those that
begin with the mark, and it matches. The mark alone is not enough, because a user's command may
begin with it, too.

The proof holds for all such functions, and so for the real ones. For a counterexample, `plain`
turns Z3's choices back into real bytes, which `impl/raft/members.py` then reads.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache, reduce
from itertools import combinations, compress
from typing import Any, NamedTuple, cast

import z3

from ionian.impl.raft import Members, members_in
from ionian.model_check.prove_code.paths.inputs import SMALL
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.clusters import LIMIT, Subset, is_zero, unseen_in
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.terms import (
    Bool,
    Bytes,
    Int,
    all_of,
    any_of,
    greatest,
    implies,
    ite,
    not_,
)
from ionian.proofs.code.raft.byte_strings import has_the_mark
from ionian.proofs.code.raft.inner import without_members

ROLE = "node"
"""The name of the cluster's ids among the inputs."""
USUAL_MARK = 3
"""A replay prefers this rank for the mark, and the next ones for configurations."""
_MATCHES = z3.Function("matches", z3.IntSort(), z3.BoolSort())
_HEAD = terms.declared("number of the members")
_REST = terms.declared("rank after the members")


type Flags = tuple[bool, ...]
"""For each watched id, the node's own first: whether a group has it."""


class Goal(NamedTuple):
    """The members at the end of a change.

    A change takes up to three entries, and `membership.proceed` derives each from the one before.
    The spec allows any safe change. So without a goal to compare, a leader that ends with other
    members than the caller named would be proved.
    """

    voters: Flags
    learners: Flags


class Groups(NamedTuple):
    """The four fields of `Members`, each as a set of any size.

    `Voters` counts `voters` and `old_voters`, while `_track_followers` reads all four. They may
    overlap in any way here. If they were assumed to be disjoint, or of a certain size, a wrong
    count in the other cases would be proved.
    """

    voters: Subset
    old_voters: Subset
    learners: Subset
    next_voters: Subset

    @property
    def nodes(self) -> Flags:
        """The watched ids that are in any group."""
        return tuple(map(any_of, *[group.flags for group in self]))

    @property
    def deciding(self) -> Flags:
        """The watched voters and old voters."""
        return tuple(map(any_of, self.voters.flags, self.old_voters.flags))

    @property
    def goal(self) -> Goal:
        """Where its change ends."""
        waits = all_of(self.next_voters.is_filled(), not_(self.old_voters.is_filled()))
        return Goal(self.voters.unless(waits, self.next_voters).flags, self.learners.flags)


def are_equal(a: Sequence[Subset], b: Sequence[Subset]) -> bool:
    """Whether some groups have the same ids as others."""
    return all_of(*[x.equals(y) for x, y in zip(a, b, strict=True)])


def is_valid(node: int) -> bool:
    """Whether a configuration can hold an id."""
    return all_of(node > 0, node < LIMIT)


def _agree(a: Any, b: Any) -> Any:
    return _HEAD(a) == _HEAD(b)


def _is_marked(rank: Any) -> Any:
    return z3.And(rank > 0, has_the_mark(rank), _MATCHES(rank))


def _rest(rank: Any) -> Any:
    return z3.If(_is_marked(rank), _REST(rank), rank)


def is_marked(data: bytes) -> bool:
    """Whether a string begins with a configuration."""
    if now.is_symbolic:
        return terms.make(Bool, _is_marked, data)
    return members_in(data) is not None


def rest_of(data: bytes) -> bytes:
    """A string without its first configuration."""
    if now.is_symbolic:
        return terms.make(Bytes, _rest, data)
    return cast("bytes", without_members(data))


@cache
def _bit(group: str, place: int) -> Callable[[Any], Any]:
    function = z3.Function(f"{place} in {group}", z3.IntSort(), z3.BoolSort())
    return lambda rank: function(_HEAD(rank))


def _term_of(key: object) -> Any:
    return key.term if isinstance(key, terms.Key) else key


def _subset_at(rank: object, name: str, flags: Flags, unseen: int) -> Subset:
    """`unseen` is the number of all unseen nodes."""
    if is_zero(unseen):
        return Subset(flags)
    head = terms.make(Int, _HEAD, rank)
    count = terms.make(Int, terms.declared(f"unseen nodes in {name}"), head)
    which = terms.make(Int, terms.declared(f"unseen {name}"), head)
    return Subset(flags, ite(all_of(unseen > 0, count > 0), count, 0), which)


@cache
def _groups_at(key: object, watched: int, key_of_unseen: object) -> Groups:
    rank = _term_of(key)
    found = []
    for name in Groups._fields:
        flags = tuple(terms.make(Bool, _bit(name, i), rank) for i in range(watched))
        found.append(_subset_at(rank, name, flags, _term_of(key_of_unseen)))
    voters, *others = found
    has_the_first = any_of(voters.flags[0], not_(voters.is_filled()))  # an encoding needs a voter
    return Groups(replace(voters, flags=(has_the_first, *voters.flags[1:])), *others)


class Encoding:
    """The configurations of a cluster's ids, and the one with which it has begun.

    It replaces `Members.encode` and `members_in`, whose regular expression has no model. The proof
    *assumes* that these two are inverse to each other, and `contracts.encoding` only tests that. An
    encoding that fails for an input outside of that test would be proved.
    """

    def __init__(self, ids: tuple[int, ...]) -> None:
        self.ids = ids
        self.first = now.run.new("first members", bytes)
        now.run.define(is_marked(self.first))
        now.run.define(not_(any_of(*[group.is_filled() for group in self.groups(self.first)[1:]])))
        now.run.wish(self._wishes)

    def _wishes(self, _: object) -> list[bool]:
        """In a replay, equal groups have equal numbers, and equal strings have equal ranks."""
        marked = cast("Sequence[bytes]", range(USUAL_MARK + 1, SMALL + 2))
        others = cast("Sequence[bytes]", range(SMALL + 2, 2 * SMALL + 2))
        wishes = [*map(is_marked, marked), *[not_(is_marked(rank)) for rank in others]]
        for a, b in combinations(marked, 2):
            are_alike = are_equal(self.groups(a), self.groups(b))
            wishes.append(implies(are_alike, self.agree(a, b), rest_of(a) != rest_of(b)))
        for rank in marked:
            wishes += map(implies, self.groups(rank).nodes, map(is_valid, self.ids))
        rests = [(rank, terms.make(Int, _rest, rank)) for rank in range(USUAL_MARK + 1, SMALL + 2)]
        wishes += [all_of(rest >= 0, rest < rank) for rank, rest in rests]
        return wishes + [rest < USUAL_MARK for _, rest in rests]

    def groups(self, held: bytes | Members) -> Groups:
        """The four groups of a marked string or of `Members`. Meaningless for any other string."""
        if now.is_symbolic:
            return self._groups_at(held)
        members = members_in(held) or Members(()) if isinstance(held, bytes) else held
        groups = [getattr(members, name) for name in Groups._fields]
        now.run.define(all(n in self.ids for group in groups for n in group))
        return Groups(*[Subset(tuple(n in group for n in self.ids)) for group in groups])

    def _groups_at(self, rank: object) -> Groups:
        return _groups_at(terms.key_of(rank), len(self.ids), terms.key_of(unseen_in(self.ids)))

    def union(self, held: bytes, count: int) -> Subset:
        """The nodes in the first so many groups of a symbolic string."""
        groups = self.groups(held)[:count]
        flags = tuple(map(any_of, *[group.flags for group in groups]))
        found = _subset_at(held, f"{count} groups", flags, unseen_in(self.ids))
        return replace(found, unseen=reduce(greatest, [g.unseen for g in (found, *groups)]))

    def agree(self, a: bytes | Members, b: bytes | Members) -> bool:
        """Whether two configurations have the same groups."""
        if now.is_symbolic:
            return terms.make(Bool, _agree, a, b)
        return are_equal(self.groups(a), self.groups(b))

    def in_force(self, data: bytes) -> bytes:
        """The string itself if it is marked, or else the initial members."""
        return ite(is_marked(data), data, self.first)

    def begin_alike(self, a: bytes, b: bytes) -> bool:
        """Whether two strings begin with the same configuration, or both with none."""
        return ite(is_marked(a), all_of(is_marked(b), self.agree(a, b)), not_(is_marked(b)))

    def with_groups(self, groups: Groups) -> bytes:
        """A new symbolic string that encodes these groups. There must be a voter."""
        made = now.run.new("configuration", bytes)
        now.run.define(all_of(is_marked(made), are_equal(self.groups(made), groups)))
        return made

    def encoded(self, members: bytes, rest: bytes = b"") -> bytes:
        """A symbolic string with the members of another one."""
        made = now.run.new("encoded", bytes)
        now.run.define(all_of(is_marked(made), self.agree(made, members), rest_of(made) == rest))
        return made

    def plain(self, rank: int, value: Callable[[Any], Any]) -> bytes | None:
        """The real bytes of a marked rank in a solution."""
        if not value(terms.make(Bool, _is_marked, rank)):
            return None
        groups = [
            tuple(sorted(compress(map(value, self.ids), map(value, group.flags))))
            for group in self._groups_at(rank)
        ]
        rest = terms.make(Bytes, _rest, rank)
        is_endless = value(is_marked(rest)) and value(terms.make(Int, _rest, rank)) >= rank
        after: bytes = b"" if is_endless else value(rest)
        with running(None):
            return Members(*groups).encode() + after
