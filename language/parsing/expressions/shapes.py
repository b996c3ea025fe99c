"""Checks a class pattern or a tuple pattern against the type of its subject.

All that remains of such a pattern at run time is a test for None (`rewriting/patterns.py`).
"""

import ast

from ionian.language import ir
from ionian.language.parsing.context import Parser
from ionian.language.rewriting.origins import Shape
from ionian.language.scope_bounds.conditions import TRUE, negated
from ionian.language.source import count
from ionian.language.types import (
    BOOL,
    EnumType,
    NoneType,
    OptionType,
    RecordType,
    SeqType,
    SortType,
    TupleType,
    Type,
    WindowType,
    content_of,
)


def has_shape(parser: Parser, subject: ast.expr, shape: Shape) -> ir.Expr:
    """Whether a subject has the class, or the length, that a pattern demands."""
    local = parser.env.locals.get(subject.id) if isinstance(subject, ast.Name) else None
    if local and local[0] in parser.env.choices:
        # The members that tie need not agree on more than the pattern reads.
        type_ = local[1]
        value = parser.presence(subject) or TRUE
    else:
        value = parser.parse(subject)
        type_ = value.type
    if type_ == NoneType():
        return ir.Const(type=BOOL, value=False)
    _check(parser, content_of(type_), shape)
    if not isinstance(value.type, OptionType):
        return parser.after_evaluating([value], ir.Const(type=BOOL, value=True))
    place = parser.source.place(shape.pattern)
    return negated(ir.IsNone(type=BOOL, option=value, place=place), place)


def _check(parser: Parser, type_: Type, shape: Shape) -> None:
    refuse = parser.source.refuse
    pattern = shape.pattern
    if isinstance(pattern, ast.MatchSequence):
        if isinstance(type_, SeqType | WindowType):
            instead = "test the sequence with `if`, and read its .head, .tail or entries"
            refuse(pattern, f"is a pattern for a tuple, but the value has type {type_}", instead)
        if isinstance(type_, TupleType) and shape.fits_length(len(type_.parts)):
            return
    elif isinstance(type_, SortType | EnumType | RecordType) and type_.cls is shape.cls:
        return
    instead = "capture the value with a name, below `case None:` if it is an Option"
    if isinstance(type_, TupleType):
        instead = f"write a tuple of {count(len(type_.parts), 'pattern')}"
    elif isinstance(type_, RecordType):
        instead = f"write {type_}({type_.fields[0][0]}=...)"
    refuse(pattern, f"is not a pattern for a value of type {type_}", instead)
