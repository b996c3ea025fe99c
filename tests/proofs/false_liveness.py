"""Protocols and goals for which a liveness theorem is false."""

from ionian import Protocol, Quorum, Set, action, eventually, require, stage
from ionian.proofs.paxos.liveness import PaxosLiveness
from ionian.proofs.raft.liveness.proof import RaftLiveness
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Accept, Prepare
from ionian.spec.raft import AppendReply, Node, RequestVote, Role


class Mute(PaxosLiveness, variant=True):
    """An acceptor promises, but tells nobody."""

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        """No promise is sent."""
        require(m in self.prepares)
        require(self.below(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot


class Strict(PaxosLiveness, variant=True):
    """An acceptor refuses the very ballot that it has promised."""

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        """The guard has `<` for `<=`."""
        is_new = self.below(self.max_bal[a], m.ballot)
        super().phase_2b(a, m)
        require(is_new)


class Early(PaxosLiveness, variant=True):
    """No higher ballot has started, but perhaps neither has this one."""

    def choice(self, ballot: Ballot, live: Quorum[Acceptor]) -> tuple[bool, bool]:
        is_highest = all(m.ballot <= ballot for m in self.prepares)
        return is_highest, any(self.chosen_in(ballot, v) for v in Value)


class Proud(RaftLiveness, variant=True):
    """A voter wants a log that is better than its own."""

    def up_to_date(self, n: Node, m: RequestVote) -> bool:
        """The comparison has `>` for `>=`."""
        is_longer = m.last_log_term == self.last_term(n) and m.last_log_index > self.log[n].last
        return m.last_log_term > self.last_term(n) or is_longer


class Forgetful(RaftLiveness, variant=True):
    """A candidate may count its votes anew at any time."""

    @action
    def forget(self, n: Node) -> None:
        """This step leaves a stage, and lets a set of a rank grow."""
        require(self.role[n] == Role.CANDIDATE)
        self.votes_granted[n] = Set({n})


class Stubborn(RaftLiveness, variant=True):
    """A leader does not back off."""

    @action
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        """A refusal changes nothing."""
        before = self.next_index[n, m.follower]
        super().handle_append_reply(n, m)
        if self.role[n] == Role.LEADER and not m.success:
            self.next_index[n, m.follower] = before


class Hopeful(RaftLiveness, variant=True):
    """A leader may begin the back-off anew at any time."""

    @action
    def hope(self, n: Node, peer: Node) -> None:
        """Only the rank notices this step."""
        require(self.role[n] == Role.LEADER and peer != n)
        self.next_index[n, peer] = self.log[n].last + 1


class OldEntry(RaftLiveness, variant=True):
    """The entry may be of an earlier term."""

    def has_entry(self, leader: Node, term: Term, own: Index) -> bool:
        return 0 < own <= self.log[leader].last


class Heartbeats(RaftLiveness, variant=True):
    """The leader keeps sending, but perhaps no entries."""

    def sending(self, live: Quorum[Node], n: Node, peer: Node) -> bool:
        return n in live and peer in live


class Doors(Protocol):
    """One of two doors is open at each time, but neither stays open."""

    weakly_fair = ("go_left", "go_right")

    is_left: bool
    is_inside: bool

    def init(self) -> None:
        """The left door is open."""
        self.is_left = True
        self.is_inside = False

    @action
    def swap(self) -> None:
        """The other door opens."""
        self.is_left = not self.is_left

    @action
    def go_left(self) -> None:
        """Go through the left door."""
        require(self.left_is_open())
        self.is_inside = True

    @action
    def go_right(self) -> None:
        """Go through the right door."""
        require(self.right_is_open())
        self.is_inside = True

    def left_is_open(self) -> bool:
        """When the left door helps."""
        return self.is_left

    def right_is_open(self) -> bool:
        """When the right door helps."""
        return not self.is_left

    @eventually
    def entering(self) -> bool:
        return self.is_inside

    @stage(entering, by={go_left: left_is_open, go_right: right_is_open})
    def has_entered(self) -> bool:
        return self.is_inside
