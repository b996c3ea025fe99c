"""Turns a path of exact boxes into a run, which CPython takes step by step.

A forward pass rebuilds the boxes, and finds the cheapest path to each local state. A backward pass
follows one local state of each node to the start. A message is sent only if a later step receives
it.
"""

import heapq
import itertools
import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.native.records import copy_items
from ionian.model_check.explore.search.audit.reductions import includes
from ionian.model_check.explore.search.boxes.kernel.commands import OF_QUORUMS, Command
from ionian.model_check.explore.search.boxes.kernel.message_masks import cover_mask_of
from ionian.model_check.explore.search.boxes.kernel.records import (
    STEP_VIEW,
    VIOLATION,
    Label,
    Local,
    Shared,
    Steps,
    Transition,
)
from ionian.model_check.explore.search.boxes.path_confirmation import Exit, Visit, box_behind
from ionian.model_check.explore.search.boxes.store import Heap, numbers_in
from ionian.model_check.explore.search.storing.heap import clear
from ionian.model_check.shared.running.evaluation import outcome, successors
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import State, Step

_MAX_SUSPECTS = 2000
Costs = dict[Local, int]
"""For the local states of a node: about how many steps lead to each."""


@dataclass(frozen=True)
class _Move:
    """A step of one node. `needs` and `sends` are sets of messages; `shared` is new, or None."""

    source: Local
    target: Local
    action: str
    needs: int
    sends: int
    shared: Shared | None
    cost: int
    flags: int


@dataclass(frozen=True)
class _Stage:
    """The last move to each local state of a node. `sends` is a message that may not be needed."""

    node: int
    last_moves: dict[Local, _Move]
    is_one_move: bool
    sends: int = 0


@dataclass(frozen=True)
class _JointStage:
    """A joint step, from a shared value and the local states of each node."""

    shared: Shared
    before: list[Costs]
    label: Label


