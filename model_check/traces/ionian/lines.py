"""Decodes Ionian's own trace format: a header, then one event a line.

An error names the line and the field.

`docs/reference/file-formats.md` describes the format.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from ionian.language.errors import did_you_mean
from ionian.model_check.shared.inputs.input_lines import BadLine, quoted
from ionian.model_check.traces.typed_fields import field, json_object, number, one_of

NAME, VERSION = "ionian", 1
MAX_NODES = 15
"""The spec enumerates majorities, and their number doubles with each node."""
MAX_JOINT_VOTERS = 9
"""The limit for a joint configuration, whose quorums combine a majority of each side.
"""
LONGEST_NAME = 300
"""Enough for any host name, with a scheme and a port."""
LIMIT = 1 << 40
"""Terms and indexes must be below this value."""
ROLES = ("follower", "candidate", "leader")
WITH_STATE = ("start", "receive", "step")
WITH_MESSAGE = ("receive", "send")
OF_WRITES = ("write", "written")
EVENTS = (*WITH_STATE, "send", *OF_WRITES)
STATE_FIELDS = (
    "term",
    "voted_for",
    "role",
    "last_log_index",
    "last_log_term",
    "commit_index",
    "snapshot_index",
)
NO_HEADER = f"""the first line must be a header. Copy this one, and put in the names of your nodes:
  {{"format": "{NAME}", "version": {VERSION}, "nodes": ["a", "b", "c"]}}"""
NOTE = "note"
"""A field of an event or a message for the user's own data. Validation ignores it."""
HEADER_FIELDS = frozenset(
    ("format", "version", "nodes", "voters", "commit_quorum", "own_vote", "appends", "writes", NOTE)
)

type NodeName = str | int


class Configuration(NamedTuple):
    """An entry that says who votes.

    If there are old voters, it is a joint configuration: both groups decide.
    """

    voters: tuple[NodeName, ...]
    old_voters: tuple[NodeName, ...] = ()


type ShownEntry = tuple[int, str | Configuration]
"""Term and command. The command is empty if the trace does not show it."""


@dataclass(frozen=True)
class Header:
    """The first line of a trace.

    Attributes:
        nodes: The nodes' names in the trace. Decoded lines refer to a node by its position here.
        writes_logged: Whether lines say when a node's state is on its disk. If not, the state is
            there when its line is logged.
        voters: Who votes when the trace begins; empty for all nodes.
        commit_quorum: How many voters must hold an entry before a leader commits it; None for a
            majority.
        own_vote_later: Whether a candidate may ask for votes before it has voted for itself.
        partial_appends: Whether a follower may store only the first entries of an AppendEntries.
    """

    nodes: tuple[NodeName, ...]
    writes_logged: bool
    voters: tuple[NodeName, ...] = ()
    commit_quorum: int | None = None
    own_vote_later: bool = False
    partial_appends: bool = False


class Message(NamedTuple):
    """A message as a line shows it. `said` has the fields of its kind, in the order of MESSAGES."""

    kind: str
    source: int
    target: int
    term: int
    said: tuple[Any, ...]


class Shown(NamedTuple):
    """A node's state as a line shows it. `snapshot_index` is None if the line has none."""

    term: int
    voted_for: int | None
    role: str
    last_log_index: int
    last_log_term: int
    commit_index: int
    snapshot_index: int | None


class Line(NamedTuple):
    """An event.

    Attributes:
        number: The line's number in the file, from 1.
        position: The event's number in the trace, from 1.
        event: One of EVENTS.
        node: The node's position in the header.
        state: The node's state, for `start`, `receive` and `step`.
        message: The message, for `receive` and `send`.
        entries: The entries that the node appended as leader.
    """

    number: int
    position: int
    event: str
    node: int
    state: Shown | None
    message: Message | None
    entries: tuple[ShownEntry, ...]

    @property
    def shown(self) -> Shown:
        """The state of a line that has one."""
        assert self.state is not None
        return self.state


def read_header(line: int, source: str) -> Header:
    """Decode the first line. Raises BadLine if it is not a header of this format."""
    return decode_header(line, json_object(line, source))


