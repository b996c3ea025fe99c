"""Parses `min` and `max`: of some values or of a generator, with a default, and of tuples."""

from __future__ import annotations

import ast
from dataclasses import replace

from ionian.spec.language import ir
from ionian.spec.language.parsing.context import Part
from ionian.spec.language.parsing.expressions.binders import Binders
from ionian.spec.language.parsing.expressions.coercions import coerce, common_type
from ionian.spec.language.parsing.expressions.comparisons import Comparisons, instead_of_order
from ionian.spec.language.parsing.tuples import parts, tuple_of
from ionian.spec.language.rewriting.desugaring import Parsed
from ionian.spec.language.scope_bounds.conditions import choice, compare, exists, where
from ionian.spec.language.types import BOOL, INT, TupleType, Type, content_of, is_ordered


class Extrema(Part):
    """Turns the calls of `min` and `max` into IR."""

    binders: Binders
    comparisons: Comparisons

    def extremum(self, node: ast.Call, operator: str) -> ir.Expr:
        """A call of `min` or `max`, as `operator` says."""
        options = {keyword.arg: keyword.value for keyword in node.keywords}
        default = options.pop("default", None) if len(node.args) == 1 else None
        if "key" in options and node.args:
            self._refuse_key(node, operator, options["key"])
        if options or not node.args:
            instead = f"write {operator}(a, b), or {operator}(self.term[n] for n in Node)"
            self.source.refuse(node, "is not allowed in a spec", instead)
        match node.args:
            case [ast.List(elts=given) | ast.Tuple(elts=given)] if given and not default:
                return self._of_values(node, operator, given)
            case [_]:
                return self._of_generator(node, operator, default)
        return self._of_values(node, operator, node.args)

    def _refuse_key(self, node: ast.Call, operator: str, key: ast.expr) -> None:
        name, value = "x", f"{ast.unparse(key)}(x)"
        if isinstance(key, ast.Lambda) and key.args.args:
            name, value = key.args.args[0].arg, ast.unparse(key.body)
        members = ast.unparse(ast.Set(node.args) if node.args[1:] else node.args[0])
        extreme = f"{operator}({value} for {name} in {members})"
        guard = f"require({name} in {members} and {value} == {extreme})"
        problem = f"`{operator}` with `key` would break ties by the order of the members"
        self.source.error(node, problem, f"make `{name}` a parameter of the action, with {guard}")

    def _of_values(self, node: ast.Call, operator: str, given: list[ast.expr]) -> ir.Expr:
        best, *others = (self.parser.value(each) for each in given)
        for other in others:
            best, other = self._of_one_type(node, best, other)
            self._check_order(node, operator, best.type)
            if isinstance(best.type, TupleType):
                wins = ast.GtE() if operator == "max" else ast.LtE()
                left, right = Parsed(best, node), Parsed(other, node)
                best = choice(self.comparisons.comparison(node, left, wins, right), best, other)
            else:
                best = ir.Extremum(type=best.type, operator=operator, left=best, right=other)
        return best

    def _of_one_type(self, node: ast.Call, a: ir.Expr, b: ir.Expr) -> tuple[ir.Expr, ir.Expr]:
        """Two values, either of which a call may return."""
        type_ = common_type(a, b)
        if a.type != b.type:
            self.parser.convert(node, type_)
        first, last = Parsed(a, node.args[0]), Parsed(b, node.args[-1])
        return coerce(self.parser, first, a, type_), coerce(self.parser, last, b, type_)

    def _of_generator(self, node: ast.Call, operator: str, default: ast.expr | None) -> ir.Expr:
        generator = self.binders.generator_over(node.args[0])
        with self.env.inner():
            binders = self.binders.bind(generator.generators)
            body = self.parser.parse(generator.elt)
            # Python returns a single None without comparing it.
            body = coerce(self.parser, generator.elt, body, content_of(body.type))
        self._check_order(node, operator, body.type)
        best = self._over(operator, binders, body)
        if default is None:
            return best
        best, otherwise = self._of_one_type(node, best, self.parser.parse(default))
        chosen = choice(exists(binders, ir.Const(type=BOOL, value=True)), best, otherwise)
        return self.parser.after_evaluating([otherwise], chosen)

    def _over(self, operator: str, binders: tuple[ir.Binder, ...], body: ir.Expr) -> ir.Expr:
        """The extremum of all iterations. For tuples: of the first values, then among the ties."""
        if not isinstance(body.type, TupleType):
            return ir.ExtremumOver(type=body.type, operator=operator, binders=binders, body=body)
        lets: list[ir.Let] = []
        ties: list[ir.Expr] = []

        def extreme(part: ir.Expr) -> ir.Expr:
            if isinstance(part.type, TupleType):
                return tuple_of(map(extreme, parts(part)))
            defined = self.parser.after_evaluating([] if ties else [body], part)
            value = self._over(operator, where(binders, *ties), defined)
            name = ir.Name(type=part.type, name=self.env.unique(operator))
            lets.append(ir.Let(name=name.name, value=replace(value, place=body.place)))
            ties.append(compare(part, "==", name))
            return name

        names = extreme(body)
        return ir.below(lets, names)

    def _check_order(self, node: ast.Call, operator: str, type_: Type) -> None:
        if isinstance(type_, TupleType):
            for part in type_.parts:
                self._check_order(node, operator, part)
        elif type_ != INT and not is_ordered(type_):
            problem = f"`{operator}` cannot compare values of type {type_}"
            self.source.error(node, problem, instead_of_order(type_))
