"""Safety bugs are refuted, each with a counterexample that plain Python repeats."""

from dataclasses import dataclass

import pytest

from ionian.checks.code_proofs import reproduction
from ionian.model_check.prove_code.proving.obligations import ProofTarget
from ionian.model_check.prove_code.proving.results import CodeProof, Counterexample, Outcome
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import Edit, edited, prove_calls, refute_calls

pytestmark = pytest.mark.inside


@dataclass(frozen=True)
class Bug:
    """`broken` is a part of the broken claim, or of its rule."""

    name: str
    edit: Edit
    call: str
    broken: str
    nodes: int = 3
    mark: str = "slow"


_CUT = "if log.unchanged < index:"
DEFECTS = [
    Bug(
        "a write whose end was replaced counts for nothing",
        # With a new snapshot, another claim may fail first.
        Edit("raft.core", _CUT, "if log.unchanged < index and log.snapshot is not None:"),
        "advance, not leading",
        "a write leaves unchanged entries alone",
    ),
    Bug(
        "such a write counts only for applied entries, so the next repeats acknowledged ones",
        Edit(
            "raft.core",
            "log.unchanged, log.term(log.unchanged) or 0",
            "min(log.unchanged, self.handed_index), "
            "log.term(min(log.unchanged, self.handed_index)) or 0",
        ),
        "advance, not leading",
        "a write leaves unchanged entries alone",
    ),
    Bug(
        "a write counts for entries behind a newer snapshot",
        Edit("raft.core", _CUT, "if log.unchanged < index and log.snapshot is None:"),
        "advance, not leading",
        "A received snapshot represents the log before the tail",
    ),
    Bug(
        "a snapshot leaves the last write valid",
        Edit("raft.log", "        self.unchanged = 0\n", ""),
        "InstallSnapshot, not leading",
        "a write leaves unchanged entries alone",
    ),
]
IN_RAFT = [
    Bug(
        "a second vote in a transfer",
        Edit("raft.election", "free = node.voted_for in", "free = m.transfer or node.voted_for in"),
        "RequestVote, not leading",
        "vote once per term",
        mark="refinement",
    ),
    Bug(
        "seven commands change a list that a message holds",
        Edit(
            "raft.log",
            "len(commands)\n        if self._run is None:",
            "len(commands)\n        if self._run is None or len(commands) == 7:",
        ),
        "propose, leading",
        "Entries that were handed out never change",
        nodes=1,
    ),
    Bug(
        "a leader commits an entry of an earlier term",
        Edit(
            "raft.replication",
            "node.log.term(index) != node.current_term",
            "node.log.last_term != node.current_term",
        ),
        "advance, leading",
        "commit only entries of the current term",
        nodes=2,
    ),
    Bug(
        "two of four are a majority",
        Edit("raft.quorum", "len(voters) // 2 + 1", "len(voters) // 2 + (len(voters) != 4)"),
        "VoteReply, not leading",
        "leader needs a majority of votes",
        nodes=4,
    ),
    Bug(
        "the reply to a heartbeat leaves before the write",
        Edit(
            "raft.follower",
            "in a write.\n    node.send_after_write(",
            "in a write.\n    (node.send_after_write if entries.terms else node.send)(",
        ),
        "AppendEntries, leading",
        "an acknowledgement waits for the write",
        mark="long",
    ),
    Bug(
        "a heartbeat has the last term of the log",
        Edit(
            "raft.replication",
            "prev_log_index, prev_log_term, NO_ENTRIES)",
            "prev_log_index, node.log.last_term, NO_ENTRIES)",
        ),
        "ready, leading",
        "The spec can send the same AppendEntries",
        nodes=2,
    ),
    Bug(
        "no consistency check above index 10,000",
        Edit(
            "raft.follower",
            "follows_on = log.term(",
            "follows_on = prev_log_index > 10_000 or log.term(",
        ),
        "AppendEntries, leading",
        "AppendEntries consistency check",
        mark="long",
    ),
    Bug(
        "an entry is skipped after a full batch",
        Edit(
            "raft.core",
            "+= len(committed.terms)",
            "+= len(committed.terms) + (len(committed.terms) == 4096)",
        ),
        "ready, not leading",
        "The next entry for the state machine follows the last one",
        mark="long",
    ),
    Bug(
        "a longer log survives a snapshot",
        Edit(
            "raft.follower",
            "elif node.log.term(match_index)",
            "elif node.log.last_index > match_index or node.log.term(match_index)",
        ),
        "InstallSnapshot, not leading",
        "the spec's log",
    ),
    Bug(
        "a replaced entry stays stable",
        Edit("raft.log", "min(self.offset, index)", "min(self.offset, index + 1)"),
        "AppendEntries, leading",
        "the spec's log",
        mark="long",
    ),
    Bug(
        "a much longer log wins the vote",
        Edit(
            "raft.log",
            "return (last_term, last_index) >=",
            "return last_index > self.last_index + 10_000 or (last_term, last_index) >=",
        ),
        "RequestVote, not leading",
        "candidate's log must be up to date",
    ),
    Bug(
        "a read is answered a round early",
        Edit("raft.reads", "if read_round > confirmed:", "if read_round > confirmed + 1:"),
        "advance, leading",
        "a read needs",
        nodes=2,
    ),
    Bug(
        "a storage keeps one replaced entry",
        Edit("raft.storage", "if keep != len(self._terms):", "if keep + 1 != len(self._terms):"),
        "ready, not leading",
        "a write ends with the log on disk",
    ),
    Bug(
        "a message of term 0 erases the vote",
        Edit(
            "raft.core",
            "        check(message)\n",
            "        if message.term == 0:\n            self.voted_for = None\n"
            "        check(message)\n",
        ),
        "Proposal, not leading",
        "The node's vote is the spec's",
    ),
    Bug(
        "a vote for another node counts",
        Edit(
            "raft.core",
            "if message.receiver != self.id:",
            "if message.receiver != self.id and kind is not VoteReply:",
        ),
        "VoteReply, not leading",
        "leader needs a majority of votes",
    ),
    Bug(
        "a new storage has a vote",
        Edit(
            "raft.storage", "self._hard_state = HardState()", "self._hard_state = HardState(0, 1)"
        ),
        "new_storage",
        "A Ready brings the term and the vote to the storage",
    ),
]
IN_PAXOS = [
    Bug(
        "an acceptor compares only rounds",
        Edit("paxos.acceptor", "message.ballot < max_bal", "message.ballot.round < max_bal.round"),
        "acceptor, Accept",
        "keep the promise",
        mark="refinement",
    ),
    Bug(
        "a proposer keeps the votes of its last ballot",
        Edit("paxos.proposer", "self._promises, self._accepted = {}, set()", "self._promises = {}"),
        "proposer, tick",
        "Each vote that the proposer counts was cast in its ballot",
    ),
    Bug(
        "saved rounds stop at 10,000",
        Edit(
            "paxos.proposer",
            "ProposerState(self.ballot.round)",
            "ProposerState(min(self.ballot.round, 10_000))",
        ),
        "proposer, tick",
        "The spec can send the same Prepare",
    ),
    Bug(
        "a vote joins the Ready in flight",
        Edit(
            "paxos.acceptor",
            "        self._outbox += [",
            "        box = self._outbox if self._handed_over is None else "
            "self._handed_over.messages\n        box += [",
        ),
        "acceptor, Accept",
        "A message waits for the next Ready",
    ),
    Bug(
        "a new acceptor has made a promise",
        Edit("paxos.acceptor", "AcceptorState() if state", "AcceptorState(Ballot(9, 1)) if state"),
        "first start",
        "The acceptor's `max_bal` is the spec's",
    ),
]

