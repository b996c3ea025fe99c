"""Which values each field of a `Lease` may hold.

`../fields.py` explains shapes. The clauses in `invariant.py` relate these fields to the spec.
"""

from __future__ import annotations

from collections import deque
from contextlib import suppress
from typing import Any

from ionian.impl.raft import Config
from ionian.impl.raft.lease import Lease
from ionian.model_check.symbolic.code.loaded_code import EVERYTHING
from ionian.model_check.symbolic.shapes import FLAG, NUMBER, TIME, Deadline, ListOf, Table
from ionian.model_check.symbolic.shapes.records import Part, Parts, record_in
from ionian.model_check.symbolic.values.choices import type_of
from ionian.model_check.symbolic.values.records import parts_of
from ionian.model_check.symbolic.values.run import now, running

BATCH = Parts(
    Part(int, "first_index"),
    Part(float, "made"),
    held_in=(Lease, "_batches"),
    to_edit="the clause `batches_precede_their_entries` in proofs/code/raft/leases/invariant.py",
)
"""An item of `_batches`."""
NOTICED = Parts(
    Part(int, "index", ("last_index",)),
    Part(int, "term", ("last_term",)),
    held_in=(Lease, "_last"),
    to_edit="the clause `wait_is_the_specs` in proofs/code/raft/leases/invariant.py",
)
"""What `_last` holds."""


READ_BY_CLAUSES = ("end", "old_end", "renew", "_last", "_batches")
CONSTANTS = ("_clock", "duration", "wait")


def batches_hold_their_ends() -> bool:
    """Whether a batch's time is the end of its lease, `lease_ticks` after the making.

    In a tuple, or under the name `made`, it must be the making. Under any other name, a new batch
    shows which of the two it is. A wrong answer only gives another invariant.
    """
    record = record_in(Lease, "_batches")
    if record is tuple or all(guess.meant != "made" for guess in BATCH.guesses(record)):
        return False
    if now.is_symbolic:  # all obligations must use the same invariant, also those in the cache
        now.path.search.dependencies.add(EVERYTHING)
    with running(None), suppress(Exception):
        lease = Lease(Config(1, (1,), lease_ticks=7), lambda: 100.0)
        lease.make(1)
        return 107.0 in parts_of(lease._batches[0])
    return False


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
