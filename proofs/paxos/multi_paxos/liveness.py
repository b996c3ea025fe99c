"""Multi-Paxos chooses a value for each slot in the highest ballot, with and without leases.

The argument is that of Paxos. With leases, the leader first waits for the older ones to end.
"""

from ionian.proofs.paxos.multi_paxos.proof import MultiPaxosProof
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Quorum, Scope, lemma, liveness, quorums, rises, stage, steps_of
from ionian.spec.paxos import Prepare
from ionian.spec.paxos_family.multi_paxos import Accept, MultiPaxos, Time


class MultiPaxosLiveness(MultiPaxos):
    """Multi-Paxos with its liveness theorem. It adds no variable."""

    default_scope = Scope(acceptor=2, ballot=2, slot=2, value=2)
    optional_parts = MultiPaxos.optional_parts
    order = MultiPaxosProof.order
    rests_on = MultiPaxosProof.rests_on

    # --- The theorem

    @steps_of(MultiPaxos.phase_1a)
    def higher_ballot(self, ballot: Ballot, b: Ballot) -> bool:
        """A higher ballot starts."""
        return ballot < b

    @steps_of(MultiPaxos.phase_1b, each=("a",))
    def promising(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor, m: Prepare) -> bool:
        """A live acceptor answers the ballot's Prepare."""
        return a in live and m.ballot == ballot

    @steps_of(MultiPaxos.advance_true_time)
    def waiting(self) -> bool:
        """With leases: time passes, and eventually exceeds any bound."""
        return self.leases

    @steps_of(MultiPaxos.vote_for_lease, each=("a",))
    def leasing(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor, b: Ballot) -> bool:
        """With leases: a live acceptor votes for the ballot's lease, once older ones have ended."""
        return a in live and b == ballot

    @steps_of(MultiPaxos.phase_2a)
    def proposing(self, ballot: Ballot, slot: Slot, b: Ballot, s: Slot) -> bool:
        """The ballot's leader proposes for the slot."""
        return b == ballot and s == slot

    @steps_of(MultiPaxos.phase_2b, each=("a",))
    def accepting(
        self, ballot: Ballot, slot: Slot, live: Quorum[Acceptor], a: Acceptor, m: Accept
    ) -> bool:
        """A live acceptor votes for the ballot's proposal for the slot."""
        return a in live and m.ballot == ballot and m.slot == slot

    @liveness(never=higher_ballot, weakly_fair=(promising, waiting, leasing, proposing, accepting))
    def choice(self, ballot: Ballot, slot: Slot, live: Quorum[Acceptor]) -> tuple[bool, bool]:
        """If a quorum is live, the highest ballot that has started chooses a value in each slot."""
        is_highest = all(m.ballot <= ballot for m in self.prepares)
        is_chosen = any(self.chosen_in(slot, ballot, v) for v in Value)
        return Prepare(ballot) in self.prepares and is_highest, is_chosen

    # --- The stages

    @stage(choice, by=promising)
    def has_joined(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor) -> bool:
        """A live acceptor has the ballot as its `max_bal`.

        From now on, it extends no lease of a lower ballot.
        """
        return a not in live or self.max_bal[a] == ballot

    def the_time(self) -> Time:
        """The true time."""
        return self.true_time

    def end_of_vote(self, a: Acceptor) -> Time:
        """The end of the acceptor's last lease vote."""
        return self.bound_until[a]

    @stage(choice, by=waiting, rank=rises(the_time, to=end_of_vote))
    def is_free(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor) -> bool:
        """With leases, a live acceptor is bound to no other ballot."""
        if not self.leases or a not in live:
            return True
        return self.bound_to[a] == ballot or self.bound_until[a] <= self.true_time

    @stage(choice, by=leasing)
    def has_leased(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor) -> bool:
        """With leases, a live acceptor has voted for a lease of the ballot."""
        if not self.leases or a not in live:
            return True
        return any(m.acceptor == a and m.ballot == ballot for m in self.lease_grants)

    def is_ready(self, ballot: Ballot, slot: Slot, q: Quorum[Acceptor]) -> bool:
        """Quorum q has promised."""
        return all(self.has_promised(a, ballot, slot) for a in q)

    def can_propose(self, ballot: Ballot, slot: Slot, v: Value, q: Quorum[Acceptor]) -> bool:
        """Some quorum has promised, and its reports allow some value."""
        return self.is_ready(ballot, slot, q) and self.safe_by_reports(ballot, slot, v, q)

    @stage(choice, by={proposing: can_propose}, uses=("some_value_is_safe", "max_bal_has_a_cause"))
    def is_proposed(self, ballot: Ballot, slot: Slot) -> bool:
        """The ballot has a proposal for the slot.

        An acceptor that has voted in another slot no longer answers the Prepare. So the leader may
        need the promises of a quorum that is not live.
        """
        return any(m.ballot == ballot and m.slot == slot for m in self.accepts)

    @stage(choice, by=accepting)
    def has_voted(self, ballot: Ballot, slot: Slot, live: Quorum[Acceptor], a: Acceptor) -> bool:
        """A live acceptor has voted for the slot in the ballot."""
        return a not in live or any(
            m.acceptor == a and m.ballot == ballot and m.slot == slot for m in self.accepteds
        )

    def has_promised(self, a: Acceptor, b: Ballot, s: Slot) -> bool:
        """Whether a has answered the Prepare of ballot b."""
        return any(m.acceptor == a and m.ballot == b and m.slot == s for m in self.promises)

    def is_prepared(self, b: Ballot, s: Slot) -> bool:
        """Whether a quorum has answered the Prepare of ballot b."""
        return any(self.is_ready(b, s, q) for q in quorums(Acceptor))

    # --- Lemmas

    @lemma("progress")
    def ballots_were_started(self) -> bool:
        """Each promise and each proposal is for a ballot that has started."""
        return all(Prepare(m.ballot) in self.prepares for m in self.promises) and all(
            Prepare(m.ballot) in self.prepares for m in self.accepts
        )

    @lemma("progress")
    def promises_cover_all_slots(self) -> bool:
        """A promise for one slot is a promise for each slot."""
        return all(self.has_promised(m.acceptor, m.ballot, s) for m in self.promises for s in Slot)

    @lemma("progress", uses=("promises_cover_all_slots",))
    def proposals_were_prepared(self) -> bool:
        """A ballot with a proposal has the promises of a quorum, for each slot."""
        return all(self.is_prepared(m.ballot, s) for m in self.accepts for s in Slot)

    @lemma("progress", uses=("proposals_were_prepared",))
    def max_bal_has_a_cause(self) -> bool:
        """An acceptor's `max_bal` is a ballot that it, or a whole quorum, has promised."""
        return all(
            self.has_promised(a, b, s) or self.is_prepared(b, s)
            for a in Acceptor
            for b in Ballot
            if self.max_bal[a] == b
            for s in Slot
        )

    @lemma("progress")
    def one_proposal_per_ballot(self) -> bool:
        """In one ballot, at most one value is proposed for a slot."""
        return all(
            m.value == n.value
            for m in self.accepts
            for n in self.accepts
            if m.ballot == n.ballot and m.slot == n.slot
        )

    @lemma("progress")
    def some_value_is_safe(self) -> bool:
        """In each slot, the votes that a quorum reports leave some value safe to propose."""
        return all(
            any(self.safe_by_reports(b, s, v, q) for v in Value)
            for b in Ballot
            for s in Slot
            for q in quorums(Acceptor)
        )
