"""Hypothesis compares the symbolic values and containers with CPython, on random programs."""

import random
import re
import textwrap

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ionian.model_check.prove_code.values import lists
from tests.model_check.prove_code.programs import KEYS, Maybe, imported, in_cpython, on_paths

# In a form, I is a number, B a truth value, L a list, S a set, K a key and X a statement.
LEAVES = {
    "I": ["a", "b", "0", "1", "2", "-1", "len(xs)"],
    "B": ["p", "(a < b)", "(o is None)", "True"],
    "L": ["xs", "ys", "[]", "[a, b]"],
    "S": ["s", "t", "{1, 2}"],
    "K": ["1", "2", "3", "k"],
    "X": ["pass"],
}
FORMS = {
    "I": [
        "(I + I)", "(I - I)", "(I * 3)", "(I // 2)", "(I % 3)", "(-I)", "abs(I)", "(I >> 1)",
        "min(I, I)", "max(I, I, I)", "len(L)", "len(S)", "len(d)", "L[I]", "(I if B else I)",
        "(o or I)", "(I and I)", "(I if o is None else o)", "d.get(K, I)", "d[K]", "(B + B)",
        "int(B)", "sum(n in S for n in (1, 2, 3))", "sum(d.values())", "sorted([I, I, I])[1]",
        "next((x for x in L if x > I), I)", "box.n", "max([I, I], default=0)", "(o + I)",
        "sum(S)", "min(S, default=I)", "find(L, I)", "len(range(I, I))",
        "len(q)", "q[I]", "len({I, I, I})", "{I: I, I: I}.get(I, I)", "getattr(box, 'm', I)",
        "(I << 2)", "[I, I].count(I)", "[I, I].index(I)", "len(frozenset(S))", "max(d, default=I)",
        "(d | {K: I})[2]", "len({K: I, **d, 3: I})", "nlargest(I, [I, I, 7])[-1]",
        "bisect_right([0, 1, 5], I, key=lambda x: x + 1)", "sum(1 for _ in L)",
        "itemgetter(1)(Row(I, I)._replace(b=I))", "attrgetter('n')(box)",
        "tuple(L)[I]", "max(Rank(I, I), Rank(I, I)).b", "len(copy(d))",
        "(2 ** K)", "((-3) ** min(abs(I), 4))", "(I ** 2)", "(B ** K)", "pow(I, K)", "cast(int, I)",
        "divmod(I, 3)[0]", "divmod(I, 2)[1]", "op.add(I, op.neg(I))", "op.sub(I, op.mul(I, 2))",
        "op.floordiv(I, 2)", "(Bag(L).n + Bag(n=I).n)",
    ],
    "B": [
        "(I < I)", "(I == I)", "(I != I)", "(I <= I < I)", "(not B)", "(not L)", "(not S)",
        "(B and B)", "(B or B)", "(B ^ B)", "(B is B)", "(I in L)", "(I in S)", "(I not in d)",
        "(o in (None, I))", "(o == I)", "(o != K)", "(L == L)", "(S == S)", "(S <= S)", "(S > S)",
        "bool(d)", "bool(o)", "any(x > I for x in L)", "all(L)", "((I, I) >= (I, I))",
        "((I, B) == (I, B))", "(type(o) is int)", "isinstance(B, int)", "(I == B)",
        "all(x <= y for x, y in zip(xs, ys))", "(o in S)", "any(v for v in d.values())",
        "(I in q)", "(q == L)", "(q == deque(L))", "bool(f'{I:d}')", "S.issubset(S)", "(B | B)",
        "((I, I) in {(I, I), (1, 2)})", "(d.keys() >= S)", "hasattr(box, 'n')", "(B & B)",
        "all(x <= y for x, y in pairwise(L))", "S.isdisjoint(S)", "S.issuperset(S)",
        "(I in d.values())", "((K, I) in d.items())", "(o in d.values())", "(tuple(L) == (I, I))",
        "(tuple(L) != L)", "(Rank(I, I) < Rank(I, I))", "(Rank(I, I) >= Rank(I, I))",
        "op.and_(op.lt(I, I), op.ge(I, I))", "op.or_(op.le(I, I), op.gt(I, I))",
    ],
    "L": [
        "(L + L)", "L[I:I]", "L[I:]", "L[:I]", "L[:]", "L[:o]", "([I] * I)", "[x + I for x in L]",
        "list(reversed(L))", "list(range(I, I))", "list(range(I, I, -2))", "list(L)", "sorted(S)",
        "(L if B else L)", "(L or L)", "[i + x for i, x in enumerate(L, I)]", "[I, I, I]",
        "list(map(abs, L))", "[*L, I, *L]", "[x - y for x, y in zip(reversed(xs), ys)]",
        "sorted([I, *(n + 1 for n in S)])", "sorted([*S, *d])", "sorted([I, I], reverse=True)",
        "list(q)", "list({I: 0, I: 0, I: 0})", "list(filter(None, [I, I]))", "L.copy()",
        "[f() for f in [lambda: n for n in (I, I)]]", "list(dict.fromkeys((I, K, I)))",
        "nsmallest(I, [I, I, I])", "list(takewhile(lambda x: x > I, L))",
        "list(chain([I], (I, I)))", "copy(L)", "list(copy(q))", "list(tuple(L)[I:])",
        "list((I, *L, I))", "[y + I for y in [x + I for x in L]]", "sorted(d.values())",
        "[row.b for row in map(Row, xs, [x + 1 for x in xs])]",
    ],
    "S": [
        "(S | S)", "(S & S)", "(S - S)", "{n for n in S if n > I}", "(d.keys() - S)", "set(d)",
        "{K, *S}", "{n for n, v in d.items() if v}", "S.union([K])", "(S if B else S)", "set()",
        "{I, I}", "S.intersection([I])", "S.difference([I, I])", "S.copy()", "copy(S)",
    ],
    "K": [],
    "X": [
        "a = I", "a, b = I, I", "b += I", "p = B", "o = I", "ys = L", "t = S", "xs.append(I)",
        "xs += L", "xs.extend(L)", "xs[I] = I", "xs[I:I] = L", "del xs[I:I]", "del xs[:I]",
        "del xs[I]", "a = xs.pop()", "b = ys.pop(I)", "xs.insert(I, I)", "ys.clear()", "xs[I] += I",
        "s.add(K)", "s.discard(K)", "t.remove(K)", "s |= S", "t -= S", "s &= S", "d[K] = I",
        "d[K] += I", "del d[K]", "a = d.pop(K, I)", "b = d.setdefault(K, I)", "d.clear()",
        "box.n = I", "if B: box.n = I", "if B: X\nelse: X", "box.raise_to(I)", "assert B",
        "if B: box.raise_to(I)", "for n in S: a += n", "for n in (1, 2): X",
        "z = zip(xs, ys); xs.append(I); ys = [x + y for x, y in z]",
        "try: a = L[I]\nexcept IndexError: X",
        "try: a = L[I]\nfinally: X", "q.append(I)", "q.appendleft(I)", "a = q.popleft()",
        "b = q.pop()", "q.extend(L)", "q.clear()", "s.update([I, I])", "s.clear()", "d = dict(d)",
        "q = deque(L, maxlen=2).copy(); q.append(I)", "q = deque(L, 2); q.appendleft(I)",
        "d[I] = I", "log.debug('%s', L)", "ys = [I, I]; ys.sort()", "ys = [I, I]; ys.reverse()",
        "d |= {K: I}", "d.update([(K, I)])", "ys = [I]; ys.extend(L)",
        "with suppress(IndexError): a = L[I]",
        "with suppress(KeyError, ValueError): a = d[K] + L[I]",
        "ys = Bag().items; ys += L", "Bag(xs).items.append(I)", "t = Bag(L).seen; t.add(K)",
        "t = Bag(seen=S).seen", "t = set[int](S)",
        "match o:\n case None: X\n case 1 | 2 if B: X\n case int(a): X",
        "match L:\n case []: X\n case [a, 1]: X\n case [b, *ys, a]: X",
        "match box, B:\n case Box(n=0), True: X\n case Box(n=b), _ as p: X",
    ],
}  # fmt: skip
PROGRAM = """
import logging
import operator as op
from contextlib import suppress
from bisect import bisect_right
from collections import deque
from copy import copy
from dataclasses import dataclass, field
from heapq import nlargest, nsmallest
from itertools import chain, pairwise, takewhile
from operator import attrgetter, itemgetter
from typing import NamedTuple, cast

class Row(NamedTuple):
    a: int
    b: int

@dataclass(frozen=True, order=True)
class Rank:
    a: int
    b: int

@dataclass
class Bag:
    items: list = field(default_factory=list)
    seen: set = field(default_factory=set, kw_only=True)
    n: int = field(default_factory=int)

log = logging.getLogger("program")

class Box:
    def __init__(self, n):
        self.n = n

    def raise_to(self, n):
        if n > self.n:
            self.n = n

def find(values, wanted) -> int:
    for position in range(len(values)):
        if values[position] == wanted:
            return position
    return -1

def run(a, b, k, p, o, xs, ys, s, t, d):
    box, q = Box(a), deque(ys)
{body}
    return a, b, p, o, xs, ys, s, t, d, q, box.n, {last}
"""


