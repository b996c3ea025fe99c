"""A permissive Raft, with the steps that correct implementations take although Figure 2 does not.

These steps are safe: every property of Raft holds with them. `ionian refine impl` uses this spec
for third-party implementations, and `ionian trace validate` uses it for traces.
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Scope, action, require, witness
from ionian.spec.raft import AppendEntries, AppendReply, Node, RequestVote, Role
from ionian.spec.raft_family.deployed_raft import DeployedRaft


class AnyRaft(DeployedRaft):
    """DeployedRaft, plus the steps that other correct implementations take."""

    default_scope = Scope(node=3, term=2, index=1, value=1)
    # A new invariant of Raft must not reject a correct implementation that differs from Figure 2.
    # To inherit one, repeat it here: `name = DeployedRaft.name`.
    __is_permissive__ = True
    a_stale_read_is_prevented = DeployedRaft.a_stale_read_is_prevented

    @action("{n} sends AppendEntries after entry {prev}, up to {last}, commit index {commit}")
    def send_any_entries(self, n: Node, prev: Index, last: Index, commit: Index) -> None:
        """Leader n sends any part of its log, with its commit index or an earlier one.

        The receiver may have these entries already.
        """
        require(self.role[n] == Role.LEADER)
        require(prev <= last)
        require(last <= self.log[n].last)
        require(commit <= self.commit_index[n])
        self.append_requests |= {
            AppendEntries(
                self.current_term[n],
                n,
                prev,
                self.term_at(n, prev),
                self.log[n].window(prev, last),
                commit,
            )
        }

    @action("{n} refuses an AppendEntries")
    def refuse(self, n: Node) -> None:
        """Node n refuses an AppendEntries that it could accept."""
        self.append_replies |= {AppendReply(self.current_term[n], n, False, Index(0))}

    @action("{n} acknowledges entries up to {i}")
    def acknowledge_less(self, n: Node, i: Index) -> None:
        """Node n acknowledges fewer entries than it holds."""
        require(
            any(
                m.follower == n
                and m.term == self.current_term[n]
                and m.success
                and i <= m.match_index
                for m in self.append_replies
            )
        )
        self.append_replies |= {AppendReply(self.current_term[n], n, True, i)}

    @action("{n} restarts with commit index {i}")
    def restart_with_commit_index(self, n: Node, i: Index) -> None:
        """Node n crashes and restarts with its commit index i, which was on the disk.

        A real node may find an earlier commit index on its disk, and then only knows less.
        """
        require(i == self.commit_index[n])
        self.forget(n)
        self.commit_index[n] = i

    @action("{n} deletes its entries from {m.prev_log_index} on")
    def drop_conflict(self, n: Node, m: AppendEntries) -> None:
        """Node n refuses an AppendEntries, and deletes its entry before those of the request.

        The leader has another entry at that index.
        """
        require(m in self.append_requests)
        require(m.term == self.current_term[n])
        require(self.role[n] == Role.FOLLOWER)
        require(m.prev_log_index > 0)
        require(m.prev_log_index <= self.log[n].last)
        require(self.term_at(n, m.prev_log_index) != m.prev_log_term)
        self.cut(n, m.prev_log_index - 1)

    @action("{n} sends a snapshot up to entry {last}")
    def share_snapshot(self, n: Node, last: Index) -> None:
        """Node n sends a snapshot although it does not lead.

        The leaders of its term and of all later terms have these entries, too.
        """
        require(self.role[n] != Role.LEADER)
        require(Index(0) < last)
        require(last <= self.commit_index[n])
        self.append_requests |= {
            AppendEntries(
                self.current_term[n], n, Index(0), Term(0), self.log[n].window(Index(0), last), last
            )
        }

    @action("{n} starts an election in term {self.current_term[n]}, without its own vote")
    def stand_without_vote(self, n: Node) -> None:
        """Node n starts an election, and does not count itself.

        It is no longer a voter (dissertation, 4.2.2), or it writes its vote later.
        """
        require(self.role[n] != Role.LEADER)
        self.observe_term(n, self.current_term[n] + 1)
        self.role[n] = Role.CANDIDATE
        self.vote_requests |= {
            RequestVote(self.current_term[n], n, self.log[n].last, self.last_term(n))
        }

    @action("{n} votes for itself")
    def vote_for_itself(self, n: Node) -> None:
        """Candidate n writes its own vote, and counts it from now on."""
        require(self.role[n] == Role.CANDIDATE)
        require(self.voted_for[n] is None)
        self.voted_for[n] = n
        self.votes_granted[n] |= {n}

    @action("{n} learns that entry {m.prev_log_index} is committed")
    def learn_commit(self, n: Node, m: AppendEntries) -> None:
        """Node n learns that an entry of its log is committed, without handling m itself.

        The node may learn this from a vote request, the reply to a read, or its own disk. The
        information always comes from a leader, so m represents it: m names the entry, and says that
        it is committed.
        """
        require(m in self.append_requests)
        require(self.role[n] != Role.LEADER)
        # The leader of the node's term may lack what a later leader has committed, and delete it.
        require(m.term <= self.current_term[n])
        require(self.commit_index[n] < m.prev_log_index)
        require(m.prev_log_index <= m.leader_commit)
        require(self.follows_on(n, m))
        self.commit_index[n] = m.prev_log_index

    @witness
    def a_follower_learns_of_the_commit(self) -> bool:
        """A node that has never led learns that an entry is committed."""
        # Here a node can win without its own vote, so `voted_for` does not tell who has led.
        return any(
            self.commit_index[n] > 0 and all(won.node != n for won in self.leaders) for n in Node
        )
