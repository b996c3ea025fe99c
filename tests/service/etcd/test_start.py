"""Flags, TLS, signals, the data folder and `--local`."""

import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import urllib.request
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import partial
from itertools import product

import psutil
import pytest
import trustme

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, environment, fetch, until
from ionian.cli.main import run
from ionian.platforms.extras import install_command
from ionian.service.etcd.start.flags import Flags, configure
from ionian.service.etcd.start.local import configure_all
from tests.service.etcd.clients import EVERYTHING, Client, Watch, etcdctl, grpc, needs_etcd, refusal


@pytest.fixture
def pems(tmp_path):
    """An authority, and a certificate of it for loopback. The same with `other-`."""
    for prefix in ("", "other-"):
        authority = trustme.CA()
        issued = authority.issue_cert("127.0.0.1")
        authority.cert_pem.write_to_path(tmp_path / f"{prefix}ca.pem")
        issued.cert_chain_pems[0].write_to_path(tmp_path / f"{prefix}cert.pem")
        issued.private_key_pem.write_to_path(tmp_path / f"{prefix}key.pem")
    return tmp_path


def test_the_default_ports():
    config = configure(Flags())
    assert [str(url) for url in (*config.client_urls, *config.http_urls)] == [
        "http://127.0.0.1:2379",
        "http://127.0.0.1:2381",
    ]
    assert not config.peers.cluster
    assert [config.client_urls[0].port for config in configure_all(Flags(), 3)] == [
        2379,
        2389,
        2399,
    ]


def test_plain_text_beyond_loopback_can_be_asked_for():
    flags = Flags(
        listen_client_urls="http://0.0.0.0:1",
        listen_client_http_urls="http://0.0.0.0:2",
        advertise_client_urls="http://m1:1",
        insecure=True,
    )
    assert str(configure(flags).advertised_http_urls[0]) == "http://m1:2"


@pytest.mark.parametrize(
    ("host", "insecure", "authority"),
    [("127.0.0.1", False, None), ("m1", True, None), ("m1", False, "ca.pem")],
)
def test_https_needs_loopback_or_client_certificates_or_consent(pems, host, insecure, authority):
    flags = Flags(
        listen_client_urls=f"https://{host}:1",
        cert_file=pems / "cert.pem",
        key_file=pems / "key.pem",
        trusted_ca_file=authority and pems / authority,
        insecure=insecure,
    )
    assert configure(flags).client_urls[0].is_secure


