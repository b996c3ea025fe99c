"""A node never replays a command under other code. It takes a snapshot instead.

The roster has the checksum of the code that has stored the log. If that has changed, and the log
has commands after its snapshot, the node *waits*: it votes and stores entries, but applies none,
until it has fetched a snapshot that covers those commands. The roster keeps the previous checksum
until then, so the previous code still opens the folder.

A waiting node never leads. Otherwise it would send its commands to a follower that has missed
them, and that one may have the new code too. The spec is `spec/raft_family/snapshot_wait.py`.
"""

import json
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from zlib import crc32

from ionian.impl.raft.members import without_members
from ionian.service.replica.disk.log import Log
from ionian.service.replica.errors import Diverged
from ionian.service.replica.machine import entries
from ionian.service.replica.machine.code_checksum import NO_USER_CODE, OF_FILES, rough_part
from ionian.service.replica.roster import Roster

WAITS = "its code has changed since its last commands, so it waits for the snapshot of a peer"
"""How the problem of a waiting node begins. Its peers recognize this string."""


def last_command(log: Log, skip: Collection[str] = ()) -> int:
    """The index of the last stored entry with work for `apply`; 0 if the snapshot covers all."""
    storage = log.storage
    for index in range(storage.last_index(), storage.first_index() - 1, -1):
        entry = without_members(storage.entries(index, index).commands[0])
        if entries.has_commands(entry) and entries.name(index, entry) not in skip:
            return index
    return 0


def ways_out(roster: Roster, peers: Iterable[Roster] = ()) -> str:
    """What to do for a waiting node with this roster, if no peer has a snapshot."""
    needs_0_14 = NO_USER_CODE < roster.code.accepted < OF_FILES
    previous = "the previous code" + (" and Ionian 0.14" if needs_0_14 else "")
    # A node that has missed the commands does not wait, and would apply them with the new code.
    back = f"stop all nodes, start all with {previous}, and close them before you upgrade"
    risk = "To replay the commands with the new code, which may change their effects"
    # The nodes' files may differ. One list must work for all of them.
    names = sorted({_name(each) for each in (roster, *peers) if each.code.waiting})
    return f"{back}. {risk}, pass accept_replay={json.dumps(names)}"


def _name(roster: Roster) -> str:
    """The value for `accept_replay`. It fits one change of the code."""
    before = rough_part(roster.code.accepted)
    after = rough_part(roster.code.waiting)
    if before == after:  # else the value for a new comment would also fit a new indentation
        before = roster.code.accepted
    change = b"%d %d" % (before, after)
    return f"{roster.version}-{crc32(change):08x}"


@dataclass(frozen=True)
class Wait:
    """A node with this roster must not apply its log up to an index."""

    roster: Roster
    index: int

    @classmethod
    def of(
        cls, log: Log, roster: Roster, accepted: Collection[str], skip: Collection[str]
    ) -> Wait | None:
        """None if the code that has just started may replay the log. This blocks."""
        # A folder of release 0.13.0 or earlier names no code.
        if roster.code.accepted in (0, roster.code.waiting) or _name(roster) in accepted:
            return None
        index = last_command(log, skip)
        return cls(roster, index) if index else None

    def problem(self, peers: Iterable[Roster]) -> str:
        """What the node tells its callers, peers and clients."""
        return f"{WAITS}. If none can give one, {ways_out(self.roster, peers)}"

    def error(self, log: Log) -> Diverged:
        """The error where no peer can help."""
        found = f"{log.folder.path} has commands of other code, and no snapshot of them"
        return Diverged(f"{found}, as after a kill; {ways_out(self.roster)}")

    def release_error(self, log: Log) -> Diverged:
        """The error of a start that changes the code, and also releases a quarantine."""
        found = f"{log.folder.path} cannot be released with its state, since its code has changed"
        return Diverged(f"{found}; {ways_out(self.roster)}")
