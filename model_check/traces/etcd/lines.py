"""Decodes the trace lines of etcd/raft (build tag `with_tla`).

Each line gives one event, or an error that names the line and the field.

`state_trace.go` in etcd-io/raft defines the format. Lines whose `tag` is not `trace` are other log
output, and are skipped.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from ionian.model_check.shared.inputs.file import as_file
from ionian.model_check.shared.inputs.input_lines import BadLine, quoted
from ionian.model_check.traces.etcd.logger_output import (
    RECORDS,
    may_have_other_fields,
    outer_fields,
    plain,
)
from ionian.model_check.traces.typed_fields import field, number, one_of

ROLES = ("StateFollower", "StatePreCandidate", "StateCandidate", "StateLeader")
WITH_MESSAGE = {
    "SendAppendEntriesRequest": ("MsgApp", "MsgHeartbeat", "MsgSnap"),
    "ReceiveAppendEntriesRequest": ("MsgApp", "MsgHeartbeat", "MsgSnap"),
    "SendAppendEntriesResponse": ("MsgAppResp", "MsgHeartbeatResp"),
    "ReceiveAppendEntriesResponse": ("MsgAppResp", "MsgHeartbeatResp"),
    "SendRequestVoteRequest": ("MsgVote",),
    "ReceiveRequestVoteRequest": ("MsgVote",),
    "SendRequestVoteResponse": ("MsgVoteResp",),
    "ReceiveRequestVoteResponse": ("MsgVoteResp",),
}
WITHOUT_MESSAGE = (
    "InitState",
    "BecomeFollower",
    "BecomeCandidate",
    "BecomeLeader",
    "Commit",
    "Replicate",
    "ChangeConf",
    "ApplyConfChange",
    "Ready",
)
ACTIONS = ("AddNewServer", "RemoveServer", "AddLearner")
_NAMES = (*WITH_MESSAGE, *WITHOUT_MESSAGE)
_WORDS = (*_NAMES, *ROLES, *ACTIONS, *(name for types in WITH_MESSAGE.values() for name in types))
NOBODY = 0
_USUAL = {str(node): node for node in range(256)}
LONGEST_LOG = 1 << 24
"""In entries, without those that `log_shortening.py` leaves out."""
MAX_NODES = 128
"""The check stores the progress of each node for each possible leader,
so memory grows with the square.
"""


@dataclass(slots=True, unsafe_hash=True)  # never changed; a frozen class takes much longer to make
class WireMessage:
    """A message as a line shows it.

    `entries` is the number of entries, or the last index of a snapshot.
    """

    type: str
    term: int
    source: int
    target: int
    entries: int
    log_term: int
    index: int
    commit: int
    vote: int
    reject: bool
    hint: int


@dataclass(slots=True, unsafe_hash=True)  # never changed; a frozen class takes much longer to make
class Event:
    """A trace line: an event at a node, and the node's state at that time.

    Attributes:
        line: The line's number in the file, from 1.
        conf: The incoming and the outgoing voters.
        changes: For ChangeConf: pairs of an action and a node.
        new_conf: For ApplyConfChange: the new incoming voters.
        own_progress: For a sent MsgApp: the sender's own match and next; None if it is not a
            member.
    """

    line: int
    name: str
    node: int
    term: int
    vote: int
    commit: int
    role: str
    log: int
    conf: tuple[tuple[int, ...], tuple[int, ...]]
    message: WireMessage | None
    changes: tuple[tuple[str, int], ...]
    new_conf: tuple[int, ...]
    own_progress: tuple[int, int] | None

    @property
    def wire(self) -> WireMessage:
        """The message of a line that has one."""
        assert self.message is not None
        return self.message

    @property
    def nodes(self) -> set[int]:
        """All nodes that the line names."""
        ends = () if self.message is None else (self.message.source, self.message.target)
        return {
            self.node,
            self.vote,
            *self.conf[0],
            *self.conf[1],
            *self.new_conf,
            *(number for _, number in self.changes),
            *ends,
        } - {NOBODY}


def read_etcd_events(
    lines: Iterable[tuple[int, str]], quickly: Callable[[int, str], Event | None] | None = None
) -> list[Event]:
    """Decode numbered lines.

    Raises BadLine if a line is malformed. `quickly` is the shortcut of `fast_decoder.py`.
    """
    events: list[Event] = []
    file = as_file(lines)
    for line, event in RECORDS.decoded(
        file, lambda line, found: decode(line, found, file.skipped_fields)[0], quickly
    ):
        events.append(event if event.line == line else replace(event, line=line))
    if len(named_nodes(events)) > MAX_NODES:
        nodes: set[int] = set()
        for event in events:
            nodes |= event.nodes
            if len(nodes) > MAX_NODES:
                raise BadLine(
                    event.line,
                    "event",
                    f"names one node too many: a trace can have at most {MAX_NODES} nodes",
                )
    return events


def named_nodes(events: Sequence[Event]) -> set[int]:
    """All nodes that some lines name."""
    messages = [event.message for event in events if event.message]
    nodes = {event.node for event in events} | {event.vote for event in events}
    nodes |= {m.source for m in messages} | {m.target for m in messages}
    for incoming, outgoing in {event.conf for event in events}:
        nodes.update(incoming, outgoing)
    return nodes.union(*(event.nodes for event in events if event.new_conf or event.changes)) - {
        NOBODY
    }


def decode(
    line: int, found: dict[str, Any], skipped: dict[str, None]
) -> tuple[Event, dict[str, Any]]:
    """The event in a line's JSON object, and its fields as the library names them."""
    fields = field(line, outer_fields(line, found, skipped), "event", dict)
    if not may_have_other_fields(fields):
        with suppress(BadLine):
            return _event(line, fields), fields
    fields = plain(line, "event", fields, _WORDS, skipped)
    return _event(line, fields), fields


