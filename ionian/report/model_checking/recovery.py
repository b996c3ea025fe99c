"""The report of a check of recovery: one line for a pass, and the whole story for an alarm."""

from rich.console import Console

from ionian.model_check.recovery.result import Alarm, Finding, RecoveryResult
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.counterexamples.stuck_run import bounds_in_words, headline, print_why_stuck
from ionian.report.shared.printing import print_scope, print_verdict, put
from ionian.report.shared.size_labels import scope_in_words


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
    put(out, advice(result), 0)


def _evidence(result: RecoveryResult, alarm: Alarm) -> str:
    states = counted(alarm.following_states, "state")
    text = f"{states} can follow, and `{alarm.goal}` is never reached"
    if result.finding is Finding.NEVER:
        return f"{text}; they meet no bound of the scope, and are certified"
    if result.finding is Finding.FEWER_FAULTS:
        text += f" {bounds_in_words(result.origin, alarm)}"
    return text


def advice(result: RecoveryResult) -> str:
    """The line with which a class accepts an alarm."""
    assert result.alarm is not None
    if result.finding is Finding.FEWER_FAULTS:
        line = f"recovery_check = Recovery(max_down={result.alarm.max_down})"
        return f"if that is meant, add to the class: {line}"
    return "if the design is meant to stop, add to the class: recovery_check = None"


def pass_in_words(result: RecoveryResult) -> str:
    """The faults and the scope of a pass."""
    down = counted(result.max_down, "node") if result.max_down else "no node"
    return f"with {down} down; {scope_in_words(result.origin)}"
