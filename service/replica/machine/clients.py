"""Applies each command of a client once, whichever members pass it on (dissertation, section 6.3).

A client registers a session through the log, and numbers its commands. The session keeps the
results that the client may still ask for. To bound the memory, the least recently used session is
evicted. A command of an evicted session is refused, since it may be a duplicate.

The spec is `spec/raft_family/client_sessions.py`.
"""

from collections import OrderedDict
from dataclasses import dataclass
from typing import Any

from msgspec import Struct, msgpack

from ionian.service.replica.errors import NotApplied

MARK = 0xC1
"""The first byte of a ticket. No MessagePack, and so no other command, begins with it."""
NEW_SESSION = 0
WINDOW = 256
"""A command's number is less than this far ahead of the oldest one that its client waits for."""
MAX_RECORDS = 16_384
"""The limit on sessions plus cached results. It must never change: all nodes must evict alike.

A limit in bytes would not work: the text of an exception may differ between correct nodes.
"""


class Expired(NotApplied):
    """This copy of a command was not applied. An earlier one may have been."""


class Ticket(Struct, array_like=True, gc=False):
    """A client's command."""

    session: int
    nonce: int
    """The client's nonce. A cluster that was restored from a backup reuses session ids."""
    number: int
    oldest: int
    command: bytes


_decode = msgpack.Decoder(Ticket).decode


def encode(ticket: Ticket) -> bytes:
    """The command of a batch."""
    return bytes([MARK]) + msgpack.encode(ticket)


def decode(command: bytes) -> Ticket:
    """The ticket in a command that begins with MARK."""
    return _decode(memoryview(command)[1:])


@dataclass(frozen=True, slots=True)
class Known:
    """The answer to a ticket whose command is not applied."""

    kept: object
    """The result, encoded as in a node's session."""


@dataclass(slots=True)
class _Session:
    nonce: int
    oldest: int
    kept: dict[int, object]

    def records(self) -> int:
        return 1 + len(self.kept)


class Clients:
    """The client sessions, least recently used first."""

    def __init__(self) -> None:
        self._sessions: OrderedDict[int, _Session] = OrderedDict()
        self._last = NEW_SESSION
        self._records = 0

    def answer(self, ticket: Ticket) -> Known | None:
        """None if the command must be applied; `keep` must then get its result."""
        if ticket.session == NEW_SESSION:
            self._last += 1
            self._sessions[self._last] = _Session(ticket.nonce, 0, {})
            self._add_record()
            return Known(self._last)
        session = self._sessions.get(ticket.session)
        if session is None or session.nonce != ticket.nonce or ticket.number < session.oldest:
            return Known([])
        self._sessions.move_to_end(ticket.session)
        if ticket.oldest > session.oldest:
            session.oldest = ticket.oldest
            for number in [number for number in session.kept if number < ticket.oldest]:
                del session.kept[number]
                self._records -= 1
        return Known(session.kept[ticket.number]) if ticket.number in session.kept else None

    def keep(self, ticket: Ticket, kept: object) -> None:
        """Cache the result of an applied command."""
        self._sessions[ticket.session].kept[ticket.number] = kept
        self._add_record()

    def _add_record(self) -> None:
        self._records += 1
        if self._records > MAX_RECORDS:
            self._records -= self._sessions.popitem(last=False)[1].records()

    def snapshot(self) -> object:
        """A plain copy."""
        sessions = self._sessions.items()
        return [self._last, [[key, s.nonce, s.oldest, dict(s.kept)] for key, s in sessions]]

    def restore(self, state: Any) -> None:
        """Restore a snapshot's sessions."""
        self._last, rows = state
        self._sessions = OrderedDict((key, _Session(*fields)) for key, *fields in rows)
        self._records = sum(session.records() for session in self._sessions.values())
