"""The report of a check of recovery: one line for a pass, and the whole story for an alarm."""

from collections.abc import Sequence

from rich.console import Console

from ionian.model_check.recovery.result import Alarm, Finding, RecoveryResult, kept_sets
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.counterexamples.stuck_run import bounds_in_words, headline, print_why_stuck
from ionian.report.shared.printing import print_origin, print_scope, print_verdict, put
from ionian.report.shared.size_labels import scope_in_words


def print_recovery(out: Console, result: RecoveryResult, *, full: bool = False) -> None:
    """Print the whole report of a check that is only about recovery."""
    print_origin(out, result.origin)
    if result.alarm is not None:
        print_alarm(out, result, full=full)
    elif result.finding is Finding.RECOVERS:
        print_passes(out, [result])
        if result.kept:
            put(out, str(kept_sets(result.kept)), 0, style="dim")
        put(out, "not covered: safety, larger scopes, timers and livelocks", 0, style="dim")
    else:
        print_verdict(out, "inconclusive", f"recovery is not covered: {result.reason}")


def print_alarm(out: Console, result: RecoveryResult, *, full: bool = False) -> None:
    """Print the run to a stuck start, why it is stuck, and the verdict."""
    alarm = result.alarm
    assert alarm is not None
    if alarm.trace.steps:
        print_trace(out, alarm.trace, full=full)
        out.print()
    print_why_stuck(out, result)
    out.print()
    print_verdict(out, result.verdict, headline(result))
    print_scope(out, result.origin)
    put(out, _evidence(result, alarm), 0, style="dim")
    put(out, _advice(result), 0)


def _evidence(result: RecoveryResult, alarm: Alarm) -> str:
    states = counted(alarm.following_states, "state")
    text = f"{states} can follow, and `{alarm.goal}` is never reached"
    if result.finding is Finding.NEVER:
        return f"{text}; the scope cuts off none of their steps (certified)"
    if result.finding is Finding.FEWER_FAULTS:
        text += f" {bounds_in_words(result.origin, alarm)}"
    return text


def _advice(result: RecoveryResult) -> str:
    """The line with which a class accepts an alarm."""
    assert result.alarm is not None
    if result.finding is Finding.FEWER_FAULTS:
        line = f"recovery_check = Recovery(max_down={result.alarm.max_down})"
        return f"if that is meant, add to the class: {line}"
    return "if the design is meant to stop, add to the class: recovery_check = None"


def print_passes(out: Console, results: Sequence[RecoveryResult]) -> None:
    """Print a line for each scope from all of whose states the cluster can recover."""
    for result in results:
        if result.finding is Finding.RECOVERS:
            down = counted(result.max_down, "node") if result.max_down else "no node"
            scope = scope_in_words(result.origin)
            print_verdict(out, "recovers", f"with {down} down; scope: {scope}")
