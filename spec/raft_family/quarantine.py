"""A replica that was stopped for its state still takes part in Raft, but its state has no say.

This is the protocol of `service/replica/member/divergence/quarantine.py`. The log of a quarantined
node is as good as any other, so Raft treats it like any other voter: it stores entries, votes and
may be elected. Only its object is in doubt. So its results and hashes count for nothing, it sends
no snapshot, and as a leader it only passes its log on.

Raft itself is unchanged, and `raft.py` covers it. Here an election and a commit are one step each,
so all logs are prefixes of one sequence, and a node has applied all that it has stored. Each
command returns the state, except for one that overwrites it. A node that is cut off counts as down.

The worst cases are assumed. All wrong states are equal, so wrong nodes support each other. Any
node may go wrong, as long as the wrong nodes outside the quarantine are no majority, and one node
there is right.
"""

from enum import Enum, auto

from ionian.spec.language import (
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Set,
    Sort,
    Switch,
    action,
    column,
    in_force,
    invariant,
    is_quorum,
    leads_to,
    may_end,
    record,
    require,
    witness,
)


class Node(Sort):
    """A voter."""


class Index(Ordered, zero=True):
    """A position in the log, from 1 on; 0 is the time before the first entry."""


class Fault(Enum):
    """What is wrong with an object."""

    NONE = auto()
    STATE = auto()
    """Its state is wrong, but no result has shown that yet."""
    RESULTS = auto()
    """It has also returned a wrong result, so its running digest differs."""
    LOOKS_ALIKE = auto()
    """Like STATE, but it has the right values in the wrong places. That stops no node."""
    PAST_RESULTS = auto()
    """A command has repaired its state, but its running digest still differs."""


@record
class State:
    """An object after the entries up to an index."""

    index: Index
    fault: Fault


