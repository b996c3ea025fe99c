"""Assembles the parser of a method's body from its parts, and gives each form to its part.

A form without a part is refused, with a hint on what to write instead.
"""

import ast
from collections.abc import Callable
from dataclasses import replace
from typing import Any, NoReturn

from ionian.language import ir
from ionian.language.introspection.functions import name_after_super
from ionian.language.parsing.context import Parser
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import Closure, Environment
from ionian.language.parsing.expressions.arithmetic import Arithmetic
from ionian.language.parsing.expressions.binders import Binders
from ionian.language.parsing.expressions.calls import Calls
from ionian.language.parsing.expressions.coercions import coerce
from ionian.language.parsing.expressions.comparisons import Comparisons
from ionian.language.parsing.expressions.extrema import Extrema
from ionian.language.parsing.expressions.fixed_values import FixedValues
from ionian.language.parsing.expressions.maps import Maps
from ionian.language.parsing.expressions.names import Names
from ionian.language.parsing.expressions.operators import REFERENCE, Operators
from ionian.language.parsing.expressions.sequences import Sequences, empty_sequence
from ionian.language.parsing.expressions.ties import Ties
from ionian.language.parsing.idioms import closures, lists
from ionian.language.parsing.idioms.rewrites import simplified
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.statements.assignments import Stores
from ionian.language.parsing.statements.bodies import HelperBody, Statements
from ionian.language.parsing.statements.inherited import Inherited
from ionian.language.parsing.statements.local_names import Assigned, LocalNames
from ionian.language.parsing.tuples import rebuilt
from ionian.language.rewriting.desugaring import Branch, Parsed
from ionian.language.rewriting.origins import origin_of
from ionian.language.source import Source
from ionian.language.types import Type
from ionian.page_paths import with_paths


class BodyParser(Parser):
    """Turns the statements and expressions of one method into IR."""

    def __init__(self, source: Source, definitions: Definitions, env: Environment) -> None:
        super().__init__(source, definitions, env)
        if env.method and env.method.refusal:
            raise env.method.refusal
        self.fixed = fixed = FixedValues(self)
        operators = Operators(self, fixed)
        sequences = Sequences(self)
        names = Names(self, sequences)
        binders = Binders(self, fixed)
        comparisons = Comparisons(self, fixed, operators, binders)
        arithmetic = Arithmetic(self, fixed, sequences, binders)
        maps = Maps(self, fixed, binders)
        extrema = Extrema(self, binders, comparisons)
        self.calls = Calls(self, fixed, sequences, binders, arithmetic, maps, extrema)
        self.ties = Ties(self, self._form)
        self.presence = self.ties.presence
        self.local_names = LocalNames(self, binders, self.ties)
        stores = Stores(self, self.local_names)
        self.inherited = Inherited(self)
        self.lines = Statements(self, binders, self.local_names, stores, self.inherited)
        self.condition, self.find_fixed = operators.condition, fixed.find
        self.statements = self.lines.statements
        self._forms: dict[type[ast.expr], Callable[[Any, Type | None], ir.Expr]] = {
            ast.BoolOp: operators.boolean,
            ast.IfExp: operators.conditional,
            ast.List: sequences.literal,
            ast.Constant: names.literal,
            ast.Name: names.name,
            ast.Attribute: names.attribute,
            ast.Subscript: names.subscript,
            ast.Tuple: names.tuple_literal,
            ast.Set: binders.set_literal,
            ast.SetComp: binders.set_comprehension,
            ast.ListComp: binders.list_comprehension,
            ast.Compare: comparisons.chain,
            ast.BinOp: arithmetic.binary,
            ast.UnaryOp: arithmetic.unary,
            ast.Dict: maps.dictionary,
            ast.DictComp: maps.dictionary,
            ast.Call: self._call,
            Assigned: self.local_names.assigned,
            Branch: self.local_names.branch,
            Parsed: lambda node, _: node.expr,
        }

    def parse(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """The IR of an expression, with its place in the source."""
        if read := self.ties.read(node, expected):
            return read if expected is None else coerce(self, node, read, expected)
        return self._form(node, expected)

    def _form(self, node: ast.expr, expected: Type | None) -> ir.Expr:
        if inherited := self.inherited.part_of_result(node):
            return inherited if expected is None else coerce(self, node, inherited, expected)
        if (simpler := simplified(self, node)) is not node:
            return self._with_notes(node, self.kept(simpler, expected))
        if empty := empty_sequence(self, node, expected):
            return empty
        method = self._forms.get(type(node))
        if method is None:
            self._refuse(node)
        fixed = self.fixed.find(node)
        value = self.fixed.value(fixed, expected) if fixed else method(node, expected)
        if value.place is ir.NOWHERE:
            value = replace(value, place=self.source.place(node))
        if fixed and fixed.has(set, list, dict):
            value = notes.noted_value(value, notes.FixedObject(fixed.name))
        value = self._with_notes(node, value)
        return value if expected is None else coerce(self, node, value, expected)

    def value_body(
        self, nodes: list[ast.stmt], expected: Type | None, whole: ast.AST, is_tested: bool = False
    ) -> ir.Expr:
        """The value that the body of a helper or a property returns."""
        return HelperBody(self, self.lines, expected, whole, is_tested).value(nodes)

    def _call(self, node: ast.Call, expected: Type | None) -> ir.Expr:
        match node.func:
            case ast.Lambda() as function:
                closures.check_defaults(self, function)
                return closures.called(self, node, Closure(function, self.env.locals))
            case ast.Name(id=name) if name in self.env.closures and name not in self.env.locals:
                return closures.called(self, node, self.env.closures[name])
        if name_after_super(node):
            value = self.inherited.result(node)
        else:
            value = self.inherited.inline_result(node) or self.calls.call(node, expected)
        self.ties.read_result(node, value)
        return value

    def _with_notes(self, node: ast.expr, value: ir.Expr) -> ir.Expr:
        """The value with notes on whether Python makes a new collection here, and of what class."""
        if not notes.has_collection(value.type):
            return value
        value = lists.with_kind(self, node, value)
        function = self.called(node.func) if isinstance(node, ast.Call) else None
        note = notes.note_for(node, function, self.source.place(node), self.env.states)
        origin = origin_of(node)
        if origin.changed_by:
            note = self.local_names.change_of_name(origin.changed_by)
        if origin.default and (notes.makes_collection(node, note) or self.is_mutable_set(node)):
            note = notes.FixedObject(origin.default)  # Python evaluates a default only once
        return rebuilt(value, lambda part: notes.noted_value(part, note)) if note else value

    def _refuse(self, node: ast.expr) -> NoReturn:
        instead = {
            "Lambda": "write a method of the protocol and call it",
            "GeneratorExp": "put it inside all(...), any(...) or first(...)",
            "JoinedStr": "use an enumeration instead of a string",
            "Await": "a step is atomic: write two actions",
            "NamedExpr": "assign the name on a line of its own",
            "Starred": "write the elements out, or combine sets with |",
        }
        hint = instead.get(type(node).__name__, with_paths(REFERENCE))
        self.source.refuse(node, "is not allowed in a spec", hint)
