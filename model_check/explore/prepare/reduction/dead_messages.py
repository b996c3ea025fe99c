"""Finds dead messages: their receipt can never have an effect again.

The result is a table, indexed by the receiver's state. It gives the *status* of each message: live,
dead, or dead once a certain reply (its *answer*) has been sent.

A receipt is an action with one parameter that is a member of a set of messages. The analysis
follows a few cells of the state: those that the receipt reads with its own parameters and the
message's fields as keys, such as `current_term[n]`.

A message is dead for a receiver if, from the current contents of these cells on, its receipt can
never change anything or send a new message. `abstract_run.py` runs the actions with everything else
unknown. So the analysis may overlook a dead message, but it never drops a live one. A state without
its dead messages has the same future as the state with them, apart from messages: see
`messages.py`.
"""

import itertools
from collections.abc import Callable, Iterator, Mapping
from functools import cached_property, lru_cache, partial
from types import EllipsisType
from typing import Any, NamedTuple

import numpy as np
import numpy.typing as npt

from ionian.language import ir
from ionian.language.introspection.parse_record import until_read_again
from ionian.language.types import OptionType, RecordType, SetType, SortType, Type
from ionian.model_check.explore.prepare.reduction.abstract_run import Possibilities
from ionian.model_check.explore.prepare.reduction.abstract_values import Cell, Free, values
from ionian.model_check.explore.prepare.reduction.monotone import as_receipt
from ionian.model_check.explore.prepare.reduction.receipts import ANSWERED, DEAD, LIVE, Receipt
from ionian.spec.language import Protocol, Scope

MAX_CONTENTS, MAX_MESSAGES = 1024, 4096
"""The maximum numbers of cell valuations and of messages. Cells and fields beyond these
limits are treated as unknown.
"""

type Renaming = Mapping[type, Mapping[int, int]]
type Statuses = npt.NDArray[np.int32]
"""LIVE, DEAD, or ANSWERED + the number of an answer. It has an axis for each field of a message,
and then for each cell.
"""
type Answer = tuple[str, tuple[Any, ...]]
"""A set of messages, and the fields of one message."""
type Contents = frozenset[tuple[int, Any]]
"""The values of some cells, each with the cell's position."""
type Effects = dict[Answer | None, int]
"""For each answer, the messages that may cause it, as bits. None means any other effect."""


class Change(NamedTuple):
    """An action can leave some contents in the cells, if it finds certain others there."""

    needs: Contents
    leaves: Contents


class Reaction(NamedTuple):
    """What the receipt of some messages may do, if it finds certain contents in the cells."""

    needs: Contents
    leaves: Contents
    sends: frozenset[Answer | None]
    """None means any effect other than a known answer."""
    messages: str
    """A bit for each message, in hexadecimal digits: JSON cannot read very long numbers."""


class Runs:
    """The abstract runs of a protocol's actions. Their results consist of tuples and sets."""

    def __init__(self, protocol: Protocol, messages: frozenset[str]) -> None:
        self.protocol, self.messages = protocol, messages

    def remembered[T](self, action: ir.Action, question: object, run: Callable[[], T]) -> T:
        """The result of `run`, which depends only on the action and on the question."""
        return run()


def receipts(
    protocol: Protocol, messages: frozenset[str], runs: type[Runs] = Runs
) -> dict[str, tuple[Receipt, ...]]:
    """The receipts of each set of messages that may have dead members, in order of variables.

    Their axes include all that matter with all rules in force or without the removed ones. These
    are usually the same.
    """
    if not messages:
        return {}
    return _receipts(type(protocol), protocol.scope, protocol.without, messages, runs)  # type: ignore[arg-type]  # a class has a hash


