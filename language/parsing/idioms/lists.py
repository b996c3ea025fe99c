"""Finds the values that are lists or tuples in Python, but sequences or sets in the IR.

`list(self.log)` has the entries of `self.log`, so the IR uses the sequence itself. That is right
for most uses. But a list counts from 0, has no `|`, and equals neither a set nor a tuple. So the
parser notes where Python makes a list, follows the value to its uses, and refuses these ones.
If a set replaces the list, another note has its order, because `==` and `next` depend on that.

A declared type converts the value: that of a variable, a field, a parameter, a result or a name.
"""

import ast
import enum
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.parsing.context import Parser
from ionian.language.parsing.orders import Direction, Order, Unordered, Varying
from ionian.language.parsing.sharing.notes import noted_value
from ionian.language.rewriting.origins import origin_of
from ionian.language.source import text_as_owner
from ionian.language.types import RecordType, SeqType, SetType, Type, closure, content_of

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


@dataclass(frozen=True)
class ListOrder(ir.Note):
    """What a set has lost of the list that it replaces."""

    order: Order
    is_sorted: bool = False
    """Whether a call of `sorted` has made this order."""
    may_repeat: bool = False
    is_single: bool = False
    """Whether its text shows that the list has at most one entry."""


def with_order(members: ir.Expr, order: ListOrder) -> ir.Expr:
    """A set that replaces a list."""
    return noted_value(noted_value(members, _MadeAs(Kind.LIST)), order)


def with_kind(parser: Parser, node: ast.expr, value: ir.Expr) -> ir.Expr:
    """The value of an expression, with a note if that expression decides its class."""
    if not isinstance(content_of(value.type), SeqType | SetType):
        return value
    if isinstance(value.type, SetType):  # a set compares its members with each other
        refuse_unlike_orders(parser, node, value.type.of, value)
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
    return kinds_within(parser, value, type_, even_if_empty=even_if_empty)


def kinds_within(
    parser: Parser, value: ir.Expr, type_: Type, *, even_if_empty: bool = True
) -> set[Kind]:
    """The classes of the collections of one type within a value."""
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


def order_of(parser: Parser, members: ir.Expr) -> ListOrder:
    """The order in which Python visits a value that is a set in the IR."""
    found = _orders_within(parser, members, members.type)
    orders = {each.order for each in found}
    if len(orders) == 1:
        return ListOrder(orders.pop(), any(each.is_sorted for each in found))
    return ListOrder(Unordered() if _are_alike(found) else Varying(members))


def _orders_within(parser: Parser, value: ir.Expr, type_: Type) -> set[ListOrder]:
    """The orders that the sets of one type within a value may have in Python."""
    orders: set[ListOrder] = set()
    seen: set[int] = set()
    waiting = [value]
    while waiting:
        part = waiting.pop()
        if id(part) in seen:
            continue
        seen.add(id(part))
        own = {note for note in part.notes if isinstance(note, ListOrder)}
        if _noted_kind(part, type_) is Kind.DECLARED:
            orders.add(ListOrder(Unordered()))
        elif own and part.type == type_:
            orders |= own
        elif sources := _sources(parser, part, type_):
            waiting += sources
        elif not isinstance(part, ir.Const):  # None has no order
            orders.add(ListOrder(Unordered()))
    return orders


def _are_alike(found: set[ListOrder]) -> bool:
    """Whether lists with these orders are equal whenever they have the same members."""
    orders = _as_visited(found)
    may_change = any(isinstance(order, Varying) and ir.reads(order.source) for order in orders)
    return len(orders) <= 1 and not may_change and not any(each.may_repeat for each in found)


def _as_visited(found: set[ListOrder]) -> set[Order]:
    """All engines list the members of a set in ascending order."""
    return {Direction.ASCENDING if each.order == Unordered() else each.order for each in found}


def are_opposite(parser: Parser, a: ir.Expr, b: ir.Expr) -> bool:
    """Whether two sets replace an ascending and a descending list, and their orders matter."""
    if listed_as(parser, a) | listed_as(parser, b) != {Kind.LIST}:
        return False
    sides = [_orders_within(parser, value, value.type) for value in (a, b)]
    if any(each.may_repeat or each.is_single for side in sides for each in side):
        return False
    orders = [_as_visited(side) for side in sides]
    return {Direction.ASCENDING} in orders and {Direction.DESCENDING} in orders


def set_types_in(type_: Type) -> list[SetType]:
    """The parts of a type for which Python may have a list where the IR has a set."""
    return [part for part in closure([type_]) if isinstance(part, SetType)]


def refuse_unlike_orders(parser: Parser, node: ast.expr, type_: Type, *values: ir.Expr) -> None:
    """Refuse a comparison of a type if it may find equal sets where Python has unequal lists."""
    for part in set_types_in(type_):
        found = {order for value in values for order in _orders_within(parser, value, part)}
        if not _are_alike({each for each in found if not each.is_single}):
            problem = "compares lists that may differ although they have the same members"
            if isinstance(node, ast.Name | ast.Tuple):  # the left side of `in`
                problem = "is compared with a list that may differ although it has the same members"
            instead = "put set(...) around each list to compare the members"
            parser.source.refuse(node, problem, instead)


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
