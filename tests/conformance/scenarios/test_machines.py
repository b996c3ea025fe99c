"""Hypothesis looks for the shortest run of each implementation that diverges from its spec.

There is none, unless a mistake is planted.
"""

from __future__ import annotations

import inspect
import re
from random import Random

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.judges.ending import Stuck
from ionian.conformance.judges.violation import RefinementViolation
from ionian.impl.multi_paxos import Log
from ionian.impl.paxos.acceptor import Acceptor, AcceptorState
from ionian.impl.raft.state import State
from ionian.report.conformance import text
from tests.conformance.planted.planting import Replacement
from tests.conformance.scenarios.cluster_machines import MACHINES, search


@pytest.mark.slow
@pytest.mark.refinement
@pytest.mark.parametrize("name", MACHINES)
def test_every_event_of_a_cluster_is_steps_of_the_spec_or_none(name, budget):
    failure = search(MACHINES[name], budget)
    if failure is not None:
        pytest.fail(text(failure), pytrace=False)


@pytest.mark.parametrize("machine", MACHINES.values())
def test_a_machine_has_a_rule_for_each_event_of_the_random_runs(machine):
    """An event is a method that notes itself. `recover` stands for many, and ends a run."""
    source = "".join(map(inspect.getsource, machine.make.__mro__[:-1]))
    events = {*re.findall(r'self\._(?:note|request|offer)\(\(?"(\w+)"', source)} - {"recover"}
    if machine.make.protocol == "paxos":
        events.remove("propose_batch")  # it has no log
    assert {"tick", "propose", "crash", "limit"} <= events
    assert [name for name in events if not hasattr(machine, name)] == []


@pytest.mark.parametrize("name", MACHINES)
def test_a_machine_has_each_setting_of_the_random_runs(name):
    runs, machine, random = IMPLEMENTATIONS[name], MACHINES[name], Random(0)
    drawn = {*runs.draw_settings(random)}
    if runs.draw_features is not None:
        drawn = drawn.union(*(runs.draw_features(random, 3) for _ in range(100)))
    assert drawn.difference(machine.choices, *machine.features) == set()


@pytest.mark.long
def test_a_machine_demands_service_at_each_member():
    mistake = Replacement("a follower drops a read", "reads.handle_read_reply", lambda *_: None)
    with mistake.in_place():
        failure = search(MACHINES["raft"], 3, steps=3)
    assert failure is not None
    assert type(failure.error) is Stuck


def _promises_nothing(self, m):
    """The mistake: a promise is told, and not kept."""
    state = self.state
    phase_1b(self, m)
    self.state = AcceptorState(state.max_bal, state.max_vote)


phase_1b = Acceptor._phase_1b


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "owner", "attribute", "mistake", "longest"),
    [
        ("raft", State, "send_after_write", State.send, 8),
        ("paxos", Acceptor, "_phase_1b", _promises_nothing, 8),
        ("multi_paxos", Log, "votes_from", lambda self, slot: [], 30),
    ],
)
def test_a_planted_mistake_is_found_and_its_run_is_short(
    name, owner, attribute, mistake, longest, monkeypatch
):
    monkeypatch.setattr(owner, attribute, mistake)
    failure = search(MACHINES[name], 300)
    assert failure is not None
    assert isinstance(failure.error, RefinementViolation)
    assert len(failure.play.moves) <= longest
