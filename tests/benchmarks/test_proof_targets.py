"""The benchmark of the proofs' targets works. Its figures are not checked here."""

import pytest

from benchmarks import proof_targets
from benchmarks.page import ROOT


@pytest.mark.long
def test_every_target_is_measured(capsys):
    assert proof_targets.main([str(ROOT), "--quick"]) == 0
    out = capsys.readouterr().out
    assert "`prove paxos`, beside 178ef6a1" in out
    assert "`--call report_snapshot` after an edit" in out


def test_a_folder_that_is_no_checkout_is_refused(tmp_path, capsys):
    with pytest.raises(SystemExit, match="2"):
        proof_targets.main([str(tmp_path)])
    assert "is not a checkout of Ionian" in capsys.readouterr().err
