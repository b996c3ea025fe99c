"""Finds the sets and channels that look like a network, although the spec does not declare them."""

from collections.abc import Iterator

from ionian.language import ir
from ionian.language.types import RecordType, SetType, TupleType
from ionian.model_check.explore.prepare.reduction.directions import against
from ionian.model_check.explore.prepare.reduction.findings import inlined
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.participants import accesses_of


def undeclared_holders(after_faults: AfterFaults) -> list[ir.Variable]:
    """The sets and channels that are in none of the lists of a `Recovery`."""
    declared = after_faults.declared
    listed = {*declared.remembered, *declared.durable}
    others = (variable for variable in after_faults.kept if variable.name not in listed)
    return [v for v in others if v.channels or isinstance(v.value_type, SetType)]


def received_from(after_faults: AfterFaults) -> tuple[str, ...]:
    """Those of them that one action adds to, and one receives from."""
    holders = undeclared_holders(after_faults)
    return tuple(v.name for v in holders if v.channels or _is_a_network(v, after_faults))


def _is_a_network(variable: ir.Variable, after_faults: AfterFaults) -> bool:
    """A set of plain elements is the same as a map to bool, so only records count as messages."""
    assert isinstance(variable.value_type, SetType)
    members = variable.value_type.of
    if not isinstance(members, RecordType) or not _is_sent_to(variable.name, after_faults):
        return False
    actions = after_faults.spec.ir.actions
    domains = (parameter.domain for action in actions for parameter in action.parameters)
    if variable.name in ir.reads(*domains):
        return True
    is_a_relation = isinstance(members, TupleType)
    return not is_a_relation and any(variable.name in _asked_for(action) for action in actions)


def _is_sent_to(name: str, after_faults: AfterFaults) -> bool:
    """A set for each node is an inbox only if other nodes change it."""
    actions = after_faults.spec.ir.actions
    for action in (a for a in actions if any(name in ir.written(s) for s in a.body)):
        if name not in after_faults.local:
            return True
        nodes = (p.as_name for p in action.parameters if p.type == after_faults.recovery.nodes)
        actor = next(nodes, None)
        if any(each.variable == name and each.node != actor for each in accesses_of(action)):
            return True
    return False


def _asked_for(action: ir.Action) -> Iterator[str]:
    """The variables whose members may enable an action, or decide what it does."""
    for part in ir.walk(action):
        match part:
            case ir.Require(condition=condition):
                yield from (read.variable for read in against(inlined(condition), rises=False))
            case ir.Let(value=value) | ir.If(condition=value):
                yield from ir.reads(value)
            case ir.ForEach(binder=binder):
                yield from ir.reads(binder)
