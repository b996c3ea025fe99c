"""The comparison with the correct code hides no mutant."""

from functools import cache

import pytest

from ionian.checks.refactors.runner import Runner
from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS, Campaign
from ionian.conformance.refactor_check.source_diff.revision import Revision, read_working_tree
from ionian.conformance.refactor_check.versions import Versions, root
from tests.conformance.mutants.catalogue import everyone

pytestmark = pytest.mark.inside

QUICK = ("a candidate leads with one vote too few", "Promise leaves before the promise is on disk")


@cache
def versions_of(name):
    files = read_working_tree(root())
    versions = Versions(IMPLEMENTATIONS[name], Revision("HEAD", "0", files), files)
    versions.are_alike = False  # a mutant changes no file
    return versions


def first_failure(outcomes):
    failures = ((k, o.events, str(o.failure.error)) for k, o in enumerate(outcomes) if o.failure)
    return next(failures, None)


@pytest.mark.mutants
@pytest.mark.parametrize(
    "mutant",
    [
        pytest.param(m, id=m.name, marks=[] if m.name in QUICK else pytest.mark.long)
        for m in everyone()
    ],
)
def test_the_same_run_fails_as_in_the_plain_command(mutant):
    runner = Runner(versions_of(mutant.package))
    runs = IMPLEMENTATIONS[mutant.package]

    def plain(run):
        with mutant.in_place():
            return runs.make(run)

    def paired(run):
        with mutant.in_place():
            return runner.result_of(run).outcome

    for seed in range(SEEDS):
        nodes = Campaign(runs).nodes_of(seed)
        expected = first_failure(runs.outcomes(seed, nodes, plain))
        assert first_failure(runner.watched.outcomes(seed, nodes, paired)) == expected
        if expected:
            return
    pytest.fail("the mutant survives")
