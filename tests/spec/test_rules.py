"""Each named rule of a shipped spec has one record in `spec/rules/`."""

import re

import pytest

from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import shipped_proof
from ionian.spec.raft import Raft
from ionian.spec.rules import BY_SPEC, is_shipped, raft, rules_of

ALL = [rule for rules in BY_SPEC.values() for rule in rules]


def spec_named(name):
    return find_protocol(re.sub(r"(?<=.)(?=[A-Z])", "-", name).lower())


@pytest.mark.parametrize("name", BY_SPEC)
def test_the_records_are_those_of_the_rules_that_the_spec_names(name):
    spec = spec_named(name)
    assert (spec.__name__, is_shipped(spec)) == (name, True)
    named = {rule for _, rule in spec.ir.rules}
    assert {rule.name for rule in rules_of(spec).values() if not rule.is_assumption} == named
    assert {rule.name for rule in BY_SPEC[name]} <= rules_of(spec).keys()
    assert len({rule.name for rule in BY_SPEC[name]}) == len(BY_SPEC[name])


@pytest.mark.parametrize("name", BY_SPEC)
def test_a_search_names_only_what_its_spec_has(name):
    spec = spec_named(name)
    actions = {action.name for action in spec.ir.actions}
    properties = {found.name for found in spec.ir.properties}
    for search in filter(None, (rule.breaks_at for rule in BY_SPEC[name])):
        spec(search.scope, quorums=search.quorums)
        assert {*search.actions} <= actions
        assert {*search.constraints, *(search.properties or ())} <= properties


def test_a_rule_means_the_same_in_every_spec():
    meanings = {(rule.name, rule.says, rule.paper, rule.why) for rule in ALL}
    assert len(meanings) == len({rule.name for rule in ALL})


def test_a_record_is_written_in_whole_sentences():
    for rule in ALL:
        assert rule.says.endswith("."), rule.name
        assert rule.why.endswith("."), rule.name
        assert not rule.paper or re.search("section|Figure", rule.paper), rule.name


def test_a_subclass_inherits_the_records_but_is_not_shipped():
    proof = shipped_proof("raft")
    assert not is_shipped(proof)
    assert rules_of(proof) == rules_of(Raft) == {rule.name: rule for rule in raft.RULES}
