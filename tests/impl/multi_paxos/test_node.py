"""Multi-Paxos without faults: its guarantees, the caller's contract, and invalid input."""

import random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ionian.impl.multi_paxos import (
    NOOP,
    Accept,
    Accepted,
    Ballot,
    Behind,
    Commands,
    Commit,
    Config,
    ConfigError,
    Log,
    MemoryStorage,
    MessageError,
    Nack,
    Node,
    NotLeader,
    Overloaded,
    Prepare,
    Promise,
    Propose,
    Role,
    Run,
    UsageError,
    Vote,
    VotedUpTo,
    WhatWasVoted,
    weighted,
)
from ionian.impl.multi_paxos import messages as inside
from tests.impl.multi_paxos.log_network import pieces, settle, well
from tests.impl.multi_paxos.nodes import (
    FIRST,
    MEMBERS,
    SECOND,
    candidate,
    done,
    kinds,
    leader,
    node,
    stored,
)
from tests.impl.pictures import picture

# --- The stable leader


def test_a_command_takes_one_round_trip() -> None:
    network = well()
    network.propose_at(1, [b"x"])
    assert kinds(settle(network)) == ["Accept"] * 2 + ["Accepted"] * 2 + ["Commit"] * 2
    assert [h.applied for h in network.hosts.values()] == [[b"x"]] * 3


def test_a_batch_takes_as_many_messages_as_a_command() -> None:
    network = well(max_batch_bytes=1000)
    network.propose_at(1, [b"%d" % i for i in range(100)])
    assert len(settle(network)) == 6
    assert network.hosts[3].applied == [b"%d" % i for i in range(100)]


def test_proposals_between_two_readies_travel_together_within_the_limit_of_bytes() -> None:
    n = leader(max_batch_bytes=4)
    assert [n.propose(c) for c in (b"aa", b"bb", b"c", b"too long", b"d")] == [1, 2, 3, 4, 5]
    runs = done(n).votes
    assert runs == [
        Run(FIRST, 1, [b"aa", b"bb"]),
        Run(FIRST, 3, [b"c"]),
        Run(FIRST, 4, [b"too long"]),
        Run(FIRST, 5, [b"d"]),
    ]


def test_slots_are_proposed_without_waiting_and_chosen_in_any_order_but_committed_in_theirs() -> (
    None
):
    n = leader()
    for command in (b"a", b"b"):
        n.propose(command)
        done(n)
    n.step(Accepted(FIRST, 2, 1, 2, 2, 0))
    assert n.commit_index == 0
    n.step(Accepted(FIRST, 3, 1, 1, 1, 0))
    assert done(n).committed == Commands(1, [b"a", b"b"])


def test_what_is_not_answered_is_sent_again_at_the_heartbeat_to_those_who_have_not() -> None:
    n = leader(heartbeat_ticks=2)
    n.propose(b"a")
    done(n)
    n.tick()
    assert not n.has_ready()
    n.tick()
    assert kinds(done(n).messages) == ["Commit", "Commit", "Accept", "Accept"]


# --- A new leader


def test_phase_1_covers_all_open_slots_and_gaps_are_filled_with_noops() -> None:
    disk = stored(FIRST, Run(FIRST, 1, [b"a", b"b"]), Run(FIRST, 5, [b"e"]), commit_index=1)
    n = node(3, disk, applied=1)
    ballot = candidate(n)
    assert ballot == Ballot(2, 3)
    n.step(Promise(ballot, 2, 3, 2, [Vote(4, FIRST, b"d")]))
    assert n.role is Role.LEADER
    assert done(n).votes == [Run(ballot, 2, [b"b", NOOP, b"d", b"e"])]


def test_of_several_votes_in_a_slot_the_highest_is_proposed_again() -> None:
    n = node(3, stored(FIRST, Run(FIRST, 1, [b"old"])))
    n.step(Nack(Ballot(9, 3), 1, 3, Ballot(9, 9)))  # answers a ballot that it does not lead
    ballot = candidate(n)
    with pytest.raises(MessageError):
        n.step(Promise(ballot, 2, 3, 1, [Vote(1, ballot, b"not below")]))
    n = node(3, stored(SECOND, Run(FIRST, 1, [b"old"])))
    ballot = candidate(n)
    n.step(Promise(ballot, 2, 3, 1, [Vote(1, SECOND, b"new")]))
    assert done(n).votes == [Run(ballot, 1, [b"new"])]


