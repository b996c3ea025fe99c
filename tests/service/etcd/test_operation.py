"""Backups, hashes, disk space, automatic compaction and probes."""

import asyncio
import hashlib
import threading
import time
from types import SimpleNamespace
from urllib.error import HTTPError

import pytest

from benchmarks.serve.clusters import IONIAN, Cluster, fetch, until
from ionian.service.etcd.services import backups, retention
from ionian.service.etcd.services.member import Summary
from ionian.service.etcd.services.retention import ByAge, ByCount
from ionian.service.etcd.start.flags import Flags, configure
from ionian.service.etcd.start.identity import TRANSIT
from ionian.service.etcd.store.keyspace import Keyspace, checksum
from tests.service.etcd.clients import EVERYTHING, Client, Watch, refusal
from tests.service.etcd.test_start import failure


def page(node, path):
    try:
        response = fetch(f"http://{node.client}{path}")
    except HTTPError as error:
        response = error
    with response:
        return response.status, response.read().decode()


def saved(client):
    return b"".join(response.blob for response in client.Snapshot())


def test_probes(node):
    for path in ("/livez", "/readyz", "/readyz/linearizable_read"):
        assert page(node, path) == (200, "ok\n")
    assert page(node, "/livez?verbose") == (200, "[+]serializable_read ok\nok\n")


def test_defragmenting_frees_the_disk_of_what_was_compacted(node, client):
    def size():
        return sum(file.stat().st_size for file in node.log.with_suffix("").glob("raft/*"))

    for _ in range(5):
        client.Put(key=b"a", value=bytes(1 << 20))
    client.Compact(revision=client.Put(key=b"a").header.revision)
    assert size() > 5 << 20
    client.Defragment()
    until(lambda: size() < 2 << 20)


def test_the_hash_of_a_revision_stays(client):
    revision = client.Put(key=b"a").header.revision
    before = client.HashKV().hash
    client.DeleteRange(key=b"a")
    assert client.HashKV(revision=revision).hash == before != client.HashKV().hash


def test_the_hash_covers_records_before_and_within_the_history():
    def hashed(old, new):
        keyspace = Keyspace()
        keyspace.write(2, b"a", old)
        keyspace.write(3, b"b", new)
        keyspace.compact(3)
        return checksum(keyspace.snapshot(), 3)

    assert len({hashed(b"x", b"x"), hashed(b"x", b"y"), hashed(b"y", b"x")}) == 3


def test_a_skipped_revision_survives_snapshots_and_leaves_no_key():
    keyspace = Keyspace()
    keyspace.write(2, b"a", b"record")
    size = keyspace.size
    keyspace.skip_to(1000)
    for each in (keyspace, Keyspace.restored(keyspace.snapshot())):
        assert (each.revision, each.compacted, each.size) == (1000, 1000, size)
        each.write(1001, b"a", b"record")
        each.compact(1001)
        assert (each.live, each.size) == ({b"a": b"record"}, size)


def test_a_saved_file_is_checked_and_leaves_nothing_behind(node, client, tmp_path):
    client.Put(key=b"a", value=bytes(1 << 20))
    abandoned = client.Snapshot()
    next(abandoned)
    abandoned.cancel()
    data = saved(client)
    assert len(data) % 512 == 32
    assert hashlib.sha256(data[:-32]).digest() == data[-32:]
    assert not (node.log.with_suffix("") / TRANSIT).exists()
    for wrong, words in (
        (data[:-1], "damaged"),
        (data[:10], "damaged"),
        (data[:9000] + b"!" + data[9001:], "damaged"),
        (b"", "not saved from ionian serve"),
    ):
        (tmp_path / "saved").write_bytes(wrong)
        with pytest.raises(ValueError, match=words):
            backups.unpack(tmp_path / "saved", tmp_path / "backup")


def test_a_client_that_leaves_waits_until_the_folder_is_deleted(tmp_path, monkeypatch):
    """Otherwise the deletion could remove the next client's backup."""
    may_end = threading.Event()
    monkeypatch.setattr(backups.FileKind, "delete_from", lambda *_, **__: may_end.wait(60))

    async def leave():
        tidying = asyncio.create_task(backups.Backups(None, tmp_path).tidy())
        await asyncio.sleep(0)
        tidying.cancel()
        done, _ = await asyncio.wait([tidying], timeout=0.05)
        may_end.set()
        await asyncio.wait([tidying])
        return done

    assert not asyncio.run(leave())


