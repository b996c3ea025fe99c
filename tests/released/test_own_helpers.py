"""A subclass may copy `advance_commit`, or use the name of one of Raft's inline helpers."""

import pytest

from ionian import check
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import shipped_proof
from ionian.shipped_proofs.inherited import prove_with_inherited, with_inherited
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
OF_SPECS = ("commit_next_entry", "commit_bound", "rely_on_disk")
OF_PROOFS = (
    "raise_commit_points",
    "add_commit_record",
    "has_stored",
    "has_quorum_for_entry",
    "holders_in_term",
    "uses_leaders_quorums",
)
COPY = """
class Copy(BASE, variant=True):
    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        require(self.role[n] == Role.LEADER)
        require(self.commit_index[n] < i and i <= self.log[n].last)
        require(self.has_quorum(n, Set({p for p in Node if p == n or i <= self.match_index[n, p]})))
        require(self.log[n][i].term == self.current_term[n])
        self.commit_index[n] = self.commit_index[n] + 1
        if self.committed.last < self.commit_index[n]:
            self.committed = self.committed.append(self.log[n][self.commit_index[n]])
            self.commit_terms = self.commit_terms.append(self.current_term[n])
"""
PROOF = """
class Proof(PROOF, Copy):
    pass
"""


def load(path, text, name=""):
    path.write_text(IMPORTS + text, encoding="utf-8")
    return find_protocol(f"{path}{name}")


def subclass(path, kind, name, variant):
    body = MEMBERS[kind].replace("NAME", name)
    return load(path, f"\nclass Own(DeployedRaft, variant={variant}):{body}")


@pytest.mark.slow
@pytest.mark.parametrize("variant", [False, True])
@pytest.mark.parametrize("kind", MEMBERS)
@pytest.mark.one_in(3)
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
@pytest.mark.one_in(3)
def test_an_own_helper_changes_no_lemma_and_no_history(tmp_path, name):
    spec = subclass(tmp_path / "own.py", "helper", name, variant=False)
    proof, shipped = with_inherited(lambda: spec), shipped_proof("deployed-raft")
    lemmas = tuple(p for p in proof.ir.properties if p.topic)
    assert spec_digest(lemmas) == spec_digest(tuple(p for p in shipped.ir.properties if p.topic))
    assert spec_digest(proof.ir.actions) == spec_digest(shipped.ir.actions)


@pytest.mark.slow
@pytest.mark.parametrize("is_explicit", [False, True])
@pytest.mark.parametrize(
    ("base", "home", "proof", "lemma"),
    [
        ("Raft", "raft", "RaftProof", "nodes_know_commit_points"),
        ("DeployedRaft", "raft.deployed", "DeployedRaftProof", "nodes_know_commit_points"),
        ("DeployedRaft", "raft.deployed", "DeployedRaftProof", "shared_is_greatest"),
    ],
)
@pytest.mark.one_in(3)
def test_a_copy_of_advance_commit_gets_the_history(tmp_path, base, home, proof, lemma, is_explicit):
    text = f"from ionian.proofs.{home}.proof import {proof}\n" + COPY.replace("BASE", base)
    text += PROOF.replace("PROOF", proof)
    spec = load(tmp_path / "copy.py", text, ":Proof" if is_explicit else ":Copy")
    selection = Selection((lemma,), ("advance_commit",))
    found = prove_with_inherited(lambda: spec, selection=selection, jobs=IN_THIS_PROCESS)
    assert [outcome.result for outcome in found.outcomes] == ["unsat"]
