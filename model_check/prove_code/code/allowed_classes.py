"""Which classes and constants the code may have. All that is not listed here is refused.

The hooks see each call that the code writes. But Python also makes calls of its own: for a
property, an operator, a default or a new object. Each of those must end in rewritten code, or in a
part of Python that is known to keep no state and to treat a model like its plain value.

For example, a `__del__` or a metaclass could change a node at a moment that no path examines.
`loaded_code.py` applies these checks to each class and global before a proof begins.
"""

import abc
import dataclasses
import enum
import inspect
import logging
import sys
import typing
from collections import Counter, deque
from types import FunctionType, ModuleType

from ionian.model_check.prove_code.values.writes import cached_names

_METACLASSES = (type, abc.ABCMeta, enum.EnumType, type(typing.Protocol))
_BASES = (object, abc.ABC, enum.Enum, enum.IntEnum, enum.StrEnum, typing.Generic, typing.Protocol)
_TEXTS = {"__repr__", "__str__"}
_SPECIAL_METHODS = {
    *_TEXTS, "__init__", "__post_init__", "__eq__", "__hash__", "__lt__", "__le__", "__gt__",
    "__ge__", "__bool__", "__len__", "__iter__", "__contains__", "__getitem__", "__setitem__",
    "__delitem__", "__call__", "__annotate__", "__annotate_func__",
}  # fmt: skip
_ORDERS = ("__lt__", "__le__", "__gt__", "__ge__")
_EQUALITY = ("__eq__", "__ne__", "__hash__")
_OF_SEQUENCES = ("__contains__", "__getitem__", "__iter__", "__len__")
_WRITE_METHODS = {"collections", "dataclasses", "enum", "reprlib", "typing"}
"""The modules of Python that may add special methods to a class."""
FACTORIES = (list, dict, set, frozenset, tuple, deque, Counter, int, bool)
"""The default factories of Python's own that have a model."""
WITHOUT_CONTENT = {
    "_Feature", "_MISSING_TYPE", "_HAS_DEFAULT_FACTORY_CLASS", "_SpecialForm", "_abc_data",
    "_tuplegetter", "TypeVar", "getset_descriptor", "member_descriptor", "object", "ellipsis",
    "Logger", "RootLogger", "_Sentinel", "sentinel",
}  # fmt: skip
"""Built-in classes whose objects are distinguished only by identity."""


def is_python(module: str | None) -> bool:
    """Whether a module belongs to Python itself."""
    return (module or "builtins").partition(".")[0] in sys.stdlib_module_names


def is_special(name: str) -> bool:
    """Whether a name is like `__init__`."""
    return name.startswith("__") and name.endswith("__")


def is_own(function: object) -> bool:
    """Whether this is a function of the code, and not one that Python has or has written."""
    if type(function) is not FunctionType or is_python(function.__globals__.get("__name__")):
        return False
    return function.__code__.co_filename != "<string>" or not is_special(function.__name__)


def _returns_at_once(function: object) -> bool:
    """Whether this is one of the code's functions, and no generator function.

    No hook would see a generator that Python makes. A join could not undo its steps.
    """
    return is_own(function) and not inspect.isgeneratorfunction(function)


def is_frozen(cls: type) -> bool:
    """Whether a class itself is a frozen dataclass. A plain subclass may set further attributes."""
    options = vars(cls).get("__dataclass_params__")
    return options is not None and bool(options.frozen)


def _may_cache(cls: type, name: str) -> bool:
    """Whether `cached_properties.py` covers a `cached_property` that a class has or inherits."""
    member = inspect.getattr_static(cls, name)
    if not is_frozen(cls) or not cls.__dictoffset__ or name in vars(cls)["__dataclass_fields__"]:
        return False
    return member.attrname == name and not is_special(name) and _returns_at_once(member.func)


def factories_of(cls: type) -> list[object]:
    """The default factories of a dataclass."""
    fields = dataclasses.fields(cls) if dataclasses.is_dataclass(cls) else ()
    return [field.default_factory for field in fields]


class Fault(typing.NamedTuple):
    """A part of a class that is not modelled."""

    what: str
    advice: str
    member: str = ""


