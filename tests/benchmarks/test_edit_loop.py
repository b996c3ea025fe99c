"""The benchmark of editing and checking, tried with this checkout on both sides."""

import pytest

from benchmarks.edit_loop import main
from benchmarks.job_chain import Call, longest_chain
from benchmarks.page import ROOT


def test_a_folder_that_is_no_checkout(tmp_path, capsys):
    with pytest.raises(SystemExit, match="2"):
        main([str(tmp_path)])
    assert "is not a checkout of Ionian" in capsys.readouterr().err


@pytest.mark.parametrize(("scope", "chain"), [(1, 2 + 3 + 1 + 5 + 2), (20, 2 + 20 + 1)])
def test_the_longest_chain(scope, chain):
    rounds = [("solver", 1), ("obligation", 5), ("obligation", 4), ("round", 9), ("obligation", 2)]
    elsewhere = [*rounds, ("round", 9), ("proof", 3), ("scope", scope), ("evidence", 1)]
    calls = [Call("scope", 0, 4), *(Call(kind, 1, seconds) for kind, seconds in elsewhere)]
    assert longest_chain(6, calls, command=0) == chain


@pytest.mark.long
def test_a_quick_try(capsys):
    assert main([str(ROOT), "--rows", "default", "--repeat", "1"]) == 0
    assert capsys.readouterr().out.count(" times as long") == 5
