"""The port for clients. It accepts only calls, so no client can act as a member."""

import asyncio
from collections.abc import Callable
from contextlib import closing
from functools import partial
from threading import Lock
from typing import Any

from ionian.service.replica.errors import (
    CommandFailed,
    NotApplied,
    OutcomeUnknown,
    Overloaded,
    ResultLost,
    Stopped,
    described,
)
from ionian.service.replica.machine import clients, entries, values
from ionian.service.replica.machine.long_work import LongWork, state_of
from ionian.service.replica.member.client_requests.commands import NotForwarded
from ionian.service.replica.member.client_requests.reads import Kind
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.operations import submit
from ionian.service.replica.network.connection import MAX_FRAME, BadPeer, Connection
from ionian.service.replica.network.frames import (
    Answer,
    Cancel,
    Frame,
    Hello,
    Outcome,
    Query,
    Submit,
)
from ionian.service.replica.network.listener import Listener
from ionian.service.replica.system.sockets import Accepted
from ionian.service.replica.tasks import logger

MAX_CLIENTS = 1000
MAX_CALLS = 4096
"""The limit on one client's pending calls."""
MAX_BACKLOG = 16 << 20
"""Bytes of answers that wait for one client. Beyond that, it must ask again later."""
_MAX_QUEUE = 256 << 20
MAX_ANSWER = MAX_FRAME - 100
_IDLE = 30.0
"""Seconds after which a client that has sent not even a ping counts as gone."""
_OUTCOMES: dict[type[BaseException], Outcome] = {
    clients.Expired: "expired",
    Overloaded: "unavailable",
    Stopped: "unavailable",
    NotForwarded: "unavailable",
    NotApplied: "refused",
    OutcomeUnknown: "unknown",
    CommandFailed: "failed",
    ResultLost: "lost",
}
"""The errors that state their outcome. That of any other error depends on the call's stage."""


class ClientPort:
    """Accepts the clients of one node."""

    def __init__(self, driver: Driver) -> None:
        self._driver = driver
        self._listener = Listener(driver.tasks, self._accept)
        self._count = 0

    async def start(self, address: str) -> None:
        """Listen until the node ends."""
        await self._listener.start(*self._driver.settings.client_endpoints.parse(address))

    def trouble(self) -> str:
        """Why a client should try another member; empty if it need not."""
        driver = self._driver
        if driver.ending is not None or not driver.takes_commands:
            return f"node {driver.id} is closed"
        if driver.reaches_leader() and driver.upgrade.lacks_defaults():
            return f"node {driver.id} has not yet read its defaults from the log"
        is_useful = driver.reaches_leader() and driver.comparison.tally.dispute is None
        return driver.announced_trouble() or ("" if is_useful else driver.obstacle())

    async def _accept(self, accepted: Accepted) -> None:
        settings = self._driver.settings
        patience = settings.dialing.patience
        try:
            with closing(await settings.client_endpoints.accept(accepted, patience)) as connection:
                hello = await connection.receive(Hello, patience)
                is_full = self._count >= MAX_CLIENTS
                trouble = f"it has {MAX_CLIENTS} clients" if is_full else self.trouble()
                connection.send(Hello(settings.cluster, trouble))
                if hello.cluster == settings.cluster and not trouble:
                    self._listener.trust(accepted)
                    await self._serve(connection)
        except OSError as error:
            logger.debug("node %d: a client's connection has ended: %r", self._driver.id, error)

    async def _serve(self, connection: Connection) -> None:
        guest = _ClientConnection(self._driver, connection, self.trouble)
        connection.trust(guest.reason_to_move)
        watching = self._driver.tasks.spawn(self._drop_if_gone(connection))
        self._count += 1
        try:
            await connection.serve(guest.handle)
        finally:
            self._count -= 1
            watching.cancel()
            guest.leave()

    async def _drop_if_gone(self, connection: Connection) -> None:
        while self._driver.now() - (connection.heard_at or 0) < _IDLE:
            await asyncio.sleep(_IDLE / 3)
        connection.close()