def decode_header(line: int, found: Mapping[str, Any]) -> Header:
    """Decode the header from the line's JSON object."""
    if found.get("format") != NAME:
        raise BadLine(line, NO_HEADER)
    _known(line, found, HEADER_FIELDS)
    if (version := number(line, found, "version")) != VERSION:
        raise BadLine(line, "version", f"must be {VERSION}; got {version}")
    nodes = field(line, found, "nodes", list)
    if (
        not all(map(_is_name, nodes))
        or len(set(nodes)) != len(nodes)
        or not 1 <= len(nodes) <= MAX_NODES
    ):
        what = (
            f"A name is a number below 2⁶⁴, or a string of 1 to {LONGEST_NAME} printable characters"
        )
        raise BadLine(line, "nodes", f"must be a list of 1 to {MAX_NODES} different names. {what}")
    writes = "writes" in found and one_of(line, found, "writes", ("logged", "at once")) == "logged"
    voters = _voters(line, found, "voters", "", nodes) if "voters" in found else ()
    quorum = number(line, found, "commit_quorum") if "commit_quorum" in found else None
    if quorum is not None and not 1 <= quorum <= len(voters or nodes):
        raise BadLine(
            line,
            "commit_quorum",
            f"must be between 1 and the number of voters, {len(voters or nodes)}; got {quorum}",
        )
    later = "own_vote" in found and one_of(line, found, "own_vote", ("later", "at once")) == "later"
    partial = (
        "appends" in found and one_of(line, found, "appends", ("partial", "whole")) == "partial"
    )
    return Header(tuple(nodes), writes, voters, quorum, later, partial)


def read_lines(header: Header, lines: Iterable[tuple[int, str]]) -> Iterator[Line]:
    """Decode the events after the header. Raises BadLine at the first malformed line."""
    decode = Decoder(header)
    for position, (line, source) in enumerate(lines, 1):
        yield decode.line(line, position, source)


class Decoder:
    """Reads the lines of one trace."""

    def __init__(self, header: Header) -> None:
        self.header = header
        self.place = {name: place for place, name in enumerate(header.nodes)}

    def line(self, line: int, position: int, source: str) -> Line:
        """Decode one event. Raises BadLine, which names the wrong field."""
        return self.event(line, position, json_object(line, source))

    def event(self, line: int, position: int, found: Mapping[str, Any]) -> Line:
        """Decode one event from the line's JSON object."""
        event = one_of(line, found, "event", EVENTS)
        if event in OF_WRITES and not self.header.writes_logged:
            raise BadLine(line, "event", f'"{event}" needs "writes": "logged" in the header')
        node = self.node(line, found, "node")
        _known(line, found, FIELDS[event])
        state = self.state(line, found) if event in WITH_STATE else None
        message = None
        if event in WITH_MESSAGE:
            message = self.message(line, field(line, found, "message", dict))
            end, which = (message.target, "to") if event == "receive" else (message.source, "from")
            if end != node:
                raise BadLine(
                    line,
                    f"message.{which}",
                    f"must be the node of this line, {quoted(self.header.nodes[node])}",
                )
        entries = _entries(line, found, "entries", "") if "entries" in found else ()
        if entries:
            self._check_voters(line, entries, "")
        if entries and event == "start" and self.header.writes_logged:
            why = (
                'is not allowed in a `start` when the header says "writes": "logged"; '
                "list new entries in the line that appends them"
            )
            raise BadLine(line, "entries", why)
        return Line(line, position, event, node, state, message, entries)

    def node(self, line: int, found: Mapping[str, Any], name: str, where: str = "") -> int:
        """Decode the name of a node. Raises BadLine, as all methods do."""
        value = found.get(name)
        place = (
            self.place.get(value)
            if isinstance(value, (str, int)) and type(value) is not bool
            else None
        )
        if place is None:
            must = "must be a node from the header" + (", or null" if name == "voted_for" else "")
            alike = next(
                (
                    f"; did you mean {quoted(known)}?"
                    for known in self.place
                    if str(known) == str(value)
                ),
                "",
            )
            raise BadLine(
                line,
                where + name,
                f"{must}; got {quoted(value)}{alike}"
                if name in found
                else f"is missing; it {must}",
            )
        return place

    def state(self, line: int, found: Mapping[str, Any]) -> Shown:
        """Decode the state of a node."""
        if "voted_for" not in found:
            raise BadLine(
                line, "voted_for", "is missing; it must be a node from the header, or null"
            )
        return Shown(
            _count(line, found, "term"),
            None if found["voted_for"] is None else self.node(line, found, "voted_for"),
            one_of(line, found, "role", ROLES),
            _count(line, found, "last_log_index"),
            _count(line, found, "last_log_term"),
            _count(line, found, "commit_index"),
            None if found.get("snapshot_index") is None else _count(line, found, "snapshot_index"),
        )

    def message(self, line: int, found: Mapping[str, Any]) -> Message:
        """Decode a message."""
        where = "message."
        kind = one_of(line, found, "kind", _KINDS, where)
        _known(line, found, MESSAGE_FIELDS[kind], where)
        source, target = self.node(line, found, "from", where), self.node(line, found, "to", where)
        if source == target:
            raise BadLine(
                line,
                "message.to",
                f"must differ from the sender; got {quoted(found['to'])}",
            )
        said = tuple([read(line, found, name, where) for name, read in MESSAGES[kind].items()])
        if kind == "append_entries":
            self._check_voters(line, said[2], where)
        return Message(kind, source, target, _count(line, found, "term", where), said)

    def _check_voters(self, line: int, entries: tuple[ShownEntry, ...], where: str) -> None:
        """Raise BadLine if a configuration among the entries names an unknown node."""
        for _, command in entries:
            if isinstance(command, Configuration):
                if self.header.commit_quorum is not None:
                    raise BadLine(
                        line,
                        f"{where}entries",
                        "changes the members, which needs majorities; "
                        'remove "commit_quorum" from the header',
                    )
                if command.old_voters and len(max(command, key=len)) > MAX_JOINT_VOTERS:
                    raise BadLine(
                        line,
                        f"{where}entries",
                        f"has a joint configuration with more than {MAX_JOINT_VOTERS} "
                        "voters on a side",
                    )
                for name, group in command._asdict().items():
                    if group or name == "voters":
                        _voters(
                            line, {name: list(group)}, name, f"{where}entries[].", self.header.nodes
                        )


