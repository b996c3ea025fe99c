"""The leader's safety check before it removes a voter or transfers leadership.

Both can stop the cluster if they depend on a node that is down, lags, or has a disk that hangs. An
open connection shows none of this, and on an idle cluster not even a heartbeat does. So the leader
first appends a no-op entry, and continues only when those nodes have stored it.
"""

from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass

from ionian.impl.host import events
from ionian.impl.raft import Members, ProposalRefused, Raft, Role, UsageError
from ionian.service.replica.machine import entries
from ionian.service.replica.member.divergence.quarantine import is_quarantined
from ionian.service.replica.network.frames import Change, TransferLeadership
from ionian.service.replica.system.current import system

_REST = 5
"""Election timeouts between two transfers to a node. Each attempt blocks commands for one."""


def would_lose_quorum(
    members: Members,
    voters: Collection[int],
    down: Collection[int],
    quarantined: Collection[int] = (),
) -> bool:
    """Whether too few of the next voters are up. Such a change cannot finish or be cancelled.

    `down` includes the `quarantined` nodes. These store entries, so they count as up, unless
    the change would make the cluster depend on them by removing a healthy voter.
    """
    leaving = set(members.voters).difference(voters)
    staying = set(members.voters).intersection(voters)  # Raft itself waits for the new ones
    missing = staying.intersection(down)
    if leaving.issubset(down):
        missing.difference_update(quarantined)
    return bool(leaving) and 2 * len(missing) >= len(voters)


@dataclass
class _PendingRequest:
    """A request that waits for the entry at `index`. It expires unless its caller asks again."""

    request: Change | TransferLeadership
    term: int
    index: int
    until: float


class Requests:
    """The pending requests.

    Refusals are silent, since callers retry and have their own timeouts.
    """

    def __init__(
        self,
        node: Raft,
        election_timeout: float,
        happen: Callable[[events.Event], None],
        problem: Callable[[int], str],
    ) -> None:
        self.trials: dict[object, _PendingRequest] = {}
        """The pending requests, by their goals."""
        self._node = node
        self._election_timeout = election_timeout
        self._happen = happen
        self._problem = problem
        self._now = system().monotonic
        self._rests_until: dict[int, float] = {}

    def receive(self, request: Change | TransferLeadership) -> None:
        """Handle a request from any node."""
        node = self._node
        if not self._is_current(request):
            return
        if isinstance(request, Change) and set(node.members.voters) <= set(request.voters):
            self._grant(request)
            return
        goal = request.voters if isinstance(request, Change) else request.target
        trial = self.trials.get(goal)
        until = self._now() + self._election_timeout
        if trial is not None and trial.term == node.current_term:
            trial.request = request
            trial.until = until
            return
        index = node.status().last_index + 1  # if the no-op must wait, any new entry serves as well
        with suppress(ProposalRefused):
            self._happen(events.Propose(node.id, entries.without_effect(node.id)))
            self.trials[goal] = _PendingRequest(request, node.current_term, index, until)

    def proceed(self) -> None:
        """Grant the requests whose no-op entry the required nodes have stored."""
        for goal, trial in list(self.trials.items()):
            is_open = trial.term == self._node.current_term and self._now() < trial.until
            if not is_open or not self._is_current(trial.request):
                del self.trials[goal]
            elif self._has_passed(trial):
                del self.trials[goal]
                self._grant(trial.request)

    def _is_current(self, request: Change | TransferLeadership) -> bool:
        node = self._node
        if node.role is not Role.LEADER:
            return False
        status = node.status()
        if isinstance(request, Change):
            return status.members_index <= request.seen_index
        is_resting = self._now() < self._rests_until.get(request.target, 0)
        is_free = status.transfer_target is None and not is_resting
        return is_free and request.term == node.current_term and request.target in status.followers

    def _has_passed(self, trial: _PendingRequest) -> bool:
        node = self._node
        status = node.status()
        stored = [n for n, p in status.followers.items() if p.match_index >= trial.index]
        down = {n for n in status.followers if n not in stored or self._problem(n)}
        if status.stable_index < trial.index:
            return False
        if isinstance(trial.request, Change):
            quarantined = [peer for peer in stored if is_quarantined(self._problem(peer))]
            return not would_lose_quorum(node.members, trial.request.voters, down, quarantined)
        return trial.request.target not in down

    def _grant(self, request: Change | TransferLeadership) -> None:
        node = self._node
        with suppress(ProposalRefused, UsageError):
            if isinstance(request, Change):
                self._happen(events.ChangeMembers(node.id, request.voters, request.learners))
            else:
                self._happen(events.Transfer(node.id, request.target))
                self._rests_until[request.target] = self._now() + _REST * self._election_timeout

    def leader_changed(self) -> None:
        """Clear the backoff after a successful transfer."""
        self._rests_until.clear()
