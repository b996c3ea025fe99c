"""0.10.0 has saved the stored search, with states that the spec lacks. Never write it again."""

import shutil
from pathlib import Path

import pytest

from ionian import IonianError, Scope, check
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.saved.lists import recomputation_of

pytestmark = pytest.mark.slow

STORED = Path(__file__).parents[3] / "data" / "stored" / "3925216b"
TEXT = (STORED / "opposite_lists.py.txt").read_text(encoding="utf-8")


@pytest.fixture
def save(tmp_path):
    return Save(shutil.copytree(STORED / "search-opposite-lists", tmp_path / "old"), resume=True)


def test_the_search_resumes_with_the_right_states(save, load_spec):
    spec = load_spec(TEXT).Mirror
    before = {file: file.read_bytes() for file in save.folder.rglob("*") if file.is_file()}
    check(spec, save=save, deadlock=False, max_depth=1)
    found = check(spec, save=save, deadlock=False)
    assert (found.verdict, found.levels) == ("holds", [1, 4, 6])
    (warning,) = found.warnings
    assert ":19: the release that saved" in warning
    assert before == {file: file.read_bytes() for file in before}


def test_another_scope_is_still_refused(save, load_spec):
    with pytest.raises(IonianError, match="has a search with scope"):
        check(load_spec(TEXT).Mirror(Scope(term=5)), save=save, deadlock=False)


@pytest.mark.parametrize(
    ("guard", "is_misread"),
    [
        ("rising != falling", True),
        ("not (rising != falling)", True),
        ("t > 0 and rising == falling", True),
        ("set(rising) == set(falling)", False),
    ],
)
def test_only_a_misread_spec_is_recomputed(guard, is_misread, save, load_spec):
    protocol = load_spec(TEXT.replace("rising == falling", guard)).Mirror()
    assert bool(recomputation_of(protocol, save)) == is_misread
