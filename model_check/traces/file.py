"""Shared parts of the trace decoders: files that may be compressed or cut off, and typed fields."""

from __future__ import annotations

import gzip
import io
import json
import shutil
import sys
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar

from model_check.behaviour.input_lines import BadLine, InputError, numbered_lines, quoted, strict_json

if TYPE_CHECKING:
    from _typeshed import WriteableBuffer

LONGEST_FILE = 1 << 31
"""In bytes, after decompression."""
GREATEST = (1 << 63) - 1
STANDARD_INPUT = Path("-")

T = TypeVar("T")


class _Decompressed(io.RawIOBase):
    """The contents of a .gz file, as far as it is complete. The file of a killed process may break off."""

    def __init__(self, file: gzip.GzipFile) -> None:
        self.file, self.begun, self.breaks_off = file, False, False

    def readable(self) -> bool:
        """True; the surrounding buffer requires this method."""
        return True

    def readinto(self, buffer: WriteableBuffer) -> int:
        """Read the next bytes; 0 at the end, even if the archive is incomplete."""
        target = memoryview(buffer)
        try:
            data = self.file.read1(len(target))
        except EOFError:
            if not self.begun:
                raise
            self.breaks_off = True
            return 0
        self.begun = True
        target[: len(data)] = data
        return len(data)

    def close(self) -> None:
        """Close the file, too."""
        self.file.close()
        super().close()


class TraceFile:
    """The non-blank lines of a file, numbered from 1. A compressed file is decompressed, and a byte order mark is skipped.

    A killed process leaves half a line at the end of its file. That half line is left out. Iterating raises InputError if the file is
    unreadable or too large. `at_its_place` turns BadLine, raised here or by a decoder, into an InputError.

    Attributes:
        path: The file, as the user names it.
        content: The file that is read.
        cut_off: The number of the half line, known after the last line; None if there is none.
        breaks_off: Whether the file is a compressed one without its end, known after the last line.
    """

    def __init__(self, path: Path, content: Path | None = None) -> None:
        self.path, self.content = path, content or path
        self.cut_off: int | None = None
        self.breaks_off = False

    def __iter__(self) -> Iterator[tuple[int, str]]:
        total = 0
        with self._open() as file:
            for number, text, data in numbered_lines(file):
                total += len(data)
                if total > LONGEST_FILE:
                    raise BadLine(number, f"the file is longer than {LONGEST_FILE:,} bytes; split the trace")
                if number > 1 and not data.endswith(b"\n") and _is_half_an_object(text):
                    self.cut_off = number
                elif text:
                    yield number, text
            self.breaks_off = isinstance(file.raw, _Decompressed) and file.raw.breaks_off

    def check_complete(self) -> None:
        """Raise InputError if a compressed file breaks off. Nobody knows how much is missing, so the rest must not pass as the whole."""
        if self.breaks_off:
            raise InputError(f"{self.path}: the compressed file ends too early; copy it again, or unpack it with `gzip -dc` to check what is there")

    def _open(self) -> io.BufferedReader:
        file = self.content.open("rb")
        if file.peek(2)[:2] != b"\x1f\x8b":
            return file
        file.close()
        return io.BufferedReader(_Decompressed(gzip.open(self.content)))


@contextmanager
def readable(path: Path) -> Iterator[TraceFile]:
    """A trace that can be read several times. Standard input (`-`) is copied into a temporary file."""
    if path != STANDARD_INPUT:
        yield TraceFile(path)
        return
    with tempfile.NamedTemporaryFile() as copy:
        shutil.copyfileobj(sys.stdin.buffer, copy)
        copy.flush()
        yield TraceFile(path, Path(copy.name))


def _is_half_an_object(text: str) -> bool:
    """Whether a line ends within a JSON object. A logger may write a prefix before the object."""
    try:
        json.JSONDecoder().raw_decode(text, text.index("{"))
    except json.JSONDecodeError:
        return True
    except (ValueError, RecursionError):  # no object, or one that is too large
        return False
    return False


def json_object(line: int, source: str) -> dict[str, Any]:
    """The JSON object of a line. Raises BadLine if there is none, if a key appears twice, or if a number is NaN or infinite."""
    try:
        found = strict_json(line, source)
    except (ValueError, RecursionError):
        found = None
    if not isinstance(found, dict):
        raise BadLine(line, "the line is not a JSON object; write one complete object in each line")
    return found


def field(line: int, found: Mapping[str, Any], name: str, kind: type[T], where: str = "") -> T:
    """A field of a given type. Raises BadLine if it is missing or has another type. For a list, null is the empty list, as Go writes a nil slice."""
    value = found.get(name)
    if value is None and kind is list and name in found:
        return kind()
    if not isinstance(value, kind) or (kind is int and isinstance(value, bool)):
        words = {dict: "an object", list: "a list", bool: "true or false", str: "text", int: "a number"}
        raise BadLine(line, where + name, f"must be {words[kind]}; got {quoted(value)}" if name in found else f"is missing; it must be {words[kind]}")
    return value


def number(line: int, found: Mapping[str, Any], name: str, where: str = "") -> int:
    """A field that is a number from 0 to 2⁶³ - 1."""
    value = field(line, found, name, int, where)
    if not 0 <= value <= GREATEST:
        raise BadLine(line, where + name, f"must be from 0 to 2⁶³ - 1; got {quoted(value)}")
    return value


def one_of(line: int, found: Mapping[str, Any], name: str, choices: tuple[str, ...], where: str = "") -> str:
    """A field with one of the texts in `choices`."""
    value = field(line, found, name, str, where)
    if value not in choices:
        raise BadLine(line, where + name, f"must be one of {', '.join(choices)}; got {quoted(value)}")
    return value
