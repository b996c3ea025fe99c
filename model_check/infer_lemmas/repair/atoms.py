"""The simple claims about a subject: comparisons, memberships and calls of helpers."""

import itertools
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.scope_bounds.conditions import TRUE, compare
from ionian.language.types import (
    BOOL,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    is_ordered,
)
from ionian.model_check.infer_lemmas.language.formulas import is_there, joined, negated, quantified
from ionian.model_check.infer_lemmas.repair.expressions import distinct_choices, new_binder
from ionian.model_check.infer_lemmas.repair.subjects import Subject, Term, cases, read, zero


@dataclass(frozen=True)
class Atom:
    """A claim, and the premises under which it has a value."""

    premises: tuple[ir.Expr, ...]
    claim: ir.Expr


def atom(claim: ir.Expr, *terms: Term | None, assumes: bool = False) -> Atom:
    """A claim about some terms. It either `assumes` what they need, or claims that too."""
    given = tuple(each for term in terms if term for each in term.given)
    needs = tuple(each for term in terms if term for each in term.needs)
    return Atom((*given, *needs), claim) if assumes else Atom(given, joined("and", [*needs, claim]))


def comparisons(own: Iterable[Term], others: Sequence[Term]) -> Iterator[Atom]:
    """The comparisons of each own term with each other one. None counts as the least value."""
    for left in own:
        for right in others:
            if left.expr.type != right.expr.type or left == right:
                continue
            sign = {each: compare(left.expr, each, right.expr) for each in ("==", "<=", "<", ">=")}
            yield atom(sign["=="], left, right)
            if right.needs:
                yield atom(sign["=="], left, right, assumes=True)
            if is_ordered(left.expr.type):
                yield from (atom(sign[each], left, right) for each in ("<=", "<"))
                yield atom(sign[">="], left, right, assumes=True)
            elif isinstance(left.expr.type, SortType):
                yield atom(negated(sign["=="]), left, right, assumes=True)


def links(
    partner: Subject, subject: Subject, signs: Sequence[str]
) -> Iterator[tuple[list[ir.Compare], list[Term]]]:
    """The ways to tie a partner's parts to a subject, each with the parts that stay open."""
    parts = [term for term in partner.terms if isinstance(term.expr.type, SortType)]

    def ways(part: Term) -> list[ir.Compare | None]:
        own = (t.expr for t in subject.terms if t.expr.type == part.expr.type and not t.given)
        usable = ("==", *signs) if is_ordered(part.expr.type) else ("==",)
        return [
            None,
            *(compare(part.expr, s, each) for each in own for s in usable if not part.given),
        ]

    for choice in filter(any, itertools.product(*map(ways, parts))):
        fixed = [link.left for link in choice if link and link.operator == "=="]
        yield [link for link in choice if link], [each for each in parts if each.expr not in fixed]


