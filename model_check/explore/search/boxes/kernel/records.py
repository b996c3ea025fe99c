"""The records of the search, and the layout of a worker's heap.

Values are hash-consed: a heap has one copy of each, so equal values are the same record.
"""

from typing import Any, TypeVar

from ionian.model_check.explore.native.compiling.kernel import Notes
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import (
    Items,
    List,
    Packed,
    PackedList,
    Record,
    T,
    inline,
)
from ionian.model_check.explore.search.storing.heap import (
    MAX_ITEMS,
    Cell,
    Memo,
    Scratch,
    Store,
    Table,
    Vector,
    Words,
)

MAX_NODES = 8
MAX_WORDS = 128
"""The maximum number of words of a row, and of a set of messages as bits."""
MAX_VIEWS = 62
"""The maximum number of views of one node that a joint step tells apart. Each has a bit."""
MAX_COUNTED = 384
"""The maximum number of messages that a step gets at once. `Memory.row` has room for them."""
MAX_STEPS = 1 << 12
MAX_CATALOGS = 1 << 16
_SHORT = 520
_LONG = MAX_ITEMS + _SHORT

VIOLATION, UNDECIDED = 1, 2
"""The first two *flags*. UNDECIDED leaves a case, such as an undefined expression, to another
search. Further flags represent witnesses and actions (`../program.py`).
"""
STATUS_VIEW, STEP_VIEW = range(2)
"""The first two views: what the tables of dead messages read, and what wide step tests read."""

Bits = Items[Word]
"""A set of messages. It has room for `Memory.capacity` words, and uses `Memory.width`."""


class Question:
    """What the loops ask the program of the spec."""

    STEPS, TEST, STATUS, RENAME, KIND, TEST_WITH_MESSAGES = range(6)


class BoxRow(Record):
    """A *row*, the form of a `Box` between heaps. Values are places in a catalog."""

    words: Words = inline()
    source: Word
    parent: Word
    order: Word
    depth: Word
    is_covered: bool
    shared: Word
    label: Word
    catalog_id: Word
    message_set: Word
    sets: Words = inline()

    # Python keeps rows in tables of NumPy. These are the columns.
    SOURCE, PARENT, ORDER, DEPTH, IS_COVERED = range(5)
    SHARED, LABEL, CATALOG_ID, MESSAGE_SET, SETS = range(5, 10)


class Link(Record):
    """For a certificate: where an exit of box `parent` of task `source` ends.

    Renamed by `order` and then by `cover_order`, it is covered by box `cover` of the current task.
    Two values of `order` are special. RETIRED: the parent itself is covered in this way.
    REPEATED: box `cover` has sent an equal row to another task.
    """

    source: Word
    parent: Word
    order: Word
    cover: Word
    cover_order: Word

    SOURCE, PARENT, ORDER, COVER, COVER_ORDER = range(5)
    RETIRED, REPEATED = -1, -2


class Entry(List[Word]):
    """An entry of a catalog. `value` is the address of what it means in this heap, or 0."""

    value: Word


class Item(List[T]):
    """What all values have. `written` is the place in this heap's catalog."""

    hash: Word
    mark: Word
    written: Word


V = TypeVar("V", bound=Item[Any])


class Local(Item[Word]):
    """A local state: the bits of one node in a row, then the node. A view is one, too."""

    images: Items[Local]
    views: Items[Local]
    statuses: Statuses
    seen: Word
    root: Word
    steps: Steps
    """Those that touch no shared variable."""
    turn: Word
    """While this equals `Memory.turn`, the next two fields are valid."""
    shared_steps: Steps
    column: Column


class Shared(Item[Word]):
    """A shared value. `orders` lists the renamings that turn it into its representative."""

    least: Shared
    orders: List[Word]


class Set(Item[T]):
    """A set of values. The first is its *sample*, and the others have no order."""

    images: Items[Set[T]]
    views: Items[Set[T]]
    statuses: Statuses
    same_hash: Set[T]


class Label(Item[Word]):
    """What others see of a step: the address of `shared`, then the messages that it sends."""

    shared: Shared
    """The new shared value, or NULL."""
    seen: Word
    rest: Label
    """The part that is visible in the closure with the stamp `seen`."""
    last: Visible


class Transition(Item[Word]):
    """What wide tests see of a step: two views, and the new shared value or NULL."""

    before: Local
    after: Local
    shared: Shared


class Move(Item[Set[Local]]):
    """An exit of a box: its label, and the set of each node after it."""

    label: Label


