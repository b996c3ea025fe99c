"""The generator repeats a seed, uses its coverage, and finds bugs that need several leaders."""

import os
import subprocess
import sys

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX
from ionian.conformance.scenarios.random_runs.generator import Corpus
from ionian.impl.raft.lease import Lease
from ionian.spec.language import IonianError
from tests.conformance.mutants.paxos_mutants import MERGED_FROM_THE_END

pytestmark = pytest.mark.inside

RUNS = IMPLEMENTATIONS["multi_paxos"]


def test_the_last_runs_continue_from_a_rare_state():
    corpus = Corpus()
    common, rare = (run.args[0] for run in [*RUNS.plan(2, 3)][1:3])
    corpus.add({"common": common})
    corpus.add({"common": common, "rare": rare})
    (last,) = [run for run in RUNS.plan(2, 3, corpus) if run.func == RUNS.generated][-1].args
    assert (last.settings, last.actions[:-10]) == (rare.settings, rare.actions)


@pytest.mark.long
def test_a_seed_repeats_in_another_process():
    code = "from ionian.conformance.raft.scenarios import RUNS; print(RUNS.run(6, 2).events)"
    printed = {
        subprocess.check_output(
            [sys.executable, "-c", code], env=os.environ | {"PYTHONHASHSEED": n}
        )
        for n in "12"
    }
    assert len(printed) == 1


@pytest.mark.mutants
def test_a_bug_that_needs_several_leaders_is_found_early():
    with MERGED_FROM_THE_END.in_place():
        failure = next(filter(None, (RUNS.run(seed, MIX[seed]).failure for seed in range(5))))
    assert failure.play.replay()[0] is None


@pytest.mark.mutants
def test_a_value_that_the_latest_cluster_overwrites_is_found(monkeypatch):
    waits = []
    monkeypatch.setattr(Lease, "wait", property(lambda _: waits[-1], lambda _, w: waits.append(w)))
    runs = IMPLEMENTATIONS["raft"]
    assert any(runs.beside_another_cluster(seed, MIX[seed]).failure for seed in range(10))


def test_a_node_cannot_end_the_check_with_status_0():
    with pytest.raises(IonianError, match="exits the process"):
        RUNS.make(sys.exit)
