"""Parses the uses of a member that `max(..., key=...)`, `min` or `next` has chosen from a set.

Of several members with the best key, Python returns the first, but a set has no first member. In
Paxos, such ties are normal: several promises report the same vote, but have different senders.
So a *choice* stands for all members that tie, and each *read* of it must give one value for all:

    best = max(promises, key=...)       best = {p for p in promises if p has the greatest key}
    self.value = best.value             self.value = the one value of (p.value for p in best)

Otherwise, the read is undefined. A read is the longest chain of fields and entries around the
choice, such as `self.accepted[best][slot]`. A local name and a helper's result pass the choice on
unread. Any other use reads the whole member.
"""

import ast
import inspect
from collections.abc import Callable
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.execution.ties import AGREED, PICKED
from ionian.language.introspection.functions import Definition
from ionian.language.parsing.context import Parser, Part, unwrap
from ionian.language.parsing.environment import Choice
from ionian.language.parsing.sharing.notes import noted
from ionian.language.parsing.tuples import rebuilt, written_parts
from ionian.language.rewriting.conversions import PICK, READ, Site, written_code
from ionian.language.rewriting.desugaring import Branch, is_choice
from ionian.language.scope_bounds.conditions import (
    TRUE,
    choice,
    compare,
    defined_if,
    exists,
    for_all,
)
from ionian.language.scope_bounds.inlining import Inliner, substituted
from ionian.language.types import BOOL, OptionType, SetType, Type, content_of

_PRESENT = ir.Some(type=OptionType(BOOL), value=TRUE)
_ABSENT = ir.Const(type=OptionType(BOOL), value=None)


@dataclass(frozen=True)
class _Unread(ir.Note):
    """This value is a choice. CPython may hold a `Tie` for it."""


@dataclass(frozen=True)
class _Read(ir.Note):
    """Identifies a read whatever names it binds, so that a test for None applies to later ones."""

    members: ir.Expr
    value: ir.Expr


