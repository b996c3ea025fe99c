"""The chapters show the present source, and their commands print what is shown."""

import json
import re
import shlex
from itertools import pairwise

import networkx as nx
import pytest

from ionian.cli.main import run
from ionian.generate.chapters import FOLDER, filled
from ionian.model_check.explain_proofs.stored_runs import take
from ionian.proofs import shipped_proof
from ionian.proofs.chapters.terms import TERMS, find_term
from ionian.proofs.raft.one_page.runs import BY_NAME
from ionian.shipped_proofs.catalogue import anchor
from ionian.shipped_proofs.properties import BY_SPEC
from tests.docs.pages import assert_shown, transcripts
from tests.proofs.test_properties import graph_of

ROOT = FOLDER.parents[1]
PAGES = sorted(FOLDER.glob("*.md"))
TEXTS = {page: page.read_text(encoding="utf-8") for page in PAGES}
each_page = pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)


@pytest.mark.slow
@each_page
def test_the_formulas_and_tables_are_up_to_date(page):
    is_current = filled(page) == TEXTS[page]
    assert is_current, "run: python -m ionian.generate"
    prose = re.sub(r"<!-- include.*?<!-- end -->", "", TEXTS[page], flags=re.DOTALL)
    assert "```python" not in prose


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "shown"),
    [pytest.param(*found, id=found[0]) for page in PAGES for found in transcripts(page)],
)
def test_a_command_prints_what_is_shown(command, shown, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.chdir(ROOT)
    words = shlex.split(command)
    is_open = words[0] == "prove" and "\nPROVED" not in shown
    alone = ["--workers", "1"] if words[0] == "prove" else []
    assert run([*words, *alone]) == (3 if is_open else 0)
    assert_shown(shown, capsys.readouterr().out)


@each_page
def test_a_chapter_ends_with_an_exercise_whose_answer_has_a_command(page):
    heading, _, exercise = TEXTS[page].rpartition("\n## ")[2].partition("\n")
    assert heading == "Exercise"
    assert exercise.partition("<details>")[2].count("\n$ ionian ") == 1


@pytest.mark.slow
@pytest.mark.parametrize("page", [PAGES[0], PAGES[3]], ids=lambda page: page.stem)
def test_the_answer_places_each_choice_as_the_run_does(page, tmp_path):
    question, answer = TEXTS[page].rpartition("\n## ")[2].split("<details>")
    first, then, never = (
        re.search(rf"{w}\s`(\w+)`", answer)[1] for w in ("First", "Then", "Never")
    )
    assert set(re.findall(r"`(\w+_\w+)`", question)) == {first, then, never}
    file = tmp_path / "answer.json"
    assert run([*shlex.split(transcripts(page)[-1][0]), "--json", str(file)]) == 0
    fallen = [fall["lemma"] for fall in json.loads(file.read_text())["dominoes"]]
    assert (fallen[0], fallen[-1]) == (first, then)
    assert never not in fallen


@pytest.mark.slow
def test_only_the_slice_stays_correct_without_the_consistency_check(tmp_path):
    file = tmp_path / "answer.json"
    assert run([*shlex.split(transcripts(PAGES[1])[-1][0]), "--json", str(file)]) == 0
    steps = {fall["lemma"]: fall["step"] for fall in json.loads(file.read_text())["dominoes"]}
    assert steps["logs_follow_leaders"] == steps["log_matching"]
    assert "append_entries_are_slices" not in steps


@pytest.mark.parametrize("spec", BY_SPEC)
def test_the_chapters_link_every_rule_and_the_records_link_the_chapters(spec):
    text = "".join(TEXTS.values())
    for _, rule in shipped_proof(spec).ir.rules:
        assert f'["{rule}"](../{spec}/rules.md#{anchor(rule)})' in text
    for record in BY_SPEC[spec]:
        assert record.title.lower() in " ".join(TEXTS[ROOT / record.chapter].lower().split())


@each_page
def test_why_knows_exactly_the_terms_that_a_chapter_defines(page):
    prose = re.sub(r"```.*?```", "", TEXTS[page], flags=re.DOTALL)
    in_italics = re.findall(r"(?<!\*)\*(\w[^*]*)\*(?!\*)", prose)
    assert set(map(find_term, in_italics)) == {t for t in TERMS if ROOT / t.chapter == page}


@pytest.mark.slow
def test_the_stages_add_the_lemmas_of_the_real_proof_in_the_order_of_the_chapter():
    from ionian.proofs.chapters import elections

    stages = [getattr(elections, f"Stage{number}") for number in range(1, 9)]
    names = [{stated.name for stated in stage.ir.properties} for stage in stages]
    added = [name for before, after in pairwise(names) for name in after - before]
    shown = re.findall(r"include: source raft (\w+)", TEXTS[PAGES[0]])
    assert shown == ["election_safety", *added]
    assert set(added) == nx.descendants(graph_of("raft"), "election_safety")


@pytest.mark.slow
@pytest.mark.parametrize(("name", "can_win"), [("lost", True), ("kept", False)])
def test_n2_wins_term_4_unless_an_entry_of_term_3_is_committed(name, can_win):
    scenario = BY_NAME[name]
    cluster = shipped_proof("one-page-raft")(scenario.scope)
    steps = [step for step in scenario.steps if not step.startswith("commit") and "t=4" not in step]
    last = take(cluster, steps).states[len(steps)]
    enabled = [str(step) for step, _ in cluster.successors(last)]
    assert any(step.startswith("elect(n=n2") for step in enabled) == can_win
    assert any(step.startswith("commit") for step in enabled) != can_win
