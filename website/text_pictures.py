"""Keeps the lines of a picture that is made of characters, which would fall apart if they wrapped.

`static/site.css` shrinks its font instead, until its longest line fits. If that would make it
unreadable, the picture scrolls.
"""

import re

from docutils import nodes

_ALIGNED = re.compile(r"\S {3,}\S|--+>|<--+")
_LIFE_LINE = "│"
"""The table of a run has it, as a command prints it."""


def mark_if_picture(block: nodes.literal_block) -> None:
    """Put a picture into a frame that knows its width in characters."""
    text = block.astext()
    is_picture = _LIFE_LINE in text if text.startswith("$ ") else _ALIGNED.search(text)
    if block.get("language", "text") not in ("text", "default", "none") or not is_picture:
        return
    width = max(map(len, text.splitlines()))
    place = block.parent.index(block)
    frame = f'<div class="text-picture" style="--characters: {width}">'
    block.parent.insert(place + 1, nodes.raw("", "</div>", format="html"))
    block.parent.insert(place, nodes.raw("", frame, format="html"))
