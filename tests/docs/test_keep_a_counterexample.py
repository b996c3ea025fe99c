"""Follows the section "Keep a counterexample" of docs/how-to/check-a-spec.md."""

import re
import shlex
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import assert_shown, section, text_of, transcripts

SECTION = "how-to/check-a-spec.md", "Keep a counterexample"
pytestmark = pytest.mark.slow


def test_the_commands_print_what_is_shown(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for (command, shown), status in zip(transcripts(*SECTION), (1, 0, 0, 0), strict=True):
        assert run(shlex.split(command)) == status
        assert_shown(shown, capsys.readouterr().out)


def test_a_replay_fails_once_the_spec_is_fixed(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    spec = text_of("two_phase_commit.py")
    (guard,) = re.findall(r'require\([^\n]*rule="commit only with every vote"\)', spec)
    Path("commit.py").write_text(spec.replace(guard, "pass"))
    assert run(["check", "commit.py", "--engine", "interpreter", "--itf", "run.itf.json"]) == 1
    assert run(["replay", "run.itf.json"]) == 0
    Path("commit.py").write_text(spec)
    assert run(["replay", "run.itf.json"]) == 1
    assert "is not a step of the protocol" in capsys.readouterr().out


def test_the_tests_pass():
    (program,) = re.findall(r"```python\n(.*?)```", section(*SECTION), flags=re.DOTALL)
    names = {}
    exec(program, names)
    names["test_a_term_has_one_leader"]()
    names["test_the_scope_is_large_enough_for_the_bug"]()
