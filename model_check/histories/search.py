"""Searches for a linearization of one key's operations: Wing and Gong's algorithm with memoization.

An operation may come next if no unplaced operation returned before it was invoked. The search
places operations one after the other, depth-first, and backtracks (Wing and Gong, *Testing and
Verifying Concurrent Objects*, 1993). A configuration is the set of placed operations with the state
after them. Each configuration is explored once (Lowe, *Testing for Linearizability*, 2017).

Six reductions go beyond these papers. Each keeps at least one linearization if there is any:

- *Operations that only observe are placed as soon as the state fits*, without a choice. In a
  linearization, they can be moved there from a later place without changing anything for the
  others. (A write of the current value cannot be moved: at its later place, it may change the
  value.)
- *Values that no operation can observe are one state* (`Model.observed`).
- *Unknown operations need never be placed.* Suppose that two configurations are equal, except that
  the second has placed more unknown operations. Then every linearization from the second also
  exists from the first. An unknown operation is not placed if it changes nothing, nor just before
  an operation that has the same effect without it.
- *Among equal unknown operations, the one invoked first goes first.* Writes of values that no
  operation can observe are all equal.
- *An operation is not placed if it makes a needed value impossible* (`needed_updates.py`).
- *Idle operations come together, just before an operation that overwrites them.* They create no
  needed value, and nothing observes their value before it is overwritten. So an idle operation can
  be moved to just before any overwriting operation, or next to another idle one that is placed in
  its time. The only remaining choice is when to leave a value that may still be needed. This
  reduction is not used if a cas shows which value was absent, because it would not be sound then.
"""

import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ionian.model_check.histories.history import Operation, Value
from ionian.model_check.histories.models import REFUSED, Model
from ionian.model_check.histories.needed_updates import NeededUpdates, update_of

_DEAD_ENDS = 8
_STEPS_BETWEEN_LOOKS_AT_THE_CLOCK = 256
NO_STATE = -1


class Timeout(Exception):
    """The deadline has passed."""


class OutOfSteps(Exception):
    """The search has used up its steps."""


class _Option(NamedTuple):
    """An operation that may come next.

    The most urgent one, which returned first, compares least.
    """

    urgency: int
    operation: int
    state: int


@dataclass(slots=True)
class _Frame:
    """A configuration on the path to the current one.

    It has its state, the operation placed there, and the remaining options.
    """

    low: int
    window: int
    unknowns: int
    state: int
    placed: int
    rest: list[_Option]


@dataclass(frozen=True)
class Stuck:
    """How far the search got.

    It placed the first `returns` operations to return, and never one more.

    Each of `orders` places all of these, and perhaps some others. Then no operation can come next.
    The orders end in different states. Only some of them are kept.
    """

    returns: int
    orders: Sequence[Sequence[Operation]]


def relevant(operations: Sequence[Operation], model: Model) -> list[Operation]:
    """The operations that a linearization may need.

    An update of unknown outcome stays possible forever, so the search would consider it at each
    step. It is left out if no operation can observe its effect. In a history with distinct values,
    that holds for most timeouts.
    """
    happened = _happened(operations, model)
    if all(o.outcome == "ok" for o in happened):
        return happened
    is_needed = model.may_be_needed(happened)
    return [o for o in happened if o.outcome == "ok" or is_needed(o)]


def _happened(operations: Sequence[Operation], model: Model) -> list[Operation]:
    """Without the failed operations, and the reads that have no result."""
    return [
        o
        for o in operations
        if o.outcome == "ok" or (o.outcome == "unknown" and o.function != model.read)
    ]


