"""Raft as it is deployed: Figure 2, and what implementations add to it.

They add snapshots, for example, and writes that a crash interrupts.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
(2014), and Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014). All actions of
`spec/raft.py` stay as they are, though three also record what a leader has counted; the ones below
are added, and every property of Raft has to hold with them.
`docs/reference/specs.md#beyond-figure-2` says which action each feature of an implementation maps
to, and which features (leadership transfer, PreVote) need no action.

Two further parts are in `members.py` and `reads.py`. A scope turns them on with `members=1`,
`reads=1` and `leases=1`. `ionian prove deployed-raft` covers every setting.
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    Map,
    Scope,
    Seq,
    Set,
    ThoroughScope,
    Volatile,
    action,
    action_property,
    inline,
    invariant,
    require,
    witness,
)
from ionian.spec.raft import AppendEntries, AppendReply, Leadership, Node, Role
from ionian.spec.raft_family.reads import RaftWithReads


class DeployedRaft(RaftWithReads):
    """Raft with pipelining, snapshots, torn writes, membership changes, reads and leases."""

    default_scope = Scope(node=3, term=2, index=1, value=1)
    leaves_out = ""
    thorough_scopes = (
        ThoroughScope(
            Scope(term=2),
            shows=(
                "vote once per term",
                "leader needs a majority of votes",
                "votes and terms survive a restart",
                "ignore stale-term messages",
                "candidate's log must be up to date",
                "commit needs a majority",
                "AppendEntries consistency check",
                "truncate on conflict",
                "clamp the leader's commit index",
                "leader counts what it has written",
            ),
        ),
        ThoroughScope(Scope(index=2), by_default=True),
        ThoroughScope(
            Scope(term=4), shows=("commit only entries of the current term",), seconds=10
        ),
        ThoroughScope(
            Scope(index=2, reads=1),
            seconds=30,
            shows=(
                "a read needs a majority",
                "confirm no earlier term",
                "read at an entry of the term",
                "read at the commit index or later",
            ),
        ),
        ThoroughScope(
            Scope(index=2, leases=1),
            shows=(
                "wait for old leases",
                "read only within the lease",
                "a lease needs an entry of the term",
            ),
        ),
        ThoroughScope(
            Scope(node=2, index=2, members=1),
            shows=(
                "one change at a time",
                "end the joint configuration first",
                "a joint configuration needs both majorities",
                "a simple change concerns one voter",
            ),
        ),
        ThoroughScope(Scope(term=3, members=1), shows=("commit before a change",), seconds=40),
        # A plain check of Raft explores these four. Here they take longer, some several times.
        ThoroughScope(Scope(term=3, index=2)),
        ThoroughScope(Scope(term=2, index=2, value=2)),
        ThoroughScope(Scope(node=4, term=2, index=2)),
        ThoroughScope(Scope(node=5, term=2, index=1)),
        # If the proof breaks, random walks look for a run in these, with each switch in turn.
        ThoroughScope(Scope(term=4, index=3, value=2), walk=True),
        *(
            ThoroughScope(
                scope,
                walk=True,
                constraints=("one_candidate_per_term", "elections_are_won", "no_restarts"),
            )
            for scope in (Scope(node=5, term=4, index=2), Scope(node=4, term=3, index=3, members=1))
        ),
        ThoroughScope(Scope(node=4, term=3, index=2), walk=True, seconds=3),
        ThoroughScope(Scope(term=3, index=2, reads=1, leases=1), walk=True),
    )

    snapshot_index: Map[Node, Index]
    """The last index of the node's snapshot, on stable storage; 0 if it has none."""

    counted: Volatile[Map[Node, Index]]
    """On leaders: the highest entry whose commit needed the node's own copy, or 0 if none did."""

    def init(self) -> None:
        """There are no snapshots, and nothing is committed."""
        super().init()
        self.snapshot_index = Map({n: Index(0) for n in Node})
        self.counted = Map({n: Index(0) for n in Node})

    # --- Leaders and their terms

    @action
    def become_leader(self, n: Node) -> None:
        """Candidate n wins the election; it has not committed an entry of its term yet."""
        super().become_leader(n)
        self.counted[n] = Index(0)

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        """Leader n commits its next entry, because a majority holds entry i of its own term."""
        super().advance_commit(n, i)
        # If the others are a quorum, the leader does not need its own copy.
        self.counted[n] = max(
            self.counted[n],
            Index(0)
            if self.has_quorum(n, Set({p for p in Node if p != n and i <= self.match_index[n, p]}))
            else i,
        )

    @action("{n} will send {peer} entry {self.next_index[n, peer]} next")
    def choose_next_index(self, n: Node, peer: Node, i: Index) -> None:
        """Leader n changes next_index for a peer.

        It pipelines more entries before a reply (dissertation, 10.2.1), or goes back a whole term
        (section 5.3).
        """
        require(self.role[n] == Role.LEADER)
        require(peer != n)
        # Entries that are known to match are not resent, and there are none beyond the log.
        require(self.match_index[n, peer] < i)
        require(i <= self.log[n].last + 1)
        self.next_index[n, peer] = i

    @action("{n} steps down")
    def abdicate(self, n: Node) -> None:
        """Candidate or leader n steps down in its own term.

        It cannot reach a majority (dissertation, 6.2), or it has lost the election.
        """
        require(self.role[n] != Role.FOLLOWER)
        self.step_down(n)

    @action("{n} hears of term {t}")
    def adopt_term(self, n: Node, t: Term) -> None:
        """Node n learns of a later term (section 5.1).

        The term comes with a denied vote, or with a message that Figure 2 does not have.
        """
        require(t > self.current_term[n])
        # No message has a term that no node has reached. PreVote asks about such a term, but
        # changes no node's term (dissertation, 9.6).
        require(any(t <= self.current_term[p] for p in Node))
        self.observe_term(n, t)

    @action
    def restart(self, n: Node) -> None:
        """Node n crashes and restarts with what it had on stable storage."""
        super().restart(n)
        self.counted[n] = Index(0)

    # --- Log compaction (section 7). The spec keeps the whole log, and treats a snapshot as another
    # form of a prefix of that log.

    @action("{n} takes a snapshot up to entry {i}")
    def compact(self, n: Node, i: Index) -> None:
        """Node n replaces its log up to index i with a snapshot (Figure 12)."""
        require(self.snapshot_index[n] < i)
        # A snapshot is the state after applying committed entries.
        require(i <= self.commit_index[n])
        self.snapshot_index[n] = i

    @action("{n} recalls its snapshot")
    def recall_snapshot(self, n: Node) -> None:
        """Node n has restarted and learns from its snapshot what is committed."""
        require(self.commit_index[n] < self.snapshot_index[n])
        self.commit_index[n] = self.snapshot_index[n]

    @action("{n} sends a snapshot up to entry {last}")
    def send_snapshot(self, n: Node, last: Index) -> None:
        """Leader n sends all entries up to a committed index as one snapshot (Figure 13)."""
        require(self.role[n] == Role.LEADER)
        require(Index(0) < last)
        require(last <= self.commit_index[n])
        self.append_requests |= {
            AppendEntries(
                self.current_term[n], n, Index(0), Term(0), self.log[n].window(Index(0), last), last
            )
        }

    @action("{n} acknowledges its committed entries")
    def acknowledge_committed(self, n: Node) -> None:
        """Node n answers with its commit index (section 5.4).

        It has received only entries that it knows to be committed.
        """
        require(self.role[n] == Role.FOLLOWER)
        require(self.commit_index[n] > 0)
        # The node answers a leader of its own term.
        require(any(m.term == self.current_term[n] for m in self.append_requests))
        self.append_replies |= {AppendReply(self.current_term[n], n, True, self.commit_index[n])}

    # --- Crashes in the middle of a write. A Figure 2 node writes, then answers; these steps
    # complete only part of the write, and send no answer.

    @action("{n} votes for {candidate} in term {t}, and crashes")
    def vote_in_silence(self, n: Node, t: Term, candidate: Node) -> None:
        """Node n writes its vote to stable storage, and crashes before it sends the vote."""
        require(
            t > self.current_term[n] or (t == self.current_term[n] and self.voted_for[n] is None)
        )
        self.observe_term(n, t)
        self.voted_for[n] = candidate
        self.forget(n)

    @action("{n} stores entries up to {last}, and crashes")
    def store_in_silence(self, n: Node, m: AppendEntries, last: Index) -> None:
        """Node n writes some entries of a request to disk, and crashes before it answers."""
        require(m in self.append_requests)
        require(n != m.leader)
        require(m.term >= self.current_term[n])
        require(m.term > self.current_term[n] or self.role[n] != Role.LEADER)
        require(self.follows_on(n, m))
        # Entries are written in order, from the first one that is not there.
        require(m.prev_log_index < last)
        require(last <= m.entries.last)
        require(self.log[n].last < last or self.log[n][last].term != m.entries[last].term)
        self.observe_term(n, m.term)
        self.store(n, m)
        self.cut(n, last)
        self.forget(n)

    @action("{n} stores a snapshot, and crashes")
    def restore_in_silence(self, n: Node, m: AppendEntries) -> None:
        """Node n writes a snapshot to stable storage, and crashes before it answers."""
        require(m in self.append_requests)
        require(n != m.leader)
        require(m.term >= self.current_term[n])
        require(m.term > self.current_term[n] or self.role[n] != Role.LEADER)
        # A request that starts at the first entry, and is entirely committed, is a snapshot.
        require(m.prev_log_index == 0)
        require(self.snapshot_index[n] < m.entries.last)
        require(m.entries.last <= m.leader_commit)
        self.observe_term(n, m.term)
        self.store(n, m)
        self.snapshot_index[n] = m.entries.last
        self.forget(n)

    @action("{n} crashes, and loses its entries after {last}")
    def lose_unwritten(self, n: Node, last: Index) -> None:
        """Leader n crashes before it writes entries that it has sent (dissertation, 10.2.1)."""
        require(self.role[n] == Role.LEADER)
        require(last < self.log[n].last)
        # The entries that a snapshot covers are on disk.
        require(self.snapshot_index[n] <= last)
        # Its entries from before its election are on disk, or it could not have asked for votes.
        require(self.log[n][last + 1].term == self.current_term[n])
        # It counts itself only for what it has written.
        require(self.counted[n] <= last, rule="leader counts what it has written")
        self.cut(n, last)
        self.forget(n)

    # --- Properties

    @invariant
    def snapshots_are_committed(self) -> bool:
        """A snapshot contains only committed entries, at their indices."""
        return all(
            self.snapshot_index[n] <= self.log[n].last
            and all(
                i <= self.committed.last and self.log[n][i] == self.committed[i]
                for i in self.log[n].indices()
                if i <= self.snapshot_index[n]
            )
            for n in Node
        )

    @action_property
    def snapshots_stay(self, after: DeployedRaft) -> bool:
        """An entry in a snapshot is never lost."""
        return all(self.snapshot_index[n] <= after.snapshot_index[n] for n in Node)

    @witness
    def a_server_recalls_its_snapshot(self, after: DeployedRaft) -> bool:
        """A restarted node learns from its snapshot what is committed."""
        return any(
            self.commit_index[n] == 0
            and after.commit_index[n] == after.snapshot_index[n]
            and after.snapshot_index[n] > 0
            for n in Node
            # It has led its current term, so no other leader can have told it.
            if after.role[n] == Role.FOLLOWER
            if Leadership(after.current_term[n], n) in self.leaders
        )

    @witness
    def a_leader_loses_what_it_had_sent(self, after: DeployedRaft) -> bool:
        """A leader loses an entry in a crash, and another node still has it."""
        return any(
            self.role[n] == Role.LEADER
            and self.log[p] == self.log[n]
            and after.log[n].last < self.log[n].last
            # In a later term, it might have truncated a conflict.
            and after.current_term[n] == self.current_term[n]
            for n in Node
            for p in Node
            if n != p
        )

    # --- Helpers

    @inline
    def rely_on_disk(self, n: Node, i: Index) -> None:
        """For a variant: this step happens only after node n has written its entry i.

        This spec has no disks. A follower has written its whole log, and a leader has written
        whatever it will not lose in `lose_unwritten`. `durable_raft.py` looks at the disk instead,
        so an action that calls this method serves both specs.
        """
        self.counted[n] = max(self.counted[n], i if self.role[n] == Role.LEADER else Index(0))

    def cut(self, n: Node, last: Index) -> None:
        """Keep the log up to a position."""
        self.log[n] = (
            Seq.empty(Index)
            if last == 0
            else self.log[n].splice(last, self.log[n].window(last - 1, last))
        )

    def forget(self, n: Node) -> None:
        """Reset the volatile state, as a crash does."""
        self.step_down(n)
        self.commit_index[n] = Index(0)
        self.counted[n] = Index(0)
