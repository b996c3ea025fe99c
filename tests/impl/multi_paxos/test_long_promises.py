"""A node reads the votes for a promise in pages."""

from random import Random

import pytest

from ionian.impl.multi_paxos import Accept, Ballot, Prepare, Promise, Role, Run, Vote, report
from tests.impl.multi_paxos.nodes import FIRST, candidate, done, node, stored

pytestmark = pytest.mark.inside


@pytest.fixture(autouse=True)
def _small_pages(monkeypatch):
    monkeypatch.setattr(report, "_PAGE_SLOTS", 3)


def with_votes(count):
    return node(2, stored(FIRST, Run(FIRST, 1, [b"x"] * count)), check_quorum=False)


def promises(n):
    """Those of all Readys, until the node is idle."""
    sent = []
    for _ in range(100):
        if n.has_ready():
            sent += done(n).messages_after_write
    assert not n.has_ready()
    return [m for m in sent if type(m) is Promise]


def ask(n, round_, first_slot=1, sender=3):
    n.step(Prepare(Ballot(round_, sender), sender, 2, first_slot))


@pytest.mark.parametrize("seed", range(20))
def test_each_promise_equals_one_read_of_the_log(seed):
    random = Random(seed)
    disk = stored(FIRST)
    n = node(2, disk, check_quorum=False)
    for round_ in range(2, 40):
        sender, slot = random.choice([1, 3]), random.choice([1, 1, 1, 5, 14, 30])
        ballot = Ballot(round_, sender)
        if random.random() < 0.3:
            run = Run(ballot, slot + random.randrange(9), [b"%d" % round_] * random.randint(1, 4))
            n.step(Accept(ballot, sender, 2, run.first_slot, run.commands, 0))
            disk.log.vote(run)
            assert not promises(n)
            continue
        ask(n, round_, slot, sender)
        if random.random() < 0.5:
            done(n)
        else:
            wanted = Promise(ballot, 2, sender, slot, disk.log.votes_from(slot))
            assert promises(n)[-1] == wanted
        n._out.messages_after_write.clear()


def test_a_promise_leaves_although_each_ballot_lasts_for_only_one_ready():
    n = with_votes(30)
    answered = []
    for round_ in range(2, 22):
        ask(n, round_, sender=3 if round_ % 2 else 1)
        answered += [round_ for m in done(n).messages_after_write if m.ballot.round == round_]
    assert answered == [*range(12, 22)]


def test_a_repeated_request_does_not_restart_the_reading():
    n = with_votes(12)
    for _ in range(4):
        ask(n, 2)
    assert [len(m.votes) for m in promises(n)] == [12]


def test_a_ballot_that_is_over_gets_no_promise():
    n = with_votes(30)
    ask(n, 2)
    candidate(n)
    assert not promises(n)


def test_a_candidate_counts_its_own_promise_after_the_last_page():
    n = with_votes(12)
    ballot = candidate(n)
    n.step(Promise(ballot, 3, 2, 1, []))
    roles = []
    for _ in range(3):
        done(n)
        roles.append(n.role)
    assert roles == [Role.CANDIDATE, Role.CANDIDATE, Role.LEADER]
    assert done(n).votes == [Run(ballot, 1, [b"x"] * 12)]


def test_a_former_leader_reports_its_own_proposals():
    n = with_votes(2)
    ask(n, 2)
    ballot = candidate(n)
    n.step(Promise(ballot, 3, 2, 1, []))
    promises(n)
    ask(n, 9)
    assert promises(n)[0].votes == [Vote(1, ballot, b"x"), Vote(2, ballot, b"x")]
