"""Commands whose verdict is easy to get wrong. Each file in `cases/` says what happens in it."""

import pytest

from ionian.checks.conclusion import CONTRADICTION
from ionian.cli.main import run
from ionian.report.model_checking.cross_check import MISSED

STATUS = {
    "trace validate members_grow.ndjson": 1,
    "trace validate commit_before_write.ndjson": 1,
    "trace validate false_acknowledgement.ndjson": 1,
    "trace validate restart_loses_commit.ndjson": 1,
    "trace validate two_leaders.ndjson": 1,
    "trace validate ok_mid_run.ndjson": 0,
    "check deaf_receiver.py": 3,
    "check guard_after_sum.py": 1,
    "check edge_symmetry.py --symmetry": 1,
    "bmc edge_symmetry.py --max-depth 4": 1,
    "check variant_no_decorator.py:Careless": 1,
    "prove variant_no_decorator.py:Careless": 1,
    "check mixin_action.py": 1,
    "check function_twice.py": 1,
    "prove function_twice.py": 1,
    "check constant_rebound.py": 1,
    "check sort_worker.py --workers 3": 1,
    "prove among_quorums.py": 1,
    "prove ring_wraps.py": 1,
    "prove no_initial_state.py": 3,
    "bmc no_initial_state.py --max-depth 3": 2,
    "prove only_liveness.py": 3,
    "prove below_zero.py --property never_negative": 3,
    "induct induct_slots.py": 1,
    "check eager_stale_cell.py --eager": 1,
    "check eager_large_sort.py --eager": 1,
    "refine same_record_name.py voting": 1,
    "refine abstract_undefined.py:Shop abstract_undefined.py:Stock": 2,
    "check overflow.py": 1,
    "check beyond_table.py": 1,
    "check map_argument_true.py": 0,
    "refine mapping_by_helper_true.py:Forwards mapping_by_helper_true.py:InOrder": 0,
    "check many_invariants.py": 0,
    "check modulus.py": 0,
    "check named_items.py --engine interpreter": 0,
    "bmc among_numbers.py --max-depth 2": 0,
    "refine two_files.py simple.py": 0,
    "check first_of_set.py --engine interpreter": 1,
    "check field_named_new.py": 1,
    "linearize nanoseconds.ndjson --model register --format ionian": 1,
    "check passing.py --symmetry": 1,
}


@pytest.mark.slow
@pytest.mark.parametrize("command", STATUS)
def test_the_verdict_is_true(command, capsys):
    assert run(command.split()) == STATUS[command]
    said = " ".join(capsys.readouterr().out.split())
    assert [alarm for alarm in (MISSED, CONTRADICTION, "please report") if alarm in said] == []


def test_optimized_code_reads_no_table_beyond_its_end(monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "optimized")
    assert run(["check", "beyond_table.py"]) == 1
