"""Checks all states and steps of a box, without listing them.

If each conjunct of a property reads at most k nodes, it is enough to combine the views of any k
nodes. The other nodes keep their samples. So the whole property is evaluated, and always in a state
of the box. Only the absence of a flag is remembered, since a sample may be the cause of a flag.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import (
    copy_words,
    count_bits,
    lowest_bit,
)
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.heap import end_of, memo
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_ITEMS,
    MOST_NODES,
    UNDECIDED,
    VIOLATION,
    At,
    Box,
    Closure,
    Failure,
    Item,
    Long,
    Question,
    Short,
    Table,
    Test,
)
from ionian.model_check.explore.search.boxes.kernel.values import (
    ask,
    place,
    place_all,
    place_local,
    place_samples,
    views_of,
)


def flags_of(H: Array[Word], box: Word) -> Word:
    """The flags of a saturated box, apart from those of its joint steps."""
    flags, tests = 0, H[At.TESTS]
    for i in range(tests, end_of(H, tests)):
        if not H[H[i] + Test.ON_STEP]:
            flags |= run_test(H, H[i], box, -1, 0)
    for node in range(H[At.NODES]):
        closure = H[box + Box.CLOSURES + node]
        flags |= H[closure + Closure.FLAGS]
        flags |= flags_of_steps(H, box, node, H[closure + Closure.TRANSITIONS])
    return flags


def flags_of_steps(H: Array[Word], box: Word, mover: Word, transitions: Word) -> Word:
    """The flags of the wide tests, for some steps of one node."""
    flags, tests = 0, H[At.TESTS]
    if transitions != 0:
        for i in range(tests, end_of(H, tests)):
            if H[H[i] + Test.ON_STEP]:
                flags |= run_test(H, H[i], box, mover, transitions)
    return flags


def run_test(H: Array[Word], test: Word, box: Word, mover: Word, transitions: Word) -> Word:
    """The flags of one test, for each choice of nodes. `mover` is -1 for a test of states."""
    wanted, flags, nodes = H[test + Test.FLAGS] & H[At.OPEN], 0, H[At.NODES]
    if wanted == 0:
        return 0
    own = 1 << mover if mover >= 0 else 0
    for chosen in range(1 << nodes):
        if count_bits(chosen) != H[test + Test.NODES] or chosen & own != 0:
            continue
        count, rest = 0, chosen
        while rest != 0:
            members = H[box + Box.SETS + lowest_bit(rest)]
            H[Short.CHOSEN + count] = views_of(H, members, H[test + Test.VIEW])
            rest &= rest - 1
            count += 1
        if mover >= 0:
            H[Short.CHOSEN + count] = transitions
            count += 1
        absent = absent_flags(H, box, test, Short.CHOSEN, count)
        if wanted & ~H[absent] != 0:
            flags |= try_combinations(H, test, box, count, wanted)
            note_absent(H, absent, wanted, flags)
    return flags


def absent_flags(H: Array[Word], box: Word, test: Word, values: Word, count: Word) -> Word:
    """Where to remember the flags that some views, or sets of views, do not cause."""
    reads_shared = H[test + Test.READS_SHARED]
    H[Short.KEY], H[Short.KEY + 1] = test, H[At.SHARED] if reads_shared else 0
    for i in range(count):
        H[Short.KEY + 2 + i] = H[values + i]
    if H[test + Test.READS_MESSAGES]:
        copy_words(H, Short.KEY + 2 + count, H, box + Box.MESSAGES, H[At.WIDTH])
        return memo(H, Table.TESTED_NOW, 2 + count + H[At.WIDTH])
    return memo(H, Table.TESTED_NOW if reads_shared else Table.TESTED, 2 + count)


def note_absent(H: Array[Word], absent: Word, wanted: Word, found: Word) -> None:
    """Memoize the result of a test. After the flag UNDECIDED, nothing is certain."""
    if found & UNDECIDED == 0:
        H[absent] |= wanted & ~found


def combinations(H: Array[Word], sets: Word, count: Word) -> Word:
    """The number of ways to pick a member from each of some sets; 0 if they are too many."""
    total = 1
    for i in range(sets, sets + count):
        total *= H[H[i] + Item.COUNT]
        if total > MOST_ITEMS:
            H[At.FAILURE] = Failure.TOO_LARGE
            return 0
    return total


def try_combinations(H: Array[Word], test: Word, box: Word, count: Word, wanted: Word) -> Word:
    """The flags of all combinations of the sets in `Short.CHOSEN`."""
    flags, picked = 0, Short.CHOSEN + MOST_NODES
    for number in range(combinations(H, Short.CHOSEN, count)):
        rest = number
        for i in range(count):
            members = H[Short.CHOSEN + i]
            H[picked + i] = H[members + rest % H[members + Item.COUNT]]
            rest //= H[members + Item.COUNT]
        absent = absent_flags(H, box, test, picked, count)
        if wanted & ~H[absent] != 0:
            found = evaluate(H, test, box, picked, wanted)
            note_absent(H, absent, wanted, found)
            flags |= found
    return flags


def place_messages(H: Array[Word], box: Word) -> Word:
    """Make `Long.WHOLE` the row `Short.ROW` with a box's messages. Returns its tail's length."""
    copy_words(H, Long.WHOLE, H, Short.ROW, H[At.FIXED])
    return place_all(H, Long.WHOLE, box + Box.MESSAGES)


def evaluate(H: Array[Word], test: Word, box: Word, picked: Word, wanted: Word) -> Word:
    """The flags of one combination. The views of the first violation go to `Short.VIOLATING`."""
    place_samples(H, box)
    for i in range(H[test + Test.NODES]):
        place_local(H, Short.ROW, H[picked + i])
    copy_words(H, Short.AFTER, H, Short.ROW, H[At.FIXED])
    if H[test + Test.ON_STEP]:
        transition = H[picked + H[test + Test.NODES]]
        place_local(H, Short.ROW, H[transition])
        place_local(H, Short.AFTER, H[transition + 1])
        if H[transition + 2] != 0:
            place(H, Short.AFTER, H[transition + 2], H[At.SHARED_MASK])
    if H[test + Test.READS_MESSAGES]:
        tail = place_messages(H, box)
        flags = ask(H, Question.TEST_WITH_MESSAGES, H[test + Test.NUMBER], wanted, tail)
    else:
        flags = ask(H, Question.TEST, H[test + Test.NUMBER], wanted, 0)
    if flags & VIOLATION != 0 and H[Short.VIOLATING] == 0:
        H[Short.VIOLATING] = test
        copy_words(H, Short.VIOLATING + 1, H, picked, MOST_NODES)
    return flags
