"""Whatever a release offered to programs is still there. If this fails, add an alias: never edit a record."""

import functools
import json
import pkgutil
from pathlib import Path

import pytest

from tests.released import surface

RECORDS = {file.stem: json.loads(file.read_text()) for file in sorted(Path(__file__).parent.glob("*.json"))}
each_release = pytest.mark.parametrize("release", RECORDS)
json_of = functools.cache(surface.json_of)


def lost_of(name, recorded):
    try:
        present = surface.describe(pkgutil.resolve_name(name))
    except (ImportError, AttributeError):
        return [name]
    return [
        f"{name} {member}{old}"
        for member, old in recorded.items()
        if member not in present or surface.breaks_calls(old, present[member])
    ]


@each_release
def test_commands_keep_their_options_and_choices(release):
    for words, options in RECORDS[release]["commands"].items():
        assert surface.find_command(words), words
        assert set(options) - set(surface.options(words)) == set(), words


@each_release
def test_names_keep_their_members_and_parameters(release):
    names = RECORDS[release]["names"]
    assert [lost for name, recorded in names.items() for lost in lost_of(name, recorded)] == []


@pytest.mark.parametrize("command", surface.JSON_COMMANDS)
def test_json_keeps_its_keys_and_types(command):
    present = set(surface.json_keys(json_of(command)))
    for record in RECORDS.values():
        assert set(record["json"].get(command, ())) - present == set()


@pytest.mark.parametrize(
    ("new", "breaks"),
    [
        ("(a, b=, more=, *, c=, d=)", False),
        ("(a=, b=, c=)", False),
        ("(a, b=, **options)", False),
        ("(a, b=)", True),
        ("(a, b, *, c=)", True),
        ("(a, more=, b=, *, c=)", True),
        ("(a, *, b=, c=)", True),
        ("(a, b=, *, c=, d)", True),
        ("(other, b=, *, c=)", True),
        ("", True),
    ],
)
def test_which_signatures_break_calls(new, breaks):
    assert surface.breaks_calls("(a, b=, *, c=)", new) is breaks


def test_a_lost_name_or_member_is_noticed():
    assert lost_of("impl.raft:Gone", {}) == ["impl.raft:Gone"]
    assert lost_of("impl.raft:Raft", {"gone": "(self)"}) == ["impl.raft:Raft gone(self)"]
