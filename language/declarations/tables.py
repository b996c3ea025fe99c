"""Builds the IR of fixed tables and literal maps from comparisons, which every engine has.

A table is a list of rows. Each row has one test for each key, such as `n == 2`. Rows with the same
first test share it. Long lists are halved, because all engines recurse over expressions.
"""

import itertools
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.types import (
    BOOL,
    EnumType,
    SortType,
    Type,
    elements_of,
    number_of_elements,
)

_LONGEST = 8
"""The most tests that follow each other on one level."""


@dataclass(frozen=True)
class Row:
    """A value, and the tests that the keys must pass for it."""

    tests: tuple[ir.Expr, ...]
    value: ir.Expr


def has_row(rows: Sequence[tuple[ir.Expr, ...]]) -> ir.Expr:
    """The condition that the keys pass all tests of some row."""
    rests: dict[ir.Expr, list[tuple[ir.Expr, ...]]] = {}
    for first, *rest in rows:
        rests.setdefault(first, []).append(tuple(rest))
    cases = [
        ir.Junction(type=BOOL, operator="and", operands=(first, has_row(rest)))
        if rest[0]
        else first
        for first, rest in rests.items()
    ]
    return _any_of(cases)


def _any_of(cases: Sequence[ir.Expr]) -> ir.Expr:
    if len(cases) > _LONGEST:
        cases = [_any_of(cases[: len(cases) // 2]), _any_of(cases[len(cases) // 2 :])]
    if len(cases) > 1:
        return ir.Junction(type=BOOL, operator="or", operands=tuple(cases))
    return cases[0] if cases else ir.Const(type=BOOL, value=False)


def value_of_row(rows: Sequence[Row], default: ir.Expr | None = None) -> ir.Expr:
    """The value of the row whose tests the keys pass. Without a default, one row must match."""
    if rows and not rows[0].tests:
        return rows[0].value
    rests: dict[ir.Expr, list[Row]] = {}
    for row in rows:
        rests.setdefault(row.tests[0], []).append(Row(row.tests[1:], row.value))
    return _choice([(test, value_of_row(rest, default)) for test, rest in rests.items()], default)


def _choice(cases: Sequence[tuple[ir.Expr, ir.Expr]], default: ir.Expr | None) -> ir.Expr:
    if not cases:
        assert default is not None
        return default
    if len(cases) == 1 and default is None:
        return cases[0][1]
    cut = len(cases) // 2 if len(cases) > _LONGEST else 1
    then, otherwise = _choice(cases[:cut], None), _choice(cases[cut:], default)
    condition = _any_of([test for test, _ in cases[:cut]])
    return ir.Conditional(type=then.type, condition=condition, then=then, otherwise=otherwise)


def missing_key(table: ir.Table, sizes: Mapping[type, int]) -> str:
    """The first key of a scope that a table lacks, as a spec writes it. Empty if it lacks none."""
    numbers = (range(number_of_elements(key, sizes)) for key in table.keys)
    for row in itertools.product(*numbers):
        if row not in table.rows:
            parts = [_written(key, number) for key, number in zip(table.keys, row, strict=True)]
            return parts[0] if len(parts) == 1 else f"({', '.join(parts)})"
    return ""


def _written(type_: Type, number: int) -> str:
    if isinstance(type_, SortType):
        return f"{type_}({number})"
    if isinstance(type_, EnumType):
        return f"{type_}.{type_.members[number]}"
    return str(elements_of(type_, {})[number])
