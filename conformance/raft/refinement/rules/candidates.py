"""Which candidates a node must ignore. In the spec, any node may end any term.

A node *hears a leader* if it leads, or if it has answered its leader within `election_ticks`. Such
a node supports no candidate: it grants no pre-vote, and does not adopt a candidate's term.

There are three exceptions:

- The node's own leader asks for a pre-vote. It has stopped leading, so there is nobody to protect.
- The candidate has received TimeoutNow, so the leader has asked for this election.
- Without `check_quorum`, a real request counts, because the leader may be unable to receive. The
  node still ignores a candidate that is no voter, and whose log is behind.

`timers.py` has the other half of the rule against needless elections: when a node may start an
election, and when a leader may step down within its term.
"""

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.rules.members import votes_in
from ionian.impl.host import events
from ionian.impl.raft import Config, Members, Ready, messages
from ionian.spec.raft import Role

STICKS = promise(
    "ignore-candidates",
    "With check_quorum, a node that hears a leader ignores candidates (dissertation, 4.2.3).",
)
NO_PRE_VOTE = promise(
    "ignore-candidates",
    "A node that hears a leader grants no pre-vote (dissertation, section 9.6).",
)
OUTSIDERS = promise(
    "ignore-non-members",
    "Members ignore a removed candidate whose log is behind (dissertation, section 4.2.3).",
)
ONLY_TRANSFERS = promise(
    "election-causes",
    "Only the election that TimeoutNow starts overrides a leader (dissertation, 3.10).",
)


class Candidates:
    """Monitors one incarnation of a node. Its methods raise WrongEvent. Times are in its ticks."""

    def __init__(self, config: Config, promises: Promises) -> None:
        self._config = config
        self._promises = promises
        self._name = f"n{config.id}"
        self._now = 0
        self._arrivals: dict[int, int] = {}
        """By term: when its leader's first message since the last Ready has arrived."""
        self._heard_term = 0
        self._heard_leader = 0
        self._heard_until = 0
        self._free: set[tuple[int, int]] = set()
        """The terms and candidates of the pre-votes that the node was free to grant."""
        self._transfers: set[int] = set()
        """The terms that TimeoutNow has made the node begin."""

    def observe(self, event: events.Event, before: View, after: View, members: Members) -> None:
        """Follow an event that is no write."""
        m = event.message if type(event) is events.Deliver else None
        if type(event) is events.Tick:
            self._now += 1
        elif type(event) is events.Campaign:  # like a timeout, it makes the node forget its leader
            self._heard_until = 0
            self._arrivals.clear()
        elif type(m) is messages.AppendEntries or type(m) is messages.InstallSnapshot:
            self._arrivals.setdefault(m.term, self._now)
        elif type(m) is messages.TimeoutNow:
            self._transfers.add(m.term + 1)
        elif type(m) is messages.RequestVote:
            self._meet(m, before, after, members)

    def hands_out(self, ready: Ready) -> None:
        """Follow a Ready. A node may ignore its leader; only an answer shows that it has not."""
        for m in ready.messages + ready.messages_after_write:
            if type(m) is messages.AppendReply:
                if m.term in self._arrivals and (m.success or m.prev_log_index):
                    self._heard_term, self._heard_leader = m.term, m.receiver
                    self._heard_until = self._arrivals[m.term] + self._config.election_ticks
            elif type(m) is messages.VoteReply and m.pre_vote and m.vote_granted:
                if (m.term, m.receiver) not in self._free:
                    wrong = f"{self._name} hears a leader, but grants n{m.receiver} a pre-vote"
                    self._promises.fail(wrong, NO_PRE_VOTE)
            elif type(m) is messages.RequestVote and m.transfer and m.term not in self._transfers:
                wrong = f"{self._name} calls term {m.term} a transfer, but has had no TimeoutNow"
                self._promises.fail(wrong, ONLY_TRANSFERS)
        self._arrivals.clear()

    def _meet(self, m: messages.RequestVote, before: View, after: View, members: Members) -> None:
        leads = before.role is Role.LEADER
        follows = before.current_term == self._heard_term and self._now < self._heard_until
        has_resigned = follows and m.pre_vote and m.sender == self._heard_leader
        if m.transfer or has_resigned or not (leads or follows):
            self._free.add((m.term, m.sender))
            return
        if after.current_term == before.current_term:
            return
        state = "leads" if leads else "hears its leader"
        wrong = f"{self._name} {state}, but takes the term of candidate n{m.sender}"
        if self._config.check_quorum:
            self._promises.fail(wrong, STICKS)
            return
        is_behind = (m.last_log_term, m.last_log_index) < (before.last_term, before.last_index)
        if is_behind and not votes_in(members, m.sender):
            self._promises.fail(f"{wrong}, which is no voter", OUTSIDERS)
