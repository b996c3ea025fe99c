"""Sends the host's messages, and drops those that the next one would repeat.

After each commit, a leader sends an AppendEntries without entries. Often a caller gets its result
and submits again at once; that command's AppendEntries says the same. So the empty one waits for
one turn of the event loop. This halves the messages, and Raft may lose any message anyway.

A caller behind a socket needs longer for its next command. So the message lingers a little more, if
it only announces a commit, and its peer has had no recent calls. That peer applies the entry
correspondingly later.
"""

import asyncio

from ionian.impl.raft.messages import AppendEntries, InstallSnapshot, Message
from ionian.service.replica.member.snapshots.transfers import Transfers
from ionian.service.replica.network import frames
from ionian.service.replica.network.peers import Peers
from ionian.service.replica.system.current import system

_LINGER = 0.002
"""Seconds."""
_CALLING = 1.0
"""Seconds after a peer's last command or read, in which it hears of each commit at once."""


class Outbox:
    """Passes the host's messages to the network."""

    def __init__(self, peers: Peers, transfers: Transfers) -> None:
        self.held: dict[int, AppendEntries] = {}
        self._peers = peers
        self._transfers = transfers
        self._now = system().monotonic
        self._lingering: dict[int, AppendEntries] = {}
        self._timer: asyncio.TimerHandle | None = None
        self._last: dict[int, AppendEntries] = {}
        self._calling_until: dict[int, float] = {}

    def notice_call(self, peer: int) -> None:
        """A peer has passed on a command or a read."""
        self._calling_until[peer] = self._now() + _CALLING

    def send(self, messages: list[Message]) -> None:
        """Send messages, or hold them until `release`. Each peer gets its messages in order."""
        for message in messages:
            earlier = self.held.pop(message.receiver, None)
            if message.receiver in self._lingering:
                earlier = self._lingering.pop(message.receiver)
            if earlier is not None and type(message) is not AppendEntries:
                self._send(earlier)
            if type(message) is AppendEntries and self._may_wait(message):
                self.held[message.receiver] = message
            else:
                self._send(message)
        if self._timer is not None and not (self._lingering or self.held):
            self.stop_timer()

    def _may_wait(self, message: AppendEntries) -> bool:
        """Whether it has no entries, and begins no round of reads."""
        last = self._last.get(message.receiver, message)
        return not message.entries.terms and last.read_round == message.read_round

    def release(self, is_urgent: bool) -> None:
        """Send what is held, or let it linger. It is urgent if a call here waits for the peers."""
        while self.held:
            peer, message = self.held.popitem()
            if is_urgent or not self._may_linger(message):
                self._send(message)
            else:
                self._lingering[peer] = message
        if self._lingering and self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(_LINGER, self.flush)

    def _may_linger(self, message: AppendEntries) -> bool:
        last = self._last.get(message.receiver)
        return (
            last is not None
            and last.term == message.term
            and last.leader_commit < message.leader_commit
            and self._calling_until.get(message.receiver, 0) <= self._now()
        )

    def flush(self) -> None:
        """Send the delayed messages."""
        self.stop_timer()
        while self._lingering:
            self._send(self._lingering.popitem()[1])

    def stop_timer(self) -> None:
        """Cancel the timer for delayed messages."""
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def _send(self, message: Message) -> None:
        if type(message) is AppendEntries:
            self._last[message.receiver] = message
        if type(message) is InstallSnapshot:
            self._transfers.send(message)
        else:
            self._peers.send(message.receiver, frames.from_message(message))
