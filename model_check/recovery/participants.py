"""Finds the nodes that take part in the steps of an action. All of them must be live."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.types import SetType

LIVE = "__live"
"""The variable of the derived spec that holds the live nodes."""

type Names = Mapping[str, ir.Expr | None]
"""For each local name, its value in terms of the action's parameters, if it has such a value."""

_ACCESSES = (ir.Read, ir.Store, ir.Insert, ir.Remove)


@dataclass(frozen=True)
class Access:
    """A read or a change of a variable."""

    variable: str
    node: ir.Expr | None
    """The key of a map, or the member of a set, if a parameter or its field names it."""


@dataclass(frozen=True)
class Participants:
    """The nodes of an action, as parameters and their fields."""

    actor: ir.Expr | None
    """The node that takes the step, if the spec or the default names one."""
    acting: tuple[ir.Expr, ...]
    """Its actor, and the nodes whose variables it uses."""
    addressees: tuple[ir.Expr, ...]
    polls: bool
    """Whether it also uses other nodes, as a PreVote does that asks all of them in one step."""
    presumed: ir.Expr | None
    """The actor, if only the default says that this node takes part."""
    observed: tuple[ir.Expr, ...]
    """Other acting nodes, of which it uses only what `down` reads. The spec may have them down."""

    @property
    def named(self) -> tuple[ir.Expr, ...]:
        """All nodes that must be live."""
        return tuple(dict.fromkeys((*self.acting, *self.addressees)))

    @property
    def sending(self) -> tuple[ir.Expr, ...]:
        """The nodes that may send the step's messages, and remember their earlier ones.

        Beside an actor, the key of a map is no such node: the map may be a table of its peers.
        """
        return self.acting if self.actor is None else (self.actor,)


def participants_of(
    action: ir.Action, recovery: ParsedRecovery, local: frozenset[str]
) -> Participants:
    """`local` names the maps whose first key is a node."""
    used = [each for each in accesses_of(action) if each.variable in local]
    acting = [each.node for each in used if each.node is not None]
    marks = ir.reads(recovery.is_down.body) if recovery.is_down else set()
    needed = [each.node for each in used if each.variable not in marks]
    entries = (entry for entry in recovery.addressees if entry.action == action.name)
    addressees = tuple(filter(None, (entry.value_in(action) for entry in entries)))
    actor = None
    presumed = None
    if declared := recovery.actors.get(action.name):
        actor = declared.value_in(action)
    # A fault needs its nodes to be down, so a further node would only make it rarer.
    elif not (acting and action.name in recovery.declared.faults):
        nodes = (p.as_name for p in action.parameters if p.type == recovery.nodes)
        actor = next((node for node in nodes if node not in addressees), None)
        presumed = None if actor in needed else actor
    acting += filter(None, [actor])
    return Participants(
        actor=actor,
        acting=tuple(dict.fromkeys(acting)),
        addressees=addressees,
        polls=any(each.node is None for each in used),
        presumed=presumed,
        observed=tuple(node for node in acting if node not in (actor, *needed, *addressees)),
    )


def accesses_of(action: ir.Action) -> list[Access]:
    """All that an action reads or changes, also in its helpers."""
    return list(accesses((*action.parameters, *action.body), parameters_of(action)))


def parameters_of(action: ir.Action) -> Names:
    """The names at the start of an action."""
    return {parameter.name: parameter.as_name for parameter in action.parameters}


def accesses(parts: Sequence[object], outer: Names) -> Iterator[Access]:
    """The accesses in some parts of the IR. Any live node counts as the variable `LIVE`."""
    names = dict(outer)
    for part in parts:
        children = ir.children(part)
        match part:
            case ir.Let() | ir.LetIn():
                names[part.name] = in_parameters(part.value, names)
            case ir.Call(helper=callee) | ir.Perform(procedure=callee):
                pairs = zip(callee.parameters, part.arguments, strict=True)
                passed = {name: in_parameters(value, names) for (name, _), value in pairs}
                body = (callee.body,) if isinstance(callee, ir.Helper) else callee.body
                yield from accesses(body, passed)
            case ir.Binder(domain=ir.SetDomain(set=ir.Read(keys=()) as members)) if (
                names.get(part.name) == part.as_name
            ):
                yield Access(members.variable, part.as_name)  # a leading `require(n in self.x)`
                children = part.filters
            case ir.Member(element=element, set=ir.Read(variable=variable, keys=())):
                yield Access(variable, in_parameters(element, names))
                children = (element,)
            case ir.Insert(keys=()) | ir.Remove(keys=()):
                yield Access(part.variable, in_parameters(part.element, names))
            case _ if isinstance(part, _ACCESSES):
                node = in_parameters(part.keys[0], names) if part.keys else None
                yield Access(part.variable, node)
        yield from accesses(children, names | _live_binders(children, names))


def _live_binders(parts: Sequence[object], names: Names) -> dict[str, ir.Expr | None]:
    """The names that are bound to live nodes. Only the conditions of a `Recovery` have them."""
    found: dict[str, ir.Expr | None] = {}
    for part in parts:
        match part:
            case ir.Binder(domain=ir.SetDomain(set=members)):
                live = ir.Read(type=SetType(part.type), variable=LIVE)
                if in_parameters(members, names) == live:
                    found[part.name] = live
    return found


def in_parameters(value: ir.Expr, names: Names) -> ir.Expr | None:
    """A value in terms of the action's parameters, if it is one of them or a field of one."""
    match value:
        case ir.Name(name=name):
            return names.get(name)
        case ir.Field(record=record) if whole := in_parameters(record, names):
            return replace(value, record=whole)
        case ir.Read(variable=variable) if variable == LIVE:
            return value
    return None


def value_of(node: ir.Expr, arguments: Mapping[str, Any]) -> Any:
    """The participant of one step."""
    if isinstance(node, ir.Field):
        return getattr(value_of(node.record, arguments), node.name)
    assert isinstance(node, ir.Name)
    return arguments[node.name]
