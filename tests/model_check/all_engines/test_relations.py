"""Other ways to write a spec change no verdict. `relations.py` runs more seeds."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
from relations import COMMANDS, compare
from rewritings import ADDITIONS, REWRITINGS


def differences(seeds, folder, command="", ways=REWRITINGS):
    found = (compare(seed, folder, command, ways) for seed in seeds)
    return [each for each in found if each.differs]


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMANDS)
def test_no_rewriting_changes_the_answer_of_a_command(command, tmp_path):
    first = list(COMMANDS).index(command) * len(REWRITINGS)
    assert differences(range(first, first + len(REWRITINGS)), tmp_path, command) == []


@pytest.mark.slow
@pytest.mark.parametrize(("command", "seeds"), [("check", range(8)), ("bmc", range(8, 11))])
def test_history_a_witness_a_local_and_an_idle_bound_change_no_verdict(command, seeds, tmp_path):
    assert differences(seeds, tmp_path, command, ADDITIONS) == []


@pytest.mark.parametrize(
    "fault",
    [
        ("ionian.model_check.shared.explaining.columns.switched_off_values", lambda *_: {}),
        ("ionian.language.declarations.switches._Setter.empties", lambda *_: False),
    ],
)
def test_an_injected_fault_is_found(fault, tmp_path, monkeypatch):
    monkeypatch.setattr(*fault)
    seeds = range(list(REWRITINGS).index("switch"), 90, len(REWRITINGS))
    assert any(differences([seed], tmp_path, "check") for seed in seeds)
