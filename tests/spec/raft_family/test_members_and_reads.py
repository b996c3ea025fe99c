"""What DeployedRaft allows and forbids with members, reads and leases, in the huge scope of a
recorded run.
"""

import pytest

from ionian.model_check.checking.check import check
from ionian.model_check.shared.running import itf
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import Scope, ScopeError
from ionian.spec.quorums import weighted
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.spec.raft_family.deployed_play import A, B, C, D, Play, X


@pytest.fixture
def play():
    """A, B and C vote. A leads."""
    play = Play(DeployedRaft, size=10**9)
    play.take("bootstrap", frozenset({A, B, C}))
    play.elect(A, B)
    return play


def test_a_learner_does_not_count(play):
    play.campaign(C, D)
    assert play.rule_against("become_leader", C) == "leader needs a majority of votes"


def test_a_joint_change_needs_both_majorities_and_no_earlier_commit(play):
    assert (
        play.rule_against("change_members", A, X, frozenset({A, B}), False)
        == "commit before a change"
    )
    play.change(A, {D}, joint=True)
    play.copy(A, D)
    assert play.rule_against("advance_commit", A, Index(1)) == "commit needs a majority"
    assert (
        play.rule_against("change_members", A, X, frozenset({D}), False) == "one change at a time"
    )
    play.commit(A, B)
    play.change(A, {D})
    play.copy(A, B, C)
    assert play.rule_against("advance_commit", A, Index(2)) == "commit needs a majority"
    play.commit(A, D)


def test_a_truncation_brings_the_earlier_configuration_back(play):
    play.change(A, {D}, joint=True)
    play.take("abdicate", A)
    play.campaign(A, B)
    assert not play.run.take("become_leader", A)
    play.elect(B, C)
    play.take("client_request", B, X)
    play.copy(B, A)
    play.elect(A, B)


def test_a_lease_outlasts_an_election_and_delays_the_next_commit(play):
    play.take("client_request", A, X)
    play.commit(A, B)
    play.elect(B, C)
    play.take("client_request", B, X)
    play.copy(B, C)
    play.take("read_by_lease", A)
    assert play.rule_against("advance_commit", B, Index(2)) == "wait for old leases"
    play.take("expire_lease", A, Index(1))
    play.commit(B)
    assert play.rule_against("read_by_lease", A) == "read only within the lease"
    assert play.false_invariants() == []


def test_a_run_with_changes_can_be_undone_and_stored(play):
    mark, before = play.run.mark(), play.run.state
    play.change(A, {D}, joint=True)
    after = play.run.state
    assert before.diff(after)[-1].startswith(
        "configuration[1, 1]: Configuration(voters={n1, n2, n3}"
    )
    assert itf.decode_state(play.run.protocol, itf.encode_state(after)) == after
    play.run.back(mark)
    assert {play.run.state} == {before}
    play.run.back(0)
    assert play.run.state == play.run.protocol.initial_state()


def test_changing_members_refuse_another_quorum_system():
    scope, weights = Scope(node=2, term=1, index=1, value=1), {"node": weighted([2, 1])}
    assert DeployedRaft(scope, quorums=weights).scope == scope
    with pytest.raises(ScopeError, match="with members, DeployedRaft does not use a quorum system"):
        DeployedRaft(scope.replace(members=1), quorums=weights)


@pytest.mark.long
def test_both_explorers_count_the_same_states():
    spec = DeployedRaft(Scope(node=2, term=1, index=1, value=1, members=1, reads=1, leases=1))
    native, plain = (
        check(spec, engine=engine, symmetry=True, max_depth=7)
        for engine in ("native", "interpreter")
    )
    assert (native.verdict, native.distinct_states) == ("holds", plain.distinct_states)
