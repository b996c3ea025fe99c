"""The part of a DIVERGES report that lists the user's uncommitted changes."""

from __future__ import annotations

import textwrap
from collections.abc import Sequence

from ionian.conformance.refactor_check.source_diff.line_changes import Change, ChangeKind
from ionian.model_check.shared.words.wording import number
from ionian.spec.language.errors import shown_place

CHANGES = "Uncommitted changes in functions that this run entered"
_MIN_CODE = 12
"""A line of code that is cut to fewer characters says nothing."""


def as_diff(changes: Sequence[Change]) -> list[str]:
    """All changes by function, with their old and new text. Adjacent ones share a place."""
    rows = []
    for group in _by_function(changes):
        for adjacent in _adjacent(group):
            rows.append(f"{_place(adjacent[0])}:")
            rows += [f"  - {change.old}" for change in adjacent if change.old]
            rows += [f"  {_text(change)}" for change in adjacent if change.new]
    return rows


def change_rows(changes: Sequence[Change], room: int | None, width: int) -> list[str]:
    """A heading and the changes, in at most `room` rows. None shows all, and cuts no line.

    If the diff is too long, each change gets one row, or else each function.
    """
    if not changes:
        return []
    diff = [f"  {row}" for row in as_diff(changes)]
    if room is None:
        return [f"{CHANGES}:", *diff]
    if len(diff) < room:
        return [f"{CHANGES}:", *(_cut(row, width) for row in diff)]
    groups = [[change] for change in changes]
    if len(groups) >= room:
        groups = _by_function(changes)[: room - 1]
    shown = sum(map(len, groups))
    part = f" ({number(shown)} of {number(len(changes))})" if shown < len(changes) else ""
    return [f"{CHANGES}{part}:", *(_summary(group, width) for group in groups)]


def _by_function(changes: Sequence[Change]) -> list[list[Change]]:
    owners = dict.fromkeys(change.owner for change in changes)
    return [[change for change in changes if change.owner is owner] for owner in owners]


def _adjacent(changes: Sequence[Change]) -> list[list[Change]]:
    found: list[list[Change]] = []
    end = 0
    for change in sorted(changes, key=lambda change: (change.line, bool(change.new))):
        if change.line > end:
            found.append([])
        found[-1].append(change)
        end = max(change.line, change.lines.stop)
    return found


def _summary(changes: Sequence[Change], width: int) -> str:
    """The first change of a function, and the lines of the others."""
    first = changes[0]
    others = sorted({change.line for change in changes} - {first.line})
    start = f"  {_place(first)}: "
    end = f" (also {', '.join(map(str, others))})" if others else ""
    if others and len(f"{start}{first.kind}{end}") > width:
        end = f" ({number(len(changes) - 1)} more)"
    room = width - len(start) - len(end)
    text = _cut(_text(first), room) if room >= _MIN_CODE else first.kind
    return textwrap.fill(f"{start}{text}{end}", width, max_lines=1, placeholder=" ...")


def _place(change: Change) -> str:
    where = "at import" if change.owner.runs_at_import else f"in {change.function}"
    return f"{shown_place(change.path, change.line)}, {where}"


def _text(change: Change) -> str:
    if change.kind is ChangeKind.MOVED:
        return f"moved: {change.new}"
    return f"+ {change.new}" if change.new else f"- {change.old}"


def _cut(text: str, width: int) -> str:
    return text if len(text) <= width else f"{text[: width - 3]}..."
