"""Checks the working tree against a revision, and gives one verdict."""

import ast
from collections.abc import Callable, Iterable, Iterator
from dataclasses import asdict, replace

from ionian.checks.refactors.old_proof import OldStatus
from ionian.checks.refactors.proof import Proof, Status
from ionian.checks.refactors.recovery import Recovery
from ionian.checks.refactors.stages import Pipeline, Stage, StageLog
from ionian.conformance.campaign import PROOF_NOT_RUN, UNSEEN_BY_MONITOR, Campaign
from ionian.conformance.refactor_check.coverage.reach import Gap, Reach, reach_of
from ionian.conformance.refactor_check.differential.behaviour import SHRINK_SPEEDUP
from ionian.conformance.refactor_check.differential.changed_lines import ChangedLines, changed_lines
from ionian.conformance.refactor_check.source_diff.revision import (
    Revision,
    read_revision,
    read_working_tree,
)
from ionian.conformance.refactor_check.versions import Versions, root
from ionian.conformance.scenarios.log_driver import LogDriver
from ionian.conformance.scenarios.runs import Runs
from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import Caveat, naming, not_covered, obstacle
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.progress import doing, verdict_is_known
from ionian.spec.language import IonianError

LEFT_OUT_OF_PROOF = "the proof leaves out"
ASSUMED_BY_PROOF = "the proof assumes"
OTHER_FILES = "not covered: changes in"


def revision_of(system: Runs, name: str) -> Revision:
    """A revision that has this implementation. Raises IonianError."""
    if system.make_node:
        raise IonianError(f"--against checks only the code in impl/, not {system.make_node}")
    revision = read_revision(root(), name)
    if f"{system.place}/__init__.py" not in revision.files:
        problem = f"{revision} has no {system.place} in {root()}"
        raise IonianError(f"--against: {problem}; name a commit that has it")
    return revision


