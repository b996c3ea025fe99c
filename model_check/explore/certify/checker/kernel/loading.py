"""Reads renamed boxes from the certificate, as interned values."""

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, Items, List, Packed, PackedList

from .memory import ADDRESS_BITS, MAX_WORDS, Bits, Failure, Scratch, add_bit, pair
from .records import Box, Link, Local, LocalSet, Memory, Part, Row, StoredBox, StoredLocal
from .rows import add_renamed, message_images, read_list, rename


def masked(H: Memory, row: List[Word], mask: Row) -> Scratch[Word]:
    """Some bits of a row, as a scratch list."""
    words = H.scratch.masked
    words.count = H.fixed
    for j in range(H.fixed):
        words[j] = row[j] & mask[j]
    return words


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
    both = H.scratch.union.assign(effects, effects.count)
    for j in range(both.count):
        both[j] |= others[j]
    return H.union.put(pair(effects, others), H.bit_sets.intern(both))


def set_of(H: Memory, members: List[Local]) -> LocalSet:
    """The set of the local states in a sorted list, which is not empty."""
    result = H.sets.intern(members)
    if not result.effects:
        result.effects = members[0].effects
        live = H.scratch.set_of.assign(result.effects, H.width)
        for local in members:
            result.effects = union(H, result.effects, local.effects)
            for j in range(H.width):
                live[j] &= local.effects[j]
        result.always_live = H.bit_sets.intern(live)
    return result


def singleton(H: Memory, local: Local) -> LocalSet:
    """The set of one local state."""
    members = H.scratch.singleton
    members[0], members.count = local, 1
    return set_of(H, members)


def grouped(H: Memory, pairs: Scratch[Word]) -> PackedList[Part]:
    """The local states of a list of `pair(key, local)`, with one part for each key."""
    pairs.sort_unique()
    parts, first = H.scratch.grouped.zeros(0), 0
    for i in range(pairs.count):
        key = pairs[i] >> ADDRESS_BITS
        if i + 1 == pairs.count or pairs[i + 1] >> ADDRESS_BITS != key:
            parts.append(key)
            parts.append(locals_in(H, pairs[first:], i + 1 - first))
            first = i + 1
    return H.groupings.intern(parts)


def locals_in(H: Memory, pairs: Items[Word], count: Word) -> LocalSet:
    """The local states of some sorted `pair(key, local)`, which all have the same key."""
    members = H.scratch.locals_in.zeros(0)
    for each in pairs[:count]:
        members.append(Local(H, each & MAX_WORDS - 1))
    return set_of(H, members)


def read_words(H: Memory, data: Array[Word], position: Word, least: Word) -> List[Word]:
    """A list of the certificate that refers to no other list. NULL after a failure."""
    words = H.scratch.read_words
    return words if read_list(H, data, position, least, words) else NULL


def read_set(H: Memory, data: Array[Word], position: Word) -> List[Word]:
    """The positions of the local states of a set. NULL after a failure."""
    positions = H.scratch.read_set
    return positions if read_list(H, data, position, 1, positions) else NULL


def load_effects(H: Memory, data: Array[Word], position: Word, renaming: Word) -> Bits:
    """A renamed matrix of effects."""
    rows, width = H.effect_rows, H.width
    stored = read_words(H, data, position, rows * width)
    if not stored:
        return Bits(H, 0)
    effects = H.scratch.load_effects.zeros(rows * width)
    for reply in range(rows):
        image = message_images(H, renaming)[reply]
        if image < rows:
            add_renamed(H, effects[image * width :], stored[reply * width :], renaming)
        else:
            H.fail(Failure.MALFORMED)
    add_bit(effects, 0)  # a step that needs no message may change the node
    # A live message may cause any reply. So effects that shrink do so row by row.
    for j in range(width, rows * width):
        effects[j] |= effects[j % width]
    return H.bit_sets.intern(effects)


def load_row(H: Memory, words: Items[Word], renaming: Word) -> Row:
    """Some renamed fixed words, as a scratch list."""
    return rename(H, H.scratch.load_row.assign(words, H.fixed), renaming)


def load_local(H: Memory, data: Array[Word], position: Word, renaming: Word, node: Word) -> Local:
    """A local state that belongs to `node` after a renaming."""
    key = pair(position, renaming * H.nodes + node)
    local, words = H.load_local.get(key), H.scratch.load_local
    if local or not read_list(H, data, position, StoredLocal.SIZE + H.fixed, words):
        return local
    stored = StoredLocal(H, words.address)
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
    known = H.load_set.get(key)
    positions = NULL if known else read_set(H, data, position)
    if not positions:
        return known
    members = H.scratch.load_set.zeros(0)
    for member in positions:
        members.append(load_local(H, data, member, renaming, node))
    members.sort_unique()
    return NULL if H.failure else H.load_set.put(key, set_of(H, members))


def new_box(H: Memory) -> Box:
    """Room for one box."""
    box = Box(H, H.allocate(Box.SIZE))
    box.sets = Scratch[LocalSet](H, H.new_list(Scratch.HEADER, H.nodes))
    box.messages = Bits(H, H.new_list(Bits.HEADER, H.width))
    return box


def load_box(H: Memory, data: Array[Word], position: Word, renaming: Word) -> StoredBox:
    """Append a renamed box to `H.boxes`. Returns its entry, which is valid until the next call."""
    words = H.scratch.load_box
    stored = StoredBox(H, words.address)
    if not read_list(H, data, position, StoredBox.SIZE + H.nodes, words):
        return stored
    spare = H.boxes[H.boxes.count]  # from a time when the list was longer
    box = spare if spare else new_box(H)
    H.boxes.append(box)
    shared = read_words(H, data, stored.shared, H.fixed)
    if shared:
        box.shared = shared_in(H, load_row(H, shared, renaming))
    for old in range(H.nodes):
        node = H.renamings[renaming][old]
        box.sets[node] = load_set(H, data, stored.sets[old], renaming, node)
    add_bit(box.messages.zeros(H.width), 0)  # it enables the steps that need no message
    messages = read_words(H, data, stored.messages, H.width)
    if messages:
        add_renamed(H, box.messages, messages, renaming)
    return stored


def load_links(H: Memory, data: Array[Word], entries: Array[Word], position: Word) -> None:
    """Append the boxes that a list of links names. Each is checked in its own turn."""
    words = H.scratch.load_links
    if not read_list(H, data, position, 0, words):
        return
    links = Packed[Link](H, words.address)
    for link in links[: words.count // Link.SIZE]:
        is_listed = link.box >= 0 and link.box < entries.size
        if is_listed and link.renaming >= 0 and link.renaming < H.renamings.count:
            load_box(H, data, entries[link.box], link.renaming)
        else:
            H.fail(Failure.MALFORMED)
