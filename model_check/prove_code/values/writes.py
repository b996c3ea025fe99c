"""Which objects the code may change. Rewritten code asks before each change.

An object may change if the code has made it, or if the obligation has declared it. All else is a
constant: globals, classes, the fields that have no shape. So no state escapes the invariant.

Two more checks use the same hook. Both tell older objects from newer ones by a logical clock:

- A *fence* calls a function before any older object changes. It finds the effects of code that must
  have none, such as an `assert`, and those of an iteration of a loop.
- A *journal* records the old values, so that a join can undo one branch and run the other.
"""

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, is_dataclass
from functools import cache, cached_property
from types import MemberDescriptorType
from typing import TYPE_CHECKING, NamedTuple, cast

from ionian.model_check.prove_code.values.signals import Undecided, Unjoinable, Unmergeable

if TYPE_CHECKING:
    from ionian.model_check.prove_code.values.containers import Mutable

UNSET = object()
"""The value of a field or a local name that has none."""


def fields_of(thing: object) -> dict[str, object]:
    """The attributes that an object holds, without the values that it has cached."""
    cls: type = type(thing)
    found = {name: getattr(thing, name) for name in slots_of(cls) if hasattr(thing, name)}
    if isinstance(thing, BaseException):
        built_in = [n for n in dir(cls) if type(getattr(cls, n)) is MemberDescriptorType]
        names = ["args", "characters_written", *built_in]  # `filename` is not among the `args`
        found |= {n: getattr(thing, n) for n in names if n[0] != "_" and hasattr(thing, n)}
    found |= getattr(thing, "__dict__", {})
    for name in cached_names(cls):
        found.pop(name, None)
    return found


@cache
def cached_names(cls: type) -> frozenset[str]:
    """The names that a class has for a `cached_property` (`code/cached_properties.py`)."""
    members = {name: each for base in reversed(cls.__mro__) for name, each in vars(base).items()}
    return frozenset(name for name, each in members.items() if type(each) is cached_property)


@cache
def slots_of(cls: type) -> list[str]:
    """The slots of a class and its bases."""
    names = []
    for base in cls.__mro__:
        slots = vars(base).get("__slots__", ())
        for name in [slots] if isinstance(slots, str) else slots:
            is_private = name.startswith("__") and name not in vars(base)  # Python renames it
            names.append(f"_{base.__name__.lstrip('_')}{name}" if is_private else name)
    return [name for name in names if name not in ("__weakref__", "__dict__")]


class Slot(NamedTuple):
    """A field, a local name or the content of a container, with its value at one time.

    A join uses it to undo a branch. A field that did not exist is deleted again.
    """

    thing: object
    name: str
    value: object

    @classmethod
    def of(cls, thing: object, name: str) -> Slot:
        """A slot with its current value."""
        try:
            return cls(thing, name, getattr(thing, name))
        except AttributeError, ValueError:
            return cls(thing, name, UNSET)

    def restore(self) -> None:
        """Write the recorded value back, or delete the field if it had none."""
        object.__setattr__(self.thing, self.name, self.value)
        if self.value is UNSET:
            object.__delattr__(self.thing, self.name)


class Journal:
    """What one branch of a join has changed in older objects.

    For `if index > self.commit_index: self.commit_index = index`, a join runs one branch, undoes it
    with this, and runs the other. A change that was missing here would leak into the other branch.
    """

    def __init__(self, began: int) -> None:
        self.began = began
        self._old: dict[object, Slot] = {}

    def note(self, thing: object, name: str) -> None:
        """A field is about to change."""
        if (id(thing), name) not in self._old:
            if isinstance(getattr(type(thing), name, None), property):
                raise Unjoinable  # to undo it would run its setter
            self._old[id(thing), name] = Slot.of(thing, name)

    def note_content(self, container: object, names: tuple[str, ...]) -> None:
        """A container is about to get a new content. It never changes the old one in place."""
        if not names:
            raise Unjoinable  # an iterator cannot go back
        for name in (*names, "has_changed"):
            self.note(container, name)

    def undo(self) -> dict[object, Slot]:
        """Bring the old values back. Returns the new ones."""
        changes = {}
        for key, old in self._old.items():
            new = Slot.of(old.thing, old.name)
            if new.value is not old.value:
                changes[key] = new
                old.restore()
        return changes


@dataclass(slots=True)
class Known:
    """An object that may change.

    `born` tells a new object from one that existed before a loop or a merge began.
    """

    thing: object
    born: int
    fields: Collection[str] | None
    """The fields that may change; None for all."""


