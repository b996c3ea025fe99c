"""Members of Ionian or of etcd as child processes on free loopback ports, with the same flags."""

import json
import os
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from prometheus_client.parser import text_string_to_metric_families

from ionian.service.replica.testing.ports import reserve_address

IONIAN = (sys.executable, "-m", "ionian", "serve")
ETCD = ("etcd",)
NO_ETCD = "etcd is missing; on Debian: apt-get install etcd-server etcd-client"
PATIENCE = 120
"""Seconds. Only a failure waits this long."""

_ROOT = Path(__file__).parents[2]
_DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def environment() -> dict[str, str]:
    """For servers and clients: this checkout, no proxy, and no settings of the user's own etcd."""
    kept = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith("ETCD") and not name.lower().endswith("_proxy")
    }
    return kept | {"PYTHONPATH": str(_ROOT), "ETCDCTL_API": "3"}


def until[T](condition: Callable[[], T]) -> T:
    """The first true result. An OSError counts as false."""
    deadline = time.monotonic() + PATIENCE
    while True:
        try:
            if found := condition():
                return found
        except OSError:
            if time.monotonic() > deadline:
                raise
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited for {PATIENCE} s")
        time.sleep(0.05)


def fetch(url: str, body: bytes | None = None, **headers: str) -> Any:
    """Open a URL on loopback."""
    return _DIRECT.open(urllib.request.Request(url, body, headers), timeout=PATIENCE)


@dataclass
class Node:
    """One member. The addresses are HOST:PORT."""

    name: str
    client: str
    peer: str
    http: str
    log: Path
    process: subprocess.Popen[bytes] | None = None

    def status(self) -> dict[str, Any]:
        """Its answer to Status, in JSON."""
        with fetch(f"http://{self.http}/v3/maintenance/status", b"{}") as response:
            return json.load(response)

    def metric(self, name: str, **labels: str) -> float:
        """The sum of the samples in `/metrics` that have this name and these labels."""
        with fetch(f"http://{self.http}/metrics") as response:
            lines = [line for line in map(bytes.decode, response) if line.startswith(name)]
        return sum(
            sample.value
            for family in text_string_to_metric_families("".join(lines))
            for sample in family.samples
            if sample.name == name and labels.items() <= sample.labels.items()
        )

    def is_healthy(self) -> bool:
        """Whether it serves. Raises RuntimeError if it has ended."""
        if self.process.poll() is not None:
            raise RuntimeError(f"{self.name} has ended: {self.log.read_text()[-2000:]}")
        with fetch(f"http://{self.http}/health") as response:
            return json.load(response)["health"] == "true"

    def kill(self) -> None:
        """End it with SIGKILL."""
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None


class Cluster:
    """Runs within `with`."""

    def __init__(self, program: Sequence[str], root: Path, size: int, *flags: str) -> None:
        self.program = program
        self.root = root
        self.flags = flags
        self.nodes: list[Node] = []
        self._opened = ExitStack()
        root.mkdir(parents=True, exist_ok=True)
        for _ in range(size):
            self.add()
        self._founders = ",".join(f"{node.name}=http://{node.peer}" for node in self.nodes)

    def __enter__(self) -> Self:
        with self._opened:
            for node in self.nodes:
                self.start(node)
            for node in self.nodes:
                until(node.is_healthy)
            self._opened = self._opened.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._opened.close()

    def add(self) -> Node:
        """Reserve a name and addresses."""
        name = f"m{len(self.nodes) + 1}"
        client, peer, http = (reserve_address(self._opened) for _ in range(3))
        http = client if self.program == ETCD else http
        node = Node(name, client, peer, http, self.root / f"{name}.log")
        self._opened.callback(node.kill)
        self.nodes.append(node)
        return node

    def start(self, node: Node, *flags: str) -> None:
        """Start a member, and do not wait. Later flags override earlier ones."""
        usual = [
            f"--name={node.name}",
            f"--data-dir={self.root / node.name}",
            f"--listen-client-urls=http://{node.client}",
            f"--advertise-client-urls=http://{node.client}",
            f"--listen-peer-urls=http://{node.peer}",
            f"--initial-advertise-peer-urls=http://{node.peer}",
            f"--initial-cluster={self._founders}",
        ]
        if node.http != node.client:
            usual.append(f"--listen-client-http-urls=http://{node.http}")
        command = [*self.program, *usual, *self.flags, *flags]
        with node.log.open("ab") as log:
            node.process = subprocess.Popen(
                command, stdout=log, stderr=log, cwd=self.root, env=environment()
            )

    @property
    def running(self) -> list[Node]:
        """The members that were started, and not killed."""
        return [node for node in self.nodes if node.process is not None]

    def leader(self) -> Node:
        """The member that says that it leads."""

        def leads(node: Node) -> bool:
            status = node.status()
            return status.get("leader") == status["header"]["member_id"]

        return until(lambda: next(filter(leads, self.running), None))
