"""Bounded model checking: does a behaviour of at most N steps violate a property?

It tries 0 steps, then 1, 2, and so on.

Steps are unrolled from the initial states. The formula for a depth asks for a violation after
exactly that many steps. Every step but the last must change the state: a shortest counterexample
always has this form. For the same reason, interchangeable elements are first used in order
(`symmetry_breaking.py`). CPython replays each model to confirm the violation.
"""

import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from ionian.language import ir
from ionian.language.protocol import refresh
from ionian.model_check.bounded.circuit import TRUE, Answer, Literal, Solver
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.bounded.symmetry_breaking import Precedence
from ionian.model_check.bounded.timeout import TIMEOUT, within
from ionian.model_check.bounded.unrolling import Unrolling, evaluate
from ionian.model_check.bounded.values import Variables
from ionian.model_check.cross_check import Claim, CrossCheck, cross_check
from ionian.model_check.explore.common.contract import ending_in_order
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.explaining.refusal import no_initial_state
from ionian.model_check.shared.loading.nesting import blaming_nesting
from ionian.model_check.shared.running.evaluation import attempts, guarded
from ionian.model_check.shared.running.trace import Origin, Trace, check_start
from ionian.model_check.shared.verdicts.gate import NO_CHANGE, NO_PROPERTY, Grounds, no_step
from ionian.model_check.shared.verdicts.overflow import Attempt, despite_history
from ionian.model_check.shared.verdicts.spec_caveats import unasked
from ionian.model_check.shared.verdicts.verdict import (
    Bounds,
    EngineError,
    EngineResult,
    confirm,
    resolve_names,
    words_of_start,
)
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.engine_lock import exclusive, may_wait
from ionian.platforms.reasons import LackOfMemory, reason_of_z3
from ionian.spec.language import IonianError, Protocol


