"""Decodes recorded histories: Jepsen's log of a register, a key-value history in EDN, and Ionian's own NDJSON.

`docs/histories.md` describes the formats. For any file, a decoder returns a history of the model or raises InputError with file and line.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final

from model_check.behaviour.input_lines import BadLine, InputError, at_its_place, numbered_lines, strict_json
from model_check.histories.edn import Edn, EdnError, Keyword, parse
from model_check.histories.history import Fault, History, Operation, Outcome, Value, shown
from model_check.histories.models import Model
from model_check.histories.times import exact_number, read_time
from spec.language.errors import did_you_mean

MOST_OPERATIONS = 1_000_000

Lines = Iterator[tuple[int, str]]


def read_history(path: Path, format_name: str, model: Model) -> History:
    """Read the history in a file. Raises InputError if the file is unreadable or malformed, or if an operation does not belong to the model."""
    operations, faults = [], []
    with at_its_place(path) as name, path.open("rb") as file:
        lines = ((number, text) for number, text, _ in numbered_lines(file) if text)
        for operation in FORMATS[format_name](lines):
            if isinstance(operation, Fault):
                faults.append(operation)
                continue
            fault = model.fault(operation)
            if fault:
                raise BadLine(operation.line, fault)
            operations.append(operation)
            if len(operations) > MOST_OPERATIONS:
                raise BadLine(operation.line, f"more than {MOST_OPERATIONS:,} operations; split the history by key")
    if not operations:
        raise InputError(f"{name}: the file has no operations; is it complete?")
    return History(name, sorted(operations, key=lambda o: o.line), faults)


@dataclass(frozen=True, slots=True)
class _Event:
    """An invocation or a completion, as Jepsen records them. The process number connects the two."""

    line: int
    process: str
    type: str
    function: str
    key: str | None
    value: Edn


_OUTCOMES: Final[Mapping[str, Outcome]] = {"ok": "ok", "fail": "fail", "info": "unknown"}
_READS: Final = ("read", "get")


def _paired(events: Iterator[_Event]) -> Iterator[Operation]:
    """The operations of a log of events. An operation without a completion has an unknown outcome. Times are line numbers."""
    pending: dict[str, _Event] = {}
    for event in events:
        invoked = pending.pop(event.process, None)
        if event.type == "invoke":
            if invoked is not None:
                raise BadLine(event.line, f"process {event.process} invokes an operation, but its operation of line {invoked.line} is still pending")
            pending[event.process] = event
        elif event.type not in _OUTCOMES:
            raise BadLine(event.line, f"the type must be :invoke, :ok, :fail or :info; got :{event.type}")
        elif invoked is None:
            raise BadLine(event.line, f"process {event.process} completes an operation that it never invoked")
        elif (event.function, event.key) != (invoked.function, invoked.key):
            raise BadLine(event.line, f"process {event.process} completes {event.function}, but it invoked {invoked.function} in line {invoked.line}")
        else:
            yield _operation(invoked, event)
    for invoked in pending.values():
        yield _operation(invoked, None)


def _operation(invoked: _Event, completed: _Event | None) -> Operation:
    """The operation of an invocation and its completion."""
    outcome = "unknown" if completed is None else _OUTCOMES[completed.type]
    result: Value = None
    if completed is not None and outcome == "ok":
        if invoked.function in _READS:
            result = _value(completed.line, completed.value)
        elif completed.value != invoked.value:
            raise BadLine(completed.line, f"{invoked.function} completes with a value other than that of its invocation in line {invoked.line}")
        elif invoked.function == "cas":
            result = True
    return Operation(
        client=invoked.process,
        function=invoked.function,
        key=invoked.key,
        arguments=_arguments(invoked),
        outcome=outcome,
        result=result,
        invoked=invoked.line,
        returned=None if completed is None or outcome == "unknown" else completed.line,
        line=invoked.line,
        returned_line=None if completed is None else completed.line,
    )


def _arguments(invoked: _Event) -> tuple[Value, ...]:
    if invoked.function in _READS:
        return ()
    values = invoked.value if isinstance(invoked.value, list) else [invoked.value]
    return tuple(_value(invoked.line, value) for value in values)


def _value(line: int, value: Any) -> Value:
    """A value that a register or a key may hold, as far as this is known without the model."""
    if value is None or (isinstance(value, (int, str)) and not isinstance(value, (bool, Keyword))):
        return value
    raise BadLine(line, "a value must be an integer, a string or nothing (nil, null)")


def _edn(line: int, text: str) -> Edn:
    try:
        return parse(text)
    except EdnError as error:
        raise BadLine(line, f"cannot be read: {error}") from None


def _jepsen(lines: Lines) -> Iterator[Operation | Fault]:
    """`INFO  jepsen.util - PROCESS :TYPE :FUNCTION VALUE`, as Jepsen's tests of etcd logged it. A fault lasts until the nemesis logs `:stop`."""
    faults: list[Fault] = []

    def of_clients() -> Iterator[_Event]:
        for event in (_jepsen_event(line, text) for line, text in lines):
            if event.process != ":nemesis":
                yield event
            elif not event.function.startswith("stop"):
                # The nemesis logs a start twice. The second line says what it did.
                at = faults.pop().at if faults and faults[-1].until is None else event.line
                faults.append(Fault(str(event.value or event.function), at, None))
            elif faults:
                faults[-1] = replace(faults[-1], until=event.line)

    yield from _paired(of_clients())
    yield from faults


