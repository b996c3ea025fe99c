"""Connects the checks that keep a node from serving a wrong state, and runs them in order.

`Comparison` compares results with those of the peers, and `StateCheck` compares whole states. The
quarantine and the marker files keep what they have found.
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from ionian.impl.host import events
from ionian.impl.raft import Raft
from ionian.impl.raft.messages import InstallSnapshot, Message
from ionian.service.replica.disk.log import Log
from ionian.service.replica.machine.applier import Applier
from ionian.service.replica.machine.compared_state import ComparedState
from ionian.service.replica.member.divergence import state_check
from ionian.service.replica.member.divergence.audit import Audit
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.member.divergence.handover import Handover
from ionian.service.replica.member.divergence.marker_file import remove_verdict, write_verdict
from ionian.service.replica.member.divergence.quarantine import (
    OUTVOTED,
    QUARANTINED,
    WAY_OUT,
    WAY_OUT_AFTER_RESULTS,
    Quarantine,
    stuck_problem,
)
from ionian.service.replica.member.divergence.slow_marker import SlowMarker
from ionian.service.replica.member.node.startup import AtStart
from ionian.service.replica.member.peer_health import PeerHealth
from ionian.service.replica.member.rolling_upgrades.after_restart import Upgrade
from ionian.service.replica.member.settings import Settings
from ionian.service.replica.member.snapshots.staggering import Turn
from ionian.service.replica.network.peers import Peers
from ionian.service.replica.tasks import Tasks, in_thread


@dataclass(frozen=True, kw_only=True)
class Surroundings:
    """What the checks need from the rest of the node."""

    node: Raft
    log: Log
    applier: Applier
    peers: Peers
    peer_health: PeerHealth
    upgrade: Upgrade
    quarantine: Quarantine
    turn: Turn
    tasks: Tasks
    propose: Callable[[bytes], bool]
    happen: Callable[[events.Event], None]
    wake: Callable[[], None]
    demand_snapshot: Callable[[int], None]
    repeat_reads: Callable[[], None]


class StateGuard:
    """The checks of the incarnation `life`."""

    def __init__(self, settings: Settings, life: int, found: AtStart, rest: Surroundings) -> None:
        node = rest.node
        applier = rest.applier
        send = rest.peers.send
        problem = rest.peer_health.problem
        slow_methods = found.markers.slow_methods
        self._rest = rest
        self._quarantine = rest.quarantine
        self._handover = Handover(node, problem, rest.happen)
        self._slow_marker = SlowMarker(rest.log.folder, slow_methods, rest.tasks)
        hooks = state_check.Hooks(
            rest.propose, problem, rest.wake, rest.turn, rest.quarantine, rest.demand_snapshot
        )
        compared = ComparedState(applier.sessions, found.initial, slow_methods)
        self.state_check = state_check.StateCheck(
            node, settings, compared, applier, rest.peers, rest.tasks, hooks
        )
        self.comparison = Comparison(
            node,
            life,
            applier.sessions,
            send,
            rest.demand_snapshot,
            self._acquit,
            Audit(node.id, applier, send, rest.propose, problem),
            rest.repeat_reads,
            rest.quarantine,
        )

    # --- What the node may show

    def confirms_snapshot(self, index: int) -> bool:
        """Whether the state at an index may replace the log."""
        return self.comparison.confirms_snapshot(index)

    def is_contested(self) -> bool:
        """Whether this node may be the wrong one. A replay can repair it while it has its log."""
        rest = self._rest
        is_outvoted = self.state_check.difference is not None and self.state_check.is_outvoted
        members = rest.node.members.nodes
        has_rival = self.comparison.tally.is_contested(members, rest.log.snapshot_index)
        return self._quarantine.is_active or is_outvoted or has_rival

    def without_snapshots(self, messages: list[Message]) -> list[Message]:
        """The messages that a quarantined node may send."""
        loop = asyncio.get_running_loop()
        for offer in (message for message in messages if type(message) is InstallSnapshot):
            loop.call_soon(self._handover.withhold_snapshot, offer.receiver)
        return [message for message in messages if type(message) is not InstallSnapshot]

    def problem(self) -> str:
        """What the node tells peers and clients of its quarantine; empty if there is none."""
        if not self._quarantine.is_active:
            return ""
        if self._handover.is_stuck:
            return stuck_problem(self._handover.complete_learner())
        return QUARANTINED

    def explained_problem(self) -> str:
        """The same with its remedy."""
        problem = self.problem()
        if problem != QUARANTINED:
            return problem
        if self._quarantine.is_releasable:
            return OUTVOTED
        if self.comparison.tally.has_other_results(self._rest.node.voters):
            return f"{problem}; {WAY_OUT_AFTER_RESULTS}"
        return f"{problem}; {WAY_OUT}"

    # --- Events

    def beat(self) -> None:
        """A heartbeat interval has passed."""
        self._handover.beat(self._quarantine.is_active)
        self._slow_marker.update(self.state_check.hasher.slow_methods())

    def tick(self) -> None:
        """A tick has passed. Raises Diverged if the node must stop."""
        log = self._rest.log
        self.comparison.tick()
        self.state_check.tick(self._rest.upgrade.is_confirmed)
        compacted = log.storage.first_index() - 1  # it may not be durable yet
        if self.comparison.tally.is_undisputed(compacted):
            self._quarantine.proceed(log.snapshot_index)

    def store_markers(self, *, has_failed: bool) -> None:
        """The node has stopped. This blocks, and raises DiskError."""
        folder = self._rest.log.folder
        if self.comparison.is_acquitted:  # its task may not have begun
            remove_verdict(folder)
        if not has_failed:
            self._slow_marker.store(self.state_check.hasher.slow_methods())
        elif self.comparison.verdict is not None:
            write_verdict(folder, self.comparison.verdict)

    def _acquit(self) -> None:
        self._rest.tasks.spawn(in_thread(partial(remove_verdict, self._rest.log.folder)))
