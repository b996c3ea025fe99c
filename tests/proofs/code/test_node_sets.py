"""A clause about sets and dicts means what CPython computes, in runs and on paths of any size."""

import random
from types import SimpleNamespace

import pytest

from ionian.conformance.mappings import variants
from ionian.conformance.mappings.evaluation import Logic, Subject, evaluate
from ionian.conformance.raft.refinement.variants import CORE
from ionian.impl.raft import Members
from ionian.impl.raft.quorum import Voters
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes import FLAG, NUMBER, DictOf, SetOf
from ionian.model_check.prove_code.shapes.ids import any_ids
from ionian.model_check.prove_code.spec.values import Universe
from ionian.model_check.prove_code.values.choices import one_of, same
from ionian.model_check.prove_code.values.clusters import Cluster, Subset
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.per_node_containers import ids_in
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import elements_of
from ionian.model_check.prove_code.values.terms import all_of, not_
from ionian.model_check.shared.loading.spec_modules import import_file
from ionian.proofs.code.mapped import FORMULAS
from ionian.proofs.code.node_sets import SymbolicSets
from tests.seeds import shifted

pytestmark = [pytest.mark.inside, pytest.mark.slow]
IDS = (1, 2, 3, 4, 5)
STRANGER = 9
OF_THE_SPEC = "spec.votes_granted[node.id]"
_FIELDS = ("node.a", "node.b", OF_THE_SPEC, "node.votes.keys()", "set(node.members.voters)")
_GROUPS = ("voters", "old_voters")
_NODES = ("node.id", "node.leader", "2", str(STRANGER))


def _set(draw, depth):
    if not depth:
        return draw.choice([*_FIELDS, *_FIELDS, "set()", "{node.id, node.leader}"])
    a, b, n = _set(draw, depth - 1), _set(draw, depth - 1), f"n{depth}"
    forms = [
        *(f"({a} {operator} {b})" for operator in "|&-"),
        *(f"set({a}).{name}(node.votes)" for name in ("union", "intersection", "difference")),
        f"{{{n} for {n}, yes in node.votes.items() if yes}}",
        f"frozenset({n} for {n} in node.seen if node.seen[{n}] > 0 and {n} not in {_set(draw, 0)})",
        f"{{{n} for {n} in {a} if len(node.b - {{{n}}}) > 1}}",
        *[a] * 6,
    ]
    return draw.choice(forms)


def _test(draw, depth):
    if depth:
        a, b = _test(draw, depth - 1), _test(draw, depth - 1)
        return draw.choice([f"({a} and {b})", f"({a} or {b})", f"(not {a})", a, a])
    a, b, n = _set(draw, 1), _set(draw, 1), draw.choice(_NODES)
    held = draw.choice([a, a, "node.votes"])
    forms = [
        *(f"{a} {operator} {b}" for operator in ("<=", ">=", "==", "!=", "<", ">")),
        *(f"set({a}).{name}({b})" for name in ("issubset", "issuperset", "isdisjoint")),
        *(f"{n} in {held}", f"{n} not in {held}", f"{n} in node.members.old_voters"),
        *(held, f"not {held}", f"bool({held})", "node.votes == {}", "node.seen != {}"),
        *(f"len({held}) == 0", f"len({held}) > 2", f"len({a}) < len({b})"),
        *(f"node.voters.is_quorum({held})", f"spec.has_quorum(node.id, {a})"),
        *(f"node.votes.get({n})", f"node.seen.get({n}, 1) == 1", "1 in node.seen.values()"),
        *("all(node.votes.values())", "any(node.votes.values())", f"{n} in (1, None)"),
        *(
            f"all(x in {b} for x in {a})",
            "any(v == 1 and k in node.a for k, v in node.seen.items())",
        ),
    ]
    return f"({draw.choice(forms)})"


def _some(draw):
    share = draw.choice([0, 0.5, 0.8])
    return {n for n in IDS if draw.random() < share}


