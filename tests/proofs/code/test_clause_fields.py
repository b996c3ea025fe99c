"""A counterexample prints every field that the broken clause of the invariant reads.

For example, the first test gives the proposer a field `allowance`, which each tick lowers, and adds
the clause "The allowance is never negative." The proof refutes that clause, and its report has:

    fields   machine.allowance=-1 (was 0), machine.state=ProposerState(round=1), ...

The usual lines of a report show only the shipped fields, so they would hide the cause.
"""

import pytest

from ionian.impl.paxos import Proposer
from ionian.impl.raft import Raft
from ionian.model_check.prove_code.shapes import NUMBER
from ionian.model_check.prove_code.values.terms import all_of
from ionian.proofs.code.paxos.fields import RECEIVER
from ionian.proofs.code.paxos.invariant import PROPOSER
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = [pytest.mark.inside, pytest.mark.slow]

# A proposer that backs off also changes its round, and Z3 could choose that counterexample.
SPENDS = "if self.phase is not Phase.BACKING_OFF: self.allowance -= 1"
ALLOWANCE = [
    Edit("paxos.proposer", line, f"{line}        {added}\n")
    for line, added in [
        ("        self._wait = 0\n", "self.allowance = 0"),
        ("        self._wait -= 1\n", SPENDS),
    ]
]


def fields_in(proof):
    (text,) = [text for label, text in proof.refuted.counterexample.lines if label == "fields"]
    return text


def test_a_new_field_is_shown_with_its_earlier_value_also_if_a_helper_reads_it(monkeypatch):
    monkeypatch.setattr(PROPOSER, "clauses", dict(PROPOSER.clauses))

    def allowance(machine):
        return machine.allowance

    @PROPOSER.clause()
    def allowance_is_never_negative(w):
        """The allowance is never negative."""
        yield allowance(w.machine) >= 0
        yield all_of(w.machine.state.round >= 0, w.config.retry_ticks > 0)

    monkeypatch.setitem(RECEIVER, "allowance", NUMBER)
    with edited(*ALLOWANCE):
        proof = prove_calls("paxos", "proposer, tick", nodes=1)
    assert proof.refuted.counterexample.claim.sentence == "The allowance is never negative."
    assert fields_in(proof) == (
        "machine.allowance=-1 (was 0), machine.state=ProposerState(round=1), config.retry_ticks=1"
    )
    assert "fields   machine.allowance=-1 (was 0)" in str(CodeProofResult(proof))
    assert "__getattribute__" not in vars(Proposer)


def test_private_fields_of_the_code_are_shown_but_not_those_of_the_proof():
    reset = "self._promises, self._accepted = {}, set()"
    with edited(Edit("paxos.proposer", reset, "self._promises = {}")):
        fields = fields_in(prove_calls("paxos", "proposer, tick", nodes=2))
    assert "machine._accepted=" in fields
    assert "names." not in fields


def test_a_field_that_a_clause_reads_is_not_called_unread(monkeypatch):
    monkeypatch.setattr(PROPOSER, "clauses", dict(PROPOSER.clauses))
    PROPOSER.clause()(lambda w: w.machine.allowance >= 0)
    with edited(*ALLOWANCE):
        (doubt,) = prove_calls("paxos", "proposer, tick", nodes=1).doubts
    assert doubt.reason.startswith("Proposer.allowance has no declared shape, but this claim")


def test_fields_of_nested_objects_and_variables_of_the_spec_are_shown():
    call = "        replication.snapshot_reported(self, follower, delivered)\n"
    with edited(Edit("raft.core", call, call + "        self.log.last_term += 1\n")):
        proof = prove_calls("raft", "report_snapshot, not leading", nodes=2)
    assert fields_in(proof) == (
        "spec.log[1]={}, node.log.last_index=0, node.log.last_term=1 (was 0)"
    )
    assert "__getattribute__" not in vars(Raft)