def test_a_follower_that_missed_much_catches_up_by_voting() -> None:
    network = well(max_batch_bytes=30)
    for i in range(50):
        network.propose_at(1, [b"%d" % i])
        settle(network, without=(3,))
    assert network.hosts[3].applied == []
    for _ in range(2):
        network.hosts[1].node.tick()
    seen = settle(network)
    assert kinds(seen).count("Behind") == 1, "it asks once, and the leader continues"
    assert network.hosts[3].applied == [b"%d" % i for i in range(50)]


def test_a_commit_index_is_believed_only_of_votes_in_the_leaders_ballot() -> None:
    n = node(3, stored(FIRST, Run(FIRST, 1, [b"perhaps not chosen"])))
    n.step(Commit(SECOND, 2, 3, 1))
    assert n.commit_index == 0
    assert done(n).messages == [Behind(SECOND, 3, 2, 0, 1)]
    n.step(Accept(SECOND, 2, 3, 1, [b"chosen"], 1))
    assert done(n).committed == Commands(1, [b"chosen"])


# --- Elections


def test_an_election_takes_one_to_two_timeouts() -> None:
    waits = set()
    for seed in range(50):
        n, ticks = Node(Config(1, MEMBERS, election_ticks=5), random.Random(seed).randrange), 0
        while n.role is Role.FOLLOWER:
            n.tick()
            ticks += 1
        waits.add(ticks)
    assert waits == {5, 6, 7, 8, 9}


def test_a_leader_that_shows_itself_is_not_challenged() -> None:
    n = node(3)
    for _ in range(100):
        n.tick()
        n.step(Commit(FIRST, 1, 3, 0))
    assert (n.role, n.leader) == (Role.FOLLOWER, 1)


def test_a_refused_leader_steps_down_and_outbids_later() -> None:
    n = leader()
    n.step(Nack(FIRST, 3, 1, Ballot(7, 3)))
    assert (n.role, n.leader) == (Role.FOLLOWER, None)
    assert candidate(n) == Ballot(8, 1)


def test_a_candidate_asks_again_in_the_same_ballot_while_nobody_is_ahead() -> None:
    n = node(1)
    ballot = candidate(n)
    while not n.has_ready():
        n.tick()
    ready = done(n)
    assert ready.max_bal is None
    assert ready.messages_after_write == [Prepare(ballot, 1, peer, 1) for peer in (2, 3)]


def test_proposals_at_a_follower_are_passed_on() -> None:
    n = node(3, forward_proposals=True)
    n.step(Commit(FIRST, 1, 3, 0))
    assert n.propose(b"x") is None
    assert done(n).messages == [Propose(FIRST, 3, 1, [b"x"])]


def test_or_refused_with_the_leaders_id() -> None:
    n = node(3, forward_proposals=False)
    with pytest.raises(NotLeader, match="no leader is known"):
        n.propose(b"x")
    n.step(Commit(FIRST, 1, 3, 0))
    with pytest.raises(NotLeader, match="not the leader; retry on node 1") as caught:
        n.propose(b"x")
    assert caught.value.leader == 1


def test_a_leader_refuses_more_open_slots_than_it_may_have() -> None:
    n = leader(max_open_slots=2)
    n.propose_batch([b"a", b"b"])
    with pytest.raises(Overloaded, match="2 slots are open, at most 2 may be"):
        n.propose(b"c")
    n.step(Propose(FIRST, 2, 1, [b"c", b"d"]))
    assert n.refused_proposals == 2
    done(n)
    n.step(Accepted(FIRST, 2, 1, 1, 2, 0))
    assert n.propose(b"c") == 3


# --- The caller's contract, by number


def test_requirement_1_any_beginning_of_the_writes_is_a_state_to_restart_from() -> None:
    n = node(3)
    n.step(Accept(FIRST, 1, 3, 1, [b"a", b"b"], 1))
    n.step(Accept(SECOND, 2, 3, 2, [b"c"], 2))
    writes = pieces(n.ready())
    assert len(writes) == 4
    for survived in range(len(writes) + 1):
        disk = MemoryStorage()
        for write in writes[:survived]:
            disk.write(write)
        node(3, disk)


@pytest.mark.parametrize(
    ("disk", "applied", "message"),
    [
        (stored(FIRST, Run(SECOND, 1, [b"a"])), 0, "is above the highest promised ballot"),
        (
            stored(FIRST, Run(FIRST, 2, [b"b"]), commit_index=2),
            0,
            "not every slot up to commit_index, 2, has a vote",
        ),
        (stored(FIRST, Run(FIRST, 1, [b"a"]), commit_index=1), 2, r"applied: 2 is not in 0..1"),
    ],
)
def test_requirement_1_other_orders_leave_states_that_are_refused(
    disk: MemoryStorage, applied: int, message: str
) -> None:
    with pytest.raises(ConfigError, match=message):
        node(3, disk, applied)


