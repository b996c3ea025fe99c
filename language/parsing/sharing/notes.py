"""What the IR would forget about Python's objects: names, copies, and changes in place."""

import ast
import copy
import functools
from collections.abc import Iterable
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.rewriting.desugaring import written_out
from ionian.language.rewriting.origins import origin_of
from ionian.language.rewriting.templates import rest_after
from ionian.language.scope_bounds.inlining import NoteWithNames
from ionian.language.types import MapType, SeqType, SetType, Type, closure, content_of

COLLECTION = SetType | SeqType | MapType


@dataclass(frozen=True)
class Named(ir.Note):
    """The source reads a value by this name, at this place."""

    name: str
    place: ir.Place
    is_iterated: bool = False


@dataclass(frozen=True)
class EmptySet(ir.Note):
    """A local name holds this `set()`. It has no type, so the IR repeats it at each use."""

    name: str
    place: ir.Place


@dataclass(frozen=True)
class Copied(ir.Note):
    """Python makes a new collection. Unless the copy `is_deep`, it has the same entries."""

    place: ir.Place
    is_deep: bool = False


@dataclass(frozen=True)
class Frozen(ir.Note):
    """The value is a `frozenset`, which nothing can change."""


@dataclass(frozen=True)
class FixedObject(ir.Note):
    """The value is a set, a list or a dictionary of the file, the class or a default."""

    name: str


@dataclass(frozen=True)
class Listed(ir.Note):
    """The IR makes a set, but Python a list, which holds the very objects of its entries."""


@dataclass(frozen=True)
class OneValue(ir.Note):
    """All keys of this map have the same object, as after `dict.fromkeys`."""


@dataclass(frozen=True)
class Iterated(ir.Note):
    """Python evaluates this map once, before the `for` that sets the name. The IR repeats it."""

    name: str


@dataclass(frozen=True)
class OneNewEntry(ir.Note):
    """This map is `{**old, key: value}` (`idioms/rewrites.py`)."""


@dataclass(frozen=True, eq=False)
class SameAs(NoteWithNames):
    """Python uses the objects of another expression, which the IR has rebuilt or folded away."""

    original: ir.Expr


@dataclass(frozen=True, eq=False)
class Changed(NoteWithNames):
    """Python changes a collection in place, where the IR makes a new one.

    Attributes:
        target: The source text of the collection.
        instead: An assignment that makes a new collection in Python, too.
        operator: `|=` or the like, if the language defines it to make a new value. Else empty.
        is_inner: Whether the line has one more key than the IR, as in `self.x[a][b].add(c)`.
        sets_entry: Whether the line assigns to that entry, and so changes the map around it.
        of_name: The local name that is changed. None for a variable.
        read_in_loop: What the next iteration reads, if the line was in a loop.
    """

    place: ir.Place
    target: str
    instead: str
    operator: str = ""
    is_inner: bool = False
    sets_entry: bool = False
    of_name: ir.Expr | None = None
    read_in_loop: tuple[ir.Expr, ...] = ()


@dataclass(frozen=True, eq=False)
class Loop(ir.Note):
    """The `for` that a statement is a part of, before it was split or reordered."""

    place: ir.Place
    iterated: str
    binders: tuple[ir.Binder, ...]
    body: tuple[ir.Statement, ...]
    iterates_copy: bool


@functools.lru_cache(maxsize=1024)
def has_collection(type_: Type) -> bool:
    """Whether a value of a type may be, or contain, an object that Python can change."""
    return any(isinstance(part, COLLECTION) for part in closure([type_]))


def has_inner_collection(type_: Type) -> bool:
    """Whether the entries of a sequence may have such objects."""
    type_ = content_of(type_)
    return isinstance(type_, SeqType) and has_collection(type_.of)


def note_for(
    node: ast.expr, function: object, place: ir.Place, states: Iterable[str]
) -> ir.Note | None:
    """The note for an expression. `function` is what it calls, if that is a global name."""
    match node:
        case ast.Name(id=name) if not origin_of(node).made:
            return Named(name, place)
        case ast.Call() if function in (frozenset, tuple):
            return Frozen()
        case ast.Call() if function in (set, list, dict, copy.copy, copy.deepcopy):
            return Copied(place, is_deep=function is copy.deepcopy)
        case ast.Call(func=ast.Attribute(value=owner, attr="copy" | "fromkeys" as method)):
            if ast.unparse(owner).partition("(")[0] in (*states, "super"):
                return None  # a method of the protocol
            return Copied(place) if method == "copy" else OneValue()
        case ast.Subscript(slice=ast.Slice()) | ast.BinOp(right=ast.List() | ast.Tuple()):
            return Copied(place)
    return OneNewEntry() if origin_of(node).has_one_new_entry else None


