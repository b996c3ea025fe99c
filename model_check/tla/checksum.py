"""Each exported file has a checksum in a comment, which shows whether a user has edited it."""

import hashlib
import re

PLACEHOLDER = "\\* Ionian's next export replaces this file, unless you edit it. Checksum: "
"""The line of the checksum, without its value."""
_DIGITS = 16
_LINE = re.compile(rf"^{re.escape(PLACEHOLDER)}(\w*)$", re.MULTILINE)


def with_checksum(text: str) -> str:
    """The text, with the value in its `PLACEHOLDER`."""
    checksum = _checksum_of(text)
    return _LINE.sub(lambda _: PLACEHOLDER + checksum, text)


def stated_checksum(text: str) -> str | None:
    """The checksum that a file had when it was exported. None if it names none."""
    found = _LINE.search(text)
    return found[1] if found else None


def is_unedited(text: str) -> bool:
    """Whether a file is as it was exported."""
    return stated_checksum(text) == _checksum_of(text)


def without_checksum(text: str) -> str:
    """The text with an empty line in the place of the checksum."""
    return _LINE.sub("", text)


def _checksum_of(text: str) -> str:
    """An editor may add or remove line breaks at the end."""
    return hashlib.sha256(without_checksum(text).rstrip().encode()).hexdigest()[:_DIGITS]
