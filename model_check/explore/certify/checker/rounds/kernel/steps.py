"""The steps of one local state within the current round.

A set of local states includes all renamings of its members' peers. So one order of the peers
represents the others, and each edge records the renaming that leads to its target's order.
"""

from collections.abc import Iterator

from ionian.model_check.explore.certify.checker.kernel.memory import pair
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, List, PackedList, copy_items

from .labels import address_of, ask, intersection, renamed, single, union
from .records import (
    ASSUMED,
    NO_MESSAGE,
    OWED,
    PLAIN,
    RELAXED,
    Edge,
    Edges,
    Effect,
    Labels,
    Local,
    Memory,
    Question,
    Renaming,
    Row,
)


def masked(H: Memory, row: Items[Word], mask: Row) -> Row:
    """Some bits of a row, as a scratch list."""
    words = H.scratch.masked
    words.count = H.fixed
    for j in range(H.fixed):
        words[j] = row[j] & mask[j]
    return words


def successors(H: Memory, group: Word, message: Word) -> Iterator[Row]:
    """The successors of `H.row` in the current round. Each is valid until the next one."""
    for k in range(ask(H, Question.STEPS, H.row.address, group, message)):
        # The program writes them end to end, so this count replaces the last word of the previous.
        after = Row(H, H.successors.address + H.offsets[k])
        after.count = H.offsets[k + 1] - H.offsets[k]
        if after[H.rank_word] & H.rank_mask == H.rank_bits:
            yield after


def is_less(H: Memory, row: Row, other: Row) -> bool:
    """Whether a row comes before another one in lexicographic order."""
    for j in range(H.fixed):
        if row[j] != other[j]:
            return row[j] < other[j]
    return False


def names_after(H: Memory, first: Renaming, then: Renaming) -> Renaming:
    """One renaming followed by another."""
    known = H.names_after.get(pair(first, then))
    if known:
        return known
    names = H.scratch.names_after.zeros(0)
    for name in first:
        names.append(then[name])
    return H.names_after.put(pair(first, then), Renaming(H, address_of(H, names)))


def sorting(H: Memory, peers: Row) -> Renaming:
    """The renaming that puts the peers of a row in their usual order.

    Neighbours are swapped as long as that makes the row less. If two orders of the same state
    ended differently, a set would have both, which costs only time.
    """
    known = H.sorting.get(peers.address)
    if known:
        return known
    best, renaming, k = H.scratch.sorting.assign(peers, H.fixed), H.identity, 1
    while k < H.swaps.count and not H.failure:
        ask(H, Question.RENAME_LOCAL, best.address, H.swaps[k].address, 0)
        if is_less(H, H.image, best):
            best.assign(H.image, H.fixed)
            renaming = names_after(H, renaming, H.swaps[k])
            k = k - 1 if k > 1 else k + 1
        else:
            k += 1
    return H.sorting.put(peers.address, renaming)


def sort_peers(H: Memory, row: Items[Word]) -> tuple[Local, Renaming]:
    """The local state of a row in its usual order of peers, and the renaming that leads there."""
    renaming = sorting(H, Row(H, address_of(H, masked(H, row, H.peers_mask))))
    if renaming == H.identity:
        words = masked(H, row, H.local_mask)
    else:
        ask(H, Question.RENAME_LOCAL, row.address, renaming.address, 0)
        words = H.scratch.sort_peers.assign(H.image, H.fixed)
    words.append(H.round)
    return H.locals.intern(words), renaming


def delivery_of(H: Memory, message: Word) -> Word:
    """The `Delivery` of a message. No message at all counts as assumed."""
    tag = message >> TAG_SHIFT
    return H.deliveries[2 * tag + int(message & H.flags[tag] != 0)]


def as_owed(H: Memory, message: Word) -> Word:
    """An owed message as its sender and its receiver both note it."""
    return message & ~H.omitted[message >> TAG_SHIFT]


def owed_for(H: Memory, message: Word) -> Labels:
    """What a node owes for the receipt of a message."""
    is_owed = delivery_of(H, message) == OWED
    return single(H, as_owed(H, message), NO_MESSAGE) if is_owed else H.nothing


def effect_of(
    H: Memory, renaming: Renaming, received: Labels, sent: Labels, relaxed: Labels
) -> Effect:
    """The one record with these fields."""
    words = H.scratch.effect_of
    words.count = Effect.SIZE
    effect = Effect(H, words.address)
    effect.renaming, effect.received = renaming, received
    effect.sent, effect.relaxed = sent, relaxed
    return Effect(H, address_of(H, words))


