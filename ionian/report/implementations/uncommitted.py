"""The part of a DIVERGES report that lists the user's uncommitted changes."""

import textwrap
from collections.abc import Sequence

from ionian.conformance.refactor_check.source_diff.line_changes import Change, ChangeKind
from ionian.language.errors import shown_place
from ionian.model_check.shared.words.wording import number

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

    If the diff is too long, only the first change is shown whole. Each other one gets a row, or
    else each other function.
    """
    if not changes:
        return []
    diff = [f"  {row}" for row in as_diff(changes)]
    if room is None:
        return [f"{CHANGES}:", *diff]
    wrapped = [part for row in diff for part in _wrapped(row, width)]
    if len(wrapped) < room:
        return [f"{CHANGES}:", *wrapped]
    groups = [[change] for change in changes]
    rows = _first_rows(groups[0], room - 1, width)
    if len(rows) + len(groups[1:]) >= room:
        groups = _by_function(changes)
        rows = _first_rows(groups[0], room - 1, width)
        del groups[room - len(rows) :]
    shown = sum(map(len, groups))
    part = f" ({number(shown)} of {number(len(changes))})" if shown < len(changes) else ""
    return [f"{CHANGES}{part}:", *rows, *(_summary(group, width) for group in groups[1:])]


def _first_rows(changes: Sequence[Change], room: int, width: int) -> list[str]:
    """The first suspect. Its code gets rows of its own, unless it fits beside its place."""
    summary = _summary(changes, width)
    code = _text(changes[0])
    if code in summary or room < 2:
        return [summary]
    start = f"  {_place(changes[0])}"
    place = f"{start}{_others(changes, width - len(start) - 1)}:"
    return [_cut(place, width), *_wrapped(f"    {code}", width, room - 1)]


def _wrapped(row: str, width: int, most: int | None = None) -> list[str]:
    return textwrap.wrap(row, width, subsequent_indent=" " * 8, max_lines=most, placeholder=" ...")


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
    start = f"  {_place(first)}: "
    end = _others(changes, width - len(start) - len(first.kind))
    room = width - len(start) - len(end)
    text = _cut(_text(first), room) if room >= _MIN_CODE else first.kind
    return textwrap.fill(f"{start}{text}{end}", width, max_lines=1, placeholder=" ...")


def _others(changes: Sequence[Change], room: int) -> str:
    """The lines of all changes but the first, or only their number if the lines do not fit."""
    lines = sorted({change.line for change in changes} - {changes[0].line})
    listed = f" (also {', '.join(map(str, lines))})" if lines else ""
    return listed if not lines or len(listed) <= room else f" ({number(len(changes) - 1)} more)"


def _place(change: Change) -> str:
    where = "at import" if change.owner.runs_at_import else f"in {change.function}"
    return f"{shown_place(change.path, change.line)}, {where}"


def _text(change: Change) -> str:
    if change.kind is ChangeKind.MOVED:
        return f"moved: {change.new}"
    return f"+ {change.new}" if change.new else f"- {change.old}"


def _cut(text: str, width: int) -> str:
    return text if len(text) <= width else f"{text[: width - 3]}..."
