"""Finds a kept box that covers another one, up to renaming.

Each local state has a *column*, with a bit for each kept box that contains it. Only the boxes that
contain the samples of all nodes are compared in full.
"""

import numpy as np

from model_check.explore.native.boxes.kernel.heap import (
    MOST_HEAP,
    add_bit,
    allocate,
    end_of,
    extend,
)
from model_check.explore.native.boxes.kernel.records import (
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
from model_check.explore.native.boxes.kernel.shadows import shade, shadow_of
from model_check.explore.native.boxes.kernel.steps import renew
from model_check.explore.native.boxes.kernel.values import (
    is_subset,
    local_image,
    node_image,
    orders_of,
    rename_messages,
    set_image,
)
from model_check.explore.native.compiling.runtime import copy_words, lowest_bit


def box_at(H, number):
    """A kept box of the present task."""
    return H[H[Vector.BOXES + Vector.START] + number]


def keep(H, offer):
    """Keep a copy of a box, and return it."""
    number = H[Vector.BOXES + Vector.COUNT]
    box = allocate(H, Arena.PASSING, H[At.BOX_SIZE])
    copy_words(H, box, H, offer, H[At.BOX_SIZE])
    H[extend(H, Arena.PASSING, Vector.BOXES, 1)] = box
    for node in range(H[At.NODES]):
        members = H[box + Box.SETS + node]
        for i in range(members, end_of(H, members)):
            local = H[i]
            renew(H, local)
            if H[local + Local.COLUMN] == 0:
                H[local + Local.COLUMN] = allocate(H, Arena.PASSING, Vector.SIZE)
            column = H[local + Local.COLUMN]
            if H[column + Vector.COUNT] <= number >> 6:
                extend(H, Arena.PASSING, column, (number >> 6) + 1 - H[column + Vector.COUNT])
            add_bit(H, H[column + Vector.START], number)
    return box


def is_covered(H, box):
    """Whether another kept box covers a renaming of a box. That one is not covered itself."""
    orders = orders_of(H, H[At.SHARED])
    for i in range(orders, end_of(H, orders)):
        if is_covered_as(H, box, H[i]):
            return True
    return False


def is_covered_as(H, box, order):
    """The same for one renaming."""
    columns = np.empty(MOST_NODES, np.int64)
    nodes, length, is_renamed = H[At.NODES], MOST_HEAP, False
    for node in range(nodes):
        sample = local_image(H, H[H[box + Box.SETS + node]], order)
        column = H[sample + Local.COLUMN]
        if column == 0 or H[sample + Local.TURN] != H[At.TURN]:
            return False
        columns[node], length = H[column + Vector.START], min(length, H[column + Vector.COUNT])
    for j in range(length - 1, -1, -1):
        bits = H[columns[0] + j]
        for node in range(1, nodes):
            bits &= H[columns[node] + j]
        while bits != 0:
            kept = box_at(H, j << 6 | lowest_bit(bits))
            bits &= bits - 1
            if kept == box or H[kept + Box.IS_COVERED]:
                continue
            if not is_renamed:
                rename_messages(H, Short.IMAGE, box + Box.MESSAGES, order)
                is_renamed = True
            if has_messages(H, kept, Short.IMAGE) and has_sets(H, kept, box, order):
                return True
    return False


def has_messages(H, kept, messages):
    """Whether some messages lie in the shadow of a box."""
    if H[kept + Box.KNOWN] != H[Long.MESSAGES + Item.COUNT]:
        shade(H, kept)
    shadow = shadow_of(H, kept)
    for j in range(H[At.WIDTH]):
        if H[messages + j] & ~H[shadow + j] != 0:
            return False
    return True


def has_sets(H, kept, box, order):
    """Whether a box has all local states of a renamed one."""
    for node in range(H[At.NODES]):
        image = set_image(H, H[box + Box.SETS + node], order)
        if not is_subset(H, image, H[kept + Box.SETS + node_image(H, node, order)]):
            return False
    return True


def rename_box(H, box, order):
    """Make `Short.TURNED` the renaming of a box, apart from its shared value."""
    copy_words(H, Short.TURNED, H, box, Box.SETS)
    H[Short.TURNED + Box.ORDER] = order
    rename_messages(H, Short.TURNED + Box.MESSAGES, box + Box.MESSAGES, order)
    for node in range(H[At.NODES]):
        image = set_image(H, H[box + Box.SETS + node], order)
        H[Short.TURNED + Box.SETS + node_image(H, node, order)] = image