@pytest.mark.inside
def test_a_storage_that_counts_as_empty_keeps_its_promise() -> None:
    class Sized(MemoryStorage):
        def __len__(self):
            return self.log.last_slot

    disk = Sized()
    disk.max_bal = SECOND
    n = node(3, disk)
    n.step(Accept(FIRST, 1, 3, 1, [b"a"], 0))
    assert done(n).messages == [Nack(FIRST, 3, 1, SECOND)]


def test_requirement_2_a_state_machine_may_be_ahead_of_a_commit_index_that_was_not_synced() -> None:
    n = node(3, stored(FIRST, Run(FIRST, 1, [b"a", b"b", b"c"])), applied=2)
    n.step(Commit(FIRST, 1, 3, 1))
    assert done(n).committed is None
    n.step(Commit(FIRST, 1, 3, 3))
    assert done(n).committed == (3, [b"c"])


def test_requirement_2_promises_votes_and_requests_for_promises_wait_for_the_write() -> None:
    n = node(3)
    n.step(Prepare(FIRST, 1, 3, 1))
    ready = done(n)
    assert (ready.max_bal, ready.messages, kinds(ready.messages_after_write)) == (
        FIRST,
        [],
        ["Promise"],
    )
    n.step(Accept(FIRST, 1, 3, 1, [b"a"], 0))
    ready = done(n)
    assert (ready.votes, ready.messages, kinds(ready.messages_after_write)) == (
        [Run(FIRST, 1, [b"a"])],
        [],
        ["Accepted"],
    )
    while n.role is not Role.CANDIDATE:
        n.tick()
    ready = done(n)
    assert (ready.max_bal, ready.messages, kinds(ready.messages_after_write)) == (
        Ballot(2, 3),
        [],
        ["Prepare"] * 2,
    )


def test_requirement_3_a_leaders_proposals_may_overtake_its_write_but_its_own_vote_may_not() -> (
    None
):
    n = node(1, quorums=weighted({1: 3, 2: 1, 3: 1}))
    candidate(n)
    assert n.role is Role.LEADER, "its own promise is written, and alone a quorum"
    n.propose(b"a")
    ready = n.ready()
    assert [m for m in ready.messages if isinstance(m, Accept)] == [
        Accept(FIRST, 1, peer, 1, [b"a"], 0) for peer in (2, 3)
    ]
    assert (ready.messages_after_write, ready.committed, n.commit_index) == ([], None, 0)
    n.advance()
    assert done(n).committed == Commands(1, [b"a"])


def test_requirement_3_its_own_promise_counts_from_advance_on() -> None:
    n = node(1, quorums=weighted({1: 3, 2: 1, 3: 1}))
    while n.role is Role.FOLLOWER:
        n.tick()
    n.ready()
    assert n.role is Role.CANDIDATE
    n.advance()
    assert n.role is Role.LEADER


def test_requirement_4_each_slot_is_handed_out_once_in_pieces_of_bounded_size() -> None:
    disk = stored(FIRST, Run(FIRST, 1, [b"x"] * 10_000), commit_index=10_000)
    n, slots = node(3, disk, applied=100), []
    while n.has_ready():
        committed = done(n).committed
        assert committed is not None
        slots += range(committed.first_slot, committed.first_slot + len(committed.commands))
    assert slots == list(range(101, 10_001))


def test_requirement_5_one_ready_at_a_time() -> None:
    n = node()
    with pytest.raises(UsageError, match="no Ready to confirm"):
        n.advance()
    n.ready()
    n.step(Prepare(FIRST, 1, 3, 1))
    assert not n.has_ready()
    with pytest.raises(UsageError, match="call advance"):
        n.ready()
    n.advance()
    assert done(n).max_bal == FIRST


def test_requirement_6_a_repeated_promise_is_the_same_and_ends_with_phase_2() -> None:
    n = node(3, stored(FIRST, Run(FIRST, 1, [b"a"])))
    for _ in range(2):
        n.step(Prepare(SECOND, 2, 3, 1))
        assert done(n).messages_after_write == [Promise(SECOND, 3, 2, 1, [Vote(1, FIRST, b"a")])]
    n.step(Accept(SECOND, 2, 3, 1, [b"a"], 0))
    done(n)
    n.step(Prepare(SECOND, 2, 3, 1))
    assert not n.has_ready()