class Unfolding:
    """The run to the violation in a box that a `PathSearch` has found."""

    def __init__(self, heap: Heap, first: State, visit: Visit) -> None:
        self.heap, self.first, self.protocol = heap, first, heap.engine.protocol
        self.actions = {flag: name for name, flag in heap.engine.program.action_flags.items()}
        self.stages: list[_Stage | _JointStage] = []
        self.prices: dict[int, int] = {}
        self.box = heap.box_of(first)
        self.first_shared, self.start = self.box.shared, [s[0] for s in heap.sets(self.box)]
        self.costs = [{local: 0} for local in self.start]
        exits = []
        while visit.before and visit.exit:
            exits.append(visit.exit)
            visit = visit.before
        self._saturate()
        for step in reversed(exits):
            self._leave(step)
            self._saturate()

    # --- Forwards

    def _saturate(self) -> None:
        heap, box = self.heap, self.box
        while heap.run(Command.ADVANCE, box.address):
            news = heap.messages(box.messages)
            news &= ~heap.messages(cover_mask_of(heap.memory, box))
            for node in range(heap.nodes):
                closure, moves = box.closures[node], self._moves(node)
                self.stages.append(_Stage(node, _spread(self.costs[node], moves), False))
                eager = news & heap.messages(closure.eager, closure.width)
                news &= ~eager
                for message in numbers_in(eager):
                    costs, last_moves = self._after(node, moves, None, 1 << message)
                    self.prices[message] = min(costs.values()) - min(self.costs[node].values())
                    self.stages.append(_Stage(node, last_moves, True, 1 << message))
                    self.stages.append(_Stage(node, _spread(costs, moves), False, 1 << message))

    def _leave(self, step: Exit) -> None:
        heap, label, after = self.heap, step.label, step.sets
        before = heap.sets(self.box)
        for node in range(heap.nodes):
            own = {each.label: each.targets for each in self.box.closures[node].exits}.get(label)
            if after == [*before[:node], own, *before[node + 1 :]]:
                moves = self._moves(node)
                self.costs[node], last_moves = self._after(node, moves, *heap.label(label))
                self.stages.append(_Stage(node, last_moves, True))
                break
        else:
            self.stages.append(_JointStage(self.box.shared, self.costs, label))
        self.costs = [
            {local: costs.get(local, 1 + min(costs.values())) for local in members}
            for costs, members in zip(self.costs, after, strict=True)
        ]
        self.box = box_behind(heap, self.box, step)

    def _after(
        self, node: int, moves: Mapping[Local, list[_Move]], shared: Shared | None, sends: int
    ) -> tuple[Costs, dict[Local, _Move]]:
        """The local states after one move that has a label, and the cheapest such move to each."""
        costs, last_moves = Costs(), dict[Local, _Move]()
        for move in itertools.chain(*moves.values()):
            cost = self.costs[node][move.source] + move.cost
            has_label = move.shared == shared and not sends & ~move.sends
            if has_label and cost < costs.get(move.target, math.inf):
                costs[move.target], last_moves[move.target] = cost, move
        return costs, last_moves

    def _moves(self, node: int) -> dict[Local, list[_Move]]:
        """The moves of each local state of a node, in the current box."""
        heap, closure = self.heap, self.box.closures[node]
        clear(heap.memory.received, heap.capacity)
        copy_items(heap.memory.received, closure.received, closure.width)
        received = heap.messages(heap.memory.received)
        return {local: list(self._moves_of(local, received)) for local in closure.members}

    def _moves_of(self, local: Local, received: int) -> Iterator[_Move]:
        heap, actions = self.heap, sum(self.actions)
        counted = received & heap.messages(heap.memory.counted)
        for which in (0, 1, OF_QUORUMS) if heap.memory.counted_kinds else (0, 1):
            address = heap.run(Command.STEPS_OF, local.address, which, self.box.shared.address)
            steps = Steps(heap.memory, address)
            for step in steps.start[: steps.count]:
                enabling = int(step.mask) % 2**64 << 64 * int(step.word) & received
                if enabling and (target := step.target):
                    flags = int(step.flags)
                    price, message = min((self.prices.get(m, 0), m) for m in numbers_in(enabling))
                    needs = counted if which == OF_QUORUMS else 1 << message
                    shared, sends = heap.label(step.label)
                    action = self.actions[flags & actions]
                    yield _Move(local, target, action, needs, sends, shared, 1 + price, flags)

    # --- Backwards

    def steps(self, checks: Checks) -> list[Step] | None:
        """The steps to a violation; None if CPython finds none where the loops did."""
        heap = self.heap
        shared, messages = self.box.shared, heap.messages(self.box.messages)
        for ends in itertools.islice(self._suspects(), _MAX_SUSPECTS):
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

    def _suspects(self) -> Iterator[Sequence[Local]]:
        """Local states for all nodes, in or after which the violation is likely."""
        heap = self.heap
        choices = [sorted(costs, key=costs.__getitem__) for costs in self.costs]
        cheapest = [some[0] for some in choices]
        for node, some in enumerate(choices):
            moves = self._moves(node)
            for local in some:
                if any(move.flags & VIOLATION for move in moves[local]):
                    yield [*cheapest[:node], local, *cheapest[node + 1 :]]
        if test := heap.memory.violated:
            picked = heap.memory.violating
            seen = [(view, test.view) for view in picked[: test.nodes]]
            if test.on_step:
                seen.append((Transition(heap.memory, picked[test.nodes].address).before, STEP_VIEW))
            # The other nodes had their samples, which may be a part of the cause.
            fitting = [[members[0]] for members in heap.sets(self.box)]
            for view, number in seen:
                node = heap.items(view)[-1]
                fitting[node] = [x for x in choices[node] if x.views[number] == view]
            yield from itertools.product(*fitting)
        yield from itertools.product(*choices)

    def _back(self, last: Sequence[Local], needed: int) -> list[_Move]:
        ends, moves = list(last), []
        for stage in reversed(self.stages):
            if isinstance(stage, _JointStage):
                moves.append(self._joint_move(stage, ends))
                continue
            node = stage.node
            while (not stage.sends or stage.sends & needed) and ends[node] in stage.last_moves:
                moves.append(move := stage.last_moves[ends[node]])
                ends[node] = move.source
                needed |= move.needs
                if stage.is_one_move:
                    break
        return moves[::-1]

    def _joint_move(self, stage: _JointStage, ends: list[Local]) -> _Move:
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
        state, parts, steps = self.first, [self.first_shared, *self.start], []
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
        sent = self.heap.engine.program.locality.sent
        for step in self.protocol.choices(self.protocol.ir.action(action), state):
            after = outcome(self.protocol, state, step)
            if isinstance(after, State) and includes(sent, after, goal):
                return step
        return None


def _spread(costs: Costs, moves: Mapping[Local, list[_Move]]) -> dict[Local, _Move]:
    """Lower the costs by moves that keep the shared value. Returns the last move of each path."""
    last_moves = {}
    waiting = sorted((cost, x.address, x) for x, cost in costs.items() if x in moves)
    while waiting:
        cost, _, local = heapq.heappop(waiting)
        for move in moves[local] if cost == costs[local] else ():
            stays = not move.shared and move.target in moves
            if stays and cost + move.cost < costs.get(move.target, math.inf):
                costs[move.target], last_moves[move.target] = cost + move.cost, move
                heapq.heappush(waiting, (cost + move.cost, move.target.address, move.target))
    return last_moves
