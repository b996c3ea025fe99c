"""Captions, which describe the steps of a run: `@action("{n} times out")`.

A caption is the text of an f-string over the action's arguments and `self`, the state after the
step. It is for people only: no engine reads it.
"""

from __future__ import annotations

import ast
import builtins
import functools
from collections.abc import Mapping
from types import CodeType
from typing import Any

from ionian.spec.language.errors import did_you_mean
from ionian.spec.language.source import Source
from ionian.spec.language.values import show

_INSTEAD = 'write the text of an f-string: @action("{n} times out")'


def read_caption(source: Source, tree: ast.FunctionDef) -> str:
    """The caption in an action's decorator, empty if it has none.

    Raises SpecError unless it is the text of an f-string over names that the action knows.
    """
    match tree.decorator_list:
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
        source.error(
            decorator,
            f"the caption of `{tree.name}` is not the text of an f-string: {error.msg}",
            _INSTEAD,
        )
    named = [n for n in ast.walk(parts) if isinstance(n, ast.Name)]
    arguments = [a.arg for a in tree.args.args]
    known = {
        *arguments,
        *source.names,
        *vars(builtins),
        *(n.id for n in named if isinstance(n.ctx, ast.Store)),
    }
    for name in named:
        if name.id not in known:
            own = ", ".join(arguments)
            source.error(
                decorator,
                f"the caption of `{tree.name}` uses the unknown name `{name.id}`",
                f"its arguments are {own}{did_you_mean(name.id, arguments)}",
            )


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
    found = []
    for part in _parse(text).values:
        if isinstance(part, ast.FormattedValue):
            value = eval(_compiled(part.value), dict(names))
            found.append(value if isinstance(value, str) else show(value))
        else:
            found.append(ast.literal_eval(part))
    return "".join(found)
