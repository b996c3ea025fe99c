"""The record of the last release's manual. A program that uses only these names keeps working."""

import tomllib
from functools import cache
from pathlib import Path

RECORD = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


@cache
def public_names():
    """The names of each module, without the members of classes."""
    found = {}
    for module, names in (*RECORD["names"].items(), *RECORD["exported"].items()):
        found.setdefault(module, set()).update(name.partition(".")[0] for name in names)
    return found
