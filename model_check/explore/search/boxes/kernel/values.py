"""Local states, shared values, messages, labels and sets, with their renamings and views.

Outside a heap, a message is its *word*: that of a row's tail, or the complement of its bit's place.
Within a heap it has a number. An *order* is the number of a renaming; 0 changes nothing.
"""

from collections.abc import Iterator
from typing import Any

from ionian.model_check.explore.native.compiling.runtime import (
    call_at,
    mix,
    numbers_in,
    tail_insert,
)
from ionian.model_check.explore.native.kernel_types import Hash, Word
from ionian.model_check.explore.native.records import List, array_of, copy_items
from ionian.model_check.explore.search.storing.heap import (
    MAX_ITEMS,
    ODD,
    Failure,
    Table,
    Words,
    clear,
)

from .records import Bits, Box, Item, Label, Local, Memory, Question, Set, Shared, V


def ask(H: Memory, question: Word, first: Word, second: Word, third: Word) -> Word:
    """Ask the program of the spec (`answers.py`)."""
    H.questions += 1
    return call_at(H.program, array_of(H.words, H.size), question, first, second, third)


def is_too_much(H: Memory, work: Word) -> bool:
    """Give up before a loop that would take seconds, since nothing can interrupt it."""
    if work > 1 << 30:
        H.failure = Failure.TOO_LARGE
    return H.failure != 0


def hashed(before: Word, word: Word) -> Word:
    """The hash of a sequence with one more word. It is never 0."""
    return Word(mix(before * ODD + word)) | 1


def add_bit(bits: Bits, number: Word) -> None:
    """Add to a set of bits."""
    bits[number >> 6] |= Word(1) << (number & 63)


def has_bit(bits: Bits, number: Word) -> Word:
    """Whether a set of bits has a number."""
    return bits[number >> 6] >> (number & 63) & 1


# --- Parts of rows


def masked_value(
    H: Memory, table: Table[Any], row: Words, mask: Words, last: Word, header: Word
) -> Word:
    """The address of the value with some bits of a row, and one more word."""
    fixed = H.fixed
    for j in range(fixed):
        H.masked[j] = row[j] & mask[j]
    H.masked[fixed] = last
    value = Item[Word](H, table.find(H.masked, fixed + 1, header))
    if value.hash == 0:
        for word in value:
            value.hash = hashed(value.hash, word)
    return value.address


def local_of(H: Memory, row: Words, node: Word) -> Local:
    """The local state of a node in a row."""
    return Local(H, masked_value(H, H.locals, row, H.node_masks[node], node, Local.HEADER))


def shared_of(H: Memory, row: Words) -> Shared:
    """The shared value of a row."""
    return Shared(H, masked_value(H, H.shared_values, row, H.shared_mask, 0, Shared.HEADER))


def node_of(H: Memory, local: Local) -> Word:
    """The node to which a local state belongs."""
    return local[H.fixed]


def place(H: Memory, row: Words, value: Words, mask: Words) -> None:
    """Replace some bits of a row."""
    for j in range(H.fixed):
        row[j] = row[j] & ~mask[j] | value[j]


def place_local(H: Memory, row: Words, local: Local) -> None:
    """Put a local state into a row."""
    place(H, row, local, H.node_masks[node_of(H, local)])


def place_message(H: Memory, row: Words, tail: Word, word: Word) -> Word:
    """Put a message into a row whose tail has some length. Returns the new length."""
    if word < 0:
        add_bit(row, ~word)
    else:
        tail, _ = tail_insert(array_of(row, MAX_ITEMS), H.fixed, tail, word, Hash(0))
    return tail


def place_all(H: Memory, row: Words, messages: Bits) -> Word:
    """Put a set of messages into a row that has none. Returns the length of the tail."""
    tail = 0
    for message in messages_in(H, messages):
        tail = place_message(H, row, tail, H.messages[message])
    return tail


def place_samples(H: Memory, box: Box) -> None:
    """Make `H.row` a state of a box, without messages."""
    copy_items(H.row, box.shared, H.fixed)
    for members in box.sets[: H.nodes]:
        place_local(H, H.row, members[0])


# --- Messages and labels


def messages_in(H: Memory, messages: Bits) -> Iterator[Word]:
    """The members of a set of messages."""
    for j in range(H.width):
        for message in numbers_in(messages[j], j):
            yield message


