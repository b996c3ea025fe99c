"""A replica that starts with other code waits for a snapshot, and never replays its commands.

This adds the protocol of `service/replica/member/snapshots/other_code.py` to `quarantine.py`. A
waiting node has no state, so it counts as quarantined: it votes and stores entries, and has no say
in any comparison. Unlike other quarantined nodes, it never leads. It would pass its commands to a
follower that has missed them, and that one may have the new code too.

A node that is quarantined for its state does replay, which is the action `repair`. It may also
fetch a snapshot. The snapshots in `close()` and of an idle node are the action `compact`.
"""

from ionian.spec.language import (
    Map,
    Scope,
    Set,
    action,
    in_force,
    invariant,
    is_quorum,
    leads_to,
    require,
    witness,
)
from ionian.spec.raft_family.quarantine import Fault, Index, Node, Quarantine, State


class SnapshotWait(Quarantine, variant=True):
    """Nodes also start with other code, and fetch the snapshots of healthy nodes."""

    default_scope = Scope(node=3, index=1)
    weakly_fair = (*Quarantine.weakly_fair, "end_wait(n)", "compact_for_waiting(n)")  # type: ignore[assignment]

    needed: Map[Node, Index]
    """The last command that a waiting node has stored under its previous code; else 0."""
    has_replayed: bool
    """Whether such a command was applied or passed on, in place of a snapshot."""

    def init(self) -> None:
        """No node waits."""
        super().init()
        self.needed = Map({n: Index(0) for n in Node})
        self.has_replayed = False

    # --- The operator

    @action("{n} starts with other code")
    def upgrade(self, n: Node) -> None:
        """Node n has commands after its snapshot, as after a kill."""
        require(not self.is_calm and n not in self.running and n not in self.quarantined)
        require(self.snapshot[n].index < self.state[n].index)
        self.running |= {n}
        if in_force("other code waits for a snapshot"):
            self.needed[n] = self.state[n].index
            self.quarantined |= {n}
            self.state[n] = State(self.state[n].index, Fault.NONE)
            require(self.are_faults_tolerable())
        else:
            self.has_replayed = True

    @action("{n} starts with the right code")
    def repair(self, n: Node) -> None:
        """For a waiting node, that is its previous code, which still opens the folder."""
        super().repair(n)
        self.stop_waiting(n)

    @action("{n} fetches the snapshot of {giver}")
    def fetch(self, n: Node, giver: Node) -> None:
        """The operator repairs a quarantined node. It still needs a comparison to leave."""
        require(not self.is_calm and n in self.quarantined - self.waiting())
        self.adopt(n, giver)

    # --- The wait

    @action("{n} continues from the snapshot of {giver}")
    def end_wait(self, n: Node, giver: Node) -> None:
        """A waiting node gets the snapshot that it has asked for."""
        require(n in self.waiting())
        is_covered = self.needed[n] <= self.snapshot[giver].index
        require(is_covered, rule="the snapshot covers the old commands")
        self.has_replayed = self.has_replayed or not is_covered
        self.adopt(n, giver)
        self.stop_waiting(n)

    @action("{n} compacts its log for a waiting node")
    def compact_for_waiting(self, n: Node) -> None:
        """No majority can confirm the snapshot, since that takes the nodes which wait for it."""
        require(in_force("a snapshot for waiting nodes needs no majority"))
        require(n in self.healthy() and self.snapshot[n].index < self.state[n].index)
        require(self.has_majority_with_waiting())
        require(self.healthy() <= self.same_results(n), rule="all healthy nodes confirm it")
        # This is assumed. If every running state is wrong, the waiting nodes get a wrong one.
        require(any(self.is_right(m) for m in self.healthy()))
        self.snapshot[n] = self.state[n]

    def adopt(self, n: Node, giver: Node) -> None:
        """Node n restores the snapshot of a healthy node, and applies its own later entries."""
        require(n in self.running and giver in self.healthy() and self.leader is not None)
        require(self.snapshot[n].index < self.snapshot[giver].index <= self.state[n].index)
        self.snapshot[n] = self.snapshot[giver]
        self.state[n] = self.advanced(self.snapshot[n], self.state[n].index)

    def stop_waiting(self, n: Node) -> None:
        """Node n has a state again, if it has waited. A wrong one is one more fault."""
        if n in self.waiting():
            self.needed[n] = Index(0)
            self.quarantined -= {n}
            require(self.are_faults_tolerable())

    # --- What changes for a waiting node

    @action("{n} is elected")
    def elect(self, n: Node) -> None:
        """A waiting node asks for no votes."""
        require(n not in self.waiting(), rule="a waiting node never leads")
        super().elect(n)

    @action("{leader} hands over to {n}")
    def hand_over(self, n: Node, leader: Node) -> None:
        """A waiting node takes over from nobody."""
        require(n not in self.waiting())
        super().hand_over(n, leader)

    @action("{n} gets entries from {leader}")
    def send_entries(self, n: Node, leader: Node) -> None:
        """A waiting node stores them, and applies none."""
        self.has_replayed = self.has_replayed or self.state[n].index < self.needed[leader]
        super().send_entries(n, leader)

    @action("{n} gets the snapshot of {leader}")
    def send_snapshot(self, n: Node, leader: Node) -> None:
        """That replaces the whole log, so it ends a wait."""
        super().send_snapshot(n, leader)
        self.stop_waiting(n)

    @action("the state of {n} goes wrong")
    def go_wrong(self, n: Node) -> None:
        """A waiting node has no state."""
        require(n not in self.waiting())
        super().go_wrong(n)

    @action("{n} compacts its log")
    def compact(self, n: Node) -> None:
        """A waiting node keeps its log for the previous code."""
        require(n not in self.waiting())
        super().compact(n)

    @action("{n} leaves the quarantine")
    def leave(self, n: Node) -> None:
        """No comparison ends a wait."""
        require(n not in self.waiting())
        super().leave(n)

    def stop(self, n: Node) -> None:
        """No comparison stops a waiting node."""
        require(n not in self.waiting())
        super().stop(n)

    # --- Helpers

    def waiting(self) -> Set[Node]:
        """The nodes that wait for a snapshot."""
        return Set({n for n in Node if self.needed[n] > 0})

    def has_majority_with_waiting(self) -> bool:
        """Whether a running node waits, and those that do are a majority with the healthy ones."""
        waiting = self.waiting() & self.running
        return len(waiting) > 0 and is_quorum(self.healthy() | waiting, Node)

    def are_faults_tolerable(self) -> bool:
        """It is no fault if all nodes outside the quarantine have begun to wait."""
        are_all_out = self.quarantined == Set(Node) and len(self.waiting()) > 0
        return are_all_out or super().are_faults_tolerable()

    def has_calm_majority(self) -> bool:
        """A leader is promised only if some healthy node has the commands of the waiting ones."""
        has_commands = all(
            any(self.state[n].index <= self.state[m].index for m in self.healthy())
            for n in self.waiting()
        )
        return has_commands and super().has_calm_majority()

    # --- Properties

    @invariant
    def no_command_is_replayed_under_other_code(self) -> bool:
        """What a node has stored under its previous code reaches an object only in a snapshot."""
        return not self.has_replayed

    @leads_to
    def a_repaired_node_serves_again(self, n: Node) -> tuple[bool, bool]:
        """If all nodes run, are right and can be compared, and a leader is promised, n serves."""
        all_are_well = all(m in self.running and self.is_right(m) for m in Node)
        is_repaired = self.has_calm_majority() and all_are_well and self.can_compare()
        return is_repaired, n not in self.quarantined or self.has_stuck_leader()

    @leads_to
    def a_quarantined_log_is_compacted(self, n: Node) -> tuple[bool, bool]:
        """While its log can grow, a quarantined node compacts it, unless it waits."""
        keeps = n in self.running & self.quarantined - self.waiting() and self.has_healthy_leader()
        return self.is_calm, not keeps or self.snapshot[n].index == self.state[n].index

    @leads_to
    def a_wait_ends(self, n: Node) -> tuple[bool, bool]:
        """One healthy node with a right state is enough, even if the third voter is down."""
        are_right = all(self.is_right(m) for m in self.running)
        is_possible = self.has_healthy_leader() and self.has_majority_with_waiting() and are_right
        return self.is_calm and n in self.running and is_possible, n not in self.waiting()

    @witness
    def nobody_has_a_snapshot(self) -> bool:
        """All nodes wait."""
        return self.waiting() == Set(Node)
