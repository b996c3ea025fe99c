"""The report of `ionian refine impl` on a run that diverges from the spec."""

import io
import re
import traceback
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, partial

from rich.console import Console
from rich.text import Text

from ionian.conformance.counterexamples.key_events import described_key_events
from ionian.conformance.counterexamples.places import (
    MAX_PLACES,
    REJECTIONS,
    Place,
    constructor_without_field,
    places_of,
)
from ionian.conformance.counterexamples.reason import check_line, decisive_refusal, reason_of
from ionian.conformance.oracles.checker import REFINEMENT
from ionian.conformance.oracles.checks import (
    Check,
    Kind,
)
from ionian.conformance.oracles.describe import capitalized, is_users, name_nodes
from ionian.conformance.oracles.failed_check import check_of
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.refactor_check.source_diff.line_changes import Change
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.replay import Effect, Play, as_call
from ionian.language.errors import shown_place
from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.shared.words.wording import counted, summary_of
from ionian.model_check.traces.reasons import guard_text
from ionian.report.counterexamples.recording import (
    SHOWN_STEPS,
    Divergence,
    Event,
    Recording,
    renamed,
)
from ionian.report.implementations.late_request import last_operations, life_of_request
from ionian.report.implementations.shown_events import ShownEvents
from ionian.report.implementations.uncommitted import CHANGES, as_diff, change_rows
from ionian.report.implementations.variants import print_new_actions
from ionian.report.shared.printing import console, height_of, put

SCREEN = 23
"""Lines of a small terminal, without the next prompt."""
_VERDICT = 3
"""Lines for the verdict, what was checked, and the next command."""
_FEWEST_EVENTS, _MAX_EVENTS = 3, 8
"""The number of lines for events. The other events are only counted."""
_ABOVE_EVENTS = 2
"""Lines for their heading and the settings."""
_FEWEST_CHANGES = 4
_MAX_CHANGES = 8
"""The number of lines for uncommitted changes, with their heading."""
_DIFFERENCES = 2
_PRINTED = 3


def text(failure: Failure) -> str:
    """The whole report of a failing run, as text."""
    file = io.StringIO()
    print_failure(
        console(file, width=120),
        failure,
        full=True,
    )
    return file.getvalue()


def recording_of(failure: Failure, subject: str) -> Recording:
    """A failing run beside the steps of its spec."""
    error, trace, effects = (
        failure.error,
        failure.play.behaviour(SHOWN_STEPS),
        failure.play.effects(),
    )
    events = list(_events(effects, set(trace.lines)))
    if isinstance(error, RefinementViolation):
        event = next(
            (
                event
                for event, effect in zip(events, effects, strict=True)
                if effect.number >= error.number
            ),
            events[-1],
        )
        values = tuple(dict.fromkeys(difference.columns() for difference in error.differences))
        end = Divergence(
            event,
            f"{capitalized(reason_of(error))}.",
            error.reason.rule if error.reason else "",
            values,
        )
    else:
        end = Divergence(events[-1], f"{type(error).__name__}: {name_nodes(str(error))}")
    names = {f"a{place}": f"n{n}" for place, n in enumerate(sorted(failure.play.ids), 1)}
    if failure.play.make.protocol == "raft":
        from ionian.conformance.raft.refinement.numbering import Numbering  # noqa: PLC0415  # no other core needs it

        names |= Numbering(failure.play.ids).legend()
    return Recording(
        "DIVERGES",
        subject,
        trace,
        tuple(events[line - 1] for line in trace.lines),
        names,
        renamed(end, names),
    )


def notes_for_page(failure: Failure, changes: Sequence[Change]) -> dict[str, list[str]]:
    """What the page shows below the steps of the spec, by heading."""
    notes = {"Key events": described_key_events(failure), CHANGES: as_diff(changes)}
    return {heading: lines for heading, lines in notes.items() if lines}


