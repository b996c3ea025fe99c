"""Parses the statements that set local names.

An `if` that does nothing else becomes one conditional value for each name that all its branches
set. So such a name is valid below the `if`, and no engine needs a local that is set in two places.
A name that is set again becomes a new name in the IR.
"""

from __future__ import annotations

import ast
import copy
import inspect
from dataclasses import replace

from ionian.spec.language import ir
from ionian.spec.language.declarations.annotations import read_value_type
from ionian.spec.language.execution.plain_values import conversion_to
from ionian.spec.language.parsing.expressions.calls import ExpressionParser
from ionian.spec.language.parsing.expressions.fixed_constants import number
from ionian.spec.language.parsing.narrowing import after
from ionian.spec.language.parsing.tuples import is_split, rebuilt
from ionian.spec.language.rewriting.conversions import Site
from ionian.spec.language.rewriting.desugaring import (
    Parsed,
    stored_names,
    uses_of_list,
    written_out,
)
from ionian.spec.language.types import INT, MapType, SeqType, SetType, Type, closure, is_undecided

_CALLED_BY_NAME = ("all", "any", "max", "min", "len", "sum", "int")
_COPYING = ("set", "Set", "frozenset", "list", "tuple", "dict", "copy", "deepcopy")
_CONTAINER = SetType | SeqType | MapType
_NEW = ir.SetExpr | ir.SetComprehension | ir.SetOperation | ir.EmptySeq | ir.Append | ir.Part


class Branch(ast.expr):
    """The value that a branch gives to a name, after the branch's other assignments."""

    _fields = ("value",)

    def __init__(self, others: list[ast.stmt], value: ast.expr, site: Site) -> None:
        self.others, self.value, self.site = others, value, site


class Assigned(ast.expr):
    """The value that an assignment with a tuple or a type gives to one name."""

    _fields = ("value",)

    def __init__(self, name: str, statement: ast.Assign | ast.AnnAssign, value: ast.expr) -> None:
        self.name, self.statement, self.value = name, statement, value
        ast.copy_location(self, value)


def names_set_by(node: ast.stmt) -> list[str]:
    """The names that a statement sets on every path. Empty if it also does something else."""
    match node:
        case (
            ast.Assign(targets=[target])
            | ast.AugAssign(target=target)
            | ast.AnnAssign(target=target, value=ast.expr())
        ) if _has_only_names(target):
            return stored_names(target)
        case ast.If(test=test, body=then, orelse=otherwise):
            # Each link of a chain of `elif` asks again, so the rest is read only if it matters.
            if (first := _names_set_in(then)) and not _receives(test):
                return sorted(first & _names_set_in(otherwise))
    return []


def _has_only_names(target: ast.expr) -> bool:
    if isinstance(target, ast.Tuple):
        return all(map(_has_only_names, target.elts))
    return isinstance(target, ast.Name | ast.Starred)


def _completed(node: ast.stmt, known: set[str]) -> ast.stmt:
    """An `if` with `x = x` in each branch that keeps a known name which the other one changes."""
    if not isinstance(node, ast.If) or not (changed := known.intersection(stored_names(node))):
        return node

    def branch(body: list[ast.stmt]) -> list[ast.stmt]:
        found = [_completed(statement, known) for statement in body]
        for name in sorted(changed.difference(*map(stored_names, body))):
            same = ast.Assign([ast.Name(name, ast.Store())], ast.Name(name, ast.Load()))
            found.append(ast.fix_missing_locations(ast.copy_location(same, node)))
        return found

    whole = copy.copy(node)
    whole.body, whole.orelse = branch(node.body), branch(node.orelse)
    return whole


def _names_set_in(branch: list[ast.stmt]) -> set[str]:
    """Empty if the branch does something else, or sets a name twice."""
    found: set[str] = set()
    for statement in branch:
        names = names_set_by(statement)
        if not names or found.intersection(names):
            return set()
        if isinstance(statement, ast.Assign) and _receives(statement.value):
            return set()
        found.update(names)
    return found


