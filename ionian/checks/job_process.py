"""A process that does the jobs of one check, one after another, and what it tells the command."""

import gc
import multiprocessing
import signal
import time
from collections.abc import Callable
from contextlib import suppress
from contextvars import Context
from ctypes import c_int
from dataclasses import dataclass
from functools import partial
from multiprocessing.connection import Connection

import psutil

from ionian.checks.spec_pickling import SpecPickling, SpecSource
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.common.shared_trials import sharing_trials
from ionian.platforms import cores, progress
from ionian.platforms.children import Child, StartMethod, start_method

_BETWEEN_STATUSES = 0.25
"""In seconds. A full pipe would stop the job while the command is too busy to read."""


@dataclass(frozen=True)
class Status:
    """How far a job is: the figures of a search, or a text."""

    now: Progress | str


@dataclass(frozen=True)
class OpenObligation:
    """An obligation that has stayed open, although the proof continues."""

    label: str


type Tell = Callable[[Status | OpenObligation], None]
type Work[T] = Callable[[Tell], T]


@dataclass(frozen=True)
class Notice:
    """A warning or an early verdict, as a call for the process that shows the progress."""

    show: Callable[[], None]


@dataclass(frozen=True)
class Done:
    """The result of a job."""

    result: object


class Ready:
    """A spawned process has loaded the spec."""


class Failed:
    """The job has raised an exception, the process is gone, or a value cannot be sent."""


type Message = Status | OpenObligation | Notice | Done | Ready | Failed


class JobProcess(Child):
    """Raises IonianError or OSError if the system refuses a process."""

    def __init__(self, pickling: SpecPickling) -> None:
        method = start_method()
        self.is_ready = method is StartMethod.FORK
        self.cores = multiprocessing.RawValue(c_int, 1)
        """The grant for its present job. The two processes share this memory."""
        self._pickling = pickling
        spec = pickling if self.is_ready else pickling.source
        super().__init__(partial(_serve, spec, self.cores, gc.get_threshold()), method, daemon=True)

    def give(self, work: Work[object]) -> bool:
        """Send a job. Returns whether that was possible."""
        try:
            self.pipe.send_bytes(self._pickling.dumps(work))
        except Exception:  # pickling runs the code of any class
            return False
        return True

    def has_message(self) -> bool:
        """Whether `receive` would return at once."""
        try:
            return self.pipe.poll()
        except OSError:  # Windows reports a closed pipe as an error
            return True

    def receive(self) -> Message:
        """The next message. It waits for one."""
        try:
            message: Message = self._pickling.loads(self.pipe.recv_bytes())
        except Exception:  # as above
            return Failed()
        return message

    def stop_with_workers(self) -> None:
        """End the process, and those that its job has started. They would notice only later."""
        workers: list[psutil.Process] = []
        with suppress(psutil.Error):
            own = psutil.Process(self.process.pid)
            workers = own.children(recursive=True) if self.process.is_alive() else []
        self.stop()
        for worker in workers:
            with suppress(psutil.Error):
                worker.kill()


def _serve(
    spec: SpecPickling | SpecSource, grant: c_int, threshold: tuple[int, ...], pipe: Connection
) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Windows sends Ctrl-C to every process
    multiprocessing.current_process().daemon = False  # a job may start processes
    gc.set_threshold(*threshold)
    # The command repeats a job that has failed, and then gets its error.
    with suppress(Exception, KeyboardInterrupt), cores.granted(lambda: grant.value):
        Context().run(_do_jobs, spec, pipe)  # a fork would have the limits of its parent


def _do_jobs(spec: SpecPickling | SpecSource, pipe: Connection) -> None:
    pickling = spec.load() if isinstance(spec, SpecSource) else spec
    next_status = 0.0

    def send(message: Message) -> None:
        nonlocal next_status
        if isinstance(message, Status):
            if time.monotonic() < next_status:
                return
            next_status = time.monotonic() + _BETWEEN_STATUSES
        pipe.send_bytes(pickling.dumps(message))

    if isinstance(spec, SpecSource):
        send(Ready())
    with sharing_trials(), progress.relayed(lambda show: send(Notice(show))):
        while True:
            work: Work[object] = pickling.loads(pipe.recv_bytes())
            send(Done(work(send)))
