"""Checks a certificate that lists states. The *core* of a state is its row without messages.

Successors are looked up in batches, so that the processor can fetch their memory meanwhile. Their
`Wanted` records lie end to end in `H.waiting`, and `H.queue` lists them.
"""

from collections.abc import Iterator

from ionian.model_check.explore.native.compiling.orders import NO_ORDER, matching, next_order
from ionian.model_check.explore.native.compiling.runtime import prefetch
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, List, array_of

from .memory import ROOM, Bits, Failure, add_bit, begins_with, equals, hash_of
from .records import Memory, Question, Recent, Row, Wanted
from .rows import (
    add_message,
    add_renamed,
    ask,
    check_state,
    check_step,
    is_message,
    list_messages,
    list_new_messages,
    read_list,
    rename,
    successors,
)

_BATCH_WORDS = 512
_RECENT_STATES = 2048
_ORDER = 0xFFFFFFFF


def index_states(
    words: Array[Word], data: Array[Word], positions: Array[Word], index: Array[Word]
) -> None:
    """Add the listed states at some positions to the index."""
    H = Memory(words)
    for i in range(positions.size):
        listed = read_state(H, data, positions[i])
        if listed:
            signature = signature_of(H, core_of(H, listed))
            slot = first_slot(index, signature)
            while index[slot] != 0:
                slot += 2
            index[slot], index[slot + 1] = signature, positions[i]


def check_states(
    words: Array[Word], data: Array[Word], positions: Array[Word], index: Array[Word]
) -> None:
    """Check the indexed states at some positions; without any, the initial state in `H.row`."""
    H = Memory(words)
    messages = H.scratch.check_states.zeros(H.width)
    if positions.size == 0:
        want(H, index, H.row, messages, list_messages(H, H.row))
    for i in range(positions.size):
        listed = read_state(H, data, positions[i])
        if not listed:
            return
        H.row.assign(listed[H.width :], listed.count - H.width)
        for message in messages.assign(listed, H.width).members():
            add_message(H, H.row, message)
        check_state(H, 0)
        check_successors(H, index, messages)
        if H.waiting.count > _BATCH_WORDS:
            look_up_wanted(H, data, index)
    look_up_wanted(H, data, index)


def read_state(H: Memory, data: Array[Word], position: Word) -> List[Word]:
    """A listed state: a set of messages, and then a core. NULL after a failure."""
    listed = H.scratch.read_state
    return listed if read_list(H, data, position, H.width + H.fixed, listed) else NULL


def core_of(H: Memory, state: List[Word]) -> Row:
    """The core of a state in the format of the certificate."""
    return H.scratch.core_of.assign(state[H.width :], state.count - H.width)


def check_successors(H: Memory, index: Array[Word], messages: Bits) -> None:
    """Check each step of `H.row`, which has these messages."""
    has_stuttered = False
    for after in successors(H, 0, 0):
        has_same_size = after.count == H.row.count
        # A tail with only messages can only grow. If it has not, it has nothing new.
        compared = H.fixed if has_same_size and H.other_tags == 0 else after.count
        if not (has_same_size and begins_with(H.row, array_of(after, compared))):
            check_step(H, after)
            after.count = compared
            sent = list_new_messages(H, H.scratch.check_successors.zeros(0), after, H.row)
            want(H, index, after, messages, sent)
        elif not has_stuttered:
            check_step(H, after)
            has_stuttered = True


