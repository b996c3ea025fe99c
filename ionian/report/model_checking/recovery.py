"""The report of a check of recovery: one line for a pass, and the whole story for an alarm."""

from rich.console import Console

from ionian.model_check.recovery.result import Alarm, BlockedStep, Finding, RecoveryResult
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.words.wording import counted, listed
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.shared.printing import print_scope, print_verdict, put
from ionian.report.shared.size_labels import scope_in_words, size_label

_MAX_GUARDS = 3


def print_alarm(out: Console, result: RecoveryResult, *, full: bool = False) -> None:
    """Print the run to a stuck start, why it is stuck, and the verdict."""
    alarm = result.alarm
    assert alarm is not None
    if alarm.trace.steps:
        print_trace(out, alarm.trace, full=full)
        out.print()
    print_why_stuck(out, result)
    out.print()
    verdict = "violated" if result.finding is Finding.NEVER else "inconclusive"
    print_verdict(out, verdict, headline(result))
    print_scope(out, result.origin)
    put(out, _evidence(result, alarm), 0, style="dim")
    put(out, advice(result), 0)


def print_why_stuck(out: Console, result: RecoveryResult) -> None:
    """Print what is assumed after the run, and which steps can never happen again."""
    alarm = result.alarm
    assert alarm is not None
    put(out, assumptions(alarm), 0, style="bold")
    if result.kept:
        put(out, f"kept, since not declared as messages: {', '.join(result.kept)}", 0, style="dim")
    guarded = [each for each in alarm.blocked if each.refusal is not None]
    telling = [each for each in guarded if each.is_new or not each.is_first_guard]
    explained = (telling or guarded)[:_MAX_GUARDS]
    if alarm.blocked:
        is_exact = result.finding is Finding.NEVER
        put(out, "never possible again:" if is_exact else "not possible again in these bounds:", 0)
    else:
        put(out, "each action remains possible, but no run reaches the goal", 0)
    for each in explained:
        _print_blocked(out, each)
    if others := [each.action for each in alarm.blocked if each not in explained]:
        put(out, ", ".join(others), 2)
    if alarm.hindered and not any(each.is_new for each in explained):
        put(out, "refused in some of the states that follow:", 0)
        for each in alarm.hindered[:_MAX_GUARDS]:
            _print_blocked(out, each)


def _print_blocked(out: Console, blocked: BlockedStep) -> None:
    refusal = blocked.refusal
    assert refusal is not None
    put(out, f"{blocked.action}  ({refusal.place})", 2)
    put(out, f"needs {refusal.conjunct}", 4, style="red")
    if refusal.values:
        put(out, ", ".join(f"{name} = {value}" for name, value in refusal.values), 4, style="dim")


def assumptions(alarm: Alarm) -> str:
    """Who stays up, and what else is assumed after the run."""
    who = f"{listed(alarm.live)} {_verb(alarm.live, 'stay')} up"
    if alarm.down:
        who += f", {listed(alarm.down)} {_verb(alarm.down, 'stay')} down"
    if not alarm.trace.steps:
        return f"From the initial state on, {who}."
    text = f"Then all messages so far are lost; {who}."
    if alarm.waiting_timers:
        text += f" A live node leads, so there is no {' or '.join(alarm.waiting_timers)}."
    return text


def _verb(subjects: tuple[str, ...], verb: str) -> str:
    return verb if subjects[1:] else f"{verb}s"


def headline(result: RecoveryResult) -> str:
    """What follows the verdict of an alarm."""
    alarm = result.alarm
    assert alarm is not None
    if result.finding is Finding.FEWER_FAULTS:
        assert result.origin.protocol is not None
        name = result.origin.protocol.ir.name
        than = alarm.parent or "its quorums suggest"
        nodes = len(alarm.live) + len(alarm.down)
        return (
            f"{name} tolerates fewer faults than {than}: a new cluster works with "
            f"{alarm.max_down} of {nodes} nodes down, but not with {len(alarm.down)}"
        )
    steps = counted(len(alarm.trace.steps), "step")
    stuck = f"stuck after {steps}: {listed(alarm.live)}"
    if result.finding is Finding.NEVER:
        return f"{stuck} can never recover"
    return f"{stuck} cannot recover {_bounds(result.origin, alarm)}"


def _bounds(origin: Origin, alarm: Alarm) -> str:
    assert origin.protocol is not None
    most_first = sorted(alarm.spare, key=lambda spare: -spare[1])
    more = (f"{count} more {size_label(origin.protocol, name)}" for name, count in most_first)
    return f"within {listed(more)}" if alarm.spare else "within this scope"


def _evidence(result: RecoveryResult, alarm: Alarm) -> str:
    states = counted(alarm.following_states, "state")
    text = f"{states} can follow, and `{alarm.goal}` is never reached"
    if result.finding is Finding.NEVER:
        return f"{text}; they meet no bound of the scope, and are certified"
    if result.finding is Finding.FEWER_FAULTS:
        text += f" {_bounds(result.origin, alarm)}"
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