class Ties(Part):
    """Turns the reads of choices into IR."""

    parse_form: Callable[[ast.expr, Type | None], ir.Expr]

    def __post_init__(self) -> None:
        super().__post_init__()
        self._passed: set[ast.expr] = set()
        self._picked: dict[ast.expr, ir.Expr] = {}

    def pass_on(self, node: ast.expr) -> None:
        """Leave an expression unread if it is a choice."""
        self._passed.add(node)
        if isinstance(node, ast.IfExp):
            self.pass_on(node.body)
            self.pass_on(node.orelse)
        elif isinstance(node, Branch):
            self.pass_on(node.value)

    def pass_results_on(self, body: list[ast.stmt]) -> None:
        """Leave the results of a helper unread."""
        for line in body:
            if isinstance(line, ast.Return) and line.value:
                self.pass_on(line.value)
            elif isinstance(line, ast.If):
                self.pass_results_on([*line.body, *line.orelse])

    def named(self, name: str, value: ir.Expr, place: ir.Place) -> list[ir.Let]:
        """Give a choice a local name. Empty for any other value."""
        if not has_choice(value):
            return []
        lets, members = self.parser.evaluated_once(name, _members(value), place)
        presence = None
        if isinstance(value.type, OptionType):
            testing, presence = self.parser.evaluated_once(f"has_{name}", _presence(value), place)
            lets += testing
        self.env.choices[self.env.bind(name, value.type)] = Choice(members, presence)
        return lets

    def presence(self, node: ast.expr) -> ir.Expr | None:
        """An Option that is None if a choice is. It reads no member. None for other expressions."""
        if named := self._of_name(node):
            return named.presence
        value = self._unread(node) if self._is_choice(node) else None
        is_optional = value and isinstance(value.type, OptionType) and has_choice(value)
        return _presence(value) if value and is_optional else None

    def read(self, node: ast.expr, expected: Type | None) -> ir.Expr | None:
        """The value of a choice, or of a read of one. None for any other expression."""
        root = self._root(node)
        if root is None:
            return self._picked.get(node)
        whole, place = self._unread(root), self.source.place(node)
        if not has_choice(whole):  # its members cannot be in a set, or do not tie
            self._compare_members(root, root)
            return self._value_for(node, root, whole)
        keeps_type = content_of(expected or whole.type) == content_of(whole.type)
        if node is root and node in self._passed and keeps_type:
            return whole
        self._compare_members(node, root)
        named = self._of_name(root)
        lets: list[ir.Let] = []
        members = named.members if named else _members(whole)
        if not named:
            lets, members = self.parser.evaluated_once("ties", members, place)
        each = _binder(self.parser, members)
        value = self._value_for(node, root, each.as_name)
        note = _Read(members, substituted(value, each.name, TRUE))
        if tested := [known for known in self.env.known if note in known.notes]:
            return tested[0]
        value = noted(agreed(self.parser, (each,), value, place), note)
        if node is root and isinstance(whole.type, OptionType):
            value = _optional(_presence(whole), value)
        return ir.below(lets, value)

    def read_result(self, call: ast.Call, value: ir.Expr) -> None:
        """A call that cannot pass a helper's choice on, as one with `super()`, reads it whole."""
        if (
            isinstance(value, ir.Call)
            and has_choice(value.helper.body)
            and not self._is_choice(call)
        ):
            self._compare_members(call, call)

    def _compare_members(self, read: ast.expr, root: ast.expr) -> None:
        """Let CPython evaluate a read for each member of a choice."""
        self.source.edits[Site.of(read, READ)] = AGREED
        self.source.edits[Site.of(root, PICK)] = PICKED

    def _value_for(self, read: ast.expr, root: ast.expr, member: ir.Expr) -> ir.Expr:
        self._picked[root] = member
        try:
            return member if read is root else self.parse_form(read, None)
        finally:
            del self._picked[root]

    def _unread(self, root: ast.expr) -> ir.Expr:
        if named := self._of_name(root):
            value = member_of(self.parser, named.members, self.source.place(root))
            if named.presence is None or named.presence in self.env.known:
                return value
            return _optional(named.presence, value)
        value = self.parse_form(root, None)
        if isinstance(value, ir.Call) and has_choice(value.helper.body):
            return Inliner((), self.env.taken).call(value)
        return value

    def _root(self, node: ast.expr) -> ast.expr | None:
        """The choice that an expression is, or that it reads."""
        if node in self._picked:
            return None
        if self._is_choice(node):
            return node
        match node:
            case ast.Attribute(value=owner):
                return self._root(owner)
            case ast.Subscript(value=owner, slice=key):
                keys = [part for part in written_parts(key) if self._is_choice(part)]
                if not keys or self._root(owner) or self.parser.find_fixed(owner):
                    return self._root(owner)
                return self._root(keys[0])
            case ast.Call(function, [given]) if self.parser.called(function) is len:
                return self._root(given)
            case ast.Call(ast.Attribute(ast.Name() as owner), arguments):
                for given in arguments if owner.id in self.env.states else [owner]:
                    named = self._of_name(given)
                    if named and (not named.presence or named.presence in self.env.known):
                        return self._root(given)
        return None

    def _of_name(self, node: ast.expr) -> Choice | None:
        local = self.env.locals.get(node.id) if isinstance(node, ast.Name) else None
        return self.env.choices.get(local[0]) if local else None

    def _is_choice(self, node: ast.expr) -> bool:
        if not isinstance(node, ast.Call):
            return self._of_name(node) is not None
        function = self.parser.called(node.func)
        if function in (min, max, next):
            return function is next or any(keyword.arg == "key" for keyword in node.keywords)
        match node.func:
            case ast.Attribute(ast.Name(owner), name) if owner in self.env.states:
                method = self.definitions.methods.get(name)
                if method and may_return_choice(method):
                    return has_choice(self.definitions.method(self.source, node, name).body)
            case _ if inspect.isfunction(function) and self.parser.global_value(node.func):
                is_own = not str(function.__module__).startswith("ionian.language.")
                if is_own and {"min", "max", "next"} & set(written_code(function).co_names):
                    return has_choice(self.definitions.function(function).body)
        return False


