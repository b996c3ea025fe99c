"""A console that escapes the control characters in users' text."""

from __future__ import annotations

from collections.abc import Iterable

from rich.console import Console, ConsoleOptions, RenderableType
from rich.segment import Segment

_CONTROLS = [code for code in (*range(0x20), *range(0x7F, 0xA0)) if chr(code) not in "\n\t"]
_VISIBLE = {code: f"\\x{code:02x}" for code in _CONTROLS}


def visible(text: str) -> str:
    """A string with its control characters escaped, so that no terminal interprets them."""
    return text.translate(_VISIBLE)


class TextConsole(Console):
    """Shows the escape codes in a caption, a docstring or a file, and does not pass them on."""

    def render(
        self, renderable: RenderableType, options: ConsoleOptions | None = None
    ) -> Iterable[Segment]:
        """The console's own styles and cursor movements stay as they are."""
        for segment in super().render(renderable, options):
            yield segment if segment.control else segment._replace(text=visible(segment.text))
