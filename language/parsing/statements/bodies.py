"""Parses the body of a method: into statements for an action, and into one value for a helper."""

import ast
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import NoReturn

from ionian.language import ir, values
from ionian.language.errors import SpecError, nearest_or
from ionian.language.execution.plain_values import HAS_FAILED, NO_CASE
from ionian.language.introspection.functions import name_after_super
from ionian.language.parsing.context import Part
from ionian.language.parsing.environment import Known, after, shown
from ionian.language.parsing.expressions.binders import Binders
from ionian.language.parsing.expressions.calls import refuse_use_of_channels
from ionian.language.parsing.expressions.helper_calls import procedure_call
from ionian.language.parsing.expressions.names import unpacked
from ionian.language.parsing.expressions.operators import REFERENCE
from ionian.language.parsing.expressions.sequences import end_of
from ionian.language.parsing.expressions.usage import has_method, other_form
from ionian.language.parsing.idioms import closures, lists
from ionian.language.parsing.idioms.rewrites import as_assignment
from ionian.language.parsing.idioms.slice_changes import instead_of_deletion
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.statements.assignments import Stores
from ionian.language.parsing.statements.inherited import Inherited
from ionian.language.parsing.statements.local_names import LocalNames, names_set_by
from ionian.language.parsing.statements.loops import loop_binders, parse_loop
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import (
    always_returns,
    free_names,
    stored_names,
    with_rest,
    without_jumps,
)
from ionian.language.rewriting.origins import copy_tree, origin_of
from ionian.language.rewriting.templates import expression
from ionian.language.scope_bounds.conditions import assertion, choice, compare, exists
from ionian.language.source import text_as_owner, without_docstring
from ionian.language.types import (
    BOOL,
    MapType,
    OptionType,
    SeqType,
    SetType,
    TupleType,
    Type,
    WindowType,
    are_channels,
)
from ionian.page_paths import with_paths

_SET_UPDATES = {"difference_update": "-=", "intersection_update": "&="}
_IN_PLACE = {
    *("update", "difference_update", "intersection_update", "symmetric_difference_update"),
    *("add", "discard", "remove", "pop", "popitem", "setdefault", "clear"),
    *("append", "extend", "insert", "reverse", "sort"),
}
"""The methods with which Python changes a set, a dict or a list."""