_FREE = "free = node.voted_for in"
_COMMITS = "    node.commit_to(index)\n"
_FORWARDS = "        self.send(Proposal(self.current_term, self.id, self.leader, list(commands)))\n"
IN_SOME_CLUSTERS = [
    Bug(
        f"a second vote if {condition}",
        Edit("raft.election", _FREE, f"free = {condition} or node.voted_for in"),
        "RequestVote, not leading",
        "vote once per term",
    )
    for condition in (
        "m.sender > 2**59",
        "node.id == node.config.voters[2] < node.config.voters[0]",
        "node.config.max_drift > 0.5",
    )
]
ON_ONE_WAY = [
    Bug(name, Edit("raft.replication", _COMMITS, text), "advance, leading", broken, nodes=2)
    for name, text, broken in [
        (
            "one way commits too much",
            f"    if index == 7:\n        index += 1\n{_COMMITS}",
            "commit",
        ),
        (
            "one way sets no name",
            "    if index != 7:\n        n = index\n    node.commit_to(n)\n",
            "raises only",
        ),
    ]
]
WITH_THE_CALLER = [
    Bug(
        "a node starts from a compacted log without its snapshot",
        Edit("raft.state", "raise StorageError(SNAPSHOT_IS_MISSING)", "pass"),
        "start",
        "commit index is the spec's",
    ),
    Bug(
        "a message holds the caller's list",
        Edit("raft.core", "self.leader, list(commands)", "self.leader, commands"),
        "propose, not leading",
        "no list that belongs to its caller",
    ),
    Bug(
        "a refused transfer takes place",
        Edit("raft.transfer", "elapsed = 0\n", "elapsed = 0\n    raise NotLeader(None)\n"),
        "transfer_leadership, leading",
        "A refused call has no effect",
    ),
    Bug(
        "a command is forwarded twice",
        Edit("raft.core", _FORWARDS, _FORWARDS * 2),
        "propose, not leading",
        "forwards the commands once",
    ),
    Bug(
        "a follower tells its caller that it leads",
        Edit("raft.core", "SoftState(self.role, self.leader)", "SoftState(LEADER, self.leader)"),
        "ready, not leading",
        "soft state",
    ),
    Bug(
        "a loop over entries has the commands in reverse",
        Edit(
            "raft.entries",
            "Entry, self.terms, self.commands",
            "Entry, self.terms, reversed(self.commands)",
        ),
        "entries",
        "yields them in order",
    ),
    Bug(
        "a proposer drops its value",
        Edit("paxos.proposer", "        self._value = value\n", ""),
        "proposer, propose",
        "the value of its client",
    ),
    Bug(
        "`ready` begins a ballot after it has taken the state",
        Edit(
            "paxos.machine",
            "        self._handed_over = Ready(",
            "        if self.ballot: self._phase_1a()\n        self._handed_over = Ready(",
        ),
        "proposer, ready",
        "the present state to the disk",
        nodes=1,
    ),
    Bug(
        "a learner counts the votes of learners",
        Edit("paxos.config", "majority(self.acceptors)", "majority(self.learners[:1])"),
        "learner, Accepted",
        "A quorum has voted",
    ),
]
_AT_ONCE = "        _answer(node, requester, context, read_index)\n        return\n"
_NOT_BEGUN = "only a read that has arrived"
WITHOUT_A_REQUEST = [
    Bug(
        "a lease answers another context",
        Edit(
            "raft.reads",
            _AT_ONCE,
            '        if not is_only_voter: _answer(node, requester, b"", read_index)\n' + _AT_ONCE,
        ),
        "ReadRequest, leading",
        _NOT_BEGUN,
        nodes=2,
    ),
    Bug(
        "a quorum's answer goes to the leader's own client",
        Edit("raft.reads", "requester, context))", "node.id, context))"),
        "ReadRequest, leading",
        "A read waits for a round",
        nodes=2,
    ),
    Bug(
        "a follower relays an answer under another context",
        Edit("raft.reads", "ReadState(m.context, m.read_index)", 'ReadState(b"", m.read_index)'),
        "ReadReply, not leading",
        _NOT_BEGUN,
        nodes=2,
    ),
    Bug(
        "a follower asks for a read in the name of its sender",
        Edit(
            "raft.reads",
            "        _begin(node, m.sender, m.context)\n",
            "        _begin(node, m.sender, m.context)\n    elif node.leader is not None:\n"
            "        request_read(node, m.context)\n",
        ),
        "ReadRequest, not leading",
        "asks for a read when it arrives",
        nodes=2,
    ),
    Bug(
        "a vote goes to the known leader",
        Edit("raft.election", "m.sender, granted, F", "node.leader or m.sender, granted, F"),
        "RequestVote, not leading",
        "The spec can send the same VoteReply",
    ),
    Bug(
        "a reply confirms a round that was not asked for",
        Edit("raft.follower", "match_index, m.read_round, 0", "match_index, m.read_round + 1, 0"),
        "InstallSnapshot, not leading",
        "only the round of its request",
        nodes=2,
    ),
    Bug(
        "an acceptor reports a vote for another value than it was asked for",
        Edit("paxos.acceptor", "n, m.value)", 'n, b"")'),
        "acceptor, Accept",
        "The spec can send the same Accepted",
    ),
]
BUGS = [
    *DEFECTS, *IN_RAFT, *IN_PAXOS, *IN_SOME_CLUSTERS, *ON_ONE_WAY, *WITH_THE_CALLER,
    *WITHOUT_A_REQUEST,
]  # fmt: skip


