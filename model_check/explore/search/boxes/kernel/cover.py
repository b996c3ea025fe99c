"""The subsumption check: finds a stored box that covers another one, up to renaming.

An index names the boxes that are worth a comparison in full. It has a word for each *block* of 64
boxes, and a summary word for each *superblock* of 64 blocks.

- The *column* of a local state says which boxes contain it. A cover contains all samples.
- Each full block says for each message which boxes have it in their cover mask.
"""

from __future__ import annotations

import numpy as np

from ionian.model_check.explore.native.compiling.runtime import copy_words, lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    end_of,
    extend,
    has_bit,
    push,
)
from ionian.model_check.explore.search.boxes.kernel.message_masks import (
    cover_mask_of,
    fill_cover_mask,
)
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_NODES,
    Arena,
    At,
    Box,
    Item,
    Local,
    Long,
    Short,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.steps import renew
from ionian.model_check.explore.search.boxes.kernel.values import (
    is_subset,
    local_image,
    message_images,
    node_image,
    orders_of,
    rename_messages,
    set_image,
)


def box_at(H: Array[Word], number: Word) -> Word:
    """A kept box of the current task."""
    return H[H[Vector.BOXES + Vector.START] + number]


def keep(H: Array[Word], offer: Word) -> Word:
    """Keep a copy of a box, and return it."""
    number = H[Vector.BOXES + Vector.COUNT]
    box = allocate(H, Arena.PER_TASK, H[At.BOX_SIZE])
    copy_words(H, box, H, offer, H[At.BOX_SIZE])
    H[extend(H, Arena.PER_TASK, Vector.BOXES, 1)] = box
    H[box + Box.COMPARED] = number + 1
    for node in range(H[At.NODES]):
        members = H[box + Box.SETS + node]
        for i in range(members, end_of(H, members)):
            local = H[i]
            renew(H, local)
            if H[local + Local.COLUMN] == 0:
                H[local + Local.COLUMN] = allocate(H, Arena.PER_TASK, 2 * Vector.SIZE)
            column = H[local + Local.COLUMN]
            if H[column + Vector.COUNT] <= number >> 6:
                begin_block(H, column, number >> 6)
            add_bit(H, H[column + Vector.START], number)
    if number & 63 == 63:
        end_block(H, number >> 6)
    return box


def begin_block(H: Array[Word], column: Word, block: Word) -> None:
    """Let a column reach a block. Its summary is the vector after it."""
    summary = column + Vector.SIZE
    extend(H, Arena.PER_TASK, column, block + 1 - H[column + Vector.COUNT])
    extend(H, Arena.PER_TASK, summary, (block >> 6) + 1 - H[summary + Vector.COUNT])
    add_bit(H, H[summary + Vector.START], block)


def lacking(H: Array[Word], vector: Word, number: Word) -> Word:
    """For a block: the boxes that lack each message.

    For a superblock: the blocks in which all do.
    """
    if number < H[vector + Vector.COUNT]:
        return H[H[vector + Vector.START] + number]
    return Long.ZEROS


def end_block(H: Array[Word], block: Word) -> None:
    """Index the messages of a full block. Relaxed ones are in most boxes, and are left out."""
    size = 64 * H[At.CAPACITY]
    if block & 63 == 0:
        H[extend(H, Arena.PER_TASK, Vector.SUPERBLOCKS, 1)] = allocate(H, Arena.PER_TASK, size)
    boxes, blocks = allocate(H, Arena.PER_TASK, size), lacking(H, Vector.SUPERBLOCKS, block >> 6)
    H[extend(H, Arena.PER_TASK, Vector.BLOCKS, 1)] = boxes
    for i in range(64):
        cover_mask = fresh_cover_mask(H, box_at(H, block << 6 | i))
        for j in range(H[At.WIDTH]):
            bits = ~H[cover_mask + j] & ~H[Short.RELAXED + j]
            while bits != 0:
                add_bit(H, boxes + (j << 6 | lowest_bit(bits)), i)
                bits &= bits - 1
    for message in range(H[Long.MESSAGES + Item.COUNT]):
        if H[boxes + message] == -1:
            add_bit(H, blocks + message, block & 63)


def is_covered(H: Array[Word], box: Word, first: Word) -> bool:
    """Whether a kept box from number `first` on covers a renaming of a box, and is uncovered."""
    orders, count = orders_of(H, H[At.SHARED]), H[Vector.BOXES + Vector.COUNT]
    if first == count:
        return False
    H[Long.UNRELAXED + Item.COUNT] = 0
    for j in range(H[At.WIDTH] - 1, -1, -1):
        bits = H[box + Box.MESSAGES + j] & ~H[Short.RELAXED + j]
        while bits != 0:
            push(H, Long.UNRELAXED, j << 6 | lowest_bit(bits))
            bits &= bits - 1
    # Most covers are recent. So all renamings try the newest superblock before older ones.
    high, span = (count + 4095) >> 12, 1
    while high > first >> 12:
        low = max(first, (high - span) << 12)
        for i in range(orders, end_of(H, orders)):
            if is_covered_as(H, box, H[i], low, high):
                return True
        high, span = high - span, 4 * span
    return False


