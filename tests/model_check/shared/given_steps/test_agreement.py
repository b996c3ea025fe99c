"""Steps over values that change in place are the steps from whole states: enabled alike, the same
states, undone in full; bugs show.
"""

import random
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
sys.path.insert(0, str(Path(__file__).parents[2] / "explore" / "native"))
import corners
import places
import run_mutants
from random_counting import Counting
from random_protocols import Generator, at_scope
from run_agreement import agree_along
from shipped import SMALL

from ionian.spec.language import Protocol, SpecError
from tests.seeds import shifted
from tests.spec_files import load


def random_protocol(seed: int, folder: Path) -> tuple[Protocol | None, random.Random]:
    """A random protocol (None where the language refuses it), each third with expressions that may
    be undefined.
    """
    chance = random.Random(seed)
    try:
        cls = load(
            (Counting if seed % 4 == 3 else Generator)(chance, seed % 3 == 2).protocol(), folder
        ).P
    except SpecError:
        return None, chance
    sizes = {
        "node": chance.choice([1, 2, 2, 3]),
        "item": chance.choice([1, 2]),
        "term": chance.choice([2, 2, 3]),
        "index": chance.choice([1, 2]),
    }
    return at_scope(cls, chance, sizes), chance


def agree_at_random(seeds: range, folder: Path) -> int:
    """Compare along a behaviour of each protocol; the number of steps taken."""
    count = 0
    for seed in seeds:
        protocol, chance = random_protocol(seed, folder)
        if protocol is not None:
            count += agree_along(protocol, chance, 6)
    return count


def agree_in_places() -> None:
    """Compare along behaviours of the protocol whose values could share a place."""
    for seed in range(10):
        agree_along(places.Sharing(), random.Random(seed), 12, limit=12)


@pytest.mark.slow
@pytest.mark.parametrize(("cls", "scope", "_depth"), SMALL)
def test_shipped_protocols(cls, scope, _depth):
    """With all rules, and with some removed."""
    chance = random.Random(7)
    for removed in (0.0, 0.3):
        protocol = cls(
            scope, without=tuple(rule for rule, _ in cls.ir.rules if chance.random() < removed)
        )
        assert agree_along(protocol, chance, 15, limit=15) > 0


@pytest.mark.slow
def test_values_that_could_share_a_place():
    agree_in_places()


@pytest.mark.slow
@pytest.mark.parametrize("name", [*corners.DEFINED, *corners.UNDEFINED])
def test_corners(name):
    """What is evaluated last, and what None may represent."""
    for seed in range(4):
        agree_along(getattr(corners, name)(), random.Random(seed), 8, limit=10)


@pytest.mark.slow
def test_random_protocols(tmp_path):
    assert agree_at_random(range(60), tmp_path) > 150


@pytest.mark.long
@pytest.mark.parametrize("start", range(10_000, 16_000, 500))
def test_many_random_protocols(start, tmp_path):
    start = shifted(start)
    agree_at_random(range(start, start + 500), tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("name", run_mutants.NAMES)
def test_bugs_show(name, tmp_path):
    """Each injected bug makes a comparison fail, or the run itself."""

    def compare() -> None:
        agree_in_places()
        agree_at_random(range(70), tmp_path)

    # A comparison also fails with what a broken run raises.
    with (
        run_mutants.applied(name),
        pytest.raises(
            (AssertionError, pytest.fail.Exception, KeyError, IndexError, TypeError, ValueError)
        ),
    ):
        compare()
