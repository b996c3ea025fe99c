"""The options and special methods that the class of a record may have.

To an engine, a record is the tuple of its fields: a call stores its arguments, and `==` compares
all fields. So a class may have only what keeps that meaning, and a special method is refused
unless this module lists it.

The other options of a dataclass need no rule here. `repr`, `hash`, `unsafe_hash`, `slots` and
`metadata` change no result. The parser refuses each use of `order`, `match_args` and
`default_factory`, and checks each call against `kw_only` and `init`.
"""

import dataclasses
import inspect
from types import FunctionType

from ionian.language.errors import SpecError
from ionian.language.source import class_text, find_class_text
from ionian.language.values.records import is_decorated_record

_DISPLAY = ("repr", "str", "format", "rich", "rich_repr")
_CLASS_CREATION = ("annotate", "annotate_func", "class_getitem", "init_subclass")
_ARITHMETIC = ("add", "sub", "mul", "truediv", "floordiv", "mod", "and", "or", "xor")
OPERATORS = (
    *("lt", "le", "gt", "ge", "bool", "int", "index", "float", "neg", "abs", "invert", "call"),
    *("len", "iter", "reversed", "contains", "getitem"),
    *(prefix + name for name in _ARITHMETIC for prefix in ("", "r", "i")),
)
"""The parser refuses each of these operations on a record, so no spec runs such a method."""
_HARMLESS = {f"__{name}__" for name in (*_DISPLAY, *_CLASS_CREATION, *OPERATORS)}
_INSTEAD_OF = {
    "__post_init__": "remove it; state its conditions in an invariant, and compute values in a "
    "helper function"
}


def check_record_class(cls: type) -> None:
    """Raise SpecError if a record would not behave as the tuple of its fields."""
    for owner in cls.__mro__[:-1]:
        for name, member in _special_methods(owner).items():
            if not _keeps_the_meaning(cls, name, member):
                problem = f"`{owner.__name__}` defines `{name}`, which the engines would not run"
                fix = _INSTEAD_OF.get(name, "remove it, and write a helper function")
                raise _error(owner if find_class_text(owner) else cls, name, problem, fix)
    if "__eq__" not in vars(cls):
        problem = f"`{cls.__name__}` is not compared by its fields"
        raise _error(cls, "", problem, "decorate it with @record alone")
    if not is_decorated_record(cls) and "__init__" not in vars(cls):
        problem = f"`{cls.__name__}` has no constructor that takes its fields"
        raise _error(cls, "", problem, "decorate it with @record alone")
    for field in dataclasses.fields(cls):
        _check_field(cls, field)


def _check_field(cls: type, field: dataclasses.Field[object]) -> None:
    named = f"the field `{field.name}` of `{cls.__name__}`"
    if not field.compare:
        problem = f"{named} has `compare=False`, but the engines compare all fields"
        fix = "remove that option, and compare the other fields where you need to"
        raise _error(cls, field.name, problem, fix)
    is_constant = is_decorated_record(cls) and field.default is not dataclasses.MISSING
    if not field.init and not is_constant:
        problem = f"{named} has `init=False`, but the engines pass all fields to the constructor"
        raise _error(cls, field.name, problem, "remove that option")


def _special_methods(owner: type) -> dict[str, object]:
    """Those that a user has written in a class, even if `@record` has replaced them."""
    members = {**vars(owner), **vars(owner).get("__replaced__", {})}
    return {
        name: member
        for name, member in members.items()
        if name.startswith("__") and name.endswith("__")
        if callable(member) or isinstance(member, classmethod) or name == "__hash__"
        if not _is_generated(member)
    }


def _is_generated(member: object) -> bool:
    """Whether `dataclass` or `record` has written a method."""
    if not isinstance(member, FunctionType):
        return False
    makers = dataclasses.__name__, is_decorated_record.__module__
    return member.__code__.co_filename == "<string>" or member.__module__ in makers


def _keeps_the_meaning(cls: type, name: str, member: object) -> bool:
    if name == "__hash__":
        is_used = member is inspect.getattr_static(cls, name)
        return not is_used or _reads_only_fields(cls, member)
    return name in _HARMLESS


def _reads_only_fields(cls: type, method: object) -> bool:
    """Then equal records have equal hashes, as a set requires."""
    known = {"hash", "int", "len", "tuple", "frozenset", "type", "__class__", "name", "value"}
    known.update(field.name for field in dataclasses.fields(cls))
    return isinstance(method, FunctionType) and known.issuperset(method.__code__.co_names)


def _error(cls: type, member: str, problem: str, fix: str) -> SpecError:
    return class_text(cls).place_of(member).error(f"{problem}; {fix}")
