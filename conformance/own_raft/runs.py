"""How a user's Raft is run."""

from collections import Counter
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from dataclasses import replace
from random import Random
from typing import Any

from ionian.conformance.own_raft.applied import APPLIED
from ionian.conformance.own_raft.cleanup import one_run_at_a_time
from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.own_raft.situations import SITUATIONS
from ionian.conformance.own_raft.steps import AmbiguousOrder
from ionian.conformance.own_raft.values import described
from ionian.conformance.scenarios.cluster import hurried
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Runs
from ionian.errors import IonianError
from ionian.spec.raft_family.any_raft import AnyRaft

_AMBIGUOUS = "runs with an ambiguous order"
_LONGEST_TIMEOUT = 150
"""With longer election timeouts, in ticks, a correct cluster would seem stuck."""
_MAX_TICKS = 10_000


class _OwnRuns(Runs):
    def surroundings(self) -> AbstractContextManager[None]:
        return one_run_at_a_time()

    def make(self, planned: Callable[[], Outcome]) -> Outcome:
        """Skip a run with an ambiguous order. If a bug is the cause, a later run shows it."""
        outcome = super().make(planned)
        if outcome.failure is not None and isinstance(outcome.failure.error, AmbiguousOrder):
            return replace(outcome, failure=None, covered=Counter([_AMBIGUOUS]))
        return outcome

    def refuse_unjudged(self, covered: Counter[str]) -> None:
        if covered[_AMBIGUOUS]:
            raise IonianError(
                f"{self.make_node} handles several messages in one event, and Ionian cannot tell "
                "their order; handle each in `receive`, or send each reply before the next begins"
            )


def runs_of(make_node: str, liveness: bool = False) -> Runs:
    """The runs of the Raft whose nodes a function makes.

    With `liveness`, it gets the liveness oracle that Ionian's own Raft gets. IonianError if there
    is no such function, or if its nodes lack something.
    """
    with one_run_at_a_time():
        _try_a_node(make_node)
        _refuse_slow_timers(make_node)

    def draw_settings(random: Random) -> dict[str, Any]:
        if liveness:
            return {"make_node": make_node, "liveness": True}
        return {"make_node": make_node, **({} if random.random() < 0.5 else {"crashes": False})}

    return _OwnRuns(
        OwnRaftCluster,
        AnyRaft,
        draw_settings,
        {},
        {},
        situations=SITUATIONS,
        outage_runs=4 if liveness else 0,
        make_node=make_node,
        optional_checks={APPLIED: "applied commands (list them in the node's `applied`)"},
        proof="any-raft",
    )


def _try_a_node(make_node: str) -> None:
    try:
        OwnRaftCluster(1, make_node=make_node)
    except IonianError, SyntaxError:
        raise
    except Exception as error:
        place, _, what = described(error).partition(": ")
        if place.startswith("conformance/"):
            place = f"{make_node} is called with (name, nodes, disk)"
            what += "; name an adapter, such as `--skeleton` writes"
        raise IonianError(f"{place}: {what}") from None


def _refuse_slow_timers(make_node: str) -> None:
    ticks = 0
    with suppress(Exception), hurried():  # the runs report all else
        cluster = OwnRaftCluster(3, make_node=make_node)
        cluster.tick_until(1, lambda: cluster.sent, _MAX_TICKS)
        ticks = cluster.calls if cluster.sent else 0
    if ticks > _LONGEST_TIMEOUT:
        found = f"{make_node} waits {ticks} ticks before it starts an election"
        raise IonianError(f"{found}; make a tick longer, so that this takes at most about 20")


def output_of(play: Play) -> list[str]:
    """What the nodes of a user's Raft print and log in a run; nothing for any other run."""
    if play.make is not OwnRaftCluster or not play.moves:
        return []
    with one_run_at_a_time():
        cluster = OwnRaftCluster(play.nodes, play.seed, waive=play.waived, **play.settings)
        with suppress(Exception):  # the expected failure
            cluster.call(play.moves)
        return list(cluster.transcript)
