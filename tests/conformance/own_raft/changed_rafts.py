"""Changes of examples/small_raft.py: some leave it a correct Raft, some do not."""

import random
from pathlib import Path

from examples.small_raft import Node
from ionian.conformance.own_raft.situations import (
    acknowledgement_of_replaced_entries,
    many_refusals_at_once,
)

EXAMPLE = Path(__file__).parents[3] / "examples" / "small_raft.py"


class ForgetsMatchIndex(Node):
    """next_index falls below match_index, as Figure 2 has it."""

    def on_append_reply(self, peer, m):
        if self.role == "leader" and m["term"] == self.term and not m["success"]:
            self.next_index[peer] = max(self.next_index[peer] - 1, 1)
        else:
            super().on_append_reply(peer, m)


class SendsBeforeItCommits(Node):
    def on_append_reply(self, peer, m):
        before = self.commit_index
        super().on_append_reply(peer, m)
        if self.role == "leader" and m["term"] == self.term and m["success"]:
            return self.append_entries(peer) | {"leader_commit": before}


class AnswersEachReplyTwice(Node):
    def receive(self, message):
        sent = super().receive(message)
        return (
            [self.append_entries(message["from"])] * 2
            if (self.role, message["kind"]) == ("leader", "append_reply")
            else sent
        )


class NeedsAllCopies(Node):
    """Safe, but stuck while one node is down."""

    def count_copies(self):
        if all(index == len(self.log) for index in self.match_index.values()):
            super().count_copies()


class CommitsAtTheNextTick(Node):
    later = 0

    def on_append_entries(self, leader, m):
        before, reply = self.commit_index, super().on_append_entries(leader, m)
        self.later, self.commit_index = self.commit_index, before
        return reply

    def tick(self):
        self.commit_index = max(self.commit_index, self.later)
        return super().tick()


class DeletesTheConflictWhenItRefuses(Node):
    def on_append_entries(self, leader, m):
        reply = super().on_append_entries(leader, m)
        if m["term"] == self.term and not reply["success"]:
            del self.log[m["prev_log_index"] - 1 :]
        return reply


class BeginsHeartbeatsAtZero(Node):
    def append_entries(self, peer):
        m = super().append_entries(peer)
        return m if m["entries"] else m | {"prev_log_index": 0, "prev_log_term": 0}


class CommitsByVote(Node):
    """As raft-rs: vote requests and their replies carry the sender's last committed entry."""

    def message(self, kind, to, **fields):
        committed = self.commit_index, self.term_at(self.commit_index)
        return super().message(kind, to, **fields, own=committed)

    def receive(self, message):
        index, term = message["own"]
        sent = super().receive(message)
        holds = index <= len(self.log) and self.term_at(index) == term
        if "vote" in message["kind"] and self.role != "leader" and holds:
            self.commit_index = max(self.commit_index, index)
        return sent


class CommitsByHeartbeat(Node):
    """As raft-rs: a heartbeat has only a commit index, and an old leader gets a success."""

    def tick(self):
        sent = super().tick()
        return sent + [self.heartbeat(peer) for peer in self.peers if self.role == "leader"]

    def heartbeat(self, peer):
        commit = min(self.commit_index, self.match_index[peer])
        fields = {"prev_log_index": 0, "prev_log_term": 0, "entries": [], "leader_commit": commit}
        return self.message("append_entries", peer, **fields, own="heartbeat")

    def on_append_entries(self, leader, m):
        reply = super().on_append_entries(leader, m)
        if m["term"] < self.term:
            return reply | {"success": True}
        if "own" in m:
            self.commit_index = max(self.commit_index, m["leader_commit"])
        return reply


class LimitsLeaderCommit(Node):
    def append_entries(self, peer):
        m = super().append_entries(peer)
        return m | {
            "leader_commit": min(self.commit_index, m["prev_log_index"] + len(m["entries"]))
        }


class AcknowledgesLess(Node):
    def on_append_entries(self, leader, m):
        reply = super().on_append_entries(leader, m)
        if reply["success"]:
            reply["match_index"] = max(0, reply["match_index"] - random.randint(0, 1))
        return reply


