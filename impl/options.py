"""Reads the options of a `Config` from its fields, so that no other file has to list them.

An option is a field with a default. Its row in `_OPTION_VALUES`, in the module of its class, may
have these keys. So may the field's `metadata`, which takes precedence:

- `tested`: the values among which a refinement test draws. Repeat one to make it likelier. A flag,
  an enum or a `Literal` needs none: all its values are tried.
- `simulated`: other values for `ionian run`, whose clusters must stay stable in simulated time.
  With none at all, it keeps the default.
- `below`: the name of an earlier option. A drawn value is lowered until it is below that one.
- `feature`: only runs with this feature draw the option, because it needs more than a setting.
  Raft has "members", "leases" and "operators", Multi-Paxos "leases" and "quorums", and Paxos
  "quorums".
- `least`, `is_share`: the values for which the code is proved: all from a number on, or in [0, 1).
"""

import ast
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import MISSING, Field, dataclass, fields, is_dataclass
from difflib import get_close_matches
from enum import Enum
from functools import cache
from random import Random
from typing import Any, Literal, get_args, get_origin

from ionian.type_hints import annotations_of, field_types

CHOSEN_BY_RUNS = ("dynamic_members", "quorums", "phase_1_quorum", "phase_2_quorum")
"""These options depend on the nodes, so nothing here draws them. The first two turn features on."""
_WORDS = {"true": True, "false": False, "none": None}
_EXPECTED = {bool: "true or false", int: "a whole number", float: "a number", str: "a string"}


@dataclass(frozen=True)
class Option:
    """One option. The docstring of this module explains the attributes."""

    name: str
    default: Any
    tested: Sequence[Any]
    simulated: Sequence[Any]
    below: str = ""
    feature: str = ""
    least: int | None = None
    is_share: bool = False

    @property
    def is_varied(self) -> bool:
        """Whether a run can give it another value than its default. None may have done so."""
        return self.name in CHOSEN_BY_RUNS or any(value != self.default for value in self.tested)

    def parse(self, text: str) -> Any:
        """The value that a user has typed. Raises ValueError."""
        if isinstance(self.default, Enum):
            members = {member.name.lower(): member for member in type(self.default)}
            if text.lower() not in members:
                raise ValueError(f"{self.name} must be one of {', '.join(members)}; got {text!r}")
            return members[text.lower()]
        value: Any = text
        if type(self.default) is not str:
            with suppress(SyntaxError, ValueError, TypeError):
                value = _WORDS[text.lower()] if text.lower() in _WORDS else ast.literal_eval(text)
        self.check(value)
        return value

    def check(self, value: object) -> None:
        """Raise ValueError if a value has another type than the default."""
        kind = type(self.default)
        if kind in _EXPECTED and type(value) not in ((int, float) if kind is float else (kind,)):
            raise ValueError(f"{self.name} must be {_EXPECTED[kind]}; got {value!r}")


@cache
def options_of(config: type) -> dict[str, Option]:
    """The options of a dataclass by name, in the order of its fields."""
    found = {}
    for part in fields(config):
        default = part.default if part.default_factory is MISSING else part.default_factory()
        if part.init and default is not MISSING:
            declared: dict[str, Any] = {"tested": _all_values(config, part, default)}
            declared |= {**_row_of(config, part), **part.metadata}
            declared.setdefault("simulated", declared["tested"])
            known = {key: declared[key] for key in declared if key in annotations_of(Option)}
            found[part.name] = Option(part.name, default, **known)
    return found


def _row_of(config: type, part: Field[Any]) -> Mapping[str, Any]:
    """A subclass inherits a field with its row. If it declares the field again, it has its own."""
    heirs = [cls for cls in config.__mro__ if is_dataclass(cls) and part in fields(cls)]
    table = getattr(sys.modules.get(heirs[-1].__module__), "_OPTION_VALUES", {})
    row: Mapping[str, Any] = table.get(part.name, {})
    return row


def _all_values(config: type, part: Field[Any], default: object) -> Sequence[Any]:
    """The values of a field if its type lists them; otherwise none."""
    if isinstance(default, bool):
        return True, False
    if isinstance(default, Enum):
        return tuple(type(default))
    kind = field_types(config)[part.name]
    return get_args(kind) if get_origin(kind) is Literal else ()


def find_option(config: type, name: str, offered: Sequence[str] = ()) -> Option:
    """The option of a name. Raises ValueError, which suggests the offered names, or else any."""
    options = options_of(config)
    if name in options:
        return options[name]
    names = offered or [*options]
    if close := get_close_matches(name, names, 1):
        raise ValueError(f'there is no option "{name}"; did you mean "{close[0]}"?')
    raise ValueError(f'there is no option "{name}"; the options are {", ".join(names)}')


def draw_tested(
    random: Random, config: type, feature: str = "", first: Sequence[str] = ()
) -> dict[str, Any]:
    """Values for a refinement test: of the options of a feature, or else of all others.

    The order of the draws decides the runs of a seed. It begins with the options in `first`.
    """
    options, drawn = options_of(config), dict[str, Any]()
    for name in dict.fromkeys([*filter(options.get, first), *options]):
        option = options[name]
        if option.feature != feature or not option.tested or name in CHOSEN_BY_RUNS:
            continue
        if isinstance(option.default, bool):
            drawn[name] = random.random() < sum(option.tested) / len(option.tested)
        else:
            drawn[name] = _lowered(option, random.choice(option.tested), drawn)
    return drawn


def draw_simulated(random: Random, config: type, feature: str = "") -> dict[str, Any]:
    """The same for a simulated cluster."""
    drawn: dict[str, Any] = {}
    for name, option in options_of(config).items():
        if option.feature == feature and option.simulated and name not in CHOSEN_BY_RUNS:
            drawn[name] = _lowered(option, random.choice(option.simulated), drawn)
    return drawn


def lowered(config: type, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Settings from several draws, in which each value is below the one that it must be below."""
    options = options_of(config)
    values = {name: option.default for name, option in options.items()} | {**settings}
    for name in filter(settings.__contains__, options):
        values[name] = _lowered(options[name], values[name], values)
    return {name: values[name] for name in settings}


def _lowered(option: Option, value: Any, drawn: Mapping[str, Any]) -> Any:
    return min(value, drawn[option.below] - 1) if option.below in drawn else value
