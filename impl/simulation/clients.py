"""Clients: each sends one operation at a time, retries if no answer comes, and records the result.

If a client gives up, its operation has an unknown outcome in the history, unless every host that it
asked has rejected it. A client chooses the next host at random. If a host names the leader, the
client asks the leader.
"""

from collections.abc import Callable
from random import Random
from typing import Any, Protocol

from ionian.impl import multi_paxos, raft
from ionian.impl.host.events import Event, Propose, Read
from ionian.impl.host.host import Host
from ionian.impl.simulation.history import Operation
from ionian.impl.simulation.machines import Reply, Request
from ionian.impl.simulation.workload import READS, Requests, Workload

type Handler = Callable[[int, Any], None]


class Run(Protocol):
    """The part of a run that clients and operators use."""

    now: int
    events: int
    hosts: dict[int, Host]
    enter: Callable[[Host, Event], list[Any]]

    def schedule(self, delay: int, handler: Handler, target: int, detail: Any) -> None:
        """Call a handler after a delay."""

    def handle(self, event: Event) -> None:
        """Make an event happen, and let its host do the work that follows."""

    def work(self, host: Host) -> None:
        """Let a host do the work that follows a client's request."""


class Client:
    """One client with its current operation."""

    def __init__(self, identity: int, host: int) -> None:
        self.host = host
        """The host that it asks next."""
        self.request = Request(identity, 0, "", "", ())
        self.operation: Operation | None = None
        self.giving_up_at = 0
        self.attempt = 0
        """How often the operation was requested. A reply to an earlier attempt counts, too."""
        self.unrefused = 0
        """The number of attempts that were not rejected, as far as the client knows."""


class Clients:
    """All clients of a run, with the record of their operations."""

    def __init__(self, run: Run, workload: Workload, random: Random) -> None:
        self.history: list[Operation] = []
        self._run, self.workload, self._random = run, workload, random
        self._requests = Requests(workload, random)
        self._ids = tuple(run.hosts)
        self._clients = [Client(n, random.choice(self._ids)) for n in range(workload.clients)]
        self._stopped = False
        # The clients that wait at each host: by the client's number for a command, by the context
        # for a read.
        self._commands: dict[int, dict[int, int]] = {n: {} for n in self._ids}
        self._reads: dict[int, dict[bytes, Request]] = {n: {} for n in self._ids}
        for n in range(workload.clients):
            run.schedule(workload.think.draw(random), self._invoke, n, None)

    def stop(self) -> None:
        """Start no more operations. The current ones continue."""
        self._stopped = True

    # --- At the client

    def _invoke(self, n: int, _: None) -> None:
        """Start an operation."""
        if self._stopped:
            return
        client, run = self._clients[n], self._run
        name, key, arguments = self._requests.draw()
        client.request = Request(n, client.request.sequence + 1, name, key, arguments)
        client.operation = Operation(n, name, key, arguments, run.now, run.events)
        client.giving_up_at = run.now + self.workload.patience
        client.attempt = client.unrefused = 0
        if self._random.random() < self.workload.roaming:
            client.host = self._random.choice(self._ids)
        self.history.append(client.operation)
        self._ask(n, None)

    def _ask(self, n: int, _: None) -> None:
        client, workload = self._clients[n], self.workload
        client.attempt += 1
        client.unrefused += 1
        attempt = (client.request, client.attempt)
        self._run.schedule(workload.link.draw(self._random), self._arrive, client.host, attempt)
        self._run.schedule(workload.timeout, self._time_out, n, attempt)

    def _time_out(self, n: int, attempt: tuple[Request, int]) -> None:
        client = self._clients[n]
        if client.operation is not None and attempt == (client.request, client.attempt):
            client.host = self._random.choice(self._ids)
            self._ask_again(n, 0)

    def _hear_refusal(self, n: int, refusal: tuple[tuple[Request, int], int | None]) -> None:
        attempt, leader = refusal
        client = self._clients[n]
        if client.operation is None or attempt[0] != client.request:
            return
        client.unrefused -= 1
        if attempt[1] == client.attempt:
            client.host = leader or self._random.choice(self._ids)
            self._ask_again(n, self.workload.pause)

    def _ask_again(self, n: int, pause: int) -> None:
        client = self._clients[n]
        if self._run.now + pause < client.giving_up_at:
            self._run.schedule(pause, self._ask, n, None)
        elif client.operation is not None:
            client.operation.outcome = "unknown" if client.unrefused else "fail"
            self._end(n)

    def _hear(self, n: int, reply: Reply) -> None:
        """Handle a reply. It counts only if it is for the current operation."""
        client, run = self._clients[n], self._run
        operation = client.operation
        if operation is None or reply.sequence != client.request.sequence:
            return
        operation.outcome, operation.result = "ok", reply.result
        operation.returned, operation.returned_event = run.now, run.events
        self._end(n)

    def _end(self, n: int) -> None:
        self._clients[n].operation = None
        self._run.schedule(self.workload.think.draw(self._random), self._invoke, n, None)

    # --- At the host

    def _arrive(self, target: int, attempt: tuple[Request, int]) -> None:
        """A request arrives. The host accepts it, rejects it, or is down and does not reply."""
        host, request = self._run.hosts[target], attempt[0]
        if host.node is None:
            return
        try:
            if request.operation in READS:
                context = b"%d.%d.%d" % (request.client, request.sequence, attempt[1])
                self._run.enter(host, Read(target, context))
                self._reads[target][context] = request
            else:
                self._run.enter(host, Propose(target, request.encode()))
                self._commands[target][request.client] = request.sequence
            self._run.work(host)
        except (raft.ProposalRefused, multi_paxos.ProposalRefused) as refusal:
            hint = (attempt, getattr(refusal, "leader", None))
            self._run.schedule(
                self.workload.link.draw(self._random), self._hear_refusal, request.client, hint
            )

    def collect(self, host: Host) -> None:
        """Reply to clients whose commands the host has applied, or whose reads it may answer."""
        commands, reads = self._commands[host.id], self._reads[host.id]
        for _, reply in host.completed:
            if commands.get(reply.client) == reply.sequence:
                del commands[reply.client]
                self._run.schedule(
                    self.workload.link.draw(self._random), self._hear, reply.client, reply
                )
        for context in host.answered:
            request = reads.pop(context, None)
            if request is not None:
                reply = Reply(request.client, request.sequence, host.machine.query(request))
                self._run.schedule(
                    self.workload.link.draw(self._random), self._hear, request.client, reply
                )
        host.completed, host.answered = [], []

    def disconnect(self, host: int) -> None:
        """The host has crashed, and has forgotten its waiting clients."""
        self._commands[host].clear()
        self._reads[host].clear()