class RefusesNowAndThen(Node):
    def on_append_entries(self, leader, m):
        if m["term"] == self.term and random.random() < 0.1:
            return self.message("append_reply", leader, success=False, match_index=0)
        return super().on_append_entries(leader, m)


class StepsDownAfterHeartbeats(Node):
    """Only while logs are short: a cluster whose leaders never stay need not serve anybody."""

    def tick(self):
        sent = super().tick()
        if self.role == "leader" and len(self.log) < 20 and random.random() < 0.05:
            self.role = "follower"
        return sent


class BeginsWithAnEmptyCommand(Node):
    def count_votes(self):
        super().count_votes()
        if self.role == "leader":
            self.log.append((self.term, ""))


CORRECT = (
    CommitsByVote,
    CommitsByHeartbeat,
    ForgetsMatchIndex,
    SendsBeforeItCommits,
    CommitsAtTheNextTick,
    DeletesTheConflictWhenItRefuses,
    BeginsHeartbeatsAtZero,
    LimitsLeaderCommit,
    AcknowledgesLess,
    RefusesNowAndThen,
    StepsDownAfterHeartbeats,
    BeginsWithAnEmptyCommand,
)


class VotesForAnyLog(Node):
    def on_request_vote(self, candidate, m):
        return super().on_request_vote(candidate, m | {"last_log_term": self.term + 1})


class DoesNotSaveItsVote(Node):
    def save(self):
        self.disk["state"] = self.term, None, self.log


class DoesNotSaveItsLog(Node):
    def save(self):
        self.disk["state"] = self.term, self.voted_for, []


class LeadsWithOneVoteTooFew(Node):
    def count_votes(self):
        self.votes.add("nobody")
        super().count_votes()


class CommitsEarlierTerms(Node):
    def count_copies(self):
        self.commit_index = max(
            self.commit_index, sorted([len(self.log), *self.match_index.values()])[-self.majority]
        )


class DeletesAllThatFollows(Node):
    def on_append_entries(self, leader, m):
        reply = super().on_append_entries(leader, m)
        if reply["success"]:
            del self.log[reply["match_index"] :]
        return reply


class LowersItsCommitIndex(Node):
    def on_append_entries(self, leader, m):
        reply = super().on_append_entries(leader, m)
        if reply["success"]:
            self.commit_index = min(m["leader_commit"], reply["match_index"])
        return reply


class ChangesCommands(Node):
    def on_append_entries(self, leader, m):
        return super().on_append_entries(
            leader, m | {"entries": [(term, command.upper()) for term, command in m["entries"]]}
        )


BUGS = {
    VotesForAnyLog: (1, "A node votes only for a candidate whose log"),
    DoesNotSaveItsVote: (3, "Term, vote and log are on the disk"),
    DoesNotSaveItsLog: (3, "Term, vote and log are on the disk"),
    LeadsWithOneVoteTooFew: (1, "A candidate needs the votes of a majority"),
    CommitsEarlierTerms: (3, "A leader counts replicas only for entries of its own term"),
    DeletesAllThatFollows: (10, "A follower deletes entries only where they conflict"),
    LowersItsCommitIndex: (10, "commitIndex never falls"),
    ChangesCommands: (1, "A follower's log changes only by AppendEntries"),
}
"""For each bug: the number of seeds that are enough to find it, and the beginning of the rule
that it breaks.
"""


class CommitsItsWholeLog(Node):
    def on_append_entries(self, leader, m):
        reply = super().on_append_entries(leader, m)
        if reply["success"]:
            self.commit_index = max(self.commit_index, min(m["leader_commit"], len(self.log)))
        return reply


class CountsRepliesOfEarlierTerms(Node):
    def on_append_reply(self, peer, m):
        super().on_append_reply(peer, m | {"term": self.term})


RARE = {
    CommitsItsWholeLog: (
        many_refusals_at_once,
        "A follower commits up to leaderCommit, but not beyond",
    ),
    CountsRepliesOfEarlierTerms: (
        acknowledgement_of_replaced_entries,
        "A leader commits an entry only if a majority",
    ),
}
"""Bugs that show only in a situation: the situation, and the beginning of the rule."""


def reference(variant: type[Node]) -> str:
    """The name of a class on the command line."""
    return f"{variant.__module__}:{variant.__name__}"
