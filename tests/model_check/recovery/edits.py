"""Safe edits of Raft and Paxos. Each docstring begins with the expected finding."""

from ionian import (
    Map,
    Ordered,
    Quorum,
    Recovery,
    Scope,
    Set,
    Switch,
    Volatile,
    action,
    is_quorum,
    record,
    require,
)
from ionian.spec import paxos
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Prepare
from ionian.spec.paxos_family import multi_paxos
from ionian.spec.raft import (
    AppendEntries,
    AppendReply,
    Index,
    Node,
    Raft,
    RequestVote,
    Role,
    Term,
    Value,
)


class SilentFollower(Raft, variant=True):
    """never: a follower does not answer a request that it cannot append."""

    @action
    def handle_append_entries(self, n: Node, m: AppendEntries) -> None:
        require(m in self.append_requests)
        require(m.term < self.current_term[n] or self.follows_on(n, m))
        super().handle_append_entries(n, m)


class NoHeartbeats(Raft, variant=True):
    """never: a follower does not learn of the last commit from a request for a third node."""

    @action
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        require(self.next_index[n, peer] <= last)
        super().append_entries(n, peer, last)


class WaitsForOldEntries(Raft, variant=True):
    """never: a leader takes a command only if its whole log is committed."""

    @action
    def client_request(self, n: Node, v: Value) -> None:
        require(self.commit_index[n] == self.log[n].last)
        super().client_request(n, v)


class CandidateNeverRetries(Raft, variant=True):
    """never: only a follower times out, so a split vote is final."""

    @action
    def timeout(self, n: Node) -> None:
        require(self.role[n] == Role.FOLLOWER)
        super().timeout(n)


class CommitsOnlyTheNextEntry(Raft, variant=True):
    """never: an entry of an earlier term blocks all later ones."""

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        require(i == self.commit_index[n] + 1)
        super().advance_commit(n, i)


class StuckWithSwitch(Raft, variant=True):
    """recovers: but not while `thrifty` is on."""

    thrifty: Switch

    @action
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        require(m in self.append_replies)
        require(not self.thrifty or m.success)
        super().handle_append_reply(n, m)


class NeedsEqualLogs(Raft, variant=True):
    """not_within_bounds: two nodes with different logs refuse each other in every term."""

    def up_to_date(self, n: Node, m: RequestVote) -> bool:
        return m.last_log_term == self.last_term(n) and m.last_log_index == self.log[n].last


class PromisesOnce(Paxos, variant=True):
    """not_within_bounds: an acceptor that has voted answers no later ballot."""

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        require(self.max_vote[a] is None)
        super().phase_1b(a, m)


class VotesOncePerSlot(multi_paxos.MultiPaxos, variant=True):
    """not_within_bounds: an acceptor does not repeat its vote in a later ballot."""

    @action
    def phase_2b(self, a: Acceptor, m: multi_paxos.Accept) -> None:
        require(m in self.accepts)
        require(self.max_vote[a, m.slot] is None)
        super().phase_2b(a, m)


class AllMustStore(Raft, variant=True):
    """fewer_faults: an entry is committed once every node has it."""

    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        if self.role[n] == Role.LEADER:
            return len(supporters) == len(Node)
        return is_quorum(supporters, Node)


class AllMustStoreByDesign(AllMustStore, variant=True):
    """recovers: it has the line that the alarm of its parent suggests."""

    recovery_check = Recovery(max_down=0)


class Storing(Quorum[Node]):
    """The copies that an entry needs."""


class AllMustStoreByKind(Raft, variant=True):
    """recovers: the live nodes include a quorum of each kind."""

    default_scope = Scope(node=3, term=2, index=2, value=1, storing=3)

    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        if self.role[n] == Role.LEADER:
            return is_quorum(supporters, Storing)
        return is_quorum(supporters, Node)


class RefusesDuplicates(Raft, variant=True):
    """recovers: with a value that the scope of the starts lacks."""

    @action
    def client_request(self, n: Node, v: Value) -> None:
        require(all(self.log[n][i].value != v for i in self.log[n].indices()))
        super().client_request(n, v)


class AbortsByTimeout(Raft, variant=True):
    """recovers: the leader's own timer ends a transfer of leadership."""

    is_transferring: Volatile[Map[Node, bool]]

    def init(self) -> None:
        super().init()
        self.is_transferring = {n: False for n in Node}

    @action
    def begin_transfer(self, n: Node) -> None:
        require(self.role[n] == Role.LEADER)
        self.is_transferring[n] = True

    @action
    def client_request(self, n: Node, v: Value) -> None:
        require(not self.is_transferring[n])
        super().client_request(n, v)

    @action
    def timeout(self, n: Node) -> None:
        if self.is_transferring[n]:
            self.is_transferring[n] = False
        else:
            super().timeout(n)


