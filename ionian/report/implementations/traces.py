"""The report of `ionian trace validate`.

It shows the invalid line, what the node did wrong, the rule of Raft, and then the verdict.
"""

import json
import re
from collections.abc import Sequence
from functools import partial
from typing import Any

from rich.console import Console
from rich.text import Text

from ionian.model_check.shared.inputs.file import cut_off_caveat
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.printable import as_json
from ionian.model_check.shared.words.wording import counted, duration
from ionian.model_check.traces.monitor.rules import MonitorReport
from ionian.model_check.traces.raft_rules import NAMED, OFTEN
from ionian.model_check.traces.reasons import guard_text
from ionian.model_check.traces.verdict import (
    CLIENTS_NOT_CHECKED,
    NOT_ALL_TRIED,
    NOT_SEEN,
    InvalidLine,
    Result,
    by_kind,
)
from ionian.platforms.shell import last_lines_with, line_of
from ionian.report.counterexamples.recording import Divergence, Event, Recording
from ionian.report.implementations.files import labelled, print_file_caveats
from ionian.report.shared.printing import print_verdict_on_file, put
from ionian.spec.raft import Raft

_LONGEST_SHOWN = 360
"""The greatest length of a shown line, in characters: five lines of a terminal."""
_MAX_ENTRIES, _LINES_SHOWN, _NUMBERS_SHOWN = 5, 4, 8


def print_trace_result(out: Console, result: Result) -> None:
    """Print the report on one trace: the reason, the verdict, then the next useful command."""
    at, took = result.invalid_line, duration(result.seconds)
    if not result.has_steps:
        found = f"{result.file}: {counted(result.events, 'event')}, but nothing to check"
        print_verdict_on_file(out, result.verdict, found)
        print_file_caveats(out, result.caveats)
        return
    if at is None:
        _print_valid(out, result, took)
        return
    if result.invalid_lines:
        _print_kinds(out, result, took)
        return
    _print_invalid_line(out, result, at)
    where = (
        f"at line {at.line} of {result.file}, after {counted(result.valid_events, 'valid event')} "
        f"({took})"
    )
    print_verdict_on_file(
        out,
        result.verdict,
        where if result.verdict == "invalid" else f"the search limit was reached {where}",
    )
    print_file_caveats(out, (caveat for caveat in result.caveats if caveat != NOT_ALL_TRIED))
    _print_next(out, _next_command(result, at))


def _print_valid(out: Console, result: Result, took: str) -> None:
    """Print the verdict and its caveats. `print_not_covered` has the one that all traces share."""
    cut = [c for c in result.caveats if c == cut_off_caveat(result.cut_off_line or 0)]
    found = "; ".join([f"{counted(result.events, 'event')} match the spec", *map(str, cut)])
    print_verdict_on_file(out, result.verdict, f"{result.file}: {found} ({took})")
    if result.monitor is not None:
        put(out, _monitor_line(result.monitor, result.caveats), 0)
    print_file_caveats(out, (caveat for caveat in _own_caveats(result) if caveat not in cut))


def _own_caveats(result: Result) -> list[Caveat]:
    """The caveats that neither the monitor's line nor `print_not_covered` shows."""
    return [c for c in result.caveats if c.what != NOT_SEEN and c != CLIENTS_NOT_CHECKED]


def _print_next(out: Console, advice: tuple[str, str] | None) -> None:
    if advice is not None:
        purpose, command = advice
        out.print(Text(f"next: {purpose}\n  {command}", style="dim"), soft_wrap=True)


def _monitor_line(report: MonitorReport, caveats: Sequence[Caveat]) -> str:
    """What the safety monitor has checked without finding a violation, and what it has not."""
    seen = (
        f"monitor: safe with {counted(report.leaders, 'leader')}, up to commit index "
        f"{report.commit_index:,}"
    )
    return "; ".join([seen, *(str(caveat) for caveat in caveats if caveat.what == NOT_SEEN)])


def _print_safety_violations(out: Console, result: Result) -> None:
    """Print the safety violations that the monitor has found, besides the invalid lines."""
    told = {line.reason.why for line in result.invalid_lines}
    for finding in result.monitor.findings if result.monitor else ():
        if finding.why not in told:
            put(out, f"monitor: {finding.why}.", 0, style="bold")
            out.print()


def _print_kinds(out: Console, result: Result, took: str) -> None:
    """Print one reason for each kind of invalid line, with the lines that have it."""
    kinds = by_kind(result.invalid_lines, result.nodes)
    for lines in kinds:
        first, *more = lines
        put(out, f"{first.reason.why}.", 0, style="bold")
        if first.reason.rule:
            _print_rule(out, first.reason.rule)
        others = f", and {counted(len(more), 'line')} like it: {_numbers(more)}" if more else ""
        put(out, f"line {first.line}{others}", 2)
        out.print()
    _print_safety_violations(out, result)
    found = (
        f"{counted(len(result.invalid_lines), 'line')} of {counted(len(kinds), 'kind')} in "
        f"{result.file} ({took})"
    )
    print_verdict_on_file(out, result.verdict, found)
    print_file_caveats(out, result.caveats)
    command = line_of(result.file, result.invalid_lines[0].line)
    if command and not result.is_document:
        _print_next(out, ("see the first one", command))


def _print_rule(out: Console, rule: str) -> None:
    """Print the broken rule, and how implementations often break it."""
    put(out, f"rule: {rule}", 2)
    if rule in OFTEN:
        put(out, f"common cause: {OFTEN[rule]}", 2)


