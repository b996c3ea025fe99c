"""Unsafe edits that the generator cannot make, since its runs have only Paxos's usual calls."""

import shutil
from dataclasses import dataclass

import pytest

from tests.conformance.refactor_check.repositories import ROOT, Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow, pytest.mark.long]


@dataclass
class Case:
    options: str
    expected: str
    edits: list
    """Each has a module of `impl`, its old text and its new text."""
    variant: str = ""


FLIPS_WITH_EACH_VOTE = """
from ionian import Map, action
from ionian.spec.paxos import Accept, Acceptor, Paxos
class Flips(Paxos, variant=True):
    is_odd: Map[Acceptor, bool]
    def init(self) -> None:
        super().init()
        self.is_odd = Map({a: False for a in Acceptor})
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        super().phase_2b(a, m)
        self.is_odd[a] = not self.is_odd[a]
"""
SENDS_IN_SOME_CASES = """
from ionian import action
from ionian.spec.raft import Index, Node
from ionian.spec.raft_family.deployed_raft import DeployedRaft
class Shy(DeployedRaft, variant=True):
    @action
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        if self.commit_index[n] <= self.match_index[n, peer]:
            super().append_entries(n, peer, last)
"""
IS_A_MEMBERS = "message.ballot.proposer in self.config.proposers"
VOTE = "Accepted(m.ballot, self.config.id, n, m.value)"
HAS_STATE = "@property\n    def has_state(self): return bool(self._terms)\n\n    def compact("
CASES = {
    "a property of the storage": Case(
        "raft --call start",
        "`.has_state` is not a method of `Storage`",
        [
            ("raft/storage", "def compact(", HAS_STATE),
            (
                "raft/state",
                ", hard_state.voted_for",
                ", hard_state.voted_for if storage.has_state else None",
            ),
        ],
    ),
    "a late compaction": Case(
        "raft --call compact --nodes 2",
        "REFUTED",
        [
            ("raft/storage", "not self._first <= index <=", "not index <="),
            ("raft/storage", "self.term(index), data", "self._terms[index - self._first], data"),
        ],
    ),
    "an argument that the caller may change": Case(
        "paxos --call interface",
        "`Proposer.propose(value:bytearray)` is public",
        [("paxos/proposer", "value: bytes)", "value: bytearray)")],
    ),
    "a message that the step does not send": Case(
        "raft --call ready --nodes 2 --variant variant.py",
        "This claim fails: The spec can send the same AppendEntries",
        [],
        SENDS_IN_SOME_CASES,
    ),
    "a vote in a non-member's ballot": Case(
        "paxos --call learner",
        "INCONCLUSIVE",
        [("paxos/machine", "not in self._senders:", f"not in self._senders and {IS_A_MEMBERS}:")],
    ),
    "a step that only an iteration takes": Case(
        "paxos --call Accept --variant variant.py",
        "a change of `is_odd` in a loop",
        [
            (
                "paxos/acceptor",
                f"self._outbox += [{VOTE} for n in receivers]",
                f"for n in self.config.learners: self._outbox.append({VOTE})",
            )
        ],
        FLIPS_WITH_EACH_VOTE,
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_the_proof_objects(name, tmp_path):
    case, copy = CASES[name], Repository(tmp_path / "copy")
    for module, old, new in case.edits:
        copy.edit(f"impl/{module}.py", old, new)
    (copy.folder / "variant.py").write_text(case.variant)
    found = copy.ionian(f"prove impl {case.options} --workers 1")
    assert case.expected in f"{found.text} {found.errors}"


ARE_VOTERS = '''from ionian.model_check.prove_code.code.hooks import in_
@clause()
def followers_are_voters(w):
    """Until the members change, each follower is a first voter."""
    for p in w.followers:
        yield implies(w.node.log.configurations.index == 0, in_(p.id, w.node.config.voters))
# --- ReadIndex'''


def test_a_true_clause_about_followers_keeps_the_single_node(tmp_path):
    copy, right = Repository(tmp_path / "copy"), "max(node.commit_index, node.term_start)"
    command = "prove impl raft --call read --workers 1"
    shutil.copytree(ROOT / "proofs", copy.folder / "proofs")
    copy.edit("proofs/code/raft/invariant.py", "# --- ReadIndex", ARE_VOTERS)
    assert "PARTLY PROVED" in copy.ionian(command).text
    is_alone = "node.log.configurations.index == 0 and len(node.config.voters) == 1"
    copy.edit("impl/raft/reads.py", right, f"node.commit_index if {is_alone} else {right}")
    assert "REFUTED" in copy.ionian(command).text