class Statements(Part):
    """Turns blocks, guards and calls into IR, and hands all other lines to their parts."""

    binders: Binders
    local_names: LocalNames
    stores: Stores
    inherited: Inherited

    def block(self, nodes: list[ast.stmt], known: Known = frozenset()) -> tuple[ir.Statement, ...]:
        """Parse a sequence of statements that begins with the facts in `known`.

        Locals that it defines end with it.
        """
        with self.env.inner(known):
            return tuple(self.statements(nodes))

    def statements(self, nodes: list[ast.stmt]) -> list[ir.Statement]:
        """A sequence of statements; what it defines and shows stays known."""
        block: list[ir.Statement] = []
        for position, node in enumerate(nodes):
            only_sets_names, rest = self.local_names.only_sets_names(node), nodes[position + 1 :]
            if isinstance(node, ast.If) and not only_sets_names and _passes_name_on(node, rest):
                return block + self.statements([with_rest(node, rest)])
            with self._collecting_errors(node):
                statements = notes.with_change(node, self.source.place(node), self._statement(node))
                self.env.known = after(statements, self.env.known)
                if isinstance(node, ast.If | ast.For) and not only_sets_names:
                    # A name that a branch has changed has no single value below it.
                    for name in stored_names(node):
                        self.env.locals.pop(name, None)
                block.extend(statements)
        return block

    @contextmanager
    def _collecting_errors(self, node: ast.AST) -> Iterator[None]:
        """Record an error in a line, and continue with the next line.

        What fails only because of this line is not reported.
        """
        try:
            yield
        except SpecError as error:
            self.definitions.errors.append(error)
            for part in ast.walk(node):
                match part:
                    case ast.Name(ctx=ast.Store()):
                        self.env.refused[part.id] = error
                    case ast.Compare(ops=[ast.Is() | ast.IsNot()]):
                        self.env.refused[ast.unparse(part.left)] = error

    def branch_condition(self, node: ast.expr) -> ir.Expr:
        """The condition of an `if`.

        If it is refused, the branches are still read for their errors.
        """
        with self._collecting_errors(node):
            return self.parser.condition(node)
        return ir.Const(type=BOOL, value=True)  # type: ignore[unreachable]  # after a noted error

    def _statement(self, node: ast.stmt) -> list[ir.Statement]:
        place = self.source.place(node)
        if meant := as_assignment(self.parser, node):
            self.source.edits[Site.of(node)] = meant
            node = meant
        match node:
            case ast.Expr(value=ast.Constant(value=str())) | ast.Pass():
                return []
            case _ if closures.define(self.parser, node):
                return []
            case ast.Assert():
                return [ir.Require(condition=self.asserted(node), place=place)]
            case ast.Expr(value=ast.Call() as call) if name_after_super(call):
                return self.inherited.statements(call)
            case (
                ast.Expr(value=ast.Call() as call)
                | ast.Assign(targets=[ast.Name() | ast.Tuple()], value=ast.Call() as call)
            ) if self._on_channels(call):
                return self._send_or_receive(node, call)
            case ast.Expr(value=ast.Call() as call):
                if (inlined := self.inherited.inline_statements(call)) is not None:
                    return inlined
                return self.stores.change_in_place(node, call) or [self._call_statement(call)]
            case _ if self.local_names.only_sets_names(node):
                return [*self.local_names.lets(node)]
            case ast.Assign(targets=[ast.Tuple() as targets], value=value):
                return self.stores.store_each(node, targets, value)
            case (
                ast.Assign(targets=[target], value=value)
                | ast.AnnAssign(target=target, value=ast.expr() as value)
            ):
                return [self.stores.store(target, value)]
            case ast.AugAssign():
                return self.stores.augmented(node)
            case ast.If(test=test, body=body, orelse=orelse):
                condition = self.branch_condition(test)
                then = self.block(body, shown(condition, True))
                otherwise = self.block(orelse, shown(condition, False))
                return [ir.If(condition=condition, then=then, otherwise=otherwise, place=place)]
            case ast.For():
                return parse_loop(self.binders, node)
        self._refuse_statement(node)

    def asserted(self, node: ast.Assert) -> ir.Expr:
        """A value that is true, or undefined if an assertion fails. So no engine can skip that."""
        test, failed = self.parser.condition(node.test), expression(node, "not T", T=node.test)
        self.source.edits[Site.of(failed)] = (
            NO_CASE if origin_of(node).lacks_default else HAS_FAILED
        )
        self.source.edits[Site.of(node)] = ast.copy_location(ast.Expr(failed), node)
        self.env.known |= shown(test, True)
        return assertion(test, self.source.place(node))

    def _on_channels(self, call: ast.Call) -> bool:
        owner = call.func.value if isinstance(call.func, ast.Attribute) else None
        return isinstance(owner, ast.Attribute) and are_channels(self.parser.parse(owner).type)

    def _send_or_receive(self, node: ast.stmt, call: ast.Call) -> list[ir.Statement]:
        """`self.net.send(a, b, m)` or `m = self.net.receive(a, b)`, as operations on a sequence."""
        assert isinstance(call.func, ast.Attribute)
        (variable, _, type_), place = self.stores.target(call.func.value), self.source.place(node)
        assert isinstance(type_, MapType)
        queue, sends = type_.value, call.func.attr == "send" and isinstance(node, ast.Expr)
        assert isinstance(queue, SeqType)
        is_known = sends or call.func.attr == "receive"
        if not is_known or call.keywords or len(call.args) != len(type_.keys) + sends:
            refuse_use_of_channels(self.source, call, call.func.value, type_)
        keys = tuple(map(self.parser.parse, call.args, type_.keys))
        channel = ir.Read(type=queue, variable=variable, keys=keys, place=place)
        if sends:
            message = self.parser.kept(call.args[-1], queue.of)
            longer = ir.Append(type=queue, sequence=channel, entry=message, place=place)
            return [ir.Store(variable=variable, keys=keys, value=longer, place=place)]
        waiting = compare(channel, "!=", ir.EmptySeq(type=queue), place)
        head, tail = (end_of(channel, queue, which, place) for which in ("head", "tail"))
        named = [*self._receipt(node, head)] if isinstance(node, ast.Assign) else []
        removal = ir.Store(variable=variable, keys=keys, value=tail, place=place)
        return [ir.Require(condition=waiting, place=place), *named, removal]

    def _receipt(self, node: ast.Assign, message: ir.Expr) -> Iterator[ir.Let]:
        """Give names to a message from a channel, or to its values."""
        if not names_set_by(node):
            self.source.error(node, "`receive` can only set local names", "use new names")
        for name, part in unpacked(self.source, node.targets[0], message):
            yield from self.local_names.let(node, ast.unparse(name), part)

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
            "Import": "import at the top of the file",
            "FunctionDef": "write a method of the protocol",
            "TypeAlias": "move it to the top level of the file",
            "Expr": f"it has no effect: write require({text}) to make it a guard",
        }
        if isinstance(node, ast.Expr) and _may_change_something(node.value):
            instead["Expr"] = "write each change as a statement, within `for` or `if` as needed"
        if isinstance(node, ast.Delete):
            instead["Delete"] = self._instead_of_deletion(node)
        hint = instead.get(type(node).__name__, with_paths(REFERENCE))
        self.source.error(node, f"`{text}` is not allowed in an action", hint)

    def _instead_of_deletion(self, node: ast.Delete) -> str:
        instead = instead_of_deletion(self.parser, node)
        match node.targets:
            case [ast.Subscript(ast.Name(name))] if name in self.env.locals:
                self.local_names.refuse_change_of_name(node, name)
                return f"to change a variable, name it here; to change only `{name}`, {instead}"
        return instead

    def _call_statement(self, call: ast.Call) -> ir.Statement:
        if self.parser.global_value(call.func) is values.require:
            return self._require(call)
        if isinstance(call.func, ast.Attribute) and ast.unparse(call.func.value) in self.env.states:
            procedure = self.definitions.method(self.source, call, call.func.attr)
            return procedure_call(self.parser, call, procedure)
        self._refuse_call(call)

    def _refuse_call(self, call: ast.Call) -> NoReturn:
        instead = "write require(condition), or call a method of the protocol"
        instead = nearest_or(ast.unparse(call.func), ["require"], instead)
        is_unknown = self.parser.global_value(call.func) is None
        found = "has no effect in an action" if is_unknown else "is not allowed in an action"
        if isinstance(call.func, ast.Attribute):
            if call.func.attr in ("send", "receive"):
                self.parser.parse(call)  # raises the error that says how to use channels
            if fixed := self.parser.find_fixed(call.func.value):
                self.source.error(call, f"`{fixed.name}` is fixed", "only a variable can change")
            owner, given = ast.unparse(call.func.value), ", ".join(map(ast.unparse, call.args))
            self.local_names.refuse_change_of_name(call, owner)
            match self.parser.value(call.func.value).type, call.func.attr:
                case MapType(value=held), name:
                    instead = _instead_of_map_method(owner, held, name, call.args)
                case SetType(), name if name in _SET_UPDATES and len(call.args) == 1:
                    instead = f"write {owner} {_SET_UPDATES[name]} {given}"
                case SetType(), _:
                    instead = f"write {owner} |= other, -= other or &= other"
                case SeqType(), "extend":
                    instead = self._instead_of_extending(owner, call)
                case _:
                    self.parser.parse(call)  # raises the error of a method that does not exist
                    instead = f"write {owner} = {ast.unparse(call)}"
            if has_method(self.parser.type_of(call.func.value), call.func.attr):
                self.source.error(call, other_form(call), instead)
            if call.func.attr in _IN_PLACE:
                found = "changes a collection in a way that a spec cannot use"
        self.source.refuse(call, found, instead)

    def _instead_of_extending(self, owner: str, call: ast.Call) -> str:
        """A sequence and a list display are accepted, so the argument is something else."""
        match call.args:
            case [ast.Tuple() as entries]:
                return f"write {owner} += {ast.unparse(entries)}"
            case [more] if isinstance(type_ := self.parser.type_of(more), TupleType):
                values = (f"{text_as_owner(more)}[{n}]" for n in range(len(type_.fields)))
                return f"write {owner} += [{', '.join(values)}]"
            case [more] if isinstance(self.parser.type_of(more), WindowType):
                return f"write {owner} = {ast.unparse(call)}"
        return "it takes a sequence or a list such as [a, b], and there is no rewrite for others"

    def _require(self, call: ast.Call) -> ir.Statement:
        rule = next((k.value for k in call.keywords if k.arg == "rule"), None)
        if len(call.args) != 1 or len(call.keywords) > (rule is not None):
            instead = 'write require(condition), or require(condition, rule="vote once per term")'
            self.source.error(call, "`require` takes one condition", instead)
        name = self.definitions.rule(self.source, rule) if rule is not None else ""
        condition = self.parser.condition(call.args[0])
        return ir.Require(condition=condition, rule=name, place=self.source.place(call))


