"""Reads `del log[n:]` as an assignment, and gives advice on slices and on other uses of `del`."""

import ast

from ionian.language.errors import SpecWarning
from ionian.language.parsing.context import Parser
from ionian.language.parsing.idioms.position_advice import index_call_in
from ionian.language.rewriting.desugaring import used_as
from ionian.language.rewriting.origins import ORIGINS, origin_of
from ionian.language.rewriting.templates import assignment, rest_after
from ionian.language.types import MapType, OptionType, SeqType


def deletion(parser: Parser, target: ast.Subscript) -> ast.Assign | None:
    """The assignment for a `del` of one end of a variable's sequence. None for any other."""
    owner = target.value
    rest = rest_after(target)
    if rest is None or isinstance(owner, ast.Name) or parser.find_fixed(owner):
        return None
    if not isinstance(parser.type_of(owner), SeqType):
        return None
    ORIGINS[rest] = origin_of(rest)._replace(is_rest=True)
    meant = assignment(used_as(owner, ast.Store()), rest)
    warn_of_lower_bound(parser, target, f"if you mean that, write `{ast.unparse(meant)}`")
    return meant


def warn_of_lower_bound(parser: Parser, node: ast.Subscript, instead: str) -> None:
    """In a list, `log[i:]` begins with `log[i]`. Positions count from 1, so here it does not."""
    assert isinstance(node.slice, ast.Slice)
    lower = node.slice.lower
    if lower is None or origin_of(node).is_rest or isinstance(lower, ast.UnaryOp):
        return
    written = parser.signed_number(lower)
    if written is not None and written <= 0:
        return
    found = (
        f"`{ast.unparse(node)}` begins after position `{ast.unparse(lower)}`, "
        "because the bounds of a slice count entries, as in a list"
    )
    place = parser.source.place(node)
    # The parser may read a line several times.
    parser.definitions.warnings.setdefault(
        place, SpecWarning(found, instead, place.file, place.line)
    )


def instead_of_deletion(parser: Parser, line: ast.Delete) -> str:
    """What to write for a `del` that the language refuses."""
    target, *others = line.targets
    if others:
        return "write one `del` on each line"
    if not isinstance(target, ast.Subscript):
        return "remove the line, or assign a new value"
    match None if parser.find_fixed(target.value) else parser.type_of(target.value):
        case MapType(value=OptionType()):
            return f"a map has every key: write {ast.unparse(target)} = None"
        case MapType():
            return (
                f"a map has every key: let it hold Options, and write {ast.unparse(target)} = None"
            )
        case SeqType() if not isinstance(target.slice, ast.Slice):
            return _instead_of_deleting_entry(parser, target)
        case SeqType() if rest := rest_after(target):
            return f"write {ast.unparse(target.value)} = {ast.unparse(rest)}"
        case SeqType():
            return instead_of_splice(target, None)
    return "there is no rewrite, because this value cannot change"


def _instead_of_deleting_entry(parser: Parser, target: ast.Subscript) -> str:
    owner = ast.unparse(target.value)
    match parser.signed_number(target.slice):
        case 0:
            return f"write {owner} = {owner}.tail"
        case -1:
            return f"write {owner} = {owner}[:-1]"
        case int(index) if index < 0:
            return f"write {owner} = {owner}[:{index}] + {owner}[{index + 1}:]"
    position = ast.unparse(target.slice)
    if index_call_in(target.slice):  # it counts from 0, and so does its own rewrite in a slice
        return f"write {owner} = {owner}[:{position}] + {owner}[{position} + 1:]"
    before = ast.unparse(ast.BinOp(target.slice, ast.Sub(), ast.Constant(1)))
    return f"positions count from 1: write {owner} = {owner}[:{before}] + {owner}[{position}:]"


def instead_of_splice(target: ast.Subscript, entries: ast.expr | None) -> str:
    """What to write for `log[a:b] = entries`, or without entries, for `del log[a:b]`."""
    bounds = target.slice
    assert isinstance(bounds, ast.Slice)
    if bounds.step:
        return "there is no rewrite for a slice with a step"
    pieces: list[ast.expr] = [entries] if entries else []
    if bounds.lower:
        pieces.insert(0, ast.Subscript(target.value, ast.Slice(upper=bounds.lower)))
    if bounds.upper:
        pieces.append(ast.Subscript(target.value, ast.Slice(lower=bounds.upper)))
    joined, *others = pieces
    for piece in others:
        joined = ast.BinOp(joined, ast.Add(), piece)
    condition = "if the bounds are in order, " if bounds.lower and bounds.upper else ""
    return f"{condition}write {ast.unparse(target.value)} = {ast.unparse(joined)}"
