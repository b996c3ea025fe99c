"""Checks what is left of a node after its storage or its clock has raised an error.

The shipped hosts go down after any error, so no other run shows that. Here a plain caller runs a
cluster, and records each node's calls. A node is deterministic, so a new one that gets the same
calls makes the same reads. Each of these reads then fails in turn, and the caller continues.

The node must refuse all further work, or else be unchanged. It counts as unchanged if a retry gives
the recorded results, and if without a retry its next Ready is that of a node which never had the
call. So the check needs no field of a node.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass, fields, is_dataclass, replace
from random import Random
from typing import Any, ClassVar

from ionian.conformance.oracles.checks import safety
from ionian.conformance.scenarios.cluster import ScriptedCluster

_NO_HALF_CALL = safety(
    "failed-calls",
    "After an error of its storage or its clock, a node is unchanged, or refuses all work.",
)
_ROUNDS = 4
"""The rounds of messages in one tick."""
_COMPARED = 30
"""The calls after a retry whose results are compared."""
_OF_THE_CALLER = ("write", "compact")


class InjectedError(OSError):
    """The error of a storage or a clock."""


@dataclass(frozen=True)
class Call:
    """A method of the node, or one of `_OF_THE_CALLER`, at some tick."""

    method: str
    arguments: tuple[Any, ...]
    now: int

    def __str__(self) -> str:
        return f"{self.method}({type(self.arguments[0]).__name__ if self.method == 'step' else ''})"


@dataclass(frozen=True)
class Record:
    """A call without an injected error."""

    call: Call
    reads: tuple[str, ...]
    result: object

    def kinds_of_work(self) -> tuple[str, ...]:
        """The fields that are set, if the result is a Ready. A failed call may lose any of them."""
        ready = self.result
        if not is_dataclass(ready):
            return ()
        return tuple(field.name for field in fields(ready) if getattr(ready, field.name))


def _with_own_lists(argument: Any) -> Any:
    """A node that changes a list which it was given must not change the recording.

    Other checks find that bug. This one would blame it on the injected error.
    """
    if type(argument) is list:
        return list(argument)
    commands = getattr(argument, "commands", None)
    return replace(argument, commands=list(commands)) if type(commands) is list else argument


class PlainCaller(ABC):
    """A node with its storage and its clock. Each core has a subclass."""

    error: ClassVar[type[Exception]]
    """The base of the core's errors."""
    refusal: ClassVar[type[Exception]]
    """The error for a request that the client may repeat."""

    def __init__(self, config: Any) -> None:
        self.config = config
        self.now = 0
        self.reads: list[str] = []
        """What the last call has asked of the storage and the clock."""
        self._failing: int | None = None
        self.node = self.start(Random(config.id).randrange)

    @abstractmethod
    def start(self, random: Callable[[int], int]) -> Any:
        """Make the node. Its storage and its clock must call `note_read`."""

    @abstractmethod
    def write(self, ready: Any) -> None:
        """Persist a Ready."""

    def note_read(self, name: str) -> None:
        """The node asks its storage or its clock, which may fail."""
        self.reads.append(name)
        if len(self.reads) - 1 == self._failing:
            raise InjectedError(name)

    def make(self, call: Call, failing: int | None = None) -> Any:
        """Make a call, in which the read with the number `failing` raises InjectedError.

        Returns the result, or the class of the error.
        """
        self.now = call.now
        self.reads = []
        self._failing = failing
        receiver = self if call.method in _OF_THE_CALLER else self.node
        arguments = map(_with_own_lists, call.arguments)
        try:
            return getattr(receiver, call.method)(*arguments)
        except (InjectedError, self.error) as error:
            return type(error)

    def has_given_up(self, result: object) -> bool:
        """Whether a result is an error that does not invite another attempt."""
        return isinstance(result, type) and not issubclass(result, self.refusal)


