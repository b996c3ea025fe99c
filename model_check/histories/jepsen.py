"""Turns Jepsen's events into operations and faults.

As in Jepsen's own checkers, the order of the events counts, and their `:time` does not.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Final

from model_check.behaviour.input_lines import BadLine
from model_check.histories.edn import Edn
from model_check.histories.history import Fault, Operation, Outcome, Value
from model_check.histories.jepsen_files import NEMESIS, Event
from model_check.histories.keys import KeyField
from model_check.histories.values import KeyNames, read_value

_OUTCOMES: Final[Mapping[str, Outcome]] = {"ok": "ok", "fail": "fail", "info": "unknown"}
_READS: Final = ("read", "get")
_OF_A_MUTEX: Final[Mapping[str, list[Edn]]] = {"acquire": [None, "held"], "release": ["held", None]}
_ENDS_OF_FAULTS: Final = ("stop", "heal", "resume", "recover")


def paired(
    events: Iterable[Event], key_field: KeyField, skipped: dict[str, None]
) -> Iterator[Operation | Fault]:
    """The operations and faults. An operation without a completion has an unknown outcome.

    The time of an event is its line, or later if a line has several events.
    """
    pending: dict[str, tuple[Event, Operation]] = {}
    faults: list[Fault] = []
    keys = _Keys(key_field, skipped)
    time = 0
    for event in events:
        time = max(time + 1, event.line)
        who = f"process {event.process}"
        if event.process == NEMESIS:
            _note_fault(faults, event, time)
        elif event.type == "invoke" and event.process in pending:
            earlier = f"its operation of line {pending[event.process][0].line}"
            raise BadLine(event.line, f"{who} invokes an operation, but {earlier} is still pending")
        elif event.type == "invoke":
            invoked = _with_key(event)
            pending[event.process] = invoked, _invocation(invoked, keys.name_of(invoked), time)
        elif event.type not in _OUTCOMES:
            raise BadLine(event.line, f"the type must be :invoke, :ok, :fail or :info; got :{event.type}")
        elif event.process not in pending:
            raise BadLine(event.line, f"{who} completes an operation that it never invoked")
        else:
            yield _completed(*pending.pop(event.process), _with_key(event), time)
    yield from (operation for _, operation in pending.values())
    yield from faults


class _Keys:
    """The keys of a history. Either all operations have one, or none."""

    def __init__(self, field: KeyField, skipped: dict[str, None]) -> None:
        self._field, self._skipped = field, skipped
        self._names = KeyNames(":key")
        self._first: dict[str | None, Event] = {}

    def name_of(self, event: Event) -> str | None:
        others = event.others
        if event.function in _OF_A_MUTEX and event.value is not None:
            # Some tests name the lock here, and others its owner.
            others = {**others, "value": event.value}
            if self._field.name != "value":
                self._skipped["value"] = None
        key = self._field.key(event.line, event.key, others, counts=True)
        name = self._names.of(event.line, key)
        self._first.setdefault(name, event)
        if None in self._first and len(self._first) > 1:
            other = next(iter(self._first.values())).line
            raise BadLine(event.line, f"only one of lines {other} and {event.line} has a key; write [KEY VALUE] in all or none")
        return name


def _with_key(event: Event) -> Event:
    """With independent keys, a value is `[KEY VALUE]`, and that of a cas `[KEY [OLD NEW]]`."""
    match event.value:
        case [key, value] if event.key is None and (event.function != "cas" or isinstance(value, list)):
            return replace(event, key=key, value=value)
    return event


def _invocation(event: Event, key: str | None, time: int) -> Operation:
    function, value = event.function, event.value
    if function in _OF_A_MUTEX:
        function, value = "cas", _OF_A_MUTEX[function]
    if function == "txn":
        raise BadLine(event.line, "transactions cannot be checked; each operation must use one key")
    values = [] if function in _READS else value if isinstance(value, list) else [value]
    arguments = tuple(read_value(event.line, argument) for argument in values)
    return Operation(event.process, function, key, arguments, "unknown", None, time, None, event.line)


def _completed(invoked: Event, operation: Operation, event: Event, time: int) -> Operation:
    outcome, there = _OUTCOMES[event.type], f"in line {invoked.line}"
    if event.function != invoked.function:
        deeds = f"completes {event.function}, but it invoked {invoked.function}"
        raise BadLine(event.line, f"process {event.process} {deeds} {there}")
    result: Value = None
    if outcome == "ok":
        if event.key != invoked.key:
            raise BadLine(event.line, f"{event.function} completes with a key other than that of its invocation {there}")
        if event.function in _READS:
            result = read_value(event.line, event.value)
        elif event.value != invoked.value and event.function not in _OF_A_MUTEX:
            raise BadLine(event.line, f"{event.function} completes with a value other than that of its invocation {there}")
        elif operation.function == "cas":
            result = True
    returned = None if outcome == "unknown" else time
    return replace(operation, outcome=outcome, result=result, returned=returned, returned_line=event.line)


def _note_fault(faults: list[Fault], event: Event, time: int) -> None:
    if not event.function.startswith(_ENDS_OF_FAULTS):
        # The nemesis logs a start twice. The second event says what it did.
        at = faults.pop().at if faults and faults[-1].until is None else time
        text = event.value if isinstance(event.value, str) else ""
        faults.append(Fault(str(text) or event.function, at, None))
    elif faults:
        faults[-1] = replace(faults[-1], until=time)
