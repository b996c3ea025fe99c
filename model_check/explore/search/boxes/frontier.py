"""Groups the rows that wait for a round by their shared values, and makes the round's tasks.

Some specs have about as many shared values as boxes. A task then takes less time than Python needs
to hand it out, so tasks are columns of tables, and workers get the small ones in batches.
"""

from collections.abc import Iterator

import numpy as np

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.search.boxes.kernel.records import BoxRow
from ionian.model_check.explore.search.boxes.store import Rows
from ionian.model_check.explore.search.boxes.worker import BoxWorker

OFFERS_PER_BATCH = 512
LEAST_BATCHES = 16
"""With fewer in a round, one batch could keep the other workers waiting."""


def shared_values(worker: BoxWorker, rows: Rows) -> tuple[list[bytes], Words]:
    """The distinct shared values of some rows in ascending order, and each row's index there."""
    fixed, parts = worker.engine.layout.fixed_words, list[Words]()
    indices = np.zeros(len(rows), np.int64)
    for catalog_id in np.flatnonzero(np.bincount(rows[:, BoxRow.CATALOG_ID])).tolist():
        is_own = rows[:, BoxRow.CATALOG_ID] == catalog_id
        places, found = np.unique(rows[:, BoxRow.SHARED][is_own], return_inverse=True)
        indices[is_own] = found + sum(map(len, parts))
        parts.append(worker.catalog(catalog_id)[places[:, None] + np.arange(fixed)])
    values, found = np.unique(
        np.concatenate(parts).view(f"V{8 * fixed}")[:, 0], return_inverse=True
    )
    return values.tolist(), found[indices]


def order_of(rows: Rows, tasks: Words, beam: int) -> Words:
    """The indices of the rows to take, by their tasks."""
    # Shallow boxes cover more, and give shorter runs.
    order = np.argsort(tasks << 32 | rows[:, BoxRow.DEPTH], kind="stable")
    if not beam:
        return order
    # A beam leaves room for the steps after its rows.
    tasks, max_rows = tasks[order], beam // 8 or len(rows)
    within_task = np.arange(len(rows)) - np.searchsorted(tasks, tasks)
    return order[(tasks < beam) & (within_task < max_rows)]


def batches(tasks: int, offers_each: float) -> Iterator[slice]:
    """The tasks of a round that go together. Their results do not depend on that."""
    size = max(1, min(tasks // LEAST_BATCHES, int(OFFERS_PER_BATCH / offers_each)))
    return (slice(low, min(low + size, tasks)) for low in range(0, tasks, size))
