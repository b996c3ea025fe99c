"""Membership changes without messages, and why they are safe. `6-membership.md` explains them.

The model is separate from `deployed-raft`: no refinement connects the two. Run its proof with
the first command. After a change to the lemmas, the second renews the hints that keep it fast:

    ionian prove proofs/chapters/membership.py:MembershipProof
    python -m ionian.generate.proof_hints proofs/chapters/membership.py:MembershipProof
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    History,
    Map,
    Protocol,
    Scope,
    Set,
    ThoroughScope,
    action,
    action_property,
    column,
    in_force,
    invariant,
    is_majority,
    lemma,
    record,
    require,
    witness,
)
from ionian.spec.raft import Node
from ionian.spec.raft_family.members import (
    Configuration,
    all_nodes,
    is_joint,
    is_single_change,
    is_small,
    keeps_joint_order,
)


@record
class End:
    """Where a log ends: the term and the index of its last entry. A vote looks at nothing else."""

    term: Term
    index: Index


class Membership(Protocol):
    """Each node counts quorums in the latest configuration of its own log."""

    default_scope = Scope(node=3, term=2, index=3)
    thorough_scopes = (
        ThoroughScope(default_scope),
        # Two rival changes have disjoint quorums only with an even number of voters.
        ThoroughScope(Scope(node=4, term=3), shows=("commit before a change",)),
    )
    leaves_out = "messages, crashes, commands"

    current_term: Map[Node, Term]
    """The latest term that the node has entered."""
    leads: Map[Node, bool]
    """Whether the node was elected in its current term."""
    end: Map[Node, End]
    """The end of the node's log. An entry opens a term, or is a configuration."""
    config: Map[Node, Configuration]
    """The latest configuration in the node's log, committed or not."""
    settled: Map[Node, bool]
    """Whether the node knows that this configuration is committed."""
    has_committed: Map[Node, bool]
    """On leaders: whether the leader has committed an entry of its own term."""
    committed: History[End]
    """The entry of the latest commit."""

    def init(self) -> None:
        """All nodes vote, and all logs are empty."""
        self.current_term = Map({n: Term(0) for n in Node})
        self.leads = Map({n: False for n in Node})
        self.end = Map({n: End(Term(0), Index(0)) for n in Node})
        self.config = Map({n: all_nodes() for n in Node})
        self.settled = Map({n: True for n in Node})
        self.has_committed = Map({n: False for n in Node})
        self.committed = End(Term(0), Index(0))

    @action("{n} WINS term {t}")
    def elect(self, n: Node, t: Term, q: Set[Node]) -> None:
        """The nodes of q enter term t and elect n, which appends an entry to open the term."""
        require(n in q and self.decides(q, self.config[n]))
        require(all(self.current_term[v] < t for v in q))
        require(not any(self.is_behind(self.end[n], self.end[v]) for v in q))
        for v in q:
            self.current_term[v] = t
            self.leads[v] = v == n
        self.end[n] = End(t, self.end[n].index + 1)
        self.has_committed[n] = False

    @action("{n} copies the log of {leader}")
    def copy(self, n: Node, leader: Node) -> None:
        """Node n takes a leader's log, and learns whether its configuration is committed."""
        require(n != leader and self.leads[leader])
        require(self.current_term[n] <= self.current_term[leader])
        self.current_term[n] = self.current_term[leader]
        self.leads[n] = False
        self.end[n] = self.end[leader]
        self.config[n] = self.config[leader]
        self.settled[n] = self.settled[leader]

    @action("{n} COMMITS its log")
    def commit(self, n: Node, q: Set[Node]) -> None:
        """Leader n commits its whole log, which the nodes of q have stored in its term."""
        require(self.leads[n] and self.decides(q, self.config[n]))
        require(all(self.current_term[v] == self.current_term[n] for v in q))
        require(all(self.end[v] == self.end[n] for v in q))
        self.settled[n] = True
        self.has_committed[n] = True
        self.committed = self.end[n]

    @action("{n} {'begins a joint change' if joint else 'changes the voters'} to {voters}")
    def change(self, n: Node, voters: Set[Node], joint: bool) -> None:
        """Leader n appends a configuration, and uses it at once."""
        require(self.leads[n] and voters != Set())
        old = self.config[n]
        new = Configuration(voters, old.voters if joint else Set())
        require(is_small(old, new), rule="a simple change concerns one voter")
        require(keeps_joint_order(old, new), rule="end the joint configuration first")
        require(self.settled[n], rule="one change at a time")
        is_single = is_single_change(old, new)
        require(self.has_committed[n] or not is_single, rule="commit before a change")
        self.end[n] = End(self.current_term[n], self.end[n].index + 1)
        self.config[n] = new
        self.settled[n] = False

    def decides(self, q: Set[Node], c: Configuration) -> bool:
        """Whether q is a quorum of configuration c."""
        needs_old = is_joint(c) and in_force("a joint configuration needs both majorities")
        return is_majority(q, c.voters) and (not needs_old or is_majority(q, c.old_voters))

    def is_behind(self, end: End, other: End) -> bool:
        """Whether a log is less up to date than another."""
        return end.term < other.term or (end.term == other.term and end.index < other.index)

    def is_current(self, n: Node) -> bool:
        """Whether n's log is at least as up to date as the entry of the latest commit."""
        return not self.is_behind(self.end[n], self.committed)

    @column
    def summary(self, n: Node) -> str:
        """L2 3@2 {123} = leader in term 2, last entry at index 3 and of term 2, voters n1, n2, n3.

        F = follower. {123+234} is a joint configuration.
        """
        groups = (self.config[n].old_voters, self.config[n].voters)
        voters = "+".join("".join(sorted(str(v)[1:] for v in group)) for group in groups if group)
        role, end = "L" if self.leads[n] else "F", self.end[n]
        return f"{role}{self.current_term[n]} {end.index}@{end.term} {{{voters}}}"

    @invariant
    def election_safety(self) -> bool:
        """No two nodes lead the same term."""
        return all(
            n == p
            for n in Node
            for p in Node
            if self.leads[n] and self.leads[p] and self.current_term[n] == self.current_term[p]
        )

    @action_property
    def winners_are_current(self, after: Membership) -> bool:
        """No node wins an election with a log that ends before the latest commit."""
        return all(
            self.is_current(n)
            for n in Node
            if after.leads[n] and after.current_term[n] > self.current_term[n]
        )

    @action_property
    def commits_move_forward(self, after: Membership) -> bool:
        """No leader commits a log that ends before the latest commit."""
        return not self.is_behind(after.committed, self.committed)

    @witness
    def a_change_is_committed(self) -> bool:
        """A node knows that a configuration without some node is committed."""
        return any(self.settled[n] and self.config[n] != all_nodes() for n in Node)


