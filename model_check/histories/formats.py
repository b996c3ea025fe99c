"""Decodes recorded histories: those of Jepsen, and Ionian's own NDJSON.

`docs/reference/file-formats.md` describes the formats. For any file, a decoder returns a
history of the model or raises InputError with file and line.
"""

import json
import re
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import islice
from pathlib import Path
from typing import Any, Final, Protocol

from ionian.model_check.histories.clock_checks import check_units, doubts_about_clock
from ionian.model_check.histories.cut_lines import lost_update
from ionian.model_check.histories.history import Fault, History, LostUpdate, Operation, shown
from ionian.model_check.histories.jepsen import paired
from ionian.model_check.histories.jepsen_files import json_events, logged_events, stored_events
from ionian.model_check.histories.keys import KeyField
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.other_lines import OtherLines
from ionian.model_check.histories.times import exact_number, read_time
from ionian.model_check.histories.values import KeyNames, read_value
from ionian.model_check.shared.inputs.detection import Format, detect, field_pattern, names_pattern
from ionian.model_check.shared.inputs.extra_fields import Sorted, flattened, sorted_fields
from ionian.model_check.shared.inputs.field_names import (
    NOTE,
    as_flag,
    as_integer,
    as_word,
    known_fields,
)
from ionian.model_check.shared.inputs.file import InputFile, as_file, readable
from ionian.model_check.shared.inputs.input_lines import BadLine, InputError, at_its_place, quoted
from ionian.model_check.shared.inputs.log_lines import Enclosed, Fields, Records
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import abridged, listed
from ionian.page_paths import with_paths

MAX_OPERATIONS = 1_000_000
_LINES_SEARCHED, _FIELDS_SHOWN = 100, 10

type Lines = Iterable[tuple[int, str]]


def read_history(
    path: Path | str,
    format_name: str | None,
    model: Model,
    *,
    key_field: str | None = None,
    missing_key: str | None = None,
    timeout: float | None = None,
) -> History:
    """Read the history in a file, or on standard input if the path is `-`.

    Without a format name, the contents decide.

    `key_field` names the field with the keys, if that is not `key`; "none" says that there is none.
    `missing_key` is the key of the operations that lack one.
    Raises InputError if the file is unreadable or malformed, or if an operation does not belong to
    the model, and OutOfTime if reading takes more than `timeout` seconds.
    """
    path = Path(path)
    operations, faults = [], []
    with at_its_place(path) as name, readable(path) as file:
        if timeout is not None:  # the wait for the end of a pipe does not count
            file.deadline = time.monotonic() + timeout
        format_name = _format_of(file, format_name)
        keys = KeyField(key_field, missing_key)
        for operation in FORMATS[format_name](file, keys):
            file.check_time()  # EDN is not read by lines
            if isinstance(operation, Fault):
                faults.append(operation)
                continue
            fault = model.fault(operation)
            if fault:
                raise BadLine(operation.line, fault)
            operations.append(operation)
            if len(operations) > MAX_OPERATIONS:
                raise BadLine(
                    operation.line,
                    f"more than {MAX_OPERATIONS:,} operations; split the history by key",
                )
        file.check_complete()
        if not operations:
            raise InputError(_why_no_operations(file, format_name), name)
        operations.sort(key=lambda o: (o.line, o.invoked))
        keys.check()
        operations = keys.completed(operations, model.read)
        check_units(operations)
        lost = _lost_update(file, model, keys) if format_name == "ionian" else None
    doubts = (*doubts_about_clock(operations), *keys.doubts(), *_doubts_about_end(file))
    reading = file.skipped, file.cut_off, file.is_renumbered, doubts, file.may_be_cut_off
    history = History(name, operations, faults, format_name, *reading)
    return replace(history, lost_update=lost, possible_keys=keys.possible_keys())


def _lost_update(file: InputFile, model: Model, keys: KeyField) -> LostUpdate | None:
    if file.cut_off is None:
        return None
    text = next((text for number, text in file if number == file.cut_off), "")
    return lost_update(file.cut_off, text, model, keys.field)


