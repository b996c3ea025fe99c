"""Finds out whether the members of a set name the node that has sent them."""

from collections.abc import Iterator, Mapping, Sequence
from enum import Enum, auto

from ionian.language import ir
from ionian.language.types import RecordType, SetType, SortType, closure
from ionian.model_check.recovery.participants import (
    Names,
    Participants,
    in_parameters,
    parameters_of,
)

ITSELF = ""
"""In place of a field, for a set whose members are nodes."""


class Unnamed(Enum):
    """Why the messages of a set do not name their senders."""

    NO_NODE = auto()
    """No node sends them. The leader of a ballot is none of Paxos's acceptors."""
    UNKNOWN = auto()


type Senders = frozenset[str] | Unnamed
"""The fields that hold the node which has taken the sending step."""


def senders_of(
    name: str, spec: ir.ProtocolIR, nodes: SortType, participants: Mapping[str, Participants]
) -> Senders:
    """What all steps that add new messages to a set have in common."""
    changing = (a for a in spec.actions if any(name in ir.written(s) for s in a.body))
    writers = [action for action in changing if not resends(action, name)]
    type_ = spec.variable(name).type
    assert isinstance(type_, SetType)
    if not any(participants[action.name].acting for action in writers):
        # With a node in the message, that node may be an actor that the spec has not declared.
        return Unnamed.UNKNOWN if nodes in closure([type_]) else Unnamed.NO_NODE
    found = [
        frozenset(field for field, node in fields.items() if node in participants[a.name].sending)
        for a in writers
        for fields in _sent(name, a.body, parameters_of(a), {})
    ]
    return (frozenset.intersection(*found) if found else None) or Unnamed.UNKNOWN


def resends(action: ir.Action, name: str) -> bool:
    """Whether an action adds to a set only what it has taken from there as a parameter."""
    taken = [p.as_name for p in action.parameters if name in ir.reads(p.domain)]
    changes = (s for s in ir.walk(action) if isinstance(s, ir.Insert | ir.Store))
    sends = [s for s in changes if s.variable == name]
    return bool(sends) and all(isinstance(s, ir.Insert) and s.element in taken for s in sends)


def _sent(
    name: str, body: Sequence[object], outer: Names, records: Mapping[str, Names]
) -> Iterator[Names]:
    """The fields of each message that some statements may add to a set."""
    names = dict(outer)
    built = dict(records)
    for statement in body:
        match statement:
            case ir.Let(value=value):
                built[statement.name] = _fields(value, names, built)
                names[statement.name] = in_parameters(value, names)
            case ir.Insert(variable=variable, element=element) if variable == name:
                yield _fields(element, names, built)
            case ir.Store(variable=variable) if variable == name:
                yield {}
            case ir.Perform(procedure=procedure, arguments=arguments):
                given = dict(zip(dict(procedure.parameters), arguments, strict=True))
                passed = {key: in_parameters(value, names) for key, value in given.items()}
                messages = {key: _fields(value, names, built) for key, value in given.items()}
                yield from _sent(name, procedure.body, passed, messages)
            case ir.If() | ir.ForEach():
                yield from _sent(name, ir.children(statement), names, built)


def _fields(message: ir.Expr, names: Names, records: Mapping[str, Names]) -> Names:
    match message:
        case ir.Name(name=name) if name in records:
            return records[name]
        case ir.RecordExpr(type=RecordType(fields=fields), fields=values):
            pairs = zip(dict(fields), values, strict=True)
            return {field: in_parameters(value, names) for field, value in pairs}
        case ir.Expr(type=RecordType(fields=fields)):
            parts = (ir.Field(type=type_, record=message, name=field) for field, type_ in fields)
            return {part.name: in_parameters(part, names) for part in parts}
    return {ITSELF: in_parameters(message, names)}
