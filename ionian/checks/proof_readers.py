"""Lends parts of the code's proof to the refinement tests, which must also run without them.

Each import is late, because it needs Z3, and because a refactor may have broken it.
"""

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from importlib import import_module
from typing import Any

from ionian.impl.host.events import Event


def preload(core: str) -> None:
    """Load the invariant before the workers fork. `evaluate` reports it if that fails."""
    with suppress(Exception):
        _module(core, "monitor")
        if core == "raft":
            _module(core, "world").durable_raft()


def evaluate(
    core: str, hosts: Mapping[int, object], events: Sequence[Event], node: int
) -> str | None:
    """What the invariant finds wrong at a node, if anything. None outside the proof's scope."""
    wrong: str | None = _module(core, "monitor").evaluate(hosts, events, node)
    return wrong


def view_of(core: str) -> Callable[[object, bool], Any]:
    """A function that gives a node the names of the proof. Without a view, it changes nothing."""
    try:
        view = getattr(_module(core, "abstract"), f"{core}_view")()
    except Exception:  # there is no proof, or a refactor has renamed a class that it imports
        return lambda node, _: node
    from ionian.model_check.prove_code.views.plain import readable  # noqa: PLC0415  # imports Z3

    return partial(readable, view)


def _module(core: str, name: str) -> Any:
    return import_module(f"ionian.proofs.code.{core}.{name}")
