"""Help groups the options, and the reference lists a shared option once."""

import re

import click
import pytest

from ionian.cli.main import run
from ionian.cli.shared.option_groups import MAX_WITHOUT_GROUPS, UNGROUPED
from ionian.generate.commands import commands, current

COMMANDS = dict(commands())


def help_of(name, capsys):
    assert run([*name.split(), "--help"]) == 0
    return capsys.readouterr().out


@pytest.mark.parametrize("name", COMMANDS)
def test_help_shows_each_option_once_and_in_a_group(name, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    text = help_of(name, capsys)
    options = [o for o in COMMANDS[name].params if isinstance(o, click.Option) and not o.hidden]
    titles = re.findall(r"^(\w[\w ]*):$", text, flags=re.MULTILINE)
    listed = re.findall(r"^  (-[\w-]+)", text.partition(f"\n{titles[0]}:\n")[2], flags=re.MULTILINE)
    assert sorted(listed) == sorted(["-h", *(option.opts[0] for option in options)])
    assert max(map(len, text.splitlines())) <= 80
    assert UNGROUPED not in titles
    assert titles[0] == ("Common options" if len(listed) > MAX_WITHOUT_GROUPS else "Options")
    assert "Engine" not in titles[:-1]


def test_no_option_accepts_nan():
    options = [option for command in COMMANDS.values() for option in command.params]
    fractional = [o for o in options if isinstance(o.type, click.types.FloatParamType)]
    assert {o.opts[0] for o in fractional} == {"--max-time", "--timeout"}
    for option in fractional:
        assert option.type.convert("0.5", option, None) == 0.5
        with pytest.raises(click.BadParameter, match="got nan"):
            option.type.convert("nan", option, None)


def test_the_size_of_the_cluster_comes_first(capsys):
    text = help_of("check paxos", capsys)
    parts = ["Cluster size:", "  --ballots N", "Common options:", "Engine:", "--print-code"]
    assert sorted(parts, key=text.index) == parts


def test_the_reference_describes_a_shared_option_once(capsys):
    shared, _, commands_part = current("").partition("## ionian ")
    for name in ("json", "html", "seed", "workers", "max-time", "max-depth", "full", "runs"):
        assert len(re.findall(rf"^- `--{name}[ `]", shared, flags=re.MULTILINE)) == 1
        assert not re.search(rf"^- `--{name}[ `]", commands_part, flags=re.MULTILINE)
    own_notes = " ".join(help_of("prove", capsys).split()).partition("--max-time")[2]
    assert "Only with --suggest; default: 360" in own_notes, "the page leaves these to the help"
    assert commands_part.count("- `--format [") == 2, "each command has its own formats"


CLOCK = """
from ionian import Ordered, Protocol, Scope, action, invariant

class MaxTime(Ordered, zero=True): ...

class Clock(Protocol):
    default_scope = Scope(max_time=2)
    now: MaxTime

    def init(self) -> None:
        self.now = 0

    @action
    def jump(self, time: MaxTime) -> None:
        self.now = time

    @invariant
    def early(self) -> bool:
        return self.now < 4
"""


@pytest.mark.parametrize("command", ["simulate --engine interpreter", "bmc --max-depth 1"])
def test_a_scope_keeps_a_name_that_the_command_gained_later(command, load_spec):
    assert run([*command.split(), load_spec(CLOCK).__file__, "--max-time", "5"]) == 1
