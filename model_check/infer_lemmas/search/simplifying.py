"""Shortens a complete proof, and keeps the inductive part of an incomplete one."""

from collections.abc import Callable

from ionian.model_check.infer_lemmas.scopes.induction import Counterexample, Goal
from ionian.model_check.infer_lemmas.scopes.small_scope import SmallScope
from ionian.model_check.infer_lemmas.search.partial_proof import Argument


def simplified(argument: Argument, should_stop: Callable[[], bool]) -> Argument:
    """The argument without the lemmas that other candidates can replace, or that are needless."""
    return without_needless(_replaced(argument, should_stop, only_by_lemmas=False), should_stop)


def without_needless(argument: Argument, should_stop: Callable[[], bool]) -> Argument:
    """The argument without the lemmas that its other lemmas can replace."""
    return _replaced(argument, should_stop, only_by_lemmas=True)


def _replaced(
    argument: Argument, should_stop: Callable[[], bool], *, only_by_lemmas: bool
) -> Argument:
    tried = set(argument.goals)
    while (waiting := [c for c in argument.lemmas() if c not in tried]) and not should_stop():
        clause = max(waiting, key=lambda each: each.cost)
        tried.add(clause)
        shorter = argument.copy()
        if only_by_lemmas:
            shorter.candidates = shorter.lemmas()
        shorter.drop(clause)
        if _drop_failing(shorter, keep_goals=True) and _cost(shorter) < _cost(argument):
            argument = shorter
    return argument


def inductive_part(argument: Argument) -> Argument:
    """The goals and needed clauses that are inductive without those that stay open."""
    part = argument.copy()
    part.goals += part.lemmas()
    _drop_failing(part, keep_goals=False)
    return part


def _drop_failing(argument: Argument, keep_goals: bool) -> bool:
    """Drop whatever has a counterexample, until the rest is inductive (Houdini)."""

    def drop(scope: SmallScope, goal: Goal, step: Counterexample) -> bool:
        if keep_goals and goal in argument.goals:
            return False
        argument.drop(goal)
        return True

    return argument.complete(drop)


def _cost(argument: Argument) -> int:
    return sum(clause.cost for clause in argument.lemmas())
