"""The obligations that the real `Members`, `Voters` and their encoding do as `summaries.py`."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import combinations, compress, product
from typing import cast

from ionian.impl.raft import Snapshot, removal
from ionian.impl.raft import members as real
from ionian.impl.raft.members import MARK, Members
from ionian.impl.raft.quorum import Voters
from ionian.model_check.symbolic.code.live import EVERYTHING
from ionian.model_check.symbolic.proving.obligations import result
from ionian.model_check.symbolic.shapes import BYTES, NUMBER, Among, DictOf, ListOf, SetOf
from ionian.model_check.symbolic.shapes.constants import frozen
from ionian.model_check.symbolic.shapes.ids import any_ids
from ionian.model_check.symbolic.values.choices import one_of, resolve, same, type_of
from ionian.model_check.symbolic.values.clusters import LIMIT
from ionian.model_check.symbolic.values.groups import Group, rises
from ionian.model_check.symbolic.values.lists import List, items_of
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.signals import Claim
from ionian.model_check.symbolic.values.tables import entries_of
from ionian.model_check.symbolic.values.terms import all_of, any_of, flag, implies, not_
from ionian.model_check.symbolic.values.writes import fields_of
from ionian.proofs.code.raft.members import summaries
from ionian.proofs.code.raft.members.encoding import Flags, Groups, are_equal, is_marked
from ionian.proofs.code.raft.scope import RESERVED

_BOTH = "a joint configuration needs both majorities"
_QUORUM = Claim("A quorum is a majority of the voters, and one of the old voters.", _BOTH)
_REACHED = Claim("`reached_by_quorum` is the highest number that a quorum has reached.", _BOTH)
_LONG = 5_000_000
_STRINGS = (b"", b"x", b"1;", b"\n", b"\xff\xfe", b"x" + MARK + b"1;;;;")


def _any_groups(nodes: int) -> tuple[Sequence[int], Groups]:
    ids = any_ids("node", nodes, lowest=1)
    for low, high in combinations(ids, 2):
        now.run.define(low < high)
    places = range(1, nodes + 1)
    groups = Groups(*[tuple(flag(f"{i} in {name}") for i in places) for name in Groups._fields])
    now.run.define(any_of(*groups.voters))
    return ids, groups


def _holds_just(ids: Sequence[int], found: tuple[int, ...], wanted: Flags) -> bool:
    has_them = are_equal([summaries.flags_of(ids, found)], [wanted])
    return all_of(type_of(found) is tuple, len(found) == sum(wanted), has_them)


def _show(thing: object) -> None:
    """The text of a summary runs no code. So the real one must raise and change nothing."""
    for show in (repr, str):
        result(show, thing)


def members(nodes: int) -> None:
    """`Members` keeps its groups, and `nodes` has all their ids."""
    ids, groups = _any_groups(nodes)
    given = [
        Group(list(zip(flags, ids, strict=True))) if now.is_symbolic else (*compress(ids, flags),)
        for flags in groups
    ]
    count = resolve(one_of("groups", 4, 3, 2, 1))
    now.run.assume(not any_of(*sum(groups[count:], ())))
    made = frozen(result(Members, *given[:count], quietly=False))
    _show(made)
    held = fields_of(made)
    is_kept = tuple(held) == Groups._fields and same(tuple(held.values()), tuple(given))
    now.run.claim("`Members` keeps its four groups.", is_kept)
    is_settled = not_(any_of(*groups.old_voters, *groups.next_voters))
    sentence = "Only the last configuration of a change is settled."
    now.run.claim(sentence, result(getattr, made, "is_settled") == is_settled)
    found = result(getattr, made, "nodes")
    is_right = all_of(rises(found), _holds_just(ids, found, groups.nodes))
    now.run.claim("`Members.nodes` has the ids of all groups, sorted.", is_right)


def quorums(nodes: int) -> None:
    """`Voters` counts both majorities, and changes neither itself nor its arguments."""
    ids, groups = _any_groups(nodes)
    given = [tuple(compress(ids, flags)) for flags in groups[:2]]
    if not given[1] and flag("has one argument"):
        del given[1]
    voters = frozen(result(Voters, *given, quietly=False))
    _show(voters)
    has_them = _holds_just(ids, voters.nodes, summaries.deciding(groups))
    now.run.claim("`Voters.nodes` has each voter and each old voter once.", has_them)
    now.run.claim(_QUORUM, voters.majority == len(given[0]) // 2 + 1)
    for some in map(frozen, _any_supporters(ids)):
        flags = summaries.flags_of(ids, some)
        now.run.claim(_QUORUM, result(voters.is_quorum, some) == summaries.is_quorum(groups, flags))
        is_right = result(voters.is_veto, some) == summaries.is_veto(groups, flags)
        now.run.claim("A veto is a majority of the voters, or of the old voters.", is_right)
    reached = frozen(DictOf(ids, NUMBER).any("reached"))
    present = summaries.flags_of(ids, reached)
    now.run.assume(all_of(*map(implies, summaries.deciding(groups), present)))
    values = [next((x for key, (_, x) in entries_of(reached) if key is n), 0) for n in ids]
    found = result(voters.reached_by_quorum, reached, quietly=False)
    now.run.claim(_REACHED, found == summaries.reached_by_quorum(groups, values))


def _any_supporters(ids: Sequence[int]) -> Iterator[Collection[int]]:
    yield SetOf(ids).any("supporters")
    listed = [Among(ids).any("supporter") for _ in ids]
    for count in range(len(ids) + 1):
        yield cast("list[int]", List([*listed[:count]])) if now.is_symbolic else listed[:count]


def batches(nodes: int) -> None:
    """`has_members` finds a configuration at any place in a list of any length."""
    summaries.any_encoding(nodes)
    if now.is_symbolic:
        del summaries.summaries().functions[id(real.has_members)]
    commands = frozen(ListOf(BYTES).any("commands"))
    items = items_of(commands)
    now.run.assume(items.size > 0)
    found = result(real.has_members, commands, quietly=False)
    first = now.run.first(0, items.size - 1, lambda i: is_marked(items.read(i)))
    is_right = type_of(found) is bool and found == (first is not None)
    now.run.claim("`has_members` says whether a batch has a configuration.", is_right)


def encoding(nodes: int) -> None:
    """The replay tries each configuration of three ids. This is a test: texts have no model."""
    if now.is_symbolic:
        now.path.search.dependencies.add(EVERYTHING)
        return
    is_apart = all(each.startswith(RESERVED) for each in (MARK, *removal.CONTEXTS))
    now.run.claim("The mark sorts after all commands.", is_apart)
    for data in (*_STRINGS, *removal.CONTEXTS):
        now.run.claim("Other bytes hold no members.", result(_read, data) == (None, data, False))
    subsets = [each for size in range(4) for each in combinations((1, 20, LIMIT - 1), size)]
    for number, groups in enumerate(product(subsets[1:], subsets, subsets, subsets)):
        given, rest = Members(*groups), _STRINGS[number % len(_STRINGS)]
        rest = rest if number else bytes(_LONG)
        data = result(given.encode) + rest
        if data <= MARK or result(_read, data) != (given, rest, True):
            now.run.show("members", given.__repr__)
            now.run.claim("Encoded members are read as they were written.", False)


def _read(data: bytes) -> tuple[Members | None, bytes, bool]:
    parts, snapshot = (real.members_in(data), real.without_members(data)), Snapshot(1, 1, data)
    now.run.claim("A snapshot reads its own data.", (snapshot.members, snapshot.state) == parts)
    return *parts, bool(real._ENCODED.match(data))
