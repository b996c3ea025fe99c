"""A hash of the object's whole state.

As for results, the order within sets and dicts does not count, and classes may change.
"""

from enum import Flag
from hashlib import blake2b
from typing import Any

from ionian.service.replica.machine.declared_types import MAPPINGS, bits_of
from ionian.service.replica.machine.log_format import LogFormat


def fingerprint(value: Any, reading: LogFormat) -> bytes:
    """Hash the state for a snapshot. Raises an exception if no snapshot could store it."""
    kind = type(value)
    if record := reading.codec.declared.records.get(kind):
        fields = record.plain(value)
        for name in reading.named_forms.fields_at_default(value):
            del fields[name]
        items = [fingerprint(fields, reading)]
    elif kind in MAPPINGS:
        items = sorted(fingerprint(k, reading) + fingerprint(v, reading) for k, v in value.items())
    elif kind is set or kind is frozenset:
        items = sorted(fingerprint(item, reading) for item in value)
    elif kind is list or kind is tuple:
        items = [fingerprint(item, reading) for item in value]
    elif isinstance(value, Flag):
        bits = bits_of(value)
        items = [reading.codec.encode([sorted(bits.names), bits.rest])]
    else:
        items = [reading.codec.encode(value)]
    return blake2b(b"".join([kind.__name__.encode(), b":", *items]), digest_size=16).digest()