def makes_collection(node: ast.expr, note: ir.Note | None) -> bool:
    """Whether an expression with this note makes a list, a dictionary or a copy."""
    is_literal = isinstance(node, ast.List | ast.ListComp | ast.Dict | ast.DictComp)
    return is_literal or isinstance(note, Copied | OneValue)


def noted[N: (ir.Expr, ir.Statement)](node: N, note: ir.Note) -> N:
    """A node with one more note."""
    return replace(node, notes=(*node.notes, note))


def noted_value(value: ir.Expr, note: ir.Note) -> ir.Expr:
    """A value with a note, if it has a collection. The note survives the unwrapping of Options."""
    if isinstance(value, ir.Some):
        return replace(value, value=noted_value(value.value, note))
    return noted(value, note) if has_collection(value.type) else value


def with_change(line: ast.stmt, place: ir.Place, block: list[ir.Statement]) -> list[ir.Statement]:
    """The IR of a line, with a note if the line changes a variable's collection in place."""
    last = block[-1] if block else None
    if not isinstance(last, ir.Store | ir.Insert | ir.Remove):
        return block
    match line:
        case ast.AugAssign(target=target):
            change = _augmented(line, place, last)
        case ast.Assign(targets=[ast.Subscript(value=ast.Subscript()) as target]):
            change = _new_entry(target, line.value, place)
        case (
            ast.Expr(value=ast.Call(func=ast.Attribute(target, method)) as call)
            | ast.Assign(value=ast.Call(func=ast.Attribute(target, "pop" as method)) as call)
        ) if instead := _without_method(call, target, method, last):
            change = Changed(place, ast.unparse(target), instead, is_inner=_is_inner(target))
        case ast.Delete([ast.Subscript(target) as deleted]) if rest := rest_after(deleted):
            text = ast.unparse(target)
            instead = f"{text} = {ast.unparse(rest)}"
            change = Changed(place, text, instead, is_inner=_is_inner(target))
        case _:
            return block
    if change is None:
        return block
    by_member = ir.Insert | ir.Remove  # `.update({a, b})` is one statement for each member
    return [noted(s, change) if s is last or isinstance(s, by_member) else s for s in block]


def _is_inner(target: ast.expr) -> bool:
    return isinstance(target, ast.Subscript) and isinstance(target.value, ast.Subscript)


def _augmented(line: ast.AugAssign, place: ir.Place, last: ir.Statement) -> Changed | None:
    target, longer = line.target, written_out(line)
    if isinstance(last, ir.Store):
        type_ = content_of(last.value.type)
        if isinstance(type_, MapType):
            type_ = content_of(type_.value)
        if not isinstance(type_, SetType | SeqType):
            return _new_entry(target, longer.value, place) if _is_inner(target) else None
    operator = operator_of(line)
    return Changed(place, ast.unparse(target), ast.unparse(longer), operator, _is_inner(target))


def operator_of(line: ast.AugAssign) -> str:
    """The operator of a line, such as `|=`. Empty for `+= [entry]`, which only suits a list."""
    operator = ast.unparse(ast.AugAssign(ast.Name(""), line.op, ast.Name(""))).strip()
    has_list = any(isinstance(part, ast.List) for part in ast.walk(line.value))
    return "" if operator == "+=" and has_list else operator


def _new_entry(target: ast.expr, value: ast.expr, place: ir.Place) -> Changed:
    assert isinstance(target, ast.Subscript)
    row = ast.unparse(target.value)
    instead = f"{row} = {ast.unparse(ast.Dict([None, target.slice], [target.value, value]))}"
    return Changed(place, row, instead, is_inner=True, sets_entry=True)


def _without_method(call: ast.Call, target: ast.expr, method: str, last: ir.Statement) -> str:
    """The assignment for a method that changes its object. Empty for any other method."""
    type_ = content_of(last.value.type) if isinstance(last, ir.Store) else None
    is_list = isinstance(content_of(type_.value) if isinstance(type_, MapType) else type_, SeqType)
    text, given = ast.unparse(target), ", ".join(map(ast.unparse, call.args))
    new = {
        "add": f"{text} | {{{given}}}",
        "discard": f"{text} - {{{given}}}",
        "remove": f"{text} - {{{given}}}",
        "update": f"{text} | set({given})",
        "append": f"{text} + [{given}]",
        "extend": f"{text} + ({given})",
        "pop": f"{text}.tail" if given else f"{text}[:-1]",
        "clear": "[]" if is_list else "set()",
    }
    return f"{text} = {new[method]}" if method in new else ""
