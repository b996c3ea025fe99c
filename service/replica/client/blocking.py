"""`BlockingClient`: a client for programs with threads."""

from collections.abc import Awaitable, Callable, Iterable
from typing import Any, Self

from ionian.service.replica.client.client import Client
from ionian.service.replica.loop_thread import LoopThread
from ionian.service.replica.network.certificates import TLS


class BlockingClient:
    """A `Client` in a thread of its own, which starts at the first call. Any thread may call it."""

    def __init__(
        self,
        addresses: Iterable[str],
        *,
        cluster: str = "",
        tls: TLS | None = None,
        insecure: bool = False,
        timeout: float = 10.0,
        types: Iterable[type] = (),
    ) -> None:
        self._client = Client(
            addresses, cluster=cluster, tls=tls, insecure=insecure, timeout=timeout, types=types
        )
        self._thread = LoopThread("the client", "ionian-client", self._client.close)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Abort the pending calls, and close the connection."""
        self._thread.start()  # so that no later call starts it
        self._thread.close()

    def submit(self, command: object, *, timeout: float | None = None, version: int = 1) -> Any:
        """Apply a command once, and return what `apply` returns."""
        return self.run(lambda client: client.submit(command, timeout=timeout, version=version))

    def read(self, question: object, *, timeout: float | None = None) -> Any:
        """What the object's `query(question)` returns, after every acknowledged command."""
        return self.run(lambda client: client.read(question, timeout=timeout))

    def wait_for(self, question: object, *, timeout: float | None = None) -> Any:
        """The first answer of `query(question)` that is true."""
        return self.run(lambda client: client.wait_for(question, timeout=timeout))

    def run[T](self, work: Callable[[Client], Awaitable[T]]) -> T:
        """Await a function of the `Client` in its thread, such as a call of `ionian.objects`."""
        self._thread.start()
        return self._thread.call(lambda: work(self._client))
