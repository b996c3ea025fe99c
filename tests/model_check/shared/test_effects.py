"""A step of the spec changes only one node and the messages.

The refinement check relies on this.
"""

import pytest

from ionian.language.ir import written
from ionian.model_check.shared.running.effects import writes
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.raft_family.deployed_raft import DeployedRaft

SPEC = DeployedRaft().ir
MESSAGES = {"vote_requests", "vote_replies", "append_requests", "append_replies"}


@pytest.mark.parametrize("action", SPEC.actions, ids=lambda a: a.name)
def test_a_step_writes_the_entries_of_its_first_parameter_and_sets_of_messages(action):
    for variable, key in writes(action.body):
        if SPEC.variable(variable).kind != "history":
            assert (
                key == action.parameters[0].name
                if SPEC.variable(variable).keys
                else variable in MESSAGES
            )


def test_every_variable_is_compared_or_only_enables_steps():
    compared = {
        "current_term",
        "voted_for",
        "role",
        "commit_index",
        "snapshot_index",
        "log",
        *MESSAGES,
    }
    # What a candidate or a leader knows of others. The spec takes in each message that arrives, so
    # it knows at least what the node knows.
    knowledge = {"votes_granted", "next_index", "match_index", "counted"}
    assert compared | knowledge == {v.name for v in SPEC.variables if v.kind != "history"}


def test_members_reads_and_leases_write_only_their_own_node_and_the_configurations():
    for action in DeployedRaft.ir.actions:
        for variable, key in writes(action.body):
            if DeployedRaft.ir.variable(variable).kind != "history":
                assert key == action.parameters[0].name or variable in {*MESSAGES, "configuration"}


def test_the_variables_that_an_action_writes():
    assert written(MultiPaxos.ir.action("phase_1b")) == {"max_bal", "promises"}
