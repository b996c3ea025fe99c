"""Local states, shared values, messages, labels and sets, with their renamings and views.

Outside a heap, a message is its *word*: that of a row's tail, or the complement of its bit's place.
Within a heap it has a number. An *order* is the number of a renaming; 0 changes nothing.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import (
    call_at,
    copy_words,
    lowest_bit,
    tail_insert,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    clear,
    end_of,
    hashed,
    intern,
    memo,
    memo_of,
    new_list,
    new_stamp,
    push,
)
from ionian.model_check.explore.search.boxes.kernel.records import (
    Arena,
    At,
    Box,
    Failure,
    Item,
    Label,
    Local,
    Long,
    Question,
    Set,
    Shared,
    Short,
    Table,
)


def ask(H: Array[Word], question: Word, first: Word, second: Word, third: Word) -> Word:
    """Ask the program of the spec (`answers.py`)."""
    H[At.QUESTIONS] += 1
    return call_at(H[At.PROGRAM], H, question, first, second, third)


# --- Parts of rows


def masked_value(
    H: Array[Word], table: Word, row: Word, mask: Word, last: Word, fields: Word
) -> Word:
    """The record of some bits of a row, and of one more word."""
    fixed = H[At.FIXED]
    for j in range(fixed):
        H[Short.MASKED + j] = H[row + j] & H[mask + j]
    H[Short.MASKED + fixed] = last
    value = intern(H, table, Short.MASKED, fixed + 1, fields)
    if H[value + Item.HASH] == 0:
        for j in range(fixed + 1):
            H[value + Item.HASH] = hashed(H[value + Item.HASH], H[value + j])
    return value


def local_of(H: Array[Word], row: Word, node: Word) -> Word:
    """The local state of a node in a row."""
    return masked_value(H, Table.LOCALS, row, H[H[At.NODE_MASKS] + node], node, Local.FIELDS)


def shared_of(H: Array[Word], row: Word) -> Word:
    """The shared value of a row."""
    return masked_value(H, Table.SHARED, row, H[At.SHARED_MASK], 0, Shared.FIELDS)


def node_of(H: Array[Word], local: Word) -> Word:
    """The node to which a local state belongs."""
    return H[local + H[At.FIXED]]


def place(H: Array[Word], row: Word, value: Word, mask: Word) -> None:
    """Replace some bits of a row."""
    for j in range(H[At.FIXED]):
        H[row + j] = H[row + j] & ~H[mask + j] | H[value + j]


def place_local(H: Array[Word], row: Word, local: Word) -> None:
    """Put a local state into a row."""
    place(H, row, local, H[H[At.NODE_MASKS] + node_of(H, local)])


def place_message(H: Array[Word], row: Word, word: Word) -> Word:
    """Put a message into a row that has none. Returns the length of the tail."""
    if word < 0:
        add_bit(H, row, ~word)
        return 0
    H[row + H[At.FIXED]] = word
    return 1


def place_all(H: Array[Word], row: Word, messages: Word) -> Word:
    """Put a set of messages into a row that has none. Returns the length of the tail."""
    tail = 0
    for j in range(H[At.WIDTH]):
        bits = H[messages + j]
        while bits != 0:
            word = H[Long.MESSAGES + (j << 6 | lowest_bit(bits))]
            bits &= bits - 1
            if word < 0:
                add_bit(H, row, ~word)
            else:
                tail, _ = tail_insert(H, row + H[At.FIXED], tail, word, Hash(0))
    return tail


def place_samples(H: Array[Word], box: Word) -> None:
    """Make `Short.ROW` a state of a box, without messages."""
    copy_words(H, Short.ROW, H, H[box + Box.SHARED], H[At.FIXED])
    for node in range(H[At.NODES]):
        place_local(H, Short.ROW, H[H[box + Box.SETS + node]])


# --- Messages and labels


def list_words(H: Array[Word], row: Word, size: Word) -> None:
    """Fill `Long.WORDS` with the messages of a row."""
    H[Long.WORDS + Item.COUNT] = 0
    for j in range(H[At.FIXED]):
        bits = H[row + j] & H[H[At.MESSAGE_MASK] + j]
        while bits != 0:
            push(H, Long.WORDS, ~(j << 6 | lowest_bit(bits)))
            bits &= bits - 1
    for j in range(H[At.FIXED], size):
        push(H, Long.WORDS, H[row + j])


def single_row(H: Array[Word], word: Word) -> Word:
    """Make `Short.SINGLE` a row of zeros with one message. Returns the length of the tail."""
    clear(H, Short.SINGLE, H[At.FIXED])
    return place_message(H, Short.SINGLE, word)


def word_image(H: Array[Word], word: Word, order: Word) -> Word:
    """A renamed message."""
    ask(H, Question.RENAME, Short.SINGLE, single_row(H, word), order)
    for j in range(H[At.FIXED]):
        bits = H[Short.RENAMED + j] & H[H[At.MESSAGE_MASK] + j]
        if bits != 0:
            return ~(j << 6 | lowest_bit(bits))
    return H[Short.RENAMED + H[At.FIXED]]


def message_of(H: Array[Word], word: Word) -> Word:
    """The number of a message. All its renamings get their numbers with it."""
    number = memo_of(H, Table.MESSAGES, word, 0, 0)
    if H[number] != 0:
        return H[number]
    first, orders = H[Long.MESSAGES + Item.COUNT], H[H[At.ORDERS] + Item.COUNT]
    for order in range(orders):
        add_message(H, word_image(H, word, order))
    for message in range(first, H[Long.MESSAGES + Item.COUNT]):
        note_if_relaxed(H, message)
        for order in range(orders):
            image = word_image(H, H[Long.MESSAGES + message], order)
            H[message_images(H, order) + message] = H[memo_of(H, Table.MESSAGES, image, 0, 0)]
    return H[number]


def add_message(H: Array[Word], word: Word) -> None:
    """Give a message the next number, unless it has one."""
    number, count = memo_of(H, Table.MESSAGES, word, 0, 0), H[Long.MESSAGES + Item.COUNT]
    if H[number] != 0:
        return
    if count == 64 * H[At.CAPACITY]:
        H[At.FAILURE] = Failure.MANY_MESSAGES
        return
    H[number], H[At.WIDTH] = count, (count >> 6) + 1
    push(H, Long.MESSAGES, word)


def first_message(H: Array[Word]) -> Word:
    """The numbers below this one are permits (`steps.py`)."""
    return H[H[At.JOINTS] + Item.COUNT] + 1


def note_if_relaxed(H: Array[Word], message: Word) -> None:
    """Add a message to `Short.RELAXED` if its kind is relaxed, and likewise to `Short.COUNTED`."""
    kind = ask(H, Question.KIND, Short.SINGLE, single_row(H, H[Long.MESSAGES + message]), 0)
    if H[At.RELAXED_KINDS] >> kind & 1:
        add_bit(H, Short.RELAXED, message)
    if H[At.COUNTED_KINDS] >> kind & 1:
        add_bit(H, Short.COUNTED, message)


def message_images(H: Array[Word], order: Word) -> Word:
    """The array of all renamed messages."""
    return H[At.MESSAGE_IMAGES] + 64 * H[At.CAPACITY] * order


def rename_messages(H: Array[Word], target: Word, messages: Word, order: Word) -> None:
    """Write the renaming of a set of messages."""
    if order == 0:
        copy_words(H, target, H, messages, H[At.CAPACITY])
        return
    clear(H, target, H[At.CAPACITY])
    images = message_images(H, order)
    for j in range(H[At.WIDTH]):
        bits = H[messages + j]
        while bits != 0:
            add_bit(H, target, H[images + (j << 6 | lowest_bit(bits))])
            bits &= bits - 1


def begin_label(H: Array[Word], shared: Word) -> None:
    """Begin a label in `Long.LABEL`. Its messages are pushed there, in the order of a row."""
    H[Long.LABEL], H[Long.LABEL + Item.COUNT] = shared, 1


def end_label(H: Array[Word]) -> Word:
    """The label in `Long.LABEL`; 0 if it is empty."""
    shared, count = H[Long.LABEL], H[Long.LABEL + Item.COUNT]
    if shared == 0 and count == 1:
        return 0
    return kept_label(H)


def kept_label(H: Array[Word]) -> Word:
    """The label in `Long.LABEL` as a record, even if it is empty."""
    label = intern(H, Table.LABELS, Long.LABEL, H[Long.LABEL + Item.COUNT], Label.FIELDS)
    if H[label + Item.HASH] == 0:
        total = H[H[label] + Item.HASH] if H[label] != 0 else 1
        for i in range(label + 1, end_of(H, label)):
            total = hashed(total, H[Long.MESSAGES + H[i]])
        H[label + Item.HASH] = total
    return label


# --- Sets


def mark_all(H: Array[Word], items: Word) -> Word:
    """Give some values a new mark, and return it."""
    stamp = new_stamp(H)
    for i in range(items, end_of(H, items)):
        H[H[i] + Item.MARK] = stamp
    return stamp


def are_marked(H: Array[Word], items: Word, stamp: Word) -> bool:
    """Whether all of some values have a mark."""
    for i in range(items, end_of(H, items)):
        if H[H[i] + Item.MARK] != stamp:
            return False
    return True


def set_of(H: Array[Word], items: Word) -> Word:
    """The set of a list's values, whose first one is the sample; 0 if the list is empty."""
    stamp, count, total = new_stamp(H), 0, 0
    for i in range(items, end_of(H, items)):
        item = H[i]
        if H[item + Item.MARK] != stamp:
            H[item + Item.MARK], H[items + count] = stamp, item
            total += H[item + Item.HASH]
            count += 1
    if count == 0:
        return 0
    link = memo_of(H, Table.SETS, H[items], count, total)
    while H[link] != 0:
        if are_marked(H, H[link], stamp):
            return H[link]
        link = H[link] + Set.SAME_HASH
    found = allocate(H, Arena.PERMANENT, Set.FIELDS + count) + Set.FIELDS
    copy_words(H, found, H, items, count)
    H[found + Item.COUNT], H[found + Item.HASH] = count, hashed(total, H[H[items] + Item.HASH])
    H[link] = found
    return found