def _jepsen_event(line: int, text: str) -> _Event:
    words = text.split(None, 6)
    if len(words) < 7 or words[:3] != ["INFO", "jepsen.util", "-"] or words[4][0] != ":" or words[5][0] != ":":
        raise BadLine(line, "not an event; expected INFO  jepsen.util - PROCESS :TYPE :FUNCTION VALUE")
    process, type_, function, value = words[3:]
    if process == ":nemesis":
        return _Event(line, process, type_[1:], function[1:], None, None if value == "nil" else value.strip('"'))
    if not (process.isascii() and process.isdigit()):
        raise BadLine(line, f"the process must be a number; got {shown(process)}")
    return _Event(line, process, type_[1:], function[1:], None, _edn(line, value))


_KV_KEYS: Final = frozenset(("process", "type", "f", "key", "value"))


def _kv(lines: Lines) -> Iterator[Operation]:
    """`{:process 0, :type :invoke, :f :get, :key "x", :value nil}`: one map for each event."""
    return _paired(_kv_event(line, text) for line, text in lines)


def _kv_event(line: int, text: str) -> _Event:
    event = _edn(line, text)
    if not isinstance(event, dict) or set(event) != _KV_KEYS:
        raise BadLine(line, 'not an event; expected {:process 0, :type :invoke, :f :get, :key "x", :value nil}')
    process, type_, function, key = event["process"], event["type"], event["f"], event["key"]
    if not isinstance(process, int) or isinstance(process, bool):
        raise BadLine(line, ":process must be an integer")
    if not isinstance(type_, Keyword) or not isinstance(function, Keyword):
        raise BadLine(line, ":type and :f must be keywords, such as :invoke and :get")
    if not isinstance(key, str) or isinstance(key, Keyword):
        raise BadLine(line, ":key must be a string")
    return _Event(line, str(process), str(type_), str(function), key, event["value"])


_REQUIRED: Final = frozenset(("client", "operation", "arguments", "invoked", "outcome"))
_OPTIONAL: Final = frozenset(("key", "returned", "result"))


def _ionian(lines: Lines) -> Iterator[Operation | Fault]:
    """One JSON object for each operation or fault, in any order."""
    for line, text in lines:
        data = _json_object(line, text)
        yield _ionian_fault(line, data) if "fault" in data else _ionian_operation(line, data)


def _ionian_fault(line: int, data: dict[str, Any]) -> Fault:
    if not isinstance(data["fault"], str):
        raise BadLine(line, 'fault must be a string, such as "n2 down"')
    at, until = read_time(line, "at", data["at"]), read_time(line, "until", data.get("until", data["at"]))
    if until < at:
        raise BadLine(line, "the fault ended before it began: until is less than at")
    return Fault(data["fault"], at, until)


def _json_object(line: int, text: str) -> dict[str, Any]:
    try:
        data = strict_json(line, text, exact_number)
    except (ValueError, RecursionError) as error:
        reason = f"{error.msg}, column {error.colno}" if isinstance(error, json.JSONDecodeError) else str(error)
        raise BadLine(line, f"not a JSON object: {reason}") from None
    if not isinstance(data, dict):
        raise BadLine(line, "not a JSON object")
    required, optional = ({"fault", "at"}, {"until"}) if "fault" in data else (_REQUIRED, _OPTIONAL)
    if missing := sorted(required - set(data)):
        raise BadLine(line, f"missing field{'s' * (len(missing) > 1)} {', '.join(missing)}")
    if unknown := sorted(set(data) - required - optional):
        fields = sorted(required | optional)
        raise BadLine(line, f"unknown field {shown(unknown[0])}{did_you_mean(unknown[0], fields)}; the fields are {', '.join(fields)}")
    return data


def _ionian_operation(line: int, data: dict[str, Any]) -> Operation:
    client, function, key, outcome = data["client"], data["operation"], data.get("key"), data["outcome"]
    if isinstance(client, bool) or not isinstance(client, (int, str)):
        raise BadLine(line, "client must be a number or a string")
    if not isinstance(function, str) or not isinstance(key, (str, type(None))):
        raise BadLine(line, "operation must be a string, and key a string or null")
    if outcome not in ("ok", "fail", "unknown"):
        raise BadLine(line, "outcome must be ok, fail or unknown")
    if not isinstance(data["arguments"], list):
        raise BadLine(line, "arguments must be a list")
    invoked, returned = read_time(line, "invoked", data["invoked"]), None
    if outcome == "ok" or data.get("returned") is not None:
        returned = read_time(line, "returned", data.get("returned"))
        if returned < invoked:
            raise BadLine(line, "the operation returned before it was invoked: returned is less than invoked")
    result = data.get("result")
    return Operation(
        client=shown(client) if isinstance(client, str) else str(client),
        function=function,
        key=key,
        arguments=tuple(_value(line, value) for value in data["arguments"]),
        outcome=outcome,
        result=result if isinstance(result, bool) else _value(line, result),
        invoked=invoked,
        returned=returned if outcome == "ok" else None,
        line=line,
    )


FORMATS: Final[Mapping[str, Callable[[Lines], Iterator[Operation | Fault]]]] = {"jepsen": _jepsen, "kv": _kv, "ionian": _ionian}
