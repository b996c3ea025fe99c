"""Finds the events in the files of Jepsen, Knossos and Maelstrom: EDN, JSON, or lines of a log."""

import re
from collections.abc import Iterable, Iterator, Mapping
from copy import copy
from dataclasses import dataclass, field

from ionian.model_check.histories.edn import CLOSING, Edn, EdnError, Keyword, Reader, Unfinished
from ionian.model_check.histories.other_lines import OtherLines
from ionian.model_check.histories.times import exact_number
from ionian.model_check.shared.inputs.detection import field_pattern, names_pattern
from ionian.model_check.shared.inputs.extra_fields import fields_of_text, sorted_fields
from ionian.model_check.shared.inputs.field_names import as_integer
from ionian.model_check.shared.inputs.file import InputFile, check_text
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.shared.inputs.log_lines import Enclosed, Fields, Records

NEMESIS = "nemesis"

_NAME = re.compile(r"[\w.*+!?<>=/-]{1,60}", re.ASCII)
_COLOUR = re.compile(r"\x1b\[[0-9;]*m")
_TYPE = ":(?:invoke|ok|fail|info)"
_LOGGER = r"jepsen\.(?:util|print)\b:?\s+(?:-\s+)?"
_LOGGED = re.compile(
    rf"(?:^|{_LOGGER}|\s(?=\S{{1,20}}\s+{_TYPE}\s))"
    rf"(\d{{1,19}}|:{NEMESIS})\s+:({_NAME.pattern})\s+:({_NAME.pattern})\s+(\S.*)",
    re.ASCII,
)
_LOGGED_REMAINS = re.compile(
    rf"(?:^|{_LOGGER})\d+\s+:|{_LOGGER}\d+$|(?<!:type "
    rf"){_TYPE}\s+:(?:read|write|cas|get|put|append)\b"
    r"|\t:(?:read|write|cas|get|put|append)\t"
)
_BEGUN = re.compile(rf"(?:^|{_LOGGER}|\s(?=\d+\s+:))\d+(?:\s+:[\w-]*){{0,2}}$")
_ANALYSIS = re.compile(r":valid\?|\bAnaly[sz]")
_QUOTED_PROCESS = re.compile(r":process\s+(?!:nemesis\b)([^\s,}]+)")
_MAP = re.compile(r"(?:#[\w./]{1,80}\s*)?\{\s*:")
_COLLECTION = re.compile(r"[\[(](?>(?:\s|;.*)*)[{#\])]")
_MAP_REMAINS = re.compile(r":(?:process|type|f|value|time|index)\b|^\{|^[^{]*\}")
_REQUIRED = frozenset(("process", "type", "f"))
_KEYS = _REQUIRED | {"key", "value"}
_OF_JEPSEN = frozenset(("index", "time", "error", "exception"))
_LAYOUT = "in the layout of the other events"
_NO_EVENT = {
    False: "not an event; expected {:process 0, :type :invoke, :f :read, :value nil}",
    True: 'not an event; expected {"process": 0, "type": "invoke", "f": "read", "value": null}',
}
"""For EDN, and for JSON."""


@dataclass(frozen=True, slots=True)
class Event:
    """An invocation or a completion. The process connects the two."""

    line: int
    process: str
    type: str
    function: str
    key: Edn
    value: Edn
    others: Mapping[str, object] = field(default_factory=dict)
    """The fields that the format does not have."""


def logged_events(file: InputFile) -> Iterator[Event]:
    """The events in lines of the form `PROCESS :TYPE :FUNCTION VALUE`.

    A line may have any prefix, and an error at its end.
    """
    latest: dict[object, Edn] = {}
    pending: set[str] = set()
    is_analysis = False
    other_lines = OtherLines(_LAYOUT)
    for line, text in file:
        text = _COLOUR.sub("", text)
        try:
            event = _logged_event(line, text, other_lines)
        except BadLine:
            if not (latest and line == file.unended and _lacks_only_its_end(text)):
                raise
            file.cut_off = line
            continue
        if event is None:
            # Jepsen's analysis follows the events, and repeats some of them.
            is_analysis = is_analysis or _ANALYSIS.search(text) is not None
            file.skip(line)
            if not (is_analysis or _only_quotes(text, pending)):
                other_lines.add_other(line, text)
        elif line == file.unended and _repeats_only_a_part(event, latest.get(event.process)):
            file.cut_off = line
        else:
            latest[event.process] = event.value
            is_analysis = False
            if event.type == "invoke":
                pending.add(event.process)
            else:
                pending.discard(event.process)
            if line == file.unended and _ends_within_its_value(text, event.value):
                file.may_be_cut_off = line
            yield event
    other_lines.check()


