"""Bad bytes, TLS, limits, and snapshots whose transfer goes wrong."""

import asyncio
import struct
from contextlib import closing, suppress
from random import Random
from zlib import crc32

import pytest
import trustme
from msgspec import msgpack

from ionian import TLS
from ionian.service.replica.network import connection, frames, listener
from ionian.service.replica.network.connection import Connection
from ionian.service.replica.network.endpoints import Endpoints
from tests.service.replica.clusters import PATIENCE, items, until, with_cluster

PREAMBLE = b"IONIAN\1\0"


def framed(value):
    data = value if isinstance(value, bytes) else msgpack.encode(value)
    return struct.pack("<II", len(data), crc32(data)) + data


async def answer_to(address, data, ssl=None):
    """All that comes back until the node closes the connection."""
    with suppress(OSError):
        reader, writer = await asyncio.open_connection(*address.split(":"), ssl=ssl)
        with closing(writer):
            writer.write(data)
            return await reader.read()
    return b""


@pytest.fixture
def _no_wait_for_objections(monkeypatch):
    """A lone node with a long election timeout would begin with a pause of seconds."""
    monkeypatch.setattr("ionian.service.replica.member.node.driver._MAX_OBJECTION_WAIT", 0)


@pytest.mark.usefixtures("_no_wait_for_objections")
@with_cluster
async def test_bad_bytes_close_their_connection_and_nothing_else(cluster):
    # No timeout helps.
    await cluster.start(1, members={1: cluster.addresses[1]}, election_timeout=1000)
    admission = (await cluster.start(4))._driver.admission
    await cluster.kill(4)
    greeted = PREAMBLE + framed(admission.handshake(1))
    transfer = PREAMBLE + framed(admission.handshake(1, for_snapshot=True))
    offer = framed(frames.Offer(1, 9, 1, b"snapshot-9-" + b"0" * 16, 0))
    wrong_frames = [
        b"",
        b"\xc1",
        [99],
        [16, "x"],
        [20, 1, [b"no batch"]],
        [23, -1],
        [5, 9, [], []],
        [4],
        [7],
    ]
    wrong_frames += [[17, 1, True, 10**6, 0, 0, 0, 0], b"\x93\x17\x01" + b"\x91" * 100_000]
    wrong = [*map(framed, wrong_frames), framed([23, 1])[:-1] + b"\2", b"\xff" * 8]
    streams = [
        start + rest for start in (PREAMBLE, greeted, transfer, transfer + offer) for rest in wrong
    ]
    streams += [b"GET / HTTP/1.1\r\n\r\n", b"IONIAN\2\0", Random(1).randbytes(5000)]
    streams += [
        PREAMBLE + struct.pack("<II", connection.MAX_HANDSHAKE + 1, 0),
        PREAMBLE + framed(admission.handshake(2)),
    ]
    streams += [
        transfer + framed(frames.Offer(1, 9, 1, b"raft-log", 0)),
        transfer + offer + framed(frames.Part(1, b"V")),
    ]
    for stream in streams:
        await answer_to(cluster.addresses[1], stream)
    assert await cluster[1].submit(1) == 1
    assert cluster[1].status().term == 1
    assert {path.name for path in cluster.folder(1).iterdir()} == {"raft-log"}


@pytest.mark.parametrize("with_tls", [False, True])
@pytest.mark.usefixtures("_no_wait_for_objections")
@with_cluster
async def test_silent_connections_keep_no_member_out(cluster, with_tls):
    if with_tls:
        authority = trustme.CA()
        cluster.options["tls"] = certified(cluster.folder("tls"), authority, authority)
    await cluster.start(1, members={1: cluster.addresses[1]}, election_timeout=1000)
    silent = [
        asyncio.create_task(answer_to(cluster.addresses[1], b""))
        for _ in range(listener.MAX_UNIDENTIFIED + 5)
    ]
    await until(lambda: sum(task.done() for task in silent) == 5)
    await cluster.start(4)
    await until(lambda: 1 not in cluster[4].status().unreachable)


