"""The readers' regular expressions mean the same on every supported Python."""

import re
from pathlib import Path

from ionian.folders import FOLDERS

ROOT = Path(__file__).parents[4]
PACKAGES = (*FOLDERS, "ionian")


def test_no_group_is_repeated_possessively():
    """Python 3.11.2, which Debian 12 has, keeps what a failed repetition has matched.

    An atomic group around the repetition means the same, and works there too.
    """
    files = [file for package in PACKAGES for file in (ROOT / package).rglob("*.py")]
    assert len(files) > 1000
    pattern = re.compile(r"(?<!\\)\)([*+?]|\{[\d,]+\})\+")
    assert [file for file in files if pattern.search(file.read_text(encoding="utf-8"))] == []
