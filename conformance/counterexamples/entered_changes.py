"""The uncommitted changes in the functions that a failing run enters.

Most slips omit something, so the line that last changed a wrong field is often correct. The user's
own edit is a better place to start. Only two things are known of each change: it is not committed,
and its function ran. The order merely decides which ones fit on a small screen.

Suppose that the report names `_answer`, which has made a wrong answer to a read. Then changes in
`_answer` come first, then those in its callers, and then those in the functions that ran closest to
that call. A stuck cluster has no such line. There, deletions come first. Functions with only
repeated replacements or moved lines come last.
"""

import re
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from difflib import SequenceMatcher
from enum import IntEnum, auto
from itertools import count
from types import CodeType, FrameType
from typing import NamedTuple

from ionian.conformance.counterexamples.line_trace import Line
from ionian.conformance.refactor_check.source_diff.line_changes import Change, ChangeKind
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Failure
from ionian.folders import folder_of

_TOKEN = re.compile(r"\w+|\S")


class _Rank(IntEnum):
    """The kinds of changes, the likeliest slip first."""

    DELETED = auto()
    CHANGED = auto()
    ADDED = auto()
    REPEATED = auto()
    """Other lines have the same replacement, such as `self.votes` by `self.replies.votes`."""
    MOVED = auto()


class _Order(NamedTuple):
    """The position of a change in the report. Earlier fields count more."""

    is_mechanical: bool
    """Whether its function has only moved lines and repeated replacements."""
    depth: int
    """Its function's position among the named lines and their callers."""
    distance: int
    """The number of calls between the first named function and its own."""
    rank: _Rank
    age: int
    """The number of calls after the last one of its function."""


def entered_changes(
    failure: Failure, changes: Sequence[Change], named: Sequence[Line] = ()
) -> list[Change]:
    """Those of some changes whose functions ran, the nearest to some `named` lines first.

    A constant belongs to no function, so it counts if one that ran names it.
    """
    if not changes:
        return []
    calls = _calls(failure)
    times = {change: found for change in changes if (found := _times_entered(change, calls))}
    uses = Counter(each for change in changes for each in {*_replacements(change)})
    ranks = {change: _rank(change, uses) for change in times}
    edited = {change.owner for change in times if ranks[change] < _Rank.REPEATED}
    stack = [*dict.fromkeys(_function(line.file, line.function) for line in _with_callers(named))]
    moment = _last_call_of(stack[0], calls) if stack else None
    end = max((each.times[-1] for each in calls), default=0)

    def order(change: Change) -> _Order:
        function = _function(change.path, change.function)
        return _Order(
            is_mechanical=change.owner not in edited,
            depth=stack.index(function) if function in stack else len(stack),
            distance=0 if moment is None else min(abs(time - moment) for time in times[change]),
            rank=ranks[change],
            age=end - max(times[change]),
        )

    return sorted(times, key=order)


def _with_callers(lines: Sequence[Line]) -> Iterator[Line]:
    for named in lines:
        line: Line | None = named
        while line is not None:
            yield line
            line = line.caller


def _function(file: str, name: str) -> str:
    """One spelling for a traceback's functions and for those of the syntax tree."""
    return f"{file}:{name.replace('<locals>.', '')}"


class _Called(NamedTuple):
    """A function, and the positions of its calls among all calls of a run."""

    code: CodeType
    times: list[int]


@limits_restored()
def _calls(failure: Failure) -> list[_Called]:
    """Repeat the run. Returns the code in `impl/` that it calls.

    `TracedReplay` would miss constructors, and all that a scripted run does without a host. It also
    traces each line, which is too slow for the thousands of events in a liveness check.
    """
    folder = str(folder_of("impl"))
    called: dict[int, _Called] = {}  # by id, because code in two files may be equal
    clock = count()

    def on_call(frame: FrameType, _event: str, _argument: object) -> None:
        code = frame.f_code
        if code.co_filename.startswith(folder):
            called.setdefault(id(code), _Called(code, [])).times.append(next(clock))

    earlier = sys.gettrace()
    sys.settrace(on_call)
    try:
        with suppress(Exception):  # the expected failure
            cluster = failure.play.cluster()
            if failure.scenario is None:
                cluster.call(failure.play.moves)
            else:
                failure.scenario(cluster)
    finally:
        sys.settrace(earlier)
    return [*called.values()]


def _last_call_of(function: str, calls: Sequence[_Called]) -> int | None:
    own = [c for c in calls if _function(c.code.co_filename, c.code.co_qualname) == function]
    return max((each.times[-1] for each in own), default=None)


def _times_entered(change: Change, calls: Sequence[_Called]) -> list[int]:
    """When a change's function was called; empty if it did not run."""
    # A name is not enough: a property and its setter have the same one.
    start = change.path, change.owner.first_line

    def has_change(code: CodeType) -> bool:
        if change.owner.runs_at_import:
            return not change.assigned.isdisjoint(code.co_names)
        return (code.co_filename, code.co_firstlineno) == start

    return [time for each in calls if has_change(each.code) for time in each.times]


def _replacements(change: Change) -> Iterator[str]:
    old = _TOKEN.findall(change.old)
    new = _TOKEN.findall(change.new)
    for tag, old_start, old_end, start, end in SequenceMatcher(None, old, new).get_opcodes():
        if tag != "equal":
            yield f"{old[old_start:old_end]} by {new[start:end]}"


def _rank(change: Change, uses: Counter[str]) -> _Rank:
    match change.kind:
        case ChangeKind.DELETED:
            return _Rank.DELETED
        case ChangeKind.ADDED:
            return _Rank.ADDED
        case ChangeKind.MOVED:
            return _Rank.MOVED
        case ChangeKind.CHANGED:
            is_repeated = all(uses[each] > 1 for each in _replacements(change))
            return _Rank.REPEATED if is_repeated else _Rank.CHANGED
