"""The proof covers each way to start a machine of Paxos, and the state that a caller stores."""

import pytest

from tests.proofs.code.test_refactors import report_after

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def edit(module, old, new):
    return f"impl/paxos/{module}.py", old, new.replace("$", old)


OBSERVES = edit("config", "if self.id not in {", "if False and self.id not in {")
STATES = """
from ionian.impl.paxos import ProposerState
from ionian.proofs.code.marks import builds, reads

@reads("Proposer.written")
def written(node) -> int: return node._buffer.round

@builds("Proposer._buffer")
def buffer(node): return ProposerState(node.written)

@builds("Proposer._round")
def round_(node): return node.state.round

@builds("Proposer._stored")
def stored(node): return node._persisted.round

MOVED:"""
CASES = {
    "a node without a role": (
        "proposer, propose", "A quorum has voted",
        OBSERVES,
        edit("proposer", "        self._value = value\n", "$        c = self.config\n"
             "        known = Proposal(Ballot(1, c.id), value), self.chosen\n"
             "        self.chosen = known[c.id in {*c.proposers, *c.acceptors, *c.learners}]\n"),
    ),
    "a vote in the default state": (
        "first start", "REFUTED",
        edit("acceptor", "Ballot | None = None", "Ballot | None = Ballot(1, 0)"),
        edit("acceptor", "Proposal | None = None", "Proposal | None = Proposal(Ballot(1, 0), b'')"),
        edit("acceptor", "AcceptorState() if", "AcceptorState(None, None) if"),
    ),
    "a state of another class": (
        "acceptor, ready", "their declared classes",
        edit("acceptor", "class Acceptor(",
             "@dataclass(frozen=True)\nclass Written:\n"
             "    max_bal: Ballot | None\n    max_vote: Proposal | None\n"
             "    def __eq__(self, other):\n        return self.max_bal == other.max_bal\n$"),
        edit("acceptor", "import Machine", "$, Ready"),
        edit("acceptor", "    def _handle(",
             "    def ready(self):\n        work = super().ready()\n"
             "        if (s := work.state) and s.max_bal and s.max_bal.round > 1000:\n"
             "            return Ready(Written(s.max_bal, None), work.messages)\n"
             "        return work\n\n$"),
    ),
    "a reused state": (
        "proposer, ready", "ProposerState.round changes",
        edit("proposer", "frozen=True, ", ""),
        edit("proposer", "import Machine", "$, Ready"),
        edit("proposer", "self._wait = 0", "$; self._buffer = ProposerState()"),
        edit("proposer", "    def tick(", """    @property
    def state(self): return ProposerState(self._round)
    @state.setter
    def state(self, new): self._round = new.round
    @property
    def _persisted(self): return ProposerState(self._stored)
    @_persisted.setter
    def _persisted(self, new): self._stored = new.round
    def ready(self):
        work = super().ready()
        self._buffer.round = self._round
        return Ready(work.state and self._buffer, work.messages)\n$"""),
        edit("proposer", "        self._wait -= 1",
             "        if self._handed_over is not None: self._buffer.round = 0\n$"),
        ("proofs/code/paxos/view.py", "MOVED:", STATES),
    ),
    "a random refusal": (
        "proposer, propose", "starts only with certain states or random numbers",
        edit("proposer", "self._wait = 0",
             "self._wait = random(9)\n"
             "        if config.id not in config.proposers and not self._wait:\n"
             "            raise UsageError('a guest must wait')"),
        edit("proposer", "        self._value = value\n",
             "$        known = self.chosen, Proposal(Ballot(1, self.config.id), value)\n"
             "        self.chosen = known[self.config.id not in self.config.proposers]\n"),
    ),
    "some nodes without a role": (
        "config", "neither proved nor excluded", edit("config", "if self.id not in {", "$9, "),
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_the_edit_is_not_proved(name, tmp_path):
    call, complaint, *edits = CASES[name]
    report = report_after(tmp_path, edits, "paxos", call)
    assert complaint in report, report


def test_a_config_may_accept_each_node_without_a_role(tmp_path):
    report = report_after(tmp_path, [OBSERVES], "paxos", "config", "acceptor, Prepare", nodes=1)
    assert report.startswith("proved"), report
