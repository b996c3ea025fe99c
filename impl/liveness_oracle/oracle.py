"""The liveness oracle: checks commands, reads, leadership transfers and leader stability.

A node may refuse a request, and a leader change may lose one. In both cases the oracle retries. It
does not retry while one leader keeps its term: whatever that leader has accepted must complete
without further input.
"""

import itertools
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from ionian.impl.liveness_oracle.adapter import ClusterAdapter, Leadership
from ionian.impl.liveness_oracle.guarantee import Outage, within_guarantee

_AGAIN = 30
"""A follower may pass a request to a former leader, and a transfer may fail.

So both are retried after this many ticks.
"""
_TOGETHER = 5
"""The number of commands that arrive at once."""
_RECOUNT = 10
"""After this many ticks of waiting, the oracle checks whether the quorums have changed."""


class Stuck(Exception):
    """Clients wait forever, although a quorum of the nodes is up and can talk.

    Args:
        wait: who waits for what.
        nodes: the state of each node, and a leader's view of its followers, in lines.
        since: what has happened since clients were last served; empty if they were never served
            after the run.
    """

    def __init__(self, wait: str, nodes: Sequence[str] = (), since: Sequence[str] = ()) -> None:
        super().__init__(wait)
        self.nodes, self.since = nodes, since
        self.timeouts = ""
        """After many failed elections: the last timeouts of each node, in words."""
        self.rule = ""
        """The check that has failed, if the caller of the oracle names its checks."""
        self.waited = 0
        """For how many more ticks that caller has waited in vain."""
        self.calls: Sequence[tuple[Any, ...]] = ()
        """If that caller records its calls to the cluster: all of them."""
        self.accepted_at: int | None = None
        """The position among these of the request that is late, if a node has accepted one."""