@until_read_again
@lru_cache(maxsize=64)
def _receipts(
    cls: type[Protocol],
    scope: Scope,
    without: frozenset[str],
    messages: frozenset[str],
    runs: type[Runs],
) -> dict[str, tuple[Receipt, ...]]:
    found: dict[str, tuple[Receipt, ...]] = {}
    spec = cls(scope).ir  # with the scope's switches
    variants = {
        rules: runs(cls(scope, without=tuple(rules)), messages)
        for rules in dict.fromkeys((frozenset[str](), without))
    }
    for variable in (v.name for v in spec.variables if v.name in messages):
        actions = [as_receipt(a, variable) for a in spec.actions if variable in ir.reads(a)]
        if not all(_receives(a) and variable not in ir.reads(*a.body) for a in actions):
            continue
        given = {
            rules: [_Analysis(variant, variable, a) for a in actions]
            for rules, variant in variants.items()
        }
        if any(all(analysis.any_dead for analysis in group) for group in given.values()):
            kept = [
                sorted({i for group in given.values() for i in group[number].matter})
                for number in range(len(actions))
            ]
            found[variable] = tuple(
                analysis.receipt(which)
                for analysis, which in zip(given[without], kept, strict=True)
            )
    return found


def _receives(action: ir.Action) -> bool:
    """Whether an action's parameters are one message and elements of sorts."""
    others = [
        b
        for b in action.parameters
        if not (isinstance(b.domain, ir.SetDomain) and isinstance(b.type, RecordType))
    ]
    return len(others) == len(action.parameters) - 1 and all(
        isinstance(b.domain, ir.SortDomain) for b in others
    )