def _why_no_operations(file: InputFile, format_name: str) -> str:
    """A file with other content is not incomplete: it has a format that Ionian does not read."""
    if not file.skipped.lines:
        return "the file has no operations; is it complete?"
    needed = "client, operation, arguments, invoked, returned, outcome and result"
    jepsen = "process, type, f and value"
    needs = f"an operation needs the fields {needed}, or Jepsen's {jepsen}"
    if format_name != "ionian":
        needs = f"an event needs the fields {jepsen}"
    found = f", only {file.skipped}"
    for number, text in islice(file, _LINES_SEARCHED):
        if fields := _field_names(text):
            names = listed(abridged([quoted(field) for field in fields], _FIELDS_SHOWN))
            found = f": line {number} has the field{'s' * (len(fields) > 1)} {names}"
            break
    page = with_paths("docs/reference/file-formats.md")
    return f"the file has no operations{found}; {needs} ({page})"


def _field_names(text: str) -> list[str]:
    """The fields of the first JSON object in a line."""
    try:
        found, _ = json.JSONDecoder().raw_decode(text, text.index("{"))
    except ValueError, RecursionError:
        return []
    return list(found)


def _doubts_about_end(file: InputFile) -> list[Caveat]:
    if file.may_be_cut_off is None:
        return []
    what = f"the value at the end of line {file.may_be_cut_off} is complete; no line break follows"
    return [Caveat("assumed", what)]


def _format_of(file: InputFile, named: str | None) -> str:
    found = detect(file, among=[form for form in Format if form.is_history]) or detect(file)
    if found is not None and not found.is_history:
        raise InputError(f"{file.path} is not a history, but {found.advice}")
    own = "ionian" if found in (Format.HISTORY, None) else "jepsen"
    if found and named and (named == "ionian") != (own == "ionian"):
        raise InputError(f"{file.path} is {found.value}; leave out --format {named}")
    return named or own


def _jepsen(lines: Lines, keys: KeyField | None = None) -> Iterator[Operation | Fault]:
    """The log of a test, or its history in EDN or JSON."""
    file, keys = as_file(lines), keys or KeyField()
    match detect(file, among=(Format.EDN, Format.JEPSEN_JSON, Format.JEPSEN_LOG)):
        case Format.EDN:
            events = stored_events(file, keys.name or "")
        case Format.JEPSEN_JSON:
            events = json_events(file, keys.name or "")
        case _:
            events = logged_events(file)
    return paired(events, keys, file.skipped_fields)


_REQUIRED: Final = frozenset(("client", "operation", "arguments", "invoked", "outcome"))
_OF_OPERATIONS: Final = _REQUIRED | {"key", "returned", "result", NOTE}
_OF_FAULTS: Final = frozenset(("fault", "at", "until", NOTE))
_OUTCOMES: Final = ("ok", "fail", "unknown")
_READS: Final = ("read", "get")


def _is_record(found: Fields) -> bool:
    names = set(map(str.lower, found))
    return "fault" in names or "invoked" in names or len(names & _REQUIRED) > 2


_PIECES = (
    field_pattern("client|operation|arguments|invoked|returned|outcome|result")
    + r'|^\{$|\{"\w*"?$|'
)
_PIECES += names_pattern("operation", "invoked", "outcome")
_RECORDS = Records(
    _is_record, re.compile(_PIECES, re.IGNORECASE), _OF_OPERATIONS - {NOTE}, exact_number
)
_LAYOUT = "as JSON with the fields client, operation, arguments, invoked, returned and outcome"


