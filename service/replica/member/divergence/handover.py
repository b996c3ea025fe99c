"""What a quarantined node does as leader: it passes its log on, and then gives up leadership.

It must be able to win an election. It may have the only running copy of an acknowledged command,
and then refuses its vote to all others. But it sends no snapshot. So it is *stuck* if all healthy
voters need entries that it has compacted. Only the operator can decide to trust its state then.
"""

from collections.abc import Callable

from ionian.impl.host import events
from ionian.impl.raft import Raft, Role
from ionian.service.replica.member.divergence.quarantine import is_quarantined
from ionian.service.replica.member.settings import ELECTION_TICKS, HEARTBEAT_TICKS
from ionian.service.replica.system.current import system

_STUCK_BEATS = ELECTION_TICKS // HEARTBEAT_TICKS
"""A follower that seems to need the snapshot has so many heartbeats to show that it does not."""
_LAST_BEAT = 5 * _STUCK_BEATS
"""After so many, another quarantined voter may try. Its log may reach further back."""


class Handover:
    """Call `beat` once per heartbeat interval. `problem` says why a member is not healthy."""

    def __init__(
        self, node: Raft, problem: Callable[[int], str], happen: Callable[[events.Event], None]
    ) -> None:
        self._node = node
        self._problem = problem
        self._happen = happen
        self._refused: set[int] = set()
        self._stuck_beats = 0

    @property
    def is_stuck(self) -> bool:
        """Whether this node leads, and no healthy voter can catch up without its snapshot."""
        return self._stuck_beats >= _STUCK_BEATS

    def complete_learner(self) -> int | None:
        """A healthy learner that has this leader's log, and so every acknowledged command."""
        status = self._node.status()
        learners = {n: p for n, p in status.followers.items() if n in status.members.learners}
        complete = [n for n, p in learners.items() if p.match_index >= status.term_start]
        return min((peer for peer in complete if not self._problem(peer)), default=None)

    def withhold_snapshot(self, peer: int) -> None:
        """Raft wants to send the snapshot to a follower."""
        self._refused.add(peer)
        # Raft then tests whether the follower has the snapshot's last entry, as it may after all.
        self._happen(events.ReportSnapshot(self._node.id, peer, delivered=True))

    def beat(self, is_active: bool) -> None:
        """Transfer leadership if that helps. `is_active` tells whether this node is quarantined."""
        node = self._node
        if not is_active or node.role is not Role.LEADER:
            self._refused.clear()
            self._stuck_beats = 0
            return
        status = node.status()
        matched = {n: p.match_index for n, p in status.followers.items()}
        voters = [n for n in matched if n in status.members.voters]
        healthy = [n for n in voters if not self._problem(n)]
        behind = [n for n in healthy if n in self._refused and matched[n] < status.first_index - 1]
        self._stuck_beats = self._stuck_beats + 1 if healthy and behind == healthy else 0
        successors = healthy
        if self._stuck_beats >= _LAST_BEAT:
            successors = [n for n in voters if is_quarantined(self._problem(n))]
        ready = [n for n in successors if matched[n] >= status.term_start]
        if ready and status.transfer_target is None:
            # A fixed choice could fall again and again on a node that cannot win.
            self._happen(events.Transfer(node.id, system().random.choice(ready)))
