"""Multi-Paxos runs Single-Decree Paxos in every slot of a log.

Ballots and promises hold for all slots at once.

Lamport, "Paxos Made Simple" (2001), section 3. A leader goes through phase 1 once; then each
command is one step of phase 2a in a slot of its choice, in any order and as many concurrently as it
likes. What a new leader proposes in a gap, a no-op, is a value like any other. Batches,
retransmissions and commit notifications are left to the implementation: they add no state that
safety depends on.

The switch `leases` adds leader leases, in the second half of the class: the holder of a lease
answers reads locally. Corbett et al., "Spanner" (2012), section 4.1.1 and appendix A. A clock shows
an interval that contains the true time. A leader checks its lease against the late end of the
interval, and an acceptor against the early end. So a wide interval costs time, but never safety.

A ballot identifies its leader; a leader that restarts takes a new ballot. The leader names the end
of the lease in its request, so the spec needs no durations.
"""

from typing import ClassVar

from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import ConsensusLog, Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import (
    History,
    Map,
    Option,
    Ordered,
    Protocol,
    Quorum,
    Recovery,
    Scope,
    Set,
    Switch,
    ThoroughScope,
    action,
    action_property,
    column,
    in_force,
    invariant,
    is_quorum,
    quorums,
    record,
    refines,
    require,
    witness,
)
from ionian.spec.paxos import Prepare, Proposal


@record
class Promise:
    """Phase 1b for one slot: the acceptor's highest vote in that slot."""

    acceptor: Acceptor
    ballot: Ballot
    slot: Slot
    highest_vote: Option[Proposal]


@record
class Accept:
    """Phase 2a: the leader of a ballot proposes its one value for a slot."""

    ballot: Ballot
    slot: Slot
    value: Value


@record
class Accepted:
    """Phase 2b: an acceptor votes for the proposal of a ballot for a slot."""

    acceptor: Acceptor
    ballot: Ballot
    slot: Slot
    value: Value


class Time(Ordered):
    """A point in true time."""


@record
class LeaseGrant:
    """An acceptor's vote for a lease: it will vote for no other lease before `until`."""

    acceptor: Acceptor
    ballot: Ballot
    until: Time


@record
class Announcement:
    """The leader of a ballot tells clients and followers that a slot is chosen."""

    ballot: Ballot
    slot: Slot


@record
class AppliedSlot:
    """The leader of a ballot has a slot in its state machine."""

    ballot: Ballot
    slot: Slot