def want(H: Memory, index: Array[Word], row: Row, messages: Bits, sent: List[Word]) -> None:
    """Queue the core of a row for lookup, with some earlier messages and some new ones."""
    width, mask = H.width, H.message_mask
    if H.waiting.count + Wanted.SIZE + width + row.count > ROOM:
        H.fail(Failure.TOO_LARGE)
        return
    wanted = Wanted(H, H.waiting.address + H.waiting.count)
    state = wanted.state
    state.count = width + H.fixed
    for j in range(width):
        state[j] = messages[j]
    for message in sent:
        add_bit(state, message)
    for j in range(H.fixed):
        state[width + j] = row[j] & ~mask[j]
    for word in row[H.fixed :]:
        if not is_message(H, word):
            state.append(word)
    if state.count < Recent.SIZE:  # neighbours have many successors in common
        recent = H.recent[hash_of(state) & _RECENT_STATES - 1].state
        if equals(recent, array_of(state, state.count)):
            return
        recent.assign(state, state.count)
    wanted.signature = signature_of(H, core_of(H, state))
    wanted.ties = H.ties
    prefetch(index, first_slot(index, wanted.signature))
    H.waiting.count += Wanted.SIZE + state.count
    H.queue.append(wanted)


def look_up_wanted(H: Memory, data: Array[Word], index: Array[Word]) -> None:
    """Some listed state must contain each waiting one."""
    for wanted in H.queue:
        for slot in suggestions(index, wanted.signature):
            prefetch(data, index[slot + 1] - 1)
            prefetch(data, index[slot + 1] + 7)
    for wanted in H.queue:
        if not is_listed(H, data, index, wanted):
            H.fail(Failure.NOT_CONTAINED)
    H.queue.count = H.waiting.count = 0


def is_listed(H: Memory, data: Array[Word], index: Array[Word], wanted: Wanted) -> bool:
    """Whether one of the index's suggestions is right."""
    for slot in suggestions(index, wanted.signature):
        listed = read_state(H, data, index[slot + 1])
        if not listed:
            return False
        order = wanted.signature & _ORDER
        while order != NO_ORDER:
            for renaming in renamings_between(H, order, index[slot] & _ORDER):
                if contains(H, listed, wanted.state, renaming):
                    return True
            order = next_order(order, wanted.ties)
    return False


def contains(H: Memory, listed: List[Word], state: List[Word], renaming: Word) -> bool:
    """Whether a listed state contains a renaming of another state."""
    width, messages = H.width, state
    if renaming != 0:
        messages = renamed_messages(H, state, renaming)
    for j in range(width):
        if messages[j] & ~listed[j] != 0:
            return False
    core = rename(H, core_of(H, state), renaming)
    return equals(core, array_of(listed[width:], listed.count - width))


def renamed_messages(H: Memory, state: List[Word], renaming: Word) -> Bits:
    """The messages of a state in the format of the certificate, after a renaming."""
    messages = H.scratch.renamed_messages.zeros(H.width)
    add_renamed(H, messages, state, renaming)
    return messages


# --- The index suggests which listed state may contain a given one, and under which renaming. A
# wrong suggestion can only get a certificate rejected, because `contains` compares in full.
#
# The high half of a *signature* is a hash that ignores messages and names. The low half is an order
# of the elements of the first renamed sort. A slot of the index has a signature and a position.


def signature_of(H: Memory, core: Row) -> Word:
    """A row's signature, which is never 0. `H.ties` gets the ties of its order (`orders.py`)."""
    return ask(H, Question.SIGNATURE, core, 0, 0) | 1 << 32


def first_slot(index: Array[Word], signature: Word) -> Word:
    """Where the states with a signature begin. The second half of the index is for overflow."""
    return (signature >> 32) * index.size >> 33 << 1


def suggestions(index: Array[Word], signature: Word) -> Iterator[Word]:
    """The slots whose signatures have the same hash as a given one."""
    slot = first_slot(index, signature)
    while index[slot] != 0:
        if index[slot] >> 32 == signature >> 32:
            yield slot
        slot += 2


def renamings_between(H: Memory, order: Word, other: Word) -> Iterator[Word]:
    """The renamings that turn one order into another, with any permutation of the other sorts."""
    names = array_of(H.scratch.renamings_between, H.first_sort)
    matching(order, other, names)
    # Renamings are in lexicographic order, so these are consecutive, from the rank of `names` on.
    first, count = 0, H.renamings.count
    for i in range(names.size - 1):
        count //= names.size - i
        for j in range(i + 1, names.size):
            first += count * int(names[j] < names[i])
    for renaming in range(first, first + count):
        yield renaming
