"""Finds the private names that a mutant uses, but that a refactor has taken out of the core.

Such a mutant would raise AttributeError, which looks like a found bug. Or it would set a field that
nothing reads, which looks like a missed one.
"""

import dis
import re
from contextlib import suppress
from functools import cache
from importlib import import_module
from itertools import pairwise
from pathlib import Path
from types import FunctionType

from ionian.conformance.scenarios.limits import nested_code

_PRIVATE = re.compile(r"\b_[A-Za-z]\w*")
_TESTS = Path(__file__).parents[2]
_OF_PYTHON = {"_replace", "_asdict", "_fields", "_getframe"}
_NAMING = {"LOAD_ATTR", "LOAD_METHOD", "STORE_ATTR", "LOAD_CONST"}


def missing_names(function, package):
    """Those of a mutant's function and of its helpers, for a package of `impl`."""
    return sorted(_used_by(function) - _names_in(package) - _OF_PYTHON)


@cache
def _names_in(package):
    folder = Path(import_module(f"ionian.impl.{package}").__file__).parent
    sources = [file.read_text(encoding="utf-8") for file in folder.rglob("*.py")]
    return {name for source in sources for name in _PRIVATE.findall(source)}


def _used_by(function):
    values = [function]
    visited = set()
    for value in values:  # the list grows by what each value refers to
        if isinstance(value, tuple):
            values += value
        elif _is_of_tests(value) and value not in visited:
            visited.add(value)
            values += map(value.__globals__.get, value.__code__.co_names)
            for cell in value.__closure__ or ():
                with suppress(ValueError):  # the test assigns this variable only later
                    values.append(cell.cell_contents)
            for code in (value.__code__, *nested_code(value.__code__)):
                values += _attributes_and_constants(code)
    return {value for value in values if isinstance(value, str) and _PRIVATE.fullmatch(value)}


def _attributes_and_constants(code):
    """Without the calls that pytest has put into each `assert`."""
    steps = pairwise(dis.get_instructions(code))
    return [b.argval for a, b in steps if b.opname in _NAMING and a.argval != "@pytest_ar"]


def _is_of_tests(value):
    return isinstance(value, FunctionType) and _TESTS in Path(value.__code__.co_filename).parents
