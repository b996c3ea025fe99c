"""Tells the author of a variant what its mapping has to do with a failure.

This only words a failure that a check has already found. No verdict depends on it.
"""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ionian.conformance.mappings.core import Core
from ionian.conformance.mappings.limits import is_of_a_node
from ionian.conformance.mappings.reading import can_be_explained
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.oracles.violation import NOT_SENT, RefinementViolation
from ionian.language import ir
from ionian.model_check.traces.reasons import Reason


class Assertion(NamedTuple):
    """That a set of the spec has a record which a message carries."""

    variable: str
    record: object
    reason: Reason
    """What is wrong if the set lacks it."""


def name_new_actions(variant: Variant, spec: ir.ProtocolIR, found: RefinementViolation) -> None:
    """The usual reasons know only the shipped actions, so they may blame correct code."""
    variables = [each.variable for each in found.differences if each.implementation != NOT_SENT]
    advice = _advice_by_action(variant, spec, variables)
    for refusal in found.refusals:
        if refusal.step.action in advice:
            # A function has chosen the step, so the guard that forbids it is the whole answer.
            found.mapped_refusal = refusal
            found.reason = None
            found.new_actions = {}
            return
    taken = {step.partition("(")[0] for step in found.steps}
    found.new_actions = {name: text for name, text in advice.items() if name not in taken}


def name_false_assertion(
    variant: Variant, assertions: Iterable[Assertion], found: RefinementViolation
) -> None:
    """If the spec lacks only records that messages carry, report the assertion of the first."""
    wrong = [each for each in found.differences if each.implementation != NOT_SENT]
    if not wrong or found.note:
        return
    reasons: dict[tuple[str, object], Reason] = {}
    for assertion in assertions:
        reasons.setdefault((assertion.variable, assertion.record), assertion.reason)
    if not reasons or any((each.variable, each.implementation) not in reasons for each in wrong):
        return
    first = wrong[0]
    only_in_spec = [each for each in found.differences if each.implementation == NOT_SENT]
    found.differences = [first, *(each for each in only_in_spec if each.variable == first.variable)]
    found.reason = reasons[first.variable, first.implementation]
    # The fault is in a field or in its function, not in other functions with the same action.
    unmapped = advice_on_unmapped_actions(variant)
    found.new_actions = {name: text for name, text in found.new_actions.items() if name in unmapped}


def advice_on_unmapped_actions(variant: Variant) -> dict[str, str]:
    """For each new action that no function takes: how the code may take it."""
    spec = variant.proved.ir
    mapped = {name for function in variant.functions for name in function.actions}
    variables = [each.name for each in spec.variables if each.kind != "history"]
    advice = _advice_by_action(variant, spec, variables)
    return {name: text for name, text in advice.items() if name not in mapped}


def _advice_by_action(
    variant: Variant, spec: ir.ProtocolIR, variables: Sequence[str]
) -> dict[str, str]:
    """For each new action that changes one of these variables: how the code may take it."""
    core = variant.core
    shipped = {action.name for action in (*core.tested.ir.actions, *core.proved.ir.actions)}
    advice = {}
    for action in spec.actions:
        changed = [name for name in variables if name in ir.written(action)]
        if changed and action.name not in shipped:
            advice[action.name] = _advice(variant, spec, action, spec.variable(changed[0]))
    return advice


def _advice(variant: Variant, spec: ir.ProtocolIR, action: ir.Action, variable: ir.Variable) -> str:
    head = f"The new action `{action.name}` changes {variable.name}"
    if users := [str(each) for each in variant.functions if action.name in each.actions]:
        return f"{head}. If the code has taken it, {' or '.join(users)} must choose that step."
    draft = _draft(variant.core, spec, action, variable)
    arguments = [each.name for each in action.parameters]
    if is_of_a_node(action, variant.core.nodes):
        arguments[0] = draft.actor
    return (
        f"{head}, but no mapping chooses it. If the code takes it, add to {variant.mapping_file}:\n"
        f"@{draft.decorator}\n"
        f"def {action.name}({draft.parameters}, spec):\n"
        f"    if ...: spec.{action.name}({', '.join(arguments)})"
    )


class _Draft(NamedTuple):
    """The parts of a suggested function."""

    decorator: str
    parameters: str
    actor: str = "node.id"


def _draft(core: Core, spec: ir.ProtocolIR, action: ir.Action, variable: ir.Variable) -> _Draft:
    """The kind of function that suits the variable which an action changes."""
    acceptor = proposer = "node"
    if core.machines:
        acceptor, proposer, *_ = [f"node: paxos.{name}" for name in core.machines]
    if variable.name in core.own_variables(spec) and can_be_explained(variable):
        return _Draft(f'explains("{variable.name}")', acceptor)
    if core.proposals in ir.written(action):
        return _Draft(f'explains("{core.proposals}")', proposer)
    if not variable.keys:
        return _Draft("carries", "m: messages.KIND", actor="m.sender")
    return _Draft("explains", f"{acceptor}, m: messages.KIND")
