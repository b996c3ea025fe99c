"""A real replica loses power before each write, sync and rename, or that call fails.

Killing a process loses no unsynced data, so `ionian run raft --real` cannot find these bugs.
"""

import asyncio
from contextlib import ExitStack, suppress
from random import Random

import pytest

from ionian import DiskError, OutcomeUnknown, Stopped
from ionian.impl.raft import members_in
from ionian.impl.raft.messages import AppendReply, RequestVote, VoteReply
from ionian.service.replica.disk import snapshots
from ionian.service.replica.machine.entries import decode_batch
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.node.startup import read_folder
from ionian.service.replica.member.snapshots import compaction
from ionian.service.replica.network import frames
from tests.service.replica.clusters import Journal, items, until, with_cluster
from tests.service.replica.power import Power, fill

pytestmark = pytest.mark.needs("replicas")


def command(number):
    return f"{number:04}" * 200


def outcomes(power):
    """Each distinct folder, with the last moment that can leave it."""
    power.note("the end")
    random = Random(0)
    found = {
        frozenset(left.items()): moment
        for moment in power.moments
        for left in moment.outcomes(random)
    }
    return [(dict(left), moment) for left, moment in found.items()]


async def lone_node_loses_power(cluster, patch):
    answered = []
    power = Power(cluster.folder(1), lambda: len(answered))
    power.install(patch)
    for _ in range(2):
        replica = await cluster.start(1, members=None, snapshot_bytes=2000)
        first = replica.status().snapshot_index
        after_snapshot = 0
        while after_snapshot < 2:
            answered.append(await replica.submit(command(len(answered))))
            power.note("an answer")
            after_snapshot += replica.status().snapshot_index > first
            await asyncio.sleep(0.01)
        await cluster.kill(1)
    for left, moment in outcomes(power):
        replica = await cluster.start(1, members=None, folder=fill(cluster.folder("left"), left))
        found = await replica.read(items)
        assert found == list(map(command, range(len(found))))
        assert len(found) >= moment.promised, f"lost before {moment.call}"
        await cluster.kill(1)
        assert recover(cluster.folder("left"))[1] == found
    assert {"write", "sync", "rename", "truncate"} <= {moment.call for moment in power.moments}


def recover(path):
    """The storage, and the commands of its snapshot and its whole log."""
    with ExitStack() as opened:
        storage = read_folder(path, opened).storage
    sessions = Sessions(Journal(), 0, 0, None)
    if storage.snapshot():
        sessions.restore(snapshots.parts_of(path / storage.snapshot().state.decode()))
    for entry in storage.entries(storage.first_index(), storage.last_index()).commands:
        if entry and not members_in(entry):
            list(sessions.apply(decode_batch(entry)))
    return storage, sessions.machine.items


async def follower_loses_power(cluster, patch):
    """Node 4 gets a snapshot and entries, leads, and votes. Its messages are its promises."""
    sent = []
    power = Power(cluster.folder(4), lambda: list(sent))
    from_message = frames.from_message

    def watched(message):
        if message.sender == 4 and not getattr(message, "pre_vote", False):
            sent.append(message)
            power.note("a message")
        return from_message(message)

    power.install(patch)
    patch.setattr(frames, "from_message", watched)
    leader = await cluster.start(1, members={1: cluster.addresses[1]}, snapshot_bytes=2000)
    for number in range(4):
        await leader.submit(command(number))
    await until(lambda: leader.status().snapshot_index)
    follower = await cluster.start(4, snapshot_bytes=2000)
    await leader.add_member(4, cluster.addresses[4])
    for number in range(4, 10):
        await follower.submit(command(number))
    await follower.transfer_leadership(4)
    await follower.transfer_leadership(1)
    await cluster.kill(1, 4)
    for left, moment in outcomes(power):
        storage, found = recover(fill(cluster.folder("left"), left))
        assert found == list(map(command, range(len(found))))
        for message in moment.promised:
            assert is_kept(message, storage), f"lost before {moment.call}: {message}"
    assert {AppendReply, RequestVote, VoteReply} <= set(map(type, sent))


def is_kept(message, storage):
    state = storage.hard_state()
    if type(message) is AppendReply:
        return state.current_term >= message.term and storage.last_index() >= message.match_index
    if type(message) is RequestVote or (type(message) is VoteReply and message.vote_granted):
        chosen = message.sender if type(message) is RequestVote else message.receiver
        return state.current_term > message.term or (state.current_term, state.voted_for) == (
            message.term,
            chosen,
        )
    return True


@pytest.mark.inside
@pytest.mark.parametrize("scenario", [lone_node_loses_power, follower_loses_power])
@with_cluster
async def test_no_promise_is_lost(cluster, monkeypatch, scenario):
    await scenario(cluster, monkeypatch)


async def disk_gets_full(cluster, patch):
    """A node stops, unless it could only not delete a file, or not write a routine snapshot."""
    warnings = []
    patch.setattr(compaction.logger, "warning", lambda text, *_: warnings.append(text))

    def may_continue():
        skipped_a_snapshot = any("no snapshot was taken" in text for text in warnings)
        return skipped_a_snapshot or power.moments[failing - 1].call == "delete"

    for failing in range(1, 40):
        warnings.clear()
        folder, answered = cluster.folder(f"full-{failing}"), 0
        power = Power(folder, fails_at=failing)
        power.install(patch)
        with suppress(DiskError, Stopped, OutcomeUnknown):
            replica = await cluster.start(1, members=None, folder=folder, snapshot_bytes=1000)
            while len(power.moments) < failing + 30:
                answered = await replica.submit(command(answered))
            assert may_continue(), "lost an error"
        if 1 in cluster and not may_continue():
            with pytest.raises(DiskError, match="No space left|disk full"):
                await cluster.pop(1).wait_stopped()
        await cluster.kill(*cluster)
        replica = await cluster.start(1, members=None, folder=folder)
        found = await replica.read(items)
        assert found in [list(map(command, range(n))) for n in (answered, answered + 1)]
        await cluster.kill(1)
        power.note("the end")
        assert (
            recover(fill(cluster.folder("left"), next(power.moments[-1].outcomes(None))))[1]
            == found
        )


@pytest.mark.inside
@with_cluster
async def test_a_full_disk_at_any_call_loses_nothing(cluster, monkeypatch):
    await disk_gets_full(cluster, monkeypatch)
