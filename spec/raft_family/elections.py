"""Does Raft ever elect a leader that commits?

Candidates can disrupt each other forever; a single candidate succeeds.

In Raft, terms grow without bound, so no state repeats, and a finite search finds no infinite run.
But only the newest term can have a leader that commits. This spec keeps what the nodes do in that
term, and forgets the older ones. So it has few states, and elections that collide forever form a
cycle.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), section 5.2,
describe split votes, and the randomized timeouts that resolve them. Section 9.3 measures how soon
these help. The log has one entry here: `raft.py` has the rest.
"""

import enum

from ionian.spec.language import (
    Map,
    Option,
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    column,
    eventually,
    is_quorum,
    leads_to,
    may_end,
    require,
)


class Node(Sort):
    """A node of the cluster."""


class Role(enum.Enum):
    """A node's role in the newest term. BEHIND: it is still in an older one."""

    BEHIND = 0
    FOLLOWER = 1
    CANDIDATE = 2
    LEADER = 3


class Elections(Protocol):
    """Nodes start elections until one of them can win, replicate an entry and commit it."""

    default_scope = Scope(node=3)
    weakly_fair = ("time_out(n)", "vote(n)", "win(n)", "store(n)", "commit", "wait_longer")

    role: Map[Node, Role]
    """Each node's role in the newest term."""
    voted_for: Map[Node, Option[Node]]
    """The node's vote in the newest term."""
    stored: Map[Node, bool]
    """Whether the node's log has the entry."""
    alone: Option[Node]
    """The node that times out before all others, from some time on."""
    committed: bool
    """Whether the entry is committed."""

    def init(self) -> None:
        """All are followers, and nobody has voted."""
        self.role = Map({n: Role.FOLLOWER for n in Node})
        self.voted_for = Map({n: None for n in Node})
        self.stored = Map({n: False for n in Node})
        self.alone = None
        self.committed = False

    @action("{n} starts an election")
    def time_out(self, n: Node) -> None:
        """Node n starts an election: in the newest term if it is behind, else in a new term."""
        require(not self.committed)
        # Later, only one node times out,
        # and only if the election cannot succeed and no leader sends heartbeats.
        require(self.alone is None or (self.alone == n and self.lost(n)))
        joins = self.role[n] == Role.BEHIND
        for m in Node:
            self.role[m] = self.role[m] if joins else Role.BEHIND
        for m in Node:
            self.voted_for[m] = self.voted_for[m] if joins else None
        self.role[n] = Role.CANDIDATE
        self.voted_for[n] = n

    @action("{n} votes for {c}")
    def vote(self, n: Node, c: Node) -> None:
        """Node n votes for candidate c (sections 5.2 and 5.4.1).

        The candidate's log must be at least as complete as the voter's.
        """
        require(self.role[c] == Role.CANDIDATE)
        require(self.voted_for[n] is None)
        require(self.as_complete(c, n))
        self.role[n] = Role.FOLLOWER
        self.voted_for[n] = c

    @action("{n} wins the election")
    def win(self, n: Node) -> None:
        """Candidate n has the votes of a majority."""
        require(self.role[n] == Role.CANDIDATE)
        require(is_quorum({m for m in Node if self.voted_for[m] == n}, Node))
        self.role[n] = Role.LEADER
        self.stored[n] = True

    @action("{n} stores the entry of {leader}")
    def store(self, n: Node, leader: Node) -> None:
        """Node n receives the leader's entry, and is a follower in its term."""
        require(self.role[leader] == Role.LEADER)
        require(n != leader)
        self.role[n] = Role.FOLLOWER
        self.stored[n] = True

    @action("{leader} commits the entry")
    def commit(self, leader: Node) -> None:
        """The leader knows that a majority has the entry."""
        require(self.role[leader] == Role.LEADER)
        require(
            is_quorum({m for m in Node if self.stored[m] and self.role[m] != Role.BEHIND}, Node)
        )
        self.committed = True

    @action("from now on, {n} times out first")
    def wait_longer(self, n: Node) -> None:
        """Random timeouts let n time out long before the others.

        Its log is complete enough to win.
        """
        require(self.alone is None)
        require(is_quorum({m for m in Node if self.as_complete(n, m)}, Node))
        self.alone = n

    def as_complete(self, n: Node, m: Node) -> bool:
        """Whether the log of node n is at least as complete as that of m."""
        return self.stored[n] or not self.stored[m]

    def lost(self, n: Node) -> bool:
        """Whether the newest term has no leader, and node n can no longer win its election."""
        votes = Set(
            {
                m
                for m in Node
                if self.voted_for[m] == n or (self.voted_for[m] is None and self.as_complete(n, m))
            }
        )
        return all(self.role[m] != Role.LEADER for m in Node) and not (
            self.role[n] == Role.CANDIDATE and is_quorum(votes, Node)
        )

    def one_is_left(self) -> bool:
        """One node times out before all others."""
        return self.alone is not None

    @column
    def summary(self, n: Node) -> str:
        """C = candidate, L = leader, F = follower in the newest term, x = has the entry."""
        letters = {Role.BEHIND: "", Role.FOLLOWER: "F", Role.CANDIDATE: "C", Role.LEADER: "L"}
        return letters[self.role[n]] + (" x" if self.stored[n] else "")

    @may_end
    def done(self) -> bool:
        """The entry is committed."""
        return self.committed

    @leads_to
    def the_last_one_commits(self) -> tuple[bool, bool]:
        """Once elections stop colliding, a leader is elected and commits."""
        return self.one_is_left(), self.committed

    @eventually
    def an_entry_is_committed(self) -> bool:
        """An entry is eventually committed, given fairness of `wait_longer`.

        Without this fairness, elections may collide forever.
        """
        return self.committed
