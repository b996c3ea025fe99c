"""The values and the keys of operations, as JSON and EDN write them."""

import math
import re
from decimal import Decimal

from ionian.model_check.histories.edn import Keyword, Other
from ionian.model_check.histories.history import Value
from ionian.model_check.histories.times import ExactTime, exact_number
from ionian.model_check.shared.inputs.input_lines import BadLine

_DECIMAL = re.compile(r"([-+]?[0-9]+(?:\.[0-9]*)?(?:[eE][-+]?[0-9]+)?)M?")
_DIGITS_OF_A_FLOAT, _LONGEST_INTEGER = 17, 100


def read_value(line: int, value: object) -> Value:
    """A value that a register or a key may hold, as far as this is known without the model.

    `1.0` is the number 1, but `"1"` stays a string. The keyword `:a` is the string `":a"`.
    """
    if value is None or type(value) is int or type(value) is str:
        return value
    value = _plain(value)
    if isinstance(value, Keyword):
        return f":{value}"
    if isinstance(value, int | float | str) and not isinstance(value, bool):
        return value
    raise BadLine(line, "a value must be a number, a string, a keyword or nothing (nil, null)")


def _plain(value: object) -> object:
    """A number in the one form in which equal numbers are equal. Anything else stays as it is."""
    if isinstance(value, Other) and len(value.text) < _LONGEST_INTEGER:
        found = _DECIMAL.fullmatch(value.text)
        value = exact_number(found[1]) if found else value
    if not isinstance(value, float):
        return value
    if not math.isfinite(value):
        return Other(str(value))
    digits = value.digits if isinstance(value, ExactTime) else Decimal(repr(value))
    if digits.adjusted() < _LONGEST_INTEGER and digits == digits.to_integral_value():
        return int(digits)
    # Libraries print the float 0.1 as 0.1 or as 0.10000000000000001.
    return float(value) if len(digits.as_tuple().digits) <= _DIGITS_OF_A_FLOAT else value


class KeyNames:
    """Gives each key of a history its name. Keys that differ never get the same one."""

    def __init__(self, field: str) -> None:
        self._field = field
        self._first: dict[str, tuple[type, int]] = {}

    def of(self, line: int, key: object) -> str | None:
        """The name of a key; None for no key. Raises BadLine."""
        if key is None:
            return None
        key = key if type(key) is str else _plain(key)
        if isinstance(key, bool) or not isinstance(key, int | float | str):
            raise BadLine(line, f"{self._field} must be a string, a number or null")
        name = str(key.digits if isinstance(key, ExactTime) else key)
        kind, first_line = self._first.setdefault(name, (type(key), line))
        if kind is not type(key):
            raise BadLine(line, f"the key differs from that of line {first_line} only in its type")
        return name
