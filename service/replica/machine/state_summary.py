"""Two checksums of a state, which tell a real difference from one that may be harmless.

Two healthy nodes can return different snapshots. `list(a_set)` has another order in each process, a
pickle also shows which equal strings are one object, and a new release may add a key to its rows. A
bug can cause each of these too, and no hash can tell which it was. So they stop no node.

- `contents` covers the numbers, short strings and other single values, wherever they are. So it
  ignores every order, even that of the characters within and between strings, as in
  `",".join(a_set)` or in the numbered items of a set.
- `outline` covers the parts whose change may bring other contents with it: the keys that may be
  fields, the lengths of tuples and of mixed lists, and values that may be serialized, whose length
  or checksum a snapshot may hold too. It also covers `snapshot_code.py`.

A release may also change a constant that `snapshot` copies into each state, such as a version. Only
its share is taken out of `contents`, so a bug of the same release still shows there.

A difference is real if the outlines are equal and the contents are not. Neither checksum ever
makes two states equal.
"""

from collections.abc import Collection, Iterable
from hashlib import blake2b
from zlib import crc32

MAX_FIELDS = 256
"""A larger dict or list holds data, and not fields."""
_MAX_PLAIN_TEXT = 64
"""A longer string may be a pickle in Base64, for example."""
_BRACKETS = ("{", "[", "(")
"""How JSON or a `repr` begins."""
_MODULUS = 1 << 63
_WEIGHTS = [int.from_bytes(blake2b(bytes([byte]), digest_size=6).digest()) for byte in range(256)]
"""A number for each byte. Equal sums of these mean the same bytes, in any order."""


def _weight(text: str) -> int:
    return sum(map(_WEIGHTS.__getitem__, text.encode(errors="replace")))


class Summary:
    """It gets the parts of one state, in any order."""

    def __init__(self) -> None:
        self._contents = self._serialized = 0
        self._rows: set[int] = set()

    @property
    def contents(self) -> int:
        """The checksum of the single values."""
        return self._contents % _MODULUS

    @property
    def outline(self) -> int:
        """The checksum of the kinds of rows, and of the values that may be serialized."""
        return (sum(self._rows) + self._serialized) % _MODULUS

    def add_value(self, value: object, form: bytes) -> None:
        """Add a value that is no container. `form` is its encoding or its hash."""
        if type(value) is str and len(value) <= _MAX_PLAIN_TEXT and not value.startswith(_BRACKETS):
            self._contents += 1 + _weight(value)
        elif type(value) is str or type(value) is bytes:
            self.add_serialized(form)
        else:
            self._contents += crc32(form)

    def leave_out(self, constants: Collection[str]) -> None:
        """Take one copy of each string out of the contents."""
        self._contents -= sum(map(_weight, constants))
        if constants:  # release 0.13.0 has left them in, so its contents must not count
            self.add_serialized(b"constants")

    def add_serialized(self, form: bytes) -> None:
        """Add a value whose parts cannot be seen."""
        self._serialized += crc32(form)

    def add_tuples(self, lengths: Iterable[int]) -> None:
        """Add tuples, without their items."""
        self._rows.update(crc32(b"tuple %d" % length) for length in set(lengths))

    def add_list(self, items: list[object]) -> None:
        """Add a list with at most `MAX_FIELDS` items, without them. A mixed one may be a row."""
        if len(set(map(type, items))) > 1:
            self._rows.add(crc32(b"list %d" % len(items)))

    def add_keys(self, keys: Iterable[object]) -> None:
        """Add a dict with at most `MAX_FIELDS` keys, without its items."""
        if fields := [key for key in keys if type(key) is str]:
            self._rows.add(crc32(ascii(sorted(fields)).encode()))