PEER_TLS = "--peer-cert-file cert.pem --peer-key-file key.pem --peer-trusted-ca-file ca.pem"


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("--listen-client-urls 127.0.0.1:2379", "--listen-client-urls: expected a URL like"),
        ("--listen-client-urls http://127.0.0.1:99999", "expected a URL like"),
        (
            "--listen-client-urls http://0.0.0.0:2379",
            "beyond loopback; use https:// with --cert-file, --key-file and --trusted-ca-file, or",
        ),
        *(
            (
                f"--cert-file cert.pem --key-file key.pem --listen-{port}-urls https://0.0.0.0:1",
                "is open to anyone beyond loopback; pass --trusted-ca-file",
            )
            for port in ("client", "client-http", "metrics")
        ),
        ("--listen-client-http-urls http://0.0.0.0:2381", "plain text beyond loopback"),
        ("--listen-metrics-urls http://[::]:2381", "plain text beyond loopback"),
        ("--listen-peer-urls http://0.0.0.0:2380", "use https:// with --peer-cert-file"),
        (
            "--initial-cluster default=http://127.0.0.1:1,b=http://b.invalid:1",
            "plain text beyond loopback",
        ),
        (
            "--listen-client-urls http://0.0.0.0:2379 --insecure",
            "name this machine in --advertise-client-urls",
        ),
        ("--listen-client-urls https://127.0.0.1:2379", "needs --cert-file and --key-file"),
        ("--cert-file cert.pem", "needs both"),
        ("--cert-file missing.pem", "does not exist"),
        ("--cert-file cert.pem --key-file key.pem", "--cert-file is not used"),
        ("--cert-file cert.pem --key-file other-key.pem", "must be a PEM certificate and its"),
        (
            "--cert-file cert.pem --key-file key.pem --trusted-ca-file key.pem",
            "has no PEM certificate",
        ),
        (
            "--cert-file cert.pem --key-file key.pem --trusted-ca-file ca.pem --listen-client-urls "
            "https://127.0.0.1:1 --listen-client-http-urls http://127.0.0.1:2",
            "would serve clients without a certificate",
        ),
        ("--client-cert-auth", "needs --trusted-ca-file"),
        ("--client-cert-auth=true", "needs --trusted-ca-file"),
        ("--peer-client-cert-auth", "TLS between peers needs"),
        (PEER_TLS, "--peer-cert-file is not used"),
        (f"{PEER_TLS} --listen-peer-urls http://127.0.0.1:1", "write https://"),
        ("--listen-peer-urls http://127.0.0.1:1,http://127.0.0.1:2", "one peer URL"),
        ("--initial-cluster a=http://127.0.0.1:1", "has no member 'default'"),
        ("--initial-cluster default", "expected NAME=URL"),
        (
            "--initial-cluster default=http://127.0.0.1:1,b=http://127.0.0.1:1",
            "repeats a name or a URL",
        ),
        (
            "--initial-cluster default=http://127.0.0.1:1 --initial-advertise-peer-urls http://127.0.0.1:2",
            "make them equal",
        ),
        ("--auto-compaction-retention 5d", "a time like 1h30m"),
        ("--auto-compaction-retention 1ms", "at least 1s"),
        ("--auto-compaction-retention -1", "a number of hours"),
        ("--auto-compaction-mode revision --auto-compaction-retention 1h", "number of revisions"),
        ("--restore missing.db", "does not exist"),
        ("--restore ca.pem --initial-cluster-state existing", "--restore founds a new cluster"),
        ("--skip 137", "--skip must be like 137-5d2e09af"),
        ("--name a=b", "--name must be"),
        ("--local 3 --name a", "--local sets --name itself"),
        ("--local 0", "1<=x<=9"),
        ("--enable-v2", "No such option"),
    ],
)
def test_wrong_flags(pems, monkeypatch, capsys, words, message):
    monkeypatch.chdir(pems)
    monkeypatch.setattr(
        "ionian.service.etcd.start.process.run", lambda *_: pytest.fail("it has started")
    )
    assert run(["serve", *words.split()]) == 2
    assert message in " ".join(capsys.readouterr().err.split())


def test_etcds_variables_are_read(monkeypatch):
    started = []
    monkeypatch.setattr(
        "ionian.service.etcd.start.process.run", lambda config, *_: started.append(config)
    )
    monkeypatch.setenv("ETCD_NAME", "blue")
    monkeypatch.setenv("ETCD_MAX_TXN_OPS", "5")
    assert run(["serve", "--max-txn-ops", "7"]) == 0
    assert (started[0].name, started[0].limits.txn_ops) == ("blue", 7)


def test_without_the_extra_the_command_says_what_to_install():
    program = "import sys; sys.modules['ngh2'] = None; from ionian.__main__ import main; main()"
    done = subprocess.run(
        [sys.executable, "-c", program, "serve"],
        capture_output=True,
        text=True,
        env=environment(),
        timeout=PATIENCE,
        check=False,
    )
    assert (done.returncode, done.stderr) == (
        2,
        f"error: ionian serve needs ngh2: {install_command('serve')}\n",
    )


def failure(cluster, node, *flags):
    """The last line of a member that does not start."""
    cluster.start(node, *flags)
    assert node.process.wait(PATIENCE) == 2
    assert "Traceback" not in node.log.read_text()
    return node.log.read_text().splitlines()[-1]


