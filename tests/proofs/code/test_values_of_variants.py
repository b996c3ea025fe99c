"""A variant's values mean the same in both proofs, and no open claim gets lost."""

from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.checks.refactors import old_proof
from ionian.conformance.cores import variant_for
from ionian.language import ir
from ionian.model_check.prove.preparation.history import refuse_added_bounds
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.results import Doubt, Outcome
from ionian.proofs.code.proof_class import check_proof_class
from ionian.proofs.code.raft import basis, variant_limits
from ionian.spec.language import SpecError
from tests.conformance.raft.refinement.variant_files import write_variant
from tests.proofs.code.editing import Edit, edited

pytestmark = [pytest.mark.inside, pytest.mark.slow]
VARIANT = """
from ionian import *
from ionian.conformance.mappings import clause, explains
from ionian.impl import paxos
from ionian.impl.paxos import messages
from ionian.spec.paxos import *
class Slot(Position): ...
@record
class Batch:
    entries: Window[Slot, Ballot]
class V(Paxos, variant=True):
    default_scope = Scope(acceptor=2, ballot=2, value=2, slot=1)
    h: Map[Acceptor, Seq[Slot, Ballot]]
    g: Map[Acceptor, Seq[Slot, Ballot]]
    x: Map[Acceptor, bool]
    y: Map[Acceptor, bool]
    def init(self) -> None:
        super().init()
        self.h = Map({a: Seq.empty(Slot) for a in Acceptor})
        self.g = Map({a: Seq.empty(Slot) for a in Acceptor})
        self.x = Map({a: False for a in Acceptor})
        self.y = Map({a: False for a in Acceptor})
    @action
    def act(self, a: Acceptor, f: bool) -> None:
        %s
        self.y[a] = f
@explains
def e(node: paxos.Acceptor, m: messages.Prepare, spec):
    spec.act(node.id, %s)
"""
A, B = (f"Batch(self.{s}[a].window(Slot(0), self.{s}[a].last))" for s in "hg")


def passes(folder, text, call="acceptor, Prepare", nodes=1):
    (file := folder / "v.py").write_text(text, encoding="utf-8")
    proof = prove_code("paxos", nodes, Settings(calls=(call,)), variant=str(file))
    return proof.verdict == "partly_proved"


def test_a_clause_cannot_compare_logs(tmp_path):
    clause = "@clause\ndef c(node: paxos.Acceptor, spec):\n"
    clause += "    assert spec.h[node.id] != spec.g[node.id]\n"
    with pytest.raises(SpecError, match="holds a log"):
        passes(tmp_path, VARIANT % ("", "True") + clause)


@pytest.mark.parametrize("guard", [f"{A} != {B}", f"{A} not in {{{B}}}"], ids=["ne", "in"])
def test_records_with_entries_may_be_equal(guard, tmp_path):
    assert not passes(tmp_path, VARIANT % (f"require({guard})", "True"))


@pytest.mark.parametrize("flag", ["2", "None"])
def test_a_flag_is_true_or_false(flag, tmp_path):
    assert not passes(tmp_path, VARIANT % ("require(f != self.x[a])", flag))


def test_a_limit_does_not_replace_an_open_claim(monkeypatch):
    def attempt(_program, _target, which, *_, **_options):
        return Outcome("call", 0, doubts=[Doubt("", "", is_open_claim=not which.nodes)])

    monkeypatch.setattr(prover, "_attempt", attempt)
    proof = prove_code("paxos", 0, Settings(calls=("learner, Accepted",), fresh=True))
    assert any(doubt.is_open_claim for doubt in proof.doubts)


def test_a_new_variant_does_not_refute_the_old_code(monkeypatch, tmp_path):
    monkeypatch.setattr(old_proof, "copy_files", lambda *_: None)
    monkeypatch.setattr(old_proof, "subprocess", MagicMock())
    with ExitStack() as stack:
        proof = old_proof.OldProof(SimpleNamespace(), "paxos", 0, str(tmp_path / "v.py"), stack)
        proof._result.write_text('{"verdict": "refuted", "obligations": []}')
        assert proof.wait() is old_proof.OldStatus.UNKNOWN


def test_the_record_of_leaders_must_be_proved(tmp_path):
    settings = Settings(calls=("new_storage",))
    proof = prove_code("raft", 1, settings, variant=write_variant(tmp_path))
    assert "leaders_are_recorded" in proof.lemmas


def test_a_reported_value_needs_its_lemma(tmp_path):
    lemma = """    @lemma("weaker")
    def promises_report_votes(self) -> bool:
        return all(m.highest_vote is None or m.highest_vote.ballot < m.ballot
                   for m in self.promises)
"""
    text = (VARIANT % ("", "True")).replace("    @action\n", lemma + "    @action\n")
    assert not passes(tmp_path, text, "proposer, Promise")


