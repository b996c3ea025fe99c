"""Evaluates the spec on one state, `H.row`, and converts between rows and sets of messages."""

from collections.abc import Iterator

from ionian.model_check.explore.native.compiling.runtime import (
    TAG_SHIFT,
    call_at,
    copy_words,
    numbers_in,
    tail_insert,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import Items, List, array_of

from .memory import ROOM, Failure, Scratch, add_bit
from .records import Memory, Question, Row


def read_list(H: Memory, data: Array[Word], position: Word, least: Word, copy: List[Word]) -> bool:
    """Copy a list of the certificate. Fails unless it has at least some number of words.

    No other function reads the certificate, so a wrong position cannot lead outside of it.
    """
    count = data[position - 1] if position > 0 and position <= data.size else -1
    if count < least or count > ROOM or position + count > data.size:
        H.fail(Failure.MALFORMED)
    if H.failure:
        return False
    copy.count = count
    copy_words(array_of(copy, count), 0, data, position, count)
    return True


def ask(H: Memory, question: Word, row: Row, first: Word, second: Word) -> Word:
    """Call the generated program (`../program.py`)."""
    H.questions += 1
    result = call_at(H.program, array_of(H.words, H.size), question, row.address, first, second)
    if H.notes.is_full:
        H.fail(Failure.TOO_LARGE)
    if H.notes.undefined:
        H.fail(Failure.UNDEFINED)
    return 0 if H.failure else result


def check_state(H: Memory, group: Word) -> None:
    """The row must satisfy a group of properties."""
    if not ask(H, Question.STATE, H.row, group, 0):
        H.fail(Failure.STATE)


def check_step(H: Memory, after: Row) -> None:
    """The step to a successor must satisfy the action properties, and the refinement mapping."""
    if not ask(H, Question.STEP, H.row, after.address, after.count):
        H.fail(Failure.STEP)


def successors(H: Memory, group: Word, mover: Word) -> Iterator[Row]:
    """The successors of the row by a group of actions. Each is valid until the next one."""
    for k in range(ask(H, Question.SUCCESSORS, H.row, group, mover)):
        # The program writes them end to end, so this count replaces the last word of the previous.
        after = Row(H, H.successors.address + H.offsets[k])
        after.count = H.offsets[k + 1] - H.offsets[k]
        yield after


def rename(H: Memory, row: Row, renaming: Word) -> Row:
    """A renamed row, which is valid until the next call."""
    if renaming == 0:
        return row
    H.renamed.zeros(row.count)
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


def number_of(H: Memory, word: Word) -> Word:
    """The number of a message. The certificate must list it."""
    number = H.number_of.get(word)
    if H.messages[number] == word:
        return number
    for number in range(H.messages.count):
        if H.messages[number] == word:
            return H.number_of.put(word, number)
    H.fail(Failure.MESSAGE)
    return 0


def list_new_messages(H: Memory, new: Scratch[Word], row: Row, old: Row) -> List[Word]:
    """Append the messages that a row has, and an old one lacks, to a list."""
    for j in range(H.fixed):
        for bit in numbers_in(row[j] & ~old[j] & H.message_mask[j], j):
            new.append(number_of(H, ~bit))
    known = H.fixed
    for word in row[H.fixed :]:  # both tails are sorted
        while known < old.count and old[known] < word:
            known += 1
        if (known == old.count or old[known] != word) and is_message(H, word):
            new.append(number_of(H, word))
    return new


def list_messages(H: Memory, row: Row) -> List[Word]:
    """All messages of a row, as a scratch list."""
    return list_new_messages(H, H.scratch.list_messages.zeros(0), row, empty_row(H))


def empty_row(H: Memory) -> Row:
    """A row of zeros."""
    return H.scratch.empty_row.zeros(H.fixed)


def is_message(H: Memory, word: Word) -> bool:
    """Whether a word of a row's tail is a message."""
    tag = word >> TAG_SHIFT
    return tag > 63 or H.other_tags >> tag & 1 == 0


def message_images(H: Memory, renaming: Word) -> Items[Word]:
    """The renaming of each message."""
    images = H.message_images.get(renaming + 1)  # no key may be 0
    if not images:
        images = H.message_images.put(renaming + 1, Items[Word](H, H.allocate(H.messages.count)))
        for message in range(H.messages.count):
            row = H.scratch.message_images.zeros(H.fixed)
            add_message(H, row, message)
            for image in list_messages(H, rename(H, row, renaming)):
                images[message] = image
    return images


def add_renamed(H: Memory, target: Items[Word], source: Items[Word], renaming: Word) -> None:
    """Add the renaming of a set of messages to another set."""
    images = message_images(H, renaming)
    for j in range(H.width):
        for message in numbers_in(source[j], j):
            add_bit(target, images[message])
