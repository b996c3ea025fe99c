"""A disk-backed search. It can be resumed after any interruption, and may exceed memory.

The links of all states are on disk only. If memory is short, so are the rows of a level, and the
fingerprints of older states. At the end of a level, these files are then read once from front to
back (`visited.py`). States that turn out to be old are taken out of the level, and out of the
statistics.
"""

import copy
import itertools
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Chunk, Spilled
from ionian.model_check.explore.common.contract import Options, Outcome, Save, ending_in_order
from ionian.model_check.explore.saved.digest import saved_digest
from ionian.model_check.explore.saved.folder import Checkpoints, Draft, File, opening
from ionian.model_check.explore.saved.options import PROPERTY_NAMES
from ionian.model_check.explore.saved.properties import property_names
from ionian.model_check.explore.saved.spec_digest import as_saved, spec_digest
from ionian.model_check.explore.saved.upgrade import OtherSpec, Upgrade, asked_formerly
from ionian.model_check.explore.search.breadth_first.delayed_duplicates import (
    DelayedExplorer,
    digest,
)
from ionian.model_check.explore.search.storing.visited import BLOOM_BYTES, Visited
from ionian.model_check.shared.running.trace import Origin
from ionian.spec.language import IonianError, Protocol

SECONDS = 10.0
"""Levels are sealed together if they take less time than this."""

DECIDING = ("eager", "symmetry", "refinement", "properties", "deadlock", "constraints", "ignored")
"""The options that decide the answer of a search, beside its initial states. The number of workers
and the limits do not.
"""


def asked_for(protocol: Protocol, options: Options) -> dict[str, Any]:
    """What the command says about the search."""
    origin = Origin.of(protocol)
    return {
        "spec": as_saved(protocol).name,
        "scope": dict(origin.scope.sizes),
        "quorums": origin.quorums,
        "rules removed": sorted(origin.without),
        PROPERTY_NAMES: property_names(protocol),
        **{name: getattr(options, name) for name in DECIDING},
    }


class Resumable(DelayedExplorer):
    """A search that begins at the newest checkpoint, if any, in the folder of `options.save`."""

    checkpoints: Checkpoints | None = None
    upgrade: Upgrade | None = None
    earlier = 0.0

    def run(self) -> Outcome:
        """Explore from the newest checkpoint on."""
        try:
            outcome = super().run()
            if self.upgrade and outcome.stopped:
                outcome.warnings.append(self.upgrade.note)
            return outcome
        except OtherSpec:
            assert self.upgrade and self.checkpoints
            self.checkpoints.delete()
            self.checkpoints = None
            raise
        finally:
            if self.checkpoints:
                self.checkpoints.close()

    def seconds(self) -> float:
        """The time spent exploring, with that of the saved search."""
        return self.earlier + super().seconds()

    def enter(self) -> None:
        """Enter the initial states, then load the newest checkpoint's statistics and frontier."""
        super().enter()
        self.first_fingerprints = np.sort(self.table.all())
        if self.options.save is None:
            return
        with opening(self.options.save):
            self.checkpoints = self._open(self.options.save)
        if figures := copy.deepcopy(self.checkpoints.figures):
            self._refuse_lower_limit(self.options.save, figures["depth"])
            self.totals = {name: np.array(figures.pop(name), np.int64) for name in self.totals}
            self.earlier = figures.pop("seconds")
            vars(self.outcome).update(figures)
            first = self.frontier[0].load()
            self.sample.offer(first.count, first.row)
            self.frontier = list(self.checkpoints.frontier())
            self.consumed = self.outcome.distinct_states - sum(
                chunk.count for chunk in self.frontier
            )

    def _open(self, save: Save) -> Checkpoints:
        """Lock the folder. A search in an old format continues in a new subfolder."""
        if save.resume and asked_formerly(save):
            self.upgrade = Upgrade(save, asked_for(self.protocol, self.options))
            self._refuse_lower_limit(save, self.upgrade.depth)
            save = self.upgrade.save
            self.options = replace(self.options, save=save)
        return Checkpoints(save, asked_for(self.protocol, self.options) | self._digests(save))

    def _refuse_lower_limit(self, save: Save, depth: int) -> None:
        if self.options.max_depth is not None and depth > self.options.max_depth:
            raise IonianError(
                f"{save.folder} is {depth} steps deep already; give at least that for --max-depth"
            )

    def note_level(self, states: int) -> None:
        """Also compare the level with that of an old folder."""
        if self.upgrade:
            self.upgrade.compare(self.outcome, states, self.violated is not None)
        super().note_level(states)

    def _digests(self, save: Save) -> dict[str, str]:
        """What else decides the answer.

        The fingerprints of the initial states also show whether the hash function is the same.
        """
        return {
            "spec digest": saved_digest(self.protocol, save),
            "layout": spec_digest(*self.layout.slots.values()),
            "dead messages": spec_digest(*self.program.reduction.receipts.items()),
            "first states": digest(
                [self.frontier[0].load().rows.tobytes(), self.first_fingerprints.tobytes()]
            ),
        }

    def figures(self) -> dict[str, Any]:
        """The statistics at the end of a level."""
        counts = {name: total.tolist() for name, total in self.totals.items()}
        known = {
            name: copy.copy(getattr(self.outcome, name))
            for name in ("distinct_states", "generated_states", "depth", "levels", "witnesses")
        }
        return {**known, "seconds": self.seconds(), **counts}

    def find_links(self, unsealed: Sequence[File] = ()) -> None:
        """Read the path to a violation from the files."""
        if self.checkpoints and self.violated:
            for kind in ("children", "positions"):
                files = [
                    *self.checkpoints.files(kind),
                    *(file for file in unsealed if file.kind == kind),
                ]
                setattr(self.links, kind, [piece for file in files for piece in file.pieces()])


