"""Suggests which listed state may contain a given one, and under which renaming.

A wrong signature can only get a certificate rejected, because `states.py` compares in full.

The high half of a *signature* is a hash that ignores messages and names. The low half is an order
of the elements of the first renamed sort. A slot of `index` has a signature and a state's position.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.orders import matching
from ionian.model_check.explore.native.compiling.runtime import prefetch
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import array_of

from .records import Memory, Question, Row
from .rows import ask


def signature_of(H: Memory, core: Row) -> Word:
    """The signature of a row. `H.ties` gets the ties of its order."""
    return ask(H, Question.SIGNATURE, core, 0, 0) | 1 << 32


def are_alike(signature: Word, other: Word) -> bool:
    """Whether two signatures have the same hash."""
    return signature >> 32 == other >> 32


def order_in(signature: Word) -> Word:
    """The order of a signature."""
    return signature & 0xFFFFFFFF


def first_slot(index: Array[Word], signature: Word) -> Word:
    """Where the states with a signature begin. They end at an empty slot."""
    return (signature >> 32) * index.size >> 32 << 1


def next_slot(index: Array[Word], slot: Word) -> Word:
    """The slot after another one."""
    return 0 if slot + 2 == index.size else slot + 2


def add_to_index(index: Array[Word], signature: Word, position: Word) -> None:
    """Add a listed state."""
    slot = first_slot(index, signature)
    while index[slot] != 0:
        slot = next_slot(index, slot)
    index[slot] = signature
    index[slot + 1] = position


def prefetch_states(data: Array[Word], index: Array[Word], signature: Word) -> None:
    """Prefetch the states that a signature suggests."""
    slot = first_slot(index, signature)
    while index[slot] != 0:
        if are_alike(index[slot], signature):
            prefetch(data, index[slot + 1] - 1)
            prefetch(data, index[slot + 1] + 7)
        slot = next_slot(index, slot)


def renamings_between(H: Memory, order: Word, other: Word) -> tuple[Word, Word]:
    """The range of the renamings that turn one order into another."""
    names = array_of(H.key, H.first_sort)
    matching(order, other, names)
    first, count = 0, H.renamings.count
    for i in range(names.size - 1):
        count //= names.size - i
        for j in range(i + 1, names.size):
            first += count * int(names[j] < names[i])
    return first, first + count