def _events(effects: Sequence[Effect], with_steps: set[int]) -> Iterator[Event]:
    """The events of a run.

    The spec takes its step only with the disk write, so each event also names the last ones before
    it at its node.
    """
    earlier: dict[int | None, list[str]] = {}
    for line, effect in enumerate(effects, start=1):
        summaries = earlier.setdefault(effect.event.host if effect.event else None, [])
        summary = "; ".join(dict.fromkeys([*summaries[1 - _FEWEST_EVENTS :], str(effect)]))
        yield Event(
            f"event {line}",
            summary,
            "  # ".join(filter(None, (as_call(effect.move), effect.comment()))),
        )
        if line in with_steps:
            summaries.clear()
        elif not effect.is_minor():
            summaries.append(str(effect))


def print_failure(
    out: Console,
    failure: Failure,
    *,
    full: bool = False,
    most_events: int = _MAX_EVENTS,
    reserved: int = 0,
    is_compact: bool = False,
    changes: Sequence[Change] = (),
) -> None:
    """Print a failing run: its last events, the error after them, and the reason.

    `full` prints the whole run as Python, and all differences. The caller needs `reserved` more
    lines of the screen than usual. A compact report has no empty line after the events. `changes`
    are the uncommitted ones whose functions the run has entered.
    """
    error = failure.error
    has_traceback = not isinstance(error, (RefinementViolation, *REJECTIONS))
    places = constructor_without_field(failure) if has_traceback else places_of(failure)
    if (changes or failure.check.kind is Kind.PROMISE) and not full:
        del places[1:]  # the changes, or the advice on waiving a promise, need the room
    finding = _Finding(failure, places, full, is_compact or bool(changes and not full))
    introduce = partial(_print_introduction, failure=failure, full=full)
    introduce(out)
    if full:
        _print_code(out, failure)
        finding.print(out, change_rows(changes, None, out.width))
        return
    events = ShownEvents(failure, _unusual_settings(failure.play), out.width)
    taken = reserved + _VERDICT + height_of(introduce, out.width)
    free = SCREEN - taken - height_of(finding.print, out.width)
    for_changes = max(_FEWEST_CHANGES, free - events.essential_rows)
    rows = change_rows(changes, min(for_changes, _MAX_CHANGES, most_events), out.width)
    events.print(out, min(max(_FEWEST_EVENTS, free - len(rows)), most_events + _ABOVE_EVENTS))
    finding.print(out, rows)


def _print_introduction(out: Console, failure: Failure, full: bool) -> None:
    if failure.play.make.protocol == "your-raft":
        from ionian.conformance.own_raft.runs import output_of  # noqa: PLC0415  # the cores need none of it

        _print_output(out, output_of(failure.play), full=full)
    if failure.scenario is not None:
        code = failure.scenario.__code__
        put(
            out,
            f"A scripted run, at {shown_place(code.co_filename, code.co_firstlineno)}: "
            f"{summary_of(failure.scenario.__doc__ or '')}",
            0,
        )
    if failure.global_state:
        put(out, f"All clusters of this seed share {failure.global_state}.", 0)


