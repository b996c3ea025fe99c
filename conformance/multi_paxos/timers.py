"""When a node of Multi-Paxos may delay an election, must start one, and must step down.

In the spec, a node may begin a ballot at any moment. These are the rules that Raft has
(`conformance/raft/refinement/rules/timers.py`):

- A timer restarts only for a leader or a candidate that no promise forbids, or with a new role. A
  follower starts an election after 1 to 2 times `election_ticks`. If the node shows its timer, a
  wrong restart is found at once.
- With CheckQuorum, a leader that hears no quorum for two timeouts steps down.
- Otherwise only a higher ballot deposes a leader. It never steps down within a timeout of its
  election, or of answers from a quorum.
- With CheckQuorum, a node that leads, or has heard its leader within a timeout, promises to no
  other candidate. `Config.check_quorum` has the exception.
"""

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.elections import LATE_ELECTION, TimerBounds
from ionian.conformance.oracles.promises import Promises
from ionian.impl.host import events
from ionian.impl.multi_paxos import Ballot, Config, Node, Role, messages

MUST_NOT = promise(
    LATE_ELECTION, "Only a ballot that no promise forbids, or a new role, delays an election."
)
MUST = promise(
    "no-early-election", "A follower that has voted for its leader waits for an election timeout."
)
CHECK_QUORUM = promise(
    "check-quorum", "With check_quorum, a leader steps down if it hears no quorum."
)
STAYS = promise(
    "check-quorum",
    "A leader stays until it learns of a higher ballot, or check_quorum finds no quorum.",
)
STICKS = promise(
    "ignore-candidates",
    "With check_quorum, a node that leads or hears a leader ignores other candidates.",
)

_OF_LEADERS = (messages.Accept, messages.Commit, messages.LeaseRequest)


class ElectionTimer(TimerBounds):
    """The rules above, for one incarnation of a node."""

    def __init__(self, config: Config, node: Node, shown: set[str], promises: Promises) -> None:
        super().__init__(config, node, shown, promises)
        self._role, self._promised = node.role, node.max_bal
        self._last_ready = 0
        self._candidates = _Candidates(config, node, promises)

    def observe(self, event: events.Event) -> None:
        """Follow an event. Raises WrongEvent if the timer breaks a rule."""
        self._candidates.observe(event, self._role, self._promised)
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
            self._check_delay("heard no leader and gave no new promise", MUST_NOT)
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
        if is_vote or (type(m) is messages.VotedUpTo and m.context == messages.ROLL_CALL):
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
            self._promises.fail(f"{self._name} steps down, but {why}", STAYS)

    def _check_election(self) -> None:
        waited, least = self._now - self._required, self._config.election_ticks
        if waited < least:
            wrong = f"{self._name} starts an election after {waited} of {least} election_ticks"
            self._promises.fail(wrong, MUST)


class _Candidates:
    """Which candidates one incarnation of a node must ignore."""

    def __init__(self, config: Config, node: Node, promises: Promises) -> None:
        self._config, self._node, self._promises = config, node, promises
        self._leader: int | None = None
        """The leader that the node has followed since its last election."""
        self._silent_for = 0
        """The ticks since it has heard that leader, or since that election."""
        self._has_ticked = False
        """Whether there has been a tick since that election."""
        self._has_waited = False
        """Whether another node has ever ended a wait of this follower."""
        self._asked: set[Ballot] = set()

    def observe(self, event: events.Event, role: Role, promised: Ballot | None) -> None:
        """Follow an event, before which the node had this role and promise. Raises WrongEvent."""
        node, m = self._node, getattr(event, "message", None)
        has_promised = type(m) is messages.Prepare and node.max_bal != promised
        follows = False
        if isinstance(m, _OF_LEADERS) and (promised is None or m.ballot >= promised):
            follows = node.leader == m.sender
        if type(m) is messages.Prepare:
            if has_promised and self._must_ignore(m, role):
                state = "leads" if role is Role.LEADER else f"hears its leader n{self._leader}"
                wrong = f"n{self._config.id} {state}, but promises to candidate n{m.sender}"
                self._promises.fail(wrong, STICKS)
            self._asked.add(m.ballot)
        if type(event) is events.Tick:
            self._silent_for += 1
            self._has_ticked = node.role is not Role.CANDIDATE
        if (has_promised or follows) and role is Role.FOLLOWER and self._silent_for:
            self._has_waited = True
        if has_promised or node.role not in (role, Role.LEADER):
            self._leader, self._silent_for, self._has_ticked = None, 0, False
        if follows:
            self._leader, self._silent_for = node.leader, 0

    def _must_ignore(self, m: messages.Prepare, role: Role) -> bool:
        config = self._config
        follows = self._leader not in (None, m.sender) and self._silent_for < config.election_ticks
        has_clock = self._has_ticked or (self._has_waited and m.ballot not in self._asked)
        return config.check_quorum and has_clock and (follows or role is Role.LEADER)
