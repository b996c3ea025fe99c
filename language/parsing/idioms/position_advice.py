"""The advice for Python that counts entries from 0: `.index`, `enumerate` and `range`.

A position is one higher than Python's index. It is the right number in `log[i]`, but a slice counts
entries as in Python. So to put a position in the place of `log.index(x)` would turn
`log[: log.index(x)]`, which drops x, into a slice that keeps x, and could hide a bug. Each piece of
advice here either has Python's value, or says where the number must be corrected.
"""

import ast
import itertools
from typing import NoReturn

from ionian.language.parsing.context import Parser
from ionian.language.rewriting.templates import names_in
from ionian.language.source import text_as_owner

ONE_HIGHER = "the new i is one higher, so keep log[i], but subtract 1 elsewhere, as in log[: i - 1]"
"""Precedes the advice for a loop over positions."""

_COUNTS_FROM_0 = "would count from 0, but positions count from 1"


def index_call_in(index: ast.expr) -> ast.Call | None:
    """The call in an index such as `log.index(x)` or `log.index(x) + 1`."""
    match index:
        case ast.Call(ast.Attribute(attr="index"), [_], []):
            return index
        case ast.BinOp(left, ast.Add() | ast.Sub(), ast.Constant()):
            return index_call_in(left)
        case ast.BinOp(ast.Constant(), ast.Add(), right):
            return index_call_in(right)
    return None


def refuse_index_call(
    parser: Parser, call: ast.Call, *, is_list: bool, as_position: bool
) -> NoReturn:
    """Refuse `log.index(x)`. `as_position` says that its result only selects an entry."""
    assert isinstance(call.func, ast.Attribute)
    owner = call.func.value
    if is_list:
        declaration = f"entries: Seq[Index, T] = {ast.unparse(owner)}"
        instead = f"a list has no rewrite; declare `{declaration}`, and search that"
        parser.source.refuse(call, _COUNTS_FROM_0, instead)
    taken = names_in(call)
    candidates = itertools.chain(["at"], (f"at_{number}" for number in itertools.count(2)))
    at = next(name for name in candidates if name not in taken)
    entry = ast.Subscript(owner, ast.Name(at))
    test = ast.unparse(ast.Compare(entry, [ast.Eq()], call.args))
    matches = f"for {at} in {text_as_owner(owner)}.indices() if {test}"
    if as_position:
        parser.source.refuse(call, _COUNTS_FROM_0, f"write min({at} {matches})")
    instead = (
        "add 1 wherever you use the result as in log[i]; "
        f"for Python's number, as in a slice, write min({at} - 1 {matches})"
    )
    parser.source.refuse(call, _COUNTS_FROM_0, instead)


def instead_of_range(stop: ast.expr) -> str:
    """The advice for a range of positions that begins at 0."""
    end = ast.unparse(ast.BinOp(stop, ast.Add(), ast.Constant(1)))
    return f"{ONE_HIGHER}; write range(1, {end})"
