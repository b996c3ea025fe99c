"""Finds the few lemmas that exclude all small counterexamples to a query.

A SAT solver does that in a fraction of a second. These lemmas mostly suffice for all sizes, and Z3
is quick with so few. The answer only suggests a support: Z3 must still refute the query with it.
"""

from collections.abc import Iterable, Mapping, Sequence

import z3

from ionian.model_check.bounded.circuit import TRUE, Literal
from ionian.model_check.prove.proof_obligations.obligations import Query
from ionian.model_check.prove.solving.grounding import Grounding
from ionian.platforms.deadline import check_deadline
from ionian.platforms.z3_context import new_context

_STEPS = 2_000_000
"""The SAT solver's limit for a question. Finding a model takes far less than excluding all."""
_STEPS_PER_CLAUSE = 30
"""The first question also loads the clauses."""


class GroundLemmas:
    """The clauses of the axioms and lemmas for some sizes. All queries share them."""

    def __init__(
        self, grounding: Grounding, axioms: Sequence[z3.BoolRef], lemmas: Mapping[str, z3.BoolRef]
    ) -> None:
        self.grounding, self.gates = grounding, {TRUE}
        self.literals = {name: grounding.holds(lemma) for name, lemma in lemmas.items()}
        required = [TRUE, *map(grounding.holds, axioms)]
        clauses = grounding.circuit.clauses([*required, *self.literals.values()], self.gates)
        self.text = _as_dimacs(clauses, required)


class SmallModels:
    """The counterexamples to one query, for some sizes."""

    def __init__(self, lemmas: GroundLemmas, query: Query) -> None:
        # With a copy and a context of its own, no answer depends on earlier queries.
        grounding, context = lemmas.grounding.copy(), new_context()
        required = [grounding.holds(formula) for formula in (*query.facts, query.goal)]
        clauses = grounding.circuit.clauses(required, set(lemmas.gates))
        text = lemmas.text + _as_dimacs(clauses, required)
        count = text.count("\n")
        self._solver = z3.SolverFor("QF_FD", ctx=context)
        self._solver.set(rlimit=_STEPS_PER_CLAUSE * count + _STEPS, ctrl_c=False)
        # To simplify the clauses would take longer than to answer all questions.
        self._solver.set("simplify.delay", _STEPS)
        self._solver.set("probing", False)
        self._solver.from_string(f"p cnf {grounding.circuit.count} {count}\n{text}")
        self._assumptions = {
            name: z3.Bool(literal, context) if literal > 0 else z3.Not(z3.Bool(-literal, context))
            for name, literal in lemmas.literals.items()
        }

    def exist(self, lemmas: Iterable[str]) -> bool:
        """Whether the solver finds a counterexample in which these lemmas hold."""
        answer = self._solver.check([self._assumptions[name] for name in lemmas])
        self._solver.set(rlimit=_STEPS)
        check_deadline()
        return bool(answer == z3.sat)

    def excluded_by(self, chosen: Sequence[str], offered: Sequence[str]) -> tuple[str, ...] | None:
        """The chosen lemmas, and enough of the offered ones to leave no counterexample.

        Earlier ones are preferred. None if a counterexample satisfies them all.
        """
        support = tuple(chosen)
        if not self.exist(support):
            return support
        others = [name for name in offered if name not in support]
        if self.exist((*support, *others)):
            return None
        while others:
            # Find the counterexample that satisfies the longest prefix of the others. The next
            # lemma is false in it, and must be added. The later ones are then not needed.
            too_few, enough = 0, len(others)
            while enough - too_few > 1:
                middle = (too_few + enough) // 2
                if self.exist((*support, *others[:middle])):
                    too_few = middle
                else:
                    enough = middle
            support, others = (*support, others[too_few]), others[:too_few]
            if not self.exist(support):
                break
        return support


def _as_dimacs(clauses: Iterable[tuple[Literal, ...]], required: Iterable[Literal]) -> str:
    units = ((literal,) for literal in required)
    return "".join(" ".join(map(str, clause)) + " 0\n" for clause in (*clauses, *units))
