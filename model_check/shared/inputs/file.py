"""A user's file as text, however it is compressed or encoded, and wherever it comes from."""

import gzip
import io
import json
import math
import re
import sys
import tempfile
import time
import zlib
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

from ionian.model_check.shared.inputs.documents import BEGINNING, Document
from ionian.model_check.shared.inputs.input_lines import (
    LONGEST_LINE,
    BadLine,
    InputError,
    at_its_place,
    quoted,
)
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import abridged, counted, listed

if TYPE_CHECKING:
    from _typeshed import WriteableBuffer

LONGEST_FILE = 1 << 31
"""In bytes, after decompression."""
LONGEST_DOCUMENT = 1 << 28
"""The same for a file that is read as a whole."""
STANDARD_INPUT = Path("-")
BY_POSITION = "events share a line, so the line numbers count events"
_FIELDS_SHOWN, _HEAD = 8, 4096
_GZIP = b"\x1f\x8b"
_MAX_COMPRESSION = 1032
"""No file of gzip grows by a larger factor."""
_OTHER_ARCHIVES = {
    "xz": rb"\xfd7zXZ",
    "zstd": rb"\x28\xb5\x2f\xfd",
    "bzip2": rb"BZh\d1AY&SY",
    "zip": rb"PK\x03\x04",
    "tar": rb".{257}ustar[ \x00]",
    "gzip twice": rb"\x1f\x8b",
}
_NO_TEXT = re.compile("[\udc80-\udcff]")


class OutOfTime(Exception):
    """The deadline of a file has passed while it was read."""


@dataclass(frozen=True)
class Skipped:
    """What a reader left out: lines of other output, and fields that the format does not have."""

    lines: int = 0
    first_line: int | None = None
    fields: tuple[str, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.lines or self.fields)

    def __str__(self) -> str:
        parts = []
        if self.lines:
            parts.append(f"{counted(self.lines, 'other line')}, from line {self.first_line}")
        if self.fields:
            names = abridged([quoted(name) for name in self.fields], _FIELDS_SHOWN)
            parts.append(f"the field{'s' * (len(names) > 1)} {listed(names)}")
        return "; ".join(parts)

    def to_json(self) -> dict[str, object]:
        """The key for a JSON result; none if nothing was skipped."""
        found = {"lines": self.lines, "first_line": self.first_line, "fields": list(self.fields)}
        return {"skipped": found} if self else {}


def cut_off_caveat(line: int) -> Caveat:
    """The caveat for an incomplete last line."""
    return Caveat("skipped", f"line {line} is cut off and was not checked")


def caveats_of_reading(skipped: Skipped, cut_off: int | None, is_renumbered: bool) -> list[Caveat]:
    """What a verdict on any file must say about the reading of it."""
    found = [Caveat("skipped", str(skipped))] if skipped else []
    if cut_off:
        found.append(cut_off_caveat(cut_off))
    if is_renumbered:
        found.append(Caveat("replaced", BY_POSITION))
    return found


class _Decompressed(io.RawIOBase):
    """The contents of a .gz file, as far as it is complete.

    The file of a killed process may be truncated.
    """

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