def _case(bug):
    return pytest.param(bug, id=bug.name, marks=getattr(pytest.mark, bug.mark))


@pytest.mark.parametrize("bug", [_case(bug) for bug in BUGS])
def test_a_bug_is_refuted(bug):
    prove = prove_calls if bug.mark == "long" else refute_calls
    with edited(bug.edit):
        proof = prove(bug.edit.module.split(".")[0], bug.call, nodes=bug.nodes)
        report = str(CodeProofResult(proof))
        assert proof.verdict == "refuted", report
        claim = proof.refuted.counterexample.claim
        with pytest.raises(AssertionError) as repeated:
            exec(reproduction(proof), {})
    assert str(repeated.value).startswith(f"This claim fails: {claim.sentence}")
    assert bug.broken in f"{claim.sentence} {claim.rule}", report
    exec(reproduction(proof), {})  # the unchanged code passes the same call
    story = report.partition("\n\n")[2].splitlines()
    assert len(story) < 24, report
    assert max(map(len, report.splitlines())) <= 80, report


@pytest.mark.parametrize("entries", [1, 2, 3, 40])
def test_the_python_of_a_counterexample_fits_a_terminal(entries):
    """Z3 chooses the values, so a bug may give a long table on one day only."""
    inputs = {"term": 1, "commands()": dict.fromkeys(range(entries), bytes(6)), "is a batch": True}
    outcome = Outcome("propose, leading", 0, counterexample=Counterexample(None, inputs, []))
    python = reproduction(CodeProof(ProofTarget("raft", "ionian.impl.raft", 3, []), [outcome]))
    assert max(map(len, python.splitlines())) <= 80, python
    assert eval(python.partition("\n")[2], {"repeat": lambda *given: given[-1]}) == inputs