class Vocabulary:
    """The terms near a subject: the entries that its terms select, and the values of helpers."""

    def __init__(self, spec: ir.ProtocolIR, subject: Subject, new: Collection[str]) -> None:
        self.own = subject.terms
        types = {term.expr.type for term in self.own}
        lacking = {key for each in spec.variables for key in each.keys} - types
        entries = [term for term in _entries(spec, self.own) if term not in self.own]
        # A node's current term selects entries too, unless the subject has a term of its own.
        self._keys = [*self.own, *(term for term in entries if term.expr.type in lacking)]
        entries = [part for each in _entries(spec, self._keys) for part in each.parts()]
        entries = [each for each in entries if all(each.expr != own.expr for own in self.own)]
        self.new = [term for term in entries if ir.reads(term.expr).intersection(new)]
        """The entries of new variables, with their parts."""
        self._helpers = _helpers(spec)
        self.near = entries
        values = [term for term in self._calls() if term.expr.type != BOOL]
        self.near = [*entries, *values, *self._at_positions()]

    def fitting(self, type_: Type) -> list[Term]:
        """The terms that may fill a field or a parameter."""
        if isinstance(type_, SeqType):
            return [term for term in (*self.own, *self.near) if term.expr.type == type_]
        found = []
        for term in dict.fromkeys([*self._keys, *self.new]):
            if term.expr.type == type_:
                found.append(term)
            elif OptionType(term.expr.type) == type_ and not isinstance(term.expr, ir.Unwrap):
                found.append(Term(ir.Some(type=type_, value=term.expr), term.given, term.needs))
        return found or ([Term(TRUE)] if type_ == BOOL else [])

    def atoms(self) -> Iterator[Atom]:
        """All claims about the subject."""
        yield from comparisons(self.own, [*self.own, *self.near])
        for term in self.own:
            if is_ordered(term.expr.type):
                yield from (atom(compare(term.expr, o, zero(term.expr)), term) for o in (">", "=="))
        for term in (*self.own, *self.near):
            tests = [is_there(term.expr)] if isinstance(term.expr.type, OptionType) else []
            for test in tests or cases(term.expr):
                yield from (atom(test, term), atom(negated(test), term))
            if isinstance(term.expr.type, SetType):
                yield from self._memberships(term.expr, term.expr.type.of)
        yield from (atom(call.expr, call) for call in self._calls() if call.expr.type == BOOL)

    def _memberships(self, members: ir.Expr, of: Type) -> Iterator[Atom]:
        """That a set has a term, or a record with as many of the terms as fit."""
        for term in self.fitting(of):
            test = ir.Member(type=BOOL, element=term.expr, set=members)
            yield from (atom(test, term), atom(negated(test), term))
        if not isinstance(of, RecordType):
            return
        choices = list(distinct_choices([*self.fitting(type_), None] for _, type_ in of.fields))
        fewest = min(choice.count(None) for choice in choices)
        for choice in (each for each in choices if each.count(None) == fewest and any(each)):
            values = {name: t.expr for (name, _), t in zip(of.fields, choice, strict=True) if t}
            if fewest:
                some = new_binder(of, ir.SetDomain(members))
                fields = (
                    ir.Field(type=v.type, record=some.as_name, name=n) for n, v in values.items()
                )
                links = [compare(field, "==", values[field.name]) for field in fields]
                yield atom(quantified("any", [some], joined("and", links)), *choice)
            else:
                record = ir.RecordExpr(type=of, fields=tuple(values.values()))
                yield atom(ir.Member(type=BOOL, element=record, set=members), *choice)

    def _calls(self) -> Iterator[Term]:
        """A test may lack one argument. It is then true for some element."""
        for helper in self._helpers:
            types = [type_ for _, type_ in helper.parameters]
            some = [new_binder(t) for t in types if isinstance(t, SortType) and not self.fitting(t)]
            if len(some) > (helper.body.type == BOOL and len(types) > 1):
                continue
            options = (
                self.fitting(t) or [Term(b.as_name) for b in some if b.type == t] for t in types
            )
            for choice in distinct_choices(options):
                arguments = tuple(term.expr for term in choice)
                call = ir.Call(type=helper.body.type, helper=helper, arguments=arguments)
                given = tuple(each for term in choice for each in term.given)
                needs = tuple(each for term in choice for each in term.needs)
                yield Term(quantified("any", some, call), given, needs)

    def _at_positions(self) -> Iterator[Term]:
        for log in self.near:
            if isinstance(type_ := log.expr.type, SeqType):
                last = ir.Bound(type=type_.index, sequence=log.expr, which="last")
                for i in (term for term in self.own if term.expr.type == type_.index):
                    at = ir.At(type=type_.of, sequence=log.expr, position=i.expr)
                    given = (*log.given, *i.given, compare(i.expr, ">", zero(i.expr)))
                    yield from Term(at, given, (compare(i.expr, "<=", last),)).parts()


def _entries(spec: ir.ProtocolIR, terms: Sequence[Term]) -> Iterator[Term]:
    for variable in spec.variables:
        options = ([term for term in terms if term.expr.type == key] for key in variable.keys)
        for keys in distinct_choices(options):
            given = tuple(each for key in keys for each in key.given)
            yield Term(read(variable, tuple(key.expr for key in keys)), given)


def _helpers(spec: ir.ProtocolIR) -> list[ir.Helper]:
    """Those that say more than a comparison does."""
    nodes = ir.walk_once((*spec.safety_properties, *spec.actions))
    helpers = {node.helper.name: node.helper for node in nodes if isinstance(node, ir.Call)}
    return [
        helper
        for helper in helpers.values()
        if ir.reads(helper.body) or any(isinstance(t, SeqType) for _, t in helper.parameters)
    ]
