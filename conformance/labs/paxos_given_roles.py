"""Ionian's handlers for the Paxos roles whose stage a student has not reached.

They get the same fields as the classes of the skeleton, `examples/labs/my_paxos.py`.
"""

from ionian.impl.paxos import Accepted, Ballot, Config, Promise, Proposal


class Proposer:
    """For the stage `acceptor`."""

    config: Config
    ballot: Ballot
    promises: dict[int, Promise]
    proposed: bytes | None
    prepares_to_send: list[Ballot]
    accepts_to_send: list[tuple[Ballot, bytes]]

    def start_ballot(self) -> None:
        """Phase 1a."""
        self.ballot = Ballot(self.ballot.round + 1, self.config.id)
        self.promises = {}
        self.proposed = None
        self.prepares_to_send.append(self.ballot)

    def on_promise(self, m: Promise, client_value: bytes) -> None:
        """Phase 2a."""
        if m.ballot != self.ballot or self.proposed is not None:
            return
        self.promises[m.sender] = m
        if self.config.is_phase_1_quorum(self.promises.keys()):
            votes = [p.highest_vote for p in self.promises.values() if p.highest_vote]
            self.proposed = max(votes).value if votes else client_value
            self.accepts_to_send.append((self.ballot, self.proposed))


class Learner:
    """For the stages `acceptor` and `proposer`."""

    config: Config
    votes: dict[Proposal, set[int]]
    chosen: Proposal | None

    def on_accepted(self, m: Accepted) -> None:
        """Count votes until a value is chosen. Later ones would only enlarge the search."""
        if self.chosen is not None:
            return
        proposal = Proposal(m.ballot, m.value)
        self.votes.setdefault(proposal, set()).add(m.sender)
        if self.config.is_phase_2_quorum(self.votes[proposal]):
            self.chosen = proposal
            self.votes.clear()
