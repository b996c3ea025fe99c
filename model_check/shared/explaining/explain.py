"""Explains why a property is false: the conjunct that fails, and the values that falsify it.

CPython evaluates the property's own source, part by part. A false `and` is narrowed to its first
false operand, a false `all` to the first values of its variables that falsify it, and the call of a
helper to the helper's body.
"""

from __future__ import annotations

import ast
import inspect
import itertools
import linecache
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from types import CodeType
from typing import Any

from ionian.model_check.shared.running.evaluation import DEADLOCK, TYPE_INVARIANT, ill_typed
from ionian.spec.language import Protocol, State
from ionian.spec.language.errors import shown_place
from ionian.spec.language.introspection.functions import Definition, name_after_super
from ionian.spec.language.introspection.parse_record import reading_of
from ionian.spec.language.rewriting.conversions import converted
from ionian.spec.language.rewriting.desugaring import stored_names
from ionian.spec.language.values import Undefined, show, sort_key
from ionian.spec.language.values.context import activate

_EDITS = "__edits__"


@dataclass(frozen=True)
class Explanation:
    """Why a property is violated.

    It has the property's meaning, and the failing conjunct with its place. It also has the
    conditions under which that conjunct must hold, and the values.
    """

    property: str
    doc: str
    place: str
    conjunct: str
    conjunct_place: str
    given: tuple[str, ...]
    values: tuple[tuple[str, str], ...]

    def facts(self) -> list[str]:
        """The values, each with its name. For a deadlock: what each step needs."""
        return [
            f"{name} {'needs' if self.property == DEADLOCK else '='} {value}"
            for name, value in self.values
        ]


@dataclass(frozen=True)
class Focus:
    """A part of a property, the names bound around it, and its file."""

    node: ast.expr
    names: dict[str, Any]
    bound: tuple[str, ...]
    states: tuple[str, ...]
    file: str
    given: tuple[str, ...] = ()
    defined: Mapping[str, ast.expr] = field(default_factory=dict)
    """The expressions that were assigned to locals."""
    denied: str = ""
    """The outermost helper that was found to be false, in words: its docstring after "Whether",
    with the arguments filled in.
    """
    is_negated: bool = False
    """Whether the part is negated, and so is true where the whole is false."""

    @property
    def failure(self) -> str:
        """The text of the condition that is false."""
        text = text_of(self.node, self.file)
        return f"not ({text})" if self.is_negated else text

    def can_evaluate(self, part: ast.expr) -> bool:
        """Whether a part has a value here.

        In `any(self.on[s] for s in Switch)`, `self.on[s]` has none.
        """
        return not any(isinstance(n, ast.Name) and n.id in self._inner for n in parts_of(part))

    @cached_property
    def _inner(self) -> set[str]:
        loops = (node for node in parts_of(self.node) if isinstance(node, ast.comprehension))
        return {name for loop in loops for name in _targets(loop)}


def explain(
    protocol: Protocol,
    name: str,
    state: State,
    after: State | None = None,
    *,
    arguments: tuple[Any, ...] = (),
) -> Explanation:
    """Why a property, or the type invariant, is false in a state or for the step to `after`."""
    if name == TYPE_INVARIANT and (ill_typed(protocol, state) or not hasattr(protocol, name)):
        return _explain_types(protocol, state)
    activate(protocol.context)
    frames = [protocol.frame(state), *([] if after is None else [protocol.frame(after)])]
    start = body_of(type(protocol), name, [*frames, *arguments])
    if start and isinstance(start.node, ast.Tuple):
        start = _at(start, start.node.elts[1])  # what a `@leads_to` promises
    focus = narrow(start, False) if start else None
    whole = name_only(protocol, name, arguments=arguments)
    if focus is None:
        return whole
    place = shown_place(focus.file, focus.node.lineno)
    return replace(
        whole,
        conjunct=focus.failure,
        conjunct_place=place,
        given=focus.given,
        values=_values(focus),
    )


def name_only(
    protocol: Protocol, name: str, *states: State, arguments: tuple[Any, ...] = ()
) -> Explanation:
    """Like `explain`, but it evaluates nothing, and so names no part of the property."""
    prop = next((p for p in protocol.ir.properties if p.name == name), None)
    if prop is None:
        return _explain_types(protocol, states[0])
    place = shown_place(prop.place.file, prop.place.line)
    values = tuple((b.name, show(a)) for b, a in zip(prop.parameters, arguments, strict=True))
    return Explanation(name, prop.doc, place, name, place, (), values)


def _explain_types(protocol: Protocol, state: State) -> Explanation:
    wrong = ill_typed(protocol, state)
    types = ", ".join(f"{n} in {protocol.ir.variable(n).type}" for n in wrong)
    variable = protocol.ir.variable(wrong[0]) if wrong else protocol.ir.variables[0]
    place = shown_place(variable.place.file, variable.place.line)
    doc = "Each variable holds a value of its type within the scope."
    return Explanation(
        TYPE_INVARIANT, doc, place, types, place, (), tuple((n, show(state[n])) for n in wrong)
    )


