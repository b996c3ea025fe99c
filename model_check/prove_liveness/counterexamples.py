"""Searches small scopes for a state or a step that shows why a claim is open.

Z3 seldom answers a satisfiable query with quantifiers. The circuits of `bounded` do.
"""

import functools
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.declarations.switches import at_switches
from ionian.language.values import show
from ionian.model_check.bounded.circuit import Literal
from ionian.model_check.bounded.counterexample import InductionSteps
from ionian.model_check.bounded.steps import Executor
from ionian.model_check.bounded.values import Value
from ionian.model_check.prove.counterexamples.finite_models import (
    SLOTS,
    SmallStep,
    sizes_of_clusters,
)
from ionian.model_check.prove_liveness.claims import Claim, call, variables_in
from ionian.model_check.prove_liveness.semantics import settings_of, with_all_variables
from ionian.model_check.prove_liveness.theorems import Steps, of_step
from ionian.spec.language import Protocol, Scope

type Names = Mapping[str, Value]


@dataclass(frozen=True)
class SmallCase:
    """A state that satisfies all lemmas, perhaps with a step, and the values of the parameters."""

    step: SmallStep
    given: dict[str, str]
    read: tuple[str, ...]
    """The variables that matter."""


def small_case(
    spec: type[Protocol], without: frozenset[str], claim: Claim, seconds: float
) -> SmallCase | None:
    """A case in which all facts of a claim are true. None if none is found in time."""
    ends = time.monotonic() + seconds
    for sizes in sizes_of_clusters(spec):
        for scope in settings_of(spec, Scope(**sizes)):
            cluster = with_all_variables(spec(scope, without=tuple(without)))
            if time.monotonic() > ends:
                return None
            has_action = claim.action in ("", *(action.name for action in cluster.ir.actions))
            if has_action and (found := _Search(cluster, claim).find(ends)):
                return found
    return None


class _Search:
    def __init__(self, cluster: Protocol, claim: Claim) -> None:
        self.cluster, self.claim = cluster, claim
        lemmas = cluster.ir.of_kind("invariant")
        self.run = InductionSteps(cluster, 1 if claim.action else 0, lemmas, SLOTS)
        self.encoder, self.circuit = self.run.encoder, self.run.encoder.circuit
        self.switched = functools.partial(at_switches, cluster.context.constants)

    def find(self, ends: float) -> SmallCase | None:
        claim, run, names = self.claim, self.run, dict[str, Value]()
        wanted = self.circuit.all_of([*self._choose(names), *self._facts(names)])
        if (answer := run.solve(wanted, ends)) is None:
            return None
        found = run.counterexample(claim.denies, answer).to_json()
        decode = self.encoder.domains.decode
        given = {b.name: show(decode(answer, b.type, names[b.name])) for b in claim.parameters}
        asked = [each.steps.action for each in claim.disabled]
        actions = [a for a in self.cluster.ir.actions if a.name in (claim.action, *asked)]
        read = variables_in([*claim.facts, claim.undefined, *actions])
        return SmallCase(SmallStep(dict(self.cluster.scope.sizes), found), given, (*sorted(read),))

    def _with(self, names: Names) -> Executor:
        executor = Executor(self.encoder.algebra, self.run.states[0], self.run.states[-1])
        executor.names = dict(names)
        return executor

    def _choose(self, names: dict[str, Value]) -> Iterator[Literal]:
        """Enter the arguments of the step and the parameters. Yields the conditions on them."""
        for move in self.run.moves:
            taken = next(each for each in move.actions if each.action.name == self.claim.action)
            for binder, value in zip(taken.action.parameters, taken.arguments, strict=True):
                names[of_step(binder.name)] = value
            yield from (taken.literal, -move.undefined)
        for binder in self.claim.parameters:
            choice = self.encoder.choice(self._with(names), binder, self.run.conditions)
            names[binder.name] = choice.value
            yield self.circuit.any_of(choice.made)

    def _facts(self, names: Names) -> Iterator[Literal]:
        claim = self.claim
        for fact in claim.facts:
            executor = self._with(names)
            yield executor.truth(self.switched(fact))
            yield -self.circuit.any_of(executor.undefined)
        if claim.undefined is not None:
            executor = self._with(names)
            executor.value(self.switched(claim.undefined))
            yield self.circuit.any_of(executor.undefined)
        for each in claim.disabled:
            fixed = {parameter: names[name] for parameter, name in each.fixed.items()}
            for action in (a for a in self.cluster.ir.actions if a.name == each.steps.action):
                yield -self._possible(each.steps, action, fixed, names)

    def _possible(self, steps: Steps, action: ir.Action, chosen: Names, names: Names) -> Literal:
        """The condition that some values of the other parameters give one of these steps."""
        executor, both = self._with(chosen), self.circuit.both
        for binder in action.parameters:
            if binder.name not in chosen:
                return self.circuit.any_of(
                    both(there, self._possible(steps, action, {**chosen, binder.name: x}, names))
                    for there, x in list(executor.domain(binder.domain))
                )
        executor.take(action)
        passes = self.circuit.any_of([self.circuit.all_of(executor.path), *executor.leaves])
        selecting = self._with({**names, **{of_step(n): v for n, v in chosen.items()}})
        return both(passes, selecting.truth(self.switched(call(steps.where))))
