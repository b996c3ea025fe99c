"""Closes the sets of a box under silent steps, and collects the other steps as *exits*."""

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, List, PackedList
from ionian.model_check.explore.search.storing.heap import MAX_ITEMS, Cell, Failure, clear

from .message_masks import cover_mask_of, fill_cover_mask, statuses_of
from .records import (
    STEP_VIEW,
    Box,
    Closure,
    Exit,
    Label,
    Local,
    Memory,
    Set,
    Shared,
    Steps,
    Transition,
    Visible,
)
from .steps import quorum_steps_of, steps_of
from .values import (
    add_bit,
    are_marked,
    begin_label,
    end_label,
    has_bit,
    hashed,
    is_too_much,
    mark_all,
    plain_set_of,
    set_of,
    sort_by_hash,
    view_of,
)


def saturate(H: Memory, box: Box) -> None:
    """Take all silent steps of a box, and all sends that exclude no local state."""
    while advance(H, box):
        pass


def advance(H: Memory, box: Box) -> bool:
    """Close each set once, for the current messages. Returns whether the box has changed."""
    known = 0
    # The cover mask says nothing about a newly discovered message, so the pass is then repeated.
    while known != H.messages.count:
        fill_cover_mask(H, box)
        known = box.known
        for node in range(H.nodes):
            H.new[node] = closure_of(H, box, node)
    if H.failure:
        return False
    changes, cover_mask = 0, cover_mask_of(H, box)
    for node in range(H.nodes):
        closure = H.new[node]
        changes |= box.sets[node] != closure.members
        box.sets[node], box.closures[node] = closure.members, closure
        for j in range(closure.width):
            news = closure.eager[j] & ~cover_mask[j]
            box.messages[j] |= news
            changes |= news
    return changes != 0


def closure_of(H: Memory, box: Box, node: Word) -> Closure:
    """The closure of a node's set in a box. Boxes that look alike to the node share it."""
    members = box.sets[node]
    statuses, cover_mask = statuses_of(H, members), cover_mask_of(H, box)
    for j in range(H.width):
        H.received[j] = box.messages[j] & (statuses.live[j] | statuses.all_waiting[j])
        H.there[j] = cover_mask[j] | H.relaxed[j]
    H.received[0] |= H.permits
    last = box.closures[node]
    if last and last.members == members and still_fits(H, last):
        return last
    closure = closure_memo(H, members, node).value
    if not closure:
        closure = close(H, members)
        # The node may have sent a message for the first time, which changes the memo key.
        closure_memo(H, members, node).value = closure
    return closure


def still_fits(H: Memory, closure: Closure) -> bool:
    """Whether a closure was made for the current `H.received` and `H.there`."""
    difference = 0
    for j in range(closure.width):
        difference |= closure.received[j] ^ H.received[j]
        difference |= closure.invisible[j] ^ (H.there[j] & closure.sends[j])
    for j in range(closure.width, H.width):
        difference |= H.received[j]
    return difference == 0


def closure_memo(H: Memory, members: Set[Local], node: Word) -> Cell[Closure]:
    """Where the closure is memoized. The key has everything that the closure depends on."""
    H.key[0], H.key[1] = H.shared, members
    for j in range(H.width):
        H.key[2 + 2 * j] = H.received[j]
        H.key[3 + 2 * j] = H.there[j] & H.sent_by[node][j]
    return H.task.closures.cell(2 + 2 * H.width)


def close(H: Memory, members: Set[Local]) -> Closure:
    """Make a closure. Its *roots* are local states from which silent steps reach all others."""
    stamp, flags, root = begin_exits(H), 0, members[0]
    H.members.count = H.roots.count = 0
    while root and not is_too_much(H, H.roots.count * members.count):
        flags |= spread(H, root, stamp)
        root = least_unseen(H, members, stamp)
    if H.failure:
        return Closure(H, 0)
    count = 0
    for root in H.roots:
        if root.root == stamp:
            H.roots[count] = root
            count += 1
    H.roots.count = count
    # Few other sets have a root, so it is the best sample for `cover.py`.
    H.members.append(H.members[0])
    H.members[0] = H.roots[0]
    return end_exits(H, set_of(H, H.members), flags)


def least_unseen(H: Memory, members: Set[Local], stamp: Word) -> Local:
    """The next root; NULL if all members are reached."""
    least = Local(H, 0)
    for local in members:
        if local.seen != stamp and (not least or local.hash < least.hash):
            least = local
    return least


