"""Compares what compiled code says about some states with what CPython says."""

import itertools
from dataclasses import dataclass
from functools import cached_property

from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.interpreted.permutations import Permutation, permutations, permute
from ionian.model_check.explore.prepare.reduction.messages import only_sends
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.lassos import instances
from ionian.spec.language import IonianError, State, Step

_MAX_PERMUTATIONS = 1500
"""With more permutations, the audit does not test whether two states are symmetric."""


@dataclass(frozen=True)
class Successor:
    """A step as compiled code knows it. `condition` is its label for fairness, or -1."""

    action: str
    condition: int
    state: State


@dataclass(frozen=True)
class Expansion:
    """What compiled code says about a state."""

    successors: list[Successor]
    fingerprints: dict[State, int]
    leaving: set[int]
    """The labels of the fair steps that would leave the scope."""


class CompiledAudit:
    """Audits the states of a native search that found no violation."""

    def __init__(self, reference: Reference, fairness: Fairness | None = None) -> None:
        self.reference = reference
        self.protocol = reference.protocol
        self.fairness = fairness
        self._by_fingerprint: dict[int, State] = {}

    def compare(self, state: State, claimed: Expansion) -> None:
        """Raise AuditError unless CPython finds the same steps, and all properties true."""
        self.reference.demand_properties(state, "a state of the search")
        steps = self.reference.steps(state)
        for ours, theirs in itertools.zip_longest(self._successors(state), claimed.successors):
            if ours != theirs:
                raise self._other_steps(state, {step.action for step in (ours, theirs) if step})
        if claimed.leaving != set(map(self._condition, steps.leaving)) - {-1}:
            raise AuditError.at(
                state, "compiled code and CPython differ on fair steps that leave the scope"
            )
        ends = not steps.enabled and self.reference.checks.expands(state)
        if ends and self.reference.options.deadlock and is_deadlock(self.protocol, state):
            raise AuditError.at(state, "a state of the search is a deadlock")
        for after, fingerprint in claimed.fingerprints.items():
            if not self._alike(after, self._by_fingerprint.setdefault(fingerprint, after)):
                raise AuditError.at(after, "the search merges two different states")

    def compare_truth(self, state: State, claimed: list[int]) -> None:
        """Raise AuditError unless the predicates of liveness have these values (`Graph.truth`)."""
        predicates = instances(self.protocol, *temporal(self.protocol))
        for predicate, truth in zip(predicates, claimed, strict=True):
            self.reference.budget.spend(weight(state))
            premise, holds = predicate.truth(state)
            if 2 * premise + holds != truth:
                raise AuditError.at(
                    state, f"compiled code gives a wrong value for `{predicate.property.name}`"
                )

    def _successors(self, state: State) -> list[Successor]:
        """The steps that the contract of the search takes."""
        sent = self.reference.reduction.sent
        found = []
        for step, after in self.reference.steps(state).enabled.items():
            successor = Successor(step.action, self._condition(step), self.reference.reduced(after))
            if sent and only_sends(sent, state, successor.state):
                return [successor]
            found.append(successor)
        return found

    def _condition(self, step: Step) -> int:
        return -1 if self.fairness is None else self.fairness.of(step)

    def _other_steps(self, state: State, names: set[str]) -> IonianError:
        actions = " or ".join(f"`{name}`" for name in sorted(names))
        return AuditError.at(state, f"compiled code takes {actions} differently from CPython")

    @cached_property
    def _permutations(self) -> list[Permutation]:
        return permutations(self.protocol) if self.reference.options.symmetry else []

    def _alike(self, one: State, other: State) -> bool:
        """Whether two states are equal, or with symmetry, renamings of each other."""
        if one == other:
            return True
        if self.reference.budget.spent or len(self._permutations) > _MAX_PERMUTATIONS:
            return True
        for renaming in self._permutations:
            self.reference.budget.spend(2 * weight(one))
            if all(permute(value, renaming) == other[name] for name, value in one.items()):
                return True
        return False
