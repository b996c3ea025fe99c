"""What the page of a state shows, from its address."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlencode

from ionian.explorer.address import MAX_COLUMNS, Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.cluster import draw_cluster, own_drawing
from ionian.explorer.game.play import Task, standing
from ionian.explorer.lemmas import Lemmas
from ionian.explorer.recorded import RecordedBehaviours
from ionian.explorer.steps import steps_from
from ionian.explorer.stuck import StuckCluster, with_resent_messages
from ionian.language import ir
from ionian.model_check.recovery.result import RecoveryResult
from ionian.model_check.run_check import RunChecker, RunViolation
from ionian.model_check.shared.explaining.columns import Answers, Columns, for_ever
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.running.evaluation import DEADLOCK, guarded
from ionian.model_check.shared.running.trace import Trace, quorum_texts
from ionian.model_check.shared.verdicts.verdict import confirm
from ionian.model_check.shared.words.wording import summary_of
from ionian.report.counterexamples.columns import causes_in_html, columns_in_html, readable
from ionian.report.counterexamples.plain_words import words
from ionian.report.counterexamples.questions import answers_with_names
from ionian.report.counterexamples.recording import renamed
from ionian.report.counterexamples.stuck_words import stuck_in_words
from ionian.spec.language import IonianError, Protocol

_WIDEST_CELLS = 28
"""If the states in a row of the table have more letters, only dots fit beside the cluster."""
_ROOM_FOR_LEADERS = 5
"""With leaders, the table is wider by so many letters."""
_RECENT = 12
"""A recorded run has many leaders. Those of so many latest steps are shown beside the nodes."""


@dataclass(frozen=True)
class Truth:
    """A property, and whether it holds in a run. A broken one has the step that broke it."""

    name: str
    doc: str
    holds: bool
    explanation: Explanation | None = None
    step: int = 0


def view(behaviours: Behaviours, address: Address, task: Task | None = None) -> dict[str, Any]:
    """The contents of the page's template. With a task, the page is a level of the game."""
    protocol, whole = behaviours.protocol(address), behaviours.trace(address)
    checker = behaviours.checker(address)
    so_far = whole.until(address.at)
    truths = _safety(checker, so_far)
    at_end = truths if address.at == address.length else _safety(checker, whole)
    goal = words(task.level.breaks) if task else ""
    ends = min((t for t in at_end if t.explanation), key=lambda t: t.name != goal, default=None)
    never = [found.property for found in checker.liveness_violations(whole)]
    stuck = None
    faults = None
    if isinstance(verdict := behaviours.stuck(address), RecoveryResult):
        assert verdict.alarm is not None, "the run is stuck"
        stuck = stuck_in_words(protocol, verdict, f"After step {address.stuck_after},")
        faults = StuckCluster.after(protocol, verdict.alarm, so_far) if address.is_stuck else None
    return {
        **_cluster(behaviours, address, faults=faults),
        "stuck": stuck,
        "must_hold": truths,
        "must_happen": [
            Truth(words(p.name), summary_of(p.doc), p.name not in never) for p in checker.temporal
        ],
        "witnesses": list(_witnesses(protocol, so_far)),
        "rules": [(name, written, name in protocol.without) for name, written in protocol.ir.rules],
        "quorums": quorum_texts(protocol),
        "ends": ends,
        "deadlock": checker.violation(whole, DEADLOCK) is not None,
        "causes": _causes(behaviours, address, ends.step) if ends else "",
        "for_ever": "" if whole.loop is None else for_ever(whole.loop, address.length),
        "never": ", ".join(map(words, never)),
        "starts": len(protocol.initial_states(any_history=True)) if not address.length else 1,
        "task": task,
        "first": task.start.length if task else 0,
        "standing": standing(task, behaviours, address) if task else None,
    }


def proof_view(
    lemmas: Lemmas, behaviours: Behaviours, address: Address, broken: Sequence[Truth]
) -> dict[str, Any]:
    """What the proof says about broken properties: their lemmas, and the first false lemma."""
    if not broken or not lemmas.exist:
        return {"lemmas_of": {}, "first_false": None}
    names = [truth.explanation.property for truth in broken if truth.explanation]
    first = lemmas.first_false(behaviours.protocol(address), behaviours.trace(address), names[0])
    rows = behaviours.diagram(address.go(address.length)).rows
    return {
        "lemmas_of": {name: lemmas.below(name) for name in names},
        "first_false": first,
        "first_false_caption": readable(rows[first.at].caption) if first else "",
    }


