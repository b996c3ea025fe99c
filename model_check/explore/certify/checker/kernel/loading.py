"""Reads renamed boxes from the certificate, as interned values.

- A shared value or a local state is a row with zeros for all other variables. A local state ends
  with the number of its node.
- A set of local states is a sorted list. Its effects are the union of those of its members.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.memory import (
    ADDRESS_BITS,
    MOST_WORDS,
    NOTE,
    At,
    Failure,
    Kind,
    Scratch,
    add_bit,
    append,
    copy,
    end,
    fail,
    intern,
    length,
    list_at,
    pair,
    recall,
    remember,
    sort_unique,
    zeros,
)
from ionian.model_check.explore.certify.checker.kernel.rows import (
    add_renamed,
    message_images,
    rename,
)
from ionian.model_check.explore.common.certificate import BoxEntry
from ionian.model_check.explore.native.kernel_types import Array, Word


class Box:
    """The fields of a box in `Scratch.BOXES`. Its set of messages follows the nodes' sets."""

    SHARED, SETS = range(2)


def box_size(H: Array[Word]) -> Word:
    """The number of words of a box."""
    return Box.SETS + H[At.NODES] + H[At.WIDTH]


def messages_of(H: Array[Word], box: Word) -> Word:
    """The set of messages of a box."""
    return box + Box.SETS + H[At.NODES]


def masked(H: Array[Word], row: Word, mask: Word) -> Word:
    """Some bits of a row, as a scratch list."""
    H[Scratch.KEY - 1] = H[At.FIXED]
    for j in range(H[At.FIXED]):
        H[Scratch.KEY + j] = H[row + j] & H[mask + j]
    return Scratch.KEY


def shared_in(H: Array[Word], row: Word) -> Word:
    """The shared value of a row."""
    return intern(H, Kind.LIST, masked(H, row, H[At.SHARED_MASK]))


def local_in(H: Array[Word], row: Word, node: Word) -> Word:
    """The local state of a node in a row."""
    bits = masked(H, row, H[H[At.NODE_MASKS] + node])
    append(H, bits, node)
    return intern(H, Kind.LOCAL, bits)


def union(H: Array[Word], effects: Word, others: Word) -> Word:
    """The union of two matrices of effects."""
    if effects == others:
        return effects
    found = recall(H, Kind.UNION, pair(effects, others))
    if found != 0:
        return found
    both = copy(H, Scratch.KEY, H, effects, length(H, effects))
    for j in range(length(H, both)):
        H[both + j] |= H[others + j]
    return remember(H, Kind.UNION, pair(effects, others), intern(H, Kind.LIST, both))


def set_of(H: Array[Word], members: Word) -> Word:
    """The set of the local states in a sorted list, which is not empty."""
    found = intern(H, Kind.SET, members)
    if H[found + NOTE] == 0:
        effects = H[H[found] + NOTE]
        for i in range(found, end(H, found)):
            effects = union(H, effects, H[H[i] + NOTE])
        H[found + NOTE] = effects
    return found


def grouped(H: Array[Word], pairs: Word) -> Word:
    """Group a scratch list of `pair(key, local)`: each key is followed by its set."""
    sort_unique(H, pairs)
    groups, members = zeros(H, Scratch.WANTED, 0), zeros(H, Scratch.MEMBERS, 0)
    for i in range(pairs, end(H, pairs)):
        key = H[i] >> ADDRESS_BITS
        append(H, members, H[i] & MOST_WORDS - 1)
        if i + 1 == end(H, pairs) or H[i + 1] >> ADDRESS_BITS != key:
            append(H, groups, key)
            append(H, groups, set_of(H, members))
            zeros(H, members, 0)
    return intern(H, Kind.LIST, groups)


def load_effects(H: Array[Word], data: Array[Word], position: Word, renaming: Word) -> Word:
    """A renamed matrix of effects."""
    rows, width, key = H[At.EFFECT_ROWS], H[At.WIDTH], pair(position, renaming)
    found = recall(H, Kind.LOADED_EFFECTS, key)
    if found != 0 or not list_at(H, data, position, rows * width):
        return found
    effects = zeros(H, Scratch.BITS, rows * width)
    for reply in range(rows):
        image = H[message_images(H, renaming) + reply]
        if image >= rows:
            fail(H, Failure.MALFORMED)
            return 0
        add_renamed(H, effects + image * width, data, position + reply * width, renaming)
    add_bit(H, effects, 0)
    # A live message may cause any reply. So effects that shrink do so row by row.
    for j in range(width, rows * width):
        H[effects + j] |= H[effects + j % width]
    return remember(H, Kind.LOADED_EFFECTS, key, intern(H, Kind.LIST, effects))


