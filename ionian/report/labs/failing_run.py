"""Repeats a failing run, and describes each event with what it has changed and printed."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, cast

from ionian.conformance.labs.runs import LabCluster
from ionian.conformance.labs.solution import place_of_function
from ionian.conformance.oracles.describe import node_names
from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.replay import Play
from ionian.model_check.shared.words.wording import listed
from ionian.report.labs.places import conditions_in, traced
from ionian.report.labs.rules import reason_for

_TIMERS = {"on_election_timeout": "election timeout", "on_heartbeat_timeout": "heartbeat timeout"}
_PERSISTENT = ("current_term", "voted_for", "log")
"""The fields that a student of Raft must save. The Paxos lab saves its fields itself."""
_OUTBOXES = {
    "raft": ("outbox",),
    "paxos": ("promises_to_send", "votes_to_send", "prepares_to_send", "accepts_to_send"),
}


@dataclass
class Event:
    """An event in words."""

    summary: str
    sent: list[str]
    printed: list[str]
    node: int = field(default=0, kw_only=True)
    call: int = field(default=0, kw_only=True)
    """Its position among the cluster's calls, from 1 on."""
    changes: dict[str, str] = field(default_factory=dict, kw_only=True)
    """The new values of the node's fields."""
    states: dict[int, dict[str, str]] = field(default_factory=dict, kw_only=True)
    """The fields of all nodes afterwards."""


@dataclass
class FailingRun:
    """The events, and the states that explain the failure."""

    events: list[Event] = field(default_factory=list)
    states: list[str] = field(default_factory=list)
    handler: str = ""
    """The handler of the last event, with its place."""
    remark: str = ""
    places: list[str] = field(default_factory=list, kw_only=True)
    """The student's lines that are behind the last event, each with what it has done."""


def repeated(failure: Failure, files: Collection[str] = ()) -> FailingRun:
    """Lost messages and idle ticks are left out. `files` are those of the student."""
    run, error = FailingRun(), failure.error
    if not failure.play.moves:
        return run  # the nodes do not start
    cluster = cast("LabCluster", failure.play.cluster())
    changes: dict[str, str] = {}
    for call, move in enumerate(error.calls if isinstance(error, Stuck) else failure.play.moves, 1):
        n = move[2] if move[0] in ("deliver", "redeliver") else move[1]
        before, message = cluster.state_of(n), None
        cluster.produced.clear()
        cluster.transcript.clear()
        with suppress(Exception):  # the expected failure
            message = cluster.message_of(move)
            cluster.call([move])
        handler = cluster.handler_of(n)
        name = getattr(handler, "__name__", "")
        if move[0] == "lose" or (move[0] == "tick" and not handler and not cluster.produced):
            continue
        changes = {k: v for k, v in cluster.state_of(n).items() if before.get(k) != v}
        what = f"n{n} {_action(cluster, move, message, name)}"
        summary = f"{what} -> {_fields(changes)}" if changes else what
        printed = [f"prints: {line.partition(': ')[2]}" for line in cluster.transcript]
        event = Event(summary, [*_sent(cluster)], printed, node=n, call=call, changes=changes)
        event.states = {node: cluster.state_of(node) for node in cluster.ids}
        run.events.append(event)
        run.states = [f"n{n} before that event: {_fields(before)}"] if before else []
        run.handler = f"{place_of_function(handler)}, in {name}" if handler and before else ""
    if isinstance(error, Stuck):
        run.states = [f"n{n}: {_fields(cluster.state_of(n)) or 'down'}" for n in cluster.ids]
        run.handler = ""
    run.remark = cluster.remark(reason_for(error).rule)
    if run.handler and isinstance(error, RefinementViolation):
        lists = _OUTBOXES[cluster.stages[0].lab] if run.events[-1].sent else ()
        run.places = _places(failure.play, files, run.events[-1].node, [*changes, *lists])
    elif isinstance(error, RefinementViolation) and failure.play.moves[-1][0] == "restart":
        run.places = [*_lost_writes(failure.play, files, run.events)]
    return run


def _places(play: Play, files: Collection[str], n: int, names: list[str]) -> list[str]:
    facts: dict[str, list[str]] = {}
    conditions = []
    for name in names:
        execution = traced(play, len(play.moves), files, n, name)
        conditions = conditions_in(execution)
        if line := execution.change:
            is_sent = any(name in lists for lists in _OUTBOXES.values())
            # The skeleton's own `send` appends the message.
            place = str(line.caller or line if is_sent else line)
            facts.setdefault(place, []).append("sent the message" if is_sent else f"set {name}")
    return [*(f"{place}, {listed(done)}" for place, done in facts.items()), *conditions]


def _lost_writes(play: Play, files: Collection[str], events: list[Event]) -> Iterator[str]:
    """For a run that ends with a restart: the lines that had set the fields which it lacks."""
    *earlier, restart = events
    n = restart.node
    for name in _PERSISTENT:
        writes = [event for event in earlier if event.node == n and name in event.changes]
        is_lost = writes and writes[-1].changes[name] != restart.changes.get(name)
        if is_lost and (line := traced(play, writes[-1].call, files, n, name).change):
            yield f"{line}, set {name}, which the restart has lost"


def _action(cluster: LabCluster, move: Move, message: Any, handler: str) -> str:
    match move:
        case "deliver" | "redeliver", sender, *_ if message is not None:
            return f"gets n{sender}'s {cluster.describe(message)}"
        case "tick", _:
            return f"has its {_TIMERS.get(handler, 'timeout')}"
        case "propose", _, *given:
            request = given[0] if given else f"command {cluster.requests}"
            if given and cluster.stages[0].lab == "raft":
                request = given[0].decode()
            return f"gets {request!r} from a client"
        case "crash", *_:
            return "crashes"
        case "restart", _:
            return "restarts"
    return "acts differently when the run is repeated"


def _sent(cluster: LabCluster) -> Iterator[str]:
    receivers: dict[str, list[int]] = {}
    for message in cluster.produced:
        receivers.setdefault(cluster.describe(message), []).append(message.receiver)
    for described, nodes in receivers.items():
        yield f"sends {described} to {node_names(nodes)}"


def _fields(state: dict[str, str]) -> str:
    return ", ".join(f"{name}={value}" for name, value in state.items())
