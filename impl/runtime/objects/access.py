"""The same calls for a replica and for a client."""

from __future__ import annotations

from typing import Any, TypeAlias

from impl.runtime.client.client import Client
from impl.runtime.objects.store import Objects
from impl.runtime.replica.replica import Replica

Home: TypeAlias = Replica[Objects] | Client
_BLOCKING = "for a blocking one, make and use the object within its method `run`"


class Access:
    """A timeout of None is that of the replica or the client."""

    def __init__(self, home: Home, name: str) -> None:
        if not isinstance(home, Replica | Client):
            raise TypeError(f"an object needs a Replica or a Client, not {home!r:.80}; {_BLOCKING}")
        if isinstance(home, Replica) and not isinstance(home._machine, Objects):
            raise TypeError("an object needs a replica of Objects: write Replica(Objects(), ...)")
        if type(name) is not str:
            raise TypeError(f"the name of an object must be a str; got {name!r}")
        self._home = home

    async def do(self, *command: object, timeout: float | None = None) -> Any:
        """Submit a command."""
        return await self._home.submit(command, timeout=timeout)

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
