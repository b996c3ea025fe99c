"""Serializes boxes as rows that other heaps can read, and deserializes them.

Each heap appends the values of its rows to a *catalog*, each value once. A row refers to them by
their offsets, and to the catalog by its id. An entry has two words before its contents: the value
in this heap, or 0 until it is read; and its length. The entry of a message set lists labels, each
with up to 64 of the messages.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    clear,
    end_of,
    extend,
    intern,
    push,
)
from ionian.model_check.explore.search.boxes.kernel.records import (
    Arena,
    At,
    Box,
    Cell,
    Item,
    Long,
    Short,
    Table,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.values import (
    begin_label,
    end_label,
    kept_label,
    local_of,
    message_of,
    node_of,
    set_of,
    shared_of,
)


def catalog_of(catalog_id: Word) -> Word:
    """The vector with a catalog."""
    return Long.CATALOGS + Vector.SIZE * catalog_id


def add_pages(H: Array[Word], catalog_id: Word, count: Word) -> None:
    """Forget what the last words of a catalog meant in the heap that they come from."""
    end = H[catalog_of(catalog_id) + Vector.START] + H[catalog_of(catalog_id) + Vector.COUNT]
    entry = end - count + Cell.FIELDS
    while entry <= end:
        H[entry + Cell.VALUE] = 0
        entry = end_of(H, entry) + Cell.FIELDS


def new_entry(H: Array[Word], value: Word, count: Word) -> Word:
    """The address of a value's new entry. It is valid until the next entry is made."""
    catalog = catalog_of(H[At.CATALOG_ID])
    entry = extend(H, Arena.PERMANENT, catalog, Cell.FIELDS + count) + Cell.FIELDS
    H[entry + Cell.VALUE], H[entry + Item.COUNT] = value, count
    H[value + Item.WRITTEN] = entry - H[catalog + Vector.START]
    return entry


def write_plain(H: Array[Word], value: Word) -> Word:
    """The place of a local state or a shared value in the catalog."""
    if H[value + Item.WRITTEN] == 0:
        copy_words(H, new_entry(H, value, H[At.FIXED] + 1), H, value, H[At.FIXED] + 1)
    return H[value + Item.WRITTEN]


def write_list(H: Array[Word], value: Word, parts: Word) -> None:
    """Make the entry of a value whose parts have entries."""
    entry = new_entry(H, value, H[parts + Item.COUNT])
    for i in range(H[parts + Item.COUNT]):
        H[entry + i] = H[H[parts + i] + Item.WRITTEN]


def write_set(H: Array[Word], members: Word) -> Word:
    """The place of a set of local states."""
    if H[members + Item.WRITTEN] == 0:
        for i in range(members, end_of(H, members)):
            write_plain(H, H[i])
        write_list(H, members, members)
    return H[members + Item.WRITTEN]


def write_label(H: Array[Word], label: Word) -> Word:
    """The place of a label."""
    if H[label + Item.WRITTEN] == 0:
        shared = write_plain(H, H[label]) if H[label] != 0 else 0
        entry = new_entry(H, label, H[label + Item.COUNT])
        H[entry] = shared
        for i in range(1, H[label + Item.COUNT]):
            H[entry + i] = H[Long.MESSAGES + H[label + i]]
    return H[label + Item.WRITTEN]


def message_set_of(H: Array[Word], messages: Word) -> Word:
    """A set of messages as a value."""
    count = H[At.WIDTH]
    while count > 0 and H[messages + count - 1] == 0:
        count -= 1
    return intern(H, Table.MESSAGE_SET, messages, count, -Item.WRITTEN)


def write_message_set(H: Array[Word], message_set: Word) -> Word:
    """The place of a set of messages."""
    if H[message_set + Item.WRITTEN] == 0:
        H[Long.MAPPED + Item.COUNT] = 0
        for j in range(H[message_set + Item.COUNT]):
            begin_label(H, 0)
            bits = H[message_set + j]
            while bits != 0:
                push(H, Long.LABEL, j << 6 | lowest_bit(bits))
                bits &= bits - 1
            label = end_label(H)
            if label != 0:
                write_label(H, label)
                push(H, Long.MAPPED, label)
        write_list(H, message_set, Long.MAPPED)
    return H[message_set + Item.WRITTEN]


