"""Turns a path of exact boxes into a run, which CPython takes step by step.

A forward pass rebuilds the boxes, and finds the cheapest path to each local state. A backward pass
follows one local state of each node to the start. A message is sent only if a later step receives
it.
"""

from __future__ import annotations

import heapq
import itertools
import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.search.audit.reductions import includes
from ionian.model_check.explore.search.boxes.kernel import records
from ionian.model_check.explore.search.boxes.kernel.commands import OF_QUORUMS, Command
from ionian.model_check.explore.search.boxes.kernel.records import (
    STEP_VIEW,
    VIOLATION,
    Box,
    Closure,
    Item,
    Short,
    Test,
)
from ionian.model_check.explore.search.boxes.path_confirmation import Visit, box_behind
from ionian.model_check.explore.search.boxes.store import Heap, numbers_in
from ionian.model_check.shared.running.evaluation import outcome, successors
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import State, Step

_MOST_SUSPECTS = 2000
Costs = dict[int, int]
"""For the local states of a node: about how many steps lead to each."""


@dataclass(frozen=True)
class _Move:
    """A step of one node. `needs` and `sends` are sets of messages; `shared` is new, or 0."""

    source: int
    target: int
    action: str
    needs: int
    sends: int
    shared: int
    cost: int
    flags: int


@dataclass(frozen=True)
class _Stage:
    """The last move to each local state of a node. `sends` is a message that may not be needed."""

    node: int
    ways: dict[int, _Move]
    is_one_move: bool
    sends: int = 0


@dataclass(frozen=True)
class _JointStage:
    """A joint step, from a shared value and the local states of each node."""

    shared: int
    before: list[Costs]
    label: int


