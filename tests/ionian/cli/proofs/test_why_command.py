"""`ionian why` answers on one screen."""

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.prove_liveness.parsing import selected
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.words.wording import summary_of
from ionian.proofs import SHIPPED, find_proof
from ionian.proofs.chapters.terms import FEATURES, TERMS, find_term
from ionian.report.explanations.rule import print_source
from ionian.report.shared.printing import console
from ionian.shipped_proofs.properties import names_of
from tests.model_check.prove_liveness import fair_locks


@pytest.fixture
def why(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")

    def ask(*words, status=0):
        assert run(["why", *words]) == status
        return "".join(capsys.readouterr())

    return ask


@pytest.mark.parametrize(
    "spec",
    [pytest.param("paxos", marks=pytest.mark.slow), pytest.param("raft", marks=pytest.mark.long)],
)
def test_every_answer_fits_and_only_source_code_is_cut(why, spec):
    for meaning in names_of(find_proof(spec)).all:
        lines = why(meaning.name, "--spec", spec).splitlines()
        assert 0 < len(lines) <= 22, meaning.name
        assert max(map(len, lines)) <= 80, meaning.name
        if meaning.kind in ("property", "lemma", "rule", "run"):
            assert "more lines" not in lines[-1], meaning.name


@pytest.mark.parametrize(
    ("words", "part"),
    [
        (["Leader", "Completeness"], "spec/raft.py:"),
        (["log", "match"], "Log Matching (Raft"),
        (["agreement"], "spec/paxos.py:"),
        ([], "election_safety"),
        (["paxos"], "next: ionian why agreement --spec paxos"),
    ],
)
def test_the_name_chooses_the_proof(why, words, part):
    assert part in why(*words)


def test_the_list_has_actions_features_and_terms(why):
    brief, full = (" ".join(why(*words).split()) for words in ([], ["--full"]))
    assert [name for name in ("become_leader", "PreVote", "batching") if name not in brief] == []
    assert [term.name for term in (*TERMS, *FEATURES) if term.name not in full] == []
    assert "more lines" not in brief


def test_source_is_wrapped_by_sentences_and_between_strings(capsys):
    source = [
        "# " + "word " * 9 + "and",
        "# then.",
        "# Next.",
        'require(a_long_name, rule="a b c")',
    ]
    print_source(console(width=33), source)
    assert capsys.readouterr().out.splitlines() == [
        "  # word word word word word word",
        "  # word word word and then.",
        "  # Next.",
        "  require(a_long_name,",
        '      rule="a b c")',
    ]


@pytest.mark.slow
def test_a_property_of_a_feature_names_its_chapter(why):
    assert "chapter: " in why("no_stale_read").splitlines()[-1]


def test_a_term_of_the_paper_leads_to_the_claims_about_it(why):
    shown = why("leader")
    for name in ("leader_completeness", "leader needs a majority", "leader's commit", "role"):
        assert name in shown
    assert "used by" not in shown
    assert "vote once per term" in why("vote")
    assert why("Vote").startswith("Vote  (")
    assert why("follower").startswith("`follower` belongs to the variable `role`")
    assert why("log").endswith("next: ionian why log_matching\n")


def test_a_cut_answer_counts_the_lines_that_full_adds(why):
    *shown, last = why("handle_append_entries").splitlines()
    whole = why("handle_append_entries", "--full").splitlines()
    assert shown == whole[:21]
    assert last.startswith(f"... {len(whole) - 21} more lines")


@pytest.mark.slow
def test_a_typo_gets_the_nearest_name_of_either_protocol(why):
    assert "did you mean `agreement`?" in why("agrement", status=2)
    assert "did you mean `log_matching`?" in why("log maching", status=2)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "part"),
    [
        (["agreement", "--stats"], "The place of agreement in the proof"),
        (["has_voted", "--liveness", "--timeout", "100"], "Z3 proves"),
        (["--liveness"], "stage 1"),
    ],
)
def test_the_full_answer_has_more_parts(capsys, words, part):
    assert run(["why", *words, "--spec", "paxos", "--full"]) == 0
    assert part in capsys.readouterr().out


@pytest.mark.slow
def test_a_name_chooses_the_liveness_proof(why):
    assert "next: ionian why choice --spec paxos --liveness" in why("paxos", "--liveness")
    assert "proofs/paxos/liveness.py:" in why("choice", "--liveness")
    assert "did you mean `choice`" in why("choise", "--liveness", status=2)