def _instead_of_map_method(owner: str, held: Type, name: str, given: list[ast.expr]) -> str:
    """A map has every key, and None represents a missing value."""
    is_optional = isinstance(held, OptionType)
    match name, given:
        case "update", [ast.Dict(keys=[ast.expr() as key], values=[value])]:
            return f"write {owner}[{ast.unparse(key)}] = {ast.unparse(value)}"
        case "setdefault", [key, value] if is_optional:
            entry = f"{owner}[{ast.unparse(key)}]"
            return f"write `if {entry} is None: {entry} = {ast.unparse(value)}`"
        case "setdefault", _:
            return "a map has every key, so make its values an Option, and assign only if None"
    return f"write {owner}[key] = value"


def _may_change_something(value: ast.expr) -> bool:
    """Whether Python may run an expression for its effect, as in `[s.add(n) for n in Node]`."""
    called = (node.func for node in ast.walk(value) if isinstance(node, ast.Call))
    has_method_call = any(isinstance(function, ast.Attribute) for function in called)
    return has_method_call and not isinstance(value, ast.Compare | ast.UnaryOp)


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
                result = parser.kept(value, self.expected)
                return lists.declared(result) if self.expected else result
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
        match node:
            case ast.Delete([ast.Subscript(ast.Name())]):
                error(node, problem, instead_of_deletion(parser, node))
            case ast.TypeAlias():
                error(node, problem, "move it to the top level of the file")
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


def _passes_name_on(choice: ast.If, rest: list[ast.stmt]) -> bool:
    """Whether a branch sets a name that is read below. In the IR, a name ends with its block."""
    names = stored_names(choice) if rest else []
    return bool(names) and not free_names(rest).isdisjoint(names)
