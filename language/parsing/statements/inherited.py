"""Parses the uses of `super()`, and the calls of `@inline` helpers.

An inherited helper becomes an ordinary helper of the IR. The body of an inherited action or
property is inlined where it is called, like that of an `@inline` helper. So no engine needs to know
about either.
"""

import ast
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.declarations.annotations import read_value_type
from ionian.language.introspection.functions import Definition, name_after_super
from ionian.language.introspection.inline_names import second_name
from ionian.language.introspection.marks import MARKED_HELPERS, STEP_KINDS
from ionian.language.introspection.members import Members
from ionian.language.parsing.context import Parser, Part
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import after
from ionian.language.parsing.expressions.helper_calls import (
    helper_call,
    procedure_call,
    refuse_unused_result,
)
from ionian.language.parsing.results import PAIRS, side_of, variable_of
from ionian.language.parsing.sharing.notes import noted
from ionian.language.parsing.signatures import (
    annotation_of,
    check_arguments,
    check_signature,
    parameter_type,
)
from ionian.language.rewriting.conversions import REPLACED, Site
from ionian.language.rewriting.desugaring import without_jumps
from ionian.language.scope_bounds.conditions import Assertion
from ionian.language.source import Source, without_docstring
from ionian.language.types import BOOL

_EXTENSION = (
    "set only history variables and variables of this class, "
    "or declare a variant: `class Name(Base, variant=True)`"
)


@dataclass(frozen=True, eq=False)
class InheritedCall(ir.Note):
    """This statement is from an inherited action. Those of one call have the same note."""

    action: str


