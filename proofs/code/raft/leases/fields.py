"""Which values each field of a `Lease` may hold when a call begins: the *shapes* of the fields.

`end` is when the leader's own lease ends, and `old_end` when the wait for earlier leases does.
`_last` is the entry for which that wait has begun. `_batches` says when the leader has made its
uncommitted entries. Each call must leave these fields within their shapes, and `invariant.py`
relates them to the spec. The helpers here adapt the shapes to a refactor, such as a list in place
of a deque.
"""

from collections import deque
from contextlib import suppress
from functools import partial
from math import inf
from typing import Any

from ionian.impl.raft import Config
from ionian.model_check.prove_code.code.loaded_code import EVERYTHING
from ionian.model_check.prove_code.shapes import FLAG, NUMBER, TIME, Deadline, ListOf, Table
from ionian.model_check.prove_code.shapes.records import Part, Parts
from ionian.model_check.prove_code.values.choices import type_of
from ionian.model_check.prove_code.values.records import parts_of
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.views.placement import current_view, home_of, value_at
from ionian.proofs.code.raft.inner import Lease

BATCH = Parts(
    Part(int, "first_index"),
    Part(float, "made"),
    held_in=partial(home_of, Lease, "_batches"),
    to_edit="the clause `batches_precede_their_entries` in proofs/code/raft/leases/invariant.py",
)
"""An item of `_batches`."""
NOTICED = Parts(
    Part(int, "index", ("last_index",)),
    Part(int, "term", ("last_term",)),
    held_in=partial(home_of, Lease, "_last"),
    to_edit="the clause `wait_is_the_specs` in proofs/code/raft/leases/invariant.py",
)
"""What `_last` holds."""


def batches_hold_their_ends() -> bool:
    """Whether a batch's time is the end of its lease, `lease_ticks` after the making.

    In a tuple, or under the name `made`, it must be the making. Under any other name, a new batch
    shows which of the two it is. A wrong answer only gives another invariant.
    """
    record = BATCH.record
    if record is tuple or all(guess.meant != "made" for guess in BATCH.guesses(record)):
        return False
    if now.is_symbolic:  # all obligations must use the same invariant, also those in the cache
        now.path.search.dependencies.add(EVERYTHING)
    with running(None), suppress(Exception):
        lease = Lease(Config(1, (1,), lease_ticks=7), lambda: 100.0)
        lease.record_append(1)
        return 107.0 in parts_of(_first(lease, "_batches", [])[0])
    return False


def _first(new: object, name: str, usual: object) -> Any:
    """The value of an abstract field in a new lease; the usual one if a view computes it."""
    placement = current_view().placements[Lease]
    return usual if placement.is_computed(name) else value_at(new, placement.path_of(name))


def table_for(new: object) -> Table:
    """The shapes, given a new real lease. Its clock and its durations are found to be constants."""
    kind = deque if type_of(_first(new, "_batches", [])) is deque else list
    return {
        "end": Deadline(_first(new, "end", -inf)),
        "old_end": Deadline(_first(new, "old_end", -inf)),
        "renew": FLAG,
        "_last": NOTICED.shape(type(_first(new, "_last", ())), NUMBER, NUMBER),
        "_batches": ListOf(BATCH.shape(BATCH.record, NUMBER, TIME), kind),
    }
