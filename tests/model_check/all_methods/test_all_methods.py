"""Each method agrees with the unreduced search, and really answers enough of the specs."""

import itertools
from dataclasses import replace

import pytest

from tests.model_check.all_methods.approximations import Approximated
from tests.model_check.all_methods.comparison import Tally, compare
from tests.model_check.all_methods.methods import METHODS
from tests.seeds import shifted

pytestmark = pytest.mark.slow

FIXED_SEEDS = {
    "a renamed tuple loses its class": (1,),
    "rounds rename a local row without its mask": (11, 22, 80),
    "rounds rename a shared row without its mask": (13,),
    "boxes lose the link of an exit that only renames the shared value": (34,),
    "none so far; they add the other skeletons, and further types": (3, 5, 7, 8, 17),
}
"""The seeds of the second tier, by the fault that they catch."""
BATCHES, SEEDS_OF_A_BATCH, MIN_ANSWERED = 3, 27, 3


def assert_all_agree(seeds, folder):
    total = Tally()
    for seed in seeds:
        total.add(compare(seed, folder))
    assert not total.failures, "\n".join(map(str, total.failures))
    idle = [method.name for method in METHODS if total.answered[method.name] < MIN_ANSWERED]
    assert not idle, f"these have answered too few specs: {idle}\n{total}"
    never_green = [
        method.name for method in METHODS if method.true and not total.holds[method.name]
    ]
    assert not never_green, f"these have never answered HOLDS: {never_green}\n{total}"


def test_the_fixed_seeds(tmp_path, monkeypatch):
    # These specs are so small that `induct` would never use its compiled search.
    monkeypatch.setattr("ionian.model_check.bounded.induction.SECONDS_IN_CPYTHON", 1e-9)
    assert_all_agree(itertools.chain(*FIXED_SEEDS.values()), tmp_path)


@pytest.mark.long
@pytest.mark.parametrize("batch", range(BATCHES))
def test_new_seeds(batch, tmp_path):
    first = shifted(1000 + batch * SEEDS_OF_A_BATCH)
    assert_all_agree(range(first, first + SEEDS_OF_A_BATCH), tmp_path)


def test_rounds_reach_each_approximation(tmp_path):
    rounds = [replace(each, true=1, false=2) for each in METHODS if each.name == "rounds"]
    total = Tally()
    for seed in (49, 89, 144):
        total.add(compare(seed, tmp_path, rounds))
    assert not total.failures, "\n".join(map(str, total.failures))
    assert set(total.approximated) == set(Approximated)
