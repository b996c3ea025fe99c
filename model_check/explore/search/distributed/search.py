"""The coordinator's loop over the levels of a distributed search."""

import itertools
import time
import typing
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import replace
from typing import Any

import numpy as np

from ionian.model_check.explore.common.contract import Options, Save, Stopped, WorkerLost, end_after
from ionian.model_check.explore.search.breadth_first.on_disk import Resumable
from ionian.model_check.explore.search.distributed.part import Share, Turn, dealt, versions
from ionian.model_check.shared.words.wording import in_bytes
from ionian.spec.language import Protocol

_UNEVEN, _FEW = 1.1, 256
"""Parts are rebalanced if the largest has more states than the mean, by this factor and this
number.
"""
_MAX_LOSSES = 3
LEAST_TIMEOUT = 60.0
"""The least time in which a worker must answer, in seconds."""


class WorkerGroup(typing.Protocol):
    """Workers that hold the parts of a search, in order."""

    size: int

    def call(
        self, methods: Sequence[str], arguments: Sequence[tuple[Any, ...]], seconds: float
    ) -> list[Any]:
        """Call the first method of every part with its arguments.

        What part v returns for part w is the v-th argument of w's next method.

        Returns the answers of the last method. Raises `WorkerLost` if a worker is gone, or has not
        answered within the seconds.
        """

    def close(self) -> None:
        """Stop all workers that are left."""


class PartsSearch(Resumable):
    """Breadth-first search by a group of workers.

    This process enters the initial states, adds up the statistics, seals each level and finds the
    counterexample.

    `start` starts a worker group whose parts have the given options. If a saved search loses a
    worker, a new group of any size resumes from the last checkpoint.
    """

    def __init__(
        self, protocol: Protocol, options: Options, start: Callable[[Options], WorkerGroup]
    ) -> None:
        super().__init__(protocol, replace(options, workers=1))
        self.start = start
        self.losses, self.longest_call, self.largest_worker = 0, 0.0, 0

    def _levels(self) -> None:
        save = Save(self.options.save.folder.absolute()) if self.options.save else None
        options = replace(self.options, save=save, start=None, max_time=None, progress=None)
        while self._has_work():
            try:
                self._with_group(options)
            except WorkerLost as lost:
                self.losses += 1
                if self.checkpoints is None:
                    raise Stopped(
                        f"{lost}; with --save DIR, the others could have continued"
                    ) from None
                if self.losses == _MAX_LOSSES:
                    held = (
                        f"; the largest worker held {in_bytes(self.largest_worker)}"
                        if self.largest_worker
                        else ""
                    )
                    raise Stopped(
                        f"{lost}, {self.losses} times at depth {self.outcome.depth}{held}"
                    ) from None
                self.checkpoints.tidy()
                if self.checkpoints.sealed:
                    self.frontier = list(self.checkpoints.frontier())

    def _with_group(self, options: Options) -> None:
        """Start a worker group, and explore until the end.

        The start does not count as time spent exploring.
        """
        paused = time.perf_counter()
        with closing(self.start(options)) as self.group:
            self._each("check", versions(self))
            self.cuts = self._even_cuts()
            sealed = self.checkpoints.files("fingerprints") if self.checkpoints else []
            self._call(
                ["begin"],
                [
                    (chunks, self.first_fingerprints, sealed)
                    for chunks in dealt(self.frontier, self.cuts)
                ],
                self.seconds(),
            )
            self.began += time.perf_counter() - paused
            while self._has_work():
                self._level()
                self.losses = 0

    def _call(
        self, methods: Sequence[str], arguments: Sequence[tuple[Any, ...]], more: float = 0.0
    ) -> list[Any]:
        """Call the parts.

        They have ten times as long as the longest call so far, and `more` seconds; after each loss,
        four times as long.
        """
        began = time.monotonic()
        answers = self.group.call(
            methods, arguments, (max(LEAST_TIMEOUT, 10 * self.longest_call) + more) * 4**self.losses
        )
        self.longest_call = max(self.longest_call, time.monotonic() - began)
        return answers

    def _each(self, method: str, *arguments: Any) -> list[Any]:
        return self._call([method], [arguments] * self.group.size)

    def _even_cuts(self) -> list[int]:
        """Where each of equal parts of the level begins, and the end of the last one."""
        return [
            self.outcome.levels[-1] * part // self.group.size for part in range(self.group.size + 1)
        ]

    def _level(self) -> None:
        """Expand a level, and make the next one."""
        began = time.monotonic()
        if (
            max(high - low for low, high in itertools.pairwise(self.cuts))
            > _UNEVEN * self.cuts[-1] / self.group.size + _FEW
        ):
            firsts, self.cuts = self.cuts[:-1], self._even_cuts()
            self._call(
                ["give", "take"], [([cut - first for cut in self.cuts],) for first in firsts]
            )
        self._expand_parts()
        self._call(["send", "claim", "absorb"], [()] * self.group.size, time.monotonic() - began)
        shares: list[Share] = self._each(
            "finish", self.checkpoints.begin() if self.checkpoints else None
        )
        for share, first in zip(shares, self.cuts, strict=False):
            self._add(share, self.consumed + first)
        self.consumed += self.cuts[-1]
        self.cuts = [0, *itertools.accumulate(share.outcome.distinct_states for share in shares)]
        self.note_level(self.cuts[-1])
        if self.checkpoints and self.violated is None:
            self.checkpoints.seal(
                (file for share in shares for file in share.files), self.figures()
            )
        if self._has_work():
            end_after(self.options.max_time, time.perf_counter() - self.began)

    def _expand_parts(self) -> None:
        """Let the parts expand, turn by turn. Raises the first error in breadth-first order."""
        while True:
            turns: list[Turn] = self._each("expand", self.outcome.depth)
            held, self.largest_worker = (
                sum(turn.memory for turn in turns),
                max(turn.memory for turn in turns),
            )
            self.outcome.memory = max(self.outcome.memory, held)
            self.show_progress(
                self.outcome.generated_states + sum(turn.generated for turn in turns),
                held,
                sum(turn.left for turn in turns),
            )
            unfinished = next((turn for turn in turns if turn.left or turn.error), None)
            if unfinished is None:
                return
            if unfinished.error:
                raise unfinished.error
            end_after(self.options.max_time, time.perf_counter() - self.began)

    def _add(self, share: Share, first: int) -> None:
        """Add the share of the part that began with state `first`.

        Parts are in breadth-first order, so the first violation stays.
        """
        self.outcome.distinct_states += share.outcome.distinct_states
        self.outcome.generated_states += share.outcome.generated_states
        self.outcome.witnesses |= {
            name: depth
            for name, depth in share.outcome.witnesses.items()
            if self.outcome.witnesses[name] is None
        }
        for kind, total in share.totals.items():
            self.totals[kind] += total
        # Copy the arrays, because the worker group may reclaim their memory.
        self.sample.picked += [np.array(row) for row in share.sample]
        self.links.children += [np.array(children) for children in share.links.children]
        self.links.positions += [np.array(positions) for positions in share.links.positions]
        if share.violated and self.violated is None:
            name, state, step = share.violated
            self.violated = name, first + state, step

    def end(self) -> None:
        """Find the links, if there is a counterexample to show."""
        self.frontier = []  # the parts have taken it over, and its files may be gone
        self.find_links()
