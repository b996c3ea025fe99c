"""Executes one run, and turns whatever it raises into its outcome."""

from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from typing import Any, NamedTuple

from ionian.conformance.oracles.describe import place_of
from ionian.conformance.oracles.promises import promises_of
from ionian.conformance.scenarios.arguments import arguments_in
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.consequences import continuations
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.option_values import values_in
from ionian.conformance.scenarios.outcome import Failure, Outcome
from ionian.conformance.scenarios.replay import Play
from ionian.errors import IonianError

type Scenario = Callable[[Any], None]
"""A scripted run. Its argument is a new cluster."""
SCRIPTED = "scripted runs"
"""Counted in `Outcome.covered`."""


class _Ended(NamedTuple):
    """A run that has ended. It has no cluster if the nodes could not start."""

    outcome: Outcome
    cluster: ScriptedCluster | None


def execute(
    start: Play, go: Scenario, covered: Counter[str], needs_scenario: type[Exception] | None = None
) -> Outcome:
    """Create a cluster and call `go`. Raises IonianError if the nodes cannot be checked.

    An error of the class `needs_scenario` is only reproduced by `go`, not by the cluster's calls.
    If the run breaks a promise, it also fails if one of its `continuations` does.
    """
    outcome, cluster = _attempt(start, go, covered, needs_scenario)
    if cluster is None or outcome.failure is not None:
        return outcome
    for continuation in continuations(cluster, is_scripted=SCRIPTED in covered):
        tolerant = replace(start, waived=promises_of(cluster.protocol))
        if failure := _attempt(tolerant, continuation, Counter(), None).outcome.failure:
            return replace(outcome, failure=failure)
    return outcome


@limits_restored()
def _attempt(
    start: Play, go: Scenario, covered: Counter[str], needs_scenario: type[Exception] | None
) -> _Ended:
    cluster = failure = None
    try:
        cluster = start.cluster()
        go(cluster)
    except IonianError:
        raise
    except Exception as error:  # any error of the implementation is a finding
        place = place_of(error)
        # If the checker itself misses an attribute, the implementation need not be wrong.
        if (
            isinstance(error, AttributeError)
            and error.obj is not None
            and place.startswith("conformance/")
        ):
            missing = f"{type(error.obj).__name__} has no attribute `{error.name}`"
            fix = "Restore it, or change that line"
            raise IonianError(f"{missing}, which {place} reads. {fix}") from error
        if cluster is None:
            return _Ended(Outcome(0, 0, Failure(error, replace(start, waived=()), 0)), None)
        is_scripted = needs_scenario and (isinstance(error, needs_scenario) or not cluster.moves)
        play = replace(cluster.play(), waived=tuple(sorted(cluster.promises.broken)))
        failure = Failure(error, play, len(cluster.moves), scenario=go if is_scripted else None)
    steps = cluster.checker.run.actions
    values = values_in(cluster.protocol, cluster.hosts[cluster.ids[0]].config)
    arguments = arguments_in(cluster.protocol, (host.config for host in cluster.hosts.values()))
    seen = Counter([*steps, *cluster.checker.covered(), *values, *arguments]) + covered
    broken = tuple(cluster.promises.broken.values())
    outcome = Outcome(cluster.checker.events, len(steps), failure, covered=seen, broken=broken)
    return _Ended(outcome, cluster)
