"""Starts the process of a worker, for runs and for proofs.

A fork has all that its parent has imported and parsed, and starts in milliseconds. A spawned
process needs seconds for the same, so it is used only where a fork is impossible or unsafe.
Either one leaves Ctrl-C to its parent, and ends with it.
"""

import gc
import multiprocessing
import os
import signal
import sys
import threading
import traceback
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from enum import Enum
from multiprocessing import resource_tracker
from multiprocessing.connection import Connection
from multiprocessing.process import BaseProcess

from ionian.errors import InternalError, IonianError
from ionian.platforms import progress
from ionian.platforms.forks import allow_forks_beside, may_fork

type Main = Callable[[Connection], None]
"""What a child does, given its end of the pipe. Only a fork can run one that is not picklable."""

_STOPS = (signal.SIGINT, signal.SIGTERM)
"""The signals that cause a graceful shutdown."""


class StartMethod(Enum):
    """How a process starts."""

    FORK = "fork"
    SPAWN = "spawn"


def start_method() -> StartMethod:
    """The cheapest method that is safe for any work now."""
    # On macOS, a fork may crash in a library of the system, which native packages load.
    return StartMethod.FORK if may_fork() and sys.platform != "darwin" else StartMethod.SPAWN


class Child:
    """A process, and a pipe to it. Raises IonianError if the system refuses one.

    Python ends a daemon when it exits, and waits for other processes. A daemon cannot start any.
    """

    process: BaseProcess

    def __init__(self, main: Main, method: StartMethod, *, daemon: bool = False) -> None:
        start = self._fork if method is StartMethod.FORK else self._spawn
        try:
            self.pipe, theirs = multiprocessing.Pipe()
            with theirs:
                start(main, theirs, daemon)
        except OSError as error:
            raise IonianError(f"cannot start a worker ({error}); lower --workers") from None

    def stop(self) -> None:
        """End the process at once."""
        self.process.kill()
        wait_for(self.process)
        self.pipe.close()

    def _spawn(self, main: Main, theirs: Connection, daemon: bool) -> None:
        context = multiprocessing.get_context("spawn")
        self.process = context.Process(target=_run, args=(main, theirs), daemon=daemon)
        with interrupts_held():
            self.process.start()

    def _fork(self, main: Main, theirs: Connection, daemon: bool) -> None:
        context = multiprocessing.get_context("fork")
        self.process = context.Process(target=self._run_fork, args=(main, theirs), daemon=daemon)
        with progress.drawing, signals_held(), warnings.catch_warnings():
            # Python warns of any thread, also of those that `may_fork` knows to be harmless.
            warnings.simplefilter("ignore", DeprecationWarning)
            self.process.start()

    def _run_fork(self, main: Main, theirs: Connection) -> None:
        # A collection would copy the parent's memory, and run the finalizers of its garbage.
        gc.freeze()
        self.pipe.close()
        signal.set_wakeup_fd(-1)  # or the parent would count this process's signals as its own
        progress.drawing.release()
        progress.forget_displays()
        # The parent's streams may keep lines in memory, where they would be lost at `stop`.
        self._inherited = sys.stdout, sys.stderr  # to free them would close their files
        with suppress(OSError):
            sys.stdout, sys.stderr = (os.fdopen(n, "w", buffering=1, closefd=False) for n in (1, 2))
        _run(main, theirs)


def wait_for(process: BaseProcess) -> None:
    """Wait until a process has ended, and let `multiprocessing` forget it."""
    process.join()
    if process.exitcode is None:
        # With SIGCHLD ignored, the system drops the status. Python would count the process as
        # alive, and signal its id at exit. `subprocess` also assumes 0 here.
        vars(process)["_popen"].returncode = 0


def _run(main: Main, pipe: Connection) -> None:
    # If the system refuses this thread, an orphan ends at its next use of the pipe.
    with suppress(RuntimeError):
        allow_forks_beside(threading.Thread(target=_exit_with_parent, daemon=True)).start()
    main(pipe)


def _exit_with_parent() -> None:
    parent = multiprocessing.parent_process()
    assert parent is not None, "this is a child"
    parent.join()
    os._exit(1)


def as_internal_error(error: Exception) -> InternalError:
    """An unexpected error with its traceback, in a form that another process can receive."""
    bug = InternalError(f"internal error: {type(error).__name__}: {error}")
    bug.add_note("".join(traceback.format_exception(error)))
    return bug


@contextmanager
def interrupts_held() -> Iterator[None]:
    """Processes that start in the body leave Ctrl-C and SIGTERM to their parent.

    The parent handles such a signal after the body.
    """
    if sys.platform == "win32":  # Windows cannot hold signals back
        yield
        return
    # The tracker unblocks interrupts when it starts, so start it before the body.
    resource_tracker.ensure_running()
    with signals_held():
        yield


@contextmanager
def signals_held() -> Iterator[None]:
    """Defer signals while forking. Forked processes need no resource tracker."""
    # The child inherits the signal mask. The mask does not protect this process: another thread may
    # receive the signal, and Python would raise it in this one.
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
