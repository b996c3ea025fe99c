"""`Dict`, `Queue` and `Lock`. Each is a name within the `Objects` of a cluster.

A handle is cheap, so make as many as you like. `kind` is the type of the values. It declares
that class, and those of its fields; plain values need none.
"""

import asyncio
import math
from collections.abc import AsyncIterator, Collection, Hashable
from contextlib import asynccontextmanager
from typing import Any, cast

from ionian.service.replica.errors import NotApplied, OutcomeUnknown, Unreadable
from ionian.service.replica.machine.entries import encode_command
from ionian.service.replica.machine.values import codec_for
from ionian.service.replica.objects.access import Access, Home, Owner
from ionian.service.replica.objects.claim_guard import OWN_SHARE
from ionian.service.replica.objects.claiming import Claim, check_period
from ionian.service.replica.objects.decoding import decoder_for
from ionian.service.replica.objects.store import LOCK, QUEUE
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import shielded

_ANY_PLAIN = cast("type[Any]", object)


class _Values[T]:
    _records: str
    """With the object's name, it names the dict of defaults. No user's name is a tuple."""

    def __init__(self, home: Home, name: str, kind: type[T] = _ANY_PLAIN) -> None:
        self.name = name
        self._access = Access(home, name)
        self._codec = codec_for(cast("Hashable", kind))
        self._decoder = decoder_for(cast("Hashable", kind))

    async def _value(self, data: bytes) -> T:
        try:
            return cast("T", self._decoder.complete.decode(data))
        except Unreadable:
            pass
        return (await self._values([data]))[0]

    async def _values(self, stored: Collection[bytes]) -> list[T]:
        try:
            return await self._decoder.decode(stored, self._access, (self._records, self.name))
        except Unreadable as error:
            fix = "pass its class as the third argument"
            raise TypeError(f"{self.name!r} holds {error}; {fix}") from None


class Dict[T](_Values[T]):
    """A dict with string keys. Each call is atomic and linearizable. None means an absent key."""

    _records = "defaults of a dict"

    async def get(self, key: str) -> T | None:
        """The value of a key."""
        data = await self._access.ask("get", self.name, _checked(key))
        return None if data is None else await self._value(data)

    async def items(self) -> dict[str, T]:
        """All keys and values."""
        items = await self._access.ask("items", self.name)
        return dict(zip(items, await self._values(items.values()), strict=True))

    async def set(self, key: str, value: T | None) -> None:
        """Give a key a value. None deletes it."""
        await self._access.do("set", self.name, _checked(key), self._data(value))

    async def replace(self, key: str, old: T | None, new: T | None) -> bool:
        """Set a key only if its value equals `old`. Returns whether it did."""
        data = self._data(new)
        while True:  # equal values may have different bytes, so this process compares them
            present = await self._access.ask("get", self.name, _checked(key))
            value = None if present is None else await self._value(present)
            if value != old:
                return False
            if await self._access.do("swap", self.name, key, present, data):
                return True

    async def wait_for(self, key: str, *, timeout: float = math.inf) -> T:
        """The value of a key, as soon as it has one. Raises NotApplied at the timeout."""
        question = ("get", self.name, _checked(key))
        return await self._value(await self._access.wait_for(*question, timeout=timeout))

    def _data(self, value: T | None) -> bytes | None:
        return None if value is None else encode_command(value, self._codec)


def _checked(key: str) -> str:
    if type(key) is not str:
        raise TypeError(f"a key must be a str; got {key!r:.80}")
    return key


class Queue[T](_Values[T]):
    """A FIFO queue. Each item is processed at least once."""

    _records = "defaults of a queue"

    async def put(self, item: T) -> None:
        """Add an item."""
        await self._access.do("put", self.name, encode_command(item, self._codec))

    async def size(self) -> int:
        """The number of items that wait. Taken ones do not count."""
        return int(await self._access.ask("size", self.name))

    @asynccontextmanager
    async def take(self, *, seconds: float = 10, timeout: float = math.inf) -> AsyncIterator[T]:
        """Wait for an item, and give it to the block. The item is removed if the block succeeds.

        After an exception it goes to the back of the queue. If this process dies, another one
        gets it after `seconds`. Raises NotApplied at the timeout, and ClaimLost.
        """
        claim = Claim(self._access, QUEUE, self.name, seconds)
        await claim.take(timeout)
        async with claim.kept():
            try:
                item = await self._value(claim.item)
            except NotApplied, asyncio.CancelledError:
                claim.failure = "unused"
                raise
            yield item


class Lock:
    """A lock that expires `seconds` after its last renewal, with increasing fencing tokens.

    A paused holder does not know that its lock has expired. So pass the token to whatever the lock
    protects, and refuse lower tokens there.
    """

    def __init__(self, home: Home, name: str, *, seconds: float = 10) -> None:
        self.name = name
        self._access = Access(home, name)
        self._seconds = check_period(seconds)
        self._last: Owner | None = None

    @asynccontextmanager
    async def hold(self, *, timeout: float = math.inf) -> AsyncIterator[int]:
        """Wait for the lock, give the block its token, and renew the lock while the block runs.

        Raises NotApplied at the timeout. If no renewal succeeds in time, the block is cancelled,
        and ClaimLost is raised.
        """
        claim = await self._take(timeout)
        async with claim.kept():
            yield claim.token

    async def acquire(self, *, timeout: float = math.inf) -> int:
        """Wait for the lock, and return its token. Nothing renews it."""
        return (await self._take(timeout)).token

    async def renew(self, token: int) -> bool:
        """Renew the lock. Returns False if another holder has taken over."""
        owner = self._owner(token)
        sent_at = system().uptime()
        if not await self._access.do("renew", LOCK, self.name, owner.name if owner else token):
            return False
        if owner is None:
            return True
        try:
            if await self._may_have_successor(owner):
                await self.release(token)
                return False
        except NotApplied as error:  # that is true of the later step, but not of the renewal
            unsure = "the lock was renewed, but may have had another holder meanwhile"
            raise OutcomeUnknown(f"{unsure}; {error}") from error
        owner.renewed_at = sent_at
        return True

    async def _may_have_successor(self, owner: Owner) -> bool:
        """After an expiry, another may have taken over, and a restore may have undone that."""
        if system().uptime() < owner.renewed_at + OWN_SHARE * owner.seconds:
            return False
        _, delay = await self._access.ask("start", LOCK, self.name, owner.name) or (None, math.inf)
        return bool(delay > 0)

    async def release(self, token: int) -> bool:
        """Release the lock. Returns False if another holder has taken over."""
        is_done = True
        owner = self._owner(token)
        ending = self._access.do("end", LOCK, self.name, owner.name if owner else token, is_done)
        return bool(await shielded(self._access.in_background(ending)))

    async def _take(self, timeout: float) -> Claim:
        claim = Claim(self._access, LOCK, self.name, self._seconds)
        await claim.take(timeout)
        self._last = Owner(claim.owner, claim.token, self._seconds, claim.sent_at)
        self._access.note_owner(self.name, self._last)
        return claim

    def _owner(self, token: int) -> Owner | None:
        """The lock's owner if it was acquired here, since an old restore may reuse tokens."""
        if self._last is not None and self._last.token == token:
            return self._last
        return self._access.owner_of(self.name, token)