def plain_set_of(H: Array[Word], items: Word) -> Word:
    """The set of a list's values, with the least value as the sample."""
    for i in range(items + 1, end_of(H, items)):
        if H[H[i] + Item.HASH] < H[H[items] + Item.HASH]:
            H[i], H[items] = H[items], H[i]
    return set_of(H, items)


def is_subset(H: Array[Word], some: Word, others: Word) -> bool:
    """Whether a set is a subset of another one."""
    if some == others:
        return True
    if H[some + Item.COUNT] > H[others + Item.COUNT]:
        return False
    H[Short.KEY], H[Short.KEY + 1] = some, others
    known = memo(H, Table.SUBSETS, 2)
    if H[known] == 0:
        H[known] = 1 + are_marked(H, some, mark_all(H, others))
    return H[known] == 2


# --- Renamings and views


def slot_in(H: Array[Word], field: Word, choices: Word, number: Word) -> Word:
    """A place in the array that a field points to. The array has a word for each of the choices."""
    if H[field] == 0:
        H[field] = allocate(H, Arena.PERMANENT, H[choices + Item.COUNT])
    return H[field] + number


def node_image(H: Array[Word], node: Word, order: Word) -> Word:
    """A renamed node."""
    return H[H[H[At.ORDERS] + order] + node]


