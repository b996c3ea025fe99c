"""Whatever the caller's code raises in the middle of a call, the host does not continue."""

from itertools import count

import pytest

from ionian.impl import multi_paxos, paxos, raft
from ionian.impl.host import CommandLog, HostDown, MultiPaxosHost, PaxosHost, RaftHost, events
from ionian.impl.raft.messages import VoteReply

MEMBERS = (1, 2, 3)
ERRORS = [
    OSError("no space left"),
    KeyboardInterrupt(),
    raft.UsageError("of another node"),
    raft.MessageError("Proposal", "term", "of another node"),
    raft.NotLeader(None),
    paxos.UsageError("of another node"),
    multi_paxos.NotLeader(None),
]


class Cluster:
    """Three hosts. The caller's code raises `error` at its call with the number `fails_at`."""

    def __init__(self, protocol, fails_at=None, error=None):
        self.protocol, self.fails_at, self.error = protocol, fails_at, error
        self.calls, self.now, self.failed_in, self.event = None, 0, None, None
        self.hosts = {n: self.host(n) for n in MEMBERS}
        for host in self.hosts.values():
            for part, name in ((host.disk, "write"), (host.disk, "sync"), (host.machine, "apply")):
                setattr(part, name, self.fallible(getattr(part, name)))
        self.calls = count()

    def host(self, n):
        random = self.fallible(lambda _: 0)
        if self.protocol == "raft":
            config = raft.Config(n, MEMBERS, lease_ticks=4, dynamic_members=True)
            return RaftHost(config, random, tracer=self.fallible(lambda *_: None))
        if self.protocol == "multi-paxos":
            config = multi_paxos.Config(n, MEMBERS, lease_ticks=8)
            return MultiPaxosHost(config, random, max_clock_error=0)
        return PaxosHost(paxos.Config(n, MEMBERS, MEMBERS, MEMBERS), random)

    def fallible(self, function):
        def call(*arguments):
            if self.calls is not None and next(self.calls) == self.fails_at:
                self.failed_in = self.event
                raise self.error
            return function(*arguments)

        return call

    def handle(self, kind, n, *arguments):
        self.event = kind(n, *arguments, now=self.now)
        return self.hosts[n].handle(self.event)

    def do(self, kind, n, *arguments):
        self.handle(kind, n, *arguments)
        while busy := [n for n, host in self.hosts.items() if host.has_work()]:
            sent = self.handle(events.BeginWrite, busy[0])
            for message in sent + self.handle(events.FinishWrite, busy[0]):
                self.handle(events.Deliver, message.receiver, message)

    def run(self):
        for self.now in range(11):
            self.do(events.Tick, 1)
        self.do(events.Propose, 1, b"a")
        self.do(events.Read, 1, b"read")
        if self.protocol == "raft":
            self.do(events.ProposeBatch, 1, [b"b", b"c"])
            self.do(events.ChangeMembers, 1, (1, 2))
            self.do(events.Transfer, 1, 2)
        assert self.hosts[1].machine.commands[0] == b"a"


@pytest.mark.parametrize(
    ("protocol", "interrupted"),
    [
        ("raft", {"Tick", "Deliver", "Propose", "ProposeBatch", "ChangeMembers", "BeginWrite"}),
        ("multi-paxos", {"Tick", "Deliver", "BeginWrite", "FinishWrite"}),
        ("paxos", {"Deliver", "BeginWrite", "FinishWrite"}),
    ],
)
@pytest.mark.slow
def test_any_error_at_any_callback_takes_the_host_down(protocol, interrupted):
    healthy = Cluster(protocol)
    healthy.run()
    seen = set()
    for fails_at in range(next(healthy.calls)):
        for error in ERRORS:
            cluster = Cluster(protocol, fails_at, error)
            with pytest.raises((type(error), RuntimeError)) as raised:
                cluster.run()
            assert error in (raised.value, raised.value.__cause__)
            assert cluster.hosts[cluster.failed_in.host].node is None, (cluster.failed_in, error)
            seen.add(type(cluster.failed_in).__name__)
    assert seen >= interrupted


@pytest.mark.parametrize("protocol", ["raft", "multi-paxos"])
def test_a_call_without_a_time_is_refused_or_ends_the_host(protocol):
    cluster = Cluster(protocol)
    cluster.run()
    leader = cluster.hosts[2 if protocol == "raft" else 1]
    vote = VoteReply(9, 3, leader.id, True, False)
    for call in (leader.tick, lambda: leader.receive(vote), lambda: leader.read(b"r")):
        with pytest.raises(ValueError, match="time of each event"):
            call()
        assert (leader.node.leader, leader.has_work()) == (leader.id, False)
    if protocol == "raft":
        with pytest.raises(ValueError, match="time of each event"):
            leader.propose(b"in the log, but without a time for its lease")
        assert leader.node is None


def test_a_time_that_the_node_rejects_in_the_middle_of_a_call():
    cluster = Cluster("multi-paxos")
    cluster.run()
    with pytest.raises(multi_paxos.UsageError, match="clock"):
        cluster.hosts[1].handle(events.Read(1, b"r", now=-1))
    with pytest.raises(HostDown):
        cluster.do(events.Tick, 1)


def test_the_last_term_ends_the_host():
    host = RaftHost(raft.Config(1, (1, 2)), lambda _: 0)
    host.receive(VoteReply(2**63 - 1, 2, 1, False, False))
    with pytest.raises(raft.TermsExhausted):
        [host.tick() for _ in range(20)]
    assert host.node is None


def test_the_writes_of_a_failed_crash_do_not_reach_the_next_node():
    host = RaftHost(raft.Config(1, (1, 2)), lambda _: 0, CommandLog)
    host.receive(VoteReply(5, 2, 1, False, False))
    host.begin_write()
    with pytest.raises(TypeError):
        host.crash("all")
    host.restart()
    assert not host.disk.unsynced
