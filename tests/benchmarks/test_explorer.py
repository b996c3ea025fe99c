"""The benchmark of the explorer's steps works."""

import re

import pytest

from benchmarks import explorer


@pytest.mark.long
def test_both_figures_are_measured(capsys):
    status, printed = explorer.main(), capsys.readouterr()
    if "no Chromium" in printed.err:
        pytest.skip(printed.err)
    assert status == 0
    assert int(re.search(r"slowest of (\d+)", printed.out)[1]) > 40
    assert len(re.findall(r"\| [1-9]\d* ms \|", printed.out)) == 2


def test_a_missing_browser_is_named(monkeypatch, capsys):
    monkeypatch.setenv("PATH", "")
    assert explorer.main() == 2
    assert "apt-get install chromium" in capsys.readouterr().err
