"""The tapes of the correct code hide no planted mistake."""

from functools import cache

import pytest

from ionian.conformance.against.bench import Bench, RunName, Way
from ionian.conformance.against.revision import Revision, read_working_tree
from ionian.conformance.against.versions import Versions, root
from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS, Campaign
from ionian.folders import path_of
from tests.conformance.planted.mutants import everyone

QUICK = ("a candidate leads with one vote too few", "Promise leaves before the promise is on disk")


@pytest.fixture(scope="module")
def benches_of(tmp_path_factory):
    @cache
    def benches(name):
        files = read_working_tree(root())
        versions = Versions(IMPLEMENTATIONS[name], Revision("HEAD", "0", files), files)
        return Bench(versions), Bench(versions)

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("IONIAN_CACHE_DIR", str(tmp_path_factory.mktemp("cache")))
        yield benches


def runs_of(name):
    campaign = Campaign(IMPLEMENTATIONS[name])
    for seed in range(SEEDS):
        nodes = campaign.nodes_of(seed)
        yield from (
            RunName(seed, nodes, k) for k, _ in enumerate(campaign.subject.plan(seed, nodes))
        )


def take_as_edited(bench, function):
    """A planted mistake changes no file, so no digest shows it."""
    name = f"{path_of(function.__module__)}.py:{function.__qualname__}"
    same = bench._measure(bench._new)
    distance = same._replace(new=1 << 8 * same.places[name]) if name in same.places else None
    bench._distance = lambda _: distance
    bench.cache.keep = lambda *_: None
    bench.runs_its_files = True


def outcomes(mutant, correct, wrong):
    take_as_edited(wrong, mutant.find())
    for run in runs_of(mutant.package):
        if correct.recall(run).way is Way.UNKNOWN:
            correct.settle(run, afresh=True)
            assert correct.recall(run).way is Way.KEPT
        with mutant.in_place():
            found = (
                wrong.settle(run, afresh=False).outcome or wrong.settle(run, afresh=True).outcome
            )
        yield found


@pytest.mark.planted
@pytest.mark.parametrize(
    "mutant",
    [
        pytest.param(m, id=m.name, marks=[] if m.name in QUICK else pytest.mark.long)
        for m in everyone()
    ],
)
def test_a_planted_mistake_is_found_with_a_full_cache(mutant, benches_of):
    assert any(outcome.failure for outcome in outcomes(mutant, *benches_of(mutant.package)))