class Unfolding:
    """The run to the violation in a box that a `PathSearch` has found."""

    def __init__(self, heap: Heap, first: State, visit: Visit) -> None:
        self.heap, self.first, self.protocol = heap, first, heap.engine.protocol
        self.actions = {flag: name for name, flag in heap.engine.program.action_flags.items()}
        self.stages: list[_Stage | _JointStage] = []
        self.prices: dict[int, int] = {}
        self.box = heap.box_of(first)
        self.start = [heap[self.box + Box.SHARED], *(heap[s] for s in heap.sets(self.box))]
        self.costs = [{local: 0} for local in self.start[1:]]
        exits = []
        while visit.before is not None:
            exits.append(visit.exit)
            visit = visit.before
        self._saturate()
        for step in reversed(exits):
            self._leave(step)
            self._saturate()

    # --- Forwards

    def _saturate(self) -> None:
        heap, box = self.heap, self.box
        while heap.run(Command.ADVANCE, box):
            news = heap.messages(box + Box.MESSAGES)
            news &= ~heap.messages(box + Box.MESSAGES + heap.capacity)
            for node in range(heap.nodes):
                closure, moves = heap[box + Box.CLOSURES + node], self._moves(node)
                self.stages.append(_Stage(node, _spread(self.costs[node], moves), False))
                eager = news & heap.messages(closure + Closure.BITS, heap[closure + Closure.WIDTH])
                news &= ~eager
                for message in numbers_in(eager):
                    costs, ways = self._after(node, moves, 0, 1 << message)
                    self.prices[message] = min(costs.values()) - min(self.costs[node].values())
                    self.stages.append(_Stage(node, ways, True, 1 << message))
                    self.stages.append(_Stage(node, _spread(costs, moves), False, 1 << message))

    def _leave(self, step: list[int]) -> None:
        heap, (label, *after) = self.heap, step
        before = heap.sets(self.box)
        for node in range(heap.nodes):
            exits = heap.items(heap[heap[self.box + Box.CLOSURES + node] + Closure.EXITS])
            own = dict(zip(exits[::2], exits[1::2], strict=True)).get(label)
            if after == [*before[:node], own, *before[node + 1 :]]:
                self.costs[node], ways = self._after(node, self._moves(node), *heap.label(label))
                self.stages.append(_Stage(node, ways, True))
                break
        else:
            self.stages.append(_JointStage(heap[self.box + Box.SHARED], self.costs, label))
        self.costs = [
            {local: costs.get(local, 1 + min(costs.values())) for local in heap.items(members)}
            for costs, members in zip(self.costs, after, strict=True)
        ]
        self.box = box_behind(heap, self.box, step)

    def _after(
        self, node: int, moves: Mapping[int, list[_Move]], shared: int, sends: int
    ) -> tuple[Costs, dict[int, _Move]]:
        """The local states after one move that has a label, and the cheapest such move to each."""
        costs, ways = Costs(), dict[int, _Move]()
        for move in itertools.chain(*moves.values()):
            cost = self.costs[node][move.source] + move.cost
            has_label = move.shared == shared and not sends & ~move.sends
            if has_label and cost < costs.get(move.target, math.inf):
                costs[move.target], ways[move.target] = cost, move
        return costs, ways

    def _moves(self, node: int) -> dict[int, list[_Move]]:
        """The moves of each local state of a node, in the current box."""
        heap, closure = self.heap, self.heap[self.box + Box.CLOSURES + node]
        width = heap[closure + Closure.WIDTH]
        received = heap.items(closure + Closure.BITS + width, width) + [0] * (heap.capacity - width)
        heap.words[Short.RECEIVED :][: heap.capacity] = received
        members = heap.items(heap[closure + Closure.SET])
        return {local: list(self._moves_of(local, received)) for local in members}

    def _moves_of(self, local: int, received: list[int]) -> Iterator[_Move]:
        heap, actions = self.heap, sum(self.actions)
        counted = heap.messages(Short.RECEIVED) & heap.messages(Short.COUNTED)
        for which in (0, 1, OF_QUORUMS) if heap[records.At.COUNTED_KINDS] else (0, 1):
            steps = heap.vector(
                heap.run(Command.STEPS_OF, local, which, heap[self.box + Box.SHARED])
            )
            for word, mask, target, label, flags in steps.reshape(-1, records.Step.SIZE).tolist():
                enabling = (mask & received[word]) % 2**64 << 64 * word
                if enabling and target:
                    price, message = min((self.prices.get(m, 0), m) for m in numbers_in(enabling))
                    needs = counted if which == OF_QUORUMS else 1 << message
                    shared, sends = heap.label(label)
                    action = self.actions[flags & actions]
                    yield _Move(local, target, action, needs, sends, shared, 1 + price, flags)

    # --- Backwards

    def steps(self, checks: Checks) -> list[Step] | None:
        """The steps to a violation; None if CPython finds none where the loops did."""
        heap = self.heap
        shared, messages = heap[self.box + Box.SHARED], heap.messages(self.box + Box.MESSAGES)
        for ends in itertools.islice(self._suspects(), _MOST_SUSPECTS):
            state = heap.state_of([shared, *ends], messages)
            if checks.state(state):
                for message in numbers_in(messages):
                    if checks.state(heap.state_of([shared, *ends], messages & ~(1 << message))):
                        messages &= ~(1 << message)
                return self._taken(self._back(ends, messages))
            for step, after in successors(self.protocol, state):
                if checks.step(state, after):
                    few = [0, *(1 << message for message in numbers_in(messages)), messages]
                    states = ((m, heap.state_of([shared, *ends], m)) for m in few)
                    needed = next(m for m, s in states if self.protocol.attempt(s, step))
                    return [*self._taken(self._back(ends, needed)), step]
        return None

    def _suspects(self) -> Iterator[Sequence[int]]:
        """Local states for all nodes, in or after which the violation is likely."""
        heap = self.heap
        choices = [sorted(costs, key=costs.__getitem__) for costs in self.costs]
        cheapest = [some[0] for some in choices]
        for node, some in enumerate(choices):
            moves = self._moves(node)
            for local in some:
                if any(move.flags & VIOLATION for move in moves[local]):
                    yield [*cheapest[:node], local, *cheapest[node + 1 :]]
        if test := heap[Short.VIOLATING]:
            *views, transition = heap.items(Short.VIOLATING + 1, heap[test + Test.NODES] + 1)
            seen = [(view, heap[test + Test.VIEW]) for view in views]
            seen += [(heap[transition], STEP_VIEW)] if heap[test + Test.ON_STEP] else []
            # The other nodes had their samples, which may be a part of the cause.
            fitting = [[heap[members]] for members in heap.sets(self.box)]
            for view, number in seen:
                node = heap.items(view)[-1]
                fitting[node] = [
                    x for x in choices[node] if heap[heap[x + Item.VIEWS] + number] == view
                ]
            yield from itertools.product(*fitting)
        yield from itertools.product(*choices)

    def _back(self, last: Sequence[int], needed: int) -> list[_Move]:
        ends, moves = list(last), []
        for stage in reversed(self.stages):
            if isinstance(stage, _JointStage):
                moves.append(self._joint_move(stage, ends))
                continue
            while (not stage.sends or stage.sends & needed) and ends[stage.node] in stage.ways:
                moves.append(move := stage.ways[ends[stage.node]])
                ends[stage.node] = move.source
                needed |= move.needs
                if stage.is_one_move:
                    break
        return moves[::-1]

    def _joint_move(self, stage: _JointStage, ends: list[int]) -> _Move:
        """Let CPython find a joint step to `ends`. They become the local states before it."""
        heap, (shared, sends) = self.heap, self.heap.label(stage.label)
        goal = heap.state_of([shared or stage.shared, *ends], sends)
        moved = {node for node, local in enumerate(ends) if local not in stage.before[node]}
        for node in moved or range(heap.nodes):
            for source in sorted(stage.before[node], key=stage.before[node].__getitem__):
                state = heap.state_of([stage.shared, *ends[:node], source, *ends[node + 1 :]], 0)
                for owned in heap.engine.program.locality.joint:
                    if self._step_to(state, owned.action.name, goal):
                        target, ends[node] = ends[node], source
                        return _Move(source, target, owned.action.name, 0, sends, shared, 1, 0)
        raise EngineError("internal error: CPython cannot take a joint step of the search")

    def _taken(self, moves: list[_Move]) -> list[Step]:
        state, parts, steps = self.first, list(self.start), []
        for move in moves:
            parts[0] = move.shared or parts[0]
            parts[1 + self.heap.items(move.target)[-1]] = move.target
            step = self._step_to(state, move.action, self.heap.state_of(parts, move.sends))
            if step is None:
                raise EngineError("internal error: CPython cannot take a step of the search")
            steps.append(step)
            state = self.protocol.step(state, step)
        return steps

    def _step_to(self, state: State, action: str, goal: State) -> Step | None:
        """A step that leads to a state, or to the same one with more messages."""
        for step in self.protocol.choices(self.protocol.ir.action(action), state):
            after = outcome(self.protocol, state, step)
            if isinstance(after, State) and includes(
                self.heap.engine.program.locality.sent, after, goal
            ):
                return step
        return None


def _spread(costs: Costs, moves: Mapping[int, list[_Move]]) -> dict[int, _Move]:
    """Lower the costs by moves that keep the shared value. Returns the last move of each path."""
    ways = {}
    waiting = sorted((cost, local) for local, cost in costs.items() if local in moves)
    while waiting:
        cost, local = heapq.heappop(waiting)
        for move in moves[local] if cost == costs[local] else ():
            stays = not move.shared and move.target in moves
            if stays and cost + move.cost < costs.get(move.target, math.inf):
                costs[move.target], ways[move.target] = cost + move.cost, move
                heapq.heappush(waiting, (cost + move.cost, move.target))
    return ways
