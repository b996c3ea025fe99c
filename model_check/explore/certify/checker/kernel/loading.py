"""Reads renamed boxes from the certificate, as interned values."""

from __future__ import annotations

from ionian.model_check.explore.common.certificate import BoxEntry
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import Items, List

from .memory import (
    ADDRESS_BITS,
    MAX_WORDS,
    Kind,
    add_bit,
    append,
    copy,
    fail,
    intern,
    list_at,
    pair,
    read,
    recall,
    remember,
    sort_unique,
    zeros,
)
from .records import ROOM, Bits, Box, Effects, Failure, Local, LocalSet, Memory, Row
from .rows import add_renamed, message_images, rename


def box_size(H: Memory) -> Word:
    """The number of words of a box."""
    return Box.SIZE + H.nodes + H.width


def messages_of(H: Memory, box: Box) -> Bits:
    """The set of messages of a box."""
    return Bits(H, box.sets[H.nodes :].address)


def masked(H: Memory, row: Items[Word], mask: Row) -> Row:
    """Some bits of a row, as a scratch list."""
    H.key.count = H.fixed
    for j in range(H.fixed):
        H.key[j] = row[j] & mask[j]
    return H.key


def shared_in(H: Memory, row: Items[Word]) -> Row:
    """The shared value of a row."""
    return intern(H, Kind.LIST, masked(H, row, H.shared_mask))


def local_in(H: Memory, row: Items[Word], node: Word) -> Local:
    """The local state of a node in a row."""
    bits = masked(H, row, H.node_masks[node])
    append(H, bits, node)
    return Local(H, intern(H, Kind.LOCAL, bits).address)


def union(H: Memory, effects: Effects, others: Effects) -> Effects:
    """The union of two matrices of effects."""
    if effects == others:
        return effects
    key = pair(effects.address, others.address)
    found = recall(H, Kind.UNION, key)
    if not found:
        both = copy(H.key, effects, effects.count)
        for j in range(both.count):
            both[j] |= others[j]
        found = remember(H, Kind.UNION, key, intern(H, Kind.LIST, both).address)
    return Effects(H, found)


def set_of(H: Memory, members: List[Local]) -> LocalSet:
    """The set of the local states in a sorted list, which is not empty."""
    found = LocalSet(H, intern(H, Kind.SET, List[Word](H, members.address)).address)
    if not found.effects:
        effects = found[0].effects
        for local in found:
            effects = union(H, effects, local.effects)
        found.effects = effects
    return found


def singleton(H: Memory, local: Local) -> LocalSet:
    """The set of one local state."""
    H.members[0], H.members.count = local, 1
    return set_of(H, H.members)


def grouped(H: Memory, pairs: List[Word]) -> Word:
    """Group a scratch list of `pair(key, local)`. Returns the address of a `PackedList[Part]`."""
    sort_unique(pairs)
    H.image.count = H.members.count = 0
    for i in range(pairs.count):
        key = pairs[i] >> ADDRESS_BITS
        append(H, H.members, Local(H, pairs[i] & MAX_WORDS - 1))
        if i + 1 == pairs.count or pairs[i + 1] >> ADDRESS_BITS != key:
            append(H, H.image, key)
            append(H, H.image, set_of(H, H.members).address)
            H.members.count = 0
    return intern(H, Kind.LIST, H.image).address


def load_effects(H: Memory, data: Array[Word], position: Word, renaming: Word) -> Effects:
    """A renamed matrix of effects."""
    rows, width, key = H.effect_rows, H.width, pair(position, renaming)
    found = recall(H, Kind.LOADED_EFFECTS, key)
    if found or not list_at(H, data, position, rows * width):
        return Effects(H, found)
    effects = zeros(H.bits, rows * width)
    for reply in range(rows):
        image = message_images(H, renaming)[reply]
        if image >= rows:
            fail(H, Failure.MALFORMED)
            return Effects(H, 0)
        add_renamed(H, effects[image * width :], data, position + reply * width, renaming)
    add_bit(effects, 0)
    # A live message may cause any reply. So effects that shrink do so row by row.
    for j in range(width, rows * width):
        effects[j] |= effects[j % width]
    return Effects(H, remember(H, Kind.LOADED_EFFECTS, key, intern(H, Kind.LIST, effects).address))