class Quarantine(Protocol):
    """Nodes go wrong, are stopped for their state, return in quarantine, and leave it."""

    default_scope = Scope(node=3, index=2)
    leaves_out = "uncommitted entries, late reports, and membership changes"
    weakly_fair = ("elect(n)", "send_entries(n)", "send_snapshot(n)", "compact(n)", "leave(n)")
    strongly_fair = ("hand_over(n)",)

    removals: Switch
    """Lets a majority be quarantined, as after the removal of healthy members."""
    unordered: Switch
    """Equal states have different snapshots, as when a snapshot lists a set."""

    state: Map[Node, State]
    """The object of each node. Its index is also the end of the node's log."""
    snapshot: Map[Node, State]
    """The log of a node begins after its snapshot."""
    running: Set[Node]
    """The nodes that are up and connected."""
    quarantined: Set[Node]
    """The nodes whose folder has the file `quarantined`."""
    leader: Option[Node]
    """The leader of the latest term, while it runs."""
    acknowledged: Index
    """The last command whose caller has got a result."""
    overwritten_at: Index
    """The command that overwrites the state; 0 if there is none."""
    has_comparable_state: bool
    """Whether the operator has given the object that method."""
    is_calm: bool
    """Whether faults, restarts and commands have ended. Only then is progress promised."""
    is_accepted: bool
    """Whether the operator has accepted a doubtful state. It may then spread."""
    has_harmed: bool
    """Whether a correct node was stopped, or has got the wrong state of a quarantined one."""
    has_wrong_node_left: bool
    """Whether a comparison has ended the quarantine of a wrong state that nobody has accepted."""
    has_misled: bool
    """Whether advice has led to a backup with fewer commands than the folder had."""

    def init(self) -> None:
        """All nodes run, with empty logs."""
        self.state = Map({n: State(Index(0), Fault.NONE) for n in Node})
        self.snapshot = Map({n: State(Index(0), Fault.NONE) for n in Node})
        self.running = Set(Node)
        self.quarantined = Set()
        self.leader = None
        self.acknowledged = Index(0)
        self.overwritten_at = Index(0)
        self.has_comparable_state = False
        self.is_calm = False
        self.is_accepted = False
        self.has_harmed = False
        self.has_wrong_node_left = False
        self.has_misled = False

    # --- Faults and the operator

    @action("the state of {n} goes wrong")
    def go_wrong(self, n: Node) -> None:
        """A bug changes the object of node n."""
        require(not self.is_calm and n in self.running and self.is_right(n))
        self.state[n] = State(self.state[n].index, Fault.STATE)
        require(self.are_faults_tolerable())

    @action("the wrong state of {n} comes to look like the right one")
    def look_alike(self, n: Node) -> None:
        """For example, a transfer leaves node n with the right balances in the wrong accounts."""
        require(not self.is_calm and n in self.running & self.quarantined)
        require(self.state[n].fault == Fault.STATE)
        self.state[n] = State(self.state[n].index, Fault.LOOKS_ALIKE)

    @action("{n} goes down")
    def go_down(self, n: Node) -> None:
        """Node n crashes, or is cut off."""
        require(not self.is_calm and n in self.running)
        self.running -= {n}
        self.leader = None if self.leader == n else self.leader

    @action("{n} returns")
    def come_back(self, n: Node) -> None:
        """Node n runs again, with the state that it had."""
        require(not self.is_calm and n not in self.running)
        self.running |= {n}

    @action("{n} starts with the right code")
    def repair(self, n: Node) -> None:
        """Node n rebuilds its state from its snapshot and its log."""
        require(not self.is_calm and n not in self.running)
        self.running |= {n}
        self.state[n] = self.advanced(self.snapshot[n], self.state[n].index)

    @action("{n} commits a command that overwrites the state, with {group}")
    def overwrite(self, n: Node, group: Set[Node]) -> None:
        """The operator repairs each node that applies this command. It returns nothing."""
        require(self.overwritten_at == 0)
        self.overwritten_at = self.state[n].index + 1
        self.replicate(n, group)

    @action("the operator declares comparable_state")
    def declare(self) -> None:
        """From now on, equal states have equal hashes."""
        require(not self.is_calm and not self.can_compare())
        self.has_comparable_state = True

    @action("{n} is quarantined from an earlier membership")
    def inherit(self, n: Node) -> None:
        """Voters that were removed since have outvoted node n."""
        require(self.removals)
        require(not self.is_calm and not self.is_accepted)
        require(n not in self.running and n not in self.quarantined)
        self.quarantined |= {n}
        require(self.are_faults_tolerable())

    @action("the operator accepts the state of {n}")
    def accept(self, n: Node) -> None:
        """The operator follows the status of a stuck leader, and deletes its file."""
        require(self.leader == n and self.is_stuck(n))
        self.quarantined -= {n}
        self.leader = None
        self.is_accepted = True

    @action("salvage refuses the folder of {n}, and advises that of {advised}")
    def salvage(self, n: Node, advised: Node) -> None:
        """The operator makes a backup from the folder that the error names."""
        require(n in self.quarantined and n not in self.running)
        require(advised == n, rule="salvage advises no other folder")
        self.has_misled = self.has_misled or self.state[advised].index < self.state[n].index

    @action("faults and commands end")
    def calm_down(self) -> None:
        """From now on, the nodes are left alone."""
        require(not self.is_calm)
        self.is_calm = True

    # --- Raft

    @action("{n} is elected")
    def elect(self, n: Node) -> None:
        """A majority finds the log of node n up to date."""
        require(self.leader is None and n in self.running)
        # It may have the only running copy of a command, and then refuses its vote to all others.
        require(n not in self.quarantined or in_force("a quarantined node may be elected"))
        require(is_quorum({m for m in self.running if self.would_vote(m, n)}, Node))
        self.leader = n

    def would_vote(self, voter: Node, candidate: Node) -> bool:
        """Whether the candidate's log is complete enough for the voter."""
        is_lax = voter in self.quarantined and not in_force("a quarantined voter compares logs")
        return is_lax or self.state[voter].index <= self.state[candidate].index

    @action("{n} commits a command with {group}")
    def commit(self, n: Node, group: Set[Node]) -> None:
        """A caller submits a command that returns the state."""
        self.replicate(n, group)

    def replicate(self, n: Node, group: Set[Node]) -> None:
        """A majority stores and applies a command. Quarantined nodes count for that."""
        require(not self.is_calm and self.leader == n and n not in self.quarantined)
        require(n in group and group <= self.level_with(n) and is_quorum(group, Node))
        self.acknowledged = self.state[n].index + 1
        for m in Node:
            if m in group:
                self.state[m] = self.advanced(self.state[m], self.acknowledged)

    @action("{n} gets entries from {leader}")
    def send_entries(self, n: Node, leader: Node) -> None:
        """Node n catches up from the leader's log."""
        require(self.leader == leader and n in self.running)
        require(self.snapshot[leader].index <= self.state[n].index < self.state[leader].index)
        self.state[n] = self.advanced(self.state[n], self.state[leader].index)

    @action("{n} gets the snapshot of {leader}")
    def send_snapshot(self, n: Node, leader: Node) -> None:
        """Node n needs entries that the leader has compacted."""
        snapshot = self.snapshot[leader]
        require(self.leader == leader and n in self.running)
        require(self.state[n].index < snapshot.index)
        require(leader not in self.quarantined, rule="a quarantined node sends no snapshot")
        self.state[n] = snapshot
        self.snapshot[n] = snapshot
        if leader in self.quarantined:
            self.has_harmed = self.has_harmed or snapshot.fault != Fault.NONE
        else:  # a wrong leader that no comparison has found yet is one more fault
            require(self.are_faults_tolerable())

    @action("{leader} hands over to {n}")
    def hand_over(self, n: Node, leader: Node) -> None:
        """A quarantined leader transfers leadership to a node that has its log."""
        require(self.leader == leader and leader in self.quarantined)
        require(in_force("a quarantined leader hands over"))
        require(n != leader and n in self.level_with(leader) and is_quorum(self.running, Node))
        # Another quarantined node may still have the entries that this one has compacted.
        may_try = self.is_stuck(leader) and in_force("a stuck leader lets another one try")
        require(n not in self.quarantined or may_try)
        self.leader = n

    @action("{n} compacts its log")
    def compact(self, n: Node) -> None:
        """Node n takes a snapshot. In quarantine it reaches nobody, so it may be wrong."""
        require(n in self.running and self.snapshot[n].index < self.state[n].index)
        if n in self.quarantined:
            require(in_force("a quarantined node compacts"))
            # It may never leave, because its results may never be confirmed.
            is_cleared = self.are_enough(self.same_hash(n) - self.quarantined)
            require(not is_cleared or in_force("a cleared node compacts too"))
            # Otherwise its log does not grow, and a healthy node may be about to need it.
            require(self.has_healthy_leader(), rule="it compacts only under a healthy leader")
        elif in_force("a snapshot needs nodes outside the quarantine"):
            require(self.are_enough(self.same_results(n) - self.quarantined))
        else:
            require(is_quorum(self.same_results(n), Node))
        self.snapshot[n] = self.state[n]

    # --- Comparing

    @action("{n} stops for its results")
    def stop_for_results(self, n: Node) -> None:
        """A majority has another running digest."""
        rivals = self.level_with(n) - self.same_results(n)
        counted = rivals - self.quarantined if in_force("its results do not count") else rivals
        require(n in self.running and is_quorum(counted, Node))
        self.stop(n)

    @action("{n} stops for its state")
    def stop_for_state(self, n: Node) -> None:
        """A majority has other contents. The node's next start is in quarantine."""
        rivals = self.level_with(n) - self.same_contents(n)
        counted = rivals - self.quarantined if in_force("its hashes do not count") else rivals
        require(n in self.running and self.has_healthy_leader() and is_quorum(counted, Node))
        self.quarantined |= {n}
        self.stop(n)

    @action("{n} leaves the quarantine")
    def leave(self, n: Node) -> None:
        """A majority has the same hash and results. A new snapshot replaces the old one."""
        require(n in self.running and n in self.quarantined and self.has_healthy_leader())
        # A difference that is too weak to stop a node is no evidence that the node is right.
        is_strict = in_force("only equal states end the quarantine")
        group = self.same_hash(n) if is_strict else self.same_contents(n)
        if in_force("it leaves only with confirmed results"):
            group = group & self.same_results(n)
        if in_force("it is no witness for itself"):
            require(self.are_enough(group - self.quarantined))
        else:
            require(is_quorum(group, Node) and group == self.level_with(n))
        self.quarantined -= {n}
        self.snapshot[n] = self.state[n]
        if not self.has_right_state(n) and not self.is_accepted:
            self.has_wrong_node_left = True

    def stop(self, n: Node) -> None:
        """Node n stops with an error."""
        self.has_harmed = self.has_harmed or self.is_right(n)
        self.running -= {n}
        self.leader = None if self.leader == n else self.leader

    def are_enough(self, witnesses: Set[Node]) -> bool:
        """Whether these nodes are a majority, or all that are not quarantined."""
        return is_quorum(witnesses, Node) or witnesses == Set(Node) - self.quarantined

    def may_answer(self, n: Node) -> bool:
        """Whether node n may answer a read. Quarantined nodes abstain, if a majority needs them."""
        agreeing = self.same_results(n) - self.quarantined
        is_unopposed = self.healthy() <= agreeing or not in_force("a read waits for healthy nodes")
        may_go_on = is_unopposed and is_quorum(agreeing | self.quarantined, Node)
        return n in self.healthy() and (is_quorum(agreeing, Node) or may_go_on)

    # --- Helpers

    def advanced(self, state: State, index: Index) -> State:
        """An object after it has applied the entries up to an index."""
        if state.fault in (Fault.NONE, Fault.PAST_RESULTS) or state.index == index:
            return State(index, state.fault)
        if not state.index < self.overwritten_at <= index:
            return State(index, Fault.RESULTS)
        is_read_first = any(state.index < i < self.overwritten_at for i in Index)
        has_shown = is_read_first or state.fault == Fault.RESULTS
        return State(index, Fault.PAST_RESULTS if has_shown else Fault.NONE)

    def is_right(self, n: Node) -> bool:
        """Whether the state and the results of node n are correct."""
        return self.state[n].fault == Fault.NONE

    def has_right_state(self, n: Node) -> bool:
        """Whether the state of node n is correct, whatever it has returned."""
        return self.state[n].fault in (Fault.NONE, Fault.PAST_RESULTS)

    def looks_right(self, n: Node) -> bool:
        """Whether node n has the right values, in any places."""
        return self.has_right_state(n) or self.state[n].fault == Fault.LOOKS_ALIKE

    def has_wrong_results(self, n: Node) -> bool:
        """Whether the running digest of node n is wrong."""
        return self.has_wrong_digest(self.state[n])

    def has_wrong_digest(self, state: State) -> bool:
        """Whether an object has ever returned a wrong result."""
        return state.fault in (Fault.RESULTS, Fault.PAST_RESULTS)

    def can_compare(self) -> bool:
        """Whether equal states have equal hashes."""
        return self.has_comparable_state or not self.unordered

    def healthy(self) -> Set[Node]:
        """The running nodes that are not quarantined. Their states may be wrong all the same."""
        return self.running - self.quarantined

    def level_with(self, n: Node) -> Set[Node]:
        """The running nodes at the index of node n."""
        return Set({m for m in self.running if self.state[m].index == self.state[n].index})

    def same_state(self, n: Node) -> Set[Node]:
        """The running nodes with the state of node n."""
        is_right = self.has_right_state(n)
        return Set({m for m in self.level_with(n) if self.has_right_state(m) == is_right})

    def same_hash(self, n: Node) -> Set[Node]:
        """The running nodes that a comparison finds equal to node n."""
        return Set({m for m in self.same_state(n) if m == n or self.can_compare()})

    def same_contents(self, n: Node) -> Set[Node]:
        """The running nodes with the values of node n, in any places."""
        return Set({m for m in self.level_with(n) if self.looks_right(m) == self.looks_right(n)})

    def same_results(self, n: Node) -> Set[Node]:
        """The running nodes with the digest of node n."""
        is_wrong = self.has_wrong_results(n)
        return Set({m for m in self.level_with(n) if self.has_wrong_results(m) == is_wrong})

    def is_stuck(self, n: Node) -> bool:
        """What the status of a quarantined leader reports: all healthy nodes need its snapshot."""
        are_behind = all(self.state[m].index < self.snapshot[n].index for m in self.healthy())
        return n in self.quarantined and len(self.healthy()) > 0 and are_behind

    def can_catch_up(self, n: Node) -> bool:
        """Whether each acknowledged entry that node n lacks is in the log of a running node."""
        return all(
            any(self.snapshot[m].index < i <= self.state[m].index for m in self.running)
            for i in Index
            if self.state[n].index < i <= self.acknowledged
        )

    def are_faults_tolerable(self) -> bool:
        """Outside the quarantine, wrong nodes are no majority, and one node is right."""
        outside = Set(Node) - self.quarantined
        wrong = Set({n for n in outside if not self.is_right(n)})
        return self.is_accepted or (not is_quorum(wrong, Node) and wrong != outside)

    def has_calm_majority(self) -> bool:
        """Whether a majority keeps running, and one of its nodes is not quarantined."""
        return self.is_calm and is_quorum(self.running, Node) and len(self.healthy()) > 0

    def has_healthy_leader(self) -> bool:
        """Whether a node leads that is not quarantined."""
        return any(self.leader == n for n in self.healthy())

    def has_stuck_leader(self) -> bool:
        """Whether a quarantined node leads, and cannot hand over."""
        return any(self.leader == n and self.is_stuck(n) for n in Node)

    @column
    def summary(self, n: Node) -> str:
        """2 wrong Q = the node has two commands and a wrong state, and is quarantined."""
        wrong = "" if self.has_right_state(n) else " wrong"
        return f"{self.state[n].index}{wrong}{' Q' if n in self.quarantined else ''}"

    # --- Properties

    @may_end
    def is_left_alone(self) -> bool:
        """Nothing needs to happen any more."""
        return self.is_calm

    @invariant
    def no_correct_node_is_harmed(self) -> bool:
        """No correct node is stopped, and none gets a wrong state from the quarantine."""
        return self.is_accepted or not self.has_harmed

    @invariant
    def correct_nodes_prevail(self) -> bool:
        """No node that leaves the quarantine gives the wrong ones a majority."""
        return self.are_faults_tolerable()

    @invariant
    def no_wrong_state_leaves(self) -> bool:
        """A node with a wrong state stays in quarantine, however right that state looks."""
        return not self.has_wrong_node_left

    @invariant
    def no_wrong_digest_is_confirmed(self) -> bool:
        """Outside the quarantine, no snapshot has wrong results. It would overrule other nodes."""
        outside = Set(Node) - self.quarantined
        return self.is_accepted or not any(self.has_wrong_digest(self.snapshot[n]) for n in outside)

    @invariant
    def no_read_bypasses_a_correct_node(self) -> bool:
        """While a correct node runs outside the quarantine, no read sees wrong results."""
        is_watched = any(self.is_right(n) for n in self.healthy())
        is_wrong = any(self.may_answer(n) and self.has_wrong_results(n) for n in Node)
        return self.is_accepted or not (is_watched and is_wrong)

    @invariant
    def no_acknowledged_command_is_lost(self) -> bool:
        """A leader has every acknowledged command, and no advice gives one up."""
        has_all = all(self.state[n].index == self.acknowledged for n in Node if self.leader == n)
        return has_all and not self.has_misled

    @leads_to
    def a_majority_gets_a_leader(self) -> tuple[bool, bool]:
        """A healthy node comes to lead, if the running logs have the entries that it lacks."""
        is_possible = any(self.can_catch_up(n) for n in self.healthy())
        return self.has_calm_majority() and is_possible, self.has_healthy_leader()

    @leads_to
    def otherwise_the_status_says_so(self) -> tuple[bool, bool]:
        """If no healthy node comes to lead, a quarantined leader reports that it is stuck."""
        return self.has_calm_majority(), self.has_healthy_leader() or self.has_stuck_leader()

    @leads_to
    def a_repaired_node_serves_again(self, n: Node) -> tuple[bool, bool]:
        """If all nodes run, are right and can be compared, node n leaves, or a leader is stuck."""
        all_are_well = all(m in self.running and self.is_right(m) for m in Node)
        is_repaired = self.is_calm and all_are_well and self.can_compare()
        return is_repaired, n not in self.quarantined or self.has_stuck_leader()

    @leads_to
    def a_quarantined_log_is_compacted(self, n: Node) -> tuple[bool, bool]:
        """While its log can grow, a quarantined node does not keep its entries forever."""
        keeps = n in self.running & self.quarantined and self.has_healthy_leader()
        return self.is_calm, not keeps or self.snapshot[n].index == self.state[n].index

    @witness
    def a_quarantined_leader_is_stuck(self) -> bool:
        """The only running copy of a command is in a doubtful snapshot."""
        return self.has_stuck_leader()

    @witness
    def a_lone_healthy_node_answers(self) -> bool:
        """A node answers, although the only other running one has other results."""
        return any(
            self.leader == n and self.may_answer(n) and self.same_results(n) == Set({n})
            for n in Node
        )
