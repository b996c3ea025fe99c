"""When an election timer may and must restart. In the spec, a node may time out at any moment.

The timer **must** restart when the node starts, starts an election, grants a vote, or answers an
AppendEntries or a snapshot of its leader, also with a refusal (Raft, Figure 2). Otherwise the node
disturbs a leader that it hears.

It **may** also restart when the node changes its role, hears anything else from its leader, repeats
a vote, or learns of a later term from any message except a RequestVote.

It **must not** restart at any other event. Otherwise a node that cannot win keeps others waiting.

It ends after 1 to 2 times `election_ticks`. That is checked by the elections that a node starts. If
the node shows `election_elapsed`, a wrong restart is found at once. Voters and next voters start
elections until the configuration without them is committed (`candidates.py`). The timer of any
other node is unconstrained, but that node must not campaign.

With CheckQuorum, a leader that hears no quorum for two timeouts steps down. A leader that has heard
a quorum within one timeout stays. Its election counts, and so does a refusal of its entries.
Without CheckQuorum, it always stays.
A leader whose removal is committed steps down within two timeouts.
"""

from functools import partial

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.elections import LATE_ELECTION, TimerBounds
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.rules.members import Change, may_campaign_in
from ionian.conformance.raft.refinement.rules.removal_contexts import REMOVAL_ANSWER
from ionian.impl.host import events
from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.raft import Config, Raft, Ready, Role, messages
from ionian.model_check.shared.words.wording import counted

MUST = promise(
    "no-early-election",
    (
        "An election timer restarts when the node answers its leader, grants a vote, "
        "or starts an election (Raft, Figure 2)."
    ),
)
MUST_NOT = promise(
    LATE_ELECTION,
    "Only a leader, a granted vote or a new role delays an election (Raft, Figure 2).",
)
ONLY_THEN = promise(
    "election-causes",
    "Only a timeout, the caller or the present leader starts an election (dissertation, 3.10).",
)
ONLY_VOTERS = promise(
    "only-voters-campaign",
    "Only voters, next voters and voters that were just removed start elections.",
)
NEEDED = promise(
    LATE_ELECTION,
    "A node that is not a voter, but whose vote may be needed, starts elections in time.",
)
CAMPAIGN = promise(
    "campaign", "`campaign` starts an election at once, unless the node leads or awaits a leader."
)
REMOVED = promise(
    "removed-leader", "A leader steps down once its removal is committed (Raft, section 6)."
)
CHECK_QUORUM = promise(
    "check-quorum", "A leader steps down if it hears no quorum, and only then (dissertation, 6.2)."
)


_APPENDS = (messages.AppendEntries, messages.InstallSnapshot)
_OF_LEADERS = (*_APPENDS, messages.ReadReply, messages.TimeoutNow)
_CAMPAIGNING = (Role.PRE_CANDIDATE, Role.CANDIDATE)


