"""Slips and correct refactors, as a maintainer writes them, go through `--quick --against`.

Each patch begins with its model-labelled answer. Its author had not read `conformance/`.
"""

import re
from pathlib import Path

import pytest

from tests.conformance.refactor_check.repositories import Repository

pytestmark = pytest.mark.inside
FOLDER = Path(__file__).with_name("ordinary_changes")
NAMES = sorted(path.stem for path in FOLDER.glob("*.patch"))
SLOWER = 3, "recovers clearly worse than HEAD"
OTHER_VERDICTS = {
    "slip_repeat_all_overdue_runs": SLOWER,
    "slip_small_catch_up_batches": SLOWER,
    "refactor_keep_only_reported_votes": (3, "no run of the short test reached 1 changed line"),
}
BEYOND_THE_SHORT_TEST = {"slip_small_catch_up_batches": "--seed 11"}


@pytest.mark.long
@pytest.mark.parametrize("name", NAMES)
def test_a_change_gets_its_verdict(name, tmp_path):
    repository, patch = Repository(tmp_path / "clone"), FOLDER / f"{name}.patch"
    repository.git("apply", str(patch))
    core = re.search(r"a/impl/(\w+)/", patch.read_text(encoding="utf-8"))[1].replace("_", "-")
    runs = BEYOND_THE_SHORT_TEST.get(name, "--quick")
    found = repository.ionian(f"refine impl {core} --against HEAD {runs}")
    usual = (1, "DIVERGES") if name.startswith("slip_") else (0, "CONFORMS")
    status, verdict = OTHER_VERDICTS.get(name, usual)
    assert (found.status, verdict in found.text) == (status, True), found.screen