class MultiPaxos(Protocol):
    """Multi-Paxos: a value is chosen for each slot of a log, and one promise covers all slots."""

    default_scope = Scope(acceptor=3, ballot=2, slot=2, value=2)
    optional_parts = (Scope(leases=1, slot=1, value=1, time=2),)
    thorough_scopes = (
        ThoroughScope(
            Scope(slot=1),
            shows=(
                "report the highest vote",
                "one value per ballot and slot",
                "promises from a quorum",
                "adopt the value of the highest vote",
                "keep the promise",
            ),
        ),
        ThoroughScope(Scope(slot=2), seconds=2),
        ThoroughScope(Scope(ballot=3, slot=1), by_default=True, seconds=1),
        ThoroughScope(Scope(acceptor=4, slot=1), by_default=True),
        ThoroughScope(
            Scope(leases=1, slot=1, value=1, time=2),
            shows=(
                "wait until the last lease vote has ended",
                "an acceptor uses the early end of its clock",
                "never shorten a lease vote",
                "lease votes survive a restart",
                "grant a lease only to the promised ballot",
                "propose only after a lease",
                "read only while the lease lasts",
                "a leader uses the late end of its clock",
                "apply the reported slots first",
                "a read sees what its leader has committed",
            ),
        ),
        ThoroughScope(Scope(leases=1, acceptor=2, slot=2, value=1, time=3), seconds=3),
        # If the proof breaks, random walks look for a run in these.
        ThoroughScope(Scope(acceptor=5, ballot=4), walk=True, seconds=3),
        ThoroughScope(Scope(ballot=4, slot=3, value=3), walk=True, seconds=3),
        ThoroughScope(Scope(leases=1, ballot=3, time=4), walk=True, seconds=3),
    )

    max_bal: Map[Acceptor, Option[Ballot]]
    """The highest ballot that the acceptor has taken part in, in any slot."""
    max_vote: Map[tuple[Acceptor, Slot], Option[Proposal]]
    """For each slot, the highest ballot in which it voted, with the value."""
    prepares: Set[Prepare]
    """All 1a messages ever sent."""
    promises: Set[Promise]
    """All 1b messages ever sent, a record for each slot."""
    accepts: Set[Accept]
    """All 2a messages ever sent."""
    accepteds: Set[Accepted]
    """All 2b messages ever sent."""

    leases: Switch
    """Leader leases and lease reads."""
    true_time: Time
    """The true time. A node sees it only through its clock."""
    bound_to: Map[Acceptor, Option[Ballot]]
    """The ballot of the acceptor's last lease vote."""
    bound_until: Map[Acceptor, Time]
    """The end of the acceptor's last lease vote."""
    lease_grants: Set[LeaseGrant]
    """All lease votes ever sent."""
    announcements: Set[Announcement]
    """All announcements of chosen slots ever sent."""
    leader_applied: Set[AppliedSlot]
    """The slots that a read at each ballot's leader sees."""
    read_was_stale: History[bool]
    """Whether a read has missed a slot of which a client may have heard."""

    def init(self) -> None:
        """Nobody has promised, voted or sent anything."""
        self.max_bal = Map({a: None for a in Acceptor})
        self.max_vote = Map({(a, s): None for a in Acceptor for s in Slot})
        self.prepares = Set()
        self.promises = Set()
        self.accepts = Set()
        self.accepteds = Set()
        # Only leases use the remaining variables. Reusing `a` would change subclasses' digests.
        self.true_time = Time(0)
        self.bound_to = Map({grantor: None for grantor in Acceptor})
        self.bound_until = Map({grantor: Time(0) for grantor in Acceptor})
        self.lease_grants = Set()
        self.announcements = Set()
        self.leader_applied = Set()
        self.read_was_stale = False

    @action("ballot {b} asks all for promises")
    def phase_1a(self, b: Ballot) -> None:
        """The leader of ballot b asks all acceptors for promises, for all slots at once."""
        self.prepares |= {Prepare(b)}

    @action("{a} promises ballot {m.ballot}")
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        """Acceptor a promises for all slots, and reports its last vote in each."""
        require(m in self.prepares)
        require(self.below(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
        self.promises |= Set(
            {
                Promise(
                    a,
                    m.ballot,
                    s,
                    self.max_vote[a, s] if in_force("report the highest vote") else None,
                )
                for s in Slot
            }
        )

    @action("ballot {b} proposes {v} for slot {s}")
    def phase_2a(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> None:
        """The leader of ballot b has promises from quorum q and proposes v for slot s."""
        require(
            all(m.ballot != b or m.slot != s for m in self.accepts),
            rule="one value per ballot and slot",
        )
        require(
            all(
                any(m.acceptor == a and m.ballot == b and m.slot == s for m in self.promises)
                for a in q
            ),
            rule="promises from a quorum",
        )
        require(self.safe_by_reports(b, s, v, q), rule="adopt the value of the highest vote")
        # The lease may have ended since. Its votes show that all lower leases are over for good.
        require(not self.leases or self.has_had_lease(b), rule="propose only after a lease")
        self.accepts |= {Accept(b, s, v)}

    @action("{a} votes for {m.value} in ballot {m.ballot} for slot {m.slot}")
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        """Acceptor a votes for a proposal for one slot.

        The vote is also a promise for all other slots.
        """
        require(m in self.accepts)
        require(self.at_most(self.max_bal[a], m.ballot), rule="keep the promise")
        self.max_bal[a] = m.ballot
        self.max_vote[a, m.slot] = Proposal(m.ballot, m.value)
        self.accepteds |= {Accepted(a, m.ballot, m.slot, m.value)}

    def below(self, promised: Option[Ballot], b: Ballot) -> bool:
        """Whether the promise, if any, is below b."""
        return promised is None or promised < b

    def at_most(self, promised: Option[Ballot], b: Ballot) -> bool:
        """Whether the promise allows taking part in b."""
        return promised is None or promised <= b

    def safe_by_reports(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> bool:
        """Whether v is the value of the highest vote, if any, that q reports to b for slot s."""
        return not any(self.reports(m, b, s, q) for m in self.promises) or any(
            self.reports(m, b, s, q)
            and m.highest_vote is not None
            and m.highest_vote.value == v
            and all(
                n.highest_vote is not None and n.highest_vote.ballot <= m.highest_vote.ballot
                for n in self.promises
                if self.reports(n, b, s, q)
            )
            for m in self.promises
        )

    def reports(self, m: Promise, b: Ballot, s: Slot, q: Quorum[Acceptor]) -> bool:
        """Whether a promise to ballot b from a member of q reports a vote in slot s."""
        return m.ballot == b and m.slot == s and m.acceptor in q and m.highest_vote is not None

    def chosen_in(self, s: Slot, b: Ballot, v: Value) -> bool:
        """Whether a quorum has accepted v in slot s and ballot b."""
        return any(
            all(Accepted(a, b, s, v) in self.accepteds for a in q) for q in quorums(Acceptor)
        )

    @column
    def summary(self, a: Acceptor) -> str:
        """p1 v2@0 - = promised ballot 1; first slot: voted for v2 in ballot 0; second: no vote."""
        votes = [self.max_vote[a, s] for s in Slot]
        shown = " ".join("-" if v is None else f"{v.value}@{v.ballot}" for v in votes)
        promise = "" if self.max_bal[a] is None else f"p{self.max_bal[a]} "
        return promise + (shown if any(votes) else "")

    @column
    def leader_summary(self, b: Ballot) -> str:
        """b0 = leader of ballot 0: s1:v2 = proposed v2 for slot s1, ✓ = chosen."""
        proposed = {(m.slot, m.value) for m in self.accepts if m.ballot == b}
        return " ".join(sorted(f"{s}:{v}{'✓' * self.chosen_in(s, b, v)}" for s, v in proposed))

    @invariant
    def agreement(self) -> bool:
        """At most one value is chosen in a slot."""
        return all(
            v == w
            for s in Slot
            for v in Value
            for b in Ballot
            if self.chosen_in(s, b, v)
            for w in Value
            for c in Ballot
            if self.chosen_in(s, c, w)
        )

    @invariant
    def validity(self) -> bool:
        """Only proposed values are accepted, hence chosen."""
        return all(Accept(m.ballot, m.slot, m.value) in self.accepts for m in self.accepteds)

    @action_property
    def stability(self, after: MultiPaxos) -> bool:
        """What is chosen stays chosen."""
        return all(
            after.chosen_in(s, b, v)
            for s in Slot
            for b in Ballot
            for v in Value
            if self.chosen_in(s, b, v)
        )

    @witness
    def every_slot_is_chosen(self) -> bool:
        """A value is chosen in every slot."""
        return all(any(self.chosen_in(s, b, v) for b in Ballot for v in Value) for s in Slot)

    @witness
    def a_vote_is_adopted(self) -> bool:
        """A leader proposes the value of an earlier vote, of which it must have heard."""
        return any(
            # Each quorum that has reached its ballot has such a voter, so it had no free choice.
            all(
                any(Accepted(a, n.ballot, n.slot, n.value) in self.accepteds for a in q)
                for q in quorums(Acceptor)
                if all(any(self.max_bal[a] == b for b in Ballot if m.ballot <= b) for a in q)
            )
            # A variant's leader may use another kind of quorum, which meets each of these.
            or any(
                all(self.max_bal[a] is None for a in q if a != n.acceptor)
                for q in quorums(Acceptor)
            )
            for m in self.accepts
            for n in self.accepteds
            if n.ballot < m.ballot and n.slot == m.slot and n.value == m.value
        )

    @refines(ConsensusLog)
    def consensus_log(self) -> ConsensusLog:
        """For each slot, the chosen values are those that a quorum accepted in one ballot."""
        return ConsensusLog.state_of(
            chosen=Map(
                {
                    s: Set({v for v in Value if any(self.chosen_in(s, b, v) for b in Ballot)})
                    for s in Slot
                }
            )
        )

    # --- Leases: the acceptors

    @action("the time is {t}")
    def advance_true_time(self, t: Time) -> None:
        """Time passes."""
        require(self.leases)
        require(self.true_time < t)
        self.true_time = t

    @action("{a} grants ballot {b} a lease until {until}; its clock says {earliest}")
    def vote_for_lease(self, a: Acceptor, b: Ballot, until: Time, earliest: Time) -> None:
        """Acceptor a votes for a lease, or extends it. Its clock shows `earliest` or later."""
        require(self.leases)
        require(earliest <= self.true_time, rule="an acceptor uses the early end of its clock")
        # Otherwise a deposed leader could get its lease back.
        require(self.max_bal[a] == b, rule="grant a lease only to the promised ballot")
        is_free = self.bound_to[a] == b or self.bound_until[a] <= earliest
        require(is_free, rule="wait until the last lease vote has ended")
        require(self.bound_until[a] <= until, rule="never shorten a lease vote")
        self.bound_to[a] = b
        self.bound_until[a] = until
        self.lease_grants |= {LeaseGrant(a, b, until)}

    @action("{a} restarts")
    def restart_lease_voter(self, a: Acceptor) -> None:
        """Acceptor a crashes and restarts. It persisted its lease vote before sending it."""
        require(self.leases)
        if not in_force("lease votes survive a restart"):
            self.bound_to[a] = None
            self.bound_until[a] = Time(0)

    # --- Leases: the leaders

    @action("ballot {b} COMMITS slot {s}")
    def announce_chosen(self, b: Ballot, s: Slot, v: Value) -> None:
        """The leader of ballot b has the votes of a quorum. Only leaders count votes."""
        require(self.leases)
        require(self.chosen_in(s, b, v))
        self.announcements |= {Announcement(b, s)}
        if in_force("a read sees what its leader has committed"):
            self.leader_applied |= {AppliedSlot(b, s)}

    @action("ballot {b} applies slot {m.slot}")
    def apply_announced(self, b: Ballot, m: Announcement) -> None:
        """The leader of ballot b learns that a slot is chosen, perhaps while still a follower."""
        require(self.leases)
        require(m in self.announcements)
        self.leader_applied |= {AppliedSlot(b, m.slot)}

    @action("ballot {b} ANSWERS a lease read; its clock says {latest}")
    def read_by_lease(self, b: Ballot, q: Quorum[Acceptor], latest: Time) -> None:
        """The leader of ballot b answers a read locally. Its clock shows `latest` or earlier."""
        require(self.leases)
        require(self.true_time <= latest, rule="a leader uses the late end of its clock")
        require(self.lease_lasts(b, latest), rule="read only while the lease lasts")
        # The lease keeps later leaders from committing. It says nothing about earlier ones.
        require(self.has_applied_reports(b, q), rule="apply the reported slots first")
        misses_a_slot = any(
            AppliedSlot(b, m.slot) not in self.leader_applied for m in self.announcements
        )
        self.read_was_stale = self.read_was_stale or misses_a_slot

    def lease_lasts(self, b: Ballot, t: Time) -> bool:
        """Whether the lease votes of a quorum for ballot b last beyond time t."""
        voters = Set({m.acceptor for m in self.lease_grants if m.ballot == b and t < m.until})
        return is_quorum(voters, Acceptor)

    def has_had_lease(self, b: Ballot) -> bool:
        """Whether a quorum has ever voted for a lease of ballot b."""
        return is_quorum({m.acceptor for m in self.lease_grants if m.ballot == b}, Acceptor)

    def has_applied_reports(self, b: Ballot, q: Quorum[Acceptor]) -> bool:
        """Whether the leader of b has applied each slot, unless all of q report no vote in it."""
        return all(
            AppliedSlot(b, s) in self.leader_applied or Promise(a, b, s, None) in self.promises
            for s in Slot
            for a in q
        )

    # --- Leases: the properties

    @invariant
    def one_lease_holder(self) -> bool:
        """At each true time, at most one ballot holds a lease."""
        return not self.leases or all(
            b == c
            for b in Ballot
            if self.lease_lasts(b, self.true_time)
            for c in Ballot
            if self.lease_lasts(c, self.true_time)
        )

    @invariant
    def no_stale_lease_read(self) -> bool:
        """A read sees every slot that any leader has committed before it."""
        return not self.leases or not self.read_was_stale

    @witness
    def a_successor_may_read_alone(self) -> bool:
        """A leader holds a lease, and may answer with a slot that an earlier leader committed."""
        return self.leases and any(
            self.lease_lasts(b, self.true_time) and self.has_applied_reports(b, q)
            for m in self.announcements
            for b in Ballot
            if m.ballot < b
            for q in quorums(Acceptor)
        )

    @witness
    def a_stale_read_is_prevented(self) -> bool:
        """A leader whose lease has ended lacks a committed slot, and has answered no stale read."""
        return (
            self.leases
            and not self.read_was_stale
            and any(
                AppliedSlot(grant.ballot, m.slot) not in self.leader_applied
                for m in self.announcements
                for grant in self.lease_grants
                if grant.ballot < m.ballot and grant.until <= self.true_time
            )
        )

    recovery_check: ClassVar[Recovery | None] = Recovery(
        nodes=Acceptor,
        goal="every_slot_is_chosen",
        messages=("prepares", "promises", "lease_grants", "announcements"),
        # A leader knows what it has proposed, and a chosen value stays chosen.
        remembered=("accepts", "accepteds"),
        durable=("leader_applied",),
        scope=Scope(value=1),
        # Some designs get stuck only if two values compete for a slot.
        further_scopes=(Scope(slot=1, value=2),),
        spare=Scope(slot=0),
    )
