"""Two-phase commit with a lemma that is false."""

from two_phase_commit import Status, TwoPhaseCommit

from ionian import lemma


class FalseLemma(TwoPhaseCommit):
    """The protocol is right, but the coordinator may decide to abort after a vote."""

    @lemma("votes")
    def voters_never_abort(self) -> bool:
        """A participant that has voted never aborts."""
        return all(self.status[p] != Status.ABORTED for p in self.votes)