def load_row(H: Array[Word], data: Array[Word], start: Word, renaming: Word) -> Word:
    """Some renamed fixed words, as a scratch list."""
    return rename(H, copy(H, Scratch.ORIGINAL, data, start, H[At.FIXED]), renaming)


def load_local(
    H: Array[Word], data: Array[Word], position: Word, renaming: Word, node: Word
) -> Word:
    """A local state that belongs to `node` after a renaming."""
    key = pair(position, renaming * H[At.NODES] + node)
    local = recall(H, Kind.LOADED_LOCAL, key)
    if local != 0 or not list_at(H, data, position, 1 + H[At.FIXED]):
        return local
    effects = load_effects(H, data, data[position], renaming)
    local = local_in(H, load_row(H, data, position + 1, renaming), node)
    # A local state has the same effects in every box, also in a renamed one.
    if H[local + NOTE] != 0 and H[local + NOTE] != effects:
        fail(H, Failure.EFFECTS)
    H[local + NOTE] = effects
    return remember(H, Kind.LOADED_LOCAL, key, local)


def load_set(H: Array[Word], data: Array[Word], position: Word, renaming: Word, node: Word) -> Word:
    """A set of local states that belongs to `node` after a renaming."""
    key = pair(position, renaming * H[At.NODES] + node)
    found = recall(H, Kind.LOADED_SET, key)
    if found != 0 or not list_at(H, data, position, 1):
        return found
    members = zeros(H, Scratch.MEMBERS, 0)
    for i in range(position, end(data, position)):
        append(H, members, load_local(H, data, data[i], renaming, node))
    sort_unique(H, members)
    return 0 if H[At.FAILURE] else remember(H, Kind.LOADED_SET, key, set_of(H, members))


def load_shared(H: Array[Word], data: Array[Word], position: Word, renaming: Word) -> Word:
    """A renamed shared value."""
    found = recall(H, Kind.LOADED_SHARED, pair(position, renaming))
    if found != 0 or not list_at(H, data, position, H[At.FIXED]):
        return found
    shared = shared_in(H, load_row(H, data, position, renaming))
    return remember(H, Kind.LOADED_SHARED, pair(position, renaming), shared)


def new_box(H: Array[Word]) -> Word:
    """Append a box to `Scratch.BOXES`. Message 0 enables the steps that need no message."""
    for _ in range(box_size(H)):
        append(H, Scratch.BOXES, 0)
    box = end(H, Scratch.BOXES) - box_size(H)
    add_bit(H, messages_of(H, box), 0)
    return box


def load_box(H: Array[Word], data: Array[Word], entry: Word, renaming: Word) -> None:
    """Append a renamed box of the certificate to `Scratch.BOXES`."""
    if not list_at(H, data, entry, BoxEntry.SETS + H[At.NODES]):
        return
    box = new_box(H)
    H[box + Box.SHARED] = load_shared(H, data, data[entry + BoxEntry.SHARED], renaming)
    for old in range(H[At.NODES]):
        node = H[H[H[At.RENAMINGS] + renaming] + old]
        H[box + Box.SETS + node] = load_set(
            H, data, data[entry + BoxEntry.SETS + old], renaming, node
        )
    if list_at(H, data, data[entry + BoxEntry.MESSAGES], H[At.WIDTH]):
        add_renamed(H, messages_of(H, box), data, data[entry + BoxEntry.MESSAGES], renaming)


def load_links(H: Array[Word], data: Array[Word], entries: Array[Word], links: Word) -> None:
    """Append the boxes that a list of links names. Each is checked in its own turn."""
    if not list_at(H, data, links, 0):
        return
    for link in range(links, end(data, links) - 1, 2):
        number, renaming = data[link], data[link + 1]
        exists = number < entries.size and renaming < length(H, H[At.RENAMINGS])
        if exists and min(number, renaming) >= 0:
            load_box(H, data, entries[number], renaming)
        else:
            fail(H, Failure.MALFORMED)
