"""Small variants, as users write them, get their true answers from the whole `ionian check`.

`designs/` has ideas that a designer might try, and `extensions/` has larger ones, most of which
lose the shipped proof. `regressions/` has edits of a kind that once got a wrong verdict, or none.
To add a case, add a file whose docstring is as `answers.py` describes.
"""

import pytest

from tests.ordinary_edits.answers import Answer, assert_right, check, family_of, names_in, read, run
from tests.ordinary_edits.neutral_changes import (
    ADDITIONS,
    with_addition,
    with_class_name,
    with_other_container,
)

pytestmark = pytest.mark.needs("limits")

CORRECT = "regressions/paxos_exact_promise"
UNSAFE = "regressions/paxos_one_empty_report"
UNSAFE_BEYOND_THE_SCOPES = "regressions/paxos_three_empty_reports"
STUCK = "regressions/paxos_votes_once"

IN_EVERY_TURN = ("regressions/paxos_added_invariant", UNSAFE, STUCK)
"""These take seconds, but have no marker, so that CI always runs a whole check of each answer."""

EXTENSIONS = names_in("extensions")

OFTEN_COMBINED = (CORRECT, STUCK)
RARELY_COMBINED = (
    UNSAFE,
    UNSAFE_BEYOND_THE_SCOPES,
    "designs/multi_paxos_one_slot_at_a_time",
    "designs/multi_paxos_established_leader",
    "regressions/multi_paxos_keeps_its_value",
    "designs/raft_one_entry_per_request",
    "designs/raft_longest_log_wins",
    "designs/raft_ignores_refusals",
)


def case(name, *others, marks=None):
    if marks is None:
        marks = pytest.mark.long if family_of(name) == "raft" else pytest.mark.slow
    return pytest.param(name, *others, marks=marks, id="-".join((name, *others)))


@pytest.mark.parametrize(
    "name",
    [
        *(
            case(name, marks=() if name in IN_EVERY_TURN else None)
            for name in names_in("designs") + names_in("regressions")
        ),
        *(case(name, marks=pytest.mark.long) for name in EXTENSIONS),
    ],
)
def test_a_variant_gets_its_answer(name, tmp_path):
    variant = read(name)
    assert_right(check(variant, tmp_path), variant)


def suggested(name, folder):
    options = ("--suggest", "--workers", "1", "--max-time", "3000")  # the machine may be busy
    return run(read(name), folder, "prove", *options)


@pytest.mark.long
@pytest.mark.parametrize("name", [name for name in EXTENSIONS if read(name).has_repair])
def test_a_lost_proof_is_repaired(name, tmp_path):
    done = suggested(name, tmp_path)
    assert done.stdout.startswith("This repairs ")
    # A correct edit may no longer refine the abstract spec.
    assert {0: "\nPROVED  ", 3: "all that a check requires is proved"}[
        done.returncode
    ] in done.stdout


@pytest.mark.long
@pytest.mark.parametrize("name", [n for n in EXTENSIONS if read(n).answer is Answer.UNSAFE])
def test_an_unsafe_edit_gets_its_run_or_no_repair(name, tmp_path):
    done = suggested(name, tmp_path)
    assert {1: "\nVIOLATED  ", 3: "\nNOT PROVED  not repaired"}[done.returncode] in done.stdout


@pytest.mark.parametrize("name", [case(CORRECT), case(UNSAFE), case(STUCK)])
def test_a_second_worker_keeps_the_answer(name, tmp_path):
    variant = read(name)
    assert_right(check(variant, tmp_path, workers=2), variant)


@pytest.mark.parametrize("addition", ADDITIONS)
@pytest.mark.parametrize(
    "name",
    [
        *(case(name) for name in OFTEN_COMBINED),
        *(case(name, marks=pytest.mark.long) for name in RARELY_COMBINED),
    ],
)
def test_an_addition_keeps_the_answer(name, addition, tmp_path):
    variant = with_addition(read(name), addition)
    assert_right(check(variant, tmp_path), variant)


@pytest.mark.parametrize(
    ("name", "variable"),
    [
        case("designs/paxos_nacks", "abandoned"),
        case("designs/paxos_no_preemption", "waiting"),
        case("designs/raft_leads_once", "has_led"),
        case("regressions/commit_forgets_its_decision", "ready"),
        case("regressions/paxos_crash_stop", "dead"),
        case("regressions/paxos_leader_for_life", "leading"),
        case("regressions/paxos_repaired_proof", "spent"),
    ],
)
def test_a_set_and_a_map_of_booleans_get_the_same_answer(name, variable, tmp_path):
    variant = with_other_container(read(name), variable)
    assert_right(check(variant, tmp_path), variant)


@pytest.mark.parametrize(
    ("name", "earlier"),
    [
        case(CORRECT, STUCK),
        case(STUCK, CORRECT),
        case(UNSAFE, CORRECT),
        case(UNSAFE_BEYOND_THE_SCOPES, CORRECT),
        case(CORRECT, UNSAFE_BEYOND_THE_SCOPES, marks=pytest.mark.long),
        case(
            "regressions/multi_paxos_keeps_its_value",
            "designs/multi_paxos_one_slot_at_a_time",
            marks=pytest.mark.long,
        ),
        case("designs/raft_ignores_refusals", "designs/raft_one_entry_per_request"),
        case("designs/raft_commit_notice", "designs/raft_resignation"),
    ],
)
def test_the_cache_of_an_earlier_edit_keeps_the_verdict(name, earlier, tmp_path):
    # As when a user edits one file: only the contents tell the two apart.
    before, variant = (with_class_name(read(edit), "Edited") for edit in (earlier, name))
    check(before, tmp_path / "used")
    assert any(path.is_file() for path in (tmp_path / "used/cache/obligations").rglob("*"))
    cached = check(variant, tmp_path / "used")
    assert_right(cached, variant)
    assert cached == check(variant, tmp_path / "fresh", caches_obligations=False)
