"""Each way to count gives the proofs that a user expects, and no proof of a near miss."""

import pytest
import z3

from ionian import SpecError, prove
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.running.sort_ends import ring_step

pytestmark = pytest.mark.slow

SETS = """
import math
from ionian import *

class Node(Sort): pass
class Seat(Ordered): pass

@record
class Echo:
    source: Node
    target: Node

class Sets(Protocol):
    f: Constant
    g: Constant
    a: Set[Node]
    b: Set[Node]
    c: Set[Node]
    d: Set[Node]
    x: Node
    y: Node
    seat: Seat
    echoes: Set[Echo]

    def init(self, x: Node) -> None:
        n, f, g = len(Node), self.f, self.g
        require({assumed}, rule="enough")
        self.a, self.b, self.c, self.d, self.echoes = set(), set(), set(), set(), set()
        self.x, self.y, self.seat = x, x, 0

    @action
    def wait(self) -> None: pass

    def most(self, count: int) -> bool:
        return count > len(Node) // 2

    @invariant
    def claim(self) -> bool:
        a, b, c, d, x, y = self.a, self.b, self.c, self.d, self.x, self.y
        n, f, g, seat = len(Node), self.f, self.g, self.seat
        echoes = [m for m in self.echoes if m.target == x]
        senders = {{m.source for m in echoes}}
        return not ({given}) or bool({then})
"""
BFT = "n > 3 * f"
APART = "x not in a and y not in b and x != y"
CASES = [
    # What `init` assumes, what is given, what follows; and an edit after which it does not.
    ("True", "len(a) <= 1 and x in a and y in a", "x == y", "<= 1", "<= 2"),
    ("True", "len(a) == 3 and len(a - b) < 2", "len(b) >= 2", "== 3", "== 2"),
    ("True", "len(a) == n", "x in a", "== n", ">= n - 1"),
    ("True", "len(a) == n", "self.most(len(a))", "self.most(len(a))", "len(a) > f"),
    ("True", "2 * len(a) > n and n / 2 < len(b)", "a & b", "> n and n / 2 <", ">= n and n / 2 <="),
    (
        "True",
        "self.most(sum(k in a for k in Node)) and is_quorum(b, Node)",
        "a & b",
        "k in a",
        "k in c",
    ),
    ("True", "min(len(a), n) > n // 2 and len(b) >= n - n // 2", "a & b", "n - n // 2", "n // 2"),
    ("n > 1", "len(a) > len(set(Node) - {x}) // 2 + 1", "len(a) > 1", "2 + 1", "2"),
    (
        "True",
        "len(a) >= math.ceil(3 * n / 4) <= len(b) and self.most(len(c))",
        "a & b & c",
        "ceil",
        "floor",
    ),
    (
        BFT,
        "len(a) >= n - f <= len(b) and len(c) <= f",
        "a & b - c",
        "len(a) >= n - f",
        "len(a) > 2 * f",
    ),
    (BFT, "len(a) > 2 * f and len(c) <= f", "len(a - c) > f", "> 2 * f", ">= 2 * f"),
    ("True", "len(a) < f", "len(a | {x}) <= f", "< f", "<= f"),
    ("True", "len(a) <= f and len(b) <= f", "len(a | b) <= 2 * f", "<= 2 * f", "< 2 * f"),
    ("f + g > n", "len(a) >= f and len(b) >= g", "a & b", "g > n", "g >= n"),
    ("True", "f + g > n and len(a) >= f and len(b) >= g", "a & b", "g > n", "g >= n"),
    ("f > 0", "len(a) >= f", "a", "f > 0", "f >= 0"),
    ("n == 5", "len(a) >= 3 and len(b) >= 3", "a & b", "n == 5", "n <= 6"),
    ("True", "n == 1", "x == y", "n == 1", "n <= 2"),
    (
        "True",
        f"{APART} and len(a) + 1 > n // 2 < len(b) + 1",
        "(a | {x}) & (b | {y})",
        "x not in a and ",
        "",
    ),
    (
        "True",
        "x not in a and len(a) + 1 > n // 2",
        "is_quorum(a | {x}, Node)",
        "x not in a",
        "True",
    ),
    (
        "True",
        "len(a) + (f if x in b else 0) > f and x not in b",
        "len(a) > f",
        "x not in b",
        "True",
    ),
    ("True", "self.most(len(echoes))", "self.most(len(senders))", "m.target == x", "True"),
    (
        "True",
        "is_majority(a, c) and is_majority(b, d) and len(c ^ d) <= 1",
        "a & b",
        "<= 1",
        "<= 2",
    ),
    ("True", "c and c <= a", "is_majority(a, c)", "c and c", "c"),
    ("True", "len(a) > len(b)", "a - b", "> len(b)", ">= len(b)"),
    (
        "True",
        "4 * len(c) >= 3 * n and is_quorum(d, Node) and c & d <= a and not b & c",
        "len(a) > len(b)",
        "4 * len(c) >= 3",
        "3 * len(c) >= 2",
    ),
    (
        "True",
        "True",
        "Seat((seat + 1) % len(Seat)) == next_in_ring(seat)",
        "next_in",
        "previous_in",
    ),
]


