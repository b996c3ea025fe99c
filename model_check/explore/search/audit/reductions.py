"""Tests on a sample what symmetry and partial-order reduction assume. CPython does all of it."""

import random
from collections import Counter
from collections.abc import Iterable

from ionian.language.values import elements
from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.model_check.explore.prepare.reduction.messages import only_sends
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import SEED
from ionian.spec.language import Protocol, Sort, State

_WALK = 12
"""The maximum number of steps of a walk that keeps all messages."""


def audit_symmetry(reference: Reference, states: Iterable[State]) -> None:
    """A renamed state must have the renamed successors, and satisfy the same properties."""
    chance = random.Random(SEED)
    for state in states:
        if reference.budget.spent:
            return
        renaming = _some_renaming(reference.protocol, chance)
        renamed = permute(state, renaming)
        reference.demand_properties(renamed, "a state that symmetry leaves out")
        successors = set(reference.steps(state).enabled.values())
        reference.budget.spend(6 * weight(state) * (1 + len(successors)))
        expected = {permute(after, renaming) for after in successors}
        if expected != set(reference.steps(renamed).enabled.values()):
            raise AuditError.at(state, "a renamed state has other steps, so symmetry is unsound")


def _some_renaming(protocol: Protocol, chance: random.Random) -> Permutation:
    """One random cycle through all elements of each unordered sort."""
    renaming: dict[Sort, Sort] = {}
    for cls, size in protocol.context.sizes.items():
        if issubclass(cls, Sort):
            cycle = chance.sample(elements(cls, size), size)
            renaming.update(zip(cycle, cycle[1:] + cycle[:1], strict=True))
    return renaming


def audit_messages(reference: Reference, states: Iterable[State]) -> None:
    """Walk on from some states with all messages. No dropped message may have an effect."""
    chance = random.Random(SEED)
    taken = Counter[str]()
    seen = set[State]()
    for state in states:
        for _ in range(_WALK):
            if reference.budget.spent:
                return
            if state not in seen:
                seen.add(state)
                reference.demand_properties(state, "a state that --eager leaves out")
                _dropping_changes_nothing(reference, state)
            enabled = reference.steps(state).enabled
            steps = [step for step, after in enabled.items() if after not in seen]
            if not steps:
                break
            chance.shuffle(steps)
            step = min(steps, key=lambda step: taken[step.action])
            taken[step.action] += 1
            if only_sends(reference.reduction.sent, state, enabled[step]):
                _sending_disables_nothing(reference, state, enabled[step])
            state = enabled[step]


def _dropping_changes_nothing(reference: Reference, state: State) -> None:
    """Each step must lead where it leads without the dead messages, or else change nothing."""
    reduced = reference.reduced(state)
    if reduced == state:
        return
    without = reference.steps(reduced).enabled
    for step, after in reference.steps(state).enabled.items():
        if reference.reduced(after) != reference.reduced(without.get(step, reduced)):
            raise AuditError.at(state, f"--eager drops a message that matters to `{step.action}`")


def _sending_disables_nothing(reference: Reference, state: State, richer: State) -> None:
    """With more messages, each step must still be possible, and have the same effect."""
    sent = reference.reduction.sent
    later = reference.steps(richer).enabled
    for step, after in reference.steps(state).enabled.items():
        if step not in later or not includes(sent, later[step], after):
            raise AuditError.at(state, f"sending a message first changes `{step.action}`")


def includes(sent: frozenset[str], richer: State, state: State) -> bool:
    """Whether a state has all messages of another one, and equals it in all else."""
    return all(
        value <= richer[name] if name in sent else value == richer[name]
        for name, value in state.items()
    )