class Tabulation:
    """Makes one table: for the first arguments of each kind, then for all others by renaming."""

    parameters: tuple[Free, ...]
    fields: tuple[Free, ...]
    cells: tuple[tuple[str, tuple[Free, ...]], ...]

    def __init__(self, runs: Runs, variable: str, action: ir.Action) -> None:
        self.runs, self.protocol, self.messages = runs, runs.protocol, runs.messages
        self.variable, self.action = variable, action
        self.executions: dict[tuple[Cell, ...], set[Change]] = {}
        self.answers: dict[Answer, int] = {}
        """The number of each answer in `statuses`."""

    def effects(self, situations: Situations) -> list[Effects]:
        """For each of the contents that the cells may have, the messages that matter then."""
        raise NotImplementedError

    def _some(self, items: list[Any], most: int, type_of: Any) -> tuple[Any, ...]:
        """The first items that fit: together they have at most `most` combinations of values."""
        found, size = [], 1
        for item in items:
            count = len(values(self.protocol, type_of(item)))
            if size * count <= most:
                found.append(item)
                size *= count
        return tuple(found)

    def _held(self, variable: str) -> Type:
        return self.protocol.ir.variable(variable).value_type

    def _values(self, type_: Type) -> list[Any]:
        return values(self.protocol, type_)

    def _combinations(self, items: tuple[Free, ...]) -> Iterator[tuple[Any, ...]]:
        return itertools.product(*(self._values(i.type) for i in items))

    @cached_property
    def types(self) -> list[Type]:
        """The types of the parts of a situation: the message's fields, then the cells."""
        return [*(f.type for f in self.fields), *(self._held(v) for v, _ in self.cells)]

    @cached_property
    def statuses(self) -> dict[tuple[Any, ...], Statuses]:
        """The statuses of messages, for the first arguments of each kind."""
        return {
            arguments: self._statuses(arguments)
            for arguments in self._combinations(self.parameters)
            if self._first_names(arguments)[0] == arguments
        }

    @property
    def any_dead(self) -> bool:
        """Whether any message may be dead."""
        return any((status != LIVE).any() for status in self.statuses.values())

    @property
    def matter(self) -> list[int]:
        """The parts of a situation that change a message's status."""
        axes = range(len(self.types))
        return [i for i in axes if any(_matters(i, status) for status in self.statuses.values())]

    def receipt(self, kept: list[int]) -> Receipt:
        """The receipt, with a table over some parts of a situation.

        `kept` must include all parts that matter.
        """
        types = self.types
        answers: dict[Answer, int] = {}
        table: list[int] = []
        for arguments in self._combinations(self.parameters):
            first, there, back = self._first_names(arguments)
            places = [self._places(t, there) if i in kept else [0] for i, t in enumerate(types)]
            part = np.ravel(self.statuses[first][np.ix_(*places)])
            table += self._renumbered(part, back, answers).tolist()
        fields = tuple(self.fields[i] for i in kept if i < len(self.fields))
        cells = tuple(self.cells[i - len(self.fields)] for i in kept if i >= len(self.fields))
        axes = tuple(
            len(self._values(t))
            for t in (*(p.type for p in self.parameters), *(types[i] for i in kept))
        )
        return Receipt(
            self.variable, self.parameters, fields, cells, axes, tuple(table), tuple(answers)
        )

    # --- names

    def _places(self, type_: Type, names: Renaming) -> list[int]:
        """For each value of a type, the position of the renamed value."""
        listed = self._values(type_)
        return [listed.index(self._rename(value, type_, names)) for value in listed]

    def _renumbered(self, part: Statuses, names: Renaming, answers: dict[Answer, int]) -> Statuses:
        """Rename the answers in some statuses. New ones are numbered in the order of appearance."""
        own = list(self.answers)
        numbers = np.arange(ANSWERED + len(own), dtype=np.int32)
        for status in dict.fromkeys(part[part >= ANSWERED].tolist()):
            variable, message = own[status - ANSWERED]
            of = self.protocol.ir.variable(variable).type
            assert isinstance(of, SetType)
            answer = variable, self._rename(message, of.of, names)
            numbers[status] = ANSWERED + answers.setdefault(answer, len(answers))
        return numbers[part]

    def _first_names(
        self, arguments: tuple[Any, ...]
    ) -> tuple[tuple[Any, ...], Renaming, Renaming]:
        """Rename the arguments to the first elements of their unordered sorts.

        Returns the new arguments, the renaming, and its inverse.
        """
        there: dict[type, dict[int, int]] = {}
        for value, parameter in zip(arguments, self.parameters, strict=True):
            if isinstance(parameter.type, SortType) and not parameter.type.ordered:
                known = there.setdefault(parameter.type.cls, {})
                known.setdefault(value, len(known))
        for sort in self.protocol.ir.sorts:
            if not sort.ordered:
                known = there.setdefault(sort.cls, {})
                for value in self._values(sort):
                    known.setdefault(value, len(known))
        back = {cls: {new: old for old, new in names.items()} for cls, names in there.items()}
        return (
            tuple(
                self._rename(v, p.type, there)
                for v, p in zip(arguments, self.parameters, strict=True)
            ),
            there,
            back,
        )

    def _rename(self, value: Any, type_: Type, names: Renaming) -> Any:
        match type_:
            case SortType(cls=cls):
                return names[cls][value] if cls in names else value
            case OptionType(of=of):
                return None if value is None else self._rename(value, of, names)
            case SetType(of=of):
                return frozenset(self._rename(v, of, names) for v in value)
            case RecordType(fields=fields):
                return tuple(
                    self._rename(v, t, names) for v, (_, t) in zip(value, fields, strict=True)
                )
            case _:
                return value

    # --- statuses

    def _statuses(self, arguments: tuple[Any, ...]) -> Statuses:
        """The statuses of messages for these values of the parameters."""
        chosen = {p.key: v for p, v in zip(self.parameters, arguments, strict=True)}
        keys = tuple(f for f in self.fields if any(f in names for _, names in self.cells))
        found = np.full([len(self._values(type_)) for type_ in self.types], LIVE, np.int32)
        for key in self._combinations(keys):
            given = chosen | {f.key: v for f, v in zip(keys, key, strict=True)}
            Situations(self, given).fill(found)
        return found

    def steps(self, cells: tuple[Cell, ...]) -> set[Change]:
        """The effect of all actions on some cells."""
        if cells not in self.executions:
            followed = {variable for variable, _ in cells}
            self.executions[cells] = {
                Change(*change)
                for action in self.protocol.ir.actions
                if ir.written(action) & followed
                for change in self.runs.remembered(action, cells, partial(self._of, action, cells))
            }
        return self.executions[cells]

    def _of(self, action: ir.Action, cells: tuple[Cell, ...]) -> frozenset[Change]:
        branches = Possibilities(self.protocol, self.messages, cells).run(action, {})
        return frozenset(
            Change(_contents(w.chosen, cells), _contents(w.now, cells)) for w in branches if w.now
        )


