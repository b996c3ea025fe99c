"""Explains the lines of etcd/raft about proposals.

The library logs each proposal before it appends the batch, and an acknowledgement after it.
"""

from functools import partial

from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.members import pass_over
from ionian.model_check.traces.etcd.state import Proposal, Replay, Way
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.raft_family.etcd_raft.records import Node

_UNTRACED: tuple[tuple[str, int], ...] = ()
"""An untraced change that names no node:
it ends a joint configuration, or only updates what the cluster stores about a node.
"""


def accept(replay: Replay, event: Event, n: Node) -> None:
    """Check that a proposal can be appended, and keep it until its batch is complete.

    Its line comes before the batch is appended.
    """
    item = event.changes if event.name == "ChangeConf" else None
    batch = replay.phases[n].batch
    if not batch and not replay.run.peek("opening", n):
        replay.settle(n)
    if item is not None and None in batch:
        # The lines of changes come first in a batch.
        replay.drop_batch(n)
    replay.shows(event, n, "propose")
    first, *_ = [
        _propose(replay, n, proposal, False)
        for proposal in (*(c for c in batch if c is not None and item is not None), item)
    ]
    replay.run.back(first)
    replay.now(n, batch=(*batch, item))


def ways_to_append(replay: Replay, event: Event, n: Node) -> list[Way]:
    """A leader appends the proposals that it accepted, and acknowledges them to itself.

    The lines do not show the position of a change in its batch, nor whether a change with one part
    is joint. The leader may also have dropped a change because too many entries were uncommitted. A
    batch has at most one change, because the next change must wait for it.
    """
    batch = replay.phases[n].batch
    changes: list[Proposal] = [c for c in batch if c is not None]
    commands = [c for c in batch if c is None]
    untraced = event.log - len(replay.run.peek("log", n)) - len(batch)
    if changes and untraced == -len(changes):
        return [partial(_append_without_changes, replay, event, n)]
    if untraced == 1 and not changes:
        changes = [_UNTRACED]
    if len(changes) != 1 or untraced not in (0, 1):
        return [partial(_append, replay, event, n, batch, False)]
    change = changes[0] or _UNTRACED
    return [
        partial(_append, replay, event, n, (*commands[:at], change, *commands[at:]), joint)
        for joint in replay.cluster.joint_or_not(change, n, replay.position)
        for at in range(len(commands) + 1)
    ]


def _append_without_changes(replay: Replay, event: Event, n: Node) -> None:
    commands = tuple(c for c in replay.phases[n].batch if c is None)
    replay.now(n, batch=tuple(c for c in replay.phases[n].batch if c is not None))
    replay.drop_batch(n)
    _append(replay, event, n, commands, False)


def _append(
    replay: Replay, event: Event, n: Node, batch: tuple[Proposal, ...], joint: bool
) -> None:
    if not batch and event.log == len(replay.run.peek("log", n)):
        why = (
            f"node {event.node} must not acknowledge entry {event.log} to itself again: "
            "it has appended nothing since"
        )
        raise TraceMismatch("acknowledge", f"log > {event.log}", why)
    replay.now(n, batch=())
    if replay.run.peek("handling", n) is not None:
        replay.settle(n)
    for item in batch:
        _propose(replay, n, item, joint)
    replay.send(event, "acknowledge", n)


def _propose(replay: Replay, n: Node, item: Proposal, joint: bool) -> int:
    """Append a proposal.

    Returns the mark after the changes that this step needs applied, and before the proposal itself.
    """
    if item is None:
        mark = replay.run.mark()
        replay.take("propose", n)
        return mark
    if item == _UNTRACED and not joint and replay.run.peek("config", n).outgoing:
        return pass_over(replay, n, "propose_leave", n)
    change = replay.cluster.change(item, joint)
    return pass_over(
        replay, n, "propose_change", n, change.voters, change.learners, change.removed, change.joint
    )