def load_row(H: Memory, data: Array[Word], start: Word, renaming: Word) -> Row:
    """Some renamed fixed words, as a scratch list."""
    return rename(H, read(H.original, data, start, H.fixed), renaming)


def load_local(H: Memory, data: Array[Word], position: Word, renaming: Word, node: Word) -> Local:
    """A local state that belongs to `node` after a renaming."""
    key = pair(position, renaming * H.nodes + node)
    local = Local(H, recall(H, Kind.LOADED_LOCAL, key))
    if local or not list_at(H, data, position, 1 + H.fixed):
        return local
    effects = load_effects(H, data, data[position], renaming)
    local = local_in(H, load_row(H, data, position + 1, renaming), node)
    # A local state has the same effects in every box, also in a renamed one.
    if local.effects and local.effects != effects:
        fail(H, Failure.EFFECTS)
    local.effects = effects
    remember(H, Kind.LOADED_LOCAL, key, local.address)
    return local


def load_set(H: Memory, data: Array[Word], position: Word, renaming: Word, node: Word) -> LocalSet:
    """A set of local states that belongs to `node` after a renaming."""
    key = pair(position, renaming * H.nodes + node)
    found = recall(H, Kind.LOADED_SET, key)
    if not found and list_at(H, data, position, 1):
        H.members.count = 0
        for i in range(position, position + data[position - 1]):
            append(H, H.members, load_local(H, data, data[i], renaming, node))
        sort_unique(List[Word](H, H.members.address))
        if not H.failure:
            found = remember(H, Kind.LOADED_SET, key, set_of(H, H.members).address)
    return LocalSet(H, found)


def load_shared(H: Memory, data: Array[Word], position: Word, renaming: Word) -> Row:
    """A renamed shared value."""
    found = recall(H, Kind.LOADED_SHARED, pair(position, renaming))
    if not found and list_at(H, data, position, H.fixed):
        shared = shared_in(H, load_row(H, data, position, renaming))
        found = remember(H, Kind.LOADED_SHARED, pair(position, renaming), shared.address)
    return Row(H, found)


def clear_messages(H: Memory, box: Box) -> Bits:
    """Empty the set of messages of a box, and return it."""
    messages = messages_of(H, box)
    for j in range(H.width):
        messages[j] = 0
    return messages


def load_box(H: Memory, data: Array[Word], entry: Word, renaming: Word) -> None:
    """Append a renamed box of the certificate to `H.boxes`."""
    if (H.boxes.count + 1) * box_size(H) > ROOM:
        fail(H, Failure.TOO_LARGE)
    if not list_at(H, data, entry, BoxEntry.SETS + H.nodes):
        return
    box = Box(H, H.box.address + H.boxes.count * box_size(H))
    append(H, H.boxes, box)
    box.shared = load_shared(H, data, data[entry + BoxEntry.SHARED], renaming)
    for old in range(H.nodes):
        node = H.renamings[renaming][old]
        box.sets[node] = load_set(H, data, data[entry + BoxEntry.SETS + old], renaming, node)
    messages = clear_messages(H, box)
    add_bit(messages, 0)  # it enables the steps that need no message
    if list_at(H, data, data[entry + BoxEntry.MESSAGES], H.width):
        add_renamed(H, messages, data, data[entry + BoxEntry.MESSAGES], renaming)


def load_links(H: Memory, data: Array[Word], entries: Array[Word], links: Word) -> None:
    """Append the boxes that a list of links names. Each is checked in its own turn."""
    if not list_at(H, data, links, 0):
        return
    for link in range(links, links + data[links - 1] - 1, 2):
        number, renaming = data[link], data[link + 1]
        if min(number, renaming) >= 0 and number < entries.size and renaming < H.renamings.count:
            load_box(H, data, entries[number], renaming)
        else:
            fail(H, Failure.MALFORMED)