class Inherited(Part):
    """Turns the calls of inherited methods into IR."""

    def statements(self, call: ast.Call) -> list[ir.Statement]:
        """The statements that replace a `super().name(...)` on a line of its own."""
        method = inherited_method(self.definitions.members, self.source, self.env.method, call)
        if not method.kind:
            return [procedure_call(self.parser, call, self.definitions.inherited(method))]
        if method.kind == "inline":
            return self._inline_statements(method, call)
        if method.kind not in ("action", "init"):
            refuse_unused_result(self.source, call)
        parser, named = self._enter(method, call)
        note = InheritedCall(method.tree.name)
        return [*named, *(noted(statement, note) for statement in action_body(method, parser))]

    def inline_statements(self, call: ast.Call) -> list[ir.Statement] | None:
        """The statements that replace `self.name(...)`. None unless the helper is `@inline`."""
        method = self._inline_helper(call)
        return None if method is None else self._inline_statements(method, call)

    def inline_result(self, call: ast.Call) -> ir.Expr | None:
        """The value of `self.name(...)`. None unless the helper is `@inline`."""
        method = self._inline_helper(call)
        return None if method is None else self._inline_result(method, call)

    def _inline_helper(self, call: ast.Call) -> Definition | None:
        match call.func:
            case ast.Attribute(value=ast.Name(id=state), attr=name) if (
                state in self.env.states and state not in self.env.locals
            ):
                owner = self.env.method and self.env.method.owner
                members = self.definitions.members
                return members.inline_helper(name, (owner or members.cls).__mro__)
        return None

    def _enter_inline(self, method: Definition, call: ast.Call) -> tuple[Parser, list[ir.Let]]:
        """Like `_enter`. CPython will make this call by the helper's second name."""
        assert isinstance(call.func, ast.Attribute)
        receiver = call.func.value
        renamed = ast.Attribute(receiver, second_name(call.func.attr), ast.Load())
        self.source.edits[Site.of(call.func, REPLACED)] = renamed
        parser, named = self._enter(method, call)
        is_after = self.env.states[self._state_of(receiver)]
        parser.env.states[method.tree.args.args[0].arg] = is_after
        return parser, named

    def _state_of(self, receiver: ast.expr) -> str:
        """The name of the state that a call is about: `after`, or `self`, also for `super()`."""
        return receiver.id if isinstance(receiver, ast.Name) else self.env.tree.args.args[0].arg

    def _inline_statements(self, method: Definition, call: ast.Call) -> list[ir.Statement]:
        if method.has_result:
            refuse_unused_result(self.source, call)
        parser, named = self._enter_inline(method, call)
        with self.definitions.within(method):
            return [*named, *action_body(method, parser)]

    def _inline_result(self, method: Definition, call: ast.Call) -> ir.Expr:
        tree = method.tree
        if not method.has_result:
            instead = "call it on a line of its own, in an action"
            self.source.error(call, f"`{tree.name}` returns no value", instead)
        assert tree.returns is not None
        parser, named = self._enter_inline(method, call)
        with self.definitions.within(method):
            body = parser.value_body(tree.body, read_value_type(method.source, tree.returns), tree)
        return ir.below(named, body)

    def result(self, node: ast.Call) -> ir.Expr:
        """The value of a `super().name(...)` within an expression."""
        method = inherited_method(self.definitions.members, self.source, self.env.method, node)
        name = name_after_super(node)
        if method.kind == "inline":
            return self._inline_result(method, node)
        if method.kind in ("", *MARKED_HELPERS):
            return helper_call(self.parser, node, self.definitions.inherited(method), primed=False)
        if method.kind in ("action", "init"):
            instead = "call it on a line of its own, in an action"
            self.source.error(node, f"`{name}` returns no value", instead)
        if method.kind in (*PAIRS, "refines", "column"):
            problem = f"`{name}` is marked @{method.kind}, so its result is not a condition"
            fixes = {
                "column": "move the shared part to a method without a decorator",
                "refines": f"name one of its variables, as in {ast.unparse(node)}.x",
            }
            pair = f"take {ast.unparse(node)}[0] for its start, or [1] for its goal"
            self.source.error(node, problem, fixes.get(method.kind, pair))
        return self._inherited_condition(method, node, method.tree.body)

    def part_of_result(self, node: ast.expr) -> ir.Expr | None:
        """`super().name()[0]` or `super().name().x` (`../results.py`). None for anything else."""
        call = node.value if isinstance(node, ast.Subscript | ast.Attribute) else None
        if not (isinstance(call, ast.Call) and name_after_super(call)):
            return None
        method = inherited_method(self.definitions.members, self.source, self.env.method, call)
        match node:
            case ast.Subscript(slice=ast.Constant(value=int(0 | 1 as i))) if method.kind in PAIRS:
                return self._inherited_condition(method, call, side_of(method, i))
            case ast.Attribute(attr=name) if method.kind == "refines":
                value, type_ = variable_of(method, name, self.source.place(node))
                return self._enter(method, call)[0].kept(value, type_)
        return None

    def _inherited_condition(
        self, method: Definition, call: ast.Call, statements: list[ast.stmt]
    ) -> ir.Expr:
        parser, named = self._enter(method, call)
        body = parser.value_body(statements, BOOL, method.tree, is_tested=True)
        return ir.below(named, body)

    def _enter(self, method: Definition, call: ast.Call) -> tuple[Parser, list[ir.Let]]:
        """A parser for the body of an inherited method, and the locals for its arguments."""
        check_signature(method.source, method.tree)
        env, parameters, named = self.env.within(method), method.tree.args.args[1:], []
        check_arguments(self.source, call, method.tree.name, [p.arg for p in parameters])
        for parameter, given in zip(parameters, call.args, strict=True):
            name, text = parameter.arg, ast.unparse(given)
            if method.kind in ("action_property", "witness"):
                if text not in self.env.states:
                    self.source.error(given, f"`{text}` is not a state", "pass `after`")
                env.states[name] = self.env.states[text]
                continue
            if text == name and name in self.env.locals and not self.parser.is_mutable_set(given):
                env.locals[name] = self.env.locals[name]
                continue
            annotation = annotation_of(method.source, parameter)
            type_, _ = parameter_type(method.source, annotation, self.definitions.quorums)
            value = self.parser.kept(given, type_)
            if isinstance(value, ir.Name):
                env.locals[name] = value.name, type_
            else:
                place = self.source.place(given)
                named.append(ir.Let(name=env.bind(name, type_), value=value, place=place))
        return type(self.parser)(method.source, self.definitions, env), named


def inherited_method(
    members: Members, source: Source, caller: Definition | None, call: ast.Call
) -> Definition:
    """The method behind `super().name(...)`. Raises SpecError where Python would fail."""
    assert isinstance(call.func, ast.Attribute)
    assert isinstance(call.func.value, ast.Call)
    name, proxy = call.func.attr, call.func.value
    if caller is None or caller.owner is None or not caller.function.__closure__:
        source.error(call, "`super()` needs a class around it", "move this function into the class")
    long_form = f"super({caller.owner.__name__}, {caller.tree.args.args[0].arg})"
    if ast.unparse(proxy) not in ("super()", long_form):
        problem = f"`{ast.unparse(proxy)}` names another class or state"
        source.error(call, problem, f"write super() or {long_form}")
    if not proxy.args and (around := _inner_scope_around(caller, proxy)):
        problem = f"a plain `super()` does not work within {around}"
        source.error(call, problem, f"write {long_form}.{name}(...)")
    bases = members.owners[: members.owners.index(caller.owner)]
    last = members.inline_helper(name, caller.owner.__mro__) or members.methods.get(name)
    for method in last.chain() if last else ():
        if method.owner in bases:
            return method
    if members.inline_helper(name, caller.owner.__mro__[1:]):
        problem = f"`{name}` of the base class is an @inline helper"
        source.error(call, problem, f"to extend it, write `@inline` above your `{name}`")
    if name in members.unreadable:
        raise members.unreadable[name]
    source.error(call, f"no base class has `{name}`", "remove this call")


