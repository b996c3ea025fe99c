"""The times of a history, without any loss of digits.

Equal times count as concurrent, so rounding would hide violations. A float keeps only about a
quarter of a microsecond of a time since 1970.
"""

import math
import operator
import re
from collections.abc import Callable
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from decimal import MAX_PREC, Context, Decimal

from ionian.model_check.shared.inputs.input_lines import BadLine

_NUMBER = re.compile(r"-?\d+(\.\d+)?([eE][-+]?\d+)?", re.ASCII)
_FRACTION = re.compile(r"(?:(?<=\d\d:\d\d:\d\d)|(?<=[T ]\d{6}))[.,](\d+)", re.ASCII)
_OF_GO = re.compile(r" ([-+]\d{4})(?: [-+\w]{1,6})?(?: m=[-+][\d.]+)?$", re.ASCII)
"""The end of `2026-12-01 09:30:00.125 +0100 CET m=+0.5`. Each process counts `m` from its start."""
_OF_JAVA = re.compile(r"(Z|[-+]\d\d:\d\d)\[[-+\w/]+\]$", re.ASCII)
_SLASHES = re.compile(r"^(\d{4})/(\d\d)/", re.ASCII)
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_EXACT = Context(prec=MAX_PREC)


def _exactly(compare: Callable[[Decimal, Decimal], bool]) -> Callable[[ExactTime, object], bool]:
    def compared(time: ExactTime, other: object) -> bool:
        if isinstance(other, ExactTime):
            return compare(time.digits, other.digits)
        if isinstance(other, int | float):
            return compare(time.digits, Decimal(repr(other)))
        return NotImplemented  # type: ignore[no-any-return]  # as a comparison may

    return compared


class ExactTime(float):
    """A time with more digits than a float has. It is a float in sums, and exact in comparisons."""

    __slots__ = ("digits",)

    def __init__(self, digits: Decimal) -> None:
        self.digits = digits

    __lt__, __le__ = _exactly(operator.lt), _exactly(operator.le)
    __gt__, __ge__ = _exactly(operator.gt), _exactly(operator.ge)
    __eq__, __ne__ = _exactly(operator.eq), _exactly(operator.ne)
    __hash__ = float.__hash__


def exact_number(text: str) -> float:
    """The number in a string: a plain float if that has the same digits."""
    rounded = float(text)
    if not math.isfinite(rounded) or (repr(rounded) == text and "e" not in text):
        return rounded
    try:
        digits = Decimal(text)
    except ArithmeticError:  # the exponent has too many digits
        return math.nan
    is_short = abs(rounded) < 1 << 53 and digits == Decimal(repr(rounded))
    return rounded if is_short else ExactTime(digits)


def read_time(line: int, field: str, value: object) -> float:
    """A number, perhaps in quotes, or a date as seconds since 1970 (UTC by default)."""
    with suppress(ValueError, OverflowError):
        if isinstance(value, str):
            value = _of_text(value.strip())
        if isinstance(value, int | float) and not isinstance(value, bool) and math.isfinite(value):
            return value
    example = "2026-12-01T09:30:00.125Z"
    raise BadLine(line, f"{field} must be a time: a number, or a string such as {example}")


def _of_text(text: str) -> float:
    if _NUMBER.fullmatch(text):
        return int(text) if text.lstrip("-").isdigit() else exact_number(text)
    text = _OF_JAVA.sub(r"\1", _OF_GO.sub(r"\1", text))
    text = _SLASHES.sub(r"\1-\2-", text).removesuffix(" UTC")
    fraction = _FRACTION.search(text)
    moment = datetime.fromisoformat(_FRACTION.sub("", text, count=1))
    since = (moment if moment.tzinfo else moment.replace(tzinfo=UTC)) - _EPOCH
    seconds = Decimal(since // timedelta(microseconds=1)).scaleb(-6, _EXACT)
    return exact_number(str(_EXACT.add(seconds, Decimal(f"0.{fraction[1] if fraction else 0}"))))
