"""Reads by a quorum, and the no-ops with which a leader fills the slots that they wait for."""

import random

import pytest

from ionian.impl.multi_paxos import (
    NOOP,
    Accept,
    Behind,
    Commit,
    Config,
    Node,
    Promise,
    ReadState,
    Role,
    Run,
    UsageError,
    VotedUpTo,
    WhatWasVoted,
)
from tests.impl.multi_paxos.log_network import settle, well
from tests.impl.multi_paxos.nodes import FIRST, MEMBERS, SECOND, done, kinds, leader, node, stored


@pytest.mark.parametrize("member", MEMBERS)
def test_any_node_reads_in_one_round_trip_without_a_slot(member: int) -> None:
    network = well()
    network.propose_at(1, [b"x"])
    settle(network)
    network.read_at(member)
    assert kinds(settle(network)) == ["WhatWasVoted"] * 2 + ["VotedUpTo"] * 2
    assert network.answered == 1
    assert network.hosts[member].node.commit_index == 1


def test_a_read_waits_for_a_quorum_and_for_the_highest_slot_that_it_tells_of() -> None:
    n = Node(Config(3, (1, 2, 3, 4, 5)), random.Random(0).randrange)
    n.read(b"r")
    assert done(n).messages == [WhatWasVoted(3, m, b"r") for m in (1, 2, 4, 5)]
    n.step(VotedUpTo(1, 3, b"r", 7))
    n.step(VotedUpTo(1, 3, b"r", 7))
    assert not n.has_ready(), "an answer that arrives twice is one answer"
    n.step(VotedUpTo(5, 3, b"r", 4))
    assert done(n).read_states == [ReadState(b"r", 7)]
    n.step(VotedUpTo(2, 3, b"r", 9))
    assert not n.has_ready()


def test_a_read_does_not_wait_for_a_client_to_fill_a_slot_that_the_leader_has_not_heard_of() -> (
    None
):
    network = well()
    hosts = network.hosts
    network.propose_at(1, [b"x"])
    for message in hosts[1].node.ready().messages:
        if message.receiver == 3:
            hosts[3].node.step(message)
    hosts[1].restart()  # before its own vote is written
    while hosts[1].node.role is not Role.LEADER:
        hosts[1].node.tick()
        settle(network, without=(3,))
    network.read_at(3)
    for _ in range(2 * hosts[1].config.heartbeat_ticks):
        hosts[1].node.tick()
        settle(network)
    assert network.answered == 1
    assert [h.applied for h in hosts.values()] == [[NOOP]] * 3, "the read waits for slot 1"


def test_a_reader_tells_the_leader_of_the_slot_that_it_waits_for() -> None:
    """Node 1 has voted in slot 2, and the leader does not hear it."""
    n = node(3)
    n.read(b"read")
    n.step(VotedUpTo(1, 3, b"read", 2))
    done(n)
    n.step(Commit(SECOND, 2, 3, 0))
    assert done(n).messages == [Behind(SECOND, 3, 2, 0, 2)]
    n.step(Accept(SECOND, 2, 3, 1, [NOOP, NOOP], 0))
    done(n)
    n.step(Commit(SECOND, 2, 3, 2))
    assert done(n).messages == []


def test_a_follower_tells_the_leader_of_a_vote_in_an_earlier_ballot() -> None:
    n = node(3, stored(FIRST, Run(FIRST, 1, [b"a", b"b"])))
    n.step(Commit(SECOND, 2, 3, 0))
    assert done(n).messages == [Behind(SECOND, 3, 2, 0, 2)]
    n.step(Accept(SECOND, 2, 3, 1, [NOOP, NOOP], 0))
    done(n)
    n.step(Commit(SECOND, 2, 3, 0))
    assert not n.has_ready(), "its last vote is in the leader's ballot"


def test_the_leader_fills_slots_up_to_the_last_vote_and_none_twice() -> None:
    n = leader()
    n.propose(b"a")
    for _ in range(2):
        n.step(Behind(FIRST, 2, 1, 0, 3))
    assert done(n).votes == [Run(FIRST, 1, [b"a", NOOP, NOOP])]
    n.step(Behind(FIRST, 2, 1, 0, 3))
    assert not n.has_ready()


def test_a_leader_fills_the_slots_of_its_own_votes_if_others_were_the_quorum() -> None:
    n = node(1, stored(FIRST, Run(FIRST, 1, [b"a"])))
    while n.role is not Role.CANDIDATE:
        n.tick()
    ballot = n.ready().max_bal
    for peer in (2, 3):
        n.step(Promise(ballot, peer, 1, 1, []))
    n.advance()
    assert n.role is Role.LEADER
    assert done(n).votes == [Run(ballot, 1, [NOOP])]


def test_a_vote_is_told_of_before_it_is_written_and_an_answer_is_no_vote() -> None:
    n = node(3)
    n.step(Accept(FIRST, 1, 3, 1, [b"a", b"b"], 0))
    n.step(WhatWasVoted(2, 3, b"r"))
    assert VotedUpTo(3, 2, b"r", 2) in done(n).messages


def test_a_node_alone_reads_at_once() -> None:
    n = Node(Config(1, (1,)), random.Random(0).randrange)
    n.read(b"r")
    assert done(n).read_states == [ReadState(b"r", 0)]


def test_a_read_without_answers_is_forgotten_after_an_election_timeout() -> None:
    n = leader()
    n.read(b"r")
    for _ in range(n.config.election_ticks):
        n.tick()
    done(n)
    n.step(VotedUpTo(2, 1, b"r", 0))
    assert not n.has_ready()


def test_an_answer_from_before_a_restart_counts_for_no_other_read() -> None:
    n = node(3)
    n.read(b"new")
    done(n)
    n.step(VotedUpTo(1, 3, b"old", 0))
    assert not n.has_ready()


def test_the_context_of_a_read_is_bytes() -> None:
    with pytest.raises(UsageError, match="context: str is not bytes"):
        node().read("r")
