"""Explains the lines of etcd/raft about messages, commits and Readys."""

from dataclasses import replace
from functools import partial
from typing import Any

from ionian.model_check.traces.etcd.elections import forget_before_vote
from ionian.model_check.traces.etcd.lines import Event, WireMessage
from ionian.model_check.traces.etcd.members import pass_over_up_to
from ionian.model_check.traces.etcd.reasons import never_sent, text
from ionian.model_check.traces.etcd.state import Replay, Way
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft_family.etcd_raft.records import Config, Kind, Message, Node, Progress

type Untraced = tuple[Any, ...]
"""A step that the library does not trace, taken before the line's own step:
the action and its arguments.
"""


def send_request(replay: Replay, event: Event, n: Node) -> None:
    """A leader sends entries, a heartbeat or a snapshot."""
    replay.settle(n)
    message = event.wire
    p = replay.cluster.nodes[message.target]
    replay.shows(event, n, "send_append")
    mark = replay.run.mark()
    if message.type == "MsgHeartbeat":
        replay.take(action := "send_heartbeat", n, p)
    elif message.type == "MsgSnap":
        pass_over_up_to(replay, n, message.entries)
        _reach_for_snapshot(replay, n, p)
        replay.take(action := "send_snapshot", n, p, Index(message.entries))
    else:
        own = int(replay.run.peek("match_index", n, n)), int(replay.run.peek("next_index", n, n))
        wanted = own if _names(replay.run.peek("config", n), n) else None
        if event.own_progress != wanted:
            why = (
                f"node {event.node}'s own match and next must be {text(wanted)}, "
                f"not {text(event.own_progress)}"
            )
            raise TraceMismatch("send_append", f"prop == {text(wanted)}", why)
        _reach_next(replay, n, p, message.index + 1)
        replay.take(action := "send_append", n, p, Index(message.index + message.entries))
    replay.made(event, mark, action)


def _names(config: Config, n: Node) -> bool:
    return (
        n in config.incoming
        or n in config.outgoing
        or n in config.learners
        or n in config.learners_next
    )


def _reach_next(replay: Replay, n: Node, p: Node, wanted: int) -> None:
    """Take an untraced report if the leader's nextIndex would otherwise not fit the message."""
    run = replay.run
    progress, following = run.peek("progress", n, p), run.peek("next_index", n, p)
    if progress == Progress.SNAPSHOT:
        arrived = (
            max(run.peek("pending_snapshot", n, p), run.peek("match_index", n, p)) + 1 == wanted
        )
        replay.take("report_snapshot", n, p, arrived)
    elif (
        progress == Progress.REPLICATE
        and following != wanted
        and run.peek("match_index", n, p) + 1 == wanted
    ):
        replay.take("report_unreachable", n, p)


def _reach_for_snapshot(replay: Replay, n: Node, p: Node) -> None:
    """Take an untraced report or compaction if the leader could otherwise not send a snapshot.

    A report is tried first, because it excludes fewer later steps.
    """
    run = replay.run
    progress = run.peek("progress", n, p)
    if progress == Progress.SNAPSHOT:
        # The snapshot was lost, or the entries after it have been compacted since.
        replay.take("report_snapshot", n, p, False)
    elif progress == Progress.REPLICATE and run.peek("compacted", n) < run.peek("next_index", n, p):
        replay.take("report_unreachable", n, p)
    needed = run.peek("next_index", n, p)
    if run.peek("compacted", n) < needed:
        replay.take("compact", n, needed)


def send_response(replay: Replay, event: Event, n: Node) -> None:
    """A follower replies to a MsgApp, a MsgHeartbeat or a MsgSnap."""
    message = event.wire
    m = replay.run.peek("handling", n)
    if m is not None and m.term < replay.run.peek("term", n):
        action = "answer_stale"
    elif message.type == "MsgHeartbeatResp":
        action = "answer_heartbeat"
    else:
        action = "answer_snapshot" if m is not None and m.kind == Kind.SNAPSHOT else "answer_append"
    replay.send(event, action, n)


def ways_to_receive(replay: Replay, event: Event, n: Node) -> list[Way]:
    """A node receives a message.

    Before that, a leader may have learned that its MsgApp was lost, or may have compacted its log.
    """
    return [
        partial(_receive, replay, event, n, before)
        for before in ((), *_untraced_before(replay, event, n))
    ]


