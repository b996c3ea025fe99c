"""The questions about Raft and Paxos get the answers that their page shows."""

import re
import shlex

import pytest

from ionian.cli.main import run
from tests.docs.pages import assert_shown, section, text_of, transcripts

PAGE = "../proofs/questions.md"
TITLES = re.findall(r"^### (.*)", text_of(PAGE), flags=re.MULTILINE)
QUESTIONS = dict(zip(TITLES, transcripts(PAGE), strict=True))
ANSWERS = dict(zip(TITLES, re.findall(r"```\n\n(Yes|No)\b", text_of(PAGE)), strict=True))


@pytest.mark.slow
@pytest.mark.parametrize("title", TITLES)
@pytest.mark.usefixtures("brief_cross_check")
def test_a_question_gets_its_answer(title, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    command, shown = QUESTIONS[title]
    assert run([*shlex.split(command), "--workers", "1"]) == {"Yes": 0, "No": 1}[ANSWERS[title]]
    assert_shown(shown, capsys.readouterr().out)


@pytest.mark.long
def test_the_suggested_command_proves_that_no_term_has_two_leaders(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "1000")
    command, _ = QUESTIONS["Can two leaders have the same term?"]
    assert run(shlex.split(command)) == 1
    assert run(shlex.split(capsys.readouterr().out.rpartition(": ionian ")[2])) == 0


@pytest.mark.slow
def test_the_program_of_the_guide_prints_a_run(capsys):
    guide = section("how-to/check-a-spec.md", "Ask a question")
    (program,) = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)
    exec(program, {})
    assert capsys.readouterr().out.count("phase_") == 6
