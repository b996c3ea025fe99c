"""Which values each field of a `Lease` may hold."""

from __future__ import annotations

from collections import deque
from typing import Any

from ionian.model_check.symbolic.shapes import FLAG, NUMBER, TIME, Deadline, ListOf, Table
from ionian.model_check.symbolic.shapes.records import Part, Parts, record_in
from ionian.model_check.symbolic.values.choices import type_of

BATCH = Parts(Part(int, "index"), Part(float, "made"))
"""An item of `_batches`."""
NOTICED = Parts(Part(int, "index"), Part(int, "term"))
"""What `_last` holds."""


READ_BY_CLAUSES = ("end", "old_end", "renew", "_last", "_batches")
CONSTANTS = ("_clock", "duration", "wait")


def table_for(new: Any) -> Table:
    """The shapes, given a new object. Its clock and its durations are found to be constants."""
    batch = BATCH.shape(record_in(type(new), "_batches"), NUMBER, TIME)
    return {
        "end": Deadline(new.end),
        "old_end": Deadline(new.old_end),
        "renew": FLAG,
        "_last": NOTICED.shape(type(new._last), NUMBER, NUMBER),
        "_batches": ListOf(batch, deque if type_of(new._batches) is deque else list),
    }
