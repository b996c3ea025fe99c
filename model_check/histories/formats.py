"""Decodes recorded histories: those of Jepsen, and Ionian's own NDJSON.

`docs/histories.md` describes the formats. For any file, a decoder returns a history of the model or raises InputError with file and line.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, Final

from model_check.behaviour.input_lines import BadLine, InputError, at_its_place
from model_check.behaviour.inputs.detection import Format, detect, field_pattern, names_pattern
from model_check.behaviour.inputs.file import InputFile, as_file, readable
from model_check.behaviour.inputs.log_lines import Fields, Records
from model_check.behaviour.inputs.spelling import NOTE, as_flag, as_integer, as_word, known_fields
from model_check.histories.history import Fault, History, Operation, Value, shown
from model_check.histories.jepsen import paired, read_value
from model_check.histories.jepsen_files import logged_events, stored_events
from model_check.histories.models import Model
from model_check.histories.times import ExactTime, exact_number, read_time

MOST_OPERATIONS = 1_000_000

Lines = Iterable[tuple[int, str]]


def read_history(path: Path, format_name: str | None, model: Model) -> History:
    """Read the history in a file, or on standard input if the path is `-`. Without a format name, the contents decide.

    Raises InputError if the file is unreadable or malformed, or if an operation does not belong to the model.
    """
    operations, faults = [], []
    with at_its_place(path) as name, readable(path) as file:
        format_name = _format_of(file, format_name)
        for operation in FORMATS[format_name](file):
            if isinstance(operation, Fault):
                faults.append(operation)
                continue
            fault = model.fault(operation)
            if fault:
                raise BadLine(operation.line, fault)
            operations.append(operation)
            if len(operations) > MOST_OPERATIONS:
                raise BadLine(operation.line, f"more than {MOST_OPERATIONS:,} operations; split the history by key")
        file.check_complete()
    if not operations:
        others = f", only {file.skipped}" if file.skipped.lines else ""
        raise InputError(f"the file has no operations{others}; is it complete?", name)
    operations.sort(key=lambda o: (o.line, o.invoked))
    return History(name, operations, faults, format_name, file.skipped, file.cut_off)


def _format_of(file: InputFile, named: str | None) -> str:
    found = detect(file, among=[form for form in Format if form.is_history]) or detect(file)
    if found is not None and not found.is_history:
        raise InputError(f"{file.path} is not a history, but {found.advice}")
    own = "ionian" if found in (Format.HISTORY, None) else "jepsen"
    if found and named and (named == "ionian") != (own == "ionian"):
        raise InputError(f"{file.path} is {found.value}; leave out --format {named}")
    return named or own


def _jepsen(lines: Lines) -> Iterator[Operation | Fault]:
    """The log of a test, or its history in EDN."""
    file = as_file(lines)
    is_edn = detect(file, among=(Format.EDN, Format.JEPSEN_LOG)) is Format.EDN
    return paired(stored_events(file) if is_edn else logged_events(file))


_REQUIRED: Final = frozenset(("client", "operation", "arguments", "invoked", "outcome"))
_OF_OPERATIONS: Final = _REQUIRED | {"key", "returned", "result", NOTE}
_OF_FAULTS: Final = frozenset(("fault", "at", "until", NOTE))
_OUTCOMES: Final = ("ok", "fail", "unknown")


def _is_record(found: Fields) -> bool:
    names = set(map(str.lower, found))
    return "fault" in names or "invoked" in names or len(names & _REQUIRED) > 2


_PIECES = field_pattern("client|operation|arguments|invoked|returned|outcome|result") + r'|^\{$|\{"\w*"?$|'
_PIECES += names_pattern("operation", "invoked", "outcome")
_RECORDS = Records(_is_record, re.compile(_PIECES, re.IGNORECASE), _OF_OPERATIONS - {NOTE}, exact_number)


def _ionian(lines: Lines) -> Iterator[Operation | Fault]:
    """One JSON object for each operation or fault, in any order."""
    file = as_file(lines)
    with_key = may_hide_key = 0
    for line, found in _RECORDS.of_file(file):
        names = set(map(str.lower, found))
        is_fault = "fault" in names and names.isdisjoint(("operation", "invoked"))
        data = known_fields(line, found, _OF_FAULTS if is_fault else _OF_OPERATIONS, file.skipped_fields)
        if missing := sorted(({"at"} if is_fault else _REQUIRED) - names):
            raise BadLine(line, f"missing field{'s' * (len(missing) > 1)} {', '.join(missing)}")
        if is_fault:
            yield _ionian_fault(line, data)
            continue
        operation = _ionian_operation(line, data)
        if len(data) < len(found) and "result" not in data and (operation.function, operation.outcome) == ("read", "ok"):
            # One of the other fields may be meant.
            raise BadLine(line, "missing field result; write what the read returned, or null")
        with_key = with_key or (line if operation.key is not None else 0)
        may_hide_key = may_hide_key or (line if len(data) < len(found) and "key" not in data else 0)
        if with_key and may_hide_key:
            raise BadLine(may_hide_key, f"missing field key, which line {with_key} has; write the key, or null")
        yield operation


def _ionian_fault(line: int, data: dict[str, Any]) -> Fault:
    if not isinstance(data["fault"], str):
        raise BadLine(line, 'fault must be a string, such as "n2 down"')
    at, until = read_time(line, "at", data["at"]), read_time(line, "until", data.get("until", data["at"]))
    if until < at:
        raise BadLine(line, "the fault ended before it began: until is less than at")
    return Fault(data["fault"], at, until)


def _value(line: int, value: Any) -> Value:
    """A value. `1.0` is the number 1, but `"1"` stays a text."""
    return read_value(line, value if isinstance(value, str | ExactTime) else as_integer(value))


def _ionian_operation(line: int, data: dict[str, Any]) -> Operation:
    client, function, key, outcome = data["client"], data["operation"], data.get("key"), as_word(data["outcome"], _OUTCOMES)
    client = as_integer(client) if isinstance(client, float) else client
    arguments = [] if data["arguments"] is None else data["arguments"]
    if isinstance(client, bool) or not isinstance(client, (int, str)):
        raise BadLine(line, "client must be a number or a string")
    if not isinstance(function, str) or not isinstance(key, (str, type(None))):
        raise BadLine(line, "operation must be a string, and key a string or null")
    if outcome not in _OUTCOMES:
        raise BadLine(line, "outcome must be ok, fail or unknown")
    if not isinstance(arguments, list):
        raise BadLine(line, "arguments must be a list")
    invoked, returned = read_time(line, "invoked", data["invoked"]), None
    if outcome == "ok":
        returned = read_time(line, "returned", data.get("returned"))
        if returned < invoked:
            raise BadLine(line, "the operation returned before it was invoked: returned is less than invoked")
    function = function.lower()
    result = as_flag(data.get("result")) if function == "cas" else data.get("result")
    return Operation(
        client=shown(client) if isinstance(client, str) else str(client),
        function=function,
        key=key,
        arguments=tuple(_value(line, value) for value in arguments),
        outcome=outcome,
        result=result if isinstance(result, bool) else _value(line, result),
        invoked=invoked,
        returned=returned,
        line=line,
    )


FORMATS: Final[Mapping[str, Callable[[Lines], Iterator[Operation | Fault]]]] = {"jepsen": _jepsen, "kv": _jepsen, "ionian": _ionian}
