"""The uncommitted changes in the functions that a failing run enters.

Most slips omit something, so the line that last changed a wrong field is often correct. The user's
own edit is a better place to start. Only two things are known of each change: it is not committed,
and its function ran. The order merely decides which ones fit on a small screen.
"""

from __future__ import annotations

import re
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from difflib import SequenceMatcher
from enum import IntEnum, auto
from types import CodeType, FrameType

from ionian.conformance.refactor_check.source_diff.line_changes import Change, ChangeKind
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Failure
from ionian.folders import folder_of

_TOKEN = re.compile(r"\w+|\S")


class _Rank(IntEnum):
    """The groups of changes, in the order of the report."""

    DELETED = auto()
    CHANGED = auto()
    ADDED = auto()
    REPEATED = auto()
    """Other lines have the same replacement, such as `self.votes` by `self.replies.votes`."""
    MOVED = auto()


def entered_changes(failure: Failure, changes: Sequence[Change]) -> list[Change]:
    """Those of some changes whose functions ran. Within a group, the last one entered is first.

    A constant belongs to no function, so it counts if one that ran names it.
    """
    if not changes:
        return []
    calls = _last_calls(failure)
    times = {change: _last_entered(change, calls) for change in changes}
    uses = Counter(each for change in changes for each in {*_replacements(change)})
    entered = [change for change in changes if times[change]]
    return sorted(entered, key=lambda change: (_rank(change, uses), -times[change]))


@limits_restored()
def _last_calls(failure: Failure) -> list[CodeType]:
    """Repeat the run. Returns the code in `impl/` that it calls, in the order of the last calls.

    `TracedReplay` would miss constructors, and all that a scripted run does without a host. It also
    traces each line, which is too slow for the thousands of events in a liveness check.
    """
    folder = str(folder_of("impl"))
    called: dict[int, CodeType] = {}  # by id, because code in two files may be equal

    def on_call(frame: FrameType, _event: str, _argument: object) -> None:
        code = frame.f_code
        if code.co_filename.startswith(folder):
            called[id(code)] = called.pop(id(code), code)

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


def _last_entered(change: Change, calls: Sequence[CodeType]) -> int:
    """The position of a change's function among the calls, starting at 1; 0 if it did not run."""
    # A name is not enough: a property and its setter have the same one.
    start = change.path, change.owner.first_line

    def has_change(code: CodeType) -> bool:
        if change.owner.runs_at_import:
            return not change.assigned.isdisjoint(code.co_names)
        return (code.co_filename, code.co_firstlineno) == start

    return max((at for at, code in enumerate(calls, 1) if has_change(code)), default=0)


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