@pytest.mark.slow
def test_an_open_liveness_proof_says_so_before_the_answer_is_cut(why):
    name, spec = selected(fair_locks.Lock)[0].name, f"{fair_locks.__file__}:Lock"
    answer = why(name, "--liveness", "--spec", spec, status=3)
    assert "is not proved" in answer
    assert len(answer.splitlines()) <= 22


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "parts"),
    [
        (["Leader Completeness"], ["induction hypothesis (claim 4)", "self.commit_terms[i] <"]),
        (["agreement"], ["by the induction hypothesis", "if self.chosen_in(c, w)"]),
        (["promises_bind"], ["self.below(self.max_bal[m.acceptor], m.ballot) for m in"]),
    ],
)
def test_full_has_the_induction_and_the_formula(why, words, parts):
    shown = " ".join(why(*words, "--full").split())
    assert [part for part in (*parts, "chapter: proofs/chapters/") if part not in shown] == []


@pytest.mark.slow
def test_stats_has_the_formula_of_each_claim(why):
    assert "no_vote_below_a_promise, as a formula:" in why("agreement", "--stats")


@pytest.mark.parametrize(
    "term",
    [pytest.param(t, id=t.name, marks=pytest.mark.slow if n else ()) for n, t in enumerate(TERMS)],
)
def test_a_term_of_the_chapters_gets_its_meaning_and_its_chapter(why, term):
    shown = " ".join(why(term.name).split())
    assert shown.startswith(f"{term.name} {term.says} chapter: {term.chapter}")


@pytest.mark.slow
def test_a_learner_has_both_meanings(why, tmp_path):
    shown = why("learner", "--json", str(tmp_path / "term.json"))
    assert re.findall(r"In (\w+), a node", shown) == ["Paxos", "Raft"]
    assert "In Raft" in (tmp_path / "term.json").read_text()
    assert re.findall(r"In (\w+), a node", why("learner", "--spec", "paxos")) == ["Paxos"]


def test_a_majority_is_not_said_to_be_enough_for_a_commit(why):
    shown = " ".join(why("commit needs a majority").split())
    assert "only if a majority holds it. That is enough only for an entry of its own term" in shown


def test_a_term_in_another_form_or_another_proof(why, tmp_path):
    assert why("Inductive-Invariants", "--spec", "voting").startswith("inductive invariant\n")
    assert "def choosable(" in why("choosable", "--full")
    assert why("a CTI", "--json", str(tmp_path / "term.json")).startswith("counterexample to")
    assert '"chapter": "proofs/chapters/1-' in (tmp_path / "term.json").read_text()


@pytest.mark.parametrize(
    "spec", [pytest.param(s, marks=() if s == "raft" else pytest.mark.long) for s in SHIPPED]
)
def test_an_action_means_what_its_spec_says(spec):
    said = {m.name: m.says for m in names_of(find_proof(spec)).all if m.kind == "action"}
    in_spec = {action.name: summary_of(action.doc) for action in find_protocol(spec).ir.actions}
    assert {name: said[name] for name in in_spec} == in_spec


def test_what_a_proof_records_comes_after_the_spec(why):
    titles = re.findall(r"^(\w[\w ]*)  \((\w+)/", why("become_leader", "--full"), re.MULTILINE)
    assert titles == [("become_leader", "spec"), ("The proof also records", "proofs")]


def test_each_feature_of_the_implementation_is_a_term():
    page = (Path(__file__).parents[4] / "docs/explanation/implementation.md").read_text("utf-8")
    features = [*re.findall(r"^\| \[(.*?)\]", page, re.MULTILINE), "Membership changes", "leases"]
    assert len(features) > 10
    assert [name for name in features if find_term(name) is None] == []
    anchors = [title.lower().replace(" ", "-") for title in re.findall(r"(?m)^#+ (.*)", page)]
    assert {term.chapter.partition("#")[2] for term in FEATURES} <= set(anchors)


@pytest.mark.slow
def test_a_feature_names_its_page_its_actions_and_its_rules(why):
    for term in (*FEATURES, *(term for term in TERMS if term.actions)):
        shown = " ".join(why(term.name).split())
        parts = (term.says, term.chapter, *term.actions, *term.rules, *term.properties)
        assert [part for part in parts if part not in shown] == [], term.name


@pytest.mark.parametrize(
    ("one", "many"),
    [
        ("majority", "majorities"),
        pytest.param("lease", "leases", marks=pytest.mark.slow),
        ("crash", "crashes"),
    ],
)
def test_singular_and_plural_get_one_answer(why, one, many):
    assert why(many).replace(f"`{many}`", f"`{one}`") == why(one)
