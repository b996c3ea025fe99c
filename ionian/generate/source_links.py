"""Links from a generated page to a line of the source."""

import os
from pathlib import Path

from ionian.language import ir


def link_to_line(folder: Path, place: ir.Place) -> str:
    """The address of a place, for a page in a folder. GitHub and the site both know its anchor."""
    relative = os.path.relpath(Path(place.file).resolve(), folder.resolve())
    return f"{Path(relative).as_posix()}#L{place.line}"
