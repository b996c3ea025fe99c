"""The proof of a check ends, also if it must cover other properties than it began with."""

import pytest

from ionian.errors import InternalError
from ionian.model_check.prove import for_a_check
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from tests.ionian.checks.lone_proof import proof_of

pytestmark = pytest.mark.slow

# The messages of Paxos have optional fields, so its lemmas have an obligation of definedness.
ADDED_INVARIANT = """
from ionian import invariant
from ionian.spec.paxos import Paxos

class Edit(Paxos, variant=True):
    @invariant
    def proposals_were_prepared(self) -> bool:
        return all(any(p.ballot == m.ballot for p in self.prepares) for m in self.accepts)
"""
ADDED_LEMMA = """
from ionian import Quorum, Set, action, lemma, require
from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos import Accept, Acceptor, Ballot, Paxos, Value

class Edit(Paxos, variant=True):
    used: Set[Ballot]

    def init(self) -> None:
        super().init()
        self.used = Set()

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(b not in self.used)
        require(all(any(m.acceptor == a and m.ballot == b for m in self.promises) for a in q))
        require(self.safe_by_reports(b, v, q))
        self.used |= {b}
        self.accepts |= {Accept(b, v)}

class Proof(Edit, PaxosProof):
    @lemma("mine")
    def proposers_remember(self) -> bool:
        return all(m.ballot in self.used for m in self.accepts)
"""


def checked(module):
    return proof_of(module.Edit, in_this_process=True)


def test_an_invariant_that_is_not_inductive_is_only_checked(load_spec):
    outcome = checked(load_spec(ADDED_INVARIANT))
    assert outcome.unproved == ("proposals_were_prepared",)
    assert "agreement" in outcome.properties


def test_a_lemma_of_a_proof_class_repairs_the_proof(load_spec):
    assert checked(load_spec(ADDED_LEMMA)).is_proved


def test_a_round_without_progress_is_an_internal_error(load_spec, monkeypatch):
    monkeypatch.setattr(for_a_check, "first_open", lambda *_: None)
    proof = load_spec(ADDED_LEMMA).Proof
    goals = for_a_check.Goals(required=frozenset({"agreement"}))
    solvers = for_a_check.Solvers(jobs=IN_THIS_PROCESS)
    with pytest.raises(InternalError, match="makes no progress at implied/defined"):
        for_a_check.prove_briefly(proof, lambda: proof, goals, (), solvers)
