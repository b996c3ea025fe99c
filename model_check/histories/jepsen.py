"""Turns Jepsen's events into operations and faults.

As in Jepsen's own checkers, the order of the events counts, and their `:time` does not.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Final

from ionian.model_check.histories.edn import Edn
from ionian.model_check.histories.history import Fault, Operation, Outcome, Value
from ionian.model_check.histories.jepsen_files import NEMESIS, Event
from ionian.model_check.histories.keys import KeyField
from ionian.model_check.histories.values import KeyNames, read_value
from ionian.model_check.shared.inputs.input_lines import BadLine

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
            pending[event.process] = invoked, _invocation(invoked, time)
        elif event.type not in _OUTCOMES:
            raise BadLine(
                event.line, f"the type must be :invoke, :ok, :fail or :info; got :{event.type}"
            )
        elif event.process not in pending:
            raise BadLine(event.line, f"{who} completes an operation that it never invoked")
        else:
            invoked, operation = pending.pop(event.process)
            operation = _completed(invoked, operation, _with_key(event), time)
            yield keys.keyed(operation, invoked, event)
    for invoked, operation in pending.values():
        yield keys.keyed(operation, invoked, None)
    yield from faults


class _Keys:
    """The keys of a history. Either all operations have one, or none."""

    def __init__(self, field: KeyField, skipped: dict[str, None]) -> None:
        self._field, self._skipped = field, skipped
        self._names = KeyNames(":key")
        self._first: dict[str | None, Event] = {}

    def keyed(self, operation: Operation, event: Event, completion: Event | None) -> Operation:
        """The operation that `event` invokes, with its key. Its completion may be what names it."""
        others, wanted = self._others(event), self._field.name
        is_answered = completion is not None and completion.type == "ok"
        if completion is not None and (is_answered or wanted):
            for field, value in self._others(completion).items():
                if others.get(field) in (None, ""):
                    others[field] = value
                elif field == wanted and is_answered and value not in (None, "", others[field]):
                    found = f"{event.function} completes with a key other than that"
                    raise BadLine(completion.line, found, f"of its invocation in line {event.line}")
        answered = event.function if is_answered else None
        key = self._field.key(event.line, event.key, others, answered=answered)
        name = self._names.of(event.line, key)
        self._first.setdefault(name, event)
        is_declared = self._field.missing_key is not None or self._field.field != "key"
        if None in self._first and len(self._first) > 1 and not is_declared:
            first, last = sorted((next(iter(self._first.values())).line, event.line))
            fix = "give all operations a key, as :key or [KEY VALUE], or none"
            raise BadLine(last, f"only one of lines {first} and {last} has a key; {fix}")
        return replace(operation, key=name, others=self._field.kept(others))

    def _others(self, event: Event) -> dict[str, object]:
        if event.function not in _OF_A_MUTEX or event.value is None:
            return dict(event.others)
        # Some tests name the lock here, and others its owner.
        if self._field.name != "value":
            self._skipped["value"] = None
        return {**event.others, "value": event.value}


def _with_key(event: Event) -> Event:
    """With independent keys, a value is `[KEY VALUE]`.

    That of a cas is `[KEY [OLD NEW]]`, or `[KEY OLD NEW]`.
    """
    match event.value:
        case [key, old, new] if event.key is None and event.function == "cas":
            return replace(event, key=key, value=[old, new])
        case [key, value] if event.key is None and (
            event.function != "cas" or isinstance(value, list)
        ):
            return replace(event, key=key, value=value)
    return event


def _invocation(event: Event, time: int) -> Operation:
    function, value = event.function, event.value
    if function in _OF_A_MUTEX:
        function, value = "cas", _OF_A_MUTEX[function]
    if function == "txn":
        raise BadLine(event.line, "transactions cannot be checked; each operation must use one key")
    values = [] if function in _READS else value if isinstance(value, list) else [value]
    arguments = tuple(read_value(event.line, argument) for argument in values)
    client, line = event.process, event.line
    return Operation(client, function, None, arguments, "unknown", None, time, None, line)


def _completed(invoked: Event, operation: Operation, event: Event, time: int) -> Operation:
    outcome, there = _OUTCOMES[event.type], f"in line {invoked.line}"
    if event.function != invoked.function:
        deeds = f"completes {event.function}, but it invoked {invoked.function}"
        raise BadLine(event.line, f"process {event.process} {deeds} {there}")
    result: Value = None
    if outcome == "ok":
        if event.key != invoked.key:
            raise BadLine(
                event.line,
                f"{event.function} completes with a key other than that of its invocation {there}",
            )
        if event.function in _READS:
            result = read_value(event.line, event.value)
        elif event.value != invoked.value and event.function not in _OF_A_MUTEX:
            raise BadLine(
                event.line,
                f"{event.function} completes with a value other than that of its "
                f"invocation {there}",
            )
        elif operation.function == "cas":
            result = True
    returned = None if outcome == "unknown" else time
    return replace(
        operation, outcome=outcome, result=result, returned=returned, returned_line=event.line
    )


def _note_fault(faults: list[Fault], event: Event, time: int) -> None:
    if not event.function.startswith(_ENDS_OF_FAULTS):
        # The nemesis logs a start twice. The second event says what it did.
        at = faults.pop().at if faults and faults[-1].until is None else time
        text = event.value if isinstance(event.value, str) else ""
        faults.append(Fault(str(text) or event.function, at, None))
    elif faults:
        faults[-1] = replace(faults[-1], until=time)
