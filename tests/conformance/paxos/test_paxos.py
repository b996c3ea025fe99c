"""`impl/paxos` and `impl/multi_paxos` held against their specs: correct code passes, however it is
written, and bugs are found.
"""

import re
from collections import Counter
from dataclasses import replace
from itertools import combinations, product
from random import Random
from types import SimpleNamespace

import pytest

from ionian.conformance import multi_paxos, paxos
from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.multi_paxos.scenarios import RUNS as MULTI_PAXOS_RUNS
from ionian.conformance.multi_paxos.scenarios import vote_unknown_to_the_leader
from ionian.conformance.oracles.checker import Unreadable
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.paxos.scenarios import RUNS as PAXOS_RUNS
from ionian.conformance.paxos.translation import Translation
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.impl.multi_paxos.leadership import Leadership
from ionian.impl.paxos import Accepted, weighted
from ionian.impl.paxos.acceptor import Acceptor, AcceptorState
from tests.conformance.mutants.paxos_changes import (
    CORRECT_MULTI_PAXOS,
    CORRECT_PAXOS,
    WRONG_MULTI_PAXOS,
    WRONG_PAXOS,
    a_candidate_asks_at_every_tick,
    lost_replies,
    newest_reply_first,
    proposals_made_at_the_event,
    small_batches_are_applied,
)
from tests.conformance.paxos.paxos_comparison import compare_multi_paxos, compare_paxos
from tests.tiers import long_except

pytestmark = pytest.mark.inside


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed_and_nodes",
    long_except([(2, 1), (3, 4)], product(range(4), [1, 3, 4, 5])),
    ids=str,
)
@pytest.mark.parametrize("runs", [PAXOS_RUNS, MULTI_PAXOS_RUNS], ids=["paxos", "multi_paxos"])
def test_seeded_runs_are_explained(runs, seed_and_nodes):
    """Random ones, with crashes in the middle of writes."""
    outcome = runs.run(*seed_and_nodes)
    assert outcome.failure is None, outcome.failure and outcome.failure.error
    assert outcome.events > 500
    assert outcome.steps > 0


@pytest.mark.long
@pytest.mark.parametrize("nodes", [2, 3, 5, 7])
@pytest.mark.parametrize("runs", [PAXOS_RUNS, MULTI_PAXOS_RUNS], ids=["paxos", "multi_paxos"])
def test_many_seeded_runs(runs, nodes):
    for seed in range(100, 130):
        outcome = runs.run(seed, nodes)
        assert outcome.failure is None, outcome.failure and outcome.failure.error


ONE_COMMAND = [
    "phase_1a",
    "phase_1b",
    "phase_1b",
    "phase_1b",
    "phase_2a",
    "phase_2b",
    "phase_2b",
    "phase_2b",
]
"""The steps that the paper would name, without trouble."""


def test_a_calm_run_of_paxos_is_explained_step_by_step():
    c = paxos.PaxosCluster(nodes=3)
    c.propose(1, b"x")
    c.calm(4)
    assert [s.action for s in c.checker.run.steps] == ONE_COMMAND
    assert {h.node.chosen for h in c.hosts.values()} == {b"x"}


def led() -> multi_paxos.MultiPaxosCluster:
    """A cluster of Multi-Paxos that host 1 leads."""
    c = multi_paxos.MultiPaxosCluster(nodes=3, election_ticks=3, check_quorum=False)
    while c.hosts[1].node.role.value == "follower":
        c.tick(1)
    c.calm(4)
    return c


def test_a_calm_run_of_multi_paxos_is_explained_step_by_step():
    c = led()
    c.propose(1, b"x")
    c.calm(4)
    assert [s.action for s in c.checker.run.steps] == ONE_COMMAND


def test_the_log_is_as_long_as_a_run_needs():
    """300 commands, far beyond the slots that the spec's log has at first."""
    c = led()
    for _ in range(300):
        c.propose(1)
        c.calm(2)
    assert c.hosts[1].node.commit_index == 300
    assert Counter(s.action for s in c.checker.run.steps) == {
        "phase_1a": 1,
        "phase_1b": 3,
        "phase_2a": 300,
        "phase_2b": 900,
    }


