"""What both kinds of compiled random walk share: a run, its last state, and random numbers."""

from ionian.model_check.explore.native.compiling.kernel import FIXED_WORDS, same_rows
from ionian.model_check.explore.native.kernel_types import Hash, Word
from ionian.model_check.explore.native.records import List, array_of, copy_items

from .workspace import (
    Workspace,
    tail_in,
    violated_in_step,
)


class Walk(Workspace):
    """A walk. Its `steps` are those of its current state."""

    random: Word
    """The state of the generator."""
    depth: Word
    """The number of steps taken."""
    path: List[Word]
    """It begins with the number of the initial state, and a word for each step taken."""
    row: List[Word]
    """It begins with the current state."""
    tail: Word

    def seed(self, number: int) -> None:
        """Start the generator from the lowest 64 bits of a number."""
        self.random = int(Word(Hash(number % (1 << 64))))

    def taken_path(self) -> list[int]:
        """The used part of `path`."""
        return list(self.path[: self.depth + 1])


def draw(walk: Walk, count: Word) -> Word:
    """A random number below `count`, as `Draws.below` of the interpreter gives it (splitmix64)."""
    z = Hash(walk.random) + Hash(0x9E3779B97F4A7C15)
    walk.random = Word(z)
    z = (z ^ (z >> Hash(30))) * Hash(0xBF58476D1CE4E5B9)
    z = (z ^ (z >> Hash(27))) * Hash(0x94D049BB133111EB)
    z = z ^ (z >> Hash(31))
    return Word(((z >> Hash(32)) * Hash(count)) >> Hash(32))


def changes_state(walk: Walk, k: Word) -> bool:
    """Whether step k leads to another state."""
    steps, row = walk.steps, array_of(walk.row, walk.row.count)
    after, start = array_of(steps.words, steps.word_room), steps.starts[k]
    return not same_rows(row, 0, FIXED_WORDS + walk.tail, after, start, steps.starts[k + 1] - start)


def violated_by(walk: Walk, k: Word) -> Word:
    """The number of the first action property that step k violates, or NONE."""
    return violated_in_step(walk, array_of(walk.row, walk.row.count), 0, walk.tail, walk.steps, k)


def move_to(walk: Walk, k: Word) -> None:
    """Make the state after step k the current one."""
    steps = walk.steps
    walk.tail = tail_in(steps, k)
    copy_items(walk.row, steps.words[steps.starts[k] :], FIXED_WORDS + walk.tail)
