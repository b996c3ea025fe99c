"""Checks the working tree against a revision, and gives one verdict."""

from __future__ import annotations

import ast
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack
from dataclasses import asdict
from pathlib import Path

import impl
from conformance.against.behaviour import Behaviour
from conformance.against.changes import Changes
from conformance.against.loading import Copy
from conformance.against.probes import Probes
from conformance.against.proof import Proof, Prover, Status
from conformance.against.reach import Gap, Reach, reach_of
from conformance.against.revision import read_revision, read_working_tree
from conformance.against.statements import Version, module_of
from conformance.against.twins import OldCode
from conformance.campaign import PROOF_NOT_RUN, UNSEEN_BY_MONITOR, Campaign
from conformance.code_proofs import PROVABLE
from model_check.behaviour.caveats import Caveat, naming, not_covered, obstacle
from model_check.behaviour.progress import doing, verdict_is_known
from model_check.behaviour.verdict import Judged
from model_check.behaviour.wording import counted
from spec.language import IonianError

PROOF_NODES = 3
"""The proof has this many nodes, unless the runs have fewer. Its paths multiply with each node."""

LEFT_OUT_OF_PROOF = "the proof leaves out"
OTHER_FILES = "not covered: changes in"


class Refactor(Judged):
    """The check of one change. It is true only if the change conforms.

    Raises IonianError if there is nothing to compare with.

    Args:
        campaign: The runs, before the first one.
        revision: The old code, as git names it.
        must_be_same: Whether a difference in behaviour is a failure.
    """

    def __init__(self, campaign: Campaign, revision: str, *, must_be_same: bool = False) -> None:
        self.campaign, self.must_be_same = campaign, must_be_same
        subject = campaign.subject
        if subject.make_node:
            raise IonianError(f"--against checks only the code in impl/, not {subject.make_node}")
        self._root = Path(impl.__file__).parents[1]
        self.revision = read_revision(self._root, revision)
        if f"{subject.place}/__init__.py" not in self.revision.files:
            problem = f"{self.revision} has no {subject.place} in {self._root}"
            raise IonianError(f"--against: {problem}; name a commit that has it")
        package = subject.cluster.package()
        old = Version(self.revision.files, package, str(self.revision))
        new = Version(read_working_tree(self._root), package, "the working tree")
        self.changes = Changes(old, new, [error.__name__ for error in subject.cluster.refusals])
        self._new_probes = self._probe_new_code()
        self._old_probes = Probes(old, self.changes.removed)
        self.behaviour = Behaviour(self._load_old_code(), [self._new_probes, self._old_probes])
        self.proof = Proof(Status.MISSING if subject.name not in PROVABLE else Status.NOT_NEEDED)
        self.reach = Reach(0, 0, 0, [])
        self.seconds = 0.0

    def _probe_new_code(self) -> Probes:
        probes = Probes(self.changes.new, self.changes.added)
        for file in self.changes.new.trees:
            module = sys.modules.get(module_of(file))
            if module is None:
                continue  # nothing imports it, so nothing reaches it
            if not (module.__file__ or "").endswith(".py"):
                raise IonianError(f"--against needs the source, but {file} is compiled; reinstall")
            if file in probes.files:
                probes.prepare(file, module)
        # Its import is over, so a second one shows what has run then.
        second = Copy(self.changes.new.files, probes)
        for file in probes.files:
            if module_of(file) in sys.modules:
                second.module(module_of(file))
        return probes

    def _load_old_code(self) -> OldCode:
        files, probes = self.revision.files, self._old_probes
        copy, second = Copy(files), Copy(files, probes)
        try:
            for file in probes.files:
                second.module(module_of(file))
                probes.prepare(file, copy.module(module_of(file)))
            return OldCode(copy, self.campaign.subject.cluster.package(), self.changes.renames)
        except Exception as error:
            cause = f"{type(error).__name__}: {copy.as_written(second.as_written(str(error)))}"
            problem = f"the code of {self.revision} cannot be imported ({cause})"
            raise IonianError(f"--against: {problem}; name a later commit") from None

    # --- Checking

    def go(self, seeds: Iterable[int], progress: Callable[[Campaign | Proof], None]) -> None:
        """Make the runs and the proof. Ctrl-C ends both, with the results so far."""
        began = time.perf_counter()
        with ExitStack() as stack:
            prover = None
            if self.proof.status is not Status.MISSING and self._changes_the_core():
                nodes = min(self.campaign.nodes or PROOF_NODES, PROOF_NODES)
                self.proof = Proof(Status.STOPPED, nodes)
                prover = Prover(self.campaign.subject.name, nodes)
                stack.callback(prover.stop)
            try:
                self._run(seeds, progress)
                if prover is not None and self.campaign.failure is None:
                    self.proof = prover.poll() if self.campaign.stopped else prover.wait(progress)
            except KeyboardInterrupt:
                self.campaign.stopped = self.campaign.stopped or "interrupted"
            if prover is not None:
                self.proof = prover.poll()
        old = self._old_probes if self.is_same else None
        self.reach = reach_of(self.changes, self._new_probes, old, self._proved_lines)
        self.seconds = time.perf_counter() - began

    def _run(self, seeds: Iterable[int], progress: Callable[[Campaign], None]) -> None:
        campaign, plain = self.campaign, self.campaign.subject
        campaign.subject, campaign.progress = self.behaviour.watching(plain), progress
        try:
            campaign.go(seeds)
        finally:
            campaign.subject = plain
        if self.behaviour.examples and not campaign.stopped:
            if self.must_be_same and campaign.failure is None:
                verdict_is_known("differs", f"{plain.place} from {self.revision}")
            with doing("the old code behaves differently; looking for a shorter run"):
                self.behaviour.shorten_example(plain)

    def _changes_the_core(self) -> bool:
        return any(not file.startswith("impl/host/") for file in self.changed_files)

    def _proved_lines(self, file: str) -> list[int]:
        return self.proof.lines_in(self._root / file)

    # --- Results

    @property
    def changed_files(self) -> list[str]:
        """The files of this implementation that differ in more than comments and layout."""
        versions = self.changes.old, self.changes.new
        old, new = ({file: ast.dump(tree) for file, tree in v.trees.items()} for v in versions)
        return [file for file in sorted(old | new) if old.get(file) != new.get(file)]

    @property
    def other_files(self) -> list[str]:
        """The other changed files of `impl`, and those of the checker and the specs."""
        old, new = self.changes.old, self.changes.new
        others = {*old.files, *new.files} - {*old.trees, *new.trees}
        # Git may give a file other line ends in the working tree.
        return [
            file
            for file in sorted(others)
            if old.files.get(file, b"").splitlines() != new.files.get(file, b"").splitlines()
        ]

    @property
    def is_same(self) -> bool:
        """Whether all runs were compared to their end, and no output differs."""
        return not self.behaviour.differing and not self.behaviour.obstacles

    @property
    def counted_gaps(self) -> list[Gap]:
        """The changes that should have been reached, and were not."""
        return [gap for gap in self.reach.gaps if not gap.exemption]

    @property
    def verdict(self) -> str:
        """`diverges`, `refuted`, `differs`, `inconclusive` or `conforms`."""
        if self.campaign.failure is not None:
            return "diverges"
        if self.proof.status is Status.REFUTED:
            return "refuted"
        if self.must_be_same and self.behaviour.differing:
            return "differs"
        return "inconclusive" if self.objection else "conforms"

    @property
    def objection(self) -> str:
        """Why a check without a failure is not green; empty if it is."""
        found = obstacle(self.caveats)
        return "" if found is None else found.statement

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the runs, the proof and the comparison could not show."""
        of_runs = self.campaign.caveats
        obstacles = [caveat for caveat in of_runs if caveat.effect == "not_green"]
        # The lines on the monitor and on the spec's proof say nothing of a change.
        needless = [UNSEEN_BY_MONITOR, PROOF_NOT_RUN]
        if self.proof.status in (Status.NOT_APPLICABLE, Status.OPEN, Status.REFUTED):
            needless.append(self.campaign.invariant_fails)  # the proof itself names the cause
        notes = [c for c in of_runs if c not in obstacles and c.what not in needless]
        return (
            *obstacles,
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
            case Status.NOT_APPLICABLE:
                yield Caveat("skipped", "the proof does not apply to this code")
            case Status.MISSING:
                place = self.campaign.subject.place
                yield Caveat("skipped", f"{place} has no proof of its code", routine=True)
            case Status.NOT_NEEDED:
                yield Caveat("skipped", "the proof of the code was not repeated", routine=True)

    def _caveats_of_reach(self) -> Iterator[Caveat]:
        if self.campaign.failure is not None:
            return  # the runs have ended early
        if gaps := self.counted_gaps:
            what = f"no run or proof reached {counted(len(gaps), 'changed line')}"
            yield Caveat("never_reached", what, effect="not_green")
        for reason in sorted({gap.exemption for gap in self.reach.gaps if gap.exemption}):
            places = (f"{g.file}:{g.line}" for g in self.reach.gaps if g.exemption == reason)
            what = f"not reached, but only for {reason}"
            yield from naming("never_reached", what, dict.fromkeys(places))

    def _caveats_of_comparison(self) -> Iterator[Caveat]:
        if runs := self.behaviour.obstacles.total():
            what = f"{counted(runs, 'run')} could not be compared"
            yield Caveat("skipped", what, effect="not_green" if self.must_be_same else "note")
        if self.campaign.failure is not None:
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
                "not_compared": dict(behaviour.obstacles),
                "first_difference": example,
            },
            "proof": proof,
            "runs": self.campaign.verdict,
            "reach": asdict(self.reach),
            "largest": {**asdict(behaviour.extent), "cluster": max(self.campaign.sizes, default=0)},
            "seconds": round(self.seconds, 3),
        }
        found = self.campaign.to_json() | {"verdict": self.verdict, "against": against}
        found["caveats"] = [caveat.to_json() for caveat in self.caveats]
        return found | ({"objection": self.objection} if self.verdict == "inconclusive" else {})
