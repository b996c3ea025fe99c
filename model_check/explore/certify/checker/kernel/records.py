"""The records of the checker, and the layout of a worker's heap.

Values are *interned*: the heap has one copy of each, so equal values are the same record.

A set of messages is `Bits` of `Memory.width` words. Message 0 means none. It is always live, in
each box, and in each `Obligation.one_of`. A matrix of effects is `Memory.effect_rows` such sets,
end to end. It begins with the live messages, so it also serves as their set.
"""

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
MAX_SHORT = 1 << 16
"""The limit of `Memory.fixed`, `Memory.width` and `Memory.nodes`, which the worker enforces."""
# Not powers of two, or all lists would compete for the same cache lines.
_LONG, _SHORT = ROOM + 71, MAX_SHORT + 71


class Question:
    """What the loops ask the generated program, about a row and two further arguments.

    | question   | first     | second      | answer                                           |
    |------------|-----------|-------------|--------------------------------------------------|
    | SUCCESSORS | group     | moving node | the number of rows in `Memory.successors`        |
    | STATE      | group     |             | whether these properties hold                    |
    | STEP       | successor | its length  | whether the properties of steps hold             |
    | RENAME     | renaming  |             | the length of the tail of `Memory.renamed`       |
    | SIGNATURE  |           |             | a hash without names, and the order of the names |
    """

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


class ScratchLists(Record):
    """Room for temporary results. Each list belongs to the one function whose name it has.

    No function is recursive, so nothing overwrites a list while its owner runs. If the owner
    returns the list, that is valid until the owner's next call.
    """

    # rows.py
    list_messages: Scratch[Word] = inline(_LONG)
    empty_row: Row = inline(_SHORT)
    message_images: Row = inline(_SHORT)
    # states.py
    read_state: List[Word] = inline(_LONG)
    core_of: Row = inline(_LONG)
    check_successors: Scratch[Word] = inline(_LONG)
    check_states: Bits = inline(_SHORT)
    renamed_messages: Bits = inline(_SHORT)
    renamings_between: Items[Word] = inline(_SHORT)
    # loading.py
    read_words: List[Word] = inline(_LONG)
    load_effects: Bits = inline(_LONG)
    load_local: List[Word] = inline(_LONG)
    read_set: List[Word] = inline(_LONG)
    load_set: Scratch[Local] = inline(_LONG)
    load_box: List[Word] = inline(_LONG)
    load_links: List[Word] = inline(_LONG)
    union: Bits = inline(_LONG)
    grouped: Scratch[Any] = inline(_LONG)
    locals_in: Scratch[Local] = inline(_LONG)
    masked: Scratch[Word] = inline(_SHORT)
    set_of: Bits = inline(_SHORT)
    singleton: Scratch[Local] = inline(1)
    load_row: Row = inline(_SHORT)
    # closure.py
    find_exits: Scratch[Word] = inline(_LONG)
    receive_all: Row = inline(_LONG)
    receive: Scratch[Word] = inline(_LONG)
    exits_of: Scratch[Word] = inline(_SHORT)
    sent_by: Bits = inline(_SHORT)
    received_by: Bits = inline(_SHORT)
    with_absent: Bits = inline(_SHORT)
    find_absent: Bits = inline(_SHORT)
    contains: Bits = inline(_SHORT)
    # boxes.py
    partition_of: Scratch[Word] = inline(_LONG)
    begin_context: Scratch[Any] = inline(_SHORT)
    possible_messages: Bits = inline(_SHORT)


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

    # The arguments and results of the generated program.
    row: Row = inline(_LONG)
    successors: Row = inline(_LONG)
    offsets: Items[Word] = inline(_LONG)
    renamed: Row = inline(_LONG)
    unused: Row = inline(_LONG)
    """For the results that nobody reads."""
    # For listed states: those that wait for their lookup, and those that have had it.
    queue: Scratch[Wanted] = inline(_LONG)
    waiting: List[Word] = inline(_LONG)
    recent: Packed[Recent] = inline(_LONG)
    # For boxes.
    boxes: Scratch[Box] = inline(_LONG)
    """The current box, and then those that it links to."""
    absent: Bits = inline(_SHORT)
    """The messages that may be absent in a state of the current box."""
    parts: Scratch[LocalSet] = inline(_SHORT)
    partitions: Items[PackedList[Part]] = inline(_SHORT)

    scratch: ScratchLists = inline()
