"""The clauses about a node's lease and its wait. Times are those of the node's own clock.

Together they say that the code errs on the safe side: its lease ends no later than the spec's, and
its wait ends no sooner. Each call assumes them, and must restore them. `w.node` is the code's node,
and `w.mine` its variables in the spec. The first line of a clause's docstring appears in reports.
"""

from collections.abc import Callable
from math import inf
from typing import Any

from ionian.impl.raft import Role
from ionian.model_check.prove_code.proving.obligations import Invariant
from ionian.model_check.prove_code.values.choices import cases_of, is_none, same
from ionian.model_check.prove_code.values.lists import is_empty, items_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import all_of, any_of, implies, not_
from ionian.proofs.code.raft.invariant import Facts
from ionian.proofs.code.raft.leases.fields import BATCH, NOTICED, batches_hold_their_ends
from ionian.proofs.code.raft.world import World, term_at

OF_LEASES = Invariant[World]()
clause = OF_LEASES.clause


def holds_of(deadline: float | None, holds: Callable[[float], bool]) -> bool:
    """That a deadline has a property. None counts as long ago."""
    return all_of(*[implies(c, holds(-inf if t is None else t)) for c, t in cases_of(deadline)])


def _leads_with_leases(w: World) -> bool:
    return all_of(w.time.has_leases, w.has_role(Role.LEADER))


def _is_watched_from(w: World, first: int) -> bool:
    return all_of(first <= w.spec.watched_entry, w.spec.watched_entry <= w.mine.log.last)


@clause(rule="wait for old leases")
def node_has_its_lease(w: World) -> bool:
    """A node has a `Lease` exactly if `lease_ticks` is above 0.

    `advance_commit` waits for old leases only if `read_lease` is set. A node without one would
    commit while another still answers reads.
    """
    return not_(is_none(w.node.read_lease)) == w.time.has_leases


@clause()
def only_a_leader_replicates(w: World) -> bool:
    """Only a leader has something to replicate. So no other node renews a lease.

    `Raft.ready` calls `renew_lease`, which appends an entry, whenever `to_replicate` is set.
    """
    return implies(w.node.to_replicate, w.has_role(Role.LEADER))


@clause(rule="wait for old leases")
def wait_is_the_specs(w: World) -> Facts:
    """A node waits for the entry that the spec has noticed, and long enough for any drift.

    `Lease.see` restarts the wait only if `_last` differs from the end of the log, and `may_commit`
    trusts `old_end`.
    """
    mine, time = w.mine, w.time
    for lease in w.leases:
        is_for_it = same(NOTICED.of(lease._last), (mine.noticed_index, mine.noticed_term))
        is_long = holds_of(lease.old_end, lambda end: end >= mine.wait_began + time.wait)
        yield implies(time.has_leases, is_for_it, any_of(mine.noticed_index == 0, is_long))


@clause(rule="a lease needs an entry of the term")
def new_leader_has_no_lease(w: World) -> Facts:
    """A leader has no lease before it has committed an entry of its term.

    `Lease.begin_term` resets `end` for this reason. A lease from an earlier term of the same node
    says nothing about what has been committed since.
    """
    if (leads := _leads_with_leases(w)) is False:
        return
    is_new = all_of(leads, term_at(w.mine.log, w.node.commit_index) != w.node.current_term)
    for lease in w.leases:
        yield implies(is_new, holds_of(lease.end, lambda end: end <= w.time.latest))


@clause(rule="read only within the lease")
def lease_counts_from_the_making(w: World) -> Facts:
    """A lease ends at most `lease_ticks` after the making of the last committed entry.

    `Lease.covers_read` trusts `end`. A follower's wait may begin as soon as it sees the entry, so a
    lease that counted from the commit could outlast that wait.
    """
    time, is_later = w.time, _is_watched_from(w, w.node.commit_index)

    def is_short(end: float) -> bool:
        is_covered = any_of(end <= time.latest, end <= w.spec.lease_began + time.lease)
        return all_of(end <= time.latest + time.lease, implies(is_later, is_covered))

    for lease in w.leases:
        yield implies(_leads_with_leases(w), holds_of(lease.end, is_short))


@clause(rule="read only within the lease")
def batches_precede_their_entries(w: World) -> Facts:
    """The time of a leader's batch is no later than the making of any entry from its first on.

    `Lease.commit` computes `end` from the last batch that it removes. This clause makes that safe
    for whichever entry of the batch is committed.
    """
    leads, holds_the_end = _leads_with_leases(w), batches_hold_their_ends()
    for lease in w.leases if leads is not False else ():
        batches = items_of(lease._batches)

        def is_early(position: int, batches: Any = batches) -> bool:
            first, time = BATCH.of(batches.read(position))
            made = time - w.time.lease if holds_the_end else time
            precedes = implies(_is_watched_from(w, first), made <= w.spec.lease_began)
            return implies(leads, made <= w.time.latest, precedes)

        if is_empty(lease._batches) is not True:
            yield now.run.for_all(0, batches.size - 1, is_early)
