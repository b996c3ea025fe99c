"""Boolean circuits for Z3's SAT solver. Constants are folded, and equal gates are shared.

A literal is a number: 1 is true, -1 is false, -x is the negation of x. In Z3, the variable of
literal x is the Boolean constant whose name is the numeral x.

Gates are numbers for speed. Creating a Z3 term from Python is slow, and most gates are eventually
folded away. A gate as a number takes one dictionary lookup. Only gates below an asserted or assumed
literal reach the solver, as clauses in DIMACS format.
"""

import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import wait
from contextvars import ContextVar
from typing import Any

import z3

from ionian.platforms.deadline import check_deadline
from ionian.platforms.threads import ThreadPool
from ionian.platforms.time_limit import poll
from ionian.platforms.z3_context import allow_frees_from_any_thread

allow_frees_from_any_thread()

type Literal = int

TRUE: Literal = 1
FALSE: Literal = -1
_VARIABLES_PER_CLAUSE = 64
"""Z3 makes all variables again for each DIMACS text. This many take as long as one `z3.Or`."""
_GATES_PER_LOOK = 4096
_CLAUSES_PER_TEXT = 500_000
"""Nothing interrupts Z3 while it reads a text, so a large formula goes to it in parts."""
_LOOK_SECONDS = 0.05

memory_check: ContextVar[Callable[[], None]] = ContextVar("memory check", default=lambda: None)
"""It is called now and then, and raises at a limit (`memory_limit.py`)."""


class Circuit:
    """Gates over variables. Building a gate twice gives the same literal.

    A definition is `(0, *inputs)` for a conjunction, and `(1, condition, then, otherwise)` for a
    choice.
    """

    def __init__(self) -> None:
        self.count = 1
        self._shared: dict[tuple[int, ...], Literal] = {}
        self._gates: dict[int, tuple[int, ...]] = {}

    def copy(self) -> Circuit:
        """A circuit with the same literals, which grows independently."""
        other = Circuit()
        other.count, other._shared, other._gates = self.count, dict(self._shared), dict(self._gates)
        return other

    def variable(self) -> Literal:
        """A fresh variable."""
        check_deadline()
        self.count += 1
        if self.count % _GATES_PER_LOOK == 0:
            memory_check.get()()
        return self.count

    def all_of(self, operands: Iterable[Literal]) -> Literal:
        """Conjunction. Nested conjunctions are not flattened."""
        found = set(operands)
        found.discard(TRUE)
        if FALSE in found or any(-x in found for x in found):
            return FALSE
        if not found:
            return TRUE
        if len(found) == 1:
            return found.pop()
        return self._gate((0, *sorted(found)))

    def any_of(self, operands: Iterable[Literal]) -> Literal:
        """Disjunction."""
        return -self.all_of([-x for x in operands])

    def both(self, a: Literal, b: Literal) -> Literal:
        """Conjunction of two literals, the most frequent gate."""
        if FALSE in (a, b) or a == -b:
            return FALSE
        if a in (TRUE, b):
            return b
        if b == TRUE:
            return a
        return self._gate((0, a, b) if a < b else (0, b, a))

    def choice(self, condition: Literal, then: Literal, otherwise: Literal) -> Literal:
        """`then if condition else otherwise`."""
        if condition < 0:
            condition, then, otherwise = -condition, otherwise, then
        if condition == TRUE or then == otherwise:
            return then
        if then in (TRUE, condition):
            return -self.both(-condition, -otherwise)
        if then in (FALSE, -condition):
            return self.both(-condition, otherwise)
        if otherwise in (TRUE, -condition):
            return -self.both(condition, -then)
        if otherwise in (FALSE, condition):
            return self.both(condition, then)
        if then < 0:
            return -self._gate((1, condition, -then, -otherwise))
        return self._gate((1, condition, then, otherwise))

    def same(self, a: Literal, b: Literal) -> Literal:
        """Equality of two truth values."""
        return self.choice(a, b, -b)

    def _gate(self, definition: tuple[int, ...]) -> Literal:
        found = self._shared.get(definition)
        if found is None:
            found = self._shared[definition] = self.variable()
            self._gates[found] = definition
        return found

    def below(
        self, roots: Iterable[Literal], known: set[int]
    ) -> Iterator[tuple[int, tuple[int, ...]]]:
        """The gates and variables below some literals that are not in `known` yet.

        They are added to `known`. A variable's definition is empty.
        """
        stack = [abs(x) for x in roots]
        while stack:
            x = stack.pop()
            if x not in known:
                known.add(x)
                definition = self._gates.get(x, ())
                stack += map(abs, definition[1:])
                yield x, definition

    def clauses(self, roots: Iterable[Literal], known: set[int]) -> list[tuple[int, ...]]:
        """The clauses that define all gates below some literals, except the known gates.

        Adds the new gates to `known`.
        """
        found: list[tuple[int, ...]] = []
        for x, definition in self.below(roots, known):
            if len(known) % _GATES_PER_LOOK == 0:
                _check_limits()
            match definition:
                case (0, *inputs):
                    found += [(-x, i) for i in inputs]
                    found.append((x, *(-i for i in inputs)))
                case (1, c, a, b):
                    found += [
                        (-c, -a, x),
                        (-c, a, -x),
                        (c, -b, x),
                        (c, b, -x),
                        (-a, -b, x),
                        (a, b, -x),
                    ]
        return found