class Step(Record):
    """A step of a local state. Each message in `mask`, one `word` of a set, enables it."""

    word: Word
    mask: Word
    target: Local
    label: Label
    flags: Word


class Steps(Vector[Packed[Step]]):
    """The steps that the messages tried so far enable."""

    tried: Bits = inline()


class Waiting(Record):
    """The messages in one `word` of a set that matter until an answer is sent."""

    answer: Word
    word: Word
    mask: Word


class Statuses(Record):
    """Of the first `known` messages, those that matter to a node."""

    known: Word
    waiting: Vector[Packed[Waiting]] = inline()
    all_waiting: Bits
    live: Bits = inline()


class Visible(Record):
    """A step that is not silent. The steps of one label form a chain."""

    target: Local
    level: Word
    earlier: Visible


class Exit(Record):
    """The steps of a node that have one label."""

    label: Label
    targets: Set[Local]


class Closure(Record):
    """All steps of a node in a box. Its sets of messages have `width` words."""

    members: Set[Local]
    flags: Word
    exits: PackedList[Exit]
    transitions: Set[Transition]
    width: Word
    received: Bits
    sends: Bits
    invisible: Bits
    """Those that it sends and that add nothing."""
    eager: Bits = inline()
    """Those that the box gets at once."""


class Column(Record):
    """The boxes that contain a local state, and the blocks of these boxes (`cover.py`)."""

    boxes: Vector[Bits] = inline()
    blocks: Vector[Bits] = inline()


class Test(Record):
    """Some properties. One conjunct reads a view of some nodes, beside one that takes a step."""

    number: Word
    flags: Word
    view: Word
    nodes: Word
    reads_shared: bool
    on_step: bool
    reads_messages: bool


class Joint(Record):
    """An action that reads a view of other nodes. `permit` is its number, from 1."""

    permit: Word
    view: Word
    is_relaxed: bool
    test: Test
    """Whether a box enables it at all. Only an action of no node has one."""


class JointStep(Record):
    """A joint step. For each other node, `masks` has the views that allow it."""

    words: Words = inline()
    label: Label
    targets: Set[Local]
    transitions: Set[Transition]
    masks: Words = inline()


class JointSteps(List[Word]):
    """Records of `JointStep`, end to end, and their flags."""

    flags: Word


class Box(Record):
    """It came from box `parent` of task `source`, by a step with a label and then a renaming."""

    words: Words = inline()
    source: Word
    parent: Word
    order: Word
    depth: Word
    is_covered: bool
    shared: Shared
    label: Label
    compared: Word
    """The task's boxes below this number do not cover it."""
    known: Word
    """The cover mask, which follows `messages`, is right while this many messages are known."""
    sets: Items[Set[Local]] = inline(MAX_NODES)
    closures: Items[Closure] = inline(MAX_NODES)
    messages: Bits = inline()


class Tally(Record):
    """The figures of a finished task. `kept`, `sent` and `links` are where its rows end."""

    offers: Word
    states: Word
    kept: Word
    sent: Word
    links: Word
    flags: Words = inline(128)
    """`Task.counts`, and then `Task.first_box`."""

    OFFERS, STATES, KEPT, SENT, LINKS, FLAGS = range(6)


class Task(Record):
    """The current task. It begins with zeros, and lies just before `Memory.per_task`."""

    # These fields last for a whole batch of tasks.
    kept: Vector[Words] = inline()
    links: Vector[Words] = inline()
    sent: Vector[Words] = inline()
    tallies: Vector[Packed[Tally]] = inline()
    number: Word
    first_row: Word

    words: Words = inline()
    earlier: Word
    cursor: Word
    offers: Word
    states: Word
    flags: Word
    counts: Words = inline(64)
    first_box: Words = inline(64)
    boxes: Vector[Items[Box]] = inline()
    blocks: Vector[Items[Words]] = inline()
    superblocks: Vector[Items[Words]] = inline()
    closures: Memo[Cell[Closure]] = inline()
    tested: Memo[Cell[Word]] = inline()
    candidates: Memo[Cell[Word]] = inline()
    joint_steps: Memo[Cell[JointSteps]] = inline()
    outcomes: Memo[Cell[Closure]] = inline()
    merged: Memo[Cell[JointStep]] = inline()
    parts: Memo[Cell[Set[Local]]] = inline()
    sent_boxes: Memo[Cell[Word]] = inline()
    quorum_steps: Memo[Cell[Steps]] = inline()


