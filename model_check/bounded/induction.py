"""Checks by induction, at a finite scope, that every step preserves all invariants together.

The first state is any well-typed one, reachable or not. A *counterexample to induction* is a step
from a state that satisfies all invariants to a state that does not. With k > 1, it is k steps
through different states that satisfy them. It shows that the invariants together are too weak. It
is a violation only if its first state is reachable, so the explorer searches for that state. Any
other violation that the explorer meets is reported too.
"""

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from ionian.language.protocol import refresh
from ionian.model_check.bounded.bmc import (
    BmcResult,
    beyond_solvers,
    bmc_as_a_part,
    reason,
    temporal_names,
)
from ionian.model_check.bounded.circuit import FALSE, Literal
from ionian.model_check.bounded.counterexample import DEFINED, Counterexample, InductionSteps
from ionian.model_check.bounded.memory_limit import memory_limit
from ionian.model_check.bounded.slots import outgrows_slots
from ionian.model_check.bounded.timeout import within
from ionian.model_check.cross_check import Claim, CrossCheck, cross_check
from ionian.model_check.explore.common import effort, memory
from ionian.model_check.explore.common.contract import (
    Options,
    Outcome,
    ending_in_order,
)
from ionian.model_check.explore.confirm.unused_reductions import permutation_count
from ionian.model_check.explore.search import interpreter
from ionian.model_check.shared.loading.nesting import blaming_nesting
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.overflow import Attempt, despite_history
from ionian.model_check.shared.verdicts.verdict import EngineResult, Verdict, resolve_names
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.engine_lock import exclusive, may_wait
from ionian.platforms.progress import doing
from ionian.platforms.resources import default_workers
from ionian.spec.language import IonianError, Protocol, ScopeError, State
from ionian.spec.quorums import symmetric

SECONDS_IN_CPYTHON, SECONDS_COMPILED = 0.5, 10.0
"""The effort of the search for a first state, in nominal seconds. CPython gets about as long as a
program takes to compile.
"""
_MAX_MEMORY = 10**9


