"""Checks a certificate that lists states. The *core* of a state is its row without messages.

Successors wait in `H.queue`, and are looked up in batches, so that the processor can fetch their
memory meanwhile.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.orders import NO_ORDER, matching, next_order
from ionian.model_check.explore.native.compiling.runtime import part_of, prefetch
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import Items, List, array_of

from .memory import add_bit, append, begins_with, copy, equals, fail, hash_of, list_at, read, zeros
from .records import ROOM, Failure, Memory, Question, Recent, Row, Wanted
from .rows import (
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

_BATCH_WORDS = 512
_RECENT_STATES = 2048


def index_states(
    words: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    index: Array[Word],
    low: Word,
    high: Word,
) -> None:
    """Add some of the listed states to the index."""
    H = Memory(words)
    for number in range(low, high):
        position = entries[number]
        if list_at(H, data, position, H.width + H.fixed):
            add_to_index(index, signature_of(H, core_of(H, H.core, data, position)), position)


def check_states(
    words: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    index: Array[Word],
    low: Word,
    high: Word,
) -> None:
    """Check some of the indexed states. Number -1 means the initial state in `H.row`."""
    H = Memory(words)
    for number in range(low, high):
        if number < 0:
            zeros(H.bits, H.width)
            list_messages(H, H.sent, H.row)
            want(H, index, H.row, H.row.count)
        else:
            core_of(H, H.row, data, entries[number])
            add_messages(H, read(H.bits, data, entries[number], H.width))
            check_state(H, 0)
            check_successors(H, index)
        if H.waiting.count > _BATCH_WORDS or number == high - 1:
            look_up_wanted(H, data, index)


def core_of(H: Memory, core: Row, data: Array[Word], position: Word) -> Row:
    """Copy the core of a listed state to a scratch row."""
    return read(core, data, position + H.width, data[position - 1] - H.width)


def check_successors(H: Memory, index: Array[Word]) -> None:
    """Check each step of `H.row`, whose messages are `H.bits`."""
    has_stuttered = False
    for k in range(ask(H, Question.SUCCESSORS, H.row, 0, 0)):
        after, size = successor(H, k)
        has_same_size = size == H.row.count
        # A tail with only messages can only grow. If it has not, it has nothing new.
        compared = H.fixed if has_same_size and H.other_tags == 0 else size
        if not (has_same_size and begins_with(H.row, array_of(after, compared))):
            check_step(H, after, size)
            list_new_messages(H, H.sent, after, compared, H.row)
            want(H, index, after, compared)
        elif not has_stuttered:
            check_step(H, after, size)
            has_stuttered = True


def want(H: Memory, index: Array[Word], row: Items[Word], size: Word) -> None:
    """Queue the core of a row for lookup, with the messages `H.bits` and `H.sent`."""
    width, mask = H.width, H.message_mask
    if H.waiting.count + Wanted.SIZE + width + size > ROOM:
        fail(H, Failure.TOO_LARGE)
        return
    wanted = Wanted(H, H.waiting[H.waiting.count :].address)
    state = wanted.state
    state.count = width + H.fixed
    for j in range(width):
        state[j] = H.bits[j]
    for message in H.sent:
        add_bit(state, message)
    for j in range(H.fixed):
        state[width + j] = row[j] & ~mask[j]
    for word in row[H.fixed : size]:
        if not is_message(H, word):
            append(H, state, word)
    if not is_recent(H, state):
        wanted.signature = signature_of(H, copy(H.core, state[width:], state.count - width))
        wanted.ties = H.ties
        prefetch(index, first_slot(index, wanted.signature))
        H.waiting.count += Wanted.SIZE + state.count
        append(H, H.queue, wanted)


def is_recent(H: Memory, state: List[Word]) -> bool:
    """Whether an equal state was queued before, and is still in a small cache."""
    if state.count >= Recent.SIZE:
        return False
    cached = H.recent[hash_of(state) & _RECENT_STATES - 1].state
    if equals(cached, array_of(state, state.count)):
        return True
    copy(cached, state, state.count)
    return False


def look_up_wanted(H: Memory, data: Array[Word], index: Array[Word]) -> None:
    """Some listed state must contain each waiting one."""
    for wanted in H.queue:
        prefetch_states(data, index, wanted.signature)
    for wanted in H.queue:
        if not is_listed(H, data, index, wanted):
            fail(H, Failure.NOT_CONTAINED)
    H.queue.count = H.waiting.count = 0


def is_listed(H: Memory, data: Array[Word], index: Array[Word], wanted: Wanted) -> bool:
    """Whether one of the index's suggestions is right."""
    signature = wanted.signature
    slot = first_slot(index, signature)
    while index[slot] != 0:
        order = order_in(signature) if are_alike(index[slot], signature) else NO_ORDER
        while order != NO_ORDER:
            first, last = renamings_between(H, order, order_in(index[slot]))
            for renaming in range(first, last):
                if contains(H, data, index[slot + 1], wanted.state, renaming):
                    return True
            order = next_order(order, wanted.ties)
        slot = next_slot(index, slot)
    return False


def contains(H: Memory, data: Array[Word], listed: Word, state: List[Word], renaming: Word) -> bool:
    """Whether a listed state contains a renaming of another state."""
    width, messages = H.width, state
    if renaming != 0:
        messages = zeros(H.received, width)
        add_renamed(H, messages, array_of(state, width), 0, renaming)
    for j in range(width):
        if messages[j] & ~data[listed + j] != 0:
            return False
    core = rename(H, copy(H.core, state[width:], state.count - width), renaming)
    return equals(core, part_of(data, listed + width, data[listed - 1] - width))


# --- The index suggests which listed state may contain a given one, and under which renaming. A
# wrong suggestion can only get a certificate rejected, because `contains` compares in full.
#
# The high half of a *signature* is a hash that ignores messages and names. The low half is an order
# of the elements of the first renamed sort. A slot of the index has a signature and a position.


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
