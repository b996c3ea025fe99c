"""Correct changes of `impl/raft` pass."""

import sys
from contextlib import ExitStack
from dataclasses import replace

import pytest

from ionian.conformance.campaign import MIX
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.refinement.mapping import RaftNode
from ionian.conformance.raft.scenarios import RUNS
from ionian.impl.raft import replication
from ionian.impl.raft.messages import AppendReply
from ionian.impl.raft.state import State
from ionian.spec.raft import Node
from tests.conformance.mutants.injection import Replacement, keeping
from tests.conformance.single_runs import random_events

pytestmark = pytest.mark.inside


def answers_with_its_commit_index(handle, node, m):
    if (m.term, m.sender) == (
        node.current_term,
        node.leader,
    ) and m.prev_log_index < node.commit_index:
        node.election_elapsed = 0
        node.send_after_write(
            AppendReply(m.term, node.id, m.sender, True, node.commit_index, m.read_round, 0, 0, 0)
        )
    else:
        handle(node, m)


def replicates_at_once(step, node, m):
    step(node, m)
    if node.to_replicate:
        node.is_mid_call = True  # `replicate` reads the storage, which may fail
        replication.replicate(node)
        node.is_mid_call = False


def sends_after_the_write(send_append, node, *arguments):
    send_append(node, *arguments)
    node.send_after_write(node.outbox.pop())


def commits_first(replicate, node):
    replication.advance_commit(node)
    replicate(node)


def coalesces(send_after_write, node, m):
    if type(m) is AppendReply and m.success:
        covered = [replace(m, match_index=index) for index in range(m.match_index + 1)]
        node.outbox_after_write = [
            other for other in node.outbox_after_write if other not in covered
        ]
    send_after_write(node, m)


REFACTORS = {
    "all messages wait for the write": {
        "state.State.send": lambda _, node, m: node.send_after_write(m),
        "replication._send_append": sends_after_the_write,
    },
    "an old AppendEntries is answered as in etcd": {
        "follower.handle_append_entries": answers_with_its_commit_index
    },
    "AppendEntries are built at the event": {"core.Raft.step": replicates_at_once},
    "acknowledgements are coalesced": {"state.State.send_after_write": coalesces},
    "a leader commits in ready": {
        "replication.handle_append_reply": keeping("commit_index"),
        "replication.replicate": commits_first,
    },
}


OPTIONAL = ("election_elapsed", "votes", "progress", "read_round")
FOR_CALLERS = ("leader", "ignored_messages", "refused_proposals")


def assert_conforms(seeds):
    outcomes = [
        RUNS.scenario(scenario, nodes)
        for nodes, scenarios in RUNS.scenarios.items()
        for scenario in scenarios
    ]
    outcomes += [random_events(RUNS, 0, 3), *(RUNS.run(seed, MIX[seed]) for seed in seeds)]
    assert [outcome.failure.error for outcome in outcomes if outcome.failure] == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "seeds", [(), pytest.param((1, 5), marks=pytest.mark.long)], ids=["few runs", "many runs"]
)
@pytest.mark.parametrize("name", REFACTORS)
def test_a_correct_change_passes(name, seeds):
    with ExitStack() as stack:
        for function, instead in REFACTORS[name].items():
            stack.enter_context(Replacement(name, function, instead).in_place())
        assert_conforms(seeds)


@pytest.mark.parametrize("last", [1, 3], ids=["only committed entries", "further entries"])
def test_the_first_answer_to_a_new_leader_may_be_the_commit_index(last):
    c = RaftCluster(3, election_ticks=2, pre_vote=False, check_quorum=False)
    c.elect(1)
    c.propose(1)
    c.calm(4)
    c.campaign(2)
    c.round_trip(2, 1)
    c.work(2)
    c.cut(2, 3)
    c.offer(2, 3, 1, last)
    as_etcd = Replacement("etcd", "follower.handle_append_entries", answers_with_its_commit_index)
    with as_etcd.in_place():
        c.deliver(2, 3)
    c.work(3)
    assert (c.links[3, 2][-1].term, c.links[3, 2][-1].match_index) == (2, 2)


