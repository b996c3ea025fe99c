"""Parses a `lambda` or a `def` within a method. Each call is inlined."""

import ast
from contextlib import suppress

from ionian.language import ir
from ionian.language.declarations.annotations import NO_GENERICS, read_value_type
from ionian.language.errors import SpecError
from ionian.language.parsing.context import Parser
from ionian.language.parsing.environment import Closure
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.signatures import check_arguments
from ionian.language.rewriting.desugaring import free_names, stored_names
from ionian.language.rewriting.templates import names_in
from ionian.language.types import Type


def define(parser: Parser, line: ast.stmt) -> bool:
    """Record the function that a statement defines. False if it defines none that can be read."""
    function: ast.FunctionDef | ast.Lambda
    match line:
        case ast.FunctionDef(name=name, decorator_list=[]) as function:
            pass
        case ast.Assign([ast.Name(name)], ast.Lambda() as function):
            pass
        case _:
            return False
    tree = parser.env.tree
    others = [node.name for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)][1:]
    if [*others, *stored_names(tree)].count(name) > 1 or name in parser.env.locals:
        return False
    if parser.called(ast.Name(name)) is not None or name in parser.source.names:
        return False
    check_defaults(parser, function)
    parser.env.closures = {**parser.env.closures, name: Closure(function, dict(parser.env.locals))}
    return True


def check_defaults(parser: Parser, function: ast.FunctionDef | ast.Lambda) -> None:
    """No call uses a default of an inner function, but Python evaluates it at the definition."""
    for default in filter(None, (*function.args.defaults, *function.args.kw_defaults)):
        if names_in(default):
            value = parser.trial(default)
            if ir.may_lack_value(value) or ir.may_leave_scope(value):
                parser.source.refuse(default, "is a default that may be undefined", "remove it")


def called(parser: Parser, call: ast.Call, closure: Closure) -> ir.Expr:
    """The value of a call."""
    env, function = parser.env, closure.function
    names = [parameter.arg for parameter in function.args.args]
    if _has_special_parameter(function):
        problem = f"a parameter of `{ast.unparse(call.func)}` uses `*`, `**` or `/`"
        parser.source.error(function, problem, "use plain parameters")
    check_arguments(parser.source, call, ast.unparse(call.func), names)
    values = [_argument(parser, *pair) for pair in zip(function.args.args, call.args, strict=True)]
    types: list[Type] = [value.type for value in values]
    closure.types[:] = closure.types or types
    body = [function.body] if isinstance(function, ast.Lambda) else function.body
    free = free_names(body).difference(names)
    is_rebound = any(env.locals.get(name) != closure.locals.get(name) for name in free)
    is_hiding = env.locals.keys() & set(stored_names(function))
    if is_rebound or is_hiding or closure.types != types:
        problem = f"the names or types in `{ast.unparse(call.func)}` differ between its uses"
        parser.source.error(call, problem, "write it as a method of the protocol")
    with env.inner():
        env.closures = {name: other for name, other in env.closures.items() if other is not closure}
        lets: list[ir.Let] = []
        for name, value in zip(names, values, strict=True):
            evaluating, named = parser.evaluated_once(name, value, parser.source.place(call))
            env.entries[env.bind(name, value.type)] = named
            lets += evaluating
        if isinstance(function, ast.Lambda):
            return ir.below(lets, parser.kept(function.body))
        own = {each.name for each in function.type_params if isinstance(each, ast.TypeVar)}
        if function.returns and own & names_in(function.returns):
            parser.source.error(function, f"`{function.name}` is a generic function", NO_GENERICS)
        type_ = read_value_type(parser.source, function.returns) if function.returns else None
        if type_ is None and sum(isinstance(n, ast.Return) for n in ast.walk(function)) > 1:
            problem = f"`{function.name}` has no return type"
            parser.source.error(function, problem, "add `-> bool` or another type")
        return ir.below(lets, parser.value_body(function.body, type_, function))


def _has_special_parameter(function: ast.FunctionDef | ast.Lambda) -> bool:
    """Whether a parameter that no call sets here would take an argument, or hide an outer name."""
    given = function.args
    if given.posonlyargs or not all(given.kw_defaults):
        return True
    hiding = {parameter.arg for parameter in (given.vararg, given.kwarg) if parameter}
    for parameter, default in zip(given.kwonlyargs, given.kw_defaults, strict=True):
        if default and ast.unparse(default) != parameter.arg:
            hiding.add(parameter.arg)
    return not hiding.isdisjoint(names_in(function))


def _argument(parser: Parser, parameter: ast.arg, given: ast.expr) -> ir.Expr:
    value = parser.kept(given)
    if parameter.annotation:
        with suppress(SpecError):  # the argument decides the type, so any annotation is allowed
            read_value_type(parser.source, parameter.annotation)
            return lists.declared(value)
    return value
