"""Does one task in a heap: calls the kernel and the program of the spec, and reads the results."""

import math
import random
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ionian.model_check.explore.native.compiling.compiler import Compiled, shared_loops, with_arrays
from ionian.model_check.explore.native.compiling.kernel import STOPPED
from ionian.model_check.explore.native.compiling.pages import new_heap
from ionian.model_check.explore.search.decision_diagrams.kernel import commands
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    ADDRESS_BITS,
    EMPTY,
    FULL,
    MAX_LEVELS,
    Command,
    Memory,
    PackedSet,
    Question,
    Vertex,
)
from ionian.model_check.explore.search.decision_diagrams.program import (
    NODE_STEPS,
    THE_REST,
    DiagramProgram,
    Kind,
)
from ionian.model_check.explore.search.decision_diagrams.split import Unsuited
from ionian.model_check.explore.search.decision_diagrams.state_set import States
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.storing.heap import Failure, as_array
from ionian.spec.language import Protocol

UNLIMITED = 1 << 62
NO_HEAP = "there is not enough memory for them"
SLOWER = "they were slower than the explicit-state search"
_SPARE_WORDS = 1 << 24
_WORK_OF_PYTHON = 50_000
_PRIMES = tuple(2**31 - gap for gap in (1, 19, 61, 69, 85, 99, 105, 151, 159))
"""Their product exceeds `MAX_LOCALS ** MAX_LEVELS`."""


class DiagramEngine:
    """A protocol with its compiled program, and the kernel."""

    def __init__(self, protocol: Protocol) -> None:
        with generating():
            self.program = DiagramProgram(protocol)
            self.code = Compiled(self.program.source)
        self.obey = shared_loops(commands.obey)

    @property
    def compile_seconds(self) -> float:
        """A clock that runs while either is compiled."""
        return self.code.compile_seconds + getattr(self.obey, "compile_seconds", 0.0)


@dataclass(frozen=True)
class Orders:
    """What all tasks of a round do. `wanted` has topics, each with the depth that it must beat."""

    saturates: bool
    wanted: Mapping[int, int]
    most_work: int = UNLIMITED


@dataclass
class Report:
    """The result of a task. Counts, depths and examples are by the number of their topic."""

    work: int = 0
    is_uneven: bool = False
    states: int = 0
    farthest: int = 0
    reached: States | None = None
    new: States | None = None
    """Only without saturation."""
    exits: list[States] = field(default_factory=list)
    counts: dict[int, int] = field(default_factory=dict)
    depths: dict[int, int] = field(default_factory=dict)
    examples: dict[int, list[int]] = field(default_factory=dict)


