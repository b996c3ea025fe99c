"""A node of a user's Raft, with its disk.

What it returns is checked here, so that a slip in the adapter is not taken for a mistake of the
Raft.
"""

from __future__ import annotations

import pickle
import random
import reprlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, make_dataclass
from types import SimpleNamespace
from typing import Any, Final

from conformance.own_raft.node import ATTRIBUTES, METHODS, Disk, MakeNode, Node
from impl.host import events, host
from impl.raft import Entries
from model_check.behaviour.input_lines import BadLine
from model_check.traces.ionian.lines import MESSAGES, Decoder, Header, Message, Shown, ShownEntry
from spec.language.errors import IonianError, nearest_or, short_path

OTHER = "other"
"""The kind of a message that Figure 2 does not have."""
_DEFENCES = ("pre_vote", "check_quorum")
"""A node may set these attributes to False. `--progress` then cuts fewer links."""


class Sent:
    """A message on its way. Each kind has a subclass, so that reports can show its fields.

    Attributes:
        shown: The message as a trace shows it; None if Figure 2 has no such message.
        data: What the receiver gets, pickled. So nodes share no objects.
    """

    sender: int
    receiver: int
    shown: Message | None = None
    data: bytes


class _Contents:
    """What a message of the kind `other` carries, abridged when a report shows it."""

    def __init__(self, data: bytes) -> None:
        self._data = data

    def __repr__(self) -> str:
        message = pickle.loads(self._data)
        rest = {name: message[name] for name in message if name not in ("kind", "from", "to")}
        abridged = reprlib.Repr()
        abridged.maxother = abridged.maxstring = 60
        abridged.maxdict = 8
        return abridged.repr(rest["own"] if rest.keys() == {"own"} else rest)


_KINDS: Final[dict[str, type[Any]]] = {
    OTHER: make_dataclass(OTHER, ["sender", "receiver", "own"], bases=(Sent,), eq=False),
    **{
        kind: make_dataclass(kind, ["sender", "receiver", "term", *fields], bases=(Sent,), eq=False)
        for kind, fields in MESSAGES.items()
    },
}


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

    def __init__(self, make_node: MakeNode, header: Header, position: int, seed: int) -> None:
        self._seed, self._calls = seed, 0
        self.header, self.position, self.name = header, position, str(header.nodes[position])
        self._make_own, self._decoder = make_node, Decoder(header)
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
        self.own = self._make_own(self.name, list(map(str, self.header.nodes)), self.disk)
        if self.own is None:
            raise IonianError(
                f"{getattr(self._make_own, '__name__', 'the function')} must return a node; "
                "it returned None"
            )
        for name in (*METHODS, *ATTRIBUTES):
            if not hasattr(self.own, name):
                raise self._lacks(name)
        self.has_defences = all(getattr(self.own, name, True) for name in _DEFENCES)
        return _Outside(self.own)

    def crash(self, _: int = 0) -> None:
        """Lose everything except the disk."""
        self.own, self.node, self.sent = None, None, []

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
        self._call("receive", pickle.loads(message.data))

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

    def state(self, log: Sequence[ShownEntry]) -> Shown:
        """The state, as a trace shows it. The caller has read the log."""
        found = {name: getattr(self.own, name) for name in ATTRIBUTES if name != "log"}
        try:
            return self._decoder.state(
                0, found | {"last_log_index": len(log), "last_log_term": log[-1][0] if log else 0}
            )
        except BadLine as bad:
            raise IonianError(f"{self._kind}.{self._fault(bad)}") from None

    def log(self) -> list[ShownEntry]:
        """The log."""
        try:
            return [(term, command) for term, command in self.own.log]
        except (TypeError, ValueError):
            raise IonianError(
                f'{self._kind}.log must be a list of (term, "command") pairs; '
                f"got {self.own.log!r:.80}"
            ) from None

    # --- What the node returns

    def _call(self, method: str, *arguments: Any) -> None:
        self._seed_random()
        returned = getattr(self.own, method)(*arguments)
        if isinstance(returned, Mapping | str) or not isinstance(returned, Iterable | None):
            raise self._wrong(
                method, f"must return a list of messages; it returned {returned!r:.80}"
            )
        self.sent = [self._sent(method, m) for m in returned or ()]

    def _sent(self, method: str, m: Any) -> Sent:
        """A message that the node returned."""
        if not isinstance(m, Mapping):
            raise self._wrong(
                method, f"must return a list of messages, each a dict; the list has {m!r:.80}"
            )
        found = {name: value for name, value in m.items() if name != "own"}
        data = pickle.dumps(m)
        try:
            if found.get("kind") == OTHER:
                receiver = self._decoder.node(0, found, "to") + 1
                sent: Sent = _KINDS[OTHER](self.position + 1, receiver, _Contents(data))
            else:
                shown = self._decoder.message(0, found)
                fields = dict(zip(MESSAGES[shown.kind], shown.said, strict=True))
                if "entries" in fields:
                    terms, commands = (
                        [term for term, _ in fields["entries"]],
                        [command.encode() for _, command in fields["entries"]],
                    )
                    fields["entries"] = Entries(fields["prev_log_index"] + 1, terms, commands)
                sent = _KINDS[shown.kind](shown.source + 1, shown.target + 1, shown.term, **fields)
                sent.shown = shown
        except BadLine as bad:
            raise self._wrong(method, f"returned {found!r:.200}: {self._fault(bad)}") from None
        sent.data = data
        return sent

    def _seed_random(self) -> None:
        """Let the random choices of a node depend on its own events alone.

        So a run can be shortened.
        """
        self._calls += 1
        random.seed(self._calls << 40 | self._seed << 8 | self.position)

    # --- Errors of the adapter

    def _fault(self, bad: BadLine) -> str:
        """What is wrong with a field, without the words of a trace."""
        fault = str(bad).replace("message.", "")
        return fault.replace(
            "a node from the header", f"one of {', '.join(map(str, self.header.nodes))}"
        )

    @property
    def _kind(self) -> str:
        return type(self.own).__name__

    def _lacks(self, name: str) -> IonianError:
        """The node lacks a method or an attribute."""
        near = nearest_or(name, [other for other in dir(self.own) if not other.startswith("_")], "")
        return IonianError(
            f"{self._kind} has no {'method' if name in METHODS else 'attribute'} "
            f"`{name}`{near and f'; {near}'}\n"
            f"A node needs the methods {', '.join(METHODS)} and the attributes "
            f"{', '.join(ATTRIBUTES)}."
        )

    def _wrong(self, method: str, fault: str) -> IonianError:
        """A method returned something else than messages."""
        code = getattr(getattr(self.own, method), "__code__", None)
        place = "" if code is None else f"{short_path(code.co_filename)}:{code.co_firstlineno}: "
        return IonianError(f"{place}{self._kind}.{method} {fault}")