@dataclass(kw_only=True, repr=False)
class BmcResult(EngineResult):
    """The result of bounded model checking.

    `depth` is the number of steps within which no property is violated, or -1 if nothing was
    checked. If a property is violated, it is the length of the shortest counterexample, counted
    from the start that `bounds` names. `depth_seconds` has the time for each depth from 0.
    `ordered_sorts` are the sorts whose elements are used in their order (symmetry breaking).
    `cross_check` is CPython's search before a passing verdict. `not_checked` names the temporal
    properties, and at depth 0 the action properties.
    """

    max_depth: int
    depth: int = -1
    depth_seconds: list[float] = field(default_factory=list)
    clauses: int = 0
    ordered_sorts: tuple[str, ...] = ()
    bounds: Bounds = field(default_factory=Bounds)
    properties: tuple[str, ...] = ()
    not_checked: tuple[str, ...] = ()
    cross_check: CrossCheck | None = None
    has_step: bool = True
    """Whether a first state has a step within the bounds."""
    only_stutters: bool = False
    """Whether the first states have steps, but none that changes the state."""
    never_taken: tuple[str, ...] = ()
    """The actions without a step. They are known only if all steps are stutters."""

    def grounds(self) -> Grounds | None:
        """What Z3 and CPython checked."""
        if self.cross_check is None:
            return None
        caveats = tuple(self._caveats())
        return Grounds(
            judged=self.cross_check.states, unit="state", checked=self.properties, caveats=caveats
        )

    def _caveats(self) -> Iterator[Caveat]:
        yield Caveat("skipped", "longer behaviours were not checked")
        yield from beyond_solvers(self.properties, self.not_checked)
        if not self.has_step:
            yield no_step(self.bounds.constraints)
        if self.only_stutters:
            yield NO_CHANGE
        yield from naming("never_reached", "never taken", self.never_taken)
        if self.origin.protocol is not None:
            yield from unasked(self.origin.protocol.ir, (*self.properties, *self.not_checked))
        bounds = {
            "deadlocks": True,
            "runs beyond the constraints": self.bounds.constraints,
            "runs from other states": self.bounds.start,
        }
        yield from naming(
            "skipped", NOT_COVERED, (name for name in bounds if bounds[name]), routine=True
        )

    def so_far(self) -> str:
        """The depth that was finished."""
        return (
            f"no violation within {counted(self.depth, 'step')}"
            if self.depth >= 0
            else "nothing was checked"
        )

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON values."""
        bounds = {"constraints": self.bounds.constraints, "start": self.bounds.start}
        names = (
            "verdict",
            "stopped",
            "max_depth",
            "depth",
            "explanation",
            "trace",
            "seconds",
            "depth_seconds",
            "clauses",
        )
        grounds = ("properties", "not_checked", "cross_check", "objection")
        return self.select(
            *names,
            *grounds,
            engine="bmc",
            bounds=bounds,
            symmetry=self.ordered_sorts,
            property=self.property or None,
        )


@exclusive
def bmc(
    protocol: Protocol,
    depth: int,
    *,
    constraints: tuple[str, ...] = (),
    properties: tuple[str, ...] | None = None,
    start: Trace | None = None,
    timeout: float | None = None,
    progress: Callable[[int, float], None] | None = None,
) -> BmcResult:
    """Look for a violation within `depth` steps.

    An example is `bmc(Paxos(Scope(acceptor=3, ballot=2, value=2)), 12)`.

    `timeout` is in seconds. `start` begins at the last state of a trace instead of the initial
    states. `progress` is called with each depth that is finished and the seconds so far. Raises
    IonianError for options that do not fit the protocol, and SpecError if an expression of the spec
    is undefined.
    """
    refresh(protocol)
    if depth < 0 or (timeout is not None and timeout <= 0):
        raise IonianError(
            "depth must be at least 0, and timeout more than 0 seconds; "
            f"got depth={depth}, timeout={timeout}"
        )
    check_start(protocol, start)
    bounds = resolve_names(protocol, "constraint", constraints)
    chosen = _chosen(protocol, properties)

    def attempted(attempt: Attempt) -> BmcResult:
        kept = tuple(p for p in chosen if p.name not in attempt.lost)
        with blaming_nesting(protocol.ir):
            search = _Search(attempt.protocol, depth, bounds, kept, attempt.start, timeout)
            if properties is None:
                search.found.not_checked += temporal_names(protocol.ir)
            return search.run(progress)

    bounding = (p for p in protocol.ir.of_kind("constraint") if p.name in bounds)
    run = partial(despite_history, protocol, (*chosen, *bounding), attempted, start)
    return within(timeout, run, BmcResult(origin=Origin.of(protocol), max_depth=depth))


def bmc_as_a_part(
    protocol: Protocol, depth: int, properties: tuple[str, ...], timeout: float | None
) -> BmcResult:
    """`bmc` within a search that has its own timer. `timeout` is for the solver alone."""
    return _Search(protocol, depth, (), _chosen(protocol, properties), None, timeout).run(None)


def beyond_solvers(
    checked: Collection[str], not_checked: tuple[str, ...], instead: str = "use `ionian check`"
) -> Iterator[Caveat]:
    """The caveats of a solver for the properties that it cannot check."""
    if not checked:
        fix = "" if not_checked else "Z3 needs an @invariant or an @action_property"
        yield Caveat("skipped", NO_PROPERTY, (), fix, "not_green")
    yield from naming("skipped", "not checked", not_checked, instead)


def temporal_names(protocol: ir.ProtocolIR) -> tuple[str, ...]:
    """The properties that no solver here checks. A passing verdict names them."""
    return tuple(p.name for p in protocol.properties if p.kind in ir.TEMPORAL)


def _chosen(protocol: Protocol, properties: tuple[str, ...] | None) -> tuple[ir.Property, ...]:
    """The properties to check.

    The type invariant is left out: the encoding has only values of the declared types.
    """
    wanted = None if properties is None else resolve_names(protocol, "property", properties)
    return tuple(p for p in protocol.ir.safety_properties if wanted is None or p.name in wanted)


class _Search:
    """One search, depth by depth."""

    def __init__(
        self,
        protocol: Protocol,
        depth: int,
        constraints: tuple[str, ...],
        properties: tuple[ir.Property, ...],
        start: Trace | None,
        timeout: float | None,
    ) -> None:
        self.protocol, self.start = protocol, start
        self.began = time.monotonic()
        self.encoder = Encoder(protocol)
        self.solver = Solver(
            self.encoder.circuit, None if timeout is None else self.began + timeout
        )
        self.precedence = Precedence(self.encoder)
        self.properties = sorted(properties, key=lambda p: not p.on_step)
        self.constraints = [p for p in protocol.ir.of_kind("constraint") if p.name in constraints]
        self.unrolling = Unrolling(protocol, self.encoder, self._begin())
        self.found = BmcResult(
            origin=Origin.of(protocol),
            max_depth=depth,
            bounds=Bounds(constraints, None, words_of_start(start)),
        )
        self.found.properties = tuple(p.name for p in properties if depth or not p.on_step)
        self.found.not_checked = tuple(
            p.name for p in properties if p.name not in self.found.properties
        )

    def _begin(self) -> Variables:
        if self.start is not None:
            # In a given state, elements are not interchangeable.
            self.precedence.used.clear()
            return self.encoder.domains.state(self.start.states[-1])
        with guarded(self.protocol, "init", None):
            if not self.protocol.initial_states():
                raise no_initial_state(self.protocol)
        initial = self.encoder.initial()
        self.solver.require(*initial.valid, *self.precedence.begin(initial.arguments))
        return initial.state

    def run(self, progress: Callable[[int, float], None] | None) -> BmcResult:
        """Search. After Ctrl-C, or if memory runs out, the result has what was found so far."""
        with ending_in_order(self.found):
            self._deepen(progress)
            if self.found.trace is None and not self.found.stopped:
                self._cross_check()
        self.found.seconds, self.found.clauses = time.monotonic() - self.began, self.solver.clauses
        self.found.ordered_sorts = tuple(str(t) for t in self.precedence.used)
        return self.found

    def _cross_check(self) -> None:
        """Let CPython search within the same scope and bounds."""
        found = self.found
        claim = Claim(found.properties, found.bounds.constraints, found.max_depth, self.start)
        found.cross_check = cross_check([self.protocol], claim)
        if refutation := found.cross_check.refutation:
            found.trace, found.explanation = refutation.trace, refutation.explanation
            found.depth = len(found.trace.steps) - (
                0 if self.start is None else len(self.start.steps)
            )

    def _deepen(self, progress: Callable[[int, float], None] | None) -> None:
        found = self.found
        for depth in range(found.max_depth + 1):
            if depth:
                self._step()
            began = time.monotonic()
            answer, failing = self._query()
            found.depth_seconds.append(time.monotonic() - began)
            if answer.verdict == "unknown":
                found.stopped = reason(answer)
                return
            if answer.verdict == "sat":
                found.trace, found.explanation = self._violated(answer, failing)
            found.depth = depth
            if found.trace is not None:
                return
            if depth == 1:
                self._note_first_steps()
            if progress is not None:
                may_wait(progress)(depth, time.monotonic() - self.began)

    def _note_first_steps(self) -> None:
        """The formula now requires one step. CPython's search is too short to rule one out."""
        found, run = self.found, self.unrolling
        if not self._is_impossible(-self.encoder.same(*run.states)):
            return
        found.has_step = found.only_stutters = not self._is_impossible(TRUE)
        if found.only_stutters:
            choices, actions = run.moves[0].actions, self.protocol.ir.actions
            taken = {t.action.name for t in choices if not self._is_impossible(t.literal)}
            found.never_taken = tuple(a.name for a in actions if a.name not in taken)

    def _is_impossible(self, condition: Literal) -> bool:
        return self.solver.check(condition).verdict == "unsat"

    def _step(self) -> None:
        """Take one more step, from a state that satisfies the constraints.

        The step before it must have changed something.
        """
        run = self.unrolling
        if run.moves:
            self.solver.require(-self.encoder.same(*run.states[-2:]))
            self.solver.require(-run.undefined)
        for constraint in self.constraints:
            self.solver.require(run.value(constraint)[0])
        move = run.step()
        self.solver.require(*move.valid, *self.precedence.step(move))

    def _query(self) -> tuple[Answer, list[tuple[str, Literal]]]:
        """Ask for a violation in the last state or step.

        If there is none, the solver may rely on that from now on.
        """
        run, circuit, found = self.unrolling, self.encoder.circuit, list[tuple[str, Literal]]()
        undefined = [run.undefined]
        for prop in self.properties:
            if run.moves or not prop.on_step:
                holds, defined = run.value(prop)
                found.append((prop.name, circuit.both(-holds, defined)))
                undefined.append(-defined)
        undefined += [-run.value(p)[1] for p in self.constraints]
        bad = circuit.any_of((circuit.any_of(undefined), *(literal for _, literal in found)))
        answer = self.solver.check(bad)
        if answer.verdict == "unsat":
            self.solver.require(-bad)
        return answer, found

    def _violated(
        self, answer: Answer, found: list[tuple[str, Literal]]
    ) -> tuple[Trace, Explanation]:
        """The trace of a model and the explanation of its violation, both confirmed by CPython."""
        violated = next((name for name, literal in found if answer.value(literal)), None)
        # An undefined step has no successor state, whatever the model says.
        if violated is None or answer.value(self.unrolling.undefined):
            raise self._undefined(answer)
        return confirm(self.protocol, violated, self._trace(answer, len(self.unrolling.moves)))

    def _undefined(self, answer: Answer) -> IonianError:
        """The error that CPython raises for the undefined expression in a model."""
        taken = len(self.unrolling.moves) - answer.value(self.unrolling.undefined)
        states = self._trace(answer, taken).states
        for _ in attempts(self.protocol, states[-1]):
            pass
        evaluate(self.protocol, (*self.properties, *self.constraints), states, states[-1])
        return EngineError(
            f"internal error: the solver finds an expression undefined after {taken} steps, "
            "CPython does not; please report it"
        )

    def _trace(self, answer: Answer, steps: int) -> Trace:
        """The first steps of a model, replayed by CPython.

        Raises EngineError if the states differ.
        """
        states, taken = self.unrolling.decode(answer, steps)
        if self.start is None and states[0] not in self.protocol.initial_states():
            raise EngineError(
                "internal error: CPython does not confirm the solver's initial state; "
                "please report it"
            )
        before = self.start or Trace(Origin.of(self.protocol), states[0])
        return Trace(
            Origin.of(self.protocol),
            before.initial,
            (*before.steps, *zip(taken, states[1:], strict=True)),
        )


def reason(answer: Answer) -> str:
    """Why the solver gave up, in words."""
    if isinstance(reason_of_z3(answer.reason), LackOfMemory):
        return "out of memory"
    return TIMEOUT if "timeout" in answer.reason else f"the solver gave up ({answer.reason})"
