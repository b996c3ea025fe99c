"""Grades a stage of a lab, and prints the report."""

import io
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from rich.console import Console

from ionian.conformance.campaign import Campaign
from ionian.conformance.labs.grading import Grade, is_error_of_the_grader, loaded, run_stage
from ionian.conformance.labs.runs import POSTPONED, SEARCHED, SIZES
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import FIGURE_8, PROOF, Stage
from ionian.conformance.oracles.describe import capitalized, place_of
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.scenarios.outcome import Failure
from ionian.errors import IonianError
from ionian.language.errors import shown_place
from ionian.model_check.shared.words.wording import counted
from ionian.page_paths import with_paths
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.files import write_file
from ionian.platforms.progress import live_line
from ionian.platforms.shell import joined
from ionian.report.implementations.conformance import SCREEN
from ionian.report.labs.failing_run import Event, FailingRun, repeated
from ionian.report.labs.page import page_of
from ionian.report.labs.rules import page_for, reason_for
from ionian.report.shared.printing import console, print_next, print_verdict, put

_FRAMES = _PRINTED = 2
_MAX_EVENTS = 200


@dataclass(frozen=True)
class Request:
    """What to grade."""

    solution: Solution
    stage: Stage
    seed: int
    full: bool
    html_file: Path | None = field(default=None, kw_only=True)
    give_up: Callable[[IonianError], object] | None = field(default=None, kw_only=True)
    """What to do about a handler that cannot be stopped; see `loaded`."""
    is_own_file: bool = field(default=True, kw_only=True)
    """If not, the report suggests no `lab grade`, which would run the file without a sandbox."""

    @property
    def subject(self) -> str:
        """What the verdict is about."""
        return f"{self.solution.name}, stage {self.stage.name}, seed {self.seed}"

    def command(self, stage: Stage) -> str:
        """The command that grades a stage of the same file."""
        seed = ["--seed", str(self.seed)] if self.seed else []
        return joined(["ionian", "lab", "grade", self.solution.name, stage.name, *seed])


def grade(out: Console, request: Request) -> str:
    """Print the report, and return the verdict. Raises IonianError if the file cannot run."""
    return graded(out, request).verdict


@exclusive
def graded(out: Console, request: Request) -> Grade:
    """The same, with the reason for the verdict."""
    solution, stage = request.solution, request.stage
    with loaded(solution, stage, request.give_up):
        with live_line(console(stderr=True), "running your nodes"):
            campaign = run_stage(solution, stage, request.seed)
        if campaign.stopped:
            raise KeyboardInterrupt
        failure = campaign.failure
        if failure and isinstance(failure.error, MemoryError):  # that breaks no rule of the lab
            raise solution.described(failure.error)
        if failure and is_error_of_the_grader(failure.error, solution, stage):
            return _not_graded(out, request, failure.error)
        run = repeated(failure, solution.files) if failure else FailingRun()
        if request.html_file and failure and run.events:
            facts = [*_remarks(solution, run), *_origin(solution, failure, run)]
            write_file(request.html_file, page_of(failure, run, request.subject, facts=facts))
        elif request.html_file:
            put(console(stderr=True), f"no failing run: {request.html_file} is not written", 0)
        if failure is not None:
            _print_failure(out, request, failure, run)
            return Grade(campaign.verdict, reason_for(failure.error).why)
        if not campaign:
            print_verdict(out, campaign.verdict, campaign.objection)
        elif stage is PROOF:  # only after the runs, because a proof accepts idle handlers
            from ionian.report.labs.proof import grade_proof  # noqa: PLC0415  # a stage needs no solver

            return grade_proof(out, solution, request.seed)
        else:
            _print_success(out, request, campaign)
        return Grade(campaign.verdict, campaign.objection)


def _not_graded(out: Console, request: Request, error: Exception) -> Grade:
    reason = f"the grader has failed at {place_of(error)}: {type(error).__name__}: {error}"
    put(out, f"{capitalized(reason)}.", 0, style="bold")
    put(out, "This is a bug in Ionian. Please report it, and attach your file.", 0)
    print_verdict(out, "inconclusive", f"{request.subject}: not graded")
    return Grade("inconclusive", reason)