class LivenessOracle:
    """Sends one request at a time. Each `demand` method raises Stuck if its request hangs."""

    def __init__(self, adapter: ClusterAdapter) -> None:
        self.adapter = adapter
        self.outage = Outage()
        self.since: list[str] = []
        """What has happened since clients were last served."""
        self.inherits_change = False
        """Whether a change from before the outage may continue, and then need other nodes."""
        self._has_served = False
        self._now = 0
        self._next_transfer = 0

    # --- Faults

    async def impose(self, outage: Outage) -> None:
        """Inject permanent faults, as far as the cluster must tolerate them."""
        s, before = self.adapter, self.outage
        self.outage = outage = within_guarantee(outage, s.promise, s.nodes, s.is_quorum)
        self.inherits_change = s.promise.changes
        if back := before.down - outage.down:
            self.since.append(names_with_verb(back, "restarts", "restart"))
        if gone := outage.down - before.down:
            self.since.append(names_with_verb(gone, "crashes", "crash"))
        if outage.cuts != before.cuts:
            self.since.append(describe_cuts(outage.cuts) or "all links work")
        await s.suffer(outage)

    def quorum(self) -> frozenset[int]:
        """The connected quorum."""
        return self.outage.connected_quorum(self.adapter.nodes, self.adapter.is_quorum)

    def leadership(self) -> Leadership | None:
        """The latest leadership, if its node can talk to a quorum."""
        found = self.adapter.leadership()
        return found if found is not None and self._reaches_quorum(found.node) else None

    def served(self) -> list[int]:
        """The members that can talk to the leader; none without a leader."""
        leads = self.leadership()
        if leads is None:
            return []
        return sorted(self.outage.partners(leads.node, self.adapter.members(leads.node).nodes))

    def _reaches_quorum(self, n: int) -> bool:
        return self.adapter.is_quorum(self.outage.partners(n, self.adapter.nodes))

    # --- Checks

    async def demand_first_service(self) -> None:
        """A read, and then a command. An earlier command could help the read."""
        await self.demand_read(max(self.quorum()))
        await self.demand_commands()

    async def demand_service(self) -> None:
        """A transfer that may fail, commands and reads everywhere, and one that must succeed."""
        await self.demand_leader()
        quorum = self.quorum()
        self._try_transfer(sorted(self.adapter.nodes, key=lambda n: n in quorum))
        await self.demand_commands()
        await self.demand_commands(_TOGETHER)
        await self.demand_at_each_member()
        await self.demand_transfer()
        await self.demand_commands()

    async def demand_at_each_member(self) -> None:
        """Check a read and a command at each served member, including learners."""
        for n in self.served():
            await self.demand_read(n)
            if self.adapter.promise.forwards:
                await self.demand_commands(at=n)

    async def demand_commands(self, count: int = 1, at: int | None = None) -> None:
        """Check that a node applies its commands, and all served members apply the leader's."""
        request = self.adapter.commands(count)

        def missing(served: list[int]) -> str:
            late = [n for n in served if at in (None, n) and not request.has_ended(n)]
            return f"{names_with_verb(late, 'has', 'have')} still not applied it" if late else ""

        await self.insist("command", at, request.ask, missing)

    async def demand_read(self, at: int) -> None:
        """Check that a node answers a read."""
        promise = self.adapter.promise
        if not promise.reads or (promise.reads_by_quorum and not self._reaches_quorum(at)):
            return
        request = self.adapter.read()

        def missing(served: list[int]) -> str:
            return "has still not answered it" if at in served and not request.has_ended(at) else ""

        await self.insist("read", at, request.ask, missing)

    async def demand_leader(self) -> Leadership:
        """Wait for a leader that can talk to a quorum."""
        await self.until(lambda _: "")
        leads = self.leadership()
        assert leads is not None, "the wait has ended"
        return leads

    async def demand_transfer(self) -> None:
        """Check a transfer within the connected quorum. Only faults justify a second attempt."""
        if not self.adapter.promise.transfers:
            return
        leader = (await self.demand_leader()).node
        others = self.quorum().intersection(self.adapter.members(leader).voters) - {leader}
        if not others:
            return
        target = min(others)
        self._next_transfer = 0
        is_whole = self.outage == Outage() and len(self.served()) == len(self.adapter.nodes)
        if is_whole and self.adapter.promise.is_timely:
            await self._demand_first_transfer(leader, target)

        def missing(leader: int) -> str:
            if leader == target or target not in self.adapter.members(leader).voters:
                return ""
            self.request_transfer(leader, [target, *sorted(self.quorum())])
            return f"no leader has transferred leadership to n{target}, despite repeated requests"

        await self.until(missing)

    async def _demand_first_transfer(self, leader: int, target: int) -> None:
        self._try_transfer([target])
        for _ in range(self.adapter.promise.election_ticks):
            await self.tick()
            if (leads := self.leadership()) and leads.node == target:
                return
        self.on_failed_transfer(
            f"no message was lost, but n{leader}'s transfer to n{target} failed"
        )

    async def demand_lasting_leader(self) -> None:
        """Check that a leader that has just committed outlasts the longest election timeout."""
        s = self.adapter
        is_shielded = s.promise.bears_cuts or self.outage.is_clean_around(self.quorum(), s.nodes)
        if not is_shielded or not s.promise.is_punctual:
            return
        before = self.leadership()
        await self.demand_commands()
        if (elected := self.leadership()) != before:
            # A rival that timed out before it heard the new leader may still win. Its requests
            # are already on their way, so only the next tick is excused, and only once.
            await self.tick()
            if self.leadership() != elected:
                await self.demand_commands()
        leads = await self.demand_leader()
        for _ in range(2 * s.promise.election_ticks + 1):
            await self.tick()
            if s.leadership() != leads:
                self.on_deposed(f"n{leads.node} was deposed, although a quorum heard it")
                return

    # --- Missed bounds. A subclass may tolerate them, and continue.

    def on_failed_transfer(self, reason: str) -> None:
        """The first attempt of a transfer has failed."""
        raise self.stuck(reason)

    def on_deposed(self, reason: str) -> None:
        """A leader was deposed without need."""
        raise self.stuck(reason)

    def on_waiting(self, waited: int, explain: Callable[[], Stuck]) -> None:
        """A client has waited for this many ticks, and is about to wait for one more."""
        if waited >= self.adapter.promise.patience:
            raise explain()

    # --- Transfers

    def request_transfer(self, leader: int, targets: Sequence[int]) -> None:
        """Ask for a transfer to the first voter that the leader reaches, unless one is recent."""
        if self._now >= self._next_transfer:
            self._next_transfer = self._now + _AGAIN
            reached = self.outage.partners(leader, targets)
            self._try_transfer([n for n in targets if n in reached])

    def _try_transfer(self, targets: Sequence[int]) -> None:
        leads = self.leadership()
        if leads is None or not self.adapter.promise.transfers:
            return
        others = {*self.adapter.members(leads.node).voters} - {leads.node}
        target = next((n for n in targets if n in others), None)
        if target is not None:
            self.adapter.transfer(leads.node, target)
            self.since.append(f"n{leads.node} is asked to transfer leadership to n{target}")

    # --- Waiting

    async def tick(self) -> None:
        """Let a tick pass."""
        self._now += 1
        await self.adapter.tick()

    async def until(self, missing: Callable[[int], str]) -> None:
        """Wait for a leader under which nothing is missing."""
        lack = "there has been no leader"

        def explain() -> Stuck:
            if self.leadership() is None:
                return self._leaderless()
            return self.stuck(f"for {self._bound()}, {lack}")

        for waited in itertools.count():
            self.on_waiting(waited, explain)
            if (leads := self.leadership()) and not (lack := missing(leads.node)):
                return
            await self._wait(waited)

    async def insist(
        self,
        what: str,
        at: int | None,
        ask: Callable[[int], bool],
        missing: Callable[[list[int]], str],
    ) -> None:
        """Ask a node, or else the leader, until nothing is missing at the served members."""
        accepted_under: Leadership | None = None
        is_accepted, asked_at, target = False, 0, at

        def explain() -> Stuck:
            if target is None or not (served := self.served()):
                return self._leaderless()
            bound = self._bound()
            if is_accepted:
                return self.stuck(f"n{target} accepted a {what} {bound} ago, but {missing(served)}")
            refusal = self.adapter.refusal()
            return self.stuck(f"n{target} has refused every {what} for {bound}: {refusal}")

        for waited in itertools.count():
            self.on_waiting(waited, explain)
            leads = self.leadership()
            leader = None if leads is None else leads.node
            target = leader if at is None else at
            is_late = target != leader and waited - asked_at >= _AGAIN
            if target is not None and (not is_accepted or accepted_under != leads or is_late):
                is_accepted, accepted_under, asked_at = ask(target), leads, waited
            await self._wait(waited)
            if (served := self.served()) and not missing(served):
                self._has_served, self.since = True, []
                return

    async def _wait(self, waited: int) -> None:
        if self.inherits_change and waited % _RECOUNT == _RECOUNT - 1:
            await self.impose(self.outage)
        await self.tick()

    def stuck(self, wait: str) -> Stuck:
        """A liveness violation, with the state of the cluster."""
        since = [*dict.fromkeys(self.since)] if self._has_served else []
        return Stuck(wait, self.adapter.describe(), since)

    def _leaderless(self) -> Stuck:
        if leads := self.adapter.leadership():
            return self.stuck(f"n{leads.node} reaches no quorum, but leads after {self._bound()}")
        return self.stuck(f"there has been no leader for {self._bound()}")

    def _bound(self) -> str:
        return f"{self.adapter.promise.patience:,} ticks"


def names(nodes: Iterable[int]) -> str:
    """One or more nodes in words: `n1, n2 and n3`."""
    *first, last = (f"n{n}" for n in sorted(nodes))
    return f"{', '.join(first)} and {last}" if first else last


def names_with_verb(nodes: Iterable[int], singular: str, plural: str) -> str:
    """One or more nodes with their verb."""
    nodes = [*nodes]
    return f"{names(nodes)} {plural if nodes[1:] else singular}"


def describe_cuts(cuts: Iterable[tuple[int, int]]) -> str:
    """Cut links in words; empty if there are none."""
    receivers: dict[int, list[int]] = {}
    for sender, receiver in sorted(cuts):
        receivers.setdefault(sender, []).append(receiver)
    ways = ", ".join(f"from n{n} to {names(others)}" for n, others in receivers.items())
    return ways and f"messages {ways} are lost"
