"""Shows progress while a command runs.

A terminal has one line that disappears at the end; other outputs get a line every 30 seconds.

An engine names its current task with `doing`. A command uses `live` to show that task, or the
engine's latest statistics.

An engine calls `verdict_is_known` before it explains or shortens a violation. If that work is slow,
`live` prints the verdict beside the progress. So the report itself never depends on the timing.
"""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING

from ionian.platforms import threads
from ionian.platforms.forks import allow_forks_beside

if TYPE_CHECKING:  # only commands that show something need them
    from rich.console import Console
    from rich.text import Text

FIRST = 2.0
"""Progress is shown only after this time since the start of the process, in seconds.
Shorter runs print only their result.
"""
BRIEF = 0.3
"""Work that takes less than this, in seconds, is never shown."""
BETWEEN = 30.0
"""The time between two lines if there is no terminal, in seconds."""
BLINK = 0.5
"""A verdict waits this many seconds for its report."""
LONG = 15.0
"""After this many seconds, a command may say that it is still running."""
_REFRESH = 0.25

started = time.monotonic()
"""The start of the process. `ionian/__main__.py` runs first, and sets a more exact time."""
_tasks: list[tuple[str, float]] = []
drawing = threading.Lock()
"""Held while the line is drawn, which imports modules and locks a stream. A fork waits for it."""


type Relay = Callable[[Callable[[], None]], None]
"""Passes a call on to the process that shows the progress."""


@dataclass
class _EarlyVerdict:
    """The verdict of the work that one `live` shows. The text is empty until it is known."""

    is_wanted: bool
    text: str = ""
    since: float = 0.0
    if_long: Callable[[Console], None] | None = None
    """Called once, if the verdict is still unknown after `LONG` seconds."""
    began: float = field(default_factory=time.monotonic)
    relay: Relay | None = None

    def print_if_due(self, out: Console) -> None:
        if self.if_long and not self.text and time.monotonic() - self.began >= LONG:
            self.if_long(out)
            self.if_long = None
        if self.is_wanted and self.text and time.monotonic() - self.since >= BLINK:
            self.is_wanted = False
            shown_early.append(self.text)
            out.print(self.text, soft_wrap=True, markup=False, highlight=False)


_verdicts: list[_EarlyVerdict] = []
_consoles: list[Console] = []
_relays: list[Relay] = []
announced: set[str] = set()
"""The warnings that the latest `live` has printed."""
shown_early: list[str] = []
"""The findings that it has printed. A report on the same screen need not repeat them."""


def begin_part() -> None:
    """A new part of the displayed work begins. Only a part that is long by itself gets a notice."""
    for verdict in _verdicts:
        verdict.began = time.monotonic()


def forget_displays() -> None:
    """In a fork: leave the progress and the warnings to the parent."""
    _verdicts.clear()
    _consoles.clear()
    _relays.clear()


@contextmanager
def relayed(relay: Relay) -> Iterator[None]:
    """In a worker: the warnings and the early verdicts of the body are those of the command."""
    _relays.append(relay)
    _verdicts.append(_EarlyVerdict(is_wanted=False, relay=relay))
    try:
        yield
    finally:
        _verdicts.pop()
        _relays.pop()


def announce(warning: str) -> None:
    """Print a warning now, if a command shows progress. It is about work that may take long.

    Its further lines are commands, which must stay whole to be copied.
    """
    if _relays:
        _relays[-1](partial(announce, warning))
    elif _consoles and warning not in announced:
        announced.add(warning)
        text, *commands = warning.split("\n")
        out = _consoles[-1]
        out.print(f"warning: {text}", style="yellow", markup=False, highlight=False)
        for command in commands:
            out.print(f"  {command}", soft_wrap=True, markup=False, highlight=False)


def verdict_is_known(verdict: str, subject: str, reason: str = "") -> None:
    """Say that a verdict is certain, and that the remaining work only serves its report."""
    line = f"{verdict.replace('_', ' ').upper()}  {subject}; the report follows"
    show_early(f"{reason}\n{line}" if reason else line)


def show_early(finding: str) -> None:
    """Print a command's first finding beside its progress, unless the report follows at once."""
    if _verdicts and (relay := _verdicts[-1].relay):
        relay(partial(show_early, finding))
    elif _verdicts and not _verdicts[-1].text:
        early = _verdicts[-1]
        early.since, early.text = time.monotonic(), finding


