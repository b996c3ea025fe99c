"""Asks Z3 whether some lemmas refute a query, and which of them it has used.

Each call has a solver of its own, whose time is counted in Z3's steps.
"""

import math
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

import z3

from ionian.model_check.bounded.circuit import z3_limit
from ionian.model_check.prove.encoding.sorts import assert_all
from ionian.model_check.prove.proof_obligations.obligations import UNTOUCHED, Encoding, Query
from ionian.platforms.deadline import check_deadline, seconds_for_query
from ionian.platforms.reasons import reason_of_z3
from ionian.platforms.z3_context import new_context

if TYPE_CHECKING:
    from ionian.model_check.prove.solving.prover import Limits, Support

STEPS_PER_SECOND = 4_000_000
"""The number of Z3's own steps (`rlimit`) in a second on the idle benchmark machine. Time limits
are given to Z3 in such steps. So its answers do not depend on the machine's load.
"""

CLOCK_FACTOR = 10
"""The clock ends a query only after this multiple of its seconds. Z3 cannot count the steps of more
than 1,073 s, so a longer limit is one of the clock alone.
"""

_MATCHING = 0.15
"""The seconds of the first attempt with a hint, by matching alone."""

RESTART = 0.5
"""The seconds of each further attempt with a hint, which has another seed."""

_USES = "uses "
"""The prefix of the names by which an unsat core refers to lemmas. No function in a query has such
a name.
"""


@dataclass(frozen=True)
class _Strategy:
    options: Mapping[str, int]
    is_bare: bool = False


STRATEGIES = (
    _Strategy({}),
    _Strategy({"mbqi.max_cexs": 8}),
    _Strategy({"pull_nested_quantifiers": True}),
    _Strategy({}, is_bare=True),
)
"""Even with the right lemmas, one of these often takes a moment where the others never end."""


@dataclass(frozen=True, kw_only=True)
class _Grant:
    """The limits of one solver. Without steps, only the clock limits it."""

    steps: int
    seconds: float

    def is_cut_short(self, steps: int, seconds: float) -> bool:
        """Whether the clock has ended a query. Z3 says `canceled` for either limit."""
        has_steps_left = not self.steps or steps < self.steps
        return has_steps_left and seconds > 0.95 * self.seconds  # a timer may fire a little early


