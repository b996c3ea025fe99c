"""Finds the fields that a broken clause reads, for the report of a counterexample.

A fixed list of fields would omit those of a new feature, which are the ones that its author needs.
So the replay evaluates the clause once more, and records each attribute that it reads, also through
properties and helpers. No verdict depends on this file.
"""

import enum
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.spec.state import State
from ionian.model_check.prove_code.spec.values import Entries, Members
from ionian.model_check.prove_code.values.signals import Signal
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.abstract import Abstract
from ionian.model_check.prove_code.views.viewed import abstract_fields

_ENGINE = "ionian.model_check.prove_code."
_PROOFS = "ionian.proofs."
_MAX_ENTRIES = 8
"""A longer log of the spec is shown by its last entries."""
_MAX_FIELDS = 4
"""A frozen record with more fields, such as a Config, is shown field by field."""


class ReportedReplay(Replay):
    """The replay that a report shows. It also lists the fields that a broken clause reads."""

    _before: dict[str, str] | None = None

    def note_first_state(self, world: object) -> None:
        """Remember all values. Only the first call counts, because loops assume clauses again."""
        if self._before is None:
            self._before = {
                f"{prefix}{name}": _shown(value)
                for prefix, thing in _objects_in(world)
                for name, value in _fields_of(thing).items()
                if _is_data(value)
            }

    def show_fields(self, evaluate: Callable[[], object], world: object) -> None:
        """Show each field that a clause reads, with its earlier value if that differs."""
        before = self._before or {}
        shown = {name: _shown(value) for name, value in _reads_of(evaluate, world).items()}
        parts = [
            f"{name}={now}" + ("" if before.get(name, now) == now else f" (was {before[name]})")
            for name, now in shown.items()
        ]
        if parts:
            self.show("fields", lambda: ", ".join(parts))


def _reads_of(evaluate: Callable[[], object], world: object) -> dict[str, object]:
    objects = _objects_in(world)
    known = {id(thing): (prefix, _fields_of(thing)) for prefix, thing in objects}
    found: dict[str, object] = {}
    read_variable = State.read

    def read_field(thing: object, name: str) -> object:
        prefix, fields = known.get(id(thing), ("", {}))
        if name in fields:
            found[prefix + name] = fields[name]
        return object.__getattribute__(thing, name)

    def read(state: State, variable: str, keys: tuple[int, ...] = ()) -> object:
        value = read_variable(state, variable, keys)
        found[f"spec.{variable}" + "".join(f"[{key}]" for key in keys)] = value
        return value

    with ExitStack() as stack:
        stack.enter_context(_replaced(State, "read", read))
        for cls in {type(thing) for _, thing in objects}:
            stack.enter_context(_replaced(cls, "__getattribute__", read_field))
        # The later statements of a clause may rely on the one that has failed.
        with suppress(Exception, Signal):
            evaluate()
    return {name: value for name, value in found.items() if _is_data(value)}


@contextmanager
def _replaced(cls: type, name: str, method: Callable[..., object]) -> Iterator[None]:
    own = vars(cls).get(name)
    setattr(cls, name, method)
    try:
        yield
    finally:
        if own is None:
            delattr(cls, name)
        else:
            setattr(cls, name, own)


def _objects_in(world: object) -> list[tuple[str, object]]:
    """Each object that has fields, with its shortest path from the world, such as `node.log.`."""
    found: list[tuple[str, object]] = [("", world)]
    seen = {id(world)}
    for prefix, thing in found:  # the list grows meanwhile
        for name, value in _fields_of(thing).items():
            for index, part in _parts_of(value):
                if _has_fields(part) and id(part) not in seen:
                    seen.add(id(part))
                    found.append((f"{prefix}{name}{index}.", part))
    return found


def _fields_of(thing: object) -> Mapping[str, object]:
    if isinstance(thing, Abstract):
        return abstract_fields(thing)
    fields = fields_of(thing)
    if any(base.__module__.startswith(_PROOFS) for base in type(thing).__mro__):
        # These only say how the proof computes, for example how it numbers the ballots.
        return {name: value for name, value in fields.items() if not name.startswith("_")}
    return fields


def _parts_of(value: object) -> list[tuple[str, object]]:
    if isinstance(value, dict):
        return [(f"[{key!r}]", item) for key, item in value.items()]
    if isinstance(value, list | tuple):
        return [(f"[{index}]", item) for index, item in enumerate(value)]
    return [("", value)]


def _has_fields(value: object) -> bool:
    """Whether to report the fields of a value one by one. A small record is shown whole."""
    cls = type(value)
    if is_python(cls.__module__) or isinstance(value, enum.Enum | tuple) or _is_of_the_engine(cls):
        return False
    is_frozen = getattr(getattr(cls, "__dataclass_params__", None), "frozen", False)
    return not is_frozen or len(fields_of(value)) > _MAX_FIELDS


def _is_of_the_engine(cls: type) -> bool:
    is_inner = any(base.__module__.startswith(_ENGINE) for base in cls.__mro__)
    return is_inner and not issubclass(cls, Abstract)


def _is_data(value: object) -> bool:
    """Whether a value is worth a place in the report, and not merely the way to other fields."""
    if isinstance(value, Members):
        return value.rest is None  # an open set, such as that of all messages, has no value
    if isinstance(value, Entries):
        return True
    if callable(value) or _is_of_the_engine(type(value)):
        return False
    return not any(_has_fields(part) for _, part in _parts_of(value))


def _shown(value: Any) -> str:
    if isinstance(value, enum.Enum):
        return value.name
    if isinstance(value, Members):
        return "{" + ", ".join(sorted({_shown(each) for has, each in value.known if has})) + "}"
    if isinstance(value, Entries):
        first = max(value.after, value.last - _MAX_ENTRIES) + 1
        entries = [f"{index}: {_shown(value.at(index))}" for index in range(first, value.last + 1)]
        return "{" + ", ".join(["..."] * (first > value.after + 1) + entries) + "}"
    return repr(value)
