"""Compares what a caller may read from a Raft node with the node's log and messages.

`oracles/queries.py` says why. A node may ignore a message, so a message allows an answer, and
demands it only if the node has acted on that message.
"""

from typing import Any, NamedTuple

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.describe import describe_members
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.oracles.queries import RETURNED_INDEX, Queries
from ionian.conformance.raft.refinement.auxiliary_events import Refusal
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.rules.members import Change, Changes, repeats
from ionian.conformance.raft.refinement.rules.removal_contexts import REMOVAL_ANSWER
from ionian.impl.host import RaftHost, events
from ionian.impl.raft import ChangeInProgress, Raft, Ready, Role, SoftState, messages

_SOFT_STATE = safety("soft-state", "A Ready reports each change of the role or the leader.")
_IS_MEMBER = safety("is-member", "`is_member` follows the latest configuration in the log.")
_MAY_STOP = safety("may-stop", "`may_stop` is true only after a member's removal is committed.")
_VOTERS = safety("latest-configuration", "`voters` and `quorum` follow the latest configuration.")
_NEXT_CHANGE = promise("no-refusals", "Only an uncommitted or joint configuration blocks a change.")

_FREQUENT = frozenset({events.BeginWrite, events.FinishWrite, events.Deliver})


class _Position(NamedTuple):
    """An entry. Positions are ordered as voters order the ends of logs."""

    term: int
    number: int