def _inner_scope_around(caller: Definition, proxy: ast.Call) -> str:
    """What hides the method's `self` from a `super()`. Empty if nothing does."""
    place = caller.source.place
    for node in (node for line in caller.tree.body for node in ast.walk(line)):
        match node:
            case ast.GeneratorExp() | ast.SetComp() | ast.DictComp():
                # Python evaluates the first iterable outside.
                inner = set(ast.walk(node)) - set(ast.walk(node.generators[0].iter))
                scope = "a comprehension"
            case ast.Lambda() | ast.FunctionDef():
                inner, scope = set(ast.walk(node)), "an inner function"
            case _:
                continue
        calls = (part for part in inner if isinstance(part, ast.Call))
        if any(place(part) == place(proxy) for part in calls):
            return scope
    return ""


def action_body(method: Definition, parser: Parser) -> list[ir.Statement]:
    """An action's statements. Only a variant may change what the inherited action does."""
    tree, above, env = method.tree, method.above, parser.env
    body = without_jumps(tree.body, ast.Return)
    statements = without_docstring(body)
    calls = [_plain_call(method, statement) for statement in statements]
    call = next(filter(None, calls), None)
    if call is None:
        if above is not None and above.kind in STEP_KINDS and not method.may_replace:
            form = f"super().{tree.name}({', '.join(parameter_names(method)[1:])})"
            instead = (
                f"begin with `{form}`, then set only history variables and variables of this "
                "class; or declare a variant: `class Name(Base, variant=True)`"
            )
            problem = f"`{tree.name}` would replace the method of the base class"
            method.source.error(tree, problem, instead)
        with env.inner():
            return parser.statements(body)
    at = calls.index(call)
    # The inherited statements are read first, so that their names and rules are those of the base.
    with env.inner():
        env.known = frozenset()
        inherited = Inherited(parser).statements(call)
    with env.inner():
        before = parser.statements(statements[:at])
        env.known = after(inherited, env.known)
        added = parser.statements(statements[at + 1 :])
    if not method.may_replace:
        _check_extension(parser.definitions, method, (*before, *added))
    front = _tests_of_members(inherited) if all(isinstance(s, ir.Let) for s in before) else 0
    return [*inherited[:front], *before, *inherited[front:], *added]


def parameter_names(method: Definition) -> list[str]:
    """The names of a method's parameters, with `self`."""
    return [argument.arg for argument in method.tree.args.args]


def _plain_call(method: Definition, statement: ast.stmt) -> ast.Call | None:
    """The call, if a statement passes all parameters on to the same method of the base class."""
    match statement:
        case ast.Expr(value=ast.Call() as call) if name_after_super(call) == method.tree.name:
            if list(map(ast.unparse, call.args)) == parameter_names(method)[1:]:
                return call
    return None


def _tests_of_members(body: list[ir.Statement]) -> int:
    """The number of leading guards, up to the last that may give a parameter its values."""
    count = 0
    for number, statement in enumerate(body, start=1):
        if not isinstance(statement, ir.Require):
            break
        if isinstance(statement.condition, ir.Member):
            count = number
    return count


def _check_extension(
    definitions: Definitions, method: Definition, added: tuple[ir.Statement, ...]
) -> None:
    """Refuse whatever could change what the extended action does."""
    name = method.tree.name
    for item in ir.walk_all(added):
        # A failed assertion is an error, so it disables no step.
        if isinstance(item, ir.Require) and Assertion() not in item.condition.notes:
            problem = f"`{name}` adds a guard to the action of the base class"
            raise item.place.error(f"{problem}; {_EXTENSION}")
        if isinstance(item, (ir.Store, ir.Insert, ir.Remove)):
            is_history = definitions.variables[item.variable].kind == "history"
            owner = definitions.owners[item.variable]
            if not is_history and not definitions.members.adds(method, owner):
                problem = f"`{name}` sets `{item.variable}`, a variable of the base class"
                raise item.place.error(f"{problem}; {_EXTENSION}")
