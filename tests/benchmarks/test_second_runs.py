"""The benchmark of second runs works. Its figures are not checked here."""

import pytest

from benchmarks import second_runs
from benchmarks.code_proofs import Run
from benchmarks.page import ROOT


@pytest.mark.long
def test_each_edit_fits_the_checkout(monkeypatch, capsys):
    """The commands themselves would take half an hour."""
    for name in ("run_command", "after_a_change"):
        monkeypatch.setattr(second_runs, name, lambda *_: Run(1.0, 1.0, 0))
    assert second_runs.main([str(ROOT)]) == 0
    assert capsys.readouterr().out.count("1.0 s beside 1.0 s") == 4
