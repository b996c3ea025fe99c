"""Sends the host's messages, and saves those that the next one would repeat.

After each commit, a leader sends an AppendEntries without entries. Often a caller gets its result
and submits again at once; that command's AppendEntries says the same. So the empty one waits for
one turn of the event loop. This halves the messages, and Raft may lose any message anyway.
"""

from __future__ import annotations

from impl.raft.messages import AppendEntries, InstallSnapshot, Message
from impl.runtime.network import frames
from impl.runtime.network.peers import Peers
from impl.runtime.replica.transfers import Transfers


class Outbox:
    """The way from the host to the network."""

    def __init__(self, peers: Peers, transfers: Transfers) -> None:
        self.held: dict[int, Message] = {}
        self._peers = peers
        self._transfers = transfers

    def send(self, messages: list[Message]) -> None:
        """Send messages, or hold them until `release`. Each peer gets its messages in order."""
        for message in messages:
            earlier = self.held.pop(message.receiver, None)
            if earlier is not None and type(message) is not AppendEntries:
                self._send(earlier)
            if type(message) is AppendEntries and not message.entries.terms:
                self.held[message.receiver] = message
            else:
                self._send(message)

    def release(self) -> None:
        """Send what is held."""
        while self.held:
            self._send(self.held.popitem()[1])

    def _send(self, message: Message) -> None:
        if type(message) is InstallSnapshot:
            self._transfers.send(message)
        else:
            self._peers.send(message.receiver, frames.from_message(message))
