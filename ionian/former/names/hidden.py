"""Refuses an alias where a program may mean a file of its own that Python does not find.

A plain `pytest` leaves the project's folder off the path. Without this, a test of the user's
`spec/paxos.py` would check Ionian's Paxos, and pass.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from os.path import isdir, isfile
from pathlib import Path
from traceback import walk_stack

from ionian.folders import is_ionians
from ionian.former.names.lookup import is_importable
from ionian.former.names.modules import present_module


def refuse_if_hiding(name: str) -> None:
    """Raise ImportError if the user's project has a file for this former name."""
    for root in dict.fromkeys(_roots()):
        if is_ionians(root / name.partition(".")[0]):
            continue
        for module in _meanings(name, root):
            stem = root.joinpath(*module.split("."))
            files = [stem.with_suffix(".py"), *([stem / "__init__.py"] if "." in module else [])]
            if file := next(filter(isfile, files), None):
                raise ImportError(
                    f"`{module}` may mean {file}, which Python does not find. For that file, put "
                    f"{root} on PYTHONPATH. For Ionian's module, import `{present_module(module)}`"
                )


def _roots() -> Iterator[Path]:
    """The current folder, the path as it is now, and the folders above each calling file."""
    yield from (Path(entry).absolute() for entry in ("", *sys.path))
    for frame, _ in walk_stack(sys._getframe()):
        if not str(frame.f_globals.get("__name__")).startswith("ionian."):
            yield from Path(frame.f_code.co_filename).absolute().parents


def _meanings(name: str, root: Path) -> Iterator[str]:
    """The name, and those directly below it: `from spec import paxos` asks only for `spec`."""
    yield name
    folder = root.joinpath(*name.split("."))
    for file in sorted(folder.glob("*")) if isdir(folder) else ():
        inner = f"{name}.{file.stem}"
        if file.stem.isidentifier() and file.stem[0] != "_" and is_importable(inner):
            yield inner
