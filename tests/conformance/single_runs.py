"""One random run of a chosen kind, for a test that does not need all the runs of a seed."""

from collections import Counter
from random import Random

from ionian.conformance.scenarios.execution import execute
from ionian.conformance.scenarios.families import UNDECIDED
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.conformance.scenarios.replay import Play


def random_events(runs, seed, nodes, count=2_000):
    """A run of single events, after which the cluster must recover."""
    random = Random(f"chaos {seed}")
    caller = runs._caller(Random(f"callers of chaos {seed}"))
    start = Play(runs.cluster, nodes, seed, runs._settings(random, nodes) | caller)
    covered = Counter()

    def play(cluster):
        events = RandomEvents(cluster, random, runs.situations)
        events.happened = covered
        events.lower_limits()
        events.events(count)
        covered[UNDECIDED] += not cluster.recover()

    return execute(start, play, covered)


def focused(runs, kind, number, seed, nodes, *, position=0):
    """A generated run that favours one kind of action. Some kinds have several focuses."""
    focus = [each for each in runs.focuses(max(nodes, 3)) if each.kind == kind][position]
    if nodes < runs.actions[kind].fewest_nodes:
        focus = focus._replace(kind="elect")
    return runs.generated(runs.draw(Random(f"{kind} {number} of {seed}"), focus, nodes))


def with_situation(runs, number, seed, nodes):
    """A short run with one of the core's situations."""
    return focused(runs, runs.situations[number].__name__, number, seed, nodes)
