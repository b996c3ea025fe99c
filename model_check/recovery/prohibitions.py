"""Finds the steps that a message forbids only until its set is emptied.

"Only if not yet sent" may be the sender's memory, which outlasts the message. But it may also mean
"only if none is in flight", or just spare the search a step without an effect. To keep such a
prohibition could give a false alarm, so a pass names these actions.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.language.scope_bounds.conditions import negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import SetType
from ionian.model_check.explore.common.ir_copies import Copier
from ionian.model_check.explore.prepare.reduction.directions import against
from ionian.model_check.explore.prepare.reduction.findings import inlined
from ionian.model_check.recovery.after_faults import AfterFaults


def forbidden_by(names: Collection[str], after_faults: AfterFaults) -> list[str]:
    """The actions that a member of one of some sets may forbid, wholly or in a branch."""
    spec = after_faults.spec.ir
    sets = {v.name for v in spec.variables if v.name in names and isinstance(v.value_type, SetType)}

    def forbids(test: ir.Expr, place: ir.Place) -> bool:
        plain = _without_keys(inlined(test))
        hindering = sets & {read.variable for read in against(plain)}
        if is_shipped(place.file):
            # Paxos chooses a value by the promises that have arrived, which is no prohibition.
            hindering -= {read.variable for read in against(plain, rises=False)}
        return bool(hindering)

    return [
        action.name
        for action in spec.actions
        if action.name not in after_faults.declared.faults
        if any(forbids(*each) for each in _tests(action.body, sets, Copier("forbidden")))
    ]


def _tests(
    body: tuple[ir.Statement, ...], sets: set[str], copier: Copier
) -> Iterator[tuple[ir.Expr, ir.Place]]:
    """The conditions under which some statements or their branches run, if they read the sets."""
    for position, statement in enumerate(body):
        if sets.isdisjoint(ir.reads(statement)):
            continue
        match statement:
            case ir.Let(name=name, value=value):
                rest = copier.substituted(body[position + 1 :], {name: value})
                yield from _tests(rest, sets, copier)
                return
            case ir.Require(condition=test):
                yield test, statement.place
            case ir.If(condition=test, then=then, otherwise=otherwise):
                for condition, branch in ((test, then), (negated(test), otherwise)):
                    if branch:
                        yield condition, statement.place
                        yield from _tests(branch, sets, copier)
            case ir.ForEach(binder=binder, body=inner):
                yield from ((test, statement.place) for test in binder.filters)
                yield from _tests(inner, sets, copier)
            case ir.Perform():
                yield from _tests(copier.performed(statement), sets, copier)


def _without_keys(node: Any) -> Any:
    """`against` knows the direction only of a whole variable, and an inbox is an entry of a map."""
    return replace(node, keys=()) if isinstance(node, ir.Read) else with_parts(node, _without_keys)