_VOTE = "    node.send_after_write(VoteReply(node.current_term, node.id, m.sender, granted, False))"
_BATCH = "        inflight.append(p.next_index - 1)\n"
BEYOND_THE_MODELS = [
    Bug(
        "a non-member's vote request is granted",
        Edit(
            "raft.core",
            "if sender not in self._peers and",
            "if sender not in self._peers and not sender == 4 != self.id and",
        ),
        "RequestVote, not leading",
        "Raft.voted_for may hold a value outside its shape",
    ),
    Bug(
        "two records are the same object",
        Edit(
            "raft.core",
            "= hard_state.current_term == self.current_term",
            "= hard_state is self._handed_hard_state",
        ),
        "advance, not leading",
        "`is` between equal records",
    ),
    Bug(
        "the storage has a certain class",
        Edit(
            "raft.state",
            "        self.log = Log(",
            "        self.voted_for = None if type(storage) is Log else self.voted_for\n"
            "        self.log = Log(",
        ),
        "start",
        "the class of an object from the caller",
    ),
    Bug(
        "the storage has a private field",
        Edit(
            "raft.state",
            "        self.log = Log(",
            "        if not storage._terms:\n            self.voted_for = None\n"
            "        self.log = Log(",
        ),
        "start",
        "`._terms` is not a method of `Storage`",
    ),
    Bug(
        "the columns of a new storage are one list",
        Edit("raft.storage", "self._commands: list[bytes] = []", "self._commands = self._terms"),
        "new_storage",
        "are the same object",
    ),
    Bug(
        "a reply changes after a loop",
        Edit(
            "raft.election",
            _VOTE,
            _VOTE + "\n    reply = node.outbox_after_write[-1]\n"
            "    for _ in node.log._terms:\n        pass\n    reply.vote_granted = True",
        ),
        "RequestVote, not leading",
        "VoteReply.vote_granted changes",
    ),
    Bug(
        "an inner loop changes what the outer one keeps",
        Edit(
            "raft.replication",
            _BATCH,
            _BATCH + "        for q in node.followers:\n            q.flow = PROBE\n",
        ),
        "ready, leading",
        "an unbounded loop changes a Progress.flow",
        mark="long",
    ),
]
"""The proof's own objects and loops differ from real ones here, so no path would show a bug."""


@pytest.mark.parametrize("bug", [_case(bug) for bug in BEYOND_THE_MODELS])
def test_code_that_could_tell_a_proof_from_a_real_run_is_not_proved(bug):
    with edited(bug.edit):
        proof = prove_calls("raft", bug.call)
    assert proof.verdict == "inconclusive"
    assert any(bug.broken in doubt.reason for doubt in proof.doubts), proof.doubts
