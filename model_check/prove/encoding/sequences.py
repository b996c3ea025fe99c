"""Translates the operations that make sequences and windows."""

from typing import TYPE_CHECKING

from ionian.language import ir
from ionian.language.types import SeqType, WindowType
from ionian.model_check.prove.encoding.environment import Frame, Naming
from ionian.model_check.prove.encoding.offsets import (
    declare_offsets,
    is_prefix,
    minus,
    plus,
    skipped_by,
)
from ionian.model_check.prove.encoding.sorts import fold_if, le, lt, same
from ionian.model_check.prove.encoding.values import Entries, choose

if TYPE_CHECKING:
    from ionian.model_check.prove.encoding.formulas import Formulas


def new_sequence(formulas: Formulas, expr: ir.Expr, frame: Frame, naming: Naming) -> Entries:
    """The value of an operation on a sequence."""
    type_ = expr.type
    assert isinstance(type_, (SeqType, WindowType))
    match expr:
        case ir.Append(sequence=sequence, entry=entry):
            old, added = (
                formulas.value_as(Entries, sequence, frame, naming),
                formulas.value(entry, frame, naming),
            )
            last = naming.after(old.last)
            return Entries(
                type_, old.after, last, lambda i: choose(same(i, last), added, old.at(i))
            )
        case ir.Slice(sequence=sequence, after=after, last=last_expr):
            old = formulas.value_as(Entries, sequence, frame, naming)
            low, high = formulas.term(after, frame, naming), formulas.term(last_expr, frame, naming)
            # An axiom says that no window ends before it begins. This must also hold in a
            # branch that is not taken.
            return Entries(type_, low, fold_if(le(low, high), high, low), old.at)
        case ir.Part(sequence=sequence, last=last_expr):
            old = formulas.value_as(Entries, sequence, frame, naming)
            last = formulas.term(last_expr, frame, naming)
            if is_prefix(expr):
                return Entries(type_, old.after, last, old.at)
            declare_offsets(formulas.universe, type_.index)
            skipped = formulas.term(skipped_by(expr), frame, naming)
            return Entries(
                type_, old.after, minus(last, skipped), lambda i: old.at(plus(i, skipped))
            )
        case ir.Splice(sequence=sequence, at=at, window=window):
            old, new = (
                formulas.value_as(Entries, sequence, frame, naming),
                formulas.value_as(Entries, window, frame, naming),
            )
            cut = formulas.term(at, frame, naming)
            return Entries(
                type_, old.after, new.last, lambda i: choose(lt(i, cut), old.at(i), new.at(i))
            )
        case ir.Extend(sequence=sequence, window=window):
            old, new = (
                formulas.value_as(Entries, sequence, frame, naming),
                formulas.value_as(Entries, window, frame, naming),
            )
            last = fold_if(le(old.last, new.last), new.last, old.last)
            return Entries(
                type_, old.after, last, lambda i: choose(le(i, old.last), old.at(i), new.at(i))
            )
    raise AssertionError(expr)
