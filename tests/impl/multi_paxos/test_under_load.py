"""When a leader repeats an Accept, and when an acceptor ignores a candidate that is behind."""

import pytest

from ionian.impl.multi_paxos import Accept, Accepted, Ballot, Behind, Commit, Prepare, Promise, Run
from tests.impl.multi_paxos.nodes import FIRST, candidate, done, kinds, leader, node, stored

ONE_BY_ONE = {"max_batch_bytes": 1, "heartbeat_ticks": 1, "check_quorum": False}


def sent(n):
    """The slots that the next Ready proposes to node 3."""
    return [m.first_slot for m in done(n).messages if type(m) is Accept and m.receiver == 3]


def ticked(n):
    n.tick()
    return sent(n)


def vote(n, slot, voter=3, commit_index=0):
    n.step(Accepted(FIRST, voter, 1, slot, slot, commit_index))


def with_open_slots(count):
    n = leader(**ONE_BY_ONE)
    n.propose_batch([b"x"] * count)
    done(n)
    return n


def with_chosen_slots(count):
    n = with_open_slots(count)
    for slot in range(1, count + 1):
        vote(n, slot, voter=2)
    return n


def asked(n, commit_index=0):
    n.step(Behind(FIRST, 3, 1, commit_index))
    return ticked(n)


def test_a_silent_follower_gets_one_run_at_growing_intervals():
    n = with_open_slots(5)
    repeated = {tick: slots for tick in range(1, 40) if (slots := ticked(n))}
    assert repeated == {tick: [5] for tick in (1, 3, 7, 15, 25, 35)}


def test_votes_on_a_slow_link_end_the_copies_and_an_idle_link_resets_the_timeout():
    n = with_open_slots(9)
    copies = []
    for slot in range(1, 10):
        copies += ticked(n) + ticked(n) + ticked(n)
        vote(n, slot)
    assert copies == [9, 9]
    n.tick()
    n.propose(b"x")
    assert [sent(n), ticked(n)] == [[10], [10]]


def test_the_oldest_losses_are_repaired_first_and_each_vote_makes_room_for_more():
    n = with_open_slots(20)
    assert ticked(n) == [20]
    rounds = [[20]]
    while rounds[-1]:
        for slot in rounds[-1]:
            vote(n, slot)
        rounds.append(sent(n))
    assert rounds[1:] == [[1, 2, 3], [*range(4, 13)], [*range(13, 20)], []]


def test_a_copy_is_repeated_only_after_a_vote_for_something_that_was_sent_later():
    n = leader(check_quorum=False)
    for _ in range(4):
        n.propose(b"x")
        done(n)
    vote(n, 3)
    n.propose(b"x")
    assert sent(n) == [1, 2, 5]
    vote(n, 4)
    assert sent(n) == []
    vote(n, 2)
    assert sent(n) == [1]
    n.propose(b"x")
    vote(n, 5)
    assert sent(n) == [6]
    vote(n, 6)
    assert sent(n) == [1]


def test_a_lost_run_is_repeated_although_others_have_chosen_it():
    n = with_chosen_slots(5)
    for slot in (1, 2, 4):
        vote(n, slot)
    assert sent(n) == [3]


def test_an_open_run_is_repeated_although_the_follower_knows_that_it_is_chosen():
    n = with_open_slots(3)
    vote(n, 2, commit_index=3)
    assert sent(n) == [1]


def test_a_new_leader_repeats_a_run_that_its_follower_can_accept():
    n = node(1, stored(FIRST, Run(FIRST, 1, [b"x"] * 9)), max_open_slots=2, **ONE_BY_ONE)
    n.step(Promise(candidate(n), 2, 1, 1, []))
    done(n)
    assert ticked(n) == [2]


def test_a_batch_is_repeated_at_growing_intervals_and_has_one_successor():
    n = with_chosen_slots(5)
    assert [tick for tick in range(10) if asked(n)] == [0, 1, 3, 7]
    for _ in range(4):
        vote(n, 1, commit_index=1)
    assert sent(n) == [2]


def test_a_lost_batch_is_repeated_although_the_follower_keeps_voting():
    n = with_chosen_slots(5)
    assert asked(n) == [1]
    n.propose(b"x")
    done(n)
    vote(n, 6)
    assert asked(n).count(1) == 1


def with_a_large_slot(size):
    n = leader(check_quorum=False)
    n.propose(bytes(size))
    done(n)
    return n


def overtaken(n, voters):
    """One tick, in which each of three small commands overtakes all before it."""
    slots = ticked(n)
    for _ in range(3):
        slot = n.propose(b"x")
        slots += sent(n)
        for voter in voters:
            vote(n, slot, voter)
        slots += sent(n)
    return slots


