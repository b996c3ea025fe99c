"""A leader appends only its clients' commands, with each batch whole and in order."""

from dataclasses import replace

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.batches import Batches
from ionian.conformance.oracles.failed_check import check_of
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.contract import (
    batches_keep_their_order,
    followers_name_the_leader,
    messages_are_limited,
)
from ionian.impl.host import events
from ionian.impl.options import options_of
from ionian.impl.simulation.cluster import CONFIGS
from tests.proofs.code.editing import Edit, edited

pytestmark = pytest.mark.inside


def objection(appended):
    """Each letter is a command. An earlier leader has proposed the capital ones."""
    batches = Batches()
    for batch in ("abc", "ab", "d", "bx"):
        batches.observe(events.ProposeBatch(1, [letter.encode() for letter in batch]))
    for letter in appended:
        if found := batches.objection(1, letter.lower().encode(), may_be_adopted=letter.isupper()):
            return found
    return ""


@pytest.mark.parametrize("appended", ["abc", "abd", "dabcab", "abbx", "Cd", "Ad", "Abc"])
def test_any_sequence_of_batches_passes(appended):
    assert objection(appended) == ""


@pytest.mark.parametrize(
    ("appended", "wanted"),
    [
        ("dz", "b'z', which no client has sent"),
        ("c", "b'c' without the commands before it in its batch"),
        ("abcc", "b'c' without the commands before it in its batch"),
        ("acb", "b'c', where a batch continues with b'b'"),
        ("adb", "b'd', where a batch continues with b'b'"),
    ],
)
def test_anything_else_is_named(appended, wanted):
    assert objection(appended) == wanted


FORWARDS = "self.leader, list(commands))"
BUGS = {
    "Raft changes a command": Edit(
        "raft.state", "current_term, commands)", "current_term, [c.upper() for c in commands])"
    ),
    "Raft reverses a batch": Edit(
        "raft.state", "current_term, commands)", "current_term, commands[::-1])"
    ),
    "Raft opens a term with a command": Edit("raft.election", "[NO_COMMAND]", "[b'open']"),
    "Raft swaps forwarded commands": Edit(
        "raft.core", FORWARDS, "self.leader, commands[1::-1] + commands[2:])"
    ),
    "Multi-Paxos forwards in reverse": Edit(
        "multi_paxos.node", FORWARDS, "self.leader, commands[::-1])"
    ),
    "Multi-Paxos drops the first command": Edit(
        "multi_paxos.node", "take(m.commands)", "take(m.commands[1:])"
    ),
}


@pytest.mark.parametrize("bug", BUGS.values(), ids=BUGS)
def test_a_core_that_breaks_a_batch_is_unsafe(bug):
    c = (RaftCluster if bug.module.startswith("raft") else MultiPaxosCluster)(nodes=3, seed=0)

    def run():
        leader = c.elect_among(c.ids)
        c.calm(4)
        c.propose_batch(c.others(leader)[0])
        c.calm(4)

    with edited(bug), pytest.raises(RefinementViolation) as raised:
        run()
    check = check_of(raised.value)
    assert (check.name, check.kind) == ("client-commands", "safety")


PLACES = {
    "raft": Edit("raft.core", "self.append(commands)", "self.append($)"),
    "raft, forwarding": Edit("raft.core", FORWARDS, "self.leader, $)"),
    "multi_paxos": Edit("multi_paxos.leadership", "self.queue += commands", "self.queue += $"),
    "multi_paxos, forwarding": Edit("multi_paxos.node", FORWARDS, "self.leader, $)"),
}


@pytest.mark.parametrize("place", PLACES.values(), ids=PLACES)
@pytest.mark.parametrize(
    "changed",
    [
        "list(dict.fromkeys(commands))",
        "sorted(commands, key=len)",
        "[c.strip() for c in commands]",
        "[c.lower() for c in commands]",
    ],
)
def test_a_change_that_spares_numbered_commands_is_unsafe(place, changed):
    runs = IMPLEMENTATIONS[place.module.partition(".")[0]]
    with edited(replace(place, new=place.new.replace("$", changed))):
        check = runs.scenario(batches_keep_their_order, 3).failure.check
    assert (check.name, check.kind) == ("any-commands", "safety")


@pytest.mark.parametrize("limit", ["commands)) <= max_bytes", "end - begun > max_bytes"])
def test_a_message_with_one_byte_too_many_breaks_a_promise(limit):
    with edited(Edit("multi_paxos.leadership", limit, f"{limit} + 1")):
        failure = IMPLEMENTATIONS["multi_paxos"].scenario(messages_are_limited, 3).failure
    assert failure.check.name == "max-batch-bytes"


@pytest.mark.parametrize("core", ["raft", "multi_paxos"])
def test_a_config_that_forwards_by_default_is_unsafe(core, monkeypatch):
    runs = IMPLEMENTATIONS[core]
    assert runs.scenario(followers_name_the_leader, 3).failure is None
    option = options_of(CONFIGS[runs.cluster.protocol])["forward_proposals"]
    monkeypatch.setitem(vars(option), "default", True)
    assert runs.scenario(followers_name_the_leader, 3).failure.check.name == "at-most-once"
