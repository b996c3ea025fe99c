"""Picks defaults that all members can read: for the log's records, and for `apply`.

A node that cannot construct a default stops, and by then the entry is committed. So the writer
chooses among the defaults that it knows: its own, the recorded one, and those of the other members.
"""

from collections import Counter
from dataclasses import dataclass, field

from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine.defaults import MAX_DEFAULT, Defaults, Encoded, field_of
from ionian.service.replica.machine.values import Codec, decode


@dataclass
class Choice:
    """The defaults with which `apply` runs."""

    changed: Encoded = field(default_factory=dict)
    """Those that differ from the recorded ones."""
    droppable: list[str] = field(default_factory=list)
    """The keys of the changed ones whose field some member lacks."""
    with_classes: Encoded = field(default_factory=dict)
    """Those that are not plain. A member may be unable to read one, if there was no better one."""
    too_large: str = ""
    """The key of a field for which no default that this node can read fits into an entry."""


class DefaultChoice:
    """`others` has the members' classes that differ from this node's, `announced` all defaults."""

    def __init__(self, defaults: Defaults, others: list[Codec], announced: list[Encoded]) -> None:
        self._defaults = defaults
        self._own = defaults.for_copies
        self._all = [self._own, *others]
        self._announced = announced

    def is_lacked(self, key: str) -> bool:
        """Whether a member has the field's class without the field."""
        return any(codec.declared.lacks_field(*field_of(key)) for codec in self._all)

    def to_record(self) -> Encoded:
        """For each unrecorded field that all members have, the default that most of them have."""
        records = {}
        for key in self._defaults.unrecorded():
            owner, name = field_of(key)
            if all(name in codec.declared.fields_of(owner) for codec in self._all):
                votes = Counter([self._defaults.own[key], *self._of_others(key)])
                for data, _ in votes.most_common():
                    if _can_read(self._all, key, data):
                        records[key] = self._as_stored(data)
                        break
        return records

    def for_apply(self) -> Choice:
        """This node's defaults, as far as all members can hold them."""
        choice = Choice()
        room = MAX_DEFAULT
        for key, recorded in self._defaults.recorded.items():
            fitting = [d for d in self._candidates(key) if d == recorded or len(d) <= room]
            usable = [data for data in fitting if _can_read([self._own], key, data)]
            if not usable:
                choice.too_large = key
                continue
            data = next((data for data in usable if _can_read(self._all, key, data)), usable[0])
            if not _is_plain(data):
                choice.with_classes[key] = data
            if data != recorded:
                choice.changed[key] = data
                room -= len(data)
                if self.is_lacked(key):
                    choice.droppable.append(key)
        return choice

    def _candidates(self, key: str) -> list[bytes]:
        """In order of preference. Only the recorded one survives at a node without the field."""
        changed = self._defaults.changed
        own = [self._as_stored(changed[key])] if key in changed else []
        recorded = [self._defaults.recorded[key]]
        first = recorded + own if self.is_lacked(key) else own + recorded
        return first + self._of_others(key)

    def _of_others(self, key: str) -> list[bytes]:
        return [defaults[key] for defaults in self._announced if key in defaults]

    def _as_stored(self, data: bytes) -> bytes:
        """A default without the provisional defaults that are nested in it."""
        return self._own.encode(self._own.decode(data)) if self._defaults.provisional else data


def _can_read(codecs: list[Codec], key: str, data: bytes) -> bool:
    """A node whose field has no fixed default never needs one."""
    try:
        for codec in codecs:
            if codec.declared.has_default(*field_of(key)):
                codec.decode(data)
    except Unreadable:
        return False
    return True


def _is_plain(data: bytes) -> bool:
    try:
        decode(data)
    except Unreadable:
        return False
    return True
