"""The address of a page: scope, removed rules and steps.

`?node=3&term=2&path=a0PXQXIb1SFUUI&at=1` is a state. In the path, `b1` is the second choice of the
second action, and the capitals are that step's tag: a digest of its name and arguments. Positions
shift when a spec is edited, so the tag decides, and the position only saves a search. The links of
releases up to 0.12.0 have no tags.
"""

import hashlib
import json
import re
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import lru_cache
from string import ascii_lowercase, ascii_uppercase
from urllib.parse import urlencode

from ionian.language.declarations.scope_sizes import kind_names
from ionian.model_check.shared.running import itf
from ionian.protocols import largest_sizes, read_quorums
from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, Step

MAX_STEPS = 2000
"""The longest path that an address may have."""
MAX_COLUMNS = 6
"""The most expressions that an address may show."""
_MAX_FIELDS = 100
"""More than any link of a page has."""
_OTHER_FIELDS = (
    *("without", "start", "loop", "not-fair", "show"),
    *("taken-with", "of-file", "with-quorums", "stuck-after"),
)
"""The fields besides sizes and steps."""
_LETTERS = [first + second for first in ("", *ascii_lowercase) for second in ascii_lowercase]
"""The names of actions in a path: a, b, ..., z, aa, ab, ..."""
_TAG_LENGTH = 5
"""Two steps get the same tag with a chance of one in twelve million."""
_MOVE = re.compile(rf"([a-z]{{1,2}})([0-9]{{1,6}})([A-Z]{{{_TAG_LENGTH}}})?")
_QUORUMS = re.compile(r"\w+=explicit:[0-9,/]+")


@dataclass(frozen=True)
class Move:
    """A step in a path.

    Attributes:
        action: The position of its action among the protocol's actions.
        choice: The position of its arguments among `Protocol.choices`.
        tag: See `tag_of`. Empty if the link has none.
    """

    action: int
    choice: int
    tag: str = ""

    @classmethod
    def of(cls, action: int, choice: int, step: Step) -> Move:
        """The move for a step at some position."""
        return cls(action, choice, tag_of(step))

    def __str__(self) -> str:
        return f"{_LETTERS[self.action]}{self.choice}{self.tag}"


