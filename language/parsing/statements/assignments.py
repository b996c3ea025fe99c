"""Parses the statements that change variables: `=`, `|=`, `a, b = b, a` and `.add(x)`."""

import ast
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from ionian.language import ir
from ionian.language.execution.plain_values import IS_MEMBER
from ionian.language.parsing.context import Part
from ionian.language.parsing.environment import after
from ionian.language.parsing.expressions.arithmetic import SET_OPERATORS
from ionian.language.parsing.expressions.names import map_keys, unpacked, variable_read
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.rewrites import as_assignment
from ionian.language.parsing.idioms.slice_changes import instead_of_splice
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.statements.local_names import LocalNames
from ionian.language.parsing.tuples import parts, tuple_of
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import Parsed, used_as, written_out
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import expression
from ionian.language.scope_bounds.conditions import assertion
from ionian.language.types import MapType, RecordType, SeqType, SetType, TupleType, Type
from ionian.language.values.tuples import FIELDS


class _Method(NamedTuple):
    """A method that changes a set or a list, as an operator."""

    kind: type[Type]
    operator: ast.operator
    wrapper: Callable[[list[ast.expr]], ast.expr] | None
    """Makes the right operand, if that is not the argument itself."""


ONE_PER_STEP = (
    "a sequence would record the order of the iterations: append one entry in each step, with its "
    "element as a parameter of the action, or keep a set instead"
)

_IN_PLACE = {
    "add": _Method(SetType, ast.BitOr(), ast.Set),
    "discard": _Method(SetType, ast.Sub(), ast.Set),
    "remove": _Method(SetType, ast.Sub(), ast.Set),
    "update": _Method(SetType, ast.BitOr(), None),
    "append": _Method(SeqType, ast.Add(), lambda entries: ast.List(entries, ast.Load())),
}


