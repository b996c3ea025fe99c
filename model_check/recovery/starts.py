"""Turns reachable states into starts, and starts into rows for any scope.

There may be a million starts, but each variable has few different values. So a table of starts has
one column for each variable, with the numbers of its values. CPython converts each value once, and
NumPy does the rest.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from ionian.language.types import MapType, closure, elements_of
from ionian.language.values import sort_key
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.effort import spend
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.recovery.after_faults import HAS_REQUESTED, AfterFaults
from ionian.model_check.recovery.delivery import lost_copy
from ionian.model_check.recovery.participants import LIVE
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.shared.running.evaluation import guarded
from ionian.spec.language import Map, Protocol, State

_PRICE_OF_VALUE = 30
"""The effort of converting one value of a variable, for each scope."""


@dataclass(frozen=True)
class Column:
    """One variable: start k has `values[numbers[k]]`."""

    values: Sequence[Any]
    numbers: Words


@dataclass(frozen=True)
class PackedStarts:
    """Rows in a layout of the derived spec. Row k is `words[offsets[k] : offsets[k + 1]]`."""

    words: Words
    offsets: Words

    def __len__(self) -> int:
        return len(self.offsets) - 1

    @property
    def arrays(self) -> tuple[Words, Words]:
        """The arguments for compiled code."""
        return self.words, self.offsets

    def row(self, number: int) -> Words:
        """One of the rows."""
        return self.words[self.offsets[number] : self.offsets[number + 1]]


@dataclass(frozen=True)
class Starts:
    """States without their messages, each with a set of live nodes."""

    columns: Mapping[str, Column]
    sources: Words
    """For each start, the number of a listed state that leads to it."""

    @classmethod
    def of_state(cls, state: State, live_sets: Sequence[Live], after_faults: AfterFaults) -> Starts:
        """The starts of a single state."""
        zeros = np.zeros(len(live_sets), np.int64)
        columns = {v.name: Column([state[v.name]], zeros) for v in after_faults.kept}
        nodes = [_as_nodes(live, after_faults) for live in live_sets]
        return cls(columns | {LIVE: Column(nodes, np.arange(len(nodes)))}, zeros)

    @classmethod
    def of_rows(
        cls, rows: Mapping[Live, Words], layout: Layout, after_faults: AfterFaults
    ) -> Starts:
        """The different starts among some states for each live set, the earliest states first.

        Each state is a row of the spec itself, padded with zeros.
        """
        parts = [_seen_by(live, each, layout, after_faults) for live, each in rows.items()]
        firsts = [distinct_rows(part)[0] for part in parts]
        sources = np.concatenate(firsts)
        order = np.argsort(sources, kind="stable")
        chosen = np.concatenate([part[k] for part, k in zip(parts, firsts, strict=True)])[order]
        columns = {v.name: _column(chosen, layout, v.name) for v in after_faults.kept}
        live_sets = np.repeat(np.arange(len(rows)), list(map(len, firsts)))[order]
        columns[LIVE] = Column([_as_nodes(live, after_faults) for live in rows], live_sets)
        return cls(columns, sources[order])

    def __len__(self) -> int:
        return len(self.sources)

    def select(self, numbers: Words) -> Starts:
        """Some of the starts, in the given order."""
        columns = {name: Column(c.values, c.numbers[numbers]) for name, c in self.columns.items()}
        return Starts(columns, self.sources[numbers])

    def live_in(self, number: int) -> Live:
        """The live nodes of a start."""
        column = self.columns[LIVE]
        return frozenset(map(sort_key, column.values[column.numbers[number]]))

    def packed(self, layout: Layout, after_faults: AfterFaults) -> PackedStarts:
        """The rows for a derived spec, whose scope may be larger. They have no messages."""
        columns = dict(self.columns)
        columns |= {lost_copy(name): columns[name] for name in after_faults.delivery.with_lost_copy}
        needs_no_request = not after_faults.declared.request
        columns[HAS_REQUESTED] = Column([needs_no_request], np.zeros(len(self), np.int64))
        initial = first_state(after_faults.spec)
        fixed = np.zeros((len(self), layout.fixed_words), np.int64)
        tails = [fixed[:, :0]]
        for name, column in columns.items():
            spend(_PRICE_OF_VALUE * len(column.values))
            widen = _widening(name, initial)
            rows = _padded([layout.pack(State((name,), (widen(v),))) for v in column.values])
            fixed |= rows[column.numbers, : layout.fixed_words]
            tails.append(rows[column.numbers, layout.fixed_words :])
        tail = np.sort(np.concatenate(tails, axis=1), axis=1)
        is_used = np.concatenate([np.ones_like(fixed, np.bool_), tail != 0], axis=1)
        offsets = np.concatenate([[0], np.cumsum(is_used.sum(axis=1))])
        return PackedStarts(np.concatenate([fixed, tail], axis=1)[is_used], offsets)


def first_state(protocol: Protocol) -> State:
    """Some initial state."""
    with guarded(protocol, "init", None):
        states = protocol.initial_states(any_history=True)
    if not states:
        raise Undecided(f"there is no initial state in {protocol.scope}")
    return states[0]


def refuse_inner_maps(after_faults: AfterFaults, raised: Sequence[type]) -> None:
    """A map within another value has no initial entries for the keys of a larger scope."""
    for variable in after_faults.kept:
        maps = (t for t in closure([variable.value_type]) if isinstance(t, MapType))
        if key := next((key for t in maps for key in t.keys if key.cls in raised), None):
            raise Undecided(f"`{variable.name}` holds maps from {key}, which cannot be enlarged")


def distinct_rows(rows: Words) -> tuple[Words, Words]:
    """The number of the first row with each content, and for each row its place among these."""
    order = np.lexsort(rows.T)
    is_new = np.ones(len(rows), np.bool_)
    is_new[1:] = (rows[order[1:]] != rows[order[:-1]]).any(axis=1)
    places = np.empty(len(rows), np.int64)
    places[order] = np.cumsum(is_new) - 1
    return order[is_new], places


def _as_nodes(live: Live, after_faults: AfterFaults) -> frozenset[Any]:
    nodes = elements_of(after_faults.recovery.nodes, after_faults.spec.context.sizes)
    return frozenset(nodes[number] for number in live)


def _only(names: set[str], rows: Words, layout: Layout) -> Words:
    """Rows in which all other variables are zero, and the tail is as short as possible."""
    fixed = rows[:, : layout.fixed_words] & np.array(layout.mask_of(names), np.int64)
    tags = [slot.tag for slot in layout.tagged if slot.variable.name in names]
    if not tags:
        return fixed
    tail = rows[:, layout.fixed_words :]
    tail = np.sort(np.where(np.isin(tail >> TAG_SHIFT, tags), tail, 0), axis=1)
    return np.concatenate([fixed, tail], axis=1)


def _seen_by(live: Live, rows: Words, layout: Layout, after_faults: AfterFaults) -> Words:
    """Rows without messages. The nodes that are down are reset, unless they can matter."""
    rows = _only({variable.name for variable in after_faults.kept}, rows, layout)
    if not after_faults.sees_down_nodes:
        fixed = rows[:, : layout.fixed_words]
        initial = np.array(layout.pack(first_state(layout.protocol))[: layout.fixed_words])
        for node in set(range(layout.size(after_faults.recovery.nodes))) - live:
            mask = np.array(layout.mask_of_key(after_faults.local, node), np.int64)
            fixed[:] = fixed & ~mask | initial & mask
    return rows


def _column(rows: Words, layout: Layout, name: str) -> Column:
    own = _only({name}, rows, layout)
    is_used = own.any(axis=0)
    is_used[0] = True  # NumPy sorts by at least one key
    firsts, numbers = distinct_rows(own[:, is_used])
    spend(_PRICE_OF_VALUE * len(firsts))
    return Column([layout.unpack(layout.slots[name], row) for row in own[firsts].tolist()], numbers)


def _widening(name: str, initial: State) -> Callable[[Any], Any]:
    """A function that gives a map its initial entries for the keys of a larger scope."""
    whole = dict(initial.items()).get(name)
    if not isinstance(whole, Map):
        return lambda value: value
    return lambda value: Map(dict(whole.items()) | dict(value.items()))


def _padded(rows: Sequence[list[int]]) -> Words:
    width = max(map(len, rows))
    return np.array([row + [0] * (width - len(row)) for row in rows], np.int64)
