"""A behaviour as a table: one row for each step, and one column for each node.

The columns are the elements of one sort: the sort of the spec's `@column` method or, without one,
the sort that keys most variables. A cell summarizes the state of one element. A caption says what
happened. Both come from the spec, or are derived from its variables and steps.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from ionian.model_check.shared.explaining.rule_notes import rule_notes
from ionian.model_check.shared.explaining.senders import senders
from ionian.model_check.shared.running.switches import switched_off_values
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, State, Step, ir
from ionian.spec.language.declarations.captions import write_caption
from ionian.spec.language.source import sources_of
from ionian.spec.language.types import BOOL, EnumType, SetType, SortType
from ionian.spec.language.values import elements, show
from ionian.spec.language.values.context import activate


@dataclass(frozen=True)
class Row:
    """A step and the state after it. Row 0 is the initial state.

    Attributes:
        number: The number of the step.
        caption: What happened, in words.
        cells: The state of each column.
        acting: The column in which the step happens; None if there is none.
        sent: The number of the step that sent the message received here; None if no message is
            received.
        note: How a removed rule would have forbidden or changed the step; empty if it would not
            have.
    """

    number: int
    caption: str
    cells: tuple[str, ...]
    acting: int | None = None
    sent: int | None = None
    note: str = ""


@dataclass(frozen=True)
class Diagram:
    """A behaviour as a table.

    `legend` explains how to read a cell; it is empty if cells need no explanation.
    """

    columns: tuple[str, ...]
    legend: str
    rows: tuple[Row, ...]
    loop: int | None = None
    """For an infinite behaviour, the number of the row after which the steps repeat forever."""

    def repeats(self, row: Row) -> bool:
        """Whether a step repeats forever."""
        return self.loop is not None and row.number > self.loop


def for_ever(loop: int, steps: int) -> str:
    """How an infinite behaviour continues after its last step.

    After the step `loop`, its steps repeat.
    """
    return (
        "nothing happens any more"
        if loop == steps
        else f"steps {loop + 1} to {steps} repeat forever"
    )


def diagram(protocol: Protocol, trace: Trace) -> Diagram:
    """A trace of a protocol as a table."""
    return Columns(protocol).diagram(trace)


def legend(protocol: Protocol) -> str:
    """How to read the state of a column. It is empty if it needs no explanation."""
    text = getattr(type(protocol), protocol.ir.lane[0]).__doc__ or "" if protocol.ir.lane else ""
    return " ".join(text.strip().replace(".\n\n", "; ").split()).removesuffix(".")


class Columns:
    """The columns of a protocol, and the captions of its steps."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        method, sort = protocol.ir.lane or ("", _sort_of_most(protocol.ir))
        self.method = method
        self._unchanged: dict[State | None, dict[str, object]] = {}
        activate(protocol.context)
        self.elements: list[Any] = (
            [] if sort is None else list(elements(sort.cls, protocol.context.sizes[sort.cls]))
        )
        own = [
            v
            for v in protocol.ir.variables
            if v.kind != "history" and v.keys == (sort,) and not v.channels
        ]
        self.in_cells = [] if method else own
        # Sets of messages are left out: a message is shown when it is received.
        self.beside = [
            v
            for v in protocol.ir.variables
            if v.kind != "history" and v not in own and not _holds_messages(v)
        ]

    def diagram(self, trace: Trace) -> Diagram:
        """The whole diagram. Each received message refers to the step that sent it."""
        # If init has parameters, there may be too many initial states to search.
        starts = bool(
            self.protocol.ir.init.parameters
        ) or trace.initial in self.protocol.initial_states(any_history=True)
        rows = [
            Row(
                0,
                "initial state" if starts else "some time later",
                self.cells(trace.initial, trace.initial),
            )
        ]
        notes, by_channel = rule_notes(self.protocol, trace), senders(self.protocol, trace)
        for number, (step, state) in enumerate(trace.steps, start=1):
            caption = self.caption(step, trace.states[number - 1], state, trace.initial)
            sent = by_channel.get(number) or self._sent(trace, number, step)
            rows.append(
                Row(
                    number,
                    caption,
                    self.cells(trace.initial, state),
                    self.acting(step),
                    sent,
                    notes.get(number, ""),
                )
            )
        return Diagram(
            tuple(map(show, self.elements)), legend(self.protocol), tuple(rows), trace.loop
        )

    def acting(self, step: Step) -> int | None:
        """The column in which a step happens; None if there is none."""
        return next(
            (
                self.elements.index(value)
                for _, value in step.arguments
                if value in self.elements and type(value) is type(self.elements[0])
            ),
            None,
        )

    def cells(self, initial: State, state: State) -> tuple[str, ...]:
        """The state of each column."""
        activate(self.protocol.context)
        if self.method:
            frame = self._frame(state, initial)
            return tuple(self._cell(frame, element) for element in self.elements)
        return tuple(" ".join(self._parts(initial, state, element)) for element in self.elements)

    def _cell(self, frame: Protocol, element: Any) -> str:
        """What the spec's `@column` method says. Raises SpecError if it fails."""
        method = getattr(frame, self.method)
        place = ir.Place(method.__code__.co_filename, method.__code__.co_firstlineno, 1)
        with _users_code(place, f"the column `{self.method}` of {show(element)}"):
            text = method(element)
        if not isinstance(text, str):
            raise place.error(f"the column `{self.method}` returns {show(text)}; return a string")
        return text.strip()

    def _parts(self, initial: State, state: State, element: Any) -> Iterator[str]:
        """The contents of an element's variables.

        Enumerations are shown by their value. Other variables are shown by name if they differ from
        the initial state. If initial states vary, they are always shown.
        """
        for variable in self.in_cells:
            value = state[variable.name][element]
            if isinstance(variable.value_type, EnumType):
                yield show(value)
            elif self.protocol.ir.init.parameters or value != initial[variable.name][element]:
                named = (
                    variable.name
                    if variable.value_type == BOOL and value
                    else f"{variable.name}={show(value)}"
                )
                yield named if len(self.in_cells) > 1 else show(value)

    def caption(self, step: Step, before: State, after: State, initial: State | None = None) -> str:
        """What happens in a step, in the words of the spec."""
        text = self.protocol.ir.action(step.action).caption
        if not text:
            return "  ".join([str(step), *self._beside(before).diff(self._beside(after))])
        activate(self.protocol.context)
        names: dict[str, Any] = {}
        for source in reversed(sources_of(type(self.protocol))):
            names |= source.names
        names |= {**dict(step.arguments), "self": self._frame(after, initial)}
        with _users_code(self.protocol.ir.action(step.action).place, f"the caption of {step}"):
            return write_caption(text, names)

    def _frame(self, state: State, initial: State | None) -> Protocol:
        """`self` for a caption or a column. These may also read variables that are switched off."""
        if initial not in self._unchanged:
            self._unchanged[initial] = switched_off_values(self.protocol, initial)
        frame: Protocol = self.protocol.frame(state)
        vars(frame).update(self._unchanged[initial])
        return frame

    def _beside(self, state: State) -> State:
        """The part of the state that the cells do not show."""
        return State(tuple(v.name for v in self.beside), tuple(state[v.name] for v in self.beside))

    def _sent(self, trace: Trace, number: int, step: Step) -> int | None:
        """The number of the step that sent the message received by this one.

        None if it receives none, or one that left late, between two steps.
        """
        for binder, (_, value) in zip(
            self.protocol.ir.action(step.action).parameters, step.arguments, strict=True
        ):
            match binder.domain:
                case ir.SetDomain(set=ir.Read(variable=variable, keys=())):
                    return next(
                        (
                            i
                            for i, state in enumerate(trace.states[:number])
                            if value in state[variable]
                        ),
                        None,
                    )
        return None


@contextmanager
def _users_code(place: ir.Place, what: str) -> Iterator[None]:
    """Captions and columns run arbitrary Python. An exception in them is an error of the spec."""
    try:
        yield
    except (Exception, SystemExit) as error:
        found = f"{type(error).__name__}: {error}"
        raise place.error(f"{what} fails with {found}; make it work in every state") from None


def _sort_of_most(protocol: ir.ProtocolIR) -> SortType | None:
    """The sort that keys most variables.

    Unordered sorts come first, then the first of equals. None if no sort keys a variable.
    """
    keys = Counter(
        key
        for v in protocol.variables
        if v.kind != "history"
        for key in dict.fromkeys(v.keys)
        if isinstance(key, SortType) and not key.position
    )
    return max(keys, key=lambda key: (not key.ordered, keys[key]), default=None)


def _holds_messages(variable: ir.Variable) -> bool:
    """Whether a variable is a set of records, like the messages in a network."""
    return (
        isinstance(variable.type, SetType)
        and not isinstance(variable.type.of, SortType | EnumType)
        and variable.type.of != BOOL
    )
