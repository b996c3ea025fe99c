"""Up to 0.13.0, a saved run does not name `--unfair`. It must not look like a fixed bug."""

import json
from pathlib import Path

import pytest

from ionian.cli.main import run

LOCK = Path(__file__).parents[3] / "docs/lock_service.py"
HINT = "if this run comes from `check --unfair` of 0.13.0 or earlier, save it again"


@pytest.mark.slow
def test_replay_says_to_save_it_again(tmp_path, capsys):
    file = tmp_path / "run.json"

    def replayed():
        capsys.readouterr()
        return run(["replay", str(file)]), HINT in " ".join(capsys.readouterr().out.split())

    check = ["check", str(LOCK), "--engine", "interpreter", "--unfair", "grant", "--itf", str(file)]
    assert run(check) == 1
    assert replayed() == (0, False)
    document = json.loads(file.read_text())
    del document["#meta"]["ionian"]["unfair"]
    file.write_text(json.dumps(document))
    assert replayed() == (1, True)
    file.write_text(json.dumps(document | {"loop": 0}))  # this loop does not close
    assert replayed() == (1, False)
    assert run(check) == 1
    assert replayed() == (0, False)