def is_unchanged(H: Memory, local: Local, after: Row, mask: Row) -> bool:
    """Whether a successor has the same values as a local state in some bits."""
    difference = 0
    for j in range(H.fixed):
        difference |= (after[j] ^ local[j]) & mask[j]
    return difference == 0


def edge_to(H: Memory, local: Local, message: Word, after: Row) -> tuple[Local, Effect]:
    """The step from a local state to a successor, on receipt of a message."""
    target, renaming = local, H.identity
    if not is_unchanged(H, local, after, H.local_mask):
        target, renaming = sort_peers(H, after)
    cause = as_owed(H, message) if delivery_of(H, message) == OWED else NO_MESSAGE
    sent, relaxed = H.nothing, H.nothing
    for word in after[H.fixed :]:
        if delivery_of(H, word) == OWED:
            sent = union(H, sent, single(H, as_owed(H, word), cause))
        elif delivery_of(H, word) == RELAXED:
            relaxed = union(H, relaxed, single(H, word, NO_MESSAGE))
    received = renamed(H, owed_for(H, message), renaming)
    return target, effect_of(H, renaming, received, renamed(H, sent, renaming), relaxed)


def is_idle(H: Memory, local: Local, after: Row) -> bool:
    """Whether a step changes nothing, and sends only assumed messages."""
    for word in after[H.fixed :]:
        if delivery_of(H, word) != ASSUMED:
            return False
    return is_unchanged(H, local, after, H.local_mask)


def merge(H: Memory, edges: PackedList[Edge], target: Local, effect: Effect) -> bool:
    """Let an edge with the same end also represent another step. False if there is none."""
    for edge in edges:
        old = edge.effect
        if edge.target == target and old.renaming == effect.renaming:
            received = intersection(H, old.received, effect.received)
            sent, relaxed = union(H, old.sent, effect.sent), union(H, old.relaxed, effect.relaxed)
            if received != old.received or sent != old.sent or relaxed != old.relaxed:
                edge.effect = effect_of(H, old.renaming, received, sent, relaxed)
            return True
    return False


def new_edges(H: Memory, source: Local, count: Word) -> Edges:
    """A list with room for some words. It is recorded, so that its debts can be followed."""
    edges = Edges(H, H.new_list(Edges.HEADER, count))
    edges.source, edges.next, edges.older = source, source.edges, H.newest
    source.edges = H.newest = edges
    return edges


def find_edges(H: Memory, local: Local, messages: List[Word]) -> Edges:
    """The plain steps of a local state on receipt of any one of some messages."""
    found = H.scratch.find_edges.zeros(0)
    H.row.assign(local, H.fixed)
    for message in messages:
        for after in successors(H, PLAIN, message):
            if not is_idle(H, local, after):
                target, effect = edge_to(H, local, message, after)
                if not merge(H, PackedList[Edge](H, found.address), target, effect):
                    found.append(target)
                    found.append(effect)
    if found.count == 0:
        return Edges(H, H.nothing.address)
    edges = new_edges(H, local, found.count)
    edges.is_plain = True
    copy_items(Items[Word](H, edges.address), found, found.count)
    return edges


def edges_on(H: Memory, local: Local, messages: List[Word]) -> Edges:
    """The result of `find_edges`."""
    if messages == H.always:
        if not local.plain:
            local.plain = find_edges(H, local, messages)
        return local.plain
    known = H.edges_on.get(pair(local, messages))
    return known if known else H.edges_on.put(pair(local, messages), find_edges(H, local, messages))


def plain_edges(H: Memory, local: Local, inbox: List[List[Word]]) -> Iterator[Edge]:
    """The plain steps of a local state. An *inbox* has lists of messages, `H.always` among them."""
    for messages in inbox:
        if not H.failure:
            for edge in edges_on(H, local, messages):
                yield edge


def sent_after(H: Memory, sent: Labels, effect: Effect) -> Labels:
    """What a node may have sent after a step."""
    return union(H, renamed(H, sent, effect.renaming), effect.sent)


def owed_after(H: Memory, owes: Labels, effect: Effect) -> Labels:
    """What a node has surely received after a step."""
    return union(H, renamed(H, owes, effect.renaming), effect.received)