class Memory(Store):
    """The heap of one worker. `../store.py` fills in the description of the spec."""

    nodes: Word
    fixed: Word
    capacity: Word
    width: Word
    box_size: Word
    program: Word
    notes: Notes
    base: Words
    message_mask: Words
    shared_mask: Words
    node_masks: List[Words]
    view_masks: List[Words]
    orders: List[Words]
    tests: List[Test]
    joints: List[Joint]
    message_images: List[Words]
    """For each order: the renaming of each message."""
    sent_by: List[Bits]
    """For each node: the messages that it has ever sent."""
    has_shared_receipts: bool
    wide_step_flags: Word
    # As bits: kinds of messages, permits, and the joint steps that are left out.
    counted_kinds: Word
    relaxed_kinds: Word
    permits: Word
    left_out: Word

    task: Task
    shared: Shared
    turn: Word
    """It changes with the current shared value."""
    open: Word
    """The flags that are still looked for."""
    catalog_id: Word
    questions: Word
    max_boxes: Word
    # The number of the box that has covered another one last, and the order that renamed the other.
    cover: Word
    cover_order: Word
    # The first test that has found a violation, and the views that it had picked.
    violated: Test
    violating: Items[Local] = inline(MAX_NODES)

    locals: Table[Local] = inline()
    shared_values: Table[Shared] = inline()
    numbers: Memo[Cell[Word]] = inline()
    known_labels: Table[Label] = inline()
    sets: Memo[Cell[Set[Any]]] = inline()
    subsets: Memo[Cell[Word]] = inline()
    message_sets: Table[Item[Word]] = inline()
    known_transitions: Table[Transition] = inline()
    tested: Memo[Cell[Word]] = inline()
    matrices: Table[Item[Word]] = inline()

    # Scratch space. No function is recursive, so each use has a fixed place.
    row: Words = inline(_SHORT)
    after: Words = inline(_SHORT)
    masked: Words = inline(_SHORT)
    original: Words = inline(_SHORT)
    renamed: Words = inline(_SHORT)
    single: Words = inline(_SHORT)
    answers: Words = inline(_SHORT)
    tries: Words = inline(_SHORT)
    relaxed: Bits = inline(_SHORT)
    live: Bits = inline(_SHORT)
    received: Bits = inline(_SHORT)
    there: Bits = inline(_SHORT)
    sends: Bits = inline(_SHORT)
    image: Bits = inline(_SHORT)
    counted: Bits = inline(_SHORT)
    given: Bits = inline(_SHORT)
    """Those of the counted messages that `row` has now."""
    given_row: BoxRow = inline(MAX_NODES)
    offer: Box = inline(_SHORT)
    turned: Box = inline(_SHORT)
    part: Box = inline(_SHORT)
    new: Items[Closure] = inline(MAX_NODES)
    chosen: Items[Set[Any]] = inline(MAX_NODES)
    picked: Items[Local] = inline(MAX_NODES)
    positions: Words = inline(MAX_NODES)
    box_columns: Items[Bits] = inline(MAX_NODES)
    block_columns: Items[Bits] = inline(MAX_NODES)
    messages: Scratch[Word] = inline(_LONG)
    """The word of each message."""
    listed: Scratch[Word] = inline(_LONG)
    label: Scratch[Any] = inline(_LONG)
    members: Scratch[Local] = inline(_LONG)
    roots: Scratch[Local] = inline(_LONG)
    visible: PackedList[Visible] = inline(_LONG)
    labels: Scratch[Label] = inline(_LONG)
    targets: Scratch[Local] = inline(_LONG)
    transitions: Scratch[Transition] = inline(_LONG)
    mapped: Scratch[Local] = inline(_LONG)
    joint_steps: JointSteps = inline(_LONG)
    joint: Scratch[Move] = inline(_LONG)
    next: Scratch[Move] = inline(_LONG)
    moves: List[Word] = inline(3 * _LONG)
    """The memory of `joint` and `next`."""
    unrelaxed: Scratch[Word] = inline(_LONG)
    successors: Words = inline(_LONG)
    offsets: Words = inline(_LONG)
    flags: List[Word] = inline(_LONG)
    batch: List[Word] = inline(_LONG)
    """For each task of the batch, two numbers: that of its earlier boxes, and of all its rows."""
    catalogs: Packed[Vector[Words]] = inline(_LONG)
    zeros: List[Word] = inline(_LONG)
    whole: Words = inline(_LONG)
