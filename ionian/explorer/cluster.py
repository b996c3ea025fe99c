"""A state as a picture of the cluster: what each node holds.

The types of the variables say how each is drawn, so it fits every protocol.

An enumeration is the node's badge. A sequence is a row of entries, coloured by their term (or what
else is ordered in an entry), and the entries up to a position that the node keeps, such as its
commit index, are marked. All else has its name and its value. A leader lists its messages.
A spec can add a drawing of its own: a function `draw(state)` in its file.
"""

import traceback
from collections.abc import Iterator
from dataclasses import dataclass, fields, replace
from html import escape
from typing import Any

from ionian.explorer.wording import brief
from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.language.source import sources_of
from ionian.language.types import EnumType, RecordType, SeqType, SetType, SortType, Type
from ionian.language.values import show, sort_key
from ionian.language.values.context import activate
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.leaders import Leader
from ionian.report.counterexamples.plain_words import words
from ionian.spec.language import Protocol, Sort, State

_HUES = 8
_SHOWN_ENTRIES = 11


@dataclass(frozen=True)
class Badge:
    """The value of an enumeration. `level` is its place among the members."""

    text: str
    level: int
    doc: str


@dataclass(frozen=True)
class Fact:
    """A variable's value.

    `hue` is the colour of a term, 0 for none; `empty` says that there is nothing to see.

    A `passing` fact is a set that a node holds only for a while, such as the votes of a candidate.
    It is not shown while it is empty.
    """

    label: str
    value: str
    doc: str
    hue: int = 0
    empty: bool = False
    passing: bool = False


@dataclass(frozen=True)
class Entry:
    """An entry of a sequence: its position, its parts, and whether the node's marker covers it."""

    position: int
    texts: tuple[str, ...]
    hue: int
    covered: bool


@dataclass(frozen=True)
class Log:
    """A sequence.

    `earlier` counts the entries before those that are shown, `marker` names what covers entries.
    """

    label: str
    entries: tuple[Entry, ...]
    earlier: int
    marker: str
    doc: str


@dataclass(frozen=True)
class Node:
    """What one node holds."""

    name: str
    badges: tuple[Badge, ...]
    facts: tuple[Fact, ...]
    logs: tuple[Log, ...]
    role: str = ""
    """For a leader, what its name means."""


@dataclass(frozen=True)
class Picture:
    """A whole state: the nodes and leaders, shared facts, messages, and history variables."""

    nodes: tuple[Node, ...]
    shared: tuple[Fact, ...]
    messages: tuple[str, ...]
    history: tuple[Fact, ...]


def draw_cluster(protocol: Protocol, columns: Columns, state: State) -> Picture:
    """The picture of a state."""
    return _Painter(protocol, columns, state).picture()


def own_drawing(protocol: Protocol, state: State) -> str:
    """The HTML that the function `draw` beside the spec makes of a state.

    Empty if there is none; the error if it fails.
    """
    source = next((found for found in sources_of(type(protocol)) if "draw" in found.names), None)
    if source is None:
        return ""
    activate(protocol.context)
    try:
        drawn = source.names["draw"](protocol.frame(state))
    except Exception as error:  # the user's code; the rest of the page still works
        places = [
            f"{shown_place(frame.filename, frame.lineno or 0)}: "
            for frame in traceback.extract_tb(error.__traceback__)
            if frame.filename == source.file
        ]
        problem = f"{''.join(places[-1:])}draw(state) raised {type(error).__name__}: {error}"
    else:
        if isinstance(drawn, str):
            return drawn
        problem = f"draw(state) must return HTML or SVG as a string; got {type(drawn).__name__}"
    return f'<p class="note">{escape(problem)}</p>'


