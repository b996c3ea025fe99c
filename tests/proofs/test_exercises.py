"""Each exercise accepts correct answers of any form, and no wrong or missing one."""

import json
import re
import shlex
import textwrap
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.generate.chapters import FOLDER
from tests.docs.pages import assert_shown, transcripts
from tests.proofs.exercise_answers import CORRECT

ROOT = FOLDER.parents[1]
GAP = re.compile(r"^        .*  # Replace this line\.\n", re.MULTILINE)
METHOD = re.compile(r"(?:^    @.*\n)?^    def (\w+).*\n.*\n" + GAP.pattern, re.MULTILINE)
ERROR, NOT_PROVED = 2, 3


@dataclass(frozen=True)
class Exercise:
    file: Path
    options: list[str]
    failure: str
    wrong_answer: str
    wrong_verdict: str
    solution: str

    def prove(self, file):
        return run(["prove", str(file), *self.options, "--workers", "1"])

    @property
    def text(self):
        return self.file.read_text("utf-8")

    @property
    def renamed(self):
        return self.text.replace(f"def {METHOD.search(self.text)[1]}(", "def my_answer(")

    def prove_text(self, text, folder):
        copy = folder / self.file.name
        copy.write_text(text, "utf-8")
        return self.prove(copy)

    def prove_with(self, answer, folder, text=None):
        code = textwrap.indent(answer, " " * 8)
        return self.prove_text(GAP.sub(lambda _: code, text or self.text), folder)


def exercise_of(page):
    command, failure = transcripts(page)[-1]
    _, file, *options = shlex.split(command)
    answers = page.read_text("utf-8").partition("<summary>A tempting wrong answer")[2]
    blocks = re.findall(r"^```\w+\n(.*?)^```", answers, flags=re.DOTALL | re.MULTILINE)
    return Exercise(ROOT / file, options, failure, *blocks)


EXERCISES = [exercise_of(page) for page in sorted(FOLDER.glob("*.md"))]
BY_NAME = {exercise.file.stem: exercise for exercise in EXERCISES}
GUARD = BY_NAME["follower_reads"]
each_exercise = pytest.mark.parametrize("exercise", EXERCISES, ids=lambda e: e.file.stem)


def test_each_file_belongs_to_one_chapter_and_has_one_gap():
    files = sorted(FOLDER.glob("exercises/[a-z]*.py"))
    assert sorted(exercise.file for exercise in EXERCISES) == files
    assert {len(GAP.findall(file.read_text("utf-8"))) for file in files} == {1}


@pytest.mark.long
@each_exercise
def test_it_fails_as_shipped(exercise, capsys):
    assert exercise.prove(exercise.file) == NOT_PROVED
    assert_shown(exercise.failure, capsys.readouterr().out)


@pytest.mark.slow
@each_exercise
@pytest.mark.usefixtures("brief_cross_check")
def test_it_passes_with_the_solution(exercise, tmp_path, capsys):
    assert exercise.prove_with(exercise.solution, tmp_path) == 0
    assert "not a proof" not in capsys.readouterr().out


@pytest.mark.long
@each_exercise
def test_it_fails_with_the_tempting_answer(exercise, tmp_path, capsys):
    assert exercise.prove_with(exercise.wrong_answer, tmp_path) == NOT_PROVED
    assert_shown(f"...\n{exercise.wrong_verdict}...\n", capsys.readouterr().out)


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "number"), [(name, i) for name in BY_NAME for i in range(len(CORRECT[name]))]
)
@pytest.mark.usefixtures("brief_cross_check")
def test_it_passes_with_another_correct_answer(name, number, tmp_path):
    assert BY_NAME[name].prove_with(f"return ({CORRECT[name][number]})\n", tmp_path) == 0


@pytest.mark.long
@pytest.mark.parametrize("name", [name for name in BY_NAME if BY_NAME[name] is not GUARD])
@pytest.mark.usefixtures("brief_cross_check")
def test_a_correct_lemma_may_have_any_name(name, tmp_path):
    exercise = BY_NAME[name]
    assert exercise.prove_with(exercise.solution, tmp_path, exercise.renamed) == 0


@pytest.mark.slow
@pytest.mark.parametrize("is_deleted", [False, True], ids=["renamed", "deleted"])
@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=() if n == "kept_promises" else pytest.mark.long) for n in BY_NAME],
)
@pytest.mark.usefixtures("brief_cross_check")
def test_no_answer_is_inherited(name, is_deleted, tmp_path):
    exercise = BY_NAME[name]
    text = METHOD.sub("", exercise.text) if is_deleted else exercise.renamed
    assert text != exercise.text
    assert exercise.prove_text(text, tmp_path) == (ERROR if exercise is GUARD else NOT_PROVED)


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_exercise_on_liveness_also_fails_without_that_option():
    exercise = replace(BY_NAME["helpful_answers"], options=[])
    assert exercise.prove(exercise.file) == NOT_PROVED


@pytest.mark.long
def test_the_guard_must_not_forbid_everything(tmp_path):
    assert GUARD.prove_with("return False\n", tmp_path) == NOT_PROVED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "found"),
    [
        ("self.log[n] == self.leader_log[self.read_term]", "`leader_log`"),
        ("self.leads(n, self.read_term)", "`leader`"),
        ("all(self.up_to_date(n, v) for v in Node)", "the state of other nodes"),
        ("self.acknowledged(self.read_term, self.read_index)", "the state of other nodes"),
    ],
)
def test_the_guard_sees_only_its_own_node(answer, found, tmp_path, capsys):
    assert GUARD.prove_with(f"return {answer}\n", tmp_path) == ERROR
    assert f"`may_answer` reads {found}," in " ".join(capsys.readouterr().err.split())


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--property", "your_lemma"]], ids=["all", "one"])
@pytest.mark.usefixtures("brief_cross_check")
def test_an_undefined_read_is_reported_before_any_other_obligation(options, tmp_path, capsys):
    result = tmp_path / "result.json"
    exercise = replace(BY_NAME["single_entries"], options=[*options, "--json", str(result)])
    assert exercise.prove_with(exercise.solution.replace("0 < ", ""), tmp_path) == NOT_PROVED
    assert "no entry at position 0" in " ".join(capsys.readouterr().out.split())
    obligations = json.loads(result.read_text("utf-8"))["obligations"]
    assert [each["lemma"] for each in obligations if each["result"] != "not tried"] == ["defined"]
