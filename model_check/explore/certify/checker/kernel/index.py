"""Suggests which listed state may contain a given one, and under which renaming.

This module is not trusted: a wrong suggestion can only get a certificate rejected.

The *signature* of a state is a hash that ignores messages and names. It comes with an order of the
elements of the first renamed sort. A slot of `index` has a signature with its order, and the
number of a state.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.memory import At, Question, Scratch, length
from ionian.model_check.explore.certify.checker.kernel.rows import ask
from ionian.model_check.explore.native.compiling.orders import matching
from ionian.model_check.explore.native.compiling.runtime import part_of
from ionian.model_check.explore.native.kernel_types import Array, Word


def signature_of(H: Array[Word], core: Word) -> Word:
    """The signature of a row. It sets `At.ORDER` and `At.TIES`."""
    return ask(H, Question.SIGNATURE, core, 0, 0) | 1


def first_slot(index: Array[Word], signature: Word) -> Word:
    """Where the states with a signature begin. They end at an empty slot."""
    return signature * index.size >> 32 << 1


def next_slot(index: Array[Word], slot: Word) -> Word:
    """The slot after another one."""
    return 0 if slot + 2 == index.size else slot + 2


def add_to_index(H: Array[Word], index: Array[Word], core: Word, number: Word) -> None:
    """Add a listed state."""
    signature = signature_of(H, core)
    slot = first_slot(index, signature)
    while index[slot] != 0:
        slot = next_slot(index, slot)
    index[slot] = signature << 32 | H[At.ORDER]
    index[slot + 1] = number


def renamings_between(H: Array[Word], order: Word, other: Word) -> tuple[Word, Word]:
    """The range of the renamings that turn one order into another."""
    names = part_of(H, Scratch.KEY, H[At.FIRST_SORT])
    matching(order, other, names)
    first, count = 0, length(H, H[At.RENAMINGS])
    for i in range(names.size - 1):
        count //= names.size - i
        for j in range(i + 1, names.size):
            first += count * int(names[j] < names[i])
    return first, first + count