class _Analysis(Tabulation):
    """The table of one receipt."""

    def __init__(self, runs: Runs, variable: str, action: ir.Action) -> None:
        super().__init__(runs, variable, action)
        protocol, messages = self.protocol, self.messages
        binder = next(b for b in action.parameters if isinstance(b.domain, ir.SetDomain))
        assert isinstance(binder.type, RecordType)
        self.parameters = tuple(
            Free((b.name,), b.type) for b in action.parameters if b is not binder
        )
        reading = Possibilities(protocol, messages)
        reading.run(action, {})
        keys = {k for _, names in reading.reads for k in names}
        small = [
            Free((binder.name, name), t) for name, t in binder.type.fields if values(protocol, t)
        ]
        # Keys first: a cell is followed only if the fields in its keys are.
        self.fields = self._some(
            sorted(small, key=lambda f: f not in keys), MAX_MESSAGES, lambda f: f.type
        )
        named = [
            cell
            for cell in reading.reads
            if all(k in self.parameters or k in self.fields for k in cell[1])
        ]
        self.cells = self._some(named, MAX_CONTENTS, lambda cell: self._held(cell[0]))
        self.later = [v.name for v in protocol.ir.variables]
        self.later = self.later[self.later.index(variable) + 1 :]

    def effects(self, situations: Situations) -> list[Effects]:
        """For each message that a receipt may send, the messages whose receipt may send it."""
        keys = [field.key for field in self.fields]
        question = self.variable, situations.cells, sorted(situations.given.items()), keys
        reactions = self.runs.remembered(
            self.action, question, partial(self._reactions, situations)
        )
        found: list[Effects] = [{} for _ in situations.contents]
        for needs, leaves, sends, digits in reactions:
            mask = int(digits, 16)
            for number in situations.having_contents(needs):
                held = situations.contents[number]
                changed = any(held[cell] != value for cell, value in leaves)
                for sent in [None] if changed else sends:
                    found[number][sent] = found[number].get(sent, 0) | mask
        return found

    def _reactions(self, situations: Situations) -> list[Reaction]:
        """One run covers all contents, because a branch chooses only the cells that it reads."""
        cells, masks = situations.cells, dict[Reaction, int]()
        run = Possibilities(self.protocol, self.messages, cells, watched=True)
        for branch in run.run(self.action, situations.given):
            needs = _contents(branch.chosen, cells)
            if branch.more:
                reaction = Reaction(needs, frozenset(), frozenset({None}), "")
            else:
                sends = frozenset(sent if sent[0] in self.later else None for sent in branch.sent)
                reaction = Reaction(needs, _contents(branch.now, cells), sends, "")
            masks[reaction] = masks.get(reaction, 0) | situations.matching(branch.chosen)
        return [reaction._replace(messages=hex(mask)) for reaction, mask in masks.items()]