def follows(spec, without=frozenset(), seconds=2):
    """Whether the claim holds in every state, and arithmetic proves each fact."""
    part = provable_part(lambda: spec)
    check_provable(part)
    prover = Prover(part, without, Limits())
    names = (*prover.encoding.arithmetic, "claim")
    queries = (q for name in names for q in prover.encoding.queries(Obligation(IMPLICATION, name)))
    return all(prover.check(query, (), seconds) == z3.unsat for query in queries)


@pytest.mark.parametrize(
    ("assumed", "given", "then", "old", "new"), CASES, ids=map(str, range(len(CASES)))
)
def test_a_claim_is_proved_but_not_its_near_miss(assumed, given, then, old, new, load_spec):
    text = SETS.format(assumed=assumed, given=given, then=then).replace(', rule="enough"', "")
    assert follows(load_spec(text).Sets)
    assert old in text
    assert not follows(load_spec(text.replace(old, new)).Sets, seconds=0.2)


def test_a_removed_rule_is_no_assumption(load_spec):
    spec = load_spec(
        SETS.format(assumed="f + g > n", given="len(a) >= f", then="len(b) < g or a & b")
    ).Sets
    assert follows(spec)
    assert not follows(spec, frozenset({"enough"}), 0.2)


@pytest.mark.parametrize(
    "guard", ["if x in {x}: require(n > 3 * f)", "require(n > 3 * f or x in {x})"]
)
def test_a_guard_that_some_path_avoids_is_no_assumption(guard, load_spec):
    text = SETS.format(assumed="True", given="True", then="True")
    text = text.replace("= x, x, 0\n", f"= x, x, 0\n        {guard}\n")
    assert not inventory_of(load_spec(text).Sets.ir).assumptions


@pytest.mark.parametrize(
    ("spelled", "meant"),
    [
        ("Seat((self.seat + 1) % len(Seat))", "next_in_ring"),
        ("(1 + int(self.seat)) % len(Seat)", "next_in_ring"),
        ("(self.seat + len(Seat) - 1) % len(Seat)", "previous_in_ring"),
    ],
)
def test_a_step_in_a_ring_may_be_spelled_out(spelled, meant, load_spec):
    def actions(value):
        text = SETS.format(assumed="True", given="True", then="True")
        spec = load_spec(text.replace("None: pass", f"None: self.seat = {value}")).Sets
        (store,) = provable_part(lambda: spec).ir.action("wait").body
        return store.value

    step, expected = ring_step(actions(spelled)), ring_step(actions(f"{meant}(self.seat)"))
    assert (step.of.variable, step.forwards) == ("seat", expected.forwards)


def test_a_count_after_a_step_is_read_before_any_rewriting(load_spec):
    step = """
    def size(self) -> int: return len(self.a)
    @action_property
    def grows(self, after: "Sets") -> bool: return after.size() >= self.size()
"""
    spec = load_spec(SETS.format(assumed="True", given="True", then="True") + step).Sets
    (threshold,) = inventory_of(spec.ir).thresholds
    assert len(threshold.counts) == 2


def test_assumptions_that_cannot_hold_are_an_error(load_spec):
    text = SETS.format(assumed="n > 3 * f and f >= n", given="True", then="False")
    found = r"\.py:\d+:\d+: no sizes pass `len\(Node\) > 3 \* f` and `f >= len\(Node\)`"
    with pytest.raises(SpecError, match=found):
        prove(load_spec(text).Sets)