# --- What is checked, and what is not


def changes(paxos_changes, multi_paxos_changes):
    """Each change with the runs of its implementation."""
    both = [(PAXOS_RUNS, change) for change in paxos_changes] + [
        (MULTI_PAXOS_RUNS, change) for change in multi_paxos_changes
    ]
    return pytest.mark.parametrize(
        ("runs", "change"), [pytest.param(*c, id=f"{c[0].name}: {c[1].__name__}") for c in both]
    )


SLOW_UNDER_LOAD = {
    # Acceptors ignore only a few requests of a lagging candidate. This one uses them up at once.
    a_candidate_asks_at_every_tick: ("backlog-time", "no-resend-loop"),
    # With a slow disk, more than two commands are chosen in each sync, so the lag keeps growing.
    small_batches_are_applied: ("backlog-time",),
}
WAIVED_WITHOUT_LOAD = {
    a_candidate_asks_at_every_tick: ("random-timeouts",),
    # A proposer waits longer if the refusal that starts its wait is lost.
    lost_replies: ("random-timeouts",),
    # A script ends before a node has applied its 12,288 commands in pairs.
    small_batches_are_applied: ("bounded-calls",),
}


def tolerating(change, runs):
    """The runs, without the promises that a safe change breaks."""
    waived = (*SLOW_UNDER_LOAD.get(change, ()), *WAIVED_WITHOUT_LOAD.get(change, ()))
    return replace(runs, waived=waived)


@pytest.mark.long
@pytest.mark.parametrize("change", SLOW_UNDER_LOAD)
def test_a_safe_change_may_break_a_promise_under_load(change, monkeypatch):
    change(monkeypatch)
    runs = replace(MULTI_PAXOS_RUNS, waived=WAIVED_WITHOUT_LOAD.get(change, ()))
    failure = runs.run(0, 3).failure or runs.run(1, 3).failure
    assert failure.check.name in SLOW_UNDER_LOAD[change]


@pytest.mark.long
@changes(CORRECT_PAXOS, CORRECT_MULTI_PAXOS)
def test_a_correct_change_passes(runs, change, monkeypatch):
    runs = tolerating(change, runs)
    for seed in (0, 1):  # these have the scenarios, too
        with monkeypatch.context() as patch:
            change(patch)  # anew, so that a script's random losses do not depend on earlier runs
            outcome = runs.run(seed, 3)
        assert outcome.failure is None, outcome.failure and outcome.failure.error


@pytest.mark.long
@changes(CORRECT_PAXOS, CORRECT_MULTI_PAXOS)
def test_a_correct_change_passes_many_runs(runs, change, monkeypatch):
    runs = tolerating(change, runs)
    change(monkeypatch)
    for seed in range(2, 14):
        outcome = runs.run(seed, 3 + seed % 3)
        assert outcome.failure is None, outcome.failure and outcome.failure.error


def test_a_late_promise_may_report_a_vote_whose_reply_is_later_still(monkeypatch):
    """One write holds a vote, a promise and a second vote. The replies leave in reverse order."""
    newest_reply_first(monkeypatch)
    c = paxos.PaxosCluster(5)
    for proposer in (1, 2):
        c.propose(proposer)
        c.talk([proposer, 3, 4], 2)
        c.work(proposer)
        c.deliver_all(proposer, 5)
    c.talk([5], 12)
    replies = [type(m).__name__ for m in c.sent if (m.sender, m.receiver) == (5, 2)]
    assert replies == ["Accepted", "Promise", "Accepted"]


def with_two_proposals_for_node_3():
    """n1 and n3 have proposed, each with one promise. The acceptor of n3 has heard nothing."""
    c = paxos.PaxosCluster(3, phase_1_quorum=1, phase_2_quorum=3)
    for proposer in (1, 3):
        c.propose(proposer)
        c.round_trip(proposer, 2)
        c.work(proposer)
    return c


