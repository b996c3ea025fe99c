"""Correct code is not refuted because the proof lacks a declaration, or by a sampled replay."""

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.impl.raft import MemoryStorage
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.scope import Scope
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.proofs.code.raft import abstract
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = [pytest.mark.inside, pytest.mark.slow]

LOG = "impl/raft/log.py"
STORED_TERM = "self._storage.term(index) if index >="


def report_of(proof):
    return " ".join(str(CodeProofResult(proof)).split())


def prove_quickly(call, nodes):
    """As the command does without `--full`."""
    return prove_code("raft", nodes, Settings(calls=(call,), fresh=True, stops_early=True))


def with_view(old, new, folder, monkeypatch):
    (folder / "view.py").write_text(abstract.VIEW.read_text().replace(old, new))
    monkeypatch.setattr(abstract, "VIEW", folder / "view.py")


def test_an_undeclared_holder_of_a_sent_list_is_named_with_its_line(tmp_path, monkeypatch):
    with_view('SHARED = ["Raft.log._run"]', "SHARED = []", tmp_path, monkeypatch)
    proof = prove_quickly("ready, not leading", nodes=1)
    assert proof.verdict == "inconclusive"
    assert [outcome.failed_claim for outcome in proof.outcomes] == [None]
    report = report_of(proof)
    assert "Raft.log._run keeps a list that was handed out" in report
    assert 'add "Raft.log._run" to SHARED in proofs/code/raft/view.py' in report


def test_a_new_method_of_the_storage_is_not_called_a_write(monkeypatch):
    monkeypatch.setattr(MemoryStorage, "term_of", MemoryStorage.term, raising=False)
    monkeypatch.setattr(Scope, "check_interface", lambda _: None)  # it would object too
    with edited(Edit("raft.log", STORED_TERM, STORED_TERM.replace("term", "term_of"))):
        proof = prove_quickly("ready, leading", nodes=2)
    assert proof.verdict == "inconclusive"
    assert "`.term_of` is a new method of the storage" in report_of(proof)


def test_a_cache_of_the_storage_is_said_to_be_beyond_the_prover(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(LOG, "__slots__ = (", '__slots__ = ("_cached",')
    start = "self._storage = storage"
    copy.edit(LOG, start, f"{start}; self._cached: Entries | None = None")
    head = "def unstable(self) -> Entries | None:"
    copy.edit(LOG, head, f"{head}\n        self._cached = self._tail()")
    found = copy.ionian("prove impl raft --nodes 1 --call ready --workers 1")
    assert found.status == 3
    assert "Log._cached changes" in found.text
    assert "is beyond the prover" in found.text


def test_so_is_a_view_that_reads_the_storage(tmp_path, monkeypatch):
    with_view("node.log.offset", "node.log._storage.first_index()", tmp_path, monkeypatch)
    report = report_of(prove_calls("raft", "ready, not leading", nodes=1))
    assert "the view reads `_storage`, which the abstract node does not give it" in report
    assert "is beyond the prover" in report


@pytest.mark.parametrize(("has_a_limit", "verdict"), [(False, "refuted"), (True, "inconclusive")])
def test_a_sampled_failure_refutes_only_without_a_limit(has_a_limit, verdict, monkeypatch):
    """Here no path sees the bug, as if it came after the end of the path."""
    follow = prover._Prover._follow

    def follow_with_a_limit(self, path, body):
        follow(self, path, body)
        if has_a_limit and self.outcome.failed_claim:
            self.doubt(Undecided("a limit", place="here"))

    monkeypatch.setattr(prover._Prover, "_follow", follow_with_a_limit)
    monkeypatch.setattr(prover.Path, "demand", lambda *_: None)
    guard = "if self._handed_over is not None:\n            raise"
    with edited(Edit("paxos.machine", guard, guard.replace("is not", "is"))):
        proof = prove_calls("paxos", "acceptor, ready", nodes=1)
    assert proof.verdict == verdict
    assert ("a sampled call breaks this claim" in report_of(proof)) == has_a_limit


OF_PAXOS = "paxos.machine", "changed_state, self._outbox)", "acceptor, ready"
OF_RAFT = "raft.core", "committed,\n            self.read_states", "ready, not leading"


@pytest.mark.parametrize(
    ("module", "old", "call", "new", "verdict"),
    [
        (*OF_PAXOS, "changed_state, self._outbox or [])", "inconclusive"),
        (*OF_PAXOS, "changed_state, [])", "refuted"),
        pytest.param(
            *OF_RAFT, "committed, self.read_states or []", "inconclusive", marks=pytest.mark.long
        ),
        pytest.param(*OF_RAFT, "committed, []", "refuted", marks=pytest.mark.long),
    ],
)
def test_only_the_loss_of_an_outbox_with_items_is_refuted(module, old, call, new, verdict):
    with edited(Edit(module, old, new)):
        proof = prove_calls(module.partition(".")[0], call, nodes=1)
    assert proof.verdict == verdict
    if verdict == "inconclusive":
        assert "a new list in place of an empty outbox" in report_of(proof)
