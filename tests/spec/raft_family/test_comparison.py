"""The comparison of replicas: its counts, and what each rule prevents."""

import pytest

from ionian import Scope, assert_holds, check
from ionian.spec.raft_family.comparison import Comparison

RULES = {
    "every-member-has-the-version": ("no_member_is_left_behind", 1),
    "stop-before-a-newer-command": ("no_state_beyond_the_version", 6),
    "the-digest-covers-all-entries": ("no_silent_difference", 8),
    "a-majority-confirms": ("no_wrong_state_spreads", 4),
    "show-only-confirmed-states": ("no_wrong_state_spreads", 3),
    "stop-only-when-outvoted": ("no_false_alarm", 4),
    "stop-before-a-newer-snapshot": ("no_state_beyond_the_version", 10),
}


def test_two_nodes_without_the_checker(explore):
    found = explore(Comparison(Scope(node=2, index=1)))
    assert (len(found.states), found.violated) == (1506, "")
    assert any(len(state.stopped) == 2 for state in found.states)


@pytest.mark.slow
def test_the_default_scope_holds_and_reaches_its_witnesses():
    result = assert_holds(Comparison, symmetry=True)
    assert (result.distinct_states, result.depth) == (340_560, 27)


def test_every_rule_is_tried():
    assert {rule for rule, _ in Comparison.ir.rules} == RULES.keys()


@pytest.mark.slow
@pytest.mark.parametrize("rule", RULES)
def test_without_a_rule_a_property_fails(rule):
    result = check(Comparison(without=(rule,)), symmetry=True)
    assert (result.property, len(result.trace.steps)) == RULES[rule]
