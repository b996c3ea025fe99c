"""Events, messages and faults in words."""

import pytest

from ionian.conformance.oracles.describe import (
    comment_on_event,
    describe_event,
    describe_fault,
    describe_message,
)
from ionian.impl import paxos
from ionian.impl.host.events import (
    BeginWrite,
    Compact,
    Crash,
    Deliver,
    FinishWrite,
    Propose,
    ProposeBatch,
    Read,
    ReportSnapshot,
    Restart,
    Tick,
    Transfer,
)
from ionian.impl.paxos import Ballot
from ionian.impl.raft import Entries, Snapshot
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot, TimeoutNow, VoteReply
from ionian.impl.simulation import faults
from ionian.impl.simulation.nemesis import KINDS, draw_faults

APPEND = AppendEntries(3, 1, 2, 4, 2, Entries(5, [2, 3], [b"a", b"b"]), 4, 0)


@pytest.mark.parametrize(
    ("event", "line"),
    [
        (Tick(1), "n1 ticks"),
        (
            Deliver(2, APPEND),
            "n2 receives AppendEntries(term=3, prev_log_index=4, prev_log_term=2, "
            "entries=5 to 6 (term 2 to 3), leader_commit=4, read_round=0) from n1",
        ),
        (
            Deliver(2, InstallSnapshot(3, 1, 2, Snapshot(9, 2, b"all of it"), 0)),
            "n2 receives InstallSnapshot(term=3, snapshot=up to 9 (term 2), read_round=0) from n1",
        ),
        (
            Deliver(3, paxos.messages.Prepare(Ballot(2, 1), 1, 3)),
            "n3 receives Prepare(ballot=(2, n1)) from n1",
        ),
        (Propose(1, b"x"), "n1 receives the command b'x' from a client"),
        (ProposeBatch(1, [b"x"] * 4100), "n1 receives 4,100 commands from a client"),
        (Read(1, b"r"), "n1 receives the read b'r' from a client"),
        (Transfer(1, 3), "n1 starts to transfer leadership to n3"),
        (ReportSnapshot(1, 3, True), "n1 learns that its snapshot for n3 was delivered"),
        (ReportSnapshot(1, 3, False), "n1 learns that its snapshot for n3 was lost"),
        (Compact(1, 7), "n1 compacts its log up to index 7"),
        (BeginWrite(1, []), "n1 starts to write"),
        (BeginWrite(1, [APPEND]), "n1 starts to write, sends AppendEntries to n2"),
        (
            FinishWrite(1, [TimeoutNow(3, 1, n) for n in range(2, 8)]),
            "n1 has written, sends TimeoutNow to n2, n3, n4, n5 and 2 more",
        ),
        (
            FinishWrite(2, [APPEND, VoteReply(3, 2, 1, True, False)]),
            "n2 has written, sends AppendEntries to n2; VoteReply to n1",
        ),
        (Crash(2, 3), "n2 crashes and keeps the first 3 of its unsynced writes"),
        (Crash(2, 0), "n2 crashes and loses its unsynced writes"),
        (Restart(2), "n2 restarts from its disk"),
    ],
)
def test_an_event_in_a_line(event, line):
    assert describe_event(event) == line


def test_a_short_description_keeps_the_fields_that_tell_most():
    assert (
        describe_message(APPEND, short=True)
        == "AppendEntries(term=3, entries=5 to 6 (term 2 to 3), leader_commit=4) from n1"
    )
    assert (
        describe_message(VoteReply(3, 2, 1, True, False), short=True)
        == "VoteReply(term=3, vote_granted=True) from n2"
    )


def test_a_comment_says_only_what_the_call_does_not():
    assert [comment_on_event(e) for e in (Tick(1), Crash(2, 3), Propose(1, b"x"))] == [
        "",
        "",
        "b'x'",
    ]
    assert comment_on_event(BeginWrite(1, [APPEND])) == "sends AppendEntries to n2"
    assert comment_on_event(FinishWrite(1, [])) == ""


def test_a_fault_in_a_line():
    assert (
        describe_fault(faults.Crash(1_000_000, 2_500_000, (1, 3)))
        == "1.00 to 2.50 s: n1 and n3 down"
    )
    assert describe_fault(faults.Compact(4_359_366, 2)) == "4.36 s: log of n2 compacted"


def test_every_kind_of_fault_has_words():
    for kind in KINDS:
        for fault in draw_faults(3, (1, 2, 3), 10_000_000, [kind]):
            assert type(fault).__name__ not in describe_fault(fault)


def test_a_short_promise_has_its_vote():
    early, late = paxos.Ballot(1, 1), paxos.Ballot(2, 3)
    promise = paxos.Promise(late, 2, 3, paxos.Proposal(early, b"x"))
    assert "highest_vote=b'x' in (1, n1)" in describe_message(promise, short=True)
