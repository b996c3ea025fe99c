"""The entries of the log: batches of commands.

An entry without a version is a plain batch. Commands with a later `apply_version`, with declared
types, or from clients need a version, which precedes the batch. In format 2, the version has its
highest bit set.
"""

from enum import IntFlag
from hashlib import blake2b
from zlib import crc32

from msgspec import Raw, Struct, msgpack
from msgspec.structs import astuple

from ionian.service.replica.formats import FIRST, SECOND
from ionian.service.replica.machine.values import Codec

MAX_COMMAND = 4 << 20
UNVERSIONED = 0
_VERSIONED = b"\xc1"
"""No MessagePack begins with this byte. The version follows it in 8 bytes, and then the batch."""
_IS_SECOND = 1 << 63
UNSTATED = 0
_LOWEST_ID = -(1 << 63)
WITH_DEFAULTS = _VERSIONED + (1 | _IS_SECOND).to_bytes(8) + b"\x97\xd3\x80"
"""How an entry of defaults begins: its version, an array of 7, and the first byte of its id."""
FOR_HASHES = b"\x95\xff\x00"
"""How an entry that asks for hashes begins: an array of 5, the id -1, and the incarnation 0."""
_FIRST_NUMBER = 16
_BASE_VERSION = 1 << 62
"""Release 0.12.0 would skip an entry with a base. This version makes it stop there instead."""
WITH_BASE = _VERSIONED + _BASE_VERSION.to_bytes(8) + b"\x95\xfe\x00"
"""How an entry with a base begins: that version, an array of 5, the id -2, and incarnation 0."""


class Reason(IntFlag):
    """Why and how the members hash their states."""

    AUTOMATIC = 0
    REQUESTED = 1
    MAY_PAUSE = 2
    # A log of 0.6.0 may also have the bit 4, so that one must get no meaning.


class Head(Struct, array_like=True):
    """Identifies the node and the incarnation that proposed a batch."""

    node: int
    life: int
    number: int
    oldest: int
    """The number of the first batch for which the node still waits."""


class Batch(Head):
    """An entry of the log."""

    commands: list[bytes]
    forms: int = UNSTATED
    """The format in which its results are compared. Old entries do not state it."""
    baseline: dict[str, bytes] | None = None
    """What its writer adds to the baseline of those forms."""
    defaults: dict[str, bytes] | None = None
    """The defaults for `apply`, where they differ from the recorded ones.

    See `default_overrides.py`.
    """
    droppable: tuple[str, ...] = ()
    """The keys of those defaults that a node without the field ignores."""


class _Unread(Head):
    commands: Raw


_decode_batch = msgpack.Decoder(Batch).decode
_decode_head = msgpack.Decoder(_Unread).decode


def encode_command(command: object, codec: Codec) -> bytes:
    """Encode a command, or a value that is to be a part of one. Raises TypeError or ValueError."""
    codec.check_size(command, MAX_COMMAND, "the command")
    return check_size(codec.encode(command))


def check_size(command: bytes) -> bytes:
    """Refuse an encoded command that is too large."""
    if len(command) > MAX_COMMAND:
        size = f"the command has {len(command)} bytes"
        raise ValueError(f"{size}, the limit is {MAX_COMMAND}; split it")
    return command


def encode_batch(batch: Batch, version: int, entry_format: int = FIRST) -> bytes:
    """The entry for a batch whose commands need this version of `apply`."""
    unused = 4 if batch.forms == UNSTATED else 2
    data = msgpack.encode(batch if batch.defaults else astuple(batch)[:-unused])
    if entry_format == SECOND:
        version = max(version, 1) | _IS_SECOND
    return data if version == UNVERSIONED else _VERSIONED + version.to_bytes(8) + data


def version_in(entry: bytes) -> int:
    """The version that an entry needs."""
    return int.from_bytes(entry[1:9]) & ~_IS_SECOND if entry[:1] == _VERSIONED else UNVERSIONED


def decode_batch(entry: bytes) -> Batch:
    """The batch in an entry."""
    return _decode_batch(entry[9:] if entry[:1] == _VERSIONED else entry)


def decode_head(entry: bytes) -> Head:
    """The head of the batch in an entry, without copying its commands."""
    return _decode_head(memoryview(entry)[9 if entry[:1] == _VERSIONED else 0 :])


def has_commands(entry: bytes) -> bool:
    """Whether an entry has work for `apply`."""
    return bool(entry) and bool(decode_batch(entry).commands)


def without_effect(node: int) -> bytes:
    """A no-op entry that every node must store. No node has incarnation 0."""
    return encode_batch(Batch(node, 0, 0, 0, []), UNVERSIONED)


def for_hashes(number: int, reason: Reason) -> bytes:
    """An entry at which the members hash their states. The sessions reject it as out of order."""
    return encode_batch(Batch(-1, 0, _FIRST_NUMBER + number, int(reason), []), UNVERSIONED)


def hashes_in(entry: bytes) -> tuple[int, int]:
    """The arguments of `for_hashes`."""
    head = decode_head(entry)
    return head.number - _FIRST_NUMBER, head.oldest


def with_base(base: int) -> bytes:
    """The entry that raises the counters of a restored cluster. See `counters.py`."""
    return encode_batch(Batch(-2, 0, base, 0, []), _BASE_VERSION)


def base_in(entry: bytes) -> int:
    """The argument of `with_base`."""
    return decode_head(entry).number


def with_defaults(defaults: dict[str, bytes]) -> bytes:
    """An entry that records defaults.

    Nodes read it before they apply it, so no session may reject it. It has a session of its own,
    whose negative id follows from the content.
    """
    digest = int.from_bytes(blake2b(msgpack.encode(defaults), digest_size=7).digest())
    return encode_batch(Batch(_LOWEST_ID + digest, 1, 0, 0, [], SECOND, defaults), 1, SECOND)


def defaults_in(entry: bytes) -> dict[str, bytes] | None:
    """The defaults that an entry records, if any."""
    return decode_batch(entry).baseline if entry.startswith(WITH_DEFAULTS) else None


def name(index: int, entry: bytes) -> str:
    """An entry's name for the option `skip`. An index alone could match another cluster's entry."""
    return f"{index}-{crc32(entry):08x}"
