"""Connects simulated replicas to the liveness oracle."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence

from ionian.impl.host import RaftHost
from ionian.impl.liveness_oracle.adapter import Leadership, Request
from ionian.impl.liveness_oracle.guarantee import LivenessGuarantee, Outage
from ionian.impl.liveness_oracle.oracle import Stuck, describe_cuts
from ionian.impl.liveness_oracle.quorums import ChangingQuorums
from ionian.impl.raft import Members, Raft
from ionian.service.replica.errors import NotApplied, OutcomeUnknown
from ionian.service.replica.member.replica import Replica
from ionian.service.replica.testing.virtual.load import Load
from ionian.service.replica.testing.virtual.nodes import Node, Nodes
from ionian.service.replica.testing.virtual.process import World
from ionian.service.replica.testing.virtual.store import VirtualStore

_TICK = 0.1
"""Seconds. The election timeout is 1 s."""
_TRANSFER = 2.0
"""Seconds for one attempt at a transfer. The oracle retries by itself."""


class Replicas:
    """A `ClusterAdapter` with a time bound in seconds. The run's clients keep writing meanwhile."""

    def __init__(
        self, world: World, nodes: Nodes, load: Load, bound: float, spares: Sequence[Node] = ()
    ) -> None:
        ticks = round(bound / _TICK)
        self.promise = LivenessGuarantee(
            10, ticks, transfers=True, changes=True, single_changes=True
        )
        self._bound = bound
        self.by_id = {node.id: node for node in (*nodes.members, *spares)}
        self.nodes: Sequence[int] = sorted(self.by_id)
        self._world = world
        self._processes = nodes
        self._load = load
        self._outage = Outage()
        self._quorums = ChangingQuorums(nodes.founders)
        self._calls: list[asyncio.Task[str]] = []
        self._deed: asyncio.Task[None] | None = None

    async def tick(self) -> None:
        """Let a tick pass."""
        await asyncio.sleep(_TICK)

    async def suffer(self, outage: Outage) -> None:
        """Make these faults permanent, and repair those of the last outage."""
        before, self._outage = self._outage, outage
        if outage == before:
            return
        self._world.tell(
            f"permanent faults; down: {sorted(outage.down)}; {describe_cuts(outage.cuts)}"
        )
        computers = {n: node.computer.name for n, node in self.by_id.items()}
        self._world.network.hold({(computers[a], computers[b]) for a, b in outage.cuts})
        for n in sorted(outage.down - before.down):
            self._processes.kill(self.by_id[n])
        for n in sorted(before.down - outage.down):
            await self._processes.start(self.by_id[n])

    async def end(self) -> None:
        """Wait for the calls that are still open, so that the history has their outcomes."""
        if self._deed is not None:
            self._deed.cancel()
        await asyncio.gather(*self._calls)

    def is_quorum(self, nodes: frozenset[int]) -> bool:
        """Whether nodes are a quorum of the committed configuration and of their later ones."""
        self._quorums.look_at({n: self._host(n) for n in self._running()})
        return self._quorums(nodes)

    def leadership(self) -> Leadership | None:
        """The latest term that has a leader."""
        leaders = [n for n in self._running() if self._core(n).leader == n]
        return max((Leadership(self._core(n).current_term, n) for n in leaders), default=None)

    def commands(self, count: int) -> Request:
        """New commands."""
        return _Calls(self, count, write=True)

    def read(self) -> Request:
        """A new read."""
        return _Calls(self, 1, write=False)

    def call(self, n: int, write: bool) -> asyncio.Task[str]:
        """Start a write or a read. Its result says what went wrong, if anything did."""
        return self.start(self._load.demand(self.by_id[n], write=write, seconds=self._bound))

    def start(self, call: Awaitable[str]) -> asyncio.Task[str]:
        """Start any call that has such a result. A problem is added to the run's log."""

        async def told() -> str:
            if problem := await call:
                self._world.tell(f"a call of the liveness oracle has failed: {problem}")
            return problem

        self._calls.append(asyncio.create_task(told()))
        return self._calls[-1]

    def transfer(self, leader: int, target: int) -> None:
        """Ask a leader to transfer leadership."""
        self._do(leader, lambda at: at.transfer_leadership(target, timeout=_TRANSFER))

    def change(self, leader: int, goal: Members) -> bool:
        """Ask a leader to add or remove one voter."""
        present = self.members(leader)
        (n,) = {*goal.voters} ^ {*(present.next_voters or present.voters)}
        self._world.tell(f"the operator asks node {leader} for the voters {goal.voters}")
        if n in goal.voters:
            self._do(
                leader, lambda at: at.add_member(n, self.by_id[n].members[n], timeout=self._bound)
            )
        else:
            self._do(leader, lambda at: at.remove_member(n, timeout=self._bound))
        return True

    def _do(self, n: int, action: Callable[[Replica[VirtualStore]], Awaitable[None]]) -> None:
        """The operator gives up its last call, which would insist on an earlier goal."""

        async def attempt(replica: Replica[VirtualStore]) -> None:
            try:
                await action(replica)
            except (NotApplied, OutcomeUnknown) as error:
                self._world.tell(f"the operator's call has failed: {error}")

        if self._deed is not None:
            self._deed.cancel()
        self._deed = self.by_id[n].call(attempt)

    def members(self, n: int) -> Members:
        """The configuration that a node uses."""
        return self._core(n).members

    def applied_members(self, n: int) -> Members:
        """The last configuration that a node has applied."""
        return self._host(n).applied_members

    def applied_index(self, n: int) -> int:
        """The last entry that a node has applied."""
        return self._host(n).applied_index

    def is_member(self, n: int) -> bool:
        """Whether a node considers itself a member."""
        return self._core(n).is_member

    def refusal(self) -> str:
        """A replica takes every call, so only the operator can hold one back."""
        return "it has not transferred leadership to the connected quorum"

    def describe(self) -> list[str]:
        """The state of all running nodes, in lines."""
        return [
            f"n{core.id} is {core.role.value} in term {core.current_term}: log up to "
            f"{core.log.last_index}, committed {core.commit_index}, {core.members}"
            for core in map(self._core, self._running())
        ]

    def _running(self) -> list[int]:
        return [n for n in self.nodes if self.by_id[n].replica is not None]

    def _replica(self, n: int) -> Replica[VirtualStore]:
        replica = self.by_id[n].replica
        if replica is None:
            raise Stuck(f"n{n} is not running")
        return replica

    def _host(self, n: int) -> RaftHost:
        driver = self._replica(n)._driver
        assert driver is not None, "it has started"
        return driver.host

    def _core(self, n: int) -> Raft:
        core = self._host(n).node
        assert core is not None, "it runs"
        return core


class _Calls:
    """A replica repeats a call by itself, so each node is asked only once."""

    def __init__(self, adapter: Replicas, count: int, write: bool) -> None:
        self._adapter = adapter
        self._count = count
        self._write = write
        self._calls: dict[int, list[asyncio.Task[str]]] = {}
        self._index: int | None = None
        """What the first node to answer had applied by then."""

    def ask(self, n: int) -> bool:
        if n not in self._calls:
            self._calls[n] = [self._adapter.call(n, self._write) for _ in range(self._count)]
        return True

    def has_ended(self, n: int) -> bool:
        for asked, calls in self._calls.items():
            if self._index is None and all(call.done() and not call.result() for call in calls):
                self._index = self._adapter.applied_index(asked)
        return self._index is not None and self._adapter.applied_index(n) >= self._index