def _only_quotes(text: str, pending: set[str]) -> bool:
    """Whether a map in a log is no new event.

    A test prints its generators, which have no process, and an exception its pending invocation.
    """
    if ":f :" not in text:
        return False
    process = _QUOTED_PROCESS.search(text)
    return process is None or (process[1] in pending and ":type :invoke" in text)


def _repeats_only_a_part(event: Event, invoked: Edn) -> bool:
    """Whether a write of a number ends with only its first digits, as 1 for 12."""
    if (event.type, event.function) != ("ok", "write") or type(event.value) is not int:
        return False
    return invoked != event.value and repr(invoked).startswith(repr(event.value))


def _ends_within_its_value(text: str, value: Edn) -> bool:
    """Nothing closes a number or a keyword, so a part of one is a value, too."""
    if isinstance(value, Keyword):
        return text.endswith(value)
    return value is not None and not isinstance(value, list) and text[-1] in "0123456789."


def _lacks_only_its_end(text: str) -> bool:
    """Whether a killed process can have left this line. Any other damage is an error."""
    found = _LOGGED.search(text)
    if found is None:
        return _BEGUN.search(text) is not None
    try:
        Reader(found[4]).form()
    except EdnError as error:
        return isinstance(error, Unfinished)
    return False


def _logged_event(line: int, text: str, other_lines: OtherLines) -> Event | None:
    found = _LOGGED.search(text)
    if _LOGGED_REMAINS.search(text if found is None else f"{text[: found.start(1)]}. {found[4]}"):
        raise BadLine(
            line, "not an event; expected PROCESS :TYPE :FUNCTION VALUE, one in each line"
        )
    if found is None:
        return None
    check_text(line, found[4])
    process, type_, function, value = found.groups()
    if process == f":{NEMESIS}":
        return Event(
            line, NEMESIS, type_, function, None, None if value == "nil" else value.strip('"')
        )
    other_lines.add_operation(process, {}, prefix=text[: found.start(1)])
    others = fields_of_text(text[: found.start(1)]) if found.start(1) else {}
    try:
        return Event(line, process, type_, function, None, Reader(value).form(), others)
    except EdnError as error:
        raise BadLine(line, f"cannot be read: {error}") from None


def stored_events(file: InputFile, key_field: str = "") -> Iterator[Event]:
    """The maps of a `history.edn`: one after the other, or in a vector or a list."""
    return _events(file, key_field, is_json=False)


def json_events(file: InputFile, key_field: str = "") -> Iterator[Event]:
    """The objects of a `history.json`: one in each line, or in an array."""
    return _events(file, key_field, is_json=True)


def _events(file: InputFile, key_field: str, *, is_json: bool) -> Iterator[Event]:
    other_lines = OtherLines(_LAYOUT, {*_KEYS, *_OF_JEPSEN, key_field})
    forms: Iterable[tuple[int, Edn]] = (
        _RECORDS.of_file(file, other_lines.add_other) if is_json else _forms(file, other_lines)
    )
    last_index = -1
    for line, form in forms:
        if not isinstance(form, dict):
            raise BadLine(line, _NO_EVENT[is_json])
        index = form.get("index")
        if type(index) is int and index >= 0:
            if index < last_index:
                raise BadLine(
                    line,
                    f":index {index} comes after :index {last_index}; sort the events by :index",
                )
            last_index = index
        # A copy keeps what is around the event.
        own = copy(form)
        for name in _OF_JEPSEN.intersection(form):
            del own[name]
        fields = sorted_fields(line, own, _KEYS, file.skipped_fields, key_field)
        if not fields.known.keys() >= _REQUIRED:
            raise BadLine(line, _NO_EVENT[is_json])
        event = _with_keywords(fields.known) if is_json else fields.known
        if event["process"] != NEMESIS:
            other_lines.add_operation(event["process"], form)
        yield _stored_event(line, event, fields.others)
    other_lines.check()


