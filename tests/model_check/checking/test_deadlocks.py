"""`deadlock=True` is never dropped, and without it a smaller scope may still show a deadlock."""

import math

import pytest

from ionian import Map, Scope, action, assert_holds, check, require
from ionian.model_check.checking import deadlocks, default_reductions
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.running.trace import first_invalid_step
from ionian.spec.raft import Node, Raft, RequestVote, Role, Term

pytestmark = pytest.mark.slow

LARGE = Scope(node=3, term=2, index=1, value=1)
"""The smallest scope for which Raft needs its reductions."""
TINY = Scope(node=2, term=1, index=1, value=1)


class Retires(Raft, variant=True):
    """A follower may stop for good once it has an entry."""

    is_retired: Map[Node, bool]

    def init(self) -> None:
        super().init()
        self.is_retired = {n: False for n in Node}

    @action
    def retire(self, n: Node) -> None:
        require(self.log[n].last > 0 and self.role[n] == Role.FOLLOWER and not self.is_retired[n])
        self.is_retired[n] = True

    @action
    def timeout(self, n: Node) -> None:
        require(not self.is_retired[n])
        super().timeout(n)

    @action
    def restart(self, n: Node) -> None:
        require(not self.is_retired[n])
        super().restart(n)

    def observe_term(self, n: Node, t: Term) -> None:
        require(not self.is_retired[n])
        super().observe_term(n, t)


class Idles(Retires, variant=True):
    """Deadlocks only with one term, or with two nodes."""

    @action
    def idle(self, n: Node, t: Term) -> None:
        require(t > 1 and len(Node) > 2 and self.is_retired[n])


class Halts(Raft, variant=True):
    """Nodes only vote, and stop for good in term 2."""

    dropped_actions = ("restart", "handle_vote_reply")

    @action
    def timeout(self, n: Node) -> None:
        require(self.current_term[n] < 2)
        super().timeout(n)

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        require(self.current_term[n] < 2)
        super().handle_request_vote(n, m)


@pytest.fixture(autouse=True)
def _no_plain_search(monkeypatch):
    monkeypatch.setattr(default_reductions, "TRIAL_SECONDS", 1e-9)
    monkeypatch.setattr(default_reductions, "MAX_STATES", 0)


def checked(protocol, **options):
    return check(protocol, rule_evidence=False, needs_witnesses=False, **options)


@pytest.mark.parametrize(("spec", "nodes"), [(Retires, 3), (Halts, 4)])
def test_a_deadlock_of_a_smaller_scope_is_shown_in_the_requested_one(spec, nodes, monkeypatch):
    protocol = spec(LARGE.replace(node=nodes))
    assert checked(protocol, deadlock=False)
    monkeypatch.setattr(default_reductions, "MAX_STATES", math.inf)  # no plain search follows
    result = checked(protocol)
    assert (result.property, result.eager, result.certified) == ("deadlock", True, False)
    assert result.trace.origin.scope == protocol.scope
    assert first_invalid_step(protocol, result.trace) == ""
    assert is_deadlock(protocol, result.trace.states[-1])
    assert "a shorter run may exist" in str(result)


def test_a_deadlock_that_does_not_replay_is_not_reported():
    assert checked(Idles(LARGE.replace(term=1))).property == "deadlock"
    result = checked(Idles(LARGE))
    assert result
    assert any("deadlocks" in caveat.names for caveat in result.caveats)


def test_an_explicit_request_finds_what_the_smaller_scopes_miss(monkeypatch):
    monkeypatch.setattr(deadlocks, "MAX_SECONDS", 1e-9)
    protocol = Halts(LARGE.replace(node=4))
    assert checked(protocol)
    with pytest.raises(AssertionError, match=r"\A.*: violated, deadlock\n"):
        assert_holds(protocol, deadlock=True, rule_evidence=False)


@pytest.mark.parametrize(
    "options",
    [{"eager": True}, {"boxes": True, "symmetry": True}, {"properties": ("election_safety",)}],
    ids=str,
)
def test_no_other_argument_drops_an_explicit_request(options):
    assert checked(Retires(TINY), **options)
    assert checked(Retires(TINY), deadlock=True, **options).property == "deadlock"
    result = checked(Raft(TINY), deadlock=True, **options)
    assert result
    assert {"election_safety", "deadlock"} <= set(result.properties)
    assert not any("deadlocks" in caveat.names for caveat in result.caveats)


def test_a_search_that_was_saved_without_deadlocks_resumes_with_them(tmp_path):
    assert checked(Retires(TINY), eager=True, save=Save(tmp_path))
    result = checked(Retires(TINY), eager=True, save=Save(tmp_path, resume=True), deadlock=True)
    assert result.property == "deadlock"


def test_an_unfinished_search_for_deadlocks_does_not_pass():
    def stop(now):
        if now.distinct_states > 20_000:
            raise KeyboardInterrupt

    result = checked(Raft(LARGE), symmetry=True, boxes=True, deadlock=True, progress=stop)
    assert (result.verdict, result.properties) == ("inconclusive", ("deadlock",))
