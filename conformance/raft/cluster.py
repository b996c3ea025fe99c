"""A Raft cluster in which every event is a method call."""

from collections.abc import Callable, Hashable, Mapping
from copy import copy
from functools import partial
from random import Random
from typing import Any, ClassVar, NamedTuple

from ionian.conformance.oracles.checks import safety
from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.liveness_adapter import RunAdapter
from ionian.conformance.raft.clocks import Clocks
from ionian.conformance.raft.refinement import auxiliary_events, sendable_messages
from ionian.conformance.raft.refinement.checker import Checker
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.conformance.scenarios import cluster
from ionian.conformance.scenarios.log_cluster import LogCluster
from ionian.conformance.scenarios.worst_case_caller import LaxRaftCaller, snapshot_hidden
from ionian.impl.host import EarlyBatches, RaftHost, events
from ionian.impl.host.host import CommandLog
from ionian.impl.liveness_oracle.guarantee import LivenessGuarantee
from ionian.impl.liveness_oracle.membership_changes import draw_members
from ionian.impl.liveness_oracle.quorums import ChangingQuorums
from ionian.impl.raft import (
    Config,
    Members,
    MemoryStorage,
    ProposalRefused,
    UsageError,
    members_in,
    messages,
)
from ionian.platforms.engine_lock import exclusive_methods

_ROOM = 64
"""Steady writes need room for this many commands in flight."""
_COMMAND_BYTES = 32
_LATE = 10
"""Scripts wait for a timer that is this many times as slow as promised."""
_SHOW_TIMEOUTS = ("follower", "candidate")
"""The timeout of a node in such a role changes its role or its term."""
_LIKE_THE_DISK = safety("log-reads", "`entries` returns the entries that the node has written.")


class _SavedState(NamedTuple):
    """A state machine on a disk."""

    applied_index: int
    data: bytes

    def load_into(self, host: RaftHost) -> None:
        """A host that is down loses what it has applied since."""
        host.machine.restore(self.data)
        host.applied_index = self.applied_index
        host.completed.clear()


