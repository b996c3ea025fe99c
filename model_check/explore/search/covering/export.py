"""The compiled part of a certificate's export. The program includes the source of these functions.

A certificate lists all messages, also those that are dead as soon as they are sent. So each worker
notes what its steps send, in a hash table that begins at `notes[SENT]`.
"""

from collections.abc import Callable

import numpy as np

from ionian.model_check.explore.native.compiling.kernel import FIXED_WORDS
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT, home, mix
from ionian.model_check.explore.native.kernel_types import Array, Word, generated
from ionian.model_check.explore.native.records import Heap, List
from ionian.model_check.explore.search.covering.loops import tail_of

MAX_MESSAGES = 8192
SENT_SLOTS = 2 * MAX_MESSAGES
"""The word after the slots counts the messages."""

# Placeholders for the generated functions and constants.
SENT = MESSAGE_TAGS = 0
CORE_MASK: Array[Word] = np.zeros(0, np.int64)
is_sent_or_dead: Callable[[Word, Word, Array[Word], Word, Word, Array[Word]], bool] = generated


def note_sent(notes: Array[Word], message: Word) -> None:
    """Record a message: the number of its set << TAG_SHIFT | its code. Sets count from 1."""
    slot = home(mix(message), SENT_SLOTS)
    while notes[SENT + slot] != message and notes[SENT + slot] != 0:
        slot = slot + 1 & SENT_SLOTS - 1
    if notes[SENT + slot] == 0 and notes[SENT + SENT_SLOTS] <= MAX_MESSAGES:
        notes[SENT + slot] = message
        notes[SENT + SENT_SLOTS] += 1


def export_states(
    kept: Array[Word],
    offsets: Array[Word],
    messages: Array[Word],
    notes: Array[Word],
    data: Array[Word],
    entries: Array[Word],
) -> None:
    """Write kept states as entries of a certificate. Each gets the messages that are dead in it."""
    heap, width = Heap(data), messages.size // 64 + 1
    for i in range(offsets.size):
        at, entry = offsets[i], List[Word](heap, entries[i])
        tail = tail_of(kept, at)
        for k in range(1, messages.size + 1):
            number, code = messages[k - 1] >> TAG_SHIFT, messages[k - 1] & (1 << TAG_SHIFT) - 1
            if is_sent_or_dead(number, code, kept, at, tail, notes):
                entry[k >> 6] |= Word(1) << (k & 63)
        for j in range(FIXED_WORDS):
            entry[width + j] = kept[at + j] & CORE_MASK[j]
        entry.count = width + FIXED_WORDS
        for j in range(at + FIXED_WORDS, at + FIXED_WORDS + tail):
            if MESSAGE_TAGS >> (kept[j] >> TAG_SHIFT) & 1 == 0:
                entry[entry.count] = kept[j]
                entry.count += 1
