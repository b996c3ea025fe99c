"""What each method of Raft's log must return, computed from plain lists.

`log_driver/` finds the lists, and compares. Most methods here have the name and the parameters of
the log's own. They raise `NotAsked` for arguments that the log may assume never to get.
"""

from dataclasses import dataclass, field
from itertools import accumulate

from ionian.impl.raft import Entries, Entry, HardState, Members, Snapshot, Storage, members_in


class NotAsked(Exception):
    """The log promises nothing for these arguments."""


@dataclass
class EntryList:
    """The entries of a log, with the compacted ones, after the snapshot with which a run starts."""

    start_index: int = 0
    start_term: int = 0
    """The last index and the last term of that snapshot; both are 0 without one."""
    entries: list[Entry] = field(default_factory=list)

    @property
    def last_index(self) -> int:
        """The index of the last entry."""
        return self.start_index + len(self.entries)

    @property
    def last_term(self) -> int:
        """The term of the last entry."""
        return self.term_at(self.last_index)

    def at(self, index: int) -> Entry | None:
        """The entry with an index, if the list has it."""
        is_held = self.start_index < index <= self.last_index
        return self.entries[index - self.start_index - 1] if is_held else None

    def term_at(self, index: int) -> int:
        """The last term of the log up to an index."""
        count = min(index - self.start_index, len(self.entries))
        if count > 0:
            return self.entries[count - 1].term
        return self.start_term if index else 0

    def before_end(self, back: int) -> int:
        """The index that is this far before the last one, or else where the list starts."""
        return max(self.last_index - back, self.start_index)

    def up_to(self, index: int) -> EntryList:
        """A copy without the later entries."""
        kept = self.entries[: max(index - self.start_index, 0)]
        return EntryList(self.start_index, self.start_term, kept)

    def run(self, first: int, last: int) -> Entries:
        """The entries from `first` on, at most up to `last`."""
        start = self.start_index
        part = self.entries[first - 1 - start : last - start] if first > start else []
        return Entries(first, [entry.term for entry in part], [entry.command for entry in part])

    def snapshot(self) -> Snapshot:
        """The snapshot of a `CommandLog` that has applied these entries."""
        commands = [entry.command for entry in self.entries if entry.command]
        state = b"\n".join(command for command in commands if members_in(command) is None)
        members = self.latest_members()
        data = state if members is None else members.encode() + state
        return Snapshot(self.last_index, self.last_term, data)

    def latest_members(self) -> Members | None:
        """The last configuration."""
        found = (members_in(entry.command) for entry in reversed(self.entries))
        return next(filter(None, found), None)

    def agrees_up_to(self, other: EntryList) -> int:
        """The last index up to which two logs are equal. By Log Matching, the terms decide."""
        index = min(self.last_index, other.last_index)
        while self.term_at(index) != other.term_at(index):
            index -= 1
        return index


@dataclass(frozen=True)
class PlainLog:
    """A log at one moment."""

    held: EntryList
    compacted: int
    """The last index that a snapshot has replaced."""
    storage: Storage

    def batch_length(self, first: int, last: int, max_bytes: int) -> int:
        """How many entries a read returns: as many as fit, but at least one."""
        sizes = accumulate(map(len, self.held.run(first, last).commands))
        return max(sum(size <= max_bytes for size in sizes), 1)

    def term(self, index: int) -> int | None:
        """The last compacted entry keeps its term."""
        return self.held.term_at(index) if self.compacted <= index <= self.held.last_index else None

    def is_up_to_date(self, index: int, term: int) -> bool:
        """The later term wins, and then the longer log."""
        own_term = self.held.last_term
        return term > own_term or (term == own_term and index >= self.held.last_index)

    def last_match_candidate(self, index: int, term: int) -> int:
        """The search ends at the snapshot."""
        candidate = min(index, self.held.last_index)
        if candidate < self.compacted:
            raise NotAsked
        while candidate > self.compacted and self.held.term_at(candidate) > term:
            candidate -= 1
        return candidate

    def conflict(self, entries: Entries) -> int | None:
        """Only entries that follow on the log are compared with it."""
        before = entries.first_index - 1
        if not self.compacted <= before <= self.held.last_index:
            raise NotAsked
        for index, term in enumerate(entries.terms[: self.held.last_index - before], before + 1):
            if self.held.term_at(index) != term:
                return index
        return None

    def stored_snapshot(self) -> Snapshot | None:
        """The compacted entries, whether their snapshot is written or not."""
        return self.held.up_to(self.compacted).snapshot() if self.compacted else None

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
        index = min(self.held.last_index, self.storage.last_index())
        while index > self.compacted and self.storage.term(index) != self.held.term_at(index):
            index -= 1
        return index
