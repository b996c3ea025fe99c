"""Draws a run as a table with one column for each node, in the terminal and in HTML.

The page of a run and the explorer both use the HTML.
"""

import textwrap
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from html import escape

from rich.console import Console
from rich.text import Text

from ionian.model_check.shared.explaining.columns import Answers, Diagram, Row, for_ever
from ionian.model_check.shared.explaining.rule_notes import Prevention
from ionian.model_check.shared.words.wording import abridged, listed
from ionian.report.shared.terminal import TextConsole

_CAUSES = 3
_CAPTION = 34
"""The minimum width of a caption beside the nodes' columns."""
_REASON = 18
"""The number of lines that notes, reason and verdict may need."""
_MAX_OMITTED = 3
"""The variables that are named as left out by a spec's own columns."""
_CELL_IN_HTML = 19
"""The number of characters after which `style.css` cuts a cell off."""


class DrawingConsole(TextConsole, ABC):
    """A console that draws a run as a table, instead of printing lines of text."""

    @abstractmethod
    def draw_columns(self, found: Diagram) -> None:
        """Show the columns after all that was printed so far."""


def print_columns(out: Console, found: Diagram) -> None:
    """Print one line for each step, which says what happened.

    Each node has a column that shows its state whenever the state changes.
    """
    if isinstance(out, DrawingConsole):
        out.draw_columns(found)
        return
    widths = [
        max(map(len, column)) + 2
        for column in zip(found.columns, *(row.cells for row in found.rows), strict=True)
    ]
    if sum(widths) + _CAPTION > out.width:
        # The terminal is too narrow for all columns. Each row then lists what its cells would show.
        widths = []
    header = "".join(
        f" {name:<{width - 1}}" for name, width in zip(found.columns, widths, strict=bool(widths))
    )
    beside, below = _placed(found.answers, out.width - sum(widths) - _CAPTION)
    header += "".join(f" {each.expression:<{_width(each) - 1}}" for each in beside)
    out.print(Text(f"step {header} what happens", style="bold"))
    before: tuple[str, ...] = ("",) * len(found.columns)
    for row in found.rows:
        columns = Text(f"{'↻' if found.repeats(row) else ' '}{row.number:>3} ")
        columns += _cells_in(row, before, widths)
        columns += _answers_in(row, beside)
        asked = [each.line(row.number) for each in below if each.changes_at(row.number)]
        if found.is_summary and not widths:
            instead = _summaries(found, row, before)
            lines = _packed(out, columns, f"{row.title}   {instead}".rstrip(), row.changes)
        else:
            changes = row.changes if widths else (*row.in_cells, *row.changes)
            lines = _packed(out, columns, row.title or row.caption, changes)
        lines += [line for text in asked for line in _packed(out, columns, f"  {text}")]
        _beside(out, columns, lines)
        if row.note:
            note = _packed(out, columns, f"^ {found.with_the_rule}: {row.note}")
            _beside(out, Text(" " * len(columns)), note, "yellow")
        before = row.cells
    if widths and out.is_terminal and len(found.rows) + _REASON > out.height:
        out.print(Text(f"     {header}", style="bold"))  # the first line will scroll off the screen
    if found.loop is not None:
        out.print(Text(f"     then {for_ever(found.loop, len(found.rows) - 1)}"), soft_wrap=True)
    # Print the legend after the rows, so that it is still on the screen.
    keys = [found.legend and f"key: {found.legend}", *(each.legend for each in found.answers)]
    for text in filter(None, [*keys, omissions(found)]):
        for line in textwrap.wrap(text, out.width, subsequent_indent="  ", break_on_hyphens=False):
            out.print(Text(line, style="dim"), soft_wrap=True)


def _cells_in(row: Row, before: Sequence[str], widths: Sequence[int]) -> Text:
    """The cells that have changed, and the arrow from a node to a leader on its right."""
    cells = Text()
    arrow = range(0) if row.acting is None or row.to is None else range(row.acting, row.to)
    for column, width in enumerate(widths):
        changed = row.cells[column] != before[column]
        text = row.cells[column] if changed else "│"
        if column == row.acting:
            cells.append("●", style="bold")
        else:
            cells.append("→" if column == row.to else "─" if column in arrow else " ")
        cells.append(text, style="bold" if changed else "dim")
        gap = " " * changed + "─" * width if column in arrow else " " * width
        cells.append(gap[: width - 1 - len(text)])
    return cells