def _numbers(lines: Sequence[InvalidLine]) -> str:
    shown = ", ".join(str(line.line) for line in lines[:_NUMBERS_SHOWN])
    return shown + (", ..." if len(lines) > _NUMBERS_SHOWN else "")


def print_not_covered(out: Console) -> None:
    """Print what valid traces do not show, and how to check it."""
    put(out, str(CLIENTS_NOT_CHECKED), 0)
    put(out, f"next: {CLIENTS_NOT_CHECKED.fix} HISTORY, with a history of the clients", 0)


def _print_invalid_line(out: Console, result: Result, at: InvalidLine) -> None:
    out.print(Text(f"{result.file}:{at.line}", style="bold"), soft_wrap=True)
    put(out, _shown(result.fields[at.line]), 2)
    out.print()
    if result.verdict == "undecided":
        put(out, "No valid explanation of this line was found so far. What contradicts it:", 0)
    put(out, f"{at.reason.why}.", 0, style="bold")
    if at.reason.rule:
        _print_rule(out, at.reason.rule)
    if at.reason.place:
        put(out, f"guard: {guard_text(at.reason.conjunct)}, {at.reason.place}", 2)
    if at.state:
        put(
            out,
            f"state of {at.node} before: "
            f"{', '.join(f'{name} {value}' for name, value in at.state)}",
            2,
        )
    if NOT_ALL_TRIED in result.caveats:
        put(out, f"{NOT_ALL_TRIED}.", 0, style="yellow")
    out.print()


def _next_command(result: Result, at: InvalidLine) -> tuple[str, str] | None:
    """The next useful command.

    It shows a run that breaks the cluster without the rule, or the node's lines before this one.
    """
    rule = next((name for _, name in Raft.ir.rules if NAMED[name] == at.reason.rule), None)
    if rule is not None:
        return "see what goes wrong without this rule", f'ionian break raft --rule "{rule}"'
    if result.is_document:
        return None  # tools for lines would not show whole events
    node = re.search(r'"(?:node|nid)": ?(?:"[^"]*"|\d+[,}])', result.text)
    command = last_lines_with(node[0] if node else "", _LINES_SHOWN, result.file, at.line)
    return (f"see what {at.node} did just before", command) if command else None


def recording_of(result: Result) -> Recording:
    """The last lines of a trace beside the steps of the spec.

    The trace must have been checked with `most_steps`.
    """
    trace, at = result.behaviour, result.invalid_line
    assert trace is not None, "the checker made the behaviour"
    events = {
        line: Event(f"line {line}", _summary(_fields(found)), _shown(found))
        for line, found in result.fields.items()
    }
    headline, divergence = f"{counted(result.events, 'event')} match the spec", None
    if not result.has_steps:
        headline = f"{counted(result.events, 'event')}, but nothing to check"
    elif result.monitor is not None:
        headline += f"; {_monitor_line(result.monitor, result.caveats)}"
    if at is not None:
        logged = {
            name: json.dumps(value, ensure_ascii=False).strip('"')
            for name, value in _fields(result.fields[at.line]).items()
        }
        values = tuple((name, value, logged.get(name, "")) for name, value in at.state)
        headline, divergence = (
            f"at line {at.line}",
            Divergence(
                events[at.line],
                f"{at.reason.why}.",
                at.reason.rule,
                values,
                f"{at.node} in the spec, before",
            ),
        )
    notes = [*map(labelled, _own_caveats(result)), shortened_logs(result)]
    headline = "; ".join(filter(None, [headline, *notes]))
    names = {f"n{i}": name for i, name in enumerate(result.nodes, start=1)}
    return Recording(
        result.verdict.upper(),
        headline,
        trace,
        tuple(events[line] for line in trace.lines),
        names,
        divergence,
    )


def shortened_logs(result: Result) -> str:
    """Why the spec's indexes differ from those of the trace. Empty if they are the same."""
    if not result.left_out:
        return ""
    return f"the spec's logs and indexes leave out {result.left_out:,} entries that no line shows"


def _fields(found: dict[str, Any]) -> dict[str, Any]:
    """The fields of a line. Those of etcd get the names of Ionian's format."""
    if not isinstance(event := found["event"], dict):
        return found
    return {
        "node": event["nid"],
        "event": event["name"],
        "role": event["role"].removeprefix("State").lower(),
        "log": event["log"],
        **event["state"],
    }


def _summary(line: dict[str, Any]) -> str:
    """A line in a few words."""
    match line:
        case {"event": "send", "message": message}:
            return f"{line['node']} sends {message['kind']} to {message['to']}"
        case {"event": "receive", "message": message}:
            return f"{line['node']} receives {message['kind']} from {message['from']}"
        case _:
            return f"{line['event']} at {line['node']}"


def _shown(found: dict[str, Any]) -> str:
    """A line of a trace, without the logger's prefix, and with long lists of entries shortened."""
    show = partial(as_json, longest=_LONGEST_SHOWN, head=_LONGEST_SHOWN)
    try:
        return show(found["event"] if isinstance(found["event"], dict) else _shortened(found))
    except RecursionError:  # the note is nested almost too deeply
        return show(_shortened(found | {"note": "..."}))


def _shortened(line: dict[str, Any]) -> dict[str, Any]:
    entries = line.get("entries") or []
    if len(entries) > _MAX_ENTRIES:
        line = line | {"entries": [*entries[:2], f"... {len(entries) - 3} more ...", entries[-1]]}
    return line | {"message": _shortened(line["message"])} if "message" in line else line
