"""A sample of `benchmarks/mutation/labs.py`."""

from random import Random

import pytest

from benchmarks.mutation.lab_mutants import mutants_of
from benchmarks.mutation.labs import reasons_for, survives
from tests.conformance.labs.lab_files import SKELETONS, SOLUTIONS, write

pytestmark = [pytest.mark.slow, pytest.mark.inside]


@pytest.mark.parametrize("solution", [*SOLUTIONS["paxos"], *SOLUTIONS["raft"]])
def test_a_mutant_without_a_reason_fails(solution, tmp_path):
    lab = solution.partition("_")[0]
    file = write(tmp_path, lab, handlers=solution)
    mutants = mutants_of(file, SKELETONS / file.name, with_mutmut=False)
    sample = {*Random(0).sample(sorted(mutants), 4)} - reasons_for(solution).keys()
    assert sample
    assert [name for name in sample if survives(lab, mutants[name])] == []


def test_a_harmless_mutant_survives(tmp_path):
    file = write(tmp_path, "paxos")
    mutants = mutants_of(file, SKELETONS / file.name, with_mutmut=False)
    assert survives("paxos", mutants[min(mutants.keys() & reasons_for("paxos").keys())])
