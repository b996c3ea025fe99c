"""Two-phase commit: all participants of a transaction commit, or none does."""

from __future__ import annotations

import enum

from ionian import Map, Option, Protocol, Scope, Set, Sort
from ionian import action, action_property, invariant, may_end, require, witness


class Participant(Sort):
    """A database that takes part in the transaction."""


class Status(enum.Enum):
    """Where a participant stands."""

    WORKING = 1
    PREPARED = 2
    COMMITTED = 3
    ABORTED = 4


class Outcome(enum.Enum):
    """What the coordinator decides."""

    COMMIT = 1
    ABORT = 2


class TwoPhaseCommit(Protocol):
    """A coordinator collects votes and decides; participants follow its decision."""

    default_scope = Scope(participant=3)

    status: Map[Participant, Status]
    """Where each participant stands."""
    votes: Set[Participant]
    """The participants that have told the coordinator that they are prepared."""
    decision: Option[Outcome]
    """The coordinator's decision, sent to everyone; None before it is taken."""

    def init(self) -> None:
        """Everyone is working; nothing is decided."""
        self.status = Map({p: Status.WORKING for p in Participant})
        self.votes = Set()
        self.decision = None

    @action
    def prepare(self, p: Participant) -> None:
        """Participant p has done its part and votes to commit."""
        require(self.status[p] == Status.WORKING)
        self.status[p] = Status.PREPARED
        self.votes |= {p}

    @action
    def give_up(self, p: Participant) -> None:
        """Participant p aborts on its own."""
        require(self.undecided(p))
        # Once it has voted, the others may be counting on it.
        require(self.status[p] == Status.WORKING, rule="a vote is a promise")
        self.status[p] = Status.ABORTED

    @action
    def decide_to_commit(self) -> None:
        """The coordinator has every vote."""
        require(self.decision is None)
        # A participant that has not voted may still give up.
        require(all(p in self.votes for p in Participant), rule="commit only with every vote")
        self.decision = Outcome.COMMIT

    @action
    def decide_to_abort(self) -> None:
        """The coordinator has waited long enough."""
        require(self.decision is None)
        self.decision = Outcome.ABORT

    @action
    def follow(self, p: Participant) -> None:
        """Participant p hears of the decision."""
        require(self.undecided(p))
        require(self.decision is not None)
        self.status[p] = Status.COMMITTED if self.decision == Outcome.COMMIT else Status.ABORTED

    def undecided(self, p: Participant) -> bool:
        """Whether p has neither committed nor aborted."""
        return self.status[p] in (Status.WORKING, Status.PREPARED)

    @invariant
    def consistency(self) -> bool:
        """No participant commits while another one aborts."""
        return not any(
            self.status[p] == Status.COMMITTED and self.status[q] == Status.ABORTED
            for p in Participant
            for q in Participant
        )

    @action_property
    def finality(self, after: TwoPhaseCommit) -> bool:
        """A participant that has committed or aborted never changes its mind."""
        return all(self.undecided(p) or after.status[p] == self.status[p] for p in Participant)

    @may_end
    def all_have_decided(self) -> bool:
        """The transaction ends when every participant has committed or aborted."""
        return not any(self.undecided(p) for p in Participant)

    @witness
    def all_commit(self) -> bool:
        """The transaction can succeed."""
        return all(self.status[p] == Status.COMMITTED for p in Participant)

    @witness
    def all_abort_though_one_was_prepared(self) -> bool:
        """A participant can vote and still end in an abort."""
        return any(p in self.votes for p in Participant) and all(
            self.status[p] == Status.ABORTED for p in Participant
        )