class Answer:
    """The solver's answer: `sat` with a model, `unsat`, or `unknown` with a reason."""

    def __init__(self, verdict: str, circuit: Circuit, reason: str = "", model: Any = None) -> None:
        self.verdict, self.reason, self._circuit, self._model = verdict, reason, circuit, model
        self._known, self._true = {TRUE}, {TRUE}

    def value(self, literal: Literal) -> bool:
        """The truth value of a literal in the model.

        Gates that the solver has not seen are computed from its variables. A variable without a
        value in the model is false.
        """
        # A gate has a greater number than its inputs, so they come before it.
        for x, definition in sorted(self._circuit.below([literal], self._known)):
            match definition:
                case (0, *inputs):
                    holds = self._true.issuperset(inputs)
                case (1, condition, then, otherwise):
                    holds = (then if condition in self._true else otherwise) in self._true
                case _:
                    holds = z3.is_true(self._model.eval(z3.Bool(x)))
            self._true.add(x if holds else -x)
        return literal in self._true


class Solver:
    """Z3's incremental SAT solver over a circuit.

    `deadline` is a time as `time.monotonic()` gives it.
    """

    def __init__(self, circuit: Circuit, deadline: float | None = None) -> None:
        self.circuit, self.deadline = circuit, deadline
        self._solver = z3.SolverFor("QF_FD")
        # Prefer false: then the sets in counterexamples are small.
        self._solver.set("phase", "always_false")
        # If Z3 handles Ctrl-C itself, one that arrives at the end of a call is lost.
        self._solver.set("ctrl_c", False)
        self._known: set[int] = {1}
        self._pending: list[Literal] = []
        self.clauses = 0

    def require(self, *literals: Literal) -> None:
        """Assert literals permanently."""
        self._pending += [x for x in literals if x != TRUE]

    def _hand_over(self, assumed: Literal) -> None:
        clauses = self.circuit.clauses([*self._pending, assumed], self._known)
        clauses += [(x,) for x in self._pending]
        self._pending = []
        self.clauses += len(clauses)
        for start in range(0, len(clauses), _CLAUSES_PER_TEXT):
            if start:
                _check_limits()
            # Literal 1 is the constant true.
            self._add([(TRUE,), *clauses[start : start + _CLAUSES_PER_TEXT]])

    def _add(self, clauses: list[tuple[Literal, ...]]) -> None:
        lines = (" ".join(map(str, clause)) + " 0\n" for clause in clauses)
        self._solver.from_string(f"p cnf {self.circuit.count} {len(clauses)}\n" + "".join(lines))

    def check(self, assumed: Literal = TRUE) -> Answer:
        """Whether all assertions and the assumed literal can be true together."""
        if assumed == FALSE:
            return Answer("unsat", self.circuit)
        try:
            verdict = self._verdict(assumed)
        except z3.Z3Exception as error:
            return Answer("unknown", self.circuit, str(error))
        if verdict == z3.sat:
            return Answer("sat", self.circuit, model=self._solver.model())
        if verdict == z3.unsat:
            return Answer("unsat", self.circuit)
        return Answer(
            "unknown", self.circuit, "timeout" if verdict is None else self._solver.reason_unknown()
        )

    def _verdict(self, assumed: Literal) -> z3.CheckSatResult | None:
        """Z3's own answer; None if there is no time left."""
        self._hand_over(assumed)
        if self.deadline is not None:
            left = self.deadline - time.monotonic()
            if left <= 0:
                return None
            self._solver.set("timeout", z3_limit(left * 1000))
        return self._interruptibly(_term(assumed))

    def _interruptibly(self, assumption: z3.BoolRef | list[z3.BoolRef]) -> z3.CheckSatResult:
        """Z3's answer, computed in another thread.

        This thread waits in Python, so it handles Ctrl-C at once.
        """
        with ThreadPool(1) as pool:
            answer = pool.submit(self._solver.check, assumption)
            try:
                while not wait([answer], _LOOK_SECONDS).done:
                    poll()
                    memory_check.get()()
                return answer.result()
            finally:
                # An interrupt has no effect before the solver has begun, so repeat it until the
                # solver ends.
                while not answer.done():
                    self._solver.interrupt()
                    wait([answer], timeout=0.1)


class QuerySolver(Solver):
    """For many small queries about one circuit. Each ends after some of Z3's own `steps`."""

    def __init__(self, circuit: Circuit, steps: float) -> None:
        super().__init__(circuit)
        self._solver.set("rlimit", z3_limit(steps))

    def _add(self, clauses: list[tuple[Literal, ...]]) -> None:
        if len(clauses) * _VARIABLES_PER_CLAUSE > self.circuit.count:
            super()._add(clauses)
        else:
            self._solver.add([z3.Or(list(map(_term, clause))) for clause in clauses])


def _check_limits() -> None:
    check_deadline()
    memory_check.get()()


def _term(literal: Literal) -> z3.BoolRef:
    variable = z3.Bool(abs(literal))
    return variable if literal > 0 else z3.Not(variable)


def z3_limit(amount: float) -> int:
    """A limit for Z3.

    Z3 stores a limit in 32 bits, so a greater amount becomes 0, which means no limit.
    """
    return max(1, int(amount)) if amount < 1 << 32 else 0
