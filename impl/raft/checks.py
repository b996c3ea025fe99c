"""Checks that a message is well-formed, before a node looks at its meaning.

Each field gets the validator of its declared type, so a new field needs no line here. A validator
returns what is wrong with a value, or "" if it is valid.
"""

from annotationlib import Format, type_repr
from collections.abc import Callable
from dataclasses import fields
from operator import countOf
from typing import TypeAliasType, get_args, get_type_hints

from ionian.impl.raft.entries import Entries
from ionian.impl.raft.errors import MessageError
from ionian.impl.raft.members import has_members
from ionian.impl.raft.messages import (
    LIMIT,
    AppendEntries,
    AppendReply,
    InstallSnapshot,
    Message,
    Proposal,
    RequestVote,
)
from ionian.impl.raft.new_fields import new_fields
from ionian.impl.raft.storage import Snapshot


def check_any(message: object) -> None:
    """Check that a message is well-formed. Raises MessageError, which names the wrong field."""
    kind = type(message)
    if kind not in _RULES:
        raise MessageError(kind.__name__, "type", "no such message is known")
    _check_fields(message, _RULES[kind])
    assert isinstance(message, Message)
    if message.term == 0:
        raise MessageError(kind.__name__, "term", "must be at least 1; nobody acts in term 0")
    if isinstance(message, AppendEntries):
        _check_run(message)
    if isinstance(message, RequestVote) and message.last_log_term >= message.term:
        raise MessageError("RequestVote", "last_log_term", "is not before the term of the election")
    if isinstance(message, InstallSnapshot) and message.snapshot.last_term > message.term:
        raise MessageError(
            "InstallSnapshot",
            "snapshot",
            f"its last_term is later than the leader's term, {message.term}",
        )


def _check_fields(message: object, rules: list[tuple[str, _Validator]]) -> None:
    for name, rule in rules:
        if fault := rule(getattr(message, name)):
            raise MessageError(type(message).__name__, name, fault)


def check_append_entries(m: AppendEntries) -> None:
    """The same check as `check_any`, but much faster for usual messages.

    Nearly all messages are AppendEntries and their replies, so these two have a check without a
    loop. It only says yes. If it cannot, `check_any` decides, and names the wrong field.
    """
    # As the condition of an `if`, each comparison is one fast instruction. As a value, it is not.
    if not (
        type(m.entries) is Entries
        and type(m.term) is type(m.sender) is type(m.receiver) is type(m.prev_log_index) is int
        and type(m.prev_log_term) is type(m.leader_commit) is type(m.read_round) is int
        and 0 < m.term < LIMIT
        and 0 <= m.sender < LIMIT
        and 0 <= m.receiver < LIMIT
        and 0 <= m.prev_log_index < LIMIT
        and 0 <= m.prev_log_term <= m.term
        and 0 <= m.leader_commit < LIMIT
        and 0 <= m.read_round < LIMIT
        and (m.prev_log_index == 0) == (m.prev_log_term == 0)
        and _plainly_follow(m.entries, m)
    ):
        check_any(m)
    _check_fields(m, _NEW_IN_APPEND_ENTRIES)


def _plainly_follow(entries: Entries, m: AppendEntries) -> bool:
    """Whether the entries are well-formed, and follow on the message's previous entry."""
    terms, commands = entries.terms, entries.commands
    if type(terms) is not list or type(commands) is not list or len(terms) != len(commands):
        return False
    if not terms:
        return True
    if len(terms) == 1:
        well_formed = type(terms[0]) is int and type(commands[0]) is bytes
    else:
        typed = countOf(map(type, terms), int) == countOf(map(type, commands), bytes) == len(terms)
        well_formed = typed and terms == sorted(terms)
    return (
        well_formed
        and terms[0] > 0
        and terms[0] >= m.prev_log_term
        and terms[-1] <= m.term
        and entries.first_index == m.prev_log_index + 1
    )


def check_append_reply(m: AppendReply) -> None:
    """The same check as `check_any`, but much faster for a success."""
    if not (
        m.success is True
        and type(m.term) is type(m.sender) is type(m.receiver) is int
        and type(m.match_index) is type(m.read_round) is int
        and type(m.prev_log_index) is type(m.hint_index) is type(m.hint_term) is int
        and m.prev_log_index == m.hint_index == m.hint_term == 0
        and 0 < m.term < LIMIT
        and 0 <= m.sender < LIMIT
        and 0 <= m.receiver < LIMIT
        and 0 <= m.match_index < LIMIT
        and 0 <= m.read_round < LIMIT
    ):
        check_any(m)
    _check_fields(m, _NEW_IN_APPEND_REPLY)


def _natural(value: object) -> str:
    return (
        ""
        if type(value) is int and 0 <= value < LIMIT
        else f"{_shown(value)} is not an integer in 0..2^63-1"
    )


