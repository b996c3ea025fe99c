"""Reads the text of a file of hints, whichever editor has saved it."""

import json
from pathlib import Path

from ionian.language.errors import short_path


def text_of(file: Path) -> str:
    """UTF-8 or UTF-16, with or without a byte order mark. Raises OSError."""
    data = file.read_bytes()
    return data.decode(json.detect_encoding(data), errors="replace")


def damage_warning(file: Path, error: Exception) -> str:
    """The warning for a file that is ignored. Hints are never trusted, so that costs only time."""
    return f"{short_path(str(file))} is not a file of proof hints ({error}), so it is ignored"
