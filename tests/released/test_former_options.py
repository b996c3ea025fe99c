"""Renamed options and keywords still work, and help does not show them."""

import re

import pytest

import ionian
from ionian.cli.main import run
from ionian.generate.commands import commands
from ionian.report.assertions import own_raft

COMMANDS = dict(commands())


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
        ("check", "--progress", "--liveness"),
        ("prove", "--progress", "--liveness"),
        ("refine impl", "--progress", "--liveness"),
        ("check", "--dominoes", "--broken-lemmas"),
        ("replay", "--no-dominoes", "--no-broken-lemmas"),
        ("simulate", "--walks", "--runs"),
        ("simulate", "--steps", "--max-depth"),
        ("prove", "--lemma", "--property"),
        ("run", "--seconds", "--duration"),
        ("run", "--servers", "--nodes"),
        ("prove impl", "--members", "--membership-changes"),
        ("prove impl", "--fresh", "--no-cache"),
        ("induct", "--slots", "--max-set-size"),
        ("linearize", "--first-values", "--initial-values"),
        ("serve", "--record", "--trace"),
    ],
)
def test_a_former_name_is_a_hidden_alias(name, former, present, capsys):
    assert any([present, former] in (o.opts, o.secondary_opts) for o in COMMANDS[name].params)
    assert run([*name.split(), "--help"]) == 0
    shown = re.findall(r"--[\w-]+", capsys.readouterr().out)
    assert present in shown
    assert former not in shown


def test_check_with_progress_is_the_liveness_command(capsys):
    assert run(["check", "--progress", "--help"]) == 0
    assert "--max-states" in capsys.readouterr().out


def test_a_star_import_still_gives_assert_progress():
    names = {}
    exec("from ionian import *", names)
    assert names["assert_progress"] is ionian.assert_liveness


@pytest.mark.parametrize("keyword", ["liveness", "progress"])
def test_assert_conforms_takes_both_keywords(keyword, monkeypatch):
    def runs_of(reference, liveness):
        raise LookupError(liveness)

    monkeypatch.setattr(own_raft, "runs_of", runs_of)
    with pytest.raises(LookupError, match="True"):
        ionian.assert_conforms("adapter.py:Node", **{keyword: True})


@pytest.mark.parametrize("names", ["transfer,contention,permanent", "hand-over,crowd,lasting"])
def test_virtual_faults_keep_their_former_names(names):
    context = COMMANDS["run"].make_context("run", ["raft", "--faults", names, "--virtual"])
    assert context.params["faults"] == ("hand-over", "crowd", "lasting")
