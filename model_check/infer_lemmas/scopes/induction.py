"""Asks a SAT solver for counterexamples to induction in one instance."""

import itertools
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

import numpy as np
import z3

from ionian.language import ir
from ionian.model_check.bounded import circuit as sat
from ionian.model_check.bounded.circuit import FALSE, TRUE, Answer, Circuit, Solver
from ionian.model_check.infer_lemmas.language.clauses import Clause, Literal, Variable, Witness
from ionian.model_check.infer_lemmas.scopes.bit_slices import Bits
from ionian.model_check.infer_lemmas.scopes.instance import Instance
from ionian.model_check.prove.counterexamples.finite_models import goal_of
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.platforms.deadline import check_deadline, seconds_for_query

type Goal = str | Clause
"""What must be shown: a clause, or by its name a property, a mapping or `defined`."""


class Counterexample:
    """A step from a state that satisfies what was assumed.

    Reading a model takes longer than finding it, so each part is read on demand.
    """

    def __init__(self, instance: Instance, answer: Answer) -> None:
        self._instance, self._answer = instance, answer

    @cached_property
    def before(self) -> Bits:
        """The first state, as a vector of bits."""
        return np.array([*map(self._answer.value, self._instance.bits)], dtype=np.bool_)

    @cached_property
    def after(self) -> Bits:
        """The next state."""
        bits = self._instance.bits_of(self._instance.move.after)
        return np.array([*map(self._answer.value, bits)], dtype=np.bool_)

    @property
    def action(self) -> str:
        """The name of the step's action. Empty if the goal needs no step."""
        taken = (each for each in self._instance.move.actions if self._answer.value(each.literal))
        return next((each.action.name for each in taken), "")


@dataclass(frozen=True)
class Preserved:
    """There is no counterexample if these of the assumed invariants and clauses hold."""

    support: tuple[Goal, ...]


def goals_of(protocol: ir.ProtocolIR) -> list[str]:
    """The names of all that a proof of the spec must show."""
    names = [p.name for p in protocol.safety_properties]
    return [*names, *(mapping.name for mapping in protocol.refinements), DEFINED]


class _CoreSolver(Solver):
    """A solver that takes many assumptions, and says which of them it needed."""

    def __init__(self, circuit: Circuit) -> None:
        super().__init__(circuit)
        self._terms: dict[sat.Literal, z3.BoolRef] = {}

    def solve(self, assumed: Sequence[sat.Literal]) -> Answer | set[sat.Literal]:
        """A model, or assumptions that contradict each other."""
        if FALSE in assumed:
            return {FALSE}
        terms = {x: self._term(x) for x in assumed if x != TRUE}
        self._solver.set("timeout", sat.z3_limit(1000 * seconds_for_query()))
        verdict = self._interruptibly(list(terms.values()))
        check_deadline()
        if verdict == z3.sat:
            return Answer("sat", self.circuit, model=self._solver.model())
        if verdict != z3.unsat:
            raise MemoryError(self._solver.reason_unknown())
        core = {term.get_id() for term in self._solver.unsat_core()}
        return {x for x, term in terms.items() if term.get_id() in core}

    def _term(self, literal: sat.Literal) -> z3.BoolRef:
        if literal not in self._terms:
            self._hand_over(literal)
            variable = z3.Bool(abs(literal))
            self._terms[literal] = variable if literal > 0 else z3.Not(variable)
        return self._terms[literal]


class Induction:
    """One step of an instance, from any state in which some invariants and clauses hold."""

    def __init__(self, instance: Instance) -> None:
        self.instance, self.circuit = instance, instance.circuit
        self.solver = _CoreSolver(self.circuit)
        self.solver.require(*instance.start.conditions)
        self._stepped = self.circuit.all_of([*instance.move.valid, -instance.move.undefined])
        self._holds: dict[Goal, sat.Literal] = {}
        self._fails: dict[Goal, sat.Literal] = {}

    def check(self, goal: Goal, assumed: Sequence[Goal]) -> Counterexample | Preserved:
        """Look for a step that breaks the goal; for a theorem, for a state that does."""
        check_deadline()
        if goal not in self._fails:
            self._fails[goal] = self._failure(goal)
        for each in assumed:
            if each not in self._holds:
                self._holds[each] = self._assumption(each)
        answer = self.solver.solve([self._fails[goal], *(self._holds[each] for each in assumed)])
        if isinstance(answer, set):
            return Preserved(tuple(each for each in assumed if self._holds[each] in answer))
        return Counterexample(self.instance, answer)

    def _assumption(self, goal: Goal) -> sat.Literal:
        if isinstance(goal, str):
            return self.instance.start.holds(goal)
        sizes = [range(self.instance.size(v.sort)) for v in goal.variables]
        return self.circuit.all_of(self._cases(goal, sizes, after=False))

    def _failure(self, goal: Goal) -> sat.Literal:
        instance = self.instance
        if isinstance(goal, Clause):
            cases = self._cases(goal, self._representatives(goal), after=True)
            return self.circuit.both(self._stepped, -self.circuit.all_of(cases))
        # An invariant is assumed to be true and to have a value, so both must be shown.
        if goal in instance.protocol.theorems:
            return -self._assumption(goal)
        if goal in instance.step.properties and not instance.step.properties[goal].on_step:
            return self.circuit.both(self._stepped, -instance.step.holds(goal))
        fails = instance.step.fails(goal_of(goal), ignore_overflow=True)
        return self.circuit.all_of([*instance.move.valid, fails])

    def _representatives(self, clause: Clause) -> list[range]:
        """Elements of an unordered sort are interchangeable, so its first variable needs one."""
        ranges = []
        for i, variable in enumerate(clause.variables):
            size = self.instance.size(variable.sort)
            earlier = sum(other.sort == variable.sort for other in clause.variables[:i])
            is_symmetric = not variable.sort.ordered and not self.instance.protocol.quorum_systems
            ranges.append(range(min(size, earlier + 1) if is_symmetric else size))
        return ranges

    def _cases(self, clause: Clause, sizes: Sequence[range], after: bool) -> Iterator[sat.Literal]:
        """The clause for each choice of elements."""
        for numbers in itertools.product(*sizes):
            elements = dict(zip(clause.variables, numbers, strict=True))
            yield self.circuit.any_of(self._value(x, elements, after) for x in clause.literals)

    def _value(
        self, literal: Literal | Witness, elements: Mapping[Variable, int], after: bool
    ) -> sat.Literal:
        if isinstance(literal, Witness):
            truth = self._witnessed(literal, elements, after)
        else:
            table = self.instance.table(literal.predicate, after=after)
            truth = int(table[tuple(elements[v] for v in literal.arguments)])
        return truth if literal.positive else -truth

    def _witnessed(
        self, witness: Witness, elements: Mapping[Variable, int], after: bool
    ) -> sat.Literal:
        sort, bodies = witness.element.sort, []
        for element in range(self.instance.size(sort)):
            inner = {**elements, witness.element: element}
            bodies.append(self.circuit.all_of(self._value(x, inner, after) for x in witness.parts))
        groups = self.instance.quorums(witness.quorums) if witness.quorums else [range(len(bodies))]
        return self.circuit.all_of(self.circuit.any_of(bodies[i] for i in g) for g in groups)
