"""Values as MessagePack. A value comes back with the same types, or it is refused.

MessagePack alone would turn a set into a list. A node would then differ from the others, but only
after it has restored a snapshot. So tuples, sets and large integers are extensions 1 to 4, and
the values of declared classes are extension 5: the name of the class, and the value's form.

Two forms are extensions of those in the oldest folders, which therefore decode in the same way:

- The fields that have their default come last, and the first of them has its key twice. A reader
  whose class lacks such a field leaves it out, within the rules of `defaults.py`.
- A `Flag` is the map `{class: names of members, number: other bits}`.
"""

from collections.abc import Callable, Hashable, Iterable
from functools import lru_cache
from typing import Any

from msgspec import Raw, ValidationError, msgpack

from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine.declared_types import Bits, Declared

MAX_DEPTH = 64
"""The depth limit for commands. It is far below Python's, so every node can decode any command."""
MAX_STATE_DEPTH = 2 * MAX_DEPTH
"""The depth limit for snapshots. It is higher, since an object nests commands in containers."""
SCALARS = frozenset({type(None), bool, int, float, str, bytes})
_SCALARS_BUT_INT = SCALARS - {int}
CODES: dict[type, int] = {tuple: 1, set: 2, frozenset: 3}
_TYPES = {code: kind for kind, code in CODES.items()}
_LARGE_INT = 4
DECLARED = 5
_MAP_OF_TWO = 0x82


class UndeclaredType(TypeError):
    """A value is neither plain nor of a declared class."""


class _Extension:
    """Unlike msgspec's own class, it can be the key of a dict."""

    __slots__ = ("value",)

    def __init__(self, code: int, data: bytes) -> None:
        self.value = msgpack.Ext(code, data)


class _Key:
    """The name of a field. A dict can have it twice."""

    __slots__ = ("value",)

    def __init__(self, value: str) -> None:
        self.value = value


_split_record = msgpack.Decoder(tuple[str, dict[_Key, Raw]], dec_hook=lambda _, k: _Key(k)).decode
encode_unchecked = msgpack.Encoder(enc_hook=lambda extension: extension.value).encode
"""Only for lists, dicts and scalars. Raises OverflowError at a large integer."""


