"""Narrows a condition to the part that decides it.

CPython evaluates the spec's own source, part by part. A false `and` is narrowed to its first false
operand, a false `all` to the first values of its variables that falsify it, and the call of a
helper to the helper's body.
"""

import ast
import inspect
import itertools
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ionian.language.introspection.functions import Definition, name_after_super
from ionian.language.introspection.parse_record import reading_of
from ionian.language.values import show
from ionian.model_check.shared.explaining.paths import Decision, Path
from ionian.model_check.shared.explaining.source_parts import (
    EDITS,
    bound_within,
    evaluate,
    in_order,
    parts_of,
    text_of,
    unpacked,
)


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
    decisions: tuple[Decision, ...] = ()
    """The tests on the path through the method, and those of the expressions around the part."""
    enters_helpers: bool = True
    """Whether the call of a helper is narrowed to a part of the helper's body."""
    spec: type | None = None
    """The class whose helpers the part may call."""
    functions: Mapping[str, Sequence[ast.stmt]] = field(default_factory=dict)
    """The bodies of the functions that the method has defined."""

    @property
    def failure(self) -> str:
        """The text of the condition that is false."""
        text = text_of(self.node, self.file)
        return f"not ({text})" if self.is_negated else text

    def at(self, node: ast.expr) -> Focus:
        """The same names around another part."""
        return replace(self, node=node)

    def can_evaluate(self, part: ast.expr) -> bool:
        """Whether a part has a value here.

        In `any(self.on[s] for s in Switch)`, `self.on[s]` has none.
        """
        return not any(isinstance(n, ast.Name) and n.id in self._inner for n in parts_of(part))

    @cached_property
    def _inner(self) -> set[str]:
        return bound_within(self.node)


def body_of(cls: type, name: str, arguments: list[Any]) -> Focus | None:
    """The expression that a method returns, with its parameters and locals bound.

    None if the method does more than that.
    """
    method = reading_of(cls).methods.get(name)
    return returned(cls, method, arguments) if method and is_one_expression(method) else None


@dataclass(frozen=True)
class Call:
    """A call of a spec's method. The first argument is `self`."""

    cls: type
    method: Definition
    arguments: list[Any]


def call_in(focus: Focus) -> Call | None:
    """The call of a spec's method that the focus is, if it is one."""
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
    return None if method is None else Call(cls, method, values)


def _called(focus: Focus) -> tuple[Focus, str] | None:
    """The body and the docstring of the method that the focus calls, if that is one expression."""
    call = call_in(focus) if focus.enters_helpers else None
    if call is None or not is_one_expression(call.method):
        return None
    return returned(call.cls, call.method, call.arguments), call.method.function.__doc__ or ""


def with_super(names: dict[str, Any], owner: type | None, frame: object) -> dict[str, Any]:
    """The names for a part of a method. Outside the method, Python's own `super()` would fail."""
    return {**names, "super": lambda *_: super(owner, frame)}


def with_conversions(names: dict[str, Any], cls: type, file: str) -> dict[str, Any]:
    """The names for a part of a method, so that it converts plain values as the method does."""
    sources = (read.source for read in reading_of(cls).definitions() if read.source.file == file)
    return {**names, EDITS: {site: e for source in sources for site, e in source.edits.items()}}


def is_one_expression(method: Definition) -> bool:
    """Whether a method only names some values, and returns one."""
    return all(isinstance(line, ast.Expr | ast.Assign | ast.Return) for line in method.tree.body)


def returned(cls: type, method: Definition, arguments: list[Any]) -> Focus:
    """Run a function. The focus is on the expression of the `return` that it reaches."""
    source, tree = method.source, method.tree
    given = dict(zip((a.arg for a in tree.args.args), arguments, strict=True))
    states = tuple(name for name, value in given.items() if isinstance(value, cls))
    names = {**source.names, **given, EDITS: source.edits}
    names = with_super(names, method.owner, next(iter(arguments), None))
    path = Path(names, [name for name in given if name not in states])
    return replace(run_to_return(path, tree.body, states, source.file), spec=cls)


def run_to_return(
    path: Path, body: Sequence[ast.stmt], states: tuple[str, ...], file: str
) -> Focus:
    """Run the body of a function, whose parameters are the local names of `path`."""
    end = path.run(body)
    assert isinstance(end, ast.Return), "the parser has checked that each path returns"
    return Focus(
        end.value or ast.copy_location(ast.Constant(None), end),
        path.names,
        tuple(name for name in path.locals if not inspect.isfunction(path.names[name])),
        states,
        file,
        tuple(decision.text(file, path.names) for decision in path.decisions),
        path.defined,
        decisions=tuple(path.decisions),
        functions=path.functions,
    )


def narrow(focus: Focus, value: bool) -> Focus:
    """The smallest part that alone determines the value of the focus."""
    node = focus.node
    match node:
        case ast.Name(id=name) if name in focus.defined and isinstance(focus.names[name], bool):
            return narrow(focus.at(focus.defined[name]), value)
        case ast.BoolOp(op=op, values=operands) if isinstance(op, ast.And) is not value:
            # One operand decides a false `and` or a true `or`.
            return narrow(
                next(focus.at(o) for o in operands if bool(evaluate(o, focus.names)) is value),
                value,
            )
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            inner = narrow(focus.at(operand), not value)
            return (
                focus if inner.node is operand else replace(inner, is_negated=not inner.is_negated)
            )
        case ast.IfExp(test=test, body=then, orelse=otherwise):
            choice = Decision(test, bool(evaluate(test, focus.names)), focus.names)
            chosen = replace(focus, decisions=(*focus.decisions, choice))
            return narrow(chosen.at(then if choice.outcome else otherwise), value)
        case ast.Call(
            func=ast.Name(id="all" | "any" as quantifier),
            args=[ast.GeneratorExp() | ast.ListComp() as generator],
        ) if (quantifier == "any") is value:
            for inside in _bindings(generator.generators, focus.at(generator.elt)):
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
                focus.at(rest[0] if len(rest) == 1 else ast.BoolOp(ast.Or(), rest)), False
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


def _targets(loop: ast.comprehension) -> list[str]:
    """The names between `for` and `in`."""
    return [node.id for node in ast.walk(loop.target) if isinstance(node, ast.Name)]


def _bindings(generators: list[ast.comprehension], focus: Focus) -> Iterator[Focus]:
    """The focus with each binding that passes a comprehension's filters, in order."""
    if not generators:
        yield focus
        return
    generator, *rest = generators
    names, over = _targets(generator), evaluate(generator.iter, focus.names)
    given = (*focus.given, *(text_of(test, focus.file) for test in generator.ifs))
    for element in in_order(over):
        known = focus.names | unpacked(generator.target, element)
        if all(evaluate(test, known) for test in generator.ifs):
            passed = (*focus.decisions, *(Decision(test, True, known) for test in generator.ifs))
            inner = replace(focus, names=known, bound=(*focus.bound, *names), given=given)
            yield from _bindings(rest, replace(inner, decisions=passed))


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
