"""What Ionian is for, through its public API. Read this file first.

The model checker explores the specs of Raft and Paxos, Z3 proves them for any size, and refinement
tests compare the implementations with them. Each method also gets a fault that it must find.
"""

from dataclasses import dataclass, replace
from functools import cache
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


@dataclass(frozen=True)
class Claim:
    name: str
    spec: type
    needed_rule: str


CLAIMS = [
    Claim("election_safety", Raft, "vote once per term"),
    Claim("log_matching", Raft, "truncate on conflict"),
    Claim("leader_completeness", Raft, "commit needs a majority"),
    Claim("agreement", Paxos, "keep the promise"),
]
each_claim = pytest.mark.parametrize("claim", CLAIMS, ids=lambda claim: claim.name)


@cache
def checked(spec):
    """One search covers all claims of a protocol. `ionian check raft` adds five more scopes."""
    return assert_holds(spec, spec.default_scope)


@each_claim
def test_it_holds_in_every_reachable_state_of_a_small_cluster(claim):
    assert claim.name in checked(claim.spec).checked


def test_z3_proves_paxos_for_any_cluster_size():
    outcomes = assert_proved(PaxosProof).proof.outcomes
    assert "agreement" in {outcome.obligation.lemma for outcome in outcomes}


def test_z3_proves_that_each_step_of_raft_preserves_a_lemma():
    """`ionian check raft` has the whole proof."""
    outcomes = prove(RaftProof, lemmas=("one_vote_per_term",)).proof.outcomes
    proved = {o.obligation.action for o in outcomes if o.discharged}
    assert proved >= {action.name for action in Raft.ir.actions}
    assert all(o.discharged for o in outcomes)


@each_claim
def test_without_a_rule_the_checker_finds_a_run_that_violates_it(claim):
    result = check(claim.spec(without=(claim.needed_rule,)), properties=(claim.name,))
    assert (result.verdict, result.property) == ("violated", claim.name)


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
