"""Status 0 needs grounds, the scope that was asked for, and no internal error."""

from dataclasses import replace
from pathlib import Path

import pytest

from ionian import Scope, assert_holds, check
from ionian.model_check.shared.verdicts.gate import Grounds, objection
from ionian.spec.abstract.consensus import Consensus

TRUE_INVARIANT = "\n    @invariant\n    def anywhere(self) -> bool:\n        return True\n"


@pytest.mark.parametrize(
    ("lacking", "reason"),
    [
        ({}, ""),
        ({"has_initial_state": False}, "no initial state was found"),
        ({"checked": ()}, "no property was checked"),
        ({"judged": 0}, "no state was checked"),
        ({"skipped": ("p",)}, "not checked: p"),
        ({"assumed": ("p",)}, "assumed without proof: p"),
        ({"unjudged": 2}, "2 runs got no verdict"),
        ({"asked": Scope(n=3), "searched": Scope(n=2)}, "Scope(n=2) was checked, not Scope(n=3)"),
    ],
)
def test_each_ground_is_needed(lacking, reason):
    assert objection(replace(Grounds(judged=1, unit="state", checked=("q",)), **lacking)) == reason


def test_python_functions_pass_the_same_gate():
    assert check(Consensus(), properties=()).verdict == "inconclusive"
    with pytest.raises(AssertionError, match=r"was checked, not Scope\(value=5\)"):
        assert_holds(Consensus(), Scope(value=5))


def test_liveness_is_checked_or_named(ionian, changed):
    both = changed("passing.py", {"action, inf": "action, invariant, inf"}, TRUE_INVARIANT)
    assert ionian(f"check {both} --symmetry")[0] == 1
    assert ionian(f"check {both} --max-depth 5")[0] == 1
    assert ionian(f"check {both} --symmetry --property anywhere")[0] == 0
    assert " not checked in a bounded search: served" in ionian(f"check {both} --max-depth 0")[1]
    status, text = ionian("check passing.py --max-depth 0")
    assert (status, "INCONCLUSIVE not checked: served" in text) == (3, True)


def test_threads_can_be_set_beside_a_sort_called_worker(ionian):
    assert ionian("check sort_worker.py --worker 3 --workers 1")[0] == 1
    assert ionian("check sort_worker.py --worker 2 --workers 3")[0] == 0


def with_sort(sort, changed):
    return changed("sort_worker.py", {"Worker": sort, "worker=": f"{sort.lower()}="})


def test_an_option_with_two_meanings_is_refused(ionian, changed):
    path = with_sort("Seed", changed)
    status, text = ionian(f"simulate {path} --seed 3")
    assert (status, "write --seeds N for the scope" in text) == (2, True)
    for option in ("--seeds", "--scope-seed"):
        status, text = ionian(f"simulate {path} --seed 4 {option} 3")
        assert status in (1, 3)
        assert "Pool --seeds 3" in text.replace("\\ ", "")


@pytest.mark.parametrize(
    ("sort", "command", "options"),
    [
        ("Run", "simulate {}", "--runs --run"),
        ("Walk", "simulate {}", "--walks --walk"),
        ("Show", "check {}", "--show"),
        ("Depth", "bmc {} --max-depth 4", "--depth --depths"),
        ("Slot", "induct {}", "--slots --slot"),
    ],
)
def test_a_size_keeps_its_name_and_has_one_with_a_prefix(sort, command, options, ionian, changed):
    command = command.format(with_sort(sort, changed))
    for option in (*options.split(), f"--scope-{sort.lower()}"):
        status, text = ionian(f"{command} {option} 3")
        assert status in (1, 3)
        assert f"Pool --{sort.lower()}s 3" in text.replace("\\ ", "")


def test_a_size_under_two_names_is_refused(ionian, changed):
    status, text = ionian(f"simulate {with_sort('Step', changed)} --step 3 --steps 40")
    assert (status, "--steps and --step each give the size of `step`" in text) == (2, True)


def test_an_internal_error_has_a_status_of_its_own(monkeypatch, ionian):
    monkeypatch.setattr("ionian.checks.scope_search.check", lambda *_, **__: 1 / 0)
    status, text = ionian("check consensus")
    assert (status, "Traceback" in text, "Please report it" in text) == (4, False, True)
    assert "ZeroDivisionError" in Path(text.split()[-1]).read_text()
