"""CockroachDB's leader leases: a Raft leader holds a lease while its followers *fortify* it.

Below Raft, one store promises another its *support* until some time. A follower that fortifies a
leader will neither vote nor campaign while its store supports the leader's store. So if a majority
fortifies the leader, with support until time t, no other leader is elected before t, and the leader
may hold a lease until then.

Two of the rules were missing once:

- "no exception for the former leader": github.com/cockroachdb/cockroach/issues/133764
- "let support catch up": github.com/cockroachdb/cockroach/pull/132150

The model follows those public descriptions, and says nothing about CockroachDB's code. A request
and its reply are one step. All stores read one clock, and withdraw support as soon as it expires.
Of Raft's log, only the last two configurations remain: a candidate may lack the newest one, but no
earlier one.
"""

from enum import Enum, auto

from ionian import (
    Map,
    Ordered,
    Protocol,
    Scope,
    Sort,
    action,
    configuration,
    invariant,
    is_majority,
    column,
    require,
    witness,
)


class Node(Sort):
    """A replica, and the store that it runs on."""


class Term(Ordered):
    """A term of Raft."""


class Time(Ordered):
    """A reading of the clock."""


class Role(Enum):
    """A node's role in its term."""

    FOLLOWER = auto()
    CANDIDATE = auto()
    LEADER = auto()


@configuration
class Config:
    """The nodes whose votes and support count."""

    voters: set[Node]


def everyone() -> Config:
    """The first configuration."""
    return Config(set(Node))


def decides(config: Config, nodes: set[Node]) -> bool:
    """Whether some nodes include a majority of the voters."""
    return is_majority(nodes, config.voters)


def are_adjacent(old: Config, new: Config) -> bool:
    """Whether at most one voter joins or leaves."""
    return len(old.voters ^ new.voters) <= 1


