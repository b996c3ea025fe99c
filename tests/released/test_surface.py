"""Whatever a release offered to programs is still there.

If this fails, add an alias: never edit a record.
"""

import pkgutil
import sys
from importlib import import_module
from typing import get_origin

import pytest

import ionian
from ionian.spec.language.values import rule_id
from spec.former_names import present_name
from tests.released import surface
from tests.released.records import surfaces
from tests.released.surface import json_of

RECORDS = surfaces()
each_release = pytest.mark.parametrize("release", RECORDS)

# Where the preview and 0.1.0 contradict each other, 0.1.0 stands. The upgrade guide says so.
CHANGED_TYPES = {"refine": ".nodes:number", "run": "[].operations:number"}
CHANGED_CLASSES = {
    # Ionian makes these results. Their fields can be read, but their constructors differ.
    "model_check:Result": {""},
    "model_check:Simulation": {""},
    "model_check.linearizability:Result": {""},
    "impl.latency:Figure": {""},
    "impl.latency:Study": {""},
    # A base class became a union.
    "impl.simulation.latency:Latency": {"", "draw"},
}
if sys.version_info >= (3, 14):
    # An alias of `typing`, which nobody could call. Python no longer gives it a signature.
    CHANGED_CLASSES |= {"ionian:Option": {""}, "spec.language:Option": {""}}
ROUTES = ("/", "/open", "/file/{digest}", "/file/{digest}/run.{kind}", "/Raft/play")
PAGES = ("", "/change", "/search", "/graph", "/run.{kind}")


def is_kept(member, present):
    if " " in member:  # the sentence of a rule, whose alias is for its id
        member, present = rule_id(member), [*map(rule_id, present)]
    return present_name(member, present) in present


def resolved(name):
    """As `from module import name` does, which imports a submodule that is no attribute yet."""
    try:
        return pkgutil.resolve_name(name)
    except AttributeError:
        return import_module(name.replace(":", "."))


def lost_of(name, recorded):
    try:
        value = resolved(name)
    except (ImportError, AttributeError):
        return [name]
    present = surface.describe(value, anywhere=True)
    if get_origin(value):  # only some releases of Python give a type alias this signature
        present[""] = "(*args, **kwargs)"
    return [
        f"{name} {member}{old}"
        for member, old in recorded.items()
        if member not in CHANGED_CLASSES.get(name, ())
        if not is_kept(member, present) or surface.breaks_calls(old, present.get(member))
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


@pytest.mark.slow
@pytest.mark.parametrize("command", surface.JSON_COMMANDS)
def test_json_keeps_its_keys_and_types(command):
    present = set(surface.json_keys(json_of(command)))
    for release, record in RECORDS.items():
        changed = {CHANGED_TYPES.get(command.split()[0])} if release == "preview" else set()
        assert set(record["json"].get(command, ())) - present - changed == set()
    written = json_of(command)
    for result in written if isinstance(written, list) else [written]:
        assert (result["version"], result["format_version"]) == (ionian.__version__, 1)


def test_the_explorer_keeps_its_routes():
    from ionian.explorer.server import Site, application
    from spec.raft import Raft

    pages = [home + page for home in ("/Raft", "/Raft/play/{level:int}") for page in PAGES]
    assert {*ROUTES, *pages} <= {route.path for route in application(Site(Raft())).routes}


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
