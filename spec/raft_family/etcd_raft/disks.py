"""Disks in `etcd_raft/`: writes, restarts and the first start. Extends `nodes.py`.

Sections are those of Ongaro's dissertation (2014).
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    Set,
    action,
    in_force,
    require,
)
from ionian.spec.raft_family.etcd_raft.nodes import EtcdElections
from ionian.spec.raft_family.etcd_raft.records import (
    ConfigAt,
    Disk,
    Held,
    Kind,
    KnownCommit,
    Message,
    Node,
    Reached,
    Slot,
    Write,
    log_of,
)


class EtcdDisks(EtcdElections):
    """Nodes write to their disks, crash, and come back with what they find there."""

    # --- Disks (section 3.8)

    @action
    def ready(self, n: Node) -> None:
        """Node n passes its writes and messages to the application (Ready).

        A vote or an acknowledgement waits until its write is done.
        """
        require(self.idle(n))
        disk = Disk(
            self.term[n],
            self.vote[n],
            self.log[n].window(Index(0), self.log[n].last),
            self.compacted[n],
        )
        if not self.is_handed_over(n, disk):
            self.unwritten[n] = self.unwritten[n] + 1
            self.writes |= {Write(n, self.unwritten[n], disk)}
        self.known_commits |= {KnownCommit(n, self.unwritten[n], self.commit[n])}
        slot = self.unwritten[n]
        self.held |= Set(
            {Held(slot, m) for m in self.queued if m.source == n and self.waits(m, slot)}
        )
        self.network |= Set({m for m in self.queued if m.source == n and not self.waits(m, slot)})
        self.queued -= Set({m for m in self.queued if m.source == n})
        self.reached |= {Reached(self.term[n], n)}
        self.handed_out[n] = max(self.handed_out[n], self.commit[n])

    @action("{n} finishes a disk write")
    def persist(self, n: Node, w: Write) -> None:
        """The next write of node n is on disk, and the messages that waited for it are sent."""
        require(w in self.writes)
        require(w.node == n)
        require(w.slot == 1)
        self.disk[n] = w.disk
        self.unwritten[n] = self.unwritten[n] - 1
        self.network |= Set({h.message for h in self.held if h.message.source == n and h.slot == 1})
        # All other writes move up one slot in the queue.
        self.writes = Set({x for x in self.writes if x.node != n}) | Set(
            {Write(n, x.slot - 1, x.disk) for x in self.writes if x.node == n and x.slot > 1}
        )
        self.held = Set({h for h in self.held if h.message.source != n}) | Set(
            {Held(h.slot - 1, h.message) for h in self.held if h.message.source == n and h.slot > 1}
        )
        self.known_commits = Set({k for k in self.known_commits if k.node != n}) | Set(
            {
                KnownCommit(n, k.slot - 1, k.commit)
                for k in self.known_commits
                if k.node == n and k.slot > 0
            }
        )

    @action
    def vouch_for_commit(self, n: Node, i: Index) -> None:
        """The application of node n stores on disk that entries up to i are applied.

        This also records that they are committed.
        """
        require(i > 0)
        require(i <= self.handed_out[n])
        require(i <= self.disk[n].log.last)
        require(self.disk[n].log[i] == self.log[n][i])
        self.known_commits |= {KnownCommit(n, Slot(0), i)}

    @action("{n} restarts")
    def restart(self, n: Node, k: KnownCommit, compacted: Index, c: ConfigAt) -> None:
        """Node n crashes and restarts with what is on its disk, and a commit index.

        The application supplies the configuration c.
        """
        require(k in self.known_commits)
        require(c in self.configs)
        require(k.node == n)
        require(k.slot == 0)
        disk = self.disk[n]
        # A forgotten vote could be cast again.
        kept = (
            disk
            if in_force("promises survive a restart")
            else Disk(Term(0), None, disk.log, disk.compacted)
        )
        self.come_back(n, kept, k.commit, disk.log.last, compacted, c)

    @action
    def restart_torn(
        self, n: Node, w: Write, last: Index, k: KnownCommit, compacted: Index, c: ConfigAt
    ) -> None:
        """Node n crashes during a write.

        Some or all of the new entries reach its disk, but nothing else of the write does.
        """
        require(w in self.writes)
        require(k in self.known_commits)
        require(c in self.configs)
        require(w.node == n)
        require(w.slot == 1)
        require(k.node == n)
        require(k.slot == 0)
        disk = self.disk[n]
        # A snapshot in the write would be stored atomically. Entries that the application has
        # compacted were already on the disk.
        require(w.disk.compacted <= disk.log.last)
        require(
            all(w.disk.log[i] == disk.log[i] for i in disk.log.indices() if i <= w.disk.compacted)
        )
        require(last <= w.disk.log.last)
        require(k.commit <= last)
        # Entries are written from the first new one on, and the first one removes those that it
        # replaces.
        require(
            all(
                i <= last or (i <= w.disk.log.last and w.disk.log[i] != disk.log[i])
                for i in disk.log.indices()
            )
        )
        self.come_back(
            n, Disk(disk.term, disk.vote, w.disk.log, disk.compacted), k.commit, last, compacted, c
        )

    @action
    def found(self, n: Node) -> None:
        """Node n is bootstrapped with the initial configuration entries, in term 1."""
        require(self.idle(n))
        require(self.founding.last > 0)
        require(self.names(self.founders, n))
        require(self.term[n] == 0)
        require(self.log[n].last == 0)
        self.term[n] = self.term[n] + 1
        self.log[n] = self.founding
        self.commit[n] = self.founding.last
        self.config[n] = self.founders
        self.configs |= {ConfigAt(self.founding.last, self.founders)}

    # --- Helpers

    def come_back(
        self, n: Node, disk: Disk, commit: Index, last: Index, compacted: Index, c: ConfigAt
    ) -> None:
        """Restart from what a disk holds, with its log up to last.

        All unsent messages of the node are lost.
        """
        # The application compacts only entries that it has applied.
        require(disk.compacted <= compacted)
        require(compacted == disk.compacted or compacted <= self.handed_out[n])
        require(compacted <= commit)
        # Its configuration is one that it has applied, and no older than its snapshot.
        require(c.index <= commit or c.index <= compacted)
        require(
            c.index > 0
            or c.config == self.first_config(n)
            or (self.founding.last == 0 and c.config == self.founders)
        )
        require(
            all(
                i <= c.index or i > compacted or disk.log[i].change is None
                for i in disk.log.indices()
                if i <= last
            )
        )
        self.term[n] = disk.term
        self.vote[n] = disk.vote
        self.commit[n] = commit
        kept = log_of(disk.log).window(Index(0), last)
        self.log[n] = log_of(kept)
        self.compacted[n] = compacted
        self.config[n] = c.config
        self.applied[n] = c.index
        # Entries that were handed out before the crash still count as handed out, whether the
        # application keeps its state or applies them again.
        self.handed_out[n] = max(compacted, min(self.handed_out[n], commit))
        self.step_down(n)
        self.disk[n] = Disk(disk.term, disk.vote, kept, disk.compacted)
        self.unwritten[n] = Slot(0)
        self.writes -= Set({w for w in self.writes if w.node == n})
        self.known_commits -= Set({k for k in self.known_commits if k.node == n and k.slot > 0})
        self.queued -= Set({m for m in self.queued if m.source == n})
        self.held -= Set({h for h in self.held if h.message.source == n})
        self.network -= Set({m for m in self.network if m.source == n and m.target == n})

    # --- Conditions

    def waits(self, m: Message, slot: Slot) -> bool:
        """Whether a message waits for a write.

        A vote and an acknowledgement wait, because their sender must remember what they promise.
        """
        return (
            slot > 0
            and m.kind in (Kind.VOTE_REPLY, Kind.APPEND_REPLY)
            and in_force("promises wait for the disk")
        )

    def promises_as_much(self, a: Disk, b: Disk) -> bool:
        """Whether two states of a disk agree on everything that replies promise."""
        return a.term == b.term and a.vote == b.vote and a.log == b.log

    def is_handed_over(self, n: Node, disk: Disk) -> bool:
        """Whether node n's latest write, or else its disk, holds all that a new write would."""
        if self.unwritten[n] == 0:
            return self.promises_as_much(self.disk[n], disk)
        return any(
            w.node == n and w.slot == self.unwritten[n] and self.promises_as_much(w.disk, disk)
            for w in self.writes
        )
