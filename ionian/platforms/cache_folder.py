"""Where compiled programs and proved obligations are cached."""

import os
from pathlib import Path


def cache_root() -> Path:
    """The folder for all cached files: $IONIAN_CACHE_DIR, else the user's cache folder."""
    if given := os.environ.get("IONIAN_CACHE_DIR"):
        return Path(given)
    try:
        return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "ionian"
    except RuntimeError:
        # The user has no home folder. Nothing can be created here, so no cache keeps anything.
        return Path(os.devnull) / "ionian"
