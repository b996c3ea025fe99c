"""The finite encoding means what the interpreter does: steps and properties of reachable and
arbitrary states.
"""

import random
import sys
from collections.abc import Callable
from pathlib import Path
from types import ModuleType

import pytest

sys.path.insert(0, str(Path(__file__).parent))
sys.path.insert(0, str(Path(__file__).parents[1] / "explore" / "native"))
import finite_mutants as mutants
from agreement import agree_at_random, agree_folded, agree_solved, random_state
from shipped import SMALL

from ionian.model_check.bounded.algebra import Algebra
from ionian.spec.language import Protocol, Scope
from tests.seeds import shifted

FOLDED = 50
"""Random protocols in the default tests, by folding."""
each_form = pytest.mark.parametrize(
    ("loose", "solved"),
    [(False, False), (True, False), (True, True)],
    ids=["folded-defined", "folded-perhaps undefined", "solved-perhaps undefined"],
)


@pytest.mark.slow
@each_form
def test_random_protocols(loose: bool, solved: bool, tmp_path: Path) -> None:
    compared = sum(
        agree_at_random(random.Random(seed), loose, solved, tmp_path)
        for seed in range(15 if solved else FOLDED)
    )
    assert compared > 100


@pytest.mark.slow
@each_form
def test_random_protocols_that_count(loose: bool, solved: bool, tmp_path: Path) -> None:
    compared = sum(
        agree_at_random(random.Random(seed), loose, solved, tmp_path, counting=True)
        for seed in range(12 if solved else 40)
    )
    assert compared > 100


@pytest.mark.long
@pytest.mark.parametrize("seed", range(1000, 5000, 1000))
@pytest.mark.parametrize("solved", [False, True], ids=["folded", "solved"])
def test_random_protocols_long(seed: int, solved: bool, tmp_path: Path) -> None:
    seed = shifted(seed)
    for number in range(seed, seed + (100 if solved else 400)):
        agree_at_random(
            random.Random(number), number % 2 == 0, solved, tmp_path, counting=number % 3 == 0
        )


def walked(protocol: Protocol, chance: random.Random, steps: int):
    """The state at the end of a random walk."""
    state = chance.choice(protocol.initial_states())
    for _ in range(steps):
        following = [after for _, after in protocol.successors(state) if after != state]
        if not following:
            break
        state = chance.choice(following)
    return state


def shipped(chance: random.Random, cls: type[Protocol], scope: Scope) -> Protocol:
    """With random rules removed."""
    return cls(scope, without=tuple(r for r, _ in cls.ir.rules if chance.random() < 0.2))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cls", "scope"), [(c, s) for c, s, _ in SMALL], ids=lambda x: getattr(x, "__name__", "")
)
def test_shipped_protocols_folded(cls: type[Protocol], scope: Scope) -> None:
    chance = random.Random(1)
    for length in (0, 3, 6, 9):
        protocol = shipped(chance, cls, scope)
        agree_folded(protocol, walked(protocol, chance, length))
        agree_folded(protocol, random_state(protocol, chance))


SMALLEST = [(c, s) for c, s, _ in SMALL if s.sizes.get("index", 1) * s.sizes.get("node", 1) <= 4]


@pytest.mark.slow
@pytest.mark.parametrize(("cls", "scope"), SMALLEST, ids=lambda x: getattr(x, "__name__", ""))
def test_shipped_protocols_solved(cls: type[Protocol], scope: Scope) -> None:
    chance = random.Random(2)
    for length in (1, 4):
        protocol = shipped(chance, cls, scope)
        agree_solved(protocol, walked(protocol, chance, length), chance)
        agree_solved(protocol, random_state(protocol, chance), chance)


LEAVES_FIRST = '''"""A step that leaves the scope before it meets an expression without a value."""

from ionian.spec.language import Map, Ordered, Protocol, Sort, action, require

class Node(Sort):
    """A process."""

class Round(Ordered):
    """A number."""

class Counter(Protocol):
    """Counts."""

    round: Round
    """The present one."""
    log: Map[Node, Round | None]
    """What each process has noted."""

    def init(self) -> None:
        """Nothing noted."""
        self.round = Round(0)
        self.log = Map({n: None for n in Node})

    @action
    def note(self, n: Node) -> None:
        """A guard goes beyond the last round; what nobody has noted comes after it."""
        require(self.round + 1 != self.round)
        require(self.log[n] > Round(0))

    @action
    def note_or_not(self, n: Node) -> None:
        """Likewise, where the guard need not be evaluated."""
        require(self.round != Round(0) or self.round + 1 != self.round)
        self.round = self.log[n] - 1
'''


def test_what_comes_after_a_sum_beyond_the_scope_is_evaluated(
    load_spec: Callable[[str], ModuleType],
) -> None:
    counter = load_spec(LEAVES_FIRST).Counter
    for rounds in (1, 2):
        protocol = counter(Scope(node=2, round=rounds))
        (state,) = protocol.initial_states()
        assert agree_folded(protocol, state) == 4
        assert agree_solved(protocol, state, random.Random(1)) == 4


TWINS = '''"""A member that is added twice."""

from ionian.spec.language import Ordered, Protocol, Scope, Set, action, record, require

class Level(Ordered):
    """A height."""

@record
class Pair:
    """Two heights: there are nine pairs."""

    first: Level
    second: Level

class Twins(Protocol):
    """Adds each pair twice."""

    default_scope = Scope(level=3)

    pairs: Set[Pair]

    def init(self) -> None:
        """None."""
        self.pairs = Set()

    @action
    def add(self, x: Level, y: Level) -> None:
        """It counts once."""
        self.pairs |= {Pair(x, y)}
        self.pairs |= {Pair(x, y)}
        require(len(self.pairs) == 1 and sum(1 for _ in self.pairs) == 1)
'''


def test_a_member_counts_once(
    load_spec: Callable[[str], ModuleType], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Also where a set is a list of slots, two of which hold the same member."""
    protocol = load_spec(TWINS).Twins()
    (state,) = protocol.initial_states()
    assert agree_folded(protocol, state, mask_limit=4) == 9
    monkeypatch.setattr(Algebra, "distinct", Algebra.members)
    with pytest.raises(AssertionError, match="encoding"):
        agree_folded(protocol, state, mask_limit=4)


FIRST_SEEDS = {
    "windows are dropped": 267,
    "options are equal if both are there": 119,
    "a sequence has one entry more": 51,
    "difference is union": 19,
    "first is last": 17,
    "slots of one case are lost": 14,
}
"""Earlier seeds do not show these mutants. After a change of the generator, a later one will."""


@pytest.mark.slow
@pytest.mark.parametrize("name", mutants.NAMES)
def test_a_broken_encoding_is_caught(name: str, tmp_path: Path) -> None:
    def agree(seed: int) -> None:
        loose, solved = name in mutants.LOOSE, name in mutants.SOLVED
        agree_at_random(random.Random(seed), loose, solved, tmp_path, name in mutants.COUNTING)

    first = FIRST_SEEDS.get(name, 0)
    for seed in range(first, first + 400):
        try:
            with mutants.applied(name):
                agree(seed)
        except Exception:  # a mutant may break anything
            agree(seed)  # the whole encoding passes
            return
    pytest.fail("no random protocol shows it")
