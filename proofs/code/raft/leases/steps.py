"""The spec's steps for leases, and the loop in which a leader takes its committed batches.

`../refinement.py` and `../reads.py` call these functions after the code has run. `begin_wait` and
`answer` take the spec's actions, whose guards become claims. The spec's variables for time are set
directly, from what the node's clock has shown. That rests on the argument in `__init__.py`, and on
the assumption that clocks keep within `max_drift`.
"""

from collections.abc import Callable
from typing import Any, cast

from ionian.impl.raft import Role
from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.shapes import Shaped
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.lists import items_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import INDEX, all_of, implies, ite, not_, number
from ionian.model_check.prove_code.views.viewed import slot_of
from ionian.proofs.code.raft.abstract import Lease
from ionian.proofs.code.raft.leases.clock import Time
from ionian.proofs.code.raft.leases.fields import NOTICED
from ionian.proofs.code.raft.leases.invariant import holds_of
from ionian.proofs.code.raft.world import World, term_at


def begin_wait(w: World, is_elected: bool) -> None:
    """The spec begins its wait again if the node has noticed another last entry, or must do so.

    The code of an election may notice that entry after a loop, whose check takes the spec's steps.
    """
    mine = w.mine
    for lease in w.leases:
        end = (mine.log.last, term_at(mine.log, mine.log.last))
        noticed = end if is_elected else NOTICED.of(lease._last)
        is_new = not_(same(noticed, (mine.noticed_index, mine.noticed_term)))
        w.spec.take("begin_lease_wait", w.me, when=all_of(w.time.has_leases, is_new))


def catch_up(w: World) -> None:
    """The spec's time passes, up to the node's last reading."""
    w.spec.write("true_time", (), w.time.latest)


def age_the_wait(w: World) -> None:
    """The beginning of the wait is old if the clock shows enough time, and perhaps only then.

    The spec's `advance_commit` demands an old wait. So a node that commits before the time that
    `needed_wait` gives fails that guard.
    """
    began = w.mine.wait_began
    is_old = began + w.time.wait <= w.spec.read("true_time")
    w.spec.write("old_before", (), ite(is_old, began + 1, began))


def answer(w: World, index: int, when: bool) -> bool:
    """Take the spec's `read_by_lease` if the node's lease lasts. Returns whether it does.

    Otherwise the answer needs a quorum's confirmation, which `../reads.py` then claims. The step's
    guard fails if the watched entry is committed last, and its lease has expired.
    """
    if not w.leases or when is False:
        return False
    spec = w.spec.copy()
    mine = w.mine
    time = w.spec.read("true_time")
    lasts = holds_of(w.leases[0].end, lambda end: end > time)
    is_current = all_of(w.time.has_leases, w.has_role(Role.LEADER), mine.commit_index <= index)
    entry = w.spec.watched_entry
    has_expired = all_of(entry <= mine.log.last, w.spec.lease_began + w.time.lease <= time)
    spec.write("expired", (w.me,), ite(has_expired, entry, 0))
    spec.take("read_by_lease", w.me, when=all_of(when, is_current, lasts))
    return all_of(is_current, lasts)


class TakingBatches(Frame):
    """The frame for this loop in `Lease.commit`, of which only the last iteration counts.

        while self._batches and self._batches[0].first_index <= index:
            self.end = self._batches.popleft().made + self.duration

    Each iteration overwrites `end`. So a path skips any number of batches, runs one iteration, and
    continues only if the loop then ends. That is right only if iterations do nothing but remove the
    first batches. Without `check`, a loop that also changes the later batches would be proved.
    """

    def __init__(self, lease: Shaped, time: Time) -> None:
        self._time = time
        for name in ("end", "_batches"):  # within a join, no view can run
            slot_of(lease.thing, name)
        self._lease = cast("Lease", lease.thing)
        self._end = lease.table["end"]
        self._before = items_of(self._lease._batches)

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        """Let earlier iterations have removed some of the first batches, and set any `end`."""
        batches: Any = self._lease._batches
        before = self._before
        (holder, end) = slot_of(self._lease, "end")
        batches.changes()
        batches.content = before.part(number("taken batches", 0, before.size), before.size)
        now.run.writes.field(holder, end)
        self._lease.end = self._end.any("end so far")
        # The clock needs no new value: its next reading is any later one anyway.
        free = {(id(batches), ""), (id(holder), end), (id(self._time), "latest")}
        return lambda thing, name: (id(thing), name) in free

    def check(self) -> None:
        """The remaining batches are the last of those before the loop."""
        left = items_of(self._lease._batches)
        before = self._before
        gone = before.size - left.size
        is_within = all_of(INDEX >= 0, left.size > INDEX)
        is_kept = same(left.read(INDEX), before.read(INDEX + gone))
        holds = all_of(gone >= 0, implies(is_within, is_kept), self._end.fits(self._lease.end))
        if now.run.may_be(not_(holds)):
            raise Undecided("this loop may only remove the first batches of a lease, and set `end`")
