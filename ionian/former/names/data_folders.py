"""Keeps former imports working beside a user's folder that has the same name and no Python.

With a folder `impl/raft/` full of Go, `importlib.resources.files("impl.raft")` must give that
folder, and `from impl.raft import Raft` must still give Ionian's class. So the module is the
user's, and only a name that it lacks is looked up in Ionian.
"""

from __future__ import annotations

from importlib import import_module
from importlib.machinery import PathFinder
from types import ModuleType

from ionian.former.names.hidden import refuse_if_hiding
from ionian.former.names.modules import present_module


def add_fallback(folder: ModuleType) -> None:
    """Let a namespace package answer with the names of the module that it hides."""

    def from_ionian(name: str) -> object:
        missing = AttributeError(f"module {folder.__name__!r} has no attribute {name!r}")
        is_special = name.startswith("__") and name != "__all__"
        if is_special or PathFinder.find_spec(f"{folder.__name__}.{name}", folder.__path__):
            raise missing
        hidden = import_module(present_module(folder.__name__))
        if not hasattr(hidden, name):
            raise missing
        refuse_if_hiding(folder.__name__)
        return getattr(hidden, name)

    vars(folder)["__getattr__"] = from_ionian
