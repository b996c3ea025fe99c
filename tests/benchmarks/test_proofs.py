"""The benchmark of the proofs works: one small run, and a page that tells the truth about
its aims.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from benchmarks import proofs
from benchmarks.page import BenchmarkError
from benchmarks.proofs import BOUNDED, Measured

ROOT = Path(__file__).parents[2]


def run_of(spec: str, seconds: float, verdict: str = "proved", slowest: float = 1.0) -> Measured:
    return Measured(
        ("prove", spec),
        seconds,
        {"verdict": verdict, "solver": "z3", "obligations": [{"seconds": slowest}]},
    )


@pytest.mark.slow
def test_a_part_of_a_proof_is_measured() -> None:
    found = proofs.measure("prove", "voting", "--jobs", "1")
    assert (found.spec, found.result["verdict"]) == ("voting", "proved")
    assert found.result["obligations"]
    assert 0 < found.slowest < found.seconds
    assert found.command == "ionian prove voting --jobs 1"


def test_a_run_that_fails_is_told_in_one_line() -> None:
    with pytest.raises(
        BenchmarkError, match="ionian prove nothing ended with status 2: error: unknown proof"
    ):
        proofs.measure("prove", "nothing")


@pytest.mark.parametrize(
    ("raft", "met"),
    [
        (run_of("raft", 59.0), True),
        (run_of("raft", 61.0), False),
        (run_of("raft", 9.0, "inconclusive"), False),
    ],
)
def test_an_aim_is_met_by_a_proof_in_time_only(raft: Measured, met: bool) -> None:
    rows = proofs.targets(
        [run_of("paxos", 4.0), raft],
        [Measured(a, 50.0, {"verdict": "holds"}) for a in BOUNDED.values()],
    )
    assert [mark for aim, _, mark in rows if aim.startswith("raft, whole")] == [
        "met" if met else "**not met**"
    ]


def test_the_slowest_obligation_counts() -> None:
    rows = proofs.targets([run_of("paxos", 4.0), run_of("raft", 20.0, slowest=10.5)], [])
    assert ("no obligation over 10 s", "10.5 s", "**not met**") in rows


def test_what_is_run_is_there() -> None:
    assert (ROOT / proofs.FIGURE_8[proofs.FIGURE_8.index("--from") + 1]).is_file()


def test_without_the_peer_the_page_says_so(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(proofs.PEER, raising=False)
    assert "Not measured: set MYPYVY" in proofs.peer([])
