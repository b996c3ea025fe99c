"""A console that escapes the control characters in users' text, and prints paths that open."""

from collections.abc import Iterable
from typing import Any

from rich.console import Console, ConsoleOptions, RenderableType
from rich.segment import Segment

from ionian import page_paths

_CONTROLS = [code for code in (*range(0x20), *range(0x7F, 0xA0)) if chr(code) not in "\n\t"]
_VISIBLE = {code: f"\\x{code:02x}" for code in _CONTROLS}


def visible(text: str) -> str:
    """A string with its control characters escaped, so that no terminal interprets them."""
    return text.translate(_VISIBLE)


class TextConsole(Console):
    """Shows the escape codes in a caption, a docstring or a file, and does not pass them on."""

    def print(self, *objects: Any, crop: bool = True, **options: Any) -> None:
        """A path may make a line longer than the terminal, and must not be cut off."""
        super().print(*objects, crop=crop and not page_paths.IS_FROM_A_WHEEL, **options)

    def render(
        self, renderable: RenderableType, options: ConsoleOptions | None = None
    ) -> Iterable[Segment]:
        """The console's own styles and cursor movements stay as they are."""
        for segment in super().render(renderable, options):
            if segment.control:
                yield segment
            else:
                yield segment._replace(text=page_paths.with_source_paths(visible(segment.text)))
