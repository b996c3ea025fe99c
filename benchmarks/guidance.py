"""`python -m benchmarks.guidance`: do random runs find more if the spec guides them?

It compares three ways to make runs, in the same processor time. None uses the scripted scenarios or
situations.

- *single events*: plain randomness. Each run has 1,000 random ticks, deliveries, writes and crashes
  (`conformance/making/chaos.py`).
- *actions*: each run has 40 random actions, such as an election that reaches some nodes
  (`conformance/making/schedules.py`).
- *guided actions*: most runs repeat the shortest known way to a rare abstract state of the spec,
  and then take 20 random actions.

It prints two tables. The first counts abstract states, which leave out the names of nodes and the
size of terms, ballots and indices. The guide aims at these very states, so that table favours it.
In the second, each cell has the hunts that found a mistake, and the mean time of all hunts.
"""

from __future__ import annotations

import pkgutil
import sys
import time
from collections.abc import Hashable, Sequence
from random import Random
from statistics import mean

from benchmarks.page import PERFORMANCE, Row, conditions, publish, table
from conformance.campaign import IMPLEMENTATIONS
from conformance.judging.violation import RefinementViolation
from conformance.making.chaos import Chaos
from conformance.making.runs import Runs
from conformance.making.schedules import Guide, Schedule
from impl.raft import MessageError

WAYS = ("single events", "actions", "guided actions")
NODES, SECONDS, HUNTS = 3, 2.0, 4
MISTAKES = (
    ("raft", "a candidate counts a vote of an earlier term"),
    ("raft", "a follower does not check prev_log_term"),
    ("raft", "a follower commits entries that AppendEntries did not cover"),
    ("raft", "logs are compared by length before last term"),
    ("raft", "a finished write counts for entries that replaced it"),
    ("raft", "a leader answers a read if its followers were active lately"),
    ("paxos", "a proposer adopts the lowest vote"),
    ("paxos", "votes of an earlier ballot count"),
)
"""Planted mistakes that need a rare order of events."""
PAGE = """\
## Guided runs

`python -m benchmarks.guidance`. {machine}

A search has {seconds:g} s to find a planted mistake, with {nodes} nodes. {answer}
So few searches cannot show a small difference. `ionian refine impl` makes no guided runs.
"""


class _Unguided(Guide):
    def learn(self, _: Schedule, states: Sequence[Hashable]) -> None:
        """Count the states, and keep no schedule."""
        self.visits.update(states)


def _single_events(runs: Runs, random: Random, guide: Guide) -> bool:
    """Make a run, and count its states about as often as a run of actions does.

    Returns whether it fails.
    """
    cluster = runs.cluster(NODES, random.randrange(1_000_000), **runs.draw_settings(random))
    chaos = Chaos(cluster, random)
    try:
        for number in range(1_000):
            chaos.event()
            if number % 20 == 0:
                guide.visits[cluster.checker.abstract_state()] += 1
    except (RefinementViolation, MessageError):
        return True
    return False


def hunt(name: str, way: str, seconds: float, seed: int) -> tuple[int, bool, float]:
    """Make runs until one fails or the time is up.

    Returns the number of abstract states, whether a run failed, and the processor time.
    """
    runs, random, began, failed = IMPLEMENTATIONS[name], Random(seed), time.process_time(), False
    guide = (Guide if way == "guided actions" else _Unguided)(runs.cluster, NODES, random)
    while not failed and time.process_time() - began < seconds:
        failed = (
            _single_events(runs, random, guide)
            if way == "single events"
            else runs.guided(guide, NODES).failure is not None
        )
    return len(guide.visits), failed, time.process_time() - began


def measure(quick: bool) -> tuple[str, bool]:
    """The page, and whether a run of a correct implementation failed."""
    seconds, hunts = (0.02, 1) if quick else (SECONDS, HUNTS)
    correct = {name: [hunt(name, way, 2 * seconds, 0) for way in WAYS] for name in IMPLEMENTATIONS}
    states = [(name, *(f"{count:,}" for count, _, _ in found)) for name, found in correct.items()]
    results = {}
    for name, mistake in MISTAKES:
        with pkgutil.resolve_name("tests.conformance.mutants:named")(mistake, name).in_place():
            results[f"{name}: {mistake}"] = [
                [hunt(name, way, seconds, seed) for seed in range(hunts)] for way in WAYS
            ]
    results["all"] = [
        [one for cell in column for one in cell] for column in zip(*results.values(), strict=True)
    ]
    rows: list[Row] = [
        (
            mistake,
            *(
                f"{sum(one[1] for one in cell)} of {len(cell)}, "
                f"{mean(one[2] for one in cell):.1f} s"
                for cell in cells
            ),
        )
        for mistake, cells in results.items()
    ]
    plain, actions, guided = (sum(one[1] for one in cell) for cell in results["all"])
    print(
        table((f"abstract states in {2 * seconds:g} s", *WAYS), states),
        table(("mistake", *WAYS), rows),
        sep="\n\n",
        end="\n\n",
    )
    wins = (
        f"plain randomness succeeds in {plain}, larger random actions in {actions}, "
        f"and actions that the spec guides in {guided}"
    )
    page = PAGE.format(
        answer=f"Of {hunts * len(MISTAKES)} searches, {wins}.",
        nodes=NODES,
        seconds=seconds,
        machine=conditions(),
    )
    return page, any(failed for found in correct.values() for _, failed, _ in found)


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, measure))
