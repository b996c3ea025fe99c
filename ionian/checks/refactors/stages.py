"""Runs the checks of a change in order of cost, and stops at the first failure."""

import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack, closing
from typing import NamedTuple

from ionian.checks.code_proofs import DEFAULT_NODES, PROVABLE
from ionian.checks.refactors.old_proof import OldProof, OldStatus
from ionian.checks.refactors.proof import Proof, Prover, Status
from ionian.checks.refactors.recovery import Extent, Recovery
from ionian.checks.refactors.runner import Runner, RunResult, SeedResult
from ionian.conformance.campaign import Campaign
from ionian.conformance.refactor_check.differential.behaviour import Behaviour
from ionian.conformance.refactor_check.versions import Versions
from ionian.model_check.prove_code.proving.obligations import SIZES
from ionian.model_check.shared.words.wording import abridged, counted, listed
from ionian.platforms.progress import doing

PROOF_NODES = 3
"""From this size of the runs on, the proof is the default one, for any size."""


class Stage(NamedTuple):
    """A stage that has ended, this many seconds after the check began."""

    name: str
    result: str
    seconds: float


class StageLog:
    """The stages that have ended since this object was made. Each is reported at once."""

    def __init__(self, report: Callable[[Stage], None]) -> None:
        self._report, self._began = report, time.perf_counter()
        self.ended: list[Stage] = []

    @property
    def seconds(self) -> float:
        """The time since the check began."""
        return time.perf_counter() - self._began

    def end(self, name: str, result: str) -> None:
        """A stage has ended."""
        self.ended.append(Stage(name, result, round(self.seconds, 3)))
        self._report(self.ended[-1])

    def end_trees(self, changed_files: list[str]) -> None:
        """The first stage has ended."""
        changed = listed(abridged(changed_files, 1)) if changed_files else ""
        self.end("trees", f"changes in {changed}" if changed else "the same syntax trees")


type Progress = Callable[[Campaign | Proof], None]


