"""Splits a JSON document into its events: an array of objects, or objects over several lines.

The readers take one object in each line, so each object becomes one. It gets the number of the
line in which it begins. If that number is taken, as in an array on one line, it gets the next one.
"""

import json
import re
from collections.abc import Iterator

from ionian.model_check.shared.inputs.input_lines import BadLine

BEGINNING = re.compile(r'(?:[^{\n]*\n)*?[ \t]*\[\s*\{\s*"|\s*\{[ \t\r]*\n\s*"')
"""Other output, such as a comment, may precede an array."""
_SEPARATOR = re.compile(r"[\s,\ufeff]*")
_ARRAY = re.compile(r'\[(?=\s*(?:\{\s*"|\]))')
_OPEN_OBJECT = re.compile(r"\{[ \t\r]*\n")
_LINE_END = re.compile(r"\s*\n\s*")
_LENIENT = json.JSONDecoder()


class Document:
    """The objects of a document as numbered lines. Whatever else it has stays a line of its own.

    Attributes:
        unended: The number of a last part without a line break after it.
        is_renumbered: Whether some number is not that of a line of the file.
        is_unclosed: Whether an array lacks its end.
    """

    def __init__(self, text: str) -> None:
        self._text = text
        self.unended: int | None = None
        self.is_renumbered = self.is_unclosed = False

    def __iter__(self) -> Iterator[tuple[int, str]]:
        text, line, number, counted = self._text, 1, 0, 0
        for start, end in self._parts():
            line, counted = line + text.count("\n", counted, start), start
            number = max(number + 1, line)
            self.is_renumbered |= number != line
            if end == len(text):
                self.unended = number
            yield number, _LINE_END.sub(" ", text[start:end]).strip()

    def _parts(self) -> Iterator[tuple[int, int]]:
        text, at, in_array = self._text, 0, False
        while (at := _after(_SEPARATOR, text, at)) < len(text):
            if text[at] == "]" if in_array else _ARRAY.match(text, at):
                at, in_array = at + 1, not in_array
                continue
            end = self._end_of_part(at, in_array)
            yield at, end
            at = end
        self.is_unclosed = in_array

    def _end_of_part(self, start: int, in_array: bool) -> int:
        """The end of an object. For anything else, the end of the line, which the reader checks."""
        text = self._text
        try:
            if in_array or _OPEN_OBJECT.match(text, start):
                value, end = _LENIENT.raw_decode(text, start)
                if isinstance(value, dict) or text[end : end + 1] in ",]":
                    return end
        except json.JSONDecodeError as error:
            if _OPEN_OBJECT.match(text, start):
                raise BadLine(error.lineno, f"not JSON, from column {error.colno} on") from None
        except ValueError, RecursionError:
            pass  # a number is too long, or the object is too deep
        end = text.find("\n", start)
        return len(text) if end < 0 else end


def _after(pattern: re.Pattern[str], text: str, start: int) -> int:
    found = pattern.match(text, start)
    return found.end() if found else start