class _ClientConnection:
    """The calls on one client's connection."""

    def __init__(self, driver: Driver, connection: Connection, trouble: Callable[[], str]) -> None:
        self._driver = driver
        self._connection = connection
        self._trouble = trouble
        self._codec = driver.applier.sessions.reading.defaults.for_clients
        self._calls: dict[int, asyncio.Future[Any]] = {}
        self._sizes: dict[int, int] = {}
        """The size of the read results that are computed but not yet sent."""
        self._computed = 0
        self._counting = Lock()
        self._has_submitted = False
        connection.max_queue = _MAX_QUEUE

    def reason_to_move(self) -> str:
        """What the pongs say. A client that only reads may stay where nothing is forwarded."""
        refusal = self._driver.refusal_to_forward() if self._has_submitted else ""
        return self._trouble() or refusal

    def handle(self, frame: Frame) -> None:
        if isinstance(frame, Cancel):
            if frame.call in self._calls:
                self._calls[frame.call].cancel()
        elif isinstance(frame, Submit | Query) and frame.call not in self._calls:
            self._begin(frame)
        else:
            raise BadPeer(f"unexpected frame {type(frame).__name__}")

    def leave(self) -> None:
        for result in self._calls.values():
            result.cancel()

    def _begin(self, frame: Submit | Query) -> None:
        try:
            if trouble := self._trouble():
                raise Stopped(trouble)
            if len(self._calls) >= MAX_CALLS:
                raise Overloaded(
                    f"{MAX_CALLS} calls of this client are pending; start fewer at once"
                )
            self._check_backlog()
            result = self._submit(frame) if isinstance(frame, Submit) else self._query(frame)
        except Exception as error:  # from bytes of any kind
            self._fail(frame.call, error, "invalid")
        else:
            self._calls[frame.call] = result
            end = self._end_command if isinstance(frame, Submit) else self._end_query
            result.add_done_callback(partial(end, frame.call))

    def _check_backlog(self) -> None:
        if self._connection.queued + self._computed > MAX_BACKLOG:
            raise Overloaded("this client has too many unread answers")

    def _submit(self, frame: Submit) -> asyncio.Future[Any]:
        self._has_submitted = True
        if not frame.oldest <= frame.number < frame.oldest + clients.WINDOW:
            raise ValueError(f"a client has at most {clients.WINDOW} commands in flight")
        # In the log, a command that cannot be read would stop every node.
        command = entries.encode_command(self._codec.decode(frame.command), self._codec)
        ticket = clients.Ticket(frame.session, frame.nonce, frame.number, frame.oldest, command)
        return submit.submit(self._driver, clients.encode(ticket), frame.timeout, frame.version)

    def _query(self, frame: Query) -> asyncio.Future[Any]:
        if not frame.question:
            self._driver.wake()
            return self._driver.reads.add(lambda _: b"", frame.timeout, Kind.LINEARIZABLE)
        machine = self._driver.applier.sessions.machine
        if not callable(getattr(machine, "query", None)):
            raise TypeError(f"{type(machine).__name__}.query is missing; clients read through it")
        question = self._codec.decode(frame.question)

        def query(machine: Any) -> object:
            if not frame.waits:
                self._check_backlog()
            answer = machine.query(question)
            if type(answer) is LongWork:
                return LongWork(lambda: self._count(frame.call, self._encoded(answer.result())))
            keeps_waiting = frame.waits and not state_of(answer)
            return self._count(frame.call, b"" if keeps_waiting else self._encoded(answer)) or None

        kind = Kind.WAITING if frame.waits else Kind.LINEARIZABLE
        result = self._driver.reads.add(query, frame.timeout, kind)
        self._driver.wake()
        return result

    def _count(self, call: int, data: bytes) -> bytes:
        with self._counting:  # long work ends in a thread, perhaps after its call
            if call in self._calls:
                self._computed += len(data) - self._sizes.get(call, 0)
                self._sizes[call] = len(data)
        return data

    def _encoded(self, returned: object) -> bytes:
        self._codec.check_size(state_of(returned), MAX_ANSWER, "the result")
        return self._codec.encode(state_of(returned), values.MAX_STATE_DEPTH)

    def _end_command(self, call: int, result: asyncio.Future[Any]) -> None:
        """Answer a command that was accepted, so only `Commands` can say that it is not applied."""
        del self._calls[call]
        if result.cancelled():
            return
        if (failure := result.exception()) is not None:
            self._fail(call, failure, "unknown")
            return
        try:
            data = _within_limit(self._encoded(result.result()))
        except Exception as error:  # the user's classes take part, and may raise anything
            lost = f"the command was applied, but its result cannot be sent: {described(error)}"
            self._fail(call, ResultLost(lost), "lost")
        else:
            self._send(Answer(call, "ok", data))

    def _end_query(self, call: int, result: asyncio.Future[bytes]) -> None:
        del self._calls[call]
        with self._counting:
            self._computed -= self._sizes.pop(call, 0)
        if result.cancelled():
            return
        try:
            data = _within_limit(result.result())
        except Exception as error:
            self._fail(call, error, "invalid")
        else:
            self._send(Answer(call, "ok", data))

    def _fail(self, call: int, error: BaseException, by_stage: Outcome) -> None:
        outcome = _OUTCOMES.get(type(error), by_stage)
        self._send(Answer(call, outcome, described(error)[:2000].encode(errors="replace")))

    def _send(self, answer: Answer) -> None:
        if self._connection.is_full:  # the client does not read
            self._connection.close()
        self._connection.send(answer)


def _within_limit(data: bytes) -> bytes:
    if len(data) > MAX_ANSWER:
        raise ValueError(f"the result has {len(data)} bytes, and the limit is {MAX_ANSWER}")
    return data
