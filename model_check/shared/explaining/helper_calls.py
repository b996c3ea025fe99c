"""Runs the helper that a part of a condition calls, so that the call gets a reason of its own.

A helper may be a method of the spec or of a record, a `@property`, a function of the module, or a
function within a method.
"""

import ast
import inspect
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ionian.language.introspection.functions import Definition
from ionian.language.introspection.parse_record import reading_of
from ionian.language.rewriting.conversions import converted
from ionian.model_check.shared.explaining.focus import Focus, call_in, returned, run_to_return
from ionian.model_check.shared.explaining.paths import Path
from ionian.model_check.shared.explaining.source_parts import EDITS, evaluate
from ionian.type_hints import signature_of


def return_of_helper(focus: Focus) -> Focus | None:
    """The `return` that a call reaches. None if the focus calls no helper of the spec."""
    if call := call_in(focus):
        return returned(call.cls, call.method, call.arguments)
    if focus.spec is None:
        return None
    match focus.node:
        case ast.Attribute(value=owner, attr=name):
            value = evaluate(owner, focus.names)
            member = inspect.getattr_static(type(value), name, None)
            if isinstance(member, property) and (getter := _definition(focus.spec, member.fget)):
                return returned(focus.spec, getter, [value])
        case ast.Call(func=ast.Name(id=name)) if name in focus.functions:
            return _return_of_inner(focus, focus.node, name)
        case ast.Call(func=func):
            function = evaluate(func, focus.names)
            own = [function.__self__] if inspect.ismethod(function) else []
            if helper := _definition(focus.spec, function.__func__ if own else function):
                given = _arguments(function, focus.node, focus.names)
                return returned(focus.spec, helper, [*own, *given.values()])
    return None


def calls_helper(focus: Focus) -> bool:
    """Whether the focus is the call of a function that the spec defines."""
    match focus.node:
        case ast.Call(func=ast.Attribute(value=ast.Name(id=owner))) if owner in focus.states:
            return True
        case ast.Call(func=ast.Name(id=name)) if focus.spec is not None:
            return name in focus.functions or bool(_definition(focus.spec, focus.names.get(name)))
    return False


def _definition(spec: type, function: object) -> Definition | None:
    return next((d for d in reading_of(spec).definitions() if d.function is function), None)


def _return_of_inner(focus: Focus, call: ast.Call, name: str) -> Focus:
    """An inner function sees the names of the method, but not those of a quantifier around it."""
    function = focus.names[name]
    given = _arguments(function, call, focus.names)
    path = Path({**function.__globals__, **given}, list(given), functions=dict(focus.functions))
    found = run_to_return(path, focus.functions[name], focus.states, focus.file)
    return replace(found, spec=focus.spec)


def _arguments(
    function: Callable[..., Any], call: ast.Call, names: dict[str, Any]
) -> dict[str, Any]:
    """The value of each parameter, in their order."""
    # The parser's edits fill in the defaults, and give plain values such as `[]` their types.
    edited = converted(call, names.get(EDITS, {}))
    if isinstance(edited, ast.Call) and ast.dump(edited.func) == ast.dump(call.func):
        call, names = edited, {**names, EDITS: {}}
    bound = signature_of(function).bind(
        *(evaluate(argument, names) for argument in call.args),
        **{keyword.arg or "": evaluate(keyword.value, names) for keyword in call.keywords},
    )
    bound.apply_defaults()
    return bound.arguments
