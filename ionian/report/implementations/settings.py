"""Options of a core's Config, as a user types them."""

from collections.abc import Mapping
from enum import Enum

from ionian.platforms.shell import quoted


def assignments(fixed: Mapping[str, object]) -> list[str]:
    """Each option as NAME=VALUE."""
    return [f"{name}={_typed(value)}" for name, value in fixed.items()]


def set_options(fixed: Mapping[str, object]) -> str:
    """The end of a command line that sets these options again."""
    return "".join(f" --set {quoted(assignment)}" for assignment in assignments(fixed))


def _typed(value: object) -> str:
    if isinstance(value, Enum):
        return value.name.lower()
    return str(value).lower() if isinstance(value, bool) else str(value)
