"""The address of a page: scope, removed rules and steps.

`?node=3&term=2&path=a0b1&at=1` is a state.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from string import ascii_lowercase
from urllib.parse import urlencode

from ionian.language.declarations.scope_sizes import kind_names
from ionian.spec.language import IonianError, Protocol, Scope

MAX_STEPS = 2000
"""The longest path that an address may have."""
_LARGEST = 9
"""The largest size that an address may give to a sort,
unless the command line gives a larger one.
"""
_LETTERS = [first + second for first in ("", *ascii_lowercase) for second in ascii_lowercase]
"""The names of actions in a path: a, b, ..., z, aa, ab, ..."""

Move = tuple[int, int]
"""A step: the position of its action among the protocol's actions, then the position of its
arguments among `Protocol.choices`.
"""


@dataclass(frozen=True)
class Address:
    """What a page shows.

    Attributes:
        sizes: The scope.
        without: The removed rules.
        start: The number of the initial state.
        path: The steps.
        at: The number of the step after which the page shows the state. Later steps can be taken
            again.
        recorded: The number of steps of a recorded run that come before the path.
        loop: For an infinite run, the number of the step after which the path repeats.
        show: An expression that gets a column in the table of steps.
    """

    sizes: tuple[tuple[str, int], ...]
    without: tuple[str, ...] = ()
    start: int = 0
    path: tuple[Move, ...] = ()
    at: int = 0
    recorded: int = 0
    loop: int | None = None
    show: str = ""

    @property
    def length(self) -> int:
        """The number of all steps."""
        return self.recorded + len(self.path)

    @classmethod
    def of(cls, protocol: Protocol) -> Address:
        """The address of a protocol's initial state."""
        return cls(tuple(protocol.scope.sizes.items()), tuple(sorted(protocol.without)))

    def take(self, move: Move) -> Address:
        """The address after one more step. It replaces the later steps."""
        recorded = min(self.recorded, self.at)
        return replace(
            self,
            recorded=recorded,
            path=(*self.path[: self.at - recorded], move),
            at=self.at + 1,
            loop=None,
        )

    def go(self, at: int) -> Address:
        """The address of another state on the same path."""
        return replace(self, at=at)

    def query(self) -> str:
        """The address as the query of a URL."""
        return urlencode(self.fields())

    def fields(self) -> list[tuple[str, object]]:
        """The names and values in the query."""
        found: list[tuple[str, object]] = [
            *self.sizes,
            *(("without", rule) for rule in self.without),
        ]
        if self.start:
            found.append(("start", self.start))
        if self.recorded or not self.sizes:
            found.append(("recorded", self.recorded))
        if self.path:
            found.append(
                ("path", "".join(f"{_LETTERS[action]}{choice}" for action, choice in self.path))
            )
        if self.loop is not None:
            found.append(("loop", self.loop))
        if self.at != self.length:
            found.append(("at", self.at))
        if self.show:
            found.append(("show", self.show))
        return found


def read_address(usual: Protocol, fields: Mapping[str, str], without: list[str]) -> Address:
    """The address in the fields of a query.

    Sizes that are missing are those of the usual protocol. Raises IonianError for a wrong field.
    """
    switches = {name: 0 for name, _ in usual.ir.switches}
    positive = dict.fromkeys([*usual.sort_names(), *kind_names(usual.ir)], 1)
    least = usual.scope_names() | positive | switches
    steps = read_steps(fields, 0, {*least, "without", "start", "loop", "show"})
    known = dict(usual.scope.sizes)
    known |= {name: least[name] for name in least if name in fields and name not in known}
    sizes = tuple(
        (name, read_number(name, fields.get(name, str(size)), least[name], max(size, _LARGEST)))
        for name, size in known.items()
    )
    rules = tuple(sorted({type(usual).rule_named(rule) for rule in without}))
    loop = read_number("loop", fields["loop"], 0, steps.length) if "loop" in fields else None
    return replace(
        steps,
        sizes=sizes,
        without=rules,
        start=read_number("start", fields.get("start", "0"), 0, 10**6),
        loop=loop,
        show="" if "show" in least else fields.get("show", "").strip(),
    )


def read_steps(fields: Mapping[str, str], recorded: int, others: Collection[str] = ()) -> Address:
    """The steps in the fields of a query, after at most `recorded` steps of a recording.

    `others` are further fields that it may have.
    """
    known = {"recorded", "path", "at", *others}
    unknown = [name for name in fields if name not in known]
    if unknown:
        raise IonianError(
            f"the address has an unknown field `{unknown[0][:40]}`; "
            f"it may have {', '.join(sorted(known))}"
        )
    found = Address(
        (),
        path=_read_path(fields.get("path", "")),
        recorded=read_number("recorded", fields.get("recorded", str(recorded)), 0, recorded),
    )
    return found.go(read_number("at", fields.get("at", str(found.length)), 0, found.length))


def protocol_at(usual: Protocol, address: Address) -> Protocol:
    """The protocol that an address names. It has the quorums of the usual one."""
    return type(usual)(
        Scope(**dict(address.sizes)), without=address.without, quorums=usual.quorum_systems
    )


def read_recorded(fields: Mapping[str, str], recorded: int) -> Address:
    """The address in a recording of that many steps."""
    return replace(read_steps(fields, recorded, {"show"}), show=fields.get("show", "").strip())


def read_number(name: str, text: str, least: int, most: int) -> int:
    """The number in a field of an address. Raises IonianError if it is out of range."""
    if not re.fullmatch(r"[0-9]{1,7}", text) or not least <= int(text) <= most:
        raise IonianError(
            f"`{name}` must be a whole number from {least} to {most}; the address has `{text[:40]}`"
        )
    return int(text)


def _read_path(text: str) -> tuple[Move, ...]:
    if not re.fullmatch(r"([a-z]{1,2}[0-9]{1,6})*", text):
        raise IonianError("`path` must be steps such as a0b12; copy the whole address")
    found = tuple(
        (_LETTERS.index(letters), int(choice))
        for letters, choice in re.findall(r"([a-z]+)([0-9]+)", text)
    )
    if len(found) > MAX_STEPS:
        raise IonianError(f"`path` has {len(found):,} steps; the limit is {MAX_STEPS:,}")
    return found
