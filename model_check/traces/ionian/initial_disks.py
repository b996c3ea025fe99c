"""What the disks held before the trace began: a bootstrapped configuration, or months of work.

The first `start` of a node shows its last entry, and nothing of the others. The trace is read once
in advance, for what its messages say of them. An entry's index and term identify it, and all
entries before it (Raft, section 5.3, Log Matching). So one message about an entry applies to every
log that has the entry. Where the messages leave a choice, the node's own steps decide
(`initial_logs.py`). What no line mentions can be anything: nothing is ever compared with it.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ionian.model_check.traces.ionian.initial_logs import Clues, FirstLog
from ionian.model_check.traces.ionian.lines import Header, Line, Message, Shown, ShownEntry

MAX_ENTRIES = 100_000
"""The most entries that are made up for an invalid line."""


class GivenDisk(NamedTuple):
    """A node's first state, and its log."""

    state: Shown
    log: list[ShownEntry]

    @property
    def committed(self) -> int:
        """Up to where the log is committed for certain."""
        return max(self.state.commit_index, self.state.snapshot_index or 0)

    @property
    def committed_term(self) -> int:
        """The term of the last committed entry if the first state shows it, else 0."""
        return self.state.last_log_term if self.committed == self.state.last_log_index else 0

    def may_have_sent(self, m: Message) -> bool:
        """Whether the node may have sent a message before the trace began.

        It may have, unless something on its disk contradicts the message.
        """
        state = self.state
        role = state.role if m.term == state.term else None
        match m.kind, m.said:
            case "append_entries", (prev, prev_term, entries, commit):
                fits = tuple(self.log[prev : prev + len(entries)]) == entries
                fits &= max([prev_term, *(term for term, _ in entries)]) <= m.term
                if role == "leader":
                    fits &= self._has(prev, prev_term) and commit <= self.committed
                elif role is not None:
                    fits &= role == "follower" and state.voted_for in (m.source, None)
            case "request_vote", last_entry if role == "candidate":
                fits = last_entry == (state.last_log_index, state.last_log_term)
            case "install_snapshot", (last, last_term) if role == "leader":
                fits = self._has(last, last_term) and last <= self.committed
            case "append_reply", (True, match_index):
                fits = match_index <= state.last_log_index
            case "vote_reply", (True,):
                fits = m.term < state.term or state.voted_for == m.target
            case "request_vote" | "install_snapshot", (last, _):
                fits = last <= state.last_log_index
            case _:
                fits = True
        return m.term <= state.term and fits

    def _has(self, index: int, term: int) -> bool:
        return index == 0 or (index <= len(self.log) and self.log[index - 1][0] == term)


def common_length(log: Sequence[object], other: Sequence[object]) -> int:
    """The number of entries with which both logs begin."""
    return next(
        (i for i, (a, b) in enumerate(zip(log, other, strict=False)) if a != b),
        min(len(log), len(other)),
    )


def given_disks(header: Header, lines: Iterable[Line]) -> dict[int, GivenDisk]:
    """The disks that are not empty when the trace begins.

    If all are empty, this reads no further than the first `start` of each node.
    """
    first: dict[int, Shown] = {}
    claims = _Claims()
    for line in lines:
        if line.event == "start" and line.node not in first:
            first[line.node] = line.shown
        if len(first) == len(header.nodes) and not any(map(_holds_something, first.values())):
            return {}
        claims.read(line)
    given = [node for node, shown in first.items() if _holds_something(shown)]
    # A log passes its clues on to those that end in one of its earlier terms.
    latest_first = sorted(given, key=lambda node: -first[node].last_log_term)
    logs = {node: claims.log(first[node]) for node in latest_first}
    return {node: GivenDisk(first[node], logs[node]) for node in given}


def begins_empty(header: Header, lines: Iterable[Line]) -> bool:
    """Whether all disks are empty. This reads no further than it must."""
    started = set()
    for line in lines:
        if line.event == "start" and line.node not in started:
            started.add(line.node)
            if _holds_something(line.shown):
                return False
        if len(started) == len(header.nodes):
            break
    return True


def _holds_something(shown: Shown) -> bool:
    return (shown.term, shown.voted_for, shown.last_log_index) != (0, None, 0) and not impossible(
        shown
    )


