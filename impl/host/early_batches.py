"""Holds Raft's batches that overtake others, for a transport that may reorder messages.

A follower refuses a batch that does not follow on its log (Figure 2). If batches 1 to 4 arrive in
the order 2, 3, 4, 1, it stores only the first, and the leader repeats three. Those may be shuffled
again, so the follower would gain only about two batches in each round trip.

`EarlyBatches` passes 2, 3 and 4 to the node a second time, right after 1. The network may delay and
duplicate any message, so safety does not depend on this file. The node still refuses each early
batch when it first arrives, which lets the leader repair a real loss at once.
"""

from collections.abc import Iterator
from heapq import heappop, heappush

from ionian.impl.raft import Message, Raft
from ionian.impl.raft.log import size
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot


class EarlyBatches:
    """The batches that one node could not store yet. A restart needs a new one.

    It holds at most `max_inflight` batches. Together they have at most that many times
    `max_batch_bytes`, or `max_uncommitted_bytes` if that is more: a batch may be one larger
    command, and the leader's window must still fit.
    """

    def __init__(self, node: Raft) -> None:
        self._node = node
        self._term = node.current_term
        self._held: dict[int, AppendEntries] = {}
        """The batches of that term, by their prev_log_index."""
        self._indexes: list[int] = []
        """The same keys, as a heap."""
        self._bytes = 0

    def step(self, message: Message) -> None:
        """Call this in place of the node's `step`. It raises the same errors."""
        self._node.step(message)
        for batch in self.due_after(message):
            self._node.step(batch)

    def due_after(self, message: Message) -> Iterator[AppendEntries]:
        """The batches that follow on the log, now that the node has handled a message.

        Pass each to the node before you take the next one.
        """
        node = self._node
        # After an election or a snapshot, the leader begins a new pipeline.
        if self._term != node.current_term or type(message) is InstallSnapshot:
            self._term = node.current_term
            self._held.clear()
            self._indexes.clear()
            self._bytes = 0
        if type(message) is AppendEntries and self._is_early(message):
            self._hold(message)
            return
        while self._indexes and self._indexes[0] <= node.log.last_index:
            batch = self._held.pop(heappop(self._indexes))
            self._bytes -= size(batch.entries.commands)
            yield batch

    def _hold(self, m: AppendEntries) -> None:
        """Keep a batch if there is room. It replaces an earlier one that begins at its index."""
        config = self._node.config
        replaced = self._held.get(m.prev_log_index)
        total = self._bytes + size(m.entries.commands)
        if replaced is not None:
            total -= size(replaced.entries.commands)
        elif len(self._held) >= config.max_inflight:
            return
        if total > max(config.max_inflight * config.max_batch_bytes, config.max_uncommitted_bytes):
            return
        if replaced is None:
            heappush(self._indexes, m.prev_log_index)
        self._held[m.prev_log_index] = m
        self._bytes = total

    def _is_early(self, m: AppendEntries) -> bool:
        node = self._node
        is_from_leader = m.term == node.current_term and m.sender == node.leader
        return is_from_leader and m.prev_log_index > node.log.last_index and len(m.entries) > 0
