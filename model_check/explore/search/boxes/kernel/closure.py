"""Closes the sets of a box under silent steps, and collects the other steps as *exits*."""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    clear,
    end_of,
    has_bit,
    hashed,
    intern,
    is_too_much,
    memo,
    new_list,
    new_stamp,
    push,
    sort_by_hash,
)
from ionian.model_check.explore.search.boxes.kernel.message_masks import (
    cover_mask_of,
    fill_cover_mask,
    statuses_of,
)
from ionian.model_check.explore.search.boxes.kernel.quorum_steps import quorum_steps_of
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_ITEMS,
    MOST_WORDS,
    STEP_VIEW,
    Arena,
    At,
    Box,
    Closure,
    Failure,
    Item,
    Label,
    Local,
    Long,
    Short,
    Statuses,
    Step,
    Table,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.steps import steps_of
from ionian.model_check.explore.search.boxes.kernel.values import (
    are_marked,
    begin_label,
    end_label,
    mark_all,
    plain_set_of,
    set_of,
    view_of,
)


def saturate(H: Array[Word], box: Word) -> None:
    """Take all silent steps of a box, and all sends that exclude no local state."""
    while advance(H, box):
        pass


def advance(H: Array[Word], box: Word) -> bool:
    """Close each set once, for the current messages. Returns whether the box has changed."""
    known = 0
    # The cover mask says nothing about a newly discovered message, so the pass is then repeated.
    while known != H[Long.MESSAGES + Item.COUNT]:
        fill_cover_mask(H, box)
        known = H[box + Box.KNOWN]
        for node in range(H[At.NODES]):
            H[Short.NEW + node] = closure_of(H, box, node)
    if H[At.FAILURE]:
        return False
    changes, cover_mask = 0, cover_mask_of(H, box)
    for node in range(H[At.NODES]):
        closure = H[Short.NEW + node]
        changes |= H[box + Box.SETS + node] ^ H[closure + Closure.SET]
        H[box + Box.SETS + node], H[box + Box.CLOSURES + node] = H[closure + Closure.SET], closure
        for j in range(H[closure + Closure.WIDTH]):
            news = H[closure + Closure.BITS + j] & ~H[cover_mask + j]
            H[box + Box.MESSAGES + j] |= news
            changes |= news
    return changes != 0


def closure_of(H: Array[Word], box: Word, node: Word) -> Word:
    """The closure of a node's set in a box. Boxes that look alike to the node share it."""
    members = H[box + Box.SETS + node]
    live, cover_mask = statuses_of(H, members) + Statuses.LIVE, cover_mask_of(H, box)
    for j in range(H[At.WIDTH]):
        matter = H[live + j] | H[live + H[At.CAPACITY] + j]
        H[Short.RECEIVED + j] = H[box + Box.MESSAGES + j] & matter
        H[Short.THERE + j] = H[cover_mask + j] | H[Short.RELAXED + j]
    H[Short.RECEIVED] |= H[At.PERMITS]
    last = H[box + Box.CLOSURES + node]
    if last != 0 and H[last + Closure.SET] == members and still_fits(H, last):
        return last
    closure = H[closure_memo(H, members, node)]
    if closure == 0:
        closure = close(H, members)
        # The node may have sent a message for the first time, which changes the memo key.
        H[closure_memo(H, members, node)] = closure
    return closure


def still_fits(H: Array[Word], closure: Word) -> bool:
    """Whether a closure was made for the current `Short.RECEIVED` and `Short.THERE`."""
    width, difference = H[closure + Closure.WIDTH], 0
    received = closure + Closure.BITS + width
    sends, invisible = received + width, received + 2 * width
    for j in range(width):
        difference |= H[received + j] ^ H[Short.RECEIVED + j]
        difference |= H[invisible + j] ^ (H[Short.THERE + j] & H[sends + j])
    for j in range(width, H[At.WIDTH]):
        difference |= H[Short.RECEIVED + j]
    return difference == 0


def closure_memo(H: Array[Word], members: Word, node: Word) -> Word:
    """Where the closure is memoized. The key has everything that the closure depends on."""
    H[Short.KEY], H[Short.KEY + 1] = H[At.SHARED], members
    for j in range(H[At.WIDTH]):
        H[Short.KEY + 2 + 2 * j] = H[Short.RECEIVED + j]
        H[Short.KEY + 3 + 2 * j] = H[Short.THERE + j] & H[Short.SENT_BY + MOST_WORDS * node + j]
    return memo(H, Table.CLOSURES, 2 + 2 * H[At.WIDTH])