def recorded_view(behaviours: RecordedBehaviours, address: Address) -> dict[str, Any]:
    """The contents of the page for a state of a recorded run.

    It has no properties: without bounds on the sorts, they cannot all be evaluated.
    """
    recording = behaviours.recording
    contents = _cluster(
        behaviours, address, recording.names, recording.beside()[: address.recorded]
    )
    return {
        **contents,
        "recording": recording,
        "event": recording.events[address.at - 1]
        if 0 < address.at <= min(address.recorded, len(recording.events))
        else None,
        "wide_cells": True,
        "end": replace(behaviours.end, show=contents["address"].show),
    }


def _cluster(
    behaviours: Behaviours,
    address: Address,
    names: Mapping[str, str] | None = None,
    beside: Sequence[str] = (),
    faults: StuckCluster | None = None,
) -> dict[str, Any]:
    """What every page of a state has: the nodes, their steps, and the run so far."""
    protocol, run = behaviours.protocol(address), behaviours.trace(address)
    recent, states = (step for step, _ in run.steps[: address.at][-_RECENT:]), run.states
    columns = Columns(protocol, recent)
    state = faults.state if faults else states[address.at]
    possible, impossible = steps_from(protocol, columns, state, (faults or behaviours).choices)
    answers, refused = _answers(run, address.show, names or {})
    # A refused expression stays in the field, to be corrected, and out of all links.
    address = replace(address, show=tuple(text for text in address.show if text not in refused))
    shown = renamed(behaviours.diagram(address.go(address.length)), names or {})
    shown = replace(shown, answers=answers)
    if address.stuck_after is not None:
        shown = with_resent_messages(shown, address.stuck_after)
    contents = {
        "picture": draw_cluster(protocol, columns, state),
        "before": draw_cluster(protocol, columns, states[max(0, address.at - 1)]),
        "possible": possible,
        "impossible": impossible,
    }
    return {
        **renamed(contents, names or {}),
        "protocol": protocol,
        "address": address,
        "drawing": own_drawing(protocol, state),
        "row": shown.rows[address.at],
        "column_names": shown.columns,
        "caption": readable(shown.rows[address.at].caption),
        "next_caption": readable(shown.rows[min(address.at + 1, address.length)].caption),
        "steps": columns_in_html(shown, _link(address), address.at, beside),
        "wide_cells": sum(
            max(map(len, column)) for column in zip(*(row.cells for row in shown.rows), strict=True)
        )
        > _WIDEST_CELLS + _ROOM_FOR_LEADERS * bool(columns.leader_columns),
        "refused_questions": refused,
        "answer_keys": [each.legend for each in answers],
        "has_room": len(answers) < MAX_COLUMNS,
        "has_faults": faults is not None,
        "down": faults.down if faults else (),
        "first": 0,
        "standing": None,
    }


def _answers(
    run: Trace, expressions: Sequence[str], names: Mapping[str, str]
) -> tuple[tuple[Answers, ...], dict[str, str]]:
    """The column of each expression, and the reason for each one that is refused."""
    answers = []
    refused = {}
    for text in expressions:
        try:
            answers.append(answers_with_names(run, text, names))
        except IonianError as error:
            refused[text] = str(error)
    return tuple(answers), refused


def _link(address: Address) -> Callable[[int], str]:
    """The link to each step of an address."""
    query = urlencode([field for field in address.fields() if field[0] != "at"])
    return f"?{query}&at={{}}".format


def _causes(behaviours: Behaviours, address: Address, last: int) -> str:
    """The steps up to the one that breaks a property. The reader may have continued after it."""
    shown = behaviours.diagram(address.go(address.length))
    return causes_in_html(replace(shown, rows=shown.rows[: last + 1]), _link(address))


def _safety(checker: RunChecker, run: Trace) -> list[Truth]:
    """Every safety property, and whether a run has broken it. If none: also a false lemma."""
    broken = {found.property: found for found in checker.safety_violations(run)}
    properties = checker.protocol.ir.safety_properties
    return [
        _truth(checker.protocol, prop, broken.get(prop.name))
        for prop in sorted(properties, key=lambda prop: bool(prop.topic))
        if not prop.topic or prop.name in broken
    ]


def _truth(protocol: Protocol, prop: ir.Property, found: RunViolation | None) -> Truth:
    name = words(prop.name)
    if found is None:
        return Truth(name, summary_of(prop.doc), holds=True)
    _, explanation = confirm(protocol, prop.name, found.run)
    return Truth(name, summary_of(prop.doc), False, explanation, len(found.run.steps))


def _witnesses(protocol: Protocol, run: Trace) -> Iterator[Truth]:
    """Every witness, and whether it is true in the last state or step of a run."""
    for prop in protocol.ir.of_kind("witness"):
        if prop.topic:
            continue
        states = run.states[-2:] if prop.on_step else run.states[-1:]
        with guarded(protocol, f"property `{prop.name}`", states[-1]):
            holds = (bool(run.steps) or not prop.on_step) and protocol.holds(prop, *states)
        yield Truth(words(prop.name), summary_of(prop.doc), holds)
