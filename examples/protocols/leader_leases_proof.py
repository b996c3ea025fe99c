"""Proves that leader leases never overlap, for any number of nodes, terms and membership changes.

The argument is about the winner of the latest election. Only that node can hold a lease, and a
majority of one of the last two configurations has promised it at least that long. Each election
needs one of those nodes. An earlier leader can never again find a majority.
"""

from leader_leases import Config, LeaderLeases, Node, Role, Term, Time, are_adjacent, decides

from ionian import History, action, lemma


class LeaderLeasesProof(LeaderLeases):
    """The spec, with the latest election as history."""

    order = (Node, Term, Time)
    counting_facts = ("majorities_meet", "adjacent_to_itself")

    winner: History[Node]
    won: History[Term]

    def init(self, leader: Node) -> None:
        super().init(leader)
        self.winner, self.won = leader, 0

    @action
    def win(self, n: Node) -> None:
        super().win(n)
        self.winner, self.won = n, self.term[n]

    def majorities_meet(self, old: Config, new: Config, a: set[Node], b: set[Node]) -> bool:
        """Majorities of adjacent configurations have a node in common."""
        return not (are_adjacent(old, new) and decides(old, a) and decides(new, b)) or bool(a & b)

    def adjacent_to_itself(self, config: Config) -> bool:
        """So two majorities of one configuration intersect, too."""
        return are_adjacent(config, config)

    def blocks_elections(self, nodes: set[Node]) -> bool:
        """Whether each election needs one of these nodes."""
        return decides(self.newest, nodes) or decides(self.previous, nodes)

    def backs_winner(self, n: Node) -> bool:
        return self.term[n] == self.won and self.choice[n] == self.winner

    @lemma("configurations")
    def the_last_two_are_adjacent(self) -> bool:
        """Each change adds or removes one voter."""
        return are_adjacent(self.previous, self.newest)

    @lemma("elections")
    def the_won_term_is_closed(self) -> bool:
        """A majority backs the winner, or has left its term."""
        return self.won == 0 or self.blocks_elections(
            {n for n in Node if self.backs_winner(n) or self.term[n] > self.won}
        )

    @lemma("elections")
    def candidates_have_moved_on(self) -> bool:
        """Nobody campaigns in the first term, nor does the winner in the term that it has won."""
        return self.term[self.winner] >= self.won and all(
            self.term[n] > (self.won if n == self.winner else 0)
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    @lemma("elections")
    def only_the_winner_is_current(self) -> bool:
        """Any other leader is of an earlier term."""
        return all(
            self.term[n] == self.won and self.config[n] == self.newest
            if n == self.winner
            else self.term[n] < self.won
            for n in Node
            if self.role[n] == Role.LEADER
        )

    @lemma("support")
    def only_leaders_have_support(self) -> bool:
        """A node that steps down forgets its support."""
        return all(
            self.role[n] == Role.LEADER for n in Node for p in Node if self.support[n, p] > 0
        )

    @lemma("support")
    def support_for_the_winner_is_promised(self) -> bool:
        """Nothing releases a node from a winner that still leads."""
        return all(
            self.backs_winner(n) and self.promised[n] == self.support[self.winner, n]
            for n in Node
            if self.support[self.winner, n] > 0
        )

    @lemma("support")
    def earlier_leaders_lack_a_majority(self) -> bool:
        """Too few nodes support an earlier leader, or could still fortify it."""
        return not any(
            decides(
                self.config[n],
                {p for p in Node if self.support[n, p] > 0 or self.term[p] <= self.term[n]},
            )
            for n in Node
            if self.role[n] == Role.LEADER and n != self.winner
        )

    @lemma("leases")
    def only_the_winner_has_a_lease(self) -> bool:
        """Each election comes after the end of all leases."""
        return all(n == self.winner for n in Node if self.lease[n] > self.now)

    @lemma("leases")
    def promises_outlast_the_lease(self) -> bool:
        """Those who have promised as long as the lease lasts block every election."""
        end = self.lease[self.winner]
        return end <= self.now or self.blocks_elections(
            {n for n in Node if self.backs_winner(n) and self.promised[n] >= end}
        )