def _ionian(lines: Lines, keys: KeyField | None = None) -> Iterator[Operation | Fault]:
    """One JSON object for each operation or fault, in any order."""
    file, keys = as_file(lines), keys or KeyField()
    names = KeyNames("key")
    line = 0
    has_prefixes = False
    other_lines = OtherLines(_LAYOUT, {*_OF_OPERATIONS, keys.field})
    for line, found in _RECORDS.of_file(file, other_lines.add_other):
        has_prefixes = has_prefixes or (isinstance(found, Enclosed) and not found.text.isspace())
        own = set(map(str.lower, found))
        if "fault" in own and own.isdisjoint(("operation", "invoked")):
            yield _ionian_fault(line, known_fields(line, found, _OF_FAULTS, file.skipped_fields))
            continue
        fields = sorted_fields(line, found, _OF_OPERATIONS, file.skipped_fields, keys.name or "")
        data = fields.known
        if missing := sorted(_REQUIRED - data.keys()):
            raise BadLine(line, f"missing field{'s' * (len(missing) > 1)} {', '.join(missing)}")
        is_answered = as_word(data["outcome"], _OUTCOMES) == "ok"
        answered = str(data["operation"]) if is_answered else None
        others = _may_hold_key(fields, keys)
        key = keys.key(line, data.get("key"), others, answered=answered)
        operation = _ionian_operation(line, data, names.of(line, key), keys.kept(others))
        if "result" not in data and is_answered and operation.function in _READS:
            # Go's `omitempty` leaves out 0, "" and null alike.
            raise BadLine(line, "missing field result; write what the read returned, or null")
        other_lines.add_operation(data["client"], found)
        yield operation
    other_lines.check()
    if has_prefixes and file.cut_off is None and file.unended not in (None, line):
        file.cut_off = file.unended  # it may have ended within its prefix


def _may_hold_key(fields: Sorted, keys: KeyField) -> Fields:
    """The skipped fields. The note is the user's own, unless it is plainly meant."""
    if NOTE not in fields.known:
        return fields.others
    noted = flattened([(NOTE, fields.known[NOTE])])
    return fields.others | {name: v for name, v in noted if name in (keys.name, f"{NOTE}.key")}


def _ionian_fault(line: int, data: dict[str, Any]) -> Fault:
    if "at" not in data:
        raise BadLine(line, "missing field at")
    if not isinstance(data["fault"], str):
        raise BadLine(line, 'fault must be a string, such as "n2 down"')
    at, until = (
        read_time(line, "at", data["at"]),
        read_time(line, "until", data.get("until", data["at"])),
    )
    if until < at:
        raise BadLine(line, "the fault ended before it began: until is less than at")
    return Fault(data["fault"], at, until)


def _ionian_operation(
    line: int, data: dict[str, Any], key: str | None, others: tuple[tuple[str, str], ...]
) -> Operation:
    client, function = data["client"], data["operation"]
    outcome = as_word(data["outcome"], _OUTCOMES)
    client = as_integer(client) if isinstance(client, float) else client
    arguments = [] if data["arguments"] is None else data["arguments"]
    if isinstance(client, bool) or not isinstance(client, (int, str)):
        raise BadLine(line, "client must be a number or a string")
    if not isinstance(function, str):
        raise BadLine(line, "operation must be a string")
    if outcome not in _OUTCOMES:
        raise BadLine(line, "outcome must be ok, fail or unknown")
    if not isinstance(arguments, list):
        raise BadLine(line, "arguments must be a list")
    invoked, returned = read_time(line, "invoked", data["invoked"]), None
    if outcome == "ok":
        returned = read_time(line, "returned", data.get("returned"))
        if returned < invoked:
            why = "returned is less than invoked; write both as times of one clock, in one unit"
            raise BadLine(line, f"the operation returned before it was invoked: {why}")
    function = function.lower()
    result = as_flag(data.get("result")) if function == "cas" else data.get("result")
    return Operation(
        client=shown(client) if isinstance(client, str) else str(client),
        function=function,
        key=key,
        arguments=tuple(read_value(line, value) for value in arguments),
        outcome=outcome,
        result=result if isinstance(result, bool) else read_value(line, result),
        invoked=invoked,
        returned=returned,
        line=line,
        others=others,
    )


class Decoder(Protocol):
    """Reads the lines of one format."""

    def __call__(self, lines: Lines, keys: KeyField | None = None) -> Iterator[Operation | Fault]:
        """The operations and the faults. Raises BadLine."""


FORMATS: Final[Mapping[str, Decoder]] = {"jepsen": _jepsen, "kv": _jepsen, "ionian": _ionian}
