"""The recorded defaults: what a field means in a stored value that lacks it.

A node fills in a field that its class has gained, and drops one that its class lacks. If it used
its own default for that, its state would depend on which release took its last snapshot. So the
log records one default for each field. A node fills in only that value, and drops only that value.

The first committed record of a field counts, even for all earlier entries. A node that needs an
unrecorded default therefore guesses it, pauses until the log has decided, and reads the value again
if the guess was wrong. `replica/rolling_upgrades/after_restart.py` proposes the records.

A record is final, so there is none while a member lacks the field: the release may yet be
withdrawn. Until then the default is *provisional*. A node uses its own, but leaves it out of its
commands and snapshots, so nothing remains of it after a rollback.

The records are in the baseline of `named_outcomes.py`, so each snapshot keeps them.

A record must not keep its field from being removed. So a *snapshot* may also lose values that had
a later default. Nobody could fill these in again, so the baseline then marks the field as lost, and
a class that has the field cannot restore that snapshot or any that descends from it.
"""

from collections.abc import Collection, Generator, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from hashlib import blake2b
from typing import Any, NamedTuple

from ionian.service.replica.errors import Outdated, Unreadable
from ionian.service.replica.machine import values
from ionian.service.replica.machine.declared_types import Bits, Declared
from ionian.service.replica.machine.long_work import PAUSE, LongWork
from ionian.service.replica.machine.values import Codec

MAX_DEFAULT = 1 << 20
_SUFFIX = "="
"""Distinguishes a recorded default from the other keys of the baseline."""
_LOST = "-"
"""Ends the key that marks a field as lost."""
REMOVED = "~"
"""Follows the key of a record whose field the node lacked when it wrote a backup."""
_losses = ContextVar[dict[str, bytes] | None]("ionian.losses", default=None)

type Encoded = dict[str, bytes]
"""Encoded defaults, by `key_of`."""


def key_of(name: str, field: str) -> str:
    """The key of a class's field."""
    return f"{name}.{field}{_SUFFIX}"


class FieldName(NamedTuple):
    """A field, after the name of its class."""

    owner: str
    field: str

    def __str__(self) -> str:
        return f"{self.owner}.{self.field}"


def field_of(key: str) -> FieldName:
    """The inverse of `key_of`."""
    return FieldName(*key.removesuffix(_SUFFIX).rsplit(".", 1))


@contextmanager
def allowing_losses() -> Iterator[dict[str, bytes]]:
    """Within this, a removed field may have any default. Yields the marks for the baseline."""
    marks: dict[str, bytes] = {}
    token = _losses.set(marks)
    try:
        yield marks
    finally:
        _losses.reset(token)


def check_losses(baseline: Iterable[str], declared: Declared) -> None:
    """Raise Unreadable if a class has a field that a snapshot's baseline marks as lost."""
    for key in baseline:
        if key.endswith(_LOST):
            lost = field_of(key.removesuffix(_LOST))
            if lost.field in declared.fields_of(lost.owner):
                fix = "start the node without that field, or give the field another name"
                raise Unreadable(f"values that have lost {lost} to its removal", fix)


def for_backup(baseline: Mapping[str, bytes], declared: Declared) -> dict[str, bytes]:
    """A baseline that marks the removed fields, since a new cluster has no members that know."""
    kept = {key: data for key, data in baseline.items() if not key.endswith(REMOVED)}
    recorded = [field_of(key) for key in kept if key.endswith(_SUFFIX)]
    removed = [name for name in recorded if name.field not in declared.fields_of(name.owner)]
    return kept | {key_of(*name) + REMOVED: b"" for name in removed}


