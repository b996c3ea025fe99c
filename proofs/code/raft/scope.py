"""What the proof of `impl/raft` covers, assumes and leaves out.

The obligations, the verdict and `docs/evidence.md` come from this file. After a change
here, run `python -m ionian.generate`.
"""

from __future__ import annotations

from ionian.impl.raft import Config
from ionian.model_check.symbolic.proving.scope import OF_THE_ENGINE, Limit, Scope
from ionian.model_check.symbolic.shapes import FLAG, SHARE, AtLeast, OneOf, Table
from ionian.model_check.symbolic.values.clusters import LIMIT
from ionian.model_check.symbolic.values.lists import holds_item
from ionian.model_check.symbolic.values.terms import all_of, any_of, not_

OPTIONS: Table = {
    "election_ticks": AtLeast(2),
    "heartbeat_ticks": AtLeast(1),
    "pre_vote": FLAG,
    "check_quorum": FLAG,
    "max_batch_bytes": AtLeast(1),
    "max_inflight": AtLeast(1),
    "max_uncommitted_bytes": AtLeast(1),
    "forward_proposals": FLAG,
    "dynamic_members": FLAG,
    "lease_ticks": OneOf(0),
    "max_drift": SHARE,
}
"""Each obligation holds for all of these values."""
RESERVED = b"\xff\xff"


def is_covered(config: Config) -> bool:
    """Whether the obligations start from this Config, among all others."""
    return all_of(holds_item(config.voters, config.id), _has_usual_values(config))


def joins_later(config: Config) -> bool:
    """Whether only the obligations with changes of members start from this Config."""
    is_new = all_of(config.id > 0, not_(holds_item(config.voters, config.id)))
    return all_of(config.dynamic_members, is_new, _has_usual_values(config))


def _has_usual_values(config: Config) -> bool:
    voters = config.voters
    return all_of(
        *[all_of(n > 0, n < LIMIT, not_(holds_item(voters[:i], n))) for i, n in enumerate(voters)],
        *[shape.fits(getattr(config, name)) for name, shape in OPTIONS.items()],
    )


def is_excluded(config: Config) -> bool:
    """Whether a limit below names this Config. The obligation `config` shows that none is left."""
    return any_of(config.lease_ticks > 0, joins_later(config), *[n >= LIMIT for n in config.voters])


ONLY_VOTERS_SEND = Limit(
    "with dynamic_members, only the voters send",
    "`Replica` and `serve` use this option.",
)
CHANGES = Limit(
    "changes of members",
    "This includes learners, and nodes that join later. `members/` proves them.",
    "Raft.change_members* Members.* members_in Snapshot.members",
)
SCOPE = Scope(
    "ionian.impl.raft",
    __file__,
    covers="safety for any id, option, log and snapshot; torn writes; ReadIndex",
    proved={
        "config": " ".join(f"Config.{name}" for name in ("id", "voters", *OPTIONS)),
        "new_storage": "MemoryStorage",
        "start": """Raft Storage.* MemoryStorage.hard_state MemoryStorage.snapshot
            MemoryStorage.first_index MemoryStorage.last_index MemoryStorage.term
            MemoryStorage.entries""",
        "step": "Raft.step Raft.step(message:Message)",
        "ready": """Raft.ready Ready.soft_state Ready.hard_state Ready.snapshot Ready.entries
            Ready.messages Ready.messages_after_write Ready.committed Ready.read_states
            Ready.members SoftState.role SoftState.leader HardState.current_term
            HardState.voted_for Snapshot.last_index Snapshot.last_term Snapshot.data Snapshot.state
            ReadState.context ReadState.read_index MemoryStorage.set_hard_state
            MemoryStorage.restore MemoryStorage.append""",
        "entries": """Entries Entries.last_index Entries.__len__ Entries.__iter__ Entry.term
            Entry.command""",
        "write_goes_on": "",
        "advance": "Raft.advance",
        "compact": "MemoryStorage.compact",
        "tick": "Raft.tick",
        "propose": "Raft.propose Raft.propose_batch",
        "read": "Raft.read",
        "transfer_leadership": "Raft.transfer_leadership",
        "report_snapshot": "Raft.report_snapshot",
        "out_of_turn": """Raft.has_ready Raft.snapshot_data Raft.members Raft.voters Raft.quorum
            Raft.is_member""",
    },
    assumptions=(
        Limit(
            "the caller keeps duties 1 to 7 and 10, on a storage like MemoryStorage",
            "[The duties](../impl/raft/__init__.py) stand in the package. "
            "`StorageContract` tests a storage.",
        ),
        Limit(
            "the caller sets no field of a node, and calls no method of State",
            "These methods are for the modules of the core.",
            """Raft.append Raft.become_follower Raft.begin_term Raft.commit_to Raft.quorum=
            Raft.reset_election_timer Raft.send Raft.send_after_write Raft.take_role
            Raft.become_follower(* Raft.take_role(* Raft.send(* Raft.send_after_write(*""",
        ),
        Limit(
            "all nodes have the same voters, with distinct ids from 1 to 2^63 - 1",
            "Each node may list them in another order.",
        ),
        ONLY_VOTERS_SEND,
        Limit(
            "the entries in a stranger's message are well-formed",
            "Both columns have the same length, follow `prev_log_index`, and have sorted terms.",
        ),
        Limit(
            f"no command, state or context begins with the bytes {RESERVED.hex(' ')}",
            "Configurations begin with them.",
        ),
        *OF_THE_ENGINE,
    ),
    exclusions=(
        CHANGES,
        Limit(
            "leases",
            "`lease_ticks` is 0. Leases are proved for `durable-raft`, and tested in the code.",
            "Raft(clock)",
        ),
        Limit(
            "progress and timers",
            "A node that never answers is safe. So are wrong timers and a useless PreVote. "
            "The random runs find these.",
        ),
        Limit("flow control", "A node that ignores `max_inflight` is safe."),
        Limit("tracers", "The node has none.", "Raft(tracer) TraceLines TraceLines(* TraceLines.*"),
        Limit(
            "the runtime",
            "`RaftHost`, `Replica`, `serve` and the compiled core are tested, not proved.",
        ),
        Limit("== and repr of Entries", "No node uses them.", "Entries.__eq__*"),
    ),
)
