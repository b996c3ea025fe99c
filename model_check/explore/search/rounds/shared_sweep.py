"""A sweep whose large rounds are expanded by worker processes.

The exits of the first boxes of a round begin its *branches*. A worker searches some branches in an
empty heap, so its result depends only on its job. This process adds the results to its own heap in
the order of the jobs. It then sweeps the round as usual, but finds nearly every box expanded.

What a local state owes depends on all paths to it. If two heaps disagree on that, or a worker meets
an alarm or an error, this process searches the round alone. So no worker decides a verdict.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from contextlib import closing
from dataclasses import dataclass

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.processes import NoWorkers, Processes
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.round_certificate import Box
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.sweep import Expansion, Offer, Sweep, grouped
from ionian.model_check.explore.search.rounds.transfer import PackedSets, Unpacked, packed

STATES_TO_FORK, STATES_TO_SPAWN = 12_000, 100_000
"""After the effort for so many local states, the next round repays workers."""
_STATES_PER_BOX = 25
"""A box takes about as long as this many local states."""
BRANCHES_PER_JOB, _MAX_BOXES = 600, 50_000
"""The limits of a job. Its effort counts only once it has ended."""


@dataclass(frozen=True)
class _Branch:
    start: int
    offer: Offer


@dataclass(frozen=True)
class _Job:
    rank: int
    joined: Collection[str]
    offers: list[list[Offer]]
    """For each of some first boxes, some of its offers."""
    sets: PackedSets


@dataclass(frozen=True)
class _Found:
    expansions: dict[Box, Expansion]
    sets: PackedSets


class SharedSweep(Sweep):
    """A `Sweep` that may start some processes."""

    def __init__(
        self,
        processes: Processes,
        invariants: Invariants,
        joined: Collection[str],
        joined_at_last: Collection[str] = (),
    ) -> None:
        super().__init__(invariants.boxes, invariants, joined, joined_at_last)
        self._processes = processes

    def _expand_ahead(self, joined: Collection[str], look: Callable[[], None]) -> None:
        effort = self.graph.memory.locals.by_hash.count + _STATES_PER_BOX * self.count
        if not self._processes.are_repaid(effort, STATES_TO_FORK, STATES_TO_SPAWN):
            return
        branches = self._branches(joined, look)
        order, cuts = grouped([self._group_of(each.offer.exit) for each in branches])
        parts = self._processes.parts([branches[n] for n in order], cuts, BRANCHES_PER_JOB)
        jobs = [self._job(part, joined) for part in parts]
        if len(jobs) < 2:
            return
        try:
            with closing(self._processes.results(self.graph.program, _do, jobs, look)) as results:
                for found in results:
                    self._adopt(found)
                    if self.graph.memory.has_lowered_debts:
                        return
                    look()
        except (NoWorkers, Rejected, TooLarge):
            self.graph.memory.has_lowered_debts = True  # the round begins again

    def _branches(self, joined: Collection[str], look: Callable[[], None]) -> list[_Branch]:
        """Expand the first boxes. There are no branches if one raises an alarm."""
        branches: list[_Branch] = []
        for number, visit in enumerate(self._round.visits):
            look()
            if self._expand(visit, joined):
                return []
            branches += (_Branch(number, x) for x in self._round.expanded[visit.seed].offers)
        return branches

    def _job(self, branches: Sequence[_Branch], joined: Collection[str]) -> _Job:
        by_start: dict[int, list[Offer]] = {}
        for each in sorted(branches, key=lambda each: each.start):
            by_start.setdefault(each.start, []).append(each.offer)
        offers = [each.offer for each in branches]
        sets = packed(self.graph, (x.seed for x in offers), (x.exit for x in offers))
        return _Job(self.boxes.rank, joined, list(by_start.values()), sets)

    def _adopt(self, found: _Found) -> None:
        here = Unpacked(self.graph, found.sets)
        for seed, each in found.expansions.items():
            expansion = Expansion(here.box(each.box), _translated(each.offers, here))
            self._round.expanded.setdefault(here.box(seed), expansion)


def _translated(offers: list[Offer], here: Unpacked) -> list[Offer]:
    return [Offer(here.box(each.seed), here.exit(each.exit)) for each in offers]


def _do(program: Program, job: _Job) -> _Found:
    boxes = Boxes(Graph(program, explore))
    boxes.enter(job.rank)
    here, sweep = Unpacked(boxes.graph, job.sets), Sweep(boxes, Invariants(boxes), job.joined)

    def look() -> None:
        if sweep.count > _MAX_BOXES:
            raise TooLarge("a job has too many boxes")

    expansions = sweep.expansions_after([_translated(each, here) for each in job.offers], look)
    offers = [offer for each in expansions.values() for offer in each.offers]
    listed = [*expansions, *(x.box for x in expansions.values()), *(x.seed for x in offers)]
    # Even the target of an impossible exit must owe the same in all heaps.
    sets = packed(boxes.graph, listed, (x.exit for x in offers), all_states=True)
    return _Found(expansions, sets)
