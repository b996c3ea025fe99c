"""Checks each value of a user's node where it enters Ionian.

An error in an adapter raises IonianError with a fix. It is never reported as a bug of the Raft.
"""

import inspect
import pickle
import reprlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, make_dataclass
from typing import Any, Final

from ionian.conformance.oracles.describe import place_of
from ionian.conformance.own_raft.node import ATTRIBUTES, METHODS
from ionian.errors import IonianError
from ionian.impl.raft import Entries
from ionian.language.errors import nearest_or, short_path
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.traces.ionian.lines import (
    MESSAGES,
    Decoder,
    Header,
    Message,
    Shown,
    ShownEntry,
)
from ionian.page_paths import with_paths

OTHER = "other"
"""The kind of a message that Figure 2 does not have."""
GUESS = "guessed kind"
"""The key of a note for reports, in a message whose fields fit two kinds."""


class Sent:
    """A message in flight. Each kind has a subclass, so that reports can show its fields.

    Attributes:
        shown: The message as a trace shows it; None if Figure 2 has no such message.
        data: What the receiver gets, pickled. So nodes share no objects.
        guess: The message's note under `GUESS`, if any.
    """

    sender: int
    receiver: int
    shown: Message | None = None
    data: bytes
    guess: str = ""


class _Contents:
    """What a message of the kind `other` carries, abridged when a report shows it."""

    def __init__(self, data: bytes) -> None:
        self._data = data

    def __repr__(self) -> str:
        message = unpacked(self._data)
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


@dataclass(frozen=True)
class Moment:
    """The state of a node, and the messages that it has sent since the moment before."""

    shown: Shown
    log: list[ShownEntry]
    sent: Sequence[Sent]


def described(error: BaseException) -> str:
    """An error of the user's code, with its place."""
    return f"{place_of(error)}: {type(error).__name__}: {error}"


