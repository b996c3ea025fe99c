"""The only place where the refinement tests reach a higher layer.

Users also create a cluster themselves, so no caller could pass the proof in.
"""

from collections.abc import Callable, Mapping, Sequence
from importlib import import_module
from typing import Any, Protocol, cast

from ionian.impl.host.events import Event


class ProofReaders(Protocol):
    """What the tests use of the code's proof."""

    def preload(self, core: str) -> None:
        """Load the invariant, if that is possible."""

    def evaluate(
        self, core: str, hosts: Mapping[int, object], events: Sequence[Event], node: int
    ) -> str | None:
        """What the invariant finds wrong at a node. It raises if it cannot read the node."""

    def view_of(self, core: str) -> Callable[[object, bool], Any]:
        """A function that gives a node the names of the proof."""


def proof_readers() -> ProofReaders:
    """The module of `ionian/checks/` that provides them."""
    return cast(ProofReaders, import_module("ionian.checks.proof_readers"))
