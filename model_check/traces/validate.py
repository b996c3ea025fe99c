"""Checks a trace file: detects its format, reads it, and compares it with the spec for that format."""

from __future__ import annotations

import errno
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import islice, takewhile
from pathlib import Path

from model_check.behaviour.gate import Grounds, objection
from model_check.behaviour.input_lines import BadLine, InputError, at_its_place
from model_check.traces.etcd import checker as etcd
from model_check.traces.etcd.lines import read_etcd_events
from model_check.traces.file import TraceFile, readable
from model_check.traces.ionian import checker as ionian
from model_check.traces.ionian.given_disks import given_disks
from model_check.traces.ionian.lines import NO_HEADER, Line, is_header, read_header, read_lines
from model_check.traces.monitor.etcd_lines import monitor_events
from model_check.traces.monitor.ionian_lines import LineMonitor
from model_check.traces.monitor.rules import PROPERTIES, MonitorReport
from model_check.traces.verdict import InvalidLine, Result, TraceMismatch


def _check_etcd(file: TraceFile, most_steps: int, goes_on: bool) -> Result:
    events = read_etcd_events(file)
    if not events:
        raise BadLine(1, f"{NO_HEADER}\nIs this a trace of etcd's library? Then build it with `-tags with_tla`.")
    (verdict, valid, at), all_invalid = etcd.check_all(events) if goes_on else (etcd.check(events), ())
    result = Result(str(file.path), verdict, len(events), valid, at, 0.0, invalid_lines=all_invalid)
    result = _witnessed(result, monitor_events(events), (event.line for event in events), goes_on)
    if not most_steps:
        return result
    shown = events if result.invalid_line is at else events[: result.valid_events]
    behaviour, nodes = etcd.behaviour(shown, most_steps)
    return replace(result, behaviour=behaviour, nodes=nodes)


def _check_ionian(file: TraceFile, most_steps: int, goes_on: bool) -> Result:
    header = read_header(*next(iter(file), (1, "")))

    def lines() -> Iterator[Line]:
        return read_lines(header, islice(file, 1, None))

    given, monitor = given_disks(header, lines()), LineMonitor(header)
    checker = ionian.TraceChecker(header, given, goes_on)
    events, (verdict, valid, at) = checker.check(monitor.watching(lines()))
    if not events:
        raise InputError(f"{file.path}: no events found, only a header")
    result = Result(str(file.path), verdict, events, valid, at, 0.0, nodes=tuple(map(str, header.nodes)))
    result = replace(result, invalid_lines=tuple(checker.invalid_lines) if goes_on else ())
    result = _witnessed(result, monitor.report(), (line.number for line in lines()), goes_on)
    if not most_steps:
        return result
    if result.invalid_lines or result.invalid_line is not at:
        # The run has gone beyond the first invalid line.
        checker = ionian.TraceChecker(header, given)
        checker.check(islice(lines(), None if result.invalid_line is at else result.valid_events))
    return replace(result, behaviour=checker.steps.run.behaviour(most_steps))


def _witnessed(result: Result, report: MonitorReport, numbers: Iterable[int], goes_on: bool) -> Result:
    """A validator's result with the monitor's report. `numbers` are the line numbers of all events.

    If both find a fault, the earlier line stands. Usually that is the validator's, which names the cause.
    """
    result = replace(result, monitor=report)
    if not report.findings:
        return result
    first, at = report.findings[0], result.invalid_line
    if result.verdict == "invalid" and at is not None and at.line <= first.line:
        return result
    reason = TraceMismatch("monitor", PROPERTIES[first.rule], first.why, rule=first.rule)
    at = InvalidLine(first.line, first.node, reason, ())
    before = sum(1 for _ in takewhile(lambda number: number < first.line, numbers))
    later = result.invalid_lines if result.verdict == "invalid" else ()
    result = replace(result, verdict="invalid", invalid_line=at, valid_events=min(before, result.valid_events))
    return replace(result, invalid_lines=(at, *later) if goes_on else ())


FORMATS: dict[str, Callable[[TraceFile, int, bool], Result]] = {"etcd": _check_etcd, "ionian": _check_ionian}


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
        result = check(file, most_steps, goes_on)
        if result.verdict == "valid":
            file.check_complete()
            checked = tuple(PROPERTIES.values()) if result.monitor else ()
            if reason := objection(Grounds(judged=result.valid_events, unit="event", checked=checked)):
                raise InputError(f"{path}: {reason}")
        at, behaviour = result.invalid_line, result.behaviour
        seconds = time.monotonic() - began
        wanted = {*(behaviour.lines if behaviour else ()), *([at.line] if at else ())}
        texts = dict(islice(((line, text) for line, text in file if line in wanted), len(wanted)))
    return replace(result, seconds=seconds, cut_off_line=file.cut_off, texts=texts)