@pytest.mark.slow
def test_a_member_keeps_its_data_and_its_ports(tmp_path):
    with Cluster(IONIAN, tmp_path, 1) as cluster:
        (node,) = cluster.nodes
        second = cluster.add()
        alone = f"--initial-cluster=m2=http://{second.peer}"
        assert f"cannot listen at http://{node.client}: Address already in use" in failure(
            cluster, second, alone, f"--listen-client-urls=http://{node.client}"
        )
        assert not (tmp_path / "m2").exists()
        assert "is locked" in failure(cluster, second, alone, f"--data-dir={tmp_path / 'm1'}")
        (tmp_path / "m2" / "member").mkdir(parents=True)
        assert "holds etcd's data" in failure(cluster, second, alone)
        for revision, number in enumerate((signal.SIGTERM, signal.SIGINT, signal.SIGKILL), 2):
            with Client(node.client) as client, Watch(client) as watch:
                assert client.Put(key=b"a").header.revision == revision
                watch.create(key=b"a")
                node.process.send_signal(number)
                assert refusal(watch.next)[0] == "UNAVAILABLE"
            assert node.process.wait(PATIENCE) == (-number if number == signal.SIGKILL else 0)
            cluster.start(node)
            until(node.is_healthy)
        with Client(node.client) as client:
            assert client.Range(key=b"a").kvs[0].version == 3
        assert "Traceback" not in node.log.read_text()


@pytest.mark.slow
def test_a_lone_member_grows(tmp_path):
    with Cluster(IONIAN, tmp_path, 0) as cluster, ExitStack() as opened:
        first, second = cluster.add(), cluster.add()
        no_peers = ("--listen-peer-urls=", "--initial-advertise-peer-urls=")
        cluster.start(first, *no_peers)
        until(first.is_healthy)
        with Client(first.client) as client:
            client.Put(key=b"a")
            assert (
                "start it with --listen-peer-urls"
                in refusal(client.MemberAdd, peerURLs=[f"http://{second.peer}"])[1]
            )
        first.kill()
        both = f"--initial-cluster=m1=http://{first.peer},m2=http://{second.peer}"
        assert "a cluster of one, which has never had 'm2'" in failure(cluster, first, both)
        cluster.start(first)
        until(first.is_healthy)
        joining = ("--initial-cluster-state=existing", both)
        assert "run `etcdctl member add`" in failure(cluster, second, *joining)
        with Client(first.client) as client:
            client.MemberAdd(peerURLs=[f"http://{second.peer}"])
            client.Put(key=b"a")  # the new member does not vote before it runs
        first.kill()
        cluster.start(first, *no_peers, both)  # it is the only voter, but has had that member
        cluster.start(second, *joining)
        until(second.is_healthy)
        assert opened.enter_context(Client(second.client)).Range(key=b"a").kvs[0].version == 2
        first.kill()
        cluster.start(first, both)
        until(first.is_healthy)
        first.kill()
        shutil.rmtree(tmp_path / "m1")
        patient = "--election-timeout=5000"
        assert "with another folder, as after a wipe" in failure(cluster, first, patient)


@pytest.mark.slow
def test_the_quota(tmp_path):
    with (
        Cluster(IONIAN, tmp_path, 1, "--quota-backend-bytes=100000") as cluster,
        Client(cluster.nodes[0].client) as client,
    ):
        health = f"http://{cluster.nodes[0].http}/health"
        for _ in range(3):
            client.Put(key=b"a", value=bytes(30_000))
        full = ("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded")
        assert (
            refusal(client.Put, key=b"a", value=bytes(30_000))
            == refusal(client.Put, key=b"b")
            == full
        )
        assert "NOSPACE" in client.Status().errors[0]
        with pytest.raises(OSError, match="503") as unhealthy:
            fetch(health)
        unhealthy.value.close()
        fetch(f"{health}?exclude=NOSPACE").close()
        client.Compact(revision=client.DeleteRange(**EVERYTHING).header.revision)
        (alarm,) = client.Alarm().alarms
        client.Alarm(action="DEACTIVATE", memberID=alarm.memberID, alarm=alarm.alarm)
        client.Put(key=b"a", value=bytes(30_000))


@needs_etcd
@pytest.mark.slow
def test_etcdctl_disarms_the_alarm(tmp_path):
    with Cluster(IONIAN, tmp_path, 1, "--quota-backend-bytes=50000") as cluster:
        at, value = cluster.nodes[0].client, "x" * 30_000
        etcdctl(at, "put", "a", value)
        assert "space exceeded" in etcdctl(at, "put", "b", value, status=1)
        etcdctl(at, "del", "a")
        etcdctl(at, "compact", "3")
        assert "space exceeded" in etcdctl(at, "put", "b", value, status=1)
        assert "NOSPACE" in etcdctl(at, "alarm", "disarm")
        assert etcdctl(at, "put", "b", value) == "OK\n"


