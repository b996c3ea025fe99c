"""The loops that make the state graph for liveness, compiled with the generated program like `kernel.py`.

`spread` finds new states as `expand` does with one worker. It also writes every step that changes the state, and every step that would leave the
scope, to the `edge` arrays: the state that it leaves, the fingerprint of the state after it (0 outside the scope), and its fairness condition or -1.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from model_check.explore.native.kernel import (
    FIXED_WORDS,
    FOUND,
    FOUND_END,
    FULL,
    GENERATED,
    MOST_SUCCESSORS,
    NEXT_PARENT,
    POSITION,
    ROWS,
    UNDEFINED,
    WORDS,
    generate,
    keep_unknown,
    print_of,
    same_rows,
)
from model_check.explore.native.runtime import home, tail_hash_of

truth_of: Any = None


def spread(
    frontier, offsets, low, high, cand, cand_at, cand_tail, cand_meta, found, found_at, found_print, found_meta, recent,
    table, shards, shard_size, notes, evaluated, saved, edge_source, edge_print, edge_label,
):  # fmt: skip
    """Generate the steps of the states low..high-1. Stops early at a state if the buffers are nearly full."""
    parent = low
    while parent < high:
        first = parent
        parent = generate(frontier, offsets, first, high, cand, cand_at, cand_tail, cand_meta, notes, evaluated, saved)
        count, edge = notes[ROWS], notes[GENERATED]
        notes[NEXT_PARENT] = first
        if notes[UNDEFINED] != 0 or notes[POSITION] > MOST_SUCCESSORS:
            notes[NEXT_PARENT] = parent
            return
        room = notes[FOUND] + count + 1 < found_at.size and notes[FOUND_END] + notes[WORDS] + 64 < found.size and edge + count < edge_source.size
        if not room or (parent == first and notes[FULL] != 0):
            notes[FULL] = 1
            return
        notes[FULL] = 0
        for k in range(count):
            at = cand_at[k]
            length = cand_at[k + 1] - at
            source = cand_meta[k] >> 32
            start = offsets[source]
            label = ((cand_meta[k] >> 8) & 16777215) - 1
            mark = np.uint64(0)
            if length != 0 and not same_rows(frontier, start, offsets[source + 1] - start, cand, at, length):
                mark = print_of(cand, at, length - FIXED_WORDS, cand_tail[k])
            cand_tail[k] = mark
            if mark != np.uint64(0) or (length == 0 and label >= 0):
                edge_source[edge] = source
                edge_print[edge] = mark
                edge_label[edge] = label
                edge += 1
        notes[GENERATED] = edge
        keep_unknown(cand, cand_at, cand_tail, cand_meta, found, found_at, found_print, found_meta, recent, table, shards, shard_size, notes)
    notes[NEXT_PARENT] = high


def judge(rows, offsets, count, truth, notes):
    """Evaluate the predicates of the temporal properties in some states."""
    at = 0
    for k in range(count):
        at = truth_of(rows, offsets[k], offsets[k + 1] - offsets[k] - FIXED_WORDS, notes, truth, at)
        if notes[UNDEFINED] != 0:
            notes[NEXT_PARENT] = k
            return


def number_states(prints, pairs):
    """Fill a hash table with pairs of words: the fingerprint of each state, and its number."""
    for k in range(prints.size):
        at = pair_of(pairs, prints[k])
        pairs[at], pairs[at + 1] = prints[k], k


def number_targets(pairs, marks, targets):
    """Look up the numbers of some fingerprints. The first loop reads ahead, as in `kernel.py`."""
    for low in range(0, marks.size, 256):
        for k in range(low, min(low + 256, marks.size)):
            targets[k] = pairs[2 * home(marks[k], pairs.size >> 1) + 1]
        for k in range(low, min(low + 256, marks.size)):
            targets[k] = pairs[pair_of(pairs, marks[k]) + 1]


def pair_of(pairs, wanted):
    """The place of a fingerprint in that table, or the empty place where it belongs."""
    at = 2 * home(wanted, pairs.size >> 1)
    while pairs[at] != wanted and pairs[at] != 0:
        at = at + 2 if at + 2 < pairs.size else 0
    return at


def mark(row, tail, result):
    """Write the fingerprint of a state to `result[0]`."""
    result[0] = print_of(row, 0, tail, tail_hash_of(row, FIXED_WORDS, tail))
