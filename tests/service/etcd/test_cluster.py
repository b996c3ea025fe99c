"""Three members, operated with etcdctl as etcd's manual says."""

import json
import re
import shutil
import signal
import time
from contextlib import ExitStack
from dataclasses import replace

import pytest

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, until
from tests.service.etcd.clients import (
    Client,
    Watch,
    etcdctl,
    needs_etcd,
    pb,
    refusal,
    start_etcdctl,
)
from tests.service.etcd.test_operation import page, saved
from tests.service.etcd.test_start import failure

pytestmark = pytest.mark.slow
NEEDS_LEADER = [("hasleader", "true")]


@pytest.fixture
def cluster(tmp_path):
    with Cluster(IONIAN, tmp_path, 3) as cluster:
        yield cluster
        for node in cluster.nodes:
            assert "Traceback" not in node.log.read_text()


def endpoints(cluster):
    return ",".join(node.client for node in cluster.running)


def hex_id(node):
    return f"{int(node.status()['header']['member_id']):x}"


@needs_etcd
def test_etcdctl(cluster):
    at = endpoints(cluster)
    assert etcdctl(at, "put", "a", "1") == "OK\n"
    assert etcdctl(at, "txn", typed='value("a") = "1"\n\nput b 2\n\nget a\n\n').startswith(
        "SUCCESS"
    )
    assert etcdctl(at, "get", "", "--prefix", "--order=DESCEND").split() == ["b", "2", "a", "1"]
    lease = etcdctl(at, "lease", "grant", "1000").split()[1]
    etcdctl(at, "put", "c", "3", f"--lease={lease}")
    assert "attached keys([c])" in etcdctl(at, "lease", "timetolive", lease, "--keys")
    assert "TTL(1000)" in etcdctl(at, "lease", "keep-alive", lease, "--once")
    etcdctl(at, "lease", "revoke", lease)
    assert etcdctl(at, "del", "a", "z").splitlines()[-1] == "2"  # 3.5 first warns of the range
    etcdctl(at, "compact", "5")
    assert "has been compacted" in etcdctl(at, "watch", "a", "--rev=2", status=5)
    assert etcdctl(at, "endpoint", "health").count("is healthy") == 3
    assert etcdctl(at, "alarm", "list") == ""
    assert etcdctl(at, "defrag").count("Finished defragmenting") == 3
    for options in ((), ("--cluster", "--rev=6")):
        lines = etcdctl(at, "endpoint", "hashkv", *options).splitlines()
        hashes = [line.split(", ")[1] for line in lines]
        assert hashes == [hashes[0]] * 3
    assert "UserList is not implemented" in etcdctl(at, "user", "list", status=1)
    follower = next(node for node in cluster.nodes if node is not cluster.leader())
    with Client(follower.client) as client:
        assert refusal(client.MoveLeader, targetID=1)[1] == "etcdserver: not leader"
    assert "Leadership transferred" in etcdctl(at, "move-leader", hex_id(follower))
    assert cluster.leader() is follower


@needs_etcd
def test_a_lock_and_an_election_outlive_the_leader(cluster):
    at = endpoints(cluster)
    with ExitStack() as opened:

        def start(*words):
            process = opened.enter_context(start_etcdctl(at, *words))
            opened.callback(process.kill)
            return process

        def token(process):
            """Once it has the lock: the revision that fences it."""
            key = next(
                line for line in process.stdout if line.startswith(("lock/", "election/"))
            ).strip()
            return json.loads(
                etcdctl(endpoints(cluster), "get", key, "-w", "json").splitlines()[-1]
            )["kvs"][0]["create_revision"]

        def waiting(prefix):
            return etcdctl(endpoints(cluster), "get", prefix, "--prefix", "--keys-only").count(
                f"{prefix}/"
            )

        holders = [start("lock", "lock", "--ttl=60"), start("elect", "election", "first")]
        tokens = list(map(token, holders))
        waiters = [start("lock", "lock", "--ttl=60"), start("elect", "election", "second")]
        until(lambda: waiting("lock") == waiting("election") == 2)
        cluster.leader().kill()
        cluster.leader()
        assert waiting("lock") == waiting("election") == 2
        for holder, waiter, earlier in zip(holders, waiters, tokens, strict=True):
            holder.send_signal(signal.SIGINT)
            assert token(waiter) > earlier


