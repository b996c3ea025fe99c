"""Checks a trace file.

It detects the format, reads the file, and compares it with the spec for that format.
"""

import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice, takewhile
from pathlib import Path

from ionian.model_check.shared.inputs.detection import Format, detect
from ionian.model_check.shared.inputs.file import InputFile, readable
from ionian.model_check.shared.inputs.input_lines import BadLine, InputError, at_its_place
from ionian.model_check.shared.inputs.log_lines import Fields, Records
from ionian.model_check.shared.verdicts.gate import Grounds, objection
from ionian.model_check.traces import log_shortening
from ionian.model_check.traces.etcd import logger_output as etcd_logged
from ionian.model_check.traces.etcd.fast_decoder import FastDecoder
from ionian.model_check.traces.etcd.lines import Event, decode, read_etcd_events
from ionian.model_check.traces.ionian.initial_disks import begins_empty, given_disks
from ionian.model_check.traces.ionian.lines import NO_HEADER, Line
from ionian.model_check.traces.ionian.logger_output import RECORDS, LoggedTrace
from ionian.model_check.traces.log_shortening import STRETCH, Shortening
from ionian.model_check.traces.monitor.etcd_lines import monitor_events
from ionian.model_check.traces.monitor.ionian_lines import LineMonitor
from ionian.model_check.traces.monitor.rules import PROPERTIES, MonitorReport
from ionian.model_check.traces.verdict import Findings, InvalidLine, Result, TraceMismatch
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.garbage import rare_collections
from ionian.platforms.progress import verdict_is_known

_NO_TRACE = (
    f"{NO_HEADER}\n"
    "No events were found. Is this a trace of etcd's library? Then build it with "
    "`-tags with_tla`."
)


def _check_etcd(file: InputFile, most_steps: int, goes_on: bool) -> Result:
    real = read_etcd_events(file, FastDecoder().event)
    if not real:
        raise BadLine(1, _NO_TRACE)
    from ionian.model_check.traces.etcd import checker as etcd  # noqa: PLC0415  # reading a spec takes longer than a short trace

    def decided(found: Findings) -> None:
        verdict, _, at = found
        # With the real indexes, a search that has left choices untried may yet find a way.
        if verdict == "invalid" and at is not None and not (at.presumed and spans):
            verdict_is_known(verdict, str(file.path))

    def validate(events: list[Event], invalid: int | None = None) -> Result:
        if goes_on:
            found, all_invalid = etcd.check_all(events, decided)
        else:
            found = etcd.check(events) if invalid is None else etcd.check_again(events, invalid)
            all_invalid = ()
            decided(found)
        verdict, valid, at = found
        return Result(
            str(file.path), verdict, len(events), valid, at, 0.0, invalid_lines=all_invalid
        )

    spans = (
        [*set(log_shortening.spans_of_events(real))]
        if any(event.log > log_shortening.LONGEST_KEPT for event in real)
        else []
    )
    events = log_shortening.short_events(real, Shortening(spans))
    first = validate(events)
    # Further passes only describe the invalid line. They need not search for a way around it.
    invalid = first.valid_events if first.verdict == "invalid" else None
    own = _with_real_indexes(
        first, spans, lambda short: validate(log_shortening.short_events(real, short), invalid)
    )
    result = _witnessed(own, monitor_events(real), (event.line for event in real), goes_on)
    if result:
        seen = ((e.node, (e.term, e.vote, e.commit, e.role, e.log), e.message) for e in real)
        result = replace(result, has_steps=_has_steps(seen))
    if most_steps:
        if result:
            file.check_complete()
        if result.has_steps:
            verdict_is_known(result.verdict, str(file.path))
        shown = events if result.invalid_line is own.invalid_line else events[: result.valid_events]
        behaviour, nodes = etcd.behaviour(shown, most_steps, invalid)
        result = replace(result, behaviour=behaviour, nodes=nodes)
    return _with_texts(
        result, file, etcd_logged.RECORDS, lambda line, found: {"event": decode(line, found, {})[1]}
    )


