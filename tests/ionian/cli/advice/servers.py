"""The situations of `serve` and `inspect`. Each function gets the `User` first."""

import shlex
import shutil
import signal
import socket
import subprocess
import sys
import threading
from pathlib import Path

import pytest
import trustme

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, environment, until
from ionian import BlockingReplica
from ionian.service.replica.network.endpoints import TLS
from ionian.service.replica.testing.ports import reserve_address
from tests.ionian.cli.advice.messages import ROOT
from tests.service.etcd.clients import Client, grpc

_ISOLATED = ["unshare", "-rn", "sh", "-c", 'ip link set lo up && exec "$@"', "-"]


def isolated(user):
    """Each command has a network of its own, so it may use any address and the default ports."""
    if not shutil.which("unshare") or subprocess.call([*_ISOLATED, "true"]):
        pytest.skip("it needs a network namespace of its own")
    certificates(user)
    user.runner = lambda command: _until_ready(_ISOLATED, command)


def _until_ready(prefix, command, when_ready=str):
    """Run `serve` until it ends or is ready."""
    words = [*prefix, sys.executable, "-m", "ionian", *shlex.split(command)]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(words, env=environment(), text=True, **pipes) as process:
        limit = threading.Timer(PATIENCE, process.terminate)
        limit.start()
        report = ""
        for line in process.stdout:
            report += line
            if line.startswith("ready: "):
                report += when_ready()
                process.send_signal(signal.SIGINT)
        limit.cancel()
    assert process.returncode or "ready: " in report or "--salvage" in command, report
    return process.returncode, report


def certificates(user):
    authority = trustme.CA()
    authority.cert_pem.write_to_path("ca.pem")
    authority.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path("own.pem")
    user.values["tls"] = "--cert-file own.pem --key-file own.pem"
    user.values["peer_tls"] = (
        "--peer-cert-file own.pem --peer-key-file own.pem --peer-trusted-ca-file ca.pem"
    )


def taken_port(user):
    taken = user.opened.enter_context(socket.create_server(("127.0.0.1", 0)))
    user.values["taken"] = taken.getsockname()[1]
    with socket.create_server(("127.0.0.1", 0)) as free:
        user.values["free"] = free.getsockname()[1]


def invitation(user):
    """A member on loopback has added a second one, which the commands start."""
    cluster = user.opened.enter_context(Cluster(IONIAN, Path.cwd() / "cluster", 1))
    old, new = cluster.nodes[0], cluster.add()
    with Client(old.client) as client:
        Path("backup").write_bytes(b"".join(part.blob for part in client.Snapshot()))
        client.MemberAdd(peerURLs=[f"http://{new.peer}"])
    _describe(user, old, new)
    user.runner = lambda command: _until_ready([], command)


def restored_founder(user):
    """One of two founders runs with a backup. The commands start the other."""
    invitation(user)
    cluster = Cluster(IONIAN, Path.cwd() / "restored", 2)
    old, new = cluster.nodes
    user.opened.push(cluster)
    cluster.start(old, f"--restore={Path.cwd() / 'backup'}")
    until(lambda: socket.create_connection(old.peer.split(":")).close() is None)
    _describe(user, old, new)


def _describe(user, old, new):
    user.values["own"] = f"--name m2 --listen-client-urls http://{new.client}"
    user.values |= {"m1": f"m1=http://{old.peer}", "m2": f"m2=http://{new.peer}"}


def adding_a_member(user):
    """While the command serves on loopback, a client asks it to add a member."""
    client, peer, other = (reserve_address(user.opened) for _ in range(3))
    user.values |= {"own": f"--listen-client-urls http://{client}", "peer": peer}

    def add():
        try:
            with Client(client) as asking:
                asking.MemberAdd(peerURLs=[f"http://{other}"])
        except grpc.RpcError as error:
            return error.details()
        return "added"

    user.runner = lambda command: _until_ready([], command, add)


class Cell:
    value = 0

    def apply(self, value):
        self.value = value

    def snapshot(self):
        return self.value

    def restore(self, value):
        self.value = value


def replicas(user, security=""):
    """Two nodes on loopback. `{node}` is the address of one."""
    certificates(user)
    tls = TLS(Path("own.pem"), Path("own.pem"), Path("ca.pem")) if security else None
    members = {n: reserve_address(user.opened) for n in (1, 2)}
    options = {"members": members, "tls": tls, "timeout": PATIENCE, "on_difference": "ignore"}
    user.replicas = [
        user.opened.enter_context(BlockingReplica(Cell(), id=n, folder=f"data/{n}", **options))
        for n in members
    ]
    user.replicas[0].submit(1)
    until(lambda: not any(node.status().unreachable for node in user.replicas))
    user.values["node"] = members[1]


def far_away(user):
    """The nodes' address counts as one beyond loopback."""
    user.patch.setattr("ionian.service.replica.network.endpoints._is_loopback", lambda _: False)


def a_difference(user):
    user.replicas[1].read(lambda cell: cell.apply(7))


def repair(user, guide):
    page = (ROOT / guide).read_text(encoding="utf-8")
    assert "Overwrite the wrong values with a command" in page
    user.replicas[0].submit(2)


def large_and_busy(user):
    """Commands keep arriving, and a state takes too long to copy between them."""
    hasher = "ionian.service.replica.member.divergence.state_hasher"
    user.patch.setattr(f"{hasher}._timer", lambda _: lambda: "--may-pause" not in user.last_command)
    done = threading.Event()

    def keep_writing(node):
        while not done.is_set():
            node.submit(1)

    for node in user.replicas * 2:
        writer = threading.Thread(target=keep_writing, args=(node,))
        writer.start()
        user.opened.callback(writer.join)
    user.opened.callback(done.set)
