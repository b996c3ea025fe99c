"""Asks Z3 whether some facts are satisfiable, and remembers why they were not.

The paths of a proof ask nearly the same questions many times. After each `unsat`, Z3 names the few
facts that it needed: an *unsat core*. Any later query with the same formula and those facts is
unsatisfiable too, and needs no solver.

A core from an earlier process is only a *hint*, which Z3 checks again (`Refuter`). The answer
`unknown` never counts as `unsat`.
"""

import operator
from functools import partial
from itertools import takewhile
from typing import Any

import z3

from ionian.model_check.prove_code.paths.hints import Hints
from ionian.model_check.prove_code.values import z3_c_api
from ionian.model_check.prove_code.values.signals import Unanswered
from ionian.model_check.prove_code.values.terms import LIMIT, key_of

type Facts = dict[object, Any]
"""Formulas by their keys."""

_cores: dict[object, list[frozenset[object]]] = {}
"""For a formula: sets of facts that exclude it. Paths share most facts, so few queries remain."""
_guards: dict[object, tuple[Any, Any]] = {}
_guarded: dict[int, object] = {}
_STEPS_FOR_A_HINT = 5_000_000
"""Z3's resource limit. A timeout would wake a thread, which takes longer than most such queries."""


def is_refuted(facts: Facts, formula: object) -> bool:
    """Whether an earlier query shows that the facts exclude a formula."""
    if formula is False:
        return True
    keys = facts.keys()
    for core in _cores.get(key_of(formula), ()):  # noqa: SIM110  # a loop is faster
        if keys >= core:
            return True
    return False


def milliseconds(seconds: float) -> int:
    """A timeout for Z3."""
    return max(1, round(min(seconds * 1000, 2**31)))


def no_answer(solver: Any, timeout: float) -> Unanswered:
    """Why Z3 has said `unknown`."""
    reason = solver.reason_unknown()
    if reason in ("timeout", "canceled"):
        return Unanswered(f"Z3 gives no answer in {timeout:g} s", "raise --timeout")
    return Unanswered(f"Z3 gives no answer: {reason}", "multiply numbers only by constants")


def _new_z3(limit: str, amount: int) -> Any:
    solver = z3.SimpleSolver()
    solver.set(limit, amount, "arith.solver", 2, "ctrl_c", False)
    solver.add(LIMIT > 1_000_000)
    return solver


class Refuter:
    """Excludes formulas by small queries, which hints suggest."""

    def __init__(self, hints: Hints) -> None:
        self._hints = hints
        self._z3 = _new_z3("rlimit", _STEPS_FOR_A_HINT)

    def refutes(self, facts: Facts, formula: object) -> bool:
        """Whether Z3 has shown, earlier or now, that some of the facts exclude a formula."""
        if is_refuted(facts, formula):
            return True
        key = key_of(formula)
        for subset in self._hints.subsets(facts, key):
            chosen = [fact for each, fact in facts.items() if each in subset]
            if self._is_unsat(chosen if formula is True else [*chosen, formula]):
                self.remember(subset, key)
                return True
        return False

    def remember(self, facts: frozenset[object], formula: object) -> None:
        """Z3 has shown that the facts with these keys exclude the formula with this key."""
        _cores.setdefault(formula, []).append(facts)
        self._hints.note_core(facts, formula)

    def _is_unsat(self, formulas: list[Any]) -> bool:
        context = z3_c_api.CONTEXT
        solver = self._z3.solver
        # This comes first, so that not even an interrupted query leaves a formula behind.
        z3.Z3_solver_pop(context, solver, z3.Z3_solver_get_num_scopes(context, solver))
        z3.Z3_solver_push(context, solver)
        for formula in formulas:
            z3.Z3_solver_assert(context, solver, formula.z.ast)
        return bool(z3.Z3_solver_check(context, solver) == z3.Z3_L_FALSE)


class Solver:
    """An instance of Z3. It keeps the facts that one query has in common with the last."""

    def __init__(self, timeout: float, refuter: Refuter | None = None) -> None:
        self._timeout = timeout
        self._refuter = refuter or Refuter(Hints())
        self._z3 = _new_z3("timeout", milliseconds(timeout))
        self._stack: list[Any] = []

    def is_possible(self, facts: Facts, formula: object = True) -> bool:
        """Whether the facts and one more formula have a solution. Raises Undecided."""
        if self._refuter.refutes(facts, formula):
            return False
        formulas = [*facts.values()] if formula is True else [*facts.values(), formula]
        # Z3's own classes would take more time than most queries.
        context = self._z3.ctx.ref()
        solver = self._z3.solver
        kept = sum(takewhile(bool, map(operator.is_, self._stack, formulas)))
        z3.Z3_solver_pop(context, solver, len(self._stack) - kept)
        for fact in formulas[kept:]:
            z3.Z3_solver_push(context, solver)
            z3.Z3_solver_assert(context, solver, _guard(fact)[1].ast)
        self._stack = formulas
        guards = (z3.Ast * len(formulas))(*[_guard(fact)[0].ast for fact in formulas])
        answer = z3.Z3_solver_check_assumptions(context, solver, len(formulas), guards)
        if answer == z3.Z3_L_UNDEF:
            raise no_answer(self._z3, self._timeout)
        if answer == z3.Z3_L_FALSE:
            self._remember(key_of(formula), facts)
        return bool(answer == z3.Z3_L_TRUE)

    def true_among(self, formulas: list[Any]) -> list[Any]:
        """The formulas that hold in the solution of the last query."""
        value = partial(self._z3.model().eval, model_completion=True)
        return [f for f in formulas if f is True or z3.is_true(value(f.z))]

    def _remember(self, key: object, facts: Facts) -> None:
        needed = self._z3.unsat_core()
        context = self._z3.ctx.ref()
        names = [z3.Z3_ast_vector_get(context, needed.vector, i) for i in range(len(needed))]
        core = frozenset(_guarded[name.value] for name in names)
        self._refuter.remember(core - {key}, key)
        if key is not True and (key not in core or key in facts):
            self._refuter.remember(core, True)


def _guard(formula: Any) -> tuple[Any, Any]:
    """A name by which Z3 says that it needed a formula, and the definition of that name."""
    if formula.key not in _guards:
        name = z3.FreshBool()
        _guards[formula.key] = name, z3_c_api.built(z3.Implies, name, formula.z)
        _guarded[name.ast.value] = formula.key
    return _guards[formula.key]
