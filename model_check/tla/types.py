"""Translates types of the spec language into TLA+ sets, for `TypeOK` and for bound variables."""

from ionian.language import ir
from ionian.language.types import (
    BoolType,
    EnumType,
    KeyType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    closure,
)
from ionian.model_check.tla.layout import SETS, Piece, atom, enclosed, hang, infix


def mentioned(protocol: ir.ProtocolIR) -> list[Type]:
    """All types of a protocol's variables, parameters, helpers and expressions, parts first."""
    found: list[Type] = [v.type for v in protocol.variables]
    for action in (protocol.init, *protocol.actions):
        found.extend(b.type for b in action.parameters)
        found.extend(
            n.type for n in ir.walk_all(action.body) if isinstance(n, (ir.Expr, ir.Binder))
        )
    for prop in protocol.properties:
        found.extend(n.type for n in ir.walk(prop) if isinstance(n, (ir.Expr, ir.Binder)))
    return closure(list(dict.fromkeys(found)))


def members_of(type_: EnumType) -> dict[str, str]:
    """The TLA+ string for each member of an enumeration.

    It is in lower case, as in reports, unless two members would then be equal.
    """
    lower = [m.lower() for m in type_.members]
    return dict(
        zip(type_.members, lower if len(set(lower)) == len(lower) else type_.members, strict=True)
    )


def greatest(sort: SortType) -> Piece:
    """The last element of an ordered sort."""
    return (
        infix("+", 10, atom(f"Max{sort.name}"), atom("1"))
        if sort.position
        else atom(f"Max{sort.name}")
    )


def type_set(type_: Type) -> Piece:
    """The set of a type's values within the scope."""
    match type_:
        case BoolType():
            return atom("BOOLEAN")
        case SortType() | EnumType() | RecordType():
            return atom(type_.name)
        case OptionType(of=of):
            return infix("\\cup", SETS, atom("{None}"), type_set(of))
        case SetType(of=of):
            return hang(
                "SUBSET ",
                type_set(of) if type_set(of).level == 20 else hang("(", type_set(of), ")"),
                level=SETS,
            )
        case SeqType(index=index, of=of):
            return enclosed("Sequences(", (type_set(of), atom(f"Max{index.name}")), ")")
        case WindowType(index=index, of=of):
            return enclosed(
                "[",
                (atom(f"after: {index.name}"), hang("entries: ", type_set(SeqType(index, of)))),
                "]",
            )
        case MapType(keys=keys, value=value):
            return hang(f"[{domain_text(keys)} -> ", type_set(value), "]")
        case _:
            raise AssertionError(type_)


def domain_text(keys: tuple[KeyType, ...]) -> str:
    """The domain of a map."""
    return " \\X ".join(k.name for k in keys)


def record_set(type_: RecordType) -> Piece:
    """The set of all records of a type."""
    return enclosed("[", [hang(f"{name}: ", type_set(t)) for name, t in type_.fields], "]")
