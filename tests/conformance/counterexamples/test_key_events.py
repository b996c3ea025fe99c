"""A report shows the events that its failure is about, however long ago they were."""

from dataclasses import replace

import pytest

from ionian.conformance.counterexamples.key_events import described_key_events
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.outcome import Failure
from ionian.report.implementations.conformance import print_failure
from ionian.report.shared.printing import console


def failure_of(c, reason):
    return Failure(RefinementViolation(c.checker.events, note=reason), c.play(), len(c.moves))


@pytest.mark.parametrize("cluster", [RaftCluster, MultiPaxosCluster])
def test_the_named_read_and_the_next_step_down_are_shown(cluster, capsys):
    c = cluster(3, check_quorum=False)
    old = c.elect_among([1, 2, 3], 1)
    c.read(old)
    c.read(old)
    c.elect_among([n for n in c.ids if n != old])
    c.pass_time(c.ids, 5)
    c.tick(old)
    print_failure(console(width=80), failure_of(c, "b'read 1' is stale"), most_events=4)
    shown = " ".join(capsys.readouterr().out.split())
    assert f"n{old} receives the read b'read 1'" in shown
    assert "receives the read b'read 2'" not in shown
    assert f"n{old} becomes follower" in shown


def test_a_needed_compaction_of_the_failing_node_is_shown_however_few_events_fit(capsys):
    c = RaftCluster(3)
    c.stabilize()
    c.compact(1)
    c.compact(2)
    c.pass_time(c.ids, 3)
    c.tick(1)
    failure = replace(failure_of(c, "wrong"), minimal=True)
    print_failure(console(width=80), failure, most_events=1)
    shown = capsys.readouterr().out
    assert "n1 compacts its log" in shown
    assert "n2 compacts its log" not in shown
    assert any("n1 compacts its log" in event for event in described_key_events(failure))


def test_a_higher_ballot_and_a_restart_are_transitions_of_a_node_without_roles():
    c = PaxosCluster(3)
    for proposer in (1, 2):
        c.propose(proposer)
        c.work(proposer)
        c.deliver(proposer, 3)
        c.work(3)
    c.crash(3)
    c.restart(3)
    c.tick(3)
    found = [text.partition(": ")[2] for text in described_key_events(failure_of(c, "wrong"))]
    assert found == ["n3 has written, sends Promise to n2", "n3 restarts from its disk", "n3 ticks"]
