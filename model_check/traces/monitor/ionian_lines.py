"""Tells the safety monitor what the lines in Ionian's own format say."""

from collections.abc import Iterable, Iterator, Sequence

from ionian.model_check.traces.ionian.lines import Header, Line, Message, Shown, ShownEntry
from ionian.model_check.traces.monitor.logs import Prefix
from ionian.model_check.traces.monitor.rules import Claim, Monitor, MonitorReport


class LineMonitor:
    """The monitor of one trace. A line counts at once, whether or not it reaches the disk."""

    def __init__(self, header: Header) -> None:
        self.monitor = Monitor()
        self._names = [name if isinstance(name, str) else f"node {name}" for name in header.nodes]
        self._states: dict[int, Shown] = {}
        self._latest_terms = [0] * len(header.nodes)
        self._messages: set[tuple[int, int, object]] = set()
        self._begins_late = False
        self._has_commands = False

    def watching(self, lines: Iterable[Line]) -> Iterator[Line]:
        """Read each line, and pass it on."""
        for line in lines:
            if line.message is not None:
                self._read_message(line.number, line.message)
            if line.state is not None and (
                line.entries or line.state != self._states.get(line.node)
            ):
                self._read_state(line, line.state)
            yield line

    def report(self) -> MonitorReport:
        """What the monitor has found in the lines so far."""
        not_seen = [name for node, name in enumerate(self._names) if node not in self._states]
        if self._begins_late:
            not_seen.append("the run before the first lines")
        if not self._has_commands:
            not_seen.append("commands")
        return self.monitor.report(*not_seen)

    def _read_state(self, line: Line, state: Shown) -> None:
        monitor, name = self.monitor, self._names[line.node]
        before = self._states.get(line.node)
        self._states[line.node] = state
        last, last_term = state.last_log_index, state.last_log_term
        if before is None:
            self._begins_late |= state.term > 0
        elif line.event == "start" and state.term < before.term:
            monitor.loses_term(name, before.term)
        elif line.entries and before.last_log_index + len(line.entries) == last:
            old_log = Prefix(before.last_log_index, before.last_log_term)
            self._read_entries(line.number, name, old_log, line.entries)
        monitor.logs.note_entry(last, last_term)
        # A log that has only grown within one term says nothing new about earlier entries.
        only_grew = (
            before is not None
            and before.last_log_term == last_term
            and before.last_log_index <= last
        )
        old = before if only_grew else None
        if state.role == "leader" and (
            old is None or (old.role, old.term) != (state.role, state.term)
        ):
            monitor.leads(Claim(line.number, name, state.term, last, last_term))
        committed = max(state.commit_index, state.snapshot_index or 0)
        log_term = last_term if committed <= last else None
        term = self._latest_terms[line.node] = max(self._latest_terms[line.node], state.term)
        if old is None or committed > min(old.commit_index, old.last_log_index):
            monitor.commits(Claim(line.number, name, term, committed, log_term))

    def _read_message(self, number: int, m: Message) -> None:
        if m.kind not in ("append_entries", "install_snapshot"):
            return
        content = m.source, m.term, m.said
        if content in self._messages:
            return
        self._messages.add(content)
        monitor, name = self.monitor, self._names[m.source]
        first = Prefix(*m.said[:2])
        monitor.logs.note_entry(*first)
        if m.kind == "install_snapshot":
            monitor.commits(Claim(number, name, m.term, *first))
            return
        _, _, entries, leader_commit = m.said
        monitor.is_elected(Claim(number, name, m.term, *first))
        for end in self._read_entries(number, name, first, entries):
            monitor.holds(Claim(number, name, m.term, *end))
            monitor.commits(Claim(number, name, m.term, min(leader_commit, end.length), end.term))

    def _read_entries(
        self, number: int, name: str, log: Prefix, entries: Sequence[ShownEntry]
    ) -> list[Prefix]:
        """Note the entries that follow a log. Returns the log up to the end of each term."""
        ends = []
        for term, command in entries:
            if term != log.term:
                ends.append(log)
                self.monitor.logs.note_prefix(term, log)
                self.monitor.logs.note_entry(log.length + 1, term)
            log = Prefix(log.length + 1, term)
            if command:
                self._has_commands = True
                self.monitor.shows_command(number, name, log, command)
        return [*ends, log]
