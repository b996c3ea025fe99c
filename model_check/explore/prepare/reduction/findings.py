"""Finds which messages can make an invariant false, or a witness true. Either is a *finding*.

A set of messages keeps its reductions if more messages can never undo a finding. A state then has
the findings of all states that it covers. Such a set is *watched*.

A finding depends on certain messages. Its `Case`s constrain any two of them, and so tell
`observed_messages.py` which messages must not be dropped yet. Cases are over-approximations.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.conditions import negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, RecordType, SetType
from ionian.model_check.explore.common.ir_copies import Copier, is_total
from ionian.model_check.explore.prepare.normal_form.sets import TRUE
from ionian.model_check.explore.prepare.reduction.directions import Loop, Rules, against, parts_of

_MAX_CASES = 64


def finding_of(claim: ir.Property) -> ir.Expr:
    """The condition that a search looks for, without helpers and local names."""
    body = inlined(claim.body)
    return body if claim.kind == "witness" else negated(body)


def inlined(condition: ir.Expr) -> ir.Expr:
    """A condition without helpers and local names."""
    copier = Copier("f")

    def opened(node: Any) -> Any:
        match node:
            case ir.Call():
                return opened(copier.opened(node))
            case ir.LetIn(name=name, value=value, body=body):
                body = opened(copier.substituted(body, {name: value}))
                return body if is_total(value) else replace(node, body=body)
        return with_parts(node, opened)

    body: ir.Expr = opened(condition)
    return body


@dataclass(frozen=True)
class Case:
    """One cause of a finding: values of the binders, some of them messages, pass all tests."""

    binders: tuple[ir.Binder, ...] = ()
    tests: tuple[ir.Expr, ...] = ()
    needs_send: bool = True
    """Whether only sending one of its messages can make it true."""
    is_error: bool = False
    """Whether it ends at an expression that may be undefined. That must be found, too."""

    def then(self, other: Case) -> Case:
        """This case, and another one that is evaluated after it."""
        needs_send = self.needs_send and other.needs_send
        return Case(
            self.binders + other.binders, self.tests + other.tests, needs_send, other.is_error
        )


class _TooMany(Exception):
    """A finding has more cases than are worth analysing."""


class Cases:
    """Splits findings into cases. No step removes a member from the sets in `growing`."""

    def __init__(
        self, watched: frozenset[str], growing: frozenset[str], rules: Rules = Rules.ALL
    ) -> None:
        self.watched, self.growing, self.copier = watched, growing, Copier("c")
        self.rules = rules

    def of(self, finding: ir.Expr) -> list[Case]:
        """The cases of a finding."""
        try:
            return self._cases(finding, True)
        except _TooMany:
            return self._any_message(finding)

    def _cases(self, e: ir.Expr, value: bool) -> list[Case]:
        """The ways in which a condition gets a value."""
        match e:
            case ir.Not(operand=operand):
                return self._cases(operand, not value)
            case ir.Junction(operator=operator, operands=operands):
                if (operator == "and") == value:
                    return _in_turn(self._cases(operand, value) for operand in operands)
                if is_total(e) or not ir.reads(e) - self.watched:
                    return [case for operand in operands for case in self._cases(operand, value)]
                # After a state change, an earlier operand may no longer guard an undefined one.
                cases = (case for operand in operands for case in self._cases(operand, value))
                return [replace(c, needs_send=c.needs_send and not c.is_error) for c in cases]
            case ir.Quantifier(operator=operator, binders=binders) if (operator == "any") == value:
                return _in_turn([*map(self._choice, binders), self._cases(e.body, value)])
            case ir.LetIn(value=unused, body=body):
                return [*self._error(unused), *self._cases(body, value)]
            case ir.Member(set=ir.Read(variable=name)) if name in self.watched:
                return self._cases(self._as_any(e), value)
        condition = e if value else negated(e)
        if ir.reads(e) & self.watched:
            return self._together(condition)
        return [*self._error(e), Case((), (condition,), self._needs_send(condition))]

    def _needs_send(self, condition: ir.Expr) -> bool:
        """Whether no change of the other variables can make a condition true."""
        others = ir.reads(condition) - self.watched
        helping = {read.variable for read in against(condition, rises=False, rules=self.rules)}
        return others <= self.growing - helping

    def _error(self, part: object) -> list[Case]:
        return [] if is_total(part) else [Case(needs_send=not ir.reads(part), is_error=True)]

    def _choice(self, binder: ir.Binder) -> list[Case]:
        domain, plain = binder.domain, replace(binder, filters=())
        if set_of(binder) in self.watched:
            chosen = [Case((plain,))]
        else:
            chosen = [*self._error(domain), Case((plain,), needs_send=not ir.reads(domain))]
            chosen += self._any_message(domain)
        return _in_turn([chosen, *(self._cases(test, True) for test in binder.filters)])

    def _together(self, condition: ir.Expr) -> list[Case]:
        """The cases of a condition that may depend on many messages, such as a count: any two."""
        if not is_total(condition):
            return [*self._error(condition), *self._any_message(condition)]
        one, other = (list(self._counted(self.copier.copy(condition), True)) for _ in range(2))
        whole = Case(needs_send=self._needs_send(condition))
        return [whole, *_in_turn([[whole], one, other])]

    def _counted(self, e: ir.Expr, value: bool) -> Iterator[Case]:
        """The cases in which a message counts towards a value."""
        parts = parts_of(e, self.rules)
        if not ir.reads(e) & self.watched:
            return
        if isinstance(e, Loop) and _needs_fewer_choices(e, value):
            yield from self._excluding(e.binders)
            e = replace(e, binders=tuple(map(self._without_message_filters, e.binders)))
        if isinstance(e, ir.Quantifier):
            yield from self._cases(replace(e, operator="any" if value else "all"), value)
        elif isinstance(e, ir.SetComprehension | ir.Total):
            yield from _in_turn(map(self._choice, e.binders))
            yield from self._any_message(e.body if isinstance(e, ir.Total) else e.element)
        elif parts is None:
            yield from self._any_message(e)
        else:
            yield from (case for part in parts.along for case in self._counted(part, value))
            yield from (case for part in parts.opposed for case in self._counted(part, not value))

    def _excluding(self, binders: tuple[ir.Binder, ...]) -> Iterator[Case]:
        """The cases in which a message filters out an iteration, as in `if m not in self.sent`.

        The finding then depends on the messages that make a filter false, not true.
        """
        choices = []
        for binder in binders:
            yield from self._any_message(binder.domain)
            choices.append(self._choice(self._without_message_filters(binder)))
            for test in binder.filters:
                if ir.reads(test) & self.watched:
                    yield from _in_turn([*choices, self._cases(test, False)])

    def _without_message_filters(self, binder: ir.Binder) -> ir.Binder:
        kept = tuple(test for test in binder.filters if not ir.reads(test) & self.watched)
        return replace(binder, filters=kept)

    def _any_message(self, part: object) -> list[Case]:
        """Cases that keep all messages of the sets that a part reads."""
        sets = {x.variable: x for x in ir.walk(part) if isinstance(x, ir.Read)}
        members = (self._member_of(sets[name]) for name in sorted(self.watched & sets.keys()))
        cases = [Case((member,), needs_send=False) for member in members]
        return [*cases, *(replace(case, is_error=True) for case in cases)]

    def _member_of(self, members: ir.Expr) -> ir.Binder:
        assert isinstance(members.type, SetType)
        return ir.Binder(self.copier.fresh("m"), members.type.of, ir.SetDomain(members))

    def _as_any(self, e: ir.Member) -> ir.Expr:
        """`Vote(n) in self.votes` as `any(m.voter == n for m in self.votes)`."""
        binder, type_ = self._member_of(e.set), e.element.type
        message = ir.Name(type=type_, name=binder.name)
        tests = [ir.Compare(type=BOOL, operator="==", left=message, right=e.element)]
        if isinstance(type_, RecordType) and isinstance(e.element, ir.RecordExpr):
            fields = (ir.Field(type=t, record=message, name=name) for name, t in type_.fields)
            pairs = zip(fields, e.element.fields, strict=True)
            tests = [replace(tests[0], left=field, right=given) for field, given in pairs]
        binders = (replace(binder, filters=tuple(tests)),)
        some = ir.Quantifier(type=BOOL, operator="any", binders=binders, body=TRUE)
        return ir.LetIn(type=BOOL, name=self.copier.fresh("unused"), value=e.element, body=some)


def _needs_fewer_choices(loop: Loop, value: bool) -> bool:
    """Whether fewer choices move a loop towards a value. For a count, True means larger."""
    is_all = isinstance(loop, ir.Quantifier) and loop.operator == "all"
    return is_all == value


def set_of(binder: ir.Binder) -> str:
    """The variable from whose members a binder chooses; empty if there is none."""
    match binder.domain:
        case ir.SetDomain(set=ir.Read(variable=name, keys=())):
            return name
    return ""


def _in_turn(parts: Iterable[list[Case]]) -> list[Case]:
    """The cases in which all of some conditions are met. Nothing is evaluated after an error."""
    found = [Case()]
    for cases in parts:
        ended = [case for case in found if case.is_error]
        found = ended + [one.then(other) for one in found if not one.is_error for other in cases]
        if len(found) > _MAX_CASES:
            raise _TooMany
    return found
