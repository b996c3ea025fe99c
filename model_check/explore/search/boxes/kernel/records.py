"""The layout of the heap, and the fields of each record.

A record's *contents* begin at its address. Fields that are not part of its value have negative
offsets. Address 0 is the null pointer.
"""

MOST_NODES = 8
MOST_WORDS = 128
"""The maximum number of words of a row, and of a set of messages as bits."""
MOST_VIEWS = 62
"""The maximum number of views of one node that a joint step tells apart. Each has a bit."""
MOST_ITEMS = 1 << 20
"""The limit on a list's length, and on the combinations that a property or step tries in a box."""
MOST_COUNTED = 384
"""The maximum number of messages that a step gets at once.

`Short.ROW` has room for them behind a row.
"""
MOST_STEPS = 1 << 12
MOST_CATALOGS = 1 << 16

VIOLATION, UNDECIDED = 1, 2
"""The first two *flags*. UNDECIDED leaves a case, such as an undefined expression, to another
search. Further flags represent witnesses and actions (`../program.py`).
"""
STATUS_VIEW, STEP_VIEW = range(2)
"""The first two views: what the tables of dead messages read, and what wide step tests read."""


class Failure:
    """Why the loops have given up. They then return soon, and their results mean nothing."""

    NO_MEMORY, MANY_MESSAGES, TOO_LARGE = range(1, 4)


class Question:
    """What the loops ask the program of the spec."""

    STEPS, TEST, STATUS, RENAME, KIND, TEST_WITH_MESSAGES = range(6)


class At:
    """The places of single words."""

    # Sizes. A set of messages has room for CAPACITY words, of which WIDTH are in use.
    NODES, FIXED, CAPACITY, WIDTH, BOX_SIZE = range(2, 7)
    # The address of the program, and lists that describe the spec.
    PROGRAM, NOTES, BASE, MESSAGE_MASK, SHARED_MASK, NODE_MASKS, VIEW_MASKS = range(7, 14)
    ORDERS, TESTS, JOINTS, MESSAGE_IMAGES = range(14, 18)
    HAS_SHARED_RECEIPTS, WIDE_STEP_FLAGS = range(18, 20)
    # As bits: the relaxed kinds of messages, the permits, and the joint steps that are left out.
    RELAXED_KINDS, PERMITS, LEFT_OUT = range(20, 23)
    # TURN changes with the current shared value. OPEN has the flags that are still looked for.
    FAILURE, STAMP, TURN, SHARED, OPEN, CATALOG_ID, QUESTIONS = range(23, 30)
    # The current task.
    TASK, EARLIER, CURSOR, OFFERS, STATES, FOUND, MOST_BOXES = range(30, 37)
    # The number of the box that has covered another one last, and the order that renamed the other.
    COVER, COVER_ORDER = range(37, 39)
    # As bits: the kinds of messages of which a step may need several.
    COUNTED_KINDS = 39


class Arena:
    """A region of the heap. PERMANENT serves all tasks; PER_TASK is emptied for each."""

    START, NEXT, LIMIT = range(3)
    PERMANENT, PER_TASK = 64, 68


class Vector:
    """An array that grows, and then moves. The second line has the vectors of a task."""

    START, COUNT, ROOM, SIZE = range(4)
    BOXES, BLOCKS, SUPERBLOCKS, KEPT, LINKS, SENT = range(72, 96, 4)


class Table:
    """A hash table of records. Those from PER_TASK on are emptied for each task."""

    SLOTS, MASK, COUNT, SIZE = range(4)
    LOCALS, SHARED, MESSAGES, LABELS, SETS, SUBSETS, MESSAGE_SET, TRANSITIONS, TESTED = range(
        96, 123, 3
    )
    PER_TASK = 123
    CLOSURES, TESTED_NOW, CANDIDATES, JOINT_STEPS, OUTCOMES, MERGED, PARTS, SENT = range(
        123, 147, 3
    )
    QUORUM_STEPS, END = 147, 150


class Short:
    """Room for a few hundred words. No function is recursive, so each use has a fixed place."""

    KEY, ROW, AFTER, MASKED, ORIGINAL, RENAMED, SINGLE, ANSWERS = range(520, 9 * 520, 520)
    RELAXED, LIVE, RECEIVED, THERE, SENDS, IMAGE, TRIES = range(10 * 520, 17 * 520, 520)
    OFFER, TURNED, PART, CHOSEN, VIOLATING, FIRST_BOX, COUNTS, NEW = range(17 * 520, 25 * 520, 520)
    COUNTED, GIVEN = 25 * 520, 26 * 520
    """The messages of the counted kinds, and those of them that `Short.ROW` has now."""
    SENT_BY = 27 * 520
    """For each node: the messages that it has ever sent."""


