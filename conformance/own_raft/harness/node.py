"""`AsyncNode`, the class that the adapter of an asyncio Raft extends."""

import asyncio
import copy
import inspect
import random
import traceback
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from enum import Enum
from itertools import count
from typing import Any, ClassVar, NamedTuple, NoReturn

from ionian.conformance.own_raft.harness.clock import Clocks
from ionian.conformance.own_raft.harness.fields import (
    as_message,
    as_reply,
    fields_of,
    pairs_of,
)
from ionian.conformance.own_raft.harness.loop import NodeLoop, is_programming_error
from ionian.conformance.own_raft.harness.replies import Replies
from ionian.conformance.own_raft.node import Disk, Message
from ionian.conformance.own_raft.values import OTHER, described, packed, unpacked
from ionian.errors import IonianError

_ELECTION_TICKS = 12
_CALL_TICKS = 40
"""A call fails after this many ticks without a reply."""
_TRIALS = 10
_MAX_TIMERS = 50_000
_HOOKS = ("start", "handle", "submit")


class Unreachable(ConnectionError, TimeoutError):
    """A call got no reply."""


class State(NamedTuple):
    """What `AsyncNode.state` returns."""

    term: int
    voted_for: str | None
    role: object
    commit_index: int
    log: Sequence[Any]


class Pause(NamedTuple):
    """A state within an event, and the number of messages that the node had sent by then."""

    state: State
    sent: int


@dataclass(frozen=True)
class _Envelope:
    method: str
    call: int | None = field(repr=False)
    """None if the sender awaits no reply."""
    is_reply: bool
    data: bytes = field(repr=False)

    def __repr__(self) -> str:
        return f"{'reply to ' * self.is_reply}{self.method} {unpacked(self.data)!r}"


class _Timing(NamedTuple):
    clocks: Clocks
    tick_seconds: float


_timings: dict[type, _Timing] = {}


