"""Adapts the handlers of the Raft lab to the interface of `own_raft/node.py`."""

from collections.abc import Sequence
from enum import Enum
from typing import Any

from ionian.conformance.labs.value_types import NATURAL, Expected, WrongValue, demand_fields, one_of
from ionian.conformance.own_raft.node import Disk, Message
from ionian.model_check.traces.ionian.lines import MESSAGES

KINDS = {
    "RequestVote": "request_vote",
    "VoteReply": "vote_reply",
    "AppendEntries": "append_entries",
    "AppendReply": "append_reply",
}
"""The skeleton's classes, and their names in a trace."""


_ROLES = ("follower", "candidate", "leader")


def _as_pair(entry: Any) -> Any:
    """An entry may have any class with these two fields, and further fields."""
    try:
        return entry.term, entry.command
    except AttributeError:
        return entry


def _role_name(role: Any) -> Any:
    if isinstance(role, Enum):
        return role.value if role.value in _ROLES else role.name.lower()
    return role


def _is_entry(entry: object) -> bool:
    match _as_pair(entry):
        case (int(term), str() | None):
            return term > 0
    return False


_FLAG = Expected("True or False", lambda value: type(value) is bool)
_ENTRIES = Expected(
    "a list of Entry(term, command), with terms from 1 on and the clients' strings",
    lambda entries: isinstance(entries, list | tuple) and all(map(_is_entry, entries)),
)
_COMMANDS = Expected(
    "a list of commands, without their terms",
    lambda found: isinstance(found, list) and {*map(type, found)} <= {str, type(None)},
)
_MESSAGE = Expected(f"one of {', '.join(KINDS)}", lambda m: type(m).__name__ in KINDS)
_IN_MESSAGES = {"vote_granted": _FLAG, "success": _FLAG, "entries": _ENTRIES}
_FIELDS = {
    "current_term": NATURAL,
    "role": Expected(
        f"{one_of(*_ROLES).words}, or a member of an Enum with such a name",
        lambda role: _role_name(role) in _ROLES,
    ),
    "log": _ENTRIES,
    "commit_index": NATURAL,
    "applied": _COMMANDS,
    "election_timer": Expected("a number", lambda ticks: isinstance(ticks, int | float)),
}


class Node:
    """Holds the student's node, so that no name here can clash with one of its helpers."""

    def __init__(self, cls: type[Any], name: str, nodes: Sequence[str], disk: Disk) -> None:
        self._name = name
        self._peer = Expected("one of self.peers", [n for n in nodes if n != name].__contains__)
        self._fields = _FIELDS | {"voted_for": one_of(None, *nodes)}
        has_saved = bool(disk)
        self.student = cls(name, nodes, disk)
        self.handler: object = None
        """The handler of the last event, if it had one."""
        if has_saved:
            self._call("restore")
        self._read_state()

    def resume(self, student: Any) -> None:
        """Continue from another state, whose types are checked already."""
        self.student = student
        self.term: int = student.current_term
        self.voted_for: str | None = student.voted_for
        self.role: str = _role_name(student.role)
        self.commit_index: int = student.commit_index
        self.log: Sequence[Sequence[Any]] = [*map(_as_pair, student.log)]
        self.applied: list[str | None] = student.applied

    def tick(self) -> list[Message]:
        """A unit of time passes."""
        self.handler = None
        if self.role == "leader":
            self._call("on_heartbeat_timeout")
        else:
            self.student.election_timer -= 1
            if self.student.election_timer > 0:
                return []
            self.student.reset_election_timer()
            self._call("on_election_timeout")
        return self._finish()

    def propose(self, command: str) -> list[Message]:
        """A client's command arrives."""
        self._call("on_command", command)
        return self._finish()

    def receive(self, message: Message) -> list[Message]:
        """A message arrives."""
        self._call(f"on_{message['kind']}", message["from"], message["own"])
        if message.get("leader_commit", 0) > self.commit_index:
            # Rule 5 of Figure 2, taken literally, lowers commitIndex if the request ends below it.
            # That does no harm, but the spec has no such step.
            last = message["prev_log_index"] + len(message["entries"])
            if self.student.commit_index == last < self.commit_index:
                self.student.commit_index = self.commit_index
        return self._finish()

    def _call(self, name: str, *arguments: object) -> None:
        self.handler = handler = getattr(self.student, name)
        if _MESSAGE.fits(handler(*arguments)) and not self.student.outbox:
            raise WrongValue(f"`{name}` returns a message, but must pass it to self.send")

    def _finish(self) -> list[Message]:
        # The checker explains a commit beyond the log better than an IndexError would.
        self._read_state()
        if self.commit_index <= len(self.log):
            self._apply_committed()
            self._read_state()
        sent, self.student.outbox = self.student.outbox, []
        return [self._translated(to, m) for to, m in sent]

    def _apply_committed(self) -> None:
        try:
            self.student.apply_committed()
        except Exception:
            # The first stage does not need this handler, so it may be missing or half written.
            if self.log:
                raise

    def _read_state(self) -> None:
        demand_fields("self", self.student, self._fields)
        self.resume(self.student)

    def _translated(self, to: object, m: Any) -> Message:
        self._peer.demand("the first argument of self.send", to)
        _MESSAGE.demand("the second argument of self.send", m)
        kind = KINDS[type(m).__name__]
        types = {name: _IN_MESSAGES.get(name, NATURAL) for name in ("term", *MESSAGES[kind])}
        shown = {"kind": kind, "from": self._name, "to": to, "own": m}
        if kind == "append_reply" and not m.success:  # a refusal may carry any hint
            del types["match_index"]
            shown["match_index"] = 0
        demand_fields(type(m).__name__, m, types)
        shown |= {name: getattr(m, name) for name in types}
        if kind == "append_entries":
            shown["entries"] = [*map(_as_pair, m.entries)]
        return shown