def _untraced_before(replay: Replay, event: Event, n: Node) -> list[Untraced]:
    """The untraced steps that may come before an acknowledgement.

    They are inferred from the leader's next MsgApp to the same member.
    """
    m, run = event.wire, replay.run
    if m.type != "MsgAppResp" or m.reject or m.source == event.node:
        return []
    p = replay.cluster.nodes[m.source]
    progress = run.peek("progress", n, p)
    if progress == Progress.REPLICATE and run.peek("next_index", n, p) > m.index + 1:
        sent = replay.cluster.next_append(replay.position, m.source)
        if sent is not None and sent.index == m.index:
            # The leader sends again from the acknowledged entry on, though it had sent more: its
            # application has reported a lost message.
            return [("report_unreachable", n, p)]
    if progress == Progress.SNAPSHOT and run.peek("pending_snapshot", n, p) > m.index >= run.peek(
        "compacted", n
    ):
        sent = replay.cluster.next_append(replay.position, m.source)
        if sent is None or sent.index != m.index:
            # The leader does not continue from the acknowledged entry: it had already compacted the
            # entries after it.
            return [("compact", n, Index(m.index + 1))]
    return []


def _receive(replay: Replay, event: Event, n: Node, before: Untraced) -> None:
    replay.settle(n)
    if before:
        replay.take(*before)
    replay.shows(event, n, "receive")
    message = event.wire
    if message.target != event.node:
        raise TraceMismatch(
            "receive",
            "m.target == n",
            f"node {event.node} must not receive a message to node {message.target}",
        )
    forget_before_vote(replay, event, n)
    _report_before_recount(replay, event, n)
    known = replay.sent.get(message, [])
    for m in known:
        if _arrives(replay, n, m):
            return
        if (
            m.source != n
            and m in replay.run.peek("queued")
            and replay.hands_out_before_its_line(m.source)
            and _arrives(replay, n, m)
        ):
            return
    if known:
        replay.take("receive", n, known[0])
    later = _later_snapshot(replay, message)
    if later is None or not _arrives(replay, n, later):
        raise TraceMismatch(
            "receive",
            "m in self.network",
            "" if replay.quiet else never_sent(replay.cluster, replay.position, message),
        )


def _later_snapshot(replay: Replay, message: WireMessage) -> Message | None:
    """A snapshot that the sender's application sent in place of the library's.

    It covers all entries that the application had applied.
    """
    if message.type != "MsgSnap":
        return None
    run, p = replay.run, replay.cluster.nodes[message.source]
    pass_over_up_to(replay, p, message.entries)
    mark = run.mark()
    replaced = [
        m
        for sent, known in replay.sent.items()
        if replace(message, entries=sent.entries) == sent
        for m in known
    ]
    if not any(run.take("send_later_snapshot", p, m, Index(message.entries)) for m in replaced):
        return None
    later: Message = run.put(mark)[-1][2]
    replay.sent[message] = [*replay.sent.get(message, []), later]
    return later


def _arrives(replay: Replay, n: Node, m: Message) -> bool:
    """Receive a message. If it had to wait for the sender's disk, the write is finished first."""
    if replay.run.take("receive", n, m):
        return True
    slots = [int(h.slot) for h in replay.run.peek("held") if h.message == m]
    if not slots:
        return False
    mark = replay.run.mark()
    replay.persist(m.source, min(slots))
    if replay.run.take("receive", n, m):
        return True
    replay.run.back(mark)
    return False


def _report_before_recount(replay: Replay, event: Event, n: Node) -> None:
    """Take an untraced report if a leader tries to commit after a redundant acknowledgement."""
    message = event.wire
    p = replay.cluster.nodes[message.source]
    if (
        message.type != "MsgAppResp"
        or message.reject
        or p == n
        or replay.run.peek("match_index", n, p) != message.index
    ):
        return
    following = replay.following()
    if following is None or following.name != "Commit":
        return
    if replay.run.peek("progress", n, p) == Progress.REPLICATE:
        replay.take("report_unreachable", n, p)
    elif replay.run.peek("progress", n, p) == Progress.SNAPSHOT:
        replay.take("report_snapshot", n, p, True)


def commit(replay: Replay, event: Event, n: Node) -> None:
    """A leader looks for committed entries."""
    if event.commit > replay.run.peek("commit", n):
        replay.take("advance_commit", n, Index(event.commit))
    else:
        replay.take("keep_commit", n)
    replay.shows(event, n, "advance_commit")


def ready(replay: Replay, event: Event, n: Node) -> None:
    """A node hands out entries and state to write, messages to send, and entries to apply."""
    if replay.phases[n].handed_out:
        replay.shows(event, n, "ready")
        replay.now(n, handed_out=False)
        return
    replay.settle(n)
    replay.shows(event, n, "ready")
    replay.take("ready", n)