class Stores(Part):
    """Turns the changes of variables into IR."""

    local_names: LocalNames

    def target(self, target: ast.expr) -> tuple[str, tuple[ir.Expr, ...], Type]:
        """A variable or an entry of one, as the target of a store."""
        base, key = target, None
        if isinstance(target, ast.Subscript):
            base, key = target.value, target.slice
        if isinstance(base, ast.Name) and key:
            self.local_names.refuse_change_of_name(target, base.id)
        owner = base.value if isinstance(base, ast.Attribute) else None
        owned = isinstance(owner, ast.Name) and self.env.states.get(owner.id) is False
        if isinstance(base, ast.Subscript) and isinstance(self.parser.parse(base).type, MapType):
            problem = f"`{ast.unparse(base)}` is a map inside another one, which cannot change"
            self.source.error(target, problem, "give the variable two keys: Map[tuple[K, L], T]")
        is_part = owned and key and isinstance(self.parser.parse(base).type, SeqType | TupleType)
        if not owned or is_part or not isinstance(base, ast.Attribute):
            problem = f"an action cannot assign to `{ast.unparse(target)}`"
            self.source.error(target, problem, self._instead_of(target))
        if not self.env.writable:
            instead = "assign in an action, or in a method that returns None"
            self.source.error(target, "only an action can change a variable", instead)
        read = variable_read(self.parser, base, False)
        if isinstance(read, ir.Constant):
            instead = f"remove this line, and write Scope({base.attr}=...)"
            self.source.error(target, f"`{base.attr}` is a constant, which the scope sets", instead)
        if key is None:
            return base.attr, (), read.type
        if not isinstance(read.type, MapType):
            text = ast.unparse(base)
            problem = f"`{text}` has type {read.type}, so it has no entries to assign to"
            self.source.error(target, problem, f"write {text} = ...")
        return base.attr, map_keys(self.parser, key, read.type, target), read.type.value

    def _instead_of(self, target: ast.expr) -> str:
        """What to write instead of an assignment to something that cannot change."""
        if isinstance(target, ast.Attribute | ast.Subscript):
            owner, type_ = ast.unparse(target.value), self.parser.value(target.value).type
            if not self._is_variable(target.value):
                return "values are immutable: build a new one, and assign it to the variable"
            if isinstance(type_, TupleType):
                return f"a tuple is immutable: write {owner} = (...)"
            if isinstance(type_, RecordType):
                fields = ", ".join(f"{name}=..." for name, _ in type_.fields)
                return f"a record is immutable: write {owner} = {type_}({fields})"
            if isinstance(type_, SeqType):
                return "a sequence changes only at its ends: use Map[Index, T] to set any entry"
        return "assign to a variable (self.x), to an entry of a map (self.x[k]) or to a new name"

    def _is_variable(self, node: ast.expr) -> bool:
        """Whether an expression names a variable, or an entry of one."""
        return not isinstance(node, ast.Name) and isinstance(self.parser.parse(node), ir.Read)

    def store_each(self, node: ast.stmt, targets: ast.Tuple, value: ast.expr) -> list[ir.Statement]:
        """`self.a, b = x, y`. Python evaluates all values, and then assigns from left to right."""
        place = self.source.place(node)
        statements: list[ir.Statement] = []
        assigned = []
        for target, part in unpacked(self.source, targets, self._values_for(targets, value)):
            lets, named = self.parser.evaluated_once("new", part, place)
            statements += lets
            assigned.append((target, named))
        for target, part in assigned:
            if isinstance(target, ast.Name):
                statements += self.local_names.let(node, target.id, part)
            else:
                statements.append(replace(self.store(target, Parsed(part, value)), place=place))
                self.env.known = after(statements[-1:], self.env.known)
        return statements

    def _values_for(self, target: ast.expr, value: ast.expr) -> ir.Expr:
        """A value whose parts have the types of the variables that get them."""
        match target, value:
            case ast.Name() | ast.Starred(), _:
                return self.parser.kept(value)
            case ast.Tuple(elts=targets), ast.Tuple(elts=given) if (
                len(targets) == len(given) <= len(FIELDS)
            ):
                return tuple_of(map(self._values_for, targets, given))
            case ast.Tuple(elts=targets), _:
                whole = self.parser.value(value)
                unpacked(self.source, target, whole)  # refuses a value of another shape
                values = (Parsed(part, value) for part in parts(whole))
                typed = tuple_of(map(self._values_for, targets, values))
                self.parser.convert(value, typed.type)
                return typed
        _, keys, type_ = self.target(target)
        if isinstance(type_, MapType) and not keys:
            self.source.refuse(target, "is a whole map", "assign it on a line of its own")
        return self.parser.kept(value, type_)

    def change_in_place(self, node: ast.stmt, call: ast.Call) -> list[ir.Statement]:
        """`self.votes.add(n)` as `self.votes |= {n}`, and so on. Empty for any other call."""
        match call:
            case ast.Call(
                func=ast.Attribute(value=owner, attr=name), args=[given], keywords=[]
            ) if name in _IN_PLACE and ast.unparse(owner) not in self.env.states:
                kind, operator, wrapper = _IN_PLACE[name]
            case _:
                return []
        if self.parser.find_fixed(owner) or not isinstance(self.parser.parse(owner).type, kind):
            return []
        if name == "update" and not isinstance(given, ast.Set | ast.SetComp):
            given = expression(given, "set(X)", X=given)
        operand = ast.copy_location(wrapper([given]), call) if wrapper else given
        target: Any = used_as(owner, ast.Store())
        change = ast.copy_location(ast.AugAssign(target, operator, operand), node)
        instead = f"write {ast.unparse(written_out(change))}"
        if isinstance(owner, ast.Name):
            self.local_names.refuse_change_of_name(call, owner.id)
            if owner.id in self.env.above_loop:
                instead = f"build it without the `for`: {owner.id} = {{... for ... if ...}}"
                instead = ONE_PER_STEP if kind is SeqType else instead
            problem = f"only a variable can change in place, not `{owner.id}`"
            self.source.error(call, problem, instead)
        if name != "remove":
            meant = as_assignment(self.parser, change)
            self.source.edits[Site.of(node)] = meant or change
            return [self.store(meant.targets[0], meant.value)] if meant else self.augmented(change)
        place, is_member = self.source.place(node), ast.Compare(given, [ast.In()], [owner])
        test = self.parser.parse(ast.copy_location(is_member, node))
        checks, _ = self.parser.evaluated_once("removed", assertion(test, place), place)
        self.source.edits[Site.of(is_member)] = IS_MEMBER
        guarded = ast.If(is_member, [copy_tree(change)], [])
        self.source.edits[Site.of(node)] = ast.copy_location(guarded, node)
        return [*checks, *self.augmented(change)]

    def store(self, target: ast.expr, value: ast.expr) -> ir.Statement:
        """`self.x = value` or `self.x[k] = value`."""
        match target:
            case ast.Subscript(owner, ast.Slice()) if self._is_variable(owner):
                if isinstance(self.parser.type_of(owner), SeqType):
                    problem = f"an action cannot assign to `{ast.unparse(target)}`"
                    self.source.error(target, problem, instead_of_splice(target, value))
        variable, keys, type_ = self.target(target)
        new = self.parser.kept(value, type_)
        if isinstance(type_, MapType) and not keys:
            if isinstance(value, ast.Name) or self.parser.find_fixed(value):
                self.definitions.shared_maps[self.source.place(target)] = ast.unparse(value)
                new = notes.noted(self._entry_by_entry(new, type_), notes.SameAs(new))
            if not isinstance(new, ir.MapComprehension):
                # Under CPython the variable would share the map with another value.
                self.parser.refuse_whole_map(value, ast.unparse(value), type_)
        return ir.Store(variable=variable, keys=keys, value=new, place=self.source.place(target))

    def _entry_by_entry(self, whole: ir.Expr, type_: MapType) -> ir.Expr:
        """A map in the only form that engines assign to a variable."""
        if isinstance(whole, ir.MapComprehension):
            return whole
        binders = self.parser.key_binders(type_)
        keys = tuple(binder.as_name for binder in binders)
        entry = ir.Entry(type=type_.value, map=whole, keys=keys, place=whole.place)
        return ir.MapComprehension(type=type_, binders=binders, value=entry, place=whole.place)

    def augmented(self, node: ast.AugAssign) -> list[ir.Statement]:
        """`self.x |= value`, and the same with any other operator."""
        place = self.source.place(node)
        variable, keys, type_ = self.target(node.target)
        operator = SET_OPERATORS.get(type(node.op))
        if operator is None or operator == "^" or not isinstance(type_, SetType):
            longer = written_out(node)
            new = self.parser.parse(longer.value, type_)
            if Site.of(longer.value) in self.source.edits:
                self.source.edits[Site.of(node)] = longer
            return [ir.Store(variable=variable, keys=keys, value=new, place=place)]
        if isinstance(node.value, ast.Set) and operator != "&":
            elements = [self.parser.kept(e, type_.of) for e in node.value.elts]
            # One by one, unless a later element or key would see what an earlier one has changed.
            if len(elements) == 1 or variable not in ir.reads(*keys, *elements):
                if operator == "-":
                    remove = partial(ir.Remove, variable=variable, keys=keys, place=place)
                    return [remove(element=e) for e in elements]
                insert = partial(ir.Insert, variable=variable, keys=keys, place=place)
                return [insert(element=e, is_further=i > 0) for i, e in enumerate(elements)]
        current = ir.Read(type=type_, variable=variable, keys=keys, place=place)
        other = self.parser.parse(node.value, type_)
        lists.refuse_as_set(self.parser, node.value, other)
        new = ir.SetOperation(type=type_, operator=operator, left=current, right=other, place=place)
        return [ir.Store(variable=variable, keys=keys, value=new, place=place)]
