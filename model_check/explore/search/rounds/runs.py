"""Looks for a real run along a route through the boxes.

The run has real local states and only messages that were sent. Each node may take any step that
keeps it on the route, and mostly takes one that brings it closer to its goal. The boxes do not
say which other steps make a needed message appear, so those are random. An attempt may fail.
"""

import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.types import elements_of
from ionian.model_check.explore.certify.checker.rounds.kernel.records import NO_MESSAGE, PLAIN
from ionian.model_check.explore.certify.checker.rounds.node_steps import NodeSteps
from ionian.model_check.explore.certify.checker.rounds.program import CODE_MASK
from ionian.model_check.explore.search.rounds.hidden_steps import HiddenSteps, Taken
from ionian.model_check.explore.search.rounds.route import Routes, Stage
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import State

_STEPS_PER_NODE = 25
"""A stage is given up after this many steps for each node."""
_RETRIES = 6
"""How often an attempt goes back to the beginning of a round."""
_PRICE_OF_REAL_STEP = 4000
"""The effort of asking CPython about a step of an approximation, with its hidden steps."""


@dataclass(frozen=True)
class Move:
    """A real step. `local` is the node's new state, with the node named 0."""

    node: int
    action: int
    message: int
    local: int
    shared: int
    sent: frozenset[int]
    only_sends: bool
    real: State | None = None
    """The state after it, if CPython was asked. No row has the values of the hidden variables."""


@dataclass(frozen=True)
class _Cluster:
    locals: tuple[int, ...]
    shared: int
    network: tuple[int, ...] = (0,)
    """0 for no message, and then the words of all that were sent."""
    moves: tuple[Move, ...] = ()
    real: State | None = None
    """The latest `Move.real`."""

    def after(self, move: Move) -> _Cluster:
        own = (*self.locals[: move.node], move.local, *self.locals[move.node + 1 :])
        new = sorted(move.sent.difference(self.network))
        real = move.real or self.real
        return _Cluster(own, move.shared, (*self.network, *new), (*self.moves, move), real)


