"""Checks a certificate that lists states. The *core* of a state is its row without messages.

Successors wait in `Scratch.WANTED`, and are looked up in batches, so that the processor can fetch
their memory meanwhile.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.index import (
    add_to_index,
    are_alike,
    first_slot,
    next_slot,
    order_in,
    prefetch_states,
    renamings_between,
    signature_of,
)
from ionian.model_check.explore.certify.checker.kernel.memory import (
    ROOM,
    At,
    Failure,
    Question,
    Scratch,
    add_bit,
    append,
    begins_with,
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
from ionian.model_check.explore.native.compiling.runtime import prefetch
from ionian.model_check.explore.native.kernel_types import Array, Word

_BATCH_WORDS = 512
_RECENT_STATES, _RECENT_WORDS = 2048, 40


class Wanted:
    """The fields of a waiting state. STATE is a list, in the format of a listed state."""

    SIGNATURE, TIES, LENGTH, STATE = range(4)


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
        if list_at(H, data, entries[number], H[At.WIDTH] + H[At.FIXED]):
            add_to_index(
                index,
                signature_of(H, core_of(H, Scratch.CORE, data, entries[number])),
                entries[number],
            )


def check_states(
    H: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    index: Array[Word],
    low: Word,
    high: Word,
) -> None:
    """Check some of the indexed states. Number -1 means the initial state in `Scratch.ROW`."""
    for number in range(low, high):
        if number < 0:
            zeros(H, Scratch.BITS, H[At.WIDTH])
            list_messages(H, Scratch.SENT, Scratch.ROW)
            want(H, index, Scratch.ROW, end(H, Scratch.ROW))
        else:
            core_of(H, Scratch.ROW, data, entries[number])
            add_messages(H, copy(H, Scratch.BITS, data, entries[number], H[At.WIDTH]))
            check_state(H, 0)
            check_successors(H, index)
        if length(H, Scratch.WANTED) > _BATCH_WORDS or number == high - 1:
            look_up_wanted(H, data, index)


def core_of(H: Array[Word], scratch: Word, source: Array[Word], state: Word) -> Word:
    """Copy the core of a state to a scratch list."""
    return copy(H, scratch, source, state + H[At.WIDTH], length(source, state) - H[At.WIDTH])


def check_successors(H: Array[Word], index: Array[Word]) -> None:
    """Check each step of `Scratch.ROW`, whose messages are `Scratch.BITS`."""
    has_stuttered = False
    for k in range(ask(H, Question.SUCCESSORS, Scratch.ROW, 0, 0)):
        start, stop = successor(H, k), successor(H, k + 1)
        has_same_length = stop - start == length(H, Scratch.ROW)
        if has_same_length and H[At.OTHER_TAGS] == 0:
            stop = start + H[At.FIXED]  # the tail can only grow, so it has nothing new
        if not (has_same_length and begins_with(H, Scratch.ROW, H, start, stop - start)):
            check_step(H, k)
            list_new_messages(H, Scratch.SENT, start, stop, Scratch.ROW)
            want(H, index, start, stop)
        elif not has_stuttered:
            check_step(H, k)
            has_stuttered = True


def want(H: Array[Word], index: Array[Word], start: Word, stop: Word) -> None:
    """Queue the core of a row for lookup, with the messages `Scratch.BITS` and `Scratch.SENT`."""
    wanted, width = end(H, Scratch.WANTED), H[At.WIDTH]
    state = wanted + Wanted.STATE
    if state + width + stop - start > Scratch.WANTED + ROOM:
        fail(H, Failure.TOO_LARGE)
        return
    H[wanted + Wanted.LENGTH] = width + H[At.FIXED]
    for j in range(width):
        H[state + j] = H[Scratch.BITS + j]
    for i in range(Scratch.SENT, end(H, Scratch.SENT)):
        add_bit(H, state, H[i])
    mask = H[At.MESSAGE_MASK]
    for j in range(H[At.FIXED]):
        H[state + width + j] = H[start + j] & ~H[mask + j]
    for i in range(start + H[At.FIXED], stop):
        if not is_message(H, H[i]):
            append(H, state, H[i])
    if not is_recent(H, state):
        H[wanted + Wanted.SIGNATURE] = signature_of(H, core_of(H, Scratch.CORE, H, state))
        H[wanted + Wanted.TIES] = H[At.TIES]
        prefetch(index, first_slot(index, H[wanted + Wanted.SIGNATURE]))
        H[Scratch.WANTED - 1] = end(H, state) - Scratch.WANTED


def is_recent(H: Array[Word], state: Word) -> bool:
    """Whether an equal state was queued before, and is still in a small cache."""
    count = length(H, state)
    if count >= _RECENT_WORDS:
        return False
    slot = Scratch.RECENT + (hash_of(H, state, count) & _RECENT_STATES - 1) * _RECENT_WORDS
    if equals(H, slot, H, state, count):
        return True
    copy(H, slot, H, state, count)
    return False


def look_up_wanted(H: Array[Word], data: Array[Word], index: Array[Word]) -> None:
    """Some listed state must contain each waiting one."""
    wanted = Scratch.WANTED
    while wanted < end(H, Scratch.WANTED):
        prefetch_states(data, index, H[wanted + Wanted.SIGNATURE])
        wanted = end(H, wanted + Wanted.STATE)
    wanted = Scratch.WANTED
    while wanted < end(H, Scratch.WANTED):
        if not is_listed(H, data, index, wanted):
            fail(H, Failure.NOT_CONTAINED)
        wanted = end(H, wanted + Wanted.STATE)
    zeros(H, Scratch.WANTED, 0)


def is_listed(H: Array[Word], data: Array[Word], index: Array[Word], wanted: Word) -> bool:
    """Whether one of the index's suggestions is right."""
    signature = H[wanted + Wanted.SIGNATURE]
    slot = first_slot(index, signature)
    while index[slot] != 0:
        order = order_in(signature) if are_alike(index[slot], signature) else NO_ORDER
        while order != NO_ORDER:
            first, last = renamings_between(H, order, order_in(index[slot]))
            for renaming in range(first, last):
                if contains(H, data, index[slot + 1], wanted + Wanted.STATE, renaming):
                    return True
            order = next_order(order, H[wanted + Wanted.TIES])
        slot = next_slot(index, slot)
    return False


def contains(H: Array[Word], data: Array[Word], listed: Word, state: Word, renaming: Word) -> bool:
    """Whether a listed state contains a renaming of another state."""
    width, messages = H[At.WIDTH], state
    if renaming != 0:
        messages = zeros(H, Scratch.MEMBERS, width)
        add_renamed(H, messages, H, state, renaming)
    for j in range(width):
        if H[messages + j] & ~data[listed + j] != 0:
            return False
    core = rename(H, core_of(H, Scratch.CORE, H, state), renaming)
    return equals(H, core, data, listed + width, length(data, listed) - width)
