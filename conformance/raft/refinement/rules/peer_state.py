"""Compares what a node believes about other nodes with what the spec lets it know.

A wrong belief does harm only in a rare run, but it shows in many. A node may believe less than it
could know. It need not expose its beliefs: what it stores under other names is compared only if
the view of its proof says where. Otherwise the report says so.

| belief | where a node shows it | at most |
|---|---|---|
| matches | `progress[p].match_index` | the spec's `match_index` |
| its own copy is written | its commit index | what its disk holds, if the spec `counted` it |
| votes | `votes` of a candidate | the spec's `votes_granted` |
| pre-votes | `votes` of a pre-candidate | those that have arrived for its next term |
| confirmations of reads | `progress[p].read_round` | the last round of this term that p answered |

The spec has neither pre-votes nor numbers of rounds. So these are compared with the messages.
"""

from collections import Counter
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from ionian.conformance.oracles import former_fields
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import (
    promise,
    safety,
)
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.numbering import FROM_ONE, Numbering
from ionian.conformance.raft.refinement.origin import ZERO, Origin
from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.raft import Members, Raft, Role, messages
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.raft_rules import NAMED
from ionian.spec import raft as spec

MATCHES = "matches"
VOTES = "votes and pre-votes"
CONFIRMATIONS = "confirmations of reads"
KINDS = (MATCHES, VOTES, CONFIRMATIONS)
READ_FROM = {
    MATCHES: "`progress[p].match_index`",
    VOTES: "`votes`",
    CONFIRMATIONS: "`read_round` and `progress[p].read_round`",
}

_OF_MATCHES = safety(
    "match-index", "A leader's matchIndex starts at 0, and rises only by replies (Raft, Figure 2)."
)
_OF_VOTES = safety(
    "counted-votes",
    "A vote counts only in the election for which it was granted (Raft, section 5.2).",
)
_OF_PRE_VOTES = promise(
    "pre-vote", "A node begins a term only if a quorum would vote for it (dissertation, 9.6)."
)
_OF_READS = safety(
    "read-rounds",
    "Only the answer to a later heartbeat confirms a read (dissertation, section 6.4).",
)
OWN_COPY = safety("own-copy", NAMED["leader counts what it has written"])


class Belief(NamedTuple):
    """What a candidate or a leader believes at one moment."""

    term: int
    votes: frozenset[int]
    matches: Mapping[int, int]