class Codec:
    """Encodes plain values, and those of the declared types. Raises TypeError for a wrong type."""

    def __init__(self, types: Iterable[object] | Declared = ()) -> None:
        self.declared = types if isinstance(types, Declared) else Declared(types)
        self._flag = lru_cache(1024)(lambda data: self._made(self.decode(data)))
        self._decode_carefully = msgpack.Decoder(ext_hook=self._extended_carefully).decode
        self.decode: Callable[[bytes | memoryview], Any]
        self.decode = msgpack.Decoder(ext_hook=self._extended).decode

    def encode(self, value: object, depth: int = MAX_DEPTH) -> bytes:
        """Encode a value. Raises TypeError or ValueError if it would not survive a round trip."""
        try:
            if type(value) in SCALARS:
                return encode_unchecked(value)
            return encode_unchecked(self._prepared(value, SCALARS, depth))
        except OverflowError:  # rare, so only now look at each integer
            return encode_unchecked(self._prepared(value, _SCALARS_BUT_INT, depth))

    def encode_checked(self, value: object) -> bytes:
        """Encode a value and check that it decodes.

        An unreadable log entry would stop all nodes.
        """
        data = self.encode(value)
        try:
            self.decode(data)
        except Unreadable as error:
            raise ValueError(f"cannot replicate {error}") from None
        return data

    def check_size(self, value: object, limit: int, what: str) -> None:
        """Raise ValueError if a value's encoding would certainly exceed a limit.

        A value that refers to one part many times may be far larger than its memory. This counts
        at least a byte for each item, so the limit also bounds the work.
        """
        room = limit
        level: list[Any] = [value]
        for _ in range(2 * MAX_STATE_DEPTH):  # `encode` refuses what is deeper
            below: list[object] = []
            for item in level:
                kind = type(item)
                if kind is str or kind is bytes:
                    room -= len(item)
                elif kind is int:
                    room -= item.bit_length() >> 3
                elif kind is dict:
                    room -= 2 * len(item)
                    below += item
                    below += item.values()
                elif kind is list or kind in CODES:
                    room -= len(item)
                    below += item
                elif kind in self.declared.forms:
                    below.append(self._form(item))
                if room < 0:
                    raise ValueError(f"{what} has more than the limit of {limit} bytes; split it")
            if not below:
                return
            level = below

    def _prepared(self, value: Any, plain: frozenset[type], room: int) -> object:
        """The value, with extensions in place of what MessagePack lacks."""
        kind = type(value)
        if kind in plain:
            return value
        if kind is int:
            if value.bit_length() < 64:
                return value
            return _Extension(_LARGE_INT, value.to_bytes(value.bit_length() // 8 + 1, signed=True))
        if room <= 0:
            limits = f"{MAX_DEPTH} deep in a command, or {MAX_STATE_DEPTH} in a snapshot"
            raise ValueError(f"a value contains itself, or is nested more than {limits}")
        room -= 1
        prepared = self._prepared
        if kind is dict:
            if plain.issuperset(map(type, value)) and plain.issuperset(map(type, value.values())):
                return value
            return {prepared(k, plain, room): prepared(v, plain, room) for k, v in value.items()}
        if kind is not list and kind not in CODES:
            return _Extension(DECLARED, encode_unchecked(self._named(value, plain, room)))
        if not plain.issuperset(map(type, value)):
            value = [prepared(item, plain, room) for item in value]
        return value if kind is list else _Extension(CODES[kind], encode_unchecked(value))

    def _named(self, value: Any, plain: frozenset[type], room: int) -> object:
        kind = type(value)
        record = self.declared.records.get(kind)
        if record is None:
            form = self._form(value)
            if type(form) is Bits:
                pairs = {kind.__name__: form.names, value._value_: form.rest}
                return pairs if plain is SCALARS else self._prepared(pairs, plain, 2)
            return [kind.__name__, self._prepared(form, plain, room + 1)]
        fields: dict[Any, object] = record.plain(value)
        if record.defaults and (defaults := record.take_defaults(fields)):
            fields[_Key(next(iter(defaults)))] = None
            fields |= defaults
        for name, item in fields.items():
            if type(item) not in plain:
                fields[name] = self._prepared(item, plain, room)
        return [kind.__name__, fields]

    def _form(self, value: object) -> object:
        form = self.declared.forms.get(type(value))
        if form is None:
            refusal = f"cannot replicate a value of type {type(value).__name__}"
            allowed = "None, bool, int, float, str, bytes, list, tuple, dict, set or frozenset"
            raise UndeclaredType(f"{refusal}; declare the type, or convert it to {allowed}")
        return form.plain(value)

    def _extended(self, code: int, data: memoryview) -> object:
        if code == _LARGE_INT:
            return int.from_bytes(data, signed=True)
        if code != DECLARED:
            return _TYPES[code](self.decode(data))
        try:
            if data[0] == _MAP_OF_TWO:
                return self._flag(bytes(data))
            return self.declared.make(*self.decode(data))
        except Unreadable:  # rare, so only now look at each field
            pass
        return self._extended_carefully(code, data)

    def _made(self, named: Any) -> object:
        name, form = named
        return self.declared.make(name, Bits(*named.values()) if type(named) is dict else form)

    def _extended_carefully(self, code: int, data: memoryview) -> object:
        """Decode a value, and drop the unknown fields that have their default."""
        decode = self._decode_carefully
        if code != DECLARED:
            return _TYPES[code](decode(data)) if code in _TYPES else self._extended(code, data)
        try:
            name, pairs = _split_record(data)
        except ValidationError:
            return self._made(decode(data))
        known = self.declared.fields_of(name)
        fields: dict[str, object] = {}
        is_default = False
        for key, item in pairs.items():
            if key.value in fields:
                is_default = True
                del fields[key.value]
            if key.value in known or not is_default:
                fields[key.value] = decode(item)
            else:
                self.declared.drop(name, key.value, bytes(item))
        return self.declared.make(name, fields)


PLAIN = Codec()
encode = PLAIN.encode
decode = PLAIN.decode


@lru_cache(maxsize=256)
def codec_for(*types: Hashable) -> Codec:
    """A cached codec, because reading the annotations of classes is slow."""
    return Codec(types)


def codec_of(machine: object) -> Codec:
    """The codec for the `replicated_types` of an object. Raises TypeError."""
    types = getattr(machine, "replicated_types", ())
    place = f"{type(machine).__name__}.replicated_types"
    if not isinstance(types, tuple | list | set | frozenset):
        raise TypeError(f"{place} must be a list of classes; got {types!r}")
    try:
        return codec_for(*types) if types else PLAIN
    except TypeError as error:
        raise TypeError(f"{place}: {error}") from None
