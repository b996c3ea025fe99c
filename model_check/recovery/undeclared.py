"""Finds the sets and channels that look like a network, although the spec does not declare them."""

from collections.abc import Iterator

from ionian.language import ir
from ionian.language.types import RecordType, SeqType, SetType, TupleType
from ionian.model_check.explore.prepare.reduction.directions import against
from ionian.model_check.explore.prepare.reduction.findings import inlined
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.participants import accesses_of


def kept_holders(after_faults: AfterFaults) -> tuple[str, ...]:
    """The undeclared sets, sequences and channels, apart from each node's own."""
    return tuple(variable.name for variable in _undeclared(after_faults))


def received_from(after_faults: AfterFaults) -> tuple[str, ...]:
    """Those of them that hold messages, as far as the actions show."""
    holders = _undeclared(after_faults)
    return tuple(v.name for v in holders if v.channels or _is_received_from(v, after_faults))


def _undeclared(after_faults: AfterFaults) -> Iterator[ir.Variable]:
    declared = after_faults.declared
    for variable in after_faults.kept:
        if variable.name in (*declared.remembered, *declared.durable):
            continue
        is_holder = isinstance(variable.value_type, SetType | SeqType)
        if variable.channels or (is_holder and _is_shared(variable, after_faults)):
            yield variable


def _is_received_from(variable: ir.Variable, after_faults: AfterFaults) -> bool:
    if (members := _records_in(variable)) is None:
        return False
    actions = after_faults.spec.ir.actions
    domains = (parameter.domain for action in actions for parameter in action.parameters)
    if variable.name in ir.reads(*domains):
        return True
    is_a_relation = isinstance(members, TupleType)
    return not is_a_relation and any(variable.name in _asked_for(action) for action in actions)


def _records_in(variable: ir.Variable) -> RecordType | None:
    """A set of plain elements is the same as a map to bool, so only records count as messages."""
    members = variable.value_type.of if isinstance(variable.value_type, SetType) else None
    return members if isinstance(members, RecordType) else None


def _is_shared(variable: ir.Variable, after_faults: AfterFaults) -> bool:
    """Whether a step changes a variable beyond its own node's entry, or reads records there."""
    name = variable.name
    actions = after_faults.spec.ir.actions
    writers = [a for a in actions if any(name in ir.written(s) for s in a.body)]
    # Only its sender changes an outbox.
    for action in actions if writers and _records_in(variable) else writers:
        if name not in after_faults.local:
            return True
        nodes = (p.as_name for p in action.parameters if p.type == after_faults.recovery.nodes)
        own = next(nodes, None) or next(iter(after_faults.participants[action.name].acting), None)
        if any(each.variable == name and each.node != own for each in accesses_of(action)):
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
