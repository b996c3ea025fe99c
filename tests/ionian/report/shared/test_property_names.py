"""A passing verdict names what holds, and leaves the engine to `--stats`."""

import pytest

from ionian.cli.main import run
from ionian.report.shared.property_names import in_order
from ionian.spec.raft import Raft

FIGURE_3 = (
    "election_safety, leader_append_only, log_matching, leader_completeness, state_machine_safety"
)
RAFT = "raft --nodes 1 --terms 1 --index 1"
VARIANT = """
from ionian import invariant
from ionian.spec.raft import Node, Raft

class Mine(Raft):
    @invariant
    def terms_exist(self) -> bool:
        return all(self.current_term[n] >= 0 for n in Node)
"""


@pytest.fixture
def ionian(capsys):
    def report(words):
        assert run(words.split()) == 0
        return " ".join(capsys.readouterr().out.split())

    return report


def test_the_paper_comes_first_and_full_has_every_sentence(ionian):
    command = f"check {RAFT} --engine interpreter"
    others = f"{len(Raft.ir.safety_properties) - 5} more (--full lists all)"
    assert f" {FIGURE_3} and {others} " in ionian(command).partition("HOLDS")[2]
    full = ionian(f"{command} --full").partition("HOLDS")[2]
    for stated in Raft.ir.safety_properties:
        assert f"{stated.name}: {' '.join(stated.doc.split()[:4])}" in full


def test_only_what_was_checked_is_named(ionian):
    report = ionian(f"check {RAFT} --engine interpreter --property log_matching")
    assert "; certified scope: " in report
    assert " checked: log_matching never reached: " in report


@pytest.mark.slow
def test_a_property_of_the_user_follows_those_of_the_paper(load_spec):
    spec = load_spec(VARIANT).Mine
    found = in_order(spec, [stated.name for stated in spec.ir.safety_properties])
    assert ", ".join(stated.name for stated in found[:6]) == f"{FIGURE_3}, terms_exist"


@pytest.mark.slow
@pytest.mark.parametrize("command", ["bmc consensus --max-depth 2", "induct consensus"])
def test_the_checks_with_z3_name_the_properties(ionian, command):
    assert " agreement" in ionian(command).partition("HOLDS")[2]


@pytest.mark.slow
def test_words_about_the_engine_need_stats(ionian):
    command = "check raft --nodes 2 --terms 1 --index 1 --workers 1"
    plain, stats = ionian(command), ionian(f"{command} --stats")
    for word in ("boxes", "--no-eager"):
        assert word in stats
        assert word not in plain
    assert "; certified" in plain
    assert "not covered: larger scopes, deadlocks" in plain
