"""A cache that the first machine fills is no constant, although later machines only read it."""

import pytest

from tests.conformance.refactor_check.repositories import Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow]

CONFIG, LEARNER = "impl/paxos/config.py", "impl/paxos/learner.py"
FILLS = """        if "id" not in {0}:
            {0}["id"] = config.id
        self._votes: dict"""
WITH_A_CACHE = """    _memo: dict[str, int] = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "_memo", {})"""


def test_a_constructor_must_not_change_its_config(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(CONFIG, "    def __post_init__(self) -> None:", WITH_A_CACHE)
    copy.edit(LEARNER, "        self._votes: dict", FILLS.format("config._memo"))
    found = copy.ionian("prove impl paxos --call restart --nodes 1 --workers 1")
    assert "a dict changes, but counts as a constant" in found.text


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("    def __init__", "    _memo = {}", "the code has changed a global"),
        ("        self.chosen: ", "        self._memo = {'id': 0}", "PROVED impl/paxos"),
    ],
    ids=["in the class", "in a field"],
)
def test_a_sample_machine_must_not_fill_a_shared_cache(old, new, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(LEARNER, old, f"{new}\n{old}")
    copy.edit(LEARNER, "        self._votes: dict", FILLS.format("self._memo"))
    assert expected in copy.ionian("prove impl paxos --nodes 1 --workers 1").text