def test_a_late_vote_may_precede_one_in_the_own_ballot_that_had_no_promise(monkeypatch):
    newest_reply_first(monkeypatch)
    c = with_two_proposals_for_node_3()
    for proposer in (1, 3):
        c.deliver(proposer, 3, position=1)  # the Accept overtakes the Prepare
    for _ in range(6):
        c.work(3)
    votes = [m for m in c.links[3, 2] if isinstance(m, Accepted)]
    assert [m.ballot.proposer for m in votes] == [3, 1]


def test_a_late_vote_must_not_contradict_a_sent_promise_in_the_own_ballot():
    c = with_two_proposals_for_node_3()
    c.receive(3, 3)
    old = c.links[1, 3][1]
    c.hosts[3].node.acceptor._outbox.append(Accepted(old.ballot, 3, 1, old.value))
    with pytest.raises(RefinementViolation):
        c.work(3)


@pytest.mark.parametrize(
    "weights", [(2, 1, 1, 1, 2), (3, 1, 1), (1, 1, 1, 0), (1, 1, 1, 1, 1)], ids=str
)
def test_each_promise_of_a_quorum_may_decide_the_proposal(weights):
    system, ids = weighted(dict(enumerate(weights, 1))), [*range(1, len(weights) + 1)]
    found = [frozenset(a + 1 for a in q) for q in Translation(ids, system).quorum_system(len(ids))]
    assert all(map(system, found))
    for heard in (frozenset(some) for size in ids for some in combinations(ids, size)):
        usable = set().union(*(q for q in found if q <= heard))
        assert usable == (heard if system(heard) else set())


@pytest.mark.slow
def test_a_leader_may_adopt_the_vote_of_a_member_that_its_quorum_does_not_need():
    """n1 and n5 weigh enough. The leader n2 has a higher vote than both."""
    quorums = weighted({1: 3, 2: 1, 3: 1, 4: 1, 5: 3})
    c = multi_paxos.MultiPaxosCluster(5, quorums=quorums, check_quorum=False)
    for leader, *voters in [(1, 5), (2, 3, 5), (2, 1, 5)]:
        c.crash(leader)
        c.restart(leader)
        c.isolate(leader)
        while c.role(leader) == "follower":
            c.tick(leader)
        c.talk([leader, *voters], 2)
        assert c.propose(leader)
        c.work(leader)
    assert c.sent[-1].commands == [b"command 2", b"command 3"]


@changes(WRONG_PAXOS, WRONG_MULTI_PAXOS)
def test_no_bug_hides_behind_what_is_tolerated(runs, change, monkeypatch):
    change(monkeypatch)
    error = next(
        o.failure.error for seed in range(20) if (o := runs.run(seed, 3)).failure is not None
    )
    assert re.search((WRONG_PAXOS | WRONG_MULTI_PAXOS)[change], reason_of(error))


def test_a_reply_may_leave_after_the_node_has_promised_a_higher_ballot():
    """The spec takes the step where the acceptor could take it last."""
    c = paxos.PaxosCluster(nodes=3)
    c.propose(1)
    c.work(1)
    c.propose(2)
    c.work(2)
    c.deliver_all(1, 3)
    c.deliver_all(2, 3)
    c.begin(3)
    (acceptor, replies), *_ = c.hosts[3].writing
    late = replies.pop(0)
    c.finish(3)
    assert [str(s) for s in c.checker.run.steps[2:]] == ["phase_1b(a=a3, m=Prepare(ballot=1))"]
    acceptor._outbox.append(late)
    c.work(3)
    assert [str(s) for s in c.checker.run.steps[2:]] == [
        "phase_1b(a=a3, m=Prepare(ballot=0))",
        "phase_1b(a=a3, m=Prepare(ballot=1))",
    ]


def test_a_promise_may_report_a_vote_that_the_same_write_replaces(monkeypatch):
    proposals_made_at_the_event(monkeypatch)
    c = led()
    c.propose(1)
    c.lead(2, 3)
    c.propose(2)
    c.tell(2, 1)
    assert [v.command for m in c.links[1, 2] for v in getattr(m, "votes", ())] == [b"command 1"]
    assert c.hosts[1].disk.storage.log.commands(1, 1) == [b"command 2"]


