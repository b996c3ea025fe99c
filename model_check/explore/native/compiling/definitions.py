"""What the translation of an expression needs from the module around it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Protocol

from ionian.model_check.explore.native.compiling.instructions import Value
from ionian.model_check.explore.native.compiling.signatures import Annotations, Signature


class Definitions(Protocol):
    """Defines the functions and arrays that an expression names. `lowering.Module` does that."""

    lines: list[str]
    annotations: Annotations

    def function(
        self, function: Callable[..., Any], signature: Signature
    ) -> tuple[str, tuple[str, ...]]:
        """The name of a function for arguments of some types, and the types of its results."""

    def table(self, array: Any) -> Value:
        """A constant array."""
