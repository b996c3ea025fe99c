"""A *best-first width search* under CPython, as in automated planning. It reaches deep states fast.

A commit in Raft takes some twenty steps. Breadth first, CPython does not get that far in seconds,
and random walks undo their progress with crashes and timeouts. This search sees a state as a set of
facts, such as `role[n1] = leader`. It first expands the states that have a new fact, and then those
with a new pair of facts. A fact counts as new again once the run has used one more action, and such
runs go first.

The work is counted, so every machine finds the same runs. The caller says what it looks for.
"""

import heapq
import itertools
from collections.abc import Hashable, Iterable, Iterator
from functools import cache
from typing import NamedTuple

from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Visit
from ionian.spec.language import Map, Protocol, State


class _Rank(NamedTuple):
    """The waiting state with the lowest rank is expanded next."""

    width: int
    """1 with a new fact, 2 with a new pair of facts, else 3."""
    unused_actions: int
    depth: int
    number: int


class WidthSearch:
    """The search of one scope. `spent` counts the steps that it has tried."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol, self.spent = protocol, 0
        self.waiting: list[tuple[_Rank, Visit]] = []
        self.seen: dict[State, frozenset[str]] = {}
        """The actions that the run to each state has used."""
        self._numbers: dict[Hashable, int] = {}
        self._facts_of_value = cache(self._numbered_facts)
        self._seen_with: dict[tuple[int, int], set[int]] = {}
        """For a count of used actions and a fact: the facts that some state had beside it."""
        with guarded(protocol, "init", None):
            for state in protocol.initial_states():
                self._add(Visit(state), frozenset(), frozenset())

    def best(self) -> Visit:
        """Remove the best waiting state."""
        return heapq.heappop(self.waiting)[1]

    def expand(self, visit: Visit) -> Iterator[Visit]:
        """The successors of a state. A new one joins `seen` after the caller has had it."""
        facts, used = self._facts(visit.state), self.seen[visit.state]
        self.spent += 1
        for action in self.protocol.ir.actions:
            with guarded(self.protocol, f"a parameter of `{action.name}`", visit.state):
                steps = self.protocol.choices(action, visit.state)
            self.spent += len(steps)
            for step in steps:
                state = outcome(self.protocol, visit.state, step)
                if type(state) is State:  # a subclass has history beyond the scope
                    yield (after := Visit(state, visit.depth + 1, visit, step))
                    if state not in self.seen:
                        self._add(after, used | {action.name}, facts)

    def _add(self, visit: Visit, used: frozenset[str], earlier_facts: frozenset[int]) -> None:
        self.seen[visit.state] = used
        facts, width = self._facts(visit.state), 3
        for fact in facts - earlier_facts:
            others = self._seen_with.setdefault((len(used), fact), set())
            if not facts <= others:
                width = min(width, 2 if others else 1)
                others |= facts
        unused = len(self.protocol.ir.actions) - len(used)
        heapq.heappush(self.waiting, (_Rank(width, unused, visit.depth, len(self.seen)), visit))

    def _facts(self, state: State) -> frozenset[int]:
        return frozenset[int]().union(*itertools.starmap(self._facts_of_value, state.items()))

    def _numbered_facts(self, variable: str, value: Hashable) -> frozenset[int]:
        """A fact is an entry of a map, a member of a set, or the value of another variable."""
        parts: Iterable[Hashable] = [value]
        if isinstance(value, Map):
            parts = value.items()
        elif isinstance(value, frozenset):
            parts = value
        numbers = self._numbers
        return frozenset(numbers.setdefault((variable, part), len(numbers)) for part in parts)
