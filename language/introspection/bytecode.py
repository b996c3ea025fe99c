"""Compares the code that Python runs with the text of its file."""

import ast
import functools
import importlib.util
import sys
import warnings
from collections.abc import Iterator, Mapping
from contextlib import suppress
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType, FunctionType
from typing import Any

from ionian.language.errors import SpecError, short_path
from ionian.language.source import first_line, read_text, top_level, tree_of_text

# `sysconfig` would import a module to say this, and `is_library` is asked within imports.
_STANDARD_LIBRARY = str(Path(functools.__file__).parent)
_IONIAN = Path(__file__).resolve().parents[2]


@functools.lru_cache(maxsize=2048)
def is_compiled_from(code: CodeType, tree: ast.FunctionDef, text: str) -> bool:
    """Whether some code is what CPython makes of a `def` in a source file."""
    candidates = _codes(text).get(first_line(tree), [])
    return _instructions(code) in map(_instructions, candidates)


def restore_plain_asserts(function: FunctionType, text: str) -> None:
    """Give a function the code of its source, if pytest has rewritten its `assert` statements."""
    code = function.__code__
    if _is_rewritten_by_pytest(code):
        for plain in _codes(text).get(code.co_firstlineno, []):
            if plain.co_qualname == code.co_qualname and plain.co_freevars == code.co_freevars:
                function.__code__ = _in_file(plain, code.co_filename)


def _is_rewritten_by_pytest(code: CodeType) -> bool:
    inner = (part for part in code.co_consts if isinstance(part, CodeType))
    return "@pytest_ar" in code.co_names or any(map(_is_rewritten_by_pytest, inner))


def _in_file(code: CodeType, file: str) -> CodeType:
    parts = (_in_file(x, file) if isinstance(x, CodeType) else x for x in code.co_consts)
    return code.replace(co_filename=file, co_consts=tuple(parts))


@functools.lru_cache(maxsize=32)
def _compiled(text: str) -> CodeType:
    with warnings.catch_warnings(action="ignore"):  # the import has shown them
        return compile(text, "<spec>", "exec", dont_inherit=True)


@functools.lru_cache(maxsize=32)
def _codes(text: str) -> dict[int, list[CodeType]]:
    """All code in a source file, by its first line."""
    found: dict[int, list[CodeType]] = {}
    waiting = [_compiled(text)]
    while waiting:
        code = waiting.pop()
        found.setdefault(code.co_firstlineno, []).append(code)
        waiting += [part for part in code.co_consts if isinstance(part, CodeType)]
    return found


def _instructions(code: object) -> object:
    """All that decides what some code does."""
    if not isinstance(code, CodeType):
        return type(code), code
    return code.co_code, code.co_names, code.co_varnames, tuple(map(_instructions, code.co_consts))


def is_library(file: str) -> bool:
    """Whether a file is a part of Python, of an installed package, or of Ionian's engines."""
    path = Path(file)
    if "site-packages" in path.parts or "dist-packages" in path.parts:
        return True
    parts = ("language", "spec/language.py", "model_check", "service/etcd", "ionian")
    own = [str(_IONIAN / part) for part in parts]
    return any(path.is_relative_to(folder) for folder in (_STANDARD_LIBRARY, *own))


def refuse_stale_bytecode(names: dict[str, Any]) -> None:
    """Raise SpecError if a module, or one that it imports, came from an outdated `.pyc` file.

    Python trusts such a file if the source has the same size, and the same time in seconds.
    """
    waiting = [names]
    compared: list[dict[str, Any]] = []
    while waiting:
        module = waiting.pop()
        file = module.get("__file__") or ""
        if module.get("__compared__", False) is module.get("__spec__") or not file.endswith(".py"):
            continue
        if is_library(file) or any(module is other for other in compared):
            continue
        compared.append(module)
        with suppress(OSError, ImportError, SyntaxError):  # the file has changed since the import
            _compare_with_cache(module, file)
            waiting += [
                vars(sys.modules[name]) for name in _imports(module, file) if sys.modules.get(name)
            ]
    for module in compared:
        module["__compared__"] = module.get("__spec__")  # a reload makes a new one


def _compare_with_cache(module: Mapping[str, Any], file: str) -> None:
    loader, cached = module.get("__loader__"), importlib.util.cache_from_source(file)
    if (
        type(loader) is not SourceFileLoader
        or not Path(cached).exists()
        or not module.get("__spec__")
    ):
        return
    if _instructions(loader.get_code(loader.name)) != _instructions(_compiled(read_text(file))):
        raise SpecError(
            f"Python runs an older version of this file; delete {short_path(cached)}", file, 1, 1
        )


def _imports(module: Mapping[str, Any], file: str) -> Iterator[str]:
    for node in top_level(tree_of_text(file, read_text(file))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            written = "." * node.level + (node.module or "")
            name = importlib.util.resolve_name(written, module.get("__package__"))
            yield name
            yield from (f"{name}.{alias.name}" for alias in node.names)
