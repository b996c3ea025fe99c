"""The obligations that do not depend on a state: facts about sets, and about real numbers."""

import functools
import itertools
from collections.abc import Callable, Collection

import z3

from ionian.model_check.prove.encoding.thresholds.fact_search import facts_of
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.proof_obligations.counting import monotonicity, refutation
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.spec.language import Protocol

type Refutation = Callable[[], z3.BoolRef]
"""Makes the claim that a fact is false."""


def arithmetic_of(
    protocol: type[Protocol], without: frozenset[str] = frozenset()
) -> dict[str, Refutation]:
    """The facts of a proof, by name.

    A proof may list `side_conditions`: functions that return a formula of Z3 that is always true.
    They justify what the spec leaves out, such as clocks. No other obligation assumes them.
    """
    stated = protocol.ir.counting_facts
    taken = {DEFINED, *(fact.name for fact in stated), *(r.name for r in protocol.ir.refinements)}
    found: dict[str, Refutation] = {}
    for fact in monotonicity(protocol.ir):
        found[_unused(fact.name, {*taken, *found})] = functools.partial(refutation, fact, without)
    for fact in stated:
        found[fact.name] = functools.partial(refutation, fact, without)
    for name, about_sets in facts_of(protocol.ir).named.items():
        certain = inventory_of(protocol.ir).certain
        found[_unused(name, {*taken, *found})] = functools.partial(about_sets.refutation, certain)
    for condition in getattr(protocol, "side_conditions", ()):
        name = _unused(condition.__name__, {*taken, *found})
        found[name] = functools.partial(_negation, condition)
    return found


def _unused(name: str, taken: Collection[str]) -> str:
    """The name, with a number if it is taken.

    Of two obligations with one name, only one would be proved.
    """
    numbered = (f"{name}#{number}" for number in itertools.count(2))
    return next(each for each in itertools.chain([name], numbered) if each not in taken)


def _negation(condition: Callable[[], z3.BoolRef]) -> z3.BoolRef:
    return z3.Not(condition())
