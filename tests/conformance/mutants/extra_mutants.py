"""Slips in Raft that need a rare option or call, or equal numbers that are different objects."""

from collections.abc import Callable
from typing import NamedTuple

from ionian.impl.raft import election, membership
from ionian.impl.raft.log import Log
from ionian.impl.raft.progress import Progress
from ionian.impl.raft.state import State


class Slip(NamedTuple):
    """An edit of a function's source, and the name of a check that it fails."""

    function: Callable[..., object]
    old: str
    new: str
    check: str


SLIPS = {
    "the oldest batch sizes are kept": Slip(
        Progress.inflight_bytes,
        "[: len(self.batch_sizes) - len(self.inflight)]",
        "[len(self.inflight) :]",
        "max-inflight",
    ),
    "an applied index hides a later snapshot": Slip(
        State.__init__,
        "max(applied, snapshot.last_index if snapshot else 0)",
        "applied or (snapshot.last_index if snapshot else 0)",
        "refinement",
    ),
    "a short read is joined to the tail": Slip(
        Log._read,
        "first + count < self.offset or last == last_stored",
        "last == last_stored",
        "refinement",
    ),
    "a voter compares terms by identity": Slip(
        election.handle_request_vote,
        "m.term == node.current_term",
        "m.term is node.current_term",
        "grant-votes",
    ),
    "a voter compares candidates by identity": Slip(
        election.handle_request_vote,
        "node.voted_for in (None, m.sender)",
        "node.voted_for is None or node.voted_for is m.sender",
        "grant-votes",
    ),
    "a campaign ends the election under way": Slip(
        election.on_request, "if node.awaits_leader:", "if False:", "campaign"
    ),
    "a repeated change begins again": Slip(
        membership.change_members, "if has_same_voters and", "if False and", "catch-up"
    ),
    "a limit on sending shortens local reads": Slip(
        Log.__init__, "max(read_bytes, batch_bytes)", "batch_bytes", "max-batch-bytes"
    ),
}
