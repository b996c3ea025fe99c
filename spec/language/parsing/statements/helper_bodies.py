"""Turns the body of a helper or a property into one expression."""

from __future__ import annotations

import ast
from dataclasses import replace

from ionian.spec.language import ir
from ionian.spec.language.parsing.context import Part
from ionian.spec.language.parsing.environment import shown
from ionian.spec.language.parsing.idioms import closures
from ionian.spec.language.parsing.statements.bodies import Statements
from ionian.spec.language.parsing.statements.loops import loop_binders
from ionian.spec.language.rewriting.desugaring import always_returns, without_jumps
from ionian.spec.language.rewriting.origins import copy_tree
from ionian.spec.language.scope_bounds.conditions import choice, exists
from ionian.spec.language.source import without_docstring
from ionian.spec.language.types import BOOL, Type


class HelperBody(Part):
    """Parses statements that return a value of the expected type.

    The result of a property `is_tested`, like the condition of an `if`.
    """

    statements: Statements
    expected: Type | None
    whole: ast.AST
    is_tested: bool

    def value(self, nodes: list[ast.stmt]) -> ir.Expr:
        """The value that some statements return."""
        parser, error = self.parser, self.source.error
        nodes = [node for node in without_docstring(nodes) if not isinstance(node, ast.Pass)]
        if not nodes:
            problem = "a method that returns a value must end with `return` in every branch"
            error(self.whole, problem, "add `return ...`")
        node, rest = nodes[0], nodes[1:]
        match node:
            case ast.Return(value=ast.expr() as value):
                if rest:
                    error(rest[0], "this line comes after `return` and never runs", "remove it")
                if self.is_tested:
                    return parser.condition(value)
                return parser.kept(value, self.expected)
            case _ if closures.define(parser, node):
                return self.value(rest)
            case ast.Assert():
                return parser.after_evaluating([self.statements.asserted(node)], self.value(rest))
            case _ if self.statements.local_names.only_sets_names(node):
                lets = [let for let in parser.statements([node]) if isinstance(let, ir.Let)]
                return ir.below(lets, self.value(rest))
            case ast.If():
                return self._choice(node, rest)
            case ast.For():
                return self._search(node, rest)
        line = ast.unparse(node).splitlines()[0]
        problem = f"`{line}` is not allowed in a method that returns a value"
        error(node, problem, "use only local names, `if` and `return`")

    def _choice(self, node: ast.If, rest: list[ast.stmt]) -> ir.Expr:
        test = self.statements.branch_condition(node.test)

        def branch(body: list[ast.stmt], outcome: bool) -> ir.Expr:
            with self.env.inner(shown(test, outcome)):
                return self.value(body if not rest or always_returns(body) else body + rest)

        then, otherwise = branch(node.body, True), branch(node.orelse, False)
        return choice(test, then, otherwise, self.source.place(node))

    def _search(self, node: ast.For, rest: list[ast.stmt]) -> ir.Expr:
        """A loop that returns a constant as soon as it finds something. That is an `any`."""
        parser, loop = self.parser, copy_tree(node)
        returns = [part for part in ast.walk(loop) if isinstance(part, ast.Return)]
        results = set(map(ast.unparse, returns))
        with parser.env.inner():
            binders = loop_binders(self.statements.binders, node)
            if len(results) != 1 or not isinstance(returns[0].value, ast.Constant):
                problem = "a `for` in a method that returns a value can only return one constant"
                instead = "use a set comprehension, or sum, min, max or first with a `for` inside"
                self.source.error(node, problem, instead)
            for part in returns:
                part.value = ast.Constant(True)
            body = without_jumps(loop.body, ast.Continue)
            if not always_returns(body):
                body = [*body, ast.Return(ast.Constant(False))]
            finds = replace(self, expected=BOOL).value(body)
        place = self.source.place(node)
        # Each `return` may need a conversion of its own.
        written = [part for part in ast.walk(node) if isinstance(part, ast.Return)]
        then, *_ = [self.value([part]) for part in written]
        return choice(exists(binders, finds, place), then, self.value(rest), place)
