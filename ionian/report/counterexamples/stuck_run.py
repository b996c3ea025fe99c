"""Says why the cluster cannot recover after a run. `stuck_words.py` does so on a page."""

import textwrap
from collections.abc import Iterator
from dataclasses import dataclass, replace

from rich.console import Console

from ionian.model_check.recovery.result import (
    Alarm,
    BlockedStep,
    Finding,
    RecoveryResult,
    kept_sets,
)
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.words.wording import counted, listed
from ionian.report.shared.printing import put
from ionian.report.shared.size_labels import scope_in_words
from ionian.spec.language import Scope

_MAX_GUARDS = 3
_MAX_EDITS = 4
_MAX_GUARD_TEXT = 90


@dataclass(frozen=True)
class _Line:
    text: str
    indent: int = 0
    style: str = ""


def print_why_stuck(out: Console, result: RecoveryResult) -> None:
    """Print what is assumed after the run, and which steps can never happen again."""
    assert result.alarm is not None
    put(out, assumptions(result.alarm), 0, style="bold")
    for line in _reasons(result, result.alarm):
        put(out, line.text, line.indent, style=line.style)


def _reasons(result: RecoveryResult, alarm: Alarm) -> Iterator[_Line]:
    if result.kept:
        yield _Line(str(kept_sets(result.kept)), style="dim")
    if not alarm.following_states:
        return
    if not alarm.blocked:
        yield _Line("each action remains possible, but no run reaches the goal")
    elif result.finding is Finding.NEVER:
        yield _Line("never possible again:")
    else:
        yield _Line("not possible again within the bounds:")
    guarded = [each for each in alarm.blocked if each.refusal is not None]
    telling = [each for each in guarded if each.is_new or not each.is_first_guard]
    explained = (telling or guarded)[:_MAX_GUARDS]
    for each in explained:
        yield from _guard(each)
    if others := [each.action for each in alarm.blocked if each not in explained]:
        yield _Line(", ".join(others), 2)
    if alarm.hindered and not any(each.is_new for each in explained):
        yield _Line("refused in some of the states that follow:")
        for each in alarm.hindered[:_MAX_GUARDS]:
            yield from _guard(each)


def causes(alarm: Alarm) -> Iterator[str]:
    """What the user has written that may explain an alarm, and the defaults on which it rests."""
    if alarm.init_arguments:
        chosen = ", ".join(f"{name} = {value}" for name, value in alarm.init_arguments)
        yield f"the run begins with init({chosen})"
    own = (each for each in (*alarm.blocked, *alarm.hindered) if each.is_new)
    if refusal := next((each.refusal for each in own if each.refusal), None):
        needs = textwrap.shorten(refusal.conjunct, _MAX_GUARD_TEXT, placeholder=" ...")
        yield f"your guard in {refusal.step.action} ({refusal.place}) needs {needs}"
    edits = [f"{each.method} ({each.place})" for each in alarm.edits[:_MAX_EDITS]]
    if more := len(alarm.edits) - len(edits):
        edits.append(f"{more} more")
    is_named = refusal and [each.method for each in alarm.edits] == [refusal.step.action]
    if edits and not is_named:
        yield f"you have edited {listed(edits)}"
    yield from (remedy.cause for remedy in alarm.remedies if remedy.cause)


def _guard(blocked: BlockedStep) -> Iterator[_Line]:
    refusal = blocked.refusal
    assert refusal is not None
    yield _Line(f"{blocked.action}  ({refusal.place})", 2)
    yield _Line(f"needs {refusal.conjunct}", 4, "red")
    if refusal.values:
        yield _Line(", ".join(f"{name} = {value}" for name, value in refusal.values), 4, "dim")


def assumptions(alarm: Alarm, when: str = "Then") -> str:
    """Who stays up, and what else is assumed after the run."""
    who = f"{listed(alarm.live)} {_verb(alarm.live, 'stay')} up"
    if alarm.down:
        who += f", {listed(alarm.down)} {_verb(alarm.down, 'stay')} down"
    if not alarm.trace.steps:
        return f"From the initial state on, {who}."
    if alarm.undeclared:
        who = f"so are the contents of {listed(alarm.undeclared)}; {who}"
    text = f"{when} all messages so far are lost; {who}."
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
    if result.finding is Finding.UNCONFIRMED:
        return f"a start seems stuck after {steps}, but that is not confirmed: {result.reason}"
    if result.finding is Finding.NEEDS_DECLARATION:
        names = listed([f"`{name}`" for name in alarm.undeclared])
        if alarm.undeclared[1:]:
            rest = "are emptied: do they hold messages, or are they durable?"
        else:
            rest = "is emptied: does it hold messages, or is it durable?"
        return f"stuck after {steps} if {names} {rest}"
    return f"{stuck} cannot recover {bounds_in_words(result.origin, alarm)}"


def bounds_in_words(origin: Origin, alarm: Alarm) -> str:
    """Such as "within 3 more ballots and 2 more values"."""
    most_first = sorted(alarm.spare, key=lambda spare: -spare[1])
    sizes = (replace(origin, scope=Scope(**{name: count})) for name, count in most_first)
    more = (scope_in_words(size).replace(" ", " more ", 1) for size in sizes)
    return f"within {listed(more)}" if alarm.spare else "within this scope"