def may_return_choice(helper: Definition) -> bool:
    """Whether a helper passes a choice on to its callers, if it returns one."""
    known = ir.results_for(helper.tree)
    if "chooses" not in known:
        known["chooses"] = not helper.decorators and any(map(is_choice, ast.walk(helper.tree)))
    return bool(known["chooses"])


def has_choice(value: object) -> bool:
    """Whether an unread choice is a part of a value."""
    known = ir.results_for(value) if isinstance(value, ir.Expr) else {}
    if "chooses" not in known:
        parts = (part for part in ir.walk(value, False) if isinstance(part, ir.LetIn))
        known["chooses"] = any(_Unread() in part.notes for part in parts)
    return bool(known["chooses"])


def member_of(parser: Parser, members: ir.Expr, place: ir.Place) -> ir.Expr:
    """The choice of any member of a set."""
    each = _binder(parser, members)
    return noted(_common(parser, (each,), each.as_name, place), _Unread())


def agreed(
    parser: Parser, binders: tuple[ir.Binder, ...], value: ir.Expr, place: ir.Place
) -> ir.Expr:
    """The value that all iterations give. It is undefined if two differ, or if there is none."""
    return rebuilt(value, lambda part: _common(parser, binders, part, place))


def _common(parser: Parser, binders: tuple[ir.Binder, ...], body: ir.Expr, at: ir.Place) -> ir.Expr:
    one = ir.ExtremumOver(type=body.type, operator="max", binders=binders, body=body, place=at)
    other = Inliner((), parser.env.taken).copy(one)
    same = for_all((*binders, *other.binders), compare(body, "==", other.body, at))
    test = ir.Let(name=parser.env.unique("agreed"), value=defined_if(same, TRUE, at), place=at)
    if body.type == BOOL:
        return ir.below([test], defined_if(exists(binders, TRUE), exists(binders, body), at))
    return ir.below([test], one)


def _binder(parser: Parser, members: ir.Expr) -> ir.Binder:
    assert isinstance(members.type, SetType)
    return ir.Binder(parser.env.unique("tied"), members.type.of, ir.SetDomain(members))


def _optional(presence: ir.Expr, value: ir.Expr) -> ir.Expr:
    type_ = OptionType(value.type)
    none, some = ir.Const(type=type_, value=None), ir.Some(type=type_, value=value)
    return choice(ir.IsNone(type=BOOL, option=presence), none, some)


def _members(value: ir.Expr) -> ir.Expr:
    """The set of all that a value may be, without None."""
    type_ = SetType(content_of(value.type))

    def of_result(result: ir.Expr) -> ir.Expr:
        match result:
            case ir.LetIn(body=ir.ExtremumOver(binders=[each])) if _Unread() in result.notes:
                assert isinstance(each.domain, ir.SetDomain)
                return each.domain.set
        return ir.SetExpr(type=type_, elements=(result,))

    return _mapped(value, of_result, ir.SetExpr(type=type_, elements=()))


def _presence(value: ir.Expr) -> ir.Expr:
    return _mapped(value, lambda _: _PRESENT, _ABSENT)


def _mapped(value: ir.Expr, change: Callable[[ir.Expr], ir.Expr], for_none: ir.Expr) -> ir.Expr:
    """A value with another result in each of its branches."""
    match value:
        case _ if _Unread() in value.notes:
            return change(value)
        case ir.Const(value=None):
            return for_none
        case ir.Some():
            return _mapped(value.value, change, for_none)
        case ir.Conditional():
            then, otherwise = (_mapped(v, change, for_none) for v in (value.then, value.otherwise))
            return choice(value.condition, then, otherwise)
        case ir.LetIn():
            body = _mapped(value.body, change, for_none)
            return replace(value, type=body.type, body=body, notes=())
    if has_choice(value):
        problem = "this choice has another type than the other branch"
        raise value.place.error(f"{problem}; write a value of its type there, or None")
    if isinstance(value.type, OptionType):
        return choice(ir.IsNone(type=BOOL, option=value), for_none, change(unwrap(value)))
    return change(value)
