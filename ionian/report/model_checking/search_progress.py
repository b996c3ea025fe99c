"""The figures of an unfinished search, and how large it will be."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager

from rich.console import Console
from rich.text import Text

from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.common.estimate import DISK_BYTES, estimate
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.process.progress import live
from ionian.model_check.shared.words.wording import counted, in_bytes, number


def live_progress(
    out: Console, *, with_verdict: bool = True
) -> AbstractContextManager[Callable[[Progress], None]]:
    """Show the progress of a search while the body runs, and a verdict whose report is slow."""
    return live(out, progress_line, with_verdict=with_verdict)


def progress_line(now: Progress) -> Text:
    """The figures of a running search, on one line."""
    if now.boxes or now.diagrams:
        unit = ("box", "boxes") if now.boxes else ("state", "states")
        found, tasks = counted(now.distinct_states, *unit), counted(now.frontier, "task")
        costs = f"{now.seconds:.0f} s  memory {in_bytes(now.memory)}"
        return Text(f"{found}  {tasks} left in this round  {costs}", style="dim")
    rate = now.distinct_states / now.seconds if now.seconds else 0
    return Text(
        f"depth {now.depth}  {number(now.distinct_states)} distinct of "
        f"{number(now.generated_states)} states  {number(round(rate))}/s\n"
        f"frontier {number(now.frontier)}  {now.seconds:.0f} s"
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
    if result.boxes:
        return "estimate: none for boxes; --no-boxes estimates the slower search over states"
    if result.diagrams:
        return "estimate: none for decision diagrams; --no-diagrams estimates a slower search"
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
