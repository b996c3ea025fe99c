"""What the proof of `impl/raft` covers, assumes and leaves out.

The obligations, the verdict and `docs/explanation/evidence.md` come from this file. After a change
here, run `python -m ionian.generate`.
"""

from dataclasses import fields, replace
from typing import get_args

from ionian.impl.raft import Config, Raft, TraceLines, messages
from ionian.model_check.prove_code.coverage.exclusions import Excluded
from ionian.model_check.prove_code.proving.scope import (
    DEFENSIVE_CHECKS,
    OF_THE_ENGINE,
    PROPERTIES,
    THE_IMPORT,
    Limit,
    Scope,
)
from ionian.model_check.prove_code.values.clusters import LIMIT
from ionian.model_check.prove_code.values.lists import holds_item
from ionian.model_check.prove_code.values.terms import all_of, any_of, not_
from ionian.proofs.code.options import declared_shapes

OPTIONS = declared_shapes(Config)
"""Each obligation holds for all of these values. The proof refuses an option without any."""
_COMPUTED = [each.name for each in fields(Config) if not each.init]


def is_covered(config: Config) -> bool:
    """Whether the obligations start from this Config, among all others."""
    joins_later = all_of(config.dynamic_members, config.id > 0, config.id < LIMIT)
    has_a_place = any_of(holds_item(config.voters, config.id), joins_later)
    return all_of(has_a_place, len(config.voters) > 0, _has_usual_values(config))


def _has_usual_values(config: Config) -> bool:
    voters = config.voters
    return all_of(
        *[all_of(n > 0, n < LIMIT, not_(holds_item(voters[:i], n))) for i, n in enumerate(voters)],
        *[shape.fits(getattr(config, name)) for name, shape in OPTIONS.items()],
        config.election_ticks > config.heartbeat_ticks,
    )


def is_excluded(config: Config) -> bool:
    """Whether a limit below names this Config. The obligation `config` shows that none is left."""
    return any_of(*[n >= LIMIT for n in (config.id, *config.voters)])


def _module_of(cls: type) -> str:
    return cls.__module__.rpartition(".")[2]


