"""Which nodes must be allowed to start an election during a membership change?

Safety does not depend on the answer, so `deployed_raft.py` lets every node start one. Liveness does
depend on it. A node with the newest log refuses its vote to all others. If they need that vote, and
the node may not start an election itself, then a connected quorum never gets a leader.

This spec has the membership changes of `impl/raft`: new voters first catch up, and until they have,
another change can cancel theirs. It has no messages: an election or a commit is one step. Each node
knows at once which of its entries are committed, so it stops starting elections as early as it ever
could.
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    Map,
    Protocol,
    Scope,
    Seq,
    Set,
    action,
    in_force,
    invariant,
    is_majority,
    may_end,
    record,
    require,
    subsets,
    witness,
)
from ionian.spec.raft import Node


@record
class Entry:
    """An entry, and the configuration that applies from this entry on."""

    term: Term
    voters: Set[Node]
    old_voters: Set[Node]
    next_voters: Set[Node]


def decides(nodes: Set[Node], e: Entry) -> bool:
    """Whether some nodes are a quorum of a configuration."""
    return is_majority(nodes, e.voters) and (
        e.old_voters == Set() or is_majority(nodes, e.old_voters)
    )


def is_named(n: Node, e: Entry) -> bool:
    """Whether a node votes in a configuration, or may vote in the next."""
    is_next = n in e.next_voters and in_force("next voters stand")
    return n in e.voters or n in e.old_voters or is_next


def is_same(a: Entry, b: Entry) -> bool:
    """Whether two entries have the same configuration."""
    return a.voters == b.voters and a.old_voters == b.old_voters and a.next_voters == b.next_voters


class Candidates(Protocol):
    """Leaders change the membership, and every quorum keeps a node that it can elect."""

    default_scope = Scope(node=4, term=2, index=2)
    default_reductions = frozenset({"symmetry"})

    founders: Set[Node]
    """The first voters."""
    current_term: Map[Node, Term]
    """The latest term that each node has seen."""
    leaders: Set[Node]
    """The nodes that lead their terms."""
    log: Map[Node, Seq[Index, Entry]]
    """The entries of each node."""
    committed: Seq[Index, Entry]
    """The committed entries."""

    def init(self) -> None:
        """There is no cluster yet."""
        self.founders = Set()
        self.current_term = Map({n: Term(0) for n in Node})
        self.leaders = Set()
        self.log = Map({n: Seq.empty(Index) for n in Node})
        self.committed = Seq.empty(Index)

    @action
    def bootstrap(self, voters: Set[Node]) -> None:
        """The operator chooses the first voters."""
        require(self.founders == Set() and voters != Set())
        self.founders = voters

    @action
    def elect(self, n: Node, t: Term, supporters: Set[Node]) -> None:
        """Node n wins an election. Any node can, since a restart relaxes who may start one."""
        require(n in supporters and decides(supporters, self.latest(n)))
        require(all(self.current_term[p] < t and self.is_up_to_date(n, p) for p in supporters))
        for p in Node:
            self.current_term[p] = t if p in supporters else self.current_term[p]
        self.leaders = (self.leaders - supporters) | {n}

    @action("{n} appends a command")
    def append(self, n: Node) -> None:
        """Leader n appends an entry that keeps the configuration."""
        require(n in self.leaders)
        e = self.latest(n)
        self.put(n, e.voters, e.old_voters, e.next_voters)

    @action
    def change_members(self, n: Node, goal: Set[Node]) -> None:
        """Leader n begins a change. This cancels a change whose new voters are catching up."""
        e = self.latest(n)
        require(n in self.leaders and self.is_settled(n))
        require(goal != Set() and e.old_voters == Set())
        if goal == e.voters:
            self.put(n, goal, Set(), Set())
        elif goal - e.voters == Set():
            self.put(n, goal, e.voters, Set())
        else:
            self.put(n, e.voters, Set(), goal)

    @action
    def proceed(self, n: Node) -> None:
        """Leader n begins the joint configuration, or ends it."""
        e = self.latest(n)
        require(n in self.leaders and self.is_settled(n))
        require(e.old_voters != Set() or e.next_voters != Set())
        if e.old_voters == Set():
            self.put(n, e.next_voters, e.voters, Set())
        else:
            self.put(n, e.voters, Set(), Set())

    @action("{n} stores the log of {source} up to entry {i}")
    def store(self, n: Node, source: Node, i: Index) -> None:
        """Node n gets entries from a leader, and deletes those that conflict."""
        require(source in self.leaders and self.current_term[n] <= self.current_term[source])
        require(Index(0) < i and i <= self.log[source].last)
        require(not self.shares(n, source, i))
        self.log[n] = self.log[n].splice(Index(1), self.log[source].window(Index(0), i))
        self.current_term[n] = self.current_term[source]
        self.leaders -= {n}

    @action("{n} commits up to entry {i}")
    def commit(self, n: Node, i: Index) -> None:
        """Leader n commits an entry of its term that a quorum has stored in that term."""
        t = self.current_term[n]
        require(n in self.leaders and self.committed.last < i and i <= self.log[n].last)
        require(self.log[n][i].term == t)
        holders = Set({p for p in Node if self.current_term[p] == t and self.shares(p, n, i)})
        require(decides(holders, self.latest(n)))
        self.committed = self.committed.splice(Index(1), self.log[n].window(Index(0), i))

    # --- Who may start an election

    def may_stand(self, n: Node) -> bool:
        """Whether node n starts an election when it times out."""
        if is_named(n, self.latest(n)):
            return True
        # The committed configuration is the one before, because changes come one at a time.
        was_named = is_named(n, self.last_committed())
        return was_named and self.is_current(n) and in_force("stand until the removal is committed")

    def can_win(self, n: Node, nodes: Set[Node]) -> bool:
        """Whether node n gets enough votes from some nodes."""
        return decides(Set({p for p in nodes if self.is_up_to_date(n, p)}), self.latest(n))

    def is_promised_service(self, nodes: Set[Node]) -> bool:
        """Whether nodes are a quorum of the committed configuration, and of their later ones."""
        return decides(nodes, self.last_committed()) and all(
            decides(nodes, self.latest(n)) for n in nodes if self.is_current(n)
        )

    # --- Properties

    @invariant
    def every_quorum_can_elect(self) -> bool:
        """Each set of nodes that must stay available has a node that may campaign and can win."""
        return all(
            any(self.may_stand(n) and self.can_win(n, nodes) for n in nodes)
            for nodes in subsets(Node)
            if self.is_promised_service(nodes)
        )

    @witness
    def a_joint_configuration_is_committed(self) -> bool:
        """A change gets beyond the point at which it can be cancelled."""
        return self.last_committed().old_voters != Set()

    @may_end
    def has_begun(self) -> bool:
        """A run may end anywhere, because the property is about the next election."""
        return self.founders != Set()

    # --- Logs

    def put(self, n: Node, voters: Set[Node], old: Set[Node], coming: Set[Node]) -> None:
        """Append an entry with a configuration."""
        self.log[n] = self.log[n].append(Entry(self.current_term[n], voters, old, coming))

    def start(self) -> Entry:
        """The placeholder entry at index 0."""
        return Entry(Term(0), self.founders, Set(), Set())

    def entry(self, n: Node, i: Index) -> Entry:
        """An entry of node n."""
        return self.start() if i == 0 else self.log[n][i]

    def latest(self, n: Node) -> Entry:
        """The last entry of node n, with the configuration that it uses."""
        return self.entry(n, self.log[n].last)

    def last_committed(self) -> Entry:
        """The last committed entry."""
        return self.start() if self.committed.last == 0 else self.committed[-1]

    def shares(self, n: Node, other: Node, i: Index) -> bool:
        """Whether node n has another node's entry at an index."""
        return i <= self.log[n].last and self.log[n][i] == self.log[other][i]

    def is_current(self, n: Node) -> bool:
        """Whether node n has all committed entries."""
        i = self.committed.last
        return i == 0 or (i <= self.log[n].last and self.log[n][i] == self.committed[i])

    def is_settled(self, n: Node) -> bool:
        """Whether the latest configuration of node n is committed."""
        return all(
            is_same(self.entry(n, i - 1), self.log[n][i])
            or (i <= self.committed.last and self.log[n][i] == self.committed[i])
            for i in self.log[n].indices()
        )

    def is_up_to_date(self, n: Node, p: Node) -> bool:
        """Whether the log of node n is at least as up to date as that of p (section 5.4.1)."""
        own = self.latest(n).term
        other = self.latest(p).term
        return other < own or (other == own and self.log[p].last <= self.log[n].last)
