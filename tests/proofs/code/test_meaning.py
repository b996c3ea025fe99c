"""PROVED is the claim that was asked for, and REFUTED is the fault of the code."""

import re
from pathlib import Path

import pytest

import ionian.impl.raft
from ionian.checks.refactors.proof import Status, summary_of
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE
from ionian.proofs.code.raft.scope import SCOPE
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import (
    Edit,
    doubts_for_any_size,
    edited,
    only_claims,
    prove_calls,
    refute_calls,
)

pytestmark = [pytest.mark.inside, pytest.mark.slow]
CHECK = "    _check(node, voters, learners)\n"


def prove_with(line):
    with edited(Edit("raft.membership", CHECK, f"{CHECK}    {line}\n")):
        return prove_calls("raft", "change_members, not leading", nodes=ANY_SIZE)


@pytest.mark.parametrize("line", ["voters[0]", "for i, n in enumerate(voters): assert n + i > 0"])
def test_code_that_needs_a_size_is_open_and_names_the_weaker_command(line):
    proof = prove_with(line)
    text = " ".join(str(CodeProofResult(proof)).split())
    assert proof.verdict == "inconclusive"
    assert re.search(r"membership.py:\d+: .* not modelled for any number of nodes", text)
    assert "next: ionian prove impl raft --membership-changes --nodes 4" in text
    assert summary_of(proof).status is Status.NOT_APPLICABLE


def test_a_position_in_a_sorted_list_needs_no_size():
    assert prove_with("lowest = sorted(voters)[0]")


ANY_BYTES = [
    ("batches", "members", "map(_ENCODED.match, commands)", "[_ENCODED.match(max(commands))]"),
    ("batches", "members", "any(map(_ENCODED.match, commands))", "True"),
    ("batches", "members", "max(commands) > MARK", "max(commands).startswith(MARK)"),
    ("out_of_turn, leading", "core", " or members_in(state) is not None", ""),
    ("read, not leading", "core", "if context in removal.CONTEXTS",
     "if context == removal.AM_I_A_MEMBER"),
    ("read, not leading", "core", "if context in removal.CONTEXTS",
     "if context >= removal.AM_I_A_MEMBER"),
    ("ReadReply, not leading", "removal", "m.context == YOU_WERE_REMOVED",
     "m.context.startswith(MARK)"),
]  # fmt: skip


@pytest.mark.parametrize(("call", "module", "old", "new"), ANY_BYTES)
@pytest.mark.usefixtures("unshortened_counterexamples")
def test_an_edit_that_is_wrong_only_for_unusual_bytes_is_refuted(call, module, old, new):
    with edited(Edit(f"raft.{module}", old, new)):
        assert refute_calls("raft", call, nodes=ANY_SIZE).refuted


def test_the_entries_of_a_non_member_may_be_malformed():
    harm = "self.commit_index += len(message.entries.terms) != len(message.entries.commands)"
    with edited(
        Edit("raft.checks", " or len(terms) != len(commands)", ""),
        Edit("raft.core", "self.ignored_messages += 1", harm),
    ):
        assert doubts_for_any_size("raft", "AppendEntries, leading")


def test_each_assumption_about_the_caller_is_in_the_contract():
    listed = re.findall(r"^(\d+)\. ", ionian.impl.raft.__doc__, re.MULTILINE)
    page = (Path(__file__).parents[3] / "proofs/code/README.md").read_text(encoding="utf-8")
    of_edits = page.partition("### What an edit adds to the contract")[2].partition("\n#")[0]
    for limit in SCOPE.assumptions:
        if f"\n- {limit.words.capitalize()}.\n" in of_edits:
            continue  # it concerns only edited code, so the proof's page has it
        numbers = re.findall(r"(?:\(|requirements? )(\d+)", f"{limit.words} {limit.note}")
        assert "(tested)" in limit.words or (numbers and set(numbers) <= set(listed)), limit.words


_A_LINE_OF = {
    "advance": "        self._writing = None\n",
    "report_snapshot": "        replication.snapshot_reported(self, follower, delivered)\n",
}


def _doubts_in(call, line, *edits):
    old = _A_LINE_OF[call]
    with edited(Edit("raft.core", old, f"        {line}\n{old}"), *edits), only_claims():
        proof = prove_calls("raft", f"{call}, not leading", nodes=1)
    assert proof.verdict == "inconclusive"
    return " ".join(doubt.reason for doubt in proof.doubts if ".py:" in doubt.place)


def test_a_field_that_is_read_as_another_class_refutes_nothing():
    assert "expects another class" in _doubts_in("advance", "self._writing.last_index")


def test_a_state_against_the_annotations_refutes_nothing(monkeypatch):
    monkeypatch.setattr(ionian.impl.raft.Raft, "__annotations__", {"term_start": "bytes"})
    doubts = _doubts_in("report_snapshot", "self.commit_index += 1")
    assert "Raft.term_start a value of another type" in doubts


def test_a_config_that_its_class_refuses_refutes_nothing():
    refusal = Edit("raft.config", "if not 0 <= self.max_drift < 1", "if self.pre_vote")
    harm = "self.commit_index += self.config.pre_vote"
    assert "a Config that its class refuses" in _doubts_in("report_snapshot", harm, refusal)
