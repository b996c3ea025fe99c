"""The changed lines that ran just before the old and the new code first differ in a run."""

from collections.abc import Sequence
from dataclasses import dataclass

from ionian.conformance.counterexamples.traced_replay import TracedEvent, behind_output
from ionian.conformance.refactor_check.differential.behaviour import Behaviour
from ionian.conformance.refactor_check.source_diff.changes import Changes
from ionian.conformance.refactor_check.source_diff.statements import Function
from ionian.conformance.scenarios.replay import Play
from ionian.folders import folder_of


@dataclass(frozen=True)
class ChangedLines:
    """Changes that ran at the node whose output differs."""

    lines: dict[str, list[int]]
    """By file. A function that has only lost statements is represented by its first line."""
    ran_earlier: bool
    """Whether none ran in the events behind that output, so that these are of earlier ones."""


def changed_lines(behaviour: Behaviour, changes: Changes, play: Play) -> ChangedLines | None:
    """None if no output differs in this run, or if that node has run no changed line."""
    files = {_path(function) for function in changes.new.functions}
    if not (own := behaviour.up_to_difference(play, files)):
        return None
    if lines := _ran(changes, behind_output(own)):
        return ChangedLines(lines, ran_earlier=False)
    lines = _ran(changes, own)
    return ChangedLines(lines, ran_earlier=True) if lines else None


def _ran(changes: Changes, events: Sequence[TracedEvent]) -> dict[str, list[int]]:
    lines = {(line.file, line.number) for each in events for line in each.execution.lines}
    calls = {(call.file, call.function) for each in events for call in each.execution.calls}
    found: dict[str, set[int]] = {}
    for target in changes.added:
        if (_path(target.function), target.node.lineno) in lines:
            found.setdefault(target.function.file, set()).add(target.node.lineno)
    shrunk = {changes.successors[target.function] for target in changes.removed}
    for function in shrunk - {target.function for target in changes.added}:
        if (_path(function), function.name) in calls:
            found.setdefault(function.file, set()).add(getattr(function.node, "lineno", 1))
    return {file: sorted(found[file]) for file in sorted(found)}


def _path(function: Function) -> str:
    return str(folder_of("impl").parent / function.file)
