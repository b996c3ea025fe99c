"""Hypothesis compares the symbolic values and containers with CPython, on random programs."""

from __future__ import annotations

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from model_check.symbolic.values import lists
from tests.model_check.symbolic.programs import KEYS, Maybe, imported, in_cpython, on_paths

# In a form, I is a number, B a truth value, L a list, S a set, K a key and X a statement.
LEAVES = {
    "I": ["a", "b", "0", "1", "2", "-1", "len(xs)"],
    "B": ["p", "a < b", "o is None", "True"],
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
    ],
    "B": [
        "(I < I)", "(I == I)", "(I != I)", "(I <= I < I)", "(not B)", "(not L)", "(not S)",
        "(B and B)", "(B or B)", "(B ^ B)", "(B is B)", "(I in L)", "(I in S)", "(I not in d)",
        "(o in (None, I))", "(o == I)", "(o != K)", "(L == L)", "(S == S)", "(S <= S)", "(S > S)",
        "bool(d)", "bool(o)", "any(x > I for x in L)", "all(L)", "((I, I) >= (I, I))",
        "((I, B) == (I, B))", "(type(o) is int)", "isinstance(B, int)", "(I == B)",
        "all(x <= y for x, y in zip(xs, ys))", "(o in S)", "any(v for v in d.values())",
    ],
    "L": [
        "(L + L)", "L[I:I]", "L[I:]", "L[:I]", "L[:]", "L[:o]", "([I] * I)", "[x + I for x in L]",
        "list(reversed(L))", "list(range(I, I))", "list(range(I, I, -2))", "list(L)", "sorted(S)",
        "(L if B else L)", "(L or L)", "[i + x for i, x in enumerate(L, I)]", "[I, I, I]",
        "list(map(abs, L))", "[*L, I, *L]", "[x - y for x, y in zip(reversed(xs), ys)]",
        "sorted([I, *(n + 1 for n in S)])", "sorted([*S, *d])", "sorted([I, I], reverse=True)",
    ],
    "S": [
        "(S | S)", "(S & S)", "(S - S)", "{n for n in S if n > I}", "(d.keys() - S)", "set(d)",
        "{K, *S}", "{n for n, v in d.items() if v}", "S.union([K])", "(S if B else S)", "set()",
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
    ],
}  # fmt: skip
PROGRAM = """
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
    box = Box(a)
{body}
    return a, b, p, o, xs, ys, s, t, d, box.n, {last}
"""


@st.composite
def texts(draw, kind, depth):
    form = draw(st.sampled_from(FORMS[kind] if depth and FORMS[kind] else LEAVES[kind]))
    if kind == "X" and depth < 2 and ":" in form.replace("I:", "").replace(":I", ""):
        return "pass"  # a compound statement cannot follow a colon
    parts = []
    for before, letter, after in zip(f" {form}", form, f"{form[1:]} ", strict=False):
        is_hole = letter in FORMS and not before.isalpha() and not after.isalpha()
        inner = 1 if letter == "X" else draw(st.integers(0, max(depth - 1, 0))) if is_hole else 0
        parts.append(draw(texts(letter, inner)) if is_hole else letter)
    return "".join(parts)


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


def compare(examples, folder):
    """Returns the share of programs that the engine has a model for."""
    decided = []

    @settings(max_examples=examples, suppress_health_check=list(HealthCheck))
    @given(programs(), ARGUMENTS)
    def agrees(text, arguments):
        with imported(text, folder) as module:
            results = on_paths(module.run, arguments)
            decided.append(results is not None)
            assert results is None or results == [in_cpython(module.run, arguments)]

    agrees()
    return sum(decided) / len(decided)


@pytest.mark.slow
@pytest.mark.parametrize(
    "examples",
    [30, pytest.param(300, marks=pytest.mark.slow), pytest.param(4000, marks=pytest.mark.long)],
)
def test_a_random_program_has_the_result_of_cpython(examples, tmp_path):
    assert compare(examples, tmp_path) > 0.8


def test_the_comparison_finds_a_wrong_model(tmp_path, monkeypatch):
    text = PROGRAM.format(body="    del xs[:a]", last="0")
    arguments = (5, 0, 1, True, Maybe(None), [1, 2], [], set(), set(), {})
    with imported(text, tmp_path) as module:
        assert on_paths(module.run, arguments) == [in_cpython(module.run, arguments)]
        monkeypatch.setattr(lists, "least", lambda a, b: b - 1)
        assert on_paths(module.run, arguments) != [in_cpython(module.run, arguments)]