@dataclass
class _Finding:
    """The report below the events. It is printed twice, because its height decides how many fit."""

    failure: Failure
    places: Sequence[Place]
    full: bool
    is_compact: bool

    def print(self, out: Console, changes: Sequence[str] = ()) -> None:
        """The rows of `changes` come before all other lines of the core."""
        failure = self.failure
        error = failure.error
        if isinstance(error, Stuck) and error.since:  # the call that repeats this is `recover`
            put(out, "clients are served until this happens:", 2)
            for line in error.since:
                put(out, line, 4)
        if not self.is_compact:
            out.print()
        if isinstance(error, Stuck):
            self._print_stuck(out, error, changes)
            return
        if isinstance(error, RefinementViolation) and self.full:
            _print_state(out, failure, error)
        elif isinstance(error, RefinementViolation):
            _print_evidence(out, error, has_places=bool(self.places or changes))
        _print_changes(out, changes)
        for place in self.places:
            put(out, str(place), 0)
        _print_check(out, failure.check)
        if isinstance(error, RefinementViolation):
            put(out, f"{capitalized(reason_of(error))}.", 0, style="bold")
            print_new_actions(out, error.new_actions.values())
        else:
            _print_error(out, error, MAX_PLACES - len(self.places))

    def _print_stuck(self, out: Console, error: Stuck, changes: Sequence[str]) -> None:
        """Print the state of a cluster that serves no clients, and say who waits for what."""
        play = self.failure.play
        if not error.since:
            _section(out, {}, "Within the check:", last_operations(play, error))
        life = life_of_request(play, error)
        _section(out, {}, "The late request, and the events of its node:", life)
        _section(out, {}, "The nodes at that point:", error.nodes)
        if not self.is_compact:
            out.print()
        _print_changes(out, changes)
        if error.timeouts:  # the timers are a likelier cause than any single event
            put(out, f"{error.timeouts}.", 0)
        elif not error.since and self._decisive_event is not None:
            put(out, f"The cluster could recover until this event: {self._decisive_event}.", 0)
        _print_check(out, check_of(error))
        more = f" Another {counted(error.waited, 'tick')} did not help." if error.waited else ""
        put(out, f"{capitalized(name_nodes(str(error)))}.{more}", 0, style="bold")

    @cached_property
    def _decisive_event(self) -> Effect | None:
        play = self.failure.play
        position = play.decisive() if play.moves[:-1] else None
        return None if position is None else play.effects()[position]


def _print_changes(out: Console, rows: Sequence[str]) -> None:
    for at, row in enumerate(rows):
        out.print(Text(row, style="" if at else "bold"), soft_wrap=True)


def _print_check(out: Console, check: Check) -> None:
    """Print the check that has failed, and its rule. For the spec, the report has its guard."""
    put(out, check_line(check), 0)
    if check is not REFINEMENT:
        put(out, f"Rule: {check}", 0)


def _print_output(out: Console, lines: Sequence[str], *, full: bool) -> None:
    shown = lines if full else lines[-_PRINTED:]
    if shown:
        part = "" if len(shown) == len(lines) else " last (--full shows more)"
        put(out, f"In this run, the nodes printed{part}:", 0, style="bold")
    for line in shown:
        put(out, line if full else line[: out.width - 2], 2)


def _print_code(out: Console, failure: Failure) -> None:
    put(out, "The run as Python; paste it to step through the implementation:", 0, style="bold")
    for line in failure.as_code().splitlines():
        out.print(line, soft_wrap=True)


def _unusual_settings(play: Play) -> list[str]:
    usual = (*play.make.brisk, *play.make.needed)
    settings = [item for item in play.settings.items() if item[0] not in usual]
    return [describe_setting(name, value) for name, value in (*settings, *play.limits)]


def describe_setting(name: str, value: object) -> str:
    """A setting of a run. A limit without a name is identified by its value."""
    return f"{value} in place of {name}" if name.isdigit() else f"{name}={value!r}"


def _print_error(out: Console, error: Exception, most_frames: int = MAX_PLACES) -> None:
    """Print the exception that the implementation raised, and its place."""
    rejected = isinstance(error, REJECTIONS)
    if not rejected:
        frames = [
            frame
            for frame in traceback.extract_tb(error.__traceback__)
            if not shown_place(frame.filename, 0).startswith("conformance/")
        ]
        while frames[1:] and not is_users(frames[0].filename):
            del frames[0]  # how the event got to the node says nothing
        for frame in frames[-most_frames:]:
            put(
                out,
                f"{shown_place(frame.filename, frame.lineno or 0)}, in {frame.name}: {frame.line}",
                2,
            )
    head = (
        "A node rejected a message as invalid"
        if rejected
        else f"The implementation raised {type(error).__name__}"
    )
    put(out, f"{head}: {name_nodes(str(error))}", 0, style="bold")


