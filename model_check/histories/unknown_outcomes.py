"""Decides histories with many operations of unknown outcome.

Such an operation stays possible forever. The search of `search.py` soon finds a linearization if
there is one. To show that there is none, it must try the subsets of those operations.

The sweep here shows it without them. It places finished operations breadth-first. For each
configuration it keeps a few sets of unknown operations that were used up on the way. If there are
too many sets, it keeps only their intersection. That is an over-approximation, so if the sweep gets
stuck, no linearization exists. Search and sweep take turns, with growing numbers of steps.
"""

import math
import time
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import reduce
from operator import and_
from typing import NamedTuple

from ionian.model_check.histories.first_value import possible_models
from ionian.model_check.histories.history import Operation
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.search import (
    NO_STATE,
    OutOfSteps,
    Search,
    Stuck,
    Timeout,
    relevant,
)

_FIRST_STEPS, _FIRST_RESPONSES, _GROWTH = 1_000, 8, 3

type _Reached = dict[int, tuple[int, ...]]
"""For each state, the sets of unknown operations that lead there, as bits."""


class _Placed(NamedTuple):
    """A set of finished operations: the first `low`, and one bit for each later one."""

    low: int
    window: int


def decide(
    operations: Sequence[Operation], model: Model, deadline: float = math.inf
) -> list[Operation] | Stuck:
    """A linearization, or how far the search got if there is none. Raises Timeout."""
    operations = relevant(operations, model)
    if all(o.outcome == "ok" for o in operations):
        return Search(operations, model).run(deadline)
    steps, width = _FIRST_STEPS + 4 * len(operations), 1
    while True:
        search = Search(operations, model)
        with suppress(OutOfSteps):
            return search.run(deadline, steps)
        stuck = search.stuck()
        with suppress(OutOfSteps):
            part = around(operations, stuck.returns, _FIRST_RESPONSES * width)
            starts = possible_models(part, model)
            if all(Sweep(part, start, width).refutes(deadline, steps) for start in starts):
                return stuck
        with suppress(OutOfSteps):
            if Sweep(operations, model, width).refutes(deadline, steps):
                return stuck
        steps, width = steps * _GROWTH, width * _GROWTH


def around(operations: Sequence[Operation], response: int, count: int) -> list[Operation]:
    """The part of a history from `count` responses before one to `count` after it.

    An operation that crosses an end of the part gets an unknown outcome. So if the history is
    linearizable, the part is, too, with some initial value.
    """
    finished = sorted((o for o in operations if o.outcome == "ok"), key=lambda o: o.end)
    near = finished[max(0, response - count) : response + count + 1]
    begin, end = min(near[0].end, finished[response].invoked), near[-1].end
    part = []
    for operation in operations:
        if operation.outcome == "fail" or operation.end < begin or operation.invoked > end:
            continue
        is_within = begin <= operation.invoked and operation.end <= end
        unknown = replace(operation, outcome="unknown", returned=None, result=None)
        part.append(operation if is_within else unknown)
    return part


class Sweep(Search):
    """The sweep. `width` is the most sets of unknown operations for one configuration."""

    def __init__(self, operations: Sequence[Operation], model: Model, width: int) -> None:
        super().__init__(operations, model, ahead=False)
        self._width = width
        self._finished = sorted(self._by_return)
        unknown = [i for i, is_unknown in enumerate(self._is_unknown) if is_unknown]
        self._unknown_since = [self._invoked[i] for i in unknown]
        self._equals: dict[int, int] = {}
        """For the first unknown operation of each kind, the set of all of that kind."""
        firsts: dict[int, int] = {}
        for i in unknown:
            first = firsts.setdefault(self._kind[i], i)
            self._equals[first] = self._equals.get(first, 0) | 1 << self._bit[i]
        self._changes: dict[int, list[tuple[int, int]]] = {}
        self._closures: dict[tuple[object, ...], _Reached] = {}
        self._deadline = self._steps_left = math.inf

    def refutes(self, deadline: float = math.inf, steps: float = math.inf) -> bool:
        """Whether there is certainly no linearization. Raises Timeout or OutOfSteps."""
        self._deadline, self._steps_left = deadline, steps
        level: dict[_Placed, _Reached] = {_Placed(0, 0): {self._number(self.model.initial): (0,)}}
        for _ in self._finished:
            following: dict[_Placed, _Reached] = {}
            for placed, reached in level.items():
                self._count_step()
                for operation, state, sets in self._moves(placed, reached):
                    after = following.setdefault(self._with(placed, operation), {})
                    for used in sets:
                        self._add(after, state, used)
            level = following
        return not level

    def _count_step(self) -> None:
        self._steps_left -= 1
        if self._steps_left < 0:
            raise OutOfSteps
        if time.monotonic() > self._deadline:
            raise Timeout

    def _with(self, placed: _Placed, operation: int) -> _Placed:
        window = placed.window | 1 << (self._bit[operation] - placed.low)
        full = (~window & (window + 1)).bit_length() - 1
        return _Placed(placed.low + full, window >> full)

    def _moves(
        self, placed: _Placed, reached: _Reached
    ) -> Iterator[tuple[int, int, tuple[int, ...]]]:
        """Each finished operation that can come next, with the state after it and the used sets."""
        candidates, first_return = [], math.inf
        for number in range(placed.low, len(self._finished)):
            operation = self._finished[number]
            if self._invoked[operation] > first_return:
                break
            if not placed.window >> (number - placed.low) & 1:
                candidates.append(operation)
                first_return = min(first_return, self._returned[operation])
        observers = [o for o in candidates if self._only_observes[o]]
        undecided = {}
        for state, sets in reached.items():
            observer = next((o for o in observers if self._step(state, o) != NO_STATE), None)
            if observer is None:
                undecided[state] = sets
            else:
                yield observer, state, sets
        invoked = bisect_right(self._unknown_since, first_return)
        for operation in candidates:
            before = undecided if self._overwrites[operation] else self._closure(undecided, invoked)
            for state, sets in before.items():
                if (after := self._step(state, operation)) != NO_STATE:
                    yield operation, after, sets

    def _closure(self, reached: _Reached, invoked: int) -> _Reached:
        """All states that the given number of earliest unknown operations can lead to."""
        key = (invoked, *reached.items())
        if key in self._closures:
            return self._closures[key]
        found = self._closures[key] = dict(reached)
        waiting, possible = dict.fromkeys(found), (1 << invoked) - 1
        while waiting:
            state = next(iter(waiting))
            del waiting[state]
            for used in found[state]:
                self._count_step()
                for after, equals in self._changes_of(state):
                    left = equals & possible & ~used
                    if left and self._add(found, after, used | left & -left):
                        waiting[after] = None
        return found

    def _changes_of(self, state: int) -> list[tuple[int, int]]:
        """The other states to which one unknown operation leads, each with its equals."""
        if state not in self._changes:
            steps = [(self._step(state, first), equals) for first, equals in self._equals.items()]
            self._changes[state] = [(after, equals) for after, equals in steps if after != state]
        return self._changes[state]

    def _add(self, reached: _Reached, state: int, used: int) -> bool:
        """Note a way to a state. Returns whether it allows more than the known ones."""
        known = reached.get(state, ())
        for fewer in known:
            if fewer & used == fewer:
                return False
        sets = (*(other for other in known if other & used != used), used)
        reached[state] = sets if len(sets) <= self._width else (reduce(and_, sets),)
        return True