@pytest.mark.slow
def test_tls_with_client_certificates(pems):
    def credentials(prefix):
        own = (
            []
            if prefix is None
            else [(pems / f"{prefix}{name}.pem").read_bytes() for name in ("key", "cert")]
        )
        return grpc.ssl_channel_credentials((pems / "ca.pem").read_bytes(), *own)

    def health(node, prefix):
        context = ssl.create_default_context(cafile=pems / "ca.pem")
        if prefix is not None:
            context.load_cert_chain(pems / f"{prefix}cert.pem", pems / f"{prefix}key.pem")
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )
        with opener.open(f"https://{node.http}/health", timeout=PATIENCE) as response:
            return response.read()

    flags = (
        "--cert-file cert.pem --key-file key.pem --trusted-ca-file ca.pem "
        f"--client-cert-auth {PEER_TLS}"
    )
    with Cluster(IONIAN, pems, 0, *flags.split()) as cluster:
        nodes = [cluster.add(), cluster.add()]
        founders = ",".join(f"{node.name}=https://{node.peer}" for node in nodes)
        for node in nodes:
            urls = {
                "listen-client": node.client,
                "advertise-client": node.client,
                "listen-client-http": node.http,
            }
            urls |= {"listen-peer": node.peer, "initial-advertise-peer": node.peer}
            cluster.start(
                node,
                f"--initial-cluster={founders}",
                *(f"--{name}-urls=https://{address}" for name, address in urls.items()),
            )
        shared = replace(node, http=node.client)
        for port in (node, shared):
            assert b"true" in until(partial(health, port, ""))
        with Client(node.client, credentials("")) as client:
            assert client.Put(key=b"a").header.revision == 2
        for non_member in (None, credentials(None), credentials("other-")):
            with Client(node.client, non_member) as client:
                assert refusal(client.Range, key=b"a")[0] == "UNAVAILABLE"
        for port, prefix in product((node, shared), (None, "other-")):
            with pytest.raises(OSError):  # noqa: PT011  # an alert or a reset
                health(port, prefix)


def free_ports(opened, count):
    """The first of some ports in a row. They stay reserved, as in `reserve_address`."""
    for first in range(20_000 + os.getpid() % 100 * 100, 32_000, count):
        with suppress(OSError), ExitStack() as holders:
            for port in range(first, first + count):
                holder = holders.enter_context(socket.socket())
                holder.bind(("127.0.0.1", port))
                holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            opened.push(holders.pop_all())
            return first
    raise AssertionError("no free ports")


@pytest.mark.slow
@pytest.mark.parametrize(
    "end", [signal.SIGINT, pytest.param(signal.SIGKILL, marks=pytest.mark.long)]
)
def test_a_local_cluster(tmp_path, end):
    with ExitStack() as opened:
        command = [
            *IONIAN,
            "--local",
            "3",
            f"--listen-client-urls=http://127.0.0.1:{free_ports(opened, 30)}",
        ]
        parent = opened.enter_context(
            subprocess.Popen(
                command, stdout=subprocess.PIPE, text=True, cwd=tmp_path, env=environment()
            )
        )
        opened.callback(parent.kill)
        members = [
            re.search(r"gRPC at (\S+), .* process (\d+)", parent.stdout.readline()).groups()
            for _ in range(3)
        ]
        assert parent.stdout.readline().startswith("ready: etcdctl --endpoints 127.0.0.1:")
        if end == signal.SIGINT:
            with Client(members[0][0]) as client:
                client.Put(key=b"a", value=b"b")
            os.kill(int(members[0][1]), signal.SIGKILL)
            assert "m1 has ended" in parent.stdout.readline()
            assert parent.stdout.readline().startswith("m1: gRPC")
            with Client(members[0][0]) as client:
                assert client.Range(key=b"a").kvs[0].value == b"b"
        children = psutil.Process(parent.pid).children()
        parent.send_signal(end)
        assert parent.wait(PATIENCE) == (0 if end == signal.SIGINT else -end)
        until(lambda: all(map(has_ended, children)))


def has_ended(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True
