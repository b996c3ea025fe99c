"""Checks a trace file: detects its format, reads it, and compares it with the spec for that format."""

from __future__ import annotations

import errno
import time
from collections.abc import Callable
from itertools import islice
from pathlib import Path

from model_check.behaviour.input_lines import BadLine, InputError, at_its_place
from model_check.behaviour.trace import Trace
from model_check.traces.etcd import checker as etcd
from model_check.traces.etcd.lines import read_etcd_events
from model_check.traces.file import TraceFile, readable
from model_check.traces.ionian import checker as ionian
from model_check.traces.ionian.given_disks import given_disks
from model_check.traces.ionian.lines import NO_HEADER, is_header, read_header, read_lines
from model_check.traces.verdict import Findings, InvalidLine, Result

_Checked = tuple[int, Findings, Trace | None, tuple[str, ...], tuple[InvalidLine, ...]]
"""The number of events in a file, the verdict, the last steps of the spec, the names of the nodes, and all invalid lines if the check went on."""


def _check_etcd(file: TraceFile, most_steps: int, goes_on: bool) -> _Checked:
    events = read_etcd_events(file)
    if not events:
        raise BadLine(1, f"{NO_HEADER}\nIs this a trace of etcd's library? Then build it with `-tags with_tla`.")
    found, all_invalid = etcd.check_all(events) if goes_on else (etcd.check(events), ())
    behaviour, nodes = etcd.behaviour(events, most_steps) if most_steps else (None, ())
    return len(events), found, behaviour, nodes, all_invalid


def _check_ionian(file: TraceFile, most_steps: int, goes_on: bool) -> _Checked:
    lines = iter(file)
    header = read_header(*next(lines, (1, "")))
    checker = ionian.TraceChecker(header, given_disks(header, read_lines(header, islice(file, 1, None))), goes_on)
    events, findings = checker.check(read_lines(header, lines))
    if not events:
        raise InputError(f"{file.path}: no events found, only a header")
    if most_steps and goes_on and checker.invalid_lines:
        behaviour = _check_ionian(file, most_steps, goes_on=False)[2]  # the steps before the first invalid line
    else:
        behaviour = checker.steps.run.behaviour(most_steps) if most_steps else None
    return events, findings, behaviour, tuple(map(str, header.nodes)), tuple(checker.invalid_lines) if goes_on else ()


FORMATS: dict[str, Callable[[TraceFile, int, bool], _Checked]] = {"etcd": _check_etcd, "ionian": _check_ionian}


def check_trace(path: Path, format_name: str | None = None, most_steps: int = 0, goes_on: bool = False) -> Result:
    """Check a trace file, or standard input if the path is `-`. Without a format name, the first line decides. Raises InputError if it cannot be read.

    With `most_steps`, the result also has the last steps of the spec for the valid lines, at most this many. With `goes_on`, the check takes an
    invalid line as given and goes on, and the result has all invalid lines.
    """
    began = time.monotonic()
    with at_its_place(path), readable(path) as file:
        if path.is_fifo():
            raise OSError(errno.ESPIPE, "it is a pipe; put a `-` in its place, and the trace on standard input")
        _, first = next(iter(file), (1, ""))
        if '"operation"' in first and '"client"' in first:
            raise InputError(f"{path} is a history of clients, not a trace of nodes; check it with `ionian linearize`")
        check = FORMATS[format_name or ("ionian" if is_header(first) else "etcd")]
        events, (verdict, valid, at), behaviour, nodes, all_invalid = check(file, most_steps, goes_on)
        if verdict == "valid":
            file.check_complete()
        seconds = time.monotonic() - began
        wanted = {*(behaviour.lines if behaviour else ()), *([at.line] if at else ())}
        texts = dict(islice(((line, text) for line, text in file if line in wanted), len(wanted)))
    return Result(str(path), verdict, events, valid, at, seconds, file.cut_off, behaviour, nodes, all_invalid, texts)
