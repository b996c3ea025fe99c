"""Bodies of actions, procedures, helpers and properties, turned into IR."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from contextlib import contextmanager
from typing import NoReturn

from ionian.spec.language import ir, values
from ionian.spec.language.errors import SpecError, nearest_or
from ionian.spec.language.execution.plain_values import HAS_FAILED
from ionian.spec.language.introspection.functions import Definition, name_after_super
from ionian.spec.language.introspection.marks import MARKED_HELPERS
from ionian.spec.language.parsing.environment import Closure
from ionian.spec.language.parsing.expressions.operators import REFERENCE
from ionian.spec.language.parsing.expressions.usage import has_method, other_form
from ionian.spec.language.parsing.idioms import closures
from ionian.spec.language.parsing.idioms.changes import as_assignment
from ionian.spec.language.parsing.narrowing import Known, after, shown
from ionian.spec.language.parsing.results import PAIRS, side_of, variable_of
from ionian.spec.language.parsing.sharing import notes
from ionian.spec.language.parsing.signatures import annotation_of, check_signature, parameter_type
from ionian.spec.language.parsing.statements.assignments import Stores
from ionian.spec.language.parsing.statements.helper_bodies import HelperBody
from ionian.spec.language.parsing.statements.local_names import names_set_by
from ionian.spec.language.parsing.statements.loops import parse_loop
from ionian.spec.language.parsing.super_calls import inherited_method
from ionian.spec.language.rewriting.conversions import Site
from ionian.spec.language.rewriting.desugaring import free_names, stored_names, with_rest
from ionian.spec.language.rewriting.templates import expression
from ionian.spec.language.scope_bounds.conditions import assertion
from ionian.spec.language.types import (
    BOOL,
    MapType,
    SeqType,
    SetType,
    Type,
    are_channels,
)


class BodyParser(Stores):
    """Turns the statements of one definition into IR."""

    def block(self, nodes: list[ast.stmt], known: Known = frozenset()) -> tuple[ir.Statement, ...]:
        """Parse a sequence of statements that begins with the facts in `known`.

        Locals that it defines end with it.
        """
        with self.env.inner(known):
            return tuple(self.statements(nodes))

    def statements(self, nodes: list[ast.stmt]) -> list[ir.Statement]:
        """A sequence of statements; what it defines and shows stays known."""
        found: list[ir.Statement] = []
        for position, node in enumerate(nodes):
            only_sets_names, rest = self.only_sets_names(node), nodes[position + 1 :]
            if isinstance(node, ast.If) and not only_sets_names and _passes_name_on(node, rest):
                return found + self.statements([with_rest(node, rest)])
            with self._noting(node):
                statements = notes.with_change(node, self.source.place(node), self._statement(node))
                self.env.known = after(statements, self.env.known)
                if isinstance(node, ast.If | ast.For) and not only_sets_names:
                    # A name that a branch has changed has no single value below it.
                    for name in stored_names(node):
                        self.env.locals.pop(name, None)
                found.extend(statements)
        return found

    @contextmanager
    def _noting(self, node: ast.AST) -> Iterator[None]:
        """Record an error in a line, and continue with the next line.

        What fails only because of this line is not reported.
        """
        try:
            yield
        except SpecError as error:
            self.definitions.errors.append(error)
            for part in ast.walk(node):
                match part:
                    case (ast.Name(ctx=ast.Store()) as lost) | ast.Compare(
                        left=lost, ops=[ast.Is() | ast.IsNot()]
                    ):
                        self.env.refused[ast.unparse(lost)] = error

    def branch_condition(self, node: ast.expr) -> ir.Expr:
        """The condition of an `if`.

        If it is refused, the branches are still read for their errors.
        """
        with self._noting(node):
            return self.condition(node)
        return ir.Const(type=BOOL, value=True)  # type: ignore[unreachable]  # after a noted error

    def _statement(self, node: ast.stmt) -> list[ir.Statement]:
        place = self.source.place(node)
        if meant := as_assignment(self, node):
            self.source.edits[Site.of(node)] = meant
            node = meant
        match node:
            case ast.Expr(value=ast.Constant(value=str())) | ast.Pass():
                return []
            case _ if closures.define(self, node):
                return []
            case ast.Assert():
                return [ir.Require(condition=self.asserted(node), place=place)]
            case ast.Expr(value=ast.Call() as call) if name_after_super(call):
                return self.inherited_statements(call)
            case (
                ast.Expr(value=ast.Call() as call)
                | ast.Assign(targets=[ast.Name() | ast.Tuple()], value=ast.Call() as call)
            ) if self._on_channels(call):
                return self._send_or_receive(node, call)
            case ast.Expr(value=ast.Call() as call):
                return self._change_in_place(node, call) or [self._call_statement(call)]
            case _ if self.only_sets_names(node):
                return [*self.lets(node)]
            case ast.Assign(targets=[ast.Tuple() as targets], value=value):
                return self._store_each(node, targets, value)
            case (
                ast.Assign(targets=[target], value=value)
                | ast.AnnAssign(target=target, value=ast.expr() as value)
            ):
                return [self._store(target, value)]
            case ast.AugAssign():
                return self._augmented(node)
            case ast.If(test=test, body=body, orelse=orelse):
                condition = self.branch_condition(test)
                then, otherwise = (
                    self.block(body, shown(condition, True)),
                    self.block(orelse, shown(condition, False)),
                )
                return [ir.If(condition=condition, then=then, otherwise=otherwise, place=place)]
            case ast.For():
                return parse_loop(self, node)
            case _:
                self._refuse_statement(node)

    def asserted(self, node: ast.Assert) -> ir.Expr:
        """A value that is true, or undefined if an assertion fails. So no engine can skip that."""
        test, failed = self.condition(node.test), expression(node, "not T", T=node.test)
        self.source.edits[Site.of(failed)] = HAS_FAILED
        self.source.edits[Site.of(node)] = ast.copy_location(ast.Expr(failed), node)
        self.env.known |= shown(test, True)
        return assertion(test, self.source.place(node))

    def _Call(self, node: ast.Call, expected: Type | None) -> ir.Expr:
        match node.func:
            case ast.Lambda() as function:
                return closures.called(self, node, Closure(function, self.env.locals))
            case ast.Name(id=name) if name in self.env.closures and name not in self.env.locals:
                return closures.called(self, node, self.env.closures[name])
        return super()._Call(node, expected)

    def _on_channels(self, call: ast.Call) -> bool:
        return (
            isinstance(call.func, ast.Attribute)
            and isinstance(call.func.value, ast.Attribute)
            and are_channels(self.parse(call.func.value).type)
        )

    def _send_or_receive(self, node: ast.stmt, call: ast.Call) -> list[ir.Statement]:
        """`self.net.send(a, b, m)` or `m = self.net.receive(a, b)`, as operations on a sequence."""
        assert isinstance(call.func, ast.Attribute)
        (variable, _, type_), place = self._target(call.func.value), self.source.place(node)
        assert isinstance(type_, MapType)
        queue, sends = type_.value, call.func.attr == "send" and isinstance(node, ast.Expr)
        assert isinstance(queue, SeqType)
        if (
            not (sends or call.func.attr == "receive")
            or call.keywords
            or len(call.args) != len(type_.keys) + sends
        ):
            self.refuse_use_of_channels(call, call.func.value, type_)
        keys = tuple(
            self.parse(given, key) for given, key in zip(call.args, type_.keys, strict=False)
        )
        channel = ir.Read(type=queue, variable=variable, keys=keys, place=place)
        if sends:
            longer = ir.Append(
                type=queue, sequence=channel, entry=self.kept(call.args[-1], queue.of), place=place
            )
            return [ir.Store(variable=variable, keys=keys, value=longer, place=place)]
        waiting = ir.Compare(
            type=BOOL, operator="!=", left=channel, right=ir.EmptySeq(type=queue), place=place
        )
        head, tail = (self._end(channel, queue, which, place) for which in ("head", "tail"))
        named = self._receipt(node, head) if isinstance(node, ast.Assign) else []
        return [
            ir.Require(condition=waiting, place=place),
            *named,
            ir.Store(variable=variable, keys=keys, value=tail, place=place),
        ]

    def _receipt(self, node: ast.Assign, message: ir.Expr) -> list[ir.Let]:
        """Give names to a message from a channel, or to its values."""
        if not names_set_by(node):
            self.source.error(node, "`receive` can only set local names", "use new names")
        pairs = self.unpacked(node.targets[0], message)
        return [let for name, part in pairs for let in self._let(node, ast.unparse(name), part)]

    def _refuse_statement(self, node: ast.stmt) -> NoReturn:
        text = ast.unparse(node).splitlines()[0]
        instead = {
            "While": "use all(...), any(...) or first(...), or write several actions",
            "Try": "write a guard instead: require(condition)",
            "Raise": "write assert condition for an error, or require(condition) for a guard",
            "Return": "write `return` without a value, and outside any `for`",
            "Global": "declare a variable in the class body of the protocol",
            "With": "an action is atomic: remove the `with`",
            "AnnAssign": "give it a value, or remove the line",
            "Assign": "assign to one name or variable on each line",
            "Break": "a `for` visits every element: put an `if` inside it",
            "Delete": "remove an element from a set with `self.x -= {a}`",
            "Import": "import at the top of the file",
            "FunctionDef": "write a method of the protocol",
            "Match": "use `if` and `else`",
            "Expr": f"it has no effect: write require({text}) to make it a guard",
        }
        self.source.error(
            node,
            f"`{text}` is not allowed in an action",
            instead.get(type(node).__name__, REFERENCE),
        )

    def _call_statement(self, call: ast.Call) -> ir.Statement:
        if self._global(call.func) is values.require:
            return self._require(call)
        if isinstance(call.func, ast.Attribute) and ast.unparse(call.func.value) in self.env.states:
            return self._perform(call, self.definitions.method(self.source, call, call.func.attr))
        self._refuse_call(call)

    def _perform(self, call: ast.Call, procedure: ir.Helper | ir.Procedure) -> ir.Statement:
        if isinstance(procedure, ir.Helper):
            self._refuse_unused_result(call)
        arguments = self.arguments(call, procedure.name)
        return ir.Perform(procedure=procedure, arguments=arguments, place=self.source.place(call))

    def _refuse_unused_result(self, call: ast.Call) -> NoReturn:
        assert isinstance(call.func, ast.Attribute)
        found = f"the result of `{call.func.attr}` is not used"
        self.source.error(call, found, "use it in a guard or an assignment, or remove the call")

    def inherited_statements(self, call: ast.Call) -> list[ir.Statement]:
        """The statements that replace a `super().name(...)` on a line of its own."""
        method = inherited_method(self.definitions.members, self.source, self.env.method, call)
        if not method.kind:
            return [self._perform(call, self.definitions.inherited(method))]
        if method.kind not in ("action", "init"):
            self._refuse_unused_result(call)
        parser, named = self._enter(method, call)
        return [*named, *self.definitions.statements_of(method, parser)]

    def _method(self, node: ast.Call, func: ast.Attribute) -> ir.Expr:
        if not name_after_super(node):
            return super()._method(node, func)
        method = inherited_method(self.definitions.members, self.source, self.env.method, node)
        if method.kind in ("", *MARKED_HELPERS):
            return self._helper(node, self.definitions.inherited(method), primed=False)
        if method.kind in ("action", "init"):
            instead = "call it on a line of its own, in an action"
            self.source.error(node, f"`{func.attr}` returns no value", instead)
        if method.kind in (*PAIRS, "refines", "column"):
            found = f"`{func.attr}` is marked @{method.kind}, so its result is not a condition"
            fixes = {
                "column": "move the shared part to a method without a decorator",
                "refines": f"name one of its variables, as in {ast.unparse(node)}.x",
            }
            pair = f"take {ast.unparse(node)}[0] for its start, or [1] for its goal"
            self.source.error(node, found, fixes.get(method.kind, pair))
        return self._inherited_condition(method, node, method.tree.body)

    def parse(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """The IR of an expression, which may be part of an inherited result (`../results.py`)."""
        call = node.value if isinstance(node, ast.Subscript | ast.Attribute) else None
        if not (isinstance(call, ast.Call) and name_after_super(call)):
            return super().parse(node, expected)
        method = inherited_method(self.definitions.members, self.source, self.env.method, call)
        match node:
            case ast.Subscript(slice=ast.Constant(value=int(0 | 1 as i))) if method.kind in PAIRS:
                found = self._inherited_condition(method, call, side_of(method, i))
            case ast.Attribute(attr=name) if method.kind == "refines":
                value, type_ = variable_of(method, name, self.source.place(node))
                found = self._enter(method, call)[0].kept(value, type_)
            case _:
                return super().parse(node, expected)
        return found if expected is None else self.coerce(node, found, expected)

    def _inherited_condition(
        self, method: Definition, call: ast.Call, statements: list[ast.stmt]
    ) -> ir.Expr:
        parser, named = self._enter(method, call)
        body = parser.value_body(statements, BOOL, method.tree, is_tested=True)
        return ir.below(named, body)

    def _enter(self, method: Definition, call: ast.Call) -> tuple[BodyParser, list[ir.Let]]:
        """A parser for the body of an inherited method, and the locals for its arguments."""
        check_signature(method.source, method.tree)
        env, parameters, named = self.env.within(method), method.tree.args.args[1:], []
        self.check_arguments(call, method.tree.name, [p.arg for p in parameters])
        for parameter, given in zip(parameters, call.args, strict=True):
            name, text = parameter.arg, ast.unparse(given)
            if method.kind in ("action_property", "witness"):
                if text not in self.env.states:
                    self.source.error(given, f"`{text}` is not a state", "pass `after`")
                env.states[name] = self.env.states[text]
                continue
            if text == name and name in self.env.locals and not self._changeable(given):
                env.locals[name] = self.env.locals[name]
                continue
            annotation = annotation_of(method.source, parameter)
            type_, _ = parameter_type(method.source, annotation, self.definitions.quorums)
            value = self.kept(given, type_)
            if isinstance(value, ir.Name):
                env.locals[name] = value.name, type_
            else:
                place = self.source.place(given)
                named.append(ir.Let(name=env.bind(name, type_), value=value, place=place))
        return BodyParser(method.source, self.definitions, env), named

    def _refuse_call(self, call: ast.Call) -> NoReturn:
        instead = nearest_or(
            ast.unparse(call.func),
            ["require"],
            "write require(condition), or call a method of the protocol",
        )
        if isinstance(call.func, ast.Attribute):
            if call.func.attr in ("send", "receive"):
                self.parse(call)  # raises the error that says how to use channels
            if fixed := self.fixed.find(call.func.value):
                self.source.error(call, f"`{fixed.name}` is fixed", "only a variable can change")
            owner, given = ast.unparse(call.func.value), ", ".join(map(ast.unparse, call.args))
            self.refuse_change_of_name(call, owner)
            match self.value(call.func.value).type, call.func.attr:
                case MapType(), _:
                    instead = f"write {owner}[key] = value"
                case SetType(), _:
                    instead = f"write {owner} |= other, -= other or &= other"
                case SeqType(), "extend":
                    instead = f"write {owner} += {given}, or assign the result for a window"
                case _:
                    self.parse(call)  # raises the error of a method that does not exist
                    instead = f"write {owner} = {ast.unparse(call)}"
            if has_method(self.type_of(call.func.value), call.func.attr):
                self.source.error(call, other_form(call), instead)
        self.source.error(call, f"`{ast.unparse(call)}` has no effect in an action", instead)

    def _require(self, call: ast.Call) -> ir.Statement:
        rule = next((k.value for k in call.keywords if k.arg == "rule"), None)
        if len(call.args) != 1 or len(call.keywords) > (rule is not None):
            self.source.error(
                call,
                "`require` takes one condition",
                'write require(condition), or require(condition, rule="vote once per term")',
            )
        name = self.definitions.rule(self.source, rule) if rule is not None else ""
        return ir.Require(
            condition=self.condition(call.args[0]), rule=name, place=self.source.place(call)
        )

    def value_body(
        self, nodes: list[ast.stmt], expected: Type | None, whole: ast.AST, is_tested: bool = False
    ) -> ir.Expr:
        """The body of a helper or property: local names, `if ...: return`, and a final `return`.

        The result of a property `is_tested`, like the condition of an `if`.
        """
        return HelperBody(self, expected, whole, is_tested).value(nodes)


def _passes_name_on(choice: ast.If, rest: list[ast.stmt]) -> bool:
    """Whether a branch sets a name that is read below. In the IR, a name ends with its block."""
    names = stored_names(choice) if rest else []
    return bool(names) and not free_names(rest).isdisjoint(names)