def test_requirement_8_a_restarted_node_keeps_promise_votes_and_commit_index() -> None:
    n = node(3, stored(SECOND, Run(FIRST, 1, [b"a", b"b"]), commit_index=1), applied=1)
    n.step(Accept(FIRST, 1, 3, 3, [b"c"], 0))
    assert done(n).messages == [Nack(FIRST, 3, 1, SECOND)]
    n.step(Prepare(Ballot(3, 1), 1, 3, 2))
    assert done(n).messages_after_write == [Promise(Ballot(3, 1), 3, 1, 2, [Vote(2, FIRST, b"b")])]
    assert n.commit_index == 1


# --- What is refused


@pytest.mark.parametrize(
    ("disk", "message"),
    [
        (stored([1, 1]), r"max_bal: \[1, 1] is not a Ballot"),
        (stored(Ballot("1", 1)), "max_bal: '1' is not an integer"),
        (stored(FIRST, commit_index=-1), "commit_index: -1 is not an integer"),
        (stored(FIRST, Run([1, 1], 2, [b"a"])), r"ballot: \[1, 1] is not a Ballot"),
        (stored(FIRST, Run(FIRST, 1, [b"a", "b"])), "command: 'b' is not bytes"),
    ],
)
def test_a_state_that_was_decoded_wrongly_is_refused(disk: MemoryStorage, message: str) -> None:
    with pytest.raises(ConfigError, match=message):
        node(3, disk)


def test_messages_of_unknown_senders_are_ignored_and_counted() -> None:
    n = node()
    n.step(Prepare(Ballot(1, 9), 9, 3, 1))
    assert (n.ignored_messages, n.has_ready(), n.max_bal) == (1, False, None)


@pytest.mark.parametrize(
    ("message", "field"),
    [
        ("a string", "type"),
        (Prepare(FIRST, 1, 3, 0), "first_slot"),
        (Prepare(FIRST, 2, 3, 1), "ballot"),
        (Prepare(Ballot(1, True), 1, 3, 1), "ballot"),
        (Prepare(FIRST, 1, 2, 1), "receiver"),
        (Accept(FIRST, 1, 3, 1, [], 0), "commands"),
        (Accept(FIRST, 1, 3, 1, ["text"], 0), "commands"),
        (Accept(FIRST, 1, 3, 1, (b"a",), 0), "commands"),
        (Accept(FIRST, 1, 3, 1 << 70, [b"a"], 0), "first_slot"),
        (Accept(FIRST, 1, 3, 1, [b"a"], -1), "commit_index"),
        (Accepted(Ballot(1, 3), 1, 3, 2, 1, 0), "last_slot"),
        (Accepted(FIRST, 2, 3, 1, 1, 0), "ballot"),
        (Nack(Ballot(1, 3), 1, 3, Ballot(1, 2)), "promised"),
        (Propose(Ballot(1, 3), 1, 3, [b""]), "commands"),
        (Promise(Ballot(1, 3), 1, 3, 2, [Vote(1, Ballot(0, 1), b"")]), "votes"),
        (Promise(Ballot(2, 3), 1, 3, 1, [Vote(2, FIRST, b""), Vote(2, FIRST, b"")]), "votes"),
        (Promise(Ballot(2, 3), 1, 3, 1, [(1, FIRST, b"")]), "votes"),
    ],
)
def test_a_malformed_message_names_its_field_and_changes_nothing(message: Any, field: str) -> None:
    n = node(3)
    before = picture(n)
    with pytest.raises(MessageError) as caught:
        n.step(message)
    assert caught.value.field == field
    assert picture(n) == before


def test_a_promise_with_an_absurd_gap_is_refused_before_it_takes_memory() -> None:
    n = node(3, max_open_slots=10)
    ballot = candidate(n)
    with pytest.raises(MessageError, match="no gap exceeds max_open_slots, 10"):
        n.step(Promise(ballot, 1, 3, 1, [Vote(1 << 40, Ballot(1, 1), b"a")]))
    assert n.role is Role.CANDIDATE


def test_a_follower_with_an_absurd_last_slot_is_refused_before_it_takes_memory() -> None:
    n = leader(max_open_slots=10)
    before = picture(n)
    with pytest.raises(MessageError, match="no gap exceeds max_open_slots, 10"):
        n.step(Behind(FIRST, 2, 1, 0, 11))
    assert picture(n) == before
    n.step(Behind(FIRST, 2, 1, 0, 10))
    assert done(n).votes == [Run(FIRST, 1, [NOOP] * 10)]