class InputFile:
    """The lines of a file that are not blank, numbered from 1. It can be read several times.

    Other output in a log need not be text. So a reader calls `check_text` for the lines it uses.
    Each object of a JSON document counts as a line (`documents.py`).

    Attributes:
        path: The file, as the user names it.
        content: The file that is read.
        unended: The number of a last line without a line break, known once that line is read.
        cut_off: That number, if a reader has found the line incomplete and left it out.
        may_be_cut_off: That number, if a reader has used the line, but it ends within a number.
        breaks_off: Whether the file is a compressed one without its end, known at the end.
        deadline: The value of `time.monotonic` after which reading a line raises OutOfTime.
    """

    def __init__(self, path: Path, content: Path | None = None) -> None:
        self.path, self.content = path, content or path
        self.unended: int | None = None
        self.cut_off: int | None = None
        self.may_be_cut_off: int | None = None
        self.breaks_off = False
        self.deadline = math.inf
        self._known_to_fit = math.inf
        self.skipped_fields: dict[str, None] = {}
        self._skipped_lines = self._first_skipped = self._last_skipped = 0

    def __iter__(self) -> Iterator[tuple[int, str]]:
        lines = self._lines_of_text() if self._document is None else self._objects(self._document)
        return lines if self.deadline == math.inf else self._in_time(lines)

    def _in_time(self, lines: Iterable[tuple[int, str]]) -> Iterator[tuple[int, str]]:
        for line in lines:
            self.check_time()
            yield line

    def check_time(self) -> None:
        """Raise OutOfTime if the deadline has passed."""
        if time.monotonic() > self.deadline:
            raise OutOfTime

    @cached_property
    def _document(self) -> Document | None:
        if not BEGINNING.match(self.head(_HEAD)):
            return None
        text = self.head(LONGEST_DOCUMENT + 1)
        return Document(text) if len(text) <= LONGEST_DOCUMENT else None

    @property
    def is_document(self) -> bool:
        """Whether the file is a JSON array, or has objects over several lines."""
        return self._document is not None

    @property
    def is_renumbered(self) -> bool:
        """Whether some events that were read so far share a line, and got other numbers."""
        return self._document is not None and self._document.is_renumbered

    def _objects(self, document: Document) -> Iterator[tuple[int, str]]:
        number = 0
        for number, text in document:
            self.unended = document.unended
            yield number, text
        if document.is_unclosed and self.cut_off is None:
            self.cut_off = number + 1

    def _lines_of_text(self) -> Iterator[tuple[int, str]]:
        number = total = 0
        with self._open() as file:
            while text := file.readline(LONGEST_LINE + 1):
                number += 1
                total += len(text)
                if len(text) > LONGEST_LINE:
                    raise BadLine(number, f"the line is longer than {LONGEST_LINE:,} bytes")
                if total > LONGEST_FILE:
                    raise BadLine(
                        number, f"the file is longer than {LONGEST_FILE:,} bytes; split it"
                    )
                if text[-1] != "\n":
                    self.unended = number
                if text := text.removeprefix("\ufeff").strip():
                    yield number, text

    def head(self, length: int) -> str:
        """The first characters."""
        with self._open() as file:
            return file.read(length)

    def text(self) -> str:
        """The whole file."""
        is_too_long = self._is_longer_than(LONGEST_DOCUMENT)
        text = "" if is_too_long else self.head(LONGEST_DOCUMENT + 1)
        if is_too_long or len(text) > LONGEST_DOCUMENT:  # a device has no size
            raise InputError(f"{self.path}: the file is longer than {LONGEST_DOCUMENT:,} bytes")
        self.check_complete()
        return text.replace("\r\n", "\n")

    def skip(self, number: int) -> None:
        """Record that a line is other output. A line that is read again counts once."""
        if number > self._last_skipped:
            self._skipped_lines += 1
            self._first_skipped, self._last_skipped = self._first_skipped or number, number

    @property
    def skipped(self) -> Skipped:
        """What was left out so far."""
        return Skipped(self._skipped_lines, self._first_skipped or None, tuple(self.skipped_fields))

    def check_complete(self) -> None:
        """Raise InputError if a compressed file is truncated: an unknown amount is missing."""
        if self.breaks_off:
            advice = "copy it again, or unpack it with `gzip -dc` to check what is there"
            raise InputError(f"{self.path}: the compressed file ends too early; {advice}")

    def _is_longer_than(self, limit: int) -> bool:
        """Whether the contents exceed a limit. Parsing up to it would take many minutes."""
        if self._known_to_fit > limit:
            if _exceeds(self.content, limit):
                return True
            self._known_to_fit = limit
        return False

    @contextmanager
    def _open(self) -> Iterator[io.TextIOWrapper]:
        if self._is_longer_than(LONGEST_FILE):
            problem = f"the file is longer than {LONGEST_FILE:,} bytes"
            raise InputError(f"{self.path}: {problem}; split it")
        with self.content.open("rb") as file:
            is_compressed = file.peek(2)[:2] == _GZIP
            archive = _Decompressed(gzip.GzipFile(fileobj=file)) if is_compressed else None
            data = io.BufferedReader(archive) if archive else file
            head = data.peek(io.DEFAULT_BUFFER_SIZE)
            _refuse_other_archives(self.path, head)
            encoding = json.detect_encoding(head)
            errors = "surrogateescape" if encoding.startswith("utf-8") else "replace"
            # Lines are counted as `sed` counts them, unless only carriage returns end them.
            newline = None if b"\r" in head and b"\n" not in head else "\n"
            with io.TextIOWrapper(data, encoding, errors, newline) as text:
                yield text
            self.breaks_off |= archive is not None and archive.breaks_off


