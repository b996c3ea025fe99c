"""Evaluates the spec on one state, `Scratch.ROW`, and takes its successors apart."""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.memory import (
    At,
    Failure,
    Kind,
    Question,
    Scratch,
    add_bit,
    allocate,
    append,
    end,
    fail,
    has_bit,
    length,
    recall,
    remember,
    zeros,
)
from ionian.model_check.explore.native.compiling.kernel import FULL, UNDEFINED
from ionian.model_check.explore.native.compiling.runtime import (
    TAG_SHIFT,
    call_at,
    lowest_bit,
    tail_insert,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word


def ask(H: Array[Word], question: Word, row: Word, first: Word, second: Word) -> Word:
    """Call the generated program (`../program.py`)."""
    H[At.QUESTIONS] += 1
    result = call_at(H[At.PROGRAM], H, question, row, first, second)
    if H[Scratch.NOTES + FULL] != 0:
        fail(H, Failure.TOO_LARGE)
    if H[Scratch.NOTES + UNDEFINED] != 0:
        fail(H, Failure.UNDEFINED)
    return 0 if H[At.FAILURE] else result


def check_state(H: Array[Word], group: Word) -> None:
    """The row must satisfy a group of properties."""
    if not ask(H, Question.STATE, Scratch.ROW, group, 0):
        fail(H, Failure.STATE)


def check_step(H: Array[Word], k: Word) -> None:
    """The step to successor k must satisfy the action properties, and the refinement mapping."""
    size = successor(H, k + 1) - successor(H, k)
    if not ask(H, Question.STEP, Scratch.ROW, successor(H, k), size):
        fail(H, Failure.STEP)


def successor(H: Array[Word], k: Word) -> Word:
    """The address of a successor of the row. It ends where the next one begins."""
    return Scratch.SUCCESSORS + H[Scratch.OFFSETS + k]


def rename(H: Array[Word], row: Word, renaming: Word) -> Word:
    """A renamed row, which is valid until the next call."""
    if renaming == 0:
        return row
    zeros(H, Scratch.RENAMED, length(H, row))
    ask(H, Question.RENAME, row, H[H[At.RENAMINGS] + renaming] + H[At.NODES], 0)
    return Scratch.RENAMED


def add_message(H: Array[Word], row: Word, message: Word) -> None:
    """Put a message into a row."""
    word, fixed = H[H[At.MESSAGES] + message], H[At.FIXED]
    if word < 0:
        add_bit(H, row, ~word)
    elif word > 0:
        tail, _ = tail_insert(H, row + fixed, length(H, row) - fixed, word, Hash(0))
        H[row - 1] = fixed + tail


def add_messages(H: Array[Word], messages: Word) -> None:
    """Put a set of messages into the row."""
    for j in range(H[At.WIDTH]):
        bits = H[messages + j]
        while bits != 0:
            add_message(H, Scratch.ROW, j << 6 | lowest_bit(bits))
            bits &= bits - 1


def number_of(H: Array[Word], word: Word) -> Word:
    """The number of a message. The certificate must list it."""
    messages, key = H[At.MESSAGES], word ^ word >> 32
    number = recall(H, Kind.NUMBER, key)
    if H[messages + number] == word:
        return number
    for number in range(length(H, messages)):
        if H[messages + number] == word:
            return remember(H, Kind.NUMBER, key, number)
    fail(H, Failure.MESSAGE)
    return 0


def list_new_messages(H: Array[Word], scratch: Word, start: Word, stop: Word, old: Word) -> None:
    """List the messages of the row from `start` to `stop` that the row `old` lacks."""
    zeros(H, scratch, 0)
    for j in range(H[At.FIXED]):
        bits = H[start + j] & ~H[old + j] & H[H[At.MESSAGE_MASK] + j]
        while bits != 0:
            append(H, scratch, number_of(H, ~(j << 6 | lowest_bit(bits))))
            bits &= bits - 1
    known = old + H[At.FIXED]
    for i in range(start + H[At.FIXED], stop):
        while known < end(H, old) and H[known] < H[i]:
            known += 1
        if (known == end(H, old) or H[known] != H[i]) and is_message(H, H[i]):
            append(H, scratch, number_of(H, H[i]))


def list_messages(H: Array[Word], scratch: Word, row: Word) -> None:
    """List all messages of a row."""
    list_new_messages(H, scratch, row, end(H, row), zeros(H, Scratch.UNUSED, H[At.FIXED]))


def is_message(H: Array[Word], word: Word) -> bool:
    """Whether a word of a row's tail is a message."""
    return not has_bit(H, At.OTHER_TAGS, word >> TAG_SHIFT)


def message_images(H: Array[Word], renaming: Word) -> Word:
    """An array with the renaming of each message."""
    images = recall(H, Kind.IMAGES, renaming)
    if images == 0:
        images = remember(H, Kind.IMAGES, renaming, allocate(H, length(H, H[At.MESSAGES])))
        for message in range(length(H, H[At.MESSAGES])):
            add_message(H, zeros(H, Scratch.ORIGINAL, H[At.FIXED]), message)
            list_messages(H, Scratch.IMAGE, rename(H, Scratch.ORIGINAL, renaming))
            if length(H, Scratch.IMAGE) != 0:
                H[images + message] = H[Scratch.IMAGE]
    return images


def add_renamed(
    H: Array[Word], target: Word, source: Array[Word], messages: Word, renaming: Word
) -> None:
    """Add the renaming of a set of messages to another set."""
    images = message_images(H, renaming)
    for j in range(H[At.WIDTH]):
        bits = source[messages + j]
        while bits != 0:
            add_bit(H, target, H[images + (j << 6 | lowest_bit(bits))])
            bits &= bits - 1
