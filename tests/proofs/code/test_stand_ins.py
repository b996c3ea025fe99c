"""No proof passes because it has examined a substitute for the real thing.

For example, the proof runs a model in place of the class `Voters`. If an edit adds a method
`Voters.sort`, and the model has its own `sort`, a path would run the wrong one. So the first test
adds that name, and expects an open proof that names `Voters.sort`.

The others refuse three more substitutes: the node's snapshot data for the caller's, a variant's
commit index for the state machine's, and today's text of a user's module for the committed one.
"""

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.impl.raft import Members, MemoryStorage
from ionian.impl.raft.quorum import Voters
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from tests.conformance.raft.refinement.variant_files import write_variant
from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls
from tests.proofs.code.test_unclaimed_assumptions import against

pytestmark = [pytest.mark.inside, pytest.mark.slow]


@pytest.mark.parametrize(
    ("cls", "name", "call"),
    [
        (Members, "key", "members"),
        (Voters, "sort", "quorums"),
        (MemoryStorage, "is_starting", "new_storage"),
    ],
)
def test_a_model_hides_no_member_of_its_class(monkeypatch, cls, name, call):
    monkeypatch.setattr(cls, name, 1, raising=False)
    assert f"{cls.__name__}.{name}" in str([*prove_calls("raft", call, nodes=ANY_SIZE).doubts])


def test_the_caller_may_compact_with_a_bare_state():
    deletes = "del self._terms[:gone], self._commands[:gone]"
    returns = "\n        if snapshot.members is None:\n            return snapshot"
    with edited(
        Edit("raft.core", "configurations.changed_by(index)", "True"),
        Edit("raft.storage", deletes, deletes + returns),
    ):
        assert doubts_for_any_size("raft", "compact, not leading")


RESTART = """
@action
def restart(self, n: Node) -> None:
    super().restart(n)
    self.commit_index[n] = self.log[n].last
"""


def test_a_variant_starts_where_the_state_machine_does(tmp_path):
    file, old = write_variant(tmp_path, "", RESTART), "self.handed_index = self.commit_index"
    with edited(Edit("raft.state", old, f"{old}; self.commit_index = self.log.last_index")):
        proof = prove_code("raft", 1, Settings(calls=("start",)), variant=file)
    assert proof.verdict == "refuted"
    assert "state machine" in proof.refuted.counterexample.claim.sentence


@pytest.mark.long
def test_the_old_proof_is_unknown_if_the_core_imports_a_users_module(tmp_path):
    copy = Repository(tmp_path / "copy")
    (copy.folder / "tuning.py").write_text("DOUBLINGS = 6\n")
    new = "from tuning import DOUBLINGS as _MAX_DOUBLINGS"
    copy.edit("impl/paxos/proposer.py", "_MAX_DOUBLINGS = 6", new)
    copy.commit()
    copy.edit("tuning.py", "6", "20")
    found = against(copy, "--keep-proof")
    assert (found["verdict"], found["against"]["old_proof"]) == ("inconclusive", "unknown")
