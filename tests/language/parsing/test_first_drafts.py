"""Lines that people write first mean the same in every engine as in Python."""

import os
from random import Random

import pytest

from ionian import SpecError, State, check
from ionian.cli.main import run
from ionian.model_check.as_written.comparison import Comparison
from ionian.model_check.as_written.program import Program
from ionian.model_check.bounded.bmc import bmc
from tests.language.parsing.draft_specs import CHOICES, OTHERS, spec_with
from tests.model_check.bounded.agreement import agree_folded
from tests.model_check.explore.native.differential import random_state
from tests.model_check.tlc import JAR, check_with_tlc

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("body", CHOICES + OTHERS)
def test_the_ir_and_the_interpreter_do_what_the_text_does(body, load_spec):
    protocol, chance = load_spec(spec_with(body)).P(), Random(0)
    comparison, steps = Comparison(protocol, Program(type(protocol))), 0
    for _ in range(10):
        state = random_state(protocol, chance)
        agree_folded(protocol, state)
        for step in protocol.choices(protocol.ir.action("a0"), state):
            if (outcome := comparison.outcome(state, step)) is not None:
                comparison.step(state, step, outcome)
                steps += isinstance(outcome, State)
    assert steps


@pytest.mark.long
@pytest.mark.parametrize("body", CHOICES + OTHERS)
def test_the_searches_reach_the_same_states(body, load_spec):
    protocol = load_spec(spec_with(body)).P()
    expected = check(protocol, engine="interpreter").distinct_states
    assert check(protocol, engine="native").distinct_states == expected
    if JAR in os.environ:
        assert check_with_tlc(protocol).distinct_states == expected


@pytest.mark.parametrize(
    "read",
    [
        "self.some = {self.highest().by}",
        "self.x[next(iter(self.some))] = 0",
        "self.votes.discard(latest(self.votes))",
        "best = max(Node, key=self.x.get)\nself.x[best] = 0",
    ],
)
def test_a_tie_that_matters_is_an_error(read, load_spec):
    protocol = load_spec(spec_with(f"require(len(self.votes) == 2)\n{read}")).P()
    for search in (check, lambda p: bmc(p, 3)):
        with pytest.raises(SpecError, match="tie, and this line depends on which one"):
            search(protocol)


def test_a_chosen_collection_is_shared(load_spec):
    lines = "old = self.log[max(Node, key=self.x.get)]\nself.log[n].append(0)\nself.t = len(old)"
    with pytest.raises(SpecError, match="may share a collection"):
        load_spec(spec_with(lines))


def test_a_variable_that_init_reads_is_shared(load_spec):
    last = "self.log = {n: [] for n in Node}"
    more = "; self.some = set(); old = self.some; self.some.add(k); self.flag = bool(old)"
    with pytest.raises(SpecError, match="may share a collection"):
        load_spec(spec_with().replace(last, last + more).replace("init(self", "init(self, k: Node"))


_ADOPTING = """
from ionian import *
class Node(Sort): ...
class Value(Sort): ...
class Term(Ordered): ...
@record
class Vote:
    by: Node
    term: Term
    value: Value | None
class P(Protocol):
    votes: set[Vote]
    pick: Value | None
    def init(self) -> None:
        self.votes, self.pick = set(), None
    @action
    def vote(self, n: Node, t: Term, v: Value) -> None:
        require(all(x.term != t or x.value == v for x in self.votes))
        self.votes.add(Vote(n, t, v))
    @action
    def adopt(self) -> None:
        best = max(self.votes, key=lambda x: x.term, default=None)
        if best is not None:
            self.pick = best.value
    @invariant
    def was_voted(self) -> bool:
        return self.pick is None or any(x.value == self.pick for x in self.votes)
"""
_TIES_AGREE = """
    @invariant
    def one_value(self) -> bool:
        return all(x.value == y.value for x in self.votes for y in self.votes if x.term == y.term)
"""


@pytest.mark.parametrize(("lemma", "status"), [(_TIES_AGREE, 0), ("", 3)], ids=["with", "without"])
def test_a_proof_needs_the_lemma_that_ties_agree(lemma, status, load_spec):
    assert run(["prove", load_spec(_ADOPTING + lemma).__file__, "--workers", "1"]) == status
