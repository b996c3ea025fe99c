"""A failure leads to lines of the core."""

import linecache
import sys
from dataclasses import dataclass, replace
from pkgutil import resolve_name
from typing import NamedTuple

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.line_trace import LineTrace
from ionian.conformance.counterexamples.places import places_of
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.promises import Promises
from ionian.report.implementations.conformance import text
from tests.conformance.mutants.source_edits import edit
from tests.conformance.refactor_check.repositories import Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow]

BUGS = {
    "vote": ("raft", "election.handle_request_vote", " and complete", ""),
    "conflict": ("raft", "log.Log.store", "self._truncate(cut)", "pass"),
    "promise": ("paxos", "Acceptor._phase_1b", "m.sender, vote", "m.sender, None"),
    "invalid": ("paxos", "Proposer._ask", "self._proposed", "None"),
    "field": ("paxos", "Proposer.__init__", "self._refusals = 0", "pass"),
    "slots": ("multi_paxos", "Node._answer", "m.first_slot, report.votes", "m.first_slot, []"),
}
LINES = {
    "vote": {
        "last changed voted_for": "node.voted_for = ",
        "marks the broken rule": "# Rule: candidate's log must be up to date.",
        "handled RequestVote": "def handle_request_vote(",
    },
    "conflict": {
        "marks the broken rule": "# Rule: truncate on conflict.",
        "handled AppendEntries": "def handle_append_entries(",
    },
    "promise": {"created this Promise": "(Promise(m.ballot", "handled Prepare": "def _handle("},
    "invalid": {"created this Accept": "(Accept(self.ballot", "raised MessageError": "raise "},
    "field": {"created the object that lacks _refusals": "def __init__("},
    "slots": {"created this Promise": "Promise(m.ballot", "handled Prepare": "def _prepare("},
}


def source_of(line):
    return linecache.getline(line.file, line.number).strip()


def failure_of(bug, monkeypatch):
    core, function, *change = BUGS[bug]
    edit(monkeypatch, resolve_name(f"ionian.impl.{core}.{function}"), *change)
    return IMPLEMENTATIONS[core].run(0, 3).failure


@pytest.mark.parametrize("bug", BUGS)
def test_the_report_names_the_lines(bug, monkeypatch):
    failure = failure_of(bug, monkeypatch)
    places, report = {place.fact: place for place in places_of(failure)}, text(failure)
    assert len(places) <= 3
    for fact, source in LINES[bug].items():
        assert source in source_of(places[fact].line)
        assert str(places[fact]) in report


def test_a_replay_without_the_failure_states_nothing_about_the_run(monkeypatch):
    failure = failure_of("vote", monkeypatch)
    other = replace(failure, play=replace(failure.play, moves=failure.play.moves[:5]))
    assert [place.fact for place in places_of(other)] == ["marks the broken rule"]


@pytest.mark.parametrize("bug", ["vote", "conflict", "slots"])
def test_shortening_gives_the_same_run_if_it_follows_the_promises(bug, monkeypatch):
    failure, runs = failure_of(bug, monkeypatch), IMPLEMENTATIONS[BUGS[bug][0]]
    short = shorten(failure, runs, haste=100).play
    always = property(lambda _: True, lambda *_: None)
    monkeypatch.setattr(Promises, "are_watched", always, raising=False)
    assert shorten(failure, runs, haste=100).play == short != failure.play


@dataclass(frozen=True, slots=True)
class Frozen:
    number: int


class Record(NamedTuple):
    number: int


def one():
    return 1


def fill(items, kind):
    made = kind(1)
    items.append(one())
    items[0] = 1
    return made


@pytest.mark.parametrize("kind", [Frozen, Record])
def test_the_tracer_works_for_any_file(kind):
    trace, items, before = LineTrace([fill.__code__.co_filename]), [], sys.gettrace()
    with trace.recording(items.copy) as execution:
        made = fill(items, kind)
    assert source_of(execution.change) == "items.append(one())"
    assert source_of(trace.constructor_call(made)) == "made = kind(1)"
    assert trace.constructor_call(kind(1)) is None
    assert sys.gettrace() is before


def test_against_names_only_the_changes_behind_the_first_difference(tmp_path):
    repository, file = Repository(tmp_path / "clone"), "impl/paxos/acceptor.py"
    repository.edit(file, "m.sender, vote)", "m.sender, None)")
    repository.edit("impl/paxos/proposer.py", "_refusals += 1", "_refusals -= -1")
    found = repository.ionian("refine impl paxos --quick --against HEAD")
    line = repository.line_of(file, "m.sender, None)")
    assert f"changes that ran at the first difference: {file}:{line} DIVERGES" in found.text
    assert len(found.screen.splitlines()) <= 23, found.screen
