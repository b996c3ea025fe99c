"""Compares the results of a replay with those that this node got when it first applied the log.

A restart rebuilds the state from the last snapshot and the log. If `apply` has changed, that may
give another state, in which acknowledged commands are missing. Peers cannot tell if they have all
changed alike, and a single node has none. So each node keeps the checksum of each entry's results.
A running digest would not do, because a node may adopt that of a peer.

Two kinds of other results are no error:

- A checksum may depend on the defaults of a class that the log had not recorded yet, which is a
  *guess*. If the replay guesses otherwise, that entry cannot be compared.
- A peer has reported another checksum for the entry, a *dissent*, and the replay gives that one.
  Then the operator has decided that the peer was right, and has rolled back this node's code.
"""

from array import array
from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterable
from typing import NamedTuple

from msgspec import Struct, msgpack

from ionian.service.replica.errors import Diverged
from ionian.service.replica.tasks import logger

NO_GUESS = 0
UNKNOWN_GUESS = -1
"""The checksum depends on the classes in a way that was not recorded, as in format 1."""


class Checksum(NamedTuple):
    """The checksum of the results of the entry at an index."""

    at: int
    value: int

    def __str__(self) -> str:
        """Its name for `accept_replay`. It matches nothing once the replay has replaced it."""
        return f"{self.at}-{self.value:08x}"


class _Part(Struct, array_like=True):
    """A stored part. It replaces what earlier parts say of the entries after an index."""

    after: int
    indexes: list[int]
    checksums: list[int]
    guesses: dict[int, int]
    dissents: list[Checksum]


_decode = msgpack.Decoder(_Part).decode


class ReplayCheck:
    """The checksums of the entries with commands, and which of them are not stored yet."""

    def __init__(self, node: int, parts: Iterable[bytes], first: int, last: int) -> None:
        """`parts` come from `take`. `first` and `last` are the indexes of the log's entries."""
        self._node = node
        self._indexes = array("q")
        self._checksums = array("I")
        self._guesses: dict[int, int] = {}
        self._dissents: set[Checksum] = set()
        self.last_index = 0
        """The index of the last checksum. A state before it may be that of a wrong replay."""
        self.taken_index = 0
        """Up to here, `take` has returned all checksums."""
        self.has_new_dissent = False
        for part in map(_decode, parts):
            self._forget_after(part.after)
            self._indexes.extend(part.indexes)
            self._checksums.extend(part.checksums)
            self._guesses |= part.guesses
            self._dissents.update(part.dissents)
        self.forget_before(first)
        self._forget_after(last)  # a log that has lost its end gets other entries there
        self.last_index = self.taken_index = self._indexes[-1] if self._indexes else 0

    def accept(self, names: Collection[str]) -> None:
        """Forget all checksums, if the option `accept_replay` names one."""
        for name in names:
            recorded = self._at(int(name.partition("-")[0]))
            if recorded is not None and str(recorded) == name:
                logger.warning("node %d: accepts other results in this replay", self._node)
                self._forget_after(0)

    def add(self, index: int, checksum: int, guess: int) -> Checksum | None:
        """An entry was applied. Returns its recorded checksum if the replay must stop."""
        if index <= self.last_index:
            recorded = self._at(index)
            if recorded is None or recorded.value == checksum or self._is_unsure(index, guess):
                return None
            if Checksum(index, checksum) not in self._dissents:
                return recorded
            text = "node %d: the replay has other results at index %d, the same as a peer had"
            logger.warning(text, self._node, index)
            self._forget_after(index - 1)
        self._indexes.append(index)
        self._checksums.append(checksum)
        if guess != NO_GUESS:
            self._guesses[index] = guess
        self.last_index = index
        return None

    def error(self, recorded: Checksum, cause: str) -> Diverged:
        """The error for a result of `add`. `cause` says what `apply` has raised now, if any."""
        found = f"node {self._node} replays index {recorded.at} with other results than it had"
        why = "its code has changed, or apply is not deterministic"
        back = (
            "The previous code still opens the folder: start with that, call snapshot(), and then "
            "upgrade"
        )
        accept = f'pass accept_replay=["{recorded}"]'
        risk = "To accept the replay, which may lose acknowledged commands"
        return Diverged(f"{found}{cause and f' (now {cause})'}; {why}. {back}. {risk}, {accept}")

    def note_dissent(self, dissent: Checksum) -> None:
        """A peer has had this checksum in place of this node's."""
        if dissent not in self._dissents:
            self._dissents.add(dissent)
            self.has_new_dissent = True

    def take(self, up_to: int, *, is_whole: bool = False) -> bytes:
        """The next part to store, or one that replaces all earlier parts."""
        after = 0 if is_whole else self.taken_index
        self.taken_index = max(self.taken_index, min(up_to, self.last_index))
        start = bisect_right(self._indexes, after)
        end = bisect_right(self._indexes, self.taken_index)
        indexes = self._indexes[start:end].tolist()
        guesses = {index: self._guesses[index] for index in indexes if index in self._guesses}
        dissents = sorted(self._dissents) if is_whole or self.has_new_dissent else []
        self.has_new_dissent = False
        part = _Part(after, indexes, self._checksums[start:end].tolist(), guesses, dissents)
        return msgpack.encode(part)

    def forget_before(self, index: int) -> None:
        """A snapshot has replaced the earlier entries."""
        end = bisect_left(self._indexes, index)
        del self._indexes[:end]
        del self._checksums[:end]
        self._guesses = {at: guess for at, guess in self._guesses.items() if at >= index}
        self._dissents = {dissent for dissent in self._dissents if dissent.at >= index}

    def _forget_after(self, index: int) -> None:
        start = bisect_right(self._indexes, index)
        for forgotten in self._indexes[start:]:
            self._guesses.pop(forgotten, None)
        del self._indexes[start:]
        del self._checksums[start:]
        self.last_index = min(self.last_index, index)
        self.taken_index = min(self.taken_index, index)

    def _at(self, index: int) -> Checksum | None:
        position = bisect_left(self._indexes, index)
        if position == len(self._indexes) or self._indexes[position] != index:
            return None
        return Checksum(index, self._checksums[position])

    def _is_unsure(self, index: int, guess: int) -> bool:
        earlier = self._guesses.get(index, NO_GUESS)
        return NO_GUESS not in (earlier, guess) and (earlier != guess or guess == UNKNOWN_GUESS)
