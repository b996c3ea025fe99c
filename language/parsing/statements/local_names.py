"""Parses the statements that set local names.

An `if` that does nothing else becomes one conditional value for each name that all its branches
set. So such a name is valid below the `if`, and no engine needs a local that is set in two places.
A name that is set again becomes a new name in the IR.
"""

import ast
import inspect
from dataclasses import replace

from ionian.language import ir
from ionian.language.declarations.annotations import read_value_type
from ionian.language.errors import SpecError
from ionian.language.parsing.context import Part, unwrap
from ionian.language.parsing.environment import Listing, after
from ionian.language.parsing.expressions import iteration_order
from ionian.language.parsing.expressions.binders import Binders
from ionian.language.parsing.expressions.fixed_values import number
from ionian.language.parsing.expressions.names import unpacked
from ionian.language.parsing.expressions.ties import Ties
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.rewrites import simplified, sorted_values
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.tuples import is_split
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import (
    Branch,
    stored_names,
    uses_of_list,
    written_out,
)
from ionian.language.rewriting.origins import ORIGINS, Origin, copy_node, origin_of
from ionian.language.rewriting.templates import names_in
from ionian.language.scope_bounds.conditions import TRUE
from ionian.language.types import (
    INT,
    MapType,
    SeqType,
    TupleType,
    Type,
    closure,
    is_ordered,
    is_undecided,
)

_CALLED_BY_NAME = ("all", "any", "max", "min", "len", "sum", "int")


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
        statements = [_completed(statement, known) for statement in body]
        for name in sorted(changed.difference(*map(stored_names, body))):
            same = ast.Assign([ast.Name(name, ast.Store())], ast.Name(name, ast.Load()))
            statements.append(ast.fix_missing_locations(ast.copy_location(same, node)))
        return statements

    whole = copy_node(node)
    whole.body, whole.orelse = branch(node.body), branch(node.orelse)
    return whole


def _names_set_in(branch: list[ast.stmt]) -> set[str]:
    """Empty if the branch does something else, or sets a name twice."""
    all_names: set[str] = set()
    for statement in branch:
        names = names_set_by(statement)
        if not names or all_names.intersection(names):
            return set()
        if isinstance(statement, ast.Assign) and _receives(statement.value):
            return set()
        all_names.update(names)
    return all_names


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
            value = written_out(node).value
            ORIGINS[value] = Origin(changed_by=node)
            return value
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
        result = Branch(body if body[1:] else [], _value_of(name, own), site)
    elif own is body[-1]:
        result = Branch(body[:-1], _value_of(name, own), site)
    else:
        result = Branch(body, ast.copy_location(ast.Name(name), own), site)
    return ast.copy_location(result, result.value)