def _receives(value: ast.expr) -> bool:
    """Whether an expression takes a message out of a channel."""
    calls = (node for node in ast.walk(value) if isinstance(node, ast.Call))
    return any(ast.unparse(call.func).endswith((".receive", ".pop")) for call in calls)


def _sets_to_nothing(node: ast.stmt) -> bool:
    """Such a value has a type only beside that of the other branch."""
    return isinstance(node, ast.Assign) and ast.unparse(node.value) in ("None", "Set()", "set()")


def _value_of(name: str, node: ast.stmt) -> ast.expr:
    """One expression for the value that a statement gives to a name."""
    match node:
        case ast.Assign(targets=[ast.Name()]):
            return node.value
        case ast.AugAssign():
            return written_out(node).value
        case ast.Assign(value=value) | ast.AnnAssign(value=ast.expr() as value):
            return Assigned(name, node, value)
    assert isinstance(node, ast.If)
    site = Site.of(node, name)
    choice = ast.IfExp(node.test, _branch(site, node.body), _branch(site, node.orelse))
    return ast.copy_location(choice, node)


def _branch(site: Site, body: list[ast.stmt]) -> Branch:
    """Each name gets all the statements, so a search drops the whole `if` as history, or none."""
    name = site.local
    (own,) = (statement for statement in body if name in names_set_by(statement))
    if _sets_to_nothing(own):
        found = Branch(body if body[1:] else [], _value_of(name, own), site)
    elif own is body[-1]:
        found = Branch(body[:-1], _value_of(name, own), site)
    else:
        found = Branch(body, ast.copy_location(ast.Name(name), own), site)
    return ast.copy_location(found, found.value)


