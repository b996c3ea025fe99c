"""Only a client or the network may make a log apply a command twice."""

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.commands import CommandCounts
from ionian.conformance.raft import RaftCluster
from ionian.impl.host import events
from ionian.impl.raft.messages import Proposal
from tests.proofs.code.editing import Edit, edited

pytestmark = pytest.mark.inside
FORWARDED = Proposal(1, 1, 2, [b"c"])
GIVE, FORWARD = events.Propose(1, b"c"), events.BeginWrite(1, [FORWARDED])
DELIVER, RELAY = events.Deliver(2, FORWARDED), events.FinishWrite(2, [Proposal(1, 2, 3, [b"c"])])


def after(*happened):
    counts = CommandCounts(Proposal)
    for event in happened:
        counts.observe(event)
    return counts


@pytest.mark.parametrize(
    "run", [[GIVE, RELAY], [GIVE, FORWARD, FORWARD], [GIVE, FORWARD, DELIVER, RELAY, RELAY]]
)
def test_a_node_forwards_only_what_it_was_given(run):
    counts = after(*run[:-1])
    with pytest.raises(WrongEvent, match="but received it"):
        counts.observe(run[-1])


@pytest.mark.parametrize(
    ("run", "copies"),
    [
        ([GIVE, FORWARD, DELIVER, RELAY], 1),
        ([GIVE, FORWARD, DELIVER, DELIVER], 2),
        ([GIVE, events.ProposeBatch(1, [b"c", b"c"])], 3),
    ],
)
def test_each_copy_is_committed_at_one_position(run, copies):
    counts = after(*run)
    for position in [*range(copies)] * 2:
        counts.commit(position, b"c")
    with pytest.raises(WrongEvent, match=f"committed {copies + 1} times"):
        counts.commit(copies, b"c")


def before(module, line, *added):
    return Edit(module, line, "".join(f"{each}\n        " for each in added) + line)


_NODE = "multi_paxos.node"
DOUBLES = {
    "a follower of Raft forwards twice": (
        before(
            "raft.core",
            "self.send(Proposal(",
            "self.send(Proposal(self.current_term, self.id, self.leader, list(commands)))",
        ),
    ),
    "a follower of Multi-Paxos forwards twice": (
        before(
            _NODE,
            "self._out.messages.append(\n            Propose(",
            "again = Propose(self._following, self.config.id, self.leader, list(commands))",
            "self._out.messages.append(again)",
        ),
    ),
    "a deposed leader of Raft forwards its open commands": (
        before(
            "raft.state",
            "self.take_role(FOLLOWER, leader)",
            "from ionian.impl.raft.messages import Proposal",
            "first, last = max(self.commit_index, self.term_start) + 1, self.log.last_index",
            "forwards = leader and self.config.forward_proposals",
            "if self.role is LEADER and forwards and first <= last:",
            "    run = self.log.entries(first, last, 1 << 20)",
            "    if commands := [c for c in run.commands if c.startswith(b'command')]:",
            "        self.send(Proposal(term, self.id, leader, commands))",
        ),
    ),
    "a deposed leader of Multi-Paxos forwards its open commands": (
        before(
            _NODE,
            "self._leadership = self._candidacy = self.leader = None",
            "if self._leadership is not None and self.config.forward_proposals:",
            "    runs = [p.run for p in self._leadership._pending.values()]",
            "    self._orphans = [c for run in runs for c in run.commands if c]",
        ),
        before(
            _NODE,
            "self._following = m.ballot",
            "if orphans := vars(self).pop('_orphans', None):",
            "    self._out.messages.append(Propose(m.ballot, self.config.id, m.sender, orphans))",
        ),
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", DOUBLES)
def test_the_first_seed_finds_a_doubled_command(name):
    edits = DOUBLES[name]
    with edited(*edits):
        failure = IMPLEMENTATIONS[edits[0].module.partition(".")[0]].run(0, 3).failure
    assert failure.check.name == "at-most-once"


@pytest.mark.parametrize("make", [RaftCluster, MultiPaxosCluster])
def test_a_script_may_propose_at_a_follower_itself(make):
    c = make(nodes=3, seed=0)
    c.elect_among(c.ids, first=1)
    c.calm(4)
    c.propose(2, b"a")
    c.hosts[2].node.propose(b"a")
    c.hosts[3].propose(b"b")
    c.hosts[2].propose_batch([b"c", b"d"])
    c.calm(8)
    assert sorted(c.hosts[1].machine.commands) == [b"a", b"a", b"b", b"c", b"d"]


@pytest.mark.parametrize("extra", ["list(commands)", "[b'invented']"])
def test_a_script_still_finds_a_command_that_the_core_adds(extra):
    sending = f"self.send(Proposal(self.current_term, self.id, self.leader, {extra}))"
    with edited(before("raft.core", "self.send(Proposal(", sending)):
        c = RaftCluster(nodes=3, seed=0)
        c.elect(1)
        c.calm(4)
        with pytest.raises(Exception, match="n2 has forwarded"):
            c.submit(2)
