"""Runs provers in several processes. Each takes one obligation at a time. If a process dies, only its obligation is lost."""

from __future__ import annotations

import multiprocessing
import signal
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from multiprocessing import resource_tracker
from multiprocessing.connection import Connection, wait

import z3

from model_check.prove.obligations import Obligation
from model_check.prove.prover import Discharge, Limits, Prover
from spec.language import IonianError, Protocol
from spec.language.errors import InternalError

_SPAWN = multiprocessing.get_context("spawn")
_STOPS = (signal.SIGINT, signal.SIGTERM)
"""The signals that end a run in good order."""

IN_THIS_PROCESS = -1
"""In the place of a number of jobs: start no process. Then the task need not be picklable."""


@dataclass(frozen=True)
class Task:
    """The data for a worker process. `load` returns the protocol there, because classes from a user's file cannot be sent between processes."""

    load: Callable[[], type[Protocol]]
    without: frozenset[str]
    hints: Mapping[Obligation, Discharge]
    limits: Limits


def _serve(task: Task, pipe: Connection) -> None:
    """The worker process. It receives obligations and sends outcomes, or one error, until the pipe is closed."""
    try:
        prover = Prover(task.load(), task.without, task.limits)
        while True:
            obligation = pipe.recv()
            pipe.send(_discharge(prover, obligation, task.hints.get(obligation)))
    except IonianError as error:
        pipe.send(error)
    except (EOFError, ConnectionError):
        pass
    except (MemoryError, z3.Z3Exception):
        raise  # the parent leaves the obligation open
    except Exception as error:
        bug = InternalError(f"internal error: {type(error).__name__}: {error}")
        bug.add_note(traceback.format_exc())
        pipe.send(bug)


def _discharge(prover: Prover, obligation: Obligation, hint: Discharge | None) -> Discharge:
    began = time.perf_counter()
    try:
        return prover.discharge(obligation, hint)
    except (MemoryError, z3.Z3Exception) as error:
        return Discharge(obligation, "unknown", time.perf_counter() - began, reason=str(error) or "out of memory")


@contextmanager
def _interrupts_held() -> Iterator[None]:
    """Processes that start in the body leave Ctrl-C and SIGTERM to their parent. The parent handles such a signal after the body."""
    if sys.platform == "win32":  # Windows cannot hold signals back
        yield
        return
    # The tracker unblocks interrupts when it starts, so start it before the body.
    resource_tracker.ensure_running()
    # Blocked for the new process, which inherits that. It does not hold one back here: another thread may take it,
    # and Python would raise it in this one.
    before = signal.pthread_sigmask(signal.SIG_BLOCK, _STOPS)
    came: list[signal.Signals] = []

    def note(number: int, _: object) -> None:
        came.append(signal.Signals(number))

    main = threading.current_thread() is threading.main_thread()
    handlers = {number: signal.signal(number, note) for number in _STOPS} if main else {}
    try:
        yield
    finally:
        # In this order: a signal that was held back, or that comes now, still goes to `note`.
        signal.pthread_sigmask(signal.SIG_SETMASK, before)
        for number, handler in handlers.items():
            signal.signal(number, handler)
        if came:
            handler = handlers[came[0]]
            # Call the handler directly. A second signal would count as a second Ctrl-C.
            if callable(handler):
                handler(came[0], None)
            else:
                signal.raise_signal(came[0])


class Worker:
    """A worker process and its present obligation."""

    def __init__(self, task: Task) -> None:
        self.pipe, theirs = _SPAWN.Pipe()
        self.process = _SPAWN.Process(target=_serve, args=(task, theirs), daemon=True)
        with _interrupts_held():
            self.process.start()
        theirs.close()
        self.obligation: Obligation | None = None
        self._began = 0.0

    def give(self, obligation: Obligation) -> None:
        """Send the process an obligation. `take` returns the outcome."""
        self.obligation, self._began = obligation, time.perf_counter()
        # If the process has died, `take` reports it.
        with suppress(BrokenPipeError):
            self.pipe.send(obligation)

    def take(self) -> Discharge:
        """The outcome; `unknown` if the process has died. Raises IonianError if the protocol cannot be encoded."""
        assert self.obligation is not None
        obligation, self.obligation = self.obligation, None
        try:
            found = self.pipe.recv()
        except (EOFError, ConnectionError):
            self.process.join()
            reason = f"the solver's process ended ({_ending(self.process.exitcode)})"
            return Discharge(obligation, "unknown", time.perf_counter() - self._began, reason=reason)
        if isinstance(found, IonianError):
            raise found
        assert isinstance(found, Discharge)
        return found

    def stop(self) -> None:
        """End the process at once."""
        self.process.kill()
        self.process.join()
        self.pipe.close()


def _ending(status: int | None) -> str:
    if status is None or status >= 0:
        return f"exit status {status}; out of memory?"
    return f"{signal.Signals(-status).name}; out of memory?"


def discharge_all(task: Task, obligations: Sequence[Obligation], jobs: int, progress: Callable[[Discharge], None]) -> None:
    """Discharge obligations in several processes. `progress` receives each outcome as it comes. No process outlives the call."""
    if jobs == IN_THIS_PROCESS:
        prover = Prover(task.load(), task.without, task.limits)
        for obligation in obligations:
            progress(_discharge(prover, obligation, task.hints.get(obligation)))
        return
    waiting = list(reversed(obligations))
    workers: list[Worker] = []
    try:
        for _ in range(min(jobs, len(obligations))):
            workers.append(Worker(task))
            workers[-1].give(waiting.pop())
        while busy := [w for w in workers if w.obligation is not None]:
            ready = wait([w.pipe for w in busy])
            for worker in [w for w in busy if w.pipe in ready]:
                progress(worker.take())
                if not waiting:
                    continue
                if not worker.process.is_alive():
                    worker.stop()
                    workers[workers.index(worker)] = worker = Worker(task)
                worker.give(waiting.pop())
    finally:
        for worker in workers:
            worker.stop()
