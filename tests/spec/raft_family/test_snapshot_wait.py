"""The wait of a replica with other code: its counts, and what each rule prevents."""

import pytest

from ionian import Scope, assert_holds, check
from ionian.spec.raft_family.quarantine import Quarantine
from ionian.spec.raft_family.snapshot_wait import SnapshotWait

pytestmark = pytest.mark.slow

ONE_COMMAND = Scope(node=3, index=1)
TWO_VOTERS = Scope(node=2, index=2)
REPLAYS = "no_command_is_replayed_under_other_code"
RULES = {
    "other-code-waits-for-a-snapshot": (ONE_COMMAND, REPLAYS),
    "a-waiting-node-never-leads": (ONE_COMMAND, REPLAYS),
    "the-snapshot-covers-the-old-commands": (TWO_VOTERS, REPLAYS),
    "a-snapshot-for-waiting-nodes-needs-no-majority": (ONE_COMMAND, "a_wait_ends"),
    "all-healthy-nodes-confirm-it": (ONE_COMMAND, "no_wrong_digest_is_confirmed"),
}


def test_one_command_holds_and_reaches_the_witnesses():
    assert assert_holds(SnapshotWait, ONE_COMMAND).distinct_states == 533_632


def test_every_new_rule_is_tried():
    inherited = {rule for rule, _ in Quarantine.ir.rules}
    assert {rule for rule, _ in SnapshotWait.ir.rules} - inherited == RULES.keys()


@pytest.mark.long
@pytest.mark.parametrize("rule", RULES)
def test_a_property_fails_without_a_rule(rule):
    scope, violated = RULES[rule]
    assert check(SnapshotWait(scope, without=(rule,))).property == violated


def test_two_voters_hold_with_two_commands():
    result = check(SnapshotWait(TWO_VOTERS))
    assert (result.verdict, result.distinct_states) == ("holds", 4_288)
