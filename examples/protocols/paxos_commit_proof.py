"""Why Paxos Commit is atomic, for any number of participants, acceptors and ballots.

Each participant's instance of Paxos chooses at most one value. A commit needs "prepared" from every
instance. An abort needs "aborted" from one, or is that of a participant who was never prepared.
"""

from paxos_commit import Acceptor, Ballot, Participant, PaxosCommit

from ionian import lemma, quorums


class PaxosCommitProof(PaxosCommit):
    """Paxos Commit with the lemmas of its proof."""

    order = (Participant, Ballot, Acceptor)

    @lemma("paxos")
    def proposals_are_safe(self) -> bool:
        """Below a proposal, no other value is chosen or can still be:
        in each quorum, somebody has left that ballot without a vote.
        """
        return all(
            any(self.promised[p, a] > b and a not in self.accepted_by[p, b] for a in q)
            for p in Participant
            for later in Ballot
            if self.proposal[p, later] is not None
            for b in Ballot
            if b < later and self.proposal[p, b] != self.proposal[p, later]
            for q in quorums(Acceptor)
        )

    @lemma("commit")
    def only_the_participant_says_prepared(self) -> bool:
        """A leader proposes "prepared" only if the participant has."""
        return all(
            self.says(p, Ballot(0), True)
            for p in Participant
            for b in Ballot
            if self.says(p, b, True)
        )

    @lemma("commit")
    def commits_have_a_reason(self) -> bool:
        """If somebody has committed, every instance has chosen "prepared"."""
        return self.committed == set() or all(self.chosen(p, True) for p in Participant)

    @lemma("commit")
    def aborts_have_a_reason(self) -> bool:
        """If somebody has aborted, a participant has refused, or an instance has
        chosen "aborted".
        """
        return self.aborted == set() or any(
            self.says(p, Ballot(0), False) or self.chosen(p, False) for p in Participant
        )

    def says(self, p: Participant, b: Ballot, prepared: bool) -> bool:
        return self.proposal[p, b] == prepared
