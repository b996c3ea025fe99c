"""The reference explorer: CPython runs the spec itself and compares whole states.

It is slow but exact, and authoritative if engines differ.

The order of the search is the contract in `explore/common/contract.py`. It is breadth-first,
so counterexamples are the shortest.
"""

import time
from collections.abc import Iterator
from dataclasses import dataclass

from ionian.language.errors import LeavesScope
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import (
    ActionCoverage,
    Options,
    Outcome,
    Progress,
    Violation,
    end_after,
    ending_in_order,
)
from ionian.model_check.explore.common.cost import price_of_state
from ionian.model_check.explore.common.effort import spend
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.permutations import permutations, permute
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction, only_sends
from ionian.model_check.explore.search.audit.sample import Sample
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.running.evaluation import (
    DEADLOCK,
    attempts,
    guarded,
    may_end,
)
from ionian.spec.language import Protocol, State

_PROGRESS_EVERY = 0.25
_LOOK_EVERY = 256
"""The number of new states between two checks of the memory limit."""


@dataclass(frozen=True, slots=True, eq=False)
class _Node:
    """A state that was found, its parent, and its position among the parent's successors."""

    state: State
    parent: _Node | None
    position: int
    depth: int

    def path(self) -> tuple[int, ...]:
        """The number of the initial state, then the position of each step up to this state."""
        reverse: list[int] = []
        node: _Node | None = self
        while node is not None:
            reverse.append(node.position)
            node = node.parent
        return tuple(reversed(reverse))


