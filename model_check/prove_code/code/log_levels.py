"""Makes a proof cover the code both with logging on and with logging off.

A bug within `if logger.isEnabledFor(logging.DEBUG):` shows only if the application enables that
level. So each such question gets a new symbolic answer, whatever the level is in this process.

The same holds for each test of a global such as `_DEBUG = logger.isEnabledFor(logging.DEBUG)`. This
file finds those globals in the source, and replaces them during the proof.
"""

import ast
import logging
import sys
import threading
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from types import ModuleType

from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import Symbolic, flag

IS_LOGGED = "a level is logged"
"""The name of these inputs."""


def is_logged() -> bool:
    """A fresh symbolic bool, so that the proof covers logging on and off."""
    is_enabled = flag(IS_LOGGED)
    now.run.approximate()
    return is_enabled


@contextmanager
def levels_from_inputs() -> Iterator[None]:
    """Give a replay the answers of its path. `logging` and other threads get the real ones."""
    real = logging.Logger.isEnabledFor
    thread = threading.get_ident()

    def is_enabled(logger: logging.Logger, level: int) -> bool:
        is_internal = sys._getframe(1).f_globals is vars(logging)
        return (
            real(logger, level) if is_internal or threading.get_ident() != thread else is_logged()
        )

    with _replaced(logging.Logger, "isEnabledFor", is_enabled):
        yield


def level_stored_by(statement: ast.stmt) -> str:
    """The name in `NAME = logger.isEnabledFor(...)`. Empty for any other statement."""
    match statement:
        case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value):
            match value:
                case ast.Call(ast.Attribute(_, "isEnabledFor")):
                    return name
    return ""


def stored_levels(file: str, files: Iterable[str]) -> list[str]:
    """The globals of a file that store an `isEnabledFor`, and that `files` use only as conditions.

    Any other use could make a copy, which replacing the global would not change.
    """
    with suppress(OSError, SyntaxError, ValueError):
        text = Path(file).read_bytes()
        if b"isEnabledFor" in text:
            trees = [ast.parse(Path(each).read_bytes()) for each in files]
            copied = {name for tree in trees for name in _used_as_values(tree)}
            names = filter(None, map(level_stored_by, ast.parse(text).body))
            return [name for name in names if not copied & {name, "*"}]
    return []


def _used_as_values(node: ast.AST, is_a_test: bool = False) -> Iterator[str]:
    """The names that are imported, or used in any other way than as a condition."""
    match node:
        case ast.Name(name, ast.Load() | ast.Del()) if not is_a_test:
            yield name
        case ast.alias(name) | ast.Attribute(_, name):
            yield name
    passes_it_on = is_a_test and isinstance(node, ast.BoolOp | ast.UnaryOp)
    for child in ast.iter_child_nodes(node):
        yield from _used_as_values(child, passes_it_on or child is getattr(node, "test", None))


class _AnyLevel(Symbolic):
    """The value of such a global during a proof."""

    __slots__ = ()
    stands_for = bool

    def __bool__(self) -> bool:
        return bool(is_logged()) if now.is_symbolic else logging.root.isEnabledFor(logging.DEBUG)


@contextmanager
def any_levels(levels: Iterable[tuple[ModuleType, str]]) -> Iterator[None]:
    """Temporarily replace these globals, so that each test of one may be true or false."""
    with ExitStack() as stack:
        for module, name in levels:
            stack.enter_context(_replaced(module, name, _AnyLevel()))
        yield


@contextmanager
def _replaced(owner: object, name: str, value: object) -> Iterator[None]:
    before = getattr(owner, name)
    setattr(owner, name, value)
    try:
        yield
    finally:
        setattr(owner, name, before)
