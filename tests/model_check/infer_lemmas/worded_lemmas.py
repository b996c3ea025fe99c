"""Lemmas with the names and docstrings that a repair would give them.

The topic of each is the variable that it describes. They need not be true.
"""

from enum import Enum, auto

from ionian import Map, Option, Ordered, Protocol, Set, Sort, action, lemma, record


class Node(Sort):
    pass


class Term(Ordered):
    pass


class Index(Ordered):
    pass


class Role(Enum):
    FOLLOWER = auto()
    LEADER = auto()


@record
class Heartbeat:
    term: Term
    follower: Node
    commit: Index


@record
class Ack:
    term: Term
    follower: Node
    index: Index


@record
class Leadership:
    term: Term
    node: Node


class Cluster(Protocol):
    role: Map[Node, Role]
    current_term: Map[Node, Term]
    won_term: Map[Node, Term]
    ceiling: Map[Node, Option[Term]]
    checkpoint: Map[Node, Index]
    acked: Map[tuple[Node, Term], Index]
    overheard: Map[tuple[Node, Node], Index]
    heard: Map[Term, Set[Node]]
    retired: Set[Term]
    heartbeats: Set[Heartbeat]
    acks: Set[Ack]
    leaders: Set[Leadership]
    deposed: Set[Leadership]

    def init(self) -> None:
        self.role = Map({n: Role.FOLLOWER for n in Node})
        self.current_term = Map({n: Term(0) for n in Node})
        self.won_term = Map({n: Term(0) for n in Node})
        self.ceiling = Map({n: None for n in Node})
        self.checkpoint = Map({n: Index(0) for n in Node})
        self.acked = Map({(n, t): Index(0) for n in Node for t in Term})
        self.overheard = Map({(n, p): Index(0) for n in Node for p in Node})
        self.heard = Map({t: Set() for t in Term})
        self.retired = Set()
        self.heartbeats = Set()
        self.acks = Set()
        self.leaders = Set()
        self.deposed = Set()

    @action
    def retire(self, t: Term) -> None:
        self.retired |= {t}

    def below(self, bound: Option[Term], t: Term) -> bool:
        return bound is None or bound < t

    def is_known(self, n: Node, t: Term) -> bool:
        return n in self.heard[t]


class Facts(Cluster):
    @lemma("heartbeats")
    def heartbeat_commit_within_acked(self) -> bool:
        """Each `Heartbeat`'s `commit` is at most `acked` of its follower and term."""
        return all(self.acked[m.follower, m.term] >= m.commit for m in self.heartbeats)

    @lemma("heartbeats")
    def heartbeat_term_within_ceiling(self) -> bool:
        """Each `Heartbeat`'s `term` is at most `ceiling` of its follower."""
        return all(not self.below(self.ceiling[m.follower], m.term) for m in self.heartbeats)

    @lemma("heartbeats")
    def heartbeat_commit_is_positive(self) -> bool:
        """Each `Heartbeat`'s `commit` is above 0, if its `term` is not in `retired`."""
        return all(m.term in self.retired or m.commit > Index(0) for m in self.heartbeats)

    @lemma("heartbeats")
    def heartbeat_is_known(self) -> bool:
        """`is_known` holds for each `Heartbeat`'s `follower` and `term`."""
        return all(self.is_known(m.follower, m.term) for m in self.heartbeats)

    @lemma("acks")
    def ack_is_known(self) -> bool:
        """`is_known` holds for each `Ack`'s `follower`, with an entry of `won_term`."""
        return all(self.is_known(m.follower, self.won_term[m.follower]) for m in self.acks)

    @lemma("heartbeats")
    def heartbeat_has_ack(self) -> bool:
        """Each `Heartbeat` has a matching `Ack` in `acks`."""
        return all(any(x.term == m.term for x in self.acks) for m in self.heartbeats)

    @lemma("heartbeats")
    def heartbeat_follower_matches_ack(self) -> bool:
        """An `Ack` with a higher term than a `Heartbeat` has the same `follower`."""
        return all(
            x.follower == m.follower for m in self.heartbeats for x in self.acks if m.term < x.term
        )

    @lemma("heartbeats")
    def heartbeat_term_above_ack(self) -> bool:
        """An `Ack` with the same follower as a `Heartbeat` has a lower `term`."""
        return all(
            x.term < m.term for m in self.heartbeats for x in self.acks if x.follower == m.follower
        )

    @lemma("heartbeats")
    def heartbeat_commit_reaches_ack_index(self) -> bool:
        """Each `Heartbeat`'s `commit` is at least the `index` of each related `Ack`."""
        return all(
            x.index <= m.commit for m in self.heartbeats for x in self.acks if x.term == m.term
        )

    @lemma("deposed")
    def leadership_term_in_retired(self) -> bool:
        """For each `Leadership` in `deposed`, its `term` is in `retired`."""
        return all(m.term in self.retired for m in self.deposed)

    @lemma("won_term")
    def won_term_has_leadership(self) -> bool:
        """Each node's `won_term`, if above 0, has a matching `Leadership` in `leaders`."""
        return all(
            Leadership(self.won_term[n], n) in self.leaders
            for n in Node
            if self.won_term[n] > Term(0)
        )

    @lemma("won_term")
    def won_term_implies_role_is_leader(self) -> bool:
        """Each node's `role` is `LEADER`, if its `won_term` equals its `current_term`."""
        return all(
            self.role[n] == Role.LEADER for n in Node if self.won_term[n] == self.current_term[n]
        )

    @lemma("checkpoint")
    def checkpoint_within_acked(self) -> bool:
        """Each node's `checkpoint` is at most its `acked` for its `current_term`."""
        return all(self.checkpoint[n] <= self.acked[n, self.current_term[n]] for n in Node)

    @lemma("checkpoint")
    def checkpoint_is_zero(self) -> bool:
        """Under some conditions, each node's `checkpoint` is 0."""
        return all(
            self.checkpoint[n] == Index(0)
            for n in Node
            if self.role[n] == Role.LEADER and self.won_term[n] < self.current_term[n]
        )

    @lemma("overheard")
    def overheard_within_acked(self) -> bool:
        """`overheard[n, p]` is at most `acked[p, current_term[n]]`."""
        return all(
            self.overheard[n, p] <= self.acked[p, self.current_term[n]] for n in Node for p in Node
        )

    @lemma("heard")
    def heard_implies_term_within_current_term(self) -> bool:
        """`t` is at most `current_term[n]`, if `n` is in `heard[t]`."""
        return all(t <= self.current_term[n] for t in Term for n in self.heard[t])

    @lemma("acks")
    def ack_is_justified(self) -> bool:
        """Relates `acks` to `current_term` and `heard`."""
        return all(
            any(n in self.heard[m.term] and self.current_term[n] > m.term for n in Node)
            for m in self.acks
        )


class Inherited(Cluster):
    @lemma
    def acks_are_recorded(self) -> bool:
        return all(
            m.index <= self.acked[m.follower, m.term]
            and m.term < self.current_term[m.follower]
            and m.follower in self.heard[m.term]
            for m in self.acks
        )
