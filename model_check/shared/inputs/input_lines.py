"""What the readers of traces and histories share: strict JSON, and errors with file and line."""

import functools
import gzip
import json
import zlib
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ionian.model_check.shared.words import printable
from ionian.spec.language import IonianError

LONGEST_LINE = 1 << 20
"""In bytes."""


class InputError(IonianError):
    """A trace or a history that cannot be read: `file:line: what is wrong`."""

    def __init__(self, message: str, file: str = "", line: int = 0) -> None:
        self.message, self.file, self.line = message, file, line
        place = f"{file}:{line}" if line else file
        super().__init__(f"{place}: {message}" if place else message)


class BadLine(Exception):
    """A malformed line. If a field is wrong, the message begins with its name."""

    def __init__(self, line: int, *words: str) -> None:
        self.line = line
        super().__init__(" ".join(words))


@contextmanager
def at_its_place(path: Path) -> Iterator[str]:
    """Turn BadLine and errors of reading into an InputError that names the file.

    Gives the file's name in a form that can be printed.
    """
    name = str(path).encode("utf-8", "backslashreplace").decode()
    try:
        yield name
    except BadLine as bad:
        raise InputError(str(bad), name, bad.line) from None
    except gzip.BadGzipFile, EOFError, zlib.error:
        raise InputError("cannot be decompressed: the file is damaged or cut off", name) from None
    except OSError as error:
        raise InputError(f"cannot be read: {error.strerror}", name) from None


def quoted(value: object) -> str:
    """A value as the file shows it, shortened if it is long."""
    return printable.as_json(value, 40, head=37)


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    found = dict(pairs)
    if len(found) < len(pairs):
        twice, _ = Counter(key for key, _ in pairs).most_common(1)[0]
        raise BadLine(0, quoted(twice), "appears twice in one object")
    return found


def _no_number(word: str) -> None:
    raise BadLine(0, word, "is not a number in JSON")


@functools.cache  # creating a decoder takes as long as reading a short line
def _decoder(parse_float: Callable[[str], object]) -> json.JSONDecoder:
    return json.JSONDecoder(
        object_pairs_hook=_unique, parse_constant=_no_number, parse_float=parse_float
    )


def strict_json(line: int, source: str, parse_float: Callable[[str], object] = float) -> Any:
    """Like `json.loads`, but raises BadLine for a repeated key, NaN or an infinite number."""
    try:
        if source[:1] == "{":
            found, end = _decoder(parse_float).raw_decode(source)
            if end == len(source):
                return found
        return _decoder(parse_float).decode(source)
    except BadLine as bad:
        raise BadLine(line, str(bad)) from None