def _flag(value: object) -> str:
    return "" if type(value) is bool else f"{_shown(value)} is neither True nor False"


def _bytes(value: object) -> str:
    return "" if type(value) is bytes else f"{_shown(value)} is not bytes"


def _commands(value: object) -> str:
    if type(value) is not list or not value:
        return f"{_shown(value)} is not a list with at least one command"
    if set(map(type, value)) != {bytes} or not all(value):
        return "a command is not bytes, or is empty"
    if has_members(value):
        return "a command is a configuration, which only a leader makes"
    return ""


def _entries(value: object) -> str:
    if (
        type(value) is not Entries
        or type(value.terms) is not list
        or type(value.commands) is not list
    ):
        return f"{_shown(value)} is not Entries of two lists"
    if len(value.terms) != len(value.commands):
        return f"{len(value.terms)} terms for {len(value.commands)} commands"
    if set(map(type, value.terms)) - {int} or set(map(type, value.commands)) - {bytes}:
        return "a term is not an integer, or a command not bytes"
    return ""


def _snapshot(value: object) -> str:
    if type(value) is not Snapshot:
        return f"{_shown(value)} is not a Snapshot"
    if type(value.data) is not bytes:
        return "its data are not bytes"
    if (
        _natural(value.last_index)
        or _natural(value.last_term)
        or value.last_index == 0
        or value.last_term == 0
    ):
        return (
            f"last_index {_shown(value.last_index)} and last_term {_shown(value.last_term)} must "
            "be positive integers"
        )
    return ""


def _shown(value: object) -> str:
    """A few words about a value of any kind and size."""
    if type(value) is int and not -LIMIT < value < LIMIT:
        return f"an integer of {value.bit_length()} bits"
    if isinstance(value, str | bytes) and len(value) > 40:
        return f"{value[:40]!r}..."
    return (
        repr(value)
        if value is None or type(value) in (int, bool, float, str, bytes)
        else f"a value of type {type(value).__name__}"
    )


type _Validator = Callable[[object], str]
_BY_TYPE: dict[object, _Validator] = {
    int: _natural,
    bool: _flag,
    bytes: _bytes,
    Entries: _entries,
    Snapshot: _snapshot,
}


def _rule_for(kind: type, name: str) -> _Validator:
    """The check of a field."""
    if kind is Proposal and name == "commands":
        return _commands
    # A linter may let only type checkers import these two.
    known = {"Entries": Entries, "Snapshot": Snapshot}
    declared = get_type_hints(kind, localns=known, format=Format.FORWARDREF)[name]
    while isinstance(declared, TypeAliasType) and declared not in _BY_TYPE:
        declared = declared.__value__
    if declared not in _BY_TYPE:
        raise TypeError(
            f"impl/raft/checks.py: nothing checks {kind.__name__}.{name}; declare it as int, "
            f"bool or bytes, or add a check for `{type_repr(declared)}` to `_BY_TYPE`"
        )
    return _BY_TYPE[declared]


_RULES = {
    kind: [(field.name, _rule_for(kind, field.name)) for field in fields(kind)]
    for kind in get_args(Message)
}


def _rules_of_new_fields(kind: type) -> list[tuple[str, _Validator]]:
    """The fast checks name only the released fields, and leave the others to these rules."""
    return [(name, rule) for name, rule in _RULES[kind] if name in new_fields(kind)]


_NEW_IN_APPEND_ENTRIES = _rules_of_new_fields(AppendEntries)
_NEW_IN_APPEND_REPLY = _rules_of_new_fields(AppendReply)


def _check_run(m: AppendEntries) -> None:
    """Check that entries follow on the previous one, in terms that rise up to the leader's."""
    terms = m.entries.terms
    if m.prev_log_term > m.term:
        raise MessageError(
            "AppendEntries",
            "prev_log_term",
            f"{m.prev_log_term} is later than the leader's term, {m.term}",
        )
    if (m.prev_log_index == 0) != (m.prev_log_term == 0):
        raise MessageError(
            "AppendEntries",
            "prev_log_term",
            f"{m.prev_log_term} is inconsistent with prev_log_index {m.prev_log_index}",
        )
    if not terms:
        return
    if m.entries.first_index != m.prev_log_index + 1:
        raise MessageError(
            "AppendEntries",
            "entries",
            f"they begin at {_shown(m.entries.first_index)}, not after prev_log_index "
            f"{m.prev_log_index}",
        )
    if not max(m.prev_log_term, 1) <= terms[0] or terms[-1] > m.term or terms != sorted(terms):
        raise MessageError(
            "AppendEntries",
            "entries",
            f"their terms do not rise from prev_log_term {m.prev_log_term} to term {m.term}",
        )
