"""The *cover mask* of a box: the messages that it has or that are dead in all its states."""

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import copy_items
from ionian.model_check.explore.search.storing.heap import clear

from .records import STATUS_VIEW, Bits, Box, Local, Memory, Question, Set, Statuses, Waiting
from .values import (
    add_bit,
    ask,
    first_message,
    has_bit,
    message_of,
    node_of,
    place_message,
    views_of,
)


def new_statuses(H: Memory) -> Statuses:
    """Statuses that know no message yet."""
    statuses = Statuses(H, H.permanent.allocate(Statuses.SIZE + 2 * H.capacity))
    statuses.known, statuses.all_waiting = first_message(H), statuses.live[H.capacity :]
    return statuses


def add_waiting(H: Memory, statuses: Statuses, answer: Word, word: Word, mask: Word) -> None:
    """Record that some messages of one word matter until an answer is sent."""
    statuses.all_waiting[word] |= mask
    for waiting in statuses.waiting.start[: statuses.waiting.count]:
        if waiting.answer == answer and waiting.word == word:
            waiting.mask |= mask
            return
    waiting = Waiting(H, statuses.waiting.extend(1, Waiting.SIZE))
    waiting.answer, waiting.word, waiting.mask = answer, word, mask


def statuses_of_view(H: Memory, view: Local) -> Statuses:
    """Look all known messages up in the tables of dead messages."""
    if not view.statuses:
        view.statuses = new_statuses(H)
    statuses = view.statuses
    while statuses.known < H.messages.count:
        message = statuses.known
        statuses.known += 1
        copy_items(H.original, view, H.fixed)
        tail = place_message(H, H.original, 0, H.messages[message])
        answers = ask(H, Question.STATUS, H.original.address, tail, node_of(H, view))
        if answers < 0:
            add_bit(statuses.live, message)
        for i in range(answers):
            answer = message_of(H, H.answers[i])
            add_waiting(H, statuses, answer, message >> 6, Word(1) << (message & 63))
    return statuses


def statuses_of(H: Memory, members: Set[Local]) -> Statuses:
    """The messages that matter to any local state of a set."""
    if not members.statuses or members.statuses.known < H.messages.count:
        members.statuses = statuses_of_views(H, views_of(H, members, STATUS_VIEW))
    return members.statuses


def statuses_of_views(H: Memory, views: Set[Local]) -> Statuses:
    """The messages that matter to any view of a set."""
    if not views.statuses:
        views.statuses = new_statuses(H)
    statuses = views.statuses
    while statuses.known < H.messages.count:
        statuses.known = H.messages.count
        for view in views:
            one = statuses_of_view(H, view)
            for j in range(H.width):
                statuses.live[j] |= one.live[j]
        for view in views:
            for waiting in view.statuses.waiting.start[: view.statuses.waiting.count]:
                if waiting.mask & ~statuses.live[waiting.word] != 0:
                    add_waiting(H, statuses, waiting.answer, waiting.word, waiting.mask)
    return statuses


def cover_mask_of(H: Memory, box: Box) -> Bits:
    """A box's cover mask."""
    return box.messages[H.capacity :]


def fill_cover_mask(H: Memory, box: Box) -> None:
    """Find the cover mask of a box, and drop its dead messages."""
    box.known = 0
    while box.known != H.messages.count:  # an answer may be a new message
        box.known = H.messages.count
        clear(H.live, H.width)
        for members in box.sets[: H.nodes]:
            statuses = statuses_of(H, members)
            for j in range(H.width):
                H.live[j] |= statuses.live[j]
    # A reply may itself wait for a reply, which is in a later set. So there is no cycle.
    while propagate_live(H, box):
        pass
    cover_mask = cover_mask_of(H, box)
    for j in range(H.width):
        box.messages[j] &= H.live[j]
        cover_mask[j] = box.messages[j] | ~H.live[j]


def propagate_live(H: Memory, box: Box) -> bool:
    """Count messages as live if their answer is live and unsent. Returns whether any are new."""
    new = 0
    for members in box.sets[: H.nodes]:
        vector = members.statuses.waiting
        for waiting in vector.start[: vector.count]:
            if has_bit(H.live, waiting.answer) & ~has_bit(box.messages, waiting.answer):
                new |= waiting.mask & ~H.live[waiting.word]
                H.live[waiting.word] |= waiting.mask
    return new != 0