class LeaderLeases(Protocol):
    """Elections, fortification, support that expires, and membership changes."""

    default_scope = Scope(node=3, term=3, time=3)
    default_reductions = frozenset({"symmetry"})
    leaves_out = (
        "the log, delayed messages, clock offsets, restarts, pre-vote, joint consensus, "
        "transfers of leadership or of a lease"
    )

    now: Time
    term: Map[Node, Term]
    role: Map[Node, Role]
    choice: Map[Node, Node]
    """The candidate that a node has voted for in its term, or the leader that it follows."""
    promised: Map[Node, Time]
    """Until when a node fortifies its choice. Each time in the state is in the future, or 0."""
    support: Map[tuple[Node, Node], Time]
    """Until when a leader has support from the store of each node that has fortified it."""
    lease: Map[Node, Time]
    """When a node's lease ends. A leader that steps down cannot take its lease back."""
    newest: Config
    previous: Config
    config: Map[Node, Config]
    """The configuration in which a leader counts its support."""

    def init(self, leader: Node) -> None:
        """All nodes are voters, and follow the leader of the first term."""
        self.now = 0
        self.term = {n: 0 for n in Node}
        self.role = {n: Role.LEADER if n == leader else Role.FOLLOWER for n in Node}
        self.choice = {n: leader for n in Node}
        self.promised = {n: 0 for n in Node}
        self.support = {(n, p): 0 for n in Node for p in Node}
        self.lease = {n: 0 for n in Node}
        self.newest, self.previous = everyone(), everyone()
        self.config = {n: everyone() for n in Node}

    def backers(self, n: Node) -> set[Node]:
        """The nodes that have voted for n, or follow it, in its term."""
        return {p for p in Node if (self.term[p], self.choice[p]) == (self.term[n], n)}

    def is_supported(self, leader: Node, end: Time) -> bool:
        """Whether a majority of the voters supports leader until end."""
        return decides(self.config[leader], {p for p in Node if self.support[leader, p] >= end})

    def become_follower(self, n: Node) -> None:
        """A node forgets what only a leader needs."""
        self.role[n], self.config[n] = Role.FOLLOWER, everyone()
        for p in Node:
            self.support[n, p] = 0

    def back(self, n: Node, other: Node) -> None:
        """Node n enters the term of a candidate or a leader, which ends any earlier promise."""
        self.become_follower(n)
        self.term[n], self.choice[n], self.promised[n] = self.term[other], other, 0

    # Support and leases

    @action("{n} fortifies {leader} until {self.promised[n]}")
    def fortify(self, n: Node, leader: Node) -> None:
        """A node makes its promise. A leader fortifies itself in the same way."""
        require(self.role[leader] == Role.LEADER and n in self.backers(leader))
        require(self.promised[n] == 0)
        self.promised[n] = self.now + 1
        self.support[leader, n] = self.promised[n]

    @action("{n} supports {leader} until {self.support[leader, n]}")
    def extend_support(self, n: Node, leader: Node) -> None:
        """Stores exchange heartbeats, even if the replica has a new leader by now."""
        require(self.support[leader, n] > 0)
        self.support[leader, n] += 1
        if n in self.backers(leader):
            self.promised[n] = self.support[leader, n]

    @action("{leader} holds a lease until {end}")
    def extend_lease(self, leader: Node, end: Time) -> None:
        """The lease reaches as far as the support of a majority."""
        require(self.role[leader] == Role.LEADER and end > max(self.now, self.lease[leader]))
        require(self.is_supported(leader, end))
        self.lease[leader] = end

    @action("the clock moves to {self.now}")
    def tick(self) -> None:
        """Support expires. Later support has a new epoch, so the node must fortify again."""
        self.now += 1
        self.support = {(n, p): self.unexpired(self.support[n, p]) for n in Node for p in Node}
        for n in Node:
            self.promised[n] = self.unexpired(self.promised[n])
            self.lease[n] = self.unexpired(self.lease[n])

    def unexpired(self, end: Time) -> Time:
        """The given time, or 0 if the clock has reached it."""
        return end if end > self.now else Time(0)

    @action("{n} steps down")
    def step_down(self, n: Node) -> None:
        """A leader may give up at any time, as it does when its followers are silent."""
        require(self.role[n] == Role.LEADER)
        self.become_follower(n)

    @action("{leader} de-fortifies {n}")
    def defortify(self, leader: Node, n: Node) -> None:
        """A former leader releases a node from its promise."""
        require(self.role[leader] != Role.LEADER and self.choice[n] == leader)
        require(self.lease[leader] <= self.now, rule="de-fortify only after the lease")
        self.promised[n] = 0

    # Membership changes

    @action("{leader} changes the voters to {voters}")
    def change_voters(self, leader: Node, voters: set[Node]) -> None:
        """A leader adds or removes one voter, and a majority of the old voters commits that."""
        old, new = self.config[leader], Config(voters)
        require(self.role[leader] == Role.LEADER and leader in voters and are_adjacent(old, new))
        require(decides(old, self.backers(leader)))
        # The lease's majority intersects those of the next configuration, but not of later ones.
        require(self.is_supported(leader, self.lease[leader]), rule="let support catch up")
        self.previous, self.newest, self.config[leader] = old, new, new

    # Elections

    def keep_promise(self, n: Node, candidate: Node) -> None:
        """A node that fortifies a leader backs no candidate, not even that leader."""
        require(self.promised[n] == 0 or self.choice[n] == candidate)
        # It seems harmless to let a leader release its own followers. But it may lose the election.
        require(self.promised[n] == 0, rule="no exception for the former leader")

    @action("{n} votes for {candidate}")
    def vote(self, n: Node, candidate: Node) -> None:
        """A node votes in a later term."""
        require(self.role[candidate] == Role.CANDIDATE and self.term[candidate] > self.term[n])
        self.keep_promise(n, candidate)
        self.back(n, candidate)

    @action("{n} campaigns in term {self.term[n]}")
    def campaign(self, n: Node) -> None:
        """A node starts an election, and votes for itself."""
        require(self.role[n] != Role.LEADER)
        self.keep_promise(n, n)
        self.term[n] += 1
        self.back(n, n)
        self.role[n] = Role.CANDIDATE

    @action("{n} wins term {self.term[n]}")
    def win(self, n: Node) -> None:
        """A majority elects a candidate. It does not wait for any lease to end."""
        votes = self.backers(n)
        require(self.role[n] == Role.CANDIDATE)
        require(decides(self.newest, votes) or decides(self.previous, votes))
        self.role[n], self.config[n] = Role.LEADER, self.newest

    @action("{n} follows {leader}")
    def follow(self, n: Node, leader: Node) -> None:
        """A node hears from a new leader, which releases it from its promise to the old one."""
        require(self.role[leader] == Role.LEADER and self.term[leader] >= self.term[n])
        require(n not in self.backers(leader))
        self.back(n, leader)

    @invariant
    def leases_never_overlap(self) -> bool:
        """At most one node holds a lease at any time."""
        holders = {n for n in Node if self.lease[n] > self.now}
        return all(a == b for a in holders for b in holders)

    @witness
    def a_later_leader_holds_a_lease(self) -> bool:
        """Promises do not prevent elections forever."""
        leaders = {n for n in Node if self.role[n] == Role.LEADER and self.term[n] > 0}
        return any(self.lease[n] > self.now > 0 for n in leaders)

    @column
    def summary(self, n: Node) -> str:
        """Role and term; `>n1` if it fortifies n1; `*` if it holds a lease."""
        fortified = f">{self.choice[n]}" if self.promised[n] else ""
        return f"{self.role[n].name[0]}{self.term[n]}{fortified}{'*' if self.lease[n] else ''}"
