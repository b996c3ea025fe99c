"""Configurations in first-order formulas, which have no numbers.

A configuration is an uninterpreted constant. A helper that tests its fields, and reads no variable,
is a relation about which the solver knows nothing. It learns about these relations from the proof's
`counting_facts`. `proof_obligations/counting.py` proves those from the bodies of the helpers.

A test may take one set, as in `decides(nodes, c)`. It then means: some *group* within the set
passes the test. Groups are the names of all sets. This is right if the test stays true when the
set grows, which `proof_obligations/counting.py` proves, too.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING

import z3

from ionian.language import ir
from ionian.language.types import SetType
from ionian.model_check.prove.encoding.environment import Frame, Ground, Naming
from ionian.model_check.prove.encoding.sorts import (
    Universe,
    exists,
    fold_and,
    fold_not,
    fold_or,
    forall,
    signed,
)
from ionian.model_check.prove.encoding.values import Members, Scalar, Value

if TYPE_CHECKING:
    from ionian.model_check.prove.encoding.formulas import Formulas


@dataclass(frozen=True)
class Group(Members):
    """A set with a name."""

    name: z3.ExprRef


def new_group(universe: Universe, type_: SetType) -> Group:
    """Any set of a sort's elements."""
    groups = z3.DeclareSort(f"Group!{type_.of}")
    has = z3.Function(f"in_group!{type_.of}", groups, universe.sort(type_.of), z3.BoolSort())
    name = universe.fresh(groups, "group")
    return Group(type_, lambda _, columns: has(name, *columns), name)


def passes(
    formulas: Formulas, call: ir.Call, frame: Frame, truth: bool, ground: Ground | None
) -> z3.BoolRef:
    """A formula to assert: a test of configurations is true, or it is false."""
    naming = Naming(formulas.universe, ground)
    sets = [a for a in call.arguments if isinstance(a.type, SetType)]
    names = [formulas.term(a, frame, naming) for a in call.arguments if a not in sets]

    def relation(*terms: z3.ExprRef) -> z3.BoolRef:
        sorts = (term.sort() for term in terms)
        return z3.Function(f"test!{call.helper.name}", *sorts, z3.BoolSort())(*terms)

    if not sets:
        return naming.close(signed(truth, relation(*names)))
    given, where = frame.unfold(sets[0])
    if isinstance(given, ir.Name) and isinstance(named := where.names[given.name], Group):
        return naming.close(signed(truth, relation(*names, named.name)))
    assert isinstance(given.type, SetType)
    group, element = new_group(formulas.universe, given.type), given.type.of
    x = formulas.universe.fresh(formulas.universe.sort(element), "x")
    own = Naming(formulas.universe, None)
    as_asserted = own.close(formulas.member(Scalar(element, x), given, where, truth, None, own))
    decides, in_group = relation(*names, group.name), group.has((), (x,))
    if truth:
        within = fold_and([decides, forall([x], fold_or([fold_not(in_group), as_asserted]))])
        return naming.close(within if ground is not None else exists([group.name], within))
    outside = exists([x], fold_and([in_group, as_asserted]))
    return naming.close(forall([group.name], fold_or([fold_not(decides), outside])))


def as_hypothesis(formulas: Formulas, fact: ir.Helper) -> z3.BoolRef:
    """A counting fact, for all configurations and groups."""
    universe = formulas.universe
    names: dict[str, Value] = {}
    bound = []
    for name, type_ in fact.parameters:
        if isinstance(type_, SetType):
            names[name] = group = new_group(universe, type_)
            bound.append(group.name)
        else:
            bound.append(universe.fresh(universe.sort(type_), name))
            names[name] = Scalar(type_, bound[-1])
    return forall(bound, formulas.holds(fact.body, Frame(names, {}), True, None))
