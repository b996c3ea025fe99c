"""The layout of a task's heap."""

MOST_LEVELS = 16
MOST_LOCALS = 1 << 16
"""The maximum number of local states of one node, for one shared value."""
MOST_WORDS = 256
MOST_QUESTIONS = 1 << 18
MOST_CHOICES = 256
ADDRESS_BITS = 29
"""Two addresses and a `Memo` fit into one word."""
EMPTY, FULL = 0, 1
"""The diagrams of no state and of all states. So a truth value is a diagram, too."""


class At:
    """Single words. Words 0 and 1 hold the level of `EMPTY` and `FULL`, which is below all."""

    FAILURE, LEVELS, WORDS, LIMIT, MOST_WORK, CLASSIFIED = range(2, 8)
    NEXT, TOP, WORK, MODULUS, IS_UNEVEN = range(8, 13)
    """The ends of the records and of the stack. From here on, each task begins with zeros."""
    EPOCH = 14
    """A stamp. Diagrams of an earlier epoch lack some local states."""
    EFFECTS, PACKED_SETS = 15, 16
    """The first of the linked effects, and the end of the packed sets that have arrived."""
    NEW, REACHED = 17, 18
    """The diagrams of the new states, and of all so far."""
    QUESTIONS, NEAREST, FARTHEST, STAMP = range(20, 24)


class Table:
    """The two hash tables, and the fields of each. A slot is a key and a value."""

    RECORDS, MEMOS = 24, 28
    SLOTS, MASK, COUNT = range(3)


class Area:
    """Arrays at fixed addresses."""

    SIZES = 32
    """The number of local states of each level."""
    ARRIVED = SIZES + MOST_LEVELS
    """How many of these have come in packed sets."""
    MOVES = ARRIVED + MOST_LEVELS
    """For each level, an array with the first `Move` from each local state."""
    VIEW = MOVES + MOST_LEVELS
    """Two rows: the bits that all states of the task have, then those that some may have."""
    DRAFT = VIEW + 2 * MOST_WORDS
    """The same two rows during a step, and room for the members that it collects."""
    OWNED = DRAFT + (1 << 16)
    """For each level, a row with the bits that belong to it. The last row is that of the shared."""
    LOCALS = OWNED + (MOST_LEVELS + 1) * MOST_WORDS
    CLASSES = LOCALS + MOST_LEVELS * MOST_LOCALS
    QUESTIONS = CLASSES + 4 * MOST_LOCALS
    STACK = QUESTIONS + 4 * MOST_QUESTIONS
    END = STACK + 4 * (MOST_LEVELS + 4) * MOST_LOCALS


class Record:
    """Records are hash-consed. The three header words are not part of their identity."""

    HEAD = 3
    SHAPE = -1
    """Four times the length of the contents, plus the kind."""
    PARTITION, VERTEX, LOCAL, EFFECT = range(4)


class Partition:
    """A class for each local state. Classes are numbered in the order in which they first occur."""

    CLASSES, SIZES = -2, -3


class Vertex:
    """A decision diagram node: a level, a partition of its local states, and a child per class."""

    LEVEL, PARTITION, CHILDREN = range(3)
    BELOW, ABOVE = -2, -3
    """Scratch for a pass over a diagram."""


class Local:
    """A local state: its level, and a row with the bits of that level alone.

    Number 0 of each level is in no state. So a diagram of states never skips a level, and class 0
    of each of its vertices is `EMPTY`.
    """

    LEVEL, ROW = range(2)
    NUMBER, HEIGHT = -2, -3


class Effect:
    """A view after a step, then the epoch. `GUARD` has the states with such a step."""

    GUARD, NEXT = -2, -3


class Move:
    """A silent step to a local state."""

    TARGET, NEXT, SIZE = range(3)


class Question:
    """A query for the number of new states in `GUARD`. The spec's program interprets `TOPIC`."""

    TOPIC, GUARD, EFFECT, ANSWER, SIZE = range(5)


class Trail:
    """The current case of an evaluation: its states, and the choices that led to it."""

    STATES, FIRST, TAKEN, KNOWN, CHOICES = range(5)
    TRUTH, THEN, OTHERWISE, CHOICE = range(4)
    SIZE = CHOICES + CHOICE * MOST_CHOICES


class Tally:
    """A linked list of values, each with the states in which it occurs."""

    VALUE, STATES, NEXT, SIZE = range(4)


class PackedSet:
    """A serialized diagram of states. Its addresses are relative to its start.

    After the shared row, each level has a count, then the heights, then the rows.
    Then come partitions and vertices, without their heads.
    """

    SIZE, ROOT, NEXT, LOCALS = range(4)
    SHARED = LOCALS + MOST_LEVELS
    UNUSED = -1
    """The height of a local state that does not occur."""


class Memo:
    """The operations whose results are cached."""

    MEET, JOIN, MINUS, PRODUCT, COARSER, BIT, CLOSURE, STEP, COMMON, SEEN = range(1, 11)


class Failure:
    """Why a task ends without a result."""

    STOPPED, NO_MEMORY, TOO_LARGE, TOO_SLOW = range(1, 5)


class Command:
    """What Python may ask for."""

    OPEN, DISCOVER, ARRIVE, COUNT, MEASURE, DEPART, PACK, ORIGINS = range(8)