_BASES = Raft.__mro__[1:-1]
_STATE = _BASES[0].__name__ if len(_BASES) == 1 else "State"
"""An assumption is about this class, so the view has no say in which one it is."""
_OF_CHANGES = {
    "encoding": "Members.encode members_in Snapshot.members",
    "members": """Members.voters Members.old_voters Members.learners Members.next_voters
        Members.nodes Members.is_settled""",
    "batches": "",
    "quorums": "",
    "configurations": "",
    "latest_members": "",
    "change_members": """Raft.change_members Raft.change_members(learners)
        Raft.change_members(voters:Iterable[int]) Raft.change_members(learners:Iterable[int])""",
}
SCOPE = Scope(
    "ionian.impl.raft",
    __file__,
    covers="safety for any log, snapshot and bytes; torn writes; ReadIndex; leases",
    proved={
        **_OF_CHANGES,
        "config": " ".join(f"Config.{name}" for name in ("id", "voters", *OPTIONS, *_COMPUTED)),
        "new_storage": "MemoryStorage",
        "start": """Raft Raft(clock) Raft(applied) Storage.* MemoryStorage.hard_state
            MemoryStorage.snapshot MemoryStorage.first_index MemoryStorage.last_index
            MemoryStorage.term MemoryStorage.entries""",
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
        "keep_state": "",
        "tick": "Raft.tick",
        "campaign": "Raft.campaign",
        "time_passes": "",
        "rounding": "",
        "propose": "Raft.propose Raft.propose_batch",
        "read": "Raft.read",
        "transfer_leadership": "Raft.transfer_leadership",
        "report_snapshot": "Raft.report_snapshot",
        "status": """Raft.status Raft.entries Status.role Status.leader Status.current_term
            Status.last_index Status.last_term Status.commit_index Status.commit_term
            Status.applied_index Status.applied_members Status.followers
            FollowerStatus.match_index""",
        "out_of_turn": """Raft.has_ready Raft.snapshot_data Raft.members Raft.voters Raft.quorum
            Raft.is_member Raft.may_stop""",
    },
    assumptions=(
        Limit(
            "requirements 1 to 7, 10 and 11 of the contract; a storage like MemoryStorage",
            "[The caller's contract](../../impl/raft/__init__.py) lists the "
            "requirements. `StorageContract` tests a storage.",
        ),
        Limit(
            f"the caller sets no field of a node, and calls no method of {_STATE} (13)",
            "Only the modules of the core may call the methods of `State`.",
            """Raft.append Raft.become_follower Raft.begin_term Raft.commit_to Raft.quorum=
            Raft.reset_election_timer Raft.send Raft.send_after_write Raft.take_role
            Raft.become_follower(* Raft.take_role(* Raft.send(* Raft.send_after_write(*""",
            Excluded(functions="*:*.quorum="),
        ),
        Limit(
            "the same initial voters at all nodes, and distinct ids below 2^63 (13)",
            "Each node may list the voters in a different order.",
        ),
        Limit(
            "only this cluster's nodes send, if the members may change (5)",
            "With `dynamic_members`, or with members in its log or its snapshot, a node answers "
            "every valid id. The sender need not be a member.",
        ),
        Limit(
            "encoded members are read as they were written (tested)",
            "The proof does not model strings. The test covers each configuration of three ids, "
            "and some larger ones.",
        ),
        Limit(
            "leases: equal settings; clocks never go back, and keep within max_drift (12)",
            "A clock may begin anywhere within 2^41 ticks of 0, also after a restart, and may "
            "advance within a call. Only reads depend on it.",
        ),
        Limit(
            "leases: max_drift allows for rounding, which a test bounds by 0.01 ticks (12)",
            "Set `max_drift` at least 0.01 / `lease_ticks` above the true drift. The proof uses "
            "real numbers, and the code floats. A test shows that rounding moves a deadline by "
            "under 0.01 ticks, for times within 2^41 ticks of 0. Z3 shows that the margin covers "
            "this error.",
        ),
        *OF_THE_ENGINE,
    ),
    exclusions=(
        Limit(
            "liveness and timers",
            "The proof accepts a node that never answers, or whose timers or PreVote are wrong. "
            "The refinement tests look for such bugs.",
        ),
        Limit(
            "flow control",
            "The proof accepts a node that ignores `max_inflight` or `max_inflight_bytes`.",
        ),
        Limit(
            "some fields of Status",
            "The proof covers the role, the leader, the term, the last and the committed entry, "
            "what is applied, and each `match_index`. It claims nothing of the other fields.",
            """Status.first_index Status.stable_index Status.members Status.members_index
            Status.term_start Status.uncommitted_bytes Status.transfer_target
            FollowerStatus.next_index FollowerStatus.flow FollowerStatus.is_active""",
        ),
        Limit(
            "tracers",
            "The node has no tracer.",
            "Raft(tracer) TraceLines TraceLines(* TraceLines.*",
            Excluded(
                off={"tracer": None},
                holders=f"{_STATE} Raft",
                functions=f"{_module_of(TraceLines)}:* *:TraceLines.*",
            ),
        ),
        Limit(
            "the runtime",
            "`RaftHost`, `Replica`, `serve` and the compiled core are tested, not proved.",
        ),
        Limit(
            "comparing Entries",
            "No node uses the `==` or `repr` of `Entries`.",
            "Entries.__eq__*",
            Excluded(functions="*:Entries.__eq__ *:Entries.__repr__"),
        ),
        Limit(
            "repeated checks",
            "The slow check of a message runs only if the fast one has failed. So some of its "
            "branches, which do nothing, never run.",
            code=Excluded(checks=f"messages:* {_module_of(messages.AppendEntries)}:* *check*:*"),
        ),
        DEFENSIVE_CHECKS,
        PROPERTIES,
        THE_IMPORT,
    ),
    inner_class=_STATE,
    inputs=get_args(messages.Message),
)
CHANGES = Limit(
    "membership changes, and bytes that encode members",
    "No node joins or leaves, and no command or state begins like a configuration.",
    " ".join(_OF_CHANGES.values()),
)
FIXED_MEMBERS = replace(
    SCOPE,
    proved={kind: parts for kind, parts in SCOPE.proved.items() if kind not in _OF_CHANGES},
    exclusions=(CHANGES, *SCOPE.exclusions),
)
"""The scope of `--nodes` without `--membership-changes`."""