class LocalNames(Part):
    """Turns assignments to local names into IR."""

    binders: Binders
    ties: Ties

    def only_sets_names(self, node: ast.stmt) -> bool:
        """Whether a statement does nothing but set local names."""
        if isinstance(node, ast.If) and not stored_names(node.body[0] if node.body else node):
            return False  # without a look at the rest of a long chain of `elif`
        return bool(names_set_by(_completed(node, set(self.env.locals))))

    def lets(self, node: ast.stmt) -> list[ir.Let]:
        """The IR of a statement that only sets names."""
        match node:
            case ast.Assign(targets=[ast.Name(id=name)], value=value):
                entries = simplified(self.parser, value)
                if isinstance(entries, ast.ListComp) and (lets := self._list(node, name, entries)):
                    return lets
                if lets := self._listing(node, name, entries):
                    return lets
        node = _completed(node, set(self.env.locals))
        for change in (part for part in ast.walk(node) if isinstance(part, ast.AugAssign)):
            self.source.edits[Site.of(change)] = written_out(change)
        texts = {name: _value_of(name, node) for name in names_set_by(node)}
        for text in texts.values():
            self.ties.pass_on(text)
        values = {name: self.parser.named(text) for name, text in texts.items()}
        plain = [name for name in texts if self.parser.is_mutable_set(texts[name])]
        lets = [let for name, value in values.items() for let in self.let(node, name, value)]
        self.env.plain_sets |= {self.env.locals[name][0] for name in plain}
        return lets

    def _list(self, node: ast.stmt, name: str, entries: ast.ListComp) -> list[ir.Let]:
        """A list as the set of its entries and their number. Empty if the method needs more."""
        tree, place = self.env.tree, self.source.place(node)
        uses = uses_of_list(name, tree)
        if "other" in uses or stored_names(tree).count(name) > 1:
            return []
        with self.parser.trying():
            if INT in closure([self.binders.listed(entries).type]):
                return []
        members = self.binders.set_comprehension(entries, None)
        assert isinstance(members, ir.SetComprehension)
        listed = iteration_order.as_list(self.env, replace(members, place=place))
        lets = self.let(node, name, listed)
        if "length" in uses:
            total = ir.Total(type=INT, binders=members.binders, body=number(1), place=place)
            counting, length = self.parser.evaluated_once("length", total, place)
            self.env.lengths[self.env.locals[name][0]] = length
            lets += counting
        return lets

    def _listing(self, node: ast.stmt, name: str, written: ast.expr) -> list[ir.Let]:
        """Name a list whose repetitions or order matter. Empty for any other value."""
        values = sorted_values(self.parser, written)
        is_list = isinstance(written, ast.ListComp) and not self.binders.is_selection(written)
        if not values and not is_list:
            return []
        self._check_name(node, name)
        entries = self.binders.listed(self.binders.generator_over(values or written))
        type_ = entries.element.type
        if values and not all(
            t == INT or is_ordered(t) or type(t) is TupleType for t in closure([type_])
        ):
            self.source.refuse(written, f"sorts values of type {type_}", "keep them in a set")
        if isinstance(written, ast.Call):
            iteration_order.note_sorted(self.parser, written, entries.binders, entries.element)
        self.env.listings[self.env.bind(name, entries.type)] = Listing(entries, written)
        self.env.known |= {entries}
        built = self.parser.after_evaluating([self.binders.evaluation_of(entries)], TRUE)
        return self.parser.evaluated_once("listed", built, self.source.place(node))[0]

    def change_of_name(self, line: ast.AugAssign) -> notes.Changed:
        """The note for `s |= more` or `s.add(x)`, where s is a local name."""
        self.definitions.changes_names = True
        name, longer = ast.unparse(line.target), ast.unparse(written_out(line))
        looped = sorted(origin_of(line).read_in_loop & self.env.locals.keys() - {name})
        reads = (ast.copy_location(ast.Name(each, ast.Load()), line) for each in (name, *looped))
        target, *others = map(self.parser.parse, reads)
        change = notes.Changed(self.source.place(line), name, longer)
        match self.env.values.get(self.env.locals[name][0]):
            case ir.Field(record=ir.Name()) if not origin_of(line.value).made:
                # As for a variable: a record's set is usually a `frozenset`.
                change = replace(change, operator=notes.operator_of(line))
        return replace(change, of_name=target, read_in_loop=tuple(others))

    def refuse_change_of_name(self, change: ast.AST, name: str) -> None:
        """Refuse a change in place of a parameter, or of a name for a variable's value."""
        instead = "change the variable itself, as in self.x[n].add(a)"
        if self._is_parameter(name):
            problem = f"a change of the parameter `{name}` would not reach the caller"
            self.source.error(change, problem, instead)
        value = self.env.values.get(self.env.locals.get(name, ("",))[0])
        if isinstance(value, ir.Read) and not value.notes:
            origin = f"self.{value.variable}{'[...]' * bool(value.keys)}"
            instead = f"remove that name, and write {origin} in its place"
            self.source.error(change, f"`{name}` is another name for `{origin}`", instead)

    def assigned(self, node: Assigned, expected: Type | None) -> ir.Expr:
        """The value that `a, b = pair` or `a: T = x` gives to one name."""
        if isinstance(node.statement, ast.AnnAssign):
            self.ties.pass_on(node.value)
            try:
                declared = read_value_type(self.source, node.statement.annotation)
                return lists.declared(self.parser.kept(node.value, declared))
            except SpecError:
                if not origin_of(node.statement).read_in_loop:
                    raise
                return self.parser.named(node.value)  # a map that a loop fills needs no type
        pairs = unpacked(self.source, node.statement.targets[0], self.parser.parse(node.value))
        *replaced, value = (part for name, part in pairs if ast.unparse(name) == node.name)
        return self.parser.after_evaluating(replaced, value)

    def branch(self, node: Branch, expected: Type | None) -> ir.Expr:
        """The value of a name after a branch, below the branch's other assignments."""
        lets: list[ir.Let] = []
        with self.env.inner():
            for statement in node.others:
                lets += self.lets(statement)
                self.env.known = after(lets, self.env.known)
            body = self.parser.named(node.value, expected)
            if node.others and self.parser.is_mutable_set(node.value):
                self.parser.convert(node, body.type)
            if expected is None and body in self.env.known:
                body = unwrap(body)
        return body if is_undecided(body.type) else ir.below(lets, body)

    def let(self, node: ast.stmt, name: str, value: ir.Expr) -> list[ir.Let]:
        """Give a value a name. None and an empty set get their types where the name is used."""
        self._check_name(node, name)
        place = self.source.place(node)
        if lets := self.ties.named(name, value, place):
            return lets
        if any(isinstance(t, MapType) and is_undecided(t.value) for t in closure([value.type])):
            instead = f"declare it: `{name}: Map[K, T] = ...`"
            self.source.error(node, f"the entries of `{name}` have no type", instead)
        if self._stays_sequence(node, name, value):
            value = lists.declared(value)
        if not is_split(value.type) and not is_undecided(value.type):
            unique = self.env.bind(name, value.type)
            self.env.values[unique] = value
            return [ir.Let(name=unique, value=value, place=place)]
        lets, named = self.parser.evaluated_once(name, value, place)
        # This name is not in the IR, so it must not use up one that is.
        self.env.locals[name] = self.env.unique(f"{name}!"), value.type
        self.env.entries[self.env.locals[name][0]] = named
        return lets

    def _stays_sequence(self, node: ast.stmt, name: str, value: ir.Expr) -> bool:
        """Whether a list goes into a name whose last annotation above declares it as a `Seq`."""
        kinds = lists.listed_as(self.parser, value) if isinstance(value.type, SeqType) else set()
        if kinds - {lists.Kind.DECLARED} != {lists.Kind.LIST}:
            return False
        lines = (line for line in ast.walk(self.env.tree) if isinstance(line, ast.AnnAssign))
        own = (line for line in lines if ast.unparse(line.target) == name)
        above = [line for line in own if line.lineno < node.lineno]
        last = max(above, key=lambda line: line.lineno, default=None)
        return last is not None and read_value_type(self.source, last.annotation) == value.type

    def _is_parameter(self, name: str) -> bool:
        return any(name == parameter.arg for parameter in self.env.tree.args.args)

    def _check_name(self, node: ast.stmt, name: str) -> None:
        if name in self.env.locals and self._is_parameter(name):
            # The caller would see a change in place, and `super()` must get the same arguments.
            _, type_ = self.env.locals[name]
            if notes.has_collection(type_) or "super" in names_in(self.env.tree):
                problem = f"`{name}` is a parameter, which cannot change here"
                self.source.error(node, problem, "choose another name")
        # A script may define any name below the class.
        is_first_parse = "__reading__" not in vars(self.definitions.members.cls)
        in_file = is_first_parse and name in self.source.names
        # `from ionian import *` must not take names such as `first` from a spec.
        in_file = in_file and not inspect.isfunction(self.source.names[name])
        if name in self.env.states or in_file or name in _CALLED_BY_NAME:
            problem = f"`{name}` already means something else in this file or in Python"
            self.source.error(node, problem, "choose another name")
