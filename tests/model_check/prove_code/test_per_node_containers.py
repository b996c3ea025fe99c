"""A path for any size allows what CPython does in a real cluster, whichever node it watches."""

import itertools
import random
import re
from contextlib import suppress

import pytest

from ionian.model_check.prove_code import shapes
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes.ids import any_ids
from ionian.model_check.prove_code.spec.quorums import Support
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.clusters import Cluster, Subset, Tally
from ionian.model_check.prove_code.values.per_node_containers import all_members, ids_in
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided, Violation
from ionian.model_check.prove_code.values.terms import all_of
from tests.model_check.prove_code.programs import imported, in_cpython

# In a form, I is a number, K a node that the call names, S a set of nodes and L a list of numbers.
# G is a tuple of some nodes, such as the voters.
LEAVES = {
    "G": ["g", "h"],
    "I": ["1", "2", "b"],
    "K": ["a", "b"],
    "S": ["s", "set(ids)", "set(g)", "set(h)"],
    "L": ["list(d.values())"],
}
FORMS = {
    "I": [
        "len(S)", "len(L)", "(K in S)", "(K in d)", "(not S)", "d.get(K, 9)", "d[K]",
        "(None in (*ids, None))", "(7 in (*ids, 7))", "(6 in ids)", "(ids == (a,))",
        "sorted(L)[1]", "sorted(L, reverse=True)[-2]", "max(L, default=9)", "min(L, default=9)",
        "any(x > 2 for x in L)", "all(L)", "sum(n in s for n in ids)", "counted(S)",
        "len(dict.fromkeys((*ids, K, None, 7, None)))", "len(with_entry(d, K))",
        "(G == G)", "(G != ())", "(G == (K,))", "(sorted(G) == sorted(G))", "(6 in g)",
        "(S == S)", "(S <= S)", "(S > S)", "S.issubset(G)", "len(G + G)", "len({*G, *G})",
        "len([n for n in [*G, *G] if n > 2])", "has_above(G, 3)", "first_above([*g, *h], 3)",
        "len(some_of(G, s))", "(G + G).count(K)", "sum((g + h + g).count(n) for n in (a, b))",
        "len(filled(iter(G)))", "len(L.copy())", "len(without(S, K))",
        "len([n for n in (m + 1 for m in G) if n > 3])", "read_twice(iter(G))",
        "counted_in(G, S)", "nlargest(2, L)[-1]", "min(nsmallest(2, [*L, 3]))",
        "({K: 7} | d)[a]", "(d | {K: 7})[a]", "{**d, K: 7}[b]", "S.isdisjoint(G)",
        "len(nlargest(I, L))", "S.issuperset(G)", "len(list(chain(g, h)))", "grown(G, d)",
        "split(d)", "len(by_id(S, d))", "len(L[:])", "len(copy(S))", "(I in d.values())",
        "((K, 1) in d.items())",
        "d.copy().setdefault(K, 7)", "with_default(d, K)[a]", "len(popped(d, K))",
        "counted(missing(G, S))", "any(n > 3 for n in missing(G, S))", "read_twice(missing(G, S))",
        "visit_each((n + 1 for n in missing(G, S)), I)", "len(read_late(G, S, K))",
        "d.copy().pop(K)",
    ],
    "G": ["g", "h", "tuple(S)", "(G + G)"],
    "S": [
        "(S | S)", "(S & S)", "(S - S)", "(S - {K})", "({K} & S)", "{K, *S}", "(d.keys() - S)",
        "frozenset(S)", "{n for n, v in d.items() if v}", "changed(S, K, K)", "emptied(S)",
        "({K} - S)", "S.union(G, G)", "S.difference(G)", "S.intersection(G)", "updated(S, G, S)",
        "set(missing(G, S))", "updated(S, (n for n in G if n > 2), S)", "set(extended(G, S))",
    ],
    "L": ["list(S)", "[x + 1 for x in L]", "[x for x in L if x != 2]", "[*L, 3]", "filled(S)"],
    "K": ["a", "b"],
}  # fmt: skip
PROGRAM = """
from copy import copy
from heapq import nlargest, nsmallest
from itertools import chain

def counted_in(nodes, others):
    count = 1
    for n in nodes:
        if n in others: count += 1
    return count

def split(d):
    low, high = [], []
    for n, value in d.items():
        if value < 2: low.append(n)
        else: high.append(n)
    return len(low) + 10 * len(high)

def by_id(nodes, d):
    found = dict()
    for n in nodes:
        if n in d: found[n] = 1
        else: found[n] = None
    return found

def grown(nodes, d):
    listed, found = [0], dict()
    listed.extend(n for n in nodes)
    found.update(d)
    return len(listed) + 10 * len(found)

def counted(nodes):
    count = 0
    for _ in nodes: count += 1
    return count

def filled(nodes, clears=False):
    found = before = [0]
    for n in nodes: found.append(n + 1)
    if clears: before.clear()
    return found

def with_entry(d, key):
    d = dict(d.items())
    d[key] = 0
    return d

def changed(nodes, comes, goes):
    nodes = set(nodes)
    nodes.add(comes)
    if comes < goes: nodes.discard(goes)
    return nodes

def without(nodes, node):
    nodes = set(nodes).copy()
    nodes.remove(node)
    return nodes

def read_twice(nodes):
    return len([n for n in nodes]) + len(list(nodes))

def emptied(nodes):
    nodes = set(nodes)
    nodes.clear()
    return nodes

def updated(nodes, more, fewer):
    nodes = set(nodes)
    nodes.update(more)
    nodes -= fewer
    return nodes

def has_above(nodes, limit):
    for n in nodes:
        if n > limit: break
    else:
        return False
    return True

def first_above(nodes, limit):
    for n in nodes:
        if n > limit: return n
    return 0

def some_of(nodes, others):
    found = set()
    for n in nodes:
        if n == 2: continue
        is_new = n not in others
        if is_new: found.add(n)
    return found

class Box:
    def __init__(self, n):
        self.n = n

def boxed(nodes, old, node):
    known = {{n: Box(1) for n in old}}
    found = {{n: known.get(n) or Box(2) for n in nodes}}
    return len(found), found[node].n if node in found else 0

def lost(nodes):
    found = ()
    for _ in nodes: found = None
    return found

def fail_at(n, node):
    if n == node: raise KeyError

def visit(nodes, node):
    for n in nodes: fail_at(n, node)
    return len(nodes)

def visit_each(nodes, node):
    for n in nodes: fail_at(n, node)
    return 0

def missing(nodes, others):
    limit = 6
    for n in nodes:
        if n == limit: continue
        if n not in others: yield n

def read_late(nodes, others, node):
    others = set(others)
    found = missing(nodes, others)
    others.add(node)
    return list(found)

def extended(nodes, others):
    found = list(others)
    found += missing(nodes, others)
    return found

def with_default(d, key):
    d = d.copy()
    d.setdefault(key, 7)
    return d

def popped(d, key):
    d = d.copy()
    del d[key]
    d.pop(key, None)
    return d

def reads_itself(nodes):
    found = list(nodes)
    found.extend(n for n in nodes if n not in found)

def changes_its_filter(nodes, others):
    for n in missing(nodes, others): others.clear()

def numbered(nodes):
    count = 0
    for n in nodes:
        count += 1
        yield count

def split_with_an_alias(nodes):
    low, high = [], []
    alias = low
    for n in nodes:
        if n < 3: low.append(n)
        else: high.append(len(alias))
    return max(high, default=0)

def leave_within_a_loop(nodes, count):
    while count > 0:
        for n in nodes: break

def run(ids, a, b, s, d, g, h):
    return {}
"""
AS_NUMBERS = {"I": "{}", "S": "len(t := {}), a in t, b in t", "L": "len(t := {}), max([*t, 0])"}