def text_of(node: ast.expr, file: str) -> str:
    """A part of the source as it is written, on one line."""
    # Columns count bytes.
    lines = [line.encode() for line in linecache.getlines(file)[node.lineno - 1 : node.end_lineno]]
    if not lines:
        return ast.unparse(node)
    lines[-1] = lines[-1][: node.end_col_offset]
    lines[0] = lines[0][node.col_offset :]
    return " ".join(b"".join(lines).decode().split())


def body_of(cls: type, name: str, arguments: list[Any]) -> Focus | None:
    """The expression that a method returns, with its parameters and locals bound.

    None if the method does more than that.
    """
    method = reading_of(cls).methods.get(name)
    return None if method is None else _body(cls, method, arguments)


def _called(focus: Focus) -> tuple[Focus, str] | None:
    """The body and the docstring of the spec's method that the focus calls, if it calls one."""
    match focus.node:
        case ast.Call(
            func=ast.Attribute(value=owner, attr=name) as func, args=arguments, keywords=[]
        ) if name_after_super(focus.node) or ast.unparse(owner) in focus.states:
            bound = evaluate(func, focus.names)
        case _:
            return None
    if not inspect.ismethod(bound) or bound.__func__.__code__.co_argcount > len(arguments) + 1:
        return None  # a static method, or a call that leaves a default out
    cls, code = type(bound.__self__), bound.__func__.__code__
    method = reading_of(cls).methods.get(name)
    if method and name_after_super(focus.node):
        method = next((each for each in method.chain() if each.function.__code__ is code), None)
    values = [bound.__self__, *(evaluate(argument, focus.names) for argument in arguments)]
    body = None if method is None else _body(cls, method, values)
    return None if body is None else (body, bound.__doc__ or "")


def with_super(names: dict[str, Any], owner: type | None, frame: object) -> dict[str, Any]:
    """The names for a part of a method. Outside the method, Python's own `super()` would fail."""
    return {**names, "super": lambda *_: super(owner, frame)}


def with_conversions(names: dict[str, Any], cls: type, file: str) -> dict[str, Any]:
    """The names for a part of a method, so that it converts plain values as the method does."""
    sources = (read.source for read in reading_of(cls).definitions() if read.source.file == file)
    return {**names, _EDITS: {site: e for source in sources for site, e in source.edits.items()}}


def _body(cls: type, method: Definition, arguments: list[Any]) -> Focus | None:
    source, tree = method.source, method.tree
    parameters = [a.arg for a in tree.args.args]
    given = dict(zip(parameters, arguments, strict=True))
    states = tuple(n for n, v in given.items() if isinstance(v, cls))
    names = with_super({**source.names, **given, _EDITS: source.edits}, method.owner, arguments[0])
    bound = [n for n in parameters if n not in states]
    defined: dict[str, ast.expr] = {}
    for statement in tree.body:
        match statement:
            case ast.Expr(value=ast.Constant()):
                continue
            case ast.Assign(targets=[ast.Name(id=local)], value=value) if local not in (
                *bound,
                *defined,
            ):
                defined[local] = value
                names[local] = evaluate(value, names)
            case ast.Assign(targets=[ast.Tuple() as target], value=value) if (
                names.keys().isdisjoint(stored_names(target))
            ) and not name_after_super(value):
                bound += stored_names(target)
                names |= _unpacked(target, evaluate(value, names))
            case ast.Return(value=ast.expr() as value):
                return Focus(value, names, (*bound, *defined), states, source.file, (), defined)
            case _:
                return None
    return None


def evaluate(node: ast.expr, names: dict[str, Any]) -> Any:
    """The value of a part of the source. `names` has the value of each name in it."""
    # Use one dictionary for globals and locals: generators within the expression see only globals.
    return eval(_compiled(converted(node, names.get(_EDITS, {}))), names)


@lru_cache(maxsize=1024)
def _compiled(node: ast.expr) -> CodeType:
    return compile(ast.Expression(node), "<property>", "eval")


@lru_cache(maxsize=1024)
def parts_of(node: ast.expr) -> tuple[ast.AST, ...]:
    """An expression and all that is in it, the outermost first."""
    return tuple(ast.walk(node))


def narrow(focus: Focus, value: bool) -> Focus:
    """The smallest part that alone determines the value of the focus."""
    node = focus.node
    match node:
        case ast.Name(id=name) if name in focus.defined and isinstance(focus.names[name], bool):
            return narrow(_at(focus, focus.defined[name]), value)
        case ast.BoolOp(op=op, values=operands) if isinstance(op, ast.And) is not value:
            # One operand decides a false `and` or a true `or`.
            return narrow(
                next(_at(focus, o) for o in operands if bool(evaluate(o, focus.names)) is value),
                value,
            )
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            inner = narrow(_at(focus, operand), not value)
            return (
                focus if inner.node is operand else replace(inner, is_negated=not inner.is_negated)
            )
        case ast.IfExp(test=test, body=then, orelse=otherwise):
            return narrow(_at(focus, then if evaluate(test, focus.names) else otherwise), value)
        case ast.Call(
            func=ast.Name(id="all" | "any" as quantifier), args=[ast.GeneratorExp() as generator]
        ) if (quantifier == "any") is value:
            for inside in _bindings(generator.generators, _at(focus, generator.elt)):
                if bool(evaluate(inside.node, inside.names)) is value:
                    return narrow(inside, value)
            return focus
        case ast.Call() if called := _called(focus):
            body, doc = called
            denied = focus.denied or ("" if value else _in_words(body, doc))
            inner_focus = narrow(replace(body, denied=denied), value)
            return replace(focus, denied=denied) if inner_focus.node is body.node else inner_focus
        case _:
            return focus


