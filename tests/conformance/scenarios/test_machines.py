"""Hypothesis looks for the shortest run of each implementation that diverges from its spec.

There is none, unless a bug is injected.
"""

import inspect
import re
from random import Random

import pytest
from hypothesis import HealthCheck, Phase, given, settings

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.paxos.scenarios import restart_changes_options
from ionian.conformance.raft.scripted_runs.contract import old_acknowledgement
from ionian.conformance.raft.scripted_runs.stale_state import clocks_begin_below_zero
from ionian.conformance.scenarios.contract import messages_are_limited
from ionian.conformance.scenarios.freedoms import limits_differ_between_nodes
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.random_runs.actions import Player
from ionian.conformance.scenarios.random_runs.generator import Focus, draw_action, weights_of
from ionian.impl.multi_paxos import Log
from ionian.impl.paxos import Prepare
from ionian.impl.paxos.acceptor import Acceptor, AcceptorState
from ionian.impl.raft.state import State
from ionian.report.implementations.conformance import text
from ionian.strategies import cluster_runs
from tests.conformance.mutants.injection import Replacement
from tests.conformance.paxos.paxos_comparison import compare_multi_paxos, compare_paxos
from tests.conformance.raft.refinement.full_comparison import all_differences

pytestmark = pytest.mark.inside

COMPARE = {"raft": all_differences, "paxos": compare_paxos, "multi_paxos": compare_multi_paxos}


def search(name, runs, steps=12):
    """The shortest failing run that is found, if there is one."""
    clusters = []

    @settings(
        max_examples=runs,
        deadline=None,
        database=None,
        phases=(Phase.generate, Phase.shrink),
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    @given(cluster_runs(protocol=name, max_actions=steps))
    def conforms(run):
        clusters[:] = [c := run.new_cluster(IMPLEMENTATIONS[name].cluster)]
        with limits_restored():
            run.play(c)
            assert not COMPARE[name](c)
            c.recover(World())

    try:
        conforms()
    except (RefinementViolation, Stuck) as error:
        # Hypothesis leaves out actions; their events can be made fewer still.
        play = clusters[0].play()
        return shorten(Failure(error, play, len(play.moves)), IMPLEMENTATIONS[name])
    return None


@pytest.mark.slow
@pytest.mark.refinement
@pytest.mark.parametrize("name", COMPARE)
def test_every_event_of_a_cluster_is_steps_of_the_spec_or_none(name, budget):
    failure = search(name, budget)
    if failure is not None:
        pytest.fail(text(failure), pytrace=False)


SCRIPTED_EVENTS = {"configure", "start_clock", "hold_early_batches", "propose_together"}
OF_LOGS = (limits_differ_between_nodes, messages_are_limited)
SCRIPTS = {
    "raft": (*OF_LOGS, clocks_begin_below_zero, old_acknowledgement),
    "paxos": (restart_changes_options,),
    "multi_paxos": OF_LOGS,
}
"""The table has no action for those events, so these runs cause them."""


@pytest.mark.parametrize("runs", IMPLEMENTATIONS.values(), ids=lambda runs: runs.name)
def test_the_table_of_actions_causes_each_event_of_a_cluster(runs):
    """An event is a method that notes itself. A check of liveness is many, and ends a run."""
    source = "".join(map(inspect.getsource, runs.cluster.__mro__[:-1]))
    events = {*re.findall(r'self\._(?:note|request|offer)\(\(?"(\w+)"', source)}
    events -= {"recover", "demand_election"}
    assert {"tick", "propose", "crash", "limit"} <= events
    if runs.name == "paxos":
        events -= {"propose_batch", "propose_together", "limit"}  # it has no log
    for random in map(Random, range(12)):
        start = runs.draw_start(random, 3, Focus("propose", 1, features=0.7))
        with runs.cluster.hurrying(), limits_restored():
            player = Player(runs.cluster(3, **start.settings), runs.actions)
            for kind in weights_of(runs.actions, runs.cluster, start):
                player.play(draw_action(random, kind, 3))
        events -= {move[0] for move in player.c.moves}
    if runs.name == "multi_paxos":  # only the runs with pending work ask for an idle Ready
        cluster = runs.cluster(3)
        runs.pending_work(cluster, Random(0)).play()
        events -= {"begin_idle"} & {move[0] for move in cluster.moves}
    for name in runs.cluster.extra_weights:  # `extras/calls.py` draws these
        cluster = runs.cluster(3)
        cluster.stabilize()
        cluster.call([(name, 1)])
        events -= {name} & {move[0] for move in cluster.moves}
    for scenario in SCRIPTS[runs.name]:
        nodes = next(size for size, listed in runs.scenarios.items() if scenario in listed)
        cluster = runs.cluster_for(scenario, nodes)
        scenario(cluster)
        events -= SCRIPTED_EVENTS & {move[0] for move in cluster.moves}
    assert events == set()


@pytest.mark.long
def test_a_machine_demands_service_at_each_member():
    bug = Replacement("a follower drops a read", "reads.handle_read_reply", lambda *_: None)
    with bug.in_place():
        failure = search("raft", 3, steps=3)
    assert failure is not None
    assert type(failure.error) is Stuck


def _promises_nothing(self, m):
    """The bug: a promise is told, and not kept."""
    state = self.state
    step(self, m)
    if isinstance(m, Prepare):
        self.state = AcceptorState(state.max_bal, state.max_vote)


step = Acceptor.step


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "owner", "attribute", "bug", "longest"),
    [
        ("raft", State, "send_after_write", State.send, 8),
        ("paxos", Acceptor, "step", _promises_nothing, 8),
        ("multi_paxos", Log, "votes_from", lambda self, *slots: [], 30),
    ],
)
def test_a_mutant_is_found_and_its_run_is_short(name, owner, attribute, bug, longest, monkeypatch):
    monkeypatch.setattr(owner, attribute, bug)
    failure = search(name, 300)
    assert failure is not None
    assert isinstance(failure.error, RefinementViolation)
    assert len(failure.play.moves) <= longest
