"""Which peers count as alive.

Heartbeats and their answers wait behind a large frame on a slow link. While its bytes arrive, the
node takes the peer's last such message again. Raft allows any message to arrive twice. So no
election begins, and no leader steps down, because a link is slow.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

from ionian.impl.raft import Raft
from ionian.impl.raft.messages import AppendEntries, AppendReply, Message
from ionian.impl.runtime.network.peers import Peers
from ionian.impl.runtime.replica.settings import ELECTION_TICKS, HEARTBEAT_TICKS

_SILENT = 2 * ELECTION_TICKS // HEARTBEAT_TICKS
"""After so many heartbeats in vain, a leader counts a follower as unreachable."""


class PeerHealth:
    """`beat` must be called at the pace of heartbeats."""

    def __init__(self, node: Raft, peers: Peers, deliver: Callable[[Message], None]) -> None:
        self.fresh: dict[int, AppendEntries | AppendReply] = {}
        """The driver puts here what each peer has sent since the last beat."""
        self.proposing: dict[int, None] = {}
        """And here the peers that have sent proposals. Their answers may wait behind many."""
        self._node = node
        self._peers = peers
        self._deliver = deliver
        self._last: dict[int, AppendEntries | AppendReply] = {}
        self._unanswered = Counter[int]()

    def problem(self, peer: int) -> str:
        """Why a member cannot be counted on; empty if it can."""
        if peer == self._node.id:
            return ""
        is_silent = self._unanswered[peer] > _SILENT and peer not in self.fresh
        return self._peers.problem(peer) or ("it does not answer heartbeats" if is_silent else "")

    def leader_commit(self) -> int | None:
        """The commit index that the leader has last sent; None if there is none."""
        leader = self._node.leader or 0
        message = self.fresh.get(leader) or self._last.get(leader)
        return message.leader_commit if type(message) is AppendEntries else None

    def beat(self) -> None:
        """Take messages again, and count the silence of followers."""
        for peer in dict.fromkeys([*self._peers.sending_long(), *self.proposing]):
            last = self._last.get(peer)
            if peer not in self.fresh and last and last.term == self._node.current_term:
                self._deliver(last)
        silent = [p.id for p in self._node.followers if p.id not in self.fresh]
        self._unanswered = Counter({peer: self._unanswered[peer] + 1 for peer in silent})
        self._last |= self.fresh
        self.fresh.clear()
        self.proposing.clear()