def write_row(H: Array[Word], vector: Word, box: Word) -> None:
    """Append the row of a box to a vector. Of a covered box, only its origin still matters."""
    row = extend(H, Arena.PER_TASK, vector, Box.SETS + H[At.NODES])
    copy_words(H, row, H, box, Box.SHARED)
    H[row + Box.CATALOG_ID] = H[At.CATALOG_ID]
    H[row + Box.SHARED] = write_plain(H, H[box + Box.SHARED])
    H[row + Box.LABEL] = write_label(H, H[box + Box.LABEL])
    if not H[box + Box.IS_COVERED]:
        H[row + Box.MESSAGE_SET] = write_message_set(H, message_set_of(H, box + Box.MESSAGES))
        for node in range(H[At.NODES]):
            H[row + Box.SETS + node] = write_set(H, H[box + Box.SETS + node])


def read_shared(H: Array[Word], entry: Word) -> Word:
    """The shared value of an entry."""
    if H[entry + Cell.VALUE] == 0:
        H[entry + Cell.VALUE] = shared_of(H, entry)
    return H[entry + Cell.VALUE]


def read_set(H: Array[Word], start: Word, entry: Word) -> Word:
    """The set of an entry, in the catalog that begins at `start`."""
    if H[entry + Cell.VALUE] == 0:
        H[Long.MAPPED + Item.COUNT] = 0
        for i in range(entry, end_of(H, entry)):
            local = start + H[i]
            if H[local + Cell.VALUE] == 0:
                H[local + Cell.VALUE] = local_of(H, local, node_of(H, local))
            push(H, Long.MAPPED, H[local + Cell.VALUE])
        H[entry + Cell.VALUE] = set_of(H, Long.MAPPED)
    return H[entry + Cell.VALUE]


def read_label(H: Array[Word], start: Word, entry: Word) -> Word:
    """The label of an entry."""
    if H[entry + Cell.VALUE] == 0:
        begin_label(H, read_shared(H, start + H[entry]) if H[entry] != 0 else 0)
        for i in range(entry + 1, end_of(H, entry)):
            push(H, Long.LABEL, message_of(H, H[i]))
        H[entry + Cell.VALUE] = kept_label(H)
    return H[entry + Cell.VALUE]


def read_message_set(H: Array[Word], start: Word, entry: Word) -> Word:
    """The set of messages of an entry."""
    if H[entry + Cell.VALUE] == 0:
        clear(H, Short.IMAGE, H[At.CAPACITY])
        for i in range(entry, end_of(H, entry)):
            label = read_label(H, start, start + H[i])
            for k in range(label + 1, end_of(H, label)):
                add_bit(H, Short.IMAGE, H[k])
        H[entry + Cell.VALUE] = message_set_of(H, Short.IMAGE)
    return H[entry + Cell.VALUE]


def read_row(H: Array[Word], rows: Array[Int32], number: Word) -> None:
    """Make `Short.OFFER` the box of a row."""
    box, row = Short.OFFER, number * (Box.SETS + H[At.NODES])
    start = H[catalog_of(rows[row + Box.CATALOG_ID]) + Vector.START]
    clear(H, box, H[At.BOX_SIZE])
    for field in range(Box.SHARED):
        H[box + field] = rows[row + field]
    H[box + Box.SHARED] = read_shared(H, start + rows[row + Box.SHARED])
    H[box + Box.LABEL] = read_label(H, start, start + rows[row + Box.LABEL])
    if not H[box + Box.IS_COVERED]:
        message_set = read_message_set(H, start, start + rows[row + Box.MESSAGE_SET])
        copy_words(H, box + Box.MESSAGES, H, message_set, H[message_set + Item.COUNT])
        for node in range(H[At.NODES]):
            H[box + Box.SETS + node] = read_set(H, start, start + rows[row + Box.SETS + node])