def _print_success(out: Console, request: Request, campaign: Campaign) -> None:
    print_verdict(out, campaign.verdict, f"{request.subject}: all runs pass")
    runs = f"{counted(campaign.runs, 'run')} of {min(SIZES)} to {max(SIZES)} nodes"
    checked = [f"{runs}, {counted(campaign.events, 'event')}"]
    gaps = ["other runs, because this is a test, and no proof"]
    if states := campaign.covered[SEARCHED]:
        checked.append(
            f"a search of {counted(states, 'state')} of 3 nodes chose some of these runs"
        )
    else:
        gaps.append("the search, because pickle cannot copy a field of your nodes")
    if postponed := campaign.covered[POSTPONED]:
        gaps.append(
            f"the rest of {counted(postponed, 'run')}, after a leader committed an entry of an "
            f"earlier term, which is expected until stage {FIGURE_8.name}"
        )
    put(out, f"checked: {'; '.join(checked)}", 0)
    put(out, f"not covered: {'; '.join(gaps)}", 0)
    later = request.stage.later
    other_seed = replace(request, seed=request.seed + 1).command(request.stage)
    if request.is_own_file:
        print_next(out, f"next: {request.command(later[0]) if later else other_seed}")


def _print_failure(out: Console, request: Request, failure: Failure, run: FailingRun) -> None:
    """Without `full`, show as many of the last events as fit a small terminal."""
    report = partial(_print_run, request, failure, run)
    shown = min(len(run.events), _MAX_EVENTS if request.full else SCREEN)
    while not request.full and shown > 1 and _height(partial(report, shown), out.width) > SCREEN:
        shown -= 1
    report(shown, out)


def _height(report: Callable[[Console], None], width: int) -> int:
    text = io.StringIO()
    report(console(text, width=width))
    return sum(1 + max(0, len(line) - 1) // width for line in text.getvalue().splitlines())


def _print_run(
    request: Request, failure: Failure, run: FailingRun, shown: int, out: Console
) -> None:
    # The end of a stuck run only repeats itself, so a full report shows how it began.
    from_start = request.full and isinstance(failure.error, Stuck)
    end, events = ("first", run.events[:shown]) if from_start else ("last", run.events[-shown:])
    if events:
        whole = counted(len(run.events), "event")
        part = whole if shown == len(run.events) else f"the {end} {shown} of {whole}"
        put(out, f"A run of {failure.play.nodes} nodes, {part}:", 0, style="bold")
    for event in events:
        _print_event(out, event, request.full, is_last=event is run.events[-1])
    for state in run.states:
        put(out, state, 0)
    out.print()
    for line in _origin(request.solution, failure, run):
        put(out, line, 0)
    for place in run.places:
        put(out, place, 2)
    reason = reason_for(failure.error)
    put(out, f"{capitalized(reason.why)}.", 0, style="bold")
    for remark in _remarks(request.solution, run):
        put(out, remark, 0)
    put(out, f"Rule: {reason.rule}", 0)
    out.print(f"Read: {with_paths(page_for(failure.error, request.stage))}", soft_wrap=True)
    print_verdict(out, "diverges", f"{request.subject}: a run breaks this rule")
    if run.events and request.html_file:
        print_next(out, f"next: open {request.html_file} in a browser")
    elif run.events and request.is_own_file and not request.full:
        print_next(out, f"next: {request.command(request.stage)} --full")


def _origin(solution: Solution, failure: Failure, run: FailingRun) -> list[str]:
    """The student's lines that have raised an error, or else the handler of the last event."""
    frames = solution.frames_of(failure.error)[-_FRAMES:]
    if run.handler and not frames:
        return [f"The last event began at {run.handler}."]
    return [f"{shown_place(f.filename, f.lineno or 1)}, in {f.name}: {f.line}" for f in frames]


def _remarks(solution: Solution, run: FailingRun) -> list[str]:
    return [f"{capitalized(remark)}." for remark in (run.remark, solution.shared_state()) if remark]


def _print_event(out: Console, event: Event, full: bool, is_last: bool) -> None:
    put(out, event.summary, 2)
    for line in event.printed if full else event.printed[-_PRINTED:]:
        put(out, line if full else line[: out.width - 4], 4)
    for line in event.sent if full or is_last else ():
        put(out, line, 4)
