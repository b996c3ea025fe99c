"""Infers a node's initial log from its own steps.

A node that accepts an AppendEntries holds the entry before it. A node that deletes entries for one
holds another entry than the message. This only chooses among the logs that the messages allow.
"""

from dataclasses import dataclass, field

from ionian.model_check.traces.ionian.lines import Line, Message, Shown


@dataclass
class Clues:
    """Entries that a log holds, and entries that it lacks. Each maps an index to a term."""

    held: dict[int, int] = field(default_factory=dict)
    lacked: dict[int, int] = field(default_factory=dict)

    def learn(self, other: Clues, last: int) -> None:
        """Take over the clues of a log that is the same up to an index."""
        self.held |= {index: term for index, term in other.held.items() if index <= last}
        self.lacked |= {index: term for index, term in other.lacked.items() if index <= last}


class FirstLog:
    """Follows the lines of one node, and adds to the clues."""

    def __init__(self, first: Shown, clues: Clues) -> None:
        self._state, self._clues = first, clues
        self._committed = max(first.commit_index, first.snapshot_index or 0)
        self._kept = first.last_log_index
        """This many of its first entries are certainly still there."""
        self._offered: dict[tuple[int, int], int] = {}
        """The term of an AppendEntries' last entry, by the message's term and that index."""

    def read(self, line: Line) -> None:
        """Read the node's next line."""
        m = line.message
        if line.state is not None:
            if m is not None and m.kind == "append_entries" and m.term == line.state.term:
                self._receive(m, line.state)
            elif m is not None and m.kind == "install_snapshot":
                self._kept = 0
            self._state = line.state
            self._kept = min(self._kept, line.state.last_log_index)
        elif m is not None and m.kind == "append_reply" and m.said[0]:
            self._holds(m.said[1], self._offered.get((m.term, m.said[1]), 0))

    def _receive(self, m: Message, now: Shown) -> None:
        prev, prev_term, entries, _ = m.said
        last, last_term = prev + len(entries), entries[-1][0] if entries else prev_term
        before = self._state
        if (now.last_log_index, now.last_log_term) == (before.last_log_index, before.last_log_term):
            if last <= self._kept:
                self._offered[m.term, last] = last_term
            if now.commit_index > before.commit_index:
                self._holds(last, last_term)
        elif now.last_log_index < prev:
            self._lacks(prev, prev_term)
        else:
            self._holds(prev, prev_term)
            if entries and now.last_log_index < before.last_log_index:
                self._lacks(last, last_term)
            self._kept = min(self._kept, prev)

    def _holds(self, index: int, term: int) -> None:
        if term and index <= self._kept:
            self._clues.held.setdefault(index, term)

    def _lacks(self, index: int, term: int) -> None:
        # No conflict excuses the loss of a committed or an acknowledged entry.
        if self._committed < index <= self._kept and self._clues.held.get(index) != term:
            self._clues.lacked.setdefault(index, term)