class SolverCalls:
    """The solver's answers for the queries of one encoding."""

    def __init__(self, encoding: Encoding, limits: Limits) -> None:
        self.encoding = encoding
        self.limits = limits
        self._reason = ""
        self._spent = 0.0
        self._granted = _Grant(steps=0, seconds=math.inf)
        self._has_met_the_clock = False
        """Whether the clock has ended a query of the present obligation."""
        if limits.memory is not None:
            z3.set_param("memory_max_size", max(1, limits.memory // 1_000_000))

    def known(self, name: str) -> z3.BoolRef:
        """The formula that a name in a support denotes.

        It is a lemma or theorem about the state before the step, or it says that a variable's value
        exists.
        """
        encoding = self.encoding
        if name in encoding.totality:
            return encoding.totality[name]
        return encoding.hypothesis(name)

    def formulas(self, query: Query, support: Support) -> list[z3.BoolRef]:
        """The formulas that must be unsatisfiable together."""
        if query.is_arithmetic:
            return [query.goal]
        return [
            *self.encoding.axioms,
            *query.facts,
            query.goal,
            *(self.known(name) for name in support),
        ]

    def _relevant(self, query: Query, support: Support) -> list[z3.BoolRef]:
        """The same without the axioms that concern none of the other formulas."""
        own = [*query.facts, query.goal, *map(self.known, support)]
        return [*self.encoding.axioms_for(own), *own]

    def check(self, query: Query, support: Support, seconds: float) -> z3.CheckSatResult:
        """Ask the solver one query, in a context of its own.

        So the answer does not depend on earlier queries.
        """
        if query is UNTOUCHED:
            return z3.unsat
        return self._ask(self._solver(seconds), self.formulas(query, support), seconds)

    def confirms(self, query: Query, support: Support, seconds: float) -> bool:
        """Whether short attempts refute a query for which the right lemmas are known.

        E-matching decides most such queries. The time of the others varies widely with the seed, so
        several short attempts are more reliable than a long one.
        """
        if z3.is_false(query.goal):
            return True
        if query.is_arithmetic:
            return False
        most = self.limits.timeout / 4
        if self._by_matching(query, support, min(_MATCHING, most)):
            return True
        formulas = self._relevant(query, support)
        for attempt in range(max(1, int(min(seconds, most) / RESTART))):
            solver = self._solver(min(RESTART, most), is_bare=True)
            solver.set("random_seed", self.limits.seed + attempt)
            if (result := self._ask(solver, formulas, RESTART)) != z3.unknown:
                return bool(result == z3.unsat)
        return False

    def _by_matching(self, query: Query, support: Support, seconds: float) -> bool:
        """Whether E-matching alone refutes a query."""
        result = self._ask(self._matcher(seconds), self.formulas(query, support), seconds)
        return bool(result == z3.unsat)

    def _by_any_strategy(self, query: Query, support: Support, seconds: float, seed: int) -> bool:
        formulas = self._relevant(query, support)
        for strategy in STRATEGIES:
            solver = self._solver(seconds, strategy.is_bare)
            solver.set(random_seed=seed, **strategy.options)
            if (result := self._ask(solver, formulas, seconds)) != z3.unknown:
                return bool(result == z3.unsat)
        return False

    def core(self, query: Query, support: Support, seconds: float) -> Support:
        """The part of a support that the solver's refutation used.

        All of it if finding this out takes the solver too much time.
        """
        used = self._used(self._solver(seconds), query, support, seconds)
        return support if used is None else used

    def _reduced(self, query: Query, support: Support) -> Support:
        """A part of a support that refutes the query, too, if one is found at once; else all.

        With `--property`, each lemma in a support must be proved. And an edit to one repeats the
        query.
        """
        used = self._used(self._matcher(_MATCHING), query, support, _MATCHING)
        if used is None:
            used = self.core(query, support, RESTART)
        return used if used == support or self.confirms(query, used, 0) else support

    def _used(
        self, solver: z3.Solver, query: Query, support: Support, seconds: float
    ) -> Support | None:
        """The solver's unsat core. None unless it refutes the query."""
        if self._ask(solver, self.formulas(query, ()), seconds, tracked=support) != z3.unsat:
            return None
        used = {str(mark).removeprefix(_USES) for mark in solver.unsat_core()}
        return tuple(name for name in support if name in used)

    def minimal(self, query: Query, support: Support, seconds: float) -> Support:
        """A support from which no lemma can be left out, within a time limit for each try.

        It starts from the solver's unsat core.
        """
        kept = list(self.core(query, support, seconds))
        for name in tuple(kept):
            fewer = tuple(n for n in kept if n != name)
            if self.check(query, fewer, seconds) == z3.unsat:
                kept.remove(name)
        return tuple(kept)

    def _ask(
        self,
        solver: z3.Solver,
        formulas: Sequence[z3.BoolRef],
        seconds: float,
        tracked: Support = (),
    ) -> z3.CheckSatResult:
        try:
            assert_all(solver, formulas)
            for name in tracked:
                solver.assert_and_track(self.known(name).translate(solver.ctx), f"{_USES}{name}")
            began = time.monotonic()
            result = solver.check()
            seconds_taken = time.monotonic() - began
            steps = solver.statistics().get_key_value("rlimit count")
        except z3.Z3Exception as error:
            self._reason = reason_of_z3(str(error))
            self._spent = seconds
            return z3.unknown
        check_deadline()
        self._spent = steps / STEPS_PER_SECOND
        if result == z3.unknown and self._granted.is_cut_short(steps, seconds_taken):
            self._has_met_the_clock = True
        self._reason = reason_of_z3(solver.reason_unknown()) if result == z3.unknown else ""
        return result

    def _solver(self, seconds: float, is_bare: bool = False) -> z3.Solver:
        """A new solver. A bare one is Z3's core, without the tactics that rewrite a query first."""
        solver = (z3.SimpleSolver if is_bare else z3.Solver)(ctx=new_context())
        steps = z3_limit(seconds * STEPS_PER_SECOND)
        solver.set("rlimit", steps)
        # A short attempt must not depend on the machine's load.
        by_the_clock = CLOCK_FACTOR * max(seconds, self.limits.timeout / 8) if steps else seconds
        solver.set("timeout", z3_limit(1000 * min(by_the_clock, seconds_for_query())))
        self._granted = _Grant(steps=steps, seconds=by_the_clock)
        solver.set("random_seed", self.limits.seed)
        solver.set("ctrl_c", False)
        return solver

    def _matcher(self, seconds: float) -> z3.Solver:
        solver = self._solver(seconds, is_bare=True)
        solver.set("mbqi", False)
        return solver