def close(H: Array[Word], members: Word) -> Word:
    """Make a closure. Its *roots* are local states from which silent steps reach all others."""
    stamp, flags, root = begin_exits(H), 0, H[members]
    H[Long.MEMBERS + Item.COUNT] = H[Long.ROOTS + Item.COUNT] = 0
    while root != 0 and not is_too_much(H, H[Long.ROOTS + Item.COUNT] * H[members + Item.COUNT]):
        flags |= spread(H, root, stamp)
        root = least_unseen(H, members, stamp)
    if H[At.FAILURE]:
        return 0
    count = 0
    for i in range(Long.ROOTS, end_of(H, Long.ROOTS)):
        if H[H[i] + Local.ROOT] == stamp:
            H[Long.ROOTS + count] = H[i]
            count += 1
    H[Long.ROOTS + Item.COUNT] = count
    # Few other sets have a root, so it is the best sample for `cover.py`.
    push(H, Long.MEMBERS, H[Long.MEMBERS])
    H[Long.MEMBERS] = H[Long.ROOTS]
    return end_exits(H, set_of(H, Long.MEMBERS), flags)


def least_unseen(H: Array[Word], members: Word, stamp: Word) -> Word:
    """The next root; 0 if all members are reached."""
    least = 0
    for i in range(members, end_of(H, members)):
        if H[H[i] + Local.SEEN] == stamp:
            continue
        if least == 0 or H[H[i] + Item.HASH] < H[least + Item.HASH]:
            least = H[i]
    return least


def spread(H: Array[Word], root: Word, stamp: Word) -> Word:
    """Follow the silent steps from a root, breadth-first. Returns the flags of all steps met."""
    H[root + Local.SEEN] = H[root + Local.ROOT] = stamp
    at, level, flags = end_of(H, Long.MEMBERS), 0, 0
    push(H, Long.ROOTS, root)
    push(H, Long.MEMBERS, root)
    while at < end_of(H, Long.MEMBERS) and not H[At.FAILURE]:
        if at >= level:
            level = end_of(H, Long.MEMBERS)
        for is_shared in range(2):
            steps = steps_of(H, H[at], is_shared, Short.RECEIVED)
            if H[steps + Vector.COUNT] != 0:
                flags |= follow(H, H[at], steps, root, level, stamp)
        if H[At.COUNTED_KINDS] != 0:
            flags |= follow(H, H[at], quorum_steps_of(H, H[at]), root, level, stamp)
        at += 1
    return flags


def follow(H: Array[Word], local: Word, steps: Word, root: Word, level: Word, stamp: Word) -> Word:
    """Take the enabled steps of a local state. Returns their flags."""
    start, flags = H[steps + Vector.START], 0
    has_wide_tests = H[At.OPEN] & H[At.WIDE_STEP_FLAGS]
    for step in range(start, start + H[steps + Vector.COUNT], Step.SIZE):
        if H[step + Step.MASK] & H[Short.RECEIVED + H[step + Step.WORD]] == 0:
            continue
        flags |= H[step + Step.FLAGS]
        target, label = H[step + Step.TARGET], H[step + Step.LABEL]
        if target == 0:
            continue
        if has_wide_tests:
            add_transition(H, local, target, label)
        if label != 0:
            if H[label + Label.SEEN] != stamp:
                H[label + Label.SEEN], H[label + Label.REST] = stamp, visible_part(H, label)
            label = H[label + Label.REST]
        if label != 0:
            add_exit(H, label, target, level, stamp)
        elif H[target + Local.SEEN] != stamp:
            H[target + Local.SEEN] = stamp
            push(H, Long.MEMBERS, target)
        elif target != root:
            H[target + Local.ROOT] = 0
    return flags


def visible_part(H: Array[Word], label: Word) -> Word:
    """A label without its sent, dead or relaxed messages; 0 if its step is silent."""
    begin_label(H, H[label])
    for i in range(label + 1, end_of(H, label)):
        add_bit(H, Short.SENDS, H[i])
        if not has_bit(H, Short.THERE, H[i]):
            push(H, Long.LABEL, H[i])
    return label if H[Long.LABEL + Item.COUNT] == H[label + Item.COUNT] else end_label(H)


