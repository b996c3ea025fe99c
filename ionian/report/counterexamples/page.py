"""A trace as an HTML page.

It shows the steps in a table, the state beside them, and why the last step violates a property.

The page needs no network: `page.html` is the template with its script, `columns.py` draws the
steps, and the states are put into it as JSON.
"""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple, cast

from ionian.language import ir
from ionian.language.types import RecordType, SetType
from ionian.language.values import Map, SparseMap, show, sort_key
from ionian.model_check.explore.confirm.refinement import refused_images
from ionian.model_check.run_check import RunChecker
from ionian.model_check.shared.explaining.columns import Diagram, Row, diagram, for_ever
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.running.itf import Json
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import confirm
from ionian.model_check.shared.words.wording import summary_of
from ionian.report.counterexamples.columns import causes_in_html, columns_in_html, readable
from ionian.report.counterexamples.counterexample import reason_lines
from ionian.report.counterexamples.other_invariants import other_invariants
from ionian.report.counterexamples.questions import answers_in_recording, diagram_with_answers
from ionian.report.counterexamples.recording import Recording, renamed
from ionian.report.counterexamples.stuck_words import reason_for_page
from ionian.spec.language import Protocol, State

_TEMPLATE, _STYLE = Path(__file__).with_name("page.html"), Path(__file__).with_name("style.css")


def write_page(protocol: Protocol, trace: Trace, *, reason: Json = None) -> str:
    """The HTML page of a trace.

    The trace must be a behaviour of the protocol that violates the property that it names. The
    page blames the step that has made it false.

    `reason` explains an error at the end that is not a violated property: `verdict`, `name`, `doc`
    (a sentence) and `values` (lines).
    """
    shown = diagram_with_answers(protocol, trace)
    found = RunChecker(protocol).violation(trace, trace.violates)
    if found is not None and found.stuck is not None:
        data = _data(protocol, replace(trace, violates=""), shown)
        return _page(data, shown, reason_for_page(protocol, found.stuck))
    if found is None or found.is_at(len(trace.steps)):
        return _page(_data(protocol, trace, shown), shown, reason)
    blamed = len(found.run.steps)
    data = _data(protocol, replace(trace, violates=""), shown)
    data["reason"] = _reason(protocol, found.run)
    data["blamed"] = blamed
    return _page(data, shown, reason, blamed=blamed)


class RefusedStep(NamedTuple):
    """An event of an implementation that no step of its spec matches."""

    column: str
    caption: str
    details: tuple[str, ...]


class OwnRun(NamedTuple):
    """A run in the terms of the reader's code. The spec's state would hide a wrong field."""

    states: Mapping[int, Mapping[int, Mapping[str, str]]]
    """For some rows of the page: the fields of each node. A node that is down has none."""
    last_events: Sequence[str]
    """With what each has printed and sent."""
    other_events: Sequence[tuple[int, str]] = ()
    """The events that are no step of the spec, each with the row that follows it."""


def write_recording(
    recording: Recording,
    refused: RefusedStep | None = None,
    *,
    own: OwnRun | None = None,
    notes: Mapping[str, Sequence[str]] | None = None,
) -> str:
    """The HTML page of an implementation's run.

    It shows the events beside the steps of the spec, then `notes` under their headings, and then
    the divergence.
    """
    shown, end = diagram(recording.protocol, recording.trace), recording.divergence
    reason: Json = None
    if end is not None:
        values = [
            f"{name} {spec}" + (f" (implementation: {own})" if own not in ("", spec) else "")
            for name, spec, own in end.values
        ]
        event = [f"{end.event.place}: {end.event.summary}"] if end.event.place else []
        reason = {
            "verdict": recording.verdict,
            "name": recording.subject,
            "doc": end.reason,
            "values": [*event, *values],
        }
    data, shown = renamed(
        (_data(recording.protocol, recording.trace, shown), shown), recording.names
    )
    shown = replace(shown, answers=answers_in_recording(recording))
    if refused is not None:
        row = {"caption": refused.caption, "changes": [], "is_refused": True}
        data["rows"] = [*cast("list[Json]", data["rows"]), cast("Json", row)]
        shown = _with_refused_step(shown, refused)
    if own is not None:
        data["own"] = own._asdict()
    if notes:
        data["notes"] = {heading: "\n".join(lines) for heading, lines in notes.items()}
    return _page(data, shown, reason, recording.beside(), own.other_events if own else ())


def _with_refused_step(shown: Diagram, step: RefusedStep) -> Diagram:
    """The spec has no state after it, so the node's cell only gets a mark."""
    acting = shown.columns.index(step.column) if step.column in shown.columns else None
    cells = tuple("✗" if at == acting else cell for at, cell in enumerate(shown.rows[-1].cells))
    row = Row(len(shown.rows), step.caption, cells, acting, changes=step.details)
    answers = tuple(replace(each, cells=(*each.cells, "")) for each in shown.answers)
    return replace(shown, rows=(*shown.rows, row), answers=answers)