@contextmanager
def doing(task: str) -> Iterator[None]:
    """Name what the body does, for example "compiling Raft"."""
    _tasks.append((task, time.monotonic()))
    try:
        yield
    finally:
        _tasks.pop()
        if _tasks:
            _tasks[-1] = _tasks[-1][0], time.monotonic()


@contextmanager
def without_early_verdict() -> Iterator[None]:
    """For a search whose violation need not be the verdict of the command."""
    _verdicts.append(_EarlyVerdict(is_wanted=False))
    try:
        yield
    finally:
        _verdicts.pop()


@contextmanager
def aside(task: str) -> Iterator[None]:
    """Like `doing`, for searches whose verdicts and warnings are not those of the command."""
    consoles = _consoles.copy()
    relays = _relays.copy()
    _consoles.clear()
    _relays.clear()
    try:
        with without_early_verdict(), doing(task):
            yield
    finally:
        _consoles[:] = consoles
        _relays[:] = relays


@contextmanager
def live[T](
    out: Console, shown: Callable[[T], Text], task: str = "starting", *, with_verdict: bool = True
) -> Iterator[Callable[[T], None]]:
    """Show the progress of the body, after its first second.

    The line shows its current task, or else its latest statistics, or else `task`.
    """
    latest: list[T] = []
    outer = len(_tasks) + 1

    def line() -> Text:
        return shown(latest[0]) if latest and len(_tasks) == outer else _with_time(*_tasks[-1])

    def update(now: T) -> None:
        latest[:] = [now]

    with doing(task), display(out, line, with_verdict=with_verdict):
        yield update


@contextmanager
def display(
    out: Console,
    line: Callable[[], Text],
    *,
    with_verdict: bool = True,
    continues: bool = False,
    if_long: Callable[[Console], None] | None = None,
) -> Iterator[None]:
    """Keep a line up to date while the body runs.

    A display that `continues` an earlier one does not announce its warnings again. `if_long`
    prints a notice about long work, from another thread.
    """
    over, early = threading.Event(), _EarlyVerdict(with_verdict, if_long=if_long)
    target = _at_terminal if out.is_terminal else _elsewhere
    show = threading.Thread(target=target, args=(out, line, over, early), daemon=True)
    threads.start(allow_forks_beside(show))
    _verdicts.append(early)
    _consoles.append(out)
    if not continues:
        announced.clear()
        shown_early.clear()
    try:
        yield
    finally:
        over.set()
        _verdicts.pop()
        _consoles.pop()
        show.join()


def current_task() -> str:
    """What the innermost `doing` names; empty if there is none."""
    return next((task for task, _ in _tasks[-1:]), "")


def live_line(out: Console, task: str) -> AbstractContextManager[Callable[[str], None]]:
    """Show the body's latest message, or its task, and the time since it began."""
    began = time.monotonic()
    return live(out, lambda text: _with_time(text, began), task)


def _with_time(text: str, since: float) -> Text:
    from rich.text import Text  # noqa: PLC0415  # imported only when there is something to show

    return Text(f"{text}; {time.monotonic() - since:.0f} s so far", style="dim")


def _at_terminal(
    out: Console, line: Callable[[], Text], over: threading.Event, early: _EarlyVerdict
) -> None:
    if over.wait(max(BRIEF, started + FIRST - time.monotonic())):
        return
    with ExitStack() as stack:
        with drawing:
            from rich.live import Live  # noqa: PLC0415  # as above

            # Results go to another stream, and only after the line has disappeared.
            display = Live(
                get_renderable=line,
                console=out,
                transient=True,
                auto_refresh=False,
                redirect_stdout=False,
                redirect_stderr=False,
            )
            stack.enter_context(display)
        while not over.wait(_REFRESH):
            with drawing:
                early.print_if_due(out)
                display.refresh()


def _elsewhere(
    out: Console, line: Callable[[], Text], over: threading.Event, early: _EarlyVerdict
) -> None:
    last = time.monotonic()
    while not over.wait(min(_REFRESH, BETWEEN)):
        with drawing:
            early.print_if_due(out)
            if time.monotonic() - last >= BETWEEN:
                last = time.monotonic()
                out.print("  ".join(line().plain.splitlines()), soft_wrap=True)
