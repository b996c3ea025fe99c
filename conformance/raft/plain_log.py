"""What each method of Raft's log must return, computed from plain lists.

`log_driver/` finds the lists, and compares. Most methods here have the name and the parameters of
the log's own. They raise `NotAsked` for arguments that the log may assume never to get.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from ionian.impl.raft import Entries, Entry, HardState, Members, Snapshot, Storage, members_in


class NotAsked(Exception):
    """The log promises nothing for these arguments."""


@dataclass(frozen=True)
class PlainLog:
    """A log at one moment."""

    held: Sequence[Entry]
    """All entries from index 1 on, with the compacted ones."""
    compacted: int
    """The last index that a snapshot has replaced."""
    storage: Storage

    def batch_length(self, first: int, last: int, max_bytes: int) -> int:
        """How many entries a read returns: as many as fit, but at least one."""
        size = len(self.held[first - 1].command)
        end = first
        while end < last and size + len(self.held[end].command) <= max_bytes:
            size += len(self.held[end].command)
            end += 1
        return end + 1 - first

    def term(self, index: int) -> int | None:
        """The last compacted entry keeps its term."""
        return last_term(self.held[:index]) if self.compacted <= index <= len(self.held) else None

    def is_up_to_date(self, index: int, term: int) -> bool:
        """The later term wins, and then the longer log."""
        own_term = last_term(self.held)
        return term > own_term or (term == own_term and index >= len(self.held))

    def last_match_candidate(self, index: int, term: int) -> int:
        """The search ends at the snapshot."""
        candidate = min(index, len(self.held))
        if candidate < self.compacted:
            raise NotAsked
        while candidate > self.compacted and self.held[candidate - 1].term > term:
            candidate -= 1
        return candidate

    def conflict(self, entries: Entries) -> int | None:
        """Only entries that follow on the log are compared with it."""
        before = entries.first_index - 1
        if not self.compacted <= before <= len(self.held):
            raise NotAsked
        for index, term in enumerate(entries.terms[: len(self.held) - before], before + 1):
            if self.held[index - 1].term != term:
                return index
        return None

    def stored_snapshot(self) -> Snapshot | None:
        """The compacted entries, whether their snapshot is written or not."""
        return snapshot_of(self.held[: self.compacted]) if self.compacted else None

    def is_stored(self, index: int, term: int) -> bool:
        """The storage answers, and not the memory."""
        if index < self.storage.first_index() - 1:
            raise NotAsked
        return index <= self.storage.last_index() and self.storage.term(index) == term

    def has_stale_hard_state(self, wanted: HardState) -> bool:
        """A stored vote is no fault if none is wanted."""
        stored = self.storage.hard_state()
        return wanted not in (stored, HardState(stored.current_term, None))

    def stable_limit(self) -> int:
        """Up to where the storage has the same entries, or else where the snapshot ends."""
        if self.compacted >= self.storage.first_index():
            return self.compacted  # its write will replace all that is stored
        index = min(len(self.held), self.storage.last_index())
        while index > self.compacted and self.storage.term(index) != self.held[index - 1].term:
            index -= 1
        return index


def run_of(log: Sequence[Entry], first: int, last: int) -> Entries:
    """The entries of a list from `first` on, at most up to `last`."""
    part = log[first - 1 : last]
    return Entries(first, [entry.term for entry in part], [entry.command for entry in part])


def snapshot_of(covered: Sequence[Entry]) -> Snapshot:
    """The snapshot of a `CommandLog` that has applied these entries."""
    commands = [entry.command for entry in covered if entry.command]
    state = b"\n".join(command for command in commands if members_in(command) is None)
    members = latest_members(covered)
    data = state if members is None else members.encode() + state
    return Snapshot(len(covered), covered[-1].term, data)


def common_length(one: Sequence[Entry], other: Sequence[Entry]) -> int:
    """Up to where two logs agree. By Log Matching, the terms decide."""
    length = min(len(one), len(other))
    while length and one[length - 1].term != other[length - 1].term:
        length -= 1
    return length


def last_term(log: Sequence[Entry]) -> int:
    """0 for an empty log."""
    return log[-1].term if log else 0


def latest_members(log: Sequence[Entry]) -> Members | None:
    """The last configuration in a log."""
    return next(filter(None, (members_in(entry.command) for entry in reversed(log))), None)
