"""A relay on loopback in front of each node, which limits that node's incoming bandwidth."""

import socket
import time
from contextlib import ExitStack, suppress
from threading import Lock, Thread
from typing import Self

from benchmarks.replicas import Cluster
from ionian.service.replica.testing.ports import reserve_address

_PACKET = 16 << 10


class SlowLinks(ExitStack):
    """Enter it before the cluster. `rate` is in bytes a second."""

    def __init__(self, cluster: Cluster, rate: float) -> None:
        super().__init__()
        self._cluster = cluster
        self._rate = rate
        self._lock = Lock()
        self._free_at = dict.fromkeys(cluster.members, 0.0)

    def __enter__(self) -> Self:
        for node, address in self._cluster.members.items():
            self._cluster.behind[node] = reserve_address(self)
            server = self.enter_context(socket.create_server(_place(address)))
            self.callback(server.shutdown, socket.SHUT_RDWR)
            Thread(target=self._accept, args=(node, server), daemon=True).start()
        return self

    def _accept(self, node: int, server: socket.socket) -> None:
        with suppress(OSError):
            while True:
                Thread(target=self._relay, args=(node, server.accept()[0]), daemon=True).start()

    def _relay(self, node: int, near: socket.socket) -> None:
        target = _place(self._cluster.behind[node])
        with near, suppress(OSError), socket.create_connection(target) as far:
            Thread(target=self._copy, args=(far, near, None), daemon=True).start()
            self._copy(near, far, node)

    def _copy(self, source: socket.socket, sink: socket.socket, towards: int | None) -> None:
        with suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(_PACKET):
                if towards is not None:
                    self._wait_for_link(towards, len(data))
                sink.sendall(data)
            sink.shutdown(socket.SHUT_RDWR)

    def _wait_for_link(self, node: int, size: int) -> None:
        with self._lock:
            began = max(self._free_at[node], time.monotonic() - _PACKET / self._rate)
            end = self._free_at[node] = began + size / self._rate
        time.sleep(max(0, end - time.monotonic()))


def _place(address: str) -> tuple[str, int]:
    host, _, port = address.partition(":")
    return host, int(port)
