"""What a replica requires of the user's object."""

from typing import Any, Protocol


class StateMachine(Protocol):
    """An object that can be replicated. No two of its methods ever run at the same time.

    It may have an attribute `apply_version`: the highest version of commands that it can run.
    `replicated_types` names the classes in its commands and snapshots that are not plain values.
    A method `query` answers the questions of clients. A method `comparable_state` returns what the
    nodes compare in place of their snapshots.
    """

    def apply(self, command: Any, /) -> Any:
        """Execute a command, and return its result. Use no clock, randomness, file or network."""

    def snapshot(self) -> Any:
        """The whole state, or a `Copy` of it. This runs in a thread, and must have no effects."""

    def restore(self, state: Any, /) -> object:
        """Replace the whole state by a snapshot. This runs in another thread."""


def version_of(machine: object) -> int:
    """The version that an object declares; else 1. Raises ValueError."""
    version = getattr(machine, "apply_version", 1)
    if callable(version):  # a method for a command that is named "version"
        return 1
    if type(version) is not int or not 0 < version < 2**63:
        name = f"{type(machine).__name__}.apply_version"
        raise ValueError(f"{name} must be a positive integer; got {version!r}")
    return version