class LocalNames(ExpressionParser):
    """Turns assignments to local names into IR."""

    def only_sets_names(self, node: ast.stmt) -> bool:
        """Whether a statement does nothing but set local names."""
        if isinstance(node, ast.If) and not stored_names(node.body[0] if node.body else node):
            return False  # without a look at the rest of a long chain of `elif`
        return bool(names_set_by(_completed(node, set(self.env.locals))))

    def lets(self, node: ast.stmt) -> list[ir.Let]:
        """The IR of a statement that only sets names."""
        match node:
            case ast.Assign(targets=[ast.Name(id=name)], value=value):
                self.env.listed[name] = self.listed_as(value)
                entries = self.simplified(value)
                if isinstance(entries, ast.ListComp) and (lets := self._list(node, name, entries)):
                    return lets
        node = _completed(node, set(self.env.locals))
        self._refuse_shared_change(node)
        texts = {name: _value_of(name, node) for name in names_set_by(node)}
        values = {name: self.named(text) for name, text in texts.items()}
        plain = [name for name in texts if self._changeable(texts[name])]
        lets = [let for name, value in values.items() for let in self._let(node, name, value)]
        self.env.plain_sets |= {self.env.locals[name][0] for name in plain}
        for name, text in texts.items():
            self._note_sharing(name, text, values[name])
        return lets

    def _note_sharing(self, name: str, text: ast.expr, value: ir.Expr) -> None:
        """Remember which other names and variables may hold the same object as a name."""
        env = self.env
        for shared in sorted(set(_shared_by(text, value)) - {name, *env.states}):
            if shared.endswith("()"):
                variables = [
                    f"self.{read.variable}" for read in _results(value) if isinstance(read, ir.Read)
                ]
                env.aliases |= dict.fromkeys(variables, name)
                if not all(isinstance(result, _NEW) for result in _results(value)):
                    env.origins[name] = ""
                continue
            env.aliases |= {shared: name, name: shared}
            if shared.partition(".")[0] in env.states or shared in env.origins:
                is_entry = isinstance(text, ast.Attribute | ast.Subscript)
                is_entry = is_entry and isinstance(value, ir.Read | ir.Entry | ir.Unwrap)
                is_entry = is_entry and shared not in env.locals
                env.origins[name] = ast.unparse(text) if is_entry else ""

    def note_stored(self, target: ast.expr, text: ast.expr, value: ir.Expr) -> None:
        """Remember the local sets and lists that a variable now holds, too."""
        for name in filter(self._is_collection, _shared_by(text, value)):
            self.env.origins[name] = ast.unparse(target) if isinstance(text, ast.Name) else ""
            self.env.aliases[ast.unparse(target).partition("[")[0]] = name

    def _is_collection(self, name: str) -> bool:
        return name in self.env.locals and isinstance(self.env.locals[name][1], SetType | SeqType)

    def _list(self, node: ast.stmt, name: str, entries: ast.ListComp) -> list[ir.Let]:
        """A list as the set of its entries and their number. Empty if the method needs more."""
        assert self.env.method is not None
        tree, place = self.env.method.tree, self.source.place(node)
        uses = uses_of_list(name, tree)
        if "other" in uses or stored_names(tree).count(name) > 1:
            return []
        members = self._SetComp(entries, None)
        assert isinstance(members, ir.SetComprehension)
        lets = self._let(node, name, replace(members, place=place))
        if "length" in uses:
            total = ir.Total(type=INT, binders=members.binders, body=number(1), place=place)
            counting, length = self.evaluated_once("length", total, place)
            self.env.lengths[self.env.locals[name][0]] = length
            lets += counting
        return lets

    def _refuse_shared_change(self, node: ast.stmt) -> None:
        """Refuse `a |= b` for one of Python's own sets, if that may change another name, too."""
        for change in (part for part in ast.walk(node) if isinstance(part, ast.AugAssign)):
            name = ast.unparse(change.target)
            self.refuse_change_of_alias(change, name)
            other = self.env.aliases.get(name)
            is_shared = self._is_collection(name) and other in self.env.locals
            if other and (is_shared or self._changeable(change.target)):
                found = f"`{name}` and `{other}` may be the same set"
                self.source.error(change, found, f"write {ast.unparse(written_out(change))}")
            self.source.edits[Site.of(change)] = written_out(change)

    def refuse_change_of_alias(self, change: ast.AST, name: str) -> None:
        """Refuse a change in place of a local name, if it would also change a variable."""
        if origin := self.env.origins.get(name):
            instead = f"remove that name, and write {origin} in its place"
            self.source.error(change, f"`{name}` is another name for `{origin}`", instead)
        if name in self.env.origins:
            instead = "change the variable itself, as in self.x[n].add(a), or change a .copy()"
            self.source.error(change, f"`{name}` may be another name for a variable", instead)
        parameters = self.env.method.tree.args.args if self.env.method else []
        if not isinstance(change, ast.AugAssign) and any(name == p.arg for p in parameters):
            found = f"a change of the parameter `{name}` would not reach the caller"
            self.source.error(change, found, "change the variable itself, as in self.x[n].add(a)")

    def convert(self, node: ast.expr, type_: Type) -> None:
        """A name that has another type in each branch is converted after the `if`."""
        if isinstance(node, Branch):
            self.source.edits[node.site] = conversion_to(type_)
        else:
            super().convert(node, type_)

    def _Assigned(self, node: Assigned, expected: Type | None) -> ir.Expr:
        if isinstance(node.statement, ast.AnnAssign):
            return self.kept(node.value, read_value_type(self.source, node.statement.annotation))
        pairs = self.unpacked(node.statement.targets[0], self.parse(node.value))
        *replaced, value = (part for name, part in pairs if ast.unparse(name) == node.name)
        return self.after_evaluating(replaced, value)

    def _untyped(self, node: ast.expr) -> bool:
        return super()._untyped(node.value if isinstance(node, Branch) else node)

    def _changeable(self, node: ast.expr) -> bool:
        return super()._changeable(node.value if isinstance(node, Branch) else node)

    def _Branch(self, node: Branch, expected: Type | None) -> ir.Expr:
        lets: list[ir.Let] = []
        with self.env.inner():
            for statement in node.others:
                lets += self.lets(statement)
                self.env.known = after(lets, self.env.known)
            body = self.named(node.value, expected)
            if node.others and self._changeable(node.value):
                self.convert(node, body.type)
            if expected is None and body in self.env.known:
                body = self._unwrapped(body)
        return body if is_undecided(body.type) else ir.below(lets, body)

    def _let(self, node: ast.stmt, name: str, value: ir.Expr) -> list[ir.Let]:
        """Give a value a name. None and an empty set get their types where the name is used."""
        self._check_name(node, name)
        place = self.source.place(node)
        if not is_split(value.type) and not is_undecided(value.type):
            unique = self.env.bind(name, value.type)
            self.env.values[unique] = value
            return [ir.Let(name=unique, value=value, place=place)]
        lets, named = self.evaluated_once(name, value, place)
        # This name is not in the IR, so it must not use up one that is.
        self.env.locals[name] = self.env.unique(f"{name}!"), value.type
        self.env.entries[self.env.locals[name][0]] = named
        return lets

    def evaluated_once(
        self, name: str, value: ir.Expr, place: ir.Place
    ) -> tuple[list[ir.Let], ir.Expr]:
        """Statements that evaluate an expression now, and an expression for the result."""
        lets: list[ir.Let] = []

        def named(part: ir.Expr) -> ir.Expr:
            if is_undecided(part.type):
                return part
            lets.append(ir.Let(name=self.env.unique(name), value=part, place=place))
            return ir.Name(type=part.type, name=lets[-1].name, place=place)

        return lets, rebuilt(value, named)

    def _check_name(self, node: ast.stmt, name: str) -> None:
        parameters = self.env.method.tree.args.args if self.env.method else []
        if name in self.env.locals and any(name == parameter.arg for parameter in parameters):
            found = f"`{name}` is a parameter, which cannot change"
            self.source.error(node, found, "choose another name")
        # A script may define any name below the class.
        in_file = name in self.source.names and "__reading__" not in vars(
            self.definitions.members.cls
        )
        # `from ionian import *` must not take names such as `first` from a spec.
        in_file = in_file and not inspect.isfunction(self.source.names[name])
        if name in self.env.states or in_file or name in _CALLED_BY_NAME:
            self.source.error(
                node,
                f"`{name}` already means something else in this file or in Python",
                "choose another name",
            )