class Reader:
    """Reads one node, from its start to its crash. Each method raises IonianError."""

    def __init__(self, own: object, header: Header, position: int) -> None:
        self._own, self._kind = own, type(own).__name__
        self._header, self._position, self._decoder = header, position, Decoder(header)
        self._log: list[ShownEntry] = []
        for name in (*METHODS, *ATTRIBUTES):
            if not hasattr(type(own), name) and not hasattr(own, name):
                raise self._lacks(name)

    # --- The state

    def moment(self, state: object, sent: Sequence[Sent]) -> Moment:
        """What the node shows, or an earlier state of it."""
        log = self.log(state)
        found = {name: self._get(state, name) for name in ATTRIBUTES if name != "log"}
        found |= {"last_log_index": len(log), "last_log_term": log[-1][0] if log else 0}
        try:
            return Moment(self._decoder.state(0, _plain(found)), log, sent)
        except BadLine as bad:
            raise IonianError(f"{self._kind}.{self._fault(bad)}") from None

    def log(self, state: object) -> list[ShownEntry]:
        """The log. It is the same list as long as it does not change."""
        self._log = self._entries(self._get(state, "log"), f"{self._kind}.log", self._log)
        return self._log

    def applied(self) -> Sequence[object] | None:
        """None if the node does not show its applied commands. It may use the name for an index."""
        is_there = hasattr(type(self._own), "applied") or hasattr(self._own, "applied")
        found = self._get(self._own, "applied") if is_there else None
        return found if isinstance(found, Sequence) else None

    def _get(self, state: object, name: str) -> object:
        try:
            return getattr(state, name)
        except IonianError:
            raise
        except Exception as error:
            raise IonianError(f"{self._kind}.{name} cannot be read: {described(error)}") from None

    @staticmethod
    def _entries(given: Any, what: str, checked: list[ShownEntry]) -> list[ShownEntry]:
        must = f'{what} must be a list of (term, "command") pairs'
        try:
            entries = [(term, "" if command is None else command) for term, command in given]
        except TypeError, ValueError:
            raise IonianError(f"{must}; got {given!r:.80}") from None
        if entries == checked:
            return checked
        is_longer = entries[: len(checked)] == checked
        for term, command in entries[len(checked) if is_longer else 0 :]:
            if type(term) is not int or term < 1:
                fix = "Terms begin with 1; leave out a placeholder at index 0"
                raise IonianError(f"{must}; got the term {term!r:.40}. {fix}")
            if type(command) is not str:
                fix = "Show the string that the client has sent, or None for a no-op"
                raise IonianError(f"{must}; got the command {command!r:.40}. {fix}")
        return entries

    # --- Messages

    def messages(self, method: str, returned: object) -> list[Sent]:
        """What a method has returned."""
        if inspect.iscoroutine(returned):
            returned.close()
            raise self._wrong(method, "is a coroutine; for asyncio, extend ionian.AsyncNode")
        if isinstance(returned, Mapping | str) or not isinstance(returned, Iterable | None):
            fault = f"must return a list of messages; it returned {returned!r:.80}"
            raise self._wrong(method, fault)
        return [self._sent(method, m) for m in returned or ()]

    def _sent(self, method: str, m: object) -> Sent:
        if not isinstance(m, Mapping):
            fault = f"must return a list of messages, each a dict; the list has {m!r:.80}"
            raise self._wrong(method, fault)
        found = {name: value for name, value in m.items() if name not in ("own", GUESS)}
        data = packed(m)
        try:
            if found.get("kind") == OTHER:
                receiver = self._decoder.node(0, _plain(found), "to") + 1
                sent: Sent = _KINDS[OTHER](self._position + 1, receiver, _Contents(data))
            else:
                sent = self._of_figure_2(found)
        except BadLine as bad:
            raise self._wrong(method, f"returned {found!r:.200}: {self._fault(bad)}") from None
        sent.data = data
        sent.guess = m.get(GUESS, "")
        return sent

    def _of_figure_2(self, given: dict[str, object]) -> Sent:
        found = _plain({name: value for name, value in given.items() if name != "entries"})
        if "entries" in given:
            found["entries"] = self._entries(given["entries"], "`entries` in a message", [])
        shown = self._decoder.message(0, found)
        if shown.source != self._position:
            raise BadLine(0, "from", f"must be the sender, {self._header.nodes[self._position]}")
        fields = dict(zip(MESSAGES[shown.kind], shown.said, strict=True))
        if "entries" in fields:
            terms = [term for term, _ in fields["entries"]]
            commands = [command.encode() for _, command in fields["entries"]]
            fields["entries"] = Entries(fields["prev_log_index"] + 1, terms, commands)
        sent: Sent = _KINDS[shown.kind](shown.source + 1, shown.target + 1, shown.term, **fields)
        sent.shown = shown
        return sent

    # --- Errors

    def _fault(self, bad: BadLine) -> str:
        """What is wrong with a field, without the terms of trace files."""
        fault = str(bad).replace("message.", "").replace("`note`", "`own`")
        nodes = ", ".join(map(str, self._header.nodes))
        return fault.replace("a node from the header", f"one of {nodes}")

    def _lacks(self, name: str) -> IonianError:
        public = [other for other in dir(self._own) if not other.startswith("_")]
        near = nearest_or(name, public, "")
        return IonianError(
            f"{self._kind} has no {'method' if name in METHODS else 'attribute'} "
            f"`{name}`{near and f'; {near}'}\n"
            f"A node needs the methods {', '.join(METHODS)} and the attributes "
            f"{', '.join(ATTRIBUTES)}.\n"
            + with_paths("This is only for Raft. For Paxos, see docs/how-to/test-another-system.md")
        )

    def _wrong(self, method: str, fault: str) -> IonianError:
        function = getattr(self._own, method)
        if getattr(function, "__module__", "").startswith(f"{__package__}."):
            return IonianError(f"{self._kind}.show {fault}")  # the method is that of AsyncNode
        code = getattr(function, "__code__", None)
        place = "" if code is None else f"{short_path(code.co_filename)}:{code.co_firstlineno}: "
        return IonianError(f"{place}{self._kind}.{method} {fault}")


def _plain(fields: Mapping[str, object]) -> dict[str, object]:
    """The decoder of traces expects the values of JSON, and names any other one by its text."""
    return {
        name: value if value is None or isinstance(value, int | str | float) else repr(value)
        for name, value in fields.items()
    }


def packed(message: object) -> bytes:
    """A message on the network. Raises IonianError."""
    try:
        return pickle.dumps(message)
    except Exception as error:
        raise _not_plain(error) from None


def unpacked(data: bytes) -> Any:
    """A copy of the message, for its receiver. Raises IonianError."""
    try:
        return pickle.loads(data)
    except Exception as error:
        raise _not_plain(error) from None


def _not_plain(error: Exception) -> IonianError:
    fix = "send plain data, such as the number of a call, and keep all else in the node"
    return IonianError(f"a message cannot be copied to its receiver ({error}); {fix}")