@exclusive_methods
class RaftCluster(LogCluster):
    """Adds the events for snapshots, leadership transfers, membership changes and clocks.

    The setting `spares` lets the members change. This many of the last nodes start as non-members.
    With `lease_ticks`, time passes with each tick and with `pause`. With `traced`, the nodes have a
    tracer.
    """

    hosts: Mapping[int, RaftHost]
    protocol = "raft"
    checker_class = Checker
    has_variants = True
    refusals = (ProposalRefused,)
    fields: ClassVar[Mapping[str, Callable[[Any], object]]] = {
        "current_term": lambda node: node.current_term,
        "voted_for": lambda node: node.voted_for,
        "leader": lambda node: node.leader,
        "role": lambda node: node.role,
        "commit_index": lambda node: node.commit_index,
        "members": lambda node: node.members,
        "votes": lambda node: node.votes,
        "log": lambda node: (node.log.last_index, node.log.last_term),
        "match_index": lambda node: [p.match_index for p in node.progress.values()],
    }
    brisk: ClassVar[Mapping[str, Any]] = {"election_ticks": 2, "pre_vote": False}
    weights: ClassVar[Mapping[str, float]] = {
        **cluster.ScriptedCluster.weights,
        "read": 2,
        "compact": 2,
        "compact_late": 1,
        "transfer_to_next": 1,
        "propose_batch": 1,
        "echo": 1,
        "begin_idle": 0.5,
        "ask_in_vain": 0.5,
        "report_late": 0.5,
    }
    extra_weights: ClassVar[Mapping[str, float]] = {
        "campaign_now": 4,
        "save_state": 5,
        "keep_state": 0.5,
        "compact": 6,
        "read_log": 2,
    }

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        if (self._is_lax or self.short_reads) and not self.hurried:
            self.checker.sampler.moments = ()  # the invariant reads the fields of a plain storage
        self._unreported: set[tuple[int, int]] = set()
        """The links on which a snapshot was sent since the last report."""
        self.missed_snapshots = 0
        """How often a lax storage has not had its snapshot at hand."""
        self._config = next(iter(self.hosts.values())).config
        self._clocks = Clocks(self.hosts, self._config.max_drift)
        self._early_batches: dict[int, EarlyBatches] | None = None
        """For each running node, from `hold_early_batches` on."""
        self._states_on_disk: set[int] = set()
        self._saved_states: dict[int, _SavedState] = {}
        self.start_index: int = settings.get("start_index", 0)
        """All nodes begin with a snapshot up to this index."""

    def _handle(self, event: events.Event) -> None:
        if self._config.lease_ticks:
            if type(event) is events.Tick:
                self._clocks.advance(1 / len(self.hosts))
            event.now = self._clocks.readings[event.host]
        super()._handle(event)
        if self._early_batches is not None and isinstance(event, events.Restart):
            self._early_batches.pop(event.host, None)

    def hold_early_batches(self) -> None:
        """From now on, a batch that has overtaken others arrives again after them.

        The cluster does this in place of its hosts, so that `--against` sees each delivery.
        """
        self._note("hold_early_batches")
        self._early_batches = {}

    def deliver(self, sender: int, receiver: int, position: int = 0, again: bool = False) -> None:
        """A message arrives, and then any held batches that follow on it."""
        if self._early_batches is None:
            super().deliver(sender, receiver, position, again)
            return
        arriving = self.links[sender, receiver][position : position + 1]
        super().deliver(sender, receiver, position, again)
        node = self.hosts[receiver].node
        if arriving and node is not None:
            early = self._early_batches.setdefault(receiver, EarlyBatches(node))
            for batch in early.due_after(arriving[0]):
                self._handle(events.Deliver(receiver, batch))

    def _observe(self, event: events.Event) -> None:
        if self._is_lax and type(event) is events.BeginWrite:
            host = self.hosts[event.host]
            if isinstance(host, LaxRaftCaller) and host.shown.has_lacked:
                host.shown.has_lacked = False
                self.missed_snapshots += 1
                self.checker(auxiliary_events.NoSnapshot(event.host))
        self.checker(event)

    def _accepts(self, request: events.Event) -> bool:
        if super()._accepts(request):
            return True
        assert isinstance(self.refusal, ProposalRefused), "these are its refusals"
        self._observe(auxiliary_events.Refusal(request.host, request, self.refusal))
        return False

    def overwrites(self, n: int) -> bool:
        """Whether the node's unfinished write replaces entries on its disk."""
        host = self.hosts[n]
        ready = host.writing
        if ready is None:
            return False
        stored = host.disk.storage.last_index()
        replaces = ready.entries is not None and ready.entries.first_index <= stored
        return replaces or ready.snapshot is not None

    # --- Calls that `Replica` makes, and a simple caller does not

    def ask_in_vain(self, n: int) -> None:
        """A node gets the transfers and the membership change that it must refuse."""
        host = self.hosts[n]
        if host.node is None:
            return
        self._note("ask_in_vain", n)
        leads = self.role(n) == "leader"
        successors = {*members_of(host).voters} - {n} if leads else set()
        requests: list[events.Event] = [
            events.Transfer(n, target) for target in self.hosts if target not in successors
        ]
        if not leads or not self._config.dynamic_members:
            requests.append(events.ChangeMembers(n, (n,)))
        for request in requests:
            try:
                self._accepts(request)
            except UsageError as error:
                self._observe(auxiliary_events.Refusal(n, request, error))

    def campaign_now(self, n: int) -> None:
        """The host tells its node to start an election."""
        if self.hosts[n].node is not None:
            self._note("campaign_now", n)
            try:
                self._handle(events.Campaign(n))
            except UsageError as error:
                self._observe(auxiliary_events.Refusal(n, events.Campaign(n), error))

    def keep_state(self, n: int) -> None:
        """From now on, the host's state machine survives each crash (requirement 10)."""
        if self.hosts[n].node is not None:
            self._note("keep_state", n)
            self._states_on_disk.add(n)
            self._observe(auxiliary_events.StateOnDisk(n))

    def save_state(self, n: int) -> None:
        """The host saves its state machine. After a crash, that may be behind the snapshot."""
        host = self.hosts[n]
        if host.node is not None and n not in self._states_on_disk:
            self._note("save_state", n)
            self._saved_states[n] = _SavedState(host.applied_index, host.machine.snapshot())
            self._observe(auxiliary_events.StateSaved(n))

    def restart(self, n: int) -> None:
        """The node restarts from its disk, with the state machine that it has kept or saved."""
        if n not in self._states_on_disk and n not in self._saved_states:
            super().restart(n)
        elif self.hosts[n].node is None:
            self._note("restart", n)
            if n not in self._states_on_disk:
                self._load_state(n)
            self._handle(events.Resume(n))

    def _load_state(self, n: int) -> None:
        self._saved_states[n].load_into(self.hosts[n])

    def read_log(self, n: int) -> None:
        """The host reads a random part of its node's log. What is written must be on its disk."""
        host = self.hosts[n]
        if host.node is None:
            return
        node = copy(host.node)
        node.log = copy(node.log)  # a log notes what it has handed out, and this is no event
        status = node.status()
        if status.last_index < status.first_index:
            return
        self._note("read_log", n)
        first = self._chance().randint(status.first_index, status.last_index)
        self.description = f"the caller of n{n} reads its log from entry {first} on"
        found = node.entries(first, status.last_index)
        is_right = found.first_index == first <= found.last_index
        if is_right and first <= status.stable_index:
            stored = host.disk.storage.entries(first, min(found.last_index, status.stable_index))
            is_right = [*found][: len(stored)] == [*stored]
        wrong = f"n{n}'s entries({first}, {status.last_index}) are not those on its disk"
        self.demand(is_right, wrong, _LIKE_THE_DISK)

    def compact_late(self, n: int) -> None:
        """The host compacts with a snapshot that it took some entries ago."""
        self.compact(n, self._chance().choice([1, 2, 5]))

    def report_late(self, n: int) -> None:
        """The host hears of a transfer that may have begun in an earlier term."""
        random = self._chance()
        if followers := [follower for follower in self.hosts if follower != n]:
            self.report(n, random.choice(followers), random.random() < 0.5)

    # --- Messages that Raft allows, but that the code does not send

    def offer(self, n: int, follower: int, first: int, last: int) -> None:
        """An idle leader sends a follower some of its entries."""
        made = partial(sendable_messages.entries_for, self.hosts[n], follower, first, last)
        self._offer(("offer", n, follower, first, last), made)

    def offer_snapshot(self, n: int, follower: int) -> None:
        """An idle leader sends a follower its snapshot."""
        made = partial(sendable_messages.snapshot_for, self.hosts[n], follower)
        self._offer(("offer_snapshot", n, follower), made)

    def offer_any(self, n: int, follower: int) -> None:
        """An idle leader sends a follower a random part of its log."""
        random, last = self._chance(), self.hosts[n].disk.storage.last_index()
        first = random.randint(self.start_index + 1, last + 1)
        self.offer(n, follower, first, random.randint(first - 1, last))

    def _offer(self, move: Move, made: Callable[[], messages.Message | None]) -> None:
        _, n, follower, *_ = move
        # The spec sees a leader as of its last Ready, and the message is made from the disk.
        if self.role(n) != "leader" or n in self.writing or self.hosts[n].has_work():
            return
        try:
            message = made()
        except TypeError:  # a refactor has changed its fields
            self._observe(auxiliary_events.Offer(n, []))
            return
        if message is not None and follower != n:
            self._note(*move)
            self._send_offer(message)

    def _send_offer(self, message: messages.Message) -> None:
        self._observe(auxiliary_events.Offer(message.sender, [message]))
        self._send([message])

    # --- Members

    def change_members(
        self, n: int, voters: tuple[int, ...], learners: tuple[int, ...] = ()
    ) -> bool:
        """An operator asks a node to change the members. Returns whether the node accepts."""
        if self.hosts[n].node is None or not self._config.dynamic_members or not voters:
            return False
        self._note("change_members", n, voters, *([learners] if learners else []))
        return self._accepts(events.ChangeMembers(n, voters, learners))

    def reconfigure(self, n: int) -> None:
        """An operator requests a random membership change."""
        if self.hosts[n].node is not None:
            goal = draw_members(self._chance(), [*self.hosts], members_of(self.hosts[n]))
            self.change_members(n, goal.voters, goal.learners)

    def stage(self, n: int) -> Hashable:
        """A leader's configuration, until its change is complete."""
        if self.role(n) != "leader":
            return None
        members = members_of(self.hosts[n])
        return None if members.is_settled and members == self.hosts[n].applied_members else members

    def subject(self) -> RaftAdapter:
        """The adapter for the liveness oracle."""
        return RaftAdapter(self, compacts=self._config.dynamic_members and self._seed % 2 == 1)

    # --- Clocks

    def pause(self, ticks: float) -> None:
        """Time passes, but no node notices it: all timers are late."""
        self._note("pause", ticks)
        self._clocks.advance(ticks)

    def start_clock(self, n: int, ticks: float) -> None:
        """Before the first event: choose where the node's clock begins."""
        if all(move[0] == "start_clock" for move in self.moves):
            self._note("start_clock", n, ticks)
            self._clocks.readings[n] = ticks

    def drift(self, n: int, fast: bool) -> None:
        """From now on, the node's clock is as fast or as slow as `max_drift` allows."""
        self._note("drift", n, fast)
        self._clocks.drift(n, fast)

    def disturb_clock(self, n: int) -> None:
        """The node's clock drifts, or there is a pause of up to about a lease."""
        random = self._chance()
        if random.random() < 0.3:
            self.drift(n, random.random() < 0.5)
        else:
            self.pause(round(self._config.lease_ticks * random.choice([0.1, 0.5, 1, 1.5]), 2))

    def _chance(self) -> Random:
        return Random(self._seed << 32 | len(self.moves))

    # --- Snapshots and transfers

    def begin_without_snapshot(self, n: int) -> None:
        """The node hands out a Ready while its storage cannot provide a snapshot.

        `Storage.snapshot` allows this.
        """
        host = self.hosts[n]
        if host.has_work() and n not in self.writing:
            self._note("begin_without_snapshot", n)
            if not self._has_work_after_advance(n):
                return
            self._observe(auxiliary_events.NoSnapshot(n))
            self.writing.add(n)
            event = events.BeginWrite(n)
            # The checker must see the true storage, so it gets the event afterwards.
            observer, host.observer = host.observer, None
            try:
                with snapshot_hidden(MemoryStorage):
                    self._handle(event)
            finally:
                host.observer = observer
            self._observe(event)

    def transfer(self, n: int, target: int) -> None:
        """A leader begins to transfer leadership."""
        if self.role(n) == "leader" and target != n and target in members_of(self.hosts[n]).voters:
            self._note("transfer", n, target)
            self._handle(events.Transfer(n, target))

    def transfer_to_next(self, n: int) -> None:
        """A leader begins to transfer leadership to the next host."""
        self.transfer(n, self.ids[(self.ids.index(n) + 1) % len(self.ids)])

    def compact(self, n: int, keep: int = 0) -> None:
        """The host replaces what it has applied by a snapshot, except for the last few entries."""
        host = self.hosts[n]
        if not host.can_compact():
            return
        index = max(host.applied_index - keep, host.disk.storage.first_index())
        kept = host.applied_index - index
        self._note("compact", n, *([kept] if kept else []))
        self._handle(events.Compact(n, index, _earlier_state(host, index) if kept else None))

    def report(self, n: int, follower: int, delivered: bool = True) -> None:
        """The host is told how the transfer of a snapshot ended."""
        if self.hosts[n].node is not None:
            self._note("report", n, follower, delivered)
            self._unreported.discard((n, follower))
            self._handle(events.ReportSnapshot(n, follower, delivered))

    def report_losses(self) -> None:
        """Hosts hear of each lost snapshot that was not yet reported to them (requirement 8)."""
        for (sender, receiver), waiting in self.links.items():
            if (sender, receiver) in self._unreported and not any(
                type(m) is messages.InstallSnapshot for m in waiting
            ):
                self.report(sender, receiver, delivered=False)

    def _send(self, sent: list[Any]) -> None:
        super()._send(sent)
        for m in sent:
            if type(m) is messages.InstallSnapshot:
                self._unreported.add((m.sender, m.receiver))

    def arrived(self, message: Any, delivered: bool) -> None:
        """The sender of a snapshot learns whether it was delivered."""
        if type(message) is messages.InstallSnapshot:
            self.report(message.sender, message.receiver, delivered)

    def campaign(self, n: int) -> None:
        """The node ticks until it starts an election, or its longest timeout has passed."""
        node = self.hosts[n].node
        if node is not None:
            before = node.role, node.current_term
            self.tick_until(
                n, lambda: (node.role, node.current_term) != before, self.longest_timeout(n)
            )

    def longest_timeout(self, n: int) -> int:
        """For how many ticks to wait until a node starts an election.

        A voter gets far more than it promises. Otherwise slower timers, which break only that
        promise, would spoil each scripted election, and so turn off the checks after it.
        """
        host, promised = self.hosts[n], 2 * self._config.election_ticks
        is_voter = host.node is not None and host.node.is_member and n in members_of(host).voters
        return _LATE * promised if is_voter and self.role(n) in _SHOW_TIMEOUTS else promised

    def elect(self, n: int) -> None:
        """The node starts an election before the others, and the network is calm for a while."""
        self.campaign(n)
        self.calm(4)