def _check_ionian(file: InputFile, most_steps: int, goes_on: bool) -> Result:
    trace = LoggedTrace(file)
    header, monitor = trace.header, LineMonitor(trace.header)
    from ionian.model_check.traces.ionian.checker import TraceChecker  # noqa: PLC0415  # as above

    # From empty disks, a valid log is no longer than its file. Such a trace is checked while it is
    # read.
    real = [] if begins_empty(header, trace) else list(monitor.watching(trace))
    spans = [*set(log_shortening.spans_of_lines(real))]

    def validate(
        short: Shortening,
        goes_on: bool,
        most_steps: int = 0,
        count: int | None = None,
        read: Iterable[Line] = trace,
    ) -> Result:
        lines = (
            [log_shortening.short_line(line, short) for line in real] if short.left_out else real
        )
        checker = TraceChecker(header, given_disks(header, lines), goes_on)
        decided = partial(verdict_is_known, "invalid", str(file.path))
        events, (verdict, valid, at) = checker.check(islice(lines or read, count), decided)
        behaviour = checker.steps.run.behaviour(most_steps) if most_steps else None
        all_invalid = tuple(checker.invalid_lines) if goes_on else ()
        return Result(
            str(file.path),
            verdict,
            events,
            valid,
            at,
            0.0,
            None,
            behaviour,
            tuple(map(str, header.nodes)),
            all_invalid,
        )

    own = validate(Shortening(spans), goes_on, most_steps, read=monitor.watching(trace))
    if not own.events:
        others = f" and {replace(file.skipped, fields=())}" if file.skipped.lines else ""
        raise InputError(f"{file.path}: no events found, only a header{others}")
    own = _with_real_indexes(own, spans, lambda short: validate(short, goes_on))
    result = _witnessed(own, monitor.report(), (line.number for line in trace), goes_on)
    by_monitor = result.invalid_line is not own.invalid_line
    if by_monitor:
        verdict_is_known(result.verdict, str(file.path))
    if most_steps and (by_monitor or result.invalid_lines):
        # The run has gone beyond the first invalid line.
        until = validate(
            Shortening(spans), False, most_steps, result.valid_events if by_monitor else None
        )
        result = replace(result, behaviour=until.behaviour)
    if result:
        seen = ((line.node, line.state, line.message) for line in trace)
        result = replace(result, has_steps=_has_steps(seen))
    return _with_texts(result, file, RECORDS, trace.plain_event)


def _has_steps(seen: Iterable[tuple[int, object, object]]) -> bool:
    """Whether an event shows a message, or a state other than the first one of its node.

    Each event is given as its node, its state and its message, with None for what it lacks.
    """
    first: dict[int, object] = {}
    for node, state, message in seen:
        if message is not None or (state is not None and first.setdefault(node, state) != state):
            return True
    return False


def _with_real_indexes(
    result: Result, spans: Sequence[range], validate: Callable[[Shortening], Result]
) -> Result:
    """The result for a trace with short logs, with the indexes of the file in its reasons."""
    short = Shortening(spans)
    result = replace(result, left_out=short.left_out)
    if not short.left_out or result.invalid_line is None:
        return result
    variant = validate(Shortening(spans, STRETCH + 1))
    if variant.invalid_line is None:
        return replace(
            variant, behaviour=result.behaviour
        )  # a search has ended just within its limit
    pairs = zip(result.invalid_lines, variant.invalid_lines, strict=False)
    first = short.restored(result.invalid_line, variant.invalid_line)
    return replace(
        result, invalid_line=first, invalid_lines=tuple(short.restored(*pair) for pair in pairs)
    )


def _with_texts(
    result: Result, file: InputFile, records: Records, plain: Callable[[int, Fields], Fields]
) -> Result:
    """The result with the lines that a report shows."""
    at, behaviour = result.invalid_line, result.behaviour
    wanted = {*(behaviour.lines if behaviour else ()), *([at.line] if at else ())}
    texts = dict(islice(((line, text) for line, text in file if line in wanted), len(wanted)))
    fields = {
        line: plain(line, records.of_line(line, text, {}) or {}) for line, text in texts.items()
    }
    return replace(result, texts=texts, fields=fields)


def _witnessed(
    result: Result, report: MonitorReport, numbers: Iterable[int], goes_on: bool
) -> Result:
    """A validator's result with the monitor's report. `numbers` are the line numbers of all events.

    If both find a fault, the earlier line is reported. Usually that is the validator's, which names
    the cause.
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
    result = replace(
        result, verdict="invalid", invalid_line=at, valid_events=min(before, result.valid_events)
    )
    return replace(result, invalid_lines=(at, *later) if goes_on else ())


FORMATS: dict[str, Callable[[InputFile, int, bool], Result]] = {
    "etcd": _check_etcd,
    "ionian": _check_ionian,
}


@exclusive
def check_trace(
    path: Path | str, format_name: str | None = None, most_steps: int = 0, goes_on: bool = False
) -> Result:
    """Check a trace file, or standard input if the path is `-`.

    Without a format name, the contents decide. Raises InputError if it cannot be read.

    With `most_steps`, the result also has the last steps of the spec for the valid lines, at most
    this many. With `goes_on`, the check takes an invalid line as given and continues, and the
    result has all invalid lines.
    """
    path, began = Path(path), time.monotonic()
    with at_its_place(path), readable(path) as file, rare_collections():
        found = detect(file, among=(Format.TRACE, Format.ETCD)) or detect(file)
        if found is not None and found not in (Format.TRACE, Format.ETCD):
            raise InputError(f"{path} is {found.advice}")
        if found is None and format_name is None:
            raise BadLine(1, _NO_TRACE)
        check = FORMATS[format_name or ("ionian" if found is Format.TRACE else "etcd")]
        result = check(file, most_steps, goes_on)
        result = replace(result, cut_off_line=file.cut_off, skipped=file.skipped)
        result = replace(result, is_document=file.is_document, is_renumbered=file.is_renumbered)
        if result.verdict == "valid":
            file.check_complete()
            checked = tuple(PROPERTIES.values()) if result.monitor else ()
            grounds = Grounds(
                judged=result.valid_events, unit="event", checked=checked, caveats=result.caveats
            )
            if objection(grounds):
                result = replace(result, verdict="undecided")
    return replace(result, seconds=time.monotonic() - began)