def list_words(H: Memory, row: Words, size: Word) -> List[Word]:
    """The words of the messages of a row, until the next call."""
    H.listed.count = 0
    for j in range(H.fixed):
        for bit in numbers_in(row[j] & H.message_mask[j], j):
            H.listed.append(~bit)
    for word in row[H.fixed : size]:
        H.listed.append(word)
    return H.listed


def single_row(H: Memory, word: Word) -> Word:
    """Make `H.single` a row of zeros with one message. Returns the length of the tail."""
    return place_message(H, clear(H.single, H.fixed), 0, word)


def word_image(H: Memory, word: Word, order: Word) -> Word:
    """A renamed message."""
    ask(H, Question.RENAME, H.single.address, single_row(H, word), order)
    for j in range(H.fixed):
        for bit in numbers_in(H.renamed[j] & H.message_mask[j], j):
            return ~bit
    return H.renamed[H.fixed]


def message_of(H: Memory, word: Word) -> Word:
    """The number of a message. All its renamings get their numbers with it."""
    number, first = H.numbers.cell_of(word, 0, 0), H.messages.count
    if number.value != 0:
        return number.value
    for order in range(H.orders.count):
        add_message(H, word_image(H, word, order))
    for message in range(first, H.messages.count):
        note_if_relaxed(H, message)
        for order in range(H.orders.count):
            image = word_image(H, H.messages[message], order)
            H.message_images[order][message] = H.numbers.cell_of(image, 0, 0).value
    return number.value


def add_message(H: Memory, word: Word) -> None:
    """Give a message the next number, unless it has one."""
    number, count = H.numbers.cell_of(word, 0, 0), H.messages.count
    if number.value != 0:
        return
    if count == 64 * H.capacity:
        H.failure = Failure.MANY_MESSAGES
        return
    number.value, H.width = count, (count >> 6) + 1
    H.messages.append(word)


def first_message(H: Memory) -> Word:
    """The numbers below this one are permits (`steps.py`)."""
    return H.joints.count + 1


def note_if_relaxed(H: Memory, message: Word) -> None:
    """Add a message to `H.relaxed` if its kind is relaxed, and likewise to `H.counted`."""
    kind = ask(H, Question.KIND, H.single.address, single_row(H, H.messages[message]), 0)
    if H.relaxed_kinds >> kind & 1:
        add_bit(H.relaxed, message)
    if H.counted_kinds >> kind & 1:
        add_bit(H.counted, message)


def begin_label(H: Memory, shared: Shared) -> None:
    """Begin `H.label` with a shared value, or NULL. Its messages are then appended."""
    H.label[0], H.label.count = shared, 1


def end_label(H: Memory) -> Label:
    """The label in `H.label`; NULL if it is empty."""
    return Label(H, 0) if H.label[0] == 0 and H.label.count == 1 else kept_label(H)


def kept_label(H: Memory) -> Label:
    """The label in `H.label`, even if it is empty."""
    label = H.known_labels.intern(H.label, H.label.count, Label.HEADER)
    if label.hash == 0:
        label.shared = Shared(H, label[0])
        label.hash = label.shared.hash if label.shared else 1
        for message in label[1:]:
            label.hash = hashed(label.hash, H.messages[message])
    return label


# --- Sets


def sort_by_hash(H: Memory, items: List[V]) -> None:
    """Put a short list of values into the order that is the same in every heap."""
    if is_too_much(H, items.count * items.count):
        return
    for i in range(1, items.count):
        item, at = items[i], i
        while at > 0 and items[at - 1].hash > item.hash:
            items[at] = items[at - 1]
            at -= 1
        items[at] = item


def mark_all(H: Memory, items: List[V]) -> Word:
    """Give some values a new mark, and return it."""
    stamp = H.new_stamp()
    for item in items:
        item.mark = stamp
    return stamp


def are_marked(items: List[V], stamp: Word) -> bool:
    """Whether all of some values have a mark."""
    for item in items:
        if item.mark != stamp:
            return False
    return True


def set_of(H: Memory, items: List[V]) -> Set[V]:
    """The set of a list's values, whose first one is the sample; NULL if the list is empty."""
    stamp, count, total = H.new_stamp(), 0, 0
    for item in items:
        if item.mark != stamp:
            item.mark, items[count] = stamp, item
            total += item.hash
            count += 1
    if count == 0:
        return Set[V](H, 0)
    newest = H.sets.cell_of(items[0], count, total)
    known = Set[V](H, newest.value.address)
    while known and not are_marked(known, stamp):
        known = known.same_hash
    if not known:
        known = Set[V](H, H.permanent.new_list(Set.HEADER, count))
        copy_items(known, items, count)
        known.hash = hashed(total, items[0].hash)
        known.same_hash, newest.value = newest.value, known
    return known