_LONG = MOST_ITEMS + 520


class Long:
    """Room for lists of MOST_ITEMS words. Like a record, a list has its `Item.COUNT`."""

    MESSAGES, WORDS, LABEL, MEMBERS, ROOTS, VISIBLE, LABELS = range(_LONG, 8 * _LONG, _LONG)
    TARGETS, TRANSITIONS, MAPPED, JOINT_STEPS, JOINT, NEXT, UNRELAXED = range(
        8 * _LONG, 15 * _LONG, _LONG
    )
    SUCCESSORS, OFFSETS, FLAGS, CATALOGS, ZEROS, WHOLE, END = range(15 * _LONG, 22 * _LONG, _LONG)


class Item:
    """The fields that all values have. WRITTEN is the place in this heap's catalog."""

    COUNT, HASH, MARK, WRITTEN, IMAGES, VIEWS, STATUSES = range(-1, -8, -1)


class Cell:
    """A memoized result. Its contents are the key."""

    VALUE, FIELDS = -2, 2


class Local:
    """A local state: the bits of one node in a row, then the node. A view is one, too.

    STEPS has the steps that touch no shared variable. SHARED_STEPS and COLUMN are valid while TURN
    equals `At.TURN`.
    """

    SEEN, ROOT, STEPS, TURN, SHARED_STEPS, COLUMN = range(-8, -14, -1)
    FIELDS = 13


class Shared:
    """A shared value. ORDERS lists the renamings that turn it into its representative, LEAST."""

    LEAST, ORDERS, FIELDS = -5, -6, 6


class Set:
    """A set of values. The first is its *sample*, and the others have no order."""

    SAME_HASH, FIELDS = -8, 8


class Label:
    """What others see of a step: the new shared value or 0, then the messages that it sends.

    REST is the part that is visible in the closure SEEN. LAST is its newest entry of
    `Long.VISIBLE`.
    """

    SEEN, REST, LAST, FIELDS = -5, -6, -7, 7


class Step:
    """A step of a local state. Each message in MASK, of the word WORD, enables it."""

    WORD, MASK, TARGET, LABEL, FLAGS, SIZE = range(6)


class Statuses:
    """Of the first KNOWN messages, those that matter to a node: two sets of bits from LIVE on.

    The second set has those that matter until an answer is sent. The vector ANSWERS has triples:
    such an answer, the number of a word, and the messages in that word that wait for the answer.
    """

    KNOWN, ANSWERS, LIVE = 0, 1, 4


class Closure:
    """All steps of a node in a box. EXITS lists pairs of a label and the set of its targets.

    Four sets of messages follow, each of WIDTH words: those that the box gets at once, those that
    the node received, those that it sends, and those of the latter that add nothing to the box.
    """

    SET, FLAGS, EXITS, TRANSITIONS, WIDTH, BITS = range(6)


class Test:
    """Some properties. One conjunct reads the VIEW of NODES nodes, beside one that takes a step."""

    NUMBER, FLAGS, VIEW, NODES, READS_SHARED, ON_STEP, READS_MESSAGES = range(7)


class Joint:
    """An action that reads the VIEW of other nodes. PERMIT is its number, from 1.

    TEST asks whether a box enables it at all; only an action of no node has one.
    """

    PERMIT, VIEW, IS_RELAXED, TEST = range(4)


class JointStep:
    """A joint step. For each other node, MASKS has the views that allow it."""

    LABEL, TARGETS, TRANSITIONS, MASKS = range(4)


class Box:
    """A box. A *row* is its form between heaps: it ends with the sets, and refers to a catalog.

    The box came from box PARENT of task SOURCE, by a step with LABEL and then the renaming ORDER.
    In a heap, its cover mask follows its MESSAGES, and is right while KNOWN messages are known.
    None of the first COMPARED boxes of its task covers it.
    """

    SOURCE, PARENT, ORDER, DEPTH, IS_COVERED, SHARED, LABEL, CATALOG_ID, MESSAGE_SET, SETS = range(
        10
    )
    COMPARED, KNOWN = CATALOG_ID, MESSAGE_SET
    CLOSURES = SETS + MOST_NODES
    MESSAGES = CLOSURES + MOST_NODES


class Link:
    """For a certificate: where an exit of box PARENT of task SOURCE has ended.

    Renamed by ORDER and then by COVER_ORDER, it is covered by box COVER of the current task.
    Two values of ORDER are special. RETIRED: the parent itself is covered in this way.
    REPEATED: box COVER has sent an equal row to another task.
    """

    SOURCE, PARENT, ORDER, COVER, COVER_ORDER, SIZE = range(6)
    RETIRED, REPEATED = -1, -2
