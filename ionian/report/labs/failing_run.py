"""Repeats a failing run, and describes each event with what it has changed and printed."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, cast

from ionian.conformance.labs.runs import LabCluster
from ionian.conformance.labs.solution import place_of_function
from ionian.conformance.oracles.describe import node_names
from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.scenarios.outcome import Failure
from ionian.report.labs.rules import reason_for

_TIMERS = {"on_election_timeout": "election timeout", "on_heartbeat_timeout": "heartbeat timeout"}


@dataclass
class Event:
    """An event in words."""

    summary: str
    sent: list[str]
    printed: list[str]


@dataclass
class FailingRun:
    """The events, and the states that explain the failure."""

    events: list[Event] = field(default_factory=list)
    states: list[str] = field(default_factory=list)
    handler: str = ""
    """The handler of the last event, with its place."""
    remark: str = ""


def repeated(failure: Failure) -> FailingRun:
    """Lost messages and idle ticks are left out."""
    run, error = FailingRun(), failure.error
    if not failure.play.moves:
        return run  # the nodes do not start
    cluster = cast("LabCluster", failure.play.cluster())
    for move in error.calls if isinstance(error, Stuck) else failure.play.moves:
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
        run.events.append(Event(summary, [*_sent(cluster)], printed))
        run.states = [f"n{n} before that event: {_fields(before)}"] if before else []
        run.handler = f"{place_of_function(handler)}, in {name}" if handler and before else ""
    if isinstance(error, Stuck):
        run.states = [f"n{n}: {_fields(cluster.state_of(n)) or 'down'}" for n in cluster.ids]
        run.handler = ""
    run.remark = cluster.remark(reason_for(error).rule)
    return run


def _action(cluster: LabCluster, move: Move, message: Any, handler: str) -> str:
    match move:
        case "deliver" | "redeliver", sender, *_ if message is not None:
            return f"gets n{sender}'s {cluster.describe(message)}"
        case "tick", _:
            return f"has its {_TIMERS.get(handler, 'timeout')}"
        case "propose", _, *given:
            request = given[0] if given else f"command {cluster.requests}"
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
