"""Checks whether the timestamps of a history are plausible.

Operations that overlap may take effect in any order. So a wrong or a coarse clock can make any
history linearizable. A client waits for each response, which shows whether the clock is plausible.

A history without a violation is UNDECIDED in these cases:

- `returned` is at least 1,000 times `invoked`, as with seconds and milliseconds.
- Each operation of a client overlaps another operation of that client.
- Operations of one client with equal times fit only in reverse order (`client_order.py`).
- All operations have the same instant, and two of them share a key.

If equal times leave every order open in another way, the verdict has a caveat.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from ionian.model_check.histories.history import Operation
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.shared.words.caveats import Caveat

_A_DATE = 10**9
"""A time from here on is taken as a date: seconds since 1970, or smaller units."""
_UNIT = 1000
_ONE_UNIT = "write all times in one unit"
FINER_CLOCK = "use a finer clock, or write positions in the record"


def check_units(operations: Sequence[Operation]) -> None:
    """Raise BadLine if some operations are dated in seconds, say, and others in milliseconds."""
    dates = sorted(operations, key=lambda o: o.invoked)
    # Nanoseconds since the start of a run grow as much, but they begin far below any date.
    if dates[0].invoked < _A_DATE:
        return
    for earlier, later in pairwise(dates):
        if later.invoked > earlier.invoked * (_UNIT - 10):
            times = f"invoked is about {later.invoked / earlier.invoked:,.0f} times that of line"
            raise BadLine(later.line, f"{times} {earlier.line}; {_ONE_UNIT}")


def doubts_about_clock(operations: Sequence[Operation]) -> Iterator[Caveat]:
    """The first reason why these times cannot support a passing verdict, if there is one."""
    finished = [o for o in operations if o.outcome == "ok"]
    if (long := _in_two_units(finished)) is not None:
        times = f"returned is at least {_UNIT:,} times invoked ({long.place})"
        what = f"{times}, so operations may overlap"
        yield Caveat("assumed", what, fix=_ONE_UNIT, effect="not_green")
        return
    busy = [own for own in by_client(finished) if len(own) > 1]
    overlapping = [own for own in busy if _all_overlap(own)]
    for own in overlapping:
        # One pair may be a client that sends two requests at once.
        if len(own) > 2 or (len(overlapping) == len(busy) and own[0].key == own[1].key):
            lines = f"lines {own[0].line} and {own[1].line}"
            what = f"each operation of client {own[0].client} overlaps another of its own ({lines})"
            fix = f"{FINER_CLOCK}; give each thread its own client"
            yield Caveat("assumed", what, fix=fix, effect="not_green")
            return
    yield from _without_order(finished)


def _without_order(finished: Sequence[Operation]) -> Iterator[Caveat]:
    """A caveat if equal times allow every order. It covers clients with a single operation."""
    keys: dict[str | None, list[Operation]] = {}
    for operation in finished:
        keys.setdefault(operation.key, []).append(operation)
    shared = [own for own in keys.values() if len(own) > 1]
    if not shared or not all(map(_are_tied, shared)):
        return
    if len({time for o in finished for time in (o.invoked, o.end)}) == 1:
        what = "all operations happened at one instant, so the times order nothing"
        yield Caveat("assumed", what, fix=FINER_CLOCK, effect="not_green")
    else:
        what = "operations with equal times were concurrent, so the times order nothing on any key"
        yield Caveat("assumed", what, fix=FINER_CLOCK)


def _are_tied(own: Sequence[Operation]) -> bool:
    are_alike = len({(o.invoked, o.end) for o in own}) == 1
    return are_alike or max(o.invoked for o in own) == min(o.end for o in own)


def _in_two_units(finished: Sequence[Operation]) -> Operation | None:
    timed = [o for o in finished if float(o.invoked) > 0]
    long = [o for o in timed if o.end >= o.invoked * (_UNIT - 1e-6)]
    if len(long) == len(timed) > 1:
        return long[0]
    are_dates = all(o.invoked >= _A_DATE for o in finished)
    return long[0] if long and are_dates else None


def by_client(finished: Iterable[Operation]) -> list[list[Operation]]:
    """The operations of each client, in their order. The file decides between equal times."""
    found: dict[str, list[Operation]] = {}
    for operation in sorted(finished, key=lambda o: (o.invoked, o.end, o.line)):
        found.setdefault(operation.client, []).append(operation)
    return list(found.values())


def _all_overlap(own: Sequence[Operation]) -> bool:
    alone = set(range(len(own)))
    latest = 0
    for place in range(1, len(own)):
        if _overlap(own[latest], own[place]):
            alone -= {latest, place}
        elif latest in alone:
            return False  # no later operation can reach it
        if own[place].end >= own[latest].end:
            latest = place
    return not alone


def _overlap(earlier: Operation, later: Operation) -> bool:
    """A response and the next request may get one time, if both operations take some time."""
    is_instant = earlier.invoked == earlier.end or later.invoked == later.end
    return later.invoked < earlier.end or (later.invoked == earlier.end and is_instant)