def _exceeds(path: Path, limit: int) -> bool:
    """Whether a regular file has more bytes than a limit, once it is decompressed."""
    size = path.stat().st_size if path.is_file() else 0
    if size * _MAX_COMPRESSION <= limit:
        return False
    with path.open("rb") as file:
        if file.peek(2)[:2] != _GZIP:
            return size > limit
        # The size in its trailer wraps around at 4 GiB. Any damage is reported by the reader.
        with suppress(gzip.BadGzipFile, EOFError, zlib.error), gzip.GzipFile(fileobj=file) as data:
            return data.seek(limit + 1) > limit
    return False


def _refuse_other_archives(path: Path, head: bytes) -> None:
    for name, beginning in _OTHER_ARCHIVES.items():
        if re.match(beginning, head, re.DOTALL):
            raise InputError(f"{path} is packed with {name}; unpack it first")


class _GivenLines(InputFile):
    def __init__(self, lines: Iterable[tuple[int, str]]) -> None:
        super().__init__(STANDARD_INPUT)
        self._lines = {number: text for number, text in lines if text}

    def __iter__(self) -> Iterator[tuple[int, str]]:
        return iter(self._lines.items())

    def head(self, length: int) -> str:
        numbers = range(1, max(self._lines, default=0) + 1)
        return "".join(f"{self._lines.get(number, '')}\n" for number in numbers)[:length]


def as_file(lines: Iterable[tuple[int, str]]) -> InputFile:
    """Numbered lines as a file, unless they are one."""
    return lines if isinstance(lines, InputFile) else _GivenLines(lines)


def check_text(number: int, text: str) -> None:
    """Raise BadLine if a string that begins in this line has bytes that are not UTF-8."""
    if not text.isascii() and (found := _NO_TEXT.search(text)):
        raise BadLine(number + text.count("\n", 0, found.start()), "the line is not UTF-8 text")


@contextmanager
def readable(path: Path) -> Iterator[InputFile]:
    """A file that can be read several times. Standard input (`-`) or a pipe is copied first."""
    with _stored(path) as file:
        try:
            yield file
        except BadLine as bad:
            if file.is_renumbered:
                raise BadLine(bad.line, f"{bad} ({BY_POSITION})") from None
            raise


@contextmanager
def _stored(path: Path) -> Iterator[InputFile]:
    if path != STANDARD_INPUT and not path.is_fifo():
        yield InputFile(path)
        return
    if path == STANDARD_INPUT and sys.stdin is None:
        raise InputError("standard input is closed; name a file")
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder, "input")
        opened = nullcontext(sys.stdin.buffer) if path == STANDARD_INPUT else path.open("rb")
        with opened as source, copy.open("wb") as target:
            while target.tell() <= LONGEST_FILE and (data := source.read(LONGEST_LINE)):
                target.write(data)
        if copy.stat().st_size > LONGEST_FILE:
            raise InputError(f"{path}: the input is longer than {LONGEST_FILE:,} bytes; split it")
        yield InputFile(path, copy)


def read_text(path: Path) -> str:
    """The whole text of a file. Raises InputError."""
    with at_its_place(path), readable(path) as file:
        text = file.text()
        check_text(1, text)
    return text
