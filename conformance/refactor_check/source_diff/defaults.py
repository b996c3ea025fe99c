"""Compares the defaults of two versions of `Config`. No run need be large enough to show them."""

import re
from collections.abc import Callable
from dataclasses import MISSING
from typing import NamedTuple

from ionian.type_hints import signature_of


class ChangedDefault(NamedTuple):
    """An option with its old and its new default, as Python."""

    option: str
    old: str
    new: str


def changed_defaults(old: type, new: type, new_name: Callable[[str], str]) -> list[ChangedDefault]:
    """The options of both classes whose default differs, or is gone."""
    before = {new_name(name): value for name, value in _defaults(old).items()}
    return [
        ChangedDefault(name, _shown(before[name]), _shown(value))
        for name, value in _defaults(new).items()
        if before.get(name, MISSING) not in (MISSING, value)
        and _shown(before[name]) != _shown(value)  # each version has its own classes
    ]


def _defaults(config: type) -> dict[str, object]:
    found = {
        name: MISSING if parameter.default is parameter.empty else parameter.default
        for name, parameter in signature_of(config).parameters.items()
    }
    for name, field in getattr(config, "__dataclass_fields__", {}).items():
        if name in found and field.default_factory is not MISSING:
            found[name] = field.default_factory()
    return found


def _shown(value: object) -> str:
    return "no default" if value is MISSING else re.sub(r" at 0x\w+", "", repr(value))
