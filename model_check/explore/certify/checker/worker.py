"""Describes a claim to the loops, in the memory of one worker (`kernel/records.py`)."""

import itertools
from collections.abc import Iterable, Sequence
from typing import Any

import numpy as np

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.kernel.loading import new_box
from ionian.model_check.explore.certify.checker.kernel.memory import MAX_WORDS, Values
from ionian.model_check.explore.certify.checker.kernel.records import MAX_SHORT, Memory, Obligation
from ionian.model_check.explore.certify.checker.locality import Footprint, Locality
from ionian.model_check.explore.certify.checker.program import Program
from ionian.model_check.explore.certify.checker.symmetry import renamings
from ionian.model_check.explore.common.certificate import Certificate, TooLarge
from ionian.model_check.explore.native.compiling.pages import new_heap
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.emitter import SWITCHES
from ionian.model_check.explore.native.records import List, array_of
from ionian.spec.language import State


class Worker:
    """The heap `H`. Raises Rejected if the certificate's list of messages is malformed."""

    def __init__(self, program: Program, certificate: Certificate) -> None:
        self.layout = program.layout
        self.certificate = certificate
        sizes = self.layout.protocol.context.sizes.values()
        if max(self.layout.fixed_words, len(certificate.messages) // 64, *sizes) >= MAX_SHORT:
            raise TooLarge("a state is too large for the checker")
        self._lists: dict[tuple[object, ...], List[Any]] = {}
        self.words, memory = new_heap(Memory, MAX_WORDS)
        self.memory, memory.top = memory, Memory.SIZE
        for field in (getattr(memory, name) for name in Memory.LAYOUT):
            if isinstance(field, Values):
                field.header = field.ELEMENT.HEADER
        memory.fixed = self.layout.fixed_words
        protocol = program.claim.protocol
        for bit, (rule, _) in enumerate(protocol.ir.rules[:SWITCHES]):
            memory.notes.masks[0] |= (rule in protocol.without) << bit
        self._describe_messages()
        if program.locality:
            self._describe_boxes(program, program.locality)
        self._describe_renamings()

    @property
    def used_words(self) -> int:
        """The size of the values and results so far."""
        return self.memory.top - Memory.SIZE

    def put_row(self, state: State) -> None:
        """Make a state `H.row`."""
        self._fill(self.memory.row, self.layout.pack(state))

    def _describe_messages(self) -> None:
        memory, listed, sets = self.memory, self.certificate.messages, self.certificate.message_sets
        if not len(listed) == len(set(listed)) == self._messages_in(sets).bit_count():
            raise Rejected("its list of messages is malformed")
        memory.width = len(listed) // 64 + 1
        memory.messages = self._list([0, *listed, *[0] * 63][: 64 * memory.width])
        memory.message_mask = self._list(self.layout.mask_of(sets))
        others = (slot for slot in self.layout.tagged if slot.variable.name not in sets)
        memory.other_tags = sum(1 << slot.tag for slot in others)

    def _describe_renamings(self) -> None:
        memory, sorts, node = self.memory, self.certificate.sorts, self.certificate.node
        sizes = [self.layout.size(sort) for sort in sorts]
        lists = []
        for parts in renamings(sizes):
            nodes = parts[sorts.index(node)] if node in sorts else range(memory.nodes)
            lists.append(self._list([*nodes, *itertools.chain(*parts)]))
        memory.renamings = self._list(lists)
        memory.first_sort = sizes[0] if sizes else 1

    def _describe_boxes(self, program: Program, locality: Locality) -> None:
        memory, nodes = self.memory, range(locality.nodes)
        if memory.other_tags or not 0 < self.certificate.effect_rows <= 64 * memory.width:
            raise Rejected("its boxes do not fit the spec")
        memory.nodes = locality.nodes
        memory.initial_links = self.certificate.initial_links
        memory.wanted = new_box(memory)
        memory.effect_rows = self.certificate.effect_rows
        memory.shared_mask = self._list(self.layout.mask_of(locality.shared))
        memory.node_masks = self._list([self._view(locality.local, node) for node in nodes])
        obligations = []
        for number, reads in enumerate(program.properties):
            for chosen in itertools.combinations(nodes, reads.nodes):
                obligations.append(self._obligation(number, reads, -1, chosen))
        for number, group in enumerate(program.actions):
            for mover in group.movers:
                others = set(nodes) - {mover}
                obligations.append(self._obligation(number, group.footprint, mover, others))
        memory.obligations = self._list(obligations)

    def _obligation(
        self, group: int, reads: Footprint, mover: int, viewed: Iterable[int]
    ) -> Obligation:
        memory = self.memory
        new = Obligation(memory, memory.allocate(Obligation.SIZE + memory.nodes))
        new.group, new.mover, new.reads_shared = group, mover, reads.shared
        one_of = self._messages_in(reads.one_of) | 1
        new.one_of = self._bits(one_of, memory.width if reads.one_of else 1)
        if reads.all_of:
            new.all_of = self._bits(self._messages_in(reads.all_of), memory.width)
        for node in viewed if reads.view else ():
            new.views[node] = self._view(reads.view, node)
        return new

    def _messages_in(self, variables: frozenset[str]) -> int:
        """The listed messages of some sets, as bits."""
        tags = {slot.tag for slot in self.layout.tagged if slot.variable.name in variables}
        mask = sum(part << 64 * j for j, part in enumerate(self.layout.mask_of(variables)))
        bits = 0
        for number, word in enumerate(self.certificate.messages if variables else (), 1):
            belongs = mask >> ~word & 1 if word < 0 else word >> TAG_SHIFT in tags
            bits |= belongs << number
        return bits

    def _view(self, variables: frozenset[str], node: int) -> Any:
        return self._list(self.layout.mask_of_key(variables, node))

    def _bits(self, bits: int, width: int) -> Any:
        return self._list(np.frombuffer(bits.to_bytes(8 * width, "little"), "<i8").tolist())

    def _list(self, items: Sequence[Any]) -> Any:
        """A list that never changes. Equal lists are one record, so they share their results."""
        if tuple(items) not in self._lists:
            new = List[Any](self.memory, self.memory.new_list(List.HEADER, len(items)))
            self._lists[tuple(items)] = self._fill(new, items)
        return self._lists[tuple(items)]

    def _fill(self, target: List[Any], items: Sequence[Any]) -> List[Any]:
        target.count = len(items)
        np.asarray(array_of(target, len(items)))[:] = list(map(int, items))
        return target
