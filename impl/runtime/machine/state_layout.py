"""Checksums of a release of the user's code, and of the fields in its state.

During a rolling upgrade, the snapshots of two correct nodes may differ: the new release has added a
field, and has perhaps begun to fill it. So a difference does not count if the nodes have both other
code and other fields. A key of a dict is a field if the code names it; other keys are data.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from zlib import crc32

from ionian.impl.runtime.machine.code_reader import Reach
from ionian.impl.runtime.machine.defaults import Defaults, key_of

_FLAGS = (bool, int)


@dataclass(frozen=True)
class Release:
    """What the class of a new object shows of its release."""

    words: frozenset[str]
    checksum: int
    of_code: int
    """The same without global data, which may be a node's configuration."""
    of_snapshot: int
    serializes: bool
    """Whether `snapshot` writes some values as bytes or text, as pickle and JSON do."""

    @classmethod
    def of(cls, kind: type) -> Release:
        """Read the class."""
        names = [name for name in dir(kind) if name == "__init__" or not name.startswith("__")]
        whole, snapshot = Reach([kind], names), Reach([kind], ["snapshot"])
        flags = [(at, hash(value)) for at, value in whole.data.items() if type(value) in _FLAGS]
        return cls(
            words=frozenset(whole.words),
            checksum=_checksum([sorted(whole.uses), sorted(whole.words), sorted(flags)]),
            of_code=_checksum(sorted(whole.uses)),
            of_snapshot=_checksum(sorted(snapshot.uses)),
            serializes="dumps" in snapshot.words,
        )

    def of_fields(self, rows: Iterable[frozenset[str] | int]) -> int:
        """For a state with these `StateHash.rows`."""
        kinds = (ascii(row if isinstance(row, int) else sorted(row)) for row in rows)
        return _checksum([self.of_snapshot, sorted(kinds)])


def of_classes(defaults: Defaults) -> dict[str, int]:
    """For each dataclass: its fields, and those of its defaults that are not settled yet."""
    unsettled = {key: defaults.own[key] for key in (*defaults.provisional, *defaults.unrecorded())}
    return {
        kind.__name__: _checksum(
            [(name, unsettled.get(key_of(kind.__name__, name))) for name in sorted(record.fields)]
        )
        for kind, record in defaults.for_log.declared.records.items()
    }


def _checksum(plain: object) -> int:
    return crc32(ascii(plain).encode())