class RaftQueries(Queries):
    """The queries of one incarnation of a Raft node."""

    _host: RaftHost
    _node: Raft

    def __init__(self, host: RaftHost, changes: Changes, promises: Promises) -> None:
        super().__init__(host, host.config.voters, promises)
        self._changes = changes
        self._leaders: dict[int, int] = {}
        """By term: the node whose entries or snapshot have arrived."""
        self._removal = _Position(0, 0)
        """The latest entry at which a peer has reported that this node is no member."""
        self._first_commit_index = self._node.commit_index
        self._reported = SoftState(Role.FOLLOWER, None)
        self._handed_out: View | None = None
        """The node as of its last Ready."""
        self._compared: Change | None = None

    def observe(self, event: events.Event, before: View, after: View, change: Change) -> None:
        """Check the node after an event. `change` is the last one in its log."""
        host = self._host
        if type(event) is events.Deliver:
            self._receive(event.message, before, after)
        elif type(event) is events.FinishWrite:
            self._check_lists()
        elif type(event) is events.Propose or type(event) is events.ProposeBatch:
            self._check_returned_index(before, after)
        # Most events are writes and heartbeats that change nothing. If one of those spoils an
        # answer, the next tick shows it.
        if after != before or type(event) not in _FREQUENT:
            self._check_counters()
            if host.config.dynamic_members or after.role is not before.role:
                self._check_membership(after, change)
        if host.writing is None:
            self._check_leader(after.current_term)
            if (work := self._work(after)) and not host.has_work():
                self._hides_work(work)

    def hands_out(self, ready: Ready, view: View) -> None:
        """Check a Ready, after `observe` has seen its event."""
        self._handed_out = view
        self._reported = ready.soft_state or self._reported
        if not self._is_reported():
            wrong = f"{self._name} has another role or leader than its Readys have reported"
            raise WrongEvent(wrong, _SOFT_STATE)
        lists: list[list[Any]] = [ready.messages, ready.messages_after_write, ready.read_states]
        runs = [ready.entries, ready.committed]
        for m in ready.messages:
            if type(m) is messages.AppendEntries and m.entries.terms:
                runs.append(m.entries)
        for entries in runs:
            if entries is not None:
                lists += [entries.terms, entries.commands]
        self._watch(lists)

    def refuses(self, refusal: Refusal, view: View, change: Change) -> None:
        """Check the reason for which the node has refused a call."""
        is_blocked = change.members.old_voters or view.commit_index < change.index
        may_refuse = is_blocked or repeats(refusal.request, change.members)
        if isinstance(refusal.error, ChangeInProgress) and not may_refuse:
            wrong = f"{self._name} refuses a change, although it has committed the last one"
            self._promises.fail(wrong, _NEXT_CHANGE)

    def _receive(self, m: messages.Message, before: View, after: View) -> None:
        self._from_non_members += m.sender not in self._peers
        if type(m) is messages.AppendEntries or type(m) is messages.InstallSnapshot:
            self._leaders[m.term] = m.sender
            has_stored = m.term == after.current_term and after.last_index != before.last_index
            if has_stored and self._node.leader is None:
                raise self._wrong_leader(f", but has just stored entries of n{m.sender}")
        elif type(m) is messages.Proposal and after.last_index == before.last_index:
            self._forwarded += len(m.commands)
            self._check_counters()
        elif type(m) is messages.ReadReply and m.context == REMOVAL_ANSWER:
            self._removal = max(self._removal, _Position(m.term, m.read_index))

    def _check_returned_index(self, before: View, after: View) -> None:
        returned = self._host.proposed_index
        if after.last_index > before.last_index and returned != after.last_index:
            wrong = f"{self._name} returns {returned} for the command at {after.last_index}"
            raise WrongEvent(wrong, RETURNED_INDEX)

    def _check_leader(self, term: int) -> None:
        role = self._node.role
        leader = self._node.leader
        if role is Role.FOLLOWER:
            if leader is not None and leader != self._leaders.get(term):
                self._report_leader(f", but has no message of that leader in term {term}")
        elif leader != (self._host.id if role is Role.LEADER else None):
            self._report_leader("")

    def _is_reported(self) -> bool:
        return self._reported.role is self._node.role and self._reported.leader == self._node.leader

    def _work(self, view: View) -> str:
        """What the next Ready must contain, as far as the node's variables show it."""
        if self._host.applied_index < view.commit_index:
            return "committed entries to apply"
        if not self._is_reported():
            return "a new role or leader to report"
        return "" if self._handed_out in (view, None) else "a term, a vote or entries to write"

    # --- Members

    def _check_membership(self, view: View, change: Change) -> None:
        is_named = self._host.id in change.nodes
        has_missed_removal = (view.last_term, view.last_index) < self._removal
        is_member = self._node.is_member
        if is_member != is_named and (is_member or not has_missed_removal):
            raise self._contradicts(f"is_member is {is_member}", change, _IS_MEMBER)
        if self._node.may_stop and (is_member or not self._is_removed(view, change)):
            wrong = f"{self._name} says that it may stop, but has heard of no committed removal"
            raise WrongEvent(wrong, _MAY_STOP)
        if change is not self._compared and self._host.config.dynamic_members:
            self._compared = change
            self._check_voters(change)

    def _is_removed(self, view: View, change: Change) -> bool:
        """Whether a node that is no member has been one, and can know that this is over."""
        removal = self._removal
        if (view.last_term, view.last_index) < removal:
            # Within one term, the entry that added the node cannot have been lost.
            has_joined = self._host.id in self._changes.up_to(*removal).all_nodes_so_far
            return has_joined or removal.term == view.last_term
        # What was committed at the start may be old. The node may have been added again since.
        has_news = view.commit_index > self._first_commit_index
        is_committed = change.index <= max(view.commit_index if has_news else 0, removal.number)
        return is_committed and self._host.id in change.all_nodes_so_far

    def _check_voters(self, change: Change) -> None:
        try:
            voters = sorted(self._node.voters.nodes)
            quorum = self._node.quorum
        except AttributeError:
            return  # the reference does not list them, so a refactor may remove them
        members = change.members
        if voters != sorted({*members.voters, *members.old_voters}):
            raise self._contradicts(f"voters are {voters}", change, _VOTERS)
        if quorum != len(members.voters) // 2 + 1:
            raise self._contradicts(f"quorum is {quorum}", change, _VOTERS)

    def _contradicts(self, answer: str, change: Change, rule: str) -> WrongEvent:
        wrong = f"{self._name}'s {answer}, but its log has {describe_members(change.members)}"
        return WrongEvent(wrong, rule, variable="members")