class _Painter:
    def __init__(self, protocol: Protocol, columns: Columns, state: State) -> None:
        self.protocol, self.columns, self.state = protocol, columns, state
        sorts = {*map(type, columns.elements), *columns.leaders.methods}
        variables = [v for v in protocol.ir.variables if v.kind != "history"]
        self.own = [v for v in variables if v.keys and v.keys[0].cls in sorts]
        self.shared = [v for v in variables if v not in self.own]
        self.coloured = {t for v in self.own for t in [_order_of(v.value_type)] if t is not None}

    def picture(self) -> Picture:
        messages = [
            v
            for v in self.shared
            if isinstance(v.type, SetType) and isinstance(v.type.of, RecordType)
        ]
        sent = [
            show(member) for v in messages for member in sorted(self.state[v.name], key=sort_key)
        ]
        shared = [self._fact(v, self.state[v.name]) for v in self.shared if v not in messages]
        history = [
            self._fact(v, self.state[v.name])
            for v in self.protocol.ir.variables
            if v.kind == "history"
        ]
        nodes = [self._node(element) for element in self.columns.elements]
        nodes += (self._leader(leader, messages) for leader in self.columns.leader_columns)
        return Picture(tuple(nodes), tuple(shared), tuple(sent), tuple(history))

    def _leader(self, leader: Leader, messages: list[ir.Variable]) -> Node:
        """A leader has its cell as a badge, and a fact for each kind of its messages."""
        node, leaders = self._node(leader.element), self.columns.leaders
        facts = list(node.facts)
        for variable in messages:
            own = [m for m in self.state[variable.name] if leaders.of(m) == leader]
            if own:
                text = _contents(own, leaders.field_of(own[0]))
                facts.append(Fact(type(own[0]).__name__, text, variable.doc))
        cell = self.columns.leader_cell(leader, self.state)
        doc = getattr(self.protocol, leaders.methods[leader.sort]).__doc__ or ""
        badges = (*node.badges, *([Badge(cell, 1, doc)] if cell else []))
        return replace(node, name=leader.name, role=leader.role, badges=badges, facts=tuple(facts))

    def _node(self, element: Any) -> Node:
        own = [v for v in self.own if v.keys[0].cls is type(element)]
        badges: list[Badge] = []
        facts: list[Fact] = []
        logs: list[Log] = []
        markers = {
            v.value_type: v
            for v in sorted(own, key=lambda v: "commit" not in v.name)[::-1]
            if len(v.keys) == 1
        }
        used = {
            markers[v.value_type.index].name
            for v in own
            if isinstance(v.value_type, SeqType) and v.value_type.index in markers
        }
        for variable in own:
            if len(variable.keys) > 1:
                facts += self._of_others(variable, element)
                continue
            value = self.state[variable.name][element]
            match variable.value_type:
                case EnumType(cls=cls):
                    badges.append(Badge(show(value), list(cls).index(value), variable.doc))
                case SeqType(index=index):
                    logs.append(self._log(variable, value, markers.get(index), element))
                case _ if variable.name not in used:
                    facts.append(self._fact(variable, value))
        return Node(show(element), tuple(badges), tuple(facts), tuple(logs))

    def _of_others(self, variable: ir.Variable, element: Any) -> Iterator[Fact]:
        """A map with several keys: the entries of a node as one fact.

        Those that are empty or zero are left out.
        """
        found = {
            " ".join(map(show, key[1:])): brief(value)
            for key, value in self.state[variable.name].items()
            if key[0] == element
        }
        if text := ", ".join(
            f"{key}: {value}" for key, value in found.items() if value not in ("none", "0", "no")
        ):
            yield Fact(words(variable.name), text, variable.doc)

    def _fact(self, variable: ir.Variable, value: Any) -> Fact:
        type_ = variable.value_type
        empty = value is None or (isinstance(type_, SetType) and not value)
        hue = _hue(value) if isinstance(type_, SortType) and type_ in self.coloured else 0
        return Fact(
            words(variable.name),
            brief(value),
            variable.doc,
            hue,
            empty,
            variable.kind == "volatile" and isinstance(type_, SetType),
        )

    def _log(
        self, variable: ir.Variable, value: Any, marker: ir.Variable | None, element: Any
    ) -> Log:
        covered = int(self.state[marker.name][element]) if marker else 0
        type_ = variable.value_type
        assert isinstance(type_, SeqType)
        # All nodes show their logs from the same position on, unless one is too short for that.
        longest = max(len(log.entries) for _, log in self.state[variable.name].items())
        earlier = max(0, min(longest - _SHOWN_ENTRIES, len(value.entries) - 2))
        entries = (
            self._entry(type_.of, position, entry, position <= covered)
            for position, entry in enumerate(value.entries[earlier:], start=earlier + 1)
        )
        note = f"{words(marker.name)} {covered}" if marker else ""
        return Log(words(variable.name), tuple(entries), earlier, note, variable.doc)

    def _entry(self, type_: Type, position: int, entry: Any, covered: bool) -> Entry:
        if not isinstance(type_, RecordType):
            return Entry(position, (show(entry),), 0, covered)
        parts = [(name, getattr(entry, name), part in self.coloured) for name, part in type_.fields]
        hue = next((_hue(value) for _, value, coloured in parts if coloured), 0)
        texts = (
            f"{words(name)} {show(value)}" if coloured else brief(value)
            for name, value, coloured in parts
            if value is not None
        )
        return Entry(position, tuple(texts), hue, covered)


def _contents(messages: list[Any], known: str) -> str:
    """Messages of one kind, grouped by their first field. Empty and known fields are left out."""
    groups: dict[str, list[str]] = {}
    for message in sorted(messages, key=sort_key):
        values = {f.name: getattr(message, f.name) for f in fields(message) if f.name != known}
        first, *rest = [
            brief(value) if isinstance(value, Sort) else f"{words(name)} {brief(value)}"
            for name, value in values.items()
            if value is not None
        ] or ["sent"]
        groups.setdefault(first, []).extend([" ".join(rest)] if rest else [])
    return " · ".join(f"{key}: {', '.join(rest)}" if rest else key for key, rest in groups.items())


def _order_of(type_: Type) -> SortType | None:
    """The ordered sort that colours the entries of a sequence, such as their term."""
    if isinstance(type_, SeqType) and isinstance(type_.of, RecordType):
        return next(
            (
                t
                for _, t in type_.of.fields
                if isinstance(t, SortType) and t.ordered and not t.position
            ),
            None,
        )
    return None


def _hue(value: Any) -> int:
    """One of the colours for a term; 0 for term 0."""
    return 1 + (int(value) - 1) % _HUES if int(value) > 0 else 0
