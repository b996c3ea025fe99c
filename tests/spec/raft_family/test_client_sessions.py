"""Client sessions: their counts, and what each rule prevents."""

import pytest

from ionian import Scope, assert_holds, check
from ionian.spec.raft_family.client_sessions import ClientSessions

RULES = {
    "a-command-in-doubt-keeps-its-session": "at_most_once",
    "reject-commands-before-the-oldest": "at_most_once",
    "answer-a-duplicate-from-the-session": "at_most_once",
    "every-request-was-refused": "not_applied_means_never",
    "refuse-only-before-the-proposal": "not_applied_means_never",
}


@pytest.mark.slow
def test_the_default_scope_holds_and_reaches_its_witnesses():
    assert assert_holds(ClientSessions).distinct_states == 357_553


@pytest.mark.long
def test_a_larger_scope_holds():
    scope = Scope(command=2, request=4, session=2)
    assert assert_holds(ClientSessions, scope).distinct_states == 5_380_167


def test_every_rule_is_tried():
    assert {rule for rule, _ in ClientSessions.ir.rules} == RULES.keys()


@pytest.mark.slow
@pytest.mark.parametrize("rule", RULES)
def test_without_a_rule_a_property_fails(rule):
    assert check(ClientSessions(without=(rule,))).property == RULES[rule]
