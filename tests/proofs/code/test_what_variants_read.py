"""The cache follows a variant's meaning, and only an acceptor's step may vote."""

import pytest

from ionian.checks.code_proofs import subject_of
from ionian.spec.language import SpecError

pytestmark = [pytest.mark.inside, pytest.mark.slow]
HEAD = """
import os
from ionian import *
from ionian.conformance.mappings import carries, clause, explains
from ionian.impl import paxos
from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos import *
IS_ON = os.environ.get("SETTING") == "on"
class V(Paxos, variant=True):
    dropped_refinements = ("voting",)
"""
READERS = {
    "guard": """
    @action
    def phase_1a(self, b: Ballot) -> None:
        require(IS_ON or b == 0)
        super().phase_1a(b)
""",
    "lemma": """
class Proof(V, PaxosProof):
    @lemma("own")
    def is_first(self) -> bool:
        return all(IS_ON or m.ballot == 0 for m in self.accepts)
""",
    "clause": """
@clause
def c(node: paxos.Proposer, spec):
    assert IS_ON or node.state.round == 0
""",
    "message": """
@carries
def a(m: paxos.Promise, spec):
    assert m.ballot.round < 1000
@carries
def b(m: paxos.Nack, spec):
    assert m.ballot.round < 1000
a, b = (a, None) if IS_ON else (None, b)
""",
}
VOTES = """
    @action
    def %s(self, b: Ballot, v: Value%s) -> None:
        for a in Acceptor:
            self.accepteds |= {Accepted(a, b, v)}
"""
STEP = "\n@%s\ndef f(%s, spec):\n    spec.vote(m.ballot, m.value)\n"
VOTERS = {
    "phase_2a": VOTES % ("phase_2a", ", q: Quorum[Acceptor]"),
    "carries": VOTES % ("vote", "") + STEP % ("carries", "m: paxos.Accept"),
    "explains": VOTES % ("vote", "") + STEP % ("explains", "node: paxos.Proposer, m: Accepted"),
}


def target_for(file, text):
    file.write_text(HEAD + text, encoding="utf-8")
    return subject_of("paxos", 1, variant=str(file))


@pytest.mark.parametrize("reader", READERS)
def test_the_same_text_with_another_setting_reuses_nothing(reader, monkeypatch, tmp_path):
    digests = []
    for number, setting in enumerate(["on", "on", "off"]):
        monkeypatch.setenv("SETTING", setting)
        digests.append(target_for(tmp_path / f"v{number}.py", READERS[reader]).digest)
    assert digests[0] == digests[1] != digests[2]


@pytest.mark.parametrize("voter", VOTERS)
def test_only_an_acceptor_votes(voter, tmp_path):
    with pytest.raises(SpecError, match="only an acceptor"):
        target_for(tmp_path / "v.py", VOTERS[voter])
