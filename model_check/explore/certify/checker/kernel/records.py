"""The records of the checker, and the layout of a worker's heap.

Values are *interned*: the heap has one copy of each, so equal values are the same record.
"""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Heap, Items, List, Packed, Record, inline

ROOM = 1 << 20
"""The maximum number of words of a scratch list."""
MAX_STEPS = 1 << 14
_GAP = ROOM + 71
"""Not a power of two, or all scratch lists would compete for the same cache lines."""

Row = List[Word]
"""A packed state: `Memory.fixed` words, then the members of its large sets, the *tail*."""
Bits = Items[Word]
"""A set of messages, with one bit for each, in `Memory.width` words.

Message 0 means none. It is always live, in each box, and in each `Obligation.one_of`.
"""
Effects = List[Word]
"""A matrix of effects: `Memory.effect_rows` sets of messages, end to end.

As `Bits`, it is its first row: the live messages.
"""


class Question:
    """What the loops ask the generated program."""

    SUCCESSORS, STATE, STEP, RENAME, SIGNATURE = range(5)


class Failure:
    """Why a certificate is not accepted. `../checking.py` has a sentence for each."""

    TOO_LARGE, MALFORMED, NOT_CONTAINED, STATE, STEP, UNDEFINED, MESSAGE, EFFECTS = range(1, 9)


class Interned(List[Word]):
    """The layout of all interned values. Each class of values has its own use for the note."""

    note: Word


class Local(List[Word]):
    """A local state: a row with zeros for all other variables, then the number of its node."""

    effects: Effects
    """NULL if no box has listed this local state so far."""


class LocalSet(List[Local]):
    """A set of local states, sorted by address. It has the union of their effects."""

    effects: Effects


class Box(Record):
    """A shared value and a set for each node. Its messages follow (`loading.messages_of`)."""

    shared: Row
    sets: Items[LocalSet] = inline()


class Label(List[Word]):
    """The messages that a step sends, then the address of its new shared value or 0."""


class Part(Record):
    """The local states that have the same key: a view of them, or the label that leads to them."""

    key: Word
    members: LocalSet


class Obligation(Record):
    """A group of the program, applied to particular nodes, and what it reads (`../locality.py`)."""

    group: Word
    mover: Word
    """The node that takes the steps; -1 for properties."""
    reads_shared: bool
    one_of: List[Word]
    """The messages of which a step reads a single one. Message 0 means none."""
    all_of: Bits
    """The messages that it may read together, or NULL."""
    views: Items[Row] = inline()
    """For each node, a mask of the bits that are read, or NULL."""


class Context(Record):
    """The values that an obligation reads, except the moving node and one message."""

    obligation: Obligation
    shared: Row
    messages: Bits
    """Those of `Obligation.all_of` that a state may have."""
    views: Items[Word] = inline()


class Situation(List[Word]):
    """All that decides which steps of a node are enabled: a context, a set, and some messages."""

    sent: Bits
    """What these steps send."""


class Step(Record):
    """A step of a local state. Each message in `mask`, one `word` of a set, enables it."""

    next: Step
    word: Word
    mask: Word
    label: Label
    target: Local


class Steps(Record):
    """The linked list of the steps that the messages tried so far enable."""

    first: Step
    tried: Bits = inline()


class Wanted(Record):
    """A state that waits for its lookup, in the format of a listed state."""

    signature: Word
    ties: Word
    state: List[Word] = inline()


class Recent(Record):
    """A slot of the cache of states that were looked up."""

    state: List[Word] = inline(39)


class Memory(Heap):
    """The heap of one worker. `../worker.py` fills in the description of the claim."""

    words: Items[Word] = inline(8)
    """The whole heap, by address. Its first words stay 0, so no record is NULL."""
    size: Word
    top: Word
    failure: Word
    table: Items[Word]
    table_size: Word
    table_count: Word
    program: Word
    questions: Word

    fixed: Word
    width: Word
    effect_rows: Word
    nodes: Word
    messages: List[Word]
    """The word of each message in a row's tail, or the complement of its bit's number."""
    renamings: List[Items[Word]]
    """Each has the new name of each node, then a permutation of each sort."""
    obligations: List[Obligation]
    message_mask: Row
    shared_mask: Row
    node_masks: List[Row]
    other_tags: Word
    """A bit for the tag of each large set that does not hold messages."""
    # For the index: the ties of the last signature, and the size of the first renamed sort.
    ties: Word
    first_sort: Word

    # Scratch space. No function is recursive, so a few fixed lists are enough. `unused` takes the
    # results that nobody reads, and `key`, `bits` and `image` hold results on their way.
    notes: Items[Word] = inline(_GAP)
    row: Row = inline(_GAP)
    successors: Items[Word] = inline(_GAP)
    offsets: Items[Word] = inline(_GAP)
    unused: Row = inline(_GAP)
    sent: List[Word] = inline(_GAP)
    core: Row = inline(_GAP)
    original: Row = inline(_GAP)
    renamed: Row = inline(_GAP)
    image: List[Word] = inline(_GAP)
    key: List[Word] = inline(_GAP)
    bits: List[Word] = inline(_GAP)
    # For listed states.
    queue: List[Wanted] = inline(_GAP)
    waiting: List[Word] = inline(_GAP)
    recent: Packed[Recent] = inline(_GAP)
    # For boxes. `boxes` lists the current one and then its links, which lie behind it.
    box: Box = inline(_GAP)
    boxes: List[Box] = inline(_GAP)
    absent: List[Word] = inline(_GAP)
    parts: Items[LocalSet] = inline(_GAP)
    wanted: Box = inline(_GAP)
    members: List[Local] = inline(_GAP)
    partitions: List[Word] = inline(_GAP)
    context: List[Word] = inline(_GAP)
    pairs: List[Word] = inline(_GAP)
    received: List[Word] = inline(_GAP)
