"""What the lines of a trace reveal about the logs.

Every log is a prefix of some leader's log (Raft, section 5.3, Log Matching). So two numbers name a
log, and a few numbers for each term say how the leaders' logs continue each other.
"""

from collections import defaultdict
from typing import NamedTuple


class Prefix(NamedTuple):
    """The first `length` entries of the log of the leader of `term`."""

    length: int
    term: int


class Logs:
    """The leaders' logs, as far as lines have shown them."""

    def __init__(self) -> None:
        self._first: dict[int, int] = {}
        """For each term, the lowest index that is known to have an entry of that term."""
        self._shared: defaultdict[int, dict[int, int]] = defaultdict(dict)
        """For each term, how many entries its leader shares with the leaders of earlier terms."""
        self._shortcuts: dict[Prefix, int] = {}
        self._walked: dict[Prefix, int] = {}
        """Results of `_walk`. Without them, endless elections would take quadratic time."""
        self._latest_walked = 0

    def note_entry(self, index: int, term: int) -> None:
        """Note that some log has an entry of this term at this index."""
        if 0 < index < self._first.get(term, index + 1):
            self._first[term] = index
            self._forget_walks(term)

    def note_prefix(self, term: int, prefix: Prefix) -> None:
        """Note that the log of the leader of a term begins with a prefix."""
        if prefix.term < term and prefix.length > self._shared[term].get(prefix.term, 0):
            self._shared[term][prefix.term] = prefix.length
            self._forget_walks(term)

    def forget(self, term: int) -> None:
        """Forget the log of a term."""
        self._first.pop(term, None)
        self._shared.pop(term, None)
        self._shortcuts.clear()
        self._forget_walks(term)

    def _forget_walks(self, changed_term: int) -> None:
        """A walk reads only its own term and earlier ones."""
        if changed_term <= self._latest_walked:
            self._walked.clear()
            self._latest_walked = 0

    def origin(self, index: int, term: int) -> int:
        """The earliest term whose leader is known to share the log of `term` up to an index."""
        asked = Prefix(index, term)
        found = self._walk(index, self._shortcuts.get(asked, term))
        if found != term:
            self._shortcuts[asked] = found
        return found

    def _walk(self, index: int, start: int) -> int:
        term = start
        while not self._has_own_entry(term, index):
            if (known := self._walked.get(Prefix(index, term))) is not None:
                term = known
                break
            earlier = [other for other, length in self._shared[term].items() if length >= index]
            if not earlier:
                break
            term = min(earlier)
        if term != start:
            self._walked[Prefix(index, start)] = term
            self._latest_walked = max(self._latest_walked, start)
        return term

    def terms_at(self, index: int, term: int) -> range:
        """The terms that an entry may have in the log of the leader of `term`."""
        origin = self.origin(index, term)
        if self._has_own_entry(origin, index):
            return range(origin, origin + 1)
        least = 0
        for other, length in (*self._shared[term].items(), *self._shared[origin].items()):
            if self._has_own_entry(other, min(length, index)):
                least = max(least, other)
        return range(min(least, origin), origin + 1)

    def differ_at(self, index: int, term: int, other: int) -> bool:
        """Whether the logs of two terms certainly have different entries at an index."""
        ours, theirs = self.terms_at(index, term), self.terms_at(index, other)
        return ours.stop <= theirs.start or theirs.stop <= ours.start

    def borders(self) -> list[int]:
        """The indexes at which the knowledge of some log changes, in order."""
        ends = [length for shared in self._shared.values() for length in shared.values()]
        return sorted({*self._first.values(), *ends})

    def _has_own_entry(self, term: int, index: int) -> bool:
        return self._first.get(term, index + 1) <= index
