"""One view of each rule: the paper, the spec, the code, the lemmas, and the run without it."""

import json
import re
from dataclasses import replace
from functools import cache

import pytest

from ionian.cli.main import run
from ionian.generate import rule_pages as pages
from ionian.generate.lemma_pages import FOLDER
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import shipped_proof
from ionian.shipped_proofs.rules import runs
from ionian.shipped_proofs.rules.card import card, cards
from ionian.shipped_proofs.rules.excerpts import ROOT
from tests.proofs.test_why import OWN

pytestmark = pytest.mark.inside

CLAMP = "clamp the leader's commit index"


@cache
def needs_of(name):
    return Needs(shipped_proof(name))


def printed(capsys, monkeypatch, *arguments, status=0):
    monkeypatch.setenv("COLUMNS", "80")
    assert run(["why", "--full", "--spec", *map(str, arguments)]) == status
    found = capsys.readouterr()
    return found.out + found.err


def test_each_rule_has_a_stored_run():
    wanted = [(name, rule) for name in runs.SPECS for rule in runs.own_rules(find_protocol(name))]
    assert sorted((run.spec, run.rule) for run in runs.stored()) == sorted(wanted), (
        "run: python -m ionian.generate"
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", pages.PAGES)
def test_a_page_is_up_to_date(name):
    is_current = pages.page(name) == (FOLDER / pages.file_of(name)).read_text(encoding="utf-8")
    assert is_current, "run: python -m ionian.generate"


@pytest.mark.long
@pytest.mark.parametrize("stored", runs.stored(), ids=lambda run: f"{run.spec}: {run.rule}")
def test_the_stored_lemmas_are_the_first_false_ones(stored):
    assert stored.broken_lemmas
    assert replace(stored, breaking_action="", broken_lemmas=[]).with_lemmas() == stored, (
        "run: python -m ionian.generate"
    )


def test_a_run_that_no_longer_violates_is_not_shown():
    stored = runs.counterexample(shipped_proof("paxos"), "keep the promise")
    assert stored.replay().violates == "agreement"
    assert replace(stored, steps=stored.steps[:-1]).replay() is None
    assert replace(stored, steps=stored.steps[1:]).replay() is None
    assert replace(stored, rule="one value per ballot").replay() is None


def test_a_card_of_paxos_has_all_parts_and_shows_the_files_as_they_are():
    for found in cards(needs_of("paxos")):
        assert found.spec or found.record.is_assumption
        assert found.code
        assert found.breaks
        assert found.run.violates == "agreement"
        for excerpt in (*found.spec, *found.code):
            shown = [line.strip() for line in excerpt.text.splitlines()]
            lines = [line.strip() for line in excerpt.file.read_text().splitlines()]
            assert lines[excerpt.line - 1 :][: len(shown)] == shown


def test_a_rule_of_multi_paxos_does_not_show_the_code_of_paxos():
    found = card(needs_of("multi-paxos"), "keep the promise")
    assert ROOT / "impl" / "paxos" not in {excerpt.file.parent for excerpt in found.code}
    assert found.command == "ionian break multi-paxos --rule keep-the-promise"


@pytest.mark.slow
@pytest.mark.parametrize("name", [CLAMP, "clamp-the-leaders-commit-index"])
def test_why_shows_all_but_the_run_on_one_screen(capsys, monkeypatch, tmp_path, name):
    text = printed(capsys, monkeypatch, "raft", name, "--json", tmp_path / "rule.json")
    screen = " ".join(" ".join(text.splitlines()[-23:]).split())
    assert max(map(len, text.splitlines())) <= 80
    assert text.startswith("Run: without the rule, 16 steps violate state_machine_safety.")
    assert "Spec: store (spec/raft.py:" in screen
    assert "node.commit_to(min(m.leader_commit, match_index))" in screen
    assert "a step of handle_append_entries breaks state_machine_safety" in screen
    assert "(Raft, Figure 2, AppendEntries, rule 5)" in screen
    written = json.loads((tmp_path / "rule.json").read_text())
    assert (written["rule"], len(written["steps"])) == (CLAMP, 16)
    assert written["code_lines"][0]["place"].startswith("impl/raft/follower.py:")


def test_a_misspelled_rule_gets_the_nearest_one(capsys, monkeypatch):
    text = printed(capsys, monkeypatch, "paxos", "keep the promis", status=2)
    assert "has no rule `keep the promis`; did you mean `keep the promise`?" in " ".join(
        text.split()
    )


def test_a_users_rule_is_explained_by_its_comment_also_after_formatting(
    capsys, monkeypatch, tmp_path
):
    guard = '        require(self.free, rule="grant only a free lock")\n'
    spread = (
        "        # Two [bold]grants would make two holders.\n"
        '        require(\n            self.free,\n            rule="grant only a free lock",\n'
        "        )\n"
    )
    (tmp_path / "lock.py").write_text(OWN.replace(guard, spread))
    text = printed(capsys, monkeypatch, tmp_path / "lock.py", "grant only a free lock")
    assert "  # Two [bold]grants would make two holders.\n  require(\n      self.free,\n" in text
    assert re.findall(r"^(\w+): ", text, re.MULTILINE) == ["Spec", "Rule", "next"]
    words = [word for word in text.split() if word != "\\"]  # the path decides where it wraps
    assert words[-2:] == ["--rule", "grant-only-a-free-lock"]
