"""Lists the possible explanations of each line of etcd/raft.

A line has one, or several if the trace does not show what happened.

Untraced actions of the library are steps of the spec. They are taken when a line needs them. Most
can be taken late without loss, because nothing depends on them earlier. A write is finished when a
message that waited for it arrives. A leader drops entries when it sends a snapshot instead of them.
It learns of a lost message when it sends again.
"""

from collections.abc import Callable
from functools import partial
from typing import Any

from ionian.model_check.traces.etcd import batches, elections, members, replication, starts
from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.state import Replay, Way
from ionian.spec.raft_family.etcd_raft.records import Node, Role

_ONE_WAY: dict[str, Callable[[Replay, Event, Node], None]] = {
    "BecomeFollower": elections.become_follower,
    "BecomeCandidate": elections.become_candidate,
    "BecomeLeader": elections.become_leader,
    "SendRequestVoteRequest": elections.send_request,
    "SendRequestVoteResponse": elections.send_response,
    "SendAppendEntriesRequest": replication.send_request,
    "SendAppendEntriesResponse": replication.send_response,
    "Commit": replication.commit,
    "Ready": replication.ready,
    "Replicate": batches.accept,
    "ChangeConf": batches.accept,
}


def ways(replay: Replay, event: Event, n: Node) -> list[Way]:
    """The possible explanations of a line, likelier ones first."""
    if event.name != "InitState" and not replay.runs(n):
        return [partial(starts.boot, replay, event, n)]
    if starts.founds(replay, event, n):
        return [partial(starts.found, replay, event, n)]
    found = _of_running(replay, event, n)
    if event.role == "StatePreCandidate" and replay.run.peek("role", n) != Role.PRE_CANDIDATE:
        return [partial(_as_pre_candidate, replay, n, way.func, *way.args) for way in found]
    return found


def _of_running(replay: Replay, event: Event, n: Node) -> list[Way]:
    if event.name == "SendAppendEntriesResponse" and event.wire.target == event.node:
        return batches.ways_to_append(replay, event, n)
    if event.name == "InitState":
        return starts.ways_to_start(replay, event, n)
    if event.name == "ApplyConfChange":
        return members.ways_to_apply(replay, event, n)
    if event.name.startswith("Receive"):
        return replication.ways_to_receive(replay, event, n)
    return [partial(_ONE_WAY[event.name], replay, event, n)]


def _as_pre_candidate(
    replay: Replay, n: Node, explain: Callable[..., None], *arguments: Any
) -> None:
    """Explain a line after the node has become pre-candidate, which has no line of its own."""
    elections.become_pre_candidate(replay, n)
    explain(*arguments)
