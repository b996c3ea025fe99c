"""Each method agrees with the unreduced search, and really answers enough of the specs."""

from dataclasses import replace

import pytest

from ionian.model_check.as_written.sampling import compare_with_text
from tests.model_check.all_methods.approximations import Approximated
from tests.model_check.all_methods.comparison import Tally, compare
from tests.model_check.all_methods.methods import METHODS
from tests.seeds import shifted

pytestmark = pytest.mark.slow

RARE = ("resumed boxes", "prove")
"""These methods answer few specs, so they get every seed."""
ROUNDS = [method for method in METHODS if "rounds" in method.name or method.name in RARE]
BOXES = [method for method in METHODS if "boxes" in method.name or method.name in RARE]
FIXED_SEEDS = {
    # A renamed tuple loses its class.
    1: METHODS,
    # Rounds rename a local row without its mask.
    11: ROUNDS,
    22: ROUNDS,
    80: METHODS,
    # Rounds rename a shared row without its mask.
    13: ROUNDS,
    # Boxes lose the link of an exit that only renames the shared value.
    34: BOXES,
    # None so far. They add the other skeletons, and further types.
    **dict.fromkeys((3, 5, 7, 8, 17), METHODS),
}
"""Some seeds and the methods that they need, under the fault that they catch."""
MIN_ANSWERED = 3


@pytest.fixture(autouse=True)
def _text_compared_once(request, monkeypatch):
    """The comparison of a spec with its own text does not depend on the method of search."""
    seen = set()

    def once(samples, claimed):
        key = (*(type(sample.protocol) for sample in samples), *claimed)
        if key not in seen:
            compare_with_text(samples, claimed)
            seen.add(key)

    if not request.node.get_closest_marker("long"):
        monkeypatch.setattr("ionian.model_check.checking.schedule.compare_with_text", once)


@pytest.fixture
def compiled_induction(monkeypatch):
    """These specs are so small that `induct` would never use its compiled search."""
    monkeypatch.setattr("ionian.model_check.bounded.induction.SECONDS_IN_CPYTHON", 1e-9)


def agreeing(seeds, folder):
    total = Tally()
    for seed, methods in seeds.items():
        total.add(compare(seed, folder, methods))
    assert not total.failures, "\n".join(map(str, total.failures))
    return total


@pytest.mark.parametrize("seed", FIXED_SEEDS)
def test_a_fixed_seed(seed, tmp_path, compiled_induction):
    assert any(agreeing({seed: METHODS}, tmp_path).answered.values())


@pytest.mark.long
def test_each_method_answers_some_of_the_fixed_seeds(tmp_path, compiled_induction):
    total = agreeing(FIXED_SEEDS, tmp_path)
    idle = [method.name for method in METHODS if total.answered[method.name] < MIN_ANSWERED]
    assert not idle, f"these have answered too few specs: {idle}\n{total}"
    never_green = [
        method.name for method in METHODS if method.true and not total.holds[method.name]
    ]
    assert not never_green, f"these have never answered HOLDS: {never_green}\n{total}"


@pytest.mark.long
@pytest.mark.parametrize("seed", range(1000, 1081))
def test_a_new_seed(seed, tmp_path):
    agreeing({shifted(seed): METHODS}, tmp_path)


def test_rounds_reach_each_approximation(tmp_path):
    rounds = [replace(each, true=1, false=2) for each in METHODS if each.name == "rounds"]
    total = agreeing(dict.fromkeys((49, 89, 144), rounds), tmp_path)
    assert set(total.approximated) == set(Approximated)