def _page(
    data: dict[str, Json],
    shown: Diagram,
    reason: Json,
    beside: Sequence[str] = (),
    other_events: Sequence[tuple[int, str]] = (),
    blamed: int | None = None,
) -> str:
    link = "#{}".format
    before = shown if blamed is None else replace(shown, rows=shown.rows[: blamed + 1], loop=None)
    parts = {
        "style": _STYLE.read_text(encoding="utf-8"),
        "causes": causes_in_html(before, link) if data["reason"] and before.loop is None else "",
        "columns": columns_in_html(shown, link, beside=beside, before=other_events),
        # Within a script element, only "<" could end the script.
        "trace": json.dumps(
            {**data, "reason": reason or data["reason"]}, ensure_ascii=False, separators=(",", ":")
        ).replace("<", "\\u003c"),
    }
    return re.sub(r"{{(\w+)}}", lambda part: parts[part[1]], _TEMPLATE.read_text(encoding="utf-8"))


def _data(protocol: Protocol, trace: Trace, shown: Diagram) -> dict[str, Json]:
    """The data of the page.

    Each state has only what its step changed, so that a long run stays small.
    """
    calls = ["", *(str(step) for step, _ in trace.steps)]
    before = (None, *trace.states)
    rows: list[Json] = [
        {
            "caption": readable(row.caption),
            "call": call,
            "sent": row.sent,
            "changes": list(_changes(protocol.ir, old, new)),
        }
        for row, call, old, new in zip(shown.rows, calls, before, trace.states, strict=False)
    ]
    return {
        **trace.origin.to_json(),
        "switches": [name for name, _ in protocol.ir.switches],
        "without": [dict(protocol.ir.rules).get(rule, rule) for rule in trace.origin.without],
        "reason": _reason(protocol, trace),
        "variables": [_variable(v, trace.initial[v.name]) for v in protocol.ir.variables],
        "rows": rows,
    }


def _reason(protocol: Protocol, trace: Trace) -> Json:
    """The property that the end of the trace violates, and the values that show it.

    None if there is no violation.
    """
    if not trace.violates:
        return None
    mapping = next((r for r in protocol.ir.refinements if r.name == trace.violates), None)
    if mapping is not None:
        return _refinement_reason(
            mapping.target.__name__, trace, refused_images(protocol, mapping.name, trace)
        )
    _, found = confirm(protocol, trace.violates, trace)
    others = other_invariants(protocol, trace)
    return {
        "name": found.property,
        "doc": summary_of(found.doc)
        + (
            "" if trace.loop is None else f" In this run, {for_ever(trace.loop, len(trace.steps))}."
        ),
        "false": found.conjunct,
        "place": found.conjunct_place,
        "given": list(found.given),
        "is_statement": found.label == "reached",
        "values": list[Json]([*found.facts(), *map(_in_one_line, found.inner), *others]),
    }


def _in_one_line(inner: Explanation) -> str:
    return f"{inner.property}: {'; '.join(line for _, line in reason_lines(inner))}"


def _refinement_reason(abstract: str, trace: Trace, images: tuple[State, ...]) -> Json:
    """The forbidden last step, or initial state, as the abstract protocol sees it."""
    name = f"refinement of {abstract}"
    if not trace.steps:
        return {
            "name": name,
            "doc": f"{abstract} does not start in this state.",
            "values": [repr(images[0])],
        }
    before, after = images
    doc = f"Step {len(trace.steps)} is not a step of {abstract}."
    return {
        "name": name,
        "doc": doc,
        "values": [f"{abstract} before: {before!r}", f"{abstract} after: {after!r}"],
    }


def _variable(variable: ir.Variable, value: Any) -> Json:
    """A variable's name and meaning.

    For a map, also the names of its keys: one list for each key sort.
    """
    keys = (
        [key if isinstance(key, tuple) else (key,) for key, _ in value.items()]
        if _is_table(value)
        else []
    )
    labels: list[Json] = [
        list(dict.fromkeys(map(show, column))) for column in zip(*keys, strict=True)
    ]
    return {
        "name": variable.name,
        "doc": variable.doc,
        "history": variable.kind == "history",
        "keys": labels,
        "members": _has_members(variable),
    }


def _has_members(variable: ir.Variable) -> bool:
    """Whether a variable is a set whose members need one line each, like messages."""
    return isinstance(variable.type, SetType) and isinstance(variable.type.of, RecordType)


def _changes(protocol: ir.ProtocolIR, before: State | None, after: State) -> Iterator[Json]:
    """The differences between two states, or the whole state if there is no `before`.

    Each is `[variable, entry, value]`, or `[variable, 0, added, removed]` for a set.
    """
    for number, variable in enumerate(protocol.variables):
        new = after[variable.name]
        old = None if before is None else before[variable.name]
        if before is not None and new == old:
            continue
        if _has_members(variable):
            yield [
                number,
                0,
                _members(new - (old or frozenset())),
                _members((old or frozenset()) - new),
            ]
            continue
        entries = _entries(new)
        for entry, (value, earlier) in enumerate(
            zip(entries, [None] * len(entries) if before is None else _entries(old), strict=True)
        ):
            if before is None or value != earlier:
                yield [number, entry, show(value)]


def _entries(value: Any) -> list[Any]:
    """The values of a map in the order of its keys. For any other value, a list of this value."""
    return [entry for _, entry in value.items()] if _is_table(value) else [value]


def _is_table(value: object) -> bool:
    """A sparse map has other keys in each state, so the page shows it as one value."""
    return isinstance(value, Map) and not isinstance(value, SparseMap)


def _members(members: frozenset[Any]) -> Json:
    return [show(member) for member in sorted(members, key=sort_key)]
