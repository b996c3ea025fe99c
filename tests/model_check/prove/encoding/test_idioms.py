"""Proofs about empty sets, `enabled`, tables of enumerations and any initial map; and
false counterparts.
"""

import pytest

from ionian import Scope, ScopeError, SpecError, check
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.prove.encoding.unsupported import refuse_what_needs_a_scope
from ionian.model_check.prove.solving.prover import Limits, Prover

LOCK = """
import enum
from ionian import *

class Node(Sort): ...
class Term(Ordered): ...
class Index(Position): ...
class Phase(enum.Enum):
    IDLE = 1
    BUSY = 2
    GONE = 3

NEXT = {{Phase.IDLE: Phase.BUSY, Phase.BUSY: Phase.IDLE, Phase.GONE: Phase.GONE}}
ALIVE = {{Phase.IDLE, Phase.BUSY}}

class Lock(Protocol):
    default_scope = Scope(node=2, term=2, index=1, f=0)
    f: Constant
    holders: Set[Node]
    log: Seq[Index, Node]
    low: Map[Node, Term]
    high: Map[Node, Term]
    phase: Map[Node, Phase]

    def init(self, low: Map[Node, Term], high: Map[Node, Term], idle: Map[Node, bool]) -> None:
        require({assumed})
        self.holders = Set()
        self.log = Seq.empty(Index)
        self.low = low
        self.high = high
        self.phase = Map({{n: Phase.IDLE if idle[n] else Phase.BUSY for n in Node}})

    @action
    def acquire(self, n: Node) -> None:
        require({free})
        self.holders |= {{n}}
        self.log = self.log.append(n)

    @action
    def release(self, n: Node) -> None:
        require(n in self.holders)
        self.holders -= {{n}}
        self.phase[n] = NEXT[self.phase[n]]

    @invariant
    def claim(self) -> bool:
        return {claim}
"""
PLAIN = {
    "assumed": "all(low[n] <= high[n] for n in Node)",
    "free": "not self.holders",
    "claim": "all(a == b for a in self.holders for b in self.holders)",
}
EMPTY = [
    "len(self.holders) == 0",
    "0 >= len(self.holders)",
    "len(self.holders) < 1",
    "not enabled(self.release)",
]
FILLED = [
    "self.holders",
    "len(self.holders) != 0",
    "0 < len(self.holders)",
    "len(self.holders) >= 1",
]

CASES = [
    ({}, True),
    *(({"free": test}, True) for test in EMPTY),
    *(({"free": f"not ({test})"}, True) for test in FILLED),
    *(({"free": f"not ({test}) or self.low[n] == 0"}, False) for test in EMPTY[:2]),
    ({"free": "not self.holders & {n}"}, False),
    ({"claim": "self.log or not self.holders"}, True),
    ({"claim": "len(self.log) == 0 or self.holders"}, False),
    ({"claim": "enabled(self.acquire) != enabled(self.release)"}, True),
    ({"claim": "all(enabled(self.acquire, n) or enabled(self.release, n) for n in Node)"}, False),
    ({"claim": "all(self.phase[n] in ALIVE for n in Node)"}, True),
    ({"claim": "all(NEXT[self.phase[n]] == Phase.BUSY for n in Node)"}, False),
    ({"claim": "all(self.low[n] <= self.high[n] for n in Node)"}, True),
    ({"claim": "all(self.low[n] == self.high[n] for n in Node)"}, False),
    ({"claim": "all(self.low[n] == self.low[m] for n in Node for m in Node)"}, False),
]


def lock(load_spec, **parts):
    return load_spec(LOCK.format(**PLAIN | parts)).Lock


@pytest.mark.slow
@pytest.mark.parametrize(("parts", "is_true"), CASES, ids=str)
def test_z3_proves_what_holds_and_nothing_else(load_spec, parts, is_true):
    cls = lock(load_spec, **parts)
    refuse_what_needs_a_scope(cls.ir)
    prover = Prover(cls, frozenset(), Limits(5))
    assert all(prover.discharge(each).discharged for each in prover.encoding.obligations) == is_true
    protocol = cls(cls.default_scope.replace(index=2))
    found = (
        check(protocol, engine="interpreter", properties=("claim",)).trace,
        bmc(protocol, 3).trace,
    )
    assert [trace is None for trace in found] == [is_true] * 2


@pytest.mark.parametrize(
    ("parts", "found"),
    [
        ({"free": "len(self.holders) % 2 == 1"}, "a test of a count that is no threshold for"),
        ({"assumed": "low == high"}, "`prove` cannot translate a parameter as a whole map for"),
    ],
)
def test_what_has_no_unbounded_form_is_refused(load_spec, parts, found):
    def encode(cls):
        refuse_what_needs_a_scope(cls.ir)
        Prover(cls, frozenset(), Limits()).encoding.paths("init")

    with pytest.raises(SpecError, match=found):
        encode(lock(load_spec, **parts))


@pytest.mark.parametrize("run", [lambda p: check(p, engine="interpreter"), lambda p: bmc(p, 1)])
def test_a_false_assumption_is_named(load_spec, run):
    with pytest.raises(SpecError) as caught:
        run(lock(load_spec, assumed="len(Node) > 1 and self.f > 0")())
    needs = "`init` needs `self.f > 0` (self.f = 0); choose a scope in which this is true"
    assert str(caught.value).endswith(f"there is no initial state in this scope: {needs}")


def test_too_many_initial_maps_are_refused(load_spec):
    with pytest.raises(ScopeError, match="`init` has more than 2,000,000 choices for `low: Map"):
        check(lock(load_spec)(Scope(node=40, term=40, index=1, f=0)), engine="interpreter")
