"""Lists the possible explanations of each line of etcd/raft: one, or several if the trace does not show what happened.

Untraced actions of the library are steps of the spec. They are taken when a line needs them. Most can be taken late without loss, because nothing
depends on them earlier. A write is finished when a message that waited for it arrives. A leader drops entries when it
sends a snapshot instead of them. It learns of a lost message when it sends again.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from model_check.traces.etcd import batches as etcd_batches
from model_check.traces.etcd import elections as etcd_elections
from model_check.traces.etcd import members as etcd_members
from model_check.traces.etcd import replication as etcd_replication
from model_check.traces.etcd import starts as etcd_starts
from model_check.traces.etcd.lines import Event
from model_check.traces.etcd.state import Replay, Way
from spec.etcd_raft.records import Node, Role

_WAYS: dict[str, Callable[[Replay, Event, Node], list[Way]]] = {
    "InitState": etcd_starts.ways_to_start,
    "ApplyConfChange": etcd_members.ways_to_apply,
    "ReceiveAppendEntriesRequest": etcd_replication.ways_to_receive,
    "ReceiveAppendEntriesResponse": etcd_replication.ways_to_receive,
    "ReceiveRequestVoteRequest": etcd_replication.ways_to_receive,
    "ReceiveRequestVoteResponse": etcd_replication.ways_to_receive,
}
_ONE_WAY: dict[str, Callable[[Replay, Event, Node], None]] = {
    "BecomeFollower": etcd_elections.become_follower,
    "BecomeCandidate": etcd_elections.become_candidate,
    "BecomeLeader": etcd_elections.become_leader,
    "SendRequestVoteRequest": etcd_elections.send_request,
    "SendRequestVoteResponse": etcd_elections.send_response,
    "SendAppendEntriesRequest": etcd_replication.send_request,
    "SendAppendEntriesResponse": etcd_replication.send_response,
    "Commit": etcd_replication.commit,
    "Ready": etcd_replication.ready,
    "Replicate": etcd_batches.replicate,
    "ChangeConf": etcd_batches.change_conf,
}


def ways(replay: Replay, event: Event, n: Node) -> list[Way]:
    """The possible explanations of a line, likelier ones first."""
    if event.name != "InitState" and not replay.runs(n):
        return [partial(etcd_starts.boot, replay, event, n)]
    if etcd_starts.founds(replay, event, n):
        return [partial(etcd_starts.found, replay, event, n)]
    found = _of_running(replay, event, n)
    if event.role == "StatePreCandidate" and replay.run.peek("role", n) != Role.PRE_CANDIDATE:
        return [partial(_after_standing, replay, n, way.func, *way.args) for way in found]
    return found


def _of_running(replay: Replay, event: Event, n: Node) -> list[Way]:
    if event.name == "SendAppendEntriesResponse" and event.wire.target == event.node:
        return etcd_batches.ways_to_append(replay, event, n)
    several = _WAYS.get(event.name)
    if several is not None:
        return several(replay, event, n)
    return [partial(_ONE_WAY[event.name], replay, event, n)]


def _after_standing(replay: Replay, n: Node, explain: Callable[..., None], *arguments: Any) -> None:
    """Explain a line after the node has become pre-candidate, which has no line of its own."""
    etcd_elections.stand(replay, n)
    explain(*arguments)
