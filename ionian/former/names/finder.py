"""Lets Python import the former names. An alias is the present module itself, never a copy."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from types import ModuleType

from ionian.folders import FOLDERS, Folders, is_ionians, source_of
from ionian.former.names.data_folders import add_fallback
from ionian.former.names.hidden import refuse_if_hiding
from ionian.former.names.lookup import add_former_names, has_former_names, is_importable, stand_in
from ionian.former.names.modules import RENAMED, present_module, remains_of

SWITCH = "IONIAN_NO_TOP_LEVEL_NAMES"
"""With this environment variable set, `spec` and the other four names have no aliases."""

_AT_STARTUP = "IonianAtStartup"
"""The finder in `ionian.pth`, which `setup.py` writes. It is used until `ionian` is imported."""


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
    """Finds `spec.raft` and similar names, and the modules that have moved within `ionian`."""

    @staticmethod
    def find_spec(
        name: str, path: Sequence[str] | None = None, _target: object = None
    ) -> ModuleSpec | None:
        """The user's module of this name, or else the alias. None leaves the name to Python."""
        if name.partition(".")[0] not in (*FOLDERS, "ionian"):
            return None
        users = _find_users(name, path)
        if users is not None:
            if not _is_off() and is_importable(name) and _has_only_data(users):
                return _DataFolder.spec_for(users)
            return users if name in FOLDERS else None
        if _is_off() and not _is_found_anyway(name):
            return None
        if name not in FOLDERS and _is_in_users_package(name):
            return None
        present = present_module(name)
        is_dissolved = remains_of(present) is not None and not _is_exported(present)
        if present == name and not is_dissolved and not has_former_names(name):
            return None
        file = source_of(present)
        if file is None and not is_dissolved:
            return None
        if not name.startswith("ionian."):
            refuse_if_hiding(name)
        if file is None:
            return ModuleSpec(name, _Dissolved(name, ""), is_package=True)
        loader = _WithFormerNames if present == name else _Alias
        # The stubs still ask for `load_module`, which Python 3.15 has removed.
        return spec_from_file_location(name, file, loader=loader(name, str(file)))  # type: ignore[arg-type, unused-ignore]


def _is_off() -> bool:
    return bool(os.environ.get(SWITCH))


def _is_found_anyway(name: str) -> bool:
    """Whether the name is below `ionian`, or in a clone on the path. It must not load twice."""
    top = name.partition(".")[0]
    if name in FOLDERS:
        return any(is_ionians(Path(entry, top)) for entry in sys.path)
    return _is_ionians(sys.modules.get(top))


def _is_exported(module: str) -> bool:
    """Whether the package exported a function of this name. `_Alias` enters such a module."""
    package, _, name = module.rpartition(".")
    return name in RENAMED.get(package, ())


def _is_ionians(module: ModuleType | None) -> bool:
    return getattr(module, "__name__", "").partition(".")[0] == "ionian"


def _is_plain_folder(module: ModuleType | None) -> bool:
    return getattr(module, "__file__", None) is None


def _has_only_data(found: ModuleSpec) -> bool:
    """Whether it is a folder without Python, such as one with TLA+ specs."""
    folders = map(Path, found.submodule_search_locations or ())
    return found.loader is None and not any(any(folder.rglob("*.py")) for folder in folders)


def _find_users(name: str, path: Sequence[str] | None) -> ModuleSpec | None:
    """What Python would import under a former name if Ionian did not exist."""
    if name not in FOLDERS:
        parent = sys.modules.get(name.rpartition(".")[0])
        is_in_folder = parent is not None and not _is_ionians(parent) and _is_plain_folder(parent)
        return PathFinder.find_spec(name, path) if is_in_folder else None
    path = [entry for entry in sys.path if not is_ionians(Path(entry, name))]
    for finder in sys.meta_path:
        if finder is FormerNames or not hasattr(finder, "find_spec"):
            continue
        found = finder.find_spec(name, path)
        if found and not any(is_ionians(Path(f)) for f in found.submodule_search_locations or ()):
            return found
    return None


def _is_in_users_package(name: str) -> bool:
    """A user's package takes all names below it. A plain folder takes only those of its files."""
    parent = sys.modules.get(name.rpartition(".")[0])
    return not _is_ionians(parent) and not _is_plain_folder(parent)


class _DataFolder(SourceFileLoader):
    """Gives the user's folder as the namespace package that Python would make of it."""

    @classmethod
    def spec_for(cls, folder: ModuleSpec) -> ModuleSpec:
        found = ModuleSpec(folder.name, cls(folder.name, ""), loader_state=folder)  # type: ignore[arg-type, unused-ignore]  # the stubs of 3.15, as above
        found.submodule_search_locations = folder.submodule_search_locations
        return found

    def exec_module(self, module: ModuleType) -> None:
        assert module.__spec__ is not None, "Python has set it"
        folder = sys.modules[self.name] = module_from_spec(module.__spec__.loader_state)
        add_fallback(folder)


class _Alias(SourceFileLoader):
    """It knows the present file, which `python -m` runs."""

    def exec_module(self, module: ModuleType) -> None:
        present = sys.modules[self.name] = import_module(present_module(self.name))
        # A package may export a function under its module's name. A new import would replace it.
        for name, value in list(vars(present).items()):
            inner = sys.modules.get(f"{present.__name__}.{name}")
            if inner is not None and inner is not value:
                sys.modules.setdefault(f"{self.name}.{name}", inner)
        for name in RENAMED.get(present.__name__, ()):
            if remains_of(dissolved := f"{present.__name__}.{name}"):
                sys.modules.setdefault(f"{self.name}.{name}", stand_in(dissolved))


class _WithFormerNames(SourceFileLoader):
    """Loads a present module, which then looks up its former names on request."""

    def exec_module(self, module: ModuleType) -> None:
        assert module.__spec__ is not None, "Python has set it"
        # The guard against stale bytecode checks only modules with Python's own loader.
        module.__loader__ = module.__spec__.loader = SourceFileLoader(self.name, self.path)  # type: ignore[assignment, unused-ignore]  # the stubs of 3.15, as above
        super().exec_module(module)
        add_former_names(module)


class _Dissolved(SourceFileLoader):
    """Loads no file, and gives the same stand-in under each name of a dissolved module."""

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[self.name] = stand_in(present_module(self.name))
