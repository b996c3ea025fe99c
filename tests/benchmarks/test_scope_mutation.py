"""The benchmark that mutates a spec, to measure the scopes of a plain check."""

import inspect
from pathlib import Path

import pytest

from benchmarks.mutation import scopes
from benchmarks.mutation.scopes import Fate, findings_for, other_scopes, summary
from benchmarks.mutation.spec_mutants import mutants_of
from ionian import Scope
from ionian.spec.raft import Raft
from tests.model_check.checking.test_thorough import ROOM

pytestmark = pytest.mark.slow

SPEC = f"{ROOM}\n    @may_end\n    def ends(self) -> bool:\n        return True\n"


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
    } <= sources.keys()
    assert not any(name.startswith(("log_matching", "summary")) for name in sources)


def test_the_other_scopes_are_those_that_a_plain_check_lacks():
    others = other_scopes(Raft)
    assert others[0] == Raft.default_scope.replace(index=3)
    assert Scope(node=5, term=2, index=2, value=1) in others
    assert Scope(node=3, term=1, index=1, value=1) not in others


def test_a_miss_is_reported_and_saved(load_spec, tmp_path, monkeypatch):
    module = load_spec(SPEC)
    mutants = [each for each in mutants_of(Path(module.__file__)) if "< 3 ->" in each.name]
    found = findings_for(mutants, module.Room, 1.0, tmp_path / "saved.json")
    assert [finding.fate for finding in found.values()] == [Fate.MISSED]
    assert "<= 3, in Scope(node=4)" in summary(found, 1)
    monkeypatch.delattr(scopes, "finding_for")
    assert findings_for(mutants, module.Room, 1.0, tmp_path / "saved.json") == found
