"""The benchmark of replicas works."""

import pytest

from benchmarks import runtime, state_comparison


@pytest.mark.slow
@pytest.mark.parametrize(
    "row",
    [
        pytest.param(row, marks=() if row == "snapshot" else pytest.mark.long)
        for row in runtime.ROWS
    ],
)
def test_a_row_is_measured(row, capsys):
    assert runtime.main([row, "--quick"]) == 0
    assert "| what | figure |\n|---|---|\n| " in capsys.readouterr().out


@pytest.mark.long
def test_the_comparison_of_states_is_measured(capsys):
    assert state_comparison.main(["--quick"]) == 0
    printed = capsys.readouterr()
    assert "per processor second" in printed.out + printed.err
    assert "the longest wait of a write" in printed.out + printed.err
