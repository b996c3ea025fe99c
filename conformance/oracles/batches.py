"""Checks that a leader appends only its clients' commands, with each batch whole and in order.

The specs let a leader append any value. So without this check, a log could hold a command that no
client has sent, and all nodes would agree on it.

What a leader appends must be a sequence of batches. Two batches may share commands, so the check
follows every batch that fits the commands so far.
"""

from collections import defaultdict
from collections.abc import Hashable
from typing import NamedTuple

from ionian.conformance.oracles.checks import safety
from ionian.impl.host import events

FROM_A_CLIENT = safety(
    "client-commands",
    "A leader appends only commands of clients, unchanged, with each batch whole and in order.",
)


class _Place(NamedTuple):
    """The first commands of a batch have been appended."""

    batch: int
    appended: int


_BETWEEN_BATCHES = _Place(-1, 0)


class Batches:
    """The batches of one run's clients, and how far each leader is within one of them."""

    def __init__(self) -> None:
        self._known: set[tuple[bytes, ...]] = set()
        self._batches: list[tuple[bytes, ...]] = []
        self._starts: dict[bytes, list[_Place]] = defaultdict(list)
        """The batches that begin with a command."""
        self._places: dict[Hashable, set[_Place]] = {}

    def observe(self, event: events.Event) -> None:
        """Note the commands that a node has accepted from a client."""
        if type(event) is events.Propose:
            self._add((event.command,))
        elif type(event) is events.ProposeBatch:
            self._add(tuple(event.commands))

    def objection(
        self, leadership: Hashable, command: bytes, *, may_be_adopted: bool = False
    ) -> str:
        """The leader of a term or ballot appends a command. Returns what is wrong with it, or "".

        With `may_be_adopted`, an earlier leader has proposed it in the same place. That leader may
        have passed on only a part of its batch.
        """
        places = self._places.get(leadership, {_BETWEEN_BATCHES})
        expected = [place for place in places if place is not _BETWEEN_BATCHES]
        if _BETWEEN_BATCHES in places:
            expected += self._starts.get(command, [])
        following = {self._after(place) for place in expected if self._next(place) == command}
        if may_be_adopted:
            following.add(_BETWEEN_BATCHES)
        if following:
            self._places[leadership] = following
            return ""
        if not any(command in batch for batch in self._batches):
            return f"{command!r}, which no client has sent"
        if _BETWEEN_BATCHES in places:
            return f"{command!r} without the commands before it in its batch"
        return f"{command!r}, where a batch continues with {self._next(min(places))!r}"

    def _add(self, batch: tuple[bytes, ...]) -> None:
        if batch not in self._known:
            self._known.add(batch)
            self._starts[batch[0]].append(_Place(len(self._batches), 0))
            self._batches.append(batch)

    def _next(self, place: _Place) -> bytes:
        return self._batches[place.batch][place.appended]

    def _after(self, place: _Place) -> _Place:
        is_last = place.appended + 1 == len(self._batches[place.batch])
        return _BETWEEN_BATCHES if is_last else _Place(place.batch, place.appended + 1)
