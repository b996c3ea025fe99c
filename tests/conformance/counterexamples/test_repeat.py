"""A run without some of its events: the other events still mean the same."""

from dataclasses import replace
from io import StringIO

import pytest
from rich.console import Console

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.repeat import Repetition, Step, renamed
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.liveness import World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.replay import Play
from ionian.impl.raft import Raft, replication
from ionian.impl.raft.messages import RequestVote
from ionian.report.implementations.conformance import print_failure
from tests.conformance.mutants.catalogue import named

pytestmark = pytest.mark.inside


def elected() -> RaftCluster:
    c = RaftCluster(3, election_ticks=3, pre_vote=False)
    for _ in range(c.hosts[1].node.timeout):
        c.tick(1)
    c.work(1)
    c.lose(1, 3)
    c.deliver(1, 2)
    c.work(2)
    c.deliver(2, 1)
    c.work(1)
    c.deliver(1, 3)
    return c


def repeated(play, without=()):
    """The cluster after the steps of a run, except those of some kinds."""
    repetition = Repetition(play)
    repetition.run(
        [step for step in Repetition(play).record(play.moves) if step.move[0] not in without]
    )
    return repetition.cluster


def test_the_steps_of_a_run_make_the_same_calls_and_then_all_nodes_write():
    play = elected().play()
    assert repeated(play).moves == [*play.moves, ("begin", 3), ("finish", 3)]


def test_without_earlier_events_the_same_message_arrives():
    """As a position on the link, the last delivery would now mean the RequestVote."""
    assert repeated(elected().play(), without=("lose", "tick")).moves[-3] == ("deliver", 1, 3, 1)


def test_a_node_writes_when_its_message_is_needed():
    c = repeated(elected().play(), without=("lose", "tick", "begin", "finish"))
    assert (c.role(1), c.hosts[3].node.log.last_index) == ("leader", 1)


@pytest.mark.parametrize("name", IMPLEMENTATIONS)
def test_a_correct_implementation_passes_any_steps(name):
    """Otherwise a shrunk run could fail for another reason than the bug."""
    make = IMPLEMENTATIONS[name].cluster
    for seed in range(10):
        repetition = Repetition(Play(make, 1 + seed % 3, seed, dict(make.brisk)))
        repetition.run([Step(number, ("any", 100 * seed + number)) for number in range(40)])
        assert len(repetition.steps) > 10
        assert repetition.cluster.recover()


@pytest.mark.slow
def test_a_long_run_is_shortened_to_the_events_that_matter(monkeypatch):
    """The bug: in a cluster of four, two copies commit an entry.

    Two nodes show it: 8 events elect a leader, and 3 commit.
    """

    def commits_with_half(node):
        held = sorted([*(p.match_index for p in node.followers), node.log.stable_index])
        if held[len(held) // 2] > node.commit_index:
            node.commit_to(held[len(held) // 2])

    monkeypatch.setattr(replication, "advance_commit", commits_with_half)
    monkeypatch.setattr(replication, "count_own_write", commits_with_half)
    c = RaftCluster(4, election_ticks=3, pre_vote=False, max_inflight=7)
    with pytest.raises(RefinementViolation) as raised:
        _some_trouble_and_a_command(c)
    shorter = shorten(Failure(raised.value, c.play(), len(c.moves)), RUNS)
    assert len(shorter.play.moves) == 11
    assert "max_inflight" not in shorter.play.settings


def test_a_run_is_shortened_to_one_node_if_one_shows_the_bug():
    """The bug: committed entries beyond the first batch are never applied.

    To leave out events of this run would never make one node enough.
    """
    with named("committed entries beyond the first batch are never applied").in_place():
        failure = RUNS.run(0, 3).failure
        shorter = shorten(failure, RUNS)
        moves = shorter.play.moves
        assert not any(
            replace(shorter.play, moves=moves[:i] + moves[i + 1 :]).replay()[0]
            for i in range(len(moves))
        ), "each event is needed"
    assert shorter.minimal
    assert failure.play.nodes == 3
    assert shorter.play.nodes == 1
    assert len(shorter.play.moves) == 9


def test_the_report_says_so_if_the_search_was_stopped(monkeypatch):
    monkeypatch.setattr("ionian.conformance.counterexamples.shorten._MAX_EVENTS", 300)
    with named("committed entries beyond the first batch are never applied").in_place():
        out = Console(file=StringIO())
        print_failure(out, shorten(RUNS.run(0, 3).failure, RUNS))
    assert "(not minimal)" in out.file.getvalue()


def test_nodes_are_renamed_in_steps_and_in_faults_that_stay():
    steps = [
        Step(0, ("tick", 3)),
        Step(1, ("deliver", 3, 1, (RequestVote, 0, 0), False)),
        Step(2, ("crash", 2, 1)),
        Step(3, ("limit", "MAX", 3)),
    ]
    assert [move for _, move in renamed(steps, {1: 1, 2: None, 3: 2})] == [
        ("tick", 2),
        ("deliver", 2, 1, (RequestVote, 0, 0), False),
        ("limit", "MAX", 3),
    ]
    assert [move for _, move in renamed(steps, {1: 1, 2: 2, 3: 1})][:2] == [
        ("tick", 1),
        ("deliver", 1, 1, (RequestVote, 0, 0), False),
    ]
    world = World(down=(2, 3), cut=(1, 2), bad_link=(3, 1), slow_disk=3)
    assert world.renamed({1: 1, 2: None, 3: 2}) == World(down=(2,), bad_link=(2, 1), slow_disk=2)


def _some_trouble_and_a_command(c):
    for n in (2, 3, 1):
        c.propose(n)
        c.tick(n)
    c.crash(4)
    c.restart(4)
    c.elect(1)
    c.propose(1)
    c.calm(5)


@pytest.mark.slow
@pytest.mark.inside
def test_a_run_with_a_given_batch_is_shortened(monkeypatch):
    cluster = RaftCluster(3)
    cluster.stabilize()
    cluster.propose_together(1, [b"a", b"b"])
    play = cluster.play()
    propose_batch = Raft.propose_batch

    def with_a_bug(node, commands):
        assert b"b" not in commands
        return propose_batch(node, commands)

    monkeypatch.setattr(Raft, "propose_batch", with_a_bug)
    failure = Failure(play.replay()[0], play, len(play.moves))
    shorter = shorten(failure, RUNS).play.moves
    assert shorter[-1] == ("propose_together", 1, (b"a", b"b"))
    assert len(shorter) < len(play.moves)
