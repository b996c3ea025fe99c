"""Serializes boxes as rows that other heaps can read, and deserializes them.

Each heap appends the values of its rows to a *catalog*, each value once. A row refers to them by
their offsets, and to the catalog by its id. The entry of a message set lists labels, each with up
to 64 of the messages.
"""

from typing import Any

from ionian.model_check.explore.native.compiling.runtime import numbers_in
from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.native.records import NULL, List, copy_items
from ionian.model_check.explore.search.storing.heap import Vector, Words, clear

from .message_masks import statuses_of_view
from .records import (
    STATUS_VIEW,
    Bits,
    Box,
    BoxRow,
    Entry,
    Item,
    Label,
    Local,
    Memory,
    Set,
    Shared,
    V,
)
from .values import (
    add_bit,
    begin_label,
    end_label,
    kept_label,
    local_of,
    message_of,
    set_of,
    shared_of,
    view_of,
)


def entry_at(H: Memory, catalog: Words, place: Word) -> Entry:
    """An entry of a catalog."""
    return Entry(H, catalog[place:].address)


def add_pages(H: Memory, catalog: Vector[Words], count: Word) -> None:
    """Forget what the last words of a catalog meant in the heap that they come from."""
    place = catalog.count - count + Entry.HEADER
    while place <= catalog.count:
        entry = entry_at(H, catalog.start, place)
        entry.value = 0
        place += entry.count + Entry.HEADER


def new_entry(H: Memory, value: Item[Any], count: Word) -> Entry:
    """A value's new entry. It is valid until the next entry is made."""
    catalog = H.catalogs[H.catalog_id]
    value.written = catalog.count + Entry.HEADER
    catalog.extend(Entry.HEADER + count, 1)
    entry = entry_at(H, catalog.start, value.written)
    entry.value, entry.count = value.address, count
    return entry


def write_plain(H: Memory, value: Item[Word]) -> Word:
    """The place of a local state or a shared value in the catalog."""
    if value.written == 0:
        copy_items(new_entry(H, value, value.count), value, value.count)
    return value.written


def write_list(H: Memory, value: Item[Any], parts: List[V]) -> None:
    """Make the entry of a value whose parts have entries."""
    entry = new_entry(H, value, parts.count)
    for i in range(parts.count):
        entry[i] = parts[i].written


def write_set(H: Memory, members: Set[Local]) -> Word:
    """The place of a set of local states."""
    if members.written == 0:
        for local in members:
            write_plain(H, local)
        write_list(H, members, members)
    return members.written


def write_label(H: Memory, label: Label) -> Word:
    """The place of a label."""
    if label.written == 0:
        shared = write_plain(H, label.shared) if label.shared else 0
        entry = new_entry(H, label, label.count)
        entry[0] = shared
        for i in range(1, label.count):
            entry[i] = H.messages[label[i]]
    return label.written


def message_set_of(H: Memory, messages: Bits) -> Item[Word]:
    """A set of messages as a value."""
    count = H.width
    while count > 0 and messages[count - 1] == 0:
        count -= 1
    return H.message_sets.intern(messages, count, Item.HEADER)


def write_message_set(H: Memory, message_set: Item[Word]) -> Word:
    """The place of a set of messages."""
    if message_set.written == 0:
        H.labels.count = 0
        for j in range(message_set.count):
            begin_label(H, NULL)
            for message in numbers_in(message_set[j], j):
                H.label.append(message)
            label = end_label(H)
            if label:
                write_label(H, label)
                H.labels.append(label)
        write_list(H, message_set, H.labels)
    return message_set.written


def write_row(H: Memory, rows: Vector[Words], box: Box) -> None:
    """Append the row of a box to a vector. Of a covered box, only its origin still matters."""
    row = BoxRow(H, rows.extend(BoxRow.SIZE + H.nodes, 1))
    row.source, row.parent, row.order = box.source, box.parent, box.order
    row.depth, row.is_covered, row.catalog_id = box.depth, box.is_covered, H.catalog_id
    row.shared = write_plain(H, box.shared)
    row.label = write_label(H, box.label)
    if not box.is_covered:
        row.message_set = write_message_set(H, message_set_of(H, box.messages))
        for node in range(H.nodes):
            row.sets[node] = write_set(H, box.sets[node])


def read_shared(H: Memory, catalog: Words, place: Word) -> Shared:
    """The shared value at a place of a catalog."""
    entry = entry_at(H, catalog, place)
    if entry.value == 0:
        entry.value = shared_of(H, entry).address
    return Shared(H, entry.value)


