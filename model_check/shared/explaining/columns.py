"""A behaviour as a table: one row for each step, and one column for each node.

The nodes are the elements of one sort: the sort of the spec's `@column` method or, without one,
the sort that keys most variables. The columns of `leaders.py` follow them. A cell summarizes the
state of one element. A caption says what happened. Both come from the spec, or are derived from its
variables and steps. A row also lists changes that no cell shows; `changes.py` decides which.
"""

import copy
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.declarations.captions import write_caption
from ionian.language.execution.action_arguments import initial_choices
from ionian.language.source import find_class_text, sources_of
from ionian.language.types import BOOL, EnumType, SortType
from ionian.language.unedited import is_unedited
from ionian.language.values import elements, show
from ionian.language.values.context import activate
from ionian.model_check.shared.explaining.changes import (
    changes_of,
    followed,
    read_by_violated,
    summarized,
    values_of,
)
from ionian.model_check.shared.explaining.leaders import Leader, Leaders, holds_messages
from ionian.model_check.shared.explaining.rule_notes import rule_notes
from ionian.model_check.shared.explaining.senders import senders
from ionian.model_check.shared.running.switches import switched_off_values
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import NotEnabled, Protocol, SpecError, State, Step

_MAX_INITIAL_STATES = 2_000
"""So many are compared with the first state of a trace. A spec may have millions."""


@dataclass(frozen=True)
class Row:
    """A step and the state after it. Row 0 is the initial state.

    Attributes:
        number: The number of the step.
        caption: What happened, in words. Without a caption of the spec, it is the call with the
            changes that belong to no column.
        cells: The state of each column.
        acting: The column in which the step happens; None if there is none.
        sent: The number of the step that sent the message received here; None if no message is
            received.
        note: How a removed rule would have forbidden or changed the step; empty if it would not
            have.
        title: The caption without any changes.
        changes: The changes that no cell shows. In row 0, these are initial values.
        in_cells: The changes that the cells show, for a display that has no room for cells.
        to: The column of the leader to which a node sends a message; None if it sends none.
    """

    number: int
    caption: str
    cells: tuple[str, ...]
    acting: int | None = None
    sent: int | None = None
    note: str = ""
    title: str = ""
    changes: tuple[str, ...] = ()
    in_cells: tuple[str, ...] = ()
    to: int | None = None


@dataclass(frozen=True)
class Answers:
    """The column of an expression that the user has asked for, with one cell for each state."""

    expression: str
    cells: tuple[str, ...]
    meaning: str = ""
    """How to read a cell, if the expression leaves a name open."""

    def changes_at(self, number: int) -> bool:
        """Whether the value after a step is news."""
        return number == 0 or self.cells[number] != self.cells[number - 1]

    def line(self, number: int) -> str:
        """The value after a step, for a display without columns."""
        return f"{self.expression}{':' if self.meaning else ' ='} {self.cells[number]}"

    @property
    def legend(self) -> str:
        """The line that explains the column. Empty if it needs none."""
        return f"{self.expression} shows {self.meaning}" if self.meaning else ""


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
    omitted: tuple[str, ...] = ()
    """The variables with a change that no row shows. Those that the property reads come first."""
    is_summary: bool = False
    """Whether the cells come from the spec's `@column` method."""
    removed_rules: tuple[str, ...] = ()
    answers: tuple[Answers, ...] = ()

    @property
    def with_the_rule(self) -> str:
        """The words before the note of a row."""
        rules = listed(f'"{rule}"' for rule in self.removed_rules)
        return f"with the rule{'s' * (len(self.removed_rules) > 1)} {rules}".rstrip()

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


def first_title(protocol: Protocol, state: State) -> str:
    """What to call the first state of a trace. That of a resumed run is not an initial state."""
    for number, arguments in enumerate(initial_choices(protocol.ir.init, protocol.context)):
        if number == _MAX_INITIAL_STATES:
            return "first state"
        with suppress(NotEnabled):
            if protocol.initial_state(*arguments) == state:
                return "initial state"
    return "some time later"


def diagram(protocol: Protocol, trace: Trace) -> Diagram:
    """A trace of a protocol as a table, without the inherited columns that fail."""
    columns = Columns(protocol, (step for step, _ in trace.steps))
    found = columns.diagram(trace)
    if not columns.failures:
        return found
    found = diagram(_without_columns(protocol, columns.failures), trace)
    own = (error for error in columns.failures.values() if not is_unedited(error.file))
    notes = [found.legend, *(f"left out: {error}" for error in own)]
    return replace(found, legend="; ".join(filter(None, notes)))


def _without_columns(protocol: Protocol, methods: Collection[str]) -> Protocol:
    """The leaders' columns need those of the nodes."""
    spec, shown = protocol.ir, copy.copy(protocol)
    lane = None if spec.lane and spec.lane[0] in methods else spec.lane
    further = tuple((name, sort) for name, sort in spec.further_columns if name not in methods)
    vars(shown)["ir"] = replace(spec, lane=lane, further_columns=further if lane else ())
    return shown


