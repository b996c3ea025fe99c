"""How large a search will be, estimated from its first levels, and compared with what it was."""

import pytest

from ionian.cli.main import run
from ionian.model_check.explore.common.contract import Options, Progress
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.explore.search import interpreter
from ionian.report.model_checking.search_progress import progress_line
from ionian.spec.language import Scope
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.raft import Raft
from tests import search_modes

SEARCHES = [
    (Paxos(Scope(acceptor=3, ballot=3, value=2)), Options()),
    pytest.param(
        Raft(Raft.default_scope), Options(symmetry=True, eager=True), marks=pytest.mark.long
    ),
    (MultiPaxos(MultiPaxos.default_scope), Options()),
]


@pytest.mark.slow
@pytest.mark.parametrize(("protocol", "options"), SEARCHES, ids=lambda x: type(x).__name__)
def test_the_range_has_the_right_number(protocol, options) -> None:
    levels = search_modes.explore(protocol, options).levels
    ranges = [estimate(levels[:depth]) for depth in range(10, len(levels))]
    made = [found for found in ranges if found]
    right = [low <= sum(levels) <= high for low, high in made]
    assert len(made) >= 5
    assert sum(right) >= 0.9 * len(right)


def test_it_may_be_too_early_to_say() -> None:
    assert estimate([2**depth for depth in range(9)]) is None
    assert estimate([2**depth for depth in range(30)]) is None, (
        "growth that does not fall has no end"
    )


def test_a_limit_of_depth_ends_the_growth() -> None:
    assert estimate([2**depth for depth in range(12)], max_depth=19) == pytest.approx(
        (2**19, 2**21), rel=0.01
    )


def test_the_progress_line_has_states_time_and_disk() -> None:
    line = progress_line(Progress(12, 10**6, 10**7, 2.0, 0, 1000, "", (10**8, 10**9))).plain
    assert line.endswith(
        "expecting 100,000,000 to 1,000,000,000 states in all, 3 min to 33 min; "
        "--save needs 1.6 GB to 16.0 GB of disk"
    )


@pytest.mark.slow
def test_engines_agree_on_the_levels() -> None:
    protocol = Paxos(Scope(acceptor=3, ballot=2, value=1))
    exact, fast = (
        interpreter.explore(protocol, Options()),
        search_modes.explore(protocol, Options()),
    )
    assert exact.levels == fast.levels
    assert sum(exact.levels) == exact.distinct_states


def test_the_command(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["check", "paxos", "--ballots", "4", "--estimate", "--max-time", "0.5"]) == 3
    assert "estimate: " in capsys.readouterr().out
