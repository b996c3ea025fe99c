"""Each query has a solver of its own, with the user's limits."""

import platform
import subprocess
import sys

import pytest
import z3

from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.prove.solving.solver_calls import STEPS_PER_SECOND
from ionian.proofs import shipped_proof

PAGE_FAULTS = """
import resource
import z3
from ionian.platforms.z3_context import new_context

def faults():
    before = resource.getrusage(resource.RUSAGE_SELF).ru_minflt
    z3.SimpleSolver(ctx=new_context()).check()
    return resource.getrusage(resource.RUSAGE_SELF).ru_minflt - before

z3.main_ctx()
print(sorted(faults() for _ in range(9))[4])
"""


@pytest.mark.parametrize(
    ("seconds", "steps", "by_the_clock"),
    [(1073, 1073 * STEPS_PER_SECOND, 10_730), (1074, 0, 1074), (1800, 0, 1800)],
)
def test_the_clock_keeps_a_limit_whose_steps_z3_cannot_count(
    monkeypatch, seconds, steps, by_the_clock
):
    prover = Prover(shipped_proof("paxos"), frozenset(), Limits(timeout=seconds))
    given = {}
    monkeypatch.setattr(z3.Solver, "set", lambda _, name, value: given.update({name: value}))
    prover._solver(seconds)
    assert (given["rlimit"], given["timeout"]) == (steps, 1000 * by_the_clock)


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="it is about glibc's allocator")
def test_a_context_reuses_the_memory_of_the_last_one():
    """Otherwise it has 4,000 page faults."""
    assert int(subprocess.check_output([sys.executable, "-c", PAGE_FAULTS])) < 400