class Defaults:
    """What one node knows of the recorded defaults, and the codecs that apply them."""

    def __init__(self, types: Iterable[type]) -> None:
        self.recorded: Encoded = {}
        """The defaults from all committed entries.

        Threads read the dict, so it is never mutated.
        """
        self.guesses: Encoded = {}
        """The defaults that the last decoded value needed and `recorded` lacked."""
        self.filled: set[str] = set()
        """The keys of all fields that a stored or a constructed value has lacked."""
        self.provisional: frozenset[str] = frozenset()
        """The keys of the provisional defaults, until this node has applied their records."""
        self.is_waiting = False
        self.can_wait = False
        """False without a cluster that could decide, as in `salvage`."""
        self._assumed: Encoded = {}
        """Guesses that the state depends on, because they could not be recorded."""
        self.for_log = _Classes(types, self, self.guesses, is_for_log=True).codec
        self.for_copies = _Classes(types, self, None, is_for_log=True).codec
        """The codec for values that do not enter the state, and so need not wait."""
        self.for_clients = _Classes(types, self, None, is_for_log=False).codec
        self.own = own_defaults(self.for_log)
        self.changed: Encoded = {}
        """This node's own defaults, where they differ from the recorded ones."""
        self.needs_records = bool(self.own)
        """Whether the user's code must wait, since it may use a default that is not decided."""

    def learn(self, baseline: Mapping[str, bytes]) -> None:
        """Add the records of an entry or a snapshot, in the order of the log."""
        found = {key: data for key, data in baseline.items() if key.endswith(_SUFFIX)}
        if found.keys() <= self.recorded.keys():
            return
        self.recorded = found | self.recorded
        for key, data in self._assumed.items():
            if key not in self.provisional and not self.is_same(data, self.recorded.get(key, data)):
                used = f"this node has used its own default of {field_of(key)}"
                raise Outdated(f"{used}, but the cluster has recorded another; start it again")
        self.needs_records = not all(map(self.decided, self.own))
        self.changed = {
            key: data
            for key, data in self.own.items()
            if not self.is_same(data, self.recorded.get(key, data))
        }
        others = {key: data for key, data in self.recorded.items() if data != self.own.get(key)}
        for kind, changed in self._decoded(others).items():
            for codec in (self.for_log, self.for_copies, self.for_clients):
                codec.declared.records[kind].first_defaults = changed

    def _decoded(self, encoded: Encoded) -> dict[type, dict[str, object]]:
        found: dict[type, dict[str, object]] = {}
        for kind, record in self.for_copies.declared.records.items():
            found[kind] = {}
            for field in record.defaults:
                if data := encoded.get(key_of(kind.__name__, field)):
                    with suppress(Unreadable):  # that matters only once a value lacks the field
                        found[kind][field] = self.for_copies.decode(data)
        return found

    def value_of(self, key: str, data: bytes, codec: Codec) -> object:
        """Decode a default that a value needs. Raises Unreadable."""
        if data == (self.decided(key) or data):
            self.filled.add(key)
        try:
            return codec.decode(data)
        except Unreadable as error:
            back = "put back what the code lacks, and start the node again"
            later = "to remove it later, first replace such values and call snapshot() at each node"
            found = f"a value whose default of {field_of(key)} is {error}"
            raise Unreadable(found, error.fix or f"{back}; {later}") from None

    def unrecorded(self) -> list[str]:
        """The keys of this node's defaults that have no record."""
        return [key for key in self.own if key not in self.recorded]

    def decided(self, key: str) -> bytes | None:
        """The default that the state must use, if there is one yet."""
        return self.recorded.get(key) or self._assumed.get(key)

    def assume(self, keys: Iterable[str]) -> None:
        """Continue with guesses or own defaults. `learn` stops the node if one turns out wrong."""
        known = self.own | self.guesses
        self._assumed |= {key: known[key] for key in keys if not self.decided(key)}
        self.needs_records = not all(map(self.decided, self.own))

    def make_provisional(self, keys: Collection[str]) -> None:
        """Continue with own defaults that a record may still replace."""
        self.assume(keys)
        self._set_provisional(self.provisional.union(keys))

    def overturned(self, baseline: Mapping[str, bytes]) -> bool:
        """Whether a baseline replaces a provisional default, which the state may contain."""
        return not self.provisional.isdisjoint(self.changed.keys() & baseline.keys())

    def settle(self, baseline: Mapping[str, bytes]) -> None:
        """The state has the defaults of this baseline, so they are stored from now on."""
        settled = self.provisional.intersection(baseline)
        self._assumed = {key: data for key, data in self._assumed.items() if key not in settled}
        self._set_provisional(self.provisional - settled)

    def _set_provisional(self, keys: frozenset[str]) -> None:
        self.provisional = keys
        for codec in (self.for_log, self.for_copies):
            for kind, record in codec.declared.records.items():
                names = [name for name in record.fields if key_of(kind.__name__, name) in keys]
                record.provisional = frozenset(names)

    def first(self, baseline: Mapping[str, bytes]) -> Encoded:
        """The likely record of each own default, with a baseline that `learn` has not yet got."""
        recorded = self.recorded
        return {key: recorded.get(key) or baseline.get(key, own) for key, own in self.own.items()}

    def first_values(self) -> dict[type, dict[str, object]]:
        """What old values have in each field, by class, as far as this node can read it."""
        settled = {key: data for key, data in self.recorded.items() if key not in self.provisional}
        return self._decoded(self.own | settled)

    def wait(self) -> Generator[LongWork[Any], None, bool]:
        """Pause until all defaults are decided. Returns whether the guesses were right."""
        if not self.can_wait:
            self.assume([*self.own, *self.guesses])
        while self.needs_records or not all(map(self.decided, self.guesses)):
            self.is_waiting = True
            yield PAUSE
        self.is_waiting = False
        is_right = all(self.decided(key) == data for key, data in self.guesses.items())
        self.guesses.clear()
        return is_right

    def is_same(self, one: bytes, other: bytes) -> bool:
        """Whether two encoded values are equal, even if different releases wrote them."""
        return one == other or _Hasher(self.own | self.recorded, ()).is_same(one, other)


