"""Raft hosts that a test drives by events, with clocks that it sets."""

from random import Random

from ionian.impl.host import RaftHost, events
from ionian.impl.raft import Config, Role


class Hosts:
    """Voters 1..voters and spares up to 6. Messages to and from the nodes in `away` are lost."""

    def __init__(self, voters=3, tracer=None, **settings):
        first = tuple(range(1, voters + 1))
        settings = {"dynamic_members": True, "pre_vote": False, "check_quorum": False, **settings}
        self.hosts = {}
        for n in range(1, 7):
            config = Config(n, first, **settings)
            self.hosts[n] = RaftHost(config, Random(n).randrange, tracer=tracer)
        self.clocks = dict.fromkeys(self.hosts, 0.0)
        self.away = set()
        self.elect(1)

    def __getitem__(self, n):
        return self.hosts[n].node

    def do(self, kind, n, *arguments):
        return self.hosts[n].handle(kind(n, *arguments, now=self.clocks[n]))

    def work(self, n):
        if not self.hosts[n].has_work():
            return []
        return self.do(events.BeginWrite, n) + self.do(events.FinishWrite, n)

    def hop(self):
        for m in [m for n in self.hosts for m in self.work(n)]:
            if not {m.sender, m.receiver} & self.away:
                self.do(events.Deliver, m.receiver, m)

    def until(self, condition):
        for _ in range(100):
            if condition():
                return
            self.hop()
        raise AssertionError("it does not happen")

    def settle(self):
        self.until(lambda: not any(host.has_work() for host in self.hosts.values()))

    def tick(self, n, times=1):
        for _ in range(times):
            self.do(events.Tick, n)
            self.settle()

    def elect(self, n):
        for _ in range(60):
            self.tick(n)
            if self[n].role is Role.LEADER:
                return
        raise AssertionError(f"n{n} is not elected")

    def change(self, n, voters, learners=()):
        self.do(events.ChangeMembers, n, voters, learners)
        self.settle()

    def commits(self, n):
        """Whether a new command is committed."""
        self.do(events.Propose, n, b"x")
        self.tick(n)
        return self[n].commit_index >= self.hosts[n].proposed_index

    def compact(self, n):
        self.do(events.Compact, n, self.hosts[n].applied_index)

    def restart(self, n):
        self.do(events.Crash, n)
        self.do(events.Restart, n)

    def reads_alone(self, n):
        """Whether the node answers a read without any message."""
        self.hosts[n].answered.clear()
        self.do(events.Read, n, b"alone")
        self.work(n)
        return bool(self.hosts[n].answered)
