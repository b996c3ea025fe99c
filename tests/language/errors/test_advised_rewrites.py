"""The rewrite that a refusal suggests is accepted, and gives what Python gives for the original."""

import itertools
from collections import Counter

import pytest

from ionian import Scope, SpecError
from tests.model_check.bounded.agreement import agree_folded

SPEC = """
from collections import Counter
from ionian import *

class Term(Ordered): pass
class Index(Position): pass

def size(s: Set[Term]) -> int:
    return len(s)

class P(Protocol):
    flag: bool

    def init(self) -> None:
        self.flag = False

    @action
    def act(self, a: Term, b: Term, t: Term) -> None:
        s = {a, b} - {Term(0)}
        log: Seq[Index, Term] = [a, b]
        """
NUMBERS = "xs = [i for i, e in enumerate(log, 1) if e == t]; "


def in_python(line, a, b, t):
    names = {"a": a, "b": b, "t": t, "s": {a, b} - {0}, "log": [a, b]}
    names |= {"Counter": Counter, "size": len}
    exec(line.replace("self.", ""), names)
    return names["flag"]


def assert_means(spec, line):
    protocol = spec(Scope(term=3, index=2))
    (state,) = protocol.initial_states()
    found = [after.flag for _, after in protocol.successors(state)]
    assert found == [in_python(line, *each) for each in itertools.product(range(3), repeat=3)]
    assert set(found) == {False, True}
    agree_folded(protocol, state)


def refusal_of(line, load_spec):
    with pytest.raises(SpecError) as caught:
        load_spec(SPEC + line)
    assert caught.value.line == SPEC.count("\n") + 1
    return caught.value.message


@pytest.mark.parametrize(
    "line",
    [
        "xs = sorted(s); self.flag = xs == [t]",
        "xs = [x for x in s if x > t]; self.flag = [] != xs",
        "xs = [x for x in log if x > 0]; self.flag = xs == [t]",
        "xs = sorted(s); self.flag = xs == [1, 2]",
        "self.flag = sorted(x for x in log if x > 0) == [t]",
        "self.flag = list(s) == [t]",
        "self.flag = [x for x in log if x > t] == []",
        NUMBERS + "self.flag = xs == [1]",
        NUMBERS + "ys = [i for i, e in enumerate(log, 1) if e > 0]; self.flag = xs == ys",
        NUMBERS + "self.flag = xs != [i for i, e in enumerate(log, 1) if e > 0]",
        "m = a if a > t else None; r = {m for x in s if m is not None}; self.flag = size(r) > 0",
    ],
)
def test_the_suggested_text_replaces_the_quoted_one(line, load_spec):
    message = refusal_of(line, load_spec)
    quoted = message.split("`")[1].replace("((", "(").replace("))", ")")
    before, _, after = line.rpartition(quoted)
    assert_means(load_spec(SPEC + before + message.rpartition("write ")[2] + after).P, line)


@pytest.mark.parametrize(
    ("line", "advice", "followed"),
    [
        (
            "_, self.flag = max({(a, a > t), (b, t > 1)})",
            "add key=lambda each: each",
            "_, self.flag = max({(a, a > t), (b, t > 1)}, key=lambda each: each)",
        ),
        (
            "self.flag = (a, a > t) < (b, t > 1)",
            "put int(...) around each bool",
            "self.flag = (a, int(a > t)) < (b, int(t > 1))",
        ),
        (
            "tally = Counter(log); self.flag = tally[t] == max(tally.values())",
            "max(sum(x == w for x in values) for w in Value)",
            "self.flag = sum(x == t for x in log) == max(sum(x == w for x in log) for w in Term)",
        ),
        (
            NUMBERS + "self.flag = len(set(xs)) == 1",
            "as in Index(i)",
            NUMBERS.replace("[i", "[Index(i)") + "self.flag = len(set(xs)) == 1",
        ),
    ],
)
def test_the_advice_keeps_the_meaning(line, advice, followed, load_spec):
    assert refusal_of(line, load_spec).endswith(advice)
    assert_means(load_spec(SPEC + followed).P, line)


@pytest.mark.parametrize(
    "rest",
    [
        "xs = sorted(s); self.flag = xs == ys",
        "xs = [x for x in s if x >= t]; self.flag = ys != xs",
        "xs = sorted({t}); self.flag = (xs, a) == (ys, a)",
        "xs = [x for x in s if x == t and a > 0]; self.flag = xs in (ys,)",
        "xs = [x for x in s if x == max(x, t)]; self.flag = xs == ys",
    ],
)
def test_lists_in_different_orders_may_be_equal_with_at_most_one_entry(rest, load_spec):
    line = f"ys = sorted(s, reverse=True); {rest}"
    assert_means(load_spec(SPEC + line).P, line)


@pytest.mark.parametrize("calls", ["same(xs, ys) or same(xs, xs)", "same(xs, xs) or same(xs, ys)"])
def test_one_comparison_cannot_serve_both_orders(calls, load_spec):
    line = "xs = sorted(s); ys = sorted(s, reverse=True); same = lambda p, q: p == q; self.flag = "
    assert "whose orders vary" in refusal_of(line + calls, load_spec)


def test_a_selection_that_another_value_has_sorted_does_not_ascend(load_spec):
    line = "xs = [x for _, x in sorted((2 - int(x), x) for x in s)]; ys = sorted(s)"
    assert "may differ" in refusal_of(f"{line}; self.flag = xs == ys", load_spec)