def test_a_variant_keeps_the_writes_of_configurations():

    shipped = basis.DurableRaft.ir
    action = shipped.action("change_members")
    body = tuple(each for each in action.body if "configuration" not in ir.written(each))
    with pytest.raises(SpecError, match="no longer records"):
        variant_limits._check_writes(replace(action, body=body), shipped)


def test_a_shipped_set_cannot_become_history(tmp_path):
    again = "    accepteds: History[Set[Accepted]]\n    def init("
    with pytest.raises(SpecError, match="is history"):
        passes(tmp_path, (VARIANT % ("", "True")).replace("    def init(", again))


BEYOND_THE_END = """
from ionian import *
class Tick(Ordered): ...
class Lamp(Protocol):
    on: bool
    def init(self) -> None: self.on = False
    @action
    def light(self) -> None: self.on = True
    @invariant
    def is_off(self) -> bool: return not self.on
class Proof(Lamp):
    default_scope = Scope(tick=2)
    horizon: Tick
    @lemma("ticks")
    def stands(self) -> bool: return self.horizon == 0
    def init(self) -> None:
        super().init()
        self.horizon = Tick(0)
    @action
    def light(self) -> None:
        super().light()
        self.horizon = max(t for t in Tick) + 1
"""


def test_the_end_of_a_new_sort_hides_no_step(load_spec):
    with pytest.raises(SpecError, match="could hide a step"):
        refuse_added_bounds(load_spec(BEYOND_THE_END).Proof)


def test_the_numbers_of_the_code_have_no_end(load_spec):
    module = load_spec(BEYOND_THE_END.replace("(Lamp)", "(Lamp, variant=True)"))
    with pytest.raises(SpecError, match="needs a last Tick"):
        check_proof_class(module.Lamp.ir, module.Proof.ir)


def test_a_limit_does_not_hide_an_earlier_claim(tmp_path):
    guards = f"require(self.x[a]); require({A} != {B})"
    (file := tmp_path / "v.py").write_text(VARIANT % (guards, "True"), encoding="utf-8")
    proof = prove_code("paxos", 1, Settings(calls=("acceptor, Prepare",)), variant=str(file))
    assert any(doubt.is_open_claim for doubt in proof.doubts)


MARK = """
@action
def mark(self, n: Node, v: Value) -> None:
    if self.role[n] == Role.LEADER and not self.leases:
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))
"""
MARKS = """
@explains(before=True)
def marks(node, m: messages.ReadRequest, spec):
    if node.role is Role.LEADER and node.config.lease_ticks == 0 and m.term == node.current_term:
        spec.mark(node.id, %s)
"""


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "verdict"), [("m.context", "refuted"), ("b''", "partly_proved")]
)
def test_a_leader_that_steps_down_invents_no_command(command, verdict, tmp_path):
    marks = MARKS.replace("node.role is Role.LEADER and ", "").replace("ReadRequest", "ReadReply")
    file = Path(write_variant(tmp_path, marks % command, MARK))
    text = "from ionian.spec.raft import Entry, Value" + file.read_text(encoding="utf-8")
    file.write_text(text, encoding="utf-8")
    old = "    if m.context in removal.CONTEXTS:\n"
    new = "    if node.role is LEADER and not node.read_lease and m.term == node.current_term:\n"
    new += f"        node.append([{command}])\n        node.become_follower(m.term, None)\n"
    with edited(Edit("raft.core", old, new + old)):
        proof = prove_code("raft", 2, Settings(calls=("ReadReply, leading",)), variant=file)
    assert proof.verdict == verdict


@pytest.mark.parametrize(
    ("command", "verdict"), [("m.context", "refuted"), ("b''", "partly_proved")]
)
def test_a_step_of_a_variant_invents_no_command(command, verdict, tmp_path):
    file = Path(write_variant(tmp_path, MARKS % command, MARK))
    text = "from ionian.spec.raft import Entry, Value" + file.read_text(encoding="utf-8")
    file.write_text(text, encoding="utf-8")
    old = "    if m.context == removal.AM_I_A_MEMBER:\n"
    new = "    if node.role is LEADER and not node.read_lease and m.term == node.current_term:\n"
    with edited(Edit("raft.core", old, f"{new}        node.append([{command}])\n{old}")):
        proof = prove_code("raft", 2, Settings(calls=("ReadRequest, leading",)), variant=file)
    assert proof.verdict == verdict


def test_a_variant_among_the_shipped_specs_cannot_change_the_history(tmp_path, monkeypatch):
    action = "@action\ndef trust(self, n: Node) -> None:\n    self.read_is_behind[n] = False\n"
    spec = variant_for("raft", write_variant(tmp_path, "", action)).proved.ir
    monkeypatch.setattr(variant_limits, "is_shipped", lambda _: True)
    with pytest.raises(SpecError, match="only the shipped methods"):
        variant_limits.check_variant(spec)
