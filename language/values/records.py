"""Records: `@record` makes an immutable class that is quick to create and to hash."""

import dataclasses
import itertools
from collections.abc import Callable, Iterable
from typing import Any, ClassVar, cast, dataclass_transform

from ionian.language.errors import running_line
from ionian.language.values.containers import show


class _Record:
    """What all records share: their hash is computed once.

    A message is looked up in sets far more often than it is made.
    """

    # No field has a name of this form.
    __slots__ = ("__hashed__",)
    __hashed__: int | None
    __values__: ClassVar[Callable[[Any], tuple[Any, ...]]]

    def __hash__(self) -> int:
        found = self.__hashed__
        if found is None:
            found = hash(type(self).__values__(self))
            object.__setattr__(self, "__hashed__", found)
        return found

    def __repr__(self) -> str:
        fields = ", ".join(f"{name}={show(getattr(self, name))}" for name in type(self).__slots__)
        return f"{type(self).__name__}({fields})"

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), type(self).__values__(self)


@dataclass_transform(frozen_default=True)
def record[T](cls: type[T]) -> type[T]:
    """Class decorator: a record of the spec language, immutable, compared by its fields."""
    if issubclass(cls, _Record):
        raise TypeError(
            f"the record `{cls.__name__}` extends another record; remove its base class, repeat "
            "the fields, and declare one set for each kind of message"
        )
    body = {
        name: value for name, value in vars(cls).items() if name not in ("__dict__", "__weakref__")
    }
    # Named in the class itself, or a dataclass would put its own, slower one there.
    body |= {
        "__hash__": _Record.__hash__,
        "__qualname__": cls.__qualname__,
        "__line__": running_line(cls.__module__),
        "__replaced__": {name: body[name] for name in body.keys() & {"__new__"}},  # to refuse it
    }
    bases = (_Record, *(base for base in cls.__bases__ if base is not object))
    made: Any = dataclasses.dataclass(frozen=True, slots=True, repr=False, init=False)(
        type(cls.__name__, bases, body)
    )
    names = [f.name for f in dataclasses.fields(made)]
    made.__values__ = eval(f"lambda record: ({''.join(f'record.{name}, ' for name in names)})")
    made.__new__ = _maker(made, names)
    defaults = [field.default for field in reversed(dataclasses.fields(made))]
    last = itertools.takewhile(lambda value: value is not dataclasses.MISSING, defaults)
    made.__new__.__defaults__ = tuple(last)[::-1]
    return cast("type[T]", made)


def is_decorated_record(cls: type) -> bool:
    """Whether a class has `@record`. A spec may also use a plain frozen dataclass."""
    return issubclass(cls, _Record)


def record_of(cls: type[Any], values: Iterable[object]) -> Any:
    """The record or tuple with these values, in the order of its fields."""
    if hasattr(cls, "__values__"):
        return cls(*values)
    names = (field.name for field in dataclasses.fields(cls))  # they may be keyword-only
    return cls(**dict(zip(names, values, strict=True)))


def field_values(value: Any) -> tuple[Any, ...]:
    """The values of a record or tuple, in the order of its fields. Empty for any other value."""
    if values_of := getattr(type(value), "__values__", None):
        return tuple(values_of(value))
    return tuple(getattr(value, name) for name in getattr(value, "__dataclass_fields__", ()))


def _maker(cls: type, names: list[str]) -> Any:
    """The `__new__` of a record.

    It sets the fields on an object of a mutable class, and then turns that object into a record.
    """
    # A frozen dataclass's own `__init__` takes five times as long, and most of a step's time is
    # that of making messages.
    changeable = type(cls.__name__, (_Record,), {"__slots__": tuple(names)})
    lines = [
        f"def __new__({', '.join(['__cls__', *names])}):",
        "    __made__ = __make__(__changeable__)",
        *(f"    __made__.{name} = {name}" for name in names),
        "    __made__.__hashed__ = None",
        "    __made__.__class__ = __cls__",
        "    return __made__",
    ]
    scope: dict[str, Any] = {"__make__": object.__new__, "__changeable__": changeable}
    exec("\n".join(lines), scope)
    return scope["__new__"]