def _state(draw):
    voters, old = tuple(_some(draw) or IDS), tuple(_some(draw)) * (draw.random() < 0.5)
    return {
        "a": _some(draw),
        "b": _some(draw),
        "granted": _some(draw),
        "votes": {n: draw.random() < 0.7 for n in _some(draw)},
        "seen": {n: draw.randrange(3) for n in _some(draw)},
        "leader": draw.choice([None, *IDS]),
        "members": Members(voters, old),
    }


def _plain(state):
    voters = Voters(state["members"].voters, state["members"].old_voters)
    return SimpleNamespace(**state, id=1, voters=voters)


def in_cpython(test, state):
    node = _plain(state)
    spec = SimpleNamespace(votes_granted={1: state["granted"]})
    spec.has_quorum = lambda _, nodes: node.voters.is_quorum(nodes)
    return bool(eval(test, {"node": node, "spec": spec}))


def clauses_of(bodies, folder):
    texts = [f"@clause\ndef f{i}(node, spec):\n    {body}\n" for i, body in enumerate(bodies)]
    file = folder / "clauses.py"
    file.write_text("from ionian.conformance.mappings import clause\n" + "".join(texts), "utf-8")
    examples = {"node": _plain(_state(random.Random(0)))}
    return variants._functions_in(CORE, import_file(file), CORE.proved.ir, examples)


def _symbolic(state, ids, watched):
    """A subject with the shapes of a proof. The path assumes that they have the state's values."""

    def fix(cases, unseen, real):
        for (is_there, _), n in zip(cases, watched, strict=True):
            now.run.assume(same(is_there, n in real))
        if unseen is not None:
            now.run.assume(unseen == len({*real} - {*watched}))

    def group(real):
        found = Subset.any(ids, "group")
        fix([(flag, None) for flag in found.flags], found.unseen, real)
        return ids_in(ids, found)

    node = SimpleNamespace(id=ids[0], leader=one_of("leader", None, *IDS))
    now.run.assume(same(node.leader, state["leader"]))
    node.members = SimpleNamespace(**{g: group(getattr(state["members"], g)) for g in _GROUPS})
    for name, values in (("a", None), ("b", None), ("votes", FLAG), ("seen", NUMBER)):
        field = (DictOf(ids, values) if values else SetOf(ids)).any(name)
        setattr(node, name, field)
        cases = [case for _, case in entries_of(field)] if values else elements_of(field)
        fix(cases, field.rows.unseen if isinstance(ids, Cluster) else None, state[name])
        for (_, value), n in zip(cases, watched, strict=True) if values else ():
            now.run.assume(same(value, state[name].get(n, value)))
    type_ = CORE.proved.ir.variable("votes_granted").value_type
    granted = Universe({"Node": ids}, (), ids).any(type_, "granted")
    fix(granted.known, None, state["granted"])
    return Subject(FORMULAS, node, read=lambda *_: granted)


def _ids(watched):
    ids = any_ids("node", len(IDS) if watched == IDS else 0, lowest=1)
    now.run.assume(all_of(*map(same, ids, watched)))
    if isinstance(ids, Cluster):
        now.run.assume(ids.unseen == len(IDS) - len(watched))
        now.run.assume(all_of(*[ids.hides(n) for n in IDS if n not in watched]))
        now.run.assume(not_(ids.hides(STRANGER)))
    return ids


def _path():
    return running(next(Search(60, "").paths()))


def test_plain_values_and_formulas_agree_with_cpython(tmp_path):
    draw = random.Random(shifted(0))
    tests = [_test(draw, draw.randrange(2)) for _ in range(200)]
    (function,) = clauses_of(["\n    ".join(f"assert {each}" for each in tests)], tmp_path)
    for number in range(20):
        state = _state(draw)
        wanted = [in_cpython(each, state) for each in tests]
        subject = Subject(Logic(), _plain(state), read=lambda *_, state=state: state["granted"])
        assert [effect.formula for effect in evaluate(function, subject)] == wanted
        assert {*wanted} == {True, False}
        if number < 2:
            with _path():
                ids = _ids(IDS)
                subject = _symbolic(state, ids, IDS)
                effects = evaluate(function, subject, SymbolicSets(FORMULAS, ids))
                agree = [same(e.formula, w) for e, w in zip(effects, wanted, strict=True)]
                assert now.run.may_be(all_of(*agree))
                assert not now.run.may_be(not_(all_of(*agree)))