def test_a_run_with_an_absurd_gap_before_it_is_not_voted_for() -> None:
    n = node(3, max_open_slots=10)
    n.step(Accept(FIRST, 1, 3, 1 << 40, [b"a"], 0))
    assert not n.has_ready()


@pytest.mark.parametrize("commands", [[], [b""], ["text"], b"x", None])
def test_commands_are_bytes_and_not_empty(commands: Any) -> None:
    with pytest.raises(UsageError, match="commands:"):
        leader().propose_batch(commands)


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ({"id": 9}, "node 9 is not among"),
        ({"members": (1, 1)}, "distinct"),
        ({"max_open_slots": 0}, "max_open_slots: 0 must be at least 1"),
        ({"heartbeat_ticks": 10}, "followers would time out"),
        ({"quorums": lambda present: False}, "are not a quorum"),
    ],
)
def test_a_configuration_that_cannot_work_is_refused(
    settings: dict[str, Any], message: str
) -> None:
    with pytest.raises(ConfigError, match=message):
        Config(**{"id": 1, "members": MEMBERS} | settings)


ballots = st.builds(Ballot, st.integers(-1, 3), st.integers(-1, 4))
votes = st.lists(st.builds(Vote, st.integers(0, 5), ballots, st.binary(max_size=2)), max_size=3)
numbers = st.one_of(st.integers(-1, 6), st.integers(), st.none())
messages = st.one_of(
    st.builds(Prepare, ballots, numbers, st.just(3), numbers),
    st.builds(Promise, ballots, numbers, st.just(3), numbers, votes),
    st.builds(
        Accept,
        ballots,
        numbers,
        st.just(3),
        numbers,
        st.lists(st.binary(max_size=2), max_size=3),
        numbers,
    ),
    st.builds(Accepted, ballots, numbers, st.just(3), numbers, numbers, numbers),
    st.builds(Nack, ballots, numbers, st.just(3), ballots),
    st.builds(Commit, ballots, numbers, st.just(3), numbers),
    st.builds(Behind, ballots, numbers, st.just(3), numbers, numbers),
    st.builds(Propose, ballots, numbers, st.just(3), st.lists(st.binary(max_size=2), max_size=3)),
    st.builds(WhatWasVoted, numbers, st.just(3), st.one_of(st.binary(max_size=2), st.none())),
    st.builds(VotedUpTo, numbers, st.just(3), st.sampled_from([b"read", b"", None]), numbers),
)


@given(st.lists(messages, max_size=15), st.booleans())
def test_whatever_arrives_is_taken_or_refused_with_a_message_error(
    arriving: list[Any], is_candidate: bool
) -> None:
    n = node(3)
    if is_candidate:
        candidate(n)
    n.read(b"read")
    done(n)
    for message in arriving:
        before = picture(n)
        try:
            n.step(message)
        except MessageError:
            assert picture(n) == before
        while n.has_ready():
            done(n)


@pytest.mark.inside
@pytest.mark.inside  # it names private functions
@given(messages)
def test_the_quick_check_of_common_messages_accepts_nothing_that_the_rules_refuse(
    message: Any,
) -> None:
    from ionian.impl.paxos import checks

    if inside._is_plain(message):
        checks.check(message, inside._RULES)
        assert inside._consistency(message) is None


# --- The log


@given(
    st.lists(
        st.tuples(
            st.integers(1, 3),
            st.integers(1, 12),
            st.lists(st.binary(min_size=1, max_size=1), min_size=1, max_size=4),
        ),
        max_size=8,
    ),
    st.integers(0, 16),
)
def test_a_log_is_a_map_from_slots_to_votes(
    runs: list[tuple[int, int, list[bytes]]], limit: int
) -> None:
    log, model = Log(), dict[int, tuple[Ballot, bytes]]()
    for round_, first, commands in runs:
        log.vote(Run(Ballot(round_, 1), first, commands))
        model |= {slot: (Ballot(round_, 1), c) for slot, c in enumerate(commands, first)}
    assert log.votes_from(3) == [Vote(s, *model[s]) for s in sorted(model) if s >= 3]
    assert log.last_slot == max(model, default=0)
    log.commit_voted_in(Ballot(2, 1), limit)
    expected = 0
    while expected < limit and model.get(expected + 1, (None,))[0] == Ballot(2, 1):
        expected += 1
    assert log.commit_index == expected