def is_covered_as(H: Array[Word], box: Word, order: Word, first: Word, superblocks: Word) -> bool:
    """Search for a cover of one renaming, in the given number of superblocks."""
    columns, summaries = np.empty(MOST_NODES, np.int64), np.empty(MOST_NODES, np.int64)
    nodes = H[At.NODES]
    for node in range(nodes):
        sample = local_image(H, H[H[box + Box.SETS + node]], order)
        column = H[sample + Local.COLUMN]
        if column == 0 or H[sample + Local.TURN] != H[At.TURN]:
            return False
        summary = column + Vector.SIZE
        columns[node], summaries[node] = H[column + Vector.START], H[summary + Vector.START]
        superblocks = min(superblocks, H[summary + Vector.COUNT])
    for superblock in range(first >> 12, superblocks):
        blocks = -1 << max(0, (first >> 6) - (superblock << 6))
        for node in range(nodes):
            blocks &= H[summaries[node] + superblock]
        if blocks != 0:
            blocks = with_messages(H, blocks, lacking(H, Vector.SUPERBLOCKS, superblock), order)
        while blocks != 0:
            block, boxes = superblock << 6 | lowest_bit(blocks), -1
            blocks &= blocks - 1
            for node in range(nodes):
                boxes &= H[columns[node] + block]
            if boxes != 0 and any_covers(H, block, boxes, box, order, first):
                return True
    return False


def any_covers(
    H: Array[Word], block: Word, boxes: Word, box: Word, order: Word, first: Word
) -> bool:
    """Whether one of some boxes of a block covers a renamed box."""
    boxes = with_messages(H, boxes, lacking(H, Vector.BLOCKS, block), order)
    while boxes != 0:
        number = block << 6 | lowest_bit(boxes)
        boxes &= boxes - 1
        if number >= first and box_covers(H, box_at(H, number), box, order):
            H[At.COVER], H[At.COVER_ORDER] = number, order
            return True
    return False


def with_messages(H: Array[Word], bits: Word, lacks: Word, order: Word) -> Word:
    """Those of some boxes or blocks that lack none of the renamed messages in `Long.UNRELAXED`."""
    images = message_images(H, order)
    for i in range(Long.UNRELAXED, end_of(H, Long.UNRELAXED)):
        bits &= ~H[lacks + H[images + H[i]]]
    return bits


def box_covers(H: Array[Word], kept: Word, box: Word, order: Word) -> bool:
    """Whether a box covers a renamed one. A covered box covers none, so there is no cycle."""
    if H[kept + Box.IS_COVERED]:
        return False
    return has_messages(H, kept, box + Box.MESSAGES, order) and has_sets(H, kept, box, order)


def fresh_cover_mask(H: Array[Word], box: Word) -> Word:
    """The cover mask of a box, for all messages that are known by now."""
    if H[box + Box.KNOWN] != H[Long.MESSAGES + Item.COUNT]:
        fill_cover_mask(H, box)
    return cover_mask_of(H, box)


def has_messages(H: Array[Word], kept: Word, messages: Word, order: Word) -> bool:
    """Whether some renamed messages are in the cover mask of a box."""
    cover_mask, images = fresh_cover_mask(H, kept), message_images(H, order)
    for j in range(H[At.WIDTH]):
        bits = H[messages + j] if order != 0 else H[messages + j] & ~H[cover_mask + j]
        while bits != 0:
            if not has_bit(H, cover_mask, H[images + (j << 6 | lowest_bit(bits))]):
                return False
            bits &= bits - 1
    return True


def has_sets(H: Array[Word], kept: Word, box: Word, order: Word) -> bool:
    """Whether a box has all local states of a renamed one."""
    for node in range(H[At.NODES]):
        image = set_image(H, H[box + Box.SETS + node], order)
        if not is_subset(H, image, H[kept + Box.SETS + node_image(H, node, order)]):
            return False
    return True


def rename_box(H: Array[Word], box: Word, order: Word) -> None:
    """Make `Short.TURNED` the renaming of a box, apart from its shared value."""
    copy_words(H, Short.TURNED, H, box, Box.SETS)
    H[Short.TURNED + Box.ORDER] = order
    rename_messages(H, Short.TURNED + Box.MESSAGES, box + Box.MESSAGES, order)
    for node in range(H[At.NODES]):
        image = set_image(H, H[box + Box.SETS + node], order)
        H[Short.TURNED + Box.SETS + node_image(H, node, order)] = image