class Recording:
    """A cluster of plain callers, with the settings of a checked one."""

    def __init__(self, c: ScriptedCluster, kind: type[PlainCaller]) -> None:
        self._checked = c
        self._kind = kind
        self._callers = {n: kind(host.config) for n, host in c.hosts.items()}
        self._records: dict[int, list[Record]] = {n: [] for n in c.hosts}
        self._now = 0

    def call(self, n: int, method: str, *arguments: object) -> Any:
        """Make a call at a node, and record it."""
        caller = self._callers[n]
        call = Call(method, arguments, self._now)
        result = caller.make(call)
        self._records[n].append(Record(call, tuple(caller.reads), result))
        return result

    def leader(self) -> int:
        """A node that leads; the first node if none does."""
        return max(self._callers, key=lambda n: self._callers[n].node.role.name == "LEADER")

    def serve(self, ticks: int, cut_off: int | None = None) -> None:
        """Time passes, while one node after the other gets a command and a read."""
        nodes = [*self._callers]
        for _ in range(ticks):
            self._now += 1
            asked = nodes[self._now % len(nodes)]
            self.call(asked, "propose", b"%d" % self._now)
            self.call(asked, "read", b"%d" % self._now)
            for n in nodes:
                self.call(n, "tick")
            for n in nodes * _ROUNDS:
                if self._callers[n].node.has_ready():
                    self.work(n, cut_off)

    def pause(self, ticks: int) -> None:
        """The clocks advance, but no node gets a tick."""
        self._now += ticks

    def work(self, n: int, cut_off: int | None = None) -> None:
        """A node's next Ready is written, and its messages arrive."""
        ready = self.call(n, "ready")
        if isinstance(ready, type):
            return  # the checked runs explain such an error
        self.call(n, "write", ready)
        self.call(n, "advance")
        for m in (*ready.messages, *ready.messages_after_write):
            if cut_off not in (m.sender, m.receiver):
                self.call(m.receiver, "step", m)

    def demand_no_half_calls(self) -> None:
        """Let each read fail. Of the calls with the same reads and work, the first is tried."""
        tried: set[Hashable] = set()
        for n, records in self._records.items():
            for position, record in enumerate(records):
                for failing, read in enumerate(record.reads):
                    situation = (
                        str(record.call),
                        record.kinds_of_work(),
                        record.reads[: failing + 1],
                    )
                    if situation not in tried:
                        tried.add(situation)
                        fault = next(self._faults(n, position, failing), "")
                        wrong = f"{read}() fails during n{n}'s {record.call}, and {fault}"
                        self._checked.demand(not fault, wrong, _NO_HALF_CALL)

    def _faults(self, n: int, position: int, failing: int) -> Iterator[str]:
        before = self._records[n][:position]
        after = self._records[n][position : position + _COMPARED]
        call = after[0].call
        caller = self._replay(n, before)
        if not caller.has_given_up(caller.make(call, failing)):
            if len(caller.reads) > failing:
                yield "its caller gets no error"
            return
        retried = caller.make(call)
        if caller.has_given_up(retried) and retried != after[0].result:
            for other in self._one_call_of_each_method():
                if caller.make(other) is not retried:
                    yield f"the node refuses a retry, but not {other}"
            return
        if retried != after[0].result or any(caller.make(r.call) != r.result for r in after[1:]):
            yield "a retry then has another effect than the call would have had"
        caller = self._replay(n, before)
        caller.make(call, failing)
        ready = Call("ready", (), call.now)
        if caller.make(ready) != self._replay(n, before).make(ready):
            yield "its next Ready holds a part of that call"

    def _replay(self, n: int, records: Sequence[Record]) -> PlainCaller:
        caller = self._kind(self._callers[n].config)
        for record in records:
            caller.make(record.call)
        return caller

    def _one_call_of_each_method(self) -> list[Call]:
        calls = {r.call.method: r.call for records in self._records.values() for r in records}
        return [call for method, call in calls.items() if method not in _OF_THE_CALLER]
