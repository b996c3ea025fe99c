"""A console whose output is the HTML of one cell."""

import io
import re
from collections.abc import Sequence
from functools import cache
from html import escape
from pathlib import Path

from rich.segment import Segment
from rich.text import Text

from ionian.model_check.shared.explaining.columns import Diagram, for_ever
from ionian.report.counterexamples.columns import DrawingConsole, columns_in_html
from ionian.report.shared.terminal import visible

_WIDTH = 100
_ROOT = "ionian-cell"
_NO_FORMULAS = "tex2jax_ignore mathjax_ignore"
"""Without these classes, Jupyter typesets a user's text between two dollar signs."""
_COLOURS: dict[int | None, str] = {1: "bad", 2: "good", 3: "doubtful"}
"""The classes for a terminal's red, green and yellow."""


class Cell(DrawingConsole):
    """Collects text, tables and pictures in the order of their printing."""

    def __init__(self, parts: Sequence[str] = ()) -> None:
        self._printed = io.StringIO()
        self._parts = list(parts)
        super().__init__(
            file=self._printed,
            width=_WIDTH,
            color_system="standard",
            no_color=False,
            force_terminal=False,
            force_jupyter=False,
            legacy_windows=False,
            highlight=False,
            markup=False,
            emoji=False,
        )

    def draw_columns(self, found: Diagram, beside: Sequence[str] = ()) -> None:
        """Add a run. `beside` has an implementation's events."""
        self._add(columns_in_html(found, None, beside=beside))
        if found.loop is not None:
            self.print(f"then {for_ever(found.loop, len(found.rows) - 1)}")

    def draw_picture(self, svg: str) -> None:
        """Add a picture in which all text is escaped."""
        self._add(re.sub(r"(?<=<style>)[^<]*", lambda style: _confined(style[0]), svg))

    def parts(self) -> tuple[str, ...]:
        """The contents so far, with which another cell can begin."""
        self._end_text()
        return tuple(self._parts)

    def html(self) -> str:
        """All that was printed and drawn."""
        body = "".join(self.parts())
        return f'<div class="{_ROOT} {_NO_FORMULAS}"><style>{_style()}</style>{body}</div>'

    def _add(self, drawing: str) -> None:
        self._end_text()
        self._parts.append(f'<div class="drawing">{visible(drawing)}</div>')

    def _end_text(self) -> None:
        # The console has made users' escape codes visible, so those that remain are its own.
        text = Text.from_ansi(self._printed.getvalue().strip("\n"))
        self._printed.seek(0)
        self._printed.truncate()
        if text:
            self._parts.append(f"<pre>{''.join(map(_span, text.render(self)))}</pre>")


def _span(segment: Segment) -> str:
    text, style = escape(segment.text, quote=False), segment.style
    if not style:
        return text
    colour = _COLOURS.get(style.color.number) if style.color else None
    classes = [colour, "strong" if style.bold else None, "quiet" if style.dim else None]
    return f'<span class="{" ".join(filter(None, classes))}">{text}</span>'


@cache
def _style() -> str:
    folder = Path(__file__).parent
    files = (folder.parent / "counterexamples" / "style.css", folder / "cell.css")
    return _confined("".join(file.read_text(encoding="utf-8") for file in files))


def _confined(css: str) -> str:
    """Rules that apply only within a cell. A notebook has its own `.cell`, `.row` and `path`."""

    def within(rule: re.Match[str]) -> str:
        if rule[0].lstrip().startswith("@"):
            return rule[0]
        selectors = (f".{_ROOT} {selector.strip()}" for selector in rule[0].split(","))
        return ",".join(selectors).replace(" :root", "")

    return re.sub(r"[^{};]+(?={)", within, re.sub(r"/\*.*?\*/", "", css, flags=re.DOTALL))
