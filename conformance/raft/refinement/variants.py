"""What Raft offers to its variants: two specs, its messages, and the steps that are reserved."""

from contextlib import suppress

from ionian.conformance.mappings.core import Core
from ionian.conformance.mappings.set_syntax import majority_of
from ionian.conformance.mappings.variants import Variant, last_read
from ionian.conformance.raft.refinement import shipped_mapping
from ionian.impl import raft
from ionian.impl.raft import messages
from ionian.language import ir
from ionian.spec.raft import Node
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.durable_raft import DurableRaft

_OF_THE_ENVIRONMENT = frozenset({
    *("begin_write", "write_hard_state", "write_log", "finish_write", "compact"),
    *("restart", "recall_snapshot", "lose_unwritten"),
    *("vote_in_silence", "store_in_silence", "restore_in_silence"),
    *("bootstrap", "client_request", "change_members"),
    *("begin_read", "confirm_read", "answer_read", "read_by_lease"),
    *("let_time_pass", "begin_lease_wait", "expire_lease"),
})  # fmt: skip
"""A mapping that took `write_log` early could get a node proved that counts an unwritten entry."""
TAKEN_BY_CHECKERS = _OF_THE_ENVIRONMENT | {
    *("timeout", "adopt_term", "abdicate", "become_leader"),
    *("handle_request_vote", "handle_vote_reply", "handle_append_entries", "handle_append_reply"),
    *("choose_next_index", "append_entries", "send_snapshot", "acknowledge_committed"),
    *("advance_commit", "forget_follower", "send_probe", "answer_probe"),
}  # fmt: skip
"""The actions for which the tests and the proof choose steps by themselves. All others are new."""
_THE_SPECS_ROLE = (
    "in a mapping, `node.role` is the spec's role; import Role from ionian.spec.raft instead"
)
_EXACT = (
    *("current_term", "voted_for", "role", "log", "commit_index", "match_index", "counted"),
    *("ready_term", "ready_vote", "ready_log", "ready_commit", "unchanged", "written"),
    *("disk_term", "disk_vote", "disk_log", "snapshot_index", "votes_granted"),
)
"""The shipped variables that a clause may read. The proof does not track the others exactly."""
_IS_QUORUM = (
    f"{majority_of('node.members.voters')} "
    f"and (not node.members.old_voters or {majority_of('node.members.old_voters')})"
)
"""Between two calls, the node's configuration is also the spec's."""


def _examples() -> dict[str, object]:
    """Objects of the code, to check the names of fields. A broken constructor is reported later."""
    found: dict[str, object] = {}
    with suppress(Exception):
        found["node"] = raft.Raft(raft.Config(1, (1, 2, 3)), raft.MemoryStorage(), lambda _: 0)
        found["followers"] = _new_leader().progress[2]
    return found


def _new_leader() -> raft.Raft:
    """Only a leader has an example of what a node knows about a follower."""
    config = raft.Config(1, (1, 2), pre_vote=False)
    node = raft.Raft(config, raft.MemoryStorage(), lambda _: 0)
    for _ in range(config.election_ticks):
        node.tick()
    node.ready()
    node.advance()
    node.step(messages.VoteReply(node.current_term, 2, 1, True, False))
    return node


def _check_quorums(spec: ir.ProtocolIR) -> None:
    """Each kind of quorum is a majority in the code, and three of those need no common member."""
    if any(len(group) > 2 for group in spec.meetings):
        problem = "the code's quorums are majorities, so only any two of them intersect"
        raise spec.place.error(f"{problem}; list only pairs in `meeting_quorums`")


CORE = Core(
    name="raft",
    tested=DeployedRaft,
    tested_name="deployed-raft",
    proved=DurableRaft,
    proved_name="durable-raft",
    nodes=Node,
    messages=messages.Message,
    examples=_examples,
    example="examples/follower_commit/variant.py",
    rebases=True,
    shipped_mapping=shipped_mapping,
    reserved_actions=_OF_THE_ENVIRONMENT,
    inexact={each.name for each in DurableRaft.ir.variables} - {*_EXACT},
    refused={raft.Role: _THE_SPECS_ROLE},
    quorum_tests={
        "node.voters.is_quorum(S)": _IS_QUORUM,
        "spec.has_quorum(node.id, S)": _IS_QUORUM,
    },
    quorum_helpers={"spec.has_quorum(node.id, S)": "has_quorum"},
    check=_check_quorums,
)


def load_variant(file: str) -> Variant:
    """A variant of Raft as it was last read, or the shipped spec for "". Raises IonianError."""
    return last_read(CORE, file)
