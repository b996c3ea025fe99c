"""Sets of labels, and the calls of the generated program."""

from typing import Any

from ionian.model_check.explore.certify.checker.kernel.memory import Failure, pair
from ionian.model_check.explore.native.compiling.runtime import call_at
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import List, array_of

from .records import CAUSE, MESSAGE, Label, Labels, Memory, Question, Renaming


def ask(H: Memory, question: Word, row: Word, first: Word, second: Word) -> Word:
    """Call the generated program (`../program.py`)."""
    H.questions += 1
    result = call_at(H.program, array_of(H.words, H.size), question, row, first, second)
    if H.notes.is_full:
        H.fail(Failure.TOO_LARGE)
    if H.notes.undefined:
        H.fail(Failure.UNDEFINED)
    return 0 if H.failure else result


def address_of(H: Memory, items: List[Any]) -> Word:
    """The address of the one copy of a list."""
    return H.lists.intern(items).address


def label_of(H: Memory, message: Word, cause: Word) -> Label:
    """The label of a message with a cause."""
    words = H.scratch.label_of
    words[MESSAGE] = message
    words[CAUSE] = cause
    words.count = 2
    return Label(H, address_of(H, words))


def single(H: Memory, message: Word, cause: Word) -> Labels:
    """The set of one label. Most messages have one cause, so the cache has only the first."""
    known = H.single.get(message)
    if known and known[0][CAUSE] == cause:
        return known
    labels = H.scratch.single
    labels[0], labels.count = label_of(H, message, cause), 1
    found = Labels(H, address_of(H, labels))
    return found if known else H.single.put(message, found)


def union(H: Memory, some: Labels, others: Labels) -> Labels:
    """The union of two sets."""
    if some == others or others.count == 0:
        return some
    if some.count == 0:
        return others
    known = H.union.get(pair(some, others))
    if known:
        return known
    both = H.scratch.union.assign(some, some.count)
    for label in others:
        both.append(label)
    both.sort_unique()
    return H.union.put(pair(some, others), Labels(H, address_of(H, both)))


def is_within(H: Memory, some: Labels, others: Labels) -> bool:
    """Whether a set is a subset of another one."""
    return union(H, others, some) == others


def intersection(H: Memory, some: Labels, others: Labels) -> Labels:
    """The intersection of two sets."""
    known = some if some == others else H.intersection.get(pair(some, others))
    if known:
        return known
    common = H.scratch.intersection.zeros(0)
    for label in some:
        for other in others:
            if label == other:
                common.append(label)
    return H.intersection.put(pair(some, others), Labels(H, address_of(H, common)))


def renamed_message(H: Memory, message: Word, renaming: Renaming) -> Word:
    """The word of a message after a renaming. NO_MESSAGE stays as it is."""
    return ask(H, Question.RENAME_MESSAGE, 0, message, renaming.address)


def renamed(H: Memory, labels: Labels, renaming: Renaming) -> Labels:
    """A set of labels after a renaming."""
    if renaming == H.identity or labels.count == 0:
        return labels
    known = H.renamed.get(pair(labels, renaming))
    if known:
        return known
    images = H.scratch.renamed.zeros(0)
    for label in labels:
        message = renamed_message(H, label[MESSAGE], renaming)
        images.append(label_of(H, message, renamed_message(H, label[CAUSE], renaming)))
    images.sort_unique()
    return H.renamed.put(pair(labels, renaming), Labels(H, address_of(H, images)))
