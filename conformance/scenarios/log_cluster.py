"""The event that only the clusters of Raft and Multi-Paxos have: a Ready without work."""

from ionian.conformance.oracles.queries import HAS_READY
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.impl.host import events
from ionian.platforms.engine_lock import exclusive_methods


@exclusive_methods
class LogCluster(ScriptedCluster):
    """A cluster of one of Ionian's replicated logs."""

    def begin_idle(self, n: int) -> None:
        """The node hands out a Ready although it has no work. Its caller has data of its own."""
        host = self.hosts[n]
        if host.node is None or n in self.writing or host.has_work():
            return
        self._note("begin_idle", n)
        self.writing.add(n)
        self._handle(events.BeginWrite(n))
        if self._checks_queries():
            ready = host.writing
            has_output = ready.messages or ready.messages_after_write or ready.read_states
            wrong = f"n{n} has messages or answers to hand out, but has_ready is false"
            self.demand(not has_output, wrong, HAS_READY)

    def _checks_queries(self) -> bool:
        return not (self.hurried or self.variant)