def add_transition(H: Array[Word], local: Word, target: Word, label: Word) -> None:
    """Record what wide tests see of a step: two views, and the new shared value or 0."""
    before, after = view_of(H, local, STEP_VIEW), view_of(H, target, STEP_VIEW)
    shared = H[label] if label != 0 else 0
    if before != after or shared != 0:  # each state is tested for a stutter anyway
        H[Short.KEY], H[Short.KEY + 1], H[Short.KEY + 2] = before, after, shared
        transition = intern(H, Table.TRANSITIONS, Short.KEY, 3, -Item.MARK)
        H[transition + Item.HASH] = hashed(0, transition)
        push(H, Long.TRANSITIONS, transition)


def begin_exits(H: Array[Word]) -> Word:
    """Begin to collect steps. Returns the stamp of this collection."""
    H[Long.VISIBLE + Item.COUNT] = H[Long.LABELS + Item.COUNT] = 0
    H[Long.TRANSITIONS + Item.COUNT] = 0
    clear(H, Short.SENDS, H[At.CAPACITY])
    return new_stamp(H)


def add_exit(H: Array[Word], label: Word, target: Word, level: Word, stamp: Word) -> None:
    """Record a step that is not silent. The steps of one label form a chain."""
    if H[label + Item.MARK] != stamp:
        H[label + Item.MARK], H[label + Label.LAST] = stamp, 0
        push(H, Long.LABELS, label)
    at = end_of(H, Long.VISIBLE)
    if at + 3 > Long.VISIBLE + MOST_ITEMS:
        H[At.FAILURE] = Failure.TOO_LARGE
        return
    H[at], H[at + 1], H[at + 2] = target, level, H[label + Label.LAST]
    H[label + Label.LAST] = at
    H[Long.VISIBLE + Item.COUNT] += 3


def list_targets(H: Array[Word], label: Word) -> None:
    """Fill `Long.TARGETS`. The first is nearest to a root, so it is likely to reach the others."""
    at = best = H[label + Label.LAST]
    H[Long.TARGETS + Item.COUNT] = 1
    while at != 0:
        push(H, Long.TARGETS, H[at])
        if H[at + 1] < H[best + 1] or H[H[at] + Item.HASH] < H[H[best] + Item.HASH]:
            best = at
        at = H[at + 2]
    H[Long.TARGETS] = H[best]


def end_exits(H: Array[Word], members: Word, flags: Word) -> Word:
    """The closure with the collected steps. Joint steps have no `members`, and are all exits."""
    width = H[At.WIDTH]
    closure = allocate(H, Arena.PER_TASK, Closure.BITS + 4 * width)
    eager = closure + Closure.BITS
    for j in range(width):
        sends = H[Short.SENDS + j]
        H[eager + j], H[eager + width + j] = sends & H[Short.RELAXED + j], H[Short.RECEIVED + j]
        H[eager + 2 * width + j], H[eager + 3 * width + j] = sends, sends & H[Short.THERE + j]
    exits, count = new_list(H, Arena.PER_TASK, 2 * H[Long.LABELS + Item.COUNT]), 0
    sort_by_hash(H, Long.LABELS)
    for i in range(Long.LABELS, end_of(H, Long.LABELS)):
        label = H[i]
        list_targets(H, label)
        # Targets that include all roots lead to the whole set again. Such a step only sends.
        if members != 0 and H[label] == 0 and are_marked(H, Long.ROOTS, mark_all(H, Long.TARGETS)):
            for k in range(label + 1, end_of(H, label)):
                add_bit(H, eager, H[k])
        else:
            H[exits + count], H[exits + count + 1] = label, set_of(H, Long.TARGETS)
            count += 2
    H[exits + Item.COUNT] = count
    H[closure + Closure.SET], H[closure + Closure.FLAGS] = members, flags
    H[closure + Closure.EXITS], H[closure + Closure.WIDTH] = exits, width
    H[closure + Closure.TRANSITIONS] = plain_set_of(H, Long.TRANSITIONS)
    return closure
