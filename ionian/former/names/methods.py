"""The methods that `Runs` had in earlier releases."""

from __future__ import annotations

from importlib import import_module
from types import MethodType

_HOMES = {
    "runs": "chaos featured guided interruptions rivalries situation strained successions",
    "simulated_runs": "simulation watch",
}


def former_method(runs: object, name: str) -> MethodType:
    """A former method, bound to an instance. Raises AttributeError for any other name."""
    for module, names in _HOMES.items():
        if name in names.split():
            return MethodType(getattr(import_module(f"ionian.former.{module}"), name), runs)
    raise AttributeError(f"{type(runs).__name__!r} object has no attribute {name!r}")
