"""Checks a certificate that lists boxes, without listing their states.

An obligation reads only a *view* of each node. So each set is partitioned by that view, and one
state represents each combination of parts. A property is always evaluated as a whole, in a state
of the box. If it holds there, its conjuncts for the chosen nodes hold in all of the combination.
"""

from __future__ import annotations

from ionian.model_check.explore.common.certificate import BoxEntry
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, Items, List, PackedList

from .closure import build_row, check_closure, find_absent, is_contained
from .loading import (
    clear_messages,
    grouped,
    load_box,
    load_links,
    local_in,
    masked,
    messages_of,
    shared_in,
    singleton,
)
from .memory import Kind, add_bit, append, copy, fail, intern, pair, recall, remember, zeros
from .records import Bits, Context, Failure, Interned, LocalSet, Memory, Obligation, Part, Row
from .rows import check_state, list_messages

_MAX_COMBINATIONS = 1 << 22


def check_boxes(
    words: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    initial_links: Word,
    low: Word,
    high: Word,
) -> None:
    """Check some of the boxes. Number -1 means the initial state in `H.row`."""
    H = Memory(words)
    for number in range(low, high):
        H.boxes.count = 0
        if number < 0:
            load_links(H, data, entries, initial_links)
            if not H.failure and not contains_row(H):
                fail(H, Failure.NOT_CONTAINED)
            continue
        load_box(H, data, entries[number], 0)
        if H.failure:
            return
        load_links(H, data, entries, data[entries[number] + BoxEntry.LINKS])
        find_absent(H, H.absent, H.box.sets, messages_of(H, H.box))
        for obligation in H.obligations:
            if not H.failure:
                check_obligation(H, obligation)


def contains_row(H: Memory) -> bool:
    """Whether one of `H.boxes` contains the state `H.row`."""
    H.wanted.shared = shared_in(H, H.row)
    for node in range(H.nodes):
        local = local_in(H, H.row, node)
        if not local.effects:
            return False
        H.wanted.sets[node] = singleton(H, local)
    messages = clear_messages(H, H.wanted)
    list_messages(H, H.sent, H.row)
    for message in H.sent:
        add_bit(messages, message)
    return is_contained(H, H.wanted)


def check_obligation(H: Memory, obligation: Obligation) -> None:
    """Check some steps or properties in all states of the current box."""
    combinations = 1
    # In place of each view, this context has the address of the node's partition.
    partitions = begin_context(H, H.partitions, obligation).views
    for node in range(H.nodes):
        H.parts[node] = H.box.sets[node]
        if obligation.views[node]:
            partition = partition_of(H, H.parts[node], obligation.views[node])
            partitions[node] = partition.address
            combinations *= partition.count // Part.SIZE
        if combinations > _MAX_COMBINATIONS:
            fail(H, Failure.TOO_LARGE)
            return
    needs_only_views = obligation.mover < 0 and not obligation.all_of
    if needs_only_views and not is_new(intern(H, Kind.PARTITIONS, H.partitions)):
        return
    for number in range(combinations):
        interned = choose_parts(H, obligation, partitions, number)
        context = Context(H, interned.address)
        if H.failure:
            return
        if obligation.mover >= 0:
            check_closure(H, context, obligation.mover)
        elif is_new(interned):
            build_row(H, context, NULL)
            check_state(H, obligation.group)


def is_new(value: Interned) -> bool:
    """Whether this is the first call for a value."""
    value.note += 1
    return value.note == 1


def begin_context(H: Memory, scratch: List[Word], obligation: Obligation) -> Context:
    """A context in the current box, still without views and messages."""
    context = Context(H, zeros(scratch, Context.SIZE + H.nodes).address)
    context.obligation = obligation
    if obligation.reads_shared:
        context.shared = H.box.shared
    return context


def choose_parts(
    H: Memory, obligation: Obligation, partitions: Items[Word], number: Word
) -> Interned:
    """Put a combination of parts into `H.parts`, and return its interned context."""
    context = begin_context(H, H.context, obligation)
    for node in range(H.nodes):
        partition = PackedList[Part](H, partitions[node])
        if partition:
            count = partition.count // Part.SIZE
            part = partition[number % count]
            number //= count
            context.views[node], H.parts[node] = part.key, part.members
    if obligation.all_of:
        context.messages = possible_messages(H, obligation.all_of)
    return intern(H, Kind.CONTEXT, H.context)


def partition_of(H: Memory, members: LocalSet, view: Row) -> PackedList[Part]:
    """The members of a set, grouped by their value of a view."""
    key = pair(members.address, view.address)
    found = recall(H, Kind.PARTITION, key)
    if not found:
        H.pairs.count = 0
        for local in members:
            seen = intern(H, Kind.LIST, masked(H, local, view))
            append(H, H.pairs, pair(seen.address, local.address))
        found = remember(H, Kind.PARTITION, key, grouped(H, H.pairs))
    return PackedList[Part](H, found)


def possible_messages(H: Memory, among: Bits) -> Bits:
    """Some messages, without those that are live but unsent in all states of `H.parts`."""
    possible, sent = copy(H.bits, among, H.width), messages_of(H, H.box)
    for members in H.parts[: H.nodes]:
        live = always_live(H, members)
        for j in range(H.width):
            possible[j] &= sent[j] | ~live[j]
    return intern(H, Kind.LIST, possible)


def always_live(H: Memory, members: LocalSet) -> Bits:
    """The messages that are live in each local state of a set."""
    found = recall(H, Kind.ALWAYS_LIVE, members.address)
    if not found:
        live = copy(H.key, members.effects, H.width)
        for local in members:
            for j in range(H.width):
                live[j] &= local.effects[j]
        found = remember(H, Kind.ALWAYS_LIVE, members.address, intern(H, Kind.LIST, live).address)
    return Bits(H, found)
