"""When a node of Multi-Paxos may delay an election, must start one, and must step down.

In the spec, a node may begin a ballot at any moment. These are the rules that Raft has
(`conformance/raft/refinement/rules/timers.py`):

- A timer restarts only for a leader or a candidate that no promise forbids, or with a new role. A
  follower starts an election after 1 to 2 times `election_ticks`. If the node shows `_elapsed`, a
  wrong restart is found at once.
- With CheckQuorum, a leader that hears no quorum for two timeouts steps down.
- Otherwise only a higher ballot deposes a leader. It never steps down within a timeout of its
  election, or of answers from a quorum.
"""

from __future__ import annotations

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.elections import TimerBounds
from ionian.impl.host import events
from ionian.impl.multi_paxos import Config, Node, Role, messages
from ionian.impl.multi_paxos.contact import ROLL_CALL

MUST_NOT = "Only a ballot that no promise forbids, or a new role, delays an election."
MUST = "A follower that has voted for its leader waits for an election timeout."
CHECK_QUORUM = "With check_quorum, a leader steps down if it hears no quorum."
STAYS = "A leader stays until it learns of a higher ballot, or check_quorum finds no quorum."


_OF_LEADERS = (messages.Accept, messages.Commit, messages.LeaseRequest)


class ElectionTimer(TimerBounds):
    """The rules above, for one incarnation of a node."""

    def __init__(self, config: Config, node: Node, shown: set[str]) -> None:
        super().__init__(config, node, shown)
        self._role, self._promised = node.role, node.max_bal
        self._last_ready = 0

    def observe(self, event: events.Event) -> None:
        """Follow an event. Raises WrongEvent if the timer breaks a rule."""
        if type(event) is events.Tick:
            self._now += 1
        elif type(event) is events.Deliver:
            self._receive(event.message)
        if self._role is Role.LEADER and self._node.role is not Role.LEADER:
            self._check_step_down(event)
        role, self._promised = self._node.role, self._node.max_bal
        if role is not self._role:
            if self._role is Role.FOLLOWER:
                self._check_election()
            self._role, self._allowed = role, self._now
            self._answers = dict.fromkeys(self._config.members, self._now)
        elif role is Role.FOLLOWER:
            self._check_delay("_elapsed", "heard no leader and gave no new promise", MUST_NOT)
        elif role is Role.LEADER and type(event) is events.Tick:
            self._check_quorum(self._config.is_quorum, CHECK_QUORUM)

    def hands_out(self, has_votes: bool) -> None:
        """Follow a Ready. A node may ignore a message; only a vote shows that it has not."""
        if has_votes:
            self._required = self._last_ready
        self._last_ready = self._now

    def _receive(self, m: messages.Message) -> None:
        self._messages[m.sender] = self._now
        is_vote = type(m) is messages.Accepted and m.ballot == self._promised
        if is_vote or (type(m) is messages.VotedUpTo and m.context == ROLL_CALL):
            self._answers[m.sender] = self._now
        if isinstance(m, _OF_LEADERS):
            if self._promised is None or m.ballot >= self._promised:
                self._allowed = self._now
        # A candidate that hears nobody repeats its request forever, so only the first counts.
        elif self._node.max_bal != self._promised:
            self._allowed = self._now

    def _check_step_down(self, event: events.Event) -> None:
        config, m = self._config, getattr(event, "message", None)
        ballot = getattr(m, "promised", None) or getattr(m, "ballot", None)
        if ballot is not None and ballot > self._promised:
            return
        heard = self._heard_within(self._shortest, self._answers)
        if not config.check_quorum or config.is_quorum(heard):
            why = "it has just heard a quorum" if config.check_quorum else "check_quorum is off"
            raise WrongEvent(f"{self._name} steps down, but {why}", STAYS)

    def _check_election(self) -> None:
        waited, least = self._now - self._required, self._config.election_ticks
        if waited < least:
            wrong = f"{self._name} starts an election after {waited} of {least} election_ticks"
            raise WrongEvent(wrong, MUST)
