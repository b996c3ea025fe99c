"""The comparison sees a change of any variable, on the side of the implementation."""

import pytest

from ionian.conformance.oracles.checker import Unreadable
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.refinement.mapping import view_of
from ionian.impl.raft import Entries, HardState, Ready, Snapshot
from ionian.impl.raft.messages import AppendReply
from ionian.spec.raft import Role
from tests.conformance.raft.refinement.full_comparison import all_differences

pytestmark = pytest.mark.inside


@pytest.fixture
def cluster():
    c = RaftCluster(3, election_ticks=3, pre_vote=False)
    c.elect(1)
    c.propose(1)
    c.calm(3)
    assert all_differences(c) == []
    return c


def different(cluster, n: int = 1) -> list[str]:
    return [d.variable for d in cluster.checker.comparison.of_node(cluster.checker.nodes[n])]


@pytest.mark.parametrize(
    ("variable", "change"),
    [
        ("role", {"role": Role.FOLLOWER}),
        ("commit_index", {"commit_index": 1}),
        ("commit_index", {"commit_index": 3}),
    ],
)
def test_a_volatile_variable(cluster, variable, change):
    server = cluster.checker.nodes[1]
    server.view = server.view._replace(**change)
    assert variable in different(cluster)


@pytest.mark.parametrize(
    ("variable", "hard_state"), [("current_term", HardState(2, 1)), ("voted_for", HardState(1, 2))]
)
def test_the_hard_state_is_that_on_the_disk(cluster, variable, hard_state):
    cluster.hosts[1].disk.storage.set_hard_state(hard_state)
    assert different(cluster) == [variable]


def test_the_log_is_that_on_the_disk(cluster):
    storage = cluster.hosts[2].disk.storage
    server = cluster.checker.nodes[2]
    storage._terms[0] = 7
    assert different(cluster, 2) == [], "nobody has written there"
    cluster.checker.comparison.note(server, 1)
    assert different(cluster, 2) == ["log"]
    del storage._terms[1:], storage._commands[1:]
    assert different(cluster, 2) == ["log"], "a log of another length is seen in any case"


def test_a_snapshot(cluster):
    cluster.hosts[1].disk.storage.compact(2, b"")
    assert different(cluster) == ["snapshot_index"]


def test_every_message_must_be_one_of_the_spec(cluster):
    comparison, run = cluster.checker.comparison, cluster.checker.run
    forged = AppendReply(9, 2, 1, True, 9, 0, 0, 0, 0)
    assert [d.spec for d in comparison.of_messages(run.mark(), [forged])] == ["no such message"]


def test_a_message_that_only_the_spec_sends_is_a_lost_one(cluster):
    comparison, run = cluster.checker.comparison, cluster.checker.run
    mark = run.mark()
    assert run.take("timeout", cluster.checker.nodes[2].node)
    assert comparison.of_messages(mark, []) == []


def ready(entries: Entries, snapshot: Snapshot | None = None) -> Ready:
    return Ready(None, None, snapshot, None, [], [], entries, [])


def test_what_is_applied_must_be_what_is_committed(cluster):
    node, applied = cluster.checker.nodes[1], cluster.checker.comparison.applied
    assert node.applied == 2
    node.applied = 0
    entries = cluster.hosts[1].node.log.entries(1, 2, 1 << 20)
    assert applied(node, ready(entries)) == ""
    node.applied = 0
    node.view = node.view._replace(commit_index=1)
    assert "has committed only entries up to 1" in applied(node, ready(entries))
    node.view = node.view._replace(commit_index=2)
    entries.commands[1] = b"another"
    assert "applies other entries at 1..2 than its log holds" in applied(node, ready(entries))


def test_each_entry_is_applied_once_and_in_order(cluster):
    node, applied = cluster.checker.nodes[1], cluster.checker.comparison.applied
    second = cluster.hosts[1].node.log.entries(2, 2, 1 << 20)
    assert (
        applied(node, ready(second))
        == "n1 applies entry 2 again; it had applied the entries up to 2"
    )
    node.applied = 0
    assert (
        applied(node, ready(second))
        == "n1 skips entry 1 and applies entry 2; it had applied the entries up to 0"
    )
    assert applied(node, ready(second, Snapshot(1, 1, b""))) == "", "the snapshot covers entry 1"


def test_a_node_that_lacks_what_is_read_is_no_divergence():
    class Renamed:
        current_term = 1

    with pytest.raises(
        Unreadable,
        match=(
            "Renamed has no attribute `log`, which the checker reads.*RaftNode in "
            "conformance/raft/refinement/mapping.py lists"
        ),
    ):
        view_of(Renamed())
