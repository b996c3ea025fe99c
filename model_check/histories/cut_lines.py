"""What the incomplete last line of a history may hide.

A violation counts only if no completion of that line removes it.

In Jepsen's formats, the order of the lines is that of the events. So a lost last line only makes
an outcome unknown, which allows more orders. But a number at the very end may have lost digits.

In Ionian's format, the lines have any order. The lost line may be an update that began at any time,
except as far as its complete fields say otherwise.
"""

import json
import math
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ionian.model_check.histories.history import History, LostUpdate, Operation, shown
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.times import exact_number, read_time
from ionian.model_check.histories.values import KeyNames, read_value
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.shared.inputs.log_lines import Fields
from ionian.model_check.shared.words.caveats import Caveat

_MAX_TRIES = 20


def lost_update(line: int, text: str, model: Model, key_field: str) -> LostUpdate | None:
    """The update that a cut-off line in Ionian's format may be. None if it can be no update."""
    fields = _complete_fields(text)
    function = str(fields.get("operation")).lower()
    if function == model.read or (text.startswith('{"fault"') and "operation" not in fields):
        return None
    lost = LostUpdate()
    # A field that cannot be read rules nothing out.
    with suppress(BadLine):
        lost = replace(lost, key=KeyNames(key_field).of(line, fields.get(key_field.lower())))
        if isinstance(fields.get("arguments"), list):
            arguments = tuple(read_value(line, value) for value in fields["arguments"])
            invoked = -math.inf
            if "invoked" in fields:
                invoked = read_time(line, "invoked", fields["invoked"])
            who = shown(fields["client"]) if type(fields.get("client")) in (int, str) else "unknown"
            update = Operation(who, function, None, arguments, "unknown", None, invoked, None, line)
            lost = replace(lost, operation=None if model.fault(update) else update)
    return lost


def _complete_fields(text: str) -> Fields:
    """The fields of the line's outermost object that a comma follows."""
    start = text.find("{")
    end = len(text)
    for _ in range(_MAX_TRIES):
        end = text.rfind(",", 0, end)
        if not 0 <= start < end:
            break
        with suppress(ValueError, RecursionError):
            found = json.loads(text[start:end] + "}", parse_float=exact_number)
            return {name.lower(): value for name, value in found.items()}
    return {}


def without_open_read(operations: Sequence[Operation], line: int | None) -> list[Operation]:
    """Only a read takes its value from the line of its response."""
    return [o for o in operations if line is None or o.returned_line != line or o.arguments]


def doubt_about_last_line(history: History) -> Caveat:
    """The caveat for a violation that the last line can remove."""
    if history.lost_update is not None:
        what = f"line {history.cut_off_line} is cut off, and may be the missing update"
        fix = "complete the line; if it had no effect, delete it to see the violation"
    else:
        what = f"line {history.open_line} has no line end, so its value may be cut off"
        fix = "if the line is complete, end it: the history is then not linearizable"
    return Caveat("skipped", what, fix=fix, effect="not_green")