class Search:
    """Searches for a linearization of operations on one object.

    Operations are numbered by invocation. The set of placed operations is stored in two parts.
    `low` is the number of finished operations at the beginning that are all placed. `window` has
    one bit for each later operation. So its size depends on the concurrency, not on the length of
    the history.
    """

    def __init__(
        self, operations: Sequence[Operation], model: Model, *, ahead: bool = True
    ) -> None:
        """Prepare the search for an order of some operations.

        `ahead=False` disables the reductions that look ahead in the history, so that the search
        ends no earlier than necessary.
        """
        self.operations = sorted(_happened(operations, model), key=lambda o: o.invoked)
        self.model = model
        self._invoked = [o.invoked for o in self.operations]
        self._returned = [o.end for o in self.operations]
        self._only_observes = [
            o.outcome == "ok" and model.only_observes(o) for o in self.operations
        ]
        self._is_unknown = [o.outcome == "unknown" for o in self.operations]
        count = self._end = len(self.operations)
        finished = [i for i in range(count) if not self._is_unknown[i]]
        self._by_return = sorted(finished, key=lambda i: (self._returned[i], i))
        unknown = [i for i in range(count) if self._is_unknown[i]]
        self._urgency = _positions([*self._by_return, *unknown], count)
        self._bit = _positions([*finished, *unknown], count)
        for i in unknown:
            self._bit[i] -= len(finished)
        self._returns = _Links(self._by_return, count)
        self._needs = (
            NeededUpdates(self.operations, self._bit, model)
            if ahead
            else NeededUpdates((), (), model)
        )
        self._is_idle = [
            o.outcome == "ok" and update_of(o) in self._needs.idle and not model.required(o)
            for o in self.operations
        ]
        self._overwrites = [o.function == model.write for o in self.operations]
        self._prepare_states()
        self._prepare_calls(unknown)
        self._explored: dict[tuple[int, int, int], list[int]] = {}
        self._furthest = -1
        self._dead_ends: dict[int, list[int]] = {}

    def _prepare_states(self) -> None:
        """Number the states, and give equal operations one kind.

        Each step is then computed once for each state and kind.
        """
        kinds: dict[tuple[object, ...], int] = {}
        self._kind = [
            kinds.setdefault((o.function, o.arguments, o.outcome, o.result), len(kinds))
            for o in self.operations
        ]
        self._observed = self.model.observed(o for o in self.operations)
        self._states: list[Value] = []
        self._number_of: dict[Value, int] = {}
        self._unobserved = -1
        self._successors: list[dict[int, int]] = []
        self._updates = [update_of(o) for o in self.operations]

    def _prepare_calls(self, unknown: Sequence[int]) -> None:
        """List the operations that each step considers.

        Unknown writes of unobserved values wait in a queue instead. A cas that did not swap may
        need one of them, but never a particular one.
        """
        self._queue = [
            i
            for i in unknown
            if self._overwrites[i] and not self._observed(self.operations[i].arguments[0])
        ]
        self._queue_bits = sum(1 << self._bit[i] for i in self._queue)
        for i in self._queue:
            self._kind[i] = self._kind[self._queue[0]]
        queued = set(self._queue)
        self._calls = _Links([i for i in range(self._end) if i not in queued], self._end)

    def _number(self, state: Value) -> int:
        """The number of a state. All states that nobody observes share one number."""
        number = self._number_of.get(state)
        if number is None:
            observed = self._observed(state)
            number = len(self._states) if observed or self._unobserved < 0 else self._unobserved
            if number == len(self._states):
                self._states.append(state)
                self._successors.append({})
            if observed:
                self._number_of[state] = number
            else:
                self._unobserved = number
        return number

    def _step(self, state: int, operation: int) -> int:
        """The state after an operation, or NO_STATE."""
        kind = self._kind[operation]
        found = self._successors[state].get(kind)
        if found is None:
            after = self.model.apply(self._states[state], self.operations[operation])
            found = self._successors[state][kind] = (
                NO_STATE if after is REFUSED else self._number(after)
            )
        return found

    def run(self, deadline: float = math.inf, steps: float = math.inf) -> list[Operation] | Stuck:
        """A linearization. If there is none: how far the search got.

        Raises Timeout after the deadline (time.monotonic()), and OutOfSteps after `steps` placed
        operations.
        """
        stack: list[_Frame] = []
        low = window = unknowns = made = 0
        state = self._number(self.model.initial)
        calls, returns, end = self._calls, self._returns, self._end
        while returns.next[end] != end:
            made += 1
            if made > steps:
                raise OutOfSteps
            if made % _STEPS_BETWEEN_LOOKS_AT_THE_CLOCK == 0 and time.monotonic() > deadline:
                raise Timeout
            if self._is_explored(low, window, state, unknowns):
                options: list[_Option] = []
            else:
                options = [
                    o
                    for o in self._options(state, self._state_without(stack), unknowns)
                    if not self._is_fatal(o, state, low, window)
                ]
                if not options:
                    self._note_dead_end(state, stack)
            while not options:
                if not stack:
                    return self.stuck()
                frame = stack.pop()
                low, window, unknowns, state, options = (
                    frame.low,
                    frame.window,
                    frame.unknowns,
                    frame.state,
                    frame.rest,
                )
                calls.restore(frame.placed)
                if not self._is_unknown[frame.placed]:
                    returns.restore(frame.placed)
            _, placed, after = options.pop()
            stack.append(_Frame(low, window, unknowns, state, placed, options))
            state = after
            calls.remove(placed)
            if self._is_unknown[placed]:
                unknowns |= 1 << self._bit[placed]
            else:
                returns.remove(placed)
                window |= 1 << (self._bit[placed] - low)
                full = (~window & (window + 1)).bit_length() - 1
                low, window = low + full, window >> full
        return [self.operations[frame.placed] for frame in stack]

    def _state_without(self, stack: list[_Frame]) -> int | None:
        """The state before the last placed operation, if its outcome is unknown.

        Such an operation might as well not have happened.
        """
        return stack[-1].state if stack and self._is_unknown[stack[-1].placed] else None

    def _options(self, state: int, without: int | None, unknowns: int) -> list[_Option]:
        """The operations that may come next, the most urgent last. Only one if it only observes.

        An operation is left out if it leads to the same state from `without`, the state before the
        last operation. It may come there instead.
        """
        first_return = self._returned[self._returns.next[self._end]]
        options: list[_Option] = []
        idle: _Option | None = None
        kinds_of_unknown = set()
        following = self._calls.next
        operation = following[self._end]
        while operation != self._end and self._invoked[operation] <= first_return:
            after = self._step(state, operation)
            if without is not None and after == self._step(without, operation):
                pass
            elif self._is_unknown[operation]:
                if after != state and self._kind[operation] not in kinds_of_unknown:
                    kinds_of_unknown.add(self._kind[operation])
                    options.append(_Option(self._urgency[operation], operation, after))
            elif after != NO_STATE:
                option = _Option(self._urgency[operation], operation, after)
                if self._only_observes[operation]:
                    return [option]
                if not self._is_idle[operation]:
                    options.append(option)
                elif idle is None or option < idle:
                    idle = option
            operation = following[operation]
        if self._queue and without is None:  # after an unknown operation, a write would undo it
            options += self._next_in_queue(state, unknowns, first_return)
        if idle is not None:
            if state == self._unobserved:
                return [idle]
            options = [
                idle,
                *(option for option in options if not self._overwrites[option.operation]),
            ]
        options.sort(reverse=True)
        return options

    def _next_in_queue(self, state: int, unknowns: int, first_return: float) -> list[_Option]:
        """The first write of the queue that is not placed, if it may come next."""
        placed = (unknowns & self._queue_bits).bit_count()
        return [
            _Option(self._urgency[write], write, after)
            for write in self._queue[placed : placed + 1]
            if self._invoked[write] <= first_return and (after := self._step(state, write)) != state
        ]

    def _is_fatal(self, option: _Option, state: int, low: int, window: int) -> bool:
        """Whether placing an operation now rules out a value that a finished one still needs."""
        needs, operation = self._needs, option.operation
        update, before, after = (
            self._updates[operation],
            self._states[state],
            self._states[option.state],
        )
        if update in needs.home and needs.home[update] != after:
            last = needs.last[update]
            if last >= low and not window >> (last - low) & 1:
                return True
        chain = needs.first.get(before)
        if chain is None or needs.first.get(after) == chain:
            return False
        last = needs.last[chain]
        mine = not self._is_unknown[operation] and self._bit[operation] == last
        return last >= low and not window >> (last - low) & 1 and not mine

    def _is_explored(self, low: int, window: int, state: int, unknowns: int) -> bool:
        """Whether a configuration at least as good was explored before. If not, record this one."""
        before = self._explored.setdefault((low, window, state), [])
        if any(fewer & unknowns == fewer for fewer in before):
            return True
        before[:] = [other for other in before if unknowns & other != unknowns]
        before.append(unknowns)
        return False

    def _note_dead_end(self, state: int, stack: list[_Frame]) -> None:
        """Store the path to a configuration with no next operation, unless another got further."""
        reached = self._urgency[self._returns.next[self._end]]
        if reached > self._furthest:
            self._furthest = reached
            self._dead_ends.clear()
        if (
            reached == self._furthest
            and state not in self._dead_ends
            and len(self._dead_ends) < _DEAD_ENDS
        ):
            self._dead_ends[state] = [frame.placed for frame in stack]

    def stuck(self) -> Stuck:
        """How far the search has got."""
        orders = [[self.operations[i] for i in order] for order in self._dead_ends.values()]
        return Stuck(max(self._furthest, 0), orders)


class _Links:
    """A doubly linked list of the numbers below `end`, which is its head.

    Numbers must be restored in reverse order of removal. Removing or restoring a number that was
    never in the list changes nothing.
    """

    __slots__ = ("next", "previous")

    def __init__(self, order: Sequence[int], end: int) -> None:
        self.next = list(range(end + 1))
        self.previous = list(range(end + 1))
        for before, after in zip([end, *order], [*order, end], strict=True):
            self.next[before], self.previous[after] = after, before

    def remove(self, number: int) -> None:
        self.next[self.previous[number]] = self.next[number]
        self.previous[self.next[number]] = self.previous[number]

    def has(self, number: int) -> bool:
        return self.next[self.previous[number]] == number

    def restore(self, number: int) -> None:
        self.next[self.previous[number]] = number
        self.previous[self.next[number]] = number


def _positions(order: Sequence[int], count: int) -> list[int]:
    """The position of each number in `order`."""
    positions = [0] * count
    for position, number in enumerate(order):
        positions[number] = position
    return positions
