"""The records of the search, and the layout of a task's heap."""

from typing import TYPE_CHECKING, Any, NewType

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, List, Packed, Record, inline
from ionian.model_check.explore.search.storing.heap import Store, Table, Words

MAX_LEVELS = 16
MAX_LOCALS = 1 << 16
"""The maximum number of local states of one node, for one shared value."""
MAX_WORDS = 256
MAX_QUESTIONS = 1 << 18
MAX_CHOICES = 256
_MAX_INDENTATION = 100
"""That of Python."""
ADDRESS_BITS = 29
"""Two addresses and a `Memo` fit into one word."""

if TYPE_CHECKING:
    Diagram = NewType("Diagram", int)
    """A set of states: EMPTY, FULL, or the address of a `Vertex`."""
else:
    Diagram = int
EMPTY, FULL = Diagram(0), Diagram(1)
"""The diagrams of no state and of all states. So a truth value is a diagram, too."""
UNUSED = -1
"""The height of a local state that does not occur in a packed set."""


class Memo:
    """The operations whose results are cached."""

    MEET, JOIN, MINUS, PRODUCT, COARSER, BIT, CLOSURE, STEP, COMMON, SEEN = range(1, 11)


class Command:
    """What Python may ask for."""

    OPEN, DISCOVER, ARRIVE, COUNT, MEASURE, DEPART, PACK, ORIGINS = range(8)


class Choice(Record):
    """An answer of `decide`, the states that fit it, and those that wait for the other answer."""

    truth: Word
    then: Diagram
    otherwise: Diagram


class Trail(Record):
    """The division of some states into cases. The current case has `taken` the first choices."""

    first: Diagram
    states: Diagram
    """Those of the current case."""
    taken: Word
    known: Word
    """The number of choices; -1 before the first case."""
    choices: Packed[Choice] = inline(Choice.SIZE * MAX_CHOICES)


class Partition(List[Word]):
    """A class for each local state. Classes are numbered in the order in which they first occur."""

    sizes: Words
    width: Word
    """The number of classes."""


class Vertex(Record):
    """A decision diagram node: a level, a partition of its local states, and a child per class."""

    # Scratch for a pass over a diagram.
    above: Word
    below: Word
    count: Word
    """The size of the `Branch` that follows."""
    level: Word
    """EMPTY and FULL have this field too. Theirs is below all levels."""
    partition: Partition
    children: Items[Diagram] = inline()


class Local(List[Word]):
    """A local state: a row with the bits of one level alone, and then that level.

    Number 0 of each level is in no state. So a diagram of states never skips a level, and class 0
    of each of its vertices is `EMPTY`.
    """

    height: Word
    number: Word


class Effect(List[Word]):
    """The view after a step, then the epoch. `guard` has the states with such a step."""

    next: Effect
    guard: Diagram


class Branch(Record):
    """The contents of a `Vertex`. In a packed set, they have offsets in place of addresses."""

    level: Word
    partition: Word
    children: Items[Diagram] = inline()


class Product(Record):
    """The common refinement of two partitions, and a pair of their classes for each of its own."""

    partition: Partition
    pairs: Words = inline()


class Move(Record):
    """A silent step to the local state with a number."""

    target: Word
    next: Move


class Question(Record):
    """A query for the number of new states in `guard`. The spec's program interprets `topic`."""

    topic: Word
    guard: Diagram
    effect: Effect
    answer: Word


class Tally(Record):
    """A linked list of values, each with the states in which it occurs."""

    value: Word
    states: Diagram
    next: Tally


class PackedSet(Record):
    """A serialized diagram of states. It refers to its parts by their offsets from its start.

    These parts follow the shared row, in any order: a count, the heights and the rows for each
    level, the classes of each partition, and a `Branch` for each vertex.
    """

    words: Words = inline()
    size: Word
    root: Word
    next: PackedSet
    levels: Words = inline(MAX_LEVELS)
    shared: Words = inline()


class Level(Record):
    """What belongs to one node. After the last node, the shared value has `owned` too."""

    owned: Words = inline(MAX_WORDS)
    """A row with its bits."""
    locals: Items[Local] = inline(MAX_LOCALS)
    shares: Words = inline(MAX_LOCALS)
    """For each local state, the number of new states that have it."""


class Slot(Record):
    """A place in the cache of operations. It is free while its key is 0."""

    key: Word
    result: Diagram


class Memory(Store):
    """The heap in which a thread does its tasks. The packed sets that have arrived follow it."""

    levels: Word
    width: Word
    """The number of words of a row."""
    max_work: Word
    classified: Word

    task: Words = inline()
    """Each task begins with zeros from here to `view`."""
    top: Items[Any]
    """The end of the stack."""
    work: Word
    modulus: Word
    is_uneven: bool
    epoch: Word
    """A stamp. Diagrams of an earlier epoch lack some local states."""
    effects: Effect
    new: Diagram
    reached: Diagram
    nearest: Word
    farthest: Word
    question_count: Word
    partitions: Table[Partition] = inline()
    vertices: Table[Vertex] = inline()
    local_states: Table[Local] = inline()
    known_effects: Table[Effect] = inline()
    cache: Packed[Slot]
    cache_mask: Word
    cache_count: Word
    sizes: Words = inline(MAX_LEVELS)
    """The number of local states of each level. `arrived` counts those from packed sets."""
    arrived: Words = inline(MAX_LEVELS)
    moves: Items[Items[Move]] = inline(MAX_LEVELS)
    """For each level, the first move from each local state."""

    view: Words = inline(2 * MAX_WORDS)
    """Two rows: the bits that all states of the task have, then those that some may have."""
    draft: Words = inline(1 << 16)
    """The same two rows during a step, and room for the members that it collects."""
    by_level: Packed[Level] = inline(Level.SIZE * (MAX_LEVELS + 1))
    classes: Words = inline(4 * MAX_LOCALS)
    questions: Packed[Question] = inline(Question.SIZE * MAX_QUESTIONS)
    trails: Packed[Trail] = inline(Trail.SIZE * _MAX_INDENTATION)
    """For a loop over cases at each indentation of the generated program."""
    stack: Words = inline(4 * (MAX_LEVELS + 4) * MAX_LOCALS)
