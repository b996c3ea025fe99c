"""`-h` fits one screen, and has an example that the command accepts."""

import re
import shlex

import pytest

from ionian.cli import main
from ionian.generate.commands import commands

COMMANDS = dict(commands())
GROUPS = ["lab", "trace", "export"]
WITH_ARGUMENTS = ["check paxos", "check --liveness", "simulate raft", "check --json"]


@pytest.fixture
def help_of(capsys, monkeypatch):
    def printed(name, option="-h"):
        monkeypatch.setenv("COLUMNS", "80")
        assert main.run([*name.split(), option]) == 0
        return capsys.readouterr().out

    return printed


def example_in(text):
    return re.search(r"^(?:Example: |Try `)(ionian [^`\n]+)", text, flags=re.MULTILINE)[1]


@pytest.mark.parametrize(
    "name",
    [
        "",
        *COMMANDS,
        *GROUPS,
        *WITH_ARGUMENTS,
        pytest.param("check durable-raft", marks=pytest.mark.slow),
    ],
)
def test_short_help_fits_a_screen_and_the_full_help_omits_nothing(name, help_of):
    short, full = help_of(name), help_of(name, "--help")
    assert len(short.splitlines()) < 24, "the prompt takes the last line"
    assert max(map(len, short.splitlines())) <= 80
    assert example_in(short) in " ".join(full.split())
    assert all(option in full for option in re.findall(r"^  (--[\w-]+)", short, re.MULTILINE))


@pytest.mark.parametrize("name", COMMANDS)
def test_each_example_is_a_valid_command_line(name, help_of, tmp_path, monkeypatch):
    words = shlex.split(example_in(help_of(name)))[1:]
    monkeypatch.chdir(tmp_path)
    (tmp_path / "submissions").mkdir()
    for file in (word for word in words if "." in word):
        (tmp_path / file).touch()
    monkeypatch.setattr(COMMANDS[name], "callback", lambda **_: 42)
    assert main.run(words) == 42


def test_short_help_has_the_scope_and_the_usual_options_but_not_the_engine(help_of):
    text = help_of("check paxos")
    assert all(option in text for option in ("--ballots", "--without", "--json"))
    assert "--engine" not in text


@pytest.mark.parametrize("option", ["-h", "--help"])
def test_the_top_help_says_what_ionian_is_and_names_every_command(option, help_of):
    text = help_of("", option)
    assert "Raft and Paxos" in text
    assert all(f" {name}" in text for names in main.COMMANDS.values() for name in names)
