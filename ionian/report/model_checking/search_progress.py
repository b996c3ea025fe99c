"""The figures of an unfinished search, and how large it will be."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic

from rich.console import Console
from rich.text import Text

from ionian.model_check.explore.choose.methods import METHODS
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.common.estimate import DISK_BYTES, estimate
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.words.wording import counted, in_bytes, number
from ionian.platforms.progress import announced, current_task, display
from ionian.report.shared.printing import print_next

_BY_METHOD = dict.fromkeys(Method, "state by state") | {
    Method.DIAGRAMS: "with decision diagrams",
    Method.BOXES: "with sets of states",
    Method.ROUNDS: "round by round",
}


class SearchLine:
    """The progress line of the searches of one command. It has one clock for all of them."""

    def __init__(self) -> None:
        self._began = monotonic()
        self._scope = ""
        self._latest: Progress | None = None
        self._idle = "starting"
        self._previous: Progress | None = None
        self._change = ""
        self._warnings_at_update = 0

    def enter_scope(self, position: int, count: int, passed: int = 0) -> None:
        """Begin one of several scopes, counted from 1, after `passed` of them hold."""
        self._scope = f"scope {position} of {count}" if count > 1 else ""
        if passed:
            self._scope += f" ({passed} {'holds' if passed == 1 else 'hold'})"
        self._latest, self._previous, self._change = None, None, ""
        if position > 1:
            self._idle = "working"

    def enter_task(self, text: str) -> None:
        """Show some work that follows the searches."""
        self._scope = ""
        self._latest = None
        self._idle = text

    def update(self, now: Progress) -> None:
        """Take the latest figures of the search. A count must not fall without a word."""
        before = self._previous or now
        if now.method is not before.method:
            self._change = f"\nthe method has changed: now {_BY_METHOD[now.method]}"
        elif now.distinct_states < before.distinct_states:
            self._change = f"\na further pass has begun, {_BY_METHOD[now.method]}"
        self._warnings_at_update = len(announced)
        self._latest = self._previous = now

    def text(self) -> Text:
        """The current task, or else the figures that have arrived since the last task."""
        seconds = monotonic() - self._began
        heading = f"{self._scope}  " if self._scope else ""
        task, latest = current_task(), self._latest
        if task or latest:
            self._idle = "working"
        # After a warning, the figures may be those of a method that has just given up.
        if task or len(announced) > self._warnings_at_update:
            self._latest = None
        elif latest is not None:
            figures = progress_line(latest, seconds, is_brief=bool(heading))
            return Text(heading, style="dim") + figures + self._change
        return Text(f"{heading}{task or self._idle}; {seconds:.0f} s so far", style="dim")


def print_long_check(commands: list[str], out: Console) -> None:
    """Say that a check is still running, with some commands that may answer sooner."""
    notice = "This check is still running. Ctrl-C stops it, and reports how far it got."
    print_next(out, "\n".join([notice, *commands]), style="yellow")


@contextmanager
def live_progress(
    out: Console, *, with_verdict: bool = True
) -> Iterator[Callable[[Progress], None]]:
    """Show the progress of a search while the body runs, and a verdict whose report is slow."""
    line = SearchLine()
    with display(out, line.text, with_verdict=with_verdict):
        yield line.update


def progress_line(now: Progress, seconds: float | None = None, *, is_brief: bool = False) -> Text:
    """The figures of a running search. `seconds` replaces the search's own clock.

    A brief line leaves room for a heading within 80 columns.
    """
    clock = f"{now.seconds if seconds is None else seconds:.0f} s"
    if (row := METHODS[now.method]).no_estimate:  # it has no levels of states
        found = counted(now.distinct_states, *row.plain_unit)
        stage = "" if now.rank is None else f"  round {now.rank}"
        return Text(f"{found}{stage}  {clock}  memory {in_bytes(now.memory)}", style="dim")
    rate = now.distinct_states / now.seconds if now.seconds else 0
    generated = "" if is_brief else f" distinct of {number(now.generated_states)}"
    return Text(
        f"depth {now.depth}  {number(now.distinct_states)}{generated} states  "
        f"{number(round(rate))}/s\nfrontier {number(now.frontier)}  {clock}"
        + (f"  memory {in_bytes(now.memory)}" if now.memory else "")
        + (f"  busiest action {now.busiest_action}" if now.busiest_action else "")
        + (
            f"\nexpecting {_costs(now.expected, now.seconds / now.distinct_states, now.cover)}"
            if now.expected
            else ""
        ),
        style="dim",
    )


def expectation(result: Result) -> str:
    """How large an unfinished search will be, from its levels so far."""
    if reason := METHODS[result.method].no_estimate:
        return f"estimate: {reason}"
    expected = estimate(result.levels, result.bounds.max_depth)
    if expected is None:
        return "estimate: too early to say how many states there are"
    return f"estimate: {_costs(expected, result.seconds / result.distinct_states, result.cover)}"


def _costs(expected: tuple[int, int], seconds: float, cover: bool) -> str:
    """States, time and disk of a whole search, if each state takes some seconds."""
    times = " to ".join(_long(count * seconds) for count in expected)
    if cover:  # a saved search has no covering, and many more states
        return f"{_range(expected)} states in all, {times}"
    disk = " to ".join(in_bytes(count * DISK_BYTES) for count in expected)
    return f"{_range(expected)} states in all, {times}; --save needs {disk} of disk"


def _long(seconds: float) -> str:
    """A duration of seconds to days, roughly."""
    for unit, size, most in (("s", 1, 120), ("min", 60, 120), ("h", 3600, 48)):
        if seconds < most * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds / 86400:.0f} days"


def _range(expected: tuple[int, int]) -> str:
    """Two numbers with two significant digits: `1,200,000 to 8,500,000`."""
    return " to ".join(number(int(float(f"{count:.1e}"))) for count in expected)
