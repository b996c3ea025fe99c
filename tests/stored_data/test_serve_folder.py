"""Data folders that earlier releases of `ionian serve` have written."""

import shutil

import pytest

from benchmarks.archives import STORED, unpack
from benchmarks.serve.clusters import IONIAN, Cluster, until
from tests.service.etcd.clients import EVERYTHING, Client, Watch, refusal
from tests.service.etcd.test_operation import page

pytestmark = pytest.mark.needs("replicas")


def test_a_member_that_0_12_0_has_restored_keeps_its_revisions(tmp_path):
    unpack(STORED / "020426a6" / "restored.tar.xz", tmp_path)
    with (
        Cluster(IONIAN, tmp_path, 1, "--restore=saved.db") as cluster,
        Client(cluster.nodes[0].client) as client,
    ):
        assert client.Range(key=b"a", revision=2).kvs[0].value == b"saved"
        assert client.Put(key=b"a").header.revision == 4


def test_it_opens_whole(tmp_path):
    """It is from 195e72b9. Revision 11 is after its snapshot."""
    shutil.copytree(STORED / "195e72b9" / "serve", tmp_path / "m1")
    with Cluster(IONIAN, tmp_path, 0) as cluster, Client((node := cluster.add()).client) as client:
        cluster.start(node)
        until(lambda: page(node, "/readyz")[0] == 200)  # with its alarm, it is not healthy
        status = client.Status()
        assert (status.header.revision, status.dbSize) == (11, 5301)
        assert (status.header.cluster_id, status.leader) == (156914356439312571, 0xFED0895D698887F)
        kvs = [(kv.key, kv.value, kv.version, kv.lease) for kv in client.Range(**EVERYTHING).kvs]
        assert kvs == [(b"a", b"last", 6, 8), (b"leased", b"", 1, 7)]
        assert [kv.value for kv in client.Range(**EVERYTHING, revision=4).kvs] == [b"2"]
        assert "has been compacted" in refusal(client.Range, key=b"a", revision=3)[1]
        with Watch(client) as watch:
            watch.create(**EVERYTHING, start_revision=4)
            changed = b" ".join(event.kv.key for event in watch.events(9))
        assert changed == b"a a a leased gone gone large a large"
        assert [lease.TTL for lease in client.renew(7, 8)] == [100_000, 200_000]
        assert [alarm.memberID for alarm in client.Alarm().alarms] == [5]
        client.Compact(revision=client.LeaseRevoke(ID=7).header.revision)
        assert [kv.key for kv in client.Range(**EVERYTHING).kvs] == [b"a"]