HOLE = re.compile(r"\b[IBLSKX]\b")
SIMPLE = [form for form in FORMS["X"] if not form.startswith(("if", "for", "try", "match", "with"))]
"""Only these statements can follow a colon."""


@st.composite
def texts(draw, kind, depth):
    forms = SIMPLE if (kind, depth) == ("X", 1) else FORMS[kind] if depth else []

    def fill(hole):
        inner = 1 if hole[0] == "X" else draw(st.integers(0, max(depth - 1, 0)))
        return draw(texts(hole[0], inner))

    return HOLE.sub(fill, draw(st.sampled_from(forms or LEAVES[kind])))


@st.composite
def programs(draw):
    statements = draw(st.lists(texts("X", 2), max_size=3))
    lines = [f"    {line}" for statement in statements for line in statement.splitlines()]
    last = draw(st.sampled_from("IBLS").flatmap(lambda kind: texts(kind, 2)))
    return PROGRAM.format(body="\n".join(lines), last=last)


NUMBERS, KEY = st.integers(-3, 4), st.sampled_from(KEYS)
LISTS, SETS = st.lists(NUMBERS, max_size=4), st.sets(KEY)
ARGUMENTS = st.tuples(
    NUMBERS, NUMBERS, KEY, st.booleans(), st.builds(Maybe, st.none() | NUMBERS),
    LISTS, LISTS, SETS, SETS, st.dictionaries(KEY, NUMBERS),
)  # fmt: skip


