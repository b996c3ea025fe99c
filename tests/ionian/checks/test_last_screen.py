"""A failure ends with its verdict, the user's line and the next step, and is not kept back."""

import pytest

from ionian.cli.main import run
from ionian.model_check.explore.search.walks import on_their_own
from ionian.model_check.prove import for_a_check
from tests.ionian.checks.proved_locks import FREE, LOCK, WEAK_LEMMA

pytestmark = pytest.mark.slow

OPEN = "the obligation enter/exclusive is open"
FORGETS = """\
from ionian import action
from ionian.spec.raft import Node, Raft

class Forgets(Raft, variant=True):
    @action
    def restart(self, n: Node) -> None:
        super().restart(n)
        self.voted_for[n] = None
"""
ADDED = """
class Variant(Lock, variant=True):
    @invariant
    def is_small(self) -> bool:
        return len(Node) < 9
"""
MARKS = """
class Variant(Lock, variant=True):
    @invariant
    def is_small(self) -> bool:
        return len(Node) < 9

    def is_free(self, n: Node) -> bool:
        return self.holder is None or len(Node) >= 9
"""


@pytest.fixture
def screen(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")

    def output(text, options="--engine interpreter", name=""):
        (tmp_path / "mine.py").write_text(text)
        status = run(["check", f"mine.py{name}", *options.split()])
        return status, *capsys.readouterr()

    return output


def last_screen(report):
    return report.splitlines()[-23:]  # the prompt takes a line


def interrupt(*_, **__):
    raise KeyboardInterrupt


def test_a_violation_shows_what_the_broken_lemma_reads_and_the_users_line(screen):
    status, report, _ = screen(FORGETS, "--terms 1 --index 1")
    assert status == 1
    (row,) = (line for line in report.partition("key:")[0].splitlines() if "restarts" in line)
    assert "voted_for" in row
    lines = last_screen(report)
    assert any(line.startswith("VIOLATED  election_safety") for line in lines)
    assert "the step changes voted_for" in lines[-3]
    assert lines[-2].endswith("restart (mine.py:8)")
    assert lines[-1].startswith("next: ")


def test_a_verdict_that_would_scroll_away_is_repeated(screen):
    lemma = '\n    @lemma("locks")\n    def few_{0}(self) -> bool:\n        """{1}"""\n'
    lemma += "        return all(self.holder == n for n in self.inside) and len(self.waiting) < 9\n"
    wrong = LOCK.replace(FREE, "return True").partition("    @lemma")[0]
    options = "--engine interpreter --property exclusive"
    assert screen(wrong + lemma.format(0, "Short."), options)[1].count("VIOLATED") == 1
    status, report, _ = screen(wrong + lemma.format(0, "very " * 400), options)
    assert (status, last_screen(report)[-3]) == (1, "VIOLATED  exclusive (see above)")


def test_a_lost_proof_names_the_users_lines_and_prove_explains_the_same(screen, capsys):
    status, report, _ = screen(WEAK_LEMMA)
    assert status == 3
    assert "your code in that obligation: enter (mine.py:25), is_free (mine.py:17)" in report
    command = report.partition("why the proof breaks: ionian ")[2].replace("\\\n", "").split()
    assert run(command) == 3
    assert "enter does not preserve exclusive:" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("text", "blamed"),
    [(WEAK_LEMMA + ADDED, "enter/exclusive"), (LOCK + MARKS, "init/is_small")],
    ids=["unrelated", "needed"],
)
def test_an_added_invariant_is_blamed_only_if_the_proof_needs_it(text, blamed, ionian_check):
    status, _, found = ionian_check(text, "--no-walks", name="Variant")
    assert (status, found["proof"]["open"]) == (3, blamed)


def test_an_open_obligation_is_shown_before_the_walks_and_after_ctrl_c(screen, monkeypatch):
    monkeypatch.setattr(on_their_own, "walk", interrupt)
    status, report, _ = screen(WEAK_LEMMA)
    before, _, after = report.partition("random walks follow")
    assert (status, f"provisional: {OPEN}" in before, OPEN in after) == (3, True, True)
    assert "ionian prove" in after


def test_it_is_shown_while_the_proof_continues(screen, monkeypatch):
    monkeypatch.setattr(for_a_check._Search, "_exclude", interrupt)
    status, report, errors = screen(LOCK + ADDED, name=":Variant")
    assert (status, errors) == (3, "provisional: the obligation init/is_small is open\n")
    assert "not proved so far: the obligation init/is_small is open" in report
