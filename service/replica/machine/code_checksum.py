"""A checksum of the user's files, which `user_files.py` finds.

No value of the running process enters it, since nothing tells a setting from a start time.
"""

import re
from collections.abc import Collection
from typing import Any
from zlib import crc32

from ionian.service.replica.machine.user_files import UserFiles

NO_USER_CODE = 1
"""The checksum of Ionian's own objects. Each release must replay their old logs unchanged."""
OF_FILES = 1 << 62
"""A bit that no checksum of release 0.14.0 has."""
_ENTRY = rb"\d+-[0-9a-f]{8}"
_LIST = rb"""(?:accept_replay|skip)=\[(?:\s*["']%b["'],?)+\s*\]""" % _ENTRY
_ADVISED = re.compile(rb""",\s*(?:%b|on_difference=["'](?:report|quarantine|stop)["'])""" % _LIST)
"""The options that errors ask for. To add one is no change of the code."""
_INCIDENTAL = re.compile(rb"""#.*|accept_replay["']?\s*[=:]|%b|\b(?:id|folder)=[^,)]*""" % _ENTRY)
_PUNCTUATION = b" \t\n,\"'()[]{}"


def checksum_of_code(machine: Any, version: int, declared: Collection[type]) -> int:
    """The checksum of an object with this `apply_version` and these declared types."""
    kind = type(machine)
    if kind.__module__.partition(".")[0] == "ionian":
        return NO_USER_CODE
    exact = [f"{kind.__qualname__} {version}"]
    rough = [kind.__qualname__]
    for name, source in UserFiles(machine, declared).contents:
        data = _ADVISED.sub(b"", source)
        exact.append(f"{name} {crc32(data)}")
        if not name:
            rough.append(str(crc32(_INCIDENTAL.sub(b"", data).translate(None, _PUNCTUATION))))
    return OF_FILES | _of_set(rough) >> 2 << 32 | _of_set(exact)


def rough_part(checksum: int) -> int:
    """The part that is the same at nodes with other ids, and however `accept_replay` is written."""
    return checksum >> 32


def _of_set(texts: list[str]) -> int:
    return crc32(ascii(sorted(texts)).encode())
