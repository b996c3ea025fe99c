"""What a caller sees of a host after an event, and how two versions differ in it."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, fields, is_dataclass
from enum import Enum
from functools import cache

import msgspec

from ionian.folders import path_of
from ionian.impl.host.events import BeginWrite, Compact, Deliver, Event, FinishWrite, Tick
from ionian.impl.host.host import Host

type Outputs = dict[str, Sequence[object]]
"""A host's outputs, keyed by a verb such as `sends`."""

_ADDRESS = ("sender", "receiver")


@dataclass(frozen=True)
class OutputDiff:
    """A description of the first output that differs."""

    old: str
    new: str


@dataclass(frozen=True)
class _Record:  # noqa: PLW1641  # its dict has no hash anyway
    """An object, without its class. The two versions share no class."""

    kind: str
    fields: dict[str, object]

    def __eq__(self, other: object) -> bool:
        """A field that only one version has makes no difference while it is None."""
        if not isinstance(other, _Record) or self.kind != other.kind:
            return False
        return all(self.fields.get(n) == other.fields.get(n) for n in self.fields | other.fields)

    def __repr__(self) -> str:
        shown = {name: value for name, value in self.fields.items() if name not in _ADDRESS}
        values = ", ".join(f"{name}={value!r}" for name, value in shown.items())
        receiver = f" to n{self.fields['receiver']}" if "receiver" in self.fields else ""
        return f"{self.kind}{f'({values})' if values else ''}{receiver}"


def outputs_of(host: Host, kind: type[Event], event: Event, applied: int, answered: int) -> Outputs:
    """The outputs of an event. Before it, the host had this many commands and reads to collect."""
    found: Outputs = {}
    if kind is BeginWrite:
        found["sends"] = getattr(event, "messages", ())
        found["writes"] = getattr(host.disk, "unsynced", ())
        # A host has no use for these two, but other callers of a node have.
        found["reports"] = _if_any(getattr(host.writing, "soft_state", None))
        found["allows"] = getattr(host.writing, "read_states", ())
    elif kind is FinishWrite:
        found["sends"] = getattr(event, "messages", ())
        found["has applied up to index"] = _if_any(getattr(host, "applied_index", None))
        found["has applied"] = _if_any(getattr(host, "applied_members", None))
    elif kind is Compact:
        found["stores"] = _if_any(host.disk.storage.snapshot())
    elif kind is not Deliver and kind is not Tick:
        found["returns the index"] = _if_any(getattr(host, "proposed_index", None))
    if len(host.completed) > applied:
        found["applies"] = [command for command, _ in host.completed[applied:]]
    if len(host.answered) > answered:
        found["answers the read"] = host.answered[answered:]
    if host.has_work():
        found["has work for its caller"] = (True,)
    return found


def contrast(old: Outputs, new: Outputs, renamed: Callable[[str], str]) -> OutputDiff | None:
    """How two outputs differ, apart from new names of classes and fields; None if they do not."""
    if _are_plainly_equal(old, new):
        return None
    for verb in old | new:
        before = [_plain(thing, renamed) for thing in old.get(verb, ())]
        after = [_plain(thing, str) for thing in new.get(verb, ())]
        if before != after:
            return _contrast(verb, before, after)
    return None


def _if_any(thing: object) -> Sequence[object]:
    return () if thing is None else (thing,)


# --- Comparing


def fields_of(thing: object) -> dict[str, object]:
    """The public attributes of a record."""
    kind: type = type(thing)
    names = _public_fields(kind)
    return {name: getattr(thing, name) for name in names} if names else vars(thing)


@cache
def _public_fields(kind: type) -> list[str]:
    names = getattr(kind, "_fields", None) or getattr(kind, "__slots__", ())
    if is_dataclass(kind):
        names = [field.name for field in fields(kind)]
    return [name for name in names if not name.startswith("_")]


_encode = msgspec.msgpack.Encoder(enc_hook=fields_of).encode


def _are_plainly_equal(old: Outputs, new: Outputs) -> bool:
    """A quick test for the usual case. If it fails, `_plain` decides."""
    try:
        if _encode(old) != _encode(new):
            return False
    except OverflowError, TypeError:
        return False
    # The encoding has no classes, and Accept has the same fields as Accepted.
    return _kinds(old) == _kinds(new)


def _kinds(outputs: Outputs) -> list[str]:
    things = *outputs.get("sends", ()), *outputs.get("writes", ()), *outputs.get("raises", ())
    return [type(thing).__name__ for thing in things]


def _plain(thing: object, renamed: Callable[[str], str]) -> object:
    if isinstance(thing, Enum):
        return thing.value
    if isinstance(thing, list | tuple) and not hasattr(thing, "_fields"):
        return [_plain(item, renamed) for item in thing]
    if isinstance(thing, dict):
        return {key: _plain(item, renamed) for key, item in thing.items()}
    if not isinstance(thing, Exception) and not path_of(type(thing).__module__).startswith("impl"):
        return thing
    found = {renamed(name): _plain(value, renamed) for name, value in fields_of(thing).items()}
    return _Record(renamed(type(thing).__name__), found)


# --- Describing


def _contrast(verb: str, before: list[object], after: list[object]) -> OutputDiff:
    only_old, only_new = _without(before, after), _without(after, before)
    if not only_old and not only_new:
        first = next(pair for pair in zip(before, after, strict=True) if pair[0] != pair[1])
        return OutputDiff(f"first {verb} {first[0]!r}", f"first {verb} {first[1]!r}")
    if only_old and only_new:
        only_old[0], only_new[0] = _narrowed(only_old[0], only_new[0])
    else:
        only_old, only_new = [*map(_abridged, only_old)], [*map(_abridged, only_new)]
    return OutputDiff(_in_words(verb, only_old), _in_words(verb, only_new))


def _without(things: list[object], others: list[object]) -> list[object]:
    rest = list(things)
    for other in others:
        if other in rest:
            rest.remove(other)
    return rest


def _narrowed(old: object, new: object) -> tuple[object, object]:
    """Two records of the same kind, each with only the fields that differ."""
    if not (isinstance(old, _Record) and isinstance(new, _Record) and old.kind == new.kind):
        return old, new
    shared = old.fields.keys() & new.fields.keys() - {"receiver"}
    same = {name for name in shared if old.fields[name] == new.fields[name]}
    before = {name: value for name, value in old.fields.items() if name not in same}
    after = {name: value for name, value in new.fields.items() if name not in same}
    return _Record(old.kind, before), _Record(new.kind, after)


def _abridged(thing: object) -> object:
    """A record without its zeros, and without empty runs of entries."""

    def is_empty(value: object) -> bool:
        if isinstance(value, _Record):
            return [] in value.fields.values()
        return type(value) is int and value == 0

    if not isinstance(thing, _Record):
        return thing
    return _Record(thing.kind, {k: v for k, v in thing.fields.items() if not is_empty(v)})


def _in_words(verb: str, things: list[object]) -> str:
    if not things:
        return "does not"
    if things[0] is True:
        return verb
    return f"{verb} {things[0]!r}" + (f", and {len(things) - 1} more" if things[1:] else "")
