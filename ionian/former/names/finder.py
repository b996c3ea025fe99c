"""Lets Python import the former names. An alias is the present module itself, never a copy."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import partial
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import spec_from_file_location
from pathlib import Path
from types import ModuleType

from ionian.folders import FOLDERS, Folders, is_ionians, source_of
from ionian.former.names.hidden import refuse_if_hiding
from ionian.former.names.modules import RENAMED, SPLIT, present_module

_AT_STARTUP = "IonianAtStartup"
"""The finder in `ionian.pth`, which `setup.py` writes. It stands in until `ionian` is imported."""


def install() -> None:
    """Put Ionian's finders first: Python's own would load a file again under its former name."""
    others = [one for one in sys.meta_path if getattr(one, "__name__", "") != _AT_STARTUP]
    sys.meta_path[:] = [FormerNames, Folders, *others]


def forget_aliases() -> None:
    """Free the bare names, so that the next import looks for a module of the user again."""
    for name, module in list(sys.modules.items()):
        if name.partition(".")[0] in FOLDERS and (_is_ionians(module) or _is_plain_folder(module)):
            del sys.modules[name]


class FormerNames:
    """Finds `spec.raft` and its like, and the modules that have moved within `ionian`."""

    @staticmethod
    def find_spec(
        name: str, path: Sequence[str] | None = None, _target: object = None
    ) -> ModuleSpec | None:
        """The user's module of this name, or else the alias. None leaves the name to Python."""
        if name.partition(".")[0] not in (*FOLDERS, "ionian"):
            return None
        if name in FOLDERS:
            if users := _find_users(name):
                return users
        elif _is_left_to_user(name, path):
            return None
        present = present_module(name)
        if present == name and name not in RENAMED and name not in SPLIT:
            return None
        if (file := source_of(present)) is None:
            return None
        if not name.startswith("ionian."):
            refuse_if_hiding(name)
        loader = _WithFormerNames if present == name else _Alias
        return spec_from_file_location(name, file, loader=loader(name, str(file)))


def _is_ionians(module: ModuleType | None) -> bool:
    return getattr(module, "__name__", "").partition(".")[0] == "ionian"


def _is_plain_folder(module: ModuleType | None) -> bool:
    return getattr(module, "__file__", None) is None


def _is_users(found: ModuleSpec | None) -> bool:
    """A folder without Python, such as one with TLA+ specs, is no module of the user."""
    if found is None:
        return False
    folders = [Path(folder) for folder in found.submodule_search_locations or ()]
    if found.loader is None:
        return any(any(folder.rglob("*.py")) for folder in folders)
    return not any(map(is_ionians, folders))


def _find_users(name: str) -> ModuleSpec | None:
    """What Python would import under a bare name if Ionian did not exist."""
    path = [entry for entry in sys.path if not is_ionians(Path(entry, name))]
    for finder in sys.meta_path:
        if finder is FormerNames or not hasattr(finder, "find_spec"):
            continue
        if _is_users(found := finder.find_spec(name, path)):
            return found
    return None


def _is_left_to_user(name: str, path: Sequence[str] | None) -> bool:
    """A user's package takes all names below it. A plain folder takes only those of its files."""
    parent = sys.modules.get(name.rpartition(".")[0])
    if _is_ionians(parent):
        return False
    return not _is_plain_folder(parent) or _is_users(PathFinder.find_spec(name, path))


class _Alias(SourceFileLoader):
    """It knows the present file, which `python -m` runs."""

    def exec_module(self, module: ModuleType) -> None:
        present = sys.modules[self.name] = import_module(present_module(self.name))
        # A package may export a function under its module's name. A new import would replace it.
        for name, value in list(vars(present).items()):
            inner = sys.modules.get(f"{present.__name__}.{name}")
            if inner is not None and inner is not value:
                sys.modules.setdefault(f"{self.name}.{name}", inner)


class _WithFormerNames(SourceFileLoader):
    """Loads a present module, which then looks up its former names on request."""

    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        if hasattr(module, "__all__"):
            module.__all__.extend(RENAMED.get(self.name, ()))
        vars(module)["__getattr__"] = partial(_former_value, module)


def _former_value(module: ModuleType, name: str) -> object:
    renamed = RENAMED.get(module.__name__, {})
    if name in renamed:
        home, _, attribute = renamed[name].partition(":")
        owner = import_module(home) if home else module
        return getattr(owner, attribute) if attribute else owner
    parts = (vars(import_module(part)) for part in SPLIT.get(module.__name__, ()))
    if name == "__all__":
        return [key for names in (*parts, renamed, vars(module)) for key in names if key[0] != "_"]
    if name.isidentifier() and name[:2] != "__" and not source_of(f"{module.__name__}.{name}"):
        for part in parts:
            if name in part:
                return part[name]
    raise AttributeError(f"module {module.__name__!r} has no attribute {name!r}")
