"""Stops each removed node as soon as `may_stop` allows it. The others must not need it again.

In all other runs, a removed node keeps running, and so can still vote and send its log.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.steady_load.requests import Change
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.conformance.scenarios.contract import elected
from ionian.conformance.scenarios.scenario_settings import with_settings

_TIMEOUT = 3
_NEEDED = safety("may-stop", "`may_stop` is false at a member, and at a node that has yet to join.")
_STOPS = promise("removal-time", "A removed node that reaches a member may soon stop.")


@dataclass(frozen=True)
class _Case:
    """Nodes are numbered from 0: the leader, the other first voters, and then the spares."""

    voters: int
    spares: int
    goal: tuple[int, ...]


_CASES = (_Case(2, 0, (1,)), _Case(2, 0, (0,)), _Case(3, 0, (1, 2)), _Case(1, 1, (1,)))


@with_settings()
def removed_nodes_stop(c: RaftCluster) -> None:
    """After each round of a change in turn, all messages are lost until the leader is forgotten."""
    for case in _CASES:
        for rounds in range(1, 10 if case.spares else 6):
            run = _Removal(c, case)
            run.ask()
            for _ in range(rounds):
                run.exchange()
            for _ in range(2 * _TIMEOUT):
                run.tick(is_connected=False)
            run.demand_end()


class _Removal:
    """A second cluster, whose operator wants other voters."""

    def __init__(self, c: RaftCluster, case: _Case) -> None:
        ids = tuple(range(1, case.voters + case.spares + 1))
        self._checked = c
        self._cluster = c.with_ids(ids, spares=case.spares, election_ticks=_TIMEOUT)
        leader = elected(c, self._cluster)
        self._cluster.calm(4)
        nodes = [leader, *self._cluster.others(leader)]
        self._goal = tuple(sorted(nodes[number] for number in case.goal))
        self._change = f"the voters {ids[: case.voters]} become {self._goal}"
        self._stopped: list[int] = []

    def ask(self) -> None:
        """Each leader is asked for the change, and after it for a command."""
        for n, host in self._cluster.hosts.items():
            if self._cluster.role(n) == "leader" and members_of(host).is_settled:
                if members_of(host).voters != self._goal:
                    self._cluster.change_members(n, self._goal)
                elif n in self._goal:
                    self._cluster.propose(n, self._command())

    def exchange(self, is_connected: bool = True) -> None:
        """One round of messages."""
        cluster = self._cluster
        for n in cluster.ids:
            self._stop_if_allowed(n)
            cluster.work(n)
            self._stop_if_allowed(n)
        for n in self._stopped if is_connected else cluster.ids:
            cluster.isolate(n)
        cluster.carry(cluster.ids, lambda _: False)

    def tick(self, is_connected: bool = True) -> None:
        """All clocks tick."""
        for n in self._cluster.ids:
            self._cluster.tick(n)
        self.ask()
        for _ in range(3 if is_connected else 1):
            self.exchange(is_connected)

    def demand_end(self) -> None:
        """The new voters serve a client, before and after all other nodes have stopped."""
        self._demand_service()
        self._wait_for(lambda: not self._lingering())
        for n in self._lingering():
            self._checked.demand(False, f"{self._change}, but n{n} may still not stop", _STOPS)
        self._demand_service()

    def _demand_service(self) -> None:
        self._wait_for(self._serves)
        stopped = "".join(f", and n{n} stops as `may_stop` allows" for n in self._stopped)
        wrong = f"{self._change}{stopped}; then no command is applied"
        self._checked.demand_by_now(self._serves, wrong, Change.bound, self.tick)

    def _wait_for(self, is_done: Callable[[], bool]) -> None:
        for _ in range(20 * _TIMEOUT):
            if is_done():
                return
            self.tick()

    def _stop_if_allowed(self, n: int) -> None:
        node = self._cluster.hosts[n].node
        if node is not None and node.may_stop:
            wrong = f"{self._change}, but n{n} says that it may stop"
            self._checked.demand(n not in self._goal, wrong, _NEEDED)
            self._cluster.crash(n)
            self._stopped.append(n)

    def _lingering(self) -> list[int]:
        return self._cluster.others(*self._goal, *self._stopped)

    def _command(self) -> bytes:
        return b"after %d stops" % len(self._stopped)

    def _serves(self) -> bool:
        return all(self._command() in self._cluster.hosts[n].machine.commands for n in self._goal)