def spread(H: Memory, root: Local, stamp: Word) -> Word:
    """Follow the silent steps from a root, breadth-first. Returns the flags of all steps met."""
    root.seen = root.root = stamp
    at, level, flags = H.members.count, 0, 0
    H.roots.append(root)
    H.members.append(root)
    while at < H.members.count and not H.failure:
        if at >= level:
            level = H.members.count
        local = H.members[at]
        for is_shared in range(2):
            steps = steps_of(H, local, is_shared, H.received)
            if steps.count != 0:
                flags |= follow(H, local, steps, root, level, stamp)
        if H.counted_kinds != 0:
            flags |= follow(H, local, quorum_steps_of(H, local), root, level, stamp)
        at += 1
    return flags


def follow(H: Memory, local: Local, steps: Steps, root: Local, level: Word, stamp: Word) -> Word:
    """Take the enabled steps of a local state. Returns their flags."""
    flags, has_wide_tests = 0, H.open & H.wide_step_flags
    for step in steps.start[: steps.count]:
        if step.mask & H.received[step.word] == 0:
            continue
        flags |= step.flags
        target, label = step.target, step.label
        if not target:
            continue
        if has_wide_tests:
            add_transition(H, local, target, label)
        if label:
            if label.seen != stamp:
                label.seen, label.rest = stamp, visible_part(H, label)
            label = label.rest
        if label:
            add_exit(H, label, target, level, stamp)
        elif target.seen != stamp:
            target.seen = stamp
            H.members.append(target)
        elif target != root:
            target.root = 0
    return flags


def visible_part(H: Memory, label: Label) -> Label:
    """A label without its sent, dead or relaxed messages; NULL if its step is silent."""
    begin_label(H, label.shared)
    for message in label[1:]:
        add_bit(H.sends, message)
        if not has_bit(H.there, message):
            H.label.append(message)
    return label if H.label.count == label.count else end_label(H)


def add_transition(H: Memory, local: Local, target: Local, label: Label) -> None:
    """Record what wide tests see of a step."""
    before, after = view_of(H, local, STEP_VIEW), view_of(H, target, STEP_VIEW)
    shared = label.shared if label else Shared(H, 0)
    if before != after or shared:  # each state is tested for a stutter anyway
        H.key[0], H.key[1], H.key[2] = before, after, shared
        new = H.known_transitions.intern(H.key, 3, Transition.HEADER)
        if new.hash == 0:
            new.before, new.after, new.shared = before, after, shared
            new.hash = hashed(hashed(before.hash, after.hash), shared.hash if shared else 0)
        H.transitions.append(new)


def begin_exits(H: Memory) -> Word:
    """Begin to collect steps. Returns the stamp of this collection."""
    H.visible.count = H.labels.count = H.transitions.count = 0
    clear(H.sends, H.capacity)
    return H.new_stamp()


def add_exit(H: Memory, label: Label, target: Local, level: Word, stamp: Word) -> None:
    """Record a step that is not silent."""
    if H.visible.count + Visible.SIZE > MAX_ITEMS:
        H.failure = Failure.TOO_LARGE
        return
    if label.mark != stamp:
        label.mark, label.last = stamp, NULL
        H.labels.append(label)
    new = Visible(H, H.visible.address + H.visible.count)
    H.visible.count += Visible.SIZE
    new.target, new.level, new.earlier = target, level, label.last
    label.last = new


def list_targets(H: Memory, label: Label) -> None:
    """Fill `H.targets`. The first is nearest to a root, so it is likely to reach the others."""
    step = best = label.last
    H.targets.count = 1
    while step:
        H.targets.append(step.target)
        if step.level < best.level or step.target.hash < best.target.hash:
            best = step
        step = step.earlier
    H.targets[0] = best.target


def end_exits(H: Memory, members: Set[Local], flags: Word) -> Closure:
    """The closure with the collected steps. Joint steps have no `members`, and are all exits."""
    width = H.width
    closure = Closure(H, H.per_task.allocate(Closure.SIZE + 4 * width))
    closure.received, closure.sends = closure.eager[width:], closure.eager[2 * width :]
    closure.invisible = closure.eager[3 * width :]
    for j in range(width):
        closure.received[j], closure.sends[j] = H.received[j], H.sends[j]
        closure.eager[j], closure.invisible[j] = H.sends[j] & H.relaxed[j], H.sends[j] & H.there[j]
    exits = PackedList[Exit](H, H.per_task.new_list(List.HEADER, Exit.SIZE * H.labels.count))
    count = 0
    sort_by_hash(H, H.labels)
    for label in H.labels:
        list_targets(H, label)
        # Targets that include all roots lead to the whole set again. Such a step only sends.
        if members and not label.shared and are_marked(H.roots, mark_all(H, H.targets)):
            for message in label[1:]:
                add_bit(closure.eager, message)
        else:
            exits[count].label, exits[count].targets = label, set_of(H, H.targets)
            count += 1
    exits.count = count * Exit.SIZE
    closure.members, closure.flags, closure.exits, closure.width = members, flags, exits, width
    closure.transitions = plain_set_of(H, H.transitions)
    return closure
