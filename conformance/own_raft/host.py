"""A node of a user's Raft, with its disk, from each start to its end."""

import inspect
import random
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

from ionian.conformance.own_raft.harness.node import AsyncNode
from ionian.conformance.own_raft.limits import limits_refused
from ionian.conformance.own_raft.node import Disk, MakeNode, Node
from ionian.conformance.own_raft.output import NodeOutput, Transcript
from ionian.conformance.own_raft.values import Moment, Reader, Sent, unpacked
from ionian.errors import IonianError
from ionian.impl.host import events, host
from ionian.model_check.traces.ionian.lines import Header, ShownEntry

_DEFENCES = ("pre_vote", "check_quorum")
"""A node may set these attributes to False. `--liveness` then cuts fewer links."""


@dataclass(slots=True)
class ConnectionChanged(events.Event):
    """A node has learned that its connection to another one is up, or broken."""

    peer: int
    up: bool

    def __str__(self) -> str:
        return f"n{self.host} is {'connected to' if self.up else 'disconnected from'} n{self.peer}"


class _Outside:
    """What runs read of a user's node, by the names that Ionian's nodes have."""

    def __init__(self, own: Node) -> None:
        self._own = own

    @property
    def role(self) -> SimpleNamespace:
        return SimpleNamespace(value=self._own.role)

    @property
    def current_term(self) -> int:
        return self._own.term


class Host(host.Host):
    """A node and its disk, with the methods that runs of all implementations use.

    Attributes:
        name: The name of the node.
        own: The user's node (`node.Node`); None while it is down.
        sent: The messages that it returned in its last event.
    """

    own: Any
    disk: Any  # the node writes to it by itself, so it has no queue

    def __init__(
        self, make_node: MakeNode, header: Header, position: int, seed: int, transcript: Transcript
    ) -> None:
        self._seed, self._calls = seed, 0
        self.header, self.position, self.name = header, position, str(header.nodes[position])
        self._make_own, self._output = make_node, NodeOutput(self.name, transcript)
        self._former: list[object] = []
        """The crashed nodes. If Python freed one during the run, it could still write a file."""
        self.disk = Disk()
        super().__init__(
            SimpleNamespace(id=position + 1), random.randrange, host.CommandLog, self.disk
        )

    # --- Events

    def _handle_other(self, event: events.Event) -> None:
        if type(event) is ConnectionChanged:
            self.connect(event.peer, event.up)
        else:
            super()._handle_other(event)

    def _make_node(self) -> _Outside:
        """Make the node from its disk."""
        self.sent: list[Sent] = []
        self._seed_random()
        with self._output, limits_refused():
            self.own = self._make_own(self.name, list(map(str, self.header.nodes)), self.disk)
            if isinstance(self.own, AsyncNode):
                self.own.boot()
        if self.own is None:
            raise IonianError(
                f"{getattr(self._make_own, '__name__', 'the function')} must return a node; "
                "it returned None"
            )
        self.reader = Reader(self.own, self.header, self.position)
        self.has_defences = all(getattr(self.own, name, True) for name in _DEFENCES)
        return _Outside(self.own)

    def crash(self, _: int = 0) -> None:
        """The node loses its disk, and is then closed."""
        with self.disk.taken_away() as self.disk, self._output, suppress(Exception):
            self._close_node()  # the node is dead already, so an error here says nothing about it
        self._former.append(self.own)
        self.own, self.node, self.sent = None, None, []
        del self.reader

    @limits_refused()
    def _close_node(self) -> None:
        if isinstance(self.own, AsyncNode):
            self.own.power_off()
        elif hasattr(self.own, "close") and inspect.iscoroutine(unawaited := self.own.close()):
            unawaited.close()

    def close(self) -> None:
        """The run has ended."""
        if self.node is not None:
            self.crash()
        with self._output:
            self._former.clear()

    def tick(self) -> None:
        """A unit of time passes."""
        self._call("tick")

    def propose(self, command: bytes) -> None:
        """A client's command arrives."""
        self._call("propose", command.decode())

    def read(self, context: bytes) -> None:
        """A client's read arrives. Reads are not checked."""

    def receive(self, message: Sent) -> None:
        """A message arrives."""
        self._call("receive", unpacked(message.data))

    def connect(self, peer: int, up: bool) -> None:
        """The connection to another node comes up, or breaks."""
        self._call("connected" if up else "disconnected", str(self.header.nodes[peer - 1]))

    def has_work(self) -> bool:
        """False: each event ends with its disk write."""
        return False

    def begin_write(self) -> list[Sent]:
        """Nothing is left to write."""
        return []

    finish_write = begin_write

    # --- The state of the node

    @property
    def committed(self) -> list[bytes]:
        """The committed commands."""
        return (
            []
            if self.own is None
            else [str(command).encode() for _, command in self.log()[: self.own.commit_index]]
        )

    def describe(self) -> str:
        """The state, in a line."""
        log = self.log()
        return (
            f"{self.name} is {self.own.role} in term {self.own.term}: log up to {len(log)}, "
            f"committed {self.own.commit_index}"
        )

    def log(self) -> list[ShownEntry]:
        """The log."""
        return self.reader.log(self.own)

    def moment(self) -> Moment:
        """The state after the last event, and all messages of that event."""
        return self.reader.moment(self.own, self.sent)

    def parts(self) -> Iterator[Moment]:
        """The same, with the moments within that event, as far as the node shows them."""
        begin = 0
        for state, end in self.own.pauses() if isinstance(self.own, AsyncNode) else ():
            yield self.reader.moment(state, self.sent[begin:end])
            begin = end
        yield self.reader.moment(self.own, self.sent[begin:])

    # --- Calls

    def _call(self, method: str, *arguments: Any) -> None:
        self._seed_random()
        with self._output, limits_refused():
            self.sent = self.reader.messages(method, getattr(self.own, method)(*arguments))

    def _seed_random(self) -> None:
        """Let the random choices of a node depend on its own events alone.

        So a run can be shrunk.
        """
        self._calls += 1
        random.seed(self._calls << 40 | self._seed << 8 | self.position)