class MembershipProof(Membership):
    """Membership changes, with the history and the lemmas of their proof."""

    order = (Term, Node, Index)
    counting_facts = ("every_step_keeps_half", "joint_steps_keep_more", "a_majority_meets_half")
    theorems = ("only_the_latest_term_decides",)

    base: History[Configuration]
    """The configuration of the latest commit."""
    single: History[Configuration]
    """The single-server change that was made from the base, or else the base itself."""
    latest_term: History[Term]
    """The term of the latest election."""
    decided_in: History[Configuration]
    """The configuration of the latest election or commit."""

    def init(self) -> None:
        """Nothing has been decided."""
        super().init()
        self.base = all_nodes()
        self.single = all_nodes()
        self.latest_term = Term(0)
        self.decided_in = all_nodes()

    @action
    def elect(self, n: Node, t: Term, q: Set[Node]) -> None:
        """The nodes of q enter term t and elect n, which appends an entry to open the term."""
        super().elect(n, t, q)
        self.latest_term = t
        self.decided_in = self.config[n]

    @action
    def commit(self, n: Node, q: Set[Node]) -> None:
        """Leader n commits its whole log, which the nodes of q have stored in its term."""
        super().commit(n, q)
        self.base = self.config[n]
        self.single = self.config[n]
        self.decided_in = self.config[n]

    @action
    def change(self, n: Node, voters: Set[Node], joint: bool) -> None:
        """Leader n appends a configuration, and uses it at once."""
        old = self.config[n]
        super().change(n, voters, joint)
        if self.is_current(n) and is_single_change(old, self.config[n]):
            self.single = self.config[n]

    # --- Definitions

    def may_follow(self, old: Configuration, new: Configuration) -> bool:
        """Whether two configurations are equal, or one change leads from the old to the new."""
        return old == new or (is_small(old, new) and keeps_joint_order(old, new))

    def is_near(self, c: Configuration) -> bool:
        """Whether c is the base, a joint step from it, or its one single-server change."""
        has_no_rival = not is_single_change(self.base, c) or c == self.single
        return c == self.base or (self.may_follow(self.base, c) and has_no_rival)

    def in_latest_term(self) -> Set[Node]:
        """The nodes that have entered the term of the latest election."""
        return Set({v for v in Node if self.current_term[v] == self.latest_term})

    def could_vote_for(self, n: Node) -> Set[Node]:
        """The nodes whose logs allow them to vote for n."""
        return Set({v for v in Node if not self.is_behind(self.end[n], self.end[v])})

    def without_later_entries(self, n: Node) -> Set[Node]:
        """The nodes that have no entry of a later term than n's."""
        return Set({v for v in Node if self.end[v].term <= self.current_term[n]})

    def has_majority(self, q: Set[Node], c: Configuration) -> bool:
        """Whether q has a majority of c's voters. Old voters do not count."""
        return is_majority(q, c.voters)

    def has_half(self, q: Set[Node], c: Configuration) -> bool:
        """Whether q has at least half of c's voters."""
        return len(c.voters & q) >= len(c.voters - q)

    # --- Proved by counting

    def every_step_keeps_half(self, old: Configuration, c: Configuration, q: Set[Node]) -> bool:
        """A quorum has at least half of the voters of the configuration before."""
        return not (self.may_follow(old, c) and self.decides(q, c)) or self.has_half(q, old)

    def joint_steps_keep_more(self, old: Configuration, c: Configuration, q: Set[Node]) -> bool:
        """Except after a single-server change, a quorum has a majority of the voters before."""
        is_no_single = old == c or (self.may_follow(old, c) and not is_single_change(old, c))
        return not (is_no_single and self.decides(q, c)) or self.has_majority(q, old)

    def a_majority_meets_half(self, c: Configuration, q: Set[Node], r: Set[Node]) -> bool:
        """A majority of the voters shares a node with any half of them."""
        return not (self.has_majority(q, c) and self.has_half(r, c)) or q & r != Set()

    # --- Terms and logs

    @lemma("terms and logs")
    def terms_are_ordered(self) -> bool:
        """No log is ahead of its node's term, and no node is ahead of the latest election."""
        return self.committed.term <= self.latest_term and all(
            self.end[n].term <= self.current_term[n] <= self.latest_term for n in Node
        )

    @lemma("terms and logs")
    def a_quorum_is_in_the_latest_term(self) -> bool:
        """A quorum of a configuration near the base has entered the latest term."""
        return self.is_near(self.decided_in) and (
            self.latest_term == 0 or self.decides(self.in_latest_term(), self.decided_in)
        )

    @lemma("terms and logs")
    def leaders_end_in_their_term(self) -> bool:
        """A leader's log ends in its term, and no other log of that term ends later."""
        return all(
            0 < self.current_term[n] == self.end[n].term
            and (self.committed.term != self.current_term[n] or self.is_current(n))
            and (self.end[p].term != self.current_term[n] or self.end[p].index <= self.end[n].index)
            for n in Node
            if self.leads[n]
            for p in Node
        )

    @lemma("terms and logs")
    def only_the_latest_term_decides(self) -> bool:
        """The nodes in earlier terms than the latest are no quorum for any current log."""
        return all(
            not self.decides(
                Set({v for v in Node if self.current_term[v] < self.latest_term}), self.config[n]
            )
            for n in Node
            if self.is_current(n)
        )

    @lemma("terms and logs")
    def equal_ends_have_one_configuration(self) -> bool:
        """A log that ends where a leader's log ends has that leader's configuration."""
        return all(
            self.config[p] == self.config[n]
            for n in Node
            for p in Node
            if self.leads[n]
            and self.end[p].term == self.current_term[n]
            and self.end[p].index == self.end[n].index
        )

    @lemma("terms and logs")
    def commits_are_recorded(self) -> bool:
        """The latest commit is not from before the term of a leader that has committed."""
        return all(
            self.current_term[n] <= self.committed.term
            for n in Node
            if self.leads[n] and self.has_committed[n]
        )

    # --- Current logs

    @lemma("current logs")
    def current_logs_are_near(self) -> bool:
        """The configuration of a current log is near the base."""
        return all(self.is_near(self.config[n]) for n in Node if self.is_current(n))

    @lemma("current logs")
    def settled_nodes_use_the_base(self) -> bool:
        """If a node with a current log is settled, its configuration is the base."""
        return all(
            self.config[n] == self.base for n in Node if self.is_current(n) and self.settled[n]
        )

    @lemma("current logs")
    def no_single_change_is_open(self) -> bool:
        """While a leader with a current log may make a single-server change, none has been made."""
        return all(
            self.single == self.base
            for n in Node
            if self.leads[n] and self.is_current(n) and self.settled[n] and self.has_committed[n]
        )

    # --- Outdated logs

    @lemma("outdated logs")
    def outdated_logs_cannot_win(self) -> bool:
        """The nodes that could vote for an outdated log are no quorum of its configuration."""
        return all(
            not self.decides(self.could_vote_for(n), self.config[n])
            for n in Node
            if not self.is_current(n)
        )

    @lemma("outdated logs")
    def outdated_leaders_cannot_escape(self) -> bool:
        """The logs of later terms also block each change that an outdated leader may still make."""
        return all(
            not self.has_majority(self.without_later_entries(n), self.config[n])
            and (
                not self.has_committed[n]
                or not self.has_half(self.without_later_entries(n), self.config[n])
            )
            for n in Node
            if self.leads[n] and self.settled[n] and not self.is_current(n)
        )