class Session(Ordered):
    """Counts a node's connections."""


class CountsSessions(Raft, variant=True):
    """recovers: with two further elements of a sort that Raft does not have."""

    default_scope = Scope(node=3, term=2, index=2, value=1, session=3)
    session: Map[Node, Session]

    def init(self) -> None:
        super().init()
        self.session = {n: 0 for n in Node}

    @action
    def client_request(self, n: Node, v: Value) -> None:
        super().client_request(n, v)
        self.session[n] = self.session[n] + 2


class OneElectionPerTerm(Raft, variant=True):
    """recovers: the entries of a map for spare terms have their initial value."""

    is_unused: Map[tuple[Node, Term], bool]

    def init(self) -> None:
        super().init()
        self.is_unused = {(n, t): True for n in Node for t in Term}

    @action
    def become_leader(self, n: Node) -> None:
        require(self.is_unused[n, self.current_term[n]])
        super().become_leader(n)
        self.is_unused[n, self.current_term[n]] = False


@record
class Licence:
    node: Node
    term: Term
    last: Index
    last_term: Term
    commit: Index


class NeedsItsLicence(Raft, variant=True):
    """needs_declaration: an action takes a member of a large set, which may be a network."""

    licences: Set[Licence]

    def init(self) -> None:
        super().init()
        self.licences = Set()

    @action
    def become_leader(self, n: Node) -> None:
        super().become_leader(n)
        self.licences |= {Licence(n, self.current_term[n], Index(0), Term(0), Index(0))}

    @action
    def client_request(self, n: Node, v: Value, licence: Licence) -> None:
        require(licence in self.licences)
        require(licence.node == n and licence.term == self.current_term[n])
        super().client_request(n, v)


class KeepsItsLicence(NeedsItsLicence):
    """recovers: the same set is declared to be durable."""

    recovery_check = Recovery(durable=("licences",))


class LosesItsLicence(NeedsItsLicence, variant=True):
    """never: the same set is declared to hold messages."""

    recovery_check = Recovery(messages=("licences",))


class EveryThirdBallotProposes(Paxos, variant=True):
    """recovers: with a ballot that the first attempt may lack."""

    @action
    def phase_2a(self, b: Ballot, v: paxos.Value, q: Quorum[Acceptor]) -> None:
        require(int(b) % 3 == 0)
        super().phase_2a(b, v, q)


class CrashesThenRestarts(Raft, variant=True):
    """unconfirmed: a node that waits for its restart may be down, and not stuck."""

    is_down: Volatile[Map[Node, bool]]

    def init(self) -> None:
        super().init()
        self.is_down = {n: False for n in Node}

    @action
    def crash(self, n: Node) -> None:
        require(self.role[n] == Role.LEADER)
        self.is_down[n] = True

    @action
    def restart(self, n: Node) -> None:
        require(self.is_down[n])
        super().restart(n)
        self.is_down[n] = False

    @action
    def client_request(self, n: Node, v: Value) -> None:
        require(not self.is_down[n])
        super().client_request(n, v)

    @action
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        require(not self.is_down[n])
        super().append_entries(n, peer, last)

    @action
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        require(m in self.append_replies)
        require(not self.is_down[n])
        super().handle_append_reply(n, m)

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        require(not self.is_down[n])
        super().advance_commit(n, i)


class DeclaresItsCrashes(CrashesThenRestarts):
    """recovers: it has the line that the report of its parent suggests."""

    recovery_check = Recovery(down="is_down")


class RenamesItsTimer(SilentFollower, variant=True):
    """never: the new action is a timer, so no election gets around the bug."""

    dropped_actions = ("timeout",)

    @action
    def start_election(self, candidate: Node) -> None:
        super().timeout(candidate)


class OpensItsTerm(Raft, variant=True):
    """recovers: the leader's no-op is no request of a client."""

    @action
    def append_no_op(self, n: Node, v: Value) -> None:
        require(self.last_term(n) < self.current_term[n])
        super().client_request(n, v)


class KeepsItsFirstValue(multi_paxos.MultiPaxos, variant=True):
    """recovers: but not with two values, since an acceptor never votes for another one."""

    @action
    def phase_2b(self, a: Acceptor, m: multi_paxos.Accept) -> None:
        old = self.max_vote[a, m.slot]
        require(old is None or old.value == m.value)
        super().phase_2b(a, m)
