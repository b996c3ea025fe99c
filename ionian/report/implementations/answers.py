"""The columns of `--show` for the run of an implementation, whose report has no table of states."""

import textwrap
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from rich.console import Console
from rich.text import Text

from ionian.model_check.shared.explaining.columns import Answers
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.questions import answers_in_recording
from ionian.report.counterexamples.recording import Recording
from ionian.report.shared.printing import put

_EVENT = 30
"""The minimum width of an event beside the columns."""


class _Row(NamedTuple):
    cells: tuple[str, ...]
    event: str


def print_answers(out: Console, run: Recording, note: str = "") -> None:
    """Print the first value of each expression, and each event after which one has changed."""
    answers = answers_in_recording(run)
    head = _Row(tuple(each.expression for each in answers), "after")
    rows = [_Row(tuple(each.cells[0] for each in answers), "(at first)")]
    for row in _after_each_event(run, answers):
        if row.cells != rows[-1].cells:
            rows.append(row)
    columns = zip(*(row.cells for row in (head, *rows)), strict=True)
    widths = [max(map(len, column)) + 2 for column in columns]
    steps = counted(len(run.trace.steps), "step")
    put(out, f"Changes in the spec's last {steps}:", 0, style="bold")
    if sum(widths) + _EVENT <= out.width:
        for row in (head, *rows):
            cells = "".join(map(str.ljust, row.cells, widths))
            first, *more = textwrap.wrap(row.event, out.width - len(cells) - 2)
            for line in (cells + first, *(" " * len(cells) + rest for rest in more)):
                out.print(Text(f"  {line}"), soft_wrap=True)
    else:
        for row in rows:
            put(out, row.event, 2)
            for expression, cell in zip(head.cells, row.cells, strict=True):
                put(out, f"{expression}: {cell}", 4)
    for legend in filter(None, (*(each.legend for each in answers), note)):
        put(out, legend, 0, style="dim")
    out.print()


def _after_each_event(run: Recording, answers: Sequence[Answers]) -> Iterator[_Row]:
    """An event may cause several steps. The implementation has no state between these."""
    for number, (event, following) in enumerate(pairwise((*run.events, None)), start=1):
        if event is not None and event != following:
            cells = tuple(each.cells[number] for each in answers)
            yield _Row(cells, f"{event.place}: {event.summary}")
