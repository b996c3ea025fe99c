"""Simulates a cluster: events in the order of virtual time, all determined by one seed."""

from collections.abc import Callable, Iterable
from heapq import heappop, heappush
from random import Random
from typing import Any

from ionian.impl import paxos, raft
from ionian.impl.host.events import (
    BeginWrite,
    Compact,
    Crash,
    Deliver,
    Event,
    FailureObserver,
    FinishWrite,
    Observer,
    ReportSnapshot,
    Restart,
    Tick,
    Transfer,
)
from ionian.impl.host.host import Host
from ionian.impl.host.multi_paxos_host import MultiPaxosHost
from ionian.impl.host.raft_host import RaftHost
from ionian.impl.raft import Role, Tracer
from ionian.impl.raft.messages import InstallSnapshot
from ionian.impl.simulation import faults
from ionian.impl.simulation.clients import Clients, Handler
from ionian.impl.simulation.clocks import DriftingClock, SynchronizedClock
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.faults import Fault, LastingFault
from ionian.impl.simulation.history import Operation
from ionian.impl.simulation.latency import MILLISECOND
from ionian.impl.simulation.machines import Sessions
from ionian.impl.simulation.membership_changes import Operator
from ionian.impl.simulation.network import full_mesh
from ionian.impl.simulation.workload import OBJECTS, READS, Workload
from ionian.platforms.engine_lock import exclusive

_GLANCE = 100 * MILLISECOND
"""How often `serves_clients` looks at the replies."""