class SavedExplorer(Resumable):
    """A saved search on one machine."""

    checkpoints: Checkpoints

    def __init__(self, protocol: Protocol, options: Options) -> None:
        super().__init__(protocol, options)
        self.sealed_at = time.monotonic()
        self.unsealed: tuple[Draft, list[Chunk | Spilled], dict[str, Any]] | None = None
        """The whole levels since the newest checkpoint: their files, the states to expand next, and
        the statistics.
        """

    def enter(self) -> None:
        """Also take over the fingerprints.

        The time for this does not count for the limit, or a search might never get further.
        """
        super().enter()
        self._fill_table()
        self.began = time.perf_counter()

    def end_level(self) -> None:
        """Take out what is known on disk. The rest is the next level."""
        self._look_back()
        if self.violated is not None:
            super().end_level()
            return
        draft = self.write_level(
            self.unsealed[0] if self.unsealed else Draft(self.checkpoints.begin()),
            self.fingerprints(),
        )
        super().end_level()
        self.unsealed = draft, list(self.frontier), self.figures()
        if time.monotonic() - self.sealed_at > SECONDS:
            self._seal()
            self.frontier = list(self.checkpoints.frontier())

    def _seal(self) -> None:
        """Make all complete levels durable."""
        if self.unsealed:
            draft, frontier, figures = self.unsealed
            if not (
                draft.checkpoint / "seal"
            ).exists():  # else an interrupt came just after the seal
                self.checkpoints.seal(draft.finished(frontier), figures)
            self.unsealed, self.sealed_at = None, time.monotonic()

    def _look_back(self) -> None:
        """Take the states out of this level whose fingerprints only the disk has."""
        if self.table.forgotten and self.found:
            old = self.table.look_back(self.fingerprints(), self.found_count)
            if old.count:
                self.take_out(map(old.holds, self.fingerprints()))

    def reserve(self) -> int:
        """Also count the Bloom filter."""
        return super().reserve() + BLOOM_BYTES * self.found_count

    def make_room(self, needed: int) -> None:
        """Evict the oldest fingerprints from memory.

        Ends the search if less than a twentieth of the memory is then free, because it would soon
        be full again.
        """
        self._seal()
        self._fill_table()
        super().make_room(memory.held() + self.reserve() + self.memory_limit // 20)

    def _fill_table(self) -> None:
        """A new table with the fingerprints of this level, and with the newest ones before it."""
        self.table = Visited(self.worker_count, self.code)
        self.table.recall(
            self.checkpoints.files("fingerprints"), self.memory_limit, self.found_count
        )
        for fingerprints in itertools.chain([self.first_fingerprints], self.fingerprints()):
            self.table.add(fingerprints)

    def end(self) -> None:
        """Make the last complete level durable, and correct the counts of an unfinished one."""
        if self.violated is None:
            with ending_in_order(self.outcome):
                self._seal()
        with ending_in_order(self.outcome):
            self._look_back()
        self.find_links(self.unsealed[0].files if self.unsealed else ())
