"""What a path assumes is claimed somewhere, and `--against` repeats a proof that may differ."""

import json

import pytest

from ionian.model_check.prove_code.shapes import Outbox
from ionian.proofs.code.paxos import fields
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = [pytest.mark.inside, pytest.mark.slow]

IGNORES = "self.ignored_messages += 1"
TAKES_ITS_DATA = f"""{IGNORES}
            own = self.log.snapshot
            if own is not None and self._writing is None:
                new = message.snapshot
                if (own.last_index, own.last_term) == (new.last_index, new.last_term):
                    self.log.snapshot = new"""
ONE_CALL = """
import sys
from tests.proofs.code.editing import prove_calls
name, nodes, *calls = sys.argv[1:]
proof = prove_calls(name, *calls, nodes=int(nodes))
print(len(proof.proved), [d.reason for d in proof.doubts], [o.failed_claim for o in proof.outcomes])
"""


def failed_claim(name, call, nodes):
    proof = prove_calls(name, call, nodes=nodes)
    assert not proof.proved
    return proof.refuted.counterexample.claim.sentence


def complaints(copy, name, nodes, *calls):
    return copy.python(ONE_CALL, name, str(nodes), *calls)


def against(copy, options=""):
    command = "refine impl paxos --against HEAD --seeds 1 --nodes 1 --workers 1"
    copy.ionian(f"{command} {options} --json ../result.json")
    return json.loads((copy.folder.parent / "result.json").read_text())


def test_the_snapshot_of_a_non_member_has_any_data():
    with edited(Edit("raft.core", IGNORES, TAKES_ITS_DATA)):
        assert "snapshot" in failed_claim("raft", "InstallSnapshot, not leading", nodes=1)


def test_an_answer_to_a_read_has_its_declared_class():
    with edited(Edit("raft.reads", "ReadState(m.context, m.read_index)", "m")):
        assert "declared classes" in failed_claim("raft", "ReadReply, not leading", nodes=2)


def test_the_encoding_is_not_judged_by_the_codes_own_equality(copy):
    file = "impl/raft/members.py"
    copy.edit(file, "import dataclass", "import dataclass, field")
    old = "old_voters: tuple[int, ...] = "
    copy.edit(file, f"{old}()", f"{old}field(default=(), compare=False)")
    copy.edit(file, "_ids(found[2])", "_ids(found[2])[:7]")
    assert "read as they were written" in complaints(copy, "raft", 0, "interface", "encoding")


def test_a_new_kind_of_proposal_counts_as_forwarded(copy):
    new = "@dataclass(slots=True)\nclass Urgent(Proposal):\n    pass\n\n\nMessage = (\n    Urgent |"
    copy.edit("impl/raft/messages.py", "Message = (", new)
    copy.edit("impl/raft/checks.py", "kind is Proposal", "issubclass(kind, Proposal)")
    file, sent = "impl/raft/core.py", "(self.current_term, self.id, self.leader, list(commands)))"
    copy.edit(file, f"Proposal{sent}", f"Proposal{sent}; self.send(Urgent{sent}")
    copy.edit(file, "class Raft(", "from ionian.impl.raft.messages import Urgent\nclass Raft(")
    copy.edit(file, "\nif _UNHANDLED", "\n_KINDS[Urgent] = _KINDS[Proposal]\nif _UNHANDLED")
    assert "forwards the commands once" in complaints(copy, "raft", 2, "propose, not leading")


def test_no_later_call_moves_the_list_of_a_ready(monkeypatch):
    shipped = fields._machine
    monkeypatch.setattr(fields, "_machine", lambda state: {**shipped(state), "_batch": Outbox()})
    starts, ends = "self._persisted = state", "self._handed_over = None"
    with edited(
        Edit("paxos.machine", starts, f"{starts}; self._batch = []"),
        Edit("paxos.machine", ends, f"self._batch = self._handed_over.messages; {ends}"),
    ):
        assert "Only the Ready" in failed_claim("paxos", "acceptor, advance", nodes=1)


@pytest.mark.long
def test_against_repeats_the_proof_if_the_core_imports_a_users_module(copy):
    (copy.folder / "tuning.py").write_text("DOUBLINGS = 6\n")
    new = "from tuning import DOUBLINGS as _MAX_DOUBLINGS"
    copy.edit("impl/paxos/proposer.py", "_MAX_DOUBLINGS = 6", new)
    copy.commit()
    copy.edit("tuning.py", "6", "5")
    assert against(copy)["against"]["proof"]["status"] == "proved"


@pytest.mark.long
def test_keep_proof_notices_a_wider_type(copy):
    copy.edit("impl/paxos/proposer.py", "value: bytes)", "value: bytes | bytearray)")
    assert against(copy, "--keep-proof")["verdict"] == "differs"
