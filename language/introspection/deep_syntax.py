"""Turns a stack overflow while a spec is read into an error at its most deeply nested function."""

import ast
import traceback
from collections.abc import Iterator
from contextlib import contextmanager

from ionian.language.introspection.functions import Definition

SURELY_FITS = 60
"""A stack overflow on a spec that is no deeper than this is a bug in Ionian."""


def depth_of(tree: ast.AST) -> int:
    """The number of levels in a syntax tree. This does not recurse."""
    depth = 0
    level = [tree]
    while level:
        depth += 1
        level = [child for node in level for child in ast.iter_child_nodes(node)]
    return depth


@contextmanager
def refusing_deep_syntax() -> Iterator[None]:
    """Raise SpecError instead of RecursionError, if a deeply nested function was being read."""
    try:
        yield
    except RecursionError as overflow:
        for definition in _definitions_on(overflow):
            depth = depth_of(definition.tree)
            if depth > SURELY_FITS:
                found = f"`{definition.tree.name}` is nested {depth} deep, too deep to read"
                instead = "shorten the longest expression or chain of `elif`"
                raise definition.place.error(f"{found}; {instead}") from None
        raise


def _definitions_on(overflow: RecursionError) -> Iterator[Definition]:
    for frame, _ in traceback.walk_tb(overflow.__traceback__):
        yield from (value for value in frame.f_locals.values() if isinstance(value, Definition))
