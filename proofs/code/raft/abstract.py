"""The abstract node: all that the other files of this proof know of a node's fields.

These names stay when the code changes, and `view.py` relates them to the real ones. `impl/raft`
explains their meaning, and `fields.py` has their shapes. A redundant field, such as a cache, is
not among them.

The marks limit the view. Callers read a `Public` field, so the real node must show the same value.
A `Stored` one may move, but not be computed. No clause reads an `Unread` one, and the code may lack
one that is marked `IfPresent`.
"""

from collections import deque
from collections.abc import Callable
from pathlib import Path
from typing import get_args

from ionian.impl import raft as real
from ionian.impl.raft import Config, HardState, ReadState, Role, Snapshot, SoftState
from ionian.impl.raft.messages import Message
from ionian.model_check.prove_code.views.abstract import (
    Abstract,
    Abstraction,
    IfPresent,
    Public,
    Stored,
    Unread,
)
from ionian.model_check.prove_code.views.matching import load_view
from ionian.model_check.prove_code.views.placement import View
from ionian.proofs.code.raft import inner
from ionian.proofs.code.raft.inner import Configurations, Flow, Voters

VIEW = Path(__file__).with_name("view.py")
_LIMIT_OF_VIEWS = (
    "A cache of what the storage holds is beyond the prover, because no view can read the storage. "
    "`ionian refine impl raft` tests such a cache"
)


class Segments(Abstract):
    """What a log knows of the sizes of its stored entries."""

    _max_bytes: Unread[int]
    _wide_bytes: Unread[int]
    _starts: Unread[list[int]]
    _wide_starts: Unread[list[int]]
    _room: Unread[int]
    _extra: Unread[int]
    _wide_extra: Unread[int]


class Log(Abstract):
    """A node's log."""

    _storage: Unread[real.MemoryStorage]
    snapshot: Snapshot | None
    last_index: Public[int]
    last_term: Public[int]
    offset: int
    unchanged: IfPresent[int]
    _terms: list[int]
    _commands: list[bytes]
    _run_bytes: Unread[int | None]
    batch_bytes: Unread[int]
    read_bytes: Unread[int]
    _segments: Segments
    configurations: Stored[Configurations]


class LastWrite(Abstract):
    """What a node expects to find in its storage at the next Ready."""

    sees_hard_state: Unread[bool]
    has_hard_state: Unread[bool]
    has_log: Unread[bool]
    overwrites: Unread[bool]
    end_index: IfPresent[int]
    end_term: IfPresent[int]
    is_refused: IfPresent[bool]


class Raft(Abstract):
    """A node."""

    config: Public[Config]
    id: Unread[int]
    random: Unread[Callable[[int], int]]
    tracer: Unread[None]
    _peers: Unread[frozenset[int]]
    awaits_leader: Unread[bool]
    current_term: Public[int]
    voted_for: Public[int | None]
    log: Log
    commit_index: Public[int]
    handed_index: int
    role: Public[Role]
    leader: Public[int | None]
    votes: dict[int, bool]
    removed_index: int
    removed_term: int
    was_member: Unread[bool]
    start_index: Unread[int]
    restored_index: Unread[int]
    read_lease: Stored[inner.Lease | None]
    election_elapsed: Unread[int]
    heartbeat_elapsed: Unread[int]
    timeout: Unread[int]
    ignored_messages: Unread[int]
    refused_proposals: Unread[int]
    outbox: Stored[list[Message]]
    outbox_after_write: Stored[list[Message]]
    read_states: Stored[list[ReadState]]
    to_replicate: bool
    has_more_batches: Unread[bool]
    _handed_hard_state: HardState
    _handed_soft_state: Unread[SoftState]
    _writing: tuple[int, int, HardState, Snapshot | None] | None
    _last_write: LastWrite
    progress: dict[int, inner.Progress]
    term_start: int
    uncommitted_bytes: Unread[int]
    transfer_target: int | None
    transfer_elapsed: Unread[int]
    read_round: int
    read_round_open: bool
    reads: list[tuple[int, int, int, bytes]]
    changing: bool
    catch_up_index: Unread[int]
    is_mid_call: IfPresent[bool]


class Progress(Abstract):
    """What a leader knows of a follower. `World.followers` has these for `Raft.progress`."""

    id: int
    match_index: int
    next_index: int
    flow: Flow
    awaiting: Unread[bool]
    inflight: Unread[list[int]]
    batch_sizes: Unread[list[int]]
    snapshot_term: int
    append_due: Unread[bool]
    active: Unread[bool]
    sent_commit: Unread[int]
    read_round: int
    doubted_index: Unread[int]
    doubt_round: Unread[int]
    fresh_round: Unread[int]
    snapshot_failed: Unread[bool]


class Lease(Abstract):
    """A node's lease. `World.leases` has it for `Raft.read_lease`."""

    _clock: Unread[Callable[[], float]]
    duration: Unread[int]
    wait: Unread[float]
    end: float
    old_end: float
    renew: bool
    _last: tuple[int, int]
    _batches: deque[tuple[int, float]]


class MemoryStorage(Abstract):
    """A storage. The claims about a write are about these fields, so no view computes them."""

    _hard_state: Stored[HardState]
    _snapshot: Stored[Snapshot | None]
    _first: Stored[int]
    _last_compacted_term: Stored[int]
    _terms: Stored[list[int]]
    _commands: Stored[list[bytes]]


def _new_node() -> real.Raft:
    config = Config(1, (1, 2), lease_ticks=1)
    return real.Raft(config, real.MemoryStorage(), lambda _: 0, None, lambda: 0.0)


def raft_view() -> View:
    """`view.py`, for the classes as they are now."""
    classes = [
        Abstraction(real.Raft, Raft, _new_node, usually_built=("followers", "log._run")),
        Abstraction(inner.Progress, Progress, lambda: inner.Progress(2, 1)),
        Abstraction(inner.Lease, Lease, lambda: inner.Lease(_new_node().config, float)),
        Abstraction(real.MemoryStorage, MemoryStorage, real.MemoryStorage),
    ]
    of_a_ready = (real.Ready, SoftState, HardState, Snapshot, real.Entries, ReadState, real.Members)
    values = (*of_a_ready, *get_args(Message), Voters, Configurations)
    return load_view(VIEW, inner.NAMES, classes, values, _LIMIT_OF_VIEWS)
