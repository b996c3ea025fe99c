"""The frames of Raft's messages, derived from their classes in `impl/raft/messages.py`.

A frame has the fields of its message in their order, without the sender and the receiver, which the
handshake names. A new field comes last and has a default. So it can be missing from the frame of an
earlier release, and an earlier release ignores it. Such a release does not know a new class of
message, and closes the connection.

The import fails if a class cannot be sent like this, because a field would otherwise be lost.
"""

import dataclasses
from collections.abc import Callable, Iterator
from operator import attrgetter
from typing import Any, NamedTuple, NoReturn, get_args
from zlib import crc32

import msgspec
from msgspec.structs import astuple

from ionian.impl.raft import Entries, Snapshot, messages
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot, Message
from ionian.impl.raft.new_fields import HEADER, RELEASED, new_fields
from ionian.type_hints import field_types

_TAGS = {
    "InstallSnapshot": 2,
    "AppendEntries": 16,
    "AppendReply": 17,
    "RequestVote": 18,
    "VoteReply": 19,
    "Proposal": 20,
    "ReadRequest": 21,
    "ReadReply": 22,
    "TimeoutNow": 23,
}
_FIRST_DERIVED_TAG = 2**16
"""A new class gets a tag from its name, so two features never give one tag two meanings."""
_PARTS: dict[str, dict[str, object]] = {
    "entries": {"entries.terms": list[int], "entries.commands": list[bytes]},
    "snapshot": {"snapshot.last_index": int, "snapshot.last_term": int, "snapshot.data": bytes},
    "commands": {"commands": list[bytes]},  # a compiled core has lost the type of the items
}
"""The released fields that are no plain values: what the frame has for each, with its type."""


class MessageFrame(msgspec.Struct, array_like=True):
    """The base of all derived frames."""


class _Column(NamedTuple):
    """A field of a frame. `path` leads from the message to its value."""

    name: str
    path: str
    type: object
    default: object = msgspec.NODEFAULT


def _refuse(problem: str) -> NoReturn:
    raise TypeError(f"impl/raft/messages.py: {problem}")


def _check_order(kind: Any) -> None:
    """A frame has no names, so the position of a field is its meaning."""
    first = (*HEADER, *RELEASED.get(kind.__name__, ()))
    names = tuple(field.name for field in dataclasses.fields(kind))
    if names[: len(first)] != first:
        _refuse(
            f"{kind.__name__} has the fields {', '.join(names)}. Begin with {', '.join(first)}, "
            "and write each new field after those"
        )
    for field in dataclasses.fields(kind):
        if field.kw_only or not field.init:
            _refuse(f"declare {kind.__name__}.{field.name} without `kw_only` or `init=False`")


def _columns_of(kind: Any) -> Iterator[_Column]:
    types, new = field_types(kind, known=(Entries, Snapshot)), new_fields(kind)
    for field in dataclasses.fields(kind):
        if field.name in new:
            yield _new_column(kind.__name__, field, types[field.name])
        elif field.name not in ("sender", "receiver"):
            parts = _PARTS.get(field.name, {field.name: types[field.name]})
            yield from (_Column(path.rpartition(".")[2], path, t) for path, t in parts.items())


def _new_column(owner: str, field: dataclasses.Field[object], type_: Any) -> _Column:
    name = f"{owner}.{field.name}"
    try:
        msgspec.json.schema(type_)  # a decoder would accept the type, and fail at the first frame
    except TypeError:
        _refuse(f"a frame cannot hold the type of {name}; declare it as int, bool or bytes")
    column = _Column(f"new_{field.name}", field.name, type_)  # a part may have the same name
    if field.default is not dataclasses.MISSING:
        return column._replace(default=field.default)
    if field.default_factory is not dataclasses.MISSING:
        return column._replace(default=msgspec.field(default_factory=field.default_factory))
    if owner in RELEASED:
        _refuse(f"add a default to {name}, because the frames of earlier releases lack this field")
    return column


def _frame_of(kind: Any, columns: list[_Column]) -> type[MessageFrame]:
    name = kind.__name__
    return msgspec.defstruct(  # type: ignore[return-value]  # it has the given base
        "Offer" if kind is InstallSnapshot else name,
        [(each.name, each.type, each.default) for each in columns],
        bases=(MessageFrame,),
        module=__name__,
        tag=_TAGS.get(name, _FIRST_DERIVED_TAG + crc32(name.encode())),
    )


def _all_columns() -> dict[Any, list[_Column]]:
    kinds = get_args(Message)
    for name, value in vars(messages).items():
        has_a_header = set(HEADER) <= set(getattr(value, "__dataclass_fields__", ()))
        if has_a_header and value not in kinds:
            _refuse(f"add {name} to `Message`")
    for field in dataclasses.fields(Snapshot):
        if f"snapshot.{field.name}" not in _PARTS["snapshot"]:
            _refuse(f"no frame holds Snapshot.{field.name}; add it to InstallSnapshot instead")
    for kind in kinds:
        _check_order(kind)
    return {kind: list(_columns_of(kind)) for kind in kinds}


def _getter(columns: list[_Column]) -> Callable[[Any], tuple[Any, ...]]:
    """Given only one name, `attrgetter` returns no tuple."""
    return attrgetter(*[each.path for each in columns]) if columns[1:] else lambda m: (m.term,)


_COLUMNS = _all_columns()
FRAMES = {kind: _frame_of(kind, columns) for kind, columns in _COLUMNS.items()}
"""The class of each message's frame."""
Offer = FRAMES[InstallSnapshot]
"""The frame of InstallSnapshot. The parts of the file that its `data` names follow."""
_WRITERS = {kind: (FRAMES[kind], _getter(columns)) for kind, columns in _COLUMNS.items()}
_KINDS: dict[type, Callable[..., Message]] = {
    frame: kind for kind, frame in FRAMES.items() if frame is not Offer
}


def from_message(m: Message) -> MessageFrame:
    """The frame of a message."""
    frame, values_of = _WRITERS[type(m)]
    return frame(*values_of(m))


def to_message(frame: msgspec.Struct, sender: int, receiver: int) -> Message | None:
    """The message in a frame. None for the runtime's own frames, and for an Offer."""
    kind = _KINDS.get(type(frame))
    if kind is None:
        return None
    values = astuple(frame)
    if kind is AppendEntries:
        entries = Entries(values[1] + 1, values[3], values[4])
        return kind(values[0], sender, receiver, values[1], values[2], entries, *values[5:])
    return kind(values[0], sender, receiver, *values[1:])


def offered(offer: MessageFrame, sender: int, receiver: int) -> InstallSnapshot:
    """The message in an Offer. Raft may get it only once the snapshot's file has arrived."""
    term, last_index, last_term, data, *others = astuple(offer)
    return InstallSnapshot(term, sender, receiver, Snapshot(last_index, last_term, data), *others)
