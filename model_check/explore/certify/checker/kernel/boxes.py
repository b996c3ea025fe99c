"""Checks a certificate that lists boxes, without listing their states.

An obligation reads only a *view* of each node. So each set is partitioned by that view, and one
state represents each combination of parts. A property is always evaluated as a whole, in a state
of the box. If it holds there, its conjuncts for the chosen nodes hold in all of the combination.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.closure import check_closure
from ionian.model_check.explore.certify.checker.kernel.inclusion import find_absent, is_contained
from ionian.model_check.explore.certify.checker.kernel.loading import (
    Box,
    box_size,
    grouped,
    load_box,
    load_links,
    local_in,
    masked,
    messages_of,
    set_of,
    shared_in,
)
from ionian.model_check.explore.certify.checker.kernel.memory import (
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
    pair,
    recall,
    remember,
    zeros,
)
from ionian.model_check.explore.certify.checker.kernel.rows import check_state, list_messages
from ionian.model_check.explore.certify.checker.kernel.steps import Context, Obligation, build_row
from ionian.model_check.explore.common.certificate import BoxEntry
from ionian.model_check.explore.native.kernel_types import Array, Word

_MOST_COMBINATIONS = 1 << 22


def check_boxes(
    H: Array[Word],
    data: Array[Word],
    entries: Array[Word],
    initial_links: Word,
    low: Word,
    high: Word,
) -> None:
    """Check some of the boxes. Number -1 means the initial state in `Scratch.ROW`."""
    for number in range(low, high):
        zeros(H, Scratch.BOXES, 0)
        if number < 0:
            load_links(H, data, entries, initial_links)
            if not H[At.FAILURE] and not contains_row(H):
                fail(H, Failure.NOT_CONTAINED)
            continue
        load_box(H, data, entries[number], 0)
        if H[At.FAILURE]:
            return
        load_links(H, data, entries, data[entries[number] + BoxEntry.LINKS])
        find_absent(H, Scratch.ABSENT, Scratch.BOXES + Box.SETS, messages_of(H, Scratch.BOXES))
        for i in range(H[At.OBLIGATIONS], end(H, H[At.OBLIGATIONS])):
            if not H[At.FAILURE]:
                check_obligation(H, H[i])


def contains_row(H: Array[Word]) -> bool:
    """Whether one of `Scratch.BOXES` contains the state `Scratch.ROW`."""
    wanted = zeros(H, Scratch.WANTED, box_size(H))
    H[wanted + Box.SHARED] = shared_in(H, Scratch.ROW)
    for node in range(H[At.NODES]):
        local = local_in(H, Scratch.ROW, node)
        if H[local + NOTE] == 0:
            return False
        append(H, zeros(H, Scratch.MEMBERS, 0), local)
        H[wanted + Box.SETS + node] = set_of(H, Scratch.MEMBERS)
    list_messages(H, Scratch.SENT, Scratch.ROW)
    for i in range(Scratch.SENT, end(H, Scratch.SENT)):
        add_bit(H, messages_of(H, wanted), H[i])
    return is_contained(H, wanted)


def check_obligation(H: Array[Word], obligation: Word) -> None:
    """Check some steps or properties in all states of the current box."""
    combinations, mover = 1, H[obligation + Obligation.MOVER]
    partitions = begin_context(H, Scratch.PARTITIONS, obligation) + Context.VIEWS
    for node in range(H[At.NODES]):
        members, view = H[Scratch.BOXES + Box.SETS + node], H[obligation + Obligation.VIEWS + node]
        H[Scratch.PARTS + node] = members
        if view != 0:
            H[partitions + node] = partition_of(H, members, view)
            combinations *= length(H, H[partitions + node]) // 2
        if combinations > _MOST_COMBINATIONS:
            fail(H, Failure.TOO_LARGE)
            return
    needs_only_views = mover < 0 and H[obligation + Obligation.ALL_OF] == 0
    if needs_only_views and not is_new(H, intern(H, Kind.PARTITIONS, Scratch.PARTITIONS)):
        return
    for number in range(combinations):
        context = choose_parts(H, obligation, partitions, number)
        if H[At.FAILURE]:
            return
        if mover >= 0:
            check_closure(H, context, mover)
        elif is_new(H, context):
            build_row(H, context, 0)
            check_state(H, H[obligation + Obligation.GROUP])


def is_new(H: Array[Word], value: Word) -> bool:
    """Whether this is the first call for an interned value."""
    H[value + NOTE] += 1
    return H[value + NOTE] == 1


def begin_context(H: Array[Word], scratch: Word, obligation: Word) -> Word:
    """A context in the current box, still without views and messages."""
    context = zeros(H, scratch, Context.VIEWS + H[At.NODES])
    H[context + Context.OBLIGATION] = obligation
    if H[obligation + Obligation.SHARED]:
        H[context + Context.SHARED] = H[Scratch.BOXES + Box.SHARED]
    return context


def choose_parts(H: Array[Word], obligation: Word, partitions: Word, number: Word) -> Word:
    """Put a combination of parts into `Scratch.PARTS`, and return its context."""
    context = begin_context(H, Scratch.CONTEXT, obligation)
    for node in range(H[At.NODES]):
        partition = H[partitions + node]
        if partition != 0:
            parts = length(H, partition) // 2
            chosen = partition + 2 * (number % parts)
            number //= parts
            H[context + Context.VIEWS + node], H[Scratch.PARTS + node] = H[chosen], H[chosen + 1]
    if H[obligation + Obligation.ALL_OF] != 0:
        H[context + Context.MESSAGES] = possible_messages(H, H[obligation + Obligation.ALL_OF])
    return intern(H, Kind.CONTEXT, context)


def partition_of(H: Array[Word], members: Word, view: Word) -> Word:
    """A list of pairs: a value of the view, and the set of the members that have it."""
    found = recall(H, Kind.PARTITION, pair(members, view))
    if found != 0:
        return found
    pairs = zeros(H, Scratch.PAIRS, 0)
    for i in range(members, end(H, members)):
        append(H, pairs, pair(intern(H, Kind.LIST, masked(H, H[i], view)), H[i]))
    return remember(H, Kind.PARTITION, pair(members, view), grouped(H, pairs))


def possible_messages(H: Array[Word], among: Word) -> Word:
    """Some messages, without those that are live but unsent in all states of `Scratch.PARTS`."""
    possible = copy(H, Scratch.BITS, H, among, H[At.WIDTH])
    for node in range(H[At.NODES]):
        live = always_live(H, H[Scratch.PARTS + node])
        for j in range(H[At.WIDTH]):
            H[possible + j] &= H[messages_of(H, Scratch.BOXES) + j] | ~H[live + j]
    return intern(H, Kind.LIST, possible)


def always_live(H: Array[Word], members: Word) -> Word:
    """The messages that are live in each local state of a set."""
    found = recall(H, Kind.ALWAYS_LIVE, members)
    if found != 0:
        return found
    live = copy(H, Scratch.KEY, H, H[members + NOTE], H[At.WIDTH])
    for i in range(members, end(H, members)):
        for j in range(H[At.WIDTH]):
            H[live + j] &= H[H[H[i] + NOTE] + j]
    return remember(H, Kind.ALWAYS_LIVE, members, intern(H, Kind.LIST, live))
