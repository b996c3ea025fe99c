"""A new leader replaces the end of a write in flight. The rest of that write must count."""

import pytest

from ionian.impl.host import RaftHost
from ionian.impl.raft import Config, Entries, Role, Snapshot
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot


class Hosts:
    """Real hosts, and a network whose messages wait until a test delivers them."""

    def __init__(self, size):
        ids = tuple(range(1, size + 1))
        configs = [Config(n, ids, pre_vote=False, check_quorum=False) for n in ids]
        self.hosts = {config.id: RaftHost(config, lambda _: 0) for config in configs}
        self.network = []

    def __getitem__(self, n):
        return self.hosts[n]

    def work(self, n):
        while self[n].has_work():
            self.network += self[n].begin_write()
            self.network += self[n].finish_write()

    def deliver(self, sender, receiver):
        for m in [m for m in self.network if (m.sender, m.receiver) == (sender, receiver)]:
            self.network.remove(m)
            self[receiver].receive(m)

    def talk(self, n, *peers, rounds=6):
        for _ in range(rounds):
            self.work(n)
            for peer in peers:
                self.deliver(n, peer)
                self.work(peer)
                self.deliver(peer, n)
        self.work(n)

    def elect(self, n, *voters):
        """The winner's first entries stay in the network."""
        while self[n].node.role is not Role.CANDIDATE:
            self[n].tick()
        self.talk(n, *voters, rounds=1)
        assert self[n].node.role is Role.LEADER


def test_a_torn_write_loses_no_committed_entry():
    c = Hosts(5)
    c.elect(1, 2, 3)
    c.talk(1, 2, 3, 4, 5)
    c[1].propose(b"a")
    c[1].propose(b"b")
    c.talk(1, 3, rounds=1)
    c[1].propose(b"c")
    c.work(1)
    c.deliver(1, 2)
    c[2].begin_write()  # of a, b and c
    c.elect(3, 4, 5)
    c.deliver(3, 2)  # replaces c in memory
    c.network += c[2].finish_write()
    c.deliver(2, 1)
    c.work(1)
    assert c[1].machine.commands == [b"a", b"b"], "committed with the copies of n2 and n3"

    c[2].begin_write()
    c[2].crash(2)  # the hard state and one entry reach the disk
    c[2].restart()
    c.network.clear()
    c.elect(2, 4, 5)
    c[2].propose(b"d")
    c.talk(2, 4, 5)
    assert c[2].machine.commands == [b"a", b"b", b"d"]


@pytest.mark.inside
def test_an_applied_entry_can_be_compacted_after_the_end_of_its_write_was_replaced():
    c = Hosts(3)
    c.elect(1, 2)
    c.talk(1, 2)
    c.network.clear()
    c[1].propose(b"a")
    c[1].node.progress[3].probe(1)  # as if no probe had been lost: this one has entries
    c[1].tick()
    c.network += c[1].begin_write()
    c.deliver(1, 3)
    c[3].begin_write()  # of entry 1, which is committed, and of entry 2
    c[1].crash()
    c[1].restart()
    c.elect(2, 1)
    c.deliver(2, 3)  # replaces entry 2 in memory
    c[3].finish_write()
    assert c[3].applied_index == 1

    c[3].compact(1)
    c.work(3)
    assert c[3].disk.storage.entries(2, 2) == Entries(2, [2], [b""])


def test_an_entry_that_returns_behind_a_snapshot_is_written_again():
    host = RaftHost(Config(5, (1, 2, 3, 4, 5)), lambda _: 0)
    snapshot = Snapshot(1, 1, host.machine.snapshot())
    host.receive(AppendEntries(1, 1, 5, 0, 0, Entries(1, [1, 1], [b"", b"a"]), 0, 0))
    host.begin_write()
    host.receive(AppendEntries(2, 2, 5, 0, 0, Entries(1, [2], [b""]), 0, 0))
    host.receive(InstallSnapshot(3, 3, 5, snapshot, 0))
    host.receive(AppendEntries(3, 3, 5, 1, 1, Entries(2, [1], [b"a"]), 1, 0))
    host.finish_write()  # entry 2 is on disk, but the snapshot will erase it

    host.begin_write()
    assert host.finish_write()[-1].match_index == 2
    assert host.disk.storage.last_index() == 2
