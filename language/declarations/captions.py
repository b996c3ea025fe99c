"""Captions, which describe the steps of a run: `@action("{n} times out")`.

A caption is the text of an f-string over the action's arguments and `self`, the state after the
step. It is for people only: no engine reads it.
"""

import ast
import builtins
import functools
from collections.abc import Mapping
from types import CodeType
from typing import Any

from ionian.language.errors import did_you_mean
from ionian.language.source import Source
from ionian.language.values import show

_INSTEAD = 'write the text of an f-string: @action("{n} times out")'


def read_caption(source: Source, tree: ast.FunctionDef) -> str:
    """The caption in an action's decorator, empty if it has none.

    Raises SpecError unless it is the text of an f-string over names that the action knows.
    """
    match source.decorators_of(tree):
        case [ast.Call(args=[ast.Constant(value=str() as text)], keywords=[]) as decorator]:
            _check(source, tree, decorator, text)
            return text
        case [ast.Call() as decorator]:
            source.error(decorator, f"`@{ast.unparse(decorator)}` is not a caption", _INSTEAD)
        case _:
            return ""


def _check(source: Source, tree: ast.FunctionDef, decorator: ast.expr, text: str) -> None:
    try:
        parts = _parse(text)
    except SyntaxError as error:
        problem = f"the caption of `{tree.name}` is not the text of an f-string: {error.msg}"
        source.error(decorator, problem, _INSTEAD)
    named = [n for n in ast.walk(parts) if isinstance(n, ast.Name)]
    arguments = [a.arg for a in tree.args.args]
    bound = {name.id for name in named if isinstance(name.ctx, ast.Store)}
    known = {*arguments, *source.names, *vars(builtins), *bound}
    for name in (name.id for name in named if name.id not in known):
        problem = f"the caption of `{tree.name}` uses the unknown name `{name}`"
        instead = f"its arguments are {', '.join(arguments)}{did_you_mean(name, arguments)}"
        source.error(decorator, problem, instead)


@functools.lru_cache(maxsize=256)
def _parse(text: str) -> ast.JoinedStr:
    parsed = ast.parse("f" + repr(text), mode="eval").body
    assert isinstance(parsed, ast.JoinedStr)
    return parsed


@functools.lru_cache(maxsize=1024)
def _compiled(part: ast.expr) -> CodeType:
    return compile(ast.Expression(part), "<caption>", "eval")


def write_caption(text: str, names: Mapping[str, Any]) -> str:
    """A caption with its parts filled in, each as a reader of the protocol would write it."""
    pieces = []
    for part in _parse(text).values:
        if isinstance(part, ast.FormattedValue):
            value = eval(_compiled(part.value), dict(names))
            pieces.append(value if isinstance(value, str) else show(value))
        else:
            pieces.append(ast.literal_eval(part))
    return "".join(pieces)
