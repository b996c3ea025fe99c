"""Climbs from the cheapest check of a change to the dearest, until one fails."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from contextlib import ExitStack
from typing import NamedTuple, TypeAlias

from ionian.conformance.against.behaviour import Behaviour
from ionian.conformance.against.bench import Bench, RunName, Settled, Way
from ionian.conformance.against.crew import Crew
from ionian.conformance.against.proof import Proof, Prover, Status
from ionian.conformance.against.versions import Versions
from ionian.conformance.campaign import Campaign
from ionian.conformance.code_proofs import DEFAULT_NODES, PROVABLE
from ionian.model_check.shared.words.wording import abridged, counted, listed, number

PROOF_NODES = 3
"""From this size of the runs on, the proof is the default one, for any size."""
"""The proof has this many nodes, unless the runs have fewer. Its paths multiply with each node."""


class Rung(NamedTuple):
    """A step that has ended, so many seconds after the check began."""

    name: str
    result: str
    seconds: float


class Rungs:
    """The steps that have ended since this object was made. Each is reported at once."""

    def __init__(self, report: Callable[[Rung], None]) -> None:
        self._report, self._began = report, time.perf_counter()
        self.ended: list[Rung] = []

    @property
    def seconds(self) -> float:
        """The time since the check began."""
        return time.perf_counter() - self._began

    def end(self, name: str, result: str) -> None:
        """A step has ended."""
        self.ended.append(Rung(name, result, round(self.seconds, 3)))
        self._report(self.ended[-1])

    def end_trees(self, changed_files: list[str]) -> None:
        """The first step has ended."""
        changed = listed(abridged(changed_files, 1)) if changed_files else ""
        self.end("trees", f"changes in {changed}" if changed else "the same syntax trees")


Progress: TypeAlias = Callable[[Campaign | Proof], None]


class Ladder:
    """Fills a campaign, a comparison and a proof. The proof works beside the runs."""

    def __init__(
        self, versions: Versions, campaign: Campaign, rungs: Rungs, *, must_be_same: bool
    ) -> None:
        self._versions, self._campaign = versions, campaign
        self._must_be_same, self._rungs = must_be_same, rungs
        self._bench = Bench(versions)
        self._prover: Prover | None = None
        self.behaviour = Behaviour(versions.old_code)
        is_provable = campaign.subject.name in PROVABLE
        self.proof = Proof(Status.NOT_NEEDED if is_provable else Status.MISSING)
        self.ways = Counter[Way]()
        self.is_unjudged = False
        """Whether the code is the same as before, and no run was made or found in the cache."""

    @property
    def has_failed(self) -> bool:
        """Whether the verdict is red."""
        differs = self._must_be_same and self.behaviour.differing > 0
        return differs or self._campaign.failure is not None or self.proof.status is Status.REFUTED

    def climb(self, seeds: Iterable[int], progress: Progress, *, may_skip: bool) -> None:
        """Raises KeyboardInterrupt, and then keeps the results so far.

        With `may_skip`, no run is made for edits that leave the syntax trees the same.
        """
        self._progress, versions = progress, self._versions
        runs = []
        for seed in seeds:
            nodes = self._campaign.nodes_of(seed)
            runs += [RunName(seed, nodes, k) for k, _ in enumerate(versions.runs.plan(seed, nodes))]
        changed = versions.changed_files
        with ExitStack() as stack:
            stack.callback(self._bench.cache.trim)
            # Without any edit, the user asks about the revision itself.
            if may_skip and versions.edited_files and not changed and self._bench.runs_its_files:
                self._recall(runs)
                return
            crew = Crew(versions, self._bench)
            stack.callback(crew.stop)
            self._begin_proof(stack)
            due = self._replay(crew, runs)
            if not self.has_failed:
                self._make_afresh(crew, due)
            crew.stop()
            if self._prover is not None and not self.has_failed:
                self._see_proof(self._prover.wait(progress))

    # --- Runs

    def _recall(self, runs: Sequence[RunName]) -> None:
        found = [*map(self._bench.recall, runs)]
        self.is_unjudged = any(settled.outcome is None for settled in found)
        for settled in [] if self.is_unjudged else found:
            self._count(settled)

    def _replay(self, crew: Crew, runs: Sequence[RunName]) -> list[RunName]:
        """Returns the runs that are still due. Those that are known to reach the change lead."""
        due = self._count_all(map(self._bench.recall, runs))
        reaching = [settled.run for settled in due if settled.way is Way.REACHES_CHANGE]
        unknown = [settled.run for settled in due if settled.way is Way.UNKNOWN]
        left = [] if self.has_failed else self._count_all(crew.settle(reaching, afresh=False))
        kept, alike, other = (number(self.ways[way]) for way in (Way.KEPT, Way.REPLAYED, Way.FRESH))
        result = f"{kept} runs enter no change, {alike} replay alike, {other} do not"
        self._rungs.end(
            "replay", "no run in the cache fits" if len(unknown) == len(runs) else result
        )
        return sorted(settled.run for settled in left) + unknown

    def _make_afresh(self, crew: Crew, runs: Sequence[RunName]) -> None:
        before = self._campaign.runs
        self._count_all(crew.settle(runs, afresh=True))
        made = counted(self._campaign.runs - before, "fresh run")
        self._rungs.end(
            "runs", f"{made}; {'the last' if self._campaign.failure else 'none'} diverges"
        )

    def _count_all(self, results: Iterable[Settled]) -> list[Settled]:
        """Up to the first failure. Returns those without an outcome."""
        left = []
        for settled in results:
            if settled.outcome is None:
                left.append(settled)
                continue
            self._count(settled)
            if self._prover is not None:
                self._see_proof(self._prover.poll())
            if self.has_failed:
                break
        return left

    def _count(self, settled: Settled) -> None:
        assert settled.outcome is not None, "the run is settled"
        behaviour, extent = self.behaviour, self.behaviour.extent
        self._campaign.count(settled.outcome, settled.run.seed)
        self._campaign.seconds = self._rungs.seconds
        self.ways[settled.way] += 1
        behaviour.differing += settled.differing
        behaviour.obstacles += settled.obstacles
        behaviour.add_examples(settled.examples)
        extent.log = max(extent.log, settled.extent.log)
        extent.lag = max(extent.lag, settled.extent.lag)
        self._progress(self._campaign)

    # --- The proof

    def _begin_proof(self, stack: ExitStack) -> None:
        own = filter(self._versions.is_own, self._versions.changed_files)
        changes_the_core = any(not file.startswith("impl/host/") for file in own)
        if changes_the_core and self.proof.status is not Status.MISSING:
            nodes = self._campaign.nodes or PROOF_NODES
            nodes = nodes if nodes < PROOF_NODES else DEFAULT_NODES
            self.proof = Proof(Status.STOPPED, nodes)
            self._prover = Prover(self._campaign.subject.name, nodes)
            stack.callback(self._prover.stop)

    def _see_proof(self, proof: Proof) -> None:
        self.proof = proof
        if proof.status is not Status.STOPPED:
            self._prover = None
            self._rungs.end("proof", proof.status.value)
