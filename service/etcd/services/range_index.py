"""Finds the ranges that hold a key, without looking at ranges elsewhere.

All keys of a range begin with some bytes, its stem; for the range of a prefix, that is the prefix.
So a key needs one look-up for each length that a stem has, however many ranges there are.
"""

from bisect import bisect_left, insort
from typing import NamedTuple

from ionian.service.etcd.store.keyspace import NO_END


class Span(NamedTuple):
    """A range as a request gives it."""

    start: bytes
    end: bytes

    @property
    def stem(self) -> bytes:
        """What all its keys begin with."""
        start, end = self
        if end == NO_END:
            return b""
        highest = end[:-1]
        if end[-1]:
            highest = (highest + bytes([end[-1] - 1])).ljust(len(start), b"\xff")
        pairs = enumerate(zip(start, highest, strict=False))
        return start[: next((i for i, (a, b) in pairs if a != b), len(highest))]


class Spans:
    """A set of ranges."""

    def __init__(self) -> None:
        self._single: dict[bytes, Span] = {}
        self._by_length: dict[int, dict[bytes, list[Span]]] = {}
        """The ranges by stem length, and then by stem. Each list is sorted."""

    def add(self, span: Span) -> None:
        """Add a range that is not in the set."""
        if not span.end:
            self._single[span.start] = span
            return
        stem = span.stem
        insort(self._by_length.setdefault(len(stem), {}).setdefault(stem, []), span)

    def remove(self, span: Span) -> None:
        """Remove a range that is in the set."""
        if not span.end:
            del self._single[span.start]
            return
        stem = span.stem
        by_stem = self._by_length[len(stem)]
        del by_stem[stem][bisect_left(by_stem[stem], span)]
        if not by_stem[stem]:
            del by_stem[stem]
        if not by_stem:
            del self._by_length[len(stem)]

    def holding(self, key: bytes) -> list[Span]:
        """The ranges that contain a key."""
        found = [self._single[key]] if key in self._single else []
        for length, by_stem in self._by_length.items():
            for span in by_stem.get(key[:length], ()):
                if key < span.start:
                    break
                if key < span.end or span.end == NO_END:
                    found.append(span)
        return found
