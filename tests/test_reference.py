"""What Ionian is for, through its public API. Read this file first.

The model checker explores the specs of Raft and Paxos, Z3 proves them for any size, and refinement
tests compare the implementations with them. Each method also gets a fault that it must find.
"""

from dataclasses import replace
from unittest.mock import patch

import pytest
from hypothesis import Phase, given, settings

from ionian import assert_holds, assert_proved, check, prove
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.impl import paxos, raft
from ionian.proofs.paxos.proof import PaxosProof
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from ionian.strategies import cluster_runs


@pytest.mark.parametrize("spec", [Raft, Paxos])
def test_every_reachable_state_of_a_small_cluster_is_safe(spec):
    assert_holds(spec)


@pytest.mark.parametrize(
    ("spec", "rule", "violated"),
    [(Raft, "vote once per term", "election_safety"), (Paxos, "keep the promise", "agreement")],
)
def test_without_a_rule_the_checker_finds_an_unsafe_run(spec, rule, violated):
    result = check(spec(without=(rule,)), properties=(violated,))
    assert (result.verdict, result.property) == ("violated", violated)


@pytest.mark.parametrize("proof", [RaftProof, PaxosProof])
def test_z3_proves_safety_for_any_cluster_size(proof):
    assert_proved(proof)


@pytest.mark.parametrize(
    ("proof", "rule", "action", "lemma"),
    [
        (RaftProof, "vote once per term", "handle_request_vote", "one_vote_per_term"),
        (PaxosProof, "adopt the value of the highest vote", "phase_2a", "proposals_are_safe"),
    ],
)
def test_without_a_rule_a_step_breaks_a_lemma(proof, rule, action, lemma):
    result = prove(proof, without=(rule,), actions=(action,), lemmas=(lemma,))
    assert result.verdict == "not_proved"
    assert [(each.action, each.lemma) for each in result.open] == [(action, lemma)]


def refinement_test(protocol):
    """Hypothesis draws runs with crashes and lost messages. The spec must allow each event."""

    @settings(max_examples=30, phases=[Phase.generate], report_multiple_bugs=False)
    @given(cluster_runs(protocol=protocol))
    def follows_the_spec(run):
        run.check()

    follows_the_spec()


@pytest.mark.refinement
@pytest.mark.parametrize("protocol", ["raft", "paxos"])
def test_the_implementation_refines_its_spec(protocol):
    refinement_test(protocol)


@pytest.mark.refinement
@pytest.mark.parametrize(
    ("protocol", "core", "to_persist"),
    [("raft", raft.Raft, "hard_state"), ("paxos", paxos.Acceptor, "state")],
)
def test_a_core_that_does_not_persist_its_vote_diverges(protocol, core, to_persist):
    ready = core.ready

    def forgetful_ready(node):
        return replace(ready(node), **{to_persist: None})

    with patch.object(core, "ready", forgetful_ready), pytest.raises(RefinementViolation):
        refinement_test(protocol)
