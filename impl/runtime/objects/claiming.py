"""Takes a claim on a lock or on an item, and keeps it while a block runs."""

from __future__ import annotations

import asyncio
import math
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass

from impl.runtime.checks import check_seconds
from impl.runtime.errors import ClaimLost, NotApplied, OutcomeUnknown, Stopped
from impl.runtime.objects.access import Access
from impl.runtime.objects.guard import Guard
from impl.runtime.objects.store import LOCK, Chance
from impl.runtime.system.present import system

_RENEWALS = 4
"""In each period."""
_PAUSE = 0.05
_GRACE = 1.0
"""Seconds that a call to the cluster may last beyond the caller's timeout, which may be 0."""


@dataclass(frozen=True)
class Claim:
    """A claim that was just taken."""

    token: int
    sent_at: float
    """When its command left. No member's clock began earlier."""


class Claims:
    """Those on one lock or queue. Each lasts `seconds` from its last renewal."""

    def __init__(self, access: Access, kind: str, name: str, seconds: float) -> None:
        if math.isinf(check_seconds("seconds", seconds)):
            raise ValueError("seconds must be finite, since a claim of a dead process must expire")
        self._access = access
        self._place = (kind, name)
        self._seconds = float(seconds)

    async def take(self, timeout: float) -> Claim:
        """Wait for a free or an expired one. With a timeout of 0, this tries once."""
        if timeout != 0:
            check_seconds("timeout", timeout)
        now = system().monotonic
        deadline = now() + timeout
        while True:
            patience = max(deadline - now(), 0) + _GRACE
            chance = Chance(*await self._access.ask("chance", *self._place, timeout=patience))
            if chance.is_free or chance.seconds_left <= 0:
                if claim := await self._try(chance, deadline):
                    return claim
            elif (left := min(chance.seconds_left, deadline - now())) > 0:
                await self._wait(chance, left)
                continue
            if now() >= deadline:
                kind, name = self._place
                state = "is held" if kind == LOCK else "is empty"
                raise NotApplied(f"timed out: the {kind} {name!r} {state}")

    async def _try(self, chance: Chance, deadline: float) -> Claim | None:
        command: tuple[object, ...] = ("claim", *self._place, self._seconds)
        if chance.seconds_left <= 0:
            command = ("replace", *self._place, self._seconds, chance.token, chance.renewals)
        timeout = max(deadline - system().monotonic(), 0) + _GRACE
        sent_at = system().uptime()
        token = await self._access.do(*command, timeout=timeout)
        # If the answer was slow, as across an election, too little of the time is left.
        while token and system().uptime() - sent_at > self._seconds / 2:
            sent_at = system().uptime()
            if not await self._access.do("renew", *self._place, token, timeout=timeout):
                return None
            if system().uptime() - sent_at > self._seconds / 2 and system().monotonic() > deadline:
                raise NotApplied(f"the cluster is too slow for a claim of {self._seconds:g} s")
        return Claim(token, sent_at) if token else None

    async def _wait(self, chance: Chance, seconds: float) -> None:
        question = ("is_free_or_newer", *self._place, chance.last_token)
        try:
            await self._access.wait_for(*question, timeout=seconds)
        except Stopped:
            raise
        except NotApplied:
            await asyncio.sleep(min(seconds, _PAUSE))

    async def renew(self, token: int, timeout: float | None = None) -> bool:
        """Begin its time anew. False if it has ended."""
        return bool(await self._access.do("renew", *self._place, token, timeout=timeout))

    async def end(self, token: int, is_done: bool, timeout: float | None = None) -> bool:
        """End it. An item that is not done goes back. False if it had ended already."""
        return bool(await self._access.do("end", *self._place, token, is_done, timeout=timeout))

    async def item(self, token: int, timeout: float) -> bytes | None:
        """Read, and not the result of a command: a large result does not survive a failover."""
        question = ("item", *self._place, token)
        item: bytes | None = await self._access.ask(*question, timeout=timeout + _GRACE)
        return item

    @asynccontextmanager
    async def kept(self, claim: Claim) -> AsyncIterator[None]:
        """Renew a claim while the block runs, and end it afterwards.

        Raises:
            ClaimLost: It was not renewed in time. The block was cancelled, or has run too long.
        """
        guard = Guard(self._seconds, claim.sent_at, self._lost())
        try:
            with guard:
                renewing = asyncio.create_task(self._keep_renewing(claim, guard))
                try:
                    yield
                finally:
                    renewing.cancel()
        except BaseException:
            if not guard.is_lost:
                with suppress(NotApplied, OutcomeUnknown):  # it then expires
                    await self.end(claim.token, is_done=False, timeout=self._seconds)
            raise
        was_held = not guard.is_overdue
        with suppress(NotApplied, OutcomeUnknown):
            was_held = await self.end(claim.token, is_done=True, timeout=self._seconds)
        if not was_held:
            raise self._lost()

    async def _keep_renewing(self, claim: Claim, guard: Guard) -> None:
        sent_at = claim.sent_at
        while not guard.is_lost:
            await asyncio.sleep(sent_at + self._seconds / _RENEWALS - system().uptime())
            sent_at = system().uptime()
            with suppress(NotApplied, OutcomeUnknown):
                if await self.renew(claim.token, self._seconds):
                    guard.extend(sent_at)
                else:
                    guard.lose()

    def _lost(self) -> ClaimLost:
        kind, name = self._place
        late = f"the claim on the {kind} {name!r} was not renewed within {self._seconds:g} s"
        return ClaimLost(f"{late}, so another process may have taken over")