def own_defaults(codec: Codec) -> Encoded:
    """The fixed defaults of a codec's classes, as far as they can be recorded."""
    own = {}
    for kind, record in codec.declared.records.items():
        for field, default in record.defaults.items():
            with suppress(TypeError, ValueError):  # the program may never need this default
                own[key_of(kind.__name__, field)] = codec.encode(default)
    return {key: data for key, data in own.items() if len(data) <= MAX_DEFAULT}


class _Classes(Declared):
    """The declared classes, with the recorded defaults. It notes in `guesses` what those lack."""

    def __init__(
        self, types: Iterable[type], defaults: Defaults, guesses: Encoded | None, is_for_log: bool
    ) -> None:
        super().__init__(types, is_for_log=is_for_log)
        self.codec = Codec(self)
        self._defaults = defaults
        self._guesses = guesses
        for kind, record in self.records.items():
            for field in record.factories:
                record.factories[field] = partial(self._fill, key_of(kind.__name__, field), field)

    def _default(self, key: str, guess: bytes) -> bytes:
        if decided := self._defaults.decided(key):
            return decided
        return guess if self._guesses is None else self._guesses.setdefault(key, guess)

    def _fill(self, key: str, field: str) -> object:
        own = self._defaults.own.get(key)
        if own is None:
            allowed = f"a plain or declared type and at most {MAX_DEFAULT} bytes"
            raise ValueError(f"the default of the new field {field} needs {allowed}")
        return self._defaults.value_of(key, self._default(key, own), self.codec)

    def drop(self, name: str, field: str, data: bytes) -> None:
        if self._defaults.is_same(data, self._default(key_of(name, field), data)):
            return
        if (marks := _losses.get()) is None:
            lost = f"the class has no field {field!a:.80}, and its value is not the first default"
            raise Unreadable(f"a {name!s:.80} that cannot be constructed here ({lost})")
        marks[f"{name}.{field}{_LOST}"] = b""


class _Hashed(NamedTuple):
    digest: bytes


class _Hasher(Declared):
    """Reads values without their classes. The order of fields and of sets does not count."""

    def __init__(self, recorded: Encoded, within: tuple[str, ...]) -> None:
        super().__init__(())
        self._recorded = recorded
        self._within = within
        """The defaults that are being hashed. One may contain a value of its own class."""
        self._decode = Codec(self).decode

    def is_same(self, one: bytes, other: bytes) -> bool:
        return _hash(self._decode(one)) == _hash(self._decode(other))

    def make(self, name: str, plain: object) -> object:
        if type(plain) is Bits:
            plain = [sorted(plain.names), plain.rest]
        elif type(plain) is dict:
            fields = {field: _hash(item) for field, item in plain.items()}
            plain = {pair for pair in fields.items() if pair[1] != self._default(name, pair[0])}
        return _Hashed(_hash([name, plain]))

    def _default(self, name: str, field: str) -> bytes | None:
        key = key_of(name, field)
        if key not in self._recorded or key in self._within:
            return None
        return _hash(_Hasher(self._recorded, (*self._within, key))._decode(self._recorded[key]))


def _hash(value: Any) -> bytes:
    kind = type(value)
    if kind in values.SCALARS:
        items = [values.encode(value)]
    else:
        items = list(map(_hash, value.items() if kind is dict else value))
        if kind is set or kind is frozenset:
            items.sort()
    return blake2b(b"".join([kind.__name__.encode(), b":", *items]), digest_size=16).digest()
