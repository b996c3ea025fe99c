"""State machines to replicate: a register and a key-value store.

Their sessions execute each command once.

A client numbers its commands, and repeats a command with the same number until it gets a reply
(dissertation, section 6.3). Each command contains its client and its number.
"""

import json
from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Final, NamedTuple

type Value = int | str | None


class Request(NamedTuple):
    """An operation on one key, by one client."""

    client: int
    sequence: int
    """From 1 on. A client has at most one operation at a time."""
    operation: str
    key: str
    arguments: tuple[Value, ...]

    def encode(self) -> bytes:
        """The request as a command."""
        return json.dumps(self, separators=(",", ":")).encode()


class Reply(NamedTuple):
    """The state machine's reply to a client."""

    client: int
    sequence: int
    result: Value


@lru_cache(maxsize=1024)  # every host of a cluster applies the same command
def decode(command: bytes) -> Request:
    """The request that a command encodes."""
    client, sequence, operation, key, arguments = json.loads(command)
    return Request(client, sequence, operation, key, tuple(arguments))


type Operation = Callable[..., tuple[Value, Value]]
"""Maps the current value and the arguments to the next value and the result."""


class Model(NamedTuple):
    """An object for each key, with its initial value and its operations."""

    initial: Value
    operations: Mapping[str, Operation]


def _cas(value: Value, expected: Value, new: Value) -> tuple[Value, Value]:
    return (new, True) if value == expected else (value, False)


REGISTER: Final = Model(
    None, {"read": lambda value: (value, value), "write": lambda _, new: (new, None), "cas": _cas}
)
KEY_VALUE: Final = Model(
    "",
    {
        "get": lambda text: (text, text),
        "put": lambda _, new: (new, None),
        "append": lambda text, more: (f"{text}{more}", None),
    },
)


class Sessions:
    """One object for each key.

    A repeated command gets its earlier reply, and is not executed again.
    """

    def __init__(self, model: Model) -> None:
        self._model = model
        self._values: dict[str, Value] = {}
        self._last: dict[int, Reply] = {}
        """The last reply to each client."""

    def apply(self, command: bytes) -> Reply:
        """Execute a command, if it is newer than all commands of its client so far."""
        request = decode(command)
        last = self._last.get(request.client)
        if last is not None and request.sequence <= last.sequence:
            return last
        value, result = self._outcome(request)
        self._values[request.key] = value
        reply = self._last[request.client] = Reply(request.client, request.sequence, result)
        return reply

    def query(self, request: Request) -> Value:
        """The result of an operation that changes nothing."""
        return self._outcome(request)[1]

    def _outcome(self, request: Request) -> tuple[Value, Value]:
        value = self._values.get(request.key, self._model.initial)
        return self._model.operations[request.operation](value, *request.arguments)

    def snapshot(self) -> bytes:
        """The values and the sessions."""
        return json.dumps([self._values, list(self._last.values())]).encode()

    def restore(self, data: bytes) -> None:
        """Restore the values and sessions of a snapshot."""
        values, replies = json.loads(data)
        self._values = values
        self._last = {reply[0]: Reply(*reply) for reply in replies}