class AsyncNode:
    """Gives a Raft virtual time, calls to its peers, a disk, and crashes.

    Write `start`, `handle`, `submit` and `state`. To have the state machine checked, let `start`
    set `self.applied` to a list, and let the Raft append each command that it applies.

    Attributes:
        name: The name of this node.
        nodes: The names of all nodes.
        peers: Those of the others.
        disk: A dict that survives crashes. So do the files in `disk.folder`.
    """

    names: ClassVar[Mapping[str, str]] = {}
    """For fields of your messages and entries: their names in Figure 2."""
    tick_seconds: ClassVar[float | None] = None
    """The length of a tick. By default, it is a twelfth of the longest election timeout."""

    # --- What an adapter writes

    async def start(self) -> None:
        """Make the Raft from `self.disk`, and start its tasks. This need not return."""
        self._lacks("async def start(self)")

    async def handle(self, sender: str, method: str, request: Any) -> Any:
        """Pass a peer's call or message to the Raft, and return the reply to a call."""
        self._lacks("async def handle(self, sender, method, request)")

    async def submit(self, command: str) -> Any:
        """Pass a client's command to the Raft, which may refuse it with an error of its own."""
        self._lacks("async def submit(self, command)")

    def state(self) -> Sequence[Any]:
        """The term, the vote, the role, the commit index, and the entries from index 1 on."""
        self._lacks("def state(self)")

    def show(self, method: str, message: Any) -> dict[str, Any] | None:
        """The fields of a request or a reply; None for a message outside Figure 2."""
        if type(message) in (tuple, list) and len(message) == 2:
            return {"term": message[0], "success": message[1]}
        found = fields_of(message, self.names)
        is_pre_vote = "prevote" in str(method).lower().replace("_", "") or found.get("pre_vote")
        return None if is_pre_vote else found

    def close(self) -> object:
        """Free what the Raft holds besides its tasks, after a crash. It may be a coroutine."""

    # --- What an adapter uses

    async def call(self, peer: str, method: str, request: Any) -> Any:
        """Returns what the peer's `handle` returns.

        Without a reply, it raises an error that is both a ConnectionError and a TimeoutError.
        """
        if peer == self.name:
            return await _result(self.handle(peer, method, request))
        number = next(self._numbers)
        self._post(peer, method, request, number)
        reply = self._calls[number] = self._loop.create_future()
        self._called_at.add(self._loop.now)
        timer = self._loop.call_later(_CALL_TICKS * self._tick, _give_up, reply, peer)
        try:
            return await reply
        finally:
            timer.cancel()
            del self._calls[number]

    def send(self, peer: str, method: str, message: Any) -> None:
        """Send a message to the peer's `handle`, and expect no reply."""
        if peer == self.name:
            self._spawn(lambda: self.handle(peer, method, message))
        else:
            self._post(peer, method, message, None)

    # --- What Ionian calls (`ionian.conformance.own_raft.Node`)

    def __init__(self, name: str, nodes: Sequence[str], disk: Disk) -> None:
        self.name, self.nodes, self.disk = name, list(nodes), disk
        self.peers = [peer for peer in nodes if peer != name]

    def boot(self) -> None:
        """Run `start`. It may take a tick, for example to read the disk."""
        kind = type(self)
        if kind not in _timings:
            clocks = Clocks()
            _timings[kind] = _Timing(clocks, self.tick_seconds or self._measure_tick(clocks))
        self._prepare(_timings[kind])
        with self._event():
            started, end = self._spawn(self.start), self._loop.now + self._tick
            self._loop.run_until_idle()
            while not started.done() and (timer := self._loop.next_timer()) and timer.when <= end:
                self._loop.fire()

    def tick(self) -> list[Message]:
        """Fire the timers of one tick."""
        loop, end = self._loop, self._loop.now + self._tick
        with self._event():
            while (timer := loop.next_timer()) and timer.when <= end:
                if timer.set_at in self._called_at:
                    break  # the call leaves only now, so its timeout must not have expired
                loop.fire()
                self._pause()
            else:
                loop.now = end
        return self._sent()

    def propose(self, command: str) -> list[Message]:
        """Run `submit`."""
        with self._event():
            self._spawn(lambda: self.submit(command), may_refuse=True)
        return self._sent()

    def receive(self, message: Message) -> list[Message]:
        """Run `handle`, or end a call."""
        envelope = message["own"]
        self.__replies.note_received(message["from"], message["kind"])
        with self._event():
            if not envelope.is_reply:
                self._spawn(lambda: self._serve(message, envelope))
            elif (reply := self._calls.get(envelope.call)) and not reply.done():
                reply.set_result(unpacked(envelope.data))
        return self._sent()

    def power_off(self) -> None:
        """Run `close` until it waits, and then cancel all tasks."""
        with self._loop.running(), self._clocks.showing(self._loop.time):
            self._spawn(self.close)
            with suppress(Exception):  # the node has crashed already
                self._loop.run_until_idle()
            self._loop.cancel_all()

    term = property(lambda self: self._state.term)
    voted_for = property(lambda self: self._state.voted_for)
    role = property(lambda self: self._state.role)
    commit_index = property(lambda self: self._state.commit_index)
    log = property(lambda self: self._state.log)

    def pauses(self) -> list[Pause]:
        """The states within the last event: after each timer, and at each message."""
        return [Pause(self._plain(state), sent) for state, sent in self._pauses]

    # --- Events

    def _prepare(self, timing: _Timing) -> None:
        self._clocks, self._tick = timing
        self._loop = NodeLoop()
        self._numbers = count(random.getrandbits(62))  # a reply may be for a call before a crash
        self._calls: dict[int, asyncio.Future[Any]] = {}
        self._called_at: set[float] = set()
        self.__replies = Replies(self.nodes)  # an adapter may have its own `_replies`
        self._outbox: list[Message] = []
        self._pauses: list[Pause] = []

    @contextmanager
    def _event(self) -> Iterator[None]:
        self._pauses.clear()
        self._called_at.clear()
        with self._loop.running(), self._clocks.showing(self._loop.time):
            yield
            self._loop.run_until_idle()
            self._state = self._plain(self._read_state())

    def _spawn(self, hook: Callable[[], object], *, may_refuse: bool = False) -> asyncio.Task[None]:
        async def run() -> None:
            try:
                await _result(hook())
            except Exception as error:
                is_wrong = is_programming_error(error) and not isinstance(error, AssertionError)
                if is_wrong or isinstance(error, IonianError) or not may_refuse:
                    self._loop.fail(self._blamed(error))

        return self._loop.create_task(run())

    async def _serve(self, request: Message, envelope: _Envelope) -> None:
        sender, method = request["from"], envelope.method
        try:
            reply = await _result(self.handle(sender, method, unpacked(envelope.data)))
        except Exception as error:
            if (
                request["kind"] != OTHER
                or is_programming_error(error)
                or isinstance(error, IonianError)
            ):
                raise
            return  # a node may refuse a forwarded command
        if envelope.call is not None:
            self._post(sender, method, reply, envelope.call, request)

    def _post(
        self, peer: str, method: str, body: object, call: int | None, request: Message | None = None
    ) -> None:
        try:
            envelope = _Envelope(method, call, request is not None, packed(body))
            shown = self._shown(peer, envelope, body, request)
            self.__replies.note_sent(peer, shown["kind"])
            self._outbox.append({**shown, "from": self.name, "to": peer, "own": envelope})
            self._pause()
        except IonianError as error:
            self._loop.fail(error)
        except Exception as error:
            self._loop.fail(self._adapter_error("show", error))

    def _shown(
        self, peer: str, envelope: _Envelope, body: object, request: Message | None
    ) -> dict[str, Any]:
        method = envelope.method
        is_other = request is not None and request["kind"] == OTHER
        found = None if is_other else self.show(method, body)
        if found is None:
            return {"kind": OTHER}
        if request is not None:
            return as_reply(method, found, request)
        if envelope.call is not None:
            return as_message(method, found, self.names, possible_replies=())
        possible_replies = self.__replies.possible(peer, method, type(body), found)
        return as_message(method, found, self.names, possible_replies)

    def _sent(self) -> list[Message]:
        sent, self._outbox = self._outbox, []
        return sent

    # --- The state

    def _pause(self) -> None:
        self._pauses.append(Pause(self._read_state(), len(self._outbox)))

    def _read_state(self) -> State:
        try:
            found = self.state()
        except IonianError:
            raise
        except Exception as error:
            raise self._adapter_error("state", error) from None
        try:
            term, voted_for, role, commit_index, log = found
            return State(term, voted_for, role, commit_index, list(log))
        except TypeError, ValueError:
            must = f"must return {', '.join(State._fields)}"
            raise IonianError(f"{type(self).__name__}.state {must}; got {found!r:.80}") from None

    def _plain(self, state: State) -> State:
        role = state.role.name if isinstance(state.role, Enum) else str(state.role)
        return state._replace(role=role.lower(), log=pairs_of(state.log, self.names))

    # --- The length of a tick

    def _measure_tick(self, clocks: Clocks) -> float:
        kept, timeouts = random.getstate(), []
        for seed in range(_TRIALS):
            random.seed(seed)
            trial, nodes = copy.copy(self), ["n1", "n2", "n3"]
            AsyncNode.__init__(trial, nodes[seed % len(nodes)], nodes, Disk())
            trial._prepare(_Timing(clocks, 1.0))
            try:
                timeouts.append(trial._wait_for_election())
            finally:
                trial.power_off()
        random.setstate(kept)
        return max(timeouts) / _ELECTION_TICKS

    def _wait_for_election(self) -> float:
        """The seconds until a node that hears nothing sends its first message."""
        loop, began = self._loop, self._loop.now
        with self._event():
            self._spawn(self.start)
            loop.run_until_idle()
            self._outbox.clear()
            for _ in range(_MAX_TIMERS):
                if self._outbox or loop.next_timer() is None:
                    break
                loop.fire()
        if self._outbox:
            return loop.now - began
        raise IonianError(
            f"{type(self).__name__} never calls a peer within {_MAX_TIMERS:,} timers. "
            "Let `start` start the election timer, and give the Raft `self.call`. Only the clocks "
            "of `asyncio` and `time` are virtual, not those of `datetime` or threads"
        )

    # --- Errors in the adapter

    def _blamed(self, error: Exception) -> Exception:
        """An error in the adapter's own lines says nothing about the Raft."""
        while isinstance(error, ExceptionGroup):  # of a TaskGroup
            error = error.exceptions[0]
        *_, (frame, _) = traceback.walk_tb(error.__traceback__)
        code = frame.f_code
        if isinstance(error, IonianError):
            return error
        if code.co_filename == __file__ and isinstance(error, TypeError):
            hooks = "start(), handle(sender, method, request) and submit(command)"
            return IonianError(f"{error}; Ionian calls {hooks}")
        is_own = code.co_name in _HOOKS and frame.f_locals.get("self") is self
        return self._adapter_error(code.co_name, error) if is_own else error

    def _adapter_error(self, hook: str, error: Exception) -> IonianError:
        return IonianError(f"{described(error)}; correct {type(self).__name__}.{hook}")

    def _lacks(self, head: str) -> NoReturn:
        raise IonianError(f"{type(self).__name__} lacks a method; add `{head}`")


async def _result(returned: object) -> Any:
    """A method of the adapter need not be a coroutine."""
    while inspect.isawaitable(returned):
        returned = await returned
    return returned


def _give_up(reply: asyncio.Future[Any], peer: str) -> None:
    if not reply.done():
        reply.set_exception(Unreachable(f"{peer} does not answer"))
