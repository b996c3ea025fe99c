"""Checks a certificate that lists boxes, without listing their states.

An obligation reads only a *view* of each node. So each set is partitioned by that view, and one
state represents each combination of parts. A property is always evaluated as a whole, in a state
of the box. If it holds there, its conjuncts for the chosen nodes hold in all of the combination.
"""

from typing import Any

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, PackedList

from .closure import build_row, check_closure, find_absent, is_contained
from .loading import grouped, load_box, load_links, local_in, masked, shared_in, singleton
from .memory import Bits, Failure, Scratch, add_bit, pair
from .records import Context, LocalSet, Memory, Obligation, Part, Row
from .rows import check_state, list_messages

_MAX_COMBINATIONS = 1 << 22


def check_boxes(
    words: Array[Word], data: Array[Word], positions: Array[Word], entries: Array[Word]
) -> None:
    """Check the boxes at some positions; without any, the initial state in `H.row`."""
    H = Memory(words)
    if positions.size == 0:
        H.boxes.count = 0
        load_links(H, data, entries, H.initial_links)
        if not H.failure and not contains_row(H):
            H.fail(Failure.NOT_CONTAINED)
    for i in range(positions.size):
        H.boxes.count = 0
        stored = load_box(H, data, positions[i], 0)
        if H.failure:
            return
        H.box = H.boxes[0]
        load_links(H, data, entries, stored.links)
        find_absent(H, H.absent, H.box.sets, H.box.messages)
        for obligation in H.obligations:
            if not H.failure and not is_repeated(H, obligation):
                check_obligation(H, obligation)


def contains_row(H: Memory) -> bool:
    """Whether one of `H.boxes` contains the state `H.row`."""
    H.wanted.shared = shared_in(H, H.row)
    for node in range(H.nodes):
        local = local_in(H, H.row, node)
        if not local.effects:  # no box has it
            return False
        H.wanted.sets[node] = singleton(H, local)
    H.wanted.messages.zeros(H.width)
    for message in list_messages(H, H.row):
        add_bit(H.wanted.messages, message)
    return is_contained(H, H.wanted)


def is_repeated(H: Memory, obligation: Obligation) -> bool:
    """Whether some properties read no messages, and an earlier box had all that they read."""
    if obligation.mover >= 0 or obligation.all_of:
        return False
    key = begin_context(H, obligation)
    for node in range(H.nodes):
        if obligation.views[node]:
            key.append(H.box.sets[node])
    whole = H.whole_sets.intern(key)
    was_checked, whole.is_checked = whole.is_checked, True
    return was_checked


def begin_context(H: Memory, obligation: Obligation) -> Scratch[Any]:
    """The first words of a context in the current box."""
    words = H.scratch.begin_context
    words[0], words.count = obligation, 2
    words[1] = H.box.shared if obligation.reads_shared else NULL
    return words


def check_obligation(H: Memory, obligation: Obligation) -> None:
    """Check some steps or properties in all states of the current box."""
    combinations = 1
    for node in range(H.nodes):
        H.parts[node] = H.box.sets[node]
        if obligation.views[node]:
            H.partitions[node] = partition_of(H, H.parts[node], obligation.views[node])
            combinations *= H.partitions[node].count // Part.SIZE
        if combinations > _MAX_COMBINATIONS:
            H.fail(Failure.TOO_LARGE)
            return
    for number in range(combinations):
        context = choose_parts(H, obligation, number)
        if H.failure:
            return
        if obligation.mover >= 0:
            check_closure(H, context, obligation.mover)
        elif not context.is_checked:
            context.is_checked = True
            build_row(H, context, NULL)
            check_state(H, obligation.group)


def choose_parts(H: Memory, obligation: Obligation, number: Word) -> Context:
    """Put a combination of the parts of `H.partitions` into `H.parts`, and return its context."""
    key = begin_context(H, obligation)
    for node in range(H.nodes):
        if obligation.views[node]:
            count = H.partitions[node].count // Part.SIZE
            part = H.partitions[node][number % count]
            number //= count
            H.parts[node] = part.members
            key.append(part.key)
    messages = possible_messages(H, obligation.all_of) if obligation.all_of else NULL
    key.append(messages)
    context = H.contexts.intern(key)
    context.obligation, context.messages = obligation, messages
    return context


def partition_of(H: Memory, members: LocalSet, view: Row) -> PackedList[Part]:
    """The members of a set, grouped by their value of a view."""
    partition = H.partition_of.get(pair(members, view))
    if partition:
        return partition
    pairs = H.scratch.partition_of.zeros(0)
    for local in members:
        pairs.append(pair(H.rows.intern(masked(H, local, view)), local))
    return H.partition_of.put(pair(members, view), grouped(H, pairs))


def possible_messages(H: Memory, among: Bits) -> Bits:
    """Some messages, without those that are live but unsent in all states of `H.parts`."""
    possible = H.scratch.possible_messages.assign(among, H.width)
    for members in H.parts[: H.nodes]:
        for j in range(H.width):
            possible[j] &= H.box.messages[j] | ~members.always_live[j]
    return H.bit_sets.intern(possible)
