"""What only the clusters of Raft and Multi-Paxos have: Readys without work, reserved commands."""

from ionian.conformance.oracles.checks import safety
from ionian.conformance.oracles.queries import HAS_READY
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.run_data.commands import with_reserved
from ionian.impl import paxos, raft
from ionian.impl.host import LogHost, events
from ionian.platforms.engine_lock import exclusive_methods

_MISUSES: tuple[type[Exception], ...] = (raft.UsageError, paxos.UsageError)
_RESERVED = safety(
    "reserved-commands",
    "A node refuses a command that the protocol would take as its own.",
)


@exclusive_methods
class LogCluster(ScriptedCluster):
    """A cluster of one of Ionian's replicated logs."""

    def _accepts(self, request: events.Event) -> bool:
        if self._tries_reserved and isinstance(request, events.Propose | events.ProposeBatch):
            self._demand_refusal(request.host)
        return super()._accepts(request)

    def _demand_refusal(self, n: int) -> None:
        """A reserved command arrives. A refusal is no event, so the run continues as without it."""
        host = self.hosts[n]
        assert isinstance(host, LogHost), "only a replicated log reserves commands"
        commands = with_reserved(self.protocol, self.requests, self.command_of(self.requests))
        try:
            if commands[1:] or self.requests % 2 == 0:
                host.propose_batch(commands)
            else:
                host.propose(*commands)
        except self.refusals + _MISUSES:
            return
        self.demand(False, f"n{n} accepts {commands!r}, which has a reserved command", _RESERVED)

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
