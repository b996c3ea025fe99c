import json

import pytest

from ionian.cli.main import run
from ionian.model_check.checking import further_walks


@pytest.fixture(autouse=True)
def _brief_walks(monkeypatch, brief_cross_check):
    monkeypatch.setattr(further_walks, "_UNLISTED_EFFORT", (0.05, 0.05))


@pytest.fixture
def ionian_check(load_spec, tmp_path, capsys):
    """Check a spec, and return the status, the report on one line, and the JSON."""

    def checked(text, *options, name=""):
        result = tmp_path / "result.json"
        reference = load_spec(text).__file__ + (f":{name}" if name else "")
        command = ["check", reference, "--json", str(result), *options]
        status = run([*command, "--engine", "interpreter"])
        return status, " ".join(capsys.readouterr().out.split()), json.loads(result.read_text())

    return checked