def test_the_copies_of_a_run_that_fills_the_window_have_growing_intervals():
    n = with_a_large_slot(4_000_000)
    copies = [tick for tick in range(30) for slot in overtaken(n, [3]) if slot == 1]
    assert copies == [0, 2, 6, 14, 24]


@pytest.mark.parametrize("size", [10_000, 250_000])
def test_the_unanswered_copies_of_all_runs_together_keep_to_the_window(size):
    n, large = leader(check_quorum=False), set()
    for _ in range(200):
        large.add(n.propose(bytes(size)))
        done(n)
    copies = sum(slot in large for slot in overtaken(n, [3]))
    assert 2**20 <= copies * size < 2**20 + size


def wait_for_a_copy(n, size):
    """The ticks until a run is repeated that the next one has overtaken. The copy gets a vote."""
    n.tick()
    slot = n.propose(bytes(size))
    done(n)
    later = n.propose(b"x")
    done(n)
    vote(n, later)
    ticks = 0 if slot in sent(n) else next(t for t in range(1, 20) if slot in ticked(n))
    vote(n, slot)
    return ticks, slot


def test_a_needless_copy_delays_the_next_ones_of_its_size_until_they_are_needed_again():
    n = leader(check_quorum=False)
    ticks, slot = wait_for_a_copy(n, 100_000)
    assert ticks == 0
    vote(n, slot)
    assert wait_for_a_copy(n, 1000)[0] == 0
    assert [wait_for_a_copy(n, 100_000)[0] for _ in range(3)] == [1, 1, 0]


def test_the_copies_for_one_follower_do_not_delay_those_for_another():
    n = with_a_large_slot(4_000_000)
    assert overtaken(n, [2]).count(1) == 0
    assert overtaken(n, [3]).count(1) == 1


def test_a_small_run_is_repeated_at_each_sign_of_a_loss():
    n = with_a_large_slot(1000)
    assert [overtaken(n, [3]).count(1) for _ in range(5)] == [3] * 5


def test_a_large_run_that_is_chosen_meanwhile_keeps_its_intervals():
    n = with_a_large_slot(4_000_000)
    assert overtaken(n, [2, 3]).count(1) == 1
    vote(n, 1, voter=2)
    copies = []
    for tick in range(1, 30):
        n.step(Behind(FIRST, 3, 1, 0))
        copies += [tick] * overtaken(n, [2, 3]).count(1)
    assert copies == [2, 6, 14, 24]


def test_copies_of_an_open_run_do_not_starve_a_follower_that_lacks_chosen_ones():
    n = with_a_large_slot(8_000_000)
    vote(n, 1, voter=2)
    n.propose(bytes(8_000_000))
    done(n)
    assert 2 in ticked(n) + ticked(n)
    copies = []
    for _ in range(30):
        copies += ticked(n)
        n.step(Behind(FIRST, 3, 1, 0))
        copies += sent(n)
    assert copies.count(1) >= 3


def test_a_follower_that_votes_for_each_batch_catches_up_without_a_wait():
    n = leader(check_quorum=False)
    for _ in range(3):
        slot = n.propose(bytes(8_000_000))
        done(n)
        vote(n, slot, voter=2)
    n.step(Behind(FIRST, 3, 1, 0))
    batches = [sent(n)]
    for slot in (1, 2):
        vote(n, slot, commit_index=slot)
        batches.append(sent(n))
    assert batches == [[1], [2], [3]]


def up_to_date():
    return node(2, stored(FIRST, Run(FIRST, 1, [b"x"] * 4), commit_index=3), **ONE_BY_ONE)


def promises(n, first_slot, round_=7):
    n.step(Prepare(Ballot(round_, 3), 3, 2, first_slot))
    return kinds(done(n).messages_after_write) == ["Promise"]


@pytest.mark.parametrize(("first_slot", "is_promised"), [(2, False), (3, True), (9, True)])
def test_a_candidate_that_lacks_more_than_a_batch_is_outbid(first_slot, is_promised):
    n = up_to_date()
    n.tick()
    assert promises(n, first_slot) == is_promised
    assert candidate(n) == Ballot(8, 2)


def test_such_a_candidate_wins_if_nothing_is_committed_without_it():
    n = up_to_date()
    n.tick()
    assert not promises(n, 1)
    n.step(Commit(FIRST, 1, 2, 4))
    assert [promises(n, 1, round_) for round_ in range(7, 12)] == [False] * 4 + [True]


def test_a_caller_can_elect_such_a_candidate_by_ticking_no_other_node():
    assert promises(up_to_date(), 1)
