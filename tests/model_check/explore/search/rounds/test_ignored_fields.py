"""A field that the receiver of an owed message ignores costs neither the rounds nor a violation."""

import random

import pytest

from ionian.folders import folder_of
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search.rounds import planning
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.spec.language import Scope
from tests.model_check.explore.search.rounds.elections import (
    by_rounds,
    election,
    unreduced,
    was_rejected,
)
from tests.model_check.explore.search.rounds.test_against_unreduced import (
    assert_boxes_have_sorted_runs,
)
from tests.seeds import shifted

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("brief_cross_check_of_rounds")]

VALUES = {
    "bool": ("True", "self.note[n] == 0"),
    "Round": ("m.round", "self.note[n]"),
    "Place": ("Place(1)", "Place(2)"),
    "Option[Round]": ("None", "m.note"),
}


def with_field(text, type_, value):
    """The first truth value of a message is its flag, so the new field comes after one."""
    text = text.replace("    to: Node\n", f"    yes: bool\n    extra: {type_}\n    to: Node\n")
    text = text.replace("m.to == n and n in", "m.yes and m.to == n and n in")
    return text.replace("Grant(m.round, n, m.node)", f"Grant(m.round, n, True, {value}, m.node)")


def omitted_in(protocol):
    plan = planning.plan_for(structure_of(protocol, Options()))
    return {each.name: each.omitted for each in plan.messages if each.omitted}


@pytest.mark.parametrize("seed", shifted(range(4)))
def test_the_verdict_is_that_of_the_plain_search(seed, load_spec):
    type_ = list(VALUES)[seed % len(VALUES)]
    chance = random.Random(seed)
    text = election(nodes=chance.choice([3, 4]), rounds=1, grants=chance.choice([0, 2]))
    protocol = load_spec(with_field(text, type_, chance.choice(VALUES[type_]))).Election()
    result = by_rounds(protocol)
    assert (result.verdict, result.rounds) == (unreduced(protocol).verdict, True)
    assert not was_rejected(result)


def test_a_field_that_a_guard_reads_is_kept(load_spec):
    text = election(counts="m.round == self.round[n] and m.extra == 0")
    assert omitted_in(load_spec(with_field(text, "Round", "m.note")).Election()) == {}


def test_a_wrong_choice_loses_no_state(load_spec, monkeypatch):
    monkeypatch.setattr(planning, "ignored_fields", lambda *_: frozenset({"round", "note"}))
    protocol = load_spec(election("True", records=1)).Election()
    assert_boxes_have_sorted_runs(protocol, (), walks=8)


def test_no_plan_may_omit_a_node(load_spec, monkeypatch):
    monkeypatch.setattr(planning, "ignored_fields", lambda *_: frozenset({"to"}))
    result = by_rounds(load_spec(election(nodes=2, rounds=1)).Election())
    assert "omits a node" in result.no_rounds


_REFUSAL = " " * 16 + "self.append_replies |= {AppendReply(self.current_term[n], n, False, Index(0)"
_HINT = """\
                hint = self.log[n].last + 1
                if m.prev_log_index <= self.log[n].last:
                    other = self.term_at(n, m.prev_log_index)
                    hint = min(i for i in self.log[n].indices() if self.log[n][i].term == other)
"""
_FIELD = "    match_index: Index\n"
_EDITS = {
    _FIELD: f"{_FIELD}    conflict_index: Index = Index(0)\n",
    _REFUSAL: f"{_HINT}{_REFUSAL}, hint",
    "self.next_index[n, m.follower] - 1,": "m.conflict_index,",
}


def with_hints():
    """The text of `spec/raft.py`, in which a refusal says where the leader should retry."""
    text = (folder_of("spec") / "raft.py").read_text(encoding="utf-8")
    for old, new in _EDITS.items():
        assert text.count(old) == 1, f"spec/raft.py no longer has `{old.strip()}`"
        text = text.replace(old, new)
    return text


@pytest.mark.long
def test_raft_with_conflict_hints(load_spec):
    spec = load_spec(with_hints()).Raft
    scope = Scope(node=3, term=4, index=2, value=1)
    assert omitted_in(spec(scope)) == {"append_replies": {"conflict_index"}}
    result = by_rounds(spec(scope), rule_evidence=False)
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
    figure_8 = by_rounds(spec(scope, without=("commit only entries of the current term",)))
    assert (figure_8.verdict, figure_8.rounds) == ("violated", True)
