"""Omits the long stretches of a log that no line mentions.

The specs hold a log from its first entry on, but a cluster may be at index 10**12. Raft's rules
only compare indexes, and count the entries of a message. So the validators get a trace in which
each such stretch is a few entries long. The safety monitor gets the trace as it is.

A reason must name the real indexes. An invalid trace is therefore checked twice, with stretches of
different lengths: the numbers that differ between the two reasons are indexes.
"""

import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.traces.etcd.lines import LONGEST_LOG, Event
from ionian.model_check.traces.ionian.lines import MESSAGES, Line
from ionian.model_check.traces.verdict import InvalidLine, TraceMismatch

LONGEST_KEPT = 200
"""A longer stretch is shortened. The founding entries of etcd are fewer."""
STRETCH = 6
_NUMBER = re.compile(r"(\d+(?:,\d{3})*)")
_INDEXES = {
    kind: [name.endswith(("index", "commit")) for name in fields]
    for kind, fields in MESSAGES.items()
}
"""For each field of a message, whether it is an index."""


class Shortening:
    """Maps real indexes to short ones. Within each of `spans`, distances stay as they are."""

    def __init__(self, spans: Iterable[range], stretch: int = STRETCH) -> None:
        self._real, self._short = [0], [0]
        """Where each part of the log begins."""
        last = 0
        for span in sorted(set(spans), key=lambda span: span.start):
            if span.start - last > max(LONGEST_KEPT, STRETCH + 1):
                self._short.append(self(last) + stretch)
                self._real.append(span.start)
            last = max(last, span.stop - 1)

    @property
    def left_out(self) -> int:
        """The number of entries that are left out."""
        return self._real[-1] - self._short[-1]

    def __call__(self, index: int) -> int:
        """The short index for a real one."""
        part = bisect_right(self._real, index) - 1
        return index - self._real[part] + self._short[part]

    def restored(self, line: InvalidLine, longer: InvalidLine) -> InvalidLine:
        """An invalid line with real indexes. `longer` is the same line with longer stretches."""
        own, other = line.reason, longer.reason
        conjunct, why = self._text(own.conjunct, other.conjunct), self._text(own.why, other.why)
        values = dict(longer.state)
        state = tuple((name, self._text(value, values.get(name, ""))) for name, value in line.state)
        reason = TraceMismatch(own.action, conjunct, why, own.place, own.rule)
        return replace(line, reason=reason, state=state)

    def _text(self, text: str, variant: str) -> str:
        parts, others = _NUMBER.split(text), _NUMBER.split(variant)
        if parts[::2] != others[::2]:
            return f"{text} (counted without {self.left_out:,} entries that no line shows)"
        for place in range(1, len(parts), 2):
            if parts[place] != others[place]:
                short = int(parts[place].replace(",", ""))
                part = bisect_right(self._short, short + STRETCH // 2) - 1
                parts[place] = str(short - self._short[part] + self._real[part])
        return "".join(parts)


def _span(first: int, more: int = 0) -> range:
    return range(first, first + more + 1)


def spans_of_lines(lines: Iterable[Line]) -> Iterator[range]:
    """The indexes that lines in Ionian's format mention."""
    for line in lines:
        if (state := line.state) is not None:
            yield _span(state.last_log_index - len(line.entries), len(line.entries))
            yield from map(_span, (state.commit_index, state.snapshot_index or 0))
        if (m := line.message) is not None:
            yield from (
                _span(v) for v, is_index in zip(m.said, _INDEXES[m.kind], strict=True) if is_index
            )
            if m.kind == "append_entries":
                yield _span(m.said[0], len(m.said[2]))


def short_line(line: Line, short: Shortening) -> Line:
    """A line in Ionian's format with short indexes."""
    state, m = line.state, line.message
    if state is not None:
        state = state._replace(
            last_log_index=short(state.last_log_index),
            commit_index=short(state.commit_index),
            snapshot_index=state.snapshot_index and short(state.snapshot_index),
        )
    if m is not None:
        fields = zip(m.said, _INDEXES[m.kind], strict=True)
        m = m._replace(
            said=tuple([short(value) if is_index else value for value, is_index in fields])
        )
    return line._replace(state=state, message=m)


def spans_of_events(events: Iterable[Event]) -> Iterator[range]:
    """The indexes that etcd's lines mention, with all that a leader appends."""
    lengths: dict[int, int] = {}
    for event in events:
        before, lengths[event.node] = lengths.get(event.node, 0), event.log
        yield from map(_span, (event.log, event.commit, *(event.own_progress or ())))
        if event.role == "StateLeader" and before < event.log:
            yield _span(before, event.log - before)
        if (m := event.message) is not None:
            yield from map(_span, (m.index, m.commit, m.hint))
            yield _span(m.entries) if m.type == "MsgSnap" else _span(m.index, m.entries)


def short_events(events: Sequence[Event], short: Shortening) -> list[Event]:
    """The lines of etcd with short indexes. Raises BadLine if a log is still too long."""
    found = [_short_event(event, short) if short.left_out else event for event in events]
    for event in found:
        if event.log > LONGEST_LOG:
            most = f"at most {LONGEST_LOG:,} entries that the trace appends or sends"
            raise BadLine(event.line, "event.log", f"must have {most}; split the trace")
    return found


def _short_event(event: Event, short: Shortening) -> Event:
    m, own = event.message, event.own_progress
    if m is not None:
        entries = short(m.entries) if m.type == "MsgSnap" else m.entries
        m = replace(
            m, index=short(m.index), commit=short(m.commit), hint=short(m.hint), entries=entries
        )
    own = own and (short(own[0]), short(own[1]))
    return replace(
        event, log=short(event.log), commit=short(event.commit), message=m, own_progress=own
    )
