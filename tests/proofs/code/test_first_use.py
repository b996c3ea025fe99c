"""A cache that the first machine fills is no constant, although later machines only read it."""

import re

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


@pytest.mark.long
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("    def __init__", "    _memo = {}", r"learner.py:\d+: the code has changed a global"),
        ("        self.chosen: ", "        self._memo = {'id': 0}", "PROVED impl/paxos"),
    ],
    ids=["in the class", "in a field"],
)
def test_a_sample_machine_must_not_fill_a_shared_cache(old, new, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(LEARNER, old, f"{new}\n{old}")
    copy.edit(LEARNER, "        self._votes: dict", FILLS.format("self._memo"))
    assert re.search(expected, copy.ionian("prove impl paxos --nodes 1 --workers 1").text)


REBINDS = """def _first_use():
    global _first_use
    _first_use = lambda: None


class Learner"""
REGISTERS = "from ionian.impl.paxos import checks\n\nchecks.BY_TYPE[float] = checks.natural\n"
ADDS_A_BASE = "from ionian.impl.paxos import Config, Learner\n\nLearner.register(Config)\n"
ONLY_RESTARTS = """        if config.retry_ticks > 99 and config.id not in config.proposers:
            if self.state.round {}:
                raise UsageError("this proposer must be listed")
        self._wait = 0"""


@pytest.mark.long
def test_a_sample_machine_must_not_replace_a_function(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(LEARNER, "class Learner", REBINDS)
    copy.edit(LEARNER, "self._votes: dict", "_first_use(); self._votes: dict")
    assert "has changed a global" in copy.ionian("prove impl paxos --nodes 1 --workers 1").text


@pytest.mark.parametrize(
    ("text", "importer", "expected"),
    [
        ("TICKS = 50\n", "host/paxos_host", "PROVED impl/paxos"),
        (
            REGISTERS,
            "host/paxos_host",
            r"paxos/\w+\.py:\d+: importing another module changes the code",
        ),
        (REGISTERS, "paxos/__init__", "PROVED impl/paxos"),
        (ADDS_A_BASE, "host/paxos_host", "importing another module changes the code"),
    ],
    ids=["harmless", "by the host", "by the core", "a virtual base"],
)
def test_only_the_cores_own_import_may_change_it(text, importer, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    (tmp_path / "copy/impl/paxos/extra.py").write_text(text)
    with (tmp_path / f"copy/impl/{importer}.py").open("a") as file:
        file.write("from ionian.impl.paxos import extra\n")
    report = copy.ionian("prove impl paxos --nodes 1 --workers 1").text
    assert re.search(expected, report)


@pytest.mark.parametrize(
    ("rounds", "expected"), [("< 5", "only with certain states"), (">= 0", "PARTLY PROVED")]
)
def test_options_that_refuse_each_sample_state_must_refuse_a_restart(rounds, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/paxos/proposer.py", "        self._wait = 0", ONLY_RESTARTS.format(rounds))
    assert expected in copy.ionian("prove impl paxos --call restart --nodes 1 --workers 1").text