@needs_etcd
def test_members_are_replaced_added_and_promoted(cluster):
    def add(node, *words):
        output = etcdctl(
            endpoints(cluster),
            "member",
            "add",
            node.name,
            f"--peer-urls=http://{node.peer}",
            *words,
        )
        settings = re.findall(r'^ETCD_(\w+)="(.*)"$', output, flags=re.MULTILINE)
        return output.split()[1], [
            f"--{name.lower().replace('_', '-')}={value}" for name, value in settings
        ]

    def members():
        return {
            line.split(", ")[2]: line
            for line in etcdctl(cluster.leader().client, "member", "list").splitlines()
        }

    etcdctl(endpoints(cluster), "put", "a", "1")
    lost = cluster.nodes[2]
    old = hex_id(lost)
    lost.kill()
    shutil.rmtree(cluster.root / lost.name)
    assert "remove`, then" in failure(cluster, lost, "--initial-cluster-state=existing")
    assert "wiped" in failure(cluster, lost)
    lost.kill()
    assert "unhealthy cluster" in etcdctl(
        cluster.leader().client, "member", "remove", hex_id(cluster.nodes[0]), status=1
    )
    assert "Peer URLs already exists" in etcdctl(
        endpoints(cluster), "member", "add", "x", f"--peer-urls=http://{lost.peer}", status=1
    )
    etcdctl(endpoints(cluster), "member", "remove", old)
    shutil.rmtree(cluster.root / lost.name)
    _, flags = add(lost)
    cluster.start(lost, *flags)
    until(lost.is_healthy)
    assert not lost.status().get("isLearner")

    learner = cluster.add()
    mistyped = replace(learner, peer=learner.http)
    new, flags = add(mistyped, "--learner")
    etcdctl(endpoints(cluster), "member", "update", new, f"--peer-urls=http://{learner.peer}")
    flags = [flag.replace(mistyped.peer, learner.peer) for flag in flags]
    assert "in sync with leader" in etcdctl(endpoints(cluster), "member", "promote", new, status=1)
    cluster.start(learner, *flags)
    until(learner.is_healthy)
    assert members()["m4"].endswith("true")
    etcdctl(learner.client, "member", "promote", new)
    assert "can only promote a learner" in etcdctl(
        learner.client, "member", "promote", new, status=1
    )
    learner.kill()
    cluster.start(learner, *flags)
    until(learner.is_healthy)
    assert etcdctl(learner.client, "get", "a").split() == ["a", "1"]

    for is_leader in (False, True):  # a removed member stops
        leader = cluster.leader()
        leaving = (
            leader if is_leader else next(node for node in cluster.running if node is not leader)
        )
        etcdctl(leaving.client, "member", "remove", hex_id(leaving))
        assert leaving.process.wait(PATIENCE) == 0
        leaving.kill()
    until(lambda: members().keys() == {node.name for node in cluster.running})


@needs_etcd
def test_a_member_that_was_removed_while_it_was_down_stops(cluster):
    leaving = next(node for node in cluster.running if node is not cluster.leader())
    gone = hex_id(leaving)
    leaving.kill()
    etcdctl(cluster.leader().client, "member", "remove", gone)
    cluster.start(leaving)
    assert leaving.process.wait(PATIENCE) == 0
    leaving.kill()


@needs_etcd
def test_a_member_moves(cluster):
    moving, staying, third = cluster.nodes
    update = ("member", "update", hex_id(moving))
    taken = etcdctl(staying.client, *update, f"--peer-urls=http://{third.peer}", status=1)
    assert "Peer URLs already exists" in taken
    moving.peer = cluster.add().peer
    cluster.nodes.pop()
    assert "updated in" in etcdctl(staying.client, *update, f"--peer-urls=http://{moving.peer}")
    for node in cluster.nodes:
        # The list of etcdctl 3.5 is linearizable, but no leader reaches the moved member yet.
        with Client(node.client) as client:
            until(lambda client=client: moving.peer in str(client.MemberList()))
    moving.kill()
    third.kill()  # so the moved member is needed for a majority
    cluster.start(moving)  # its --initial-cluster still has the old URL
    until(moving.is_healthy)
    assert etcdctl(moving.client, "put", "a", "1") == "OK\n"
    assert moving.peer in etcdctl(moving.client, "member", "list")


def test_a_new_leader_gives_each_lease_its_full_time(cluster):
    leader = cluster.leader()
    with (
        Client(next(node for node in cluster.nodes if node is not leader).client) as client,
        Watch(client) as watch,
    ):
        client.Put(key=b"a", lease=client.LeaseGrant(TTL=5).ID)
        watch.create(key=b"a")
        time.sleep(2)
        killed_at = time.monotonic()
        leader.kill()
        watch.events(1)
        assert time.monotonic() - killed_at > 5


def test_a_member_without_a_majority_says_so(cluster):
    node, *others = cluster.nodes
    with Client(node.client) as client, Watch(client, NEEDS_LEADER) as watch:
        client.Put(key=b"a")
        watch.create(key=b"a")
        for other in others:
            other.kill()
        writing = client.stub("Put").future(pb.PutRequest(key=b"b"))
        no_leader = ("UNAVAILABLE", "etcdserver: no leader")
        assert (
            refusal(watch.next)
            == refusal(client.Range, key=b"a", metadata=NEEDS_LEADER)
            == no_leader
        )
        assert refusal(writing.result) == ("UNAVAILABLE", "etcdserver: request timed out")
        assert client.Range(key=b"a", serializable=True).count == 1
        assert client.Status().errors == ["etcdserver: no leader"]
        with pytest.raises(OSError, match="503") as unhealthy:
            node.is_healthy()
        unhealthy.value.close()
        assert page(node, "/livez") == (200, "ok\n")
        assert page(node, "/readyz?exclude=linearizable_read") == (200, "ok\n")
        report = "[+]serializable_read ok\n[-]linearizable_read failed: RAFT NO LEADER\n"
        assert page(node, "/readyz") == (503, report)
        assert saved(client).startswith(b"IONIAN")
    node.kill()
    cluster.start(node)
    assert until(lambda: page(node, "/livez")) == (200, "ok\n")
    assert page(node, "/readyz")[0] == 503
