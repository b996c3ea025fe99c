"""Compares what a node believes about other nodes with what the spec lets it know.

A wrong belief does harm only in a rare run, but it shows in many. A node may believe less than it
could know. It need not show its beliefs: what it stores under other names is not compared, and the
report says so.

| belief | where a node shows it | at most |
|---|---|---|
| matches | `progress[p].match_index` | the spec's `match_index` |
| votes | `votes` of a candidate | the spec's `votes_granted` |
| pre-votes | `votes` of a pre-candidate | those that have arrived for its next term |
| confirmations of reads | `progress[p].read_round` | the last round of this term that p answered |

The spec has neither pre-votes nor numbers of rounds. So these are compared with the messages.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import NamedTuple

from conformance.judging.checker import WrongEvent
from impl.raft import Raft, Role, messages
from model_check.behaviour.run import Run
from spec import raft as spec

MATCHES = "matches"
VOTES = "votes"
CONFIRMATIONS = "confirmations of reads"
KINDS = (MATCHES, VOTES, CONFIRMATIONS)

_OF_MATCHES = "A leader's matchIndex starts at 0, and rises only by replies (Raft, Figure 2)."
_OF_VOTES = "A vote counts only in the election for which it was granted (Raft, section 5.2)."
_OF_READS = "Only the answer to a later heartbeat confirms a read (dissertation, section 6.4)."


class Belief(NamedTuple):
    """What a candidate or a leader believes at one moment."""

    term: int
    votes: frozenset[int]
    matches: Mapping[int, int]


class Beliefs:
    """The beliefs of all nodes of a run."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self.shown: set[str] = set()
        """The kinds of beliefs that some node has shown."""
        self._pre_votes: set[tuple[int, int, int]] = set()
        """Those that have arrived: term, voter and candidate."""
        self._asked: Counter[tuple[int, int]] = Counter()
        """By term and follower: the last round of reads that has reached the follower."""
        self._confirmed: Counter[tuple[int, int]] = Counter()
        """By term and follower: the last of these whose answer has arrived."""
        self._earlier_rounds: dict[int, int] = {}
        """By term: the leader's round at its election. No read waits for it."""

    def receive(self, m: messages.Message) -> None:
        """Follow a message that arrives."""
        if type(m) is messages.AppendEntries or type(m) is messages.InstallSnapshot:
            key = m.term, m.receiver
            self._asked[key] = max(self._asked[key], m.read_round)
        elif type(m) is messages.AppendReply:
            key = m.term, m.sender
            if m.read_round > self._confirmed[key]:
                self._confirmed[key] = min(m.read_round, self._asked[key])
        elif type(m) is messages.VoteReply and m.pre_vote and m.vote_granted:
            self._pre_votes.add((m.term, m.sender, m.receiver))

    def read(self, n: int, node: Raft) -> Belief | None:
        """What the spec must judge later. Raises WrongEvent for a belief that messages refute."""
        if node.role is Role.FOLLOWER:
            return None
        if node.role is Role.LEADER:
            self._check_rounds(n, node)
            return Belief(node.current_term, frozenset(), self._matches(node))
        votes = self._votes(node) - {n}
        if node.role is Role.CANDIDATE:
            return Belief(node.current_term, votes, {})
        term = node.current_term + 1
        for voter in votes:
            if (term, voter, n) not in self._pre_votes:
                wrong = f"n{n} counts a pre-vote of n{voter} for term {term}"
                raise WrongEvent(f"{wrong}, but has received none", _OF_VOTES)
        return None

    def compare(self, n: int, belief: Belief) -> None:
        """Raise WrongEvent if a node believes more than the spec knows after the same events."""
        run, node = self._run, spec.Node(n - 1)
        if run.peek("current_term", node) != belief.term:
            return
        role = run.peek("role", node)
        for voter in belief.votes if role is spec.Role.CANDIDATE else ():
            if spec.Node(voter - 1) not in run.peek("votes_granted", node):
                wrong = f"n{n} counts a vote of n{voter} in term {belief.term}"
                raise WrongEvent(f"{wrong}, but has received none", _OF_VOTES)
        for peer, index in belief.matches.items() if role is spec.Role.LEADER else ():
            known = run.peek("match_index", node, spec.Node(peer - 1))
            if index > known and peer != n:
                wrong = f"n{n} believes that n{peer} holds its log up to entry {index}"
                right = f"only entries up to {known}" if known else "nothing"
                right = f"n{peer} has acknowledged {right} in term {belief.term}"
                raise WrongEvent(f"{wrong}, but {right}", _OF_MATCHES)

    def _votes(self, node: Raft) -> frozenset[int]:
        try:
            votes = frozenset(voter for voter, granted in node.votes.items() if granted is True)
        except AttributeError:
            return frozenset()
        self.shown.add(VOTES)
        return votes

    def _matches(self, node: Raft) -> dict[int, int]:
        try:
            matches = {peer: p.match_index for peer, p in node.progress.items()}
        except AttributeError:
            return {}
        if matches:
            self.shown.add(MATCHES)
        return matches

    def _check_rounds(self, n: int, node: Raft) -> None:
        term = node.current_term
        try:
            earlier = self._earlier_rounds.setdefault(term, node.read_round)
            rounds = [(peer, p.read_round) for peer, p in node.progress.items()]
        except AttributeError:
            return
        if rounds:
            self.shown.add(CONFIRMATIONS)
        for peer, believed in rounds:
            if believed > earlier and believed > self._confirmed[term, peer] and peer != n:
                wrong = f"n{n} believes that n{peer} has confirmed round {believed} of its reads"
                raise WrongEvent(f"{wrong}, but has no such answer in term {term}", _OF_READS)