class ConstantChanges(Undecided):
    """The code changes a constant: a field of an object, or else the content of a container."""

    def __init__(self, reason: str, advice: str, thing: object, field: str = "") -> None:
        super().__init__(reason, advice)
        self.thing = thing
        self.field = field


class Writes:
    """Decides on each assignment of the code whether the proof can account for it.

    Each call is proved from a new copy of the node. If `tick` could count in a global, or add to
    `_peers`, every call would see the first value, and a bug that needs the second would be proved.
    So such a change leaves the proof open. A *fence* does the same for an iteration of a loop, and
    for an expression whose branches are merged.
    """

    __slots__ = ("_known", "advice", "clock", "fence", "journal", "past_fence")

    def __init__(self, advice: str) -> None:
        self.advice = advice
        """What to do about a field without a shape."""
        self.clock = 0
        self.fence = 0
        """Objects created before this time change only if `past_fence` returns."""
        self.past_fence: Callable[[object, str], None] = refuse_in_merge
        self.journal: Journal | None = None
        self._known: dict[int, Known] = {}

    def allow(self, thing: object, fields: Collection[str] | None = None) -> None:
        """Let these fields of an object change from now on."""
        self._known[id(thing)] = Known(thing, self.clock, fields)

    def freeze(self, thing: object) -> None:
        """No field of an object may change any more."""
        if id(thing) in self._known:
            self._known[id(thing)].fields = ()

    def freeze_all(self, classes: tuple[type, ...]) -> list[object]:
        """Freeze the objects of some classes, and return those that could still change."""
        known = [each for each in self._known.values() if type(each.thing) in classes]
        found = [each.thing for each in known if each.fields != ()]
        for thing in found:
            self.freeze(thing)
        return found

    def forget(self, thing: object) -> None:
        """An object counts as a constant from now on."""
        self._known.pop(id(thing), None)

    def forget_all(self, classes: Collection[type]) -> None:
        """Treat all known objects of some classes as constants from now on."""
        for each in [known for known in self._known.values() if type(known.thing) in classes]:
            self.forget(each.thing)

    def constant(self, kind: type, container: object = None) -> Undecided:
        """The refusal to change a container that is a constant, or that belongs to the caller."""
        reason = f"a {kind.__name__} changes, but counts as a constant"
        return ConstantChanges(reason, "change a copy of it, which a field may keep", container)

    def constant_fields(self) -> Iterator[Slot]:
        """For a report: the fields that must not change, in all declared objects."""
        for known in self._known.values():
            for name, value in fields_of(known.thing).items():
                if known.fields is not None and name not in known.fields:
                    yield Slot(known.thing, name, value)

    def knows(self, thing: object) -> bool:
        """Whether the code has made an object, or the obligation has declared it."""
        return id(thing) in self._known

    def raise_fence(self, past_fence: Callable[[object, str], None]) -> None:
        """From now on, call `past_fence` before a change of any object that exists already."""
        self.clock += 1
        self.fence = self.clock
        self.past_fence = past_fence

    @contextmanager
    def fenced(self, past_fence: Callable[[object, str], None]) -> Iterator[None]:
        """Raise a fence for the duration of a `with` block."""
        before = self.fence, self.past_fence
        self.raise_fence(past_fence)
        try:
            yield
        finally:
            self.fence, self.past_fence = before

    def birth_of(self, thing: object) -> int:
        """When an object that may change was made."""
        known = self._known.get(id(thing))
        return cast("Mutable", thing).born if known is None else known.born

    def field(self, thing: object, name: str) -> None:
        """The code is about to set or delete an attribute."""
        known = None if isinstance(thing, tuple) else self._known.get(id(thing))
        if known is None or (known.fields is not None and name not in known.fields):
            owner = getattr(thing, "__name__", type(thing).__name__)
            advice = self.advice
            if "__setattr__" in vars(type(thing)) and is_dataclass(type(thing)):
                advice = "set a frozen object's field in `__post_init__`, or make a new object"
            reason = f"{owner}.{name} changes, but counts as a constant"
            raise ConstantChanges(reason, advice, thing, name)
        if known.born < self.fence:
            self.past_fence(thing, name)
        if self.journal and known.born < self.journal.began:
            self.journal.note(thing, name)

    def leave_joins(self) -> None:
        """Call this before a change that no journal has, such as a step of the spec."""
        if self.journal:
            raise Unjoinable


def refuse_in_merge(thing: object, name: str) -> None:
    """Within a merge, nothing older may change."""
    raise Unmergeable
