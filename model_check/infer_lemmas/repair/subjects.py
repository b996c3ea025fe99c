"""What a guess is about: an entry or a member of a variable, with the terms that it gives."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import (
    BOOL,
    EnumType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    WindowType,
    is_ordered,
)
from ionian.model_check.infer_lemmas.language.formulas import is_there, negated
from ionian.model_check.infer_lemmas.repair.expressions import instantiated, new_binder, renamed


@dataclass(frozen=True)
class Term:
    """An expression that has a value under some conditions.

    A claim about it assumes those in `given`, and may either assume or claim those in `needs`.
    """

    expr: ir.Expr
    given: tuple[ir.Expr, ...] = ()
    needs: tuple[ir.Expr, ...] = ()

    def parts(self) -> Iterator[Term]:
        """The term itself, and what is within it."""
        yield self
        match self.expr.type:
            case OptionType(of=of):
                inner = ir.Unwrap(type=of, option=self.expr)
                yield from Term(inner, self.given, (*self.needs, is_there(self.expr))).parts()
            case RecordType(fields=fields):
                for name, type_ in fields:
                    field = ir.Field(type=type_, record=self.expr, name=name)
                    yield from replace(self, expr=field).parts()
            case SeqType(index=index) | WindowType(index=index):
                yield replace(self, expr=ir.Bound(type=index, sequence=self.expr, which="last"))


@dataclass(frozen=True)
class Subject:
    """A `value` of a variable, for all values of some loops under some conditions."""

    variable: str
    binders: tuple[ir.Binder, ...]
    value: ir.Expr
    conditions: tuple[ir.Expr, ...] = ()

    @cached_property
    def terms(self) -> list[Term]:
        """Its keys, its value and their parts. No claim says that one of these has a value."""
        roots = dict.fromkeys([*(each.as_name for each in self.binders), self.value])
        parts = (part for root in roots for part in Term(root).parts())
        return [Term(part.expr, given=part.needs) for part in parts]

    def copy(self) -> Subject:
        """The same with new names, so that one lemma can have both."""
        binders, values = renamed(self.binders, {})
        value, *conditions = (instantiated(each, values) for each in (self.value, *self.conditions))
        return Subject(self.variable, binders, value, tuple(conditions))

    def where(self, condition: ir.Expr) -> Subject:
        """The same under a further condition."""
        return replace(self, conditions=(*self.conditions, condition))


def read(variable: ir.Variable, keys: tuple[ir.Expr, ...]) -> ir.Read:
    """An entry of a map, or the value of any other variable."""
    return ir.Read(type=variable.value_type, variable=variable.name, keys=keys)


def zero(like: ir.Expr) -> ir.Const:
    """The least element of an expression's sort."""
    return ir.Const(type=like.type, value=0)


def cases(term: ir.Expr) -> list[ir.Expr]:
    """The tests for each value of a flag or an enumeration. None for other types."""
    if isinstance(term.type, EnumType):
        members = range(len(term.type.members))
        return [compare(term, "==", ir.Const(type=term.type, value=each)) for each in members]
    return [term, negated(term)] if term.type == BOOL else []


def subjects_of(variable: ir.Variable) -> Iterator[Subject]:
    """All entries or members of a variable, and those that its own values single out."""
    keys = tuple(map(new_binder, variable.keys))
    entry = read(variable, tuple(each.as_name for each in keys))
    whole = Subject(variable.name, keys, entry)
    match entry.type:
        case SetType(of=of):
            member = new_binder(of, ir.SetDomain(entry))
            whole = Subject(variable.name, (*keys, member), member.as_name)
        case SeqType(index=index, of=of) | WindowType(index=index, of=of):
            position = new_binder(index, ir.IndexDomain(entry))
            at = ir.At(type=of, sequence=entry, position=position.as_name)
            yield Subject(variable.name, (*keys, position), at)
        case OptionType():
            whole = whole.where(is_there(entry))
        case type_ if is_ordered(type_):
            yield whole.where(compare(entry, ">", zero(entry)))  # 0 often means "not yet"
    yield whole
    yield from (whole.where(case) for term in whole.terms for case in cases(term.expr))
