"""The obligations that the real `Members`, `Voters` and their encoding match `summaries.py`.

A node's calls never run this code, so a bug in it can show only here.

Each public function is one obligation. `members`, `quorums` and `batches` run the real code on
arbitrary groups or commands, and claim that it agrees with the formula that replaces it. `encoding`
is only a test on examples, so the verdict lists its result as an assumption.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import combinations, product
from typing import Any, cast

from ionian.conformance.raft.refinement.rules.removal_contexts import MARK, REMOVAL_CONTEXTS
from ionian.impl.raft import Config, Members, MemoryStorage, Raft, Snapshot, members_in
from ionian.model_check.prove_code.code.loaded_code import EVERYTHING
from ionian.model_check.prove_code.proving.obligations import result, run_test
from ionian.model_check.prove_code.shapes import BYTES, NUMBER, DictOf, ListOf, SetOf
from ionian.model_check.prove_code.shapes.constants import alike, frozen
from ionian.model_check.prove_code.shapes.ids import any_cluster
from ionian.model_check.prove_code.spec.quorums import Support
from ionian.model_check.prove_code.values.choices import one_of, resolve, type_of
from ionian.model_check.prove_code.values.clusters import LIMIT, Cluster, Subset, same_flags
from ionian.model_check.prove_code.values.iterables import Listed
from ionian.model_check.prove_code.values.lists import items_of
from ionian.model_check.prove_code.values.per_node_containers import ids_in
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.prove_code.values.terms import all_of, any_of, flag, implies, not_
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.proofs.code.raft.inner import ENCODED, OF_VOTERS, Voters, has_members, without_members
from ionian.proofs.code.raft.membership import quorums as formulas
from ionian.proofs.code.raft.membership import summaries
from ionian.proofs.code.raft.membership.encoding import ROLE, Flags, Groups, is_marked
from ionian.proofs.code.raft.pre_state import demand_distinct_names

_BOTH = "a joint configuration needs both majorities"
_QUORUM = Claim("A quorum is a majority of the voters, and one of the old voters.", _BOTH)
_REACHED = Claim("`reached_by_quorum` is the highest number that a quorum has reached.", _BOTH)
_LONG = 5_000_000
_MALFORMED = (b"", b"\0", b";;;;", b"1", b"1;;;", b"0;;;;", b"1,;;;;", b"1;x;;;", b"\xff")
_STRINGS = (
    *(b"", b"x", b"1;", b"\n", b"\xff\xfe", b"\xff" * 8, MARK[:-1], b"x" + MARK + b"1;;;;"),
    *[MARK + rest for rest in _MALFORMED],
    *REMOVAL_CONTEXTS,
)
"""They hold no configuration, and lie on both sides of those that do."""


def _any_groups(nodes: int) -> tuple[tuple[int, ...], Groups]:
    ids = any_cluster(ROLE, nodes, lowest=1)
    groups = Groups(*[Subset.any(ids, name) for name in Groups._fields])
    now.run.define(groups.voters.is_filled())
    return ids, groups


def _holds_just(ids: Sequence[int], found: tuple[int, ...], wanted: Flags) -> bool:
    return same_flags(summaries.subset_of(ids, found).flags, wanted)


def _member(voters: Voters, name: str) -> Any:
    return getattr(voters, OF_VOTERS[name])


def _show(thing: object) -> None:
    """Printing a summary runs no code. So printing the real object must have no effect."""
    for show in (repr, str):
        result(show, thing)


def members(nodes: int) -> None:
    """`Members` keeps its groups, and `nodes` has all their ids."""
    demand_distinct_names(Members, {*dir(summaries.AnyMembers)} - {"encode"})
    ids, groups = _any_groups(nodes)
    given = [ids_in(ids, group) for group in groups]
    count = resolve(one_of("groups", 4, 3, 2, 1))
    now.run.assume(not_(any_of(*[group.is_filled() for group in groups[count:]])))
    made = frozen(result(Members, *given[:count], quietly=False))
    _show(made)
    held = fields_of(made)
    are_kept = [_holds_just(ids, getattr(made, f), g.flags) for f, g in groups._asdict().items()]
    is_kept = tuple(held) == Groups._fields and all_of(*are_kept)
    now.run.claim("`Members` keeps its four groups.", is_kept)
    is_settled = not_(any_of(groups.old_voters.is_filled(), groups.next_voters.is_filled()))
    sentence = "Only the last configuration of a change is settled."
    now.run.claim(sentence, result(getattr, made, "is_settled") == is_settled)
    found = result(getattr, made, "nodes")
    is_right = _holds_just(ids, found, groups.nodes)
    now.run.claim("`Members.nodes` has the ids of all groups.", is_right)


def quorums(nodes: int) -> None:
    """`Voters` counts both majorities, and changes neither itself nor its arguments."""
    demand_distinct_names(Voters, dir(summaries.AnyVoters))
    ids, groups = _any_groups(nodes)
    given = [ids_in(ids, group) for group in groups[:2]]
    if not given[1] and flag("has one argument"):
        del given[1]
    voters = frozen(result(Voters, *given, quietly=False))
    _show(voters)
    has_them = _holds_just(ids, _member(voters, "nodes"), groups.deciding)
    now.run.claim("`Voters.nodes` has each voter and each old voter once.", has_them)
    now.run.claim(_QUORUM, _member(voters, "majority") == groups.voters.size() // 2 + 1)
    if flag("asks for a quorum"):
        _is_quorum(ids, groups, voters)
    else:
        _reached_by_quorum(ids, groups, voters)
        _claim_private_fields(ids, groups, voters)


def _claim_private_fields(ids: tuple[int, ...], groups: Groups, voters: Voters) -> None:
    """Claim that `_ids` and `_old` hold what the summary says.

    A new method may read these on the summary. Another meaning is no bug, so no replay asks.
    """
    if not now.is_symbolic or not summaries.has_usual_fields():
        return
    old = resolve(voters._old)
    has_the_old = not_(groups.old_voters.is_filled())
    if old is not None:
        has_the_old = type(old) is Voters and all_of(
            groups.old_voters.is_filled(),
            alike(old, result(Voters, ids_in(ids, groups.old_voters))),
        )
    is_right = all_of(_holds_just(ids, voters._ids, groups.voters.flags), has_the_old)
    now.run.claim("`Voters` keeps its voters in `_ids`, and the old ones in `_old`.", is_right)


def _is_quorum(ids: tuple[int, ...], groups: Groups, voters: Voters) -> None:
    some: Collection[int] = SetOf(ids).any("supporters")
    is_a_list = flag("is a list")
    some = Listed.any(ids, "listed").as_list() if is_a_list else some
    if flag("is immutable"):
        some = result(tuple if is_a_list else frozenset, some)
    some = frozen(some)
    flags = formulas.flags_of(ids, some)
    is_quorum = result(_member(voters, "is_quorum"), some, quietly=False)
    if not formulas.is_exact(groups):
        _claim_majorities(_QUORUM, ids, groups, flags, when=is_quorum)
    is_veto = result(_member(voters, "is_veto"), some)
    now.run.claim(_QUORUM, type_of(is_quorum) is type_of(is_veto) is bool)
    if formulas.is_exact(groups):
        now.run.claim(_QUORUM, is_quorum == formulas.is_quorum(groups, flags))
        is_right = is_veto == formulas.is_veto(groups, flags)
        now.run.claim("A veto is a majority of the voters, or of the old voters.", is_right)


def _reached_by_quorum(ids: tuple[int, ...], groups: Groups, voters: Voters) -> None:
    reached = frozen(DictOf(ids, NUMBER).any("reached"))
    now.run.assume(all_of(*map(implies, groups.deciding, formulas.flags_of(ids, reached))))
    values = formulas.values_of(ids, reached)
    found = result(_member(voters, "reached_by_quorum"), reached, quietly=False)
    now.run.claim(_REACHED, type_of(found) is int)
    if formulas.is_exact(groups):
        now.run.claim(_REACHED, found == formulas.reached_by_quorum(groups, values))
    else:
        _claim_majorities(_REACHED, ids, groups, tuple(value >= found for value in values))


def _claim_majorities(
    claim: Claim, ids: tuple[int, ...], groups: Groups, nodes: Flags, when: bool = True
) -> None:
    """Claim that these nodes are a majority of the voters, and of any old voters.

    A count whose group is unknown is taken to be that of the voters, if it is the last one.
    """
    tallies = now.path.tallies
    guesses = [groups.old_voters] * (len(tallies) - 1) + [groups.voters]
    tallies = [replace(t, among=t.among or g) for t, g in zip(tallies, guesses, strict=False)]
    support = Support(cast("Cluster", ids), tallies, when)
    for group in groups[:2]:
        is_majority = support.is_quorum(nodes, group)
        now.run.claim(claim, implies(all_of(when, group.is_filled()), is_majority))


def batches(nodes: int) -> None:
    """`has_members` finds a configuration at any place in a list of any length."""
    summaries.any_encoding(nodes)
    if now.is_symbolic:
        del summaries.summaries().functions[id(has_members)]
    commands = frozen(ListOf(BYTES).any("commands"))
    items = items_of(commands)
    now.run.assume(items.size > 0)
    found = result(has_members, commands, quietly=False)
    first = now.run.first(0, items.size - 1, lambda i: is_marked(items.read(i)))
    is_right = type_of(found) is bool and found == (first is not None)
    now.run.claim("`has_members` says whether a batch has a configuration.", is_right)


def encoding(nodes: int) -> None:
    """A test, because strings have no model: all configurations of three ids, and large ones.

    Nothing in the functions that it runs may stay unreached. So a new branch in `members_in` keeps
    the proof open until an example here takes it.
    """
    if now.is_symbolic:
        now.path.search.dependencies.add(EVERYTHING)
    run_test(_test_encoding)
    run_test(_test_true_as_an_id, reaches=False)


def _test_true_as_an_id() -> None:
    """True is an integer, and equals the id 1. But as a string it is not a number."""
    for first, voters, learners in ((2, [True], []), (2, [2], [True]), (True, [2], [])):
        try:
            found = _after_a_change(first, voters, learners)
        except Exception:  # a refusal, or a fault that the obligation of its call reports
            continue
        if _parts_of(result(members_in, result(found.encode))) != _parts_of(found):
            now.run.show("members", found.__repr__)
            now.run.claim("A node refuses an id that it cannot encode.", False)


def _after_a_change(first: int, voters: Sequence[int], learners: Sequence[int]) -> Members:
    """The members, after the only voter has elected itself and begun a change."""
    config = Config(int(first), (first,), dynamic_members=True)
    storage = MemoryStorage()
    node = Raft(config, storage, lambda _: 0)
    for _ in range(3 * config.election_ticks):
        node.tick()
        work = node.ready()
        if work.hard_state:
            storage.set_hard_state(work.hard_state)
        if work.entries:
            storage.append(work.entries)
        node.advance()
    node.change_members(voters, learners)
    return node.members


def _test_encoding() -> None:
    for data in _STRINGS:
        now.run.claim("Other bytes hold no members.", result(_read, data) == (None, data, False))
    subsets = [each for size in range(4) for each in combinations((20, 1, LIMIT - 1), size)]
    large = [[tuple(range(size, 0, -1))] * 4 for size in (*range(4, 40), 5000)]
    rests = (*_STRINGS, MARK + b"7;;;;")
    for number, groups in enumerate([*product(subsets[1:], subsets, subsets, subsets), *large]):
        given = Members(*groups)
        rest = rests[number % len(rests)]
        rest = rest if number else bytes(_LONG)
        data = result(given.encode) + rest
        if not data.startswith(MARK) or result(_read, data) != (_parts_of(given), rest, True):
            now.run.show("members", given.__repr__)
            now.run.claim("Encoded members are read as they were written.", False)


def _parts_of(found: Members | None) -> object:
    """The code's own `==` may skip a group."""
    return None if found is None else (type(found), fields_of(found))


def _read(data: bytes) -> tuple[object, bytes, bool]:
    parts = (_parts_of(members_in(data)), without_members(data))
    snapshot = Snapshot(1, 1, data)
    own = _parts_of(snapshot.members), snapshot.state
    now.run.claim("A snapshot reads its own data.", own == parts)
    return *parts, bool(ENCODED.match(data))