class Runner:
    """Makes attempts."""

    def __init__(self, routes: Routes, chance: random.Random) -> None:
        self.routes, self.boxes, self.graph = routes, routes.boxes, routes.graph
        self.chance = chance
        self.effort = 0
        """What the attempts have cost so far."""
        self.steps, structure = NodeSteps(self.graph), self.graph.structure
        self._hidden_steps = HiddenSteps(structure.protocol, structure.hidden)

    def attempt(self, stages: Sequence[Stage]) -> tuple[Sequence[Move], bool]:
        """The moves of a run, and whether it has reached the end of the route."""
        graph = self.graph
        first = _Cluster(
            (graph.initial & graph.local_mask,) * graph.nodes, stages[0].visit.box.shared
        )
        entered, retries = [first], _RETRIES
        while len(entered) <= len(stages):
            number = len(entered) - 1
            following = stages[number + 1] if number + 1 < len(stages) else None
            cluster, has_passed = self._through(entered[-1], stages[number], following)
            if has_passed:
                entered.append(cluster)
            elif retries:
                retries -= 1
                while stages[len(entered) - 1].visit.exit:
                    entered.pop()
            else:
                return cluster.moves, False
        return entered[-1].moves, True

    def _through(
        self, cluster: _Cluster, stage: Stage, following: Stage | None
    ) -> tuple[_Cluster, bool]:
        """Run within one box until the next can be entered, or all goals of the last are met."""
        for _ in range(_STEPS_PER_NODE * self.graph.nodes):
            cluster, moves = self._with_all_sent(cluster, stage)
            if passed := self._passed(cluster, moves, stage, following):
                return passed, True
            gains = {}
            for move in (move for move in moves if move.shared == cluster.shared):
                if (cost := self._cost(stage, move.node, move.local)) is not None:
                    before = self._cost(stage, move.node, cluster.locals[move.node])
                    gains[move] = (before or 0) - cost
            better = [move for move, gain in gains.items() if gain > 0]
            chosen = self._any_of(cluster, better) or self._any_of(cluster, list(gains))
            if chosen is None:
                break
            cluster = cluster.after(chosen)
        return cluster, False

    def _any_of(self, cluster: _Cluster, moves: list[Move]) -> Move | None:
        """Each action of each node is as likely as another, however many messages it has."""
        while moves:
            kind = self.chance.choice(sorted({(move.node, move.action) for move in moves}))
            move = self.chance.choice([each for each in moves if (each.node, each.action) == kind])
            if real := self._if_real(cluster, move):
                return real
            moves = [each for each in moves if each != move]
        return None

    def _if_real(self, cluster: _Cluster, move: Move) -> Move | None:
        """The code of an approximation has too many steps, so CPython must be asked."""
        graph, structure = self.graph, self.graph.structure
        if not structure.actions[move.action].original:
            return move
        self.effort += _PRICE_OF_REAL_STEP
        row = graph.joined(cluster.shared, cluster.locals)
        state = graph.layout.unpack_state([*graph.words_of(row), *sorted(cluster.network[1:])])
        hidden = cluster.real or structure.initial
        taken = self._steps_for(self.steps.with_hidden(state, hidden), move)
        return replace(move, real=taken[-1][1]) if taken else None

    def _passed(
        self, cluster: _Cluster, moves: Sequence[Move], stage: Stage, following: Stage | None
    ) -> _Cluster | None:
        """The cluster at the beginning of the next stage, if it can be there now."""
        if following is None:
            costs = (self._cost(stage, node, row) for node, row in enumerate(cluster.locals))
            return None if any(costs) else cluster
        candidates = [cluster]
        if step := following.visit.exit:
            actions = self.graph.structure.actions
            own = (move for move in moves if following.names[move.node] == step.node)
            exits = (move for move in own if actions[move.action].action.name == step.action)
            real = filter(None, (self._if_real(cluster, move) for move in exits))
            candidates = list(map(cluster.after, real))
        return next((each for each in candidates if self._is_within(each, following)), None)

    def _is_within(self, cluster: _Cluster, stage: Stage) -> bool:
        seen = self.boxes.without_old(cluster.shared, stage.visit.rank)
        if self.graph.renamed(seen, stage.names, self.graph.shared_mask) != stage.visit.box.shared:
            return False
        return all(self._cost(stage, *each) is not None for each in enumerate(cluster.locals))

    def _cost(self, stage: Stage, node: int, row: int) -> int | None:
        """The distance to the goal. A node that must act has to catch up with the round first."""
        lag = stage.visit.rank - self.graph.rank_in(row)
        distance = None if lag < 0 else self.routes.distance(stage, node, row)
        return distance and distance + lag

    def _with_all_sent(self, cluster: _Cluster, stage: Stage) -> tuple[_Cluster, list[Move]]:
        """Take the steps that only send, and list the others."""
        moves, tried = [], 0
        while tried < len(cluster.network):
            messages, tried = cluster.network[tried:], len(cluster.network)
            for node in range(self.graph.nodes):
                for move in self._moves(cluster, node, messages):
                    if not move.only_sends:
                        moves.append(move)
                    elif self._is_news(move, cluster, stage) and (
                        x := self._if_real(cluster, move)
                    ):
                        cluster = cluster.after(x)
        return cluster, moves

    def _is_news(self, move: Move, cluster: _Cluster, stage: Stage) -> bool:
        is_current = self.graph.rank_in(move.local) == stage.visit.rank
        is_new = not move.sent.issubset(cluster.network)
        return is_current and is_new

    def _moves(self, cluster: _Cluster, node: int, messages: Sequence[int]) -> Iterator[Move]:
        graph, swap, local = self.graph, self.graph.swap(0, node), cluster.locals[node]
        shared = graph.renamed(cluster.shared, swap, graph.shared_mask)
        for group, action in (PLAIN, None), *graph.program.exit_actions.items():
            row = local | shared if action else local
            may_receive = not action or action.receipt
            for message in messages if may_receive else {NO_MESSAGE} & set(messages):
                for step in self.steps.of_node_zero(
                    row, group, graph.renamed_message(message, swap)
                ):
                    after = cluster.shared
                    if action:
                        after = graph.renamed(step.row, swap, graph.shared_mask)
                    sent = frozenset(graph.renamed_message(word, swap) for word in step.sent)
                    own = step.row & graph.local_mask
                    yield Move(node, step.action, message, own, after, sent, step.row == row)

    # --- From moves to the steps of the spec

    def replayed(self, moves: Sequence[Move]) -> Trace:
        """The run of some moves under CPython, without needless sends.

        It ends early if CPython has no such step, so it is always a run of the spec.
        """
        protocol = self.graph.structure.protocol
        state, steps = self.graph.structure.initial, []
        for move in _without_needless_sends(moves):
            if not (taken := self._steps_for(state, move)):
                break
            steps += taken
            state = taken[-1][1]
        return replace(Trace(Origin.of(protocol), self.graph.structure.initial), steps=tuple(steps))

    def _steps_for(self, state: State, move: Move) -> list[Taken]:
        """The step of a move, after the hidden steps that it needs. Empty if none is found."""
        structure, taken = self.graph.structure, list[Taken]()
        node = elements_of(structure.node, structure.protocol.context.sizes)[move.node]
        helping = self._hidden_steps.towards(
            state, structure.actions[move.action].action.name, node
        )
        while (found := self._step_of(state, move)) is None:
            if (more := next(helping, None)) is None:
                return []
            taken.append(more)
            state = more[1]
        return [*taken, found]

    def _step_of(self, state: State, move: Move) -> Taken | None:
        graph, structure = self.graph, self.graph.structure
        protocol, each, given = structure.protocol, structure.actions[move.action], {}
        if isinstance(each.owner, ir.Name):
            given[each.owner.name] = [
                elements_of(structure.node, protocol.context.sizes)[move.node]
            ]
        if each.receipt:
            given[each.receipt.name] = [
                graph.layout.decode(each.receipt.type, move.message & CODE_MASK)
            ]
        with guarded(protocol, f"a parameter of `{each.action.name}`", state):
            candidates = protocol.choices(protocol.ir.action(each.action.name), state, given)
        for step in candidates:
            if isinstance(after := outcome(protocol, state, step), State):
                packed = self.steps.packed(after)
                local = graph.local_in(packed.row, move.node)
                has_shared = move.shared == packed.row & graph.shared_mask
                if local == move.local and has_shared and move.sent <= packed.messages:
                    return step, after
        return None


def _without_needless_sends(moves: Sequence[Move]) -> list[Move]:
    """The moves that change something, or are the first to send what a later one receives."""
    first_sender: dict[int, int] = {}
    for number, move in enumerate(moves):
        for word in move.sent:
            first_sender.setdefault(word, number)
    needed, kept = set[int](), []
    for number, move in reversed(list(enumerate(moves))):
        if not move.only_sends or number in needed:
            kept.append(move)
            needed.add(first_sender.get(move.message, -1))
    return kept[::-1]
