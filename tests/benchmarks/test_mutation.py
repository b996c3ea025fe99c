"""The benchmark of mutants: its sample, its trials and its figures."""

import pytest

from benchmarks.mutation import trial
from benchmarks.mutation.__main__ import Result, read_classes, read_results, section
from benchmarks.page import ROOT

pytestmark = pytest.mark.inside

FILE = ROOT / "impl" / "raft" / "quorum.py"


def test_a_seed_gives_one_order_of_all_mutants(monkeypatch):
    pytest.importorskip("mutmut", reason="needs pip install -e '.[mutation]'")
    from benchmarks.mutation.sample import shuffled

    monkeypatch.chdir(ROOT)
    first, again, other = ([m.source() for m in shuffled([FILE], seed)[:5]] for seed in (0, 0, 1))
    assert first == again != other
    assert FILE.read_text() not in first


def test_a_trial_runs_the_changed_file():
    found = trial.run(FILE.name, FILE.read_text().replace("// 2 + 1", "// 2"), range(1))
    assert found == (trial.DIVERGES, 0, "RefinementViolation")


def test_only_a_label_excuses_a_survivor():
    results = {
        "found": Result("", [], trial.DIVERGES),
        "found later": Result("", [], trial.DIVERGES, missed_at_first=True),
        "hangs": Result("", [], trial.NO_VERDICT),
        "unknown": Result("", []),
        "harmless": Result("", []),
    }
    text = section(results, {"harmless": "equivalent"})
    assert "finds 2 of them (50.0%)" in text
    assert "unseen mutants is lower: 1 (25.0%)" in text


def test_each_stored_survivor_has_a_label():
    survivors = {name for name, each in read_results().items() if each.outcome == trial.SURVIVES}
    assert survivors <= read_classes().keys()
