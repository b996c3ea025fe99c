"""`Client`: commands and reads from a process that is no member."""

import asyncio
import math
import os
from collections import deque
from collections.abc import AsyncIterator, Callable, Iterable
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import partial
from typing import Any, Self

from ionian.service.replica.checks import check_number, check_seconds
from ionian.service.replica.client.link import Link
from ionian.service.replica.close_hooks import CloseHooks
from ionian.service.replica.errors import (
    CommandFailed,
    NotApplied,
    OutcomeUnknown,
    ReplicaError,
    ResultLost,
    Stopped,
    Unreadable,
    described,
)
from ionian.service.replica.machine import clients, entries
from ionian.service.replica.machine.values import Codec
from ionian.service.replica.network.certificates import TLS
from ionian.service.replica.network.endpoints import Endpoints
from ionian.service.replica.network.frames import Answer, Outcome, Query, Submit
from ionian.service.replica.system.current import system

_PAUSE = 0.05
"""Seconds to wait before retrying a call that a member has rejected."""
_ERRORS: dict[Outcome, type[ReplicaError]] = {
    "failed": CommandFailed,
    "lost": ResultLost,
}


class _Unread(NotApplied, ValueError):
    """A member cannot decode a command. An upgraded member would reject it for the same reason."""


@dataclass(eq=False)
class _Call:
    seconds: float
    deadline: float = math.inf
    limit: asyncio.Timeout | None = None
    is_in_doubt: bool = False
    """Whether a command was sent to a member that has not refused it."""
    is_decided: bool = False
    has_ended: bool = False
    is_command: bool = False
    waits: bool = False
    problem: str = ""


@dataclass(frozen=True)
class _Session:
    id: int
    nonce: int
    """A random number per session, because a restored cluster reuses session ids."""


