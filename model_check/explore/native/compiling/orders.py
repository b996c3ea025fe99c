"""Orders of up to 8 elements in one word, for symmetry. Programs compile these functions.

An *order* has 4 bits for each place, the first place lowest. Bit i of its *ties* says that the
elements at the places i and i + 1 have equal signatures.
"""

from ionian.model_check.explore.native.compiling.runtime import count_bits, lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word

IN_ORDER = 0x76543210
NO_ORDER = -1


def sorted_by(marks: Array[Hash]) -> tuple[Word, Word]:
    """The order of the elements by their marks, and its ties. Counting needs no branches."""
    order = ties = 0
    for e in range(marks.size):
        less = equal = 0
        for f in range(marks.size):
            less += int(marks[f] < marks[e])
            equal += int(marks[f] == marks[e]) & int(f < e)
        order |= e << 4 * (less + equal)
        ties |= int(equal != 0) << (less + equal)
    return order, ties >> 1


def element_at(order: Word, i: Word) -> Word:
    """The element at a place of an order."""
    return order >> 4 * i & 15


def exchanged(order: Word, i: Word, j: Word) -> Word:
    """An order in which two places are exchanged."""
    both = element_at(order, i) ^ element_at(order, j)
    return order ^ both << 4 * i ^ both << 4 * j


def matching(order: Word, other: Word, names: Array[Word]) -> None:
    """Write the permutation that turns one order into another."""
    for i in range(names.size):
        names[element_at(order, i)] = element_at(other, i)


def group_of(ties: Word, i: Word) -> Word:
    """The unbroken run of ties around bit i."""
    while i > 0 and ties >> (i - 1) & 1:
        i -= 1
    return ties & ~(ties + (1 << i))


def next_order(order: Word, ties: Word) -> Word:
    """The next order that differs only within groups of ties; NO_ORDER after the last.

    In the first order, each group is ascending. The groups advance like the digits of a counter.
    """
    while ties != 0:
        low = lowest_bit(ties)
        group = group_of(ties, low)
        high = low + count_bits(group)
        i = high - 1
        while i >= low and element_at(order, i) > element_at(order, i + 1):
            i -= 1
        for j in range((high - i) >> 1):
            order = exchanged(order, i + 1 + j, high - j)
        if i >= low:
            j = i + 1
            while element_at(order, j) < element_at(order, i):
                j += 1
            return exchanged(order, i, j)
        ties ^= group
    return NO_ORDER
