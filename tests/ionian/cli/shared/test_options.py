"""Help groups the options, and one idea has one name in all commands."""

import re

import click
import pytest

from ionian.cli.main import run
from ionian.cli.shared.option_groups import MOST_WITHOUT_GROUPS, UNGROUPED
from ionian.generate.commands import commands

COMMANDS = dict(commands())


def help_of(name, capsys):
    assert run([*name.split(), "--help"]) == 0
    return capsys.readouterr().out


@pytest.mark.parametrize("name", COMMANDS)
def test_help_shows_each_option_once_and_in_a_group(name, capsys):
    text = help_of(name, capsys)
    options = [o for o in COMMANDS[name].params if isinstance(o, click.Option) and not o.hidden]
    titles = re.findall(r"^(\w[\w ]*):$", text, flags=re.MULTILINE)
    listed = re.findall(r"^  (-[\w-]+)", text.partition(f"\n{titles[0]}:\n")[2], flags=re.MULTILINE)
    assert sorted(listed) == sorted(["-h", *(option.opts[0] for option in options)])
    assert UNGROUPED not in titles
    assert titles[0] == ("Common options" if len(listed) > MOST_WITHOUT_GROUPS else "Options")
    assert "Engine" not in titles[:-1]


def test_the_size_of_the_cluster_comes_first(capsys):
    text = help_of("check paxos", capsys)
    parts = ["Cluster size:", "  --ballot,", "Common options:", "Engine:", "--print-code"]
    assert sorted(parts, key=text.index) == parts


@pytest.mark.parametrize(
    ("name", "former", "present"),
    [
        ("prove", "--jobs", "--workers"),
        ("prove impl", "--jobs", "--workers"),
        ("bmc", "--depth", "--max-depth"),
        ("bmc", "--timeout", "--max-time"),
        ("induct", "--timeout", "--max-time"),
        ("linearize", "--timeout", "--max-time"),
        ("inspect", "--certificate", "--cert-file"),
        ("inspect", "--key", "--key-file"),
        ("inspect", "--authority", "--trusted-ca-file"),
    ],
)
def test_a_former_name_is_a_hidden_alias(name, former, present, capsys):
    assert [present, former] in [option.opts for option in COMMANDS[name].params]
    shown = re.findall(r"--[\w-]+", help_of(name, capsys))
    assert present in shown
    assert former not in shown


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


@pytest.mark.parametrize("command", ["simulate --engine interpreter", "bmc --depth 1"])
def test_a_scope_keeps_a_name_that_the_command_gained_later(command, load_spec):
    assert run([*command.split(), load_spec(CLOCK).__file__, "--max-time", "5"]) == 1
