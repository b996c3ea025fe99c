"""0.10.0 has saved the stored searches of `lookups.py.txt` at depth 1. Never write them again."""

import shutil
from pathlib import Path

import pytest

from ionian import IonianError, check
from ionian.model_check.explore.common.contract import Save

pytestmark = pytest.mark.slow

STORED = Path(__file__).parents[1] / "data" / "stored" / "3925216b"
LOOKUPS = (STORED / "lookups.py.txt").read_text(encoding="utf-8")


def stored(name, folder):
    return Save(shutil.copytree(STORED / name, folder / name), resume=True)


def test_a_search_with_the_first_match_of_a_list_resumes(load_spec, tmp_path):
    spec = load_spec(LOOKUPS).Unique
    resumed = check(spec, save=stored("search-unique", tmp_path))
    assert (resumed.verdict, resumed.distinct_states) == ("holds", 48)
    assert resumed.levels == check(spec, engine="interpreter").levels


def test_an_edited_condition_is_still_refused(load_spec, tmp_path):
    spec = load_spec(LOOKUPS.replace("x == t", "x == t and t > 0")).Unique
    with pytest.raises(IonianError, match="spec digest"):
        check(spec, save=stored("search-unique", tmp_path))


def test_a_search_resumes_past_a_tie(load_spec, tmp_path):
    spec = load_spec(LOOKUPS).Ambiguous
    plain = check(spec, engine="interpreter")
    assert plain.distinct_states == 48
    save = stored("search-ambiguous", tmp_path)
    for _ in range(2):
        resumed = check(spec, save=save)
        assert (resumed.verdict, resumed.levels) == ("holds", plain.levels)
        assert "the states are recomputed" in resumed.warnings[0]


def test_a_tie_ends_no_new_search(load_spec, tmp_path):
    spec = load_spec(LOOKUPS).Ambiguous
    check(spec, save=Save(tmp_path / "new"), max_depth=1)
    assert check(spec, save=Save(tmp_path / "new", resume=True)).distinct_states == 48
