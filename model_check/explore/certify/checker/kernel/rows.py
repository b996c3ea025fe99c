"""Evaluates the spec on one state, `H.row`, and takes its successors apart."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.kernel import FULL, UNDEFINED
from ionian.model_check.explore.native.compiling.runtime import (
    TAG_SHIFT,
    call_at,
    lowest_bit,
    tail_insert,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import Items, List, array_of

from .memory import Kind, add_bit, allocate, append, fail, recall, remember, zeros
from .records import ROOM, Bits, Failure, Memory, Question, Row


def ask(H: Memory, question: Word, row: Row, first: Word, second: Word) -> Word:
    """Call the generated program (`../program.py`)."""
    H.questions += 1
    result = call_at(H.program, array_of(H.words, H.size), question, row.address, first, second)
    if H.notes[FULL] != 0:
        fail(H, Failure.TOO_LARGE)
    if H.notes[UNDEFINED] != 0:
        fail(H, Failure.UNDEFINED)
    return 0 if H.failure else result


def check_state(H: Memory, group: Word) -> None:
    """The row must satisfy a group of properties."""
    if not ask(H, Question.STATE, H.row, group, 0):
        fail(H, Failure.STATE)


def successor(H: Memory, k: Word) -> tuple[Items[Word], Word]:
    """A successor of the row, and its number of words."""
    return H.successors[H.offsets[k] :], H.offsets[k + 1] - H.offsets[k]


def check_step(H: Memory, after: Items[Word], size: Word) -> None:
    """The step to a successor must satisfy the action properties, and the refinement mapping."""
    if not ask(H, Question.STEP, H.row, after.address, size):
        fail(H, Failure.STEP)


def rename(H: Memory, row: Row, renaming: Word) -> Row:
    """A renamed row, which is valid until the next call."""
    if renaming == 0:
        return row
    zeros(H.renamed, row.count)
    ask(H, Question.RENAME, row, H.renamings[renaming][H.nodes :].address, 0)
    return H.renamed


def add_message(H: Memory, row: Row, message: Word) -> None:
    """Put a message into a row."""
    word, fixed = H.messages[message], H.fixed
    if word < 0:
        add_bit(row, ~word)
    elif word > 0:
        tail, _ = tail_insert(array_of(row, ROOM), fixed, row.count - fixed, word, Hash(0))
        row.count = fixed + tail


def add_messages(H: Memory, messages: Bits) -> None:
    """Put a set of messages into the row."""
    for j in range(H.width):
        bits = messages[j]
        while bits != 0:
            add_message(H, H.row, j << 6 | lowest_bit(bits))
            bits &= bits - 1


def number_of(H: Memory, word: Word) -> Word:
    """The number of a message. The certificate must list it."""
    key = word ^ word >> 32
    number = recall(H, Kind.NUMBER, key)
    if H.messages[number] == word:
        return number
    for number in range(H.messages.count):
        if H.messages[number] == word:
            return remember(H, Kind.NUMBER, key, number)
    fail(H, Failure.MESSAGE)
    return 0


def list_new_messages(H: Memory, new: List[Word], row: Items[Word], size: Word, old: Row) -> None:
    """List the messages that a row of some size has, and an old one lacks."""
    new.count = 0
    for j in range(H.fixed):
        bits = row[j] & ~old[j] & H.message_mask[j]
        while bits != 0:
            append(H, new, number_of(H, ~(j << 6 | lowest_bit(bits))))
            bits &= bits - 1
    known = H.fixed
    for word in row[H.fixed : size]:  # both tails are sorted
        while known < old.count and old[known] < word:
            known += 1
        if (known == old.count or old[known] != word) and is_message(H, word):
            append(H, new, number_of(H, word))


def list_messages(H: Memory, messages: List[Word], row: Row) -> None:
    """List all messages of a row."""
    list_new_messages(H, messages, row, row.count, zeros(H.unused, H.fixed))


def is_message(H: Memory, word: Word) -> bool:
    """Whether a word of a row's tail is a message."""
    tag = word >> TAG_SHIFT
    return tag > 63 or H.other_tags >> tag & 1 == 0


def message_images(H: Memory, renaming: Word) -> Items[Word]:
    """The renaming of each message."""
    images = Items[Word](H, recall(H, Kind.IMAGES, renaming))
    if not images:
        images = Items[Word](H, remember(H, Kind.IMAGES, renaming, allocate(H, H.messages.count)))
        for message in range(H.messages.count):
            add_message(H, zeros(H.original, H.fixed), message)
            list_messages(H, H.image, rename(H, H.original, renaming))
            if H.image.count != 0:
                images[message] = H.image[0]
    return images


def add_renamed(H: Memory, target: Bits, source: Array[Word], start: Word, renaming: Word) -> None:
    """Add the renaming of the set of messages at `start` of an array to another set."""
    images = message_images(H, renaming)
    for j in range(H.width):
        bits = source[start + j]
        while bits != 0:
            add_bit(target, images[j << 6 | lowest_bit(bits)])
            bits &= bits - 1
