"""Decides whether a message that a node passes to `send` can be a reply.

Its fields may fit both a RequestVote and a reply. But a receiver tells the two apart by their
*form*, such as the method, the class or a flag. So the first message of each form decides for all:
it can be a reply only if its receiver has sent a request that has no reply yet.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping
from enum import Enum
from typing import NamedTuple

from ionian.conformance.own_raft.harness.fields import ANSWERS, REPLY_TO


class _Form(NamedTuple):
    method: str
    cls: type
    fields: frozenset[str]
    """Those that are not None."""
    flags: frozenset[tuple[str, object]]


class Replies:
    """The requests and replies of one node, since its last start."""

    def __init__(self, nodes: Collection[str]) -> None:
        self._nodes = nodes
        self._owed: dict[str, Counter[str]] = defaultdict(Counter)
        self._possible: dict[_Form, set[str]] = {}

    def note_received(self, peer: str, kind: str) -> None:
        """A message has arrived."""
        if kind in REPLY_TO:
            self._owed[peer][REPLY_TO[kind]] += 1

    def note_sent(self, peer: str, kind: str) -> None:
        """A message has left."""
        self._owed[peer] -= Counter([kind])

    def possible(self, peer: str, method: str, cls: type, found: Mapping[str, object]) -> set[str]:
        """The kinds of replies that a message with these fields can be."""
        fields = frozenset(name for name, value in found.items() if value is not None)
        flags = frozenset(
            (name, value)
            for name, value in found.items()
            if isinstance(value, bool | str | Enum)
            if name not in ANSWERS and value not in self._nodes
        )
        form = _Form(str(method), cls, fields, flags)
        return self._possible.setdefault(form, set(self._owed[peer]))