class Situations:
    """The statuses of messages whose receipt reads the same cells."""

    def __init__(self, analysis: Tabulation, given: Mapping[tuple[Any, ...], Any]) -> None:
        self.analysis, self.given = analysis, given
        self.named = [
            (variable, tuple(given[k.key] for k in names)) for variable, names in analysis.cells
        ]
        self.cells: tuple[Cell, ...] = tuple(dict.fromkeys(self.named))
        protocol = analysis.protocol
        self._axes = [values(protocol, protocol.ir.variable(v).value_type) for v, _ in self.cells]
        self.contents = list(itertools.product(*self._axes))
        self._numbers = {held: number for number, held in enumerate(self.contents)}
        options = [
            [given[f.key]] if f.key in given else values(protocol, f.type) for f in analysis.fields
        ]
        self.messages = list(itertools.product(*options))
        # For each value of a field, the messages with this value, as bits.
        self.having: dict[tuple[tuple[Any, ...], Any], int] = {}
        for bit, message in enumerate(self.messages):
            for f, value in zip(analysis.fields, message, strict=True):
                self.having[f.key, value] = self.having.get((f.key, value), 0) | 1 << bit

    def fill(self, statuses: Statuses) -> None:
        """Enter the statuses of these messages into the table of all messages."""
        analysis = self.analysis
        of_fields: list[int | slice] = [slice(None)] * len(analysis.fields)
        for number, field in enumerate(analysis.fields):
            if field.key in self.given:
                of_fields[number] = analysis._values(field.type).index(self.given[field.key])
        rows: list[int | slice | EllipsisType] = [*of_fields, ...]
        own = statuses[tuple(rows)]
        sizes = [len(axis) for axis in self._axes]
        found = self._statuses().T.reshape((*own.shape[: own.ndim - len(self.named)], *sizes))
        # Two names may denote one cell. Only the diagonal of their axes then describes a state.
        places = np.indices(sizes, sparse=True)
        of_cells = [places[self.cells.index(cell)] for cell in self.named]
        index: list[EllipsisType | npt.NDArray[np.int_]] = [..., *of_cells]
        own[tuple(index)] = found

    def _statuses(self) -> Statuses:
        """A row for each of the contents, and a column for each message."""
        effects = self._ever(self.analysis.effects(self))
        found = np.full((len(effects), len(self.messages)), DEAD, np.int32)
        is_live = self._unpacked([effect.get(None, 0) for effect in effects])
        numbers = self.analysis.answers
        for answer in {answer for effect in effects for answer in effect if answer is not None}:
            may_answer = self._unpacked([effect.get(answer, 0) for effect in effects])
            is_live |= may_answer & (found != DEAD)  # a table has room for only one answer
            found[may_answer] = ANSWERED + numbers.setdefault(answer, len(numbers))
        found[is_live] = LIVE
        return found

    def _unpacked(self, masks: list[int]) -> npt.NDArray[np.bool_]:
        count = len(self.messages)
        data = b"".join(mask.to_bytes(count // 8 + 1, "little") for mask in masks)
        rows = np.frombuffer(data, np.uint8).reshape(len(masks), -1)
        return np.unpackbits(rows, axis=1, count=count, bitorder="little").astype(bool)

    def having_contents(self, wanted: Contents) -> Iterator[int]:
        """The positions of the contents in which some cells have these values."""
        axes = list(self._axes)
        for cell, value in wanted:
            axes[cell] = [value]
        return map(self._numbers.__getitem__, itertools.product(*axes))

    def matching(self, chosen: Mapping[tuple[Any, ...], Any]) -> int:
        """The messages whose fields have the chosen values, as bits."""
        mask = (1 << len(self.messages)) - 1
        for f in self.analysis.fields:
            if f.key in chosen:
                mask &= self.having.get((f.key, chosen[f.key]), 0)
        return mask

    def _ever(self, effects: list[Effects]) -> list[Effects]:
        """The effects that are possible now or later.

        They are the effects of all contents that actions can reach from the current ones.
        """
        earlier: list[set[int]] = [set() for _ in self.contents]
        for needs, leaves in self.analysis.steps(self.cells):
            for number in self.having_contents(needs):
                after = list(self.contents[number])
                for cell, value in leaves:
                    after[cell] = value
                earlier[self._numbers[tuple(after)]].add(number)
        # Terms and indexes mostly grow, so going backwards needs few repetitions.
        waiting = dict.fromkeys(range(len(effects)))
        while waiting:
            later, _ = waiting.popitem()
            for number in earlier[later]:
                for what, mask in effects[later].items():
                    if mask & ~effects[number].get(what, 0):
                        effects[number][what] = effects[number].get(what, 0) | mask
                        waiting[number] = None
        return effects


def _contents(known: Mapping[Any, Any], cells: tuple[Cell, ...]) -> Contents:
    return frozenset((number, known[cell]) for number, cell in enumerate(cells) if cell in known)


def _matters(axis: int, statuses: Statuses) -> bool:
    """Whether one part of a situation changes a message's status."""
    return bool(np.any(statuses != statuses.take([0], axis)))
