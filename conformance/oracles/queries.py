"""What the callers of Raft and of Multi-Paxos may both read: counters, `has_ready` and Readys.

The specs see only disks and messages. A stale cache behind a property changes neither, but it
misleads the caller. So each core has a subclass of `Queries`, which compares the node's answers
with its log and its messages as events happen. It reads only public names.
"""

from collections.abc import Collection
from typing import Any

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.promises import Promises

KNOWN_LEADER = safety(
    "known-leader", "`leader` names the node itself while it leads, or the leader that it follows."
)
RETURNED_INDEX = safety("returned-index", "A leader returns the index of the last command.")
HAS_READY = promise("has-ready", "`has_ready` is true whenever a Ready would contain work.")
_COUNTERS = safety("counters", "A counter never falls, and counts only messages that have arrived.")
_UNCHANGED = safety("ready-is-a-value", "A node never changes a list that it has handed out.")

_WATCHED_LISTS = 32
"""The lists of about five Readys. To compare all would take quadratic time."""


class Queries:
    """Monitors one incarnation of a node. Its methods raise WrongEvent."""

    def __init__(self, host: Any, first_members: Collection[int], promises: Promises) -> None:
        self._host = host
        self._node = host.node
        self._name = f"n{host.id}"
        self._peers = {*first_members} - {host.id}
        self._promises = promises
        self._ignored = 0
        self._refused = 0
        self._from_non_members = 0
        """The messages that the node may have ignored."""
        self._forwarded = 0
        """The commands that the node may have refused."""
        self._lists: list[list[Any]] = []
        self._copies: list[list[Any]] = []

    def _check_counters(self) -> None:
        ignored = self._node.ignored_messages
        refused = self._node.refused_proposals
        if not self._ignored <= ignored <= self._from_non_members:
            wrong = f"{self._name}'s ignored_messages goes from {self._ignored} to {ignored}"
            raise WrongEvent(wrong, _COUNTERS)
        if not self._refused <= refused <= self._forwarded:
            wrong = f"{self._name}'s refused_proposals goes from {self._refused} to {refused}"
            raise WrongEvent(wrong, _COUNTERS)
        self._ignored = ignored
        self._refused = refused

    def _watch(self, lists: list[list[Any]]) -> None:
        """A Ready has these lists. Its caller and the network may keep them for any time."""
        self._check_lists()
        del self._lists[:-_WATCHED_LISTS]
        del self._copies[:-_WATCHED_LISTS]
        self._lists += lists
        self._copies += [each[:] for each in lists]

    def _check_lists(self) -> None:
        if self._lists != self._copies:
            wrong = f"{self._name} has changed a list in a Ready or a message after handing it out"
            raise WrongEvent(wrong, _UNCHANGED)

    def _hides_work(self, work: str) -> None:
        self._promises.fail(f"{self._name} has {work}, but has_ready is false", HAS_READY)

    def _report_leader(self, objection: str) -> None:
        # If the cause is a broken rule of the protocol, the spec names it at the node's next write.
        if self._host.writing is not None or self._host.has_work():
            return
        raise self._wrong_leader(objection)

    def _wrong_leader(self, objection: str) -> WrongEvent:
        node = self._node
        named = "no leader" if node.leader is None else f"n{node.leader} as its leader"
        wrong = f"{self._name} is a {node.role.value} and names {named}{objection}"
        return WrongEvent(wrong, KNOWN_LEADER, variable="leader")
