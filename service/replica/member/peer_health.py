"""Which peers count as alive.

Heartbeats and their answers wait behind a large frame on a slow link. While its bytes arrive, the
node redelivers the peer's last such message. Raft allows any message to arrive twice. So no
election begins, and no leader steps down, because a link is slow.
"""

from collections import Counter
from collections.abc import Callable

from ionian.impl.raft import Raft
from ionian.impl.raft.messages import AppendEntries, AppendReply, Message
from ionian.service.replica.member.settings import ELECTION_TICKS, HEARTBEAT_TICKS
from ionian.service.replica.network.peers import Peers

_SILENT = 2 * ELECTION_TICKS // HEARTBEAT_TICKS
"""After this many unanswered heartbeats, a leader counts a follower as unreachable."""


class PeerHealth:
    """Tracks which peers are alive. Call `beat` once per heartbeat interval."""

    def __init__(self, node: Raft, peers: Peers, deliver: Callable[[Message], None]) -> None:
        self.fresh: dict[int, AppendEntries | AppendReply] = {}
        """What each peer has sent since the last beat. The driver fills this in."""
        self.proposing: dict[int, None] = {}
        """The peers that have sent proposals. Their replies may be queued behind those."""
        self.is_cut_off = False
        """Whether this node leads, but hears no quorum, as it may without CheckQuorum.

        Raft keeps each read until a quorum confirms it, so such a leader must take no more.
        """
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
        """Redeliver messages, and count the heartbeats that followers have missed."""
        for peer in dict.fromkeys([*self._peers.sending_long(), *self.proposing]):
            last = self._last.get(peer)
            if peer not in self.fresh and last and last.term == self._node.current_term:
                self._deliver(last)
        silent = [n for n in self._node.status().followers if n not in self.fresh]
        self._unanswered = Counter({peer: self._unanswered[peer] + 1 for peer in silent})
        gone = {peer for peer, beats in self._unanswered.items() if beats > _SILENT}
        voters = self._node.voters
        self.is_cut_off = bool(gone) and not voters.is_quorum(set(voters.nodes) - gone)
        self._last |= self.fresh
        self.fresh.clear()
        self.proposing.clear()
