"""Mixins, a switch that is off, and names change no verdict. `relations.py` runs more seeds."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
from relations import COMMANDS, compare
from rewritings import REWRITINGS


def differences(seeds, folder, command=""):
    found = (compare(seed, folder, command) for seed in seeds)
    return [each for each in found if each.differs]


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMANDS)
def test_no_rewriting_changes_the_answer_of_a_command(command, tmp_path):
    first = list(COMMANDS).index(command) * len(REWRITINGS)
    assert differences(range(first, first + len(REWRITINGS)), tmp_path, command) == []


@pytest.mark.parametrize(
    "fault",
    [
        ("model_check.behaviour.lanes.switched_off_values", lambda *_: {}),
        ("spec.language.switches._Setter.empties", lambda *_: False),
    ],
)
def test_a_planted_fault_is_found(fault, tmp_path, monkeypatch):
    monkeypatch.setattr(*fault)
    seeds = range(list(REWRITINGS).index("switch"), 90, len(REWRITINGS))
    assert any(differences([seed], tmp_path, "check") for seed in seeds)
