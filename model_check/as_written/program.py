"""A copy of a spec's classes, functions and constants that runs on plain values."""

import builtins
import dataclasses
import functools
import itertools
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import partial
from types import CellType, FunctionType, MethodType, ModuleType, SimpleNamespace
from typing import Any

from ionian.language import ir, values
from ionian.language.errors import NotEnabled
from ionian.language.execution.action_arguments import enabled, values_in
from ionian.language.introspection.functions import Definition, names_of
from ionian.language.introspection.inline_names import is_second_name
from ionian.language.introspection.parse_record import reading_of
from ionian.language.types import RecordType
from ionian.model_check.as_written.declared_types import (
    UNCONVERTED,
    converted,
    converted_again,
    type_of,
)
from ionian.model_check.as_written.frames import Frame, Line, Variable, calling_line
from ionian.model_check.as_written.syntax import HOOKS, Hook, compiled
from ionian.model_check.as_written.values import (
    NotComparable,
    Number,
    PlainMap,
    PlainRecord,
    PlainSeq,
    PlainSet,
    frozen,
    key_of,
    numbers_of,
    order,
)
from ionian.spec.language import Protocol


class Program:
    """The copy of one protocol class. Each part is made when it is first used."""

    def __init__(self, spec: type[Protocol]) -> None:
        self._spec, self._reading = spec, reading_of(spec)
        self._definitions = {each.function: each for each in self._reading.definitions()}
        self.iterations = itertools.count(1)
        """Advances with each iteration and each copied value, as a measure of the work."""
        self.returned_at: Line | None = None
        self._records: dict[object, PlainRecord] = {}
        self._copies: dict[object, Any] = self._functions_of_language()
        # A chain of classes in the order of the original gives `super()` the same meaning.
        last: type = Frame
        for owner in reversed([each for each in spec.__mro__ if each not in Protocol.__mro__]):
            last = self._copies[owner] = type(owner.__name__, (last,), self._members(owner))
        variables = {v.name: Variable(v.name, v.type) for v in self._reading.whole.variables}
        self.frame: type[Frame] = type(spec.__name__, (last,), variables)

    def plain(self, value: Any) -> Any:
        """The frozen plain value for one of a state, or for any object that a spec names."""
        next(self.iterations)
        match value:
            case values.Sort() | bool() | None:
                return value
            case values.Ordered():
                return numbers_of(type(value))(value)
            case set() | frozenset():
                return frozen(PlainSet(map(self.plain, value)))
            case values.SparseMap():
                raise NotComparable
            case values.Map() | dict():
                return frozen(PlainMap({self.plain(k): self.plain(v) for k, v in value.items()}))
            case values.Seq() | values.Window():
                return frozen(PlainSeq(list(map(self.plain, value)), value.after))
            case tuple():
                return tuple(map(self.plain, value))
            case list():
                return frozen(list(map(self.plain, value)))
            case type() | FunctionType():
                if value not in self._copies:
                    self._copies[value] = self._copy(value)
                return self._copies[value]
            case ModuleType() if value.__name__.partition(".")[0] not in sys.stdlib_module_names:
                module = ModuleType(value.__name__)
                vars(module)["__getattr__"] = lambda name: self.plain(getattr(value, name))
                return module
            case property(fget=getter):
                return property(self.plain(getter))
            case staticmethod():
                return staticmethod(self.plain(value.__func__))
        if value is sorted:
            return partial(sorted, key=order)
        return self._record(value) if dataclasses.is_dataclass(value) else value

    def _record(self, record: Any) -> PlainRecord:
        with suppress(KeyError, TypeError):  # a default may hold a list, and then has no hash
            return self._records[record]
        fields = (getattr(record, field.name) for field in dataclasses.fields(record))
        copy: PlainRecord = frozen(self.plain(type(record))(*map(self.plain, fields)))
        with suppress(TypeError):
            self._records[record] = copy
        return copy

    def _copy(self, original: type | FunctionType) -> object:
        if isinstance(original, FunctionType):
            definition = self._definitions.get(original)
            return self._function(definition) if definition else original
        if issubclass(original, values.Ordered):
            return numbers_of(original)
        if issubclass(original, Protocol):
            return SimpleNamespace(state_of=partial(_state_of, original))
        return self._record_class(original) if dataclasses.is_dataclass(original) else original

    def _members(self, owner: type) -> dict[str, object]:
        members: dict[str, object] = {
            name: _Member(functools.cache(partial(self.plain, member)))
            for name, member in vars(owner).items()
            if not name.startswith("__") or is_second_name(name)
        }
        if issubclass(owner, Protocol):
            members["state_of"] = staticmethod(partial(_state_of, owner))
        return members

    def _record_class(self, record: Any) -> type:
        known = (t for t in self._reading.types if isinstance(t, RecordType) and t.cls is record)
        types = next((dict(type_.fields) for type_ in known), {})
        fields = dataclasses.fields(record)
        converters = {f.name: partial(converted, types.get(f.name, UNCONVERTED)) for f in fields}
        with_default = (f for f in fields if f.default is not dataclasses.MISSING)
        members = self._members(record) | {
            "__converters__": converters,
            "__field_defaults__": {f.name: self.plain(f.default) for f in with_default},
            "__factories__": {f.name: self.plain(f.default_factory) for f in fields},
            "__match_args__": getattr(record, "__match_args__", ()),
            "__dataclass_fields__": record.__dataclass_fields__,  # for `dataclasses.replace`
        }
        return type(record.__name__, (PlainRecord,), members)

    def _function(self, definition: Definition) -> FunctionType:
        original = definition.function
        code = compiled(definition, definition.owner or self._spec)
        visible = vars(builtins) | original.__globals__
        used = names_of(code) & definition.seen.keys() & visible.keys()
        names = {name: self.plain(visible[name]) for name in used}
        declared = functools.cache(partial(type_of, names=original.__globals__))
        hooks = HOOKS | {
            Hook.DECLARED: lambda annotation, value: converted(declared(annotation), value),
            Hook.AGAIN: lambda annotation, value: converted_again(declared(annotation), value),
            Hook.RETURNED: self._returned,
            Hook.COUNT: self.iterations.__next__,
        }
        names |= {str(hook): function for hook, function in hooks.items()}
        cells = (CellType(self.plain(cell.cell_contents)) for cell in original.__closure__ or ())
        defaults = self.plain(original.__defaults__)
        copy = FunctionType(code, names, original.__name__, defaults, tuple(cells))
        vars(copy)["original"] = original
        return copy

    def _returned(self, value: object) -> object:
        self.returned_at = calling_line()
        return value

    def _functions_of_language(self) -> dict[object, Any]:
        """What replaces the classes of collections, and the functions that take or give them."""
        return {
            set: PlainSet,
            frozenset: lambda members=(): frozen(PlainSet(members)),
            dict: PlainMap,
            values.Map: PlainMap,
            values.Seq: PlainSeq,
            values.quorums: lambda sort: map(self.plain, values.quorums(_sort_of(sort))),
            values.subsets: lambda sort: map(self.plain, values.subsets(_sort_of(sort))),
            values.is_quorum: lambda members, sort: values.is_quorum(members, _sort_of(sort)),
            values.is_majority: lambda members, of: values.is_majority(set(members), set(of)),
            values.next_in_ring: partial(_in_ring, 1),
            values.previous_in_ring: partial(_in_ring, -1),
            enabled: self._enabled,
        }

    def _enabled(self, method: MethodType, *given: object) -> bool:
        frame, original = method.__self__, vars(method.__func__).get("original")
        assert isinstance(frame, Frame)
        actions = self._reading.whole.actions
        action = next((a for a in actions if getattr(self._spec, a.name) is original), None)
        if action is None:
            return False  # a variant has dropped it
        variables = frame.__variables__
        changed = {name: frozen(getattr(frame, name)) for name in variables.changed_at}
        for arguments in self._arguments(frame, action.parameters, given, {}):
            try:
                method.__func__(self.frame({**variables.before, **changed}), *arguments)
            except NotEnabled:
                continue
            except KeyError:
                raise NotComparable from None  # a key beyond the scope may not disable a step
            return True
        return False

    def _arguments(
        self,
        frame: Frame,
        parameters: tuple[ir.Binder, ...],
        given: tuple[object, ...],
        chosen: dict[str, object],
    ) -> Iterator[Iterable[object]]:
        """The arguments that a frame offers for an action, and that begin with the given ones."""
        if not parameters:
            yield chosen.values()
            return
        parameter = parameters[0]
        wanted = [frozen(converted(parameter.type, value)) for value in given[:1]]
        match parameter.domain:
            case ir.SetDomain(set=ir.Read(variable=variable, keys=keys)):
                offered = getattr(frame, variable)
                if names := [key.name for key in keys if isinstance(key, ir.Name)]:
                    offered = offered[key_of(tuple(chosen[name] for name in names))]
            case ir.SortDomain() | ir.SubsetDomain() if wanted:
                offered = wanted
            case domain:
                offered = self.plain(values_in(domain, {}, {}))
        for value in offered:
            if not wanted or value in wanted:
                more = chosen | {parameter.name: value}
                yield from self._arguments(frame, parameters[1:], given[1:], more)


@dataclasses.dataclass(frozen=True)
class _Member:
    """A member of a copied class, which is copied when it is first read."""

    copy: Callable[[], Any]

    def __get__(self, instance: object, owner: type) -> object:
        member = self.copy()
        is_method = isinstance(member, FunctionType | property | staticmethod)
        return member.__get__(instance, owner) if is_method else member


def _state_of(abstract: type[Protocol], /, **variables: object) -> SimpleNamespace:
    types = {variable.name: variable.type for variable in reading_of(abstract).whole.variables}
    return SimpleNamespace(**{name: converted(types[name], v) for name, v in variables.items()})


def _sort_of(cls: type) -> type[Any]:
    return cls.sort if issubclass(cls, Number) else cls


def _in_ring(distance: int, element: int) -> Number:
    if not isinstance(element, Number):
        raise NotComparable  # as for `max(0, n)`: only the parser knows the sort
    return type(element)((element + distance) % len(type(element)))
