"""Picks states from the boxes of a finished search, for the audit."""

from __future__ import annotations

import random
from collections.abc import Iterator
from functools import partial

import numpy as np

from ionian.model_check.explore.search.audit.sample import SEED
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.store import Rows
from ionian.model_check.explore.search.boxes.sweep import Sweep
from ionian.model_check.explore.search.boxes.worker import EXACT, BoxWorker
from ionian.spec.language import State

_MAX_PER_BOX = 64


def sample_of(sweep: Sweep) -> Iterator[State]:
    """States of random boxes. They do not depend on the number of workers."""
    chance, worker, values = random.Random(SEED), sweep.worker_pool.own, list(sweep.tasks_of)
    for _ in range(min(4 * sweep.states, _MAX_PER_BOX * sweep.boxes)):
        rows = np.concatenate(sweep.uncovered(chance.choice(values)))
        if len(rows):
            row = rows[chance.randrange(len(rows))]
            yield worker.with_room(partial(_some_state, worker, row, chance))


def _some_state(worker: BoxWorker, row: Rows, chance: random.Random) -> State:
    heap = worker.begin(EXACT, 0)
    box = heap.memory.offer
    heap.run(Command.READ_ROW, rows=row)
    sets = (sorted(members, key=heap.items) for members in heap.sets(box))
    parts = [box.shared, *map(chance.choice, sets)]
    return heap.state_of(parts, heap.messages(box.messages))
