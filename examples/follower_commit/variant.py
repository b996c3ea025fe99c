"""Follower commit: a follower that is a quorum with its leader commits without waiting for it.

The leader announces how far it has written its log. A follower that has written the same entry
then knows that a quorum has it, one round trip before the leader could say so.
"""

from ionian import Map, Set, Volatile, action, in_force, inline, lemma, record, require
from ionian.conformance.mappings import carries, clause, explains
from ionian.impl.raft import messages
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
from ionian.spec.raft import Index, Leadership, Node, Role, Term
from ionian.spec.raft_family.deployed_raft import DeployedRaft


@record
class Stored:
    """A leader has written its log up to an index. This is a part of an AppendEntries."""

    term: Term
    leader: Node
    index: Index


class FollowerCommit(DeployedRaft, variant=True):
    """Raft in which followers commit, too."""

    notices: Set[Stored]
    """All that leaders have said about their disks."""
    announced: Volatile[Map[Node, Index]]
    """On leaders: the highest index in a notice of its term."""

    def init(self) -> None:
        """No leader has announced anything."""
        super().init()
        self.notices = Set()
        self.announced = Map({n: Index(0) for n in Node})

    @action
    def become_leader(self, n: Node) -> None:
        """Candidate n wins the election. It has announced nothing in this term."""
        super().become_leader(n)
        self.announced[n] = Index(0)

    @action("{n} announces that it has written entry {i}")
    def announce_write(self, n: Node, i: Index) -> None:
        """Leader n lets its followers count its copy of the entries up to i."""
        # A lease read is answered at the leader's commit index, which a follower could pass.
        require(not self.leases)
        require(self.role[n] == Role.LEADER)
        require(self.announced[n] < i <= self.log[n].last)
        require(self.log[n][i].term == self.current_term[n])
        if in_force("announce only written entries"):
            self.rely_on_disk(n, i)
        self.announced[n] = i
        self.notices |= {Stored(self.current_term[n], n, i)}

    @action("{n} COMMITS entry {self.commit_index[n]} by itself")
    def follower_commit(self, n: Node, m: Stored, i: Index) -> None:
        """Follower n commits its next entry, because it and its leader have written entry i."""
        require(m in self.notices)
        require(self.role[n] == Role.FOLLOWER and m.term == self.current_term[n])
        require(self.commit_index[n] < i <= m.index and i <= self.log[n].last)
        # As for a leader, an entry of an earlier term may be overwritten although a quorum has it.
        require(self.log[n][i].term == m.term)
        require(self.has_quorum(n, Set({n, m.leader})))
        self.rely_on_disk(n, i)
        self.commit_next_entry(n, i)

    @inline
    def commit_bound(self, n: Node) -> Index:
        """A follower may have committed all that leader n has announced, so a read waits for it."""
        if in_force("read at the announced index"):
            return max(super().commit_bound(n), self.announced[n])
        return super().commit_bound(n)


class Proof(FollowerCommit, DeployedRaftProof):
    """What the shipped lemmas do not say: a follower's quorum really has the entry."""

    @lemma("follower commit")
    def notices_are_true(self) -> bool:
        """A notice comes from the leader of its term, whose copy survives every crash."""
        return all(
            Leadership(m.term, m.leader) in self.leaders
            and self.has_stored(m.leader, m.term, m.index)
            and not self.leases
            for m in self.notices
        )

    @lemma("follower commit")
    def leaders_know_their_notices(self) -> bool:
        """A leader's `announced` covers the notices of its term. With leases, it stays 0."""
        return all(
            all(
                m.index <= self.announced[n] for m in self.notices if m.term == self.current_term[n]
            )
            and (self.announced[n] == 0 or not self.leases)
            for n in Node
            if self.role[n] == Role.LEADER
        )


# --- The code, as `code.patch` changes it


@carries
def notice(m: messages.AppendEntries, spec):
    """An AppendEntries repeats what its leader has announced."""
    if m.leader_stable > 0:
        assert Stored(m.term, m.sender, m.leader_stable) in spec.notices


@explains("announced")
def leader_announces(node, spec):
    """A leader announces its write."""
    if node.role is Role.LEADER:
        spec.announce_write(node.id, node.announced)


@explains("commit_index")
def follower_commits(node, spec):
    """A follower commits more than its leader has told it."""
    if node.leader_stable > 0:
        heard = Stored(node.current_term, node.leader, node.leader_stable)
        spec.follower_commit(node.id, heard, node.commit_index)


@clause
def announcement_is_of_the_term(node, spec):
    """Only a leader has announced an entry. It is of its term, and the spec has the notice."""
    if node.announced != 0:
        assert node.role is Role.LEADER
        assert spec.log[node.id][node.announced].term == node.current_term
        assert Stored(node.current_term, node.id, node.announced) in spec.notices


@clause
def known_notice_was_sent(node, spec):
    """What a follower knows of its leader's disk, that leader has announced in this term."""
    if node.leader_stable > 0:
        assert node.role is Role.FOLLOWER
        assert node.leader is not None
        assert Stored(node.current_term, node.leader, node.leader_stable) in spec.notices