SHARING = ["ys = xs", "xs = ys = [a]", "xs, ys = [b], [b]", "xs = xs[:]", "t = s", "box = Box(b)"]
WAYS = """
    if a < b:
        {}
        if p:
            {}
    else:
        {}
    xs.append(7)
    s.add(3)
    {}"""
WITH_BRANCHES = st.tuples(*[texts("X", 1) | st.sampled_from([*SHARING, "o = None"])] * 4).map(
    lambda statements: PROGRAM.format(body=WAYS.format(*statements), last="0")
)


def compare(examples, folder, joins=False):
    """Returns the share of programs that the engine models."""
    decided = []

    @settings(max_examples=examples, suppress_health_check=list(HealthCheck))
    @given(WITH_BRANCHES if joins else programs(), ARGUMENTS)
    def agrees(text, arguments):
        with imported(text, folder) as module:
            results = on_paths(module.run, arguments, joins)
            decided.append(results is not None)
            assert results is None or results == [in_cpython(module.run, arguments)]

    agrees()
    return sum(decided) / len(decided)


@pytest.mark.slow
@pytest.mark.parametrize(
    "examples",
    [150, pytest.param(4000, marks=pytest.mark.long)],
)
def test_a_random_program_has_the_result_of_cpython(examples, tmp_path):
    assert compare(examples, tmp_path) > 0.8


@pytest.mark.slow
@pytest.mark.parametrize("examples", [50, pytest.param(1000, marks=pytest.mark.long)])
def test_joined_ways_have_the_result_of_cpython(examples, tmp_path):
    assert compare(examples, tmp_path, joins=True) > 0.8


WITH_EFFECTS = ["p", "a < b", "box.raise_to(b)", "s.add(k)", "xs.pop() > a", "(not ys.append(a))"]
CONDITIONS = ["{} and {} or {}", "({} or {}) and {}", "{} if {} else {}"]


@pytest.mark.slow
def test_a_joined_expression_with_effects_has_the_result_of_cpython(tmp_path):
    @settings(max_examples=30, suppress_health_check=list(HealthCheck))
    @given(st.sampled_from(CONDITIONS), st.permutations(WITH_EFFECTS), ARGUMENTS)
    def agrees(form, operands, arguments):
        text = PROGRAM.format(body=f"    p = {form.format(*operands)}", last="0")
        with imported(text, tmp_path) as module:
            wanted = in_cpython(module.run, arguments)
            assert on_paths(module.run, arguments, joins=True) == [wanted]

    agrees()


@pytest.mark.parametrize("a", [0, 2])
@pytest.mark.parametrize("ways", [SHARING[1:3], SHARING[2:0:-1]])
def test_a_join_keeps_a_list_shared_on_just_one_way(ways, a, tmp_path):
    text = PROGRAM.format(body=WAYS.format(ways[0], "pass", ways[1], "pass"), last="0")
    arguments = (a, 1, 1, True, Maybe(None), [], [], set(), set(), {})
    with imported(text, tmp_path) as module:
        assert on_paths(module.run, arguments, joins=True) == [in_cpython(module.run, arguments)]


@pytest.mark.slow
@pytest.mark.parametrize("kind", "IBLSX")
def test_each_form_has_a_model_with_the_result_of_cpython(kind, tmp_path):
    """Random programs may miss a form, or pass because the engine refuses it."""
    choose = random.Random(0).choice
    arguments = (1, 2, 2, True, Maybe(3), [4, 0, 1], [2, 1], {2}, {1}, {2: 5})
    for form in FORMS[kind]:
        text = HOLE.sub(lambda hole: choose(LEAVES[hole[0]][:2]), form)
        body, last = (textwrap.indent(text, "    "), "0") if kind == "X" else ("", text)
        with imported(PROGRAM.format(body=body, last=last), tmp_path) as module:
            assert on_paths(module.run, arguments) == [in_cpython(module.run, arguments)], text


def test_the_comparison_finds_a_wrong_model(tmp_path, monkeypatch):
    text = PROGRAM.format(body="    del xs[:a]", last="0")
    arguments = (5, 0, 1, True, Maybe(None), [1, 2], [], set(), set(), {})
    with imported(text, tmp_path) as module:
        assert on_paths(module.run, arguments) == [in_cpython(module.run, arguments)]
        monkeypatch.setattr(lists, "least", lambda a, b: b - 1)
        assert on_paths(module.run, arguments) != [in_cpython(module.run, arguments)]
