"""A node may do many things between two Readys, and crash after any part of their write."""

from collections.abc import Callable
from contextlib import nullcontext

import pytest

from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.impl.raft import Entries, replication
from ionian.impl.raft.messages import InstallSnapshot
from tests.conformance.mutants.injection import Replacement

pytestmark = pytest.mark.inside


def hears_nobody(c: RaftCluster, n: int) -> None:
    for _ in range(4):
        c.tick(n)
    assert c.role(n) == "follower"


def elected(c: RaftCluster, n: int, voters: tuple[int, ...]) -> None:
    c.campaign(n)
    c.round_trip(n, *voters)
    assert c.role(n) == "leader"


def wins_and_steps_down() -> RaftCluster:
    """The first vote changes no variable, but the new leader's entries depend on it."""
    c = RaftCluster(5, election_ticks=2, pre_vote=False)
    elected(c, 1, (2, 3))
    c.propose_batch(1, 2)
    hears_nobody(c, 1)
    return c


def commits_and_changes_members() -> RaftCluster:
    """The first acknowledgement changes no variable, but the second change depends on it."""
    c = RaftCluster(5, election_ticks=2, pre_vote=False, spares=0)
    c.elect(1)
    c.change_members(1, (1, 2, 3, 4))
    for _ in ("the joint configuration", "the new one"):
        c.round_trip(1, 2, 3)
    assert c.change_members(1, (1, 2, 3))
    hears_nobody(c, 1)
    return c


def is_deposed_by_a_vote() -> RaftCluster:
    """The disk gets the later term before the entries of the old one."""
    c = RaftCluster(3, election_ticks=2, pre_vote=False, check_quorum=False)
    c.elect(1)
    c.campaign(2)
    c.work(2)
    c.propose_batch(1, 2)
    c.deliver_all(2, 1)
    assert c.role(1) == "follower"
    return c


def is_deposed_by_entries() -> RaftCluster:
    """The next leader replaces the entries that the old one has not written."""
    c = RaftCluster(3, election_ticks=2, pre_vote=False, check_quorum=False)
    c.elect(1)
    elected(c, 2, (3,))
    c.work(2)
    c.propose_batch(1, 2)
    c.deliver_all(2, 1)
    assert c.role(1) == "follower"
    return c


def sends_at_once(propose_batch, node, commands):
    index = propose_batch(node, commands)
    replication.replicate(node)
    return index


EAGER = Replacement("a leader sends at once", "core.Raft.propose_batch", sends_at_once)
READYS = (
    wins_and_steps_down,
    commits_and_changes_members,
    is_deposed_by_a_vote,
    is_deposed_by_entries,
)


@pytest.mark.parametrize("eager", [False, True], ids=["as it is", EAGER.name])
@pytest.mark.parametrize("prepare", READYS)
def test_any_part_of_a_write_may_survive(prepare: Callable[[], RaftCluster], eager: bool):
    disks = set()
    for surviving in range(4):
        with EAGER.in_place() if eager else nullcontext():
            c = prepare()
        c.begin(1)
        c.crash(1, surviving)
        c.restart(1)
        storage = c.hosts[1].disk.storage
        disks.add((storage.hard_state(), storage.last_index()))
    assert len(disks) > 1, "the write has parts"


@pytest.mark.parametrize("prepare", READYS)
def test_a_crash_explains_no_entry_that_the_node_never_had(prepare: Callable[[], RaftCluster]):
    c = prepare()
    c.begin(1)
    writes = c.hosts[1].disk.unsynced
    entries = writes.pop()
    writes.append(Entries(entries.first_index, entries.terms, [*entries.commands[:-1], b"forged"]))
    with pytest.raises(RefinementViolation) as refused:
        c.crash(1, 9)
    assert "log" in [difference.variable for difference in refused.value.differences]


def keeps_the_snapshot(handle, node, m):
    """Figure 13 lets a node keep a snapshot although it has the entries."""
    last = m.snapshot.last_index
    is_news = node.commit_index < last == node.log.last_index
    handle(node, m)
    if is_news and node.commit_index == last:
        node.log.restore(m.snapshot)
        node.handed_index = last


def test_a_snapshot_may_survive_that_changes_no_entry():
    c = RaftCluster(3, election_ticks=5, pre_vote=False)
    c.elect(1)
    c.propose(1)
    c.talk((1, 2), 3)
    c.compact(1)
    c.deliver(1, 3, len(c.links[1, 3]) - 1)  # it overtakes the entry, and is refused
    c.deliver(1, 3, len(c.links[1, 3]) - 1)
    c.work(3)
    c.deliver(3, 1)
    c.work(1)
    assert type(c.links[1, 3][-1]) is InstallSnapshot
    function = "follower.handle_install_snapshot"
    with Replacement("a snapshot is always kept", function, keeps_the_snapshot).in_place():
        c.deliver(1, 3, len(c.links[1, 3]) - 1)
    c.begin(3)
    c.crash(3, 1)
    assert c.hosts[3].disk.storage.first_index() == 3
