"""Compares the values of a mapping function with the types of the spec, before anything runs.

At run time, a record in the wrong place looks like a step that the spec forbids, and the verdict
would blame the code. One number for another is found only then, because the code has no sorts.
"""

import ast
from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from ionian.language import types
from ionian.language.errors import nearest_or


class Mismatch(NamedTuple):
    """An expression that cannot have the type of its place."""

    at: ast.expr
    problem: str


def mismatches(
    node: ast.expr,
    wanted: types.Type,
    constants: Mapping[ast.expr, object],
    assigned: Mapping[str, ast.expr],
    of_the_code: Collection[str] = (),
) -> Iterator[Mismatch]:
    """Check a value, and the fields of its records. `assigned` has the value of each local name.

    A field of the code may hold one of the records `of_the_code`.
    """
    if isinstance(wanted, types.OptionType):
        wanted = wanted.of
    record = wanted if isinstance(wanted, types.RecordType) else None
    match node:
        case ast.Name(name) if name in assigned and node not in constants:
            yield from mismatches(assigned[name], wanted, constants, assigned, of_the_code)
        case ast.IfExp(_, then, otherwise):
            yield from mismatches(then, wanted, constants, assigned, of_the_code)
            yield from mismatches(otherwise, wanted, constants, assigned, of_the_code)
        case ast.Call(function, arguments) if record and constants.get(function) is record.cls:
            for argument, (_, of) in zip(arguments, record.fields, strict=True):
                yield from mismatches(argument, of, constants, assigned, of_the_code)
        case ast.Attribute() if record and record.name in of_the_code:
            pass
        case _ if _is_record(node, constants) or (record and _is_plain(node)):
            advice = f"a plain value for `{wanted}`"
            if record:
                advice = f"`{record.name}({', '.join(name for name, _ in record.fields)})`"
            yield Mismatch(node, f"`{ast.unparse(node)}` has the wrong type; write {advice}")


def type_of_part(whole: types.Type, part: ast.Attribute | ast.Subscript) -> types.Type | Mismatch:
    """The type of a field or an entry of one of the spec's values."""
    whole = whole.of if isinstance(whole, types.OptionType) else whole
    shown = f"`{ast.unparse(part.value)}`"
    if isinstance(part, ast.Subscript):
        if isinstance(whole, types.SeqType):
            return whole.of
        return Mismatch(part, f"{shown} is not a log; remove the last index")
    fields: dict[str, types.Type] = {}
    if isinstance(whole, types.RecordType):
        fields = dict(whole.fields)
    elif isinstance(whole, types.SeqType):
        fields = {"last": whole.index}
    if part.attr in fields:
        return fields[part.attr]
    otherwise = f"write one of {', '.join(fields)}" if fields else "remove that"
    advice = nearest_or(part.attr, fields, otherwise)
    return Mismatch(part, f"{shown} has no field `{part.attr}`; {advice}")


def _is_record(node: ast.expr, constants: Mapping[ast.expr, object]) -> bool:
    return isinstance(node, ast.Call) and node.func in constants


def _is_plain(node: ast.expr) -> bool:
    """False if in doubt: a variable of the spec, or a field of a local name, may be a record."""
    match node:
        case ast.Constant(value):
            return value is not None
        case ast.Attribute(ast.Name(name)):
            return name in ("node", "m")
        case ast.Attribute(whole):
            return _is_plain(whole)
    return isinstance(node, ast.BinOp | ast.Compare | ast.Call)
