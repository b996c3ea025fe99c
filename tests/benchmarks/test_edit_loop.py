"""The benchmark of editing and checking, tried with this checkout on both sides."""

import pytest

from benchmarks.edit_loop import main
from benchmarks.page import ROOT


def test_a_folder_that_is_no_checkout(tmp_path, capsys):
    with pytest.raises(SystemExit, match="2"):
        main([str(tmp_path)])
    assert "is not a checkout of Ionian" in capsys.readouterr().err


@pytest.mark.long
def test_a_quick_try(capsys):
    assert main([str(ROOT), "--rows", "default", "--repeat", "1"]) == 0
    assert capsys.readouterr().out.count(" times as long") == 4
