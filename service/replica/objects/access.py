"""One interface to a replica or a client."""

import asyncio
from collections.abc import Coroutine
from dataclasses import dataclass
from typing import Any
from weakref import WeakKeyDictionary

from ionian.service.replica.client.client import Client
from ionian.service.replica.machine import values
from ionian.service.replica.member.operations import submit
from ionian.service.replica.member.replica import Replica
from ionian.service.replica.objects.store import Objects


@dataclass
class Owner:
    """The owner of a lock that was acquired without `async with`."""

    name: bytes
    token: int
    seconds: float
    renewed_at: float


type Home = Replica[Objects] | Client
_BLOCKING = "for a blocking one, make and use the object within its method `run`"
_MAX_OWNERS = 4096
_owners = WeakKeyDictionary[Home, dict[tuple[str, int], Owner]]()
"""The owners of the latest locks that each home has acquired, by name and token."""
_background: set[asyncio.Task[Any]] = set()
"""The event loop keeps only weak references to its tasks."""


class Access:
    """Calls a replica or a client. A timeout of None means its default timeout."""

    def __init__(self, home: Home, name: str) -> None:
        if not isinstance(home, Replica | Client):
            raise TypeError(f"an object needs a Replica or a Client, not {home!r:.80}; {_BLOCKING}")
        if isinstance(home, Replica) and not isinstance(home._machine, Objects):
            raise TypeError("an object needs a replica of Objects: write Replica(Objects(), ...)")
        if type(name) is not str:
            raise TypeError(f"the name of an object must be a str; got {name!r}")
        self.close_hooks = home._close_hooks
        self._home = home

    async def do(self, *command: object, timeout: float | None = None) -> Any:
        """Submit a command."""
        return await self._home.submit(command, timeout=timeout)

    async def do_newer(self, *command: object, timeout: float) -> Any:
        """Submit a command that needs format 2, which the entries of plain commands avoid."""
        if isinstance(self._home, Client):
            return await self._home.submit(command, timeout=timeout)
        return await submit.submit(self._home._running(), values.encode(command), timeout, 1)

    async def ask(self, *question: object, timeout: float | None = None) -> Any:
        """Read."""
        if isinstance(self._home, Client):
            return await self._home.read(question, timeout=timeout)
        return await self._home.read(lambda objects: objects.query(question), timeout=timeout)

    async def wait_for(self, *question: object, timeout: float) -> Any:
        """Wait for a true answer."""
        if isinstance(self._home, Client):
            return await self._home.wait_for(question, timeout=timeout)
        return await self._home.wait_for(lambda objects: objects.query(question), timeout=timeout)

    def in_background[T](self, work: Coroutine[object, None, T]) -> asyncio.Task[T]:
        """Begin calls that outlive their caller. They must end when the home is closed."""
        task = asyncio.create_task(work)
        _background.add(task)
        task.add_done_callback(_background.discard)
        return task

    def note_owner(self, name: str, owner: Owner) -> None:
        """Remember a lock's owner for all handles at this home."""
        owners = _owners.setdefault(self._home, {})
        owners[name, owner.token] = owner
        if len(owners) > _MAX_OWNERS:
            del owners[next(iter(owners))]

    def owner_of(self, name: str, token: int) -> Owner | None:
        """None if the token comes from elsewhere."""
        return _owners.get(self._home, {}).get((name, token))
