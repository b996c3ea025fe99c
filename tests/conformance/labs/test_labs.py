"""Correct solutions pass, and each known mistake fails in its own stage, under its rule."""

import re

import pytest

from ionian import assert_stage
from ionian.cli.main import run
from ionian.conformance.labs import raft_spec
from ionian.conformance.labs.stages import PROOF, STAGES, stage_named
from tests.conformance.labs.lab_edits import DETAILS, MISTAKES, PAXOS_STYLES, RAFT_STYLES
from tests.conformance.labs.lab_files import SKELETONS, report_on, write
from tests.seeds import shifted

pytestmark = [pytest.mark.slow, pytest.mark.inside]
STYLES = [("raft", *each) for each in RAFT_STYLES.items()]
STYLES += [("paxos", *each) for each in PAXOS_STYLES.items()]
with_each_style = pytest.mark.parametrize(
    ("lab", "edits"), [pytest.param(lab, edits, id=name) for lab, name, edits in STYLES]
)


def stages_of(lab):
    return [stage.name for stage in STAGES if stage.lab == lab and stage is not PROOF]


@pytest.mark.parametrize("lab", ["raft", "paxos"])
def test_a_solution_passes_the_last_stage(lab, tmp_path):
    assert_stage(write(tmp_path, lab), stages_of(lab)[-1])


@with_each_style
def test_another_style_passes_the_first_runs(lab, edits, tmp_path, few_runs):
    assert_stage(write(tmp_path, lab, edits), stages_of(lab)[-1])


@pytest.mark.long
@with_each_style
def test_another_style_passes_each_stage(lab, edits, tmp_path):
    for stage in stages_of(lab):
        assert_stage(write(tmp_path, lab, edits), stage, seed=abs(shifted(1)))


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_under_its_rule(name, tmp_path, unshortened):
    stage, rule, edits = MISTAKES[name]
    report = report_on(write(tmp_path, stage_named(stage).lab, edits), stage)
    assert f"Rule: {rule}" in report
    assert re.search(DETAILS.get(name, ""), report), report
    assert not re.search(r"\b(append_entries|request_vote)", report)


@pytest.mark.parametrize(
    ("style", "words"),
    [
        ("creates a field in a handler", r"py:\d+: .* needs it to be created .* INCONCLUSIVE"),
        ("tallies in lists", r"py:\d+: .* the proof needs `votes` to be .* INCONCLUSIVE"),
    ],
)
def test_the_proof_refuses_fields_that_it_cannot_see(style, words, tmp_path, unshortened, few_runs):
    assert re.search(words, report_on(write(tmp_path, "paxos", PAXOS_STYLES[style]), "proof"))


@pytest.mark.long
def test_the_added_steps_are_safe_in_the_scope_of_figure_8():
    assert run(["check", f"{raft_spec.__file__}:LabRaft", "--terms", "4", "--workers", "1"]) == 0


@pytest.mark.long
@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_passes_the_stage_before_and_keeps_its_rule_in_a_short_run(name, tmp_path):
    stage, rule, edits = MISTAKES[name]
    file = write(tmp_path, stage_named(stage).lab, edits)
    for earlier in stage_named(stage).so_far[-2:-1]:
        assert_stage(file, earlier.name)
    assert f"Rule: {rule}" in report_on(file, stage)


def test_elections_need_no_later_handler(tmp_path, few_runs):
    file = write(tmp_path, "raft", handlers="election")
    assert_stage(file, "elections")
    assert "Node.on_command is unfinished" in report_on(file, "figure-8")


@pytest.mark.parametrize(
    "name",
    ["does not save its vote", "commits an old entry", "reuses its ballot", "believes one vote"],
)
def test_a_stage_does_not_demand_the_next(name, tmp_path, few_runs):
    earlier = stage_named(MISTAKES[name].stage).so_far[-2]
    assert_stage(write(tmp_path, earlier.lab, MISTAKES[name].edits), earlier.name)


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_an_empty_or_idle_solution_fails(stage, tmp_path, unshortened):
    skeleton, file = SKELETONS / f"my_{stage.lab}.py", tmp_path / "mine.py"
    first = stage.so_far[0].handlers[0]
    assert f"{first} is unfinished" in report_on(skeleton, stage.name)
    file.write_text("")
    assert "has no method" in report_on(file, stage.name)
    file.write_text(skeleton.read_text().replace("  ...", "  pass"))
    assert "DIVERGES" in report_on(file, stage.name)


def test_a_seed_determines_the_report(tmp_path, unshortened):
    file = write(tmp_path, "paxos", MISTAKES["hides its vote"].edits)
    first, again, other = (report_on(file, "acceptor", s).split("DIVERGES")[0] for s in (1, 1, 2))
    assert first == again != other