def test_a_command_comes_from_a_client():
    c = paxos.PaxosCluster(nodes=3)
    c.hosts[1].node.proposer.propose(b"made up")
    with pytest.raises(
        RefinementViolation, match="n1 proposed b'made up', which no client has sent"
    ):
        c.calm(4)


@pytest.mark.slow
@pytest.mark.parametrize("runs", [PAXOS_RUNS, MULTI_PAXOS_RUNS], ids=["paxos", "multi_paxos"])
def test_the_quorums_are_those_of_the_config(runs):
    """n1 weighs as much as the other three together, and one more is a quorum with it."""
    runs = replace(runs, draw_settings=lambda _: {"quorums": weighted({1: 3, 2: 1, 3: 1, 4: 1})})
    assert runs.run(2, 4).failure is None


def test_quorums_must_meet(monkeypatch):
    """Even if a refactor has lost the check of `Config`."""
    monkeypatch.setattr("ionian.impl.multi_paxos.config.check_intersection", lambda *_: None)
    c = multi_paxos.MultiPaxosCluster(nodes=4, quorums=lambda present: len(present) >= 2)
    with pytest.raises(
        RefinementViolation, match=r"\{n1, n2\} and \{n3, n4\} are quorums without a common member"
    ):
        c.tick(1)


def test_an_attribute_that_the_checker_reads_is_missing():
    """One message says what is missing, and where the required attributes are listed."""
    c = paxos.PaxosCluster(nodes=3)
    c.hosts[1].disk.storage.acceptor = SimpleNamespace(max_bal=None)
    c.propose(1)
    with pytest.raises(
        Unreadable,
        match=(
            r"^SimpleNamespace has no attribute `max_vote`, which the checker reads\. "
            r".* conformance/paxos/mapping\.py lists all"
        ),
    ):
        c.work(1)


@pytest.mark.parametrize(
    ("runs", "compare"), [(PAXOS_RUNS, compare_paxos), (MULTI_PAXOS_RUNS, compare_multi_paxos)]
)
def test_what_changes_is_all_that_changes(runs, compare):
    """The mapping in full, now and then: nothing that the comparison of what changed could have
    missed.
    """
    cluster = runs.cluster(3, 1)
    chaos = RandomEvents(cluster, Random("full"))
    for number in range(1500):
        chaos.event()
        if number % 25 == 0:
            compare(cluster)
    assert cluster.checker.run.length > 20


def test_a_read_that_waits_for_the_next_write_is_found(monkeypatch):
    """A leader proposes nothing in a slot in which only a node outside its quorum has voted."""
    monkeypatch.setattr(Leadership, "fill", lambda self, last_slot: None)
    failure = MULTI_PAXOS_RUNS.scenario(vote_unknown_to_the_leader, 3).failure
    assert isinstance(failure.error, Stuck)
    assert "n3 accepted a read 1,000 ticks ago" in str(failure.error)


def test_a_bug_is_told_and_shown_again(monkeypatch):
    """An acceptor forgets that it promised: what the spec refuses, and calls that show it again."""
    handle = Acceptor._phase_1b

    def forgets(self, m):
        before = self.state
        handle(self, m)
        self.state = AcceptorState(before.max_bal, before.max_vote)

    monkeypatch.setattr(Acceptor, "_phase_1b", forgets)
    failure = next(
        o.failure for seed in range(20) if (o := PAXOS_RUNS.run(seed, 3)).failure is not None
    )
    failure = shorten(failure, PAXOS_RUNS)
    assert isinstance(failure.error, RefinementViolation)
    assert failure.error.differences[0].variable == "max_bal"
    assert len(failure.play.moves) < 10
    assert isinstance(failure.play.replay()[0], RefinementViolation)
    code = failure.play.as_code()
    assert code.startswith("from ionian.conformance.paxos import PaxosCluster\n")
    with pytest.raises(RefinementViolation):
        exec(code, {})