class ElectionTimer(TimerBounds):
    """The rules above, for one incarnation of a node."""

    def __init__(
        self, config: Config, node: Raft, change: Change, shown: set[str], promises: Promises
    ) -> None:
        super().__init__(config, node, shown, promises)
        self._election_state = node.role, node.current_term, node.voted_for
        self._cause = "started"
        self._heard: int | None = None
        """When the node first heard its leader since its last Ready."""
        self._told_removal = (0, 0)
        """The term and the index of the latest entry at which a peer has reported its removal."""
        self._has_voted = False
        """Whether the node has cast a vote since it last knew a leader."""
        self._may_have_voted = False
        """The same, but a repeated request for its vote counts too."""
        self.use(change)

    def use(self, change: Change) -> None:
        """The node's configuration has changed."""
        self._members = change.members
        self._index = change.index
        self._removed: int | None = None
        """When it first handed out a Ready as a leader whose removal is committed."""
        self._is_named = may_campaign_in(change.members, self._config.id)
        self._may_campaign = self._is_named or may_campaign_in(change.before, self._config.id)
        self._allowed = self._now

    def observe(self, event: events.Event) -> None:
        """Follow an event. Raises WrongEvent if the timer breaks a rule."""
        node = self._node
        if type(event) is events.Tick:
            self._now += 1
        elif type(event) is events.Deliver:
            self._receive(event.message)
        election_state = node.role, node.current_term, node.voted_for
        if type(event) is events.Campaign:
            self._check_campaign(event)
            self._note_state(election_state)
        elif election_state != self._election_state:
            self._change(event)
            self._note_state(election_state)
        elif node.role is Role.PRE_CANDIDATE and type(event) is events.Tick and self._may_end():
            self._allowed = self._now  # it may have asked for pre-votes again
        if node.leader is not None:
            self._has_voted = self._may_have_voted = False
        if node.role is Role.LEADER:
            if type(event) is events.Tick:
                self._check_leader()
            elif type(event) is events.Transfer:
                self._removed = None
        elif self._must_campaign():
            self._check()
        else:
            self._allowed = self._now

    def _note_state(self, election_state: tuple[Role, int, int | None]) -> None:
        if election_state[1:] != self._election_state[1:] and self._node.voted_for is not None:
            self._has_voted = True
        self._election_state = election_state

    def refuses_campaign(self) -> None:
        """The node has refused its caller an election."""
        if self._must_campaign():
            self._promises.fail(f"{self._name} is a voter, but refuses to campaign", CAMPAIGN)

    def _check_campaign(self, event: events.Campaign) -> None:
        """The caller has asked for an election. That counts as the end of the timer."""
        node = self._node
        role, term, _ = self._election_state
        if role is Role.LEADER:
            if (node.role, node.current_term) != (role, term):
                self._promises.fail(f"{self._name} leads, but campaigns", CAMPAIGN)
            return
        is_unchanged = (node.role, node.current_term) == (role, term)
        if is_unchanged and (self._has_voted or self._may_have_voted or role is Role.PRE_CANDIDATE):
            return  # its timer must keep running, because that repeats a failed election
        if self._has_voted:
            wrong = f"{self._name} has voted, but ends that election to campaign"
            self._promises.fail(wrong, CAMPAIGN)
        has_begun = node.role is Role.PRE_CANDIDATE or node.current_term > term
        if has_begun:
            self._check_election(event, role, term)
            self._require("started an election")
        elif self._must_campaign():
            self._promises.fail(f"{self._name} is told to campaign, but does not", CAMPAIGN)
        else:
            self._allowed = self._now

    def _must_campaign(self) -> bool:
        log = self._node.log
        if (log.last_term, log.last_index) < self._told_removal:
            return False
        if self._node.role is Role.CANDIDATE and decides(self._members, (self._config.id,)):
            return False  # it only waits for its disk
        return self._is_named or (self._may_campaign and self._node.commit_index < self._index)

    def hands_out(self, ready: Ready) -> None:
        """Follow a Ready. A node may ignore a message; only its answer shows that it has not."""
        if not self._is_named and self._removed is None and self._node.role is Role.LEADER:
            self._removed = self._now if self._node.commit_index >= self._index else None
        heard, self._heard = self._heard, None
        if heard is None or heard <= self._required:
            return
        for m in ready.messages_after_write:
            if type(m) is messages.AppendReply and (m.success or m.prev_log_index):
                self._required = heard
                self._cause = "heard its leader"

    def _receive(self, m: messages.Message) -> None:
        if type(m) is messages.ReadReply and m.context == REMOVAL_ANSWER:
            self._told_removal = max(self._told_removal, (m.term, m.read_index))
        if m.term != self._node.current_term:
            return
        self._messages[m.sender] = self._now
        if type(m) is messages.AppendReply and (m.success or m.prev_log_index):
            self._answers[m.sender] = self._now
        elif type(m) in _OF_LEADERS:
            self._allowed = self._now
            if self._heard is None and type(m) in _APPENDS:
                self._heard = self._now
        elif (
            type(m) is messages.RequestVote and not m.pre_vote and self._node.voted_for == m.sender
        ):
            self._allowed = self._now
            self._may_have_voted = True

    def _change(self, event: events.Event) -> None:
        """The node's role, term or vote has changed."""
        node = self._node
        role, term, _ = self._election_state
        message = event.message if type(event) is events.Deliver else None
        if role is Role.LEADER and (type(event) is events.Tick or node.current_term == term):
            self._check_step_down()
        self._answers = dict.fromkeys(self._members.nodes, self._now)
        if node.role in _CAMPAIGNING and (node.role is not role or type(event) is events.Tick):
            self._check_election(event, role, term)
            self._require("started an election")
        elif type(message) is messages.RequestVote and node.voted_for == message.sender:
            self._require("granted a vote")
        elif node.role is not role or type(message) is not messages.RequestVote:
            self._allowed = self._now

    def _check_election(self, event: events.Event, role: Role, term: int) -> None:
        if not self._may_campaign:
            self._promises.fail(f"{self._name} starts an election, but is not a voter", ONLY_VOTERS)
        if type(event) is events.Tick and not self._may_end():
            wrong = f"{self._name} starts an election, but {self._last_required()}"
            self._promises.fail(f"{wrong}; election_ticks is {self._shortest}", MUST)
        if type(event) is events.Deliver and role is not Role.PRE_CANDIDATE:
            m = event.message
            if type(m) is not messages.TimeoutNow or m.term < term:
                cause = f"{type(m).__name__} of term {m.term}"
                self._promises.fail(f"{self._name} ends term {term} because of {cause}", ONLY_THEN)

    def _check_leader(self) -> None:
        ticks = 2 * self._shortest + 1
        if self._removed is not None and self._now - self._removed >= ticks:
            wrong = f"{self._name} committed its removal {ticks} ticks ago, but is still the leader"
            self._promises.fail(wrong, REMOVED)
        self._check_quorum(partial(decides, self._members), CHECK_QUORUM)

    def _check_step_down(self) -> None:
        stays_voter = self._config.id in self._members.voters
        if stays_voter and not self._config.check_quorum:
            self._promises.fail(f"{self._name} steps down, but check_quorum is off", CHECK_QUORUM)
        if stays_voter and decides(
            self._members, self._heard_within(self._shortest, self._answers)
        ):
            wrong = f"{self._name} steps down, but has heard a quorum within an election timeout"
            self._promises.fail(wrong, CHECK_QUORUM)

    def _check(self) -> None:
        if self._config.id in self._members.voters:
            without, rule = "heard no leader and granted no vote", MUST_NOT
        else:
            without, rule = "started no election", NEEDED
        elapsed = self._check_delay(without, rule)
        if elapsed > self._now - self._required:
            wrong = f"{self._name}'s election timer has run for {counted(elapsed, 'tick')}"
            self._promises.fail(f"{wrong}, but {self._last_required()}", MUST)

    def _require(self, cause: str) -> None:
        self._allowed = self._required = self._now
        self._cause = cause

    def _may_end(self) -> bool:
        return self._now - self._required >= self._shortest

    def _last_required(self) -> str:
        ticks = self._now - self._required
        when = f"{counted(ticks, 'tick')} ago" if ticks else "since its last tick"
        return f"{self._name} {self._cause} {when}"
