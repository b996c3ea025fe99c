"""Hosts and the links between them. Every event is a method call, which is recorded."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, ClassVar

from ionian.conformance.oracles.elections import Elections
from ionian.conformance.oracles.promises import Promises
from ionian.impl.host import Host, LogHost, events
from ionian.platforms.engine_lock import exclusive_methods

type Move = tuple[Any, ...]
"""The name of a method of a cluster, and its arguments."""


@exclusive_methods
class DrivenCluster:
    """The basic events. An event that is not possible does nothing.

    Messages wait in order on the link from sender to receiver, until they are delivered or lost.
    The cluster is stuck if a client of the liveness check waits for more than `patience` ticks.
    """

    refusals: ClassVar[tuple[type[Exception], ...]] = ()
    """What a node raises when it does not accept a command or a read."""
    has_roles: ClassVar[bool] = True
    """Whether nodes have a `role`. If so, a node without one is an error."""

    def __init__(self, hosts: Mapping[int, Host], checker: Any, patience: int) -> None:
        self.hosts, self.checker, self.patience = hosts, checker, patience
        self.promises: Promises = getattr(checker, "promises", None) or Promises()
        self.ids = tuple(hosts)
        for host in hosts.values():
            host.observer = self._observe
        self.links: dict[tuple[int, int], list[Any]] = {(a, b): [] for a in hosts for b in hosts}
        self.moves: list[Move] = []
        """The calls that had an effect."""
        self.promises.calls = self.moves
        self.calls = 0
        """The number of calls, including those within `recover`."""
        self.sent: list[Any] = []
        """All messages so far."""
        self.history: dict[tuple[int, int], list[Any]] = {link: [] for link in self.links}
        """The same messages, for each link."""
        self.arrivals: dict[int, int] = {}
        """By the id of a message: how many had been sent when it first arrived."""
        self.writing: set[int] = set()
        """The nodes whose disk write has not finished."""
        self.elections = Elections()
        self.requests = 0
        """The number of commands and reads so far."""
        self.refusal: Exception | None = None
        """Why a node refused the last request that was refused."""

    def role(self, n: int) -> str:
        """The node's role; empty if it is down, or if the protocol has no roles."""
        node = self.hosts[n].node
        return str(node.role.value) if self.has_roles and node is not None else ""

    # --- Events at a node

    def _handle(self, event: events.Event) -> None:
        """Pass an event to its host, which notifies the checker."""
        if sent := self.hosts[event.host].handle(event):
            self._send(sent)

    def _observe(self, event: events.Event) -> None:
        self.checker(event)

    def _accepts(self, request: events.Event) -> bool:
        """Pass a request to its host. Returns False if the node refuses it."""
        try:
            self._handle(request)
        except self.refusals as refusal:
            self.refusal = refusal
            return False
        return True

    def tick(self, n: int) -> None:
        """The node's clock ticks."""
        if self.hosts[n].node is not None:
            self._note("tick", n)
            self._handle(events.Tick(n))
            self.elections.tick(n, self.role(n), self.hosts[n].node)

    def propose(self, n: int, command: bytes | None = None) -> bool:
        """A client's command arrives; by default a new one. Returns whether the node accepts it."""
        default = self.command_of(self.requests + 1)
        return self._request("propose", n, command, default, events.Propose)

    def command_of(self, request: int) -> bytes:
        """The command that a request with this number has by default."""
        return b"command %d" % request

    def propose_batch(self, n: int, count: int = 3) -> int | None:
        """Several new commands arrive together at a node of a replicated log.

        Returns the index that a leader gives the last one.
        """
        host = self.hosts[n]
        assert isinstance(host, LogHost), "only a replicated log takes batches"
        if host.node is None:
            return None
        self._note("propose_batch", n, count)
        commands = [self.command_of(self.requests + number) for number in range(1, count + 1)]
        self.requests += count
        return host.proposed_index if self._accepts(events.ProposeBatch(n, commands)) else None

    def propose_together(self, n: int, commands: Sequence[bytes]) -> bool:
        """These commands arrive as one batch. Returns whether the node accepts them."""
        if self.hosts[n].node is None:
            return False
        self._note("propose_together", n, tuple(commands))  # a move must be hashable
        self.requests += len(commands)
        return self._accepts(events.ProposeBatch(n, list(commands)))

    def read(self, n: int, context: bytes | None = None) -> bool:
        """A client's read arrives. Returns whether the node accepts it."""
        return self._request("read", n, context, self.next_context(n), events.Read)

    def next_context(self, n: int) -> bytes:
        """The context that a node's next read gets by default. No other read has it."""
        return b"read %d" % (self.requests + 1)

    def _request(
        self,
        name: str,
        n: int,
        content: bytes | None,
        default: bytes,
        event: Callable[[int, bytes], events.Event],
    ) -> bool:
        if self.hosts[n].node is None:
            return False
        self._note(name, n, *([] if content is None else [content]))
        self.requests += 1
        return self._accepts(event(n, default if content is None else content))

    def begin(self, n: int) -> None:
        """The node hands out a Ready and starts to write it to disk."""
        if self.hosts[n].has_work() and n not in self.writing:
            self._note("begin", n)
            if self._has_work_after_advance(n):
                self.writing.add(n)
                self._handle(events.BeginWrite(n))

    def _has_work_after_advance(self, n: int) -> bool:
        """A subclass may delay `advance` until here, which can leave the node without work."""
        return True

    def finish(self, n: int) -> None:
        """The disk write has finished."""
        if n in self.writing:
            self._note("finish", n)
            self.writing.remove(n)
            self._handle(events.FinishWrite(n))

    def work(self, n: int) -> None:
        """The node writes its Ready to disk."""
        self.begin(n)
        if n in self.writing:  # most nodes are idle, and a call is expensive
            self.finish(n)

    def crash(self, n: int, surviving: int = 0) -> None:
        """The node crashes. Of an unfinished disk write, the given number of parts survives."""
        if self.hosts[n].node is not None:
            self._note("crash", n, surviving)
            self.writing.discard(n)
            self._handle(events.Crash(n, surviving))

    def restart(self, n: int) -> None:
        """The node restarts from its disk."""
        if self.hosts[n].node is None:
            self._note("restart", n)
            self._handle(events.Restart(n))

    # --- The network

    def deliver(self, sender: int, receiver: int, position: int = 0, again: bool = False) -> None:
        """A message arrives, by default the oldest of its link.

        With `again`, a copy goes to the end of the link.
        """
        waiting = self.links[sender, receiver]
        if position >= len(waiting) or self.hosts[receiver].node is None:
            return
        options = [position, again] if again else [position] if position else []
        self._note("deliver", sender, receiver, *options)
        message = waiting.pop(position)
        if again:
            waiting.append(message)
        self.arrivals.setdefault(id(message), len(self.sent))
        self._handle(events.Deliver(receiver, message))

    def redeliver(self, sender: int, receiver: int, number: int) -> None:
        """A copy of an old message arrives. `number` is its index in the link's history."""
        history = self.history[sender, receiver]
        if number < len(history) and self.hosts[receiver].node is not None:
            self._note("redeliver", sender, receiver, number)
            self._handle(events.Deliver(receiver, history[number]))

    def lose(self, sender: int, receiver: int, position: int = 0) -> None:
        """A message is lost."""
        waiting = self.links[sender, receiver]
        if position < len(waiting):
            self._note("lose", sender, receiver, *([position] if position else []))
            waiting.pop(position)

    def cut(self, sender: int, receiver: int, keep: int = 0) -> None:
        """All messages of a link are lost, except the oldest `keep`."""
        for _ in self.links[sender, receiver][keep:]:
            self.lose(sender, receiver, keep)

    def message_of(self, move: Move) -> Any:
        """The message that a call is about to deliver or lose; None for any other call."""
        match move:
            case "deliver" | "lose", sender, receiver, *options:
                return self.links[sender, receiver][options[0] if options else 0]
            case "redeliver", sender, receiver, number:
                return self.history[sender, receiver][number]

    def arrived(self, message: Any, delivered: bool) -> None:
        """Called when a message was delivered or lost."""

    def report_losses(self) -> None:
        """Called when the faults end: notify each sender that must learn of lost messages."""

    def _send(self, sent: list[Any]) -> None:
        self.sent += sent
        for m in sent:
            self.links[m.sender, m.receiver].append(m)
            self.history[m.sender, m.receiver].append(m)

    def _note(self, *move: Any) -> None:
        self.calls += 1
        self.moves.append(move)
