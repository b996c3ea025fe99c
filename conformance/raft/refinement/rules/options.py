"""What the options of `Config` promise for the calls that a node accepts, and for its elections.

`flow_control.py` has the options that limit what a leader sends, `timers.py` has `election_ticks`,
`candidates.py` has whom a node ignores, and `leases.py` has `max_drift`.
"""

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import (
    promise,
    safety,
)
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.auxiliary_events import Refusal
from ionian.conformance.raft.refinement.mapping import View, entries_of
from ionian.conformance.raft.refinement.rules.members import repeats
from ionian.impl.host import RaftHost, events
from ionian.impl.raft import Entries, Members, NotLeader, Overloaded, Raft, Ready
from ionian.impl.raft.messages import Proposal, RequestVote
from ionian.spec.raft import Role

FORWARDS = promise(
    "forward-proposals",
    "With forward_proposals, a follower passes commands on. Without, it names the leader.",
)
UNCOMMITTED = promise(
    "backpressure",
    "In its term, a leader accepts commands up to max_uncommitted_bytes, or one larger batch.",
)
WHOLE = safety(
    "whole-batches",
    "A batch stays whole: a leader takes all of its commands or none, also if it is forwarded.",
)
PRE_VOTE = promise("pre-vote", "A node asks for pre-votes if pre_vote is on, and only then.")
FIXED = safety("fixed-members", "Members change only with dynamic_members.")
LEASE = promise(
    "lease-reads", "A leader with a lease answers reads alone, for at least half of lease_ticks."
)
ONLY_LEADERS = promise(
    "only-leaders-accept",
    "Only a leader transfers leadership, to another voter, or changes the members.",
)
_RETRIES = promise("catch-up", "A repeated request does not restart a membership change.")
NO_EFFECT = safety("refusal-has-no-effect", "A refused call has no effect.")

_UNREACHED = 1 << 24
"""No run has this many bytes of commands."""


class Options:
    """Monitors one incarnation of a node. Its methods raise WrongEvent."""

    def __init__(self, host: RaftHost, node: Raft, promises: Promises) -> None:
        self._promises = promises
        self._name = f"n{host.id}"
        self._host = host
        self._config = host.config
        self._node = node
        self._leader: int | None = None
        """The leader that the node has last named in a Ready."""
        self._leased: list[bytes] = []
        """The reads that the next Ready must answer."""
        self._forwarded: dict[bytes, bool] = {}
        """The commands that the node took to pass them on, and whether each has ended a batch."""

    def accepts(self, request: events.Event, before: View, members: Members) -> None:
        """The node has accepted a call."""
        leads = before.role is Role.LEADER
        if commands := _commands_of(request):
            if not leads and not self._config.forward_proposals:
                self._promises.fail(
                    f"{self._name} is not the leader, but accepts a command", FORWARDS
                )
            if not leads:
                for command in commands:
                    self._forwarded.setdefault(command, False)
                self._forwarded[commands[-1]] = True
        elif type(request) is events.ChangeMembers:
            if not self._config.dynamic_members:
                raise WrongEvent(f"{self._name} accepts a change of fixed members", FIXED)
            if not leads:
                self._promises.fail(
                    f"{self._name} is not the leader, but accepts a change", ONLY_LEADERS
                )
            if repeats(request, members):
                self._promises.fail(f"{self._name} begins its unfinished change again", _RETRIES)
        elif type(request) is events.Transfer:
            target = request.target
            if not leads or target == request.host or target not in members.voters:
                self._promises.fail(f"{self._name} accepts a transfer to n{target}", ONLY_LEADERS)

    def takes_commands(self, request: events.Event, appended: Entries, before: View) -> None:
        """A leader has appended commands, of its own clients or of a follower's."""
        if len(appended.commands) < len(_commands_of(request)):
            raise WrongEvent(f"{self._name} takes only a part of a batch", WHOLE)
        limit = self._config.max_uncommitted_bytes
        if limit >= _UNREACHED:
            return
        held = self._bytes(before.commit_index + 1, before.last_index)
        total = held + sum(map(len, appended.commands))
        if held and total > limit:
            wrong = f"{self._name} holds {total} uncommitted bytes; the limit is {limit}"
            self._promises.fail(wrong, UNCOMMITTED)

    def reads_by_lease(self, context: bytes, left: float) -> None:
        """A client's read has reached a leader whose lease has this many ticks left."""
        if 2 * left > self._config.lease_ticks + 1e-6:
            self._leased.append(context)

    def refuses(self, refusal: Refusal, before: View, after: View) -> None:
        """The node has refused a call."""
        if after != before:
            raise WrongEvent(f"{self._name} refuses a call, but changes its state", NO_EFFECT)
        commands, error = _commands_of(refusal.request), refusal.error
        if not commands:
            return
        if isinstance(error, Overloaded):
            self._check_overload(sum(map(len, commands)), after)
        elif isinstance(error, NotLeader):
            self._check_redirection(error.leader)

    def hands_out(self, ready: Ready) -> None:
        """The node has handed out a Ready."""
        if ready.soft_state is not None:
            self._leader = ready.soft_state.leader
        config = self._config
        for m in ready.messages + ready.messages_after_write:
            if type(m) is RequestVote and m.pre_vote and not config.pre_vote:
                self._promises.fail(f"{self._name} asks for pre-votes", PRE_VOTE)
            if type(m) is Proposal and not config.forward_proposals:
                self._promises.fail(f"{self._name} passes commands on", FORWARDS)
            if type(m) is Proposal and not self._forwarded.get(m.commands[-1], True):
                raise WrongEvent(f"{self._name} passes on only a part of a batch", WHOLE)
        if self._leased:
            waiting = {*self._leased} - {answer.context for answer in ready.read_states}
            self._leased.clear()
            if waiting:
                self._promises.fail(f"{self._name} has a lease, but {min(waiting)!r} waits", LEASE)

    def _check_overload(self, size: int, view: View) -> None:
        # A node may count an entry until it has handed it to the state machine.
        held = self._bytes(self._host.applied_index + 1, view.last_index)
        limit = self._config.max_uncommitted_bytes
        if not held or held + size <= limit:
            wrong = f"{self._name} refuses {size} bytes, but holds only {held} uncommitted ones"
            self._promises.fail(f"{wrong}; the limit is {limit}", UNCOMMITTED)

    def _check_redirection(self, named: int | None) -> None:
        if self._host.writing is not None or self._host.has_work():
            return  # the next Ready may name another leader
        if named != self._leader:
            names = [f"n{n}" if n else "no leader" for n in (self._leader, named)]
            self._promises.fail(f"{self._name} follows {names[0]}, but names {names[1]}", FORWARDS)
        if named is not None and self._config.forward_proposals:
            self._promises.fail(f"{self._name} follows n{named}, but refuses a command", FORWARDS)

    def _bytes(self, first: int, last: int) -> int:
        """The size of the commands of the node's own term among some entries."""
        first = max(first, self._node.log.first_index())
        entries = entries_of(self._node, first, last) if first <= last else ()
        return sum(len(e.command) for e in entries if e.term == self._node.current_term)


def _commands_of(request: events.Event) -> list[bytes]:
    if type(request) is events.Propose:
        return [request.command]
    if type(request) is events.Deliver and type(request.message) is Proposal:
        return request.message.commands
    return request.commands if type(request) is events.ProposeBatch else []
