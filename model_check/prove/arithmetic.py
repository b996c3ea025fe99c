"""The obligations that speak of no state: facts about sets, and about real numbers."""

from __future__ import annotations

import functools
from collections.abc import Callable
from typing import TypeAlias

import z3

from model_check.prove.counting import monotonicity, refutation
from spec.language import Protocol

Refutation: TypeAlias = Callable[[], z3.BoolRef]
"""Makes the claim that a fact is false."""


def arithmetic_of(
    protocol: type[Protocol], without: frozenset[str] = frozenset()
) -> dict[str, Refutation]:
    """The facts of a proof, by name.

    A proof may list `side_conditions`: functions that return a formula of Z3 that is always true.
    They justify what the spec leaves out, such as clocks. No other obligation assumes them.
    """
    counted = (*monotonicity(protocol.ir), *protocol.ir.counting_facts)
    found: dict[str, Refutation] = {
        fact.name: functools.partial(refutation, fact, without) for fact in counted
    }
    for condition in getattr(protocol, "side_conditions", ()):
        found[condition.__name__] = functools.partial(_negation, condition)
    return found


def _negation(condition: Callable[[], z3.BoolRef]) -> z3.BoolRef:
    return z3.Not(condition())
