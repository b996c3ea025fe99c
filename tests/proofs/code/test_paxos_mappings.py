"""A variant of Paxos has the same clauses about sets and order of steps as one of Raft."""

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.model_check.prove_code.proving.obligations import Settings
from tests.proofs.code.editing import Edit, edited
from tests.proofs.code.test_variants import line

pytestmark = [pytest.mark.inside, pytest.mark.long]
HEAD = """
from ionian import *
from ionian.conformance.mappings import clause, explains
from ionian.impl import paxos
from ionian.impl.paxos import messages
from ionian.spec.paxos import Acceptor, Paxos, Prepare

class Opening(Paxos, variant=True):
    is_open: Map[Acceptor, bool]

    def init(self) -> None:
        super().init()
        self.is_open = Map({a: False for a in Acceptor})

    @action
    def open(self, a: Acceptor) -> None:
        self.is_open[a] = True

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(self.is_open[a])
        super().phase_1b(a, m)
"""
OPENS = """
@explains(before=True)
def opens(node: paxos.Acceptor, m: messages.Prepare, spec):
    spec.open(node.id)
"""


def prove(folder, functions, call, head=HEAD):
    (folder / "opening.py").write_text(head + functions, encoding="utf-8")
    return prove_code("paxos", 0, Settings(calls=(call,)), variant=str(folder / "opening.py"))


def test_a_step_before_the_handler_is_proved_only_there_and_hides_nothing(tmp_path):
    call = "acceptor, Prepare"
    assert prove(tmp_path, OPENS, call).verdict == "partly_proved"
    late = prove(tmp_path, OPENS.replace("True", "False"), call)
    assert line(late, "steps") == "the spec takes phase_1b"
    with edited(Edit("paxos.acceptor", "message.ballot < max_bal", "False")):
        assert line(prove(tmp_path, OPENS, call), "steps") == "the spec takes open, then phase_1b"


@pytest.mark.parametrize(
    ("assertion", "verdict"),
    [
        ("not node.config.is_phase_1_quorum(node._promises)", "partly_proved"),
        ("all(p.sender == a for a, p in node._promises.items())", "partly_proved"),
        ("node._accepted <= node._promises.keys()", "partly_proved"),
        ("not node.config.is_quorum(node._promises.keys() | {node.id})", "refuted"),
        ("node._promises.keys() <= node._accepted", "refuted"),
    ],
)
def test_a_clause_about_the_promises_at_any_size(assertion, verdict, tmp_path):
    clause = f"""
@clause
def f(node: paxos.Proposer, spec):
    if node.phase is paxos.Phase.PREPARING:
        assert {assertion}
"""
    assert prove(tmp_path, clause, "proposer, Promise").verdict == verdict


def test_a_set_made_from_unknown_messages_may_have_any_node(tmp_path):
    head = HEAD.replace("bool]", "Set[Acceptor]]").replace("a: False", "a: Set()")
    head = head.replace("[a] = True", "[a] = Set({m.acceptor for m in self.accepteds})")
    head = head.replace("        require(self.is_open[a])\n", "")
    clause = "@clause\ndef f(node: paxos.Acceptor, spec):\n"
    clause += "    assert node.id not in spec.is_open[node.id]\n"
    proof = prove(tmp_path, OPENS + clause, "acceptor, Prepare", head)
    assert any("The assertions of `f` hold" in doubt.reason for doubt in proof.doubts)
