"""Has the first leader after a restore log the base of `machine/counters.py`.

Release 0.12.0 would log no base as that leader, and cannot apply the entry as a follower. But it
can read a snapshot from after the entry. So a restored node refuses such peers until it has
compacted the entry, and they then join with the raised counters. If they are a majority, they form
a cluster of their own, and this node stops.
"""

from collections.abc import Iterable

from ionian.impl.raft import Raft
from ionian.service.replica.machine import counters, entries
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.roster import LEVEL_WITH_BASE, Roster


def base_entry(node: Raft, own: Roster, sessions: Sessions, peers: Iterable[Roster]) -> bytes:
    """What a new leader must propose before all else; empty if there is nothing.

    That is the base, if nothing has happened since the restore. So each log has at most one, before
    its first command. A cluster that is in use keeps its counters.
    """
    if not (own.origin and counters.has_counters(sessions.machine) and sessions.is_unused):
        return b""
    unapplied = sessions.digests.last.index + 1
    if unapplied < node.status().first_index:  # an unrestored snapshot may be of a later time
        return b""
    if _first_entry(node, unapplied):
        return b""
    if any(peer.level < LEVEL_WITH_BASE for peer in peers):  # so 0.12.0 has restored this folder
        return b""
    return entries.with_base(counters.new_base())


def awaits_base(node: Raft, own: Roster, sessions: Sessions) -> bool:
    """Whether the base is yet to be logged, or is still in the log."""
    if not (own.origin and counters.has_counters(sessions.machine)):
        return False
    if entry := _first_entry(node, node.status().first_index):
        return entry.startswith(entries.WITH_BASE)
    return sessions.is_unused


def _first_entry(node: Raft, start: int) -> bytes:
    """The log's first entry from an index on that is not empty, if there is one."""
    for index in range(start, node.status().last_index + 1):
        if entry := node.entries(index, index).commands[0]:
            return entry
    return b""
