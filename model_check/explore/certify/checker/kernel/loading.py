"""Reads renamed boxes from the certificate, as interned values."""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, Items, List, Packed, PackedList

from .memory import ADDRESS_BITS, MAX_WORDS, Bits, Failure, Scratch, add_bit, pair
from .records import Box, Link, Local, LocalSet, Memory, Part, Row, StoredBox, StoredLocal
from .rows import add_renamed, message_images, read_list, rename


def masked(H: Memory, row: List[Word], mask: Row) -> Scratch[Word]:
    """Some bits of a row, as a scratch list."""
    H.key.count = H.fixed
    for j in range(H.fixed):
        H.key[j] = row[j] & mask[j]
    return H.key


def shared_in(H: Memory, row: Row) -> Row:
    """The shared value of a row."""
    return H.rows.intern(masked(H, row, H.shared_mask))


def local_in(H: Memory, row: Row, node: Word) -> Local:
    """The local state of a node in a row."""
    words = masked(H, row, H.node_masks[node])
    words.append(node)
    return H.locals.intern(words)


def union(H: Memory, effects: Bits, others: Bits) -> Bits:
    """The union of two matrices of effects."""
    known = effects if effects == others else H.union.get(pair(effects, others))
    if known:
        return known
    both = H.key.assign(effects, effects.count)
    for j in range(both.count):
        both[j] |= others[j]
    return H.union.put(pair(effects, others), H.bit_sets.intern(both))


def set_of(H: Memory, members: List[Local]) -> LocalSet:
    """The set of the local states in a sorted list, which is not empty."""
    result = H.sets.intern(members)
    if not result.effects:
        result.effects, live = members[0].effects, H.live.assign(members[0].effects, H.width)
        for local in members:
            result.effects = union(H, result.effects, local.effects)
            for j in range(H.width):
                live[j] &= local.effects[j]
        result.always_live = H.bit_sets.intern(live)
    return result


def singleton(H: Memory, local: Local) -> LocalSet:
    """The set of one local state."""
    H.members[0], H.members.count = local, 1
    return set_of(H, H.members)


def grouped(H: Memory, pairs: Scratch[Word]) -> PackedList[Part]:
    """The local states of a list of `pair(key, local)`, with one part for each key."""
    pairs.sort_unique()
    H.image.count = H.members.count = 0
    for i in range(pairs.count):
        key = pairs[i] >> ADDRESS_BITS
        H.members.append(Local(H, pairs[i] & MAX_WORDS - 1))
        if i + 1 == pairs.count or pairs[i + 1] >> ADDRESS_BITS != key:
            H.image.append(key)
            H.image.append(set_of(H, H.members))
            H.members.count = 0
    return H.groupings.intern(H.image)


def load_effects(H: Memory, data: Array[Word], position: Word, renaming: Word) -> Bits:
    """A renamed matrix of effects."""
    rows, width = H.effect_rows, H.width
    if not read_list(H, data, position, rows * width, H.stored):
        return Bits(H, 0)
    effects = H.bits.zeros(rows * width)
    for reply in range(rows):
        image = message_images(H, renaming)[reply]
        if image < rows:
            add_renamed(H, effects[image * width :], H.stored[reply * width :], renaming)
        else:
            H.fail(Failure.MALFORMED)
    add_bit(effects, 0)  # a step that needs no message may change the node
    # A live message may cause any reply. So effects that shrink do so row by row.
    for j in range(width, rows * width):
        effects[j] |= effects[j % width]
    return H.bit_sets.intern(effects)


def load_row(H: Memory, words: Items[Word], renaming: Word) -> Row:
    """Some renamed fixed words, as a scratch list."""
    return rename(H, H.original.assign(words, H.fixed), renaming)


def load_local(H: Memory, data: Array[Word], position: Word, renaming: Word, node: Word) -> Local:
    """A local state that belongs to `node` after a renaming."""
    key = pair(position, renaming * H.nodes + node)
    local = H.load_local.get(key)
    if local or not read_list(H, data, position, StoredLocal.SIZE + H.fixed, H.stored_local):
        return local
    stored = StoredLocal(H, H.stored_local.address)
    effects = load_effects(H, data, stored.effects, renaming)
    local = local_in(H, load_row(H, stored.row, renaming), node)
    # A local state has the same effects in every box that this worker loads, renamed or not.
    if local.effects and local.effects != effects:
        H.fail(Failure.EFFECTS)
    local.effects = effects
    return H.load_local.put(key, local)


def load_set(H: Memory, data: Array[Word], position: Word, renaming: Word, node: Word) -> LocalSet:
    """A set of local states that belongs to `node` after a renaming."""
    key = pair(position, renaming * H.nodes + node)
    members = H.load_set.get(key)
    if members or not read_list(H, data, position, 1, H.stored_set):
        return members
    H.members.count = 0
    for member in H.stored_set:
        H.members.append(load_local(H, data, member, renaming, node))
    H.members.sort_unique()
    return NULL if H.failure else H.load_set.put(key, set_of(H, H.members))


def new_box(H: Memory) -> Box:
    """Room for one box."""
    box = Box(H, H.allocate(Box.SIZE))
    box.sets = Scratch[LocalSet](H, H.new_list(Scratch.HEADER, H.nodes))
    box.messages = Bits(H, H.new_list(Bits.HEADER, H.width))
    return box


def load_box(H: Memory, data: Array[Word], position: Word, renaming: Word) -> StoredBox:
    """Append a renamed box to `H.boxes`. Returns its entry, which is valid until the next call."""
    stored = StoredBox(H, H.stored_box.address)
    if not read_list(H, data, position, StoredBox.SIZE + H.nodes, H.stored_box):
        return stored
    spare = H.boxes[H.boxes.count]  # from a time when the list was longer
    box = spare if spare else new_box(H)
    H.boxes.append(box)
    if read_list(H, data, stored.shared, H.fixed, H.stored):
        box.shared = shared_in(H, load_row(H, H.stored, renaming))
    for old in range(H.nodes):
        node = H.renamings[renaming][old]
        box.sets[node] = load_set(H, data, stored.sets[old], renaming, node)
    add_bit(box.messages.zeros(H.width), 0)  # it enables the steps that need no message
    if read_list(H, data, stored.messages, H.width, H.stored):
        add_renamed(H, box.messages, H.stored, renaming)
    return stored


def load_links(H: Memory, data: Array[Word], entries: Array[Word], position: Word) -> None:
    """Append the boxes that a list of links names. Each is checked in its own turn."""
    if not read_list(H, data, position, 0, H.stored_links):
        return
    links = Packed[Link](H, H.stored_links.address)
    for link in links[: H.stored_links.count // Link.SIZE]:
        is_listed = link.box >= 0 and link.box < entries.size
        if is_listed and link.renaming >= 0 and link.renaming < H.renamings.count:
            load_box(H, data, entries[link.box], link.renaming)
        else:
            H.fail(Failure.MALFORMED)
