"""A subclass may use the name of one of Raft's inline helpers."""

import pytest

from ionian import check
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import shipped_proof
from ionian.shipped_proofs.inherited import with_inherited
from ionian.spec.language import Scope

IMPORTS = """
from ionian import Set, action, invariant, require
from ionian.spec.raft import Index, Node, Raft, Role
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.durable_raft import DurableRaft

inline = 1
"""
MEMBERS = {
    "helper": """
    def NAME(self, n: Node) -> bool:
        return self.commit_index[n] <= inline

    @invariant
    def commits_little(self) -> bool:
        return all(self.NAME(n) for n in Node)
""",
    "action": """
    @action
    def NAME(self, n: Node) -> None:
        require(self.role[n] == Role.LEADER)
""",
    "variable": """
    NAME: bool

    def init(self) -> None:
        super().init()
        self.NAME = False
""",
}
OF_SPECS = ("commit_next_entry", "append_next_entry", "commit_bound", "rely_on_disk")
OF_PROOFS = (
    "raise_commit_points",
    "add_commit_record",
    "has_stored",
    "has_quorum_for_entry",
    "holders_in_term",
    "uses_leaders_quorums",
)


def load(path, text):
    path.write_text(IMPORTS + text, encoding="utf-8")
    return find_protocol(str(path))


def subclass(path, kind, name, variant):
    body = MEMBERS[kind].replace("NAME", name)
    return load(path, f"\nclass Own(DeployedRaft, variant={variant}):{body}")


@pytest.mark.slow
@pytest.mark.parametrize("variant", [False, True])
@pytest.mark.parametrize("kind", MEMBERS)
def test_an_own_member_replaces_no_helper_of_the_spec(tmp_path, kind, variant):
    scope = Scope(node=1, term=1, index=1, value=1, reads=1)
    other = subclass(tmp_path / "other.py", kind, "unrelated", variant)
    expected = check(other(scope), engine="interpreter")
    for name in OF_SPECS:
        spec = subclass(tmp_path / f"own_{name}.py", kind, name, variant)
        for action in ("advance_commit", "begin_read"):
            assert spec_digest(spec.ir.action(action)) == spec_digest(other.ir.action(action)), name
        found = check(spec(scope), engine="interpreter")
        assert (found.verdict, found.distinct_states) == ("holds", expected.distinct_states), name


@pytest.mark.slow
@pytest.mark.parametrize("name", [*OF_SPECS, *OF_PROOFS])
def test_an_own_helper_changes_no_lemma_and_no_history(tmp_path, name):
    spec = subclass(tmp_path / "own.py", "helper", name, variant=False)
    proof, shipped = with_inherited(lambda: spec), shipped_proof("deployed-raft")
    lemmas = tuple(p for p in proof.ir.properties if p.topic)
    assert spec_digest(lemmas) == spec_digest(tuple(p for p in shipped.ir.properties if p.topic))
    assert spec_digest(proof.ir.actions) == spec_digest(shipped.ir.actions)