def first_fault(cls: type) -> Fault | None:
    """The first part of a class that is not modelled, with advice; None if there is none."""
    if type(cls) not in _METACLASSES or issubclass(cls, type):
        return Fault("the metaclass", "write a plain class or a dataclass")
    for base in cls.__bases__:
        is_record = base is tuple and hasattr(cls, "_fields")
        is_error = issubclass(base, BaseException) and base.__module__ == "builtins"
        if is_python(base.__module__) and not (base in _BASES or is_record or is_error):
            return Fault(f"the base class `{base.__name__}`", "keep such an object in a field")
    for field in dataclasses.fields(cls) if dataclasses.is_dataclass(cls) else ():
        factory: object = field.default_factory
        if factory not in (dataclasses.MISSING, *FACTORIES) and not _returns_at_once(factory):
            advice = "write `default_factory=lambda: ...`"
            return Fault(f"the default factory for `{field.name}`", advice, field.name)
    for name in sorted(cached_names(cls)):  # type: ignore[arg-type]  # classes are hashable
        if not _may_cache(cls, name):
            advice = "write `@property`, or make the class a frozen dataclass without slots"
            return Fault(f"the `cached_property` `{name}`", advice, name)
    refused = [name for name, value in vars(cls).items() if not _may_hold(cls, name, value)]
    refused += [name for name in (*_ORDERS, *_EQUALITY, *_OF_SEQUENCES) if _misleads(cls, name)]
    for name in refused:
        advice = "write a method with a plain name; `@dataclass(order=True)` gives an order"
        return Fault(f"`{name}`", advice, name)
    return None


def _misleads(cls: type, name: str) -> bool:
    """Whether a method, also one of a mixin, differs from what the models use in its place."""
    method = inspect.getattr_static(cls, name, None)
    if issubclass(cls, tuple):
        return method is not vars(tuple)[name]
    if is_own(method):
        code = typing.cast("FunctionType", method).__code__
        if name == "__eq__" and (code.co_name, code.co_argcount) != (name, 2):
            return True  # it would not call `hooks.before_equals`
        return issubclass(cls, int | str) or (issubclass(cls, enum.Enum) and name in _EQUALITY)
    return getattr(method, "__name__", name) != name  # as after `__lt__ = Base.__gt__`


def _may_hold(cls: type, name: str, value: typing.Any) -> bool:
    """Whether a class may have this member, which Python might call without a hook."""
    if isinstance(value, staticmethod | classmethod):
        value = value.__func__
        if hasattr(value, "fget"):
            return False
    if isinstance(value, property):
        return not is_special(name) and all(
            part is None or _returns_at_once(part) for part in (value.fget, value.fset, value.fdel)
        )
    is_method = is_special(name) and callable(value)
    if not is_method:
        return True  # the code has to call it, so the hooks see that
    is_value = issubclass(cls, enum.Enum | tuple)  # the models compare and hash these themselves
    if is_own(value):
        if name != "__iter__" and not _returns_at_once(value):
            return False
        return name in _SPECIAL_METHODS and (not is_value or name in _TEXTS)
    if type(value) is not FunctionType:
        return getattr(value, "__objclass__", None) in cls.__mro__
    is_written = value.__code__.co_filename == "<string>"
    wraps_own = is_own(getattr(value, "__wrapped__", None))
    return is_written or (value.__globals__.get("__name__") in _WRITE_METHODS and not wraps_own)


def may_be_constant(thing: object) -> bool:
    """Whether a global may hold this object, whose content the proof cannot inspect.

    Its class is one of Python's own, but no number, string or usual container.
    """
    if isinstance(thing, logging.Logger):
        return not thing.filters
    if isinstance(thing, enum.property):
        return not any(map(is_own, (thing.fget, thing.fset, thing.fdel)))
    kind = type(thing)
    is_only_called = callable(thing) and not hasattr(kind, "__len__")  # the hooks refuse the call
    is_inert = kind.__name__ in WITHOUT_CONTENT or kind.__module__ in ("enum", "typing")
    return is_inert or is_only_called


def varies(module: ModuleType, name: str) -> bool:
    """Whether a name in a module of Python may differ between processes, such as `os.environ`."""
    value = getattr(module, name, len)
    is_constant = name.isupper() or module.__name__ == "math" or name == "maxsize"
    return not (callable(value) or is_constant or is_special(name))