def _earlier_state(host: RaftHost, index: int) -> bytes:
    """The snapshot of a host's CommandLog after an earlier entry."""
    later = host.disk.storage.entries(index + 1, host.applied_index).commands
    undone = sum(1 for command in later if command and members_in(command) is None)
    earlier = CommandLog()
    earlier.commands = host.machine.commands[: len(host.machine.commands) - undone]
    return earlier.snapshot()


class RaftAdapter(RunAdapter):
    """With `compacts`, each node compacts its log as soon as it can."""

    cluster: RaftCluster
    config: Config

    def __init__(self, cluster: RaftCluster, compacts: bool) -> None:
        super().__init__(cluster)
        self._compacts = compacts
        self._quorums = ChangingQuorums(self.config.voters)
        self._looked_at = -1
        self._missed_before = cluster.missed_snapshots

    def _promise(self) -> LivenessGuarantee:
        config = self.config
        return LivenessGuarantee(
            config.election_ticks,
            self.cluster.patience,
            bears_cuts=config.pre_vote and config.check_quorum,
            forwards=config.forward_proposals,
            transfers=True,
            changes=config.dynamic_members,
        )

    def has_room(self) -> bool:
        """Whether the windows and the batches are large enough for steady writes."""
        config = self.config
        least_bytes = min(config.max_batch_bytes, config.max_uncommitted_bytes)
        least_bytes = min(least_bytes, config.max_inflight_bytes or least_bytes)
        least_entries = min(config.max_inflight, self.cluster.short_reads or _ROOM)
        return least_entries >= _ROOM and least_bytes >= _ROOM * _COMMAND_BYTES

    def may_overload(self) -> bool:
        """Whether steady writes can reach `max_uncommitted_bytes`."""
        return self.config.max_uncommitted_bytes < _ROOM * _COMMAND_BYTES

    def log_length(self, n: int) -> int:
        """The last index of a node."""
        return self.cluster.hosts[n].disk.storage.last_index()

    def lease_wait(self) -> float:
        """The wait of a new leader, on the slowest clock."""
        drift = self.config.max_drift
        return self.config.lease_ticks * (1 + drift) / (1 - drift) ** 2

    def compact(self, n: int) -> None:
        """A node replaces what it has applied by a snapshot."""
        self.cluster.compact(n)

    def missed_snapshots(self) -> int:
        """How often a storage has not had its snapshot at hand, since the liveness check began."""
        return self.cluster.missed_snapshots - self._missed_before

    def is_quorum(self, nodes: frozenset[int]) -> bool:
        """Whether nodes are a quorum of the committed configuration, and of their later ones."""
        if self.config.dynamic_members and self._looked_at != len(self.cluster.moves):
            self._looked_at = len(self.cluster.moves)
            self._quorums.look_at(self.cluster.hosts)
        return self._quorums(nodes)

    def transfer(self, leader: int, target: int) -> None:
        """Ask a leader to transfer leadership."""
        self.cluster.transfer(leader, target)

    def change(self, leader: int, goal: Members) -> bool:
        """Ask a leader to change the members. Returns whether it accepts."""
        return self.cluster.change_members(leader, goal.voters, goal.learners)

    def members(self, n: int) -> Members:
        """The configuration that a node uses."""
        return members_of(self.cluster.hosts[n])

    def applied_members(self, n: int) -> Members:
        """The last configuration that a node has applied."""
        return self.cluster.hosts[n].applied_members

    def is_member(self, n: int) -> bool:
        """Whether a node considers itself a member."""
        node = self.cluster.hosts[n].node
        return node is not None and node.is_member

    def _work(self, n: int) -> None:
        super()._work(n)
        # Under steady writes, each snapshot would be outdated before it arrives.
        if self._compacts and not self.world.busy:
            self.cluster.compact(n)