class Pipeline:
    """Collects the results of the runs, the comparison and the proof, which runs in parallel."""

    def __init__(
        self,
        versions: Versions,
        campaign: Campaign,
        stages: StageLog,
        recovery: Recovery,
        *,
        must_be_same: bool,
    ) -> None:
        self._versions, self._campaign = versions, campaign
        self._must_be_same, self._stages = must_be_same, stages
        self._recovery = recovery
        self._runner = Runner(versions, stops_at_difference=must_be_same)
        self._prover: Prover | None = None
        self.behaviour = Behaviour(versions.old_code)
        is_provable = campaign.system.name in PROVABLE
        self.proof = Proof(Status.NOT_NEEDED if is_provable else Status.MISSING)
        self.old_proof = OldStatus.NOT_ASKED
        self._old_prover: OldProof | None = None
        self.is_skipped = False
        """Whether the code is the same as before, and no run was executed."""

    @property
    def has_failed(self) -> bool:
        """Whether a run, the comparison or the proof has failed."""
        return self._has_failing_run or self.proof.status is Status.REFUTED

    @property
    def _has_failing_run(self) -> bool:
        differs = self._must_be_same and self.behaviour.differing > 0
        return differs or self._campaign.has_ended_early

    def run(self, seeds: Iterable[int], progress: Progress, *, may_skip: bool) -> None:
        """Run all stages. After a KeyboardInterrupt, the results so far remain.

        With `may_skip`, no run is executed for edits that leave the syntax trees the same.
        """
        self._progress, versions = progress, self._versions
        campaign = self._campaign
        sizes = {seed: campaign.nodes_of(seed) for seed in seeds}
        # Without any edit, the user asks about the revision itself.
        is_cosmetic = versions.edited_files and not versions.changed_files
        if may_skip and is_cosmetic and versions.runs_the_old_code() and not self._needs_the_proof:
            self.is_skipped = True
            return
        with ExitStack() as stack:
            self._stack = stack
            campaign.prepare()  # before the prover forks, which needs the same modules
            self._begin_proof(stack)
            versions.old_code.prepare()
            for part in campaign.parts([*sizes]):
                if not self._has_failing_run:
                    self._runner.watch(part.runs)
                    self._count_seeds({seed: sizes[seed] for seed in part.seeds})
            self._end_runs()
            if not self._has_failing_run and not campaign.stopped:
                self._compare_recovery(sizes)
            if self._prover is not None and not self.has_failed and not campaign.stopped:
                self._see_proof(self._prover.wait(progress))
            if self._old_prover is not None and not self.has_failed and not campaign.stopped:
                with doing(f"this code is not proved; proving {versions.revision}"):
                    self.old_proof = self._old_prover.wait()
                if self.old_proof is OldStatus.NOT_PROVED and versions.old_proof_reads_new_files():
                    self.old_proof = OldStatus.UNKNOWN
        if campaign.failure is not None:
            campaign.failure = campaign.run_here(campaign.seed, campaign.failure).failure

    # --- Runs

    def _count_seeds(self, sizes: dict[int, int]) -> None:
        """Run each seed with its number of nodes, up to a failing run.

        A refuted proof does not end the runs, or the verdict would depend on which is faster.
        """
        runner, campaign = self._runner, self._campaign

        def work(seed: int) -> SeedResult:
            return runner.results_of_seed(seed, sizes[seed], runner.result_of)

        with closing(campaign.in_workers(work, [*sizes])) as results:
            for seed, found in zip(sizes, results, strict=False):  # a worker may keep dying
                for probes, seen in zip(runner.probes, found.hits, strict=True):
                    probes.learn(seen)
                for result in found.runs:
                    self._count(result, seed)
                if self._has_failing_run:
                    break
                if self._prover is not None:
                    self._see_proof(self._prover.poll())

    def _end_runs(self) -> None:
        campaign, stages = self._campaign, self._stages
        # Programs may look this stage up in the JSON.
        stages.ended.append(
            Stage("replay", "no cached run can be reused", round(stages.seconds, 3))
        )
        made = counted(campaign.runs, "run")
        found = f"{'the last' if campaign.failure else 'none'} diverges"
        if campaign.broken and campaign.failure is None:
            found = f"all match the spec, but break {counted(len(campaign.broken), 'promise')}"
        self._stages.end("runs", f"{made}; {found}")

    def _count(self, result: RunResult, seed: int) -> None:
        assert result.outcome is not None, "the run has a result"
        behaviour, extent = self.behaviour, self.behaviour.extent
        self._campaign.count(result.outcome, seed)
        self._campaign.seconds = self._stages.seconds
        behaviour.differing += result.differing
        behaviour.obstacles += result.obstacles
        behaviour.add_examples(result.examples)
        behaviour.add_fields(result.differing_fields.values())
        extent.log = max(extent.log, result.extent.log)
        extent.lag = max(extent.lag, result.extent.lag)
        self._progress(self._campaign)

    # --- Recovery

    def _compare_recovery(self, seeds: Iterable[int]) -> None:
        recovery = self._recovery
        versions = self._versions
        behaviour = self.behaviour
        if recovery.extent is Extent.NO_LOG:
            return
        has_edits = any(file.startswith("impl/") for file in versions.changed_files)
        # The runs set each option, so they miss a changed default.
        may_differ = behaviour.differing or behaviour.obstacles or versions.changed_defaults
        if not has_edits and versions.runs_the_old_code():
            recovery.extent = Extent.SAME_CODE
        elif self._campaign.quick and not may_differ:
            recovery.extent = Extent.SAME_OUTPUTS
        else:
            recovery.compare_drawn_loads(seeds)
            if recovery.extent is Extent.COMPARED:
                self._stages.end("loads", recovery.finding)

    # --- The proof

    @property
    def _needs_the_proof(self) -> bool:
        if self.proof.status is Status.MISSING:
            return False
        versions = self._versions
        core = versions.old.files_of_the_core | versions.new.files_of_the_core
        return (
            not core.isdisjoint(versions.changed_files)
            or versions.changes_the_proof
            or versions.imports_other_code(versions.new.files_of_the_core)
            or versions.changes_types(core)
        )

    def _begin_proof(self, stack: ExitStack) -> None:
        if self._campaign.quick and self.proof.status is not Status.MISSING:
            self.proof = Proof(Status.SKIPPED)
        elif self._needs_the_proof:
            system, nodes = self._campaign.system, self._campaign.nodes or DEFAULT_NODES
            # A variant may be meant for fixed members, which the proof for any size never has.
            if nodes not in (SIZES if system.variant else range(PROOF_NODES)):
                nodes = DEFAULT_NODES
            self.proof = Proof(Status.STOPPED, nodes)
            self._prover = Prover(system.name, nodes, system.variant)
            stack.callback(self._prover.stop)

    def _see_proof(self, proof: Proof) -> None:
        self.proof = proof
        if proof.status is not Status.STOPPED:
            self._prover = None
            self._stages.end("proof", proof.status.value)
        if proof.status in (Status.NOT_APPLICABLE, Status.OPEN):
            system, revision = self._campaign.system, self._versions.revision
            nodes = DEFAULT_NODES if proof.any_size else proof.nodes
            self.old_proof = OldStatus.UNKNOWN
            self._old_prover = OldProof(revision, system.name, nodes, system.variant, self._stack)