def test_a_follower_may_ignore_entries_that_would_replace_as_many():
    c = RaftCluster(5, election_ticks=2, pre_vote=False, check_quorum=False)
    c.campaign(1)
    c.round_trip(1, 2, 3)
    c.round_trip(1, 5)
    c.isolate(1)
    c.campaign(2)
    c.round_trip(2, 3, 4, 5)
    c.work(2)
    with Replacement("ignores", "follower.handle_append_entries", lambda *_: None).in_place():
        c.deliver_all(2, 5)
    c.begin_idle(5)  # the checker sees an event with the next Ready
    c.finish(5)
    assert (c.role(2), c.hosts[5].node.log.last_index) == ("leader", 1)
    assert c.checker.run.peek("log", Node(4))[-1].term == c.hosts[5].node.log.last_term == 1


def test_a_busy_follower_may_drop_entries():
    """The checker guesses that the node stores them.

    Only its search for other steps accepts this run.
    """

    def drops(handle, node, m):
        if (
            (m.term, m.sender) != (node.current_term, node.leader)
            or not m.entries.terms
            or not node.outbox_after_write
        ):
            handle(node, m)

    with Replacement(
        "a busy follower drops entries", "follower.handle_append_entries", drops
    ).in_place():
        assert random_events(RUNS, 0, 3).failure is None


def test_the_runs_read_only_the_documented_variables(monkeypatch):
    """So a refactor may rename all others.

    It may also rename those that show beliefs and timers.
    """
    read = set()

    def noted(node, name):
        reader = sys._getframe(1).f_globals["__name__"]
        if name in State.__slots__ and reader.startswith("ionian.conformance"):
            # The runs must also do without the proof's invariant.
            if name in OPTIONAL or ".proof." in reader:
                raise AttributeError(name)
            read.add(name)
        return object.__getattribute__(node, name)

    monkeypatch.setattr(State, "__getattribute__", noted)
    assert_conforms(())
    assert read == {*RaftNode.__annotations__, "log", *FOR_CALLERS}


def test_a_read_may_be_answered_before_the_commit_index_rises():
    """The leader has the acknowledgement that commits, but steps down before it uses it."""
    c = RaftCluster(3, election_ticks=2, pre_vote=False)
    c.campaign(1)
    c.round_trip(1, 2)
    c.read(1)
    commits_later = Replacement("later", "replication.handle_append_reply", keeping("commit_index"))
    with commits_later.in_place():
        c.round_trip(1, 2)
    for _ in range(4):
        c.tick(1)
    c.begin(1)
    (answer,) = c.hosts[1].writing.read_states
    assert c.role(1) == "follower"
    assert answer.read_index > c.hosts[1].node.commit_index


@pytest.mark.parametrize("voters", [None, (1, 3)], ids=["same members", "other members"])
def test_a_lease_may_be_renewed_before_the_commit_index_rises(voters):
    c = RaftCluster(3, election_ticks=20, pre_vote=False, lease_ticks=4, max_drift=0, spares=0)
    c.pause(5)
    c.elect(1)
    c.pause(5)
    c.propose(1)
    commits_later = Replacement("later", "replication.handle_append_reply", keeping("commit_index"))
    with commits_later.in_place():
        c.round_trip(1, 2)
    if voters:
        c.change_members(1, voters)
    c.read(1)
    c.begin(1)
    (answer,) = c.hosts[1].writing.read_states
    assert answer.read_index < c.hosts[1].node.log.last_index


def test_a_read_must_not_wait_for_an_entry_that_no_quorum_holds():
    c = RaftCluster(3, election_ticks=2, pre_vote=False)
    c.elect(1)
    c.read(1)
    c.round_trip(1, 2)
    index = c.propose_batch(1, 1)
    node = c.hosts[1].node
    node.read_states = [replace(answer, read_index=index) for answer in node.read_states]
    with pytest.raises(RefinementViolation) as refused:
        c.begin(1)
    assert "at index 2, which is not committed" in str(refused.value)
