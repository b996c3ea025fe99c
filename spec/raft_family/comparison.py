"""Replicas compare the results of their commands, and agree on versions of `apply`.

This is the protocol of `divergence/tally.py` and `rolling_upgrades/versions.py` in
`service/replica/member/`. It begins where Raft ends: there is one log, and all its entries are
committed.

A faulty node may get any command wrong, in any of its incarnations. At most half of the nodes are
faulty. All wrong states have the same digest, which is the worst case: faulty nodes confirm each
other. Reports stay in a set, so each may arrive late, also from an earlier incarnation of its
sender.
"""

from ionian.spec.language import (
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    column,
    in_force,
    invariant,
    is_quorum,
    record,
    require,
    witness,
)


class Node(Sort):
    """A voter."""


class Index(Ordered, zero=True):
    """A position in the log, from 1 on; 0 is the time before the first entry."""


@record
class Digest:
    """What a node can see of a state. It can only test two digests for equality."""

    index: Index
    looks_right: bool


@record
class State:
    """The state of a node's object. Only the properties know whether it is correct."""

    digest: Digest
    is_right: bool


@record
class Report:
    """A node reports that its state has had this digest."""

    node: Node
    digest: Digest


class Comparison(Protocol):
    """Nodes report running digests. A state spreads only once a majority has had its digest."""

    default_scope = Scope(node=3, index=2)
    leaves_out = "membership changes, and nodes whose digests have different origins"

    last: Index
    """The end of the log."""
    first_new: Option[Index]
    """The first command that needs the new version of `apply`."""
    upgraded: Set[Node]
    """The nodes that run the new version."""
    rolled_back: Set[Node]
    """The nodes that have rolled back to the old version after the first new command."""
    faulty: Set[Node]
    """The nodes that may get commands wrong."""
    state: Map[Node, State]
    """The object of each node."""
    stopped: Set[Node]
    """The nodes that have stopped because their state has diverged."""
    reports: Set[Report]
    """All reports ever sent."""
    confirmed: Set[Digest]
    """The digests that some node has confirmed. It tells the others so."""
    shown: Set[State]
    """The states in snapshots and backups, and those that linearizable reads have seen."""

    def init(self, faulty: Set[Node]) -> None:
        """The log is empty, and all nodes run the old version."""
        require(2 * len(faulty) <= len(Node))
        empty = State(Digest(Index(0), True), True)
        self.last = Index(0)
        self.first_new = None
        self.upgraded = Set()
        self.rolled_back = Set()
        self.faulty = faulty
        self.state = Map({n: empty for n in Node})
        self.stopped = Set()
        self.reports = Set()
        self.confirmed = Set()
        self.shown = Set({empty})

    # --- Versions

    @action("a command is committed")
    def commit(self) -> None:
        """The log gets a command of a version that it has already."""
        self.last = self.last + 1

    @action("the first new command is committed")
    def commit_first_new(self) -> None:
        """The log gets its first command of the new version."""
        require(self.first_new is None)
        require(all(n in self.upgraded for n in Node), rule="every member has the version")
        self.last = self.last + 1
        self.first_new = self.last

    @action("{n} gets the new version")
    def upgrade(self, n: Node) -> None:
        """Node n gets the new code. `restore` is the restart that goes with it."""
        require(n not in self.upgraded)
        self.upgraded |= {n}

    @action("{n} starts with the old version")
    def roll_back(self, n: Node) -> None:
        """Node n starts from scratch with the old code, as a new member might."""
        require(n in self.upgraded and self.first_new is not None)
        self.upgraded -= {n}
        self.rolled_back |= {n}
        self.state[n] = State(Digest(Index(0), True), True)
        self.stopped -= {n}

    def can_run(self, n: Node, index: Index) -> bool:
        """Whether node n has the version for all commands up to an index."""
        return n in self.upgraded or self.first_new is None or index < self.first_new

    # --- Comparing

    @action("{n} applies the next command")
    def apply(self, n: Node, succeeds: bool) -> None:
        """Node n applies a command, correctly or not, and reports its digest."""
        before = self.state[n]
        require(n not in self.stopped and before.digest.index < self.last)
        require(succeeds or n in self.faulty)
        index = before.digest.index + 1
        require(self.can_run(n, index), rule="stop before a newer command")
        # A later command may have the right outcome on a wrong state.
        inherits = before.digest.looks_right or not in_force("the digest covers all entries")
        digest = Digest(index, succeeds and inherits)
        self.state[n] = State(digest, succeeds and before.is_right)
        self.reports |= {Report(n, digest)}

    @action("{n} confirms its digest")
    def confirm(self, n: Node) -> None:
        """A majority has reported the digest of node n."""
        digest = self.state[n].digest
        require(n not in self.stopped and Report(n, digest) in self.reports)
        agreeing = Set({m for m in Node if Report(m, digest) in self.reports})
        require(is_quorum(agreeing, Node), rule="a majority confirms")
        self.confirmed |= {digest}

    @action("{n} shows its state")
    def show(self, n: Node) -> None:
        """Node n takes a snapshot, writes a backup, or answers a linearizable read."""
        require(n not in self.stopped)
        require(self.state[n].digest in self.confirmed, rule="show only confirmed states")
        self.shown |= {self.state[n]}

    @action("{n} stops")
    def stop(self, n: Node) -> None:
        """Node n has diverged from the others, and stops with an error."""
        require(n not in self.stopped and len(self.rivals(n)) > 0)
        require(self.is_outvoted(n), rule="stop only when outvoted")
        self.stopped |= {n}

    @action("{n} restores a snapshot")
    def restore(self, n: Node, snapshot: State) -> None:
        """Node n restarts from its own snapshot, or gets that of another node."""
        require(snapshot in self.shown)
        require(self.can_run(n, snapshot.digest.index), rule="stop before a newer snapshot")
        self.state[n] = snapshot
        self.stopped -= {n}

    def opposite(self, n: Node) -> Digest:
        """The other digest at the index of node n."""
        return Digest(self.state[n].digest.index, not self.state[n].digest.looks_right)

    def rivals(self, n: Node) -> Set[Node]:
        """The other nodes that have reported another digest at the index of node n."""
        return Set({m for m in Node if m != n and Report(m, self.opposite(n)) in self.reports})

    def is_outvoted(self, n: Node) -> bool:
        """Whether another digest is confirmed, or node n can no longer be in a majority."""
        hopeful = Set(Node) - self.rivals(n)
        return self.opposite(n) in self.confirmed or not is_quorum(hopeful, Node)

    @column
    def summary(self, n: Node) -> str:
        """2 wrong = the node has applied two commands, and its state is wrong."""
        state = self.state[n]
        return f"{state.digest.index}{'' if state.is_right else ' wrong'}"

    # --- Properties

    @invariant
    def no_wrong_state_spreads(self) -> bool:
        """Every snapshot, backup and linearizable read has a correct state."""
        return all(state.is_right for state in self.shown)

    @invariant
    def no_silent_difference(self) -> bool:
        """A diverged node can stop as soon as the correct nodes have reported its index."""
        return all(
            self.state[n].is_right or self.is_outvoted(n)
            for n in Node
            if all(
                Report(m, Digest(self.state[n].digest.index, True)) in self.reports
                for m in Set(Node) - self.faulty
            )
        )

    @invariant
    def no_false_alarm(self) -> bool:
        """While the correct nodes are a majority, only diverged nodes stop."""
        has_majority = is_quorum(Set(Node) - self.faulty, Node)
        return not has_majority or all(not self.state[n].is_right for n in self.stopped)

    @invariant
    def no_state_beyond_the_version(self) -> bool:
        """No node has the state after a command that it cannot run."""
        return all(self.can_run(n, self.state[n].digest.index) for n in Node)

    @invariant
    def no_member_is_left_behind(self) -> bool:
        """Only a node that rolled back to the old version is unable to run the whole log."""
        return all(self.can_run(n, self.last) or n in self.rolled_back for n in Node)

    @witness
    def a_wrong_node_stops(self) -> bool:
        """A node stops with a wrong state."""
        return any(not self.state[n].is_right for n in self.stopped)

    @witness
    def a_new_command_gets_into_a_snapshot(self) -> bool:
        """A state after the first new command is shown."""
        return any(
            self.first_new is not None and self.first_new <= state.digest.index
            for state in self.shown
        )
