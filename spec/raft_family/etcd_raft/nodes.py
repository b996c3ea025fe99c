"""Nodes in `etcd_raft/`: their state, elections and terms. `disks.py` extends it.

Sections are those of Ongaro's dissertation (2014).
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    History,
    Map,
    Option,
    Protocol,
    Seq,
    Set,
    Volatile,
    action,
    in_force,
    is_majority,
    require,
)
from ionian.spec.raft_family.etcd_raft.records import (
    Change,
    Commitment,
    Config,
    ConfigAt,
    Disk,
    Entry,
    Held,
    Kind,
    KnownCommit,
    Leadership,
    Message,
    Node,
    Progress,
    Reached,
    Role,
    Slot,
    Write,
    empty_log,
    nobody,
    nothing,
)


class EtcdElections(Protocol):
    """Nodes start elections, vote, and adopt later terms."""

    # What the node has in memory; the disk holds what was written.
    term: Map[Node, Term]
    """Latest term that the node has seen."""
    vote: Map[Node, Option[Node]]
    """The candidate that received the node's vote in this term."""
    log: Map[Node, Seq[Index, Entry]]
    """The node's log, including the entries that a snapshot has replaced."""
    compacted: Map[Node, Index]
    """Entries up to this index exist only in a snapshot. The term of the last one is known."""
    commit: Map[Node, Index]
    """Highest position known to be committed."""
    config: Volatile[Map[Node, Config]]
    """The membership, according to the entries that the node has applied."""
    applied: Volatile[Map[Node, Index]]
    """The position of the node's last applied membership change, or of its first configuration."""
    handed_out: Volatile[Map[Node, Index]]
    """The application was given the entries up to here to apply."""
    role: Volatile[Map[Node, Role]]
    """Follower, pre-candidate, candidate or leader."""
    lead: Volatile[Map[Node, Option[Node]]]
    """The leader that the node knows of in this term."""

    # The node's work in progress.
    handling: Volatile[Map[Node, Option[Message]]]
    """The message that the node has received and not yet handled."""
    asking: Volatile[Map[Node, Set[Node]]]
    """On candidates: the voters that are still to be asked, itself included."""
    opening: Volatile[Map[Node, bool]]
    """On leaders: the empty entry that opens the term is still to be appended."""
    recount: Volatile[Map[Node, bool]]
    """On leaders: the node must still check whether more entries are committed."""

    # What only candidates and leaders need.
    granted: Volatile[Map[Node, Set[Node]]]
    """On candidates: who gave it a vote."""
    denied: Volatile[Map[Node, Set[Node]]]
    """On candidates: who refused."""
    match_index: Volatile[Map[tuple[Node, Node], Index]]
    """On leaders: the highest position known to be on each member's disk, its own included."""
    next_index: Volatile[Map[tuple[Node, Node], Index]]
    """On leaders: the next position to send to each member."""
    progress: Volatile[Map[tuple[Node, Node], Progress]]
    """On leaders: how entries are sent to each member."""
    pending_snapshot: Volatile[Map[tuple[Node, Node], Index]]
    """On leaders: the last entry of the snapshot that each member is still waiting for."""
    pending_change: Volatile[Map[Node, Index]]
    """On leaders: no other change is proposed before this position is applied."""

    # Disks.
    disk: Map[Node, Disk]
    """What is certainly on a node's disk."""
    writes: Set[Write]
    """The writes that nodes have queued, which may not be complete."""
    unwritten: Map[Node, Slot]
    """How many writes a node has in its queue."""
    known_commits: Set[KnownCommit]
    """The commit indices that a node may find on its disk.

    A finished or queued write may have any commit index that was queued with it.
    """

    # Messages: created, waiting for a disk, or in flight.
    queued: Set[Message]
    """Messages created since their sender last handed out messages."""
    held: Set[Held]
    """Messages that were handed out, but waiting for a write."""
    network: Set[Message]
    """Sent messages. Each may be delivered any number of times, in any order, or never."""
    reached: Set[Reached]
    """Terms in which nodes have sent messages, also of kinds that are left out here."""

    # The cluster's bootstrap state, and the applications' record of configurations, for snapshots
    # and restarts.
    founding: Seq[Index, Entry]
    """The bootstrap entries, with which an initial member begins."""
    founders: Config
    """The initial members."""
    configs: Set[ConfigAt]
    """Configurations by position."""

    leaders: History[Set[Leadership]]
    """Every election ever won."""
    committed: History[Seq[Index, Entry]]
    """The entries in the order in which leaders first committed them."""
    commitments: History[Set[Commitment]]
    """What each leader has committed."""

    def init(self, voters: Set[Node], learners: Set[Node], founded: bool) -> None:
        """The disks hold nothing but the first configuration (section 4.4).

        The initial members know it already, or will be bootstrapped with it. Other nodes have none.
        """
        require(voters != Set())
        require(voters & learners == Set())
        # Bootstrap entries add voters.
        require(learners == Set() or not founded)
        self.term = Map({n: Term(0) for n in Node})
        self.vote = Map({n: None for n in Node})
        self.log = Map({n: Seq.empty(Index) for n in Node})
        self.compacted = Map({n: Index(0) for n in Node})
        self.commit = Map({n: Index(0) for n in Node})
        founders = Config(voters, Set(), learners, Set())
        self.config = Map(
            {
                n: founders if not founded and (n in voters or n in learners) else nobody()
                for n in Node
            }
        )
        self.applied = Map({n: Index(0) for n in Node})
        self.handed_out = Map({n: Index(0) for n in Node})
        self.role = Map({n: Role.FOLLOWER for n in Node})
        self.lead = Map({n: None for n in Node})
        self.handling = Map({n: None for n in Node})
        self.asking = Map({n: Set() for n in Node})
        self.opening = Map({n: False for n in Node})
        self.recount = Map({n: False for n in Node})
        self.granted = Map({n: Set() for n in Node})
        self.denied = Map({n: Set() for n in Node})
        self.match_index = Map({(n, p): Index(0) for n in Node for p in Node})
        self.next_index = Map({(n, p): Index(0) for n in Node for p in Node})
        self.progress = Map({(n, p): Progress.PROBE for n in Node for p in Node})
        self.pending_snapshot = Map({(n, p): Index(0) for n in Node for p in Node})
        self.pending_change = Map({n: Index(0) for n in Node})
        self.disk = Map({n: Disk(Term(0), None, nothing(), Index(0)) for n in Node})
        self.writes = Set()
        self.unwritten = Map({n: Slot(0) for n in Node})
        self.known_commits = Set({KnownCommit(n, Slot(0), Index(0)) for n in Node})
        self.queued = Set()
        self.held = Set()
        self.network = Set()
        self.reached = Set()
        self.founding = (
            empty_log().append(Entry(Term(0) + 1, Change(voters, Set(), Set(), False, False)))
            if founded
            else empty_log()
        )
        self.founders = founders
        self.configs = (
            Set({ConfigAt(Index(0), nobody())})
            if founded
            else Set({ConfigAt(Index(0), founders), ConfigAt(Index(0), nobody())})
        )
        self.leaders = Set()
        self.committed = Seq.empty(Index)
        self.commitments = Set()

    # --- Elections (sections 3.4, 9.6)

    @action
    def stand(self, n: Node) -> None:
        """Node n asks whether it would win an election (PreVote).

        It changes neither its term nor its vote.
        """
        require(self.idle(n))
        require(self.role[n] != Role.LEADER)
        require(self.promotable(n))
        require(not self.has_unapplied_change(n), rule="apply committed changes before campaigning")
        self.role[n] = Role.PRE_CANDIDATE
        self.lead[n] = None
        self.granted[n] = Set()
        self.denied[n] = Set()

    @action
    def lose_pre_vote(self, n: Node) -> None:
        """Pre-candidate n would not win, and becomes a follower again."""
        require(self.idle(n))
        require(self.role[n] == Role.PRE_CANDIDATE)
        self.step_down(n)

    @action
    def campaign(self, n: Node) -> None:
        """Node n starts an election in a new term (section 3.4)."""
        require(self.idle(n))
        require(self.role[n] != Role.LEADER)
        # Learners and non-members do not start elections.
        require(self.promotable(n))
        # Otherwise it could win with the majority of a configuration that is no longer in use.
        require(not self.has_unapplied_change(n), rule="apply committed changes before campaigning")
        self.term[n] = self.term[n] + 1
        self.vote[n] = n
        self.step_down(n)
        self.role[n] = Role.CANDIDATE
        self.asking[n] = self.config[n].incoming | self.config[n].outgoing

    @action
    def ask(self, n: Node, p: Node) -> None:
        """Candidate n asks voter p for its vote.

        Its vote for itself counts once that vote is on its disk.
        """
        require(p in self.asking[n])
        self.asking[n] -= {p}
        if p == n:
            self.queued |= {
                self.message(Kind.VOTE_REPLY, self.term[n], n, p, Index(0), Term(0), Index(0))
            }
        else:
            self.queued |= {
                self.message(
                    Kind.VOTE, self.term[n], n, p, self.log[n].last, self.last_term(n), Index(0)
                )
            }

    @action
    def answer_vote(self, n: Node) -> None:
        """Node n grants or denies a vote (section 3.4)."""
        m = self.handling[n]
        require(m is not None)
        require(m.kind == Kind.VOTE)
        require(m.term == self.term[n])
        self.handling[n] = None
        granted = self.grants_vote(n, m)
        if granted:
            self.vote[n] = m.source
        refusal = Message(
            Kind.VOTE_REPLY,
            self.term[n],
            n,
            m.source,
            Index(0),
            Term(0),
            nothing(),
            Index(0),
            not granted,
            Index(0),
        )
        self.queued |= {refusal}

    @action
    def become_leader(self, n: Node) -> None:
        """Candidate n wins with a majority of each set of voters (sections 3.4 and 4.3)."""
        require(self.role[n] == Role.CANDIDATE)
        require(self.won(n), rule="leader needs a majority of votes")
        require(self.handling[n] is not None)
        self.step_down(n)
        self.role[n] = Role.LEADER
        self.lead[n] = n
        self.opening[n] = True
        # Any entry in the log may be a change that is not yet applied.
        self.pending_change[n] = self.log[n].last
        for p in Node:
            if self.is_member(n, p):
                self.next_index[n, p] = self.log[n].last + 1
        if self.is_member(n, n):
            self.match_index[n, n] = self.log[n].last
            self.progress[n, n] = Progress.REPLICATE
        self.leaders |= {Leadership(self.term[n], n)}

    @action
    def lose(self, n: Node) -> None:
        """Candidate n cannot win any more, and becomes a follower in its own term."""
        require(self.handling[n] is not None)
        require(self.role[n] == Role.CANDIDATE)
        require(self.lost(n))
        self.step_down(n)

    @action
    def abdicate(self, n: Node) -> None:
        """Leader n steps down in its own term.

        It cannot reach a majority (CheckQuorum), or it is no longer a voter (section 4.2.2).
        """
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        self.step_down(n)

    @action
    def forget_leader(self, n: Node) -> None:
        """Follower n forgets its leader, so that it may vote at once (ForgetLeader)."""
        require(self.idle(n))
        require(self.role[n] == Role.FOLLOWER)
        require(self.lead[n] is not None)
        self.lead[n] = None

    # --- Terms

    @action
    def adopt_term(self, n: Node) -> None:
        """A message of a later term makes node n a follower in that term (section 3.3)."""
        m = self.handling[n]
        require(m is not None)
        require(m.term > self.term[n])
        self.term[n] = m.term
        self.vote[n] = None
        self.step_down(n)
        if m.kind in (Kind.APPEND, Kind.HEARTBEAT, Kind.SNAPSHOT):
            self.lead[n] = m.source
            self.handling[n] = m
        if m.kind == Kind.VOTE:
            self.handling[n] = m

    @action
    def hear_of_term(self, n: Node, x: Reached) -> None:
        """Node n learns of a later term from a message that this spec leaves out.

        Pre-votes, leadership transfers and reads send such messages.
        """
        require(x in self.reached)
        require(x.node != n)
        require(self.idle(n))
        require(x.term > self.term[n])
        self.term[n] = x.term
        self.vote[n] = None
        self.step_down(n)

    @action
    def concede(self, n: Node) -> None:
        """Candidate n hears from the leader of its term, and becomes its follower (section 3.4)."""
        m = self.handling[n]
        require(m is not None)
        require(m.term == self.term[n])
        require(m.kind in (Kind.APPEND, Kind.HEARTBEAT, Kind.SNAPSHOT))
        require(self.role[n] in (Role.CANDIDATE, Role.PRE_CANDIDATE))
        self.step_down(n)
        self.lead[n] = m.source
        self.handling[n] = m

    # --- Helpers

    def step_down(self, n: Node) -> None:
        """Become a follower that knows of no leader.

        The node forgets what only candidates and leaders need.
        """
        self.role[n] = Role.FOLLOWER
        self.lead[n] = None
        self.handling[n] = None
        self.asking[n] = Set()
        self.opening[n] = False
        self.recount[n] = False
        self.granted[n] = Set()
        self.denied[n] = Set()
        self.pending_change[n] = Index(0)
        for p in Node:
            self.match_index[n, p] = Index(0)
            self.next_index[n, p] = Index(0)
            self.progress[n, p] = Progress.PROBE
            self.pending_snapshot[n, p] = Index(0)

    # --- Conditions

    def idle(self, n: Node) -> bool:
        """Whether node n has no work in progress that it must finish first."""
        return (
            self.handling[n] is None
            and self.asking[n] == Set()
            and not self.opening[n]
            and not self.recount[n]
        )

    def names(self, config: Config, n: Node) -> bool:
        """Whether n is a voter or a learner, now or when a joint configuration ends."""
        return (
            n in config.incoming
            or n in config.outgoing
            or n in config.learners
            or n in config.learners_next
        )

    def first_config(self, n: Node) -> Config:
        """The configuration that node n begins with.

        An initial member knows it already, or is bootstrapped with it. Other nodes have none.
        """
        return (
            self.founders if self.founding.last == 0 and self.names(self.founders, n) else nobody()
        )

    def is_member(self, n: Node, p: Node) -> bool:
        """Whether p is a member in the configuration of node n."""
        return self.names(self.config[n], p)

    def promotable(self, n: Node) -> bool:
        """Whether node n considers itself a voter."""
        return n in self.config[n].incoming or n in self.config[n].outgoing

    def won(self, n: Node) -> bool:
        """Whether enough voters have voted for candidate n."""
        return self.suffice(n, self.granted[n])

    def lost(self, n: Node) -> bool:
        """Whether so many voters have rejected candidate n that it cannot win."""
        return not self.suffice(
            n, (self.config[n].incoming | self.config[n].outgoing) - self.denied[n]
        )

    def suffice(self, n: Node, members: Set[Node]) -> bool:
        """Whether members include a majority of each set of voters of node n (section 4.3).

        A joint configuration has two such sets.
        """
        config = self.config[n]
        both = (
            config.outgoing == Set()
            or is_majority(members, config.outgoing)
            or not in_force("a joint configuration needs both majorities")
        )
        return is_majority(members, config.incoming) and both

    def grants_vote(self, n: Node, m: Message) -> bool:
        """Whether node n votes for the candidate (section 3.6.1).

        It must not have voted for another node, or know of a leader. The candidate's log must be at
        least as up to date as its own.
        """
        # A second vote in a term could elect a second leader.
        free = (
            self.vote[n] == m.source
            or (self.vote[n] is None and self.lead[n] is None)
            or not in_force("vote once per term")
        )
        last = self.last_term(n)
        up_to_date = m.log_term > last or (m.log_term == last and m.index >= self.log[n].last)
        return free and (up_to_date or not in_force("candidate's log must be up to date"))

    def has_unapplied_change(self, n: Node) -> bool:
        """Whether node n knows a change to be committed and has not applied it."""
        return any(
            i > self.applied[n] and i <= self.commit[n] and self.log[n][i].change is not None
            for i in self.log[n].indices()
        )

    def term_at(self, n: Node, i: Index) -> Term:
        """The term of the entry at a position, 0 before the first."""
        return Term(0) if i == 0 else self.log[n][i].term

    def last_term(self, n: Node) -> Term:
        """The term of the last entry, or 0 if there is none."""
        return self.term_at(n, self.log[n].last)

    def message(
        self, kind: Kind, t: Term, n: Node, p: Node, index: Index, log_term: Term, commit: Index
    ) -> Message:
        """A message without entries that is not a rejection."""
        return Message(kind, t, n, p, index, log_term, nothing(), commit, False, Index(0))
