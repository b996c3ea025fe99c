"""Tells whether the code of a core's log differs from the shipped one.

The short test then runs all seeds of the log's driver. The answer comes from a record and not from
git, so it is the same after a commit, and in a copy of the tree.
"""

import ast
import hashlib
import json
from functools import cache
from importlib import import_module
from pathlib import Path

from ionian.folders import folder_of

RECORD = folder_of("proofs") / "_records" / "logs.shipped.json"
"""The digest of each log, by its package. `python -m ionian.generate.shipped_code` writes it."""


@cache
def has_edited_log(package: str) -> bool:
    """For a package such as `ionian.impl.raft`. Without a record, the log counts as edited."""
    try:
        shipped: str = json.loads(RECORD.read_bytes())[package]
        return shipped != digest_of_log(package)
    except OSError, ValueError, KeyError:
        return True


def digest_of_log(package: str) -> str:
    """The digest of `log.py`, and of the modules that it imports from its package."""
    folder = Path(import_module(package).__path__[0])
    names = ["log"]
    for node in ast.walk(ast.parse((folder / "log.py").read_bytes())):
        if isinstance(node, ast.ImportFrom) and node.module:
            parent, _, name = node.module.rpartition(".")
            if parent == package:
                names.append(name)
    lines = [line for name in names for line in (folder / f"{name}.py").read_bytes().splitlines()]
    return hashlib.sha256(b"\n".join(lines)).hexdigest()[:12]
