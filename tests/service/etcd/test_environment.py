"""Renewed certificates, etcd's variables, a full disk and a parent folder that cannot be listed."""

import asyncio
import http.client
import os
import re
import resource
import ssl
import subprocess
import sys
from contextlib import closing
from unittest.mock import AsyncMock, Mock, call

import pytest
import trustme

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, environment, until
from ionian.cli.main import run
from ionian.cli.operations.serve import serve
from ionian.service.etcd.ports.certificates import ClientTLS, Handshakes
from ionian.service.etcd.ports.listening import StartError
from ionian.service.etcd.services import member
from ionian.service.etcd.start import identity
from ionian.service.etcd.start.environment import check
from tests.service.etcd.clients import EVERYTHING, Client, needs_etcd, refusal
from tests.service.etcd.test_operation import page
from tests.service.replica.network.test_renewals import cut_off, install


def is_served(address, trusted, issuer):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    trusted.configure_trust(context)
    issuer.issue_cert("client").configure_cert(context)
    connection = http.client.HTTPSConnection(address, context=context, timeout=PATIENCE)
    try:
        with closing(connection):
            connection.request("GET", "/health")
            return b"true" in connection.getresponse().read()
    except OSError:
        return False


@pytest.mark.slow
def test_every_port_follows_renewed_files_and_trusts_an_intermediate(tmp_path):
    root, renewed = trustme.CA(), trustme.CA()
    ours, sibling = root.create_child_ca(), root.create_child_ca()
    install(tmp_path, ours)
    flags = ["--cert-file=cert.pem", "--key-file=key.pem", "--trusted-ca-file=ca.pem"]
    with Cluster(IONIAN, tmp_path, 0, *flags) as cluster:
        node = cluster.add()
        ports = {"client": node.client, "client-http": node.http, "metrics": cluster.add().http}
        cluster.start(node, *(f"--listen-{name}-urls=https://{at}" for name, at in ports.items()))
        until(lambda: is_served(node.client, root, ours))
        for address in 3 * list(ports.values()):
            assert not is_served(address, root, sibling)
            assert is_served(address, root, ours)
        refused = "handshake with 127.0.0.1 failed: unable to get local issuer certificate"
        assert node.log.read_text().count(refused) == len(ports)
        install(tmp_path, renewed)
        for address in ports.values():
            assert is_served(address, renewed, renewed)
            assert not is_served(address, renewed, ours)


@pytest.mark.parametrize("name", ["certificate", "key", "authority"])
def test_an_incomplete_file_keeps_the_old_ones_in_use(tmp_path, caplog, name):
    async def renew():
        root = trustme.CA()
        handshakes = Handshakes(ClientTLS(**vars(install(tmp_path, root))))
        old = await handshakes.context()
        tls = install(tmp_path, root.create_child_ca(), trustme.CA(), root)
        for size in cut_off(getattr(tls, name)):
            assert await handshakes.context() is old, size
        assert await handshakes.context() is not old

    asyncio.run(renew())
    assert caplog.text.count("the earlier files stay in use") == 1


@pytest.mark.parametrize(
    ("name", "value", "status", "said"),
    [
        ("ETCD_CLIENT_CRL_FILE", "a.pem", 2, "does not support etcd's --client-crl-file"),
        ("ETCD_TLS_MIN_VERSION", "TLS1.3", 2, "unset ETCD_TLS_MIN_VERSION"),
        ("ETCD_CLIENT_CERT_AUTH", "1", 2, "--client-cert-auth needs --trusted-ca-file"),
        ("ETCD_CLIENT_CERT_AUTH", "maybe", 2, "is not a valid boolean"),
        ("ETCD_TRUSTED_CA", "a.pem", 0, "ignores these variables: ETCD_TRUSTED_CA"),
        ("ETCD_DISCOVERY_SERVICE_HOST", "a", 0, "ignores"),
        ("ETCD_LOG_LEVEL", "debug", 0, "ignores"),
        ("ETCD_AUTO_TLS", "False", 0, "ignores"),
        ("ETCD_AUTO_TLS", "true", 2, "unset ETCD_AUTO_TLS"),
        ("ETCD_UNSAFE_NO_FSYNC", "true", 0, "ignores"),
        ("ETCD_FORCE_NEW_CLUSTER", "true", 2, "--salvage saved.db"),
        ("ETCD_FORCE_NEW_CLUSTER", "false", 0, "^$"),
        ("ETCD_WAL_DIR", "/wal", 2, "unset ETCD_WAL_DIR"),
        ("ETCD_\x1b[2J", "a", 0, r"ETCD_\\x1b"),
        ("ETCD_NAME", "b", 0, "--name overrides the variable ETCD_NAME"),
        ("ETCD_CLIENT_CRL_FILE", "", 0, "^$"),
    ],
)
def test_no_variable_is_ignored_silently(monkeypatch, capsys, name, value, status, said):
    monkeypatch.setattr("ionian.service.etcd.start.process.run", lambda *_: None)
    monkeypatch.setenv(name, value)
    assert run(["serve", "--name", "a"]) == status
    assert re.search(said, " ".join(capsys.readouterr().err.split()))