def _results(value: ir.Expr) -> list[ir.Expr]:
    """The expressions whose values another one may return."""
    match value:
        case ir.Call():
            return _results(value.helper.body)
        case ir.LetIn():
            own = ir.Name(type=value.value.type, name=value.name)
            found = _results(value.body)
            return [e for e in found if e != own] + (_results(value.value) if own in found else [])
        case ir.Conditional():
            return _results(value.then) + _results(value.otherwise)
    return [value]


def _shared_by(text: ast.expr, value: ir.Expr) -> list[str]:
    """The local names, variables and calls whose objects a value may hold without a copy."""
    if not any(isinstance(part, _CONTAINER) for part in closure([value.type])):
        return []
    is_nested = isinstance(value.type, MapType) and isinstance(value.type.value, _CONTAINER)
    own: list[str] = []
    parts: list[ast.expr] = []
    match text:
        case ast.Name():
            own = [text.id]
        case ast.Attribute(value=inner):
            own, parts = [ast.unparse(text)], [inner]
        case ast.Subscript(slice=ast.Slice()):
            pass
        case ast.Call(func=function):
            name = ast.unparse(function).rpartition(".")[2]
            if name in _COPYING:
                shares = is_nested and name != "deepcopy"
            else:
                own = [f"{ast.unparse(function)}()"]
                shares = not all(isinstance(result, _NEW) for result in _results(value))
            if shares:
                parts = [*text.args, *(keyword.value for keyword in text.keywords)]
                parts += [function.value] if isinstance(function, ast.Attribute) else []
        case ast.Subscript() | Branch() | Assigned() | Parsed():
            parts = [text.value]
        case ast.DictComp() if is_nested:
            parts = [text.value]
        case ast.IfExp():
            parts = [text.body, text.orelse]
        case ast.Tuple() | ast.BoolOp():
            parts = text.elts if isinstance(text, ast.Tuple) else text.values
        case ast.Dict() if is_nested:
            parts = text.values
    return own + [shared for part in parts for shared in _shared_by(part, value)]
