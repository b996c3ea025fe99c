"""The subsumption check: finds a stored box that covers another one, up to renaming.

An index names the boxes that are worth a comparison in full. It has a word for each *block* of 64
boxes, and a summary word for each *superblock* of 64 blocks.

- The *column* of a local state says which boxes contain it. A cover contains all samples.
- Each full block says for each message which boxes have it in their cover mask.
"""

from ionian.model_check.explore.native.compiling.runtime import numbers_in
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, copy_items
from ionian.model_check.explore.search.storing.heap import Vector, Words, clear

from .message_masks import cover_mask_of, fill_cover_mask
from .records import Bits, Box, Column, Memory
from .steps import renew
from .values import add_bit, has_bit, is_subset, local_image, messages_in, orders_of, set_image


def copy_of(H: Memory, box: Box) -> Box:
    """A copy of a box, which lasts until the task ends."""
    copy = Box(H, H.per_task.reserve(H.box_size))
    copy_items(copy.words, box.words, H.box_size)
    return copy


def keep(H: Memory, offer: Box) -> Box:
    """Keep a copy of a box, and return it."""
    number, box = H.task.boxes.count, copy_of(H, offer)
    H.task.boxes.extend(1, 1)
    H.task.boxes.start[number] = box
    box.compared = number + 1
    for members in box.sets[: H.nodes]:
        for local in members:
            renew(H, local)
            if not local.column:
                local.column = Column(H, H.per_task.allocate(Column.SIZE))
            column = local.column
            if column.boxes.count <= number >> 6:
                begin_block(H, column, number >> 6)
            add_bit(column.boxes.start, number)
    if number & 63 == 63:
        end_block(H, number >> 6)
    return box


def begin_block(H: Memory, column: Column, block: Word) -> None:
    """Let a column reach a block."""
    column.boxes.extend(block + 1 - column.boxes.count, 1)
    column.blocks.extend((block >> 6) + 1 - column.blocks.count, 1)
    add_bit(column.blocks.start, block)


def lacking(H: Memory, vector: Vector[Items[Words]], number: Word) -> Words:
    """For each message: the boxes of a block that lack it, or the blocks in which all boxes do."""
    return vector.start[number] if number < vector.count else H.zeros[0:]


def add_lacking(H: Memory, vector: Vector[Items[Words]]) -> None:
    """Append a block or a superblock that lacks nothing so far."""
    vector.extend(1, 1)
    vector.start[vector.count - 1] = H.per_task.zeros(64 * H.capacity)


def end_block(H: Memory, block: Word) -> None:
    """Index the messages of a full block. Relaxed ones are in most boxes, and are left out."""
    if block & 63 == 0:
        add_lacking(H, H.task.superblocks)
    add_lacking(H, H.task.blocks)
    boxes, blocks = H.task.blocks.start[block], H.task.superblocks.start[block >> 6]
    for i in range(64):
        cover_mask = fresh_cover_mask(H, H.task.boxes.start[block << 6 | i])
        for j in range(H.width):
            for message in numbers_in(~cover_mask[j] & ~H.relaxed[j], j):
                boxes[message] |= Word(1) << i
    for message in range(H.messages.count):
        if boxes[message] == -1:
            blocks[message] |= Word(1) << (block & 63)


def is_covered(H: Memory, box: Box, first: Word) -> bool:
    """Whether a kept box from number `first` on covers a renaming of a box, and is uncovered."""
    orders, count = orders_of(H, H.shared), H.task.boxes.count
    if first == count:
        return False
    H.unrelaxed.count = 0
    for j in range(H.width - 1, -1, -1):
        for message in numbers_in(box.messages[j] & ~H.relaxed[j], j):
            H.unrelaxed.append(message)
    # Most covers are recent. So all renamings try the newest superblock before older ones.
    high, span = (count + 4095) >> 12, 1
    while high > first >> 12:
        low = max(first, (high - span) << 12)
        for order in orders:
            if is_covered_as(H, box, order, low, high):
                return True
        high, span = high - span, 4 * span
    return False


def is_covered_as(H: Memory, box: Box, order: Word, first: Word, superblocks: Word) -> bool:
    """Search for a cover of one renaming, in the given number of superblocks."""
    nodes = H.nodes
    for node in range(nodes):
        sample = local_image(H, box.sets[node][0], order)
        column = sample.column
        if not column or sample.turn != H.turn:
            return False
        H.box_columns[node], H.block_columns[node] = column.boxes.start, column.blocks.start
        superblocks = min(superblocks, column.blocks.count)
    for superblock in range(first >> 12, superblocks):
        blocks = -1 << max(0, (first >> 6) - (superblock << 6))
        for bits in H.block_columns[:nodes]:
            blocks &= bits[superblock]
        if blocks != 0:
            blocks = with_messages(H, blocks, lacking(H, H.task.superblocks, superblock), order)
        for block in numbers_in(blocks, superblock):
            boxes = -1
            for bits in H.box_columns[:nodes]:
                boxes &= bits[block]
            if boxes != 0 and any_covers(H, block, boxes, box, order, first):
                return True
    return False


def any_covers(H: Memory, block: Word, boxes: Word, box: Box, order: Word, first: Word) -> bool:
    """Whether one of some boxes of a block covers a renamed box."""
    boxes = with_messages(H, boxes, lacking(H, H.task.blocks, block), order)
    for number in numbers_in(boxes, block):
        if number >= first and box_covers(H, H.task.boxes.start[number], box, order):
            H.cover, H.cover_order = number, order
            return True
    return False


def with_messages(H: Memory, bits: Word, lacks: Words, order: Word) -> Word:
    """Those of some boxes or blocks that lack none of the renamed messages in `H.unrelaxed`."""
    images = H.message_images[order]
    for message in H.unrelaxed:
        bits &= ~lacks[images[message]]
    return bits


def box_covers(H: Memory, kept: Box, box: Box, order: Word) -> bool:
    """Whether a box covers a renamed one. A covered box covers none, so there is no cycle."""
    if kept.is_covered:
        return False
    return has_messages(H, kept, box.messages, order) and has_sets(H, kept, box, order)


def fresh_cover_mask(H: Memory, box: Box) -> Bits:
    """The cover mask of a box, for all messages that are known by now."""
    if box.known != H.messages.count:
        fill_cover_mask(H, box)
    return cover_mask_of(H, box)


def has_messages(H: Memory, kept: Box, messages: Bits, order: Word) -> bool:
    """Whether some renamed messages are in the cover mask of a box."""
    cover_mask, images = fresh_cover_mask(H, kept), H.message_images[order]
    for j in range(H.width):
        for message in numbers_in(messages[j] if order != 0 else messages[j] & ~cover_mask[j], j):
            if not has_bit(cover_mask, images[message]):
                return False
    return True


def has_sets(H: Memory, kept: Box, box: Box, order: Word) -> bool:
    """Whether a box has all local states of a renamed one."""
    for node in range(H.nodes):
        image = set_image(H, box.sets[node], order)
        if not is_subset(H, image, kept.sets[H.orders[order][node]]):
            return False
    return True


def rename_box(H: Memory, box: Box, order: Word) -> None:
    """Make `H.turned` the renaming of a box, apart from its shared value."""
    copy_items(H.turned.words, box.words, Box.SIZE)
    H.turned.order = order
    clear(H.turned.messages, H.capacity)
    for message in messages_in(H, box.messages):
        add_bit(H.turned.messages, H.message_images[order][message])
    for node in range(H.nodes):
        H.turned.sets[H.orders[order][node]] = set_image(H, box.sets[node], order)
