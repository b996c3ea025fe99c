"""Reads which search a folder holds, without opening that search."""

import json
import zlib
from pathlib import Path
from typing import Any

from ionian.model_check.explore.common.contract import Save

PROPERTY_NAMES = "property names"
"""The key of all properties that the spec had. Folders of 0.9.0 and earlier lack it."""
ORDERED_LISTS = "ordered lists"
"""Marks the folders that are newer than 0.10.0."""
CORRECTED_WITNESSES = "corrected witnesses"
"""Marks the folders whose searches have none of the bodies in `former_witnesses.py`."""


def asked_of(save: Save) -> dict[str, Any]:
    """What a folder says about its search; empty if that cannot be read."""
    try:
        return read_checked(save.about) or {}
    except OSError:
        return {}


def is_as_written(save: Save) -> bool:
    """Whether resuming the search in a folder requires `Options.as_written`."""
    asked = asked_of(save)
    return bool(asked) and not asked.get("respelled")


def lacks_counts(save: Save) -> bool:
    """Whether a folder has a search that is older than `Options.with_counts`."""
    asked = asked_of(save)
    return bool(asked) and not asked.get("with counts")


def lacks_forms(save: Save) -> bool:
    """Whether a folder has a search that is older than `Options.all_forms`."""
    asked = asked_of(save)
    return bool(asked) and not asked.get("all forms")


def has_ties_in_lists(save: Save) -> bool:
    """Whether 0.10.0 has saved the search. Earlier releases had neither `next` nor a `key`."""
    asked = asked_of(save)
    return PROPERTY_NAMES in asked and ORDERED_LISTS not in asked


def has_former_witnesses(save: Save) -> bool:
    """Whether a folder has a search that is older than the present bodies of the witnesses."""
    asked = asked_of(save)
    return bool(asked) and CORRECTED_WITNESSES not in asked


def read_checked(path: Path) -> dict[str, Any] | None:
    """A JSON file with a checksum; None if the file is missing or damaged."""
    try:
        value = dict(json.loads(path.read_bytes()))
    except FileNotFoundError, ValueError, TypeError:
        return None
    return value if value.pop("crc", None) == zlib.crc32(json.dumps(value).encode()) else None