def _voters(
    line: int, found: Mapping[str, Any], name: str, where: str, nodes: Collection[NodeName]
) -> tuple[NodeName, ...]:
    """A group of voters: one or more nodes from the header."""
    voters = field(line, found, name, list, where)
    if (
        not voters
        or not all(type(voter) in (str, int) and voter in nodes for voter in voters)
        or len(set(voters)) != len(voters)
    ):
        raise BadLine(
            line,
            where + name,
            f"must be a list of one or more different nodes from the header; got {quoted(voters)}",
        )
    return tuple(voters)


def _is_name(found: object) -> bool:
    if isinstance(found, str):
        return 0 < len(found) <= LONGEST_NAME and found.isprintable()
    return type(found) is int and 0 <= found < 1 << 64


def _known(line: int, found: Mapping[str, Any], fields: frozenset[str], where: str = "") -> None:
    if not fields.issuperset(found):
        name = next(name for name in found if name not in fields)
        # In a message, "vote" means `vote_granted` rather than `note`.
        nearest = did_you_mean(name, fields - {NOTE} if where else fields)
        raise BadLine(
            line,
            "unknown field "
            f"{quoted(where + name)}{nearest or f'; put your own data into `{NOTE}`'}",
        )


def _count(line: int, found: Mapping[str, Any], name: str, where: str = "") -> int:
    """A term or an index."""
    value = found.get(name)
    if type(value) is int and 0 <= value < LIMIT:
        return value
    if value == -1 and name.endswith("index"):
        raise BadLine(
            line,
            where + name,
            "must be 0 or more; got -1. The first entry has index 1, and an empty log has "
            "last_log_index 0",
        )
    value = number(line, found, name, where)
    if value >= LIMIT:
        raise BadLine(line, where + name, f"must be below 2⁴⁰; got {value}")
    return value


def _flag(line: int, found: Mapping[str, Any], name: str, where: str) -> bool:
    return field(line, found, name, bool, where)


def _entries(line: int, found: Mapping[str, Any], name: str, where: str) -> tuple[ShownEntry, ...]:
    """Log entries, each a term, or a term and a command, or a term and a configuration."""
    entries = []
    for shown in field(line, found, name, list, where):
        term, command = shown if type(shown) in (list, tuple) and len(shown) == 2 else (shown, "")
        if type(command) is dict and command.keys() <= {*Configuration._fields}:
            command = Configuration(
                **{
                    group: tuple(field(line, command, group, list, f"{where}{name}[]."))
                    for group in ("voters", *command)
                }
            )
        if (
            type(term) is not int
            or not 0 < term < LIMIT
            or type(command) not in (str, Configuration)
        ):
            raise BadLine(
                line,
                where + name,
                f'must be a list of terms or of [term, "command"] pairs; got {quoted(shown)} in it',
            )
        entries.append((term, command))
    return tuple(entries)


type _Read = Callable[[int, Mapping[str, Any], str, str], Any]
MESSAGES: Final[dict[str, dict[str, _Read]]] = {
    "request_vote": {"last_log_index": _count, "last_log_term": _count},
    "vote_reply": {"vote_granted": _flag},
    "append_entries": {
        "prev_log_index": _count,
        "prev_log_term": _count,
        "entries": _entries,
        "leader_commit": _count,
    },
    "append_reply": {"success": _flag, "match_index": _count},
    "install_snapshot": {"last_included_index": _count, "last_included_term": _count},
}
"""The kinds of messages. For each kind:
its fields besides `from`, `to` and `term`, with their decoders.
"""

_KINDS: Final = tuple(MESSAGES)
MESSAGE_FIELDS: Final = {
    kind: frozenset(("kind", "from", "to", "term", NOTE, *fields))
    for kind, fields in MESSAGES.items()
}
FIELDS: Final = {
    event: frozenset(("event", "node", NOTE))
    | ({*STATE_FIELDS, "entries"} if event in WITH_STATE else set())
    | ({"message"} if event in WITH_MESSAGE else set())
    for event in EVENTS
}