class Client:
    """Uses the object of a cluster. Use it in `async with`, and within one event loop.

    Calls fail over from member to member until one serves them. They raise the same errors as a
    replica's calls.

    Args:
        addresses: The `clients` addresses of some members, or of all.
        cluster: The cluster's name.
        tls: The client's certificate and key, and the authority of the members' `client_tls`.
        insecure: Allow plain text beyond loopback.
        timeout: The default timeout in seconds.
        types: The `replicated_types` of the object.
    """

    def __init__(
        self,
        addresses: Iterable[str],
        *,
        cluster: str = "",
        tls: TLS | None = None,
        insecure: bool = False,
        timeout: float = 10.0,
        types: Iterable[type] = (),
    ) -> None:
        is_list = isinstance(addresses, Iterable) and not isinstance(addresses, str | dict)
        if not is_list or not (listed := list(addresses)):
            raise TypeError(f'addresses must be like ["127.0.0.1:8001"]; got {addresses!r}')
        if not isinstance(cluster, str) or not isinstance(insecure, bool):
            raise TypeError("cluster must be a str, and insecure a bool")
        endpoints = Endpoints(tls, insecure)
        for address in listed:
            endpoints.parse(address)
        self._timeout = check_seconds("timeout", timeout)
        self._codec = Codec(types)
        self._link = Link(listed, cluster, endpoints)
        self._connecting: asyncio.Task[None] | None = None
        self._process = 0
        self._is_closed = False
        self._close_hooks = CloseHooks()
        self._calls: dict[_Call, None] = {}
        self._session: _Session | None = None
        self._registering = asyncio.Lock()
        self._window = asyncio.Semaphore(clients.WINDOW)
        self._numbered: deque[_Call] = deque()
        """The commands from `_oldest` on."""
        self._oldest = 0
        self._given_up: set[int] = set()
        """The commands that have ended for the caller, but may still be in flight."""
        self._has_advanced = asyncio.Event()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Abort the pending calls, and close the connection."""
        try:
            await self._close_hooks.run()
        finally:
            await self._disconnect()

    async def _disconnect(self) -> None:
        self._is_closed = True
        for call in self._calls:
            if call.limit is not None and not call.limit.expired():
                call.limit.reschedule(0)
        if self._connecting is not None:
            self._connecting.cancel()
            await asyncio.wait([self._connecting])

    async def submit(
        self, command: object, *, timeout: float | None = None, version: int = 1
    ) -> Any:
        """Apply a command once, and return what `apply` returns.

        Calls that overlap are applied in any order. A command that was cancelled or has timed out
        is never applied after one that was submitted since.
        """
        data = entries.encode_command(command, self._codec)
        check_number("version", version)
        async with self._calling(timeout) as call, self._numbering(call) as number:

            def request(call_number: int, seconds: float) -> Submit:
                place = (session.id, session.nonce, number, self._oldest)
                return Submit(call_number, seconds, *place, data, version)

            while True:
                session = await self._register(call)
                answer = await self._insist(call, request, number)
                if answer.outcome != "expired":
                    return self._result(call, answer)
                if self._session == session:
                    self._session = None
                if call.is_in_doubt:  # else it was never applied, and the next session may do so
                    return self._result(call, answer)

    async def read(self, question: object, *, timeout: float | None = None) -> Any:
        """What the object's `query(question)` returns, after every acknowledged command."""
        return await self._query(question, timeout, waits=False)

    async def wait_for(self, question: object, *, timeout: float | None = None) -> Any:
        """The first answer of `query(question)` that is true. Raises NotApplied at the timeout.

        It misses no change, except while it moves to another member.
        """
        return await self._query(question, timeout, waits=True)

    async def _query(self, question: object, timeout: float | None, waits: bool) -> Any:
        if callable(question):
            raise TypeError("a client cannot send a function; pass a value for the object's query")
        data = entries.encode_command(question, self._codec)
        async with self._calling(timeout) as call:
            call.waits = waits
            answer = await self._insist(call, partial(Query, question=data, waits=waits))
            return self._result(call, answer)

    @asynccontextmanager
    async def _calling(self, timeout: float | None) -> AsyncIterator[_Call]:
        call = _Call(self._timeout if timeout is None else check_seconds("timeout", timeout))
        self._start()
        call.deadline = system().monotonic() + call.seconds
        self._calls[call] = None
        try:
            async with asyncio.timeout(None if math.isinf(call.seconds) else call.seconds) as limit:
                call.limit = limit
                yield call
        except TimeoutError:
            reason = f"timed out: {call.problem or self._obstacle(call)}"
            error = Stopped("the client is closed") if self._is_closed else NotApplied(reason)
            raise _in_view_of(call, error) from None
        finally:
            del self._calls[call]

    def _obstacle(self, call: _Call) -> str:
        if self._link.is_up:
            unheard = "as far as the client has heard, the query has not become true"
            return unheard if call.waits else "the member has not answered"
        return "; ".join(f"{at}: {problem}" for at, problem in self._link.problems.items())

    def _start(self) -> None:
        if self._is_closed:
            raise Stopped("the client is closed")
        if self._connecting is None:
            self._process = os.getpid()
            self._connecting = asyncio.create_task(self._link.keep_connected())
        elif self._process != os.getpid():  # two processes would number their commands alike
            raise RuntimeError("the client belongs to the parent process; make one after the fork")
        elif self._connecting.get_loop() is not asyncio.get_running_loop():
            raise RuntimeError("a Client belongs to one event loop; threads need a BlockingClient")

    @asynccontextmanager
    async def _numbering(self, call: _Call) -> AsyncIterator[int]:
        await self._window.acquire()
        number = self._oldest + len(self._numbered)
        self._numbered.append(call)
        call.is_command = True
        try:
            yield number
        finally:
            call.has_ended = True
            if call.is_in_doubt and not call.is_decided:
                self._given_up.add(number)
            while self._numbered and self._numbered[0].has_ended:
                self._numbered.popleft()
                if self._oldest in self._given_up:
                    self._given_up.remove(self._oldest)
                    self._has_advanced.set()
                self._oldest += 1
                self._window.release()

    async def _register(self, call: _Call) -> _Session:
        def request(call_number: int, seconds: float) -> Submit:
            nothing = self._codec.encode(None)
            return Submit(call_number, seconds, clients.NEW_SESSION, nonce, 0, 0, nothing, 1)

        if self._session is None:
            async with self._registering:
                if self._session is None:
                    nonce = system().random.getrandbits(63)
                    answer = await self._insist(call, request)
                    self._session = _Session(self._result(call, answer), nonce)
        return self._session

    async def _insist(
        self,
        call: _Call,
        request: Callable[[int, float], Submit | Query],
        number: int | None = None,
    ) -> Answer:
        """Ask until a member decides the call. A command has a number."""
        while True:
            await self._link.wait_connected()
            if self._given_up and number is not None and min(self._given_up) < number:
                # The session rejects everything before the oldest pending command. Once that is
                # past the abandoned command, this one fences it off.
                self._has_advanced.clear()
                await self._has_advanced.wait()
                continue
            seconds = max(call.deadline - system().monotonic(), _PAUSE)
            was_in_doubt = call.is_in_doubt
            call.is_in_doubt |= number is not None
            call.problem = ""
            answer = await self._link.ask(request(next(self._link.call_numbers), seconds))
            if answer is None:
                continue
            if answer.outcome in ("unavailable", "refused", "expired", "invalid"):
                call.is_in_doubt = was_in_doubt
            if answer.outcome not in ("unavailable", "unknown"):
                call.is_decided = number is not None and answer.outcome in ("ok", *_ERRORS)
                return answer
            call.problem = answer.data.decode(errors="replace")
            await asyncio.sleep(_PAUSE)

    def _result(self, call: _Call, answer: Answer) -> Any:
        if answer.outcome == "ok":
            try:
                return self._codec.decode(answer.data)
            except Unreadable as error:
                kind: type[Exception] = ResultLost if call.is_in_doubt else NotApplied
                raise kind(f"the result holds {error}; name its class in types=") from None
            except Exception as error:  # as a ValueError, it would mean that the member refused
                if not call.is_decided:
                    raise
                why = f"its result cannot be decoded: {described(error)}"
                raise ResultLost(f"the command was applied, but {why}") from error
        text = answer.data.decode(errors="replace")
        if answer.outcome in _ERRORS:
            raise _ERRORS[answer.outcome](text)
        if answer.outcome == "invalid" and not call.is_in_doubt:
            kind = _Unread if call.is_command else ValueError
            raise kind(f"the member cannot serve the call: {text}")
        raise _in_view_of(call, NotApplied(text))


def _in_view_of(call: _Call, error: NotApplied) -> ReplicaError:
    if call.is_in_doubt:
        return OutcomeUnknown(f"the command may or may not be applied; {error}")
    return error
