"""The steps of single states by the generated code. The audit compares them with CPython."""

import functools
import itertools
from dataclasses import dataclass

from ionian.model_check.explore.certify.checker.rounds.graph import Graph, as_number
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.kernel.records import (
    NO_MESSAGE,
    PLAIN,
    Question,
)
from ionian.model_check.explore.native.compiling.kernel import MAX_ACTIONS
from ionian.spec.language import State


@dataclass(frozen=True)
class NodeStep:
    """A step of one node: the number of its action, the row after it, and what it sends."""

    action: int
    row: int
    sent: frozenset[int]


@dataclass(frozen=True)
class Packed:
    """A state as its row and the words of its messages."""

    row: int
    messages: frozenset[int]


class NodeSteps:
    """Asks the program of a graph."""

    def __init__(self, graph: Graph) -> None:
        self.graph = graph
        self.of_node_zero = functools.cache(self._of_node_zero)
        self._part = functools.lru_cache(1024)(self._packed_variable)  # a step changes few

    def _of_node_zero(self, row: int, group: int, message: int) -> list[NodeStep]:
        """The steps of a group of actions on receipt of a message, which may be NO_MESSAGE."""
        graph, steps = self.graph, []
        count = graph.run(Command.ASK, Question.STEPS, graph.row(row), group, message)
        if count:
            memory = graph.memory
            for k, (low, high) in enumerate(itertools.pairwise(memory.offsets[: count + 1])):
                words = list(map(int, memory.successors[low:high]))
                row, sent = as_number(words[: graph.fixed]), frozenset(words[graph.fixed :])
                steps.append(NodeStep(int(memory.origins[k]) % MAX_ACTIONS, row, sent))
        return steps

    def with_hidden(self, state: State, source: State) -> State:
        """A state with the hidden variables of another one."""
        hidden = self.graph.structure.hidden
        values = {name: source[name] if name in hidden else x for name, x in state.items()}
        return State(tuple(values), tuple(values.values()))

    def packed(self, state: State) -> Packed:
        """A state in the form that the program reads. Hidden variables are as at first."""
        values = self.with_hidden(state, self.graph.structure.initial).items()
        parts = list(itertools.starmap(self._part, values))
        messages = frozenset[int]().union(*(part.messages for part in parts))
        return Packed(sum(part.row for part in parts), messages)

    def _packed_variable(self, name: str, value: object) -> Packed:
        words, fixed = self.graph.layout.pack(State((name,), (value,))), self.graph.fixed
        return Packed(as_number(words[:fixed]), frozenset(words[fixed:]))

    def are_exactly(self, state: State, successors: set[State]) -> bool:
        """Whether the code finds these successors, and others only by an approximation."""
        graph, before = self.graph, self.packed(state)
        found, possible = set[Packed](), set[Packed]()
        groups = PLAIN, *graph.program.exit_actions
        for node in range(graph.nodes):
            swap = graph.swap(0, node)
            row = graph.renamed(before.row, swap, graph.whole_mask)
            for group, word in itertools.product(groups, (NO_MESSAGE, *before.messages)):
                for step in self.of_node_zero(row, group, graph.renamed_message(word, swap)):
                    sent = {graph.renamed_message(each, swap) for each in step.sent}
                    new_row = graph.renamed(step.row, swap, graph.whole_mask)
                    after = Packed(new_row, before.messages | sent)
                    is_exact = graph.structure.actions[step.action].original is None
                    (found if is_exact else possible).add(after)
        return found <= set(map(self.packed, successors)) <= found | possible
