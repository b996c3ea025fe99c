"""The runs reach logging, a start without a state, a back-off and a learner."""

import logging

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.paxos.scenarios import learner_hears_a_quorum, refusals_in_a_row
from ionian.impl import multi_paxos, paxos, raft
from tests.conformance.mutants.source_edits import edit

pytestmark = [pytest.mark.inside, pytest.mark.slow]

TICKS = {"raft": raft.Raft, "paxos": paxos.Proposer, "multi_paxos": multi_paxos.Node}


def failure_with_logging(core, monkeypatch, log):
    tick, logger = TICKS[core].tick, logging.getLogger(f"test.{core}")
    monkeypatch.setitem(tick.__globals__, "logger", logger)
    monkeypatch.setattr(TICKS[core], "tick", lambda node: (log(logger), tick(node)))
    return Campaign(IMPLEMENTATIONS[core]).run_here(6).failure


@pytest.mark.parametrize("core", TICKS)
def test_a_debug_record_is_formatted(core, monkeypatch):
    before = logging.root.level, [*logging.root.handlers]
    failure = failure_with_logging(core, monkeypatch, lambda logger: logger.debug("%d", None))
    assert "logged=True" in failure.as_code()
    assert isinstance(failure.play.replay()[0], TypeError)
    assert not failure.global_state
    assert (logging.root.level, logging.root.handlers) == before


def test_a_learner_must_not_need_another_vote(monkeypatch):
    runs = IMPLEMENTATIONS["paxos"]
    assert runs.scenario(learner_hears_a_quorum, 3).failure is None
    edit(monkeypatch, paxos.Learner._handle, "quorum(voters | {message.sender})", "quorum(voters)")
    assert runs.scenario(learner_hears_a_quorum, 3).failure.check.name == "learns"


def test_a_guard_of_logging_has_both_outcomes(monkeypatch):
    seen = set()
    assert not failure_with_logging("paxos", monkeypatch, lambda log: seen.add(log.isEnabledFor(5)))
    assert seen == {True, False}


@pytest.mark.parametrize(
    ("core", "machine", "default"),
    [
        ("paxos", paxos.Acceptor, "AcceptorState()"),
        ("paxos", paxos.Proposer, "ProposerState()"),
        ("multi_paxos", multi_paxos.Node, "MemoryStorage()"),
    ],
)
def test_some_machines_start_without_a_state(core, machine, default, monkeypatch):
    edit(monkeypatch, machine.__init__, default, "1 / 0")
    assert isinstance(IMPLEMENTATIONS[core].run(6, 2).failure.error, ZeroDivisionError)


@pytest.mark.parametrize(
    ("factor", "doubles"),
    [
        ("2 ** min(self._refusals, 3)", True),
        ("2 ** self._refusals", True),
        ("1", False),
        ("2 ** min(self._refusals, 1)", False),
        ("(1 + self._refusals)", False),
    ],
)
def test_a_back_off_must_double(factor, doubles, monkeypatch):
    shift = "<< min(self._refusals, _MAX_DOUBLINGS)"
    edit(monkeypatch, paxos.Proposer._back_off, shift, f"* {factor}")
    outcome = Campaign(IMPLEMENTATIONS["paxos"]).tolerant_runs.scenario(refusals_in_a_row, 3)
    for waive in ([], ["backoff-doubles"]):
        campaign = Campaign(IMPLEMENTATIONS["paxos"], waive=waive)
        campaign.count(outcome, 0)
        assert campaign.verdict == ("conforms" if doubles or waive else "diverges")
