"""The benchmark beside an earlier release: its targets, and a try with this checkout on
both sides.
"""

import pytest

from benchmarks.against_release import Ratio, Run
from benchmarks.diagrams import main
from benchmarks.page import ROOT


def test_a_target_needs_time_and_memory():
    def target(seconds, memory):
        return Ratio("work", Run(seconds, 1, memory), "old", Run(3.0), 1 / 10).target[1:]

    assert target(0.25, 10**8) == ("12.00 times as fast", "met")
    assert target(0.25, 4 * 10**9) == ("12.00 times as fast", "**not met**")
    assert target(6.0, 10**8) == ("2.00 times as long", "**not met**")


def test_a_folder_that_is_no_checkout(tmp_path, capsys):
    with pytest.raises(SystemExit, match="2"):
        main([str(tmp_path)])
    assert "is not a checkout of Ionian" in capsys.readouterr().err


@pytest.mark.long
def test_a_quick_try(capsys):
    assert main([str(ROOT), "--quick"]) == 0
    assert "| Paxos 3/2/2 | " in capsys.readouterr().out