def _placed(answers: Sequence[Answers], room: int) -> tuple[list[Answers], list[Answers]]:
    """The expressions that have room for a column, and those that get a line at each change."""
    beside, below = [], []
    for each in answers:
        if _width(each) <= room:
            beside.append(each)
            room -= _width(each)
        else:
            below.append(each)
    return beside, below


def _width(answers: Answers) -> int:
    return max(map(len, (answers.expression, *answers.cells))) + 2


def _answers_in(row: Row, answers: Sequence[Answers]) -> Text:
    cells = Text()
    for each in answers:
        is_new = each.changes_at(row.number)
        cell = each.cells[row.number] if is_new else "│"
        cells.append(f" {cell:<{_width(each) - 1}}", style="bold cyan" if is_new else "dim")
    return cells


def omissions(found: Diagram) -> str:
    """What a table leaves out. Empty if it shows every change."""
    names = abridged(found.omitted, _MAX_OMITTED) if found.is_summary else found.omitted
    return f"not shown: changes of {listed(names)}" if names else ""


def _summaries(found: Diagram, row: Row, before: tuple[str, ...]) -> str:
    """The arrow, and the cells of the acting node and of each node that changes, as one text."""
    if row.number == 0 and len(set(row.cells)) == 1:
        return f"each: {row.cells[0]}" if row.cells[0] else ""
    cells = (
        f"{name}: {row.cells[column]}"
        for column, name in enumerate(found.columns)
        if (column == row.acting and row.cells[column]) or row.cells[column] != before[column]
    )
    return "   ".join(filter(None, (arrow_of(found, row), *cells)))


def arrow_of(found: Diagram, row: Row) -> str:
    """The message from a node to a leader, as `a1 → b0`. Empty if the step sends none."""
    if row.acting is None or row.to is None:
        return ""
    return f"{found.columns[row.acting]} → {found.columns[row.to]}"


