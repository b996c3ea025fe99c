"""Checks all states and steps of a box, without listing them.

If each conjunct of a property reads at most k nodes, it is enough to combine the views of any k
nodes. The other nodes keep their samples. So the whole property is evaluated, and always in a state
of the box. Only the absence of a flag is remembered, since a sample may be the cause of a flag.
"""

from typing import Any

from ionian.model_check.explore.native.compiling.runtime import count_bits, numbers_in
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, copy_items
from ionian.model_check.explore.search.storing.heap import MAX_ITEMS, Cell, Failure

from .records import MAX_NODES, UNDECIDED, VIOLATION, Box, Memory, Question, Set, Test, Transition
from .values import ask, place, place_all, place_local, place_samples, views_of


def flags_of(H: Memory, box: Box) -> Word:
    """The flags of a saturated box, apart from those of its joint steps."""
    flags = 0
    for test in H.tests:
        if not test.on_step:
            flags |= run_test(H, test, box, -1, NULL)
    for node in range(H.nodes):
        closure = box.closures[node]
        flags |= closure.flags | flags_of_steps(H, box, node, closure.transitions)
    return flags


def flags_of_steps(H: Memory, box: Box, mover: Word, transitions: Set[Transition]) -> Word:
    """The flags of the wide tests, for some steps of one node."""
    flags = 0
    if transitions:
        for test in H.tests:
            if test.on_step:
                flags |= run_test(H, test, box, mover, transitions)
    return flags


def run_test(H: Memory, test: Test, box: Box, mover: Word, transitions: Set[Transition]) -> Word:
    """The flags of one test, for each choice of nodes. `mover` is -1 for a test of states."""
    wanted, flags = test.flags & H.open, 0
    if wanted == 0:
        return 0
    own = 1 << mover if mover >= 0 else 0
    for chosen in range(1 << H.nodes):
        if count_bits(chosen) != test.nodes or chosen & own != 0:
            continue
        count = 0
        for node in numbers_in(chosen, 0):
            H.chosen[count] = views_of(H, box.sets[node], test.view)
            count += 1
        if mover >= 0:
            H.chosen[count] = transitions
            count += 1
        absent = absent_flags(H, box, test, H.chosen, count)
        if wanted & ~absent.value != 0:
            flags |= try_combinations(H, test, box, count, wanted)
            note_absent(absent, wanted, flags)
    return flags


def absent_flags(H: Memory, box: Box, test: Test, values: Items[Any], count: Word) -> Cell[Word]:
    """Where to remember the flags that some views, or sets of views, do not cause."""
    reads_shared = test.reads_shared
    H.key[0], H.key[1] = test, H.shared if reads_shared else NULL
    for i in range(count):
        H.key[2 + i] = values[i]
    if test.reads_messages:
        copy_items(H.key[2 + count :], box.messages, H.width)
        return H.task.tested.cell(2 + count + H.width)
    return (H.task.tested if reads_shared else H.tested).cell(2 + count)


def note_absent(absent: Cell[Word], wanted: Word, flags: Word) -> None:
    """Memoize the result of a test. After the flag UNDECIDED, nothing is certain."""
    if flags & UNDECIDED == 0:
        absent.value |= wanted & ~flags


def combinations(H: Memory, count: Word) -> Word:
    """The number of ways to pick a member from each of the sets `H.chosen`; 0 if too many."""
    total = 1
    for members in H.chosen[:count]:
        total *= members.count
        if total > MAX_ITEMS:
            H.failure = Failure.TOO_LARGE
            return 0
    return total


def pick(H: Memory, count: Word, number: Word) -> None:
    """Put a combination of the sets `H.chosen` into `H.picked`. `H.positions` gets its indices."""
    for i in range(count):
        members = H.chosen[i]
        H.positions[i] = number % members.count
        H.picked[i] = members[H.positions[i]]
        number //= members.count


def try_combinations(H: Memory, test: Test, box: Box, count: Word, wanted: Word) -> Word:
    """The flags of all combinations of the sets in `H.chosen`."""
    flags = 0
    for number in range(combinations(H, count)):
        pick(H, count, number)
        absent = absent_flags(H, box, test, H.picked, count)
        if wanted & ~absent.value != 0:
            caused = evaluate(H, test, box, wanted)
            note_absent(absent, wanted, caused)
            flags |= caused
    return flags


def evaluate(H: Memory, test: Test, box: Box, wanted: Word) -> Word:
    """The flags of the views `H.picked`. For a test of steps, the last of them is a transition."""
    place_samples(H, box)
    for view in H.picked[: test.nodes]:
        place_local(H, H.row, view)
    copy_items(H.after, H.row, H.fixed)
    if test.on_step:
        transition = Transition(H, H.picked[test.nodes].address)
        place_local(H, H.row, transition.before)
        place_local(H, H.after, transition.after)
        if transition.shared:
            place(H, H.after, transition.shared, H.shared_mask)
    if test.reads_messages:
        copy_items(H.whole, H.row, H.fixed)
        tail = place_all(H, H.whole, box.messages)
        flags = ask(H, Question.TEST_WITH_MESSAGES, test.number, wanted, tail)
    else:
        flags = ask(H, Question.TEST, test.number, wanted, 0)
    if flags & VIOLATION != 0 and not H.violated:
        H.violated = test
        copy_items(H.violating, H.picked, MAX_NODES)
    return flags
