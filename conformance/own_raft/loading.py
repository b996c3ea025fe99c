"""Finds the function that creates the nodes of a user's Raft."""

import functools
import importlib
import importlib.util
import os
import sys
from pathlib import Path
from types import ModuleType

from ionian.conformance.own_raft.limits import limits_refused
from ionian.conformance.own_raft.node import MakeNode
from ionian.errors import IonianError
from ionian.language.errors import nearest_or
from ionian.language.source import read_text

_given: dict[str, MakeNode] = {}


def reference_to(make_node: MakeNode) -> str:
    """A name by which `load` finds a function in this process, even a local one."""
    named = make_node if hasattr(make_node, "__qualname__") else type(make_node)
    reference = f"{named.__module__}:{named.__qualname__}"
    _given[reference] = make_node
    return reference


@limits_refused()
def load(reference: str) -> MakeNode:
    """The function that `module:function` or `path/to/file.py:function` names.

    IonianError if there is none.
    """
    if reference in _given:
        return _given[reference]
    place, _, name = reference.rpartition(":")
    if os.path.splitdrive(reference)[0] == f"{place}:":  # on Windows, the colon of a drive
        raise IonianError(f"`{reference}` names no function; write {reference}:Node")
    if not place:
        raise IonianError(f"`{reference}` names no file; write path/to/file.py:{name}")
    is_file = place.endswith(".py")
    module = _load_file(Path(place).resolve()) if is_file else _load_module(place)
    make_node = getattr(module, name, None)
    if not callable(make_node):
        own = [
            key
            for key, value in vars(module).items()
            if callable(value) and getattr(value, "__module__", "") == module.__name__
        ]
        raise IonianError(
            f"{place} has no function `{name}`; "
            f"{nearest_or(name, own, 'it must have one that creates a node')}"
        )
    found: MakeNode = make_node
    return found


def _load_module(name: str) -> ModuleType:
    _search(Path.cwd())
    try:
        return importlib.import_module(name)
    except ModuleNotFoundError as error:
        if error.name is None or not f"{name}.".startswith(f"{error.name}."):
            raise  # the module exists, and imports another one that does not
        raise IonianError(
            f"there is no module `{name}`; for a file, write path/to/file.py:function"
        ) from None


@functools.cache
def _load_file(path: Path) -> ModuleType:
    name = f"own_{path.stem}"
    found = importlib.util.spec_from_file_location(name, path)
    if not path.is_file() or found is None or found.loader is None:
        raise IonianError(f"there is no file {path}; check the path")
    read_text(str(path))  # Python's own error does not name a wrong encoding
    _search(path.parent)
    module = importlib.util.module_from_spec(found)
    sys.modules[name] = module
    found.loader.exec_module(module)
    return module


def _search(folder: Path) -> None:
    """Let Python find the user's other modules in a folder."""
    if str(folder) not in sys.path:
        sys.path.insert(0, str(folder))
