"""Keeps the former paths of modules working, such as `conformance.progress`."""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Final

MOVED: Final[dict[str, tuple[str, ...]]] = {
    "chaos": ("making.chaos",),
    "checker": ("judging.checker",),
    "cluster": ("making.cluster",),
    "describe": ("judging.describe",),
    "duties": ("making.duties",),
    "limits": ("making.limits",),
    "progress": ("judging.progress",),
    "quorums": ("making.quorums",),
    "reads": ("judging.reads",),
    "reason": ("explaining.reason",),
    "repeat": ("explaining.repeat",),
    "runs": ("making.runs",),
    "schedules": ("making.schedules",),
    "search": ("judging.search",),
    "shorten": ("explaining.shorten",),
    "shrink": ("explaining.delta_debugging",),
    "situations": ("making.situations",),
    "views": ("judging.views",),
    "violation": ("judging.violation", "making.outcome"),
}
"""The present modules for each former one."""


class FormerNames(MetaPathFinder, Loader):
    """Imports a moved module by its former name."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        """Accept the former names, and no others."""
        package, _, module = name.partition(".")
        return ModuleSpec(name, self) if package == __package__ and module in MOVED else None

    def exec_module(self, module: ModuleType) -> None:
        """Give the present module itself. A module that was split gets the names of its parts."""
        former = module.__name__.partition(".")[2]
        parts = [import_module(f"{__package__}.{name}") for name in MOVED[former]]
        if len(parts) == 1:
            sys.modules[module.__name__] = parts[0]
            return
        for part in parts:
            for name, value in vars(part).items():
                vars(module).setdefault(name, value)
