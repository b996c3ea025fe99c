"""Bodies of actions, procedures, helpers and properties, turned into IR."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from contextlib import contextmanager
from typing import NoReturn

from ionian.spec.language import ir, values
from ionian.spec.language.arithmetic import SET_OPERATORS
from ionian.spec.language.checks import accesses, order_dependent
from ionian.spec.language.errors import SpecError, nearest_or
from ionian.spec.language.inherited import inherited_method
from ionian.spec.language.live.functions import Definition, name_after_super
from ionian.spec.language.live.marks import MARKED_HELPERS
from ionian.spec.language.local_names import LocalNames, names_set_by
from ionian.spec.language.narrowing import Known, after, shown, unless_read
from ionian.spec.language.operators import REFERENCE, map_form
from ionian.spec.language.results import PAIRS, side_of, variable_of
from ionian.spec.language.signatures import annotation_of, check_signature, parameter_type
from ionian.spec.language.source import without_docstring
from ionian.spec.language.types import (
    BOOL,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    Type,
    are_channels,
    is_ordered,
)


class BodyParser(LocalNames):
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
        for node in nodes:
            with self._noting(node):
                statements = self._statement(node)
                self.env.known = after(statements, self.env.known)
                found.extend(statements)
        return found

    @contextmanager
    def _noting(self, node: ast.AST) -> Iterator[None]:
        """Note an error in a line, and go on behind it.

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

    def _condition(self, node: ast.expr) -> ir.Expr:
        """The condition of an `if`.

        If it is refused, the branches are still read for their errors.
        """
        with self._noting(node):
            return self.condition(node)
        return ir.Const(type=BOOL, value=True)  # type: ignore[unreachable]  # after a noted error

    def _statement(self, node: ast.stmt) -> list[ir.Statement]:
        place = self.source.place(node)
        match node:
            case ast.Expr(value=ast.Constant(value=str())) | ast.Pass():
                return []
            case ast.Expr(value=ast.Call() as call) if name_after_super(call):
                return self.inherited_statements(call)
            case (
                ast.Expr(value=ast.Call() as call)
                | ast.Assign(targets=[ast.Name()], value=ast.Call() as call)
            ) if self._on_channels(call):
                return self._send_or_receive(node, call)
            case ast.Expr(value=ast.Call() as call):
                return [self._call_statement(call)]
            case ast.Assign() | ast.If() if names_set_by(node):
                return [*self.lets(node)]
            case ast.Assign(targets=[target], value=value):
                return [self._store(target, value)]
            case ast.AugAssign():
                return self._augmented(node)
            case ast.If(test=test, body=body, orelse=orelse):
                condition = self._condition(test)
                then, otherwise = (
                    self.block(body, shown(condition, True)),
                    self.block(orelse, shown(condition, False)),
                )
                return [ir.If(condition=condition, then=then, otherwise=otherwise, place=place)]
            case ast.For():
                return [self._for(node)]
            case _:
                self._refuse_statement(node)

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
        named = (
            [self._let(node, ast.unparse(node.targets[0]), head)]
            if isinstance(node, ast.Assign)
            else []
        )
        return [
            ir.Require(condition=waiting, place=place),
            *named,
            ir.Store(variable=variable, keys=keys, value=tail, place=place),
        ]

    def _refuse_statement(self, node: ast.stmt) -> NoReturn:
        text = ast.unparse(node).splitlines()[0]
        instead = {
            "While": "use all(...), any(...) or first(...), or write several actions",
            "Assert": "write a guard instead: require(condition)",
            "Try": "write a guard instead: require(condition)",
            "Raise": "write a guard instead: require(condition)",
            "Return": "an action returns nothing: remove the line, or use `if` and `else`",
            "Global": "declare a variable in the class body of the protocol",
            "With": "an action is atomic: remove the `with`",
            "AnnAssign": "declare variables in the class body; write local names without a type",
            "Assign": "assign to one name or variable on each line",
            "Break": "a `for` visits every element: put an `if` inside it",
            "Continue": "a `for` visits every element: put an `if` inside it",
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
        arguments = self.arguments(call, procedure.name, procedure.parameters)
        return ir.Perform(procedure=procedure, arguments=arguments, place=self.source.place(call))

    def _refuse_unused_result(self, call: ast.Call) -> NoReturn:
        assert isinstance(call.func, ast.Attribute)
        found = f"the result of `{call.func.attr}` is not used"
        self.source.error(call, found, "use it in a guard or an assignment, or remove the call")

    def inherited_statements(self, call: ast.Call) -> list[ir.Statement]:
        """The statements for which `super().name(...)` stands on a line of its own."""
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
        if method.kind in (*PAIRS, "refines", "lane"):
            found = f"`{func.attr}` is marked @{method.kind}, so its result is not a condition"
            fixes = {
                "lane": "move the shared part to a method without a decorator",
                "refines": f"name one of its variables, as in {ast.unparse(node)}.x",
            }
            pair = f"take {ast.unparse(node)}[0] for its start, or [1] for its goal"
            self.source.error(node, found, fixes.get(method.kind, pair))
        return self._inherited_condition(method, node, method.tree.body)

    def parse(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """The IR of an expression, which may be a part of an inherited result (`results.py`)."""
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
        for let in reversed(named):
            body = ir.LetIn(type=BOOL, name=let.name, value=let.value, body=body, place=let.place)
        return body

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
            changes = {
                "add": f"{owner} |= {{{given}}}",
                "remove": f"{owner} -= {{{given}}}",
                "discard": f"{owner} -= {{{given}}}",
            }
            match self.value(call.func.value).type:
                case MapType():
                    instead = f"write {owner}[key] = value"
                case SetType() if call.func.attr not in changes:
                    instead = f"write {owner} |= other, -= other or &= other"
                case _:
                    instead = (
                        f"write {changes.get(call.func.attr, f'{owner} = {ast.unparse(call)}')}"
                    )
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

    def _target(self, target: ast.expr) -> tuple[str, tuple[ir.Expr, ...], Type]:
        """A variable or an entry of one, as the target of a store."""
        base, key = (
            (target.value, target.slice) if isinstance(target, ast.Subscript) else (target, None)
        )
        owned = (
            isinstance(base, ast.Attribute)
            and isinstance(base.value, ast.Name)
            and self.env.states.get(base.value.id) is False
        )
        if isinstance(base, ast.Subscript) and isinstance(self.parse(base).type, MapType):
            self.source.error(
                target,
                f"`{ast.unparse(base)}` is a map inside another one, which cannot change",
                "give the variable two keys: Map[tuple[K, L], T]",
            )
        if not owned or not isinstance(base, ast.Attribute):
            self.source.error(
                target,
                f"an action cannot assign to `{ast.unparse(target)}`",
                self._instead_of(target),
            )
        if not self.env.writable:
            self.source.error(
                target,
                "only an action can change a variable",
                "assign in an action, or in a method that returns None",
            )
        read = self._variable(base, False)
        if isinstance(read, ir.Constant):
            self.source.error(
                target,
                f"`{base.attr}` is a constant, which the scope sets",
                f"remove this line, and write Scope({base.attr}=...)",
            )
        if key is None:
            return base.attr, (), read.type
        if not isinstance(read.type, MapType):
            self.source.error(
                target,
                f"`{ast.unparse(base)}` has type {read.type}, so it has no entries to assign to",
                f"write {ast.unparse(base)} = ...",
            )
        return base.attr, self.keys(key, read.type, target), read.type.value

    def _instead_of(self, target: ast.expr) -> str:
        """What to write instead of an assignment to something that cannot change."""
        if isinstance(target, ast.Tuple):
            return (
                "write a line for each; if one needs the old value of another, name it before: "
                "old = self.x"
            )
        if isinstance(target, ast.Attribute) and isinstance(
            type_ := self.value(target.value).type, RecordType
        ):
            fields = ", ".join(f"{name}=..." for name, _ in type_.fields)
            return (
                f"a record does not change: write {ast.unparse(target.value)} = {type_}({fields})"
            )
        return "assign to a variable (self.x), to an entry of a map (self.x[k]) or to a new name"

    def _store(self, target: ast.expr, value: ast.expr) -> ir.Statement:
        variable, keys, type_ = self._target(target)
        found = self.kept(value, type_)
        if (
            isinstance(type_, MapType)
            and not keys
            and (isinstance(value, ast.Name) or self.fixed.find(value))
        ):
            self.definitions.shared_maps[self.source.place(target)] = ast.unparse(value)
            found = self._entry_by_entry(found, type_)
        if isinstance(type_, MapType) and not keys and not isinstance(found, ir.MapComprehension):
            # Under CPython the variable would share the map with another value.
            text = ast.unparse(value)
            self.source.error(
                value,
                f"`{text}` is a whole map, which an action must copy entry by entry",
                f"write {map_form(type_, text)}",
            )
        return ir.Store(variable=variable, keys=keys, value=found, place=self.source.place(target))

    def _entry_by_entry(self, whole: ir.Expr, type_: MapType) -> ir.Expr:
        """A map in the only form that engines assign to a variable."""
        if isinstance(whole, ir.MapComprehension):
            return whole
        binders = self.key_binders(type_)
        keys = tuple(ir.Name(type=binder.type, name=binder.name) for binder in binders)
        entry = ir.Entry(type=type_.value, map=whole, keys=keys, place=whole.place)
        return ir.MapComprehension(type=type_, binders=binders, value=entry, place=whole.place)

    def _augmented(self, node: ast.AugAssign) -> list[ir.Statement]:
        place = self.source.place(node)
        variable, keys, type_ = self._target(node.target)
        operator = SET_OPERATORS.get(type(node.op))
        new = ast.copy_location(ast.BinOp(node.target, node.op, node.value), node)
        if is_ordered(type_.of if isinstance(type_, OptionType) else type_) or (
            isinstance(type_, SeqType) and isinstance(node.op, ast.Add)
        ):
            return [
                ir.Store(variable=variable, keys=keys, value=self.parse(new, type_), place=place)
            ]
        if operator is None or not isinstance(type_, SetType):
            longer = f"{ast.unparse(node.target)} = {ast.unparse(new)}"
            instead = "a set has |=, -= and &=" if isinstance(type_, SetType) else f"write {longer}"
            self.source.error(
                node, f"`{ast.unparse(node)}` is not allowed for type {type_}", instead
            )
        if isinstance(node.value, ast.Set) and operator != "&":
            elements = [self.kept(e, type_.of) for e in node.value.elts]
            # One by one, unless a later element or its key would see what an earlier one has
            # changed.
            if len(elements) == 1 or not any(
                isinstance(item, ir.Read) and item.variable == variable
                for item in ir.walk_all((*keys, *elements))
            ):
                return [
                    ir.Insert(
                        variable=variable, keys=keys, element=e, is_further=i > 0, place=place
                    )
                    if operator == "|"
                    else ir.Remove(variable=variable, keys=keys, element=e, place=place)
                    for i, e in enumerate(elements)
                ]
        current = ir.Read(type=type_, variable=variable, keys=keys, place=place)
        value = ir.SetOperation(
            type=type_,
            operator=operator,
            left=current,
            right=self.parse(node.value, type_),
            place=place,
        )
        return [ir.Store(variable=variable, keys=keys, value=value, place=place)]

    def _for(self, node: ast.For) -> ir.Statement:
        if not isinstance(node.target, ast.Name) or node.orelse:
            self.source.error(
                node, "`for` takes a single name, and no `else`", "write one `for` inside the other"
            )
        if node.target.id in self.env.locals or node.target.id in self.env.states:
            # Under CPython the name would keep its last value after the loop.
            self.source.error(
                node.target,
                f"`{node.target.id}` already has a value here",
                "choose another name for the `for`",
            )
        generator = ast.comprehension(target=node.target, iter=node.iter, ifs=[], is_async=0)
        with self.env.inner():
            (binder,) = self.binders([generator])
            if not isinstance(binder.domain, ir.SortDomain):
                self.source.error(
                    node.iter,
                    "a `for` in an action goes through a whole sort",
                    "write `for n in Node:` and an `if` inside it",
                )
            # An earlier iteration may have written to any variable.
            self.env.known = unless_read(self.env.known, set(self.definitions.variables))
            body = self.block(node.body)
        for item, own in accesses(body, frozenset({binder.name})):
            if isinstance(item, ir.Store) and not own:
                instead = (
                    f"move the line out of the `for`, or set only the entry of `{node.target.id}`: "
                    f"self.x[{node.target.id}] = ..."
                )
                if isinstance(item.value, (ir.Neighbour, ir.Shift)) and not item.keys:
                    instead = (
                        f"add up without a `for`: self.{item.variable} += sum(... "
                        f"for {node.target.id} in {ast.unparse(node.iter)})"
                    )
                self.source.error(
                    node, f"every pass of this `for` sets the same `{item.variable}`", instead
                )
        if met := order_dependent(binder.name, body):
            entry = (
                f"use only self.{met}[{node.target.id}] inside it, or "
                if self.definitions.variables[met].keys
                else ""
            )
            whole = map_form(self.definitions.variables[met].type) if entry else "..."
            instead = f"{entry}set the whole variable without a `for`: self.{met} = {whole}"
            self.source.error(
                node,
                f"the result of this `for` would depend on its order, because of `{met}`",
                instead,
            )
        return ir.ForEach(binder=binder, body=body, place=self.source.place(node))

    def value_body(
        self, nodes: list[ast.stmt], expected: Type | None, whole: ast.AST, is_tested: bool = False
    ) -> ir.Expr:
        """The body of a helper or property: local names, `if ...: return`, and a final `return`.

        The result of a property `is_tested`, like the condition of an `if`.
        """
        nodes = without_docstring(nodes)
        if not nodes:
            self.source.error(
                whole,
                "a method that returns a value must end with `return` in every branch",
                "add `return ...`",
            )
        node, rest = nodes[0], nodes[1:]
        match node:
            case ast.Return(value=ast.expr() as value):
                if rest:
                    self.source.error(
                        rest[0], "this line comes after `return` and never runs", "remove it"
                    )
                return self.condition(value) if is_tested else self.kept(value, expected)
            case ast.Assign() | ast.If() if names_set_by(node):
                named = self.statements([node])
                body = self.value_body(rest, expected, whole, is_tested)
                for let in reversed(named):
                    assert isinstance(let, ir.Let)
                    body = ir.LetIn(
                        type=body.type, name=let.name, value=let.value, body=body, place=let.place
                    )
                return body
            case ast.If(test=test, body=body_nodes, orelse=orelse):
                condition = self._condition(test)
                with self.env.inner(shown(condition, True)):
                    then = self.value_body(body_nodes, expected, node, is_tested)
                with self.env.inner(shown(condition, False)):
                    otherwise = self.value_body(
                        orelse or rest, expected or then.type, whole, is_tested
                    )
                return ir.Conditional(
                    type=then.type,
                    condition=condition,
                    then=then,
                    otherwise=otherwise,
                    place=self.source.place(node),
                )
            case _:
                self.source.error(
                    node,
                    f"`{ast.unparse(node).splitlines()[0]}` is not allowed in a method that "
                    "returns a value",
                    "use only local names, `if` and `return`",
                )
