"""Merges the files of several nodes into one trace: `trace merge`.

No clock is needed. The lines of a file keep their order, and a message is received after it was sent. No node can tell in which order the other
lines happened, so every such order is a run of the cluster.

Some lines show what no earlier line of their node explains: a term from a message that is not part of the trace, or what a crash has left of a write.
Such a line waits as long as another file can go on.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from pathlib import Path

from model_check.behaviour.input_lines import BadLine, at_its_place
from model_check.traces.file import TraceFile
from model_check.traces.ionian.lines import NOTE, Decoder, Header, Line, Message, Shown, is_header, read_header


class _Log:
    """The files of one node, or of one process with several nodes, in their order."""

    def __init__(self, decoder: Decoder) -> None:
        self.decoder = decoder
        self.files: list[TraceFile] = []
        self.nodes: set[int] = set()
        self.length = self.taken = 0
        self.next: tuple[Line, str] | None = None
        self._last: dict[int, Shown] = {}
        """The state in each node's last line that was taken."""

    def lines(self, *files: TraceFile) -> Iterator[tuple[Line, str]]:
        """The events of some files, each with its text. A line without a note gets its place as one."""
        for file in files:
            with at_its_place(file.path):
                for position, (number, text) in enumerate(file):
                    if position or not is_header(text):
                        yield self.decoder.line(number, position, text), _with_note(text, f"{file.path}:{number}")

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
        """Whether the node's earlier lines, and the message in this one, lead to what the line shows."""
        before, shown = self._last.get(line.node), line.state
        if before is None or shown is None or line.event == "receive":
            return True
        if line.event == "step":
            return shown.term == before.term or shown.role != "follower"
        return (shown.term, shown.voted_for, shown.last_log_index) == (before.term, before.voted_for, before.last_log_index)


def _with_note(text: str, note: str) -> str:
    return text if f'"{NOTE}"' in text else f'{{"{NOTE}": {json.dumps(note)}, {text.lstrip()[1:]}'


def merge(paths: Sequence[Path]) -> Iterator[str]:
    """The lines of one trace. Files with the same node are read one after the other, in the order given.

    Raises InputError if a file cannot be read, or if its header differs from that of the first file.
    """
    files = [TraceFile(path) for path in paths]
    header = _common_header(files)
    yield next(iter(files[0]))[1]
    logs, sent_later = _read(files, Decoder(header))
    sent: set[Message] = set()

    def waits(line: Line, log: _Log) -> tuple[int, float]:
        """How strong the reason is to take other lines first, and then the share of the log that was taken."""
        is_early = line.event == "receive" and line.message in sent_later and line.message not in sent
        return 2 if is_early else int(not log.explains(line)), log.taken / log.length

    while heads := [(*log.next, log) for log in logs if log.next is not None]:
        line, text, log = min(heads, key=lambda head: waits(head[0], head[2]))
        if line.event == "send" and line.message is not None:
            sent.add(line.message)
        log.take(line)
        yield text


def _common_header(files: Sequence[TraceFile]) -> Header:
    """The header of the first file. A file that continues another one needs none."""
    with at_its_place(files[0].path):
        header = read_header(*next(iter(files[0]), (1, "")))
    for file in files[1:]:
        with at_its_place(file.path):
            number, text = next(iter(file), (1, ""))
            if is_header(text) and read_header(number, text) != header:
                raise BadLine(number, f"the header must be the same as in {files[0].path}")
    return header


def _read(files: Sequence[TraceFile], decoder: Decoder) -> tuple[list[_Log], set[Message]]:
    """The logs, each at its first line, and all messages that are sent in any of them."""
    logs: list[_Log] = []
    sent: set[Message] = set()
    for file in files:
        part = _Log(decoder)
        for line, _ in part.lines(file):
            part.nodes.add(line.node)
            part.length += 1
            if line.event == "send" and line.message is not None:
                sent.add(line.message)
        file.check_complete()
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
