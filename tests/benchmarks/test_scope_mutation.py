"""The benchmark that mutates a spec, to measure the scopes of a plain check."""

import inspect
from pathlib import Path

import pytest

from benchmarks.mutation import scopes
from benchmarks.mutation.scopes import Fate, findings_for, summary
from benchmarks.mutation.spec_mutants import mutants_of
from benchmarks.mutation.walk_seeds import EDITS, edited
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

pytestmark = pytest.mark.slow


def test_each_operator_makes_mutants_of_actions_and_their_helpers():
    mutants = mutants_of(Path(inspect.getfile(Raft)))
    sources = {mutant.name: mutant.source for mutant in mutants}
    assert len(sources) == len(mutants)
    check = "self.term_at(n, m.prev_log_index) {} m.prev_log_term"
    weakened = sources[f"follows_on: {check.format('==')} -> {check.format('>=')}"]
    assert check.format(">=") in weakened
    assert {
        "timeout: without self.voted_for[n] = n",
        "grants_vote: without and free",
        "timeout: self.current_term[n] + 1 -> self.current_term[n]",
        "store: min(m.leader_commit, covered) -> covered",
        "store: in_force('truncate on conflict') -> False",
        "commit_next_entry: self.commit_index[n] -> i",
        "handle_append_reply: self.match_index -> self.next_index",
        "up_to_date: m.last_log_term -> m.term",
        "become_leader: Role.CANDIDATE -> Role.FOLLOWER",
        "step_down: 0 -> 1",
    } <= sources.keys()
    assert not any(name.startswith(("log_matching", "summary")) for name in sources)


def test_a_mutant_is_checked_in_place_and_saved(tmp_path, monkeypatch):
    name = "phase_2b: without require(self.at_most(self.max_bal[a], m.ballot)"
    mutants = [each for each in mutants_of(Path(inspect.getfile(Paxos))) if name in each.name]
    found = findings_for(mutants, "paxos", 1.0, tmp_path / "saved.json")
    assert [finding.fate for finding in found.values()] == [Fate.SEARCHED]
    assert "refuted in acceptor=3, ballot=3, value=2: 1" in summary(found, 1)
    monkeypatch.delattr(scopes, "finding_for")
    assert findings_for(mutants, "paxos", 1.0, tmp_path / "saved.json") == found


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "fate"),
    [
        ("phase_1a: without self.prepares |= {Prepare(b)}", Fate.STUCK),
        ("below: promised < b -> promised <= b", Fate.UNPROVED),
        ("reports: b -> m.ballot", Fate.PROVED),
        ("at_most: without or promised is None", Fate.REJECTED),
    ],
)
def test_each_verdict_has_its_row(name, fate):
    (mutant,) = [each for each in mutants_of(Path(inspect.getfile(Paxos))) if each.name == name]
    assert scopes.finding_for(mutant, "paxos", 1.0).fate is fate


@pytest.mark.parametrize("name", EDITS)
def test_each_edit_for_the_walks_still_applies(name):
    assert edited(name) != Path(inspect.getfile(Raft)).read_text(encoding="utf-8")