@needs_etcd
def test_etcds_own_defaults_give_one_warning_and_its_protections_are_refused():
    shown = subprocess.check_output(
        ["etcd", "--help"], stderr=subprocess.STDOUT, text=True, env=environment()
    )
    defaults = {
        f"ETCD_{flag.upper().replace('-', '_')}": value
        for flag, value in re.findall(r"^  --([\w-]+) '?(.*?)'?$", shown, re.MULTILINE)
    }
    supported = [option.envvar for option in serve.params]
    (warning,) = check(defaults, supported)
    assert warning.count("ETCD_") > 40
    others = defaults.keys() - set(supported)
    others -= {"ETCD_SELF_SIGNED_CERT_VALIDITY"}  # of 3.5; it matters only with AUTO_TLS
    protections = list(filter(re.compile("CRL|TLS|CERT|CIPHER|WHITELIST|WAL_").search, others))
    assert len(protections) >= 10
    for name in protections:
        with pytest.raises(StartError, match=name):
            check({name: "1"}, supported)


def test_the_parent_of_the_data_folder_need_not_be_readable(tmp_path, monkeypatch):
    def guarded(path, flags, open_file=os.open):
        if path == tmp_path:
            raise PermissionError
        return open_file(path, flags)

    with monkeypatch.context() as patch:  # root could read it whatever its mode
        patch.setattr(os, "open", guarded)
        identity.store(identity.Identity(1, "name", {}), tmp_path / "data")
    assert (tmp_path / "data" / "member.json").is_file()


@pytest.mark.slow
@pytest.mark.needs("linux")
def test_defragmenting_without_room_fails_alone(tmp_path):
    with Cluster(IONIAN, tmp_path, 1) as cluster, Client(cluster.nodes[0].client) as client:
        client.Put(key=b"a", value=bytes(1 << 20))
        client.Defragment()
        resource.prlimit(cluster.nodes[0].process.pid, resource.RLIMIT_FSIZE, (500_000, 500_000))
        client.Put(key=b"b")
        code, text = refusal(client.Defragment)
        assert (code, "cannot defragment" in text) == ("RESOURCE_EXHAUSTED", True)
        client.Compact(revision=client.Put(key=b"a").header.revision)
        client.Put(key=b"b")
        client.Compact(revision=client.Put(key=b"a").header.revision)
        client.Defragment()


SMALL_DISK = """
import os, shutil, sys, types
from pathlib import Path
from ionian.__main__ import main
from ionian.service.replica.system.files import Files

folder = Path(next(word for word in sys.argv if "--data-dir" in word).partition("=")[2])
total = 24 << 20 if folder.name == "m1" else 1 << 30

def usage(_=None):
    used = sum(file.stat().st_size for file in folder.glob("raft/*"))
    used += (20 << 20) * (folder / "other program").exists()
    return types.SimpleNamespace(total=total, used=used, free=total - used)

def write(self, descriptor, data, offset, write=Files.write):
    if offset + len(data) - os.fstat(descriptor).st_size > free_bytes():
        raise OSError(28, "No space left on device")
    write(self, descriptor, data, offset)

def free_bytes(*_):
    try:
        return usage().free
    except FileNotFoundError:
        return free_bytes()

shutil.disk_usage, Files.free_bytes, Files.write = usage, free_bytes, write
main()
"""