@pytest.mark.slow
def test_a_restored_cluster_has_all_and_ends_its_leases(tmp_path):
    file = tmp_path / "saved.db"
    restore = f"--restore={file}"
    with Cluster(IONIAN, tmp_path / "old", 1) as cluster:
        (node,) = cluster.nodes
        for _ in range(2):  # so its term is beyond that of the new cluster
            node.kill()
            cluster.start(node)
            until(node.is_healthy)
        with Client(node.client) as client:
            client.LeaseGrant(ID=7, TTL=1000)
            for value in (b"1", b"2", b"3"):
                client.Put(key=b"a", value=value, lease=7)
            client.Compact(revision=3)
            client.LeaseGrant(ID=8, TTL=2)
            file.write_bytes(saved(client))
            issued = client.Put(key=b"after the backup").header.revision
        node.kill()
        assert "To keep it, start without --restore" in failure(cluster, node, restore)
        wrong = ("--data-dir=empty", f"--restore={node.log}")
        assert "cannot restore" in failure(cluster, node, *wrong)
    with Cluster(IONIAN, tmp_path / "new", 3, restore) as cluster:
        hashes = set()
        for node in cluster.nodes:
            with Client(node.client) as client:
                hashes.add(client.HashKV().hash)
        assert len(hashes) == 1
        with Client(node.client) as client, Watch(client) as watch:
            listed = client.Range(**EVERYTHING)
            assert [(kv.value, kv.mod_revision) for kv in listed.kvs] == [(b"3", 4)]
            assert issued < listed.header.revision < 2**53
            for seen in (4, issued):
                watch.create(**EVERYTHING, start_revision=seen + 1)
                assert watch.next().compact_revision == listed.header.revision
            watch.create(**EVERYTHING, start_revision=listed.header.revision)
            assert client.Put(key=b"a", lease=7).header.revision == listed.header.revision + 1
            assert [event.kv.key for event in watch.events(1)] == [b"a"]
            assert len(client.MemberList().members) == 3
            until(lambda: client.LeaseTimeToLive(ID=8).TTL == -1)
            client.LeaseRevoke(ID=7)
            file.write_bytes(saved(client))
            client.Put(key=b"later", value=b"than each backup")
        node.kill()
        assert "no longer that backup. To keep its data" in failure(cluster, node)
        file.write_bytes(b"damaged")
        for _ in ("damaged", "deleted"):
            node.kill()
            cluster.start(node)  # the flag is still there, and must not undo anything
            until(node.is_healthy)
            with Client(node.client) as client:
                assert [pair.key for pair in client.Range(**EVERYTHING).kvs] == [b"later"]
            file.unlink(missing_ok=True)
        with Client(node.client) as client:
            (tmp_path / "other.db").write_bytes(saved(client))
        node.kill()
        for flag in (f"--restore={tmp_path / 'other.db'}", "--initial-cluster-token=second"):
            assert "start without --restore. To restore" in failure(cluster, node, flag)


@pytest.mark.parametrize(
    ("mode", "text", "expected"),
    [
        ("periodic", "0", None),
        ("periodic", "2", ByAge(7200)),
        ("periodic", "1h30m", ByAge(5400)),
        ("periodic", "1.5s500ms", ByAge(2)),
        ("revision", "0", None),
        ("revision", "1000", ByCount(1000)),
    ],
)
def test_the_flags_for_compaction(mode, text, expected):
    flags = Flags(auto_compaction_mode=mode, auto_compaction_retention=text)
    assert configure(flags).retention == expected


@pytest.mark.parametrize(
    ("kept", "expected"),
    [
        (ByAge(600), {601: 1, 1201: 601}),
        (ByAge(7200), {7201: 1, 10_801: 3601}),
        (ByCount(100), {301: 201, 601: 501}),
    ],
)
def test_when_and_where_it_compacts(monkeypatch, kept, expected):
    """The clock is the revision: there is one write in each second."""
    summary = Summary()

    async def sleep(seconds):
        summary.revision += seconds

    async def first_two():
        found = {}
        async for revision in kept.due(SimpleNamespace(summary=summary)):
            found[summary.revision] = revision
            if len(found) == 2:
                return found

    monkeypatch.setattr(retention, "monotonic", lambda: summary.revision)
    monkeypatch.setattr(retention, "asyncio", SimpleNamespace(sleep=sleep))
    assert asyncio.run(first_two()) == expected


@pytest.mark.slow
def test_a_member_compacts_by_itself(tmp_path):
    with (
        Cluster(IONIAN, tmp_path, 1, "--auto-compaction-retention=1s") as cluster,
        Client(cluster.nodes[0].client) as client,
    ):
        client.Put(key=b"a")
        began = time.monotonic()
        client.Put(key=b"a")
        until(lambda: client.HashKV().compact_revision == 3)
        assert time.monotonic() - began >= 1
        assert "has been compacted" in refusal(client.Range, key=b"a", revision=2)[1]


def test_a_backup_spares_the_users_files_in_the_data_folder(node, client):
    own = node.log.with_suffix("") / "transit" / "backup"
    own.parent.mkdir()
    own.write_text("mine")
    saved(client)
    assert own.read_text() == "mine"
