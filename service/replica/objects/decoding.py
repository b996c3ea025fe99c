"""Reads the values of a `Dict` or a `Queue`. A field that they lack is the same for all readers.

The members hold only bytes, and know no classes. So the first reader that needs a default records
it in a hidden dict, with the ordinary commands of a dict. Readers do not cache those records,
because a restore from a backup may undo them.
"""

from collections.abc import Collection, Hashable
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import lru_cache, partial
from typing import Any

from ionian.service.replica.errors import NotApplied, OutcomeUnknown
from ionian.service.replica.machine.defaults import Encoded, field_of, key_of, own_defaults
from ionian.service.replica.machine.values import Codec
from ionian.service.replica.objects.access import Access
from ionian.service.replica.tasks import logger


@dataclass(slots=True)
class _Attempt:
    recorded: Encoded
    guesses: Encoded = field(default_factory=dict)


_attempt = ContextVar[_Attempt]("ionian.decoding")


class Decoder:
    """Decodes the values of one type."""

    def __init__(self, kind: object) -> None:
        self.complete = Codec([kind])
        """For the usual case. It raises Unreadable if a value lacks a field."""
        for record in self.complete.declared.records.values():
            record.factories.clear()
        self._codec = Codec([kind])
        self._own = own_defaults(self._codec)
        self._reported: set[str] = set()
        for each, record in self._codec.declared.records.items():
            for name in record.factories:
                if (key := key_of(each.__name__, name)) in self._own:
                    record.factories[name] = partial(self._fill, key)

    async def decode(self, stored: Collection[bytes], access: Access, place: Hashable) -> list[Any]:
        """The values. `place` names the dict of records. Raises Unreadable and NotApplied."""
        attempt = _Attempt({})
        while True:
            token = _attempt.set(attempt)
            try:
                values = list(map(self._codec.decode, stored))
            finally:
                _attempt.reset(token)
            if not attempt.guesses:
                return values
            attempt = _Attempt(await _record(attempt.guesses, access, place))

    def _fill(self, key: str) -> object:
        attempt = _attempt.get()
        data = attempt.recorded.get(key) or attempt.guesses.setdefault(key, self._own[key])
        value = self._codec.decode(data)
        if data != self._own[key] and key not in self._reported:
            self._reported.add(key)
            if (own := self._codec.decode(self._own[key])) != value:
                differs = f"the default of {field_of(key)} is {own!a:.200} here"
                old = f"stored values without that field get {value!a:.200}, its first default"
                logger.warning("%s, but %s; if that is wrong, write them again", differs, old)
        return value


decoder_for = lru_cache(maxsize=256)(Decoder)


async def _record(guesses: Encoded, access: Access, place: Hashable) -> Encoded:
    """All records, once each of these fields has one."""
    while True:
        recorded: Encoded = await access.ask("items", place)
        if guesses.keys() <= recorded.keys():
            return recorded
        for key in sorted(guesses.keys() - recorded.keys()):
            try:
                await access.do("swap", place, key, None, guesses[key])
            except OutcomeUnknown as error:  # the caller only reads, so it may simply try again
                raise NotApplied(f"the default of a new field was not recorded: {error}") from error
