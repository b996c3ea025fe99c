"""A Multi-Paxos cluster in which every event is a method call."""

from collections.abc import Callable, Mapping
from random import Random
from typing import Any, ClassVar

from ionian.conformance.multi_paxos.checker import Checker
from ionian.conformance.multi_paxos.queries import OPEN_SLOTS
from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.liveness_adapter import RunAdapter
from ionian.conformance.oracles.queries import KNOWN_LEADER
from ionian.conformance.scenarios import cluster
from ionian.conformance.scenarios.log_cluster import LogCluster
from ionian.impl.host import events
from ionian.impl.liveness_oracle.guarantee import LivenessGuarantee
from ionian.impl.multi_paxos import NotLeader, Overloaded, ProposalRefused
from ionian.platforms.engine_lock import exclusive_methods

_ROOM = 1_000
"""Steady writes need this many open slots. They fill them while a leader waits for its lease."""


MAX_TICKS = 100
"""A correct node becomes candidate after a few ticks, and needs at most two elections."""
_OUTBIDS = promise("outbids", "A candidate chooses a ballot above all that it knows of.")


class _Adapter(RunAdapter):
    def _promise(self) -> LivenessGuarantee:
        return LivenessGuarantee(
            self.config.election_ticks,
            self.cluster.patience,
            bears_cuts=self.config.check_quorum,
            forwards=self.config.forward_proposals,
            reads_by_quorum=True,
        )

    def has_room(self) -> bool:
        return bool(min(self.config.max_open_slots, self.config.max_batch_bytes) >= _ROOM)

    def may_overload(self) -> bool:
        return bool(self.config.max_open_slots < _ROOM)


@exclusive_methods
class MultiPaxosCluster(LogCluster):
    """Adds the events for clocks, and the steps that scripted runs share.

    With `lease_ticks`, time passes with each tick and with `pause`. The setting `max_clock_error`
    says how far `skew` moves a clock.
    """

    protocol = "multi-paxos"
    checker_class = Checker
    has_variants = True
    refusals = (ProposalRefused,)
    fields: ClassVar[Mapping[str, Callable[[Any], object]]] = {
        "max_bal": lambda node: node.max_bal,
        "leader": lambda node: node.leader,
        "max_vote": lambda node: node._log.votes_from(1),
        "commit_index": lambda node: node.commit_index,
        "bound_to": lambda node: node._lease_voter.last_vote.ballot,
        "bound_until": lambda node: node._lease_voter.last_vote.until,
    }
    brisk: ClassVar[Mapping[str, Any]] = {
        "election_ticks": 2,
        "heartbeat_ticks": 1,
        "check_quorum": False,
    }
    weights: ClassVar[Mapping[str, float]] = {
        **cluster.ScriptedCluster.weights,
        "read": 2,
        "propose_batch": 1,
    }

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        self._lease_ticks: int = settings.get("lease_ticks", 0)
        self._error: float = settings.get("max_clock_error", 0)
        self._time = self._error  # so no clock shows a time before the epoch
        self._offsets = dict.fromkeys(self.hosts, 0.0)

    def _handle(self, event: events.Event) -> None:
        if self._lease_ticks:
            if type(event) is events.Tick:
                self._time += 1 / len(self.hosts)
            # Sums of eighths are exact, so no rounding takes a clock beyond its bound.
            event.now = round(self._time * 8) / 8 + self._offsets[event.host]
        super()._handle(event)

    def _accepts(self, request: events.Event) -> bool:
        is_accepted = super()._accepts(request)
        if not is_accepted and self._checks_queries():
            self._check_refusal(request)
        return is_accepted

    def _check_refusal(self, request: events.Event) -> None:
        """A refusal is no event, so the checker does not see it."""
        n = request.host
        host = self.hosts[n]
        # Only then does the disk show all open slots. Commands may also wait for a lease.
        is_written = not (n in self.writing or host.has_work() or self._lease_ticks)
        if isinstance(self.refusal, NotLeader):
            wrong = f"n{n} refuses a command, and names another node than its `leader`"
            self.demand(self.refusal.leader == host.node.leader, wrong, KNOWN_LEADER)
        elif isinstance(self.refusal, Overloaded) and is_written:
            open_slots = len(host.disk.storage.log.votes_from(host.node.commit_index + 1))
            wanted = len(request.commands) if isinstance(request, events.ProposeBatch) else 1
            wrong = f"n{n} refuses commands for which max_open_slots has room"
            self.demand(open_slots + wanted > host.config.max_open_slots, wrong, OPEN_SLOTS)

    def subject(self) -> RunAdapter:
        """The adapter for the liveness oracle."""
        return _Adapter(self)

    def pause(self, ticks: float) -> None:
        """Time passes, but no node notices it: all timers are late."""
        self._note("pause", ticks)
        self._time += ticks

    def skew(self, n: int, ahead: bool) -> None:
        """The node's clock jumps as far ahead of the true time, or behind it, as it may."""
        self._note("skew", n, ahead)
        self._offsets[n] = self._error if ahead else -self._error

    def disturb_clock(self, n: int) -> None:
        """The node's clock jumps, or there is a pause of up to about a lease."""
        random = Random(f"clock {self._seed} {self.calls}")
        if random.random() < 0.5:
            self.skew(n, random.random() < 0.5)
        else:
            self.pause(self._lease_ticks * random.choice([0.25, 0.5, 1, 1.5]))

    def resume(self, n: int) -> None:
        """The node restarts from its disk, with a surviving state machine (requirement 8)."""
        host = self.hosts[n]
        if host.node is None:
            self._note("resume", n)
            self._handle(events.Resume(n))

    def ask(self, n: int, other: int) -> None:
        """A node's messages reach another node, and its replies arrive."""
        self.tell(n, other)
        self.tell(other, n)

    def lead(self, n: int, follower: int) -> None:
        """A node starts elections until it leads, with the promise of one follower."""
        for _ in range(MAX_TICKS):
            if self.role(n) in ("", "leader"):
                return
            self.tick(n)
            if self.role(n) == "candidate":
                self.ask(n, follower)
        self.demand(
            False,
            f"n{n} campaigned for {MAX_TICKS} ticks and n{follower} answered each time, "
            f"but n{n} does not lead",
            _OUTBIDS,
        )

    def choose(self, leader: int, follower: int) -> None:
        """A command arrives at a leader, and one follower votes for it."""
        self.propose(leader)
        self.ask(leader, follower)
