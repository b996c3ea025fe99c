"""When an election timer may and must restart. In the spec, a node may time out at any moment.

The timer **must** restart when the node starts, stands for election, grants a vote, or answers an
AppendEntries or a snapshot of its leader, also with a refusal (Raft, Figure 2). Otherwise the node
disturbs a leader that it hears.

It **may** also restart when the node changes its role, hears anything else from its leader, repeats
a vote, or learns of a later term from another message than a RequestVote.

It **must not** restart at any other event. Otherwise a node that cannot win keeps others waiting.

It ends after 1 to 2 times `election_ticks`. That is checked by the elections that a node starts.
If the node shows `election_elapsed`, a wrong restart is found at once.
"""

from __future__ import annotations

from conformance.judging.checker import WrongEvent
from impl.host import events
from impl.raft import Raft, Ready, Role, messages
from model_check.behaviour.wording import counted

MUST = "An election timer restarts when the node answers its leader, grants a vote, or stands for election (Raft, Figure 2)."
MUST_NOT = "Only a leader, a granted vote or a new role delays an election (Raft, Figure 2)."
ONLY_THEN = "Only a timeout or the present leader starts an election (dissertation, section 3.10)."

_APPENDS = (messages.AppendEntries, messages.InstallSnapshot)
_OF_LEADERS = (*_APPENDS, messages.ReadReply, messages.TimeoutNow)
_STANDING = (Role.PRE_CANDIDATE, Role.CANDIDATE)


class ElectionTimer:
    """The bounds on the timer of one node, from its start to its crash. Times are in its ticks."""

    def __init__(self, n: int, node: Raft, election_ticks: int) -> None:
        self._name = f"n{n}"
        self._node = node
        self._shortest = election_ticks
        self._standing = node.role, node.current_term, node.voted_for
        self._now = 0
        self._allowed = 0
        """When the timer was last allowed to restart."""
        self._required = 0
        """When it last had to restart."""
        self._cause = "started"
        self._heard: int | None = None
        """When the node first heard its leader since its last Ready."""

    def observe(self, event: events.Event) -> None:
        """Follow an event. Raises WrongEvent if the timer breaks a rule."""
        node = self._node
        if type(event) is events.Tick:
            self._now += 1
        elif type(event) is events.Deliver:
            self._receive(event.message)
        standing = node.role, node.current_term, node.voted_for
        if standing != self._standing:
            self._change(event)
            self._standing = standing
        elif node.role is Role.PRE_CANDIDATE and type(event) is events.Tick and self._may_end():
            self._allowed = self._now  # it may have asked for pre-votes again
        if node.role is not Role.LEADER:
            self._check()

    def hands_out(self, ready: Ready) -> None:
        """Follow a Ready. A node may ignore a message; only its answer shows that it has not."""
        heard, self._heard = self._heard, None
        if heard is None or heard <= self._required:
            return
        for m in ready.messages_after_write:
            if type(m) is messages.AppendReply and (m.success or m.prev_log_index):
                self._required = heard
                self._cause = "heard its leader"

    def _receive(self, m: messages.Message) -> None:
        if m.term != self._node.current_term:
            return
        if type(m) in _OF_LEADERS:
            self._allowed = self._now
            if self._heard is None and type(m) in _APPENDS:
                self._heard = self._now
        elif type(m) is messages.RequestVote and not m.pre_vote and self._node.voted_for == m.sender:
            self._allowed = self._now

    def _change(self, event: events.Event) -> None:
        """The node has another role, term or vote."""
        node = self._node
        role, term, _ = self._standing
        message = event.message if type(event) is events.Deliver else None
        if node.role in _STANDING and (node.role is not role or type(event) is events.Tick):
            self._check_election(event, role, term)
            self._require("stood for election")
        elif type(message) is messages.RequestVote and node.voted_for == message.sender:
            self._require("granted a vote")
        elif node.role is not role or type(message) is not messages.RequestVote:
            self._allowed = self._now

    def _check_election(self, event: events.Event, role: Role, term: int) -> None:
        if type(event) is events.Tick and not self._may_end():
            wrong = f"{self._name} stands for election, but {self._last_required()}"
            raise WrongEvent(f"{wrong}; election_ticks is {self._shortest}", MUST)
        if type(event) is events.Deliver and role is not Role.PRE_CANDIDATE:
            m = event.message
            if type(m) is not messages.TimeoutNow or m.term < term:
                cause = f"{type(m).__name__} of term {m.term}"
                raise WrongEvent(f"{self._name} ends term {term} because of {cause}", ONLY_THEN)

    def _check(self) -> None:
        waited = self._now - self._allowed
        if waited > 2 * self._shortest:
            wrong = f"{self._name} has waited for {waited} ticks, and starts no election"
            raise WrongEvent(f"{wrong}; election_ticks is {self._shortest}", MUST_NOT)
        elapsed = getattr(self._node, "election_elapsed", None)
        if type(elapsed) is not int:
            return
        if elapsed < waited:
            wrong = f"{self._name} restarted its election timer"
            raise WrongEvent(f"{wrong}, but heard no leader and granted no vote", MUST_NOT)
        if elapsed > self._now - self._required:
            wrong = f"{self._name}'s election timer has run for {counted(elapsed, 'tick')}"
            raise WrongEvent(f"{wrong}, but {self._last_required()}", MUST)

    def _require(self, cause: str) -> None:
        self._allowed = self._required = self._now
        self._cause = cause

    def _may_end(self) -> bool:
        return self._now - self._required >= self._shortest

    def _last_required(self) -> str:
        ticks = self._now - self._required
        when = f"{counted(ticks, 'tick')} ago" if ticks else "since its last tick"
        return f"{self._name} {self._cause} {when}"
