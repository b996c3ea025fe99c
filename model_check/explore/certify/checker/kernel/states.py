"""Checks a certificate that lists states. The *core* of a state is its row without messages."""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.index import (
    add_to_index,
    first_slot,
    next_slot,
    renamings_between,
    signature_of,
)
from ionian.model_check.explore.certify.checker.kernel.memory import (
    At,
    Failure,
    Question,
    Scratch,
    add_bit,
    append,
    copy,
    end,
    equals,
    fail,
    hash_of,
    length,
    list_at,
    zeros,
)
from ionian.model_check.explore.certify.checker.kernel.rows import (
    add_messages,
    add_renamed,
    ask,
    check_state,
    check_step,
    is_message,
    list_messages,
    list_new_messages,
    rename,
    successor,
)
from ionian.model_check.explore.native.compiling.orders import NO_ORDER, next_order
from ionian.model_check.explore.native.kernel_types import Array, Word

_RECENT_ROWS, _RECENT_WORDS = 4096, 136


def index_states(
    H: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    index: Array[Word],
    low: Word,
    high: Word,
) -> None:
    """Add some of the listed states to the index."""
    for number in range(low, high):
        if load_core(H, data, entries[number]):
            add_to_index(H, index, Scratch.ROW, number)


def check_states(
    H: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    index: Array[Word],
    low: Word,
    high: Word,
) -> None:
    """Check some of the listed states. Number -1 means the initial state in `Scratch.ROW`."""
    for number in range(low, high):
        if number < 0:
            zeros(H, Scratch.BITS, H[At.WIDTH])
            list_messages(H, Scratch.SENT, Scratch.ROW)
            demand_listed(H, data, entries, index, Scratch.ROW, end(H, Scratch.ROW))
        elif load_core(H, data, entries[number]):
            add_messages(H, copy(H, Scratch.BITS, data, entries[number], H[At.WIDTH]))
            check_state(H, 0)
            check_successors(H, data, entries, index)


def load_core(H: Array[Word], data: Array[Word], state: Word) -> bool:
    """Put the core of a listed state into `Scratch.ROW`. Returns whether that has succeeded."""
    if not list_at(H, data, state, H[At.WIDTH] + H[At.FIXED]):
        return False
    copy(H, Scratch.ROW, data, state + H[At.WIDTH], length(data, state) - H[At.WIDTH])
    return True


def check_successors(
    H: Array[Word], data: Array[Word], entries: Array[Word], index: Array[Word]
) -> None:
    """Check each step of `Scratch.ROW`, whose messages are `Scratch.BITS`."""
    has_stuttered = False
    for k in range(ask(H, Question.SUCCESSORS, Scratch.ROW, 0, 0)):
        start, stop = successor(H, k), successor(H, k + 1)
        if not equals(H, Scratch.ROW, H, start, stop - start):
            check_step(H, k)
            if not is_recent(H, start, stop - start):
                list_new_messages(H, Scratch.SENT, start, stop, Scratch.ROW)
                demand_listed(H, data, entries, index, start, stop)
        elif not has_stuttered:
            check_step(H, k)
            has_stuttered = True


def is_recent(H: Array[Word], start: Word, count: Word) -> bool:
    """Whether an equal row has come here before, and is still in a small cache."""
    if count >= _RECENT_WORDS:
        return False
    slot = Scratch.RECENT + (hash_of(H, start, count) & _RECENT_ROWS - 1) * _RECENT_WORDS
    if equals(H, slot, H, start, count):
        return True
    copy(H, slot, H, start, count)
    return False


def demand_listed(
    H: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    index: Array[Word],
    start: Word,
    stop: Word,
) -> None:
    """A listed state must contain a row, whose messages are `Scratch.BITS` and `Scratch.SENT`."""
    split(H, start, stop)
    signature = signature_of(H, Scratch.CORE)
    slot = first_slot(index, signature)
    while index[slot] != 0:
        order = H[At.ORDER] if index[slot] >> 32 == signature else NO_ORDER
        while order != NO_ORDER:
            first, last = renamings_between(H, order, index[slot])
            for renaming in range(first, last):
                if contains(H, data, entries[index[slot + 1]], renaming):
                    return
            order = next_order(order, H[At.TIES])
        slot = next_slot(index, slot)
    fail(H, Failure.NOT_CONTAINED)


def split(H: Array[Word], start: Word, stop: Word) -> None:
    """Put the core of that row into `Scratch.CORE`, and its messages into `Scratch.WANTED`."""
    copy(H, Scratch.CORE, H, start, H[At.FIXED])
    for j in range(H[At.FIXED]):
        H[Scratch.CORE + j] &= ~H[H[At.MESSAGE_MASK] + j]
    for i in range(start + H[At.FIXED], stop):
        if not is_message(H, H[i]):
            append(H, Scratch.CORE, H[i])
    copy(H, Scratch.WANTED, H, Scratch.BITS, H[At.WIDTH])
    for i in range(Scratch.SENT, end(H, Scratch.SENT)):
        add_bit(H, Scratch.WANTED, H[i])


def contains(H: Array[Word], data: Array[Word], state: Word, renaming: Word) -> bool:
    """Whether a listed state contains a renaming of `Scratch.CORE` with `Scratch.WANTED`."""
    width, messages = H[At.WIDTH], Scratch.WANTED
    if renaming != 0:
        messages = zeros(H, Scratch.MEMBERS, width)
        add_renamed(H, messages, H, Scratch.WANTED, renaming)
    for j in range(width):
        if H[messages + j] & ~data[state + j] != 0:
            return False
    core = rename(H, Scratch.CORE, renaming)
    return equals(H, core, data, state + width, length(data, state) - width)