def condition_of(focus: Focus) -> Focus:
    """The condition behind a false guard.

    This drops `or not in_force("rule")`, and enters the helper that the guard calls. All rules must
    be in force.
    """
    match focus.node:
        case ast.BoolOp(op=ast.Or(), values=operands) if rest := [
            o for o in operands if "in_force(" not in ast.unparse(o)
        ]:
            focus = narrow(
                _at(focus, rest[0] if len(rest) == 1 else ast.BoolOp(ast.Or(), rest)), False
            )
    called = _called(focus)
    return replace(called[0], denied=focus.denied) if called else focus


def _in_words(body: Focus, doc: str) -> str:
    """What a helper says of its arguments, from its docstring.

    `Whether node n has voted (section 5.2).` becomes "n1 has voted".
    """
    says = re.sub(r"\s+", " ", doc.partition("\n\n")[0]).removesuffix(".")
    if not says.startswith("Whether "):
        return ""
    for name in body.bound:
        sort = type(body.names[name]).__name__.lower()
        # The parameter `a` is also an article.
        says = re.sub(
            rf"\b{sort} {name}\b" if name == "a" else rf"\b(?:node )?{name}\b",
            show(body.names[name]),
            says,
        )
    return re.sub(r" \(section [^)]*\)", "", says.removeprefix("Whether "))


def _at(focus: Focus, node: ast.expr) -> Focus:
    return replace(focus, node=node)


def _targets(loop: ast.comprehension) -> list[str]:
    """The names between `for` and `in`."""
    return [node.id for node in ast.walk(loop.target) if isinstance(node, ast.Name)]


def _unpacked(target: ast.expr, value: Any) -> dict[str, Any]:
    """The value of each name in a target such as `a, (b, c)`."""
    if not isinstance(target, ast.Tuple):
        return {ast.unparse(target): value}
    return {name: v for part in map(_unpacked, target.elts, value) for name, v in part.items()}


def _bindings(generators: list[ast.comprehension], focus: Focus) -> Iterator[Focus]:
    """The focus with each binding that passes a comprehension's filters, in order."""
    if not generators:
        yield focus
        return
    generator, *rest = generators
    names, over = _targets(generator), evaluate(generator.iter, focus.names)
    given = (*focus.given, *(text_of(test, focus.file) for test in generator.ifs))
    # Take sets in the order of their elements, not of their hashes. Then the explanation is the
    # same every time.
    for element in sorted(over, key=sort_key) if isinstance(over, frozenset | set) else over:
        known = focus.names | _unpacked(generator.target, element)
        inner = replace(focus, names=known, bound=(*focus.bound, *names), given=given)
        if all(evaluate(test, inner.names) for test in generator.ifs):
            yield from _bindings(rest, inner)


def _values(focus: Focus) -> tuple[tuple[str, str], ...]:
    """The bound names in order, then the parts of the state that the focus reads."""
    found = {name: show(focus.names[name]) for name in focus.bound}
    # Of a log, show the entry that is read, not the whole log.
    elements = {id(n.value): n for n in ast.walk(focus.node) if isinstance(n, ast.Subscript)}
    for node in reads(focus.node, focus.states):
        read = elements.get(id(node), node)
        while isinstance(read, ast.Subscript) and not focus.can_evaluate(read):
            read = read.value
        try:
            value = evaluate(read, focus.names)
            if not callable(value):  # the action in `enabled(self.act)`
                found[text_of(read, focus.file)] = show(value)
        except Undefined:  # the expression is in a branch that was not taken
            found[text_of(read, focus.file)] = "no value"
        except AttributeError:
            continue  # likewise, and the variable belongs to a part that is switched off
    return tuple(found.items())


def reads(node: ast.AST, states: tuple[str, ...]) -> Iterator[ast.expr]:
    """The largest reads of state variables: `self.log[n]`, `after.term[n]`."""
    match node:
        case ast.Call(func=ast.Attribute(value=ast.Name(id=owner)), args=arguments) if (
            owner in states
        ):
            yield from itertools.chain.from_iterable(reads(a, states) for a in arguments)
        case (
            ast.Subscript(value=ast.Attribute(value=ast.Name(id=owner)))
            | ast.Attribute(value=ast.Name(id=owner))
        ) if owner in states:
            yield node
        case _:
            for child in ast.iter_child_nodes(node):
                yield from reads(child, states)