@with_cluster
async def test_the_queue_of_a_peer_that_does_not_read_is_bounded(cluster):
    await cluster.start(1)
    with closing(await Endpoints(None, False).dial(cluster.addresses[1], PATIENCE)) as link:
        for _ in range(64):
            link.send(frames.Part(0, bytes(1 << 20)))
        assert connection.MAX_QUEUE <= link.queued < connection.MAX_QUEUE + (2 << 20)
        assert link._transport.get_write_buffer_size() < 2 << 20


def certified(folder, issuer, trusted, host="127.0.0.1"):
    folder.mkdir()
    issuer.issue_cert(host).private_key_and_cert_chain_pem.write_to_path(folder / "node.pem")
    trusted.cert_pem.write_to_path(folder / "ca.pem")
    return TLS(folder / "node.pem", folder / "node.pem", folder / "ca.pem")


@with_cluster
async def test_tls_checks_both_ends(cluster):
    ours, other = trustme.CA(), trustme.CA()
    good = certified(cluster.folder("good"), ours, ours)
    await cluster.start(1, 2, tls=good, snapshot_bytes=1)
    await cluster[1].submit(bytes(2 << 20))
    for tls in (None, certified(cluster.folder("foreign"), other, ours)):
        replica = await cluster.start(3, tls=tls)
        assert set(replica.status().unreachable) == {1, 2}
        await until(lambda: "SSL" in cluster[1].status().unreachable[3])
        await cluster.kill(3)
    await cluster.start(3, tls=certified(cluster.folder("misnamed"), ours, ours, "node.invalid"))
    await until(lambda: "mismatch" in cluster[1].status().unreachable[3])
    await cluster.kill(3)
    await cluster.start(3, tls=good)
    assert await cluster.agreed() == [bytes(2 << 20)]


async def transfer_with(cluster, patch, fault, size=600_000):
    """A learner needs a snapshot, and the first transfer meets a fault at its third part."""
    leader = await cluster.start(1, members={1: cluster.addresses[1]}, snapshot_bytes=1)
    state = [Random(n).randbytes(size) for n in range(3)]
    await asyncio.gather(*map(leader.submit, state))
    while leader.status().snapshot_index < 4:
        state.append(bytes(size))
        await leader.submit(state[-1])
    send, attempts, struck = Connection.send, [], []

    def faulty(self, frame):
        if type(frame) is frames.Offer:
            attempts.append(frame)
        if type(frame) is frames.Part and frame.number == 2 and not struck:
            struck.append(self)
            if fault != "refusal":
                return
            frame = frames.Part(7, frame.data)
        send(self, frame)

    patch.setattr(Connection, "send", faulty)
    transfers = leader._driver._transfers
    transfers.patience = 1 if fault == "silence" else PATIENCE
    await cluster.start(4)
    await leader.add_member(4, cluster.addresses[4], learner=True)
    await until(lambda: struck)
    transfers.patience = PATIENCE
    if fault == "crash":
        await cluster.kill(4)
        await cluster.start(4)
    while not cluster[4].status().snapshot_index:
        sending = transfers._sending[4]
        assert not sending.done() or leader._driver.node.progress[4].flow.value != "snapshot", (
            "the leader waits for ever"
        )
        assert len(attempts) < 6, "no transfer succeeds"
        await asyncio.sleep(0.01)
    assert await cluster[4].read(items) == state
    assert len(attempts) > 1


@pytest.mark.parametrize("fault", ["refusal", "crash", "silence"])
@with_cluster
async def test_a_failed_transfer_begins_again(cluster, monkeypatch, fault):
    await transfer_with(cluster, monkeypatch, fault)


@with_cluster
async def test_a_snapshot_is_larger_than_any_frame(cluster, monkeypatch):
    await transfer_with(cluster, monkeypatch, "refusal", size=connection.MAX_FRAME * 3 // 8)
