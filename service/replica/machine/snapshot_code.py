"""A checksum of the code of `snapshot`, and of the user's functions that it names.

If two nodes write their states with different code, different values do not show that one of them
is wrong. So the checksum is a part of the outline (`state_summary.py`), and can only keep a
difference from stopping a node. It makes no states equal or unknown, and ignores all global data.

A function counts only if code names it. A string does not name one, and a special method such as
`__repr__` that Python calls implicitly does not count: any edit of it would excuse a real bug.
"""

import dis
import sys
from collections.abc import Iterator, Sized
from contextlib import suppress
from functools import lru_cache
from types import CodeType, FunctionType, ModuleType
from zlib import crc32

from ionian.service.replica.machine.state_summary import MAX_FIELDS

_MAX_VALUES = 2000
_OF_GLOBALS = ("LOAD_GLOBAL", "LOAD_NAME", "IMPORT_NAME")
_OF_ATTRIBUTES = ("LOAD_ATTR", "LOAD_METHOD", "LOAD_SUPER_ATTR", "IMPORT_FROM")
_WITH_VALUE = ("LOAD_SMALL_INT", "BINARY_OP", "COMPARE_OP", "IS_OP", "CONTAINS_OP")


def checksum_of_snapshot(kind: type) -> int:
    """Read a class. None of its code runs."""
    functions = [each for each in _reach(kind)[0] if type(each) is FunctionType]
    return crc32(ascii(sorted(words_in(each.__code__) for each in functions)).encode())


def strings_of_snapshot(kind: type) -> set[str]:
    """The strings in the globals and class constants that this code names, such as a version."""
    owners, attributes = _reach(kind)
    constants = {name for name in attributes if name.isupper() or name == "__version__"}
    parts = (
        part
        for owner in owners
        if isinstance(owner, FunctionType | ModuleType | type)
        for part in _parts_of(owner, constants if isinstance(owner, type) else attributes)
    )
    return {part for part in parts if type(part) is str}


def _reach(kind: type) -> tuple[list[object], set[str]]:
    """All that may have code for `snapshot`, and the attributes that this code names."""
    attributes = {"snapshot"}
    seen: dict[int, object] = {}
    new: dict[int, object] = {id(kind): kind}
    while new and len(seen) < _MAX_VALUES:
        seen |= new
        for value in new.values():
            if type(value) is FunctionType:
                attributes.update(_names_in(value.__code__, _OF_ATTRIBUTES))
        # A new attribute may name a method of a class that was found earlier.
        parts = (part for value in seen.values() for part in _parts_of(value, attributes))
        new = {id(x): x for x in parts if id(x) not in seen and _may_have_users_code(x)}
    return list(seen.values()), attributes


@lru_cache(maxsize=_MAX_VALUES)
def words_in(code: CodeType) -> list[str]:
    """The names, constants and operators. The rest differs between versions of Python."""
    words: list[str] = []
    for step in dis.get_instructions(code):
        if step.opcode in dis.hasname:
            words.append(step.argval)
        elif step.opcode in dis.hasconst:
            words += _words_of_constant(code.co_consts[step.arg or 0])
        elif step.opname in _WITH_VALUE:
            words.append(step.argrepr or str(step.argval))
        elif step.opname.startswith(("FORMAT", "UNARY")):
            words.append(step.opname.partition("_")[0])
    return words


@lru_cache(maxsize=_MAX_VALUES)
def _names_in(code: CodeType, operations: tuple[str, ...]) -> list[str]:
    """The names that these operations use, also within nested functions."""
    names = [step.argval for step in dis.get_instructions(code) if step.opname in operations]
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            names += _names_in(constant, operations)
    return names


def _words_of_constant(value: object) -> list[str]:
    if isinstance(value, CodeType):
        return words_in(value)
    if isinstance(value, tuple | frozenset):
        words = [word for item in value for word in _words_of_constant(item)]
        return words if isinstance(value, tuple) else sorted(words)
    return [] if value is None else [str(value) if isinstance(value, str) else ascii(value)]


def _parts_of(value: object, attributes: set[str]) -> Iterator[object]:
    if isinstance(value, FunctionType):
        for name in _names_in(value.__code__, _OF_GLOBALS):
            yield value.__globals__.get(name, sys.modules.get(name))  # it may import a module
        yield from value.__defaults__ or ()
        yield from [*(value.__kwdefaults__ or {}).values(), *vars(value).values()]
        for cell in value.__closure__ or ():
            with suppress(ValueError):  # the variable has no value yet
                yield cell.cell_contents
    elif isinstance(value, type | ModuleType):
        yield from map(vars(value).get, attributes)
        yield from value.__bases__ if isinstance(value, type) else ()
    elif isinstance(value, dict | list | tuple):
        yield from list(value.values() if isinstance(value, dict) else value)
    elif isinstance(value, property):
        yield value.fget
    elif isinstance(value, staticmethod | classmethod):
        yield value.__func__


def _may_have_users_code(value: object) -> bool:
    """Only the type is asked, since a proxy may run code for any attribute."""
    kind = type(value)
    if kind is FunctionType or kind is ModuleType or issubclass(kind, type):
        module = getattr(value, "__name__" if kind is ModuleType else "__module__", "")
        return str(module).partition(".")[0] not in sys.stdlib_module_names
    if kind in (dict, list, tuple) and isinstance(value, Sized):
        return len(value) <= MAX_FIELDS
    return kind in (property, staticmethod, classmethod)
