"""Paxos chooses a value in the highest ballot, for any acceptors, ballots, values and quorums."""

from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Quorum, Scope, lemma, liveness, quorums, stage, steps_of
from ionian.spec.paxos import Accept, Paxos, Prepare


class PaxosLiveness(Paxos):
    """Paxos with its liveness theorem. It adds no variable."""

    default_scope = Scope(acceptor=3, ballot=2, value=2)
    order = PaxosProof.order

    # --- The theorem

    @steps_of(Paxos.phase_1a)
    def higher_ballot(self, ballot: Ballot, b: Ballot) -> bool:
        """A higher ballot starts."""
        return ballot < b

    @steps_of(Paxos.phase_1b, each=("a",))
    def promising(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor, m: Prepare) -> bool:
        """A live acceptor answers the ballot's Prepare."""
        return a in live and m.ballot == ballot

    @steps_of(Paxos.phase_2a)
    def proposing(self, ballot: Ballot, b: Ballot) -> bool:
        """The ballot's leader proposes."""
        return b == ballot

    @steps_of(Paxos.phase_2b, each=("a",))
    def accepting(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor, m: Accept) -> bool:
        """A live acceptor votes for the ballot's proposal."""
        return a in live and m.ballot == ballot

    @liveness(never=higher_ballot, weakly_fair=(promising, proposing, accepting))
    def choice(self, ballot: Ballot, live: Quorum[Acceptor]) -> tuple[bool, bool]:
        """If a quorum is live, the highest ballot that has started chooses a value."""
        is_highest = all(m.ballot <= ballot for m in self.prepares)
        is_chosen = any(self.chosen_in(ballot, v) for v in Value)
        return Prepare(ballot) in self.prepares and is_highest, is_chosen

    # --- The stages

    @stage(choice, by=promising)
    def has_answered(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor) -> bool:
        """A live acceptor has promised, unless the proposal has already been sent.

        An acceptor that has voted in the ballot no longer answers its Prepare.
        """
        return a not in live or self.has_promised(a, ballot) or self.is_proposed(ballot)

    def can_propose(self, ballot: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        """Some quorum has promised, and its reports allow some value."""
        return all(self.has_promised(a, ballot) for a in q) and self.safe_by_reports(ballot, v, q)

    @stage(choice, by={proposing: can_propose})
    def is_proposed(self, ballot: Ballot) -> bool:
        """The ballot has a proposal.

        The live acceptors are a quorum, and their reports always leave some value safe.
        """
        return any(m.ballot == ballot for m in self.accepts)

    @stage(choice, by=accepting)
    def has_voted(self, ballot: Ballot, live: Quorum[Acceptor], a: Acceptor) -> bool:
        """A live acceptor has voted in the ballot.

        No higher ballot has started, so no promise forbids the vote.
        """
        return a not in live or any(m.acceptor == a and m.ballot == ballot for m in self.accepteds)

    def has_promised(self, a: Acceptor, b: Ballot) -> bool:
        """Whether a has answered the Prepare of ballot b."""
        return any(m.acceptor == a and m.ballot == b for m in self.promises)

    # --- Lemmas

    @lemma("progress")
    def ballots_were_started(self) -> bool:
        """Each promise and each proposal is for a ballot that has started."""
        return all(Prepare(m.ballot) in self.prepares for m in self.promises) and all(
            Prepare(m.ballot) in self.prepares for m in self.accepts
        )

    @lemma("progress")
    def max_bal_has_a_cause(self) -> bool:
        """An acceptor's `max_bal` is a ballot that it has promised, or one with a proposal."""
        return all(
            self.has_promised(a, b) or self.is_proposed(b)
            for a in Acceptor
            for b in Ballot
            if self.max_bal[a] == b
        )

    @lemma("progress")
    def one_proposal_per_ballot(self) -> bool:
        """At most one value is proposed in a ballot."""
        return all(
            m.value == n.value for m in self.accepts for n in self.accepts if m.ballot == n.ballot
        )

    @lemma("progress")
    def some_value_is_safe(self) -> bool:
        """The votes that a quorum reports always leave some value safe to propose.

        There is either a highest reported vote or none, because each step adds only one report.
        """
        return all(
            any(self.safe_by_reports(b, v, q) for v in Value)
            for b in Ballot
            for q in quorums(Acceptor)
        )