def proved_at_any_size(functions, before, after, were_true):
    """For each clause: whether all choices of the last watched node show it after a call."""
    proved = [True] * len(functions)
    for last in IDS[2:]:
        with _path():
            ids = _ids((1, 2, last))
            old, new = (_symbolic(state, ids, (1, 2, last)) for state in (before, after))
            for place, function in enumerate(functions):
                sets = SymbolicSets(FORMULAS, ids)
                try:
                    first = all_of(*[each.formula for each in evaluate(function, old, sets)])
                    effects = evaluate(function, new, SymbolicSets(FORMULAS, ids, sets.counts))
                except Undecided:  # the value of an unseen node
                    proved[place] = False
                    continue
                assumed = first if were_true[place] else True
                assert now.run.may_be(assumed), "the real state is among those of the path"
                fails = [all_of(assumed, each.given, not_(each.formula)) for each in effects]
                proved[place] &= not any(map(now.run.may_be, fails))
    return proved


@pytest.mark.parametrize("seed", [0, *[pytest.param(n, marks=pytest.mark.long) for n in (1, 2, 3)]])
def test_at_any_size_no_false_clause_is_proved(seed, tmp_path):
    draw = random.Random(shifted(seed))
    pairs = [(_test(draw, 0), _test(draw, draw.randrange(2))) for _ in range(20)]
    tests = [f"not {a} or {b}" for a, b in pairs] + [b for _, b in pairs]
    bodies = [f"if {a}: assert {b}" for a, b in pairs] + [f"assert {b}" for _, b in pairs]
    functions, shown = clauses_of(bodies, tmp_path), 0
    for changed in (["a", "granted"], ["votes", "members", "leader", "seen"]):
        before, other = _state(draw), _state(draw)
        after = before | {name: other[name] for name in changed}
        were_true = [in_cpython(each, before) for each in tests]
        proved = proved_at_any_size(functions, before, after, were_true)
        assert [
            t for t, p in zip(tests, proved, strict=True) if p and not in_cpython(t, after)
        ] == []
        shown += sum(proved)
    assert shown > len(tests) // 4


@pytest.mark.parametrize(
    ("body", "after", "is_proved"),
    [
        ("assert node.a <= node.b or node.b <= node.a", {"a": {3, 5}, "b": {4, 5}}, False),
        ("assert node.a <= node.b or node.b <= node.a", {}, True),
        ("assert node.a & node.b", {"b": {5}}, False),
        ("assert len(node.a & node.b) == 2", {"b": {3, 5}}, False),
        ("assert not node.voters.is_quorum(node.a & node.b)", {}, True),
        ("assert not node.voters.is_quorum(node.a)", {"a": {3, 4, 5}}, False),
        (f"assert node.a <= {OF_THE_SPEC}", {"a": {5}, "granted": {5}}, True),
        (f"assert node.a <= {OF_THE_SPEC}", {"granted": {3, 5}}, False),
        ("assert node.leader in node.a", {}, True),
        ("assert node.leader in node.a", {"a": {3, 5}}, False),
        ("for n in node.a: assert n in node.b", {"a": {4, 5}, "b": {4, 5}}, True),
        ("for n in node.a: assert n in node.b", {"b": {3, 5}}, False),
        ("for n in node.a: assert len(node.b - node.a - {n}) < 2", {"a": {3}}, False),
    ],
)
def test_at_any_size_a_clause_follows_the_unseen_nodes(body, after, is_proved, tmp_path):
    before = {"a": {3, 4}, "b": {3, 4, 5}, "granted": {3, 4}, "votes": {}, "seen": {}}
    before |= {"leader": 4, "members": Members(IDS)}
    functions = clauses_of([body], tmp_path)
    assert proved_at_any_size(functions, before, before | after, [True]) == [is_proved]
