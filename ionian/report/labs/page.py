"""A student's failing run as the page of `refine impl`, in the terms of the skeleton."""

from __future__ import annotations

from dataclasses import replace

from ionian.conformance.oracles.describe import capitalized
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.scenarios.outcome import Failure
from ionian.report.counterexamples.page import RefusedStep, write_recording
from ionian.report.counterexamples.recording import Divergence, Event
from ionian.report.implementations.conformance import recording_of
from ionian.report.labs.failing_run import FailingRun
from ionian.report.labs.rules import reason_for


def page_of(failure: Failure, run: FailingRun, subject: str) -> str:
    """The steps of the spec, and then the wrong one. A stuck run has no wrong step."""
    recording, reason = recording_of(failure, subject), reason_for(failure.error)
    events = {
        event.call: Event(f"event {number}", event.summary, "")
        for number, event in enumerate(run.events, 1)
    }
    last = run.events[-1]
    end, refused = events[last.call], None
    if isinstance(failure.error, Stuck):
        end = events[len(failure.play.moves)] = Event("then", "the faults end", "")
    else:
        refused = RefusedStep(f"n{last.node}", last.summary, (*last.sent, *run.places))
    beside = tuple(map(events.get, recording.trace.lines, recording.events))
    divergence = Divergence(end, f"{capitalized(reason.why)}. Rule: {reason.rule}", reason.rule)
    origin = replace(recording.trace.origin, spec=type(recording.protocol).__name__)
    trace = replace(recording.trace, origin=origin)
    recording = replace(recording, trace=trace, events=beside, divergence=divergence)
    return write_recording(recording, refused)
