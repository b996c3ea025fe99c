"""Finds the modules that earlier releases had directly in `native/`."""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType

_FOLDERS = {
    "..": "cache",
    ".compiling.": "compiler kernel lowering orders runtime walk_kernel wide_kernel",
    ".generating.": (
        "actions codegen dead_messages doubtful_ends emitter expressions layout ranges refinement "
        "rewrites separable signatures symmetry values"
    ),
    ".searching.": "audited_walks engine explorer late on_disk probe random_walks state_graph",
    ".storing.": "chunks saved upgrade visited",
}
HOMES = {
    f"{__package__}.{name}": folder + name
    for folder, names in _FOLDERS.items()
    for name in names.split()
}
_SPLIT_OFF = {
    ".searching.engine": (".storing.table", ".choice"),
    ".searching.explorer": (".choice",),
}
"""The modules that have taken over some names of another one."""


class FormerNames(MetaPathFinder, Loader):
    """Lets a former name stand for the present module."""

    def find_spec(self, fullname: str, *_: object, **__: object) -> ModuleSpec | None:
        """Claim the former names, and no others."""
        return ModuleSpec(fullname, self) if fullname in HOMES else None

    def exec_module(self, module: ModuleType) -> None:
        """Put the present module in the place of an empty one."""
        home = HOMES[module.__name__]
        present = import_module(home, __package__)
        for other in _SPLIT_OFF.get(home, ()):
            for name, value in vars(import_module(other, __package__)).items():
                vars(present).setdefault(name, value)
        sys.modules[module.__name__] = present
