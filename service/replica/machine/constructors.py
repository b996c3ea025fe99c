"""Makes the constructors of dataclasses use other defaults, within one call.

Python has no hook for an omitted argument, so this wraps the class's `__init__`. That happens only
to a class whose defaults differ from the log's. Outside of `call_with`, the wrapper does nothing.
"""

import dataclasses
import inspect
from collections.abc import Callable, Mapping
from contextvars import ContextVar
from functools import wraps
from typing import Any
from weakref import WeakSet

type Factories = Mapping[type, Mapping[str, Callable[[], object]]]
"""The factory of each default, by class and field."""

_active = ContextVar[Factories | None]("ionian.constructors", default=None)
_wrapped = WeakSet[type]()


def call_with[T](factories: Factories, function: Callable[..., T], *arguments: object) -> T:
    """Call a function. The values that it constructs get their omitted fields from `factories`.

    The factory of a field that the class lacks is also called, so that it can raise an error.
    """
    for kind in factories:
        if kind not in _wrapped:
            _wrap(kind)
            _wrapped.add(kind)
    token = _active.set(factories)
    try:
        return function(*arguments)
    finally:
        _active.reset(token)


def _factories_for(kind: type, record: object) -> Mapping[str, Callable[[], object]]:
    """A subclass may inherit a wrapper, but it has its own defaults."""
    active = _active.get()
    return active.get(kind, {}) if active and type(record) is kind else {}


def _wrap(kind: Any) -> None:
    init = kind.__init__
    code = getattr(inspect.unwrap(init), "__code__", None)
    if code is None or code.co_filename != "<string>":
        return  # the user wrote this constructor, so its arguments need not be the fields
    positional = code.co_varnames[1 : code.co_argcount]
    without_argument = {field.name for field in dataclasses.fields(kind) if not field.init}
    post_init = getattr(kind, "__post_init__", None)

    def set_others(record: object) -> None:
        for name, make in _factories_for(kind, record).items():
            if name in without_argument:
                object.__setattr__(record, name, make())

    @wraps(init)
    def new_init(record: object, /, *arguments: object, **named: object) -> None:
        given = positional[: len(arguments)]
        for name, make in _factories_for(kind, record).items():
            if name not in given and name not in named and name not in without_argument:
                named[name] = make()
        init(record, *arguments, **named)
        if without_argument and post_init is None:
            set_others(record)

    kind.__init__ = new_init
    if without_argument and post_init is not None:

        @wraps(post_init)
        def new_post_init(record: object, /, *arguments: object, **named: object) -> None:
            set_others(record)
            post_init(record, *arguments, **named)

        kind.__post_init__ = new_post_init
