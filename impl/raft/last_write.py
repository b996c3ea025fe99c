"""Checks that the caller has written the last Ready (requirement 4).

If a caller continues after a failed write, the node counts a copy that it does not have. Only a
Ready can tell anybody of that, so `Raft.ready` makes this check. `advance` would be too early: a
storage may show its writes just after that call, or be locked during it.
"""

from typing import TYPE_CHECKING

from ionian.impl.raft.errors import NodeFailed, UsageError
from ionian.impl.raft.log import Log
from ionian.impl.raft.storage import HardState

if TYPE_CHECKING:
    from ionian.impl.raft.state import State


class LastWrite:
    """What the storage must show before the next Ready."""

    __slots__ = (
        "end_index",
        "end_term",
        "has_hard_state",
        "has_log",
        "is_refused",
        "overwrites",
        "sees_hard_state",
    )

    def __init__(self, log: Log) -> None:
        self.sees_hard_state = False
        """Whether the storage has ever shown the hard state of a Ready."""
        self.has_hard_state = False
        """Whether the last Ready had a hard state, which is yet to be checked."""
        self.has_log = False
        """The same for its entries or its snapshot."""
        self.overwrites = False
        """Whether these replace stored entries."""
        self.end_index = log.last_index
        self.end_term = log.last_term
        """The last entry of the log at the last Ready."""
        self.is_refused = False
        """Whether the last check has not found the write."""

    def begin(self, log: Log, has_hard_state: bool) -> None:
        """A Ready hands out all that is unstable in the log."""
        self.has_hard_state = has_hard_state
        self.has_log = log.snapshot is not None or log.offset <= log.last_index
        self.overwrites = log.snapshot is not None or log.offset <= self.end_index
        self.end_index = log.last_index
        self.end_term = log.last_term

    def check(self, node: State, hard_state: HardState) -> None:
        """Raise an error unless the storage shows the last Ready, with this hard state."""
        lacks_log = self.has_log and not node.log.is_stored(self.end_index, self.end_term)
        # Nearly all writes have only entries, and end here.
        if lacks_log or self.has_hard_state or self.is_refused:
            self._check_all(node, hard_state, lacks_log)

    def _check_all(self, node: State, hard_state: HardState, lacks_log: bool) -> None:
        # Since `advance`, the node may have answered by entries that the write was to delete.
        may_be_misled = self.overwrites and bool(node.outbox_after_write)
        node.is_mid_call = may_be_misled and self.is_refused
        if node.is_mid_call:
            raise NodeFailed
        lacks_hard_state = self.has_hard_state and self._lacks(node.log, hard_state)
        self.is_refused = lacks_log or lacks_hard_state
        if self.is_refused:
            part = f"entry {self.end_index}" if lacks_log else f"{hard_state}"
            raise UsageError(
                f"ready: the storage lacks {part} of the last Ready; write each Ready before "
                "`advance`, or discard the node if that fails (requirement 4)"
            )
        self.has_log = False
        self.has_hard_state = False

    def _lacks(self, log: Log, hard_state: HardState) -> bool:
        """Whether the storage has shown an earlier hard state, but lacks this one.

        So the check is skipped for a caller that stores the hard state elsewhere, and loads it into
        the storage only for a start. A first write that has failed looks the same.
        """
        is_stale = log.has_stale_hard_state(hard_state)
        self.sees_hard_state = self.sees_hard_state or not is_stale
        return self.sees_hard_state and is_stale
