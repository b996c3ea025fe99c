"""The chapters show the present source, and their commands print what is shown."""

import importlib
import re
import shlex
from itertools import pairwise

import networkx as nx
import pytest

from ionian.cli.main import run
from ionian.generate.chapters import FOLDER, filled
from ionian.model_check.explain_proofs.definitions import defined
from ionian.model_check.explain_proofs.stored_runs import take
from ionian.proofs import shipped_proof
from ionian.proofs.chapters import split_votes
from ionian.proofs.chapters.runs import RUNS, model_named
from ionian.proofs.chapters.terms import TERMS, find_term
from ionian.proofs.raft.one_page.runs import BY_NAME
from ionian.shipped_proofs.catalogue import anchor
from ionian.shipped_proofs.properties import BY_SPEC
from tests.docs.pages import assert_shown, transcripts
from tests.model_check.prove.smt_lib.same_formulas import answer_of_z3
from tests.proofs.test_properties import graph_of

pytestmark = pytest.mark.inside

ROOT = FOLDER.parents[1]
PAGES = sorted(FOLDER.glob("*.md"))
TEXTS = {page: page.read_text(encoding="utf-8") for page in PAGES}
each_page = pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)


def is_long(command):
    """The solution of each chapter's exercise repeats these proofs, in the second tier."""
    is_repeated = re.search(r"prove \S+:(MembershipProof|ReadIndex|ProgressProof)", command)
    return is_repeated or command.startswith('break raft --rule "commit only')


