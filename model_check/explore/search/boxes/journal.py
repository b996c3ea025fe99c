"""The folder of a saved search over boxes: the results of its finished tasks.

Each round's tasks follow from the earlier results. So a resumed search starts from the beginning,
and reads each saved result instead of running its task. Seals, locks and checksums are those of
`explore/saved/folder.py`. A checkpoint has three files:

    *.pages    for each page of a catalog: the catalog's id, the page's length and its words
    *.tasks    for each task: eight numbers, then the counts and first boxes of the flags
    *.boxes    for each task: the rows that it has kept, then those that it has sent
"""

import time
from collections.abc import Iterable, Iterator
from dataclasses import astuple, replace

import numpy as np

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.saved.digest import saved_digest
from ionian.model_check.explore.saved.folder import Checkpoints, Draft, opening
from ionian.model_check.explore.saved.options import asked_of
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.explore.search.boxes.kernel.records import BoxRow, Tally
from ionian.model_check.explore.search.boxes.store import BoxEngine, Rows
from ionian.model_check.explore.search.boxes.worker import Done, Page, Relaxation, Task
from ionian.model_check.explore.search.breadth_first.delayed_duplicates import digest
from ionian.model_check.explore.search.breadth_first.on_disk import asked_for

FORMAT = "boxes 1"
"""Changes whenever these files, rows, flags, hashes or the numbers of tasks change."""
SECONDS = 10.0
_TASK_WORDS = 8 + 2 * 64


def has_boxes(save: Save) -> bool:
    """Whether a search over boxes began in a folder."""
    return str(asked_of(save).get("format")).startswith("boxes")


def for_states(save: Save) -> Save:
    """Where a search over states is saved. If boxes have given up, that is within their folder."""
    if not has_boxes(save):
        return save
    inner = Save(save.folder / "states")
    return replace(inner, resume=inner.about.exists())


class Journal:
    """The folder of a search, locked until `close`. Raises IonianError as `Checkpoints` does."""

    def __init__(self, engine: BoxEngine, save: Save) -> None:
        program = engine.program
        asked = asked_for(engine.protocol, engine.options) | {
            "format": FORMAT,
            "spec digest": saved_digest(engine.protocol, save),
            "layout": spec_digest(*engine.layout.slots.values(), program.locality.node),
            "dead messages": spec_digest(*program.reduction.receipts.items()),
            "first states": digest([engine.rows_of(engine.first)[0].tobytes()]),
        }
        with opening(save):
            self.checkpoints = Checkpoints(save, asked)
            self.pages = list(self._read_pages())
            self._saved = {(d.relaxation, d.number): d for d in self._read_tasks(program.nodes)}
        self.earlier_seconds: float = self.checkpoints.figures.get("seconds", 0.0)
        self._unsealed: list[tuple[Page, list[Done]]] = []
        self._sealed_at = time.monotonic()

    def take(self, tasks: Iterable[Task]) -> list[Done]:
        """The results of those batches of which each task is saved."""
        found = []
        for batch in tasks:
            numbers = range(batch.number, batch.number + len(batch.sizes))
            saved = [
                done for n in numbers if (done := self._saved.pop((batch.relaxation, n), None))
            ]
            if len(saved) == len(numbers):
                found.append(_joined(saved))
        return found

    def add(self, page: Page, done: list[Done]) -> None:
        """Record some results, and the page that their rows need."""
        self._unsealed.append((page, done))

    @property
    def is_due(self) -> bool:
        """Whether it is time for a checkpoint."""
        return time.monotonic() - self._sealed_at >= SECONDS

    def seal(self, depth: int, seconds: float) -> None:
        """Write a checkpoint, if a task has ended since the last one."""
        results = [done for _, some in self._unsealed for done in some]
        if not results:
            return
        # Clear the list first, so that no page is written twice after an interrupt.
        pages, self._unsealed = [page for page, _ in self._unsealed], []
        draft = Draft(self.checkpoints.begin()).extended(
            pages=(np.concatenate([[p.catalog_id, len(p.words)], p.words]) for p in pages),
            tasks=map(_figures, results),
            boxes=map(_rows_by_task, results),
        )
        self.checkpoints.seal(draft.finished(()), {"depth": depth, "seconds": seconds})
        self._sealed_at = time.monotonic()

    def close(self) -> None:
        """Let other searches use the folder."""
        self.checkpoints.close()

    def _read_pages(self) -> Iterator[Page]:
        for file in self.checkpoints.files("pages"):
            words = np.fromfile(file.path, np.int64, file.count)
            while len(words):
                page, words = np.split(words, [2 + words[1]])
                yield Page(int(page[0]), page[2:])

    def _read_tasks(self, nodes: int) -> Iterator[Done]:
        for tasks, boxes in zip(*map(self.checkpoints.files, ("tasks", "boxes")), strict=True):
            rows = np.fromfile(boxes.path, np.int32, boxes.count).reshape(-1, BoxRow.SETS + nodes)
            for words in np.fromfile(tasks.path, np.int64, tasks.count).reshape(-1, _TASK_WORDS):
                number, kinds, permits, beam, offers, states, new, leaving = words[:8].tolist()
                figures = np.array([[offers, states, new, leaving, 0]])
                counts, first_box = words[8:].reshape(2, 1, 64)
                kept, sent, rows = np.split(rows, [new, new + leaving])
                relaxation = Relaxation(kinds, permits, beam)
                yield Done(number, relaxation, figures, counts, first_box, kept, sent)


def _joined(results: list[Done]) -> Done:
    tables = ((each.figures, each.counts, each.first_box, each.kept, each.sent) for each in results)
    first = results[0]
    return Done(first.number, first.relaxation, *map(np.concatenate, zip(*tables, strict=True)))


def _figures(done: Done) -> Words:
    heads = np.tile([done.number, *astuple(done.relaxation)], (len(done.figures), 1))
    heads[:, 0] += np.arange(len(heads))
    return np.hstack([heads, done.figures[:, : Tally.LINKS], done.counts, done.first_box]).ravel()


def _rows_by_task(done: Done) -> Rows:
    tasks = np.arange(len(done.figures))
    owners = [tasks.repeat(done.figures[:, column]) for column in (Tally.KEPT, Tally.SENT)]
    order = np.argsort(np.concatenate(owners), kind="stable")
    return np.concatenate([done.kept, done.sent])[order].ravel()