def _event(line: int, event: Mapping[str, Any]) -> Event:
    name = one_of(line, event, "name", _NAMES, "event.")
    state = field(line, event, "state", dict, "event.")
    conf = field(line, event, "conf", list, "event.")
    if len(conf) != 2:
        raise BadLine(line, "event.conf", "must be two lists of nodes")
    prop = event.get("prop") or {}
    if not isinstance(prop, dict):
        raise BadLine(line, "event.prop", "must be an object")
    message = (
        _message(line, field(line, event, "msg", dict, "event."), WITH_MESSAGE[name])
        if name in WITH_MESSAGE
        else None
    )
    changes, new_conf = _changes(line, name, prop)
    return Event(
        line=line,
        name=name,
        node=_node(line, event, "nid", "event."),
        term=number(line, state, "term", "event.state."),
        vote=_node(line, state, "vote", "event.state.", nobody=True),
        commit=number(line, state, "commit", "event.state."),
        role=one_of(line, event, "role", ROLES, "event."),
        log=number(line, event, "log", "event."),
        conf=(_nodes(line, conf[0], "event.conf[0]"), _nodes(line, conf[1], "event.conf[1]")),
        message=message,
        changes=changes,
        new_conf=new_conf,
        own_progress=_own_progress(line, prop)
        if message is not None and name.startswith("Send") and message.type == "MsgApp"
        else None,
    )


def _message(line: int, found: Mapping[str, Any], types: tuple[str, ...]) -> WireMessage:
    where = "event.msg."
    return WireMessage(
        type=one_of(line, found, "type", types, where),
        term=number(line, found, "term", where),
        source=_node(line, found, "from", where),
        target=_node(line, found, "to", where),
        entries=number(line, found, "entries", where),
        log_term=number(line, found, "logTerm", where),
        index=number(line, found, "index", where),
        commit=number(line, found, "commit", where),
        vote=_node(line, found, "vote", where, nobody=True),
        reject=field(line, found, "reject", bool, where),
        hint=number(line, found, "rejectHint", where),
    )


def _changes(
    line: int, name: str, prop: Mapping[str, Any]
) -> tuple[tuple[tuple[str, int], ...], tuple[int, ...]]:
    if name not in ("ChangeConf", "ApplyConfChange"):
        return (), ()
    cc = field(line, prop, "cc", dict, "event.prop.")
    changes = cc.get("changes") or []
    if not isinstance(changes, list) or not all(isinstance(c, dict) for c in changes):
        raise BadLine(line, "event.prop.cc.changes", "must be a list of objects")
    where = "event.prop.cc.changes[]."
    pairs = tuple(
        (one_of(line, c, "action", ACTIONS, where), _node(line, c, "nid", where, nobody=True))
        for c in changes
    )
    return pairs, _nodes(line, cc.get("newconf"), "event.prop.cc.newconf")


def _own_progress(line: int, prop: Mapping[str, Any]) -> tuple[int, int] | None:
    return (
        (number(line, prop, "match", "event.prop."), number(line, prop, "next", "event.prop."))
        if prop
        else None
    )


def _node(
    line: int, found: Mapping[str, Any], name: str, where: str, *, nobody: bool = False
) -> int:
    value = found.get(name)
    if type(value) is str and value in _USUAL and (nobody or value != "0"):
        return _USUAL[value]
    return _identity(line, field(line, found, name, str, where), where + name, nobody=nobody)


def _nodes(line: int, found: object, where: str) -> tuple[int, ...]:
    found = [] if found is None else found  # a nil slice of Go
    if not isinstance(found, list):
        raise BadLine(line, where, "must be a list of nodes")
    if not found:
        return ()
    nodes = tuple([(type(s) is str and _USUAL.get(s)) or _identity(line, s, where) for s in found])
    if list(nodes) != sorted(set(nodes)):
        raise BadLine(line, where, "must name each node once, in ascending order")
    return nodes


def _identity(line: int, found: object, where: str, *, nobody: bool = False) -> int:
    if not isinstance(found, str) or not found.isascii() or not found.isdigit() or len(found) > 20:
        raise BadLine(
            line, where, f'must be a node\'s number in quotes, such as "1"; got {quoted(found)}'
        )
    if int(found) == NOBODY and not nobody:
        raise BadLine(line, where, 'must name a node; "0" means none')
    return int(found)