def read_set(H: Memory, catalog: Words, place: Word) -> Set[Local]:
    """The set at a place."""
    entry = entry_at(H, catalog, place)
    if entry.value == 0:
        H.mapped.count = 0
        for part in entry:
            local = entry_at(H, catalog, part)
            if local.value == 0:
                local.value = local_of(H, local, local[H.fixed]).address
            H.mapped.append(Local(H, local.value))
        entry.value = set_of(H, H.mapped).address
    return Set[Local](H, entry.value)


def read_label(H: Memory, catalog: Words, place: Word) -> Label:
    """The label at a place."""
    entry = entry_at(H, catalog, place)
    if entry.value == 0:
        begin_label(H, read_shared(H, catalog, entry[0]) if entry[0] != 0 else NULL)
        for word in entry[1:]:
            H.label.append(message_of(H, word))
        entry.value = kept_label(H).address
    return Label(H, entry.value)


def read_message_set(H: Memory, catalog: Words, place: Word) -> Item[Word]:
    """The set of messages at a place."""
    entry = entry_at(H, catalog, place)
    if entry.value == 0:
        clear(H.image, H.capacity)
        for part in entry:
            for message in read_label(H, catalog, part)[1:]:
                add_bit(H.image, message)
        entry.value = message_set_of(H, H.image).address
    return Item[Word](H, entry.value)


def read_row(H: Memory, rows: Array[Int32], number: Word) -> None:
    """Copy a row of a table to `H.given_row`, and make `H.offer` its box."""
    row, box, size = H.given_row, H.offer, BoxRow.SIZE + H.nodes
    for column in range(size):
        row.words[column] = rows[number * size + column]
    catalog = H.catalogs[row.catalog_id].start
    clear(box.words, H.box_size)
    box.source, box.parent, box.order = row.source, row.parent, row.order
    box.depth, box.is_covered = row.depth, row.is_covered
    box.shared = read_shared(H, catalog, row.shared)
    box.label = read_label(H, catalog, row.label)
    if not box.is_covered:
        message_set = read_message_set(H, catalog, row.message_set)
        copy_items(box.messages, message_set, message_set.count)
        for node in range(H.nodes):
            box.sets[node] = read_set(H, catalog, row.sets[node])


# --- The lists of a certificate (`common/certificate.py`). They need a heap of their own, whose
# per-task arena then holds these lists and nothing else.


def export_rows(H: Memory, rows: Array[Int32], effect_rows: Word) -> None:
    """Replace the shared value, the messages and the sets of each row by positions of lists."""
    row, box, size = H.given_row, H.offer, BoxRow.SIZE + H.nodes
    for number in range(rows.size // size):
        read_row(H, rows, number)
        row.shared = export_words(H, box.shared, H.fixed)
        row.message_set = export_words(H, message_set_of(H, box.messages), H.width)
        for node in range(H.nodes):
            row.sets[node] = export_set(H, box.sets[node], effect_rows)
        for column in range(size):
            rows[number * size + column] = row.words[column]


def begin_export(H: Memory, value: Item[Any], count: Word) -> List[Word]:
    """The new list for a value."""
    new = List[Word](H, H.per_task.new_list(List.HEADER, count))
    value.written = new.address - H.per_task.start
    return new


def export_words(H: Memory, value: Item[Word], count: Word) -> Word:
    """The position of a value's words, cut or padded to a length."""
    if value.written == 0:
        copy_items(begin_export(H, value, count), value, min(count, value.count))
    return value.written


def export_set(H: Memory, members: Set[Local], effect_rows: Word) -> Word:
    """The position of a set of local states."""
    if members.written == 0:
        positions = begin_export(H, members, members.count)
        for i in range(members.count):
            local = members[i]
            if local.written == 0:
                new = begin_export(H, local, 1 + H.fixed)
                new[0] = export_effects(H, view_of(H, local, STATUS_VIEW), effect_rows)
                copy_items(new[1:], local, H.fixed)
            positions[i] = local.written
    return members.written


def export_effects(H: Memory, view: Local, effect_rows: Word) -> Word:
    """The position of what the tables of dead messages say about a view."""
    known = H.tested.cell_of(view, 0, 0)
    if known.value == 0:
        statuses, size = statuses_of_view(H, view), effect_rows * H.width
        clear(H.whole, size)
        copy_items(H.whole, statuses.live, H.width)
        for waiting in statuses.waiting.start[: statuses.waiting.count]:
            H.whole[waiting.answer * H.width + waiting.word] |= waiting.mask
        matrix = H.matrices.intern(H.whole, size, Item.HEADER)
        known.value = export_words(H, matrix, size)
    return known.value
