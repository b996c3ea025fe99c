"""Finds the option for a size that the user has called by another protocol's word."""

from collections.abc import Collection

_SAME_SIZE = (
    ("nodes", "acceptors", "servers", "replicas", "processes", "peers", "participants"),
    ("terms", "ballots", "epochs", "views", "rounds"),
    ("index", "slots", "entries", "indexes", "log", "log-length"),
    ("values", "commands"),
)
"""What different protocols call the same size. Spelling cannot lead from one word to another."""


def same_size(unknown: str, known: Collection[str]) -> list[str] | None:
    """The known names for the size that `unknown` names; None if it names no size.

    All names are without their dashes.
    """
    for synonyms in _SAME_SIZE:
        if unknown in synonyms or f"{unknown}s" in synonyms:
            return [name for name in synonyms if name in known]
    return None