def tag_of(step: Step) -> str:
    """A digest of a step. Links store it, so it is made from the step's form in stored runs."""
    arguments = [itf.encode(value, bigint=False) for _, value in step.arguments]
    digest = hashlib.sha256(json.dumps([step.action, arguments], sort_keys=True).encode()).digest()
    return "".join(ascii_uppercase[byte % 26] for byte in digest[:_TAG_LENGTH])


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
        unfair: The actions whose fairness that loop need not meet.
        show: The expressions that get a column in the table of steps.
        left_out: Steps after the path, of which the first is not possible. The link keeps them, so
            they return if the reader undoes a change of the settings or of the spec.
        taken_with: The query with the settings under which those steps were taken, if it is known.
        file: The digest of the open file that has this run.
        quorums: The quorums of a run from a file, such as `node=explicit:1/2,3`. For other sorts,
            those of the command line count.
        stuck_after: The number of the step after which the cluster cannot recover. No state shows
            that, and the check takes seconds. So the link says where, and the server checks it.
    """

    sizes: tuple[tuple[str, int], ...]
    without: tuple[str, ...] = ()
    start: int = 0
    path: tuple[Move, ...] = ()
    at: int = 0
    recorded: int = 0
    loop: int | None = None
    unfair: tuple[str, ...] = ()
    show: tuple[str, ...] = ()
    left_out: tuple[Move, ...] = ()
    taken_with: str = ""
    file: str = ""
    quorums: tuple[str, ...] = ()
    stuck_after: int | None = None

    @property
    def settings(self) -> Address:
        """The address with only the parts that choose the protocol."""
        return Address(self.sizes, self.without, quorums=self.quorums)

    @property
    def length(self) -> int:
        """The number of all possible steps."""
        return self.recorded + len(self.path)

    @classmethod
    def of(cls, protocol: Protocol) -> Address:
        """The address of a protocol's initial state."""
        return cls(tuple(protocol.scope.sizes.items()), tuple(sorted(protocol.without)))

    def cut(self, at: int) -> Address:
        """The address of the state after a step, without the later steps."""
        recorded = min(self.recorded, at)
        path = self.path[: at - recorded]
        found = replace(
            self.settings, start=self.start, path=path, at=at, recorded=recorded, show=self.show
        )
        return replace(found, stuck_after=self.stuck_after) if self.go(at).is_stuck else found

    @property
    def is_stuck(self) -> bool:
        """Whether the state comes after the faults of a stuck run."""
        return self.stuck_after is not None and self.stuck_after <= self.at

    def without_faults(self) -> Address:
        """The same run, with all its messages and nodes."""
        return replace(self, stuck_after=None)

    def take(self, move: Move) -> Address:
        """The address after one more step. It replaces the later steps, if they differ."""
        leads_to_the_faults = self.stuck_after is not None and not self.is_stuck
        if leads_to_the_faults and self.path[self.at : self.at + 1] == (move,):
            return self.go(self.at + 1)
        here = self.cut(self.at)
        return replace(here, path=(*here.path, move), at=self.at + 1)

    def go(self, at: int) -> Address:
        """The address of another state on the same path."""
        return replace(self, at=at)

    def hide(self, expression: str) -> Address:
        """The address without one of its columns."""
        return replace(self, show=tuple(text for text in self.show if text != expression))

    def query(self) -> str:
        """The address as the query of a URL."""
        return urlencode(self.fields())

    def fields(self) -> list[tuple[str, object]]:
        """The names and values in the query."""
        found: list[tuple[str, object]] = [
            *self.sizes,
            *(("without", rule) for rule in self.without),
        ]
        if self.quorums:
            found.append(("with-quorums", " ".join(self.quorums)))
        if self.start:
            found.append(("start", self.start))
        if self.recorded or not self.sizes:
            found.append(("recorded", self.recorded))
        if self.path or self.left_out:
            found.append(("path", "".join(map(str, (*self.path, *self.left_out)))))
        if self.loop is not None:
            found.append(("loop", self.loop))
        if self.loop is not None and self.unfair:
            found.append(("not-fair", " ".join(self.unfair)))
        if self.stuck_after is not None:
            found.append(("stuck-after", self.stuck_after))
        if self.at != self.length or self.left_out:
            found.append(("at", self.at))
        if self.taken_with:
            found.append(("taken-with", self.taken_with))
        if self.file:
            found.append(("of-file", self.file))
        return [*found, *(("show", text) for text in self.show)]


def read_address(
    usual: Protocol, fields: Mapping[str, str], without: Sequence[str], show: Sequence[str] = ()
) -> Address:
    """The address in the fields of a query. `without` and `show` are the repeated fields.

    Sizes that are missing are those of the usual protocol. Raises IonianError for a wrong field.
    """
    switches = {name: 0 for name, _ in usual.ir.switches}
    positive = dict.fromkeys([*usual.sort_names(), *kind_names(usual.ir)], 1)
    least = usual.scope_names() | positive | switches
    steps = _read_steps(fields, 0, {*least, *_OTHER_FIELDS})
    known = dict(usual.scope.sizes)
    known |= {name: least[name] for name in least if name in fields and name not in known}
    most = size_limits(usual)
    sizes = tuple(
        (name, read_number(name, fields.get(name, str(size)), least[name], most[name]))
        for name, size in known.items()
    )
    rules = tuple(sorted({type(usual).rule_named(rule) for rule in without}))
    loop = read_number("loop", fields["loop"], 0, steps.length) if "loop" in fields else None
    stuck_after = None
    if "stuck-after" in fields:
        stuck_after = read_number("stuck-after", fields["stuck-after"], 0, steps.length)
    return replace(
        steps,
        stuck_after=stuck_after,
        sizes=sizes,
        without=rules,
        start=read_number("start", fields.get("start", "0"), 0, 10**6),
        loop=loop,
        unfair=tuple(fields.get("not-fair", "").split()),
        show=() if "show" in least else _read_columns(show),
        taken_with=fields.get("taken-with", ""),
        file=fields.get("of-file", ""),
        quorums=_read_quorums(fields.get("with-quorums", "")),
    )


