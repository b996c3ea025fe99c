"""`ionian break deployed-raft`: searches with some actions give runs of the whole spec."""

from dataclasses import replace

import pytest

from ionian.cli.main import run
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, run_experiment
from ionian.model_check.rule_removal.fewer_actions import without_needless_steps
from ionian.model_check.shared.running.trace import Origin, Trace, first_invalid_step
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft_family.any_raft import AnyRaft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.spec.raft_family.deployed_play import A, B, C, D, Play

BY_RULE = {experiment.rule: experiment for experiment in EXPERIMENTS["DeployedRaft"]}


def test_the_run_belongs_to_the_whole_spec_and_names_its_bounds():
    known = BY_RULE["read at the commit index or later"]
    small = replace(known, scope=known.scope.replace(node=1, term=1), cover=False)
    result = run_experiment(AnyRaft, small, engine="interpreter").result
    assert (result.property, result.bounds.actions) == ("no_stale_read", known.actions)
    assert type(result.trace.origin.protocol) is AnyRaft
    assert first_invalid_step(result.trace.origin.protocol, result.trace) == ""


def test_needless_steps_go():
    play = Play(DeployedRaft, size=2, without=("a joint configuration needs both majorities",))
    play.elect(A, B, C, D)
    play.change(A, {A}, joint=True)
    play.take("begin_read", A, Index(1))
    play.commit(A)
    play.elect(B, C, D)
    spec, whole = play.run.protocol, play.run.behaviour(100)
    short = without_needless_steps(
        spec, Trace(Origin.of(spec), whole.initial, whole.steps, "leader_completeness")
    )
    assert (len(whole.steps), len(short.steps)) == (17, 14)
    assert first_invalid_step(spec, short) == ""


def test_a_rule_that_is_switched_off_cannot_be_removed(capsys):
    assert run(["check", "deployed-raft", "--reads", "1", "--without", "wait for old leases"]) == 2
    assert "switched off; add --leases 1, or run" in " ".join(capsys.readouterr().err.split())


@pytest.mark.long
@pytest.mark.parametrize("rule", BY_RULE)
def test_every_rule_is_necessary(rule):
    result = run_experiment(DeployedRaft, BY_RULE[rule]).result
    assert result.verdict == "violated"
    assert (result.property == "no_stale_read") == bool(
        {"reads", "leases"} & BY_RULE[rule].scope.sizes.keys()
    )
    assert first_invalid_step(DeployedRaft(result.trace.origin.scope), result.trace) != ""
