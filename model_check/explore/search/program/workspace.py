"""The memory that each worker of a search or a walk has, and its calls of generated functions.

Each kind of loop adds its own fields to `Workspace`. Python allocates the record (`arena.py`), and
passes the heap and the address.

A step is known by its *origin*, which is one word:
`parent << 40 | position among the parent's steps << 24 | label << 8 | action`.
So origins have the order in which a breadth-first search takes the steps.
"""

from ionian.model_check.explore.native.compiling.kernel import (
    FIXED_WORDS,
    NONE,
    TAILS,
    Notes,
    check_state,
    check_step,
    expandable,
    successors,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import (
    Items,
    List,
    Record,
    array_of,
    inline,
)


class Rows(Record):
    """A buffer for states, each with the step that led to it."""

    words: Items[Word]
    starts: Items[Word]
    """Row k is `words[starts[k] : starts[k + 1]]`."""
    hashes: Items[Word]
    """`successors` writes the hash of each tail. A search replaces it with its own key."""
    origins: Items[Word]
    word_room: Word
    row_room: Word


class Failure(Record):
    """The first step that violates a property, or that leads to a state which does."""

    origin: Word
    """NONE if there is no such step."""
    number: Word
    """That of the property, in `Program.step_names` or `Program.state_names`."""


class Workspace(Record):
    """The memory of one thread."""

    notes: Notes
    steps: Rows = inline()
    """The successors of one or more states. `notes.rows` counts them."""
    evaluated: List[Word]
    """As `kernel.py` describes it."""
    evaluated_before: List[Word]
    """A copy to return to. Work that does not fit is repeated, and must not count twice."""
    seen: List[Word]
    """For each witness, 1 if it is no longer sought."""
    bad_step: Failure = inline()
    bad_state: Failure = inline()
    next_parent: Word
    """The state at which a search has returned early."""

    def clear(self) -> None:
        """Forget the steps and the results of the last call. Python calls this."""
        notes = self.notes
        notes.rows = notes.words = notes.position = notes.undefined = notes.is_full = 0
        self.next_parent = 0
        self.bad_step.origin = self.bad_state.origin = NONE


def parent_of(origin: Word) -> Word:
    """The number of the state that a step leaves."""
    return origin >> 40


def position_of(origin: Word) -> Word:
    """The number of a step among those of its parent."""
    return origin >> 24 & 65535


def label_of(origin: Word) -> Word:
    """The fairness condition of a step plus 1. Covering has other data there."""
    return origin >> 8 & 65535


def action_of(origin: Word) -> Word:
    """The number of a step's action."""
    return origin & 255


def tail_at(offsets: Array[Word], k: Word) -> Word:
    """The length of the tail of row k. Without tails it is a constant, so loops disappear."""
    return offsets[k + 1] - offsets[k] - FIXED_WORDS if TAILS else 0


def tail_in(rows: Rows, k: Word) -> Word:
    """The same for a row of a buffer."""
    return rows.starts[k + 1] - rows.starts[k] - FIXED_WORDS if TAILS else 0


def append_steps(
    worker: Workspace,
    steps: Rows,
    rows: Array[Word],
    start: Word,
    tail: Word,
    tail_hash: Hash,
    parent: Word,
) -> None:
    """Append the successors of a state to a buffer, until `notes.is_full`."""
    worker.notes.position = 0
    words = array_of(steps.words, steps.word_room)
    starts = array_of(steps.starts, steps.row_room)
    hashes = array_of(steps.hashes, steps.row_room)
    origins = array_of(steps.origins, steps.row_room)
    notes = array_of(worker.notes.array, worker.notes.size)
    counts = array_of(worker.evaluated, worker.evaluated.count)
    successors(rows, start, tail, tail_hash, parent, words, starts, hashes, origins, notes, counts)


def is_expandable(worker: Workspace, rows: Array[Word], start: Word, tail: Word) -> bool:
    """Whether a state satisfies the constraints."""
    return expandable(rows, start, tail, array_of(worker.notes.array, worker.notes.size))


def violated_in_state(worker: Workspace, rows: Array[Word], start: Word, tail: Word) -> Word:
    """The number of the first property that a state violates, or NONE. Notes its witnesses."""
    notes = array_of(worker.notes.array, worker.notes.size)
    return check_state(rows, start, tail, notes, array_of(worker.seen, worker.seen.count))


def violated_in_step(
    worker: Workspace, rows: Array[Word], start: Word, tail: Word, steps: Rows, k: Word
) -> Word:
    """The same for the step from a state to row k of a buffer."""
    after = array_of(steps.words, steps.word_room)
    notes = array_of(worker.notes.array, worker.notes.size)
    seen = array_of(worker.seen, worker.seen.count)
    return check_step(rows, start, tail, after, steps.starts[k], tail_in(steps, k), notes, seen)


def note_failure(failure: Failure, origin: Word, number: Word) -> None:
    """Record the result of a check, if it is a violation before all known ones."""
    if number != NONE and (failure.origin == NONE or origin < failure.origin):
        failure.origin, failure.number = origin, number