def local_image(H: Array[Word], local: Word, order: Word) -> Word:
    """A renamed local state."""
    if order == 0:
        return local
    images = H[local + Item.IMAGES]
    return (images and H[images + order]) or new_image(H, local, order)


def new_image(H: Array[Word], local: Word, order: Word) -> Word:
    """The slow path is separate, so that `local_image` is short enough to be inlined."""
    image = slot_in(H, local + Item.IMAGES, H[At.ORDERS], order)
    ask(H, Question.RENAME, local, 0, order)
    H[image] = local_of(H, Short.RENAMED, node_image(H, node_of(H, local), order))
    return H[image]


def set_image(H: Array[Word], members: Word, order: Word) -> Word:
    """A renamed set of local states."""
    if order == 0:
        return members
    image = slot_in(H, members + Item.IMAGES, H[At.ORDERS], order)
    if H[image] == 0:
        H[Long.MAPPED + Item.COUNT] = 0
        for i in range(members, end_of(H, members)):
            push(H, Long.MAPPED, local_image(H, H[i], order))
        H[image] = set_of(H, Long.MAPPED)
    return H[image]


def shared_image(H: Array[Word], shared: Word, order: Word) -> Word:
    """A renamed shared value."""
    if order == 0:
        return shared
    ask(H, Question.RENAME, shared, 0, order)
    return shared_of(H, Short.RENAMED)


def orders_of(H: Array[Word], shared: Word) -> Word:
    """The list of the orders that turn a shared value into its least renaming."""
    if H[shared + Shared.ORDERS] == 0:
        least = shared
        H[Long.MAPPED + Item.COUNT] = 0
        for order in range(H[H[At.ORDERS] + Item.COUNT]):
            image = shared_image(H, shared, order)
            if H[image + Item.HASH] < H[least + Item.HASH]:
                least, H[Long.MAPPED + Item.COUNT] = image, 0
            if image == least:
                push(H, Long.MAPPED, order)
        orders = new_list(H, Arena.PERMANENT, H[Long.MAPPED + Item.COUNT])
        copy_words(H, orders, H, Long.MAPPED, H[orders + Item.COUNT])
        H[shared + Shared.LEAST], H[shared + Shared.ORDERS] = least, orders
    return H[shared + Shared.ORDERS]


def view_of(H: Array[Word], local: Word, view: Word) -> Word:
    """A local state with zeros for all variables outside a view."""
    found = slot_in(H, local + Item.VIEWS, H[At.VIEW_MASKS], view)
    if H[found] == 0:
        mask = H[H[At.VIEW_MASKS] + view]
        H[found] = masked_value(H, Table.LOCALS, local, mask, node_of(H, local), Local.FIELDS)
    return H[found]


def views_of(H: Array[Word], members: Word, view: Word) -> Word:
    """The set of the views of some local states."""
    found = slot_in(H, members + Item.VIEWS, H[At.VIEW_MASKS], view)
    if H[found] == 0:
        H[Long.MAPPED + Item.COUNT] = 0
        for i in range(members, end_of(H, members)):
            push(H, Long.MAPPED, view_of(H, H[i], view))
        H[found] = plain_set_of(H, Long.MAPPED)
    return H[found]


def with_view(H: Array[Word], members: Word, view: Word, wanted: Word) -> Word:
    """A local state of a set that has a given view."""
    i = members
    while view_of(H, H[i], view) != wanted and i + 1 < end_of(H, members):
        i += 1
    return H[i]