def impossible(shown: Shown) -> tuple[str, str] | None:
    """A condition that every disk meets, and how this one breaks it.

    Returns None if a node can start with this state.
    """
    last, last_term = shown.last_log_index, shown.last_log_term
    if shown.role != "follower" and shown.voted_for is None:
        return "role == follower", f"role {shown.role}; it must start as follower"
    if last_term > shown.term:
        return (
            "last_log_term <= term",
            f"term {shown.term}, but its last entry is of term {last_term}",
        )
    if (last == 0) != (last_term == 0):
        return (
            "last_log_term > 0",
            f"last_log_index {last} and last_log_term {last_term}; both or none must be 0",
        )
    if max(shown.commit_index, shown.snapshot_index or 0) > last:
        name = "commit_index" if shown.commit_index > last else "snapshot_index"
        return (
            f"{name} <= last_log_index",
            f"{name} {getattr(shown, name)}, but its log ends at entry {last}",
        )
    return None


class _Claims:
    """What the lines of a trace say of single entries."""

    def __init__(self) -> None:
        self.terms: defaultdict[int, set[int]] = defaultdict(set)
        """For each index, the terms of the entries that some line mentions."""
        self.before: dict[tuple[int, int], int] = {}
        """For an entry, by index and term, the term of the one before it."""
        self.commands: dict[tuple[int, int], str] = {}
        self._clues: defaultdict[int, Clues] = defaultdict(Clues)
        """For each term, about its leader's log. Each log that ends in the term is a part of it."""
        self._first_logs: dict[int, FirstLog] = {}

    def read(self, line: Line) -> None:
        if line.node in self._first_logs:
            self._first_logs[line.node].read(line)
        elif line.event == "start":
            clues = self._clues[line.shown.last_log_term]
            self._first_logs[line.node] = FirstLog(line.shown, clues)
        if line.state is not None:
            self.terms[line.state.last_log_index].add(line.state.last_log_term)
        if line.message is not None:
            self._hear(line.message)

    def _hear(self, m: Message) -> None:
        if m.kind == "install_snapshot":
            self.terms[m.said[0]].add(m.said[1])
        elif m.kind == "append_entries":
            prev, prev_term, entries, _ = m.said
            self.terms[prev].add(prev_term)
            for index, (term, command) in enumerate(entries, prev + 1):
                self.terms[index].add(term)
                self.before.setdefault((index, term), prev_term)
                self.commands.setdefault((index, term), command)
                prev_term = term

    def log(self, shown: Shown) -> list[ShownEntry]:
        """The log that ends with the entry shown."""
        known = sorted(self.terms)
        backwards: list[ShownEntry] = []
        index, term = shown.last_log_index, shown.last_log_term
        while index > 0:
            backwards.append((term, self.commands.get((index, term), "")))
            earlier = self.before.get((index, term)) or self._likely(index - 1, term)
            term = self._go_back(index - 1, term, earlier)
            # No line mentions the entries between this one and the next known one.
            place = bisect_left(known, index) - 1
            below = known[place] if place >= 0 else 0
            backwards += [(term, "")] * (index - 1 - below)
            index, term = below, self._go_back(below, term, self._likely(below, term))
        return backwards[::-1]

    def _go_back(self, index: int, term: int, earlier: int) -> int:
        """A log with an entry of `term` has one of `earlier` at an index. Returns `earlier`."""
        if earlier != term:
            self._clues[earlier].learn(self._clues[term], index)
        return earlier

    def _likely(self, index: int, most: int) -> int:
        """The latest term known at an index that fits a log with a later entry of term `most`."""
        known = sorted(term for term in self.terms.get(index, ()) if 0 < term <= most)
        if most in known:
            return most  # one leader has made both entries
        clues = self._clues[most]
        return next((term for term in reversed(known) if self._fits(index, term, clues)), most)

    def _fits(self, index: int, term: int, clues: Clues) -> bool:
        """Whether an entry, with those known to precede it, agrees with the clues."""
        for at in sorted((i for i in (*clues.held, *clues.lacked) if i <= index), reverse=True):
            while index > at and (index, term) in self.before:
                index, term = index - 1, self.before[index, term]
            held = clues.held.get(at, term)
            is_certain = index == at or term in self.terms[at]
            if term < held or (is_certain and (term != held or clues.lacked.get(at) == term)):
                return False
        return True
