"""With the setting `encoded`, a node gets each message as a network would deliver it.

Its values then equal those that were sent, but are other objects. The event keeps the message that
was sent, because the checker finds the sender's state by that object. The ids in a caller's
arguments are copies too.
"""

import pickle
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from functools import cache
from typing import Any

from ionian.impl.host.host import Host
from ionian.impl.simulation.cluster import SimulatedCluster

_LARGEST_SHARED = 256
"""CPython has only one object for each number up to here."""


def _pickled(value: Any) -> Any:
    """Records are rebuilt here, because `pickle` would import the class of each one twice."""
    kind: Any = type(value)
    if kind is int and 0 <= value <= _LARGEST_SHARED:
        return value
    if issubclass(kind, tuple) and hasattr(kind, "_make"):
        return kind._make(map(_pickled, value))
    if names := _field_names(kind):
        copy = object.__new__(kind)
        for name in names:
            object.__setattr__(copy, name, _pickled(getattr(value, name)))
        return copy
    return pickle.loads(pickle.dumps(value))


@cache
def _field_names(kind: type) -> list[str]:
    return [field.name for field in fields(kind)] if is_dataclass(kind) else []


@cache
def _round_trip(protocol: str) -> Callable[[Any], Any]:
    """Only Raft has a codec of its own."""
    if protocol != "raft":
        return _pickled
    try:
        from ionian.impl.runtime import wire  # noqa: PLC0415  # see the next line
    except TypeError:  # it refuses edited messages that the last release could not read
        return _pickled
    return lambda message: wire.decode_message(wire.encode_message(message))


def decode_at(host: Host, protocol: str) -> None:
    """From now on, the host's node gets decoded copies of its messages, and of ids."""
    receive, round_trip = host.receive, _round_trip(protocol)
    vars(host)["receive"] = lambda message: receive(round_trip(message))
    call_node = host._call_node

    def with_copies(method: Callable[..., object], *arguments: object) -> object:
        copies = [_pickled(each) if type(each) in (int, tuple) else each for each in arguments]
        return call_node(method, *copies)

    vars(host)["_call_node"] = with_copies


def with_copied_ids(
    simulated: type[SimulatedCluster], ids: tuple[int, ...]
) -> type[SimulatedCluster]:
    """A subclass with these ids. A node's own id is another object than the one among its peers."""

    def make_host(self: Any, n: int, *others: Any) -> Host:
        return simulated._host(self, _pickled(n), *others)

    return type("WithIds", (simulated,), {"ids": ids, "_host": make_host})
