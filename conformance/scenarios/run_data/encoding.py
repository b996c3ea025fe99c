"""With the setting `encoded`, a node gets each message as a network would deliver it.

Its values then equal those that were sent, but are other objects. The event keeps the message that
was sent, because the checker finds the sender's state by that object.
"""

import pickle
from collections.abc import Callable
from functools import cache
from typing import Any

from ionian.impl.host.host import Host


def _pickled(message: Any) -> Any:
    return pickle.loads(pickle.dumps(message))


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
    """From now on, the host's node gets decoded copies of its messages."""
    receive, round_trip = host.receive, _round_trip(protocol)
    vars(host)["receive"] = lambda message: receive(round_trip(message))