class Simulation:
    """A cluster, its clients and its faults.

    Equal arguments give exactly the same run in every process. Each part has its own random source.
    So the network behaves the same for another workload.

    Args:
        cluster: The hosts and their network.
        workload: What the clients do.
        faults: The faults, in any order.
        seed: Determines all random choices.
        observer: Called after each event of a host.
        tracer: Called with each event of a Raft node.
        on_failure: Called with an event that raises an error, and this error. A refusal is one,
            too.
    """

    @exclusive
    def __init__(
        self,
        cluster: SimulatedCluster,
        workload: Workload = Workload(),
        faults: Iterable[Fault] = (),
        seed: int = 0,
        observer: Observer | None = None,
        tracer: Tracer | None = None,
        on_failure: FailureObserver | None = None,
    ) -> None:
        self.cluster, self.seed = cluster, seed
        self.now = 0
        """Microseconds since the start."""
        self.events = 0
        """The number of events so far."""
        self.strict = False
        """Whether a message that a node rejects ends the run with its error."""
        self.refused: list[str] = []
        """Messages that hosts rejected because no correct node sends them: time, host and reason.
        Empty in a correct cluster.
        """
        model = OBJECTS[workload.object]
        self.hosts: dict[int, Host] = cluster.hosts(
            seed, lambda: Sessions(model), tracer, observer, on_failure
        )
        self._observer = observer
        # For hosts without an observer, who might keep them: new events cost a tenth of the time.
        self._begins = {n: BeginWrite(n) for n in cluster.ids}
        self._deliveries = {n: Deliver(n, None) for n in cluster.ids}
        self._tick_events = {n: Tick(n) for n in cluster.ids}
        self._finishes = {n: FinishWrite(n) for n in cluster.ids}
        self._heap: list[tuple[int, int, Handler, int, Any]] = []
        self._scheduled = 0
        self._network, self._disks = Random(f"network of {seed}"), Random(f"disks of {seed}")
        self._incarnations = dict.fromkeys(cluster.ids, 0)
        """How often each host has crashed. Events that were scheduled before the last crash do not
        concern it.
        """
        self._tearing: dict[int, int] = {}
        """Hosts that will crash during their next write, with the number of parts that survive."""
        self._lasting: list[LastingFault] = []
        self._clocks = self._make_clocks()
        self.enter: Callable[[Host, Event], list[Any]] = (
            self._timed if self._clocks else Host.handle
        )
        """Passes an event to a host, with the time if there are leases."""
        self.operator = Operator(self, cluster.voters, 2 * cluster.tick)
        self._take_conditions()
        clocks = Random(f"clocks of {seed}")
        for n in cluster.ids:  # the clocks do not tick at the same time
            self.schedule(clocks.randrange(cluster.tick) + 1, self._tick, n, None)
        for fault in faults:
            self.inject(fault)
        self.clients = Clients(self, workload, Random(f"clients of {seed}"))

    def _make_clocks(self) -> dict[int, DriftingClock | SynchronizedClock]:
        cluster, random = self.cluster, Random(f"readings of {self.seed}")
        clocks: dict[int, DriftingClock | SynchronizedClock] = {}
        for n, host in self.hosts.items():
            if host.clock is None:
                continue
            if isinstance(host, MultiPaxosHost):
                given = cluster.clock_error
                error = host.max_clock_error if given is None else given / cluster.tick
                clocks[n] = SynchronizedClock(random.uniform(-error, error), cluster.tick, error)
            else:
                drift = host.config.max_drift if cluster.drift is None else cluster.drift
                clocks[n] = DriftingClock(random.randrange(1000), cluster.tick, drift)
        return clocks

    def _timed(self, host: Host, event: Event) -> list[Any]:
        event.now = self._clocks[host.id].read(self.now)
        return host.handle(event)

    @property
    def history(self) -> list[Operation]:
        """The clients' operations, in the order in which they were invoked."""
        return self.clients.history

    @exclusive
    def run(self, until: int) -> None:
        """Run all events up to a time in microseconds."""
        heap = self._heap
        target, detail = 0, None
        try:
            while heap and heap[0][0] <= until:
                self.now, _, handler, target, detail = heappop(heap)
                self.events += 1
                handler(target, detail)
        except Exception as error:
            error.add_note(
                f"at {self.now} µs (event {self.events}, seed {self.seed}), "
                f"while n{target} handled {detail}"
            )
            raise
        self.now = until

    def settle(self, time: int) -> None:
        """Start no new operations, and give the current ones this many microseconds to end."""
        self.clients.stop()
        self.run(self.now + time)

    @exclusive
    def serves_clients(self, time: int) -> bool:
        """Run until the cluster has served its clients, at most for this many microseconds.

        It has served them if each client got a reply to an operation that began after this call,
        and if both reads and updates were among these.
        """
        workload, first, end = self.clients.workload, len(self.history), self.now + time
        kinds = {
            kind for kind, share in ((True, workload.reads), (False, 1 - workload.reads)) if share
        }
        while self.now < end:
            self.run(min(end, self.now + _GLANCE))
            answered = [
                operation for operation in self.history[first:] if operation.outcome == "ok"
            ]
            if len({operation.client for operation in answered}) == workload.clients and kinds <= {
                operation.operation in READS for operation in answered
            }:
                return True
        return False

    @exclusive
    def completes_change(self, time: int) -> bool:
        """Run until the last membership change is complete, for at most `time` microseconds."""
        end = self.now + time
        while not self.operator.is_done and self.now < end:
            self.run(min(end, self.now + _GLANCE))
        return self.operator.is_done

    @exclusive
    def outruns_a_voter(self) -> bool:
        """Run for half an election timeout. Returns whether a new voter still lacks old entries.

        A change rightly waits for such a node. It may never catch up while the clients write.
        """
        longest = max(self.operator.log_ends(), default=0)
        ticks = self.cluster.settings.get("election_ticks", 10)
        self.run(self.now + ticks * self.cluster.tick // 2)
        return any(end < longest for end in self.operator.log_ends())

    @exclusive
    def inject(self, fault: Fault) -> None:
        """Add a fault that begins now or later."""
        self.schedule(fault.at - self.now, self._fault_begins, 0, fault)

    def schedule(self, delay: int, handler: Handler, target: int, detail: Any) -> None:
        """Call a handler after a delay.

        Events at the same time happen in the order in which they were scheduled.
        """
        self._scheduled += 1
        heappush(self._heap, (self.now + delay, self._scheduled, handler, target, detail))

    # --- Events at hosts

    def _tick(self, target: int, _: None) -> None:
        self.schedule(self._ticks[target], self._tick, target, None)
        host = self.hosts[target]
        if host.node is not None:
            self.enter(host, self._tick_events[target] if host.observer is None else Tick(target))
            self.work(host)

    def _deliver(self, target: int, message: Any) -> None:
        host = self.hosts[target]
        if host.node is None:
            self._lost(message)
            return
        if host.observer is None and host.on_failure is None:
            event = self._deliveries[target]
            event.message = message
        else:
            event = Deliver(target, message)
        try:
            self.enter(host, event)
        except (raft.MessageError, paxos.MessageError) as error:
            if self.strict:
                raise
            self.refused.append(f"at {self.now} µs n{target} rejected {error}")
            return
        if type(message) is InstallSnapshot:
            self.schedule(0, self._report, message.sender, (target, True))
        self.work(host)

    def _written(self, target: int, incarnation: int) -> None:
        if self._incarnations[target] == incarnation:
            host = self.hosts[target]
            self._finish(host)
            self.work(host)

    def handle(self, event: Event) -> None:
        """Make an event happen now, and let its host do the work that follows."""
        host = self.hosts[event.host]
        self.enter(host, event)
        self.work(host)

    def happened(self, host: Host, event: Event) -> None:
        """The caller has changed a host by one of its methods, and not by `handle`."""
        if self._observer is not None:
            self._observer(event)
        self.work(host)

    def work(self, host: Host) -> None:
        """Do the host's pending work, as far as it takes no time."""
        if host.completed or host.answered:
            self.clients.collect(host)
        enter = self.enter
        while host.has_work():
            sent = enter(
                host, self._begins[host.id] if host.observer is None else BeginWrite(host.id, [])
            )
            if sent:
                self._send(sent)
            if not host.must_sync():
                self._finish(host)
            elif host.id in self._tearing:
                self.crash(host.id, self._tearing.pop(host.id))
            else:
                usual = self.cluster.disk.draw(self._disks)
                # The rest of the write is as fast as usual when the faults have ended.
                time = min(
                    int(self._disk_factors[host.id] * usual),
                    max(0, self._slow_until[host.id] - self.now) + usual,
                )
                self.schedule(time, self._written, host.id, self._incarnations[host.id])
                return

    def _finish(self, host: Host) -> None:
        sent = self.enter(
            host, self._finishes[host.id] if host.observer is None else FinishWrite(host.id, [])
        )
        if sent:
            self._send(sent)
        if host.completed or host.answered:
            self.clients.collect(host)

    def _send(self, messages: list[Any]) -> None:
        for message in messages:
            link, plain = self._links[message.sender, message.receiver]
            if plain:  # the usual case, and a good part of a run's time
                self._scheduled += 1
                arrival = self.now + link.latency.draw(self._network)
                heappush(
                    self._heap, (arrival, self._scheduled, self._deliver, message.receiver, message)
                )
                continue
            delays = link.arrivals(self._network)
            for delay in delays:
                self.schedule(delay, self._deliver, message.receiver, message)
            if not delays:
                self._lost(message)

    def _lost(self, message: Any) -> None:
        """A message is lost.

        Nobody notices, except that the sender of a snapshot learns it after a while.
        """
        if type(message) is InstallSnapshot:
            self.schedule(
                10 * self.cluster.tick, self._report, message.sender, (message.receiver, False)
            )

    def _report(self, target: int, transfer: tuple[int, bool]) -> None:
        host = self.hosts[target]
        if isinstance(host, RaftHost) and host.node is not None:
            self.handle(ReportSnapshot(target, *transfer))

    # --- Faults

    def _fault_begins(self, _: int, fault: Fault) -> None:
        if isinstance(fault, LastingFault):
            self._lasting.append(fault)
            self._take_conditions()
            self.schedule(fault.until - self.now, self._fault_ends, 0, fault)
        if isinstance(fault, faults.ChangeMembers):
            self.operator.want(fault.voters, fault.learners)
        elif isinstance(fault, faults.StrandLeader):
            self._strand_leader(fault.until)
        fault.begin(self)

    def crash_while_writing(self, host: int, surviving: int) -> None:
        """Crash a host during its next write. The first `surviving` parts reach its disk."""
        self._tearing[host] = surviving

    @exclusive
    def restart(self, host: int) -> None:
        """Restart a host from its disk, if it is down."""
        self._tearing.pop(host, None)
        if self.hosts[host].node is None:
            self.handle(Restart(host))

    @exclusive
    def compact(self, host: int) -> None:
        """Let a host of Raft replace its log by a snapshot, if it can."""
        found = self.hosts[host]
        if isinstance(found, RaftHost) and found.can_compact():
            self.handle(Compact(host, found.applied_index))

    def _strand_leader(self, until: int) -> None:
        leaders = tuple(
            n for n, host in self.hosts.items() if getattr(host.node, "leader", None) == n
        )
        self.inject(faults.Partition(self.now, until, leaders))
        for n in self.hosts:
            self.inject(faults.Drift(self.now, until, n, 8.0 if n in leaders else 0.5))

    @exclusive
    def transfer(self, target: int) -> None:
        """Ask each Raft leader to transfer leadership to the target."""
        for host in self.hosts.values():
            if not isinstance(host, RaftHost) or host.id == target or host.node is None:
                continue
            if host.node.role is Role.LEADER and target in host.node.members.voters:
                self.handle(Transfer(host.id, target))

    def _fault_ends(self, _: int, fault: LastingFault) -> None:
        self._lasting.remove(fault)
        self._take_conditions()
        fault.end(self)

    def _take_conditions(self) -> None:
        """Compute links, clocks and disks from the original ones and the current faults."""
        ids = self.cluster.ids
        links = full_mesh(ids, self.cluster.link, self.cluster.links)
        ticks = {n: self.cluster.tick * self.cluster.clocks.get(n, 1.0) for n in ids}
        self._disk_factors, self._slow_until = dict.fromkeys(ids, 1.0), dict.fromkeys(ids, 0)
        for fault in self._lasting:
            links = {way: fault.link(way, link) for way, link in links.items()}
            for n in ids:
                ticks[n] *= fault.slower_clock(n)
                if (factor := fault.slower_disk(n)) != 1:
                    self._disk_factors[n] *= factor
                    self._slow_until[n] = max(self._slow_until[n], fault.until)
        self._links = {way: (link, link.is_plain) for way, link in links.items()}
        self._ticks = {n: max(1, round(time)) for n, time in ticks.items()}
        for n, clock in self._clocks.items():
            clock.follow(self.now, self._ticks[n])

    @exclusive
    def crash(self, host: int, surviving: int = 0) -> None:
        """Crash a host, unless it is down.

        Of the writes that are not synced, only the first `surviving` parts reach its disk.
        """
        if self.hosts[host].node is not None:
            self._incarnations[host] += 1
            self.clients.disconnect(host)
            self.enter(self.hosts[host], Crash(host, surviving))
