"""Finds the values that are lists or tuples in Python, but sequences or sets in the IR.

`list(self.log)` has the entries of `self.log`, so the IR uses the sequence itself. That is right
for most uses. But a list counts from 0, has no `|`, and equals neither a set nor a tuple. So the
parser notes where Python makes a list, follows the value to its uses, and refuses these ones.

A declared type converts the value: that of a variable, a field, a parameter, a result or a name.
"""

from __future__ import annotations

import ast
import enum
from dataclasses import dataclass, replace

from ionian.spec.language import ir
from ionian.spec.language.parsing.context import Parser
from ionian.spec.language.parsing.sharing.notes import noted_value
from ionian.spec.language.rewriting.origins import origin_of
from ionian.spec.language.source import text_as_owner
from ionian.spec.language.types import RecordType, SeqType, SetType, Type, closure, content_of

_GIVE_SEQUENCES = ("tail", "part", "append", "extend", "splice")


class Kind(enum.Enum):
    """The class that a collection has in Python."""

    LIST = enum.auto()
    TUPLE = enum.auto()
    DECLARED = enum.auto()
    """The set or the `Seq` that its type says."""


@dataclass(frozen=True)
class _MadeAs(ir.Note):
    kind: Kind


def with_kind(parser: Parser, node: ast.expr, value: ir.Expr) -> ir.Expr:
    """The value of an expression, with a note if that expression decides its class."""
    if not isinstance(content_of(value.type), SeqType | SetType):
        return value
    if origin_of(node).may_be_list:
        return noted_value(value, _MadeAs(Kind.DECLARED))
    function = parser.called(node.func) if isinstance(node, ast.Call) else None
    if function is list or isinstance(node, ast.List | ast.ListComp):
        return noted_value(value, _MadeAs(Kind.LIST))
    if function is tuple or isinstance(node, ast.Tuple):
        return noted_value(value, _MadeAs(Kind.TUPLE))
    member = node.func if isinstance(node, ast.Call) else node
    gives_sequence = isinstance(member, ast.Attribute) and member.attr in _GIVE_SEQUENCES
    if (gives_sequence or function in (set, frozenset)) and may_be_listed(parser, value):
        return noted_value(value, _MadeAs(Kind.DECLARED))
    return value


@dataclass(frozen=True)
class _Declared(ir.Note):
    """A declared type has converted the value, and all collections within it."""


def declared(value: ir.Expr) -> ir.Expr:
    """A value at a place that declares its type."""
    if isinstance(value, ir.Read) and not value.notes:
        return value
    if isinstance(value, ir.RecordExpr):  # a tuple may be split, and then loses its own notes
        return replace(value, fields=tuple(map(declared, value.fields)))
    return noted_value(value, _Declared())


def listed_as(parser: Parser, value: ir.Expr, *, even_if_empty: bool = True) -> set[Kind]:
    """The classes that a set or a sequence may have in Python. Empty for any other type."""
    type_ = content_of(value.type)
    if not isinstance(type_, SeqType | SetType):
        return set()
    kinds: set[Kind] = set()
    seen: set[tuple[int, bool]] = set()
    waiting = [(value, even_if_empty)]
    while waiting:
        part, counts_empty = waiting.pop()
        if (id(part), counts_empty) in seen or (isinstance(part, ir.EmptySeq) and not counts_empty):
            continue
        seen.add((id(part), counts_empty))
        if kind := _noted_kind(part, type_):
            kinds.add(kind)
        elif sources := _sources(parser, part, type_):
            counts_empty = counts_empty or isinstance(part, ir.Append | ir.Concat)
            waiting += [(source, counts_empty) for source in sources]
        else:
            kinds.add(Kind.DECLARED)
    return kinds


def may_be_listed(parser: Parser, value: ir.Expr) -> bool:
    """Whether Python may have a list or a tuple for a value. A bare `[]` has nothing to misread."""
    return bool(listed_as(parser, value, even_if_empty=False) - {Kind.DECLARED})


def _noted_kind(value: ir.Expr, type_: Type) -> Kind | None:
    """What the latest note says about the collections of a type in a value."""
    for note in reversed(value.notes):
        if isinstance(note, _Declared):
            return Kind.DECLARED
        if isinstance(note, _MadeAs) and content_of(value.type) == type_:
            return note.kind
    return None


def _sources(parser: Parser, value: ir.Expr, type_: Type) -> list[ir.Expr]:
    """The expressions from which a value may have its collections of a type."""
    if isinstance(value, ir.Call) or type(value.type) is RecordType:
        return []  # results and fields are declared
    match value:
        case ir.Name(name=name):
            source = parser.env.values.get(name) or parser.env.sources.get(name)
            return [source] if source else []
        case ir.LetIn(body=body):
            return [body]
        case ir.Concat(left=first) | ir.Append(sequence=first) if value.type == type_:
            return [first]  # the left operand decides the class of a sum
    operands = (part for part in ir.children(value) if isinstance(part, ir.Expr))
    return [operand for operand in operands if type_ in closure([operand.type])]


def refuse_position(parser: Parser, node: ast.Subscript, sequence: ir.Expr) -> None:
    """Refuse an index that counts from the start of a list."""
    if may_be_listed(parser, sequence):
        text = text_as_owner(node.value)
        name = text if isinstance(node.value, ast.Name) else "entries"
        problem = "is a Python list or tuple, which counts from 0, but positions count from 1"
        instead = (
            f"write {text}[-1] for the last entry, "
            f"or declare `{name}: {sequence.type} = ...` and count from 1"
        )
        parser.source.refuse(node.value, problem, instead)


def refuse_as_set(parser: Parser, node: ast.expr, members: ir.Expr) -> None:
    """Refuse a list at a place where Python needs a set."""
    if isinstance(content_of(members.type), SetType) and may_be_listed(parser, members):
        problem = "is a Python list or tuple, but a set is needed here"
        parser.source.refuse(node, problem, "build it with set(...) or {...}")
