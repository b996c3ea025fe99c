"""DurableRaft: its counts, its witnesses, its switches, and what each rule prevents."""

import pytest

from ionian.language.errors import ForbiddenByRule, NotEnabled
from ionian.model_check.checking.check import check
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, run_experiment
from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.running.trace import Origin, Trace, first_invalid_step
from ionian.spec.abstract.replicated_log import Value
from ionian.spec.language import Scope, Set
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.durable_raft import DurableRaft, Moment, Round
from tests.spec.raft_family.durable_play import (
    ONE,
    PREVENTED,
    TWO,
    A,
    B,
    C,
    Play,
    depose_a_leader_with_a_lease,
    term_is_led_twice,
)

ONE_TERM = DurableRaft.default_scope.replace(term=1)
BY_RULE = {experiment.rule: experiment for experiment in EXPERIMENTS["DurableRaft"]}


@pytest.mark.parametrize("rule", PREVENTED)
def test_a_rule_refuses_a_run_that_would_violate_a_property(rule):
    steps, violated = PREVENTED[rule]
    alone = steps is term_is_led_twice
    switches = {name: name in BY_RULE[rule].scope.sizes for name in ("members", "leases")}
    careful = Play(DurableRaft, alone=alone, **switches)
    with pytest.raises(ForbiddenByRule):
        steps(careful)
    assert careful.violated == set()
    careless = Play(DurableRaft, without=(rule,), alone=alone, **switches)
    steps(careless)
    assert violated in careless.violated


def test_a_read_needs_a_round_that_began_after_it():
    play = Play(DurableRaft)
    play.replicate(A, B, 1, A, B)
    play.probe(A, B, 1)
    play.take("begin_read", A, ONE)
    # An old round again must neither confirm the read nor lower the leader's count.
    play.probe(A, B, 0)
    assert play.state.sent_round[A] == 1
    with pytest.raises(ForbiddenByRule):
        play.take("confirm_read", A, B)
    play.probe(A, B, 2)
    play.take("restart", B)
    play.answer(A, A, B)
    assert (play.violated, "a_read_is_confirmed" in play.reached) == (set(), True)


def test_the_captions_of_a_write_a_probe_and_a_crash():
    play = Play(DurableRaft)
    play.replicate(A, B, 1, B)
    play.probe(A, B, 1)
    play.take("restart", B)
    trace = Trace(Origin.of(play.spec), play.spec.initial_state(), tuple(play.steps))
    assert [row.caption for row in diagram(play.spec, trace).rows[-7:]] == [
        "n2 begins a write",
        "n2 writes its term and vote",
        "n2 writes its log up to 1, with a snapshot up to 0",
        "n2 ends its write, and releases messages",
        "n1 sends a probe of round 1",
        "n1 -> n2  probe of round 1, term 1",
        "n2 CRASHES, and starts from its disk",
    ]


def test_a_new_leader_counts_its_rounds_from_the_start():
    play = Play(DurableRaft)
    play.elect(A, B, 1)
    play.take("send_probe", A, Round(2))
    play.take("abdicate", A)
    play.elect(A, B, 2)
    assert play.state.sent_round[A] == 0


def test_the_witnesses_that_need_more_than_the_default_scope():
    play = Play(DurableRaft)
    play.replicate(A, B, 1, B)
    play.take("restart", A)
    assert "a_conflicting_suffix_is_truncated" not in play.reached
    play.elect(A, C, 2)
    play.take("client_request", A, Value(1))
    play.send(A, B)
    assert "a_conflicting_suffix_is_truncated" in play.reached
    play.elect(B, C, 3)
    play.take("choose_next_index", B, C, ONE)
    play.append(B, C, B, C)
    play.commit(B, C)
    play.take("advance_commit", B, TWO)
    assert "an_entry_of_an_earlier_term_is_committed" in play.reached
    assert play.violated == set()


def test_a_deposed_leader_reads_until_its_lease_ends_and_then_its_successor_does():
    play = Play(DurableRaft, leases=True)
    play.replicate(A, B, 1, A, B)
    play.commit(A, B)
    play.send(A, C)
    play.take("begin_lease_wait", B)
    play.take("let_time_pass", Moment(1), Moment(0))
    play.replicate(B, C, 2, B, C)
    play.take("read_by_lease", A)
    with pytest.raises(NotEnabled):
        play.take("let_time_pass", Moment(1), Moment(1))
    play.take("expire_lease", A, ONE)
    play.take("let_time_pass", Moment(1), Moment(1))
    play.commit(B, C)
    play.take("advance_commit", B, TWO)
    play.take("read_by_lease", B)
    assert (play.state.committed.last, play.violated) == (2, set())


class SlowClock(DurableRaft, variant=True):
    optional_parts = DurableRaft.optional_parts

    def leases_have_ended_before(self, moment: Moment) -> bool:
        return True


def test_a_clock_that_is_too_slow_gives_a_stale_read():
    play = Play(SlowClock, leases=True)
    depose_a_leader_with_a_lease(play)
    play.take("let_time_pass", Moment(1), Moment(1))
    play.commit(B, C)
    play.take("advance_commit", B, TWO)
    play.take("read_by_lease", A)
    assert play.violated == {"no_stale_read"}


