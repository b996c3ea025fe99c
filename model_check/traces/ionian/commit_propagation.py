"""Decides when a node may raise its commit index beyond what an AppendEntries has covered.

TiKV's raft-rs does so in three ways. In each, the trace must show where the commit index came from:

| the line | requires |
|---|---|
| receives a vote request or its reply | the sender knew of the commit |
| receives a heartbeat without log fields | the node has acknowledged the entry in this term |
| is a `step`, as for the answer to a read | some leader has sent this commit index |

If the trace begins in the middle of a run, the first states replace the lines before them. The
spec's step `learn_commit` then checks that the node's entry is the committed one.
"""

from collections.abc import Mapping, Reversible
from dataclasses import dataclass

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.ionian.initial_disks import GivenDisk
from ionian.model_check.traces.ionian.lines import Line, Message
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.language import Window
from ionian.spec.raft import AppendEntries, Node

VOTE_KINDS = ("request_vote", "vote_reply")


@dataclass(frozen=True)
class Commit:
    """How far the leader of a term has committed."""

    leader: Node
    index: int


class CommitPropagation:
    """What the nodes of a trace could tell each other about commits."""

    def __init__(self, given: Mapping[int, GivenDisk]) -> None:
        self._given = given
        self.commits: dict[int, Commit] = {}
        """By term."""
        self.known_to_sender: dict[Message, int] = {}
        """For each vote request and reply: its sender's commit index."""

    def has_reached(self, run: Run, line: Line, sent: Reversible[object]) -> bool:
        """Whether the commit index that a line shows may have reached its node."""
        m, index = line.message, line.shown.commit_index
        if m is None:
            if any(index <= disk.committed for disk in self._given.values()):
                return True
            requests = (said for said in reversed(sent) if isinstance(said, AppendEntries))
            return any(index <= request.leader_commit for request in requests)
        if m.kind in VOTE_KINDS:
            at_first = self._given[m.source].committed if m.source in self._given else 0
            return index <= self.known_to_sender.get(m, at_first)
        if m.kind != "append_entries" or m.term != line.shown.term:
            return False
        prev, _, entries, leader_commit = m.said
        if prev or entries or leader_commit < index:
            return False
        # Without this, the heartbeat would commit whatever the node holds, and be right by luck.
        return self.has_acknowledged(run, line.node, m.term, index)

    def has_acknowledged(self, run: Run, node: int, term: int, index: int) -> bool:
        """Whether a node has told the leader of a term that it holds an entry."""
        disk = self._given.get(node)
        if disk is not None and disk.state.term == term and index <= len(disk.log):
            return True  # perhaps before the trace began
        key = Term(term), Node(node)
        replies = run.peek("append_replies").where(("term", "follower"), key)
        return any(index <= reply.match_index for reply in replies)

    def learn(self, run: Run, n: Node, index: int) -> None:
        """Let a node learn that an entry is committed, if the spec allows it."""
        committed, own = run.peek("committed"), run.peek("current_term", n)
        if index > len(committed):
            return
        for term, commit in reversed(self.commits.items()):
            if term <= own and index <= commit.index:
                # The leader could have sent this with `send_any_entries`, as a late message.
                entry = Index(index), committed[index - 1].term
                nothing: Window[Index, Entry] = Window(Index, index, ())
                news = AppendEntries(Term(term), commit.leader, *entry, nothing, Index(index))
                run.add("append_requests", news)
                run.take("learn_commit", n, news)
                return
