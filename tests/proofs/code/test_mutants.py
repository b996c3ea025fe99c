"""Of the bugs that are injected for the random runs, none within the proof's scope is proved."""

import pytest

from ionian.checks.code_proofs import PROVABLE, subject_of
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.conformance.mutants.catalogue import everyone
from tests.conformance.mutants.reported_mutants import BELIEFS_AND_TIMERS
from tests.proofs.code.editing import prove_calls, refute_calls

pytestmark = pytest.mark.inside

IN_RAFT = {
    "AppendEntries, leading": [
        "AppendEntries of an earlier term is accepted",
        "a follower does not check prev_log_term",
        "the search for a conflict stops one entry early",
        "a conflict does not truncate the log",
        "an old AppendEntries truncates the log",
        "a follower commits entries that AppendEntries did not cover",
        "the commit index can decrease",
        "AppendReply acknowledges the whole log",
        "a follower skips the first new entry",
    ],
    "AppendEntries, not leading": [
        "a candidate does not step down for the leader of its term",
    ],
    "AppendReply, leading": [
        "any reply confirms the latest round of reads",
        "AppendReply of an earlier term is accepted",
        "an old AppendReply lowers match_index",
    ],
    "InstallSnapshot, leading": [
        "AppendReply leaves before the entries are on disk",
        "AppendReply acknowledges one entry too many",
        "a snapshot replaces a longer log",
        "an old snapshot replaces a newer state",
        "the entries of a restored snapshot are applied again",
        "the refusal of a request from before a restart confirms a read",
    ],
    "Proposal, leading": [
        "only the first command of a forwarded batch is accepted",
    ],
    "ReadReply, leading": [
        "a new term keeps the old vote",
        "a node keeps its role in a later term",
    ],
    "ReadRequest, leading": [
        "the reads of one follower share a round",
    ],
    "RequestVote, leading": [
        "a node votes twice in one term",
        "a node votes for a candidate whose log is behind",
        "a node votes in an election of an earlier term",
        "VoteReply leaves before the vote is on disk",
        "logs are compared by length before last term",
        "a granted vote is not remembered",
    ],
    "TimeoutNow, not leading": [
        "RequestVote leaves before the candidate's own vote is on disk",
        "an election after a transfer does not raise the term",
        "pre-votes count as votes",
    ],
    "VoteReply, not leading": [
        "match_index outlives the term",
        "a candidate counts a vote of an earlier term",
        "a candidate leads with one vote too few",
        "a new leader answers reads before its first entry is committed",
    ],
    "advance, leading": [
        "a leader commits an entry of an earlier term by counting its copies",
        "a leader commits with one copy too few",
        "a leader counts its own copy before it is on disk",
        "one follower is enough to confirm a read",
        "half of the nodes count as a majority",
        "the match indices are sorted the wrong way round",
    ],
    "advance, not leading": [
        "a finished write counts for entries that replaced it",
        "a snapshot that arrives during the write of another is lost",
    ],
    "compact, leading": [
        "compaction drops one entry too many",
    ],
    "propose, leading": [
        "new entries get the previous term",
    ],
    "read, leading": [
        "a leader answers a read without confirming its leadership",
        "a leader answers a read if its followers were active lately",
    ],
    "ready, leading": [
        "a read joins a heartbeat round that was already sent",
        "a heartbeat carries the wrong prev_log_term",
    ],
    "ready, not leading": [
        "a vote is not saved if the term stays the same",
        "entries are applied before they are committed",
        "a restored snapshot loses its last term",
        "entries are applied twice",
        "committed entries beyond the first batch are never applied",
    ],
    "report_snapshot, leading": [
        "a delivered snapshot counts as acknowledged",
        "probing a follower resets its match_index",
    ],
    "start": [
        "a restart forgets the vote",
        "a restart takes the start of the log for the end of the snapshot",
    ],
}
"""For an obligation: bugs that make it fail."""
IN_PAXOS = {
    "acceptor, Accept": [
        "an acceptor answers a ballot below its promise",
        "a vote is not saved",
        "a vote stays in memory",
        "a vote does not raise the promised ballot",
    ],
    "acceptor, Prepare": [
        "a promise does not report the vote",
        "a promise is not saved",
        "a promise stays in memory",
        "a promise erases the vote",
        "an acceptor promises a ballot in which it has voted",
    ],
    "learner, Accepted": [
        "a learner adds up the votes of all ballots",
        "a learner takes a value with one vote as chosen",
        "half of the acceptors count as a quorum",
    ],
    "proposer, Accepted": ["a proposer takes a value with one vote as chosen"],
    "proposer, Promise": [
        "one promise counts as a quorum",
        "a proposer adopts the lowest vote",
        "a proposer ignores reported votes",
        "a proposer adopts the first reported vote",
        "a proposer does not adopt the empty value",
    ],
    "proposer, tick": [
        "a proposer's round is not saved",
        "a new ballot may be below the proposer's last one",
        "promises of an earlier ballot count",
        "the next ballot repeats the last one",
        "votes of an earlier ballot count",
    ],
}
WITH_FOUR_NODES = {"half of the acceptors count as a quorum"}
LEFT_OPEN = {
    "a learner adds up the votes of all ballots",
    "match_index outlives the term",
    "a candidate leads with one vote too few",
    "an election after a transfer does not raise the term",
    "one follower is enough to confirm a read",
    "a promise does not report the vote",
    "one promise counts as a quorum",
    "a proposer takes a value with one vote as chosen",
}
"""They are injected with Python that has no model, such as a change of a constant."""
OUT_OF_SCOPE = {
    "liveness and timers": [
        "a pre-vote request raises the receiver's term",
        "a pre-candidate raises its own term",
        "a pre-vote for an earlier term counts",
        "a refusal keeps the election timer running",
        "any vote request restarts the election timer",
        "a refused candidate of a later term restarts the election timer",
        "a former leader restarts the election timer",
        "the election timer is not reset",
        "probing a follower never reaches the matching entry",
        "each acknowledgement renews the patience of a transfer",
        "a snapshot that was not available is never sent",
        "CheckQuorum counts silent followers that are up to date",
        "voters that hear a leader ignore its successor",
        "voters that hear a leader help a candidate",
        "a heartbeat does not restart the election timer",
        "has_ready overlooks answered reads",
        "a vote request of an earlier term gets no reply",
        "each command postpones the heartbeat",
        "a transfer does not time out while a snapshot is on its way",
        "an acceptor refuses a repeated request",
        "an acceptor does not repeat a promise that was lost",
    ],
    "flow control": [
        "max_batch_bytes is ignored",
        "max_uncommitted_bytes is ignored",
        "max_inflight is ignored",
        "an acknowledgement frees only one batch of the window",
    ],
    "weighted and listed quorums": ["a part of a listed quorum counts as a quorum"],
}
INJECTED = [*[m for m in everyone() if m.package in PROVABLE], *BELIEFS_AND_TIMERS]
"""The other bugs of `reported_mutants.py` are in `test_leases.py` and `test_membership.py`."""
CASES = [
    (package, call, name)
    for package, table in (("raft", IN_RAFT), ("paxos", IN_PAXOS))
    for call, names in table.items()
    for name in names
]


def test_each_bug_is_tried_or_is_in_a_part_that_the_verdict_leaves_out():
    listed = [name for *_, name in CASES] + [
        name for names in OUT_OF_SCOPE.values() for name in names
    ]
    assert sorted(listed) == sorted(m.name for m in INJECTED)
    assert set(OUT_OF_SCOPE) <= {
        part for name in PROVABLE for part in subject_of(name, 3).leaves_out
    }


def _case(package, call, name):
    """One call of Paxos is proved in about a second, so CI runs all its bugs."""
    marks = () if package == "paxos" else pytest.mark.long
    return pytest.param(package, call, name, id=name, marks=marks)


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize(("package", "call", "name"), [_case(*each) for each in CASES])
@pytest.mark.usefixtures("unshortened_counterexamples")
def test_an_injected_bug_is_not_proved(package, call, name):
    (bug,) = [m for m in INJECTED if (m.package, m.name) == (package, name)]
    prove = prove_calls if name in LEFT_OPEN else refute_calls
    with bug.in_place():
        proof = prove(package, call, nodes=4 if name in WITH_FOUR_NODES else bug.nodes)
    assert proof.verdict == ("inconclusive" if name in LEFT_OPEN else "refuted"), str(
        CodeProofResult(proof)
    )
