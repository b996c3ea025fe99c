"""The contents of a snapshot or a backup, and their encoding.

A snapshot is one list. It has the same two items as in the oldest folders until an entry with a
version was applied. In format 2, a marker precedes the list, and its last item is the baseline.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import chain
from typing import Any

from ionian.service.replica.formats import SECOND_SNAPSHOT
from ionian.service.replica.machine import chunking
from ionian.service.replica.machine.defaults import allowing_losses, check_losses
from ionian.service.replica.machine.entries import UNVERSIONED
from ionian.service.replica.machine.named_outcomes import Baseline
from ionian.service.replica.machine.values import Codec


@dataclass(frozen=True)
class Contents:
    """The items of that list, in their order."""

    sessions: dict[int, Any]
    state: object
    version: int = UNVERSIONED
    """The highest version of all applied commands."""
    clients: Any = None
    baseline: Baseline | None = None
    """None in format 1."""


@dataclass(frozen=True)
class Parts:
    """A snapshot, which is encoded while it is read."""

    parts: Iterator[bytes]
    is_copy: bool
    """Whether the state is a copy. If not, the object is locked until the last part is read."""

    def __iter__(self) -> Iterator[bytes]:
        return self.parts


def encode(contents: Contents, codec: Codec) -> Iterator[bytes]:
    """The parts of a snapshot, in the oldest form that holds its contents."""
    whole = [contents.sessions, contents.state, contents.version, contents.clients]
    if contents.baseline is not None:
        return chain([SECOND_SNAPSHOT], chunking.split([*whole, contents.baseline], codec))
    return chunking.split(whole[:2] if contents.version == UNVERSIONED else whole, codec)


def decode(snapshot: Iterable[bytes], codec: Codec) -> Contents:
    """The contents of a snapshot. Raises Unreadable."""
    parts = iter(snapshot)
    if (head := next(parts)) != SECOND_SNAPSHOT:
        return Contents(*chunking.join(chain([head], parts), codec))
    with allowing_losses() as marks:
        sessions, state, version, clients, baseline = chunking.join(parts, codec)
    check_losses(baseline, codec.declared)
    return Contents(sessions, state, version, clients, baseline | marks)


def baseline_in(snapshot: Iterable[bytes], codec: Codec) -> Baseline:
    """Only the baseline, which is empty in format 1. Raises Unreadable."""
    parts = iter(snapshot)
    if next(parts) != SECOND_SNAPSHOT:
        return {}
    with allowing_losses():
        return dict(chunking.join(parts, codec)[-1])