@pytest.mark.slow
@each_page
def test_the_formulas_and_tables_are_up_to_date(page):
    is_current = filled(page) == TEXTS[page]
    assert is_current, "run: python -m ionian.generate"
    prose = re.sub(r"<!-- include.*?<!-- end -->", "", TEXTS[page], flags=re.DOTALL)
    # test_exercises.py runs the code in the exercise.
    assert "```python" not in prose.partition("\n## Exercise\n")[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "shown"),
    [
        pytest.param(command, shown, id=command, marks=pytest.mark.long if is_long(command) else ())
        for page in [FOLDER.parent / "README.md", *PAGES]
        for command, shown in transcripts(page)
        if "/exercises/" not in command
    ],
)
@pytest.mark.usefixtures("brief_cross_check")
def test_a_command_prints_what_is_shown(command, shown, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.chdir(ROOT)
    words = shlex.split(command)
    is_open = words[0] == "prove" and "\nPROVED" not in shown
    alone = ["--workers", "1"] if words[0] == "prove" else []
    is_violated = words[0] == "check" and "\nVIOLATED" in shown
    assert run([*words, *alone]) == (3 if is_open else int(is_violated))
    assert_shown(shown, capsys.readouterr().out)


@each_page
def test_a_chapter_ends_with_the_paper_its_sources_and_an_exercise(page):
    headings = re.findall(r"^## (.*)", TEXTS[page], flags=re.MULTILINE)
    assert headings[-3:] == ["The paper's argument", "Sources", "Exercise"]


@pytest.mark.slow
@each_page
def test_each_action_that_a_chapter_names_has_been_shown(page):
    specs = ("raft", "one-page-raft", "voting", "paxos")
    actions = {action.name for spec in specs for action in shipped_proof(spec).ir.actions}
    actions |= {a.name for shown in RUNS.values() for a in model_named(shown.model).ir.actions}
    named = actions.intersection(re.findall(r"`(\w+)`", TEXTS[page]))
    so_far = "".join(text for other, text in TEXTS.items() if other <= page)
    assert named - set(re.findall(r"^def (\w+)\(", so_far, flags=re.MULTILINE)) == set()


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
    spec = "paxos" if "paxos" in page.name else "raft"
    found = {find_term(name, spec) for name in in_italics}
    assert found == {t for t in TERMS if ROOT / t.chapter == page}


@pytest.mark.slow
def test_the_stages_add_the_lemmas_of_the_real_proof_in_the_order_of_the_chapter():
    from ionian.proofs.chapters import elections

    stages = [getattr(elections, f"Stage{number}") for number in range(1, 9)]
    names = [{stated.name for stated in stage.ir.properties} for stage in stages]
    added = [name for before, after in pairwise(names) for name in after - before]
    shown = re.findall(r"include: source (?:raft|elections:Stage6) (\w+)", TEXTS[PAGES[0]])
    assert [*shown, "requests_within_terms"] == ["election_safety", *added]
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


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_chapter_1_shows_a_whole_query_and_what_its_assertions_are_needed_for(
    tmp_path, monkeypatch
):
    monkeypatch.chdir(ROOT)
    text = TEXTS[PAGES[0]]
    (command,) = re.findall(r"(?m)^ionian (prove .* --smt) queries$", text)
    assert run([*command.split(), str(tmp_path), "--workers", "1"]) == 0
    assert f"give {len(list(tmp_path.glob('*.smt2')))} files" in text
    (name,) = set(re.findall(r"\$ z3 queries/(.*)", text))
    query = (tmp_path / name).read_text(encoding="utf-8")
    assert "\n".join(re.findall(r"```lisp\n(.*?)```", text, re.DOTALL)) == query
    assert query.count("; Axiom") == 10
    lemmas = re.findall(r"; Lemma \w+", query)
    assert [lemma.split()[-1] for lemma in lemmas] == [
        "election_safety",
        "one_vote_per_term",
        "leaders_were_elected",
        "counted_votes_were_cast",
    ]
    assert answer_of_z3(query) == "unsat"
    for comment in (*lemmas[1:], "; Axiom: any two quorums"):
        kept = [block for block in query.split("\n\n") if not block.startswith(comment)]
        assert answer_of_z3("\n\n".join(kept)) == "sat", comment


@pytest.mark.parametrize("name", ["election_safety", "log_matching", "leader_completeness"])
def test_a_file_opens_with_its_theorem_and_a_sketch_of_lemmas_that_its_proof_uses(name):
    head = importlib.import_module(f"ionian.proofs.raft.{name}").__doc__
    shown = re.search(r"\n\n((?: {4}.*\n)+)", head)[1]
    stated = defined(shipped_proof("raft"), name).texts[-1].source.partition("return ")[2]
    assert shown.split() == stated.split()
    steps = re.search(r"\n\n(1\. .*?)\n\n", head, re.DOTALL)[1]
    named = set(re.findall(r"`(\w+)`", steps))
    assert len(named) > 5
    assert named <= nx.descendants(graph_of("raft"), name)


@pytest.mark.long
def test_the_last_stage_is_proved():
    assert run(["prove", f"{FOLDER / 'elections.py'}:Stage8", "--workers", "1"]) == 0


@each_page
def test_a_chapter_has_a_command_that_finds_its_bug(page):
    assert any("\nVIOLATED" in shown for _, shown in transcripts(page))


@pytest.mark.parametrize("name", [name for name in RUNS if RUNS[name].without])
def test_a_command_removes_the_rule_of_each_run_that_goes_wrong(name):
    (page,) = (page for page in PAGES if f"model-run {name} " in TEXTS[page])
    (rule,) = RUNS[name].without
    assert any(rule in command and "VIOLATED" in shown for command, shown in transcripts(page))


@pytest.mark.slow
def test_the_table_of_split_votes_is_what_the_code_does():
    assert "\n".join(split_votes.table()) + "\n```" in TEXTS[PAGES[7]]


def test_the_rule_about_timers_keeps_its_former_name():
    found = model_named("progress:Progress").rule_named("timers are slower than messages")
    assert found == "no-timer-fires-during-an-election"


def printed_names():
    names = sorted(set(re.findall(r"^def (\w+)\(self", "".join(TEXTS.values()), re.MULTILINE)))
    names.remove("reset_election_timer")  # a method of the code
    quick = ("current_logs_are_near", "a_leader_is_elected", "has_lease")
    return [pytest.param(name, marks=() if name in quick else pytest.mark.long) for name in names]


@pytest.mark.slow
@pytest.mark.parametrize("name", printed_names())
def test_why_explains_each_formula_that_a_chapter_prints(name, capsys, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    assert run(["why", name]) == 0
    assert re.search(rf"\b{name.replace('_', '[ _]')}\b", capsys.readouterr().out, re.IGNORECASE)
