"""The system on which the running task runs. Tasks and callbacks inherit it with their context."""

import time
from collections.abc import Callable
from contextvars import ContextVar
from random import Random, SystemRandom

from ionian.service.replica.system.files import Files
from ionian.service.replica.system.sockets import Sockets
from ionian.service.replica.system.threads import SteadyWorker, ThreadWorker, Worker


class System:
    """The real operating system."""

    def __init__(self) -> None:
        self.files = Files()
        self.sockets = Sockets()
        self.random: Random = SystemRandom()
        self.monotonic: Callable[[], float] = time.monotonic
        """Seconds, for timeouts."""

    def uptime(self) -> float:
        """Seconds, for leases. On Linux, this clock also runs while the machine is suspended."""
        if not hasattr(time, "clock_gettime"):  # as on Windows
            return time.monotonic()
        return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))

    def thread_time(self) -> float:
        """The processor seconds of the current thread."""
        return time.thread_time()

    def microseconds(self) -> int:
        """The time of day."""
        return time.time_ns() // 1000

    def token(self, size: int) -> str:
        """Some random bytes as hexadecimal digits."""
        return self.random.randbytes(size).hex()

    def worker(self, name: str, *, is_steady: bool = False) -> Worker:
        """A new thread for blocking work. A steady one is quicker, but takes two descriptors."""
        return SteadyWorker(name) if is_steady else ThreadWorker(name)


PRESENT = ContextVar("ionian.system", default=System())  # noqa: B039  # it has no state
system = PRESENT.get
