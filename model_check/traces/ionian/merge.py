"""Merges the files of several nodes into one trace: `trace merge`.

No clock is needed. The lines of a file keep their order, and a message is received after it was
sent. No node can tell in which order the other lines happened, so every such order is a run of the
cluster.

Some lines show what no earlier line of their node explains: a term from a message that is not part
of the trace, or what a crash has left of a write. Such a line waits as long as another file can
continue.
"""

import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path

from ionian.model_check.shared.inputs.file import InputFile, readable
from ionian.model_check.shared.inputs.input_lines import InputError, at_its_place
from ionian.model_check.shared.inputs.log_lines import Fields
from ionian.model_check.traces.ionian.lines import NOTE, Line, Message, Shown
from ionian.model_check.traces.ionian.logger_output import LoggedTrace


class _Log:
    """The files of one node, or of one process with several nodes, in their order."""

    def __init__(self, first: LoggedTrace) -> None:
        self.first = first
        self.files: list[InputFile] = []
        self.nodes: set[int] = set()
        self.length = self.taken = 0
        self.next: tuple[Line, Fields] | None = None
        self._last: dict[int, Shown] = {}
        """The state in each node's last line that was taken."""

    def lines(self, *files: InputFile) -> Iterator[tuple[Line, Fields]]:
        """The events of some files, each with its fields.

        A line without a note gets its place as one.
        """
        for file in files:
            with at_its_place(file.path):
                for line, fields in LoggedTrace(file, self.first).with_fields():
                    yield line, {NOTE: f"{file.path}:{line.number}"} | fields

    def begin(self) -> None:
        """Go to the first line."""
        self._rest = self.lines(*self.files)
        self.next = next(self._rest, None)

    def take(self, line: Line) -> None:
        """Go to the line after this one."""
        if line.state is not None:
            self._last[line.node] = line.state
        self.next = next(self._rest, None)
        self.taken += 1

    def explains(self, line: Line) -> bool:
        """Whether the node's earlier lines and this line's message lead to the state shown."""
        before, shown = self._last.get(line.node), line.state
        if before is None or shown is None or line.event == "receive":
            return True
        if line.event == "step":
            return shown.term == before.term or shown.role != "follower"
        return (shown.term, shown.voted_for, shown.last_log_index) == (
            before.term,
            before.voted_for,
            before.last_log_index,
        )


def merge(
    paths: Sequence[Path], was_read: Callable[[InputFile], object] = lambda _: None
) -> Iterator[str]:
    """The lines of one trace.

    Files with the same node are read one after the other, in the order given.

    `was_read` gets each file, which then knows what was left out of it.
    Raises InputError if a file cannot be read, or if its header differs from that of the first
    file.
    """
    with ExitStack() as stack:
        files = []
        for path in paths:
            with at_its_place(path):
                files.append(stack.enter_context(readable(path)))
        with at_its_place(paths[0]):
            first = LoggedTrace(files[0])
        for file in files[1:]:
            with at_its_place(file.path):
                first.add_nodes_of(file)
        logs, sent_later = _read(files, first)
        for file in files:
            was_read(file)
        yield json.dumps(first.header_fields)
        yield from map(json.dumps, _in_order(logs, sent_later))


def _in_order(logs: list[_Log], sent_later: set[Message]) -> Iterator[Fields]:
    sent: set[Message] = set()

    def waits(line: Line, log: _Log) -> tuple[int, float]:
        """How strongly other lines should come first, then the share of the log already taken."""
        is_early = (
            line.event == "receive" and line.message in sent_later and line.message not in sent
        )
        return 2 if is_early else int(not log.explains(line)), log.taken / log.length

    while heads := [(*log.next, log) for log in logs if log.next is not None]:
        line, fields, log = min(heads, key=lambda head: waits(head[0], head[2]))
        if line.event == "send" and line.message is not None:
            sent.add(line.message)
        log.take(line)
        yield fields


def _read(files: Sequence[InputFile], first: LoggedTrace) -> tuple[list[_Log], set[Message]]:
    """The logs, each at its first line, and all messages that are sent in any of them."""
    logs: list[_Log] = []
    sent: set[Message] = set()
    for file in files:
        part = _Log(first)
        for line, _ in part.lines(file):
            part.nodes.add(line.node)
            part.length += 1
            if line.event == "send" and line.message is not None:
                sent.add(line.message)
        file.check_complete()
        if not part.length and file.skipped.lines:
            raise InputError(f"{file.path}: no events found, only other output")
        log = next((log for log in logs if log.nodes & part.nodes), None)
        if log is None:
            log = part
            logs.append(log)
        else:
            log.nodes |= part.nodes
            log.length += part.length
        log.files.append(file)
    for log in logs:
        log.begin()
    return logs, sent
