"""Raft on nodes whose memory runs ahead of their disk, as in `impl/raft`.

The variables of DeployedRaft are the nodes' memory, and its own methods change them. A node has
two more copies of its term, vote and log: those of its last Ready, and those on its disk. The
write from one to the other takes several steps. A crash may come between any two of them.

The inherited sets hold all messages that a node has created. A leader's AppendEntries are sent at
once. All others first go into a Ready, and are released when that Ready is written.

ReadIndex (`reads=1`) has messages here, so that each step reads only one node and one message.
With `members=1`, a node uses the latest configuration in its memory, and a crash brings back that
of its disk. `ionian prove durable-raft` proves this spec.

Leases (`leases=1`) have timers here, so a new leader waits without knowing the earlier ones. Call
a moment *old* once lease / (1 - drift) of true time has passed since. Clocks may run as they like
within two bounds, which `proofs/raft/deployed/drift.py` derives from their rates:

- A lease ends no later than when its start time becomes old (`let_time_pass`).
- A wait ends no earlier than when its start time becomes old (`old_leases_have_ended`).
"""

from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import (
    Map,
    Option,
    Ordered,
    Scope,
    Seq,
    Set,
    ThoroughScope,
    Volatile,
    action,
    action_property,
    constraint,
    first,
    inline,
    invariant,
    record,
    require,
    witness,
)
from ionian.spec.raft import AppendEntries, AppendReply, Node, RequestVote, Role, VoteReply
from ionian.spec.raft_family.deployed_raft import DeployedRaft


class Round(Ordered, zero=True):
    """A round of heartbeats in a leader's term. Round 0 confirms no read."""


class Moment(Ordered, zero=True):
    """A point in true time. Only the order of such points matters."""


@record
class Probe:
    """A leader asks whether it still leads. This is the part of a heartbeat that reads use."""

    term: Term
    leader: Node
    round: Round


@record
class Echo:
    """A node answers a probe: it knew of no later term when the probe arrived."""

    term: Term
    follower: Node
    round: Round


