"""Shared parts of the trace decoders: typed fields."""

from collections.abc import Mapping
from typing import Any

from ionian.model_check.shared.inputs.input_lines import BadLine, quoted, strict_json
from ionian.model_check.shared.inputs.log_lines import NO_OBJECT, why_unreadable

GREATEST = (1 << 63) - 1


def json_object(line: int, source: str) -> dict[str, Any]:
    """The JSON object of a line.

    Raises BadLine if there is none, if a key appears twice, or if a number is NaN or infinite.
    """
    try:
        found = strict_json(line, source)
    except (ValueError, RecursionError) as error:
        raise BadLine(line, why_unreadable(error)) from None
    if not isinstance(found, dict):
        raise BadLine(line, NO_OBJECT)
    return found


def field[T](line: int, found: Mapping[str, Any], name: str, kind: type[T], where: str = "") -> T:
    """A field of a given type.

    Raises BadLine if it is missing or has another type. For a list, null is the empty list, as Go
    writes a nil slice.
    """
    value = found.get(name)
    if type(value) is kind:
        return value
    if value is None and kind is list and name in found:
        return kind()
    if not isinstance(value, kind) or (kind is int and isinstance(value, bool)):
        words = {
            dict: "an object",
            list: "a list",
            bool: "true or false",
            str: "text",
            int: "a number",
        }
        raise BadLine(
            line,
            where + name,
            f"must be {words[kind]}; got {quoted(value)}"
            if name in found
            else f"is missing; it must be {words[kind]}",
        )
    return value


def number(line: int, found: Mapping[str, Any], name: str, where: str = "") -> int:
    """A field that is a number from 0 to 2⁶³ - 1."""
    value = found.get(name)
    if type(value) is not int:
        value = field(line, found, name, int, where)
    if not 0 <= value <= GREATEST:
        raise BadLine(line, where + name, f"must be from 0 to 2⁶³ - 1; got {quoted(value)}")
    return value


def one_of(
    line: int, found: Mapping[str, Any], name: str, choices: tuple[str, ...], where: str = ""
) -> str:
    """A field with one of the strings in `choices`."""
    value: str = found.get(name, "")
    if value not in choices:
        field(line, found, name, str, where)
        raise BadLine(
            line, where + name, f"must be one of {', '.join(choices)}; got {quoted(value)}"
        )
    return value
