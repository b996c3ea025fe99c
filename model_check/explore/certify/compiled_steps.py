"""The successors of a state by the checker's generated code, which the audit tests."""

import itertools

from ionian.model_check.explore.certify.checker.checking import Checker
from ionian.model_check.explore.certify.checker.kernel.records import Question
from ionian.model_check.explore.certify.checker.worker import Worker
from ionian.spec.language import State


class CompiledSteps:
    """Asks each group of actions, for each node that may take them."""

    def __init__(self, checker: Checker) -> None:
        self.checker = checker
        self.worker = Worker(checker.program, checker.certificate)

    def are_exactly(self, state: State, successors: set[State]) -> bool:
        """Whether the code finds these successors of a state, and no others."""
        memory, rows = self.worker.memory, set[tuple[int, ...]]()
        self.worker.put_row(state)
        for number, group in enumerate(self.checker.program.actions):
            for mover in group.movers:
                question = Question.SUCCESSORS, memory.row.address, number, mover
                count = self.checker.code.answer(self.worker.words, *question)
                for low, high in itertools.pairwise(memory.offsets[: count + 1]):
                    rows.add(tuple(memory.successors[low:high]))
        return rows == {tuple(self.worker.layout.pack(after)) for after in successors}