class Beliefs:
    """The beliefs of all nodes of a run."""

    def __init__(
        self, run: Run, promises: Promises, numbering: Numbering = FROM_ONE, origin: Origin = ZERO
    ) -> None:
        self._origin = origin
        self._numbering = numbering
        self._run = run
        self._promises = promises
        self.shown: set[str] = set()
        """The kinds of beliefs that some node has shown. Its timer is one."""
        self._pre_votes: set[tuple[int, int, int]] = set()
        """Those that have arrived: term, voter and candidate."""
        self._deserved: set[tuple[int, int, int]] = set()
        """Those that the voter was allowed to grant."""
        self._asked: Counter[tuple[int, int]] = Counter()
        """By term and follower: the last round of reads that has reached the follower."""
        self._confirmed: Counter[tuple[int, int]] = Counter()
        """By term and follower: the last of these whose answer has arrived."""
        self._earlier_rounds: dict[int, int] = {}
        """By term: the leader's round at its election. No read waits for it."""

    def receive(self, m: messages.Message, receiver: View) -> None:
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
            if (m.term, m.sender, m.receiver) not in self._deserved:
                wrong = f"n{m.sender} granted n{m.receiver} a pre-vote for term {m.term}"
                self._promises.fail(f"{wrong}, but could not have voted so", _OF_PRE_VOTES)
        elif type(m) is messages.RequestVote and m.pre_vote and m.term >= receiver.current_term:
            own = receiver.last_term, receiver.last_index
            if (m.last_log_term, m.last_log_index) >= own:
                self._deserved.add((m.term, m.receiver, m.sender))

    def check_pre_votes(self, n: int, term: int, members: Members) -> None:
        """Raise WrongEvent unless a quorum has granted a node its pre-votes for a term."""
        granted = [p for p in members.nodes if p == n or (term, p, n) in self._pre_votes]
        if not decides(members, granted):
            wrong = f"n{n} begins term {term} without the pre-votes of a quorum"
            self._promises.fail(wrong, _OF_PRE_VOTES)

    def read(self, n: int, node: Raft) -> Belief | None:
        """The belief to compare with the spec. Raises WrongEvent if messages refute it."""
        if node.role is Role.FOLLOWER:
            return None
        if node.role is Role.LEADER:
            self._check_rounds(n, node)
            matches = self._read(
                MATCHES, node, lambda x: {i: p.match_index for i, p in x.progress.items()}
            )
            return Belief(node.current_term, frozenset(), matches)
        # If `votes` holds other values than True, the report says that none was compared.
        granted = self._read(VOTES, node, lambda x: {i: v for i, v in x.votes.items() if v is True})
        votes = frozenset(granted) - {n}
        if node.role is Role.CANDIDATE:
            return Belief(node.current_term, votes, {})
        term = node.current_term + 1
        for voter in votes:
            if (term, voter, n) not in self._pre_votes:
                wrong = f"n{n} counts a pre-vote of n{voter} for term {term}"
                self._promises.fail(f"{wrong}, but has received none", _OF_PRE_VOTES)
        return None

    def compare(self, n: int, belief: Belief) -> None:
        """Raise WrongEvent if a node believes more than the spec knows after the same events."""
        run, node = self._run, self._numbering.node(n)
        if run.peek("current_term", node) != belief.term:
            return
        role = run.peek("role", node)
        for voter in belief.votes if role is spec.Role.CANDIDATE else ():
            if self._numbering.node(voter) not in run.peek("votes_granted", node):
                wrong = f"n{n} counts a vote of n{voter} in term {belief.term}"
                raise WrongEvent(f"{wrong}, but has received none", _OF_VOTES, variable="votes")
        for peer, index in belief.matches.items() if role is spec.Role.LEADER else ():
            known = run.peek("match_index", node, self._numbering.node(peer))
            known = self._origin.last_index + int(known)
            if index > known and peer != n:
                wrong = f"n{n} believes that n{peer} holds its log up to entry {index}"
                right = f"only entries up to {known}" if known else "nothing"
                right = f"n{peer} has acknowledged {right} in term {belief.term}"
                raise WrongEvent(f"{wrong}, but {right}", _OF_MATCHES, variable="match_index")

    def compare_own_copy(self, n: int, written: int) -> None:
        """Raise WrongEvent if a leader's commit needs a copy that is not on its disk."""
        counted = self._run.peek("counted", self._numbering.node(n))
        counted = self._origin.last_index + int(counted)
        if counted > written:
            wrong = f"n{n} counted its own copy of entry {counted} before it had written the entry"
            raise WrongEvent(wrong, OWN_COPY, variable="commit_index")

    def _read(self, kind: str, node: Raft, read: Callable[[Any], dict[int, Any]]) -> dict[int, Any]:
        """A value for each peer. It is empty if the node stores this kind under other names."""
        try:
            found = former_fields.read(node, read, trusts_guesses=False)
        except AttributeError:
            return {}
        if found:
            self.shown.add(kind)
        return found

    def _check_rounds(self, n: int, node: Raft) -> None:
        term = node.current_term

        def rounds(fields: Any) -> dict[int, int]:
            self._earlier_rounds.setdefault(term, fields.read_round)
            return {peer: p.read_round for peer, p in fields.progress.items()}

        for peer, believed in self._read(CONFIRMATIONS, node, rounds).items():
            if (
                believed > self._earlier_rounds[term]
                and believed > self._confirmed[term, peer]
                and peer != n
            ):
                wrong = f"n{n} believes that n{peer} has confirmed round {believed} of its reads"
                raise WrongEvent(f"{wrong}, but has no such answer in term {term}", _OF_READS)