def test_a_replaced_last_entry_needs_a_new_wait():
    play = Play(DurableRaft, leases=True)
    play.replicate(A, B, 1)
    play.take("begin_lease_wait", B)
    play.take("restart", A)
    play.elect(C, A, 2)
    play.append(C, B)
    with pytest.raises(NotEnabled):
        play.elect(B, A, 3)
    play.take("begin_lease_wait", B)
    play.take("become_leader", B)


def test_a_crash_brings_back_the_configuration_of_the_disk():
    play = Play(DurableRaft, members=True)
    play.elect(A, B, 1)
    play.change(A, A, B, joint=True)
    play.send(A, C)
    with pytest.raises(ForbiddenByRule):
        play.take("advance_commit", A, ONE)
    play.take("restart", C)
    play.elect(C, B, 2)  # the joint configuration would need A
    assert play.violated == set()


def test_a_joint_change_completes_and_the_new_voter_continues_alone():
    play = Play(DurableRaft, members=True)
    play.take("bootstrap", Set({A}))
    play.take("timeout", A)
    play.write(A)
    play.take("become_leader", A)
    for joint in (True, False):
        play.change(A, C, joint=joint)
        with pytest.raises(ForbiddenByRule):
            play.commit_alone(A)
        play.send(A, C)
        play.write(C)
        play.commit(A, C)
    assert play.state.committed.last == 2
    assert "a_change_of_members_is_committed" in play.reached
    play.take("restart", C)
    play.take("timeout", C)
    play.write(C)
    play.take("become_leader", C)
    assert play.violated == set()


@pytest.mark.parametrize("candidate", [A, C], ids=["removed", "learner"])
def test_a_node_without_a_vote_may_campaign_but_does_not_count_itself(candidate):
    """`spec/raft_family/candidates.py` shows that liveness needs such candidates."""
    play = Play(DurableRaft, members=True)
    play.take("bootstrap", Set({A, B}))
    play.replicate(A, B, 1, A, B)
    play.commit(A, B)
    play.send(A, C)
    play.change(A, B)
    play.take("choose_next_index", A, C, TWO)
    play.send(A, C)
    play.take("abdicate", A)
    play.take("timeout", candidate)
    play.write(candidate)
    with pytest.raises(ForbiddenByRule):
        play.take("become_leader", candidate)
    play.elect(candidate, B, 3)
    assert play.violated == set()


def test_without_reads_a_state_has_no_rounds():
    on, off = DurableRaft(ONE_TERM.replace(reads=1)), DurableRaft(ONE_TERM)
    added = {v.name for v in on.ir.variables} - {v.name for v in off.ir.variables}
    assert added >= {"probes", "echoes", "sent_round", "awaited_round"}


def test_every_rule_has_an_experiment_and_every_new_one_a_run():
    rules = {written for _, written in DurableRaft.ir.rules}
    assert set(BY_RULE) == rules
    assert set(PREVENTED) >= rules - {written for _, written in DeployedRaft.ir.rules}


@pytest.mark.slow
def test_the_engines_count_the_same_states():
    protocol = DurableRaft(Scope(node=1, term=1, index=1, value=1, round=1, reads=1))
    found = [check(protocol, engine=name, max_depth=10) for name in ("native", "interpreter")]
    assert [(result.verdict, result.distinct_states) for result in found] == [("holds", 473)] * 2


@pytest.mark.slow
def test_one_term():
    result = check(DurableRaft(ONE_TERM), symmetry=True)
    assert (result.verdict, result.distinct_states, result.depth) == ("holds", 6220, 36)


@pytest.mark.long
def test_the_default_scope():
    result = check(DurableRaft(), symmetry=True, eager=True, cover=True)
    assert (result.verdict, result.distinct_states) == ("holds", 1_204_233)
    assert {name for name, depth in result.witnesses.items() if depth is None} == {
        "a_conflicting_suffix_is_truncated",
        "an_entry_of_an_earlier_term_is_committed",
    }


@pytest.mark.long
def test_one_term_with_reads():
    result = check(DurableRaft(ONE_TERM.replace(reads=1)), symmetry=True)
    assert (result.verdict, result.distinct_states) == ("holds", 885_460)
    assert result.witnesses["a_read_is_confirmed"] is not None


QUICK = ("a vote waits for the write", "a leader's term is on disk", "a read needs a majority")


@pytest.mark.parametrize(
    "rule",
    [pytest.param(r, marks=pytest.mark.slow if r in QUICK else pytest.mark.long) for r in BY_RULE],
)
def test_a_search_shows_that_a_rule_is_necessary(rule):
    experiment = BY_RULE[rule]
    result = run_experiment(DurableRaft, experiment).result
    assert result.verdict == "violated"
    assert (result.property == "no_stale_read") == bool(
        {"reads", "leases"} & {*experiment.scope.sizes}
    )
    whole = DurableRaft(result.trace.origin.scope, quorums=experiment.quorums)
    assert first_invalid_step(whole, result.trace) != ""
