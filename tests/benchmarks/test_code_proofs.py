"""The benchmark of the proofs of the code works. Its figures are not checked here."""

import pytest

from benchmarks import code_proofs


@pytest.mark.long
def test_every_row_is_measured(capsys):
    assert code_proofs.main(["--quick"]) == 0
    out = capsys.readouterr().out
    assert all(f"| `{function}` | " in out for function in code_proofs._CHANGED)
    assert "Raft: under 2 GB" in out


def test_a_folder_that_is_no_checkout_is_refused(tmp_path, capsys):
    with pytest.raises(SystemExit, match="2"):
        code_proofs.main([str(tmp_path)])
    assert "is not a checkout of Ionian" in capsys.readouterr().err
