"""The proposals that wait at a leader for room under `max_uncommitted_bytes`.

Raft refuses these. A follower learns that only after half an election timeout, and by then the
leader's own callers have taken the room again. So all proposals wait here, in the order of arrival.
"""

from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from ionian.impl.host import events
from ionian.impl.raft import MessageError, Overloaded, Raft, Role
from ionian.impl.raft.log import size
from ionian.impl.raft.messages import Proposal

MAX_BYTES = 32 << 20


@dataclass(frozen=True)
class _Waiting:
    event: events.Event
    size: int


class ProposalQueue:
    """Delays events for `handle`. Call `proceed` whenever entries may have been committed."""

    def __init__(self, node: Raft, handle: Callable[[events.Event], object]) -> None:
        self.waiting: deque[_Waiting] = deque()
        self._node = node
        self._handle = handle
        self._bytes = 0

    def takes(self, event: events.Event) -> bool:
        """Whether this is a proposal that must wait. If too many do, it fares as in Raft."""
        if type(event) is events.Propose:
            needed = len(event.command)
        elif type(event) is events.Deliver and type(event.message) is Proposal:
            needed = size(event.message.commands)
        else:
            return False
        if self._node.role is not Role.LEADER or (not self.waiting and self._has_room(needed)):
            return False
        if self._bytes < MAX_BYTES:
            self.waiting.append(_Waiting(event, needed))
            self._bytes += needed
        elif type(event) is events.Propose:
            used = self._node.status().uncommitted_bytes
            raise Overloaded(used, self._node.config.max_uncommitted_bytes)
        return True

    def proceed(self) -> None:
        """Pass on the proposals that have room now."""
        if not self.waiting or self._node.role is not Role.LEADER:
            return
        if self._node.status().transfer_target is not None:
            return
        while self.waiting and self._has_room(self.waiting[0].size):
            first = self.waiting.popleft()
            self._bytes -= first.size
            with suppress(MessageError):
                self._handle(first.event)

    def leader_changed(self) -> None:
        """Drop all proposals. Each node now repeats those that its log lacks."""
        self.waiting.clear()
        self._bytes = 0

    def _has_room(self, needed: int) -> bool:
        used = self._node.status().uncommitted_bytes
        return not used or used + needed <= self._node.config.max_uncommitted_bytes