def plain_set_of(H: Memory, items: List[V]) -> Set[V]:
    """The set of a list's values, with the least value as the sample."""
    for i in range(1, items.count):
        if items[i].hash < items[0].hash:
            items[i], items[0] = items[0], items[i]
    return set_of(H, items)


def is_subset(H: Memory, some: Set[Local], others: Set[Local]) -> bool:
    """Whether a set is a subset of another one."""
    if some == others:
        return True
    if some.count > others.count:
        return False
    H.key[0], H.key[1] = some, others
    known = H.subsets.cell(2)
    if known.value == 0:
        known.value = 1 + are_marked(some, mark_all(H, others))
    return known.value == 2


# --- Renamings and views


def local_image(H: Memory, local: Local, order: Word) -> Local:
    """A renamed local state."""
    if order == 0:
        return local
    images = local.images
    return images[order] if images and images[order] else new_image(H, local, order)


def new_image(H: Memory, local: Local, order: Word) -> Local:
    """The slow path is separate, so that `local_image` is short enough to be inlined."""
    if not local.images:
        local.images = H.permanent.zeros(H.orders.count)
    ask(H, Question.RENAME, local.address, 0, order)
    local.images[order] = local_of(H, H.renamed, H.orders[order][node_of(H, local)])
    return local.images[order]


def set_image(H: Memory, members: Set[Local], order: Word) -> Set[Local]:
    """A renamed set of local states."""
    if order == 0:
        return members
    if not members.images:
        members.images = H.permanent.zeros(H.orders.count)
    if not members.images[order]:
        H.mapped.count = 0
        for local in members:
            H.mapped.append(local_image(H, local, order))
        members.images[order] = set_of(H, H.mapped)
    return members.images[order]


def shared_image(H: Memory, shared: Shared, order: Word) -> Shared:
    """A renamed shared value."""
    if order == 0:
        return shared
    ask(H, Question.RENAME, shared.address, 0, order)
    return shared_of(H, H.renamed)


def orders_of(H: Memory, shared: Shared) -> List[Word]:
    """The orders that turn a shared value into its least renaming."""
    if not shared.orders:
        # Only the least renaming is stored. The others would fill most of the heap.
        least, H.listed.count = shared.hash, 0
        for order in range(H.orders.count):
            image = hash_of_image(H, shared, order) if order != 0 else shared.hash
            if image < least:
                least, H.listed.count = image, 0
            if image == least:
                H.listed.append(order)
        shared.least, count = shared_image(H, shared, H.listed[0]), 1
        for order in H.listed[1:]:
            if shared_image(H, shared, order) == shared.least:
                H.listed[count] = order
                count += 1
        shared.orders = List[Word](H, H.permanent.new_list(List.HEADER, count))
        copy_items(shared.orders, H.listed, count)
    return shared.orders


def hash_of_image(H: Memory, shared: Shared, order: Word) -> Word:
    """The hash that `shared_image` would have."""
    ask(H, Question.RENAME, shared.address, 0, order)
    found = 0
    for j in range(H.fixed):
        found = hashed(found, H.renamed[j] & H.shared_mask[j])
    return hashed(found, 0)


def view_of(H: Memory, local: Local, view: Word) -> Local:
    """A local state with zeros for all variables outside a view."""
    if not local.views:
        local.views = H.permanent.zeros(H.view_masks.count)
    if not local.views[view]:
        mask, node = H.view_masks[view], node_of(H, local)
        local.views[view] = Local(H, masked_value(H, H.locals, local, mask, node, Local.HEADER))
    return local.views[view]


def views_of(H: Memory, members: Set[Local], view: Word) -> Set[Local]:
    """The set of the views of some local states."""
    if not members.views:
        members.views = H.permanent.zeros(H.view_masks.count)
    if not members.views[view]:
        H.mapped.count = 0
        for local in members:
            H.mapped.append(view_of(H, local, view))
        members.views[view] = plain_set_of(H, H.mapped)
    return members.views[view]


def with_view(H: Memory, members: Set[Local], view: Word, wanted: Local) -> Local:
    """A local state of a set that has a given view."""
    for local in members:
        if view_of(H, local, view) == wanted:
            return local
    return members[0]