class DurableRaft(DeployedRaft, variant=True):
    """DeployedRaft with writes in flight, withheld messages, and crashes that tear a write."""

    default_scope = Scope(node=2, term=2, index=1, value=1, round=1)
    # The scopes of DeployedRaft are far too large for a search with disks, so they get only walks.
    thorough_scopes = tuple(
        ThoroughScope(Scope(node=3, term=terms, index=entries), walk=True)
        for terms, entries in ((2, 1), (2, 2), (4, 3))
    )
    leaves_out = "the loss of a disk"
    optional_parts = (Scope(members=1, term=1), Scope(leases=1, term=1, moment=1))
    # These steps model the disk in DeployedRaft. The write and `restart` replace them.
    dropped_actions = (
        "compact",
        "recall_snapshot",
        "vote_in_silence",
        "store_in_silence",
        "restore_in_silence",
        "lose_unwritten",
    )

    ready_term: Map[Node, Term]
    """The term at the node's last Ready."""
    ready_vote: Map[Node, Option[Node]]
    """The vote at the node's last Ready."""
    ready_log: Map[Node, Seq[Index, Entry]]
    """The log at the node's last Ready."""
    ready_commit: Map[Node, Index]
    """The commit index at the node's last Ready."""
    disk_term: Map[Node, Term]
    """The term on the node's disk."""
    disk_vote: Map[Node, Option[Node]]
    """The vote on the disk."""
    disk_log: Map[Node, Seq[Index, Entry]]
    """The log on the disk. Up to `snapshot_index`, it is stored as a snapshot."""
    unchanged: Map[Node, Index]
    """The index up to which the log in memory has not changed since the last Ready."""
    written: Map[Node, Index]
    """The index up to which the rest of the current write leaves the log untouched."""
    ready_requests: Set[RequestVote]
    """The requests for votes that were in a Ready."""
    ready_votes: Set[VoteReply]
    """The votes that were in a Ready."""
    ready_acks: Set[AppendReply]
    """The acknowledgements that were in a Ready."""
    released_requests: Set[RequestVote]
    """The requests for votes that were released to the network."""
    released_votes: Set[VoteReply]
    """The votes that were released to the network."""
    released_acks: Set[AppendReply]
    """The acknowledgements that were released to the network."""
    probes: Set[Probe]
    """All probes ever sent."""
    echoes: Set[Echo]
    """All replies to probes. They do not wait for a write, and a crash does not undo them."""
    sent_round: Volatile[Map[Node, Round]]
    """On leaders: the highest round that the node has sent in its term."""
    awaited_round: Volatile[Map[Node, Round]]
    """On leaders: `sent_round` when the waiting read arrived. Only later rounds confirm it."""
    true_time: Moment
    """The current time. Nodes use it only to start timers."""
    old_before: Moment
    """The first moment that is not yet old."""
    lease_began: Map[tuple[Node, Index], Moment]
    """On leaders: when the node appended an entry of its term."""
    wait_began: Volatile[Map[Node, Moment]]
    """When the node last noticed that its log has a new last entry."""
    noticed_index: Volatile[Map[Node, Index]]
    """The index of the last entry that the node noticed."""
    noticed_term: Volatile[Map[Node, Term]]
    """The term of the last entry that the node noticed."""

    def init(self) -> None:
        """All disks are empty."""
        super().init()
        self.ready_term = Map({n: Term(0) for n in Node})
        self.ready_vote = Map({n: None for n in Node})
        self.ready_log = Map({n: Seq.empty(Index) for n in Node})
        self.ready_commit = Map({n: Index(0) for n in Node})
        self.disk_term = Map({n: Term(0) for n in Node})
        self.disk_vote = Map({n: None for n in Node})
        self.disk_log = Map({n: Seq.empty(Index) for n in Node})
        self.unchanged = Map({n: Index(0) for n in Node})
        self.written = Map({n: Index(0) for n in Node})
        self.ready_requests = Set()
        self.ready_votes = Set()
        self.ready_acks = Set()
        self.released_requests = Set()
        self.released_votes = Set()
        self.released_acks = Set()
        self.probes = Set()
        self.echoes = Set()
        self.sent_round = Map({n: Round(0) for n in Node})
        self.awaited_round = Map({n: Round(0) for n in Node})
        self.true_time = Moment(0)
        self.old_before = Moment(0)
        self.lease_began = Map({(n, i): Moment(0) for n in Node for i in Index})
        self.wait_began = Map({n: Moment(0) for n in Node})
        self.noticed_index = Map({n: Index(0) for n in Node})
        self.noticed_term = Map({n: Term(0) for n in Node})

    # --- Steps in memory. They are those of DeployedRaft, with more guards.

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        """Node n answers a request for its vote, which the candidate has released."""
        super().handle_request_vote(n, m)
        # A crash could lose the log for which the candidate gets its votes.
        require(m in self.released_requests, rule="a request for votes waits for the write")

    @action
    def handle_vote_reply(self, n: Node, m: VoteReply) -> None:
        """Candidate n counts a released vote, or learns of a later term."""
        super().handle_vote_reply(n, m)
        # A node that loses its vote in a crash could vote again in the same term.
        require(m in self.released_votes, rule="a vote waits for the write")

    @action
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        """Leader n learns from a released acknowledgement which entries a follower holds."""
        super().handle_append_reply(n, m)
        # A follower that loses an entry in a crash could vote for a log without it.
        require(m in self.released_acks, rule="an acknowledgement waits for the write")

    @action
    def become_leader(self, n: Node) -> None:
        """Candidate n wins the election, once its term is on its disk."""
        super().become_leader(n)
        # A leader sends without waiting, so it must never begin its term again. A node that is
        # a quorum by itself could win before any write.
        require(self.disk_term[n] == self.current_term[n], rule="a leader's term is on disk")
        if self.reads:
            self.sent_round[n] = Round(0)
        # A wait for an earlier end of the log may be over before the lease of a newer entry.
        require(not self.leases or self.has_noticed_log_end(n))

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        """Leader n commits its next entry. If it needs its own copy, that is on its disk."""
        super().advance_commit(n, i)
        # A crash could leave a committed entry on fewer disks than a quorum.
        require(
            self.counted[n] < i or self.is_on_disk(n, i),
            rule="a leader counts only its written copy",
        )

    @action
    def handle_append_entries(self, n: Node, m: AppendEntries) -> None:
        """Node n answers an AppendEntries in memory, and records where its log is truncated."""
        accepts = m.term >= self.current_term[n] and self.follows_on(n, m)
        cut = first(
            i
            for i in m.entries.indices()
            if accepts and i <= self.log[n].last and self.log[n][i].term != m.entries[i].term
        )
        super().handle_append_entries(n, m)
        self.unchanged[n] = self.unchanged[n] if cut is None else min(self.unchanged[n], cut - 1)

    @action
    def adopt_term(self, n: Node, t: Term) -> None:
        """Node n hears of any term: the node that sent it may have lost it in a crash."""
        self.observe_term(n, t)

    @action("{n} forgets which entries {peer} has")
    def forget_follower(self, n: Node, peer: Node) -> None:
        """Leader n drops a node that has left. If the node is added again, n starts over."""
        require(self.members)
        require(self.role[n] == Role.LEADER)
        self.match_index[n, peer] = Index(0)

    # --- The write

    @action("{n} begins a write")
    def begin_write(self, n: Node) -> None:
        """Node n hands out a Ready: its state, and the pending messages."""
        self.ready_term[n] = self.current_term[n]
        self.ready_vote[n] = self.voted_for[n]
        self.ready_log[n] = self.log[n]
        self.ready_commit[n] = self.commit_index[n]
        self.written[n] = self.unchanged[n]
        self.unchanged[n] = self.log[n].last
        self.ready_requests |= {m for m in self.vote_requests if m.candidate == n}
        self.ready_votes |= {m for m in self.vote_replies if m.voter == n}
        self.ready_acks |= {m for m in self.append_replies if m.follower == n}

    @action("{n} writes its term and vote")
    def write_hard_state(self, n: Node) -> None:
        """The term and the vote of node n's Ready reach its disk together."""
        self.disk_term[n] = self.ready_term[n]
        self.disk_vote[n] = self.ready_vote[n]

    @action("{n} writes its log up to {last}, with a snapshot up to {snapshot}")
    def write_log(self, n: Node, last: Index, snapshot: Index) -> None:
        """The disk gets a prefix of the Ready's log, and loses all that it had after it.

        This step also models a plain truncation, storing a received snapshot, and compaction.
        """
        # Back in an earlier term, the node would let an old leader replace what it has written.
        require(self.disk_term[n] == self.ready_term[n], rule="the hard state is written first")
        # A crash may tear the write, and would then lose entries that were acknowledged.
        require(self.written[n] <= last, rule="a write leaves unchanged entries alone")
        require(last <= self.ready_log[n].last)
        require(self.snapshot_index[n] <= snapshot and snapshot <= last)
        # After a restart, the node treats all entries of its snapshot as committed.
        require(snapshot <= self.ready_commit[n], rule="a snapshot is of entries handed out")
        self.disk_log[n] = Seq.empty(Index)
        self.disk_log[n] = self.disk_log[n].extend(self.ready_log[n].window(Index(0), last))
        self.written[n] = last
        self.snapshot_index[n] = snapshot

    @action("{n} ends its write, and releases messages")
    def finish_write(self, n: Node) -> None:
        """The disk of node n has the whole Ready, so its messages are sent."""
        # The released votes promise this term and this vote.
        require(
            self.disk_term[n] == self.ready_term[n] and self.disk_vote[n] == self.ready_vote[n],
            rule="a write ends with the hard state on disk",
        )
        # The released acknowledgements promise these entries.
        require(self.disk_log[n] == self.ready_log[n], rule="a write ends with the log on disk")
        self.written[n] = self.ready_log[n].last
        self.released_requests |= {m for m in self.ready_requests if m.candidate == n}
        self.released_votes |= {m for m in self.ready_votes if m.voter == n}
        self.released_acks |= {m for m in self.ready_acks if m.follower == n}

    @action("{n} CRASHES, and starts from its disk")
    def restart(self, n: Node) -> None:
        """Node n loses its memory, the rest of its write, and all pending messages."""
        self.forget(n)
        self.current_term[n] = self.disk_term[n]
        self.voted_for[n] = self.disk_vote[n]
        self.log[n] = self.disk_log[n]
        self.commit_index[n] = self.snapshot_index[n]
        self.ready_term[n] = self.disk_term[n]
        self.ready_vote[n] = self.disk_vote[n]
        self.ready_log[n] = self.disk_log[n]
        self.ready_commit[n] = self.snapshot_index[n]
        self.unchanged[n] = self.disk_log[n].last
        self.written[n] = self.disk_log[n].last
        self.ready_requests = Set(
            {m for m in self.ready_requests if m.candidate != n or m in self.released_requests}
        )
        self.vote_requests = Set(
            {m for m in self.vote_requests if m.candidate != n or m in self.released_requests}
        )
        self.ready_votes = Set(
            {m for m in self.ready_votes if m.voter != n or m in self.released_votes}
        )
        self.vote_replies = Set(
            {m for m in self.vote_replies if m.voter != n or m in self.released_votes}
        )
        self.ready_acks = Set(
            {m for m in self.ready_acks if m.follower != n or m in self.released_acks}
        )
        self.append_replies = Set(
            {m for m in self.append_replies if m.follower != n or m in self.released_acks}
        )
        if self.leases:
            self.wait_began[n] = Moment(0)
            self.noticed_index[n] = Index(0)
            self.noticed_term[n] = Term(0)

    # --- ReadIndex (dissertation, 6.4)

    @action
    def begin_read(self, n: Node, i: Index) -> None:
        """Leader n receives a read. The rounds that it has sent so far cannot confirm it."""
        super().begin_read(n, i)
        self.awaited_round[n] = self.sent_round[n]

    @action("{n} sends a probe of round {r}")
    def send_probe(self, n: Node, r: Round) -> None:
        """Leader n sends a heartbeat of a new round, or of an old one again."""
        require(self.reads)
        require(self.role[n] == Role.LEADER)
        self.probes |= {Probe(self.current_term[n], n, r)}
        self.sent_round[n] = max(self.sent_round[n], r)

    @action("{m.leader} -> {n}  probe of round {m.round}, term {m.term}")
    def answer_probe(self, n: Node, m: Probe) -> None:
        """Node n answers a probe at once, without a write."""
        require(m in self.probes)
        require(self.reads)
        # The term in memory is never behind the term on disk, which a later leader relies on.
        require(self.current_term[n] <= m.term, rule="confirm no earlier term")
        self.echoes |= {Echo(m.term, n, m.round)}

    @action
    def confirm_read(self, n: Node, p: Node) -> None:
        """Leader n counts itself, or an echo of node p, for its waiting read."""
        require(self.reads)
        require(self.role[n] == Role.LEADER and self.reading[n])
        # An echo of an earlier round may have been sent before a later leader was elected.
        require(p == n or self.has_fresh_echo(n, p), rule="a read needs echoes of a later round")
        self.confirmed[n] |= {p}

    # --- Leases, timed as in `impl/raft/lease.py`

    @action("it is moment {now}, and those before {young} are old")
    def let_time_pass(self, now: Moment, young: Moment) -> None:
        """True time advances. Even the slowest clock has ended the leases from old moments."""
        require(self.leases)
        require(self.true_time <= now and self.old_before <= young and young <= now)
        require(self.leases_have_ended_before(young))
        self.true_time = now
        self.old_before = young

    @action
    def client_request(self, n: Node, v: Value) -> None:
        """Leader n appends a client's command to its log (section 5.3; Figure 2, Leaders)."""
        super().client_request(n, v)
        if self.leases:
            # A lease that began at the commit would outlast the wait of a follower with the entry.
            self.lease_began[n, self.log[n].last] = self.true_time

    @action
    def change_members(self, n: Node, v: Value, voters: Set[Node], joint: bool) -> None:
        """Leader n appends a configuration, which gives a lease like any other entry."""
        super().change_members(n, v, voters, joint)
        if self.leases:
            self.lease_began[n, self.log[n].last] = self.true_time

    @action("{n} begins to wait for the leases in its log")
    def begin_lease_wait(self, n: Node) -> None:
        """Node n notices a new last entry, and starts its timer. All its entries are older."""
        require(self.leases)
        require(self.role[n] != Role.LEADER)
        require(not self.has_noticed_log_end(n))
        self.wait_began[n] = self.true_time
        self.noticed_index[n] = self.log[n].last
        self.noticed_term[n] = self.last_term(n)

    def has_noticed_log_end(self, n: Node) -> bool:
        """Whether the wait of node n is for its last entry, and not for one that was replaced."""
        same_term = self.noticed_term[n] == self.last_term(n)
        return self.noticed_index[n] == self.log[n].last and same_term

    def old_leases_have_ended(self, n: Node) -> bool:
        """Whether leader n won with an empty log, or the fastest clock has ended its wait."""
        return self.noticed_index[n] == 0 or self.wait_began[n] < self.old_before

    def leases_have_ended_before(self, moment: Moment) -> bool:
        """Whether each leader's clock shows the end of the leases that began before a moment."""
        return all(
            i <= self.expired[n]
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n] and self.lease_began[n, i] < moment
        )

    # --- Properties. Those of Figure 3 are inherited, and are about the state in memory. A type
    # checker cannot know that `after` is always a state of the same class as `self`.

    @action_property
    def terms_never_decrease(self, after: DurableRaft) -> bool:  # type: ignore[override]
        """The term on a disk never decreases. The term in memory does, in a crash."""
        return all(self.disk_term[n] <= after.disk_term[n] for n in Node)

    @action_property
    def commit_index_never_decreases(self, after: DurableRaft) -> bool:  # type: ignore[override]
        """A commit index never decreases, except to the snapshot at a restart."""
        return all(
            self.commit_index[n] <= after.commit_index[n]
            or (after.commit_index[n] == after.snapshot_index[n] and after.role[n] == Role.FOLLOWER)
            for n in Node
        )

    @invariant
    def applied_entries_are_committed(self) -> bool:
        """What a Ready hands to the state machine is the committed log."""
        return all(self.is_committed(self.ready_log[n], self.ready_commit[n]) for n in Node)

    @invariant
    def stored_snapshots_are_committed(self) -> bool:
        """A snapshot on a disk contains only committed entries."""
        return all(self.is_committed(self.disk_log[n], self.snapshot_index[n]) for n in Node)

    @witness
    def a_conflicting_suffix_is_truncated(  # type: ignore[override]
        self, after: DurableRaft
    ) -> bool:
        """A follower replaces an entry of its last Ready. What a crash loses does not count."""
        return super().a_conflicting_suffix_is_truncated(after) and any(
            after.unchanged[n] < self.unchanged[n] and after.log[n] != after.ready_log[n]
            for n in Node
        )

    @witness
    def a_server_recalls_its_snapshot(self, after: DurableRaft) -> bool:  # type: ignore[override]
        """A leader crashes, and starts from its snapshot."""
        return any(
            self.role[n] == Role.LEADER and after.commit_index[n] > 0 and after.counted[n] == 0
            for n in Node
            if self.counted[n] > 0
        )

    @witness
    def a_crash_loses_a_vote(self, after: DurableRaft) -> bool:
        """A vote in a Ready is never sent."""
        return any(m.vote_granted and m not in after.vote_replies for m in self.ready_votes)

    # --- Constraints that bound a search. Each may hide violations, and applies only if named.

    @constraint
    def one_write_at_a_time(self) -> bool:
        """No node begins a write while another node's write is in progress."""
        return all(n == p for n in Node if self.is_writing(n) for p in Node if self.is_writing(p))

    @constraint
    def one_node_runs_ahead(self) -> bool:
        """At most one node has something that a crash would lose."""
        return all(n == p for n in Node if self.runs_ahead(n) for p in Node if self.runs_ahead(p))

    @constraint
    def no_refusals(self) -> bool:
        """No node denies a vote or refuses an AppendEntries."""
        return all(m.vote_granted for m in self.vote_replies) and all(
            m.success for m in self.append_replies
        )

    @constraint
    def no_snapshots(self) -> bool:
        """No node writes a snapshot."""
        return all(self.snapshot_index[n] == 0 for n in Node)

    @constraint
    def one_follower_per_term(self) -> bool:
        """In each term at most one node answers AppendEntries."""
        return all(
            x.follower == y.follower
            for x in self.append_replies
            for y in self.append_replies
            if x.term == y.term
        )

    @constraint
    def one_request_per_term(self) -> bool:
        """A leader sends only one AppendEntries, which may arrive many times."""
        return all(
            x == y for x in self.append_requests for y in self.append_requests if x.term == y.term
        )

    @constraint
    def first_leader_is_cut_off(self) -> bool:
        """No node has answered an AppendEntries of term 1."""
        return all(m.term > 1 for m in self.append_replies)

    @constraint
    def one_probe(self) -> bool:
        """There is at most one probe, and at most one echo."""
        return not self.reads or (
            all(x == y for x in self.probes for y in self.probes)
            and all(x == y for x in self.echoes for y in self.echoes)
        )

    @constraint
    def only_stale_reads(self) -> bool:
        """A read arrives only at a leader whose index for it misses a committed entry."""
        return not self.reads or all(self.read_is_behind[n] for n in Node if self.reading[n])

    def is_writing(self, n: Node) -> bool:
        """Whether node n has a Ready that is not yet on its disk, or not yet released."""
        return (
            self.ready_term[n] != self.disk_term[n]
            or self.ready_vote[n] != self.disk_vote[n]
            or self.ready_log[n] != self.disk_log[n]
            or self.written[n] != self.ready_log[n].last
            or any(m.candidate == n for m in self.ready_requests if m not in self.released_requests)
            or any(m.voter == n for m in self.ready_votes if m not in self.released_votes)
            or any(m.follower == n for m in self.ready_acks if m not in self.released_acks)
        )

    def runs_ahead(self, n: Node) -> bool:
        """Whether node n has changed since its last Ready, or is still writing that Ready."""
        return (
            self.is_writing(n)
            or self.current_term[n] != self.ready_term[n]
            or self.voted_for[n] != self.ready_vote[n]
            or self.log[n] != self.ready_log[n]
            or any(m.follower == n for m in self.append_replies if m not in self.ready_acks)
        )

    # --- Helpers

    @inline
    def append_next_entry(self, n: Node, v: Value) -> None:
        """The new entry gives a lease, as in `client_request`."""
        super().append_next_entry(n, v)
        if self.leases:
            self.lease_began[n, self.log[n].last] = self.true_time

    @inline
    def rely_on_disk(self, n: Node, i: Index) -> None:
        """For a variant: this step happens only after node n has written its entry i."""
        require(self.is_on_disk(n, i))

    def is_on_disk(self, n: Node, i: Index) -> bool:
        """Whether the disk of node n has the entry that its memory has at index i."""
        return i <= self.disk_log[n].last and self.disk_log[n][i] == self.log[n][i]

    def has_fresh_echo(self, n: Node, p: Node) -> bool:
        """Whether node p has answered a round that leader n began after its read arrived."""
        return any(
            m.follower == p and m.term == self.current_term[n] and m.round > self.awaited_round[n]
            for m in self.echoes
        )

    def is_committed(self, log: Seq[Index, Entry], last: Index) -> bool:
        """Whether a log is the committed one, up to an index."""
        return last <= log.last and all(
            i <= self.committed.last and log[i] == self.committed[i]
            for i in log.indices()
            if i <= last
        )