class _Search:
    """The data of a search that do not depend on its order."""

    def __init__(self, protocol: Protocol, options: Options) -> None:
        self.protocol, self.options = protocol, options
        self.checks = Checks(protocol, options.properties, options.constraints, options.refinement)
        self.images = permutations(protocol) if options.symmetry else []
        self.reduction = MessageReduction(protocol, options)
        self.outcome = Outcome(
            coverage={a.name: ActionCoverage() for a in protocol.ir.actions},
            witnesses={w.name: None for w in self.checks.witnesses},
            exact=True,
        )
        self.seen: dict[State, int] = {}
        self.began = self.reported = time.perf_counter()
        self.memory_limit = memory.limit_of(options.max_memory)
        self.frontier, self.price = 0, price_of_state(protocol, options)
        self.leaves_scope = False
        """Whether a step of the current state would leave the scope."""

    def known(self, state: State) -> State | None:
        """The state already seen that equals this one, or None if this one is new.

        With symmetry, a permutation counts as equal.
        """
        if state in self.seen:
            return state
        images = (permute(state, mapping) for mapping in self.images)
        return next((image for image in images if image in self.seen), None)

    def roots(self) -> list[_Node]:
        """Enter the initial (or start) states."""
        with guarded(self.protocol, "init", None):
            states = (
                self.protocol.initial_states()
                if self.options.start is None
                else list(self.options.start)
            )
        found = []
        for number, state in enumerate(map(self.reduction.forget, states)):
            if self.known(state) is None:
                node = _Node(state, None, number, 0)
                self.enter(node)
                found.append(node)
        return found

    def enter(self, node: _Node) -> None:
        """Count and check a new state."""
        outcome = self.outcome
        self.seen[node.state] = node.depth
        outcome.distinct_states += 1
        if node.depth == len(outcome.levels):
            outcome.levels.append(0)
        outcome.levels[node.depth] += 1
        outcome.depth = node.depth
        if outcome.distinct_states % _LOOK_EVERY == 1:
            self.limit_memory()
        self.violated(self.checks.state(node.state), node)
        if self.reduction.receipts:
            self.violated(self.checks.stutter(node.state), node)
        self.checks.witness(outcome.witnesses, node.depth, node.state)

    def violated(self, name: str, node: _Node, *step: int) -> None:
        """Record a violation if it is the first: in a node's state, or in a step from it."""
        if name and self.outcome.violation is None:
            self.outcome.violation = Violation(name, (*node.path(), *step))

    def expanded(self, node: _Node) -> bool:
        """Whether the depth limit and the constraints allow a state to be expanded."""
        limit = self.options.max_depth
        return (limit is None or node.depth < limit) and self.checks.expands(node.state)

    def successors(self, node: _Node) -> Iterator[tuple[_Node, ActionCoverage]]:
        """Take and check all steps of a state.

        Yields a node for each state after them, with the coverage of its action.
        """
        for here, action, after in self.taken(node.state):
            coverage = self.outcome.coverage[action]
            coverage.enabled += 1
            self.outcome.generated_states += 1
            self.violated(self.checks.step(node.state, after), node, here)
            self.checks.witness(self.outcome.witnesses, node.depth + 1, node.state, after)
            yield _Node(after, node, here, node.depth + 1), coverage

    def taken(self, state: State) -> Iterator[tuple[int, str, State]]:
        """The steps of a state that the search takes: position, action, state after."""
        enabled = self.enabled(state)
        if self.reduction.sent:
            every = [
                (position, action, self.reduction.forget(after))
                for position, action, after in enabled
            ]
            enabled = iter(
                next(
                    ([step] for step in every if only_sends(self.reduction.sent, state, step[2])),
                    every,
                )
            )
        return enabled

    def enabled(self, state: State) -> Iterator[tuple[int, str, State]]:
        """All enabled steps of a state: position, action, state after."""
        position = 0
        self.leaves_scope = False
        for step, after in attempts(self.protocol, state):
            self.outcome.coverage[step.action].evaluated += 1
            if isinstance(after, State):
                yield position, step.action, after
                position += 1
            elif isinstance(after, LeavesScope):
                self.leaves_scope = True
                self.outcome.left_scope.add(step.action)

    def ends(self, node: _Node) -> None:
        """Count or report a state without steps, unless the spec may end there."""
        if not self.options.deadlock or may_end(self.protocol, node.state):
            return
        if self.leaves_scope and not is_deadlock(self.protocol, node.state):
            self.outcome.scope_ends += 1
        else:
            self.violated(DEADLOCK, node)

    def limit_memory(self) -> None:
        """Stop the search if this process holds more memory than it may."""
        self.outcome.memory = max(self.outcome.memory, memory.held())
        memory.end_above(self.memory_limit, self.outcome.memory)

    def tell(self, depth: int) -> None:
        """Report progress from time to time."""
        now = time.perf_counter()
        self.outcome.seconds = now - self.began
        end_after(self.options.max_time, self.outcome.seconds)
        if self.options.progress is None or now - self.reported < _PROGRESS_EVERY:
            return
        self.reported = now
        busiest = max(self.outcome.coverage.items(), key=lambda item: item[1].new)[0]
        out = self.outcome
        expected = estimate(out.levels[:-1], self.options.max_depth)
        self.options.progress(
            Progress(
                depth,
                out.distinct_states,
                out.generated_states,
                out.seconds,
                out.memory,
                self.frontier,
                busiest,
                expected,
            )
        )

    def run(self) -> Outcome:
        """Run the search. However it ends, the result has all statistics so far."""
        with ending_in_order(self.outcome):
            self.breadth_first()
        if self.options.audit:
            self.outcome.sample = self.sample()
        self.outcome.seconds = time.perf_counter() - self.began
        return self.outcome

    def sample(self) -> list[State]:
        """Some of the states before the depth limit, for the audit of the reductions."""
        states = [state for state, depth in self.seen.items() if depth != self.options.max_depth]
        sample = Sample[State]()
        sample.offer(len(states), states.__getitem__)
        return list(sample)

    def breadth_first(self) -> None:
        """Explore level by level. A level with a violation is finished first."""
        level = self.roots()
        while level and self.outcome.violation is None:
            following: list[_Node] = []
            for node in level:
                self.frontier = len(level) + len(following)
                self.tell(node.depth)
                spend(0 if self.outcome.violation else self.price)
                if not self.expanded(node):
                    continue
                before = self.outcome.generated_states
                for after, coverage in self.successors(node):
                    if self.known(after.state) is None:
                        coverage.new += 1
                        self.enter(after)
                        following.append(after)
                if self.outcome.generated_states == before:
                    self.ends(node)
            level = following


def explore(protocol: Protocol, options: Options) -> Outcome:
    """Breadth-first search in the order that `explore/common/contract.py` states."""
    search = _Search(protocol, options)
    return search.run()


def explore_for(protocol: Protocol, options: Options, state: State) -> tuple[Outcome, bool]:
    """The same search, and whether it visited a state (or, with symmetry, a permutation of it)."""
    search = _Search(protocol, options)
    return search.run(), search.known(state) is not None