def _arguments(ids, watched, s, d, *groups):
    """Symbolic ones, and the fact that they are the real ones."""
    cluster, unseen = any_ids("node", 0, lowest=1), set(ids) - set(watched)
    nodes, table = shapes.SetOf(cluster).any("s"), shapes.DictOf(cluster, shapes.NUMBER).any("d")
    facts = [same(tuple(cluster), watched), cluster.unseen == len(unseen)]
    facts += [cluster.hides(n) == (n in unseen) for n in range(9)]
    for rows, real in ((nodes.rows, {n: n for n in s}), (table.rows, d)):
        facts.append(rows.unseen == len(unseen & real.keys()))
        facts.append(same(rows.watched, tuple((n in real, real.get(n, n)) for n in watched)))
    tuples = []
    for real in groups:
        group, hidden = Subset.any(cluster, "group"), unseen & set(real)
        number = sum(2**n for n in hidden)
        facts += [same(group.flags, tuple(n in real for n in watched))]
        facts += [group.unseen == len(hidden), group.which == number]
        tuples.append(ids_in(cluster, group))
    return (all_members(cluster), *cluster[:2], nodes, table, *tuples), all_of(*facts)


def _allows(function, wanted, *real):
    """Whether some path may have a result. Raises Undecided."""
    found = False
    for path in Search(30, "", joins=True).paths():
        with running(path), suppress(PathEnd):
            given, are_real = _arguments(*real)
            try:
                value = hooks.callee(function)(*given)
            except (KeyError, IndexError) as error:
                value = type(error)
            found = found or path.is_possible(all_of(are_real, same(value, wanted)))
    return found


def compare(expression, chance, folder):
    ids = tuple(chance.sample(range(1, 7), 5))
    s = {n for n in ids if chance.random() < 0.6}
    d = {n: chance.randrange(4) for n in ids if chance.random() < 0.7}
    g = tuple(chance.sample(ids, chance.randrange(6)))
    h = chance.choice([g, g[::-1], tuple(chance.sample(ids, 3)), ids[:1]])
    with imported(PROGRAM.format(expression), folder) as module:
        wanted = in_cpython(module.run, (ids, *ids[:2], s, d, g, h)).value
        wanted = tuple(wanted) if type(wanted) is list else wanted
        with Program(module.__name__).rewritten():
            for last in ids[2:]:
                assert _allows(module.run, wanted, ids, (*ids[:2], last), s, d, g, h), (
                    expression,
                    ids,
                )


