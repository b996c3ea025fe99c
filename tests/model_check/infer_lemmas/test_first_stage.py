"""Guesses and templates come before the search of `prove --suggest`, and share its report."""

import re

import pytest

from ionian.cli.main import run
from ionian.model_check.infer_lemmas import inference
from ionian.model_check.infer_lemmas.lemmas import Draft
from tests.model_check.infer_lemmas.test_users_specs import DESK, PATIENT

NEEDED = """
    @lemma("guess")
    def queue_was_asked(self) -> bool:
        return self.is_in_order()
"""
OTHERS = """
    @lemma("guess")
    def nobody_waits(self) -> bool:
        return self.queued == Set()

    @witness
    def somebody_waits(self) -> bool:
        return self.queued != Set()
"""
GUESSES = """
class Guesses(Desk):
    def is_in_order(self) -> bool:
        return self.queued <= self.asked
"""


@pytest.fixture
def suggested(tmp_path, capsys):
    def suggest(spec, guesses=""):
        path = tmp_path / "help-desk.py"
        path.write_text(spec + guesses)
        options = ["--candidates", f"{path}:Guesses"] if guesses else []
        status = run(["prove", f"{path}:Desk", "--suggest", "--max-time", str(PATIENT), *options])
        return status, capsys.readouterr().out

    return suggest


@pytest.fixture
def too_large(monkeypatch):
    monkeypatch.setattr(inference, "first_scopes", lambda _: [])


def is_proved(path, text, name):
    path.write_text(text)
    return run(["prove", f"{path}:{name}", "--workers", "1"]) == 0


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_report_says_which_guesses_to_keep(suggested, tmp_path):
    status, report = suggested(DESK, GUESSES + NEEDED + OTHERS)
    assert status == 0
    assert "Keep these candidates in Guesses: queue_was_asked\n" in report
    assert "Remove these from Guesses: nobody_waits\n" in report
    assert "@lemma" not in report
    assert "PROVED  the properties hold for any number of nodes\n" in report
    assert is_proved(tmp_path / "kept.py", DESK + GUESSES + NEEDED, "Guesses")


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_template_is_printed_as_a_lemma_to_paste(suggested, too_large, tmp_path):
    status, report = suggested(DESK)
    assert status == 0
    lemmas = re.findall(r"^    .*\n", report.partition("subclass:\n")[2], re.MULTILINE)
    assert "def queued_implies_asked(" in lemmas[1]
    assert is_proved(tmp_path / "pasted.py", DESK + "".join(lemmas), "Desk")


@pytest.mark.slow
def test_a_large_spec_gets_what_the_candidates_prove(suggested, too_large):
    # No template speaks of the content of an Option that has no key.
    spec = DESK.replace("    asked:", "    last: Option[Node]\n    next: Option[Node]\n    asked:")
    spec = spec.replace(
        "self.asked = Set()",
        "self.asked = Set()\n        self.last = None\n        self.next = None",
    )
    spec = spec.replace(
        "self.asked |= {n}",
        "self.asked |= {n}\n        self.last = self.next\n        self.next = n",
    )
    spec += (
        "\n    @invariant\n    def last_has_asked(self) -> bool:\n"
        "        return self.last is None or self.last in self.asked\n"
    )
    status, report = suggested(spec)
    assert status == 3
    assert "This is proved, but is not enough" in report
    assert "offer lemmas with --candidates FILE" in " ".join(report.split())
    assert "NOT PROVED  still open: last_has_asked\n" in report


@pytest.mark.slow
def test_the_first_stage_is_not_trusted(suggested, too_large, monkeypatch):
    monkeypatch.setattr(
        "ionian.model_check.infer_lemmas.candidates.filtering._draft", lambda spec, *_: Draft(spec)
    )
    status, report = suggested(DESK)
    assert status == 3
    assert "the prover cannot repeat the proof" in report
