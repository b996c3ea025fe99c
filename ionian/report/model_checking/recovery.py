"""The report of a check of recovery: one line for a pass, and the whole story for an alarm."""

from collections.abc import Sequence

from rich.console import Console

from ionian.language.parsing.recovery_roles import declaring
from ionian.model_check.recovery.result import (
    UNCONFIRMED_START,
    Alarm,
    Finding,
    RecoveryResult,
    Remedy,
)
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.counterexamples.stuck_run import (
    bounds_in_words,
    causes,
    headline,
    print_why_stuck,
)
from ionian.report.shared.printing import print_origin, print_scope, print_verdict, put
from ionian.report.shared.size_labels import scope_in_words


def print_recovery(out: Console, result: RecoveryResult, *, full: bool = False) -> None:
    """Print the whole report of a check that is only about recovery."""
    print_origin(out, result.origin)
    if result.alarm is not None:
        print_alarm(out, result, full=full)
    elif result.finding is Finding.RECOVERS:
        print_passes(out, [result])
        for caveat in result.assumed:
            put(out, str(caveat), 0, style="dim")
        put(out, "not covered: safety, larger scopes, timers and livelocks", 0, style="dim")
    elif result.is_stuck:
        print_verdict(out, "inconclusive", f"{UNCONFIRMED_START}: {result.reason}")
    else:
        print_verdict(out, "inconclusive", f"recovery is not covered: {result.reason}")


def print_alarm(out: Console, result: RecoveryResult, *, full: bool = False) -> None:
    """Print the run to a stuck start, why it is stuck, and the verdict."""
    alarm = _print_story(out, result, full=full)
    print_verdict(out, result.verdict, headline(result))
    print_scope(out, result.origin)
    if alarm.following_states:
        put(out, _evidence(result, alarm), 0, style="dim")
    for cause in causes(alarm):
        put(out, cause, 0)
    _print_advice(out, result, alarm)


def print_provisional_alarm(out: Console, result: RecoveryResult) -> None:
    """The same without a verdict, while safety is not decided."""
    alarm = _print_story(out, result, full=False)
    put(out, f"provisional: {headline(result)}", 0, style="yellow")
    for cause in causes(alarm):
        put(out, cause, 0)


def _print_story(out: Console, result: RecoveryResult, *, full: bool) -> Alarm:
    alarm = result.alarm
    assert alarm is not None
    if alarm.trace.steps:
        print_trace(out, alarm.trace, full=full)
        out.print()
    print_why_stuck(out, result)
    out.print()
    return alarm


def _evidence(result: RecoveryResult, alarm: Alarm) -> str:
    states = counted(alarm.following_states, "state")
    text = f"{states} can follow, and `{alarm.goal}` is never reached"
    if result.finding is Finding.NEVER:
        return f"{text}; the scope cuts off none of their steps (certified)"
    if result.finding is not Finding.NOT_WITHIN_BOUNDS:
        text += f" {bounds_in_words(result.origin, alarm)}"
    return text


def _print_advice(out: Console, result: RecoveryResult, alarm: Alarm) -> None:
    """Print the lines with which a class can answer an alarm, each so that it can be copied."""
    assert result.origin.protocol is not None
    spec = type(result.origin.protocol)
    remedies = list(alarm.remedies)
    if result.finding is Finding.FEWER_FAULTS:
        remedies.append(Remedy("fewer faults are meant", f"max_down={alarm.max_down}"))
    for remedy in remedies:
        where, _, line = declaring(spec, remedy.setting).partition(": ")
        put(out, f"if {remedy.condition}, {where}:", 0)
        put(out, line, 2)
    if not remedies:
        is_open = result.finding is Finding.UNCONFIRMED
        when = "to do without this check" if is_open else "if the design is meant to stop"
        put(out, f"{when}, add to the class: recovery_check = None", 0)


def print_passes(out: Console, results: Sequence[RecoveryResult]) -> None:
    """Print a line for each scope from all of whose states the cluster can recover."""
    for result in results:
        if result.finding is Finding.RECOVERS:
            down = counted(result.max_down, "node") if result.max_down else "no node"
            scope = scope_in_words(result.origin)
            print_verdict(out, "recovers", f"with {down} down; scope: {scope}")