def with_small_disk(root, size):
    """Only the disk of the first member is small."""
    return Cluster((sys.executable, "-c", SMALL_DISK, "serve"), root, size)


def fill(client):
    for number in range(150):
        client.Put(key=b"%d" % number, value=bytes(200_000))


@pytest.mark.slow
def test_a_full_disk_leaves_a_way_out(tmp_path):
    with with_small_disk(tmp_path, 1) as cluster:
        (small,) = cluster.nodes
        with Client(small.client) as client:
            for _ in range(40):  # the refused ones must not fill the log
                assert "database space exceeded" in refusal(fill, client=client)[1]
        until(lambda: "disk is almost full" in small.log.read_text())
        small.kill()
        cluster.start(small)
        until(lambda: page(small, "/readyz")[0] == 200)
        with Client(small.client) as client:
            deleted = client.DeleteRange(**EVERYTHING)
            assert deleted.deleted > 60
            client.Compact(revision=deleted.header.revision)
            client.Defragment()
            client.Put(key=b"a", value=bytes(1_000_000))


@pytest.mark.slow
def test_a_member_that_is_short_of_space_stops_nobody_else_and_recovers(tmp_path):
    with with_small_disk(tmp_path, 3) as cluster:
        small, other, _ = cluster.nodes
        with Client(small.client) as own, Client(other.client) as client:
            if (leader := cluster.leader()) is not small:
                with Client(leader.client) as at_leader:
                    at_leader.MoveLeader(targetID=own.Status().header.member_id)
            (tmp_path / small.name / "other program").touch()
            until(lambda: cluster.leader() is not small)
            assert "database space exceeded" in refusal(own.Put, key=b"a")[1]
            assert page(small, "/health")[0] == 503
            assert "disk is almost full" in own.Status().errors[0]
            for number in range(40):  # more than its disk has left
                client.Put(key=b"%d" % number, value=bytes(200_000))
            assert not client.Alarm().alarms
            (tmp_path / small.name / "other program").unlink()
            until(lambda: page(small, "/health")[0] == 200)
            own.Put(key=b"a")
            assert own.Range(**EVERYTHING, count_only=True).count == 41


def test_a_leader_that_is_short_of_space_asks_each_peer_once(tmp_path, monkeypatch):
    """A peer that is short too gives the leadership back."""
    replica = Mock(transfer_leadership=AsyncMock())
    replica.status.return_value = Mock(voters=(1, 2, 3, 4), unreachable=(3,), leader=1, term=1)
    leader = member.Member(replica, {}, 1, "cluster", member.Limits(), tmp_path)
    leader.notice_leader(1)
    leader._disk = Mock(room=0, measure=AsyncMock(side_effect=[None] * 4))
    monkeypatch.setattr(member, "_DISK_PAUSE", 0)
    with pytest.raises(StopAsyncIteration):
        asyncio.run(leader.watch_disk())
    assert replica.transfer_leadership.mock_calls == [call(2), call(4)]


@pytest.mark.slow
def test_the_last_member_gives_back_its_data(tmp_path, capsys, monkeypatch):
    def said(*words):
        status = run(["serve", *words])
        return status, " ".join(capsys.readouterr().err.split())

    monkeypatch.chdir(tmp_path)
    salvage = ("--data-dir=m1", "--salvage=saved.db")
    with Cluster(IONIAN, tmp_path, 3) as cluster, Client(cluster.nodes[0].client) as client:
        for number in range(20):
            client.Put(key=b"%d" % number)
        assert "stop that one, and salvage the folder again" in said(*salvage)[1]
        assert not os.path.exists("saved.db")
    status, advice = said("--force-new-cluster")
    assert (status, "--data-dir DIR --salvage saved.db" in advice) == (2, True)
    assert "name its folder with --data-dir" in said("--salvage=saved.db")[1]
    assert "leave out --local" in said(*salvage, "--local=3")[1]
    assert said(*salvage) == (0, "")
    assert "the file exists" in said(*salvage)[1]
    restored = Cluster(IONIAN, tmp_path / "new", 1, f"--restore={tmp_path / 'saved.db'}")
    with restored, Client(restored.nodes[0].client) as client:
        assert client.Range(**EVERYTHING).count == 20
