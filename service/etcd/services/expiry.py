"""The leader revokes expired leases.

It counts a lease's time from the moment at which it sees the renewal, on its own monotonic clock.
So a lease may end late, but never early. A new leader restarts all timers.
"""

import asyncio
from contextlib import suppress
from itertools import islice
from time import monotonic, time
from typing import NamedTuple

from sortedcontainers import SortedList

from ionian.service.etcd.services.member import Member
from ionian.service.etcd.store import commands
from ionian.service.etcd.store.incremental import paced
from ionian.service.etcd.store.store import Store
from ionian.service.replica.errors import NotApplied
from ionian.service.replica.machine.long_work import LongWork

_GLANCE = 0.1
"""Seconds between two checks of the leases."""
_AT_ONCE = 1000


class _Timer(NamedTuple):
    deadline: float
    lease: int
    renewal: int


class _Timers:
    """The deadlines of one term. Only queries change them, so no two threads do at once."""

    def __init__(self) -> None:
        self._by_lease: dict[int, _Timer] = {}
        self._by_deadline: SortedList[_Timer] = SortedList()
        self._seen = 0

    def due(self, store: Store) -> list[_Timer] | LongWork[list[_Timer]]:
        """Some expired leases. They stay due until the store has removed them."""
        stale = len(self._by_lease) if self._has_many_revoked(store) else 0
        return paced(store.leases.renewals - self._seen + stale, lambda: self._due(store))

    def _has_many_revoked(self, store: Store) -> bool:
        return len(self._by_lease) > 2 * len(store.leases.by_id) + _AT_ONCE

    def _due(self, store: Store) -> list[_Timer]:
        now = monotonic()
        leases = store.leases
        for lease in leases.renewed_after(self._seen):
            self._forget(lease.id)
            timer = self._by_lease[lease.id] = _Timer(now + lease.ttl, lease.id, lease.renewal)
            self._by_deadline.add(timer)
        self._seen = leases.renewals
        over = [timer for timer in islice(self._by_deadline, _AT_ONCE) if timer.deadline <= now]
        for timer in list(self._by_deadline) if self._has_many_revoked(store) else over:
            if timer.lease not in leases.by_id:
                self._forget(timer.lease)
        return [timer for timer in over if timer.lease in leases.by_id]

    def _forget(self, lease: int) -> None:
        if timer := self._by_lease.pop(lease, None):
            self._by_deadline.remove(timer)


async def end_leases(member: Member) -> None:
    """Time the leases in each term that this member leads. This never ends."""
    while True:
        if member.leader == member.id:
            with suppress(NotApplied):
                await _lead(member, member.term)
        await asyncio.sleep(_GLANCE)


async def _lead(member: Member, term: int) -> None:
    def stored_term(store: Store) -> int:
        return store.leases.term

    # A restored cluster begins at term 1 again, but its store accepts only increasing terms.
    number = max(term, await member.replica.read(stored_term) + 1)
    if member.replica.status().term != term:
        return
    await member.insist(commands.Lead(number, time()))
    timers = _Timers()
    while (member.leader, member.term) == (member.id, term):
        due = await member.look(timers.due)
        if due and await member.look(stored_term) != number:
            return
        ends = [member.submit(commands.Expire(timer.lease, timer.renewal, number)) for timer in due]
        await asyncio.gather(*ends, return_exceptions=True)  # what has failed is due again
        await asyncio.sleep(_GLANCE)