def readable_part(usual: Protocol, fields: Sequence[tuple[str, str]]) -> Address | None:
    """The steps of a refused address, with those of its other fields that the spec accepts.

    An edit may have renamed a rule or a sort. None if there are no steps, or if they lack the tags
    that would recognize them.
    """
    found = Address.of(usual)
    kept: list[tuple[str, str]] = []
    for field in fields[:_MAX_FIELDS]:
        tried = [*kept, field]
        without = [value for name, value in tried if name == "without"]
        show = [value for name, value in tried if name == "show"]
        with suppress(IonianError):
            found = read_address(usual, dict(tried), without, show)
            kept = tried
    return found if found.path and all(move.tag for move in found.path) else None


@lru_cache(maxsize=32)
def size_limits(protocol: Protocol) -> dict[str, int]:
    """The largest sizes. They are those of the commands, so the run of any check has an address."""
    spec = type(protocol)
    limits = largest_sizes(spec)
    kinds = dict.fromkeys(kind_names(spec.ir), max(limits.values(), default=1))
    return limits | kinds | dict.fromkeys(dict(spec.ir.switches), 1)


def _read_steps(fields: Mapping[str, str], recorded: int, others: Collection[str]) -> Address:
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
    """The protocol that an address names. Unless that has quorums, it has the usual ones."""
    sizes = dict(address.sizes)
    scope = Scope(**sizes)
    own = read_quorums(type(usual), address.quorums, scope) if address.quorums else {}
    systems = {**usual.quorum_systems, **own}
    for sort, system in systems.items():
        try:
            system(sizes[sort])
        except ScopeError:
            raise ScopeError(
                f"the explorer was started with quorums that do not fit `{sort}` {sizes[sort]}; "
                f"keep it at {usual.scope.sizes[sort]}, or start the explorer with other quorums"
            ) from None
    return type(usual)(scope, without=address.without, quorums=systems)


def read_recorded(fields: Mapping[str, str], recorded: int, show: Sequence[str] = ()) -> Address:
    """The address in a recording of that many steps."""
    return replace(_read_steps(fields, recorded, {"show"}), show=_read_columns(show))


def _read_quorums(text: str) -> tuple[str, ...]:
    if not all(map(_QUORUMS.fullmatch, text.split())):
        raise IonianError("`with-quorums` must be like node=explicit:1/2,3; copy the whole address")
    return tuple(text.split())


def _read_columns(texts: Sequence[str]) -> tuple[str, ...]:
    found = tuple(dict.fromkeys(filter(None, map(str.strip, texts))))
    if len(found) > MAX_COLUMNS:
        raise IonianError(f"the address shows {len(found)} expressions; the limit is {MAX_COLUMNS}")
    return found


def read_number(name: str, text: str, least: int, most: int) -> int:
    """The number in a field of an address. Raises IonianError if it is out of range."""
    if not re.fullmatch(r"[0-9]{1,7}", text) or not least <= int(text) <= most:
        raise IonianError(
            f"`{name}` must be a whole number from {least} to {most}; the address has `{text[:40]}`"
        )
    return int(text)


def _read_path(text: str) -> tuple[Move, ...]:
    if _MOVE.sub("", text):
        raise IonianError("`path` must be steps such as a0b12; copy the whole address")
    found = tuple(
        Move(_LETTERS.index(letters), int(choice), tag)
        for letters, choice, tag in _MOVE.findall(text)
    )
    if len(found) > MAX_STEPS:
        raise IonianError(f"`path` has {len(found):,} steps; the limit is {MAX_STEPS:,}")
    return found
