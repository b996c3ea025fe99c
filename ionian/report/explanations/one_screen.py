"""Keeps a report on one screen."""

from collections.abc import Iterator
from contextlib import contextmanager

from rich.console import Console

from ionian.report.shared.printing import put

_ROWS = 22
"""A screen has 24. The command takes one, and so does the next prompt."""


@contextmanager
def one_screen(out: Console) -> Iterator[None]:
    """Show as much of what is printed as fits, and say how much is left out."""
    with out.capture() as captured:
        yield
    lines = captured.get().splitlines(keepends=True)
    shown = lines if len(lines) <= _ROWS else lines[: _ROWS - 1]
    out.file.writelines(shown)
    if omitted := len(lines) - len(shown):
        put(out, f"... {omitted} more lines; --full shows the whole answer", 0, style="dim")
