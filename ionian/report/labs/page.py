"""A student's failing run as the page of `refine impl`, in the terms of the skeleton."""

from bisect import bisect
from collections.abc import Sequence
from dataclasses import replace

from ionian.conformance.oracles.describe import capitalized
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.scenarios.outcome import Failure
from ionian.report.counterexamples.page import OwnRun, RefusedStep, write_recording
from ionian.report.counterexamples.recording import Divergence, Event
from ionian.report.implementations.conformance import recording_of
from ionian.report.labs.failing_run import FailingRun
from ionian.report.labs.rules import reason_for

_LAST_EVENTS = 10


def page_of(failure: Failure, run: FailingRun, subject: str, *, facts: Sequence[str] = ()) -> str:
    """The steps of the spec, and then the wrong one. A stuck run has no wrong step.

    `facts` are the sentences that the terminal adds to the reason.
    """
    recording, reason = recording_of(failure, subject), reason_for(failure.error)
    events = {
        event.call: Event(f"event {number}", event.summary, "")
        for number, event in enumerate(run.events, 1)
    }
    last = run.events[-1]
    end, refused = events[last.call], None
    if isinstance(failure.error, Stuck):
        # The recovery is one call with many events, and none of them is the wrong one.
        events[len(failure.play.moves)] = Event("from here on", "no more faults", "")
        end = Event("", "", "")
    else:
        refused = RefusedStep(f"n{last.node}", last.summary, (*last.sent, *run.places))
    beside = tuple(map(events.get, recording.trace.lines, recording.events))
    explanation = " ".join([f"{capitalized(reason.why)}.", *facts, f"Rule: {reason.rule}"])
    divergence = Divergence(end, explanation, reason.rule)
    origin = replace(recording.trace.origin, spec=type(recording.protocol).__name__)
    trace = replace(recording.trace, origin=origin)
    recording = replace(recording, trace=trace, events=beside, divergence=divergence)
    return write_recording(recording, refused, own=_own_run(failure, run, recording.trace.lines))


def _own_run(failure: Failure, run: FailingRun, calls: Sequence[int]) -> OwnRun:
    """`calls` has the number of the cluster's call that caused each step of the spec."""
    # The recovery of a stuck run is one call with many events, so it has no single state.
    after = {e.call: e.states for e in run.events if e.call < len(failure.play.moves)}
    states = {row: after[call] for row, call in enumerate(calls, 1) if call in after}
    last_row = len(calls) if isinstance(failure.error, Stuck) else len(calls) + 1
    states[last_row] = run.events[-1].states
    events = [
        "; ".join([f"event {number}: {event.summary}", *event.printed, *event.sent])
        for number, event in enumerate(run.events, 1)
    ]
    others = [
        (bisect(calls, event.call) + 1, line)
        for event, line in zip(run.events, events, strict=True)
        if event.call in after and event.call not in calls
    ]
    return OwnRun(states, [*events[-_LAST_EVENTS:], *run.states], others)
