"""`match`, `assert_never` and `copy.replace` do what their own text does under CPython."""

from collections import Counter

import pytest

from ionian import SpecError, check, prove
from ionian.cli.main import run
from ionian.model_check.tla.export import export
from tests.language.parsing.random_matches import compare, compare_seed, spec_with


@pytest.mark.slow
@pytest.mark.parametrize("count", [8, pytest.param(400, marks=pytest.mark.long)])
def test_random_statements(count, tmp_path):
    met = Counter()
    for seed in range(count):
        compare_seed(seed, tmp_path, met)
    assert {"changed", "same", "undefined"} <= set(met)
    assert met["refused"] < count / 3


HELPERS = """
def term_of(self, vote: Maybe[Vote]) -> Term:
    match vote:
        case None: return 0
        case Vote(term, _): return term

def weight(self, kind: Kind) -> Term:
    match kind:
        case Kind.ASK: return 1
        case Kind.TELL: return 2
        case other: typing.assert_never(other)

def below_match(self, kind: Kind) -> Term:
    match kind:
        case Kind.ASK: return 1
    assert_never(kind)

def below_if(self, kind: Kind) -> Term:
    if self.flag:
        if kind is Kind.ASK: return 1
    elif kind is Kind.TELL: return 2
    return assert_never(kind)

def has_ask(self) -> bool:
    for vote in self.votes:
        match vote:
            case Vote(term=term, kind=Kind.ASK) if term > 0: return True
    return False
"""
CALLING = {
    "no default in a helper": "self.u = self.term_of(self.vote)",
    "never as a case": "self.t = self.weight(self.kind)",
    "never below a match": "self.t = self.below_match(self.kind)",
    "never below an if": "self.t = self.below_if(self.kind)",
    "search": "self.flag = self.has_ask()",
}
BODIES = CALLING | {
    "never first": "if self.flag: assert_never(self.flag)\nself.t = 0",
    "a name for below": "match self.vote:\n case None: a = self.u\n case Vote(a): pass\nself.t = a",
    "swap": "a, b = self.t, self.u\nmatch a, b:\n case b, a: self.held = a, b",
    "own name": "v = self.log[-1]\nmatch v:\n case Vote(v, k): self.u, self.kind = v, k",
    "whole": "match self.vote:\n case Vote(kind=Kind.ASK) as v: self.votes = {v}",
    "rest": "match self.maybe, self.t:\n case None, _: pass\n case a, _: self.u = a",
    "narrowed": "match self.vote:\n case Vote(): self.votes = {self.vote}",
    "narrowed in a tuple": "match self.vote, self.t:\n case Vote(), 1: self.votes = {self.vote}",
    "read before a pop": "match self.log[-1], self.log.pop():\n case Vote(a), _: self.u = a",
    "whole tuple": "match self.t, self.u:\n case (1, _) as both: self.held = both",
    "pop": "match self.log.pop():\n case Vote(0): pass\n case Vote(a): self.u = a",
    "tie": "match max(self.votes, key=lambda v: v.term, default=None):\n"
    " case None: self.u = 0\n case Vote(term=v): self.u = v",
    "tie without default": "if self.votes:\n match max(self.votes, key=lambda v: v.term):\n"
    "  case Vote(term=a): self.u = a",
    "count": "a = 0\nfor v in self.votes:\n match v:\n  case Vote(b, Kind.ASK) if b > 0: a += 1\n"
    "self.u = a",
    "parameter below": "match self.vote:\n case Vote(v): self.u = v\n"
    "self.flag = all(map(lambda v: v.term > 0, self.votes))",
    "nested": "match self.promises[n]:\n case Promise(v, (_, a)):\n  match v:\n"
    "   case Vote(b) if b < a + 1: self.u = b",
    "inner function": "def of(v: Vote) -> Term:\n match v:\n  case Vote(a, Kind.ASK): return a\n"
    "  case _: return 0\nself.u = of(self.log[-1])",
    "replace": "self.vote = copy.replace(self.log[-1], term=0)",
}


@pytest.mark.slow
@pytest.mark.parametrize("name", BODIES)
def test_a_statement(name, load_spec):
    met = Counter()
    module = load_spec(spec_with(BODIES[name], HELPERS if name in CALLING else ""))
    compare(module, met)
    assert met["changed"]
    assert bool(met["undefined"]) == (name.startswith("never") and name != "never as a case")
    assert export(module.P())


PARTIAL = "def of(self) -> Term:\n match self.vote:\n  case Vote(term): return term"


def test_a_missing_case_is_an_error_where_the_result_is_needed(load_spec):
    spec = load_spec(spec_with("self.t = self.of()", PARTIAL)).P
    with pytest.raises(SpecError, match="no case of this `match` applies; add `case _:`"):
        check(spec, engine="interpreter")


def test_a_capture_is_another_name_for_a_collection(load_spec):
    body = "match self.votes:\n case old:\n  self.votes.clear()\n  self.flag = bool(old)"
    with pytest.raises(SpecError, match="copy"):
        load_spec(spec_with(body))


def test_a_column_may_have_any_pattern(load_spec):
    column = (
        "@column\ndef cell(self, n: Node) -> str:\n match {1: 2}:\n  case {1: a}: return str(a)"
    )
    protocol = load_spec(spec_with("pass", column)).P()
    assert protocol.frame(protocol.initial_states()[0]).cell(None) == "2"


def test_a_false_claim_is_explained(load_spec, capsys):
    claim = (
        "@invariant\ndef fine(self) -> bool:\n match self.vote, self.kind:\n"
        "  case Vote(term=a), Kind.TELL if a > 0: return a > 1\n  case _: return True"
    )
    assert run(["check", load_spec(spec_with("pass", claim)).__file__, "--engine", "interpreter"])
    assert "a > 1" in capsys.readouterr().out


VARIANT = """
from typing import assert_never, override
from ionian import *
from ionian.spec.paxos import *

class Mine(Paxos, variant=True):
    @override
    def chosen_in(self, b: Ballot, v: Value) -> bool:
        return super().chosen_in(b, v)

    @invariant
    def voted_below_promise(self) -> bool:
        return all(self.fits(a) for a in Acceptor)

    def fits(self, a: Acceptor) -> bool:
        match self.max_vote[a], self.max_bal[a]:
            case None, _: return True
            case Proposal(ballot=b), None: return False
            case Proposal(ballot=b), promised: return b ORDER promised
"""


@pytest.mark.long
@pytest.mark.parametrize(("order", "verdict"), [("<=", "proved"), ("==", "violated")])
def test_a_proof_reads_the_patterns(order, verdict, load_spec):
    assert prove(load_spec(VARIANT.replace("ORDER", order)).Mine).verdict == verdict
