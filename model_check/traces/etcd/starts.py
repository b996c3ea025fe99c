"""Explains the lines with which an etcd/raft node starts.

It may start for the first time, after a crash, or with founding members.
"""

from functools import partial

from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.members import pass_over_up_to
from ionian.model_check.traces.etcd.reasons import text
from ionian.model_check.traces.etcd.restarts import Restart, restarts
from ionian.model_check.traces.etcd.state import Phase, Replay, Way
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.language import State
from ionian.spec.raft_family.etcd_raft.records import Node


def ways_to_start(replay: Replay, event: Event, n: Node) -> list[Way]:
    """A node starts with any disk that a crash may have left.

    If some disk fits all of the node's first lines, the disks that do not are left out, because
    these lines would reject them. Disks that lead to the same state as an earlier one are left out,
    too: a finished write equals a write that was torn at its very end.
    """
    if replay.phases[n].boot == "off":
        return [partial(_start, replay, event, n, "start")]
    with replay.trial():
        pass_over_up_to(replay, n, event.commit)
        found = restarts(replay.cluster, replay.run, replay.position, n)
    likely = [restart for restart in found if restart.shown == 3]
    fitting: dict[State | None, Restart] = {}
    for restart in likely:
        with replay.trial():
            _come_back(replay, event, n, restart)
            fitting.setdefault(replay.run.state if len(likely) > 1 else None, restart)
    return [partial(_restart, replay, event, n, restart) for restart in fitting.values() or found]


def _start(replay: Replay, event: Event, n: Node, action: str) -> None:
    _start_shows(replay, event, n, action)
    replay.phases[n] = Phase(boot="restore")


def _restart(replay: Replay, event: Event, n: Node, restart: Restart) -> None:
    _come_back(replay, event, n, restart)
    _start(replay, event, n, restart.action)


def _come_back(replay: Replay, event: Event, n: Node, restart: Restart) -> None:
    pass_over_up_to(replay, n, event.commit)
    replay.persist(n, restart.done)
    if restart.vouched is not None:
        replay.take("vouch_for_commit", n, restart.vouched)
    replay.take(restart.action, n, *restart.arguments)


def _start_shows(replay: Replay, event: Event, n: Node, action: str) -> None:
    """Compare a start's line with the spec.

    The node shows its log and the end of its snapshot. It has not yet read anything else from its
    disk.
    """
    compacted = int(replay.run.peek("compacted", n))
    replay.shows(
        event,
        n,
        action,
        **{
            "state.term": 0,
            "state.vote": 0,
            "state.commit": compacted,
            "role": "StateFollower",
            "conf": ((), ()),
        },
    )


def boot(replay: Replay, event: Event, n: Node) -> None:
    """A node that starts reads its configuration, then the rest of its disk."""
    boot_phase = replay.phases[n].boot
    if boot_phase == "restore" and event.name == "ApplyConfChange":
        _start_shows(replay, event, n, "restart")
        incoming = replay.cluster.shown(replay.run.peek("config", n).incoming)
        if event.new_conf != incoming:
            why = (
                f"node {event.node} comes up with the voters {text(event.new_conf)}, "
                f"but its disk held {text(incoming)}"
            )
            raise TraceMismatch("restart", f"newconf == {text(incoming)}", why)
        replay.phases[n] = Phase(boot="begin")
    elif boot_phase == "begin" and event.name == "BecomeFollower":
        replay.shows(event, n, "restart")
        replay.phases[n] = Phase(
            boot="found" if _can_found(replay, n) else "", began=int(replay.run.peek("applied", n))
        )
    else:
        wanted = {"off": "InitState", "restore": "ApplyConfChange", "begin": "BecomeFollower"}[
            boot_phase
        ]
        why = (
            f"node {event.node} is {'not running' if boot_phase == 'off' else 'starting'}: "
            f"{wanted} must come before {event.name}"
        )
        raise TraceMismatch("restart", f"name == {wanted}", why)


def _can_found(replay: Replay, n: Node) -> bool:
    run = replay.run
    return (
        run.peek("term", n) == 0
        and len(run.peek("founding")) > 0
        and not run.peek("log", n)
        and run.peek("handling", n) is None
    )


def founds(replay: Replay, event: Event, n: Node) -> bool:
    """Whether a line belongs to the setup of a founding member."""
    boot_phase = replay.phases[n].boot
    if boot_phase == "founded":
        return event.name in ("BecomeFollower", "ApplyConfChange")
    return (
        boot_phase == "found"
        and event.name == "BecomeFollower"
        and event.term == 1
        and _can_found(replay, n)
    )


def found(replay: Replay, event: Event, n: Node) -> None:
    """A founding member begins its first term. Then it applies the founding members one by one."""
    phase, peers = replay.phases[n], replay.cluster.peers
    if phase.boot == "found":
        replay.take("found", n)
        replay.shows(event, n, "found", **{"state.commit": 0, "log": 0, "conf": ((), ())})
        replay.phases[n] = Phase(boot="founded")
        return
    known = tuple(sorted(peers[: phase.founding]))
    wanted = tuple(sorted(peers[: phase.founding + 1]))
    replay.shows(event, n, "found", conf=(known, ()))
    if event.name != "ApplyConfChange" or event.new_conf != wanted:
        why = (
            f"node {event.node} must apply the founding members one by one: "
            f"the next voters are {text(wanted)}"
        )
        raise TraceMismatch("found", f"newconf == {text(wanted)}", why)
    count = phase.founding + 1
    replay.phases[n] = Phase(boot="founded" if count < len(peers) else "", founding=count)