def _packed(out: Console, columns: Text, text: str, changes: Sequence[str] = ()) -> list[str]:
    """Lines that fit to the right of the columns. A change is split only if it needs several."""
    width = max(out.width - len(columns) - 1, _CAPTION // 2)

    def wrapped(part: str, first: str, later: str) -> list[str]:
        return textwrap.wrap(
            part, width, initial_indent=first, subsequent_indent=later, break_on_hyphens=False
        )

    lines = wrapped(text, "", "  ") or [""]
    for change in changes:
        if len(longer := f"{lines[-1]}  {change}") <= width:
            lines[-1] = longer
        else:
            lines += wrapped(change, "  ", "    ")
    return lines


def _beside(out: Console, columns: Text, lines: Sequence[str], style: str = "") -> None:
    """Print lines to the right of the columns."""
    for line in lines:
        out.print(columns + Text(f" {line}", style=style), soft_wrap=True)
        columns = Text(" " * len(columns))


def readable(caption: str) -> str:
    """A caption for a page: an arrow for `->`."""
    return " ".join(caption.replace("->", "→").split())


def columns_in_html(
    found: Diagram,
    link: Callable[[int], str] | None,
    chosen: int | None = None,
    beside: Sequence[str] = (),
    before: Sequence[tuple[int, str]] = (),
) -> str:
    """The columns as an HTML table, for which `style.css` has the style.

    `link` gives the address of the state after a step; None makes no links. `chosen` is the step
    that the page shows. `beside` has an implementation's events, from step 1 on. `before` has
    events that are no step of the spec, each with the number of the step that follows it.
    """
    elsewhere = bool(found.columns) and any(row.acting is None for row in found.rows[1:])
    names = [*found.columns, *(["other"] if elsewhere else [])]
    head = "".join(f'<th scope="col">{escape(name)}</th>' for name in names)
    head += "".join(
        f'<th scope="col" class="answer">{escape(each.expression)}</th>' for each in found.answers
    )
    events = {
        number: f'<span class="event">{escape(text)}</span>'
        for number, text in enumerate(beside, start=1)
        if text
    }
    empty = '<th scope="row"></th>' + "<td></td>" * (len(names) + len(found.answers))
    extra = [""] * (len(found.rows) + 1)
    for number, text in before:
        extra[number] += (
            f'<tr>{empty}<td class="what"><span class="event">{escape(text)}</span></td></tr>'
        )
    rows = "".join(
        extra[row.number]
        + _row(
            found,
            row,
            len(names),
            link(row.number) if link else "",
            row.number == chosen,
            events.get(row.number, ""),
        )
        for row in found.rows
    )
    keys = (found.legend, *(each.legend for each in found.answers), omissions(found))
    remarks = "<br>".join(escape(text) for text in keys if text)
    legend = f"<caption>{remarks}</caption>" if remarks else ""
    return (
        f'<table class="columns">{legend}<thead><tr><th scope="col">step</th>{head}<th '
        f'scope="col">what happens</th></tr></thead><tbody>{rows}{extra[-1]}</tbody></table>'
    )


def causes_in_html(found: Diagram, link: Callable[[int], str]) -> str:
    """The steps to look at in a counterexample.

    These are the last steps that a removed rule would have prevented, and the step that breaks the
    property.
    """

    def step(number: int, word: str = "step") -> str:
        return f'<a href="{escape(link(number))}">{word} {number}</a>'

    def item(row: Row) -> str:
        sent = f" (sent in {step(row.sent)})" if row.sent else ""
        heard = [r for r in found.rows[: row.number] if r.sent and r.acting == row.acting]
        if heard and not row.sent and row.acting is not None:
            sent = (
                f", after the message “{escape(readable(heard[-1].caption))}” "
                f"({step(heard[-1].number)})"
            )
        verb = (
            "have changed this step"
            if not isinstance(row.note, Prevention)
            else "have prevented this"
        )
        says = f" The removed rule would {verb}." * bool(
            row.note
        ) + " This breaks the property." * (row is found.rows[-1])
        return (
            f"<li>{step(row.number, 'Step')}: "
            f"<b>{escape(readable(row.caption))}</b>{sent}.{says}</li>"
        )

    noted = [row for row in found.rows[:-1] if row.note][-_CAUSES:]
    return f'<ul class="causes">{"".join(map(item, [*noted, found.rows[-1]]))}</ul>'


def _row(found: Diagram, row: Row, columns: int, address: str, chosen: bool, event: str) -> str:
    """A step: its number, what changes in each column, and what happens."""
    before = found.rows[row.number - 1].cells if row.number else ("",) * len(row.cells)
    acting = (row.acting if row.acting is not None else columns - 1) if row.number else None
    sender = found.rows[row.sent].acting if row.sent else None
    wires = (
        _wires(columns - 1 if sender is None else sender, acting)
        if row.sent and acting is not None
        else {}
    )
    reply = {} if acting is None or row.to is None else _wires(acting, row.to)
    states = [*row.cells, *[""] * (columns - len(row.cells))]
    cells = "".join(
        f'<td class="{wires.get(column, "")}">{_cell(text, before, column, column == acting)}'
        + (f'<i class="reply {reply[column]}"></i></td>' if column in reply else "</td>")
        for column, text in enumerate(states)
    )
    cells += "".join(
        f'<td class="answer{" new" * each.changes_at(row.number)}">'
        f"{escape(each.cells[row.number])}</td>"
        for each in found.answers
    )
    far = f" <small>from step {row.sent}</small>" if row.sent and row.sent < row.number - 1 else ""
    with_the_rule = escape(f"{found.with_the_rule}: {row.note}")
    note = f'<span class="note">{with_the_rule}</span>' if row.note else ""
    current = ' aria-current="step"' if chosen else ""
    caption = escape(readable(row.title or row.caption))
    if address:
        caption = f'<a class="row" href="{escape(address)}"{current}>{caption}</a>'
    is_cut = not found.is_summary and any(len(cell) > _CELL_IN_HTML for cell in row.cells)
    changes = "".join(
        f' <span class="change">{escape(readable(change))}</span>'
        for change in (*(row.in_cells if is_cut else ()), *row.changes)
    )
    what = f"{event}{caption}{far}{changes}{note}"
    return (
        f'<tr><th scope="row">{"↻ " * found.repeats(row)}{row.number}</th>{cells}<td '
        f'class="what">{what}</td></tr>'
    )


def _cell(text: str, before: tuple[str, ...], column: int, acting: bool) -> str:
    """The state of a column if it has changed, else a dot if the step happens there."""
    if text and text != before[column]:
        return (
            f'<b class="cell{" acting" if acting else ""}" '
            f'title="{escape(text)}"><span>{escape(text)}</span></b>'
        )
    return '<b class="dot"></b>' if acting else ""


def _wires(sender: int, receiver: int) -> dict[int, str]:
    """The classes of the cells that a message crosses.

    It leaves the sender's column and ends in the receiver's.
    """
    if sender == receiver:
        return {}
    first, last = sorted((sender, receiver))
    leaves, arrives = ("to-right", "from-left") if sender < receiver else ("to-left", "from-right")
    return dict.fromkeys(range(first + 1, last), "across") | {sender: leaves, receiver: arrives}
