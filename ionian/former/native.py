"""The former name of `ionian.model_check.explore.native`. Every search is breadth-first."""

from ionian.model_check.explore.native import choice as native
from ionian.model_check.explore.native.choice import explore, explore_for
from ionian.model_check.explore.search.walks.compiled import walk
from ionian.spec.language import Protocol

__all__ = ["explore", "explore_depth_first", "explore_for", "source", "walk"]
__path__: list[str] = []  # it was a package, and its modules have aliases

explore_depth_first = explore


def source(
    protocol: Protocol, symmetry: bool = False, search: str = "", eager: bool = False
) -> str:
    """The generated program of a search."""
    return native.source(protocol, symmetry, eager)