def _forms(file: InputFile, other_lines: OtherLines) -> Iterator[tuple[int, Edn]]:
    reader = Reader(file.text())
    line, closing, has_any = 1, "", False
    prefix = ""
    try:
        while (first := reader.peek()) or closing:
            line, start = reader.line, reader.at
            if closing and first == closing:
                reader.at, closing = start + 1, ""
            elif closing or _MAP.match(reader.text, start) or reader.text[start : start + 2] == "{":
                form, has_any = reader.form(), True
                check_text(line, reader.text[start : reader.at])
                if prefix and isinstance(form, dict):
                    form = Enclosed(form)
                    form.text, prefix = prefix, ""
                yield line, form
            elif _COLLECTION.match(reader.text, start):
                reader.at, closing = start + 1, CLOSING[first]
            else:
                prefix = _pass_other_output(reader, file, other_lines)
    except EdnError as error:
        is_last_line = line == reader.text.count("\n") + 1
        if not (isinstance(error, Unfinished) and has_any and is_last_line and not closing):
            raise BadLine(line, f"cannot be read: {error}") from None
        file.cut_off = line


def _pass_other_output(reader: Reader, file: InputFile, other_lines: OtherLines) -> str:
    """Go to the event after a logger's prefix and return the prefix, or else to the next line."""
    end = reader.text.find("\n", reader.at)
    text = reader.text[reader.at : end] if end >= 0 else reader.text[reader.at :]
    event = _MAP.search(text) if ":process" in text else None
    other = text[: event.start()] if event else text
    if _MAP_REMAINS.search(other):
        raise BadLine(reader.line, _NO_EVENT[False])
    if event is None:
        file.skip(reader.line)
        other_lines.add_other(reader.line, text)
    reader.at += len(other)
    return other if event else ""


def _stored_event(line: int, event: dict[str, Edn], others: Fields) -> Event:
    process, type_, function = event["process"], event["type"], event["f"]
    if type(process) is not int and not _is_name(process):
        raise BadLine(line, ":process must be an integer or a keyword")
    if process != NEMESIS and not (_is_name(type_) and _is_name(function)):
        raise BadLine(line, ":type and :f must be keywords, such as :invoke and :get")
    needs_value = (
        ("read", "get") if type_ == "ok" else ("write", "put") if type_ == "invoke" else ()
    )
    if "value" not in event and function in needs_value and process != NEMESIS:
        raise BadLine(line, f":value is missing in this :{function}; write nil for no value")
    key, value = event.get("key"), event.get("value")
    return Event(line, str(process), str(type_), str(function), key, value, others)


def _is_name(form: Edn) -> bool:
    return isinstance(form, Keyword) and _NAME.fullmatch(form) is not None


def _is_json_event(found: Fields) -> bool:
    lower = {name.lower(): value for name, value in found.items()}
    has_type = re.fullmatch(_TYPE, f":{str(lower.get('type')).lstrip(':').lower()}") is not None
    return len(lower.keys() & _REQUIRED) + (has_type or "value" in lower) > 2


_PIECES = field_pattern("process|f|value") + "|" + names_pattern("process", "type", "f")
_RECORDS = Records(_is_json_event, re.compile(_PIECES, re.IGNORECASE), _KEYS, exact_number)


def _with_keywords(event: Fields) -> Fields:
    """An event of JSON as EDN has it. A keyword became a string, with or without its colon."""
    words = {name: as_integer(event[name]) for name in _REQUIRED}
    for name, word in words.items():
        if isinstance(word, str):
            word = word.strip().removeprefix(":")
            words[name] = Keyword(word if name == "process" else word.lower())
    return event | words
