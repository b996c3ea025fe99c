"""Copies sets of local states from one heap to another, where they have other addresses."""

import functools
from collections.abc import Iterable
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS, MAX_WORDS, ROOM
from ionian.model_check.explore.certify.checker.rounds.boxes import Exit
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.kernel.records import Local
from ionian.model_check.explore.common.round_certificate import Box, NodeSet

type Words = npt.NDArray[np.int64]
_OWES = Local.LAYOUT["owes"].offset


@dataclass(frozen=True)
class PackedSets:
    """Some sets of one round. Each key is an address in the heap that they come from.

    Attributes:
        labels: The sets of labels, each label as its two words.
        rows: The local states.
        owes: For each local state, the number of its set of labels.
        sizes: How many members each set has.
        states: For the members of one set after the other, the number of the local state.
        sent: The same for the set of labels.
    """

    labels: dict[int, list[tuple[int, ...]]]
    rows: Words
    owes: Words
    sizes: dict[int, int]
    states: npt.NDArray[np.int32]
    sent: npt.NDArray[np.int32]


def packed(
    graph: Graph, boxes: Iterable[Box], exits: Iterable[Exit], *, all_states: bool = False
) -> PackedSets:
    """All that some boxes and exits refer to, and perhaps all other local states of the heap."""
    addresses, of_exits = {each.members for box in boxes for each in box.sets}, set[int]()
    for step in exits:
        addresses.add(step.targets.members)
        of_exits.add(step.sent)
    sets = {address: graph.array(address) for address in sorted(addresses)}
    members = np.concatenate(list(sets.values()))
    of_members, sent = members >> ADDRESS_BITS, members & MAX_WORDS - 1
    states = np.unique(_reached_states(graph) if all_states else of_members)
    owes = graph.words[states + _OWES]
    labels = np.unique(np.concatenate([sent, owes, np.array([*of_exits], np.int64)]))
    words_of = functools.cache(lambda label: tuple(graph.items(label)))
    return PackedSets(
        {each: list(map(words_of, graph.items(each))) for each in labels.tolist()},
        graph.words[states[:, None] + np.arange(graph.fixed)],
        labels.searchsorted(owes),
        {address: len(each) for address, each in sets.items()},
        states.searchsorted(of_members).astype(np.int32),
        labels.searchsorted(sent).astype(np.int32),
    )


def _reached_states(graph: Graph) -> Words:
    table = graph.memory.locals.by_hash
    _keys, states = graph.words[table.slots.address :][: 2 * (table.mask + 1)].reshape(-1, 2).T
    states = states[states != 0]
    reached: Words = states[graph.words[states + _OWES] != 0]
    return reached


class Unpacked:
    """Adds some sets to the current round of a heap, and translates what refers to them.

    Sets `has_lowered_debts` if the two heaps disagree on what a local state owes.
    """

    def __init__(self, graph: Graph, sets: PackedSets) -> None:
        label_of = functools.cache(graph.address_of)
        self._labels = {
            old: graph.address_of(sorted(map(label_of, each))) for old, each in sets.labels.items()
        }
        labels = np.array(list(self._labels.values()), np.int64)
        states = _added_states(graph, np.column_stack([sets.rows, labels[sets.owes]]))
        members = states[sets.states] << ADDRESS_BITS | labels[sets.sent]
        self._members, start = dict[int, int](), 0
        for old, size in sets.sizes.items():
            self._members[old] = graph.address_of(np.sort(members[start : start + size]))
            start += size
        self._set = functools.cache(self._translated_set)

    def _translated_set(self, old: NodeSet) -> NodeSet:
        return NodeSet(self._members[old.members], old.outbox)

    def box(self, old: Box) -> Box:
        """A box of the other heap, in this one."""
        return Box(old.shared, tuple(map(self._set, old.sets)), old.payments)

    def exit(self, old: Exit) -> Exit:
        """An exit of the other heap, in this one."""
        return old._replace(targets=self._set(old.targets), sent=self._labels[old.sent])


def _added_states(graph: Graph, rows: Words) -> Words:
    """The addresses of some local states. Each row ends with what its state owes."""
    found, most = [], ROOM // rows.shape[1]
    for start in range(0, len(rows), most):
        graph.give(rows[start : start + most].ravel())
        found.append(graph.array(graph.run(Command.LOAD)))
    return np.concatenate(found)
