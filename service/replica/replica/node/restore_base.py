"""Has the first leader after a restore log the base of `machine/counters.py`.

Release 0.12.0 would log no base as that leader, and cannot apply the entry as a follower. But it
can read a snapshot from after the entry. So a restored node refuses such peers while its roster
has `awaits_base`, which is until it has compacted the entry. They then join with the raised
counters. If they are a majority, they form a cluster of their own, and this node stops.
"""

from __future__ import annotations

from msgspec.structs import replace

from ionian.impl.raft import Raft
from ionian.service.replica.machine import counters, entries
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.network.admission import Admission
from ionian.service.replica.roster import LEVEL_WITH_BASE


def base_entry(node: Raft, admission: Admission, sessions: Sessions) -> bytes:
    """What a new leader must propose before all else; empty if there is nothing.

    That is the base, if nothing has happened since the restore. So each log has at most one, before
    its first command. A cluster that is in use keeps its counters.
    """
    is_restored = bool(admission.roster.origin)
    if not (is_restored and counters.has_counters(sessions.machine) and sessions.is_unused):
        return b""
    unapplied = sessions.digests.last.index + 1
    if unapplied < node.log.first_index():  # an unrestored snapshot may be of a later time
        return b""
    if _first_entry(node, unapplied):
        return b""
    peers = admission.met.values()
    has_old_peer = any(peer.level < LEVEL_WITH_BASE for peer in peers)
    if has_old_peer and not any(peer.awaits_base for peer in peers):  # 0.12.0 has restored them
        return b""
    return entries.with_base(counters.new_base())


def end_wait_for_base(node: Raft, admission: Admission, sessions: Sessions) -> None:
    """Admit peers of 0.12.0, if the base is applied and no longer in the log."""
    roster = admission.roster
    if not roster.awaits_base or sessions.is_unused:
        return
    if not _first_entry(node, node.log.first_index()).startswith(entries.WITH_BASE):
        admission.update(replace(roster, awaits_base=False))


def _first_entry(node: Raft, start: int) -> bytes:
    """The log's first entry from an index on that is not empty, if there is one."""
    for index in range(start, node.log.last_index + 1):
        if entry := node.log.entries(index, index, 1).commands[0]:
            return entry
    return b""