def legend(protocol: Protocol) -> str:
    """How to read the state of a column. It is empty if it needs no explanation."""
    declared = filter(None, (protocol.ir.lane, *protocol.ir.further_columns))
    docs = (getattr(type(protocol), method).__doc__ or "" for method, _ in declared)
    texts = (" ".join(doc.strip().replace(".\n\n", "; ").split()) for doc in docs)
    return "; ".join(text.removesuffix(".") for text in texts if text)


class Columns:
    """The columns of a protocol, and the captions of its steps.

    If the scope has too many leaders to show them all, `steps` says which are in use.
    """

    def __init__(self, protocol: Protocol, steps: Iterable[Step] = ()) -> None:
        self.protocol = protocol
        method, sort = protocol.ir.lane or ("", _sort_of_most(protocol.ir))
        self.method = method
        self.failures: dict[str, SpecError] = {}
        """The inherited `@column` methods that have failed so far. Those cells are empty."""
        self._unchanged: dict[State | None, dict[str, object]] = {}
        activate(protocol.context)
        self.elements: list[Any] = (
            [] if sort is None else list(elements(sort.cls, protocol.context.sizes[sort.cls]))
        )
        """The nodes."""
        self.leaders = Leaders(protocol)
        self.leader_columns = {
            leader: column
            for column, leader in enumerate(self.leaders.with_columns(steps), len(self.elements))
        }
        self.names = (*map(show, self.elements), *(leader.name for leader in self.leader_columns))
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
            if v.kind != "history" and v not in own and not holds_messages(v)
        ]

    def diagram(self, trace: Trace) -> Diagram:
        """The whole diagram. Each received message refers to the step that sent it."""
        activate(self.protocol.context)
        in_cells = {variable.name for variable in self.in_cells}
        for_property = followed(self.protocol, trace)
        rows = [self._first_row(trace, for_property)]
        notes, by_channel = rule_notes(self.protocol, trace), senders(self.protocol, trace)
        changed: set[tuple[str, object]] = set()
        omitted: set[str] = set()
        for number, (step, after) in enumerate(trace.steps, start=1):
            before = trace.states[number - 1]
            changed.update(self._changed_entries(in_cells, before, after))
            cells = self.cells(trace.initial, after, changed)
            caption = self.caption(step, before, after, trace.initial)
            has_caption = bool(self.protocol.ir.action(step.action).caption)
            beside = for_property.union(() if has_caption else (v.name for v in self.beside))
            acting, to = self._arrow(step, before, after)
            row = Row(
                number,
                caption,
                cells,
                acting,
                by_channel.get(number) or self._sent(trace, number, step),
                notes.get(number, ""),
                title=caption if has_caption else str(step),
                changes=changes_of(beside - in_cells, before, after),
                in_cells=changes_of(in_cells, before, after),
                to=to,
            )
            omitted |= self._not_in_cells(before, after, rows[-1].cells, cells) - beside
            rows.append(row)
        read = read_by_violated(self.protocol, trace)
        in_order = [v.name for v in self.protocol.ir.variables if v.name in omitted]
        return Diagram(
            self.names,
            legend(self.protocol),
            tuple(rows),
            trace.loop,
            omitted=tuple(sorted(in_order, key=lambda name: name not in read)),
            is_summary=bool(self.method),
            removed_rules=tuple(
                words for rule, words in self.protocol.ir.rules if rule in self.protocol.without
            ),
        )

    def _first_row(self, trace: Trace, for_property: set[str]) -> Row:
        """The first state, with the values from which the later changes start."""
        first, varies = trace.initial, bool(self.protocol.ir.init.parameters)
        title = first_title(self.protocol, first)
        in_cells = {v.name for v in self.in_cells if varies or isinstance(v.value_type, EnumType)}
        return Row(
            0,
            title,
            self.cells(first, first),
            title=title,
            changes=tuple(values_of(for_property - in_cells, first)),
            in_cells=tuple(values_of(in_cells, first)),
        )

    def _changed_entries(
        self, names: Collection[str], before: State, after: State
    ) -> Iterator[tuple[str, object]]:
        """The entries of some variables of single nodes that a step changes."""
        for name in names:
            yield from ((name, key) for key, _, _ in before[name].changes(after[name]))

    def _not_in_cells(
        self, before: State, after: State, old_cells: tuple[str, ...], cells: tuple[str, ...]
    ) -> set[str]:
        """The variables with a change that does not show in the cells."""
        own = summarized(self.protocol).union(variable.name for variable in self.in_cells)
        same = [  # the leaders' cells come last, and are left out
            e for e, old, new in zip(self.elements, old_cells, cells, strict=False) if old == new
        ]
        hidden = {name for name, key in self._changed_entries(own, before, after) if key in same}
        return hidden | {name for name, value in before.items() if value != after[name]} - own

    def acting(self, step: Step) -> int | None:
        """The column in which a step happens; None if there is none."""
        if leader := self.leaders.acting(step):
            return self._column_of(leader)
        return next(
            (
                self.elements.index(value)
                for _, value in step.arguments
                if value in self.elements and type(value) is type(self.elements[0])
            ),
            None,
        )

    def _column_of(self, leader: Leader | None) -> int | None:
        return self.leader_columns.get(leader) if leader else None

    def _arrow(self, step: Step, before: State, after: State) -> tuple[int | None, int | None]:
        """The column in which a step happens, and the leader's column to which it sends."""
        acting = self.acting(step)
        addressed = self._column_of(self.leaders.addressed(step, before, after))
        if acting is None:
            # A leader's message that no node sends is the leader's own.
            return addressed, None
        return acting, addressed if acting < len(self.elements) else None

    def cells(
        self, initial: State, state: State, changed: Collection[tuple[str, object]] = ()
    ) -> tuple[str, ...]:
        """The state of each column. `changed` has the entries that a run has changed so far."""
        activate(self.protocol.context)
        if self.method:
            frame = self._frame(state, initial)
            return (
                *(self._cell(frame, self.method, element) for element in self.elements),
                *(self.leader_cell(leader, state, initial) for leader in self.leader_columns),
            )
        return tuple(" ".join(self._parts(initial, state, e, changed)) for e in self.elements)

    def leader_cell(self, leader: Leader, state: State, initial: State | None = None) -> str:
        """The state of a leader's column."""
        activate(self.protocol.context)
        method = self.leaders.methods[leader.sort]
        return self._cell(self._frame(state, initial), method, leader.element)

    def _cell(self, frame: Protocol, name: str, element: Any) -> str:
        """What a `@column` method says. Raises SpecError if one of the spec's own fails."""
        method = getattr(frame, name)
        place = ir.Place(method.__code__.co_filename, method.__code__.co_firstlineno, 1)
        try:
            with _users_code(place, f"the column `{name}` of {show(element)}"):
                text = method(element)
        except SpecError as error:
            # A subclass may be older than the column, and have changed a helper that it calls.
            own = next(filter(None, map(find_class_text, type(frame).__mro__)))
            if own.contains(place) or is_unedited(self.protocol.ir.place.file):
                raise
            self.failures.setdefault(name, error)
            return ""
        if not isinstance(text, str):
            raise place.error(f"the column `{name}` returns {show(text)}; return a string")
        return text.strip()

    def _parts(
        self, initial: State, state: State, element: Any, changed: Collection[tuple[str, object]]
    ) -> Iterator[str]:
        """The contents of an element's variables.

        An enumeration is shown by its value, unless that could belong to two variables. Any other
        variable is shown by name once it has changed, so that a return to its initial value is
        visible, too. If initial states vary, it is always shown.
        """
        for variable in self.in_cells:
            name, value = variable.name, state[variable.name][element]
            if isinstance(variable.value_type, EnumType):
                yield f"{name}={show(value)}" if self._is_ambiguous(variable) else show(value)
            elif (
                self.protocol.ir.init.parameters
                or value != initial[name][element]
                or (name, element) in changed
            ):
                yield name if variable.value_type == BOOL and value else f"{name}={show(value)}"

    def _is_ambiguous(self, variable: ir.Variable) -> bool:
        others = (other for other in self.in_cells if other is not variable)
        return any(_bare_words(variable) & _bare_words(other) for other in others)

    def caption(self, step: Step, before: State, after: State, initial: State | None = None) -> str:
        """What happens in a step, in the words of the spec."""
        text = self.protocol.ir.action(step.action).caption
        if not text:
            beside = [variable.name for variable in self.beside]
            return "  ".join([str(step), *changes_of(beside, before, after)])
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

    def _sent(self, trace: Trace, number: int, step: Step) -> int | None:
        """The number of the step that sent the message received by this one.

        None if it receives none, or one that left late, between two steps.
        """
        for binder, (_, value) in zip(
            self.protocol.ir.action(step.action).parameters, step.arguments, strict=True
        ):
            match binder.domain:
                case ir.SetDomain(set=ir.Read(variable=variable, keys=())):
                    # A message that was taken out of the set may have been sent again.
                    held = [False, *(value in state[variable] for state in trace.states[:number])]
                    return max((i for i in range(number) if held[i + 1] > held[i]), default=None)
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


def _bare_words(variable: ir.Variable) -> set[str]:
    """What a cell may show of a variable without its name and `=`."""
    if isinstance(variable.value_type, EnumType):
        return {show(member) for member in variable.value_type.cls}
    return {variable.name} if variable.value_type == BOOL else set()