@dataclass(kw_only=True, repr=False)
class InductionResult(EngineResult):
    """The result of an attempt at induction.

    Attributes:
        goals: For each property, `inductive`, `not inductive` or `unknown`, and the seconds that it
            took.
        violation: A behaviour that violates a property: from the base case, or from the search
            for the first state of a counterexample.
        bounded: The variables whose sets were tried with at most `slots` members.
        untested: The properties that were assumed but are not among the goals. They may be false,
            so without them the goals prove nothing.
        within_slots: Whether it is proved that the `bounded` sets never have more members.
        not_checked: The temporal properties.
        cross_check: CPython's search, if all goals are inductive.
    """

    k: int
    slots: int
    bounded: tuple[str, ...]
    untested: tuple[str, ...] = ()
    goals: dict[str, tuple[str, float]] = field(default_factory=dict)
    counterexample: Counterexample | None = None
    violation: BmcResult | None = None
    within_slots: bool = False
    not_checked: tuple[str, ...] = ()
    cross_check: CrossCheck | None = None

    def grounds(self) -> Grounds | None:
        """The goals, and what their proofs assumed."""
        if self.counterexample is not None:
            return None
        unproved = () if self.within_slots else self.bounded
        limits = [f"{name} has at most {counted(self.slots, 'member')}" for name in unproved]
        checked = tuple(name for name in self.goals if name != DEFINED)
        caveats = (*self._obstacles(limits), *beyond_solvers(checked, self.not_checked))
        return Grounds(judged=len(self.goals), unit="goal", checked=checked, caveats=caveats)

    def _obstacles(self, limits: list[str]) -> Iterator[Caveat]:
        if self.cross_check is not None:
            yield from self.cross_check.obstacles()
        fix = "raise --max-set-size, add an invariant that limits the set, or use `ionian prove`"
        if self.untested:
            fix = "inductive only if all properties are: leave out --property"
        if self.goals:
            assumed = (*self.untested, *limits)
            yield from naming("assumed", "assumed without proof", assumed, fix, "not_green")

    @property
    def verdict(self) -> Verdict:
        """A counterexample to induction is a violation only if its first state is reachable.

        Goals hold only together with all that was assumed.
        """
        if self.trace is None and self.counterexample is not None:
            return "inconclusive"
        return super().verdict

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON values."""
        goals = {
            name: {"verdict": verdict, "seconds": seconds}
            for name, (verdict, seconds) in self.goals.items()
        }
        details = {
            "counterexample_to_induction": self.counterexample,
            "violation": self.violation,
            "bounded": dict.fromkeys(self.bounded, self.slots),
        }
        plain = ("k", "verdict", "stopped", "seconds", "not_checked", "cross_check", "objection")
        return self.select(*plain, engine="induction", goals=goals, **details)


@exclusive
def induct(
    protocol: Protocol,
    *,
    k: int = 1,
    properties: tuple[str, ...] | None = None,
    slots: int = 4,
    timeout: float | None = None,
    max_memory: int | None = None,
    progress: Callable[[str, str], None] = lambda *_: None,
    before_search: Callable[[Counterexample], None] = lambda _: None,
) -> InductionResult:
    """Try to show the invariants of a protocol by k-induction at its scope.

    An example is `induct(Paxos(Scope(acceptor=3, ballot=2, value=2)))`.

    All invariants and lemmas are assumed in the states before the last step. The goals are each of
    them, each action property, and that every expression is defined. Raises IonianError for
    options that do not fit the protocol.

    Args:
        protocol: The protocol at its scope.
        k: The number of steps.
        properties: The only goals, if given.
        slots: The maximum number of members of sets that are too large to try all members.
        timeout: The time limit, in seconds.
        max_memory: The bytes that the formulas may take, and likewise the search for the first
            state of a counterexample to induction. Without it, that search ends after a fixed
            effort of some seconds.
        progress: Called with each goal and its result.
        before_search: Called with a counterexample to induction as soon as there is one.
    """
    refresh(protocol)
    if k < 1 or slots < 1 or any(x is not None and x <= 0 for x in (max_memory, timeout)):
        raise IonianError(
            "k, slots and max_memory must be at least 1, and timeout more than 0 seconds; "
            f"got {k=}, {slots=}, {max_memory=}, {timeout=}"
        )
    wanted = None if properties is None else resolve_names(protocol, "property", properties)
    if wanted is not None and set(wanted) <= {TYPE_INVARIANT}:
        raise IonianError(
            f"`{TYPE_INVARIANT}` needs no induction: Z3 uses only values of the declared types; "
            "name another property"
        )
    deadline = None if timeout is None else time.monotonic() + timeout

    def attempted(form: Attempt) -> InductionResult:
        with blaming_nesting(protocol.ir), memory_limit(max_memory):
            attempt = _Attempt(form.protocol, k, form.kept(wanted), slots, deadline, max_memory)
            with ending_in_order(attempt.result):
                attempt.run(may_wait(progress), may_wait(before_search))
        attempt.result.seconds = time.monotonic() - attempt.began
        return attempt.result

    def run() -> InductionResult:
        result = despite_history(protocol, protocol.ir.safety_properties, attempted)
        if result.violation is not None:
            whole = replace(result.violation, origin=result.origin, trace=result.trace)
            result.violation = whole if result.trace else None
        return result

    nothing = InductionResult(origin=Origin.of(protocol), k=k, slots=slots, bounded=())
    return within(timeout, run, nothing)


@dataclass(frozen=True)
class _Reach:
    """Whether a search has reached a state, how far it went, and which property it found false."""

    answer: str
    extent: str
    violated: str = ""


class _Attempt:
    """One attempt at induction."""

    def __init__(
        self,
        protocol: Protocol,
        k: int,
        wanted: tuple[str, ...] | None,
        slots: int,
        deadline: float | None,
        max_memory: int | None,
    ) -> None:
        self.protocol, self.k = protocol, k
        assumed = protocol.ir.safety_properties
        self.goals = [p for p in assumed if wanted is None or p.name in wanted]
        self.deadline, self.max_memory, self.began = deadline, max_memory, time.monotonic()
        self.unrolling = InductionSteps(protocol, k, assumed, slots)
        self.solver = self.unrolling.solver(deadline)
        origin, bounded = Origin.of(protocol), self.unrolling.arbitrary.bounded
        self.result = InductionResult(origin=origin, k=k, slots=slots, bounded=bounded)
        used = (p for p in assumed if k > 1 or not p.on_step)
        self.result.untested = tuple(p.name for p in used if p not in self.goals)
        self.result.not_checked = temporal_names(protocol.ir) if wanted is None else ()

    @property
    def left(self) -> float | None:
        """The seconds left.

        If no time is left, the result is a small number, so that the next query times out.
        """
        return None if self.deadline is None else max(0.001, self.deadline - time.monotonic())

    def run(
        self, progress: Callable[[str, str], None], before_search: Callable[[Counterexample], None]
    ) -> None:
        """Check the base case, then the step for each goal."""
        names = tuple(p.name for p in self.goals)
        base = bmc_as_a_part(self.protocol, self.k - 1, names, self.left)
        if base.trace is not None or base.stopped:
            self.result.stopped = base.stopped
            self._violated(base)
            return
        for name, failing in self._failing():
            began = time.monotonic()
            answer = self.solver.check(failing)
            word = {"unsat": "inductive", "sat": "not inductive"}.get(answer.verdict, "unknown")
            self.result.goals[name] = (word, time.monotonic() - began)
            progress(name, word)
            if answer.verdict == "unknown":
                self.result.stopped = reason(answer)
                break
            if answer.verdict == "sat" and self.result.counterexample is None:
                small = self.unrolling.smaller(self.solver, failing, answer)
                self.result.counterexample = self.unrolling.counterexample(name, small)
                before_search(self.result.counterexample)
        if self.result.counterexample is not None:
            with doing("searching for a run to state 0"):
                self._search_for(self.result.counterexample, names)
        elif names and not self.result.stopped and not self.result.untested:
            self._confirm(names)

    def _search_for(self, cti: Counterexample, names: tuple[str, ...]) -> None:
        """Search for the first state, and check the goals meanwhile: no lemma helps a false one."""
        reach = self._reachable(cti.states[0], names)
        violated = reach.violated
        if violated and reach.answer != "reachable":
            reach = self._reachable(cti.states[0], ())  # the violation has ended the first search
        self.result.counterexample = replace(cti, reachable=reach.answer, searched=reach.extent)
        if reach.answer == "reachable" and cti.explanation is not None:
            violated = cti.goal
        if violated:
            with memory_limit(self.max_memory):  # the search may still hold its memory
                self._violated(bmc_as_a_part(self.protocol, 1 << 10, (violated,), self.left))

    def _confirm(self, names: tuple[str, ...]) -> None:
        """All goals are inductive.

        Let CPython search the scope, and show that the slots suffice.
        """
        result = self.result
        result.cross_check = cross_check([self.protocol], Claim(names))
        if refutation := result.cross_check.refutation:
            steps = len(refutation.trace.steps)
            violation = BmcResult(origin=result.origin, max_depth=steps, depth=steps)
            violation.trace, violation.explanation = refutation.trace, refutation.explanation
            self._violated(violation)
        elif result.bounded:
            answer = outgrows_slots(self.unrolling, self.solver, self.deadline)
            result.within_slots = answer.verdict == "unsat"
            result.stopped = reason(answer) if answer.verdict == "unknown" else ""

    def _violated(self, bmc: BmcResult) -> None:
        """Record the violation that bounded model checking has found, if any."""
        if bmc.trace is not None:
            self.result.violation = bmc
            self.result.trace, self.result.explanation = bmc.trace, bmc.explanation
            self.result.cross_check = self.result.cross_check or bmc.cross_check

    def _failing(self) -> Iterator[tuple[str, Literal]]:
        """Each goal, with the condition that the last state, or step, violates it."""
        for prop in self.goals:
            yield prop.name, self.unrolling.fails(prop.name)
        undefined = FALSE if self.result.untested else self.unrolling.meets_no_value(self.goals)
        if undefined != FALSE:
            yield DEFINED, undefined

    def _reachable(self, state: State, properties: tuple[str, ...]) -> _Reach:
        """Let the explorer search for a state, until one of some properties is violated.

        Raises SpecError if a reachable step or property is undefined.
        """
        if self.deadline is not None and time.monotonic() > self.deadline:
            return _Reach("not known", "no time left")
        systems, sizes = self.protocol.quorum_systems, self.protocol.scope.sizes
        symmetry = all(symmetric(system, sizes[name]) for name, system in systems.items())
        options = Options(symmetry=symmetry, workers=default_workers(), properties=properties)
        try:
            outcome, visited = self._searched(options, state)
        except ScopeError as error:
            return _Reach("not known", str(error).splitlines()[0])
        if outcome.stopped == "interrupted":
            self.result.stopped = outcome.stopped
        states = f"{outcome.distinct_states:,} states{' up to symmetry' if symmetry else ''}"
        extent = f"{states}, depth {outcome.depth}"
        violated = outcome.violation.property if outcome.violation else ""
        if visited:
            return _Reach("reachable", extent, violated)
        if outcome.stopped:
            return _Reach("not known", f"{extent}, stopped: {outcome.stopped}", violated)
        return _Reach("not reachable", extent, violated)

    def _searched(self, options: Options, state: State) -> tuple[Outcome, bool]:
        """Search for a state.

        CPython searches small spaces, because it finishes before a compiler would. Compiled code
        searches the others.
        """
        options = replace(options, max_memory=memory.held() + (self.max_memory or _MAX_MEMORY))
        slow = replace(options, engine="interpreter")
        # CPython tries each renaming of a new state, which the price of a state leaves out.
        renamings = permutation_count(self.protocol) if options.symmetry else 1
        with effort.only((effort.limit(SECONDS_IN_CPYTHON / (1 + renamings // 4)),)):
            outcome, visited = interpreter.explore_for(self.protocol, slow, state)
        if visited or outcome.stopped != effort.EFFORT_SPENT:
            return outcome, visited
        from ionian.model_check.explore.search.breadth_first import reachability  # noqa: PLC0415  # only this search needs the compiler

        with effort.only(() if self.max_memory else (effort.limit(SECONDS_COMPILED),)):
            return reachability.explore_for(self.protocol, options, state)
