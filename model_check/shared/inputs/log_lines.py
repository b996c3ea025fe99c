"""Finds the JSON objects of a format among the lines of a log.

An object may fill its line, follow a prefix, or be in a field of the logger's own object or in a
quoted message. A line without such an object is other output, unless it has fragments of one.
"""

import json
import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from ionian.model_check.shared.inputs.file import InputFile, check_text
from ionian.model_check.shared.inputs.input_lines import BadLine, strict_json

type Fields = dict[str, Any]

NO_OBJECT = "the line is not a JSON object; write one complete object in each line"
_BEGINNING = re.compile(r'\{\s*"|(?<==)"')
"""The start of an object, or of a quoted value in `key="value"`."""
_LENIENT = json.JSONDecoder()
_MAX_FAILURES, _MAX_RECENT = 20, 2048


def why_unreadable(error: ValueError | RecursionError) -> str:
    """What to say of a line that Python's decoder has refused. It may be valid JSON."""
    if isinstance(error, RecursionError):
        return "the line is nested too deeply; use at most 100 levels of lists and objects"
    if "integer string conversion" in str(error):
        digits = sys.get_int_max_str_digits()
        return f"the line has a number of more than {digits} digits; write it as a string"
    return NO_OBJECT


class Enclosed(dict[str, Any]):
    """A record that shares its line with other content, which may belong to it.

    Attributes:
        path: The names of the enclosing fields, the outermost first.
        around: The other fields of the enclosing objects.
        text: The text before and after it.
    """

    def __init__(self, record: Fields) -> None:
        super().__init__(record)
        self.path: tuple[str, ...] = ()
        self.around: list[tuple[str, Any]] = []
        self.text = ""


@dataclass(frozen=True)
class Records:
    """How to recognize the objects of a format.

    Attributes:
        is_record: Whether an object is meant as one, even if it is malformed.
        remains: Finds a piece of one in a string that is not JSON.
        names: A line with no other fields than these is a record, too.
        parse_float: Reads a number with a fraction.
    """

    is_record: Callable[[Fields], bool]
    remains: re.Pattern[str]
    names: frozenset[str]
    parse_float: Callable[[str], object] = float

    def of_file(
        self, file: InputFile, on_other: Callable[[int, str], None] | None = None
    ) -> Iterator[tuple[int, Fields]]:
        """The records with their line numbers. The file notes what is left out. Raises BadLine."""
        return self.decoded(file, lambda _, record: record, on_other=on_other)

    def decoded[T](
        self,
        file: InputFile,
        decode: Callable[[int, Fields], T],
        quickly: Callable[[int, str], T | None] | None = None,
        on_other: Callable[[int, str], None] | None = None,
    ) -> Iterator[tuple[int, T]]:
        """The decoded records. Many lines of a trace repeat a recent one, and share its result.

        `quickly` gets each line first. It leaves the first record to `decode`. `on_other` gets
        each line without a record.
        """
        recent: dict[str, T] = {}
        for number, text in file:
            if quickly and (usual := quickly(number, text)) is not None:
                yield number, usual
            elif text in recent:
                yield number, recent[text]
            elif recent and number == file.unended and _ends_within_object(text):
                file.cut_off = number
            elif (record := self.of_line(number, text, file.skipped_fields)) is None:
                file.skip(number)
                if on_other is not None:
                    on_other(number, text)
            else:
                if len(recent) == _MAX_RECENT:
                    recent.clear()
                found = recent[text] = decode(number, record)
                yield number, found

    def of_line(self, number: int, text: str, skipped: dict[str, None]) -> Fields | None:
        """The record in a line; None for other output. Adds the fields around it to `skipped`."""
        if text[0] == "{" and text.isascii():
            try:
                found: Fields = strict_json(number, text, self.parse_float)
                if self.is_record(found) or (self.names and found.keys() <= self.names):
                    return found
            except ValueError, RecursionError, BadLine:
                pass  # that is a fault only if the line is meant as a record
        try:
            records = list(self._in_text(number, text, skipped, 0))
        except (ValueError, RecursionError) as error:
            check_text(number, text)
            raise BadLine(number, why_unreadable(error)) from None
        if len(records) > 1:
            fix = "write one in each line, or the whole file as one array"
            raise BadLine(number, f"the line has {len(records)} objects; {fix}")
        return records[0] if records else None

    def _in_text(
        self, number: int, text: str, skipped: dict[str, None], depth: int
    ) -> Iterator[Enclosed]:
        """Raises ValueError if the text has a damaged record."""
        rest, done, has_record = [], 0, False
        for start, end, value in json_values(text):
            rest.append(text[done:start])
            done = end
            if any(self._in_value(number, value, {}, depth)):
                has_record = True
                check_text(number, text[start:end])
                exact = strict_json(number, text[start:end], self.parse_float)
                for record in self._in_value(number, exact, skipped, depth):
                    record.text += f" {text[:start]} {text[end:]}"
                    yield record
        others = " ".join([*rest, text[done:]])
        is_torn = has_record and ('{"' in others or others.count("{") != others.count("}"))
        is_an_end = '":' in others or (depth == 0 and '"' in text and text.endswith("}"))
        is_torn |= is_an_end and others.count("}") > others.count("{")
        if is_torn or self.remains.search(others) or (depth == 0 and others.startswith('{"')):
            raise ValueError(text)

    def _in_value(
        self, number: int, value: object, skipped: dict[str, None], depth: int
    ) -> Iterator[Enclosed]:
        if isinstance(value, str) and '"' in value:
            yield from self._in_text(number, value, skipped, depth + 1)
        elif isinstance(value, dict) and self.is_record(value):
            yield Enclosed(value)
        elif isinstance(value, list):
            for inner in value:
                yield from self._in_value(number, inner, skipped, depth + 1)
        elif isinstance(value, dict):
            for name, inner in value.items():
                for record in self._in_value(number, inner, skipped, depth + 1):
                    skipped.update(dict.fromkeys(other for other in value if other != name))
                    record.path = (name, *record.path)
                    record.around += [field for field in value.items() if field[0] != name]
                    yield record


def json_values(text: str) -> Iterator[tuple[int, int, object]]:
    """The objects and quoted values in a string, each with its beginning and its end."""
    end = failures = 0
    while failures < _MAX_FAILURES and (found := _BEGINNING.search(text, end)):
        try:
            value, end = _LENIENT.raw_decode(text, found.start())
        except json.JSONDecodeError:
            end, failures = found.start() + 1, failures + 1
        else:
            yield found.start(), end, value


def _ends_within_object(text: str) -> bool:
    """Whether a line lacks nothing but its end, as a killed process leaves it."""
    end = 0
    while found := _BEGINNING.search(text, end):
        try:
            _, end = _LENIENT.raw_decode(text, found.start())
        except json.JSONDecodeError as error:
            return error.msg.startswith("Unterminated") or not re.search(
                r'[\s,:"{}]', text[error.pos :]
            )
        except ValueError, RecursionError:
            return False
    return text.endswith("{") and end == 0
