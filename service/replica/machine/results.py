"""What a caller gets for its command, and what a session keeps of that for snapshots and retries.

In a kept result, bytes are an encoded result, and empty ones mean that it was not kept. A string is
an exception, and a list means that a client's session is unknown. Any other value is the result.
"""

from collections.abc import Generator
from dataclasses import dataclass

from ionian.service.replica.errors import CommandFailed, ReplicaError, ResultLost, Unreadable
from ionian.service.replica.machine import chunking
from ionian.service.replica.machine.clients import Expired
from ionian.service.replica.machine.copies import copied, waited_for
from ionian.service.replica.machine.long_work import LongWork
from ionian.service.replica.machine.values import Codec

MAX_KEPT_RESULT = 4096
"""The size in bytes of the largest result that snapshots include."""


@dataclass(slots=True)
class Failure:
    """In place of a result: the error for the caller."""

    error: ReplicaError


def detached(result: object) -> Generator[LongWork[object], None, object]:
    """A copy of a result for its caller, or the Failure that there is none."""
    try:
        return (yield from waited_for(copied(result)))
    except TypeError as refusal:
        return Failure(ResultLost(f"the command was applied, but {refusal}"))


def to_kept(result: object, codec: Codec) -> bytes:
    """The encoded result; empty if it is too large, or cannot be encoded."""
    try:
        return codec.encode(result) if chunking.is_small(result, MAX_KEPT_RESULT, codec) else b""
    except TypeError, ValueError, AttributeError:
        return b""


def from_kept(kept: object, codec: Codec) -> object:
    """The result or the Failure for a caller."""
    if isinstance(kept, str):
        return Failure(CommandFailed(kept))
    if isinstance(kept, list):
        return Failure(Expired("the cluster has forgotten the client's session"))
    if kept == b"":
        why = "this node caught up from a snapshot, which holds only small and plain results"
        return Failure(ResultLost(f"the command was applied, but {why}"))
    try:
        return codec.decode(kept) if isinstance(kept, bytes) else kept
    except Unreadable as error:
        return Failure(ResultLost(f"the command was applied, but its result holds {error}"))
