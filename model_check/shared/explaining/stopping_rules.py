"""Finds the rules that stop a step, by removing them and taking the step again.

The guard that fails first is not enough: a later one may fail, too. And a rule need not be a guard
at all, because `in_force` may stand anywhere. So each attempt notes the rules that the spec asks
about. Removing any other rule cannot change that attempt, so only the noted ones are tried next.
"""

import copy
import math
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, replace

from ionian.language.errors import ForbiddenByRule
from ionian.model_check.shared.running.evaluation import outcome
from ionian.spec.language import NotEnabled, Protocol, SpecError, State, Step


@dataclass(frozen=True)
class Attempt:
    """The outcome of a step, and the rule of each call of `in_force` on the way."""

    outcome: State | NotEnabled
    asked: tuple[str, ...]


@dataclass(frozen=True)
class Removal:
    """Some rules, and the state that a step reaches without them."""

    rules: frozenset[str]
    after: State


class _Watched(frozenset[str]):
    """The removed rules of one attempt. `lifted` are removed for the first `limit` questions."""

    asked: list[str]
    lifted: AbstractSet[str]
    limit: float

    def __contains__(self, rule: object) -> bool:
        self.asked.append(str(rule))
        is_lifted = rule in self.lifted and len(self.asked) <= self.limit
        return is_lifted or super().__contains__(rule)


def without_rules(protocol: Protocol, rules: AbstractSet[str]) -> Protocol:
    """The same protocol with further rules removed. It is far cheaper than a new instance."""
    return _with_removed(protocol, protocol.without | rules)


def _with_removed(protocol: Protocol, removed: frozenset[str]) -> Protocol:
    other = copy.copy(protocol)
    other.without = frozenset(removed)
    other.context = replace(protocol.context, without=removed)
    return other


def attempt(
    protocol: Protocol,
    state: State,
    step: Step,
    lifted: AbstractSet[str] = frozenset(),
    limit: float = math.inf,
) -> Attempt:
    """Try a step, with the `lifted` rules removed for the first `limit` calls of `in_force`."""
    watched = _Watched(protocol.without)
    watched.asked = []
    watched.lifted = lifted
    watched.limit = limit
    found = outcome(_with_removed(protocol, watched), state, step)
    return Attempt(found, tuple(watched.asked))


def removals_for(protocol: Protocol, state: State, step: Step, first: Attempt) -> list[Removal]:
    """Each minimal set of rules without which a step changes the state, the smallest first.

    `first` is the attempt with the protocol's own rules, which has failed or changed nothing.
    """
    found: list[Removal] = []
    waiting = [frozenset[str]()]
    for rules in waiting:
        if any(smaller.rules <= rules for smaller in found):
            continue
        try:
            tried = attempt(protocol, state, step, rules) if rules else first
        except SpecError:
            continue  # without these rules, the step is undefined
        if isinstance(tried.outcome, State) and tried.outcome != state:
            found.append(Removal(rules, tried.outcome))
            continue
        for rule in tried.asked:
            if rule not in protocol.without and rules | {rule} not in waiting:
                waiting.append(rules | {rule})
    return found


def is_only_skipped(protocol: Protocol, state: State, step: Step, rules: AbstractSet[str]) -> bool:
    """Whether a refused step would change nothing, if only its guards ignored some rules.

    A spec may skip such a step, as Raft skips the restart of a node that has nothing to lose. The
    step has an effect without the rules, but they do not forbid it.
    """
    tried = attempt(protocol, state, step)
    if isinstance(tried.outcome, ForbiddenByRule):
        return False
    limit = 0
    while not isinstance(tried.outcome, State) and len(tried.asked) > limit:
        limit = len(tried.asked)
        try:
            tried = attempt(protocol, state, step, rules, limit)
        except SpecError:
            return False
    return tried.outcome == state