class Heap:
    """The memory in which one thread does its tasks, one after the other."""

    def __init__(self, engine: DiagramEngine) -> None:
        self.engine, self.split = engine, engine.program.split
        self.notes = engine.program.new_notes()
        words, memory = new_heap(Memory, 3 << ADDRESS_BITS - 1)
        self.words, self.memory = words, memory
        Vertex(memory, EMPTY).level = Vertex(memory, FULL).level = MAX_LEVELS
        memory.levels, memory.width = self.split.levels, self.split.layout.fixed_words
        # The last third has room for a table that grows beyond the limit.
        memory.per_task.limit = words.size * 2 // 3 - _SPARE_WORDS
        for level, row in enumerate(self.split.owned):
            as_array(memory.by_level[level].owned, len(row))[:] = row
        self._kernel = with_arrays(engine.obey, words)
        notes = as_array(self.notes.array, self.notes.size)
        self._program = with_arrays(engine.code.evaluate, words, notes)

    def stop(self) -> None:
        """Let compiled code return, from another thread. The heap is then of no more use."""
        self.memory.failure, self.notes.undefined = Failure.STOPPED, STOPPED

    def do(self, earlier: States | None, arrivals: Sequence[States], orders: Orders) -> Report:
        """Do the task of one shared value."""
        memory, report = self.memory, Report()
        if self.open(earlier, arrivals, orders):
            report.farthest = int(memory.farthest)
            self._answer(report)
            report.reached = self.packed(memory.reached)
            report.new = None if orders.saturates else self.packed(memory.new)
            packed_set = PackedSet(memory, self.obey(Command.DEPART, orders.saturates))
            while packed_set:
                report.exits.append(self._copied(packed_set))
                packed_set = packed_set.next
        report.work = int(memory.work) + _WORK_OF_PYTHON
        report.is_uneven = bool(memory.is_uneven)
        return report

    def open(self, earlier: States | None, arrivals: Sequence[States], orders: Orders) -> bool:
        """Find the new states, and ask all queries about them. Returns whether there are any."""
        self._admit([earlier, *arrivals] if earlier else arrivals, orders)
        if self.obey(Command.ARRIVE, earlier is not None, orders.saturates) == EMPTY:
            return False
        self.obey(Command.MEASURE, FULL)
        is_wanted, nearest = self.notes.tables, self.memory.nearest
        for topic, depth in orders.wanted.items():
            is_wanted[topic] = nearest < depth
        self._evaluate(THE_REST)
        return True

    def list_steps(self, states: States) -> None:
        """Ask only the queries of the actions, for the local states of a packed set."""
        self._admit([states], Orders(saturates=True, wanted={}))
        self._evaluate(THE_REST)

    def _admit(self, packed_sets: Sequence[States], orders: Orders) -> None:
        """Begin a task, and find its local states."""
        as_array(self.notes.tables, len(self.engine.program.topics)).fill(0)
        memory, end = self.memory, Memory.SIZE
        for packed_set in packed_sets:
            start, end = end, end + packed_set.words.size
            if end > memory.per_task.limit:
                raise MemoryError
            if end > memory.per_task.checked:
                memory.per_task.commit(end)
            self.words[start:end] = packed_set.words
        memory.max_work = orders.most_work
        self.obey(Command.OPEN, end)
        self._evaluate(NODE_STEPS)
        while self.obey(Command.DISCOVER, orders.saturates):
            self._evaluate(NODE_STEPS)

    def obey(self, command: int, first: int = 0, second: int = 0) -> int:
        """Call the kernel."""
        result = self._kernel(command, int(first), int(second))
        self._raise_failure()
        return int(result)

    def _evaluate(self, part: int) -> None:
        try:
            self._program(part)
        except TypeError as error:  # the first call compiles
            raise Unsuited("their program for this spec cannot be compiled") from error
        self._raise_failure()

    def _raise_failure(self) -> None:
        failure = self.memory.failure
        if failure == Failure.STOPPED:
            raise KeyboardInterrupt
        if failure == Failure.NO_MEMORY or self.memory.has_raised:
            raise MemoryError
        if failure == Failure.TOO_SLOW:
            raise Unsuited(SLOWER)
        if failure or self.notes.is_full:
            raise Unsuited("a node has too many local states, or an expression too many cases")

    def _column(self, name: str) -> list[int]:
        """A field of all queries."""
        words = as_array(self.memory.questions, self.memory.question_count * Question.SIZE)
        column: list[int] = words[Question.LAYOUT[name].offset :: Question.SIZE].tolist()
        return column

    def packed(self, diagram: int) -> States:
        """The states of a diagram that is not empty."""
        return self._copied(PackedSet(self.memory, self.obey(Command.PACK, diagram)))

    def _copied(self, packed_set: PackedSet) -> States:
        return States(self.split, as_array(packed_set.words, packed_set.size).copy())

    def _answer(self, report: Report) -> None:
        report.states, *answers = self._counts()
        topics, counts, step = self.engine.program.topics, report.counts, Kind.STEP
        numbers, guards = self._column("topic"), self._column("guard")
        for number, guard, count in zip(numbers, guards, answers, strict=True):
            if count:
                counts[number] = counts.get(number, 0) + count
                if topics[number].kind is not step:
                    self._note_finding(report, number, guard)

    def _note_finding(self, report: Report, number: int, guard: int) -> None:
        topic = self.engine.program.topics[number]
        if topic.kind is Kind.WITNESS:
            self.obey(Command.MEASURE, guard)
            depth = int(self.memory.nearest) + topic.on_step
            report.depths[number] = min(depth, report.depths.get(number, depth))
        elif topic.kind is Kind.VIOLATION and number not in report.examples:
            states = self.packed(self.obey(Command.MEASURE, guard))
            report.examples[number] = states.pick(random.Random(0))

    def _counts(self) -> list[int]:
        """The number of new states, then the answer to each query."""
        bound = math.prod(as_array(self.memory.sizes, self.split.levels).tolist())
        if bound < UNLIMITED:
            return self._remainders(0)
        # The Chinese remainder theorem, one prime after the other.
        counts, modulus = self._remainders(_PRIMES[0]), _PRIMES[0]
        for prime in _PRIMES[1:]:
            if modulus <= bound:
                pairs = zip(counts, self._remainders(prime), strict=True)
                inverse = pow(modulus, -1, prime)
                counts = [old + (new - old) * inverse % prime * modulus for old, new in pairs]
                modulus *= prime
        return counts

    def _remainders(self, modulus: int) -> list[int]:
        return [self.obey(Command.COUNT, modulus), *self._column("answer")]
