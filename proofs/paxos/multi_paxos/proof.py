"""Why Multi-Paxos is safe, for any number of slots.

The lemmas form an inductive invariant of `spec/paxos_family/multi_paxos.py`.

The argument is that of `../proof.py`, once for each slot. The slots share one thing, an acceptor's
`max_bal`. A vote in another slot can only raise it, and a higher `max_bal` breaks no lemma.
Lamport, "Paxos Made Simple" (2001), sections 2.2 and 3.

A lease read misses no commit, for three reasons. No higher ballot has committed while the lease
lasts. The reader has applied what its own ballot has committed. And in every quorum, some promise
reports whatever a lower ballot commits, even if that commit comes later.
"""

from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Option, lemma, quorums
from ionian.spec.paxos import Proposal
from ionian.spec.paxos_family.multi_paxos import Accepted, AppliedSlot, MultiPaxos, Time


class MultiPaxosProof(MultiPaxos):
    """Multi-Paxos with the lemmas of its proof."""

    optional_parts = MultiPaxos.optional_parts
    order = (Slot, Ballot, Acceptor, Time, Value)
    theorems = ("agreement", "one_lease_holder", "lease_holders_are_highest")
    rests_on = ("with leases, the interval that a clock shows contains the true time",)

    # --- Definitions

    def was_cast(self, a: Acceptor, s: Slot, vote: Option[Proposal]) -> bool:
        """Whether acceptor a has cast this vote in slot s. True if the vote is None."""
        return vote is None or Accepted(a, vote.ballot, s, vote.value) in self.accepteds

    def reaches(self, vote: Option[Proposal], b: Ballot) -> bool:
        """Whether the vote is not None, and its ballot is at least b."""
        return vote is not None and b <= vote.ballot

    def will_never_vote(self, a: Acceptor, b: Ballot, s: Slot, v: Value) -> bool:
        """Whether a has moved past ballot b without voting in it for v in slot s."""
        has_left = not self.at_most(self.max_bal[a], b)
        return has_left and Accepted(a, b, s, v) not in self.accepteds

    # --- Acceptors

    @lemma("acceptors")
    def promises_bind(self) -> bool:
        """After an acceptor promises a ballot, its `max_bal` is never below that ballot.

        All slots share one `max_bal`. So `phase_2b` rejects a lower ballot in every slot, even in
        one that nobody had used when the promise was made.
        """
        return all(not self.below(self.max_bal[m.acceptor], m.ballot) for m in self.promises)

    @lemma("acceptors")
    def votes_bind(self) -> bool:
        """An acceptor's `max_bal` and `max_vote` for a slot are never below a vote it cast there.

        So `max_vote`, which `phase_1b` reports, is the acceptor's highest vote in the slot.
        """
        return all(
            not self.below(self.max_bal[m.acceptor], m.ballot)
            and self.reaches(self.max_vote[m.acceptor, m.slot], m.ballot)
            for m in self.accepteds
        )

    @lemma("acceptors")
    def last_vote_was_cast(self) -> bool:
        """If an acceptor's `max_vote` for a slot names a vote, it has cast this vote there.

        A promise reports `max_vote`, so a promise reports only real votes.
        """
        return all(self.was_cast(a, s, self.max_vote[a, s]) for a in Acceptor for s in Slot)

    # --- Proposals

    @lemma("proposals")
    def one_proposal_per_ballot_and_slot(self) -> bool:
        """In one ballot, at most one value is proposed for a slot.

        Otherwise two values could be chosen in the same ballot. A leader may propose for many
        slots in its ballot, but for each only once.
        """
        return all(
            m.value == n.value
            for m in self.accepts
            for n in self.accepts
            if m.ballot == n.ballot and m.slot == n.slot
        )

    @lemma("proposals")
    def promises_report_votes(self) -> bool:
        """If a promise reports a vote for a slot, its acceptor cast it there in a lower ballot.

        So the value that `phase_2a` adopts was proposed before, and was safe then.
        """
        return all(
            self.was_cast(m.acceptor, m.slot, m.highest_vote)
            and (m.highest_vote is None or m.highest_vote.ballot < m.ballot)
            for m in self.promises
        )

    @lemma("proposals")
    def promises_report_the_highest(self) -> bool:
        """For each slot, a promise reports the acceptor's highest vote below the promised ballot.

        The report stays true, because the acceptor votes in no lower ballot afterwards. This is
        why a leader needs phase 1 only once, however many slots it fills later.
        """
        return all(
            self.reaches(m.highest_vote, n.ballot)
            for m in self.promises
            for n in self.accepteds
            if m.acceptor == n.acceptor and m.slot == n.slot and n.ballot < m.ballot
        )

    # --- Safety

    @lemma("safety")
    def proposals_are_safe(self) -> bool:
        """In a proposal's slot, no other value is or can still be chosen in a lower ballot.

        This strengthens P2b of section 2.2, for each slot. `agreement` follows: two chosen
        values were both proposed, and the proposal in the higher ballot excludes the other value.
        """
        return all(
            any(self.will_never_vote(a, b, m.slot, v) for a in q)
            for m in self.accepts
            for b in Ballot
            if b < m.ballot
            for v in Value
            if v != m.value
            for q in quorums(Acceptor)
        )

    # --- Leases

    @lemma("leases")
    def running_grants_bind(self) -> bool:
        """An acceptor remembers each lease vote until that vote expires.

        So all its unexpired votes are for one ballot. Two quorums share an acceptor, and
        `one_lease_holder` follows.
        """
        return not self.leases or all(
            self.bound_to[m.acceptor] == m.ballot and m.until <= self.bound_until[m.acceptor]
            for m in self.lease_grants
            if self.true_time < m.until
        )

    @lemma("leases", uses=("running_grants_bind",))
    def grants_go_up(self) -> bool:
        """A lease's voter has promised its ballot, and its lease votes for lower ones expired.

        The promise keeps the acceptor from renewing those votes, so they stay expired.
        """
        return not self.leases or all(
            not self.below(self.max_bal[m.acceptor], m.ballot)
            and all(
                n.until <= self.true_time
                for n in self.lease_grants
                if n.acceptor == m.acceptor and n.ballot < m.ballot
            )
            for m in self.lease_grants
        )

    @lemma("leases")
    def proposers_have_had_a_lease(self) -> bool:
        """A ballot with a proposal has had a lease.

        This ties writes to leases. Acceptors need not look at a clock when they vote for a value.
        """
        return not self.leases or all(self.has_had_lease(m.ballot) for m in self.accepts)

    @lemma("leases")
    def announcements_are_chosen(self) -> bool:
        """A leader commits only what its ballot has chosen, and its reads see that slot.

        So a quorum has voted in the slot, and phase 1 of each higher ballot finds a vote there.
        """
        return not self.leases or all(
            AppliedSlot(m.ballot, m.slot) in self.leader_applied
            and any(self.chosen_in(m.slot, m.ballot, v) for v in Value)
            for m in self.announcements
        )

    @lemma(
        "leases",
        uses=("announcements_are_chosen", "validity", "proposers_have_had_a_lease", "grants_go_up"),
    )
    def lease_holders_are_highest(self) -> bool:
        """While a ballot holds a lease, no higher ballot has committed.

        The higher ballot would have had a lease. One of its voters is in the holder's quorum, and
        that acceptor's vote for the holder would have ended.
        """
        return not self.leases or all(
            m.ballot <= b
            for b in Ballot
            if self.lease_lasts(b, self.true_time)
            for m in self.announcements
        )
