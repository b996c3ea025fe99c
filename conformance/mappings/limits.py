"""What a variant of the spec must keep, so that the code can be checked one node at a time.

After an event, the tests compare only its node, and a proof of a call sees only one node. A step
that changed another node's variables, or removed a message, would go unnoticed there.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ionian.language import ir, types


@dataclass(frozen=True)
class Write:
    """A statement of an action that changes a variable."""

    statement: ir.Store | ir.Insert | ir.Remove
    keys: tuple[int | None, ...]
    """For each key: its position among the action's parameters, if it is one."""

    @property
    def is_local(self) -> bool:
        """Whether its first key is the action's first parameter."""
        return self.keys[:1] == (0,)


def writes_of(action: ir.Action) -> list[Write]:
    """All writes of an action, also those in its procedures."""
    return list(_writes(action.body, {each.name: i for i, each in enumerate(action.parameters)}))


def _writes(body: Sequence[ir.Statement], positions: Mapping[str, int | None]) -> Iterator[Write]:
    def position(value: ir.Expr) -> int | None:
        return positions.get(value.name) if isinstance(value, ir.Name) else None

    for item in (item for each in body for item in ir.walk(each, into_helpers=False)):
        if isinstance(item, ir.Store | ir.Insert | ir.Remove):
            yield Write(item, tuple(map(position, item.keys)))
        elif isinstance(item, ir.Perform):
            given = zip(item.procedure.parameters, item.arguments, strict=True)
            inner = {name: position(value) for (name, _), value in given}
            yield from _writes(item.procedure.body, inner)


def added_writes(action: ir.Action, shipped: ir.ProtocolIR) -> list[Write]:
    """The writes of an action that the shipped action of that name does not have."""
    known = {
        (write.statement.place, write.is_local)
        for old in shipped.actions
        if old.name == action.name
        for write in writes_of(old)
    }
    return [w for w in writes_of(action) if (w.statement.place, w.is_local) not in known]


def is_of_a_node(action: ir.Action, nodes: type) -> bool:
    """Whether the first parameter of an action is the acting node. A leader of Paxos has none."""
    return [each.type for each in action.parameters[:1]] == [types.SortType(nodes)]


def growing_sets(spec: ir.ProtocolIR) -> set[str]:
    """The sets from which no step removes a member."""
    writes = [write.statement for action in spec.actions for write in writes_of(action)]
    shrinking = {each.variable for each in writes if not isinstance(each, ir.Insert)}
    return {v.name for v in spec.variables if isinstance(v.type, types.SetType)} - shrinking


def own_variables(spec: ir.ProtocolIR, nodes: type) -> set[str]:
    """The maps with an entry for each of the `nodes`, or each pair. A set must hold nodes."""
    node = types.SortType(nodes)
    return {
        each.name
        for each in spec.variables
        if each.keys in ((node,), (node, node))
        and each.kind != "history"
        and (not isinstance(each.value_type, types.SetType) or each.value_type.of == node)
    }


def check_spec(
    spec: ir.ProtocolIR, shipped: ir.ProtocolIR, nodes: type, has_leaders: bool = False
) -> None:
    """Raise SpecError unless the code can be checked against a variant of a shipped spec.

    With `has_leaders`, a step may also be that of a ballot's leader, which has no variables.
    """
    if new := [name for name, _ in {*spec.switches, *spec.constants} - {*shipped.switches}]:
        problem = f"the code gives the switch or constant `{min(new)}` no value"
        raise spec.place.error(f"{problem}; remove it, and let an option of Config choose")
    if lost := [name for name, _ in {*shipped.switches} - {*spec.switches}]:
        raise spec.place.error(f"the code has the feature `{min(lost)}`; do not drop that switch")
    for sort in spec.sorts:
        if sort not in shipped.sorts and not sort.ordered:
            problem = f"the code has no values for the sort `{sort}`"
            raise spec.place.error(f"{problem}; derive it from Ordered, for the code's numbers")
    _check_history(spec, shipped)
    node = types.SortType(nodes)
    _check_actions(spec, shipped, nodes, has_leaders)
    for action in spec.actions:
        for write in added_writes(action, shipped):
            _check_write(spec.variable(write.statement.variable), action, write, node)


def _check_history(spec: ir.ProtocolIR, shipped: ir.ProtocolIR) -> None:
    """Any step may overwrite history, but the shipped clauses rely on sets that only grow."""
    was_history = {each.name: each.kind == "history" for each in shipped.variables}
    for each in spec.variables:
        if each.name in was_history and was_history[each.name] != (each.kind == "history"):
            problem = f"the checkers rely on whether `{each.name}` is history"
            raise each.place.error(f"{problem}; do not declare it again")


def _check_actions(
    spec: ir.ProtocolIR, shipped: ir.ProtocolIR, nodes: type, has_leaders: bool
) -> None:
    new = {action.name: action for action in spec.actions}
    for old in shipped.actions:
        if old.name not in new:
            raise spec.place.error(f"the code takes the step `{old.name}`; do not drop that action")
        action = new.pop(old.name)
        if [p.type for p in action.parameters] != [p.type for p in old.parameters]:
            problem = f"the checkers choose the arguments of `{old.name}`"
            raise action.place.error(f"{problem}; keep its parameters, or add a new action")
    for action in () if has_leaders else new.values():
        if not is_of_a_node(action, nodes):
            problem = f"each step of the code is that of one node, but `{action.name}` names none"
            raise action.place.error(f"{problem}; make `n: Node` its first parameter")


def _check_write(variable: ir.Variable, action: ir.Action, write: Write, node: types.Type) -> None:
    name, place = variable.name, write.statement.place
    if variable.keys[:1] == (node,) and not write.is_local:
        problem = f"`{action.name}` may change another node's `{name}`"
        raise place.error(
            f"{problem}; index it by the first parameter, and send a record to others"
        )
    if variable.keys[:1] == (node,) or variable.kind == "history":
        return
    if variable.keys or not isinstance(write.statement, ir.Insert):
        problem = f"all nodes share `{name}`, so `{action.name}` may only add to it"
        raise place.error(f"{problem}; use a Set with `|= {{...}}`, or a Map[{node}, ...]")
