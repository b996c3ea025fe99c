"""Reads that write no entry: a part of `deployed_raft.py`.

ReadIndex follows Ongaro's dissertation, section 6.4. Reads do not affect each other, so the spec
tracks one arbitrary read for each leader.

A lease is a committed entry that is recent enough, as in LeaseGuard (2025). A new leader commits
nothing until the leases in its log have ended. The spec has no clocks, only this order of events.
`proofs/raft/deployed/drift.py` shows which wait gives that order.
"""

from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import (
    History,
    Map,
    Set,
    Switch,
    Volatile,
    action,
    inline,
    invariant,
    require,
    witness,
)
from ionian.spec.raft import Node, Role
from ionian.spec.raft_family.members import RaftWithMembers


class RaftWithReads(RaftWithMembers, variant=True):
    """Raft in which a leader answers reads from its state machine."""

    reads: Switch
    """ReadIndex."""
    leases: Switch
    """Lease reads."""

    reading: Volatile[Map[Node, bool]]
    """On leaders: whether a read waits for confirmations."""
    confirmed: Volatile[Map[Node, Set[Node]]]
    """On leaders: the nodes that have confirmed its term since that read arrived."""
    expired: Volatile[Map[Node, Index]]
    """On leaders: up to which entry its leases have ended."""
    read_is_behind: History[Map[Node, bool]]
    """Whether the index of the waiting read misses an entry that was committed when it arrived."""
    answered_stale: History[bool]
    """Whether a read was answered without an entry that was committed when the read arrived."""

    def init(self) -> None:
        """There is no read, and no lease has ended."""
        super().init()
        self.reading = Map({n: False for n in Node})
        self.confirmed = Map({n: Set() for n in Node})
        self.expired = Map({n: Index(0) for n in Node})
        self.read_is_behind = Map({n: False for n in Node})
        self.answered_stale = False

    @action
    def become_leader(self, n: Node) -> None:
        """Candidate n wins the election, and forgets the reads and leases of its earlier terms."""
        super().become_leader(n)
        if self.reads:
            self.reading[n] = False
        if self.leases:
            self.expired[n] = Index(0)

    # --- ReadIndex

    @action("client -> {n}  read, at index {i}")
    def begin_read(self, n: Node, i: Index) -> None:
        """Leader n receives a read, and chooses the index that it will apply before it answers."""
        require(self.reads)
        require(self.role[n] == Role.LEADER)
        require(i <= self.log[n].last)
        require(self.commit_bound(n) <= i, rule="read at the commit index or later")
        # A new leader has all committed entries, but does not know which they are.
        require(self.term_at(n, i) == self.current_term[n], rule="read at an entry of the term")
        self.reading[n] = True
        self.confirmed[n] = Set()
        self.read_is_behind[n] = i < self.committed.last

    @inline
    def commit_bound(self, n: Node) -> Index:
        """The highest index that any node may have committed in the term of leader n.

        A read must not be below it. Here only the leader commits, so it is the leader's commit
        index. A variant in which other nodes commit first overrides this method.
        """
        return self.commit_index[n]

    @action("{p} confirms that {n} leads")
    def confirm_read(self, n: Node, p: Node) -> None:
        """Node p answers a heartbeat that leader n has sent after its read arrived."""
        require(self.reads)
        require(self.role[n] == Role.LEADER and self.reading[n])
        require(self.current_term[p] <= self.current_term[n], rule="confirm no earlier term")
        self.confirmed[n] |= {p}

    @action("{n} ANSWERS the read")
    def answer_read(self, n: Node) -> None:
        """Leader n knows that it still led when the read arrived, and releases the read."""
        require(self.reads)
        require(self.role[n] == Role.LEADER and self.reading[n])
        # A deposed leader may not have heard of its successor.
        require(self.has_quorum(n, self.confirmed[n]), rule="a read needs a majority")
        self.reading[n] = False
        self.answered_stale = self.answered_stale or self.read_is_behind[n]

    # --- Leases

    @action("the lease of {n} from entry {i} ends")
    def expire_lease(self, n: Node, i: Index) -> None:
        """The clock of leader n shows that its entries up to index i are too old for a lease."""
        require(self.leases)
        require(self.role[n] == Role.LEADER)
        require(self.expired[n] < i and i <= self.log[n].last)
        self.expired[n] = i

    @action("{n} ANSWERS a lease read, at index {self.commit_index[n]}")
    def read_by_lease(self, n: Node) -> None:
        """Leader n answers a read at its commit index, without contacting other nodes."""
        require(self.leases)
        require(self.role[n] == Role.LEADER)
        require(self.has_committed_in_its_term(n), rule="a lease needs an entry of the term")
        require(self.expired[n] < self.commit_index[n], rule="read only within the lease")
        self.answered_stale = self.answered_stale or self.commit_index[n] < self.committed.last

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        """Leader n commits its next entry. With leases, it first waits for earlier leaders."""
        super().advance_commit(n, i)
        require(not self.leases or self.old_leases_have_ended(n), rule="wait for old leases")

    def old_leases_have_ended(self, n: Node) -> bool:
        """Whether no entry in node n's log still gives a lease to an earlier leader."""
        return all(
            i <= self.expired[p]
            for p in Node
            if self.role[p] == Role.LEADER and self.current_term[p] < self.current_term[n]
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[p]
        )

    # --- Properties

    @invariant
    def no_stale_read(self) -> bool:
        """A read sees every entry that was committed before the read arrived."""
        return not (self.reads or self.leases) or not self.answered_stale

    @witness
    def a_read_is_confirmed(self) -> bool:
        """A quorum confirms a read."""
        return self.reads and any(
            self.reading[n] and self.has_quorum(n, self.confirmed[n]) for n in Node
        )

    @witness
    def a_stale_read_is_prevented(self) -> bool:
        """A deposed leader has a read that misses a committed entry, and has not answered it."""
        return (
            self.reads
            and not self.answered_stale
            and any(self.reading[n] and self.read_is_behind[n] for n in Node)
        )

    @witness
    def a_leader_has_a_lease(self) -> bool:
        """A leader may answer a read locally."""
        return self.leases and any(
            self.has_committed_in_its_term(n) and self.expired[n] < self.commit_index[n]
            for n in Node
            if self.role[n] == Role.LEADER
        )
