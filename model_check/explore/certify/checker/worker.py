"""Describes a claim to the loops, in the memory of one worker (`kernel/memory.py`)."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Sequence

import numpy as np

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.kernel.memory import MOST_WORDS, At, Scratch
from ionian.model_check.explore.certify.checker.locality import Locality
from ionian.model_check.explore.certify.checker.program import Group, Program
from ionian.model_check.explore.certify.checker.symmetry import renamings
from ionian.model_check.explore.common.certificate import Certificate
from ionian.model_check.explore.native.compiling.kernel import REMOVED_RULES
from ionian.model_check.explore.native.compiling.pages import reserved
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.emitter import SWITCHES
from ionian.spec.language import State

_FIRST_TABLE = 1 << 12


class Worker:
    """The array `H`. Raises Rejected if the certificate's list of messages is malformed."""

    def __init__(self, program: Program, certificate: Certificate) -> None:
        self.layout = program.layout
        self.certificate = certificate
        self.width = len(certificate.messages) // 64 + 1
        self._lists: dict[tuple[int, ...], int] = {}
        self.words = words = reserved(MOST_WORDS, Scratch.END)
        words[At.TABLE] = Scratch.END
        words[At.TABLE_SIZE] = _FIRST_TABLE
        words[At.TOP] = Scratch.END + _FIRST_TABLE
        words[At.FIXED] = self.layout.fixed_words
        protocol = program.claim.protocol
        for bit, (rule, _) in enumerate(protocol.ir.rules[:SWITCHES]):
            words[Scratch.NOTES + REMOVED_RULES] |= (rule in protocol.without) << bit
        self._describe_messages()
        if program.locality:
            self._describe_boxes(program, program.locality)
        self._describe_renamings()

    @property
    def used_words(self) -> int:
        """The size of the values and results so far."""
        return int(self.words[At.TOP]) - Scratch.END

    def put_row(self, state: State) -> None:
        """Make a state `Scratch.ROW`."""
        row = self.layout.pack(state)
        self.words[Scratch.ROW - 1 : Scratch.ROW + len(row)] = [len(row), *row]

    def _describe_messages(self) -> None:
        words, listed, sets = self.words, self.certificate.messages, self.certificate.message_sets
        if not len(listed) == len(set(listed)) == self._messages_in(sets).bit_count():
            raise Rejected("its list of messages is malformed")
        words[At.WIDTH] = self.width
        words[At.MESSAGES] = self._list([0, *listed, *[0] * 63][: 64 * self.width])
        words[At.MESSAGE_MASK] = self._list(self._mask(sets))
        others = (slot for slot in self.layout.tagged if slot.variable.name not in sets)
        words[At.OTHER_TAGS] = sum(1 << slot.tag for slot in others)

    def _describe_renamings(self) -> None:
        sorts, node = self.certificate.sorts, self.certificate.node
        sizes = [self.layout.size(sort) for sort in sorts]
        lists = []
        for parts in renamings(sizes):
            nodes = parts[sorts.index(node)] if node in sorts else range(self.words[At.NODES])
            lists.append(self._list([*nodes, *itertools.chain(*parts)]))
        self.words[At.RENAMINGS] = self._list(lists)
        self.words[At.FIRST_SORT] = sizes[0] if sizes else 1

    def _describe_boxes(self, program: Program, locality: Locality) -> None:
        words, nodes = self.words, range(locality.nodes)
        if words[At.OTHER_TAGS] or not 0 < self.certificate.effect_rows <= 64 * self.width:
            raise Rejected("its boxes do not fit the spec")
        words[At.NODES] = locality.nodes
        words[At.EFFECT_ROWS] = self.certificate.effect_rows
        words[At.SHARED_MASK] = self._list(self._mask(locality.shared))
        words[At.NODE_MASKS] = self._list([self._view(locality.local, node) for node in nodes])
        obligations = []
        for number, group in enumerate(program.properties):
            for chosen in itertools.combinations(nodes, group.footprint.nodes):
                obligations.append(self._obligation(number, group, -1, chosen))
        for number, group in enumerate(program.actions):
            for mover in group.movers:
                obligations.append(self._obligation(number, group, mover, set(nodes) - {mover}))
        words[At.OBLIGATIONS] = self._list(obligations)

    def _obligation(self, number: int, group: Group, mover: int, viewed: Iterable[int]) -> int:
        """The fields of `kernel.steps.Obligation`."""
        reads = group.footprint
        views = [0] * self.words.item(At.NODES)
        for node in viewed if reads.view else ():
            views[node] = self._view(reads.view, node)
        one_of = self._bits(self._messages_in(reads.one_of) | 1, self.width if reads.one_of else 1)
        all_of = self._bits(self._messages_in(reads.all_of), self.width) if reads.all_of else 0
        return self._list([number, mover, reads.shared, one_of, all_of, *views])

    def _messages_in(self, variables: frozenset[str]) -> int:
        """The listed messages of some sets, as bits."""
        tags = {slot.tag for slot in self.layout.tagged if slot.variable.name in variables}
        mask = sum(bits << 64 * j for j, bits in self.layout.cover(variables).items())
        found = 0
        for number, word in enumerate(self.certificate.messages if variables else (), 1):
            belongs = mask >> ~word & 1 if word < 0 else word >> TAG_SHIFT in tags
            found |= belongs << number
        return found

    def _mask(self, variables: frozenset[str]) -> list[int]:
        masks = self.layout.cover(variables)
        return [masks.get(word, 0) for word in range(self.layout.fixed_words)]

    def _view(self, variables: frozenset[str], node: int) -> int:
        return self._list(self.layout.mask_of_key(variables, node))

    def _bits(self, bits: int, width: int) -> int:
        data = bits.to_bytes(8 * width, "little")
        return self._list(np.frombuffer(data, "<i8").tolist())

    def _list(self, items: Sequence[int]) -> int:
        """The address of a list that never changes. Equal lists share their results."""
        if tuple(items) not in self._lists:
            start = self.words.item(At.TOP) + 1
            self.words[start - 1 : start + len(items)] = [len(items), *items]
            self.words[At.TOP] = start + len(items)
            self._lists[tuple(items)] = start
        return self._lists[tuple(items)]