def _filled(form, chance, depth):
    options = FORMS if depth else LEAVES
    return re.sub(
        r"\b[GIKSL]\b",
        lambda hole: _filled(chance.choice(options[hole[0]]), chance, depth - 1),
        form,
    )


@pytest.mark.parametrize("kind", AS_NUMBERS)
@pytest.mark.parametrize(
    "depth", [pytest.param(0, marks=pytest.mark.slow), pytest.param(2, marks=pytest.mark.long)]
)
def test_each_form_allows_the_result_of_cpython(kind, depth, tmp_path):
    chance = random.Random(0)
    for form in FORMS[kind] * (1 + depth):
        compare(AS_NUMBERS[kind].format(_filled(form, chance, depth)), chance, tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("form", ["boxed(S, S, K)", "visit(S, K)", "visit_each(missing(G, S), K)"])
def test_a_node_may_be_absent_without_a_path_of_its_own(form, tmp_path):
    chance = random.Random(0)
    for _ in range(12):
        compare(_filled(form, chance, 0), chance, tmp_path)


@pytest.mark.parametrize("form", ["len(filled(ids, clears=True))", "split_with_an_alias(ids)"])
def test_a_list_that_a_loop_has_filled_has_no_second_name(form, tmp_path):
    with pytest.raises(Undecided):
        compare(form, random.Random(0), tmp_path)


@pytest.mark.parametrize(
    "form", ["reads_itself(ids)", "changes_its_filter(ids, set(g))", "max(numbered(ids))"]
)
def test_an_item_of_a_generator_may_not_depend_on_earlier_ones(form, tmp_path):
    with pytest.raises(Undecided):
        compare(form, random.Random(0), tmp_path)


def test_a_loop_over_the_nodes_may_not_end_early_within_another_loop(tmp_path):
    with pytest.raises(Undecided, match="leaving a loop over the nodes early"):
        compare("leave_within_a_loop(ids, a - 9)", random.Random(0), tmp_path)


def test_a_value_that_a_loop_has_changed_may_be_none(tmp_path):
    with pytest.raises(Undecided):
        compare("None in (*ids, lost(ids))", random.Random(0), tmp_path)


def _is_quorum(size, last, counted, in_spec):
    """What one path concludes. It ends with PathEnd if it assumes something false."""
    cluster, unseen = Cluster((0, 1, last)), set(range(2, size)) - {last}
    cluster.role, cluster.present, cluster.unseen = "node", (True,) * 3, len(unseen)
    tally = Tally("node", last in counted, len(counted & unseen), len(counted))
    with running(Replay({"unseen nodes that pass": len(in_spec & unseen)})):
        try:
            return Support(cluster, [tally], True).is_quorum([n in in_spec for n in cluster])
        except (Violation, PathEnd) as signal:
            return type(signal)


@pytest.mark.parametrize("size", [3, 4, 5, 6])
def test_if_no_path_objects_then_all_are_right_about_a_quorum(size):
    subsets = [set(c) for k in range(size + 1) for c in itertools.combinations(range(size), k)]
    for counted, in_spec in itertools.product(subsets, repeat=2):
        found = {_is_quorum(size, last, counted, in_spec) for last in range(2, size)}
        if Violation not in found or counted <= in_spec:
            assert found == {2 * len(in_spec) > size}, (counted, in_spec)


def _is_majority(last, counted, among, in_spec, of):
    """The same for groups among five nodes. The code may have counted within another group."""
    cluster, unseen = Cluster((0, last)), set(range(1, 5)) - {last}
    cluster.role, cluster.present, cluster.unseen = "node", (True,) * 2, len(unseen)

    def subset(nodes):
        hidden = nodes & unseen
        return Subset(tuple(n in nodes for n in cluster), len(hidden), sum(2**n for n in hidden))

    tally = Tally("node", last in counted, len(counted & unseen), len(counted), subset(among))
    with running(Replay({"unseen nodes that pass": len(in_spec & of & unseen)})):
        try:
            return Support(cluster, [tally], True).is_quorum(subset(in_spec).flags, subset(of))
        except (Violation, PathEnd) as signal:
            return type(signal)


def test_if_no_path_objects_then_all_are_right_about_a_majority_of_a_group():
    chance = random.Random(0)
    for _ in range(1000):
        counted, other, in_spec, of = ({*chance.choices(range(5), k=5)} for _ in range(4))
        among = chance.choice([of, other])
        found = {_is_majority(last, counted, among, in_spec, of) for last in range(1, 5)}
        if Violation not in found or counted <= in_spec & of:
            assert found == {2 * len(in_spec & of) > len(of)}
