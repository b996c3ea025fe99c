"""Compares `Raft.status()` with the node's log, its state machine, and its followers' replies."""

from collections.abc import Mapping

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import safety
from ionian.conformance.raft.refinement.mapping import ROLES, View
from ionian.conformance.raft.refinement.rules.members import Change
from ionian.impl.host import RaftHost
from ionian.impl.raft import FollowerStatus, Role, Status

STATUS = safety(
    "status", "`status()` shows the node's state, and what its followers have answered."
)


def check_status(
    host: RaftHost,
    view: View,
    change: Change,
    believed: Mapping[int, int],
    answers: Mapping[int, int],
) -> None:
    """Raise WrongEvent for a wrong field.

    For each follower of a leader, `believed` has the leader's matchIndex if it shows that
    (`peer_state.py`), and `answers` has the last entry that the follower has acknowledged.
    """
    assert host.node is not None, "the node is up"
    status = host.node.status()
    pairs: dict[str, tuple[object, object]] = {
        "role": (ROLES[status.role], view.role),
        "leader": (status.leader, host.node.leader),
        "current_term": (status.current_term, view.current_term),
        "commit_index": (status.commit_index, view.commit_index),
        "last_index": (status.last_index, view.last_index),
        "last_term": (status.last_term, view.last_term),
        "members": (status.members, change.members),
    }
    if host.writing is None and not host.has_work():
        storage = host.disk.storage
        pairs |= {
            "first_index": (status.first_index, storage.first_index()),
            "stable_index": (status.stable_index, storage.last_index()),
            "commit_term": (status.commit_term, storage.term(view.commit_index)),
            "applied_index": (status.applied_index, host.applied_index),
            "applied_members": (status.applied_members, host.applied_members),
        }
    for name, (found, wanted) in pairs.items():
        if found != wanted:
            raise WrongEvent(f"n{host.id}'s status has {name} {found}, and not {wanted}", STATUS)
    _check_followers(host, status)
    for n, follower in status.followers.items():
        if wrong := _wrong_progress(follower, status, believed.get(n), answers.get(n, 0)):
            raise WrongEvent(f"n{host.id}'s status has {follower} for n{n}, but {wrong}", STATUS)


def _check_followers(host: RaftHost, status: Status) -> None:
    """If the members change, a leader also tracks those that leave, and forgets who has left."""
    leads = status.role is Role.LEADER
    may_change = leads and host.config.dynamic_members
    wanted = {*status.members.nodes} - {host.id} if leads else set()
    shown = {*status.followers}
    if not (wanted <= shown if may_change else wanted == shown):
        raise WrongEvent(f"n{host.id}'s status has the followers {sorted(shown)}", STATUS)


def _wrong_progress(
    follower: FollowerStatus, status: Status, believed: int | None, answered: int
) -> str:
    """A leader that believes less than it has heard is only slow, so its status is not to blame."""
    if believed is not None and follower.match_index != believed:
        return f"its own matchIndex is {believed}"
    if believed is None and follower.match_index > answered:
        return f"that node has acknowledged only entry {answered}"
    if not follower.match_index < follower.next_index <= status.last_index + 1:
        return f"next_index must be above match_index, and at most {status.last_index + 1}"
    return ""
