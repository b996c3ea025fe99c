"""The records of the checker, and the layout of a worker's heap.

Values are *interned*: the heap has one copy of each, so equal values are the same record.

A set of messages is `Bits` of `Memory.width` words. Message 0 means none. It is always live, in
each box, and in each `Obligation.one_of`. A matrix of effects is `Memory.effect_rows` such sets,
end to end. It begins with the live messages, so it also serves as their set.
"""

from __future__ import annotations

from typing import Any

from ionian.model_check.explore.native.compiling.kernel import Notes
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import (
    Items,
    List,
    Packed,
    PackedList,
    Record,
    inline,
)

from .memory import ROOM, Allocator, Bits, Scratch, Table, Values

MAX_STEPS = 1 << 14
_GAP = ROOM + 71
"""Not a power of two, or all scratch lists would compete for the same cache lines."""


class Question:
    """What the loops ask the generated program."""

    SUCCESSORS, STATE, STEP, RENAME, SIGNATURE = range(5)


class Row(Scratch[Word]):
    """A packed state: `Memory.fixed` words, then the members of its large sets, the *tail*."""


class Local(List[Word]):
    """A local state: a row with zeros for all other variables, then the number of its node."""

    effects: Bits
    """NULL if no box has listed this local state so far."""


class LocalSet(List[Local]):
    """A set of local states, sorted by address."""

    effects: Bits
    """The union of their effects."""
    always_live: Bits
    """The messages that are live in each of them."""


class Box(Record):
    """A shared value, a set for each node, and some messages."""

    shared: Row
    sets: Scratch[LocalSet]
    messages: Bits


class Label(List[Word]):
    """What others see of a step: the address of `shared`, then the messages that it sends."""

    shared: Row
    """The new shared value, or NULL."""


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
    one_of: Bits
    """The messages of which a step reads a single one."""
    all_of: Bits
    """The messages that it may read together, or NULL."""
    views: Items[Row] = inline()
    """For each node, a mask of the bits that are read, or NULL."""


class Context(List[Word]):
    """An obligation and the values that it reads, except the moving node and one message."""

    obligation: Obligation
    messages: Bits
    """Those of `Obligation.all_of` that a state may have."""
    is_checked: bool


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


class Steps(Bits):
    """The messages that a local state has received so far, and a linked list of their steps."""

    first: Step


class Wanted(Record):
    """A state that waits for its lookup, in the format of a listed state."""

    signature: Word
    ties: Word
    state: Scratch[Word] = inline()


class Recent(Record):
    """A slot of the cache of states that were looked up."""

    state: Scratch[Word] = inline(39)


class StoredBox(Record):
    """The copy of a `BoxEntry` of the certificate. Its fields are the positions of lists."""

    shared: Word
    messages: Word
    links: Word
    sets: Items[Word] = inline()


class StoredLocal(Record):
    """The copy of a local state of the certificate, which begins with the position of a list."""

    effects: Word
    row: Items[Word] = inline()


class Link(Record):
    """The numbers of a box and a renaming. The renamed box should contain some successors."""

    box: Word
    renaming: Word


class Memory(Allocator):
    """The heap of one worker. `../worker.py` fills in the description of the claim."""

    program: Word
    questions: Word
    notes: Notes = inline()
    fixed: Word
    width: Word
    effect_rows: Word
    nodes: Word
    initial_links: Word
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
    # The current box, and the states that some box must contain.
    box: Box
    wanted: Box

    rows: Values[Row] = inline()
    bit_sets: Values[Bits] = inline()
    locals: Values[Local] = inline()
    sets: Values[LocalSet] = inline()
    labels: Values[Label] = inline()
    groupings: Values[PackedList[Part]] = inline()
    contexts: Values[Context] = inline()
    whole_sets: Values[Context] = inline()
    situations: Values[Situation] = inline()

    # Each cache has the results of the function of its name.
    number_of: Table[Word] = inline()
    message_images: Table[Items[Word]] = inline()
    union: Table[Bits] = inline()
    load_local: Table[Local] = inline()
    load_set: Table[LocalSet] = inline()
    is_subset: Table[bool] = inline()
    steps_of: Table[Steps] = inline()
    exits_of: Table[PackedList[Part]] = inline()
    partition_of: Table[PackedList[Part]] = inline()

    # Scratch space. No function is recursive, so a few fixed lists are enough. `unused` takes the
    # results that nobody reads, and `key`, `bits` and `image` hold intermediate ones.
    row: Row = inline(_GAP)
    successors: Row = inline(_GAP)
    offsets: Items[Word] = inline(_GAP)
    unused: Row = inline(_GAP)
    sent: Scratch[Word] = inline(_GAP)
    core: Row = inline(_GAP)
    original: Row = inline(_GAP)
    renamed: Row = inline(_GAP)
    image: Scratch[Any] = inline(_GAP)
    key: Bits = inline(_GAP)
    bits: Bits = inline(_GAP)
    received: Bits = inline(_GAP)
    # Copies of lists of the certificate. `stored` is for those that refer to no other list.
    stored: List[Word] = inline(_GAP)
    stored_local: List[Word] = inline(_GAP)
    stored_set: List[Word] = inline(_GAP)
    stored_box: List[Word] = inline(_GAP)
    stored_links: List[Word] = inline(_GAP)
    # For listed states.
    queue: Scratch[Wanted] = inline(_GAP)
    waiting: List[Word] = inline(_GAP)
    recent: Packed[Recent] = inline(_GAP)
    # For boxes. `boxes` has the current one, and then those that it links to.
    boxes: Scratch[Box] = inline(_GAP)
    absent: Bits = inline(_GAP)
    live: Bits = inline(_GAP)
    parts: Scratch[LocalSet] = inline(_GAP)
    members: Scratch[Local] = inline(_GAP)
    partitions: Items[PackedList[Part]] = inline(_GAP)
    context: Scratch[Any] = inline(_GAP)
    pairs: Scratch[Word] = inline(_GAP)