def _print_evidence(out: Console, d: RefinementViolation, *, has_places: bool) -> None:
    """Print the differences, and the guard that forbids them."""
    differences = list(dict.fromkeys(map(str, d.differences)))
    refusal = decisive_refusal(d)
    if refusal is None and d.reason is None and not d.note:
        del differences[:1]  # the reason already shows it
    _section(out, d.words, "After the last event:", differences, _DIFFERENCES)
    if refusal is not None:
        _section(out, d.words, f"The spec forbids it at {refusal.place}:", _guard(refusal))
    words = _words(d, [*differences[:_DIFFERENCES], *(_guard(refusal) if refusal else [])])
    if words:
        put(out, f"where {'; '.join(words)}", 2)
    beside_the_spec = bool(d.note and d.reason and not differences) and check_of(d) is REFINEMENT
    if refusal is None and (beside_the_spec or not d.note):
        _print_rule(out, d)
    if not has_places and (differences or refusal is not None or d.place or beside_the_spec):
        out.print()


def _print_rule(out: Console, d: RefinementViolation) -> None:
    """Print the place where the spec differs, and its rule.

    For divergences that no guard forbids.
    """
    if d.place:
        put(out, f"The spec changes {d.differences[0].variable} at {d.place}", 0)
    if d.reason is not None and d.reason.rule and check_of(d) is REFINEMENT:
        put(out, f"Rule: {d.reason.rule}", 0)


def _print_state(out: Console, failure: Failure, d: RefinementViolation) -> None:
    """Print all that the checker knows about the event.

    Events have the numbers of the run's lines.
    """
    lines = {
        effect.number: line
        for line, effect in enumerate(failure.play.effects(), 1)
        if effect.event is not None
    }
    put(
        out,
        f"Event {lines.get(d.number, d.number)} of {len(failure.play.moves)}: "
        f"{name_nodes(d.event)}",
        0,
        style="bold",
    )
    _section(
        out,
        d.words,
        "Earlier events that this disk write makes visible:",
        [
            re.sub(r"(?<=^event )\d+", lambda found: str(lines.get(int(found[0]), found[0])), line)
            for line in d.since
        ],
    )
    _section(
        out,
        d.words,
        "The spec's state before the event, and the implementation's after it:",
        d.changes,
    )
    _section(out, d.words, "The closest steps of the spec:", d.steps)
    _section(
        out,
        d.words,
        "What still differs then:" if d.steps else "What differs:",
        list(dict.fromkeys(map(str, d.differences))),
    )
    for refusal in (
        *d.refusals,
        *d.false_helpers,
        *(step.refusal for step in d.close if step.refusal is not None),
    ):
        _section(
            out, d.words, f"The spec refuses {refusal.step} at {refusal.place}:", _guard(refusal)
        )
    if decisive_refusal(d) is None and not (d.note and d.differences):
        _print_rule(out, d)
    _section(
        out,
        d.words,
        "Steps that the spec allows instead:",
        [f"{n.step}, which changes {', '.join(n.changes)}" for n in d.close if n.refusal is None],
    )
    out.print()


def _guard(r: Refusal) -> list[str]:
    """A guard that fails, and its values."""
    given = f" where {' and '.join(r.given)}" if r.given else ""
    values = ", ".join(f"{name} = {value}" for name, value in r.values)
    return [f"{guard_text(r.conjunct)}{given} is false", *([f"with {values}"] if values else [])]


def _words(d: RefinementViolation, lines: Sequence[str]) -> list[str]:
    """The meaning of the spec's ballots and values that some lines name."""
    shown = "\n".join(lines)
    named = set(re.findall(r"\bballot=\d+|\bv\d+\b", shown)) | {
        f"ballot={b}" for b in re.findall(r"\b(?:b|m\.ballot) = (\d+)", shown)
    }
    return [f"{word} is {meaning}" for word, meaning in d.words.items() if word in named]


def _section(
    out: Console, words: Mapping[str, str], head: str, lines: Sequence[str], most: int = 1_000
) -> None:
    if not lines:
        return
    put(out, head, 0)
    for line in lines[:most]:
        put(out, name_nodes(line, words), 2)
    if len(lines) > most:
        put(out, f"... and {len(lines) - most} more", 2)
