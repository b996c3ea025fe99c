"""The commands cache and export a proof whose step is cut between its calls."""

import json
import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.model_check.prove.smt_lib.same_formulas import answer_of_z3
from tests.model_check.prove.solving.test_in_parts import only_in_parts

CHECK = ["check", "merged.py:Merged", "--engine", "interpreter", "--no-walks"]
PROVE = ["prove", "merged.py:Merged"]


@pytest.mark.needs("fork")  # the solvers must inherit the fixture's patch
@pytest.mark.usefixtures(only_in_parts.__name__)
def test_the_commands_cache_and_export_the_parts(monkeypatch):
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    assert [run(CHECK), run([*PROVE, "--save-hints"])] == [0, 0]
    assert run([*PROVE, "--smt", "queries", "--json", "result.json"]) == 0
    result = json.loads(Path("result.json").read_text())
    assert result["reused"] == len(result["obligations"])
    assert [each["lemma"] for each in result["obligations"] if "is_cut" in each] == ["lemma_0"]
    texts = [file.read_text() for file in sorted(Path().glob("queries/merged.lemma_0.*"))]
    assert [answer_of_z3(text) for text in texts] == ["unsat", "unsat"]
    claims = [re.sub(r"\n; ", " ", text) for text in texts]
    assert "hold at cut 1, then lemma_0 holds after the step" in claims[0]
    assert "hold before the step, then is_below holds at cut 1" in claims[1]
    assert "Some steps are cut" in Path("queries/index.md").read_text()
