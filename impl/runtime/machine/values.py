"""Values as MessagePack. A value comes back with the same types, or it is refused.

MessagePack alone would turn a set into a list. A node would then differ from the others, but only
after it has restored a snapshot. So tuples, sets and large integers are extensions 1 to 4.
"""

from __future__ import annotations

from typing import Any

from msgspec import msgpack

MAX_DEPTH = 64
"""Far below Python's limit of recursion, so that every node can decode what one has encoded."""
SCALARS = frozenset({type(None), bool, int, float, str, bytes})
_SCALARS_BUT_INT = SCALARS - {int}
_CODES: dict[type, int] = {tuple: 1, set: 2, frozenset: 3}
_TYPES = {code: kind for kind, code in _CODES.items()}
_LARGE_INT = 4


class _Extension:
    """Unlike msgspec's own class, it can be the key of a dict."""

    __slots__ = ("value",)

    def __init__(self, code: int, data: bytes) -> None:
        self.value = msgpack.Ext(code, data)


def encode(value: object) -> bytes:
    """The bytes of a value. Raises TypeError or ValueError if they would not bring it back."""
    try:
        return _encode(value if type(value) in SCALARS else _prepared(value, SCALARS, MAX_DEPTH))
    except OverflowError:  # rare, so only now look at each integer
        return _encode(_prepared(value, _SCALARS_BUT_INT, MAX_DEPTH))


def _prepared(value: Any, plain: frozenset[type], room: int) -> object:
    """The value, with extensions in place of what MessagePack lacks."""
    kind = type(value)
    if kind in plain:
        return value
    if kind is int:
        if value.bit_length() < 64:
            return value
        return _Extension(_LARGE_INT, value.to_bytes(value.bit_length() // 8 + 1, signed=True))
    if room == 0:
        raise ValueError(f"a value contains itself, or is nested more than {MAX_DEPTH} deep")
    room -= 1
    if kind is dict:
        if plain.issuperset(map(type, value)) and plain.issuperset(map(type, value.values())):
            return value
        return {_prepared(k, plain, room): _prepared(v, plain, room) for k, v in value.items()}
    if kind is not list and kind not in _CODES:
        allowed = "None, bool, int, float, str, bytes, list, tuple, dict, set or frozenset"
        raise TypeError(
            f"cannot replicate a value of type {kind.__name__}; convert it to {allowed}"
        )
    if not plain.issuperset(map(type, value)):
        value = [_prepared(item, plain, room) for item in value]
    return value if kind is list else _Extension(_CODES[kind], _encode(value))


def _extended(code: int, data: memoryview) -> object:
    if code == _LARGE_INT:
        return int.from_bytes(data, signed=True)
    return _TYPES[code](decode(data))


_encode = msgpack.Encoder(enc_hook=lambda extension: extension.value).encode
decode = msgpack.Decoder(ext_hook=_extended).decode
