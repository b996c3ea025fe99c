"""A search has the same answer and effort whether it runs its trial, or takes over another's."""

import math

import pytest

from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.shared_trials import sharing_trials
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.spec.language import Scope
from tests.model_check.explore.search.boxes.random_clusters import STEPS, Author, box_search
from tests.search_modes import answer
from tests.seeds import shifted
from tests.spec_files import load

pytestmark = pytest.mark.slow


def searched(protocol, **options):
    search = box_search(protocol, **options)
    with effort.only((meter := effort.limit(math.inf),)):
        try:
            found = answer(search.run()), search.outcome.loose
        except NotLocal:
            found = "not local", ()
    return found, meter.spent, search.small_engine is not None


@pytest.mark.parametrize("seed", shifted(range(8)))
def test_random_protocols_share_only_equal_trials(seed, tmp_path):
    author = Author(seed)
    spec = load(author.text(), tmp_path).Cluster
    rules = [f"step_{i}" for i in range(STEPS)]
    first, second = (author.sample(rules, STEPS - left) for left in (2, 3))
    protocols = [
        spec(Scope(node=2, round=4), without=first),
        spec(Scope(node=2, round=5), without=first),
        spec(Scope(node=2, round=4), without=second),
    ]
    alone = [searched(protocol) for protocol in protocols]
    with sharing_trials():
        limits = ({}, {"max_boxes": 10**9}, {})
        shared = [searched(each, **limit) for each, limit in zip(protocols, limits, strict=True)]
    assert [found[:2] for found in shared] == [found[:2] for found in alone]
    assert [has_run_a_trial for *_, has_run_a_trial in alone] == [True, True, True]
    assert [has_run_a_trial for *_, has_run_a_trial in shared] == [True, False, True]
