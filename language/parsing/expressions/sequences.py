"""Parses lists, and the entries of sequences: `[a]`, `log[i]`, `log[-1]`.

Positions count from 1, and Python's indices from 0. Both count alike from the end. So an index
from the end is accepted, and one that could mean two things is refused.
"""

import ast

from ionian.language import ir, values
from ionian.language.declarations.annotations import read_type
from ionian.language.errors import SpecError
from ionian.language.parsing.context import Parser, Part
from ionian.language.parsing.expressions.coercions import moved
from ionian.language.parsing.expressions.slices import FURTHEST_FROM_END, slice_of
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.position_advice import index_call_in, refuse_index_call
from ionian.language.source import text_as_owner
from ionian.language.types import SeqType, SortType, Type, WindowType, content_of


class Sequences(Part):
    """Turns the uses of sequences that look like those of lists into IR."""

    def literal(self, node: ast.List | ast.Tuple, expected: Type | None) -> ir.Expr:
        """`[a, b]`, which takes its type from its place."""
        type_ = expected and content_of(expected)
        if not isinstance(type_, SeqType):
            problem = f"the list `{ast.unparse(node)}` is not used as a Seq here"
            members = ast.unparse(ast.Set(node.elts)) if node.elts else "set()"
            instead = f"write {members} for a set, or assign it to a name of a type Seq[Index, T]"
            self.source.error(node, problem, instead)
        place = self.source.place(node)
        return self.appended(ir.EmptySeq(type=type_, place=place), node)

    def appended(self, sequence: ir.Expr, entries: ast.List | ast.Tuple) -> ir.Expr:
        """`sequence + [a, b]`."""
        type_, place = sequence.type, self.source.place(entries)
        assert isinstance(type_, SeqType)
        self.parser.convert(entries, type_)
        for node in entries.elts:
            entry = self.parser.kept(node, type_.of)
            sequence = ir.Append(type=type_, sequence=sequence, entry=entry, place=place)
        return sequence

    def subscript(self, node: ast.Subscript, sequence: ir.Expr) -> ir.Expr:
        """An entry or a slice."""
        type_, text = sequence.type, text_as_owner(node.value)
        assert isinstance(type_, SeqType | WindowType)
        last = ir.Bound(type=type_.index, sequence=sequence, which="last", place=sequence.place)
        if isinstance(node.slice, ast.Slice):
            return slice_of(self.parser, node, node.slice, sequence)
        if back := self._from_end(node.slice):
            return ir.At(type=type_.of, sequence=sequence, position=moved(last, 1 - back))
        lists.refuse_position(self.parser, node, sequence)
        if ast.unparse(node.slice) == f"len({ast.unparse(node.value)}) - 1":
            problem = f"positions count from 1, so `{ast.unparse(node)}` is not the last entry"
            instead = f"write {text}[-1] for the last entry, or {text}[-2] for the one before it"
            self.source.error(node, problem, instead)
        try:
            position = self.position(node.slice, type_.index)
        except SpecError:
            self._refuse_index_call(node.slice)
            raise
        return ir.At(type=type_.of, sequence=sequence, position=position)

    def _refuse_index_call(self, index: ast.expr) -> None:
        """Here, `.index` needs other advice than in a slice."""
        call = index_call_in(index)
        if call is None or not isinstance(call.func, ast.Attribute):
            return
        try:
            searched = self.parser.trial(call.func.value)
        except SpecError:
            return  # a method of the protocol may be called `index` too
        if isinstance(searched.type, SeqType):
            is_list = lists.may_be_listed(self.parser, searched)
            refuse_index_call(self.parser, call, is_list=is_list, as_position=True)

    def position(self, node: ast.expr, index: SortType, least: int = 1) -> ir.Expr:
        """A position in a sequence."""
        number = self.parser.signed_number(node)
        if number is None:
            return self.parser.parse(node, index)
        if number < least:
            instead = "positions count from 1: write 1 for the first entry"
            self.source.error(node, f"a sequence has no entry at {number}", instead)
        return self.definitions.element(index, number, self.source.place(node))

    def _from_end(self, node: ast.expr) -> int:
        """2 for the index -2. It is 0 for anything but a negative number."""
        if (number := self.parser.signed_number(node)) is None or number >= 0:
            return 0
        if number < -FURTHEST_FROM_END:
            problem = f"an index cannot be below -{FURTHEST_FROM_END}"
            self.source.error(node, problem, "compute the position from the sequence's .last")
        return -number


def empty_sequence(parser: Parser, node: ast.expr, expected: Type | None) -> ir.Expr | None:
    """`Seq.empty(Index)` where the context knows the type of the entries, else None."""
    if not (isinstance(expected, SeqType) and isinstance(node, ast.Call)):
        return None
    match node.func:
        case ast.Attribute(owner, "empty") if parser.global_value(owner) is values.Seq:
            is_plain = len(node.args) == 1 and not node.keywords
            if not is_plain or read_type(parser.source, node.args[0]) != expected.index:
                instead = f"write Seq.empty({expected.index})"
                parser.source.refuse(node, f"is not of type {expected}", instead)
            return ir.EmptySeq(type=expected, place=parser.source.place(node))
    return None


def end_of(sequence: ir.Expr, type_: SeqType, which: str, place: ir.Place) -> ir.Expr:
    """The first entry of a sequence, or all others."""
    if which == "head":
        first = ir.Const(type=type_.index, value=1)
        return ir.At(type=type_.of, sequence=sequence, position=first, place=place)
    second = ir.Const(type=type_.index, value=2)
    last = ir.Bound(type=type_.index, sequence=sequence, which="last", place=place)
    return ir.Part(type=type_, sequence=sequence, first=second, last=last, place=place)