class Refactor(BaseResult):
    """The check of one change. It is true only if the change conforms.

    Raises IonianError if there is nothing to compare with.

    Args:
        campaign: The runs, before the first one.
        revision: The old code, as git names it.
        must_be_same: Whether a difference in behaviour is a failure.
        must_keep_proof: Whether it is a failure if the old code was proved and the new is not.
        accepts_slower: Whether a clearly worse recovery is only a note.
        on_stage: Called as each stage of the check ends.
    """

    def __init__(
        self,
        campaign: Campaign,
        revision: str,
        *,
        must_be_same: bool = False,
        must_keep_proof: bool = False,
        accepts_slower: bool = False,
        on_stage: Callable[[Stage], None] = lambda _: None,
    ) -> None:
        self._stages = StageLog(on_stage)
        self.campaign, self.must_be_same = campaign, must_be_same
        self.must_keep_proof = must_keep_proof
        if campaign.quick and must_keep_proof:
            raise IonianError("--quick runs no proof, which --keep-proof needs; give only one")
        self._root = root()
        self.revision = revision_of(campaign.system, revision)
        files = read_working_tree(self._root)
        self._versions = Versions(
            campaign.tolerant_runs, self.revision, files, self._stages.end_trees
        )
        self.recovery = Recovery(campaign, self.revision, is_accepted=accepts_slower)
        self.pipeline = Pipeline(
            self._versions, campaign, self._stages, self.recovery, must_be_same=must_be_same
        )
        self.changes, self.behaviour = self._versions.changes, self.pipeline.behaviour
        self.changed_defaults = self._versions.changed_defaults
        self.reach = Reach(0, 0, 0, [])
        self.changed_lines: ChangedLines | None = None
        """Those that ran where the versions first differ, in the run that is shown."""
        self.seconds = 0.0

    # --- Checking

    def go(
        self,
        seeds: Iterable[int],
        progress: Callable[[Campaign | Proof], None],
        *,
        may_skip: bool,
    ) -> None:
        """Run all stages. Ctrl-C ends them, with the results so far.

        Only `may_skip` allows the verdict `unchanged`, for which nothing runs.
        """
        try:
            self.pipeline.run(seeds, progress, may_skip=may_skip)
            self._shorten()
            self._find_changed_lines()
        except KeyboardInterrupt:
            self.campaign.stopped = "interrupted"
            self.campaign.note_broken_promise()
        if not self.pipeline.has_failed:
            old = self._versions.old_probes if self.is_same else None
            self.reach = reach_of(self.changes, self._versions.new_probes, old, self._proved_lines)
        self.seconds = self._stages.seconds

    def _shorten(self) -> None:
        """A run that diverges says more than one that differs, so only one is shrunk."""
        runs = self.campaign.system
        self.campaign.repeat_broken_promise()
        self.campaign.shorten_failure(SHRINK_SPEEDUP)
        if self.behaviour.examples and self.campaign.failure is None:
            if self.pipeline.has_failed:
                verdict_is_known(self.verdict, f"{runs.place} against {self.revision}")
            with doing("the old code behaves differently; looking for a shorter run"):
                self.behaviour.shorten_example(runs)

    def _find_changed_lines(self) -> None:
        shown = self.campaign.failure or next(iter(self.behaviour.examples), None)
        if shown is not None and not issubclass(shown.play.make, LogDriver):
            play = replace(shown.play, make=self.campaign.system.cluster)
            self.changed_lines = changed_lines(self.behaviour, self.changes, play)

    def _proved_lines(self, file: str) -> list[int]:
        return self.proof.lines_in(self._root / file)

    # --- Results

    @property
    def proof(self) -> Proof:
        """The proof so far."""
        return self.pipeline.proof

    @property
    def has_lost_proof(self) -> bool:
        """Whether the old code was proved, and the new code is not."""
        return self.pipeline.old_proof is OldStatus.PROVED

    @property
    def changed_files(self) -> list[str]:
        """The files of this implementation that differ in more than comments and layout."""
        edited = self._versions.edited_files
        old, new = (
            {file: ast.dump(tree) for file, tree in version.trees.items() if file in edited}
            for version in (self._versions.old, self._versions.new)
        )
        return [file for file in edited if old.get(file) != new.get(file)]

    @property
    def other_files(self) -> list[str]:
        """The other changed files of `impl`, and those of the checker and the specs."""
        return [file for file in self._versions.edited_files if not self._versions.is_own(file)]

    @property
    def is_same(self) -> bool:
        """Whether all runs were compared to their end, and no output differs."""
        return not self.behaviour.differing and not self.behaviour.obstacles

    @property
    def nothing(self) -> str:
        """What has not reached a gap, as the subject of a sentence."""
        return "no run of the short test" if self.campaign.quick else "no run or proof"

    @property
    def counted_gaps(self) -> list[Gap]:
        """The changes that should have been reached, and were not."""
        return [gap for gap in self.reach.gaps if not gap.exemption]

    @property
    def verdict(self) -> str:
        """`diverges`, `refuted`, `differs`, `inconclusive`, `unchanged` or `conforms`."""
        if self.pipeline.is_skipped:
            return "unchanged"
        if self.campaign.has_ended_early:
            return "diverges"
        if self.must_be_same and self.behaviour.differing:
            return "differs"
        if self.proof.status is Status.REFUTED:
            return "refuted"
        if self.must_be_same and self.changed_defaults:
            return "differs"
        if self.campaign.broken:
            return "diverges"
        if self.must_keep_proof and self.has_lost_proof:
            return "differs"
        return "inconclusive" if self.objection else "conforms"

    @property
    def objection(self) -> str:
        """Why a check without a failure does not pass; empty if it does."""
        found = obstacle(self.caveats)
        return "" if found is None else found.statement

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the runs, the proof and the comparison could not show."""
        if self.pipeline.is_skipped:
            return tuple(not_covered("skipped", f"whether {self.revision} itself conforms"))
        of_runs = self.campaign.caveats
        obstacles = [caveat for caveat in of_runs if caveat.effect == "not_green"]
        # The lines on the monitor and on the spec's proof say nothing about a change.
        needless = [UNSEEN_BY_MONITOR, PROOF_NOT_RUN]
        if self.proof.status in (Status.NOT_APPLICABLE, Status.OPEN, Status.REFUTED):
            needless.append(self.campaign.invariant_fails)  # the proof itself names the cause
        notes = [c for c in of_runs if c not in obstacles and c.what not in needless]
        return (
            *obstacles,
            *self.recovery.caveats,
            *self._caveats_of_proof(),
            *self._caveats_of_reach(),
            *self._caveats_of_comparison(),
            *notes,
        )

    def _caveats_of_proof(self) -> Iterator[Caveat]:
        match self.proof.status:
            case Status.OPEN | Status.STOPPED:
                yield Caveat("skipped", "the proof is not complete", effect="not_green")
            case Status.PROVED:
                yield from naming("skipped", LEFT_OUT_OF_PROOF, self.proof.leaves_out, routine=True)
                yield from naming("assumed", ASSUMED_BY_PROOF, self.proof.assumptions, routine=True)
            case Status.NOT_APPLICABLE:
                yield Caveat("skipped", "the proof does not apply to this code")
            case Status.MISSING:
                place = self.campaign.system.place
                yield Caveat("skipped", f"{place} has no proof of its code", routine=True)
            case Status.SKIPPED:
                yield from not_covered("skipped", "the proof of the code")
            case Status.NOT_NEEDED:
                yield Caveat("skipped", "the proof of the code was not repeated", routine=True)
        if self.must_keep_proof and self.pipeline.old_proof is OldStatus.UNKNOWN:
            what = f"the code is not proved, and it is unknown whether {self.revision} was"
            yield Caveat("skipped", what, effect="not_green")

    def _caveats_of_reach(self) -> Iterator[Caveat]:
        if self.pipeline.has_failed:
            return  # coverage was not measured
        if gaps := self.counted_gaps:
            what = f"{self.nothing} reached {counted(len(gaps), 'changed line')}"
            yield Caveat("never_reached", what, effect="not_green")
        for reason in sorted({gap.exemption for gap in self.reach.gaps if gap.exemption}):
            places = (f"{g.file}:{g.line}" for g in self.reach.gaps if g.exemption == reason)
            what = f"not reached, but only for {reason}"
            yield from naming("never_reached", what, dict.fromkeys(places))

    def _caveats_of_comparison(self) -> Iterator[Caveat]:
        if runs := self.behaviour.obstacles.total():
            what = f"{counted(runs, 'run')} could not be compared"
            yield Caveat("skipped", what, effect="not_green" if self.must_be_same else "note")
        if self.campaign.has_ended_early:
            return
        if self.changes.removed and not self.is_same:
            yield from not_covered("skipped", "whether removed lines had run")
        yield from naming("skipped", OTHER_FILES, self.other_files)

    def to_json(self) -> dict[str, object]:
        """The result of the plain command, with this verdict and the key `against`."""
        behaviour, proof = self.behaviour, asdict(self.proof)
        del proof["reached"]
        example = None
        if behaviour.examples:
            first = behaviour.examples[0]
            code = first.play.as_code() if first.is_repeatable else None
            example = {"event": first.difference.event, **asdict(first.difference.contrast)}
            example |= {"reproduction": code}
        against = {
            "revision": self.revision.name,
            "commit": self.revision.commit,
            "same": self.must_be_same,
            "changed_files": self.changed_files,
            "other_changed_files": self.other_files,
            "renames": dict(self.changes.renames.names),
            "behaviour": {
                "differing_runs": behaviour.differing,
                "changed_defaults": [change._asdict() for change in self.changed_defaults],
                "not_compared": dict(behaviour.obstacles),
                "first_difference": example,
                "differing_fields": [
                    each._asdict() for each in behaviour.differing_fields.values()
                ],
                "changed_lines": self.changed_lines and asdict(self.changed_lines),
            },
            "recovery": self.recovery.to_json(),
            "proof": proof,
            "old_proof": self.pipeline.old_proof.value,
            "runs": self.campaign.verdict,
            "rungs": [stage._asdict() for stage in self._stages.ended],
            "reach": asdict(self.reach),
            "largest": {**asdict(behaviour.extent), "cluster": max(self.campaign.sizes, default=0)},
            "seconds": round(self.seconds, 3),
        }
        found = self.campaign.to_json() | {"verdict": self.verdict, "against": against}
        if self.pipeline.is_skipped:
            del found["objection"]
        found["caveats"] = [caveat.to_json() for caveat in self.caveats]
        return found | ({"objection": self.objection} if self.verdict == "inconclusive" else {})
