"""Logs in `etcd_raft/`: receiving, replication and commits. Extends `disks.py`.

Sections are those of Ongaro's dissertation (2014).
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Set, action, first, in_force, require
from ionian.spec.raft_family.etcd_raft.disks import EtcdDisks
from ionian.spec.raft_family.etcd_raft.records import (
    Commitment,
    Entry,
    Kind,
    Message,
    Node,
    Progress,
    Role,
    nothing,
)


class EtcdLogs(EtcdDisks):
    """Nodes receive messages; leaders replicate and commit."""

    # --- Receiving

    @action("{m.source} -> {n}  {m.kind}, term {m.term}")
    def receive(self, n: Node, m: Message) -> None:
        """Node n receives a message.

        `handling` and `recount` record what it must then do before anything else.
        """
        require(m in self.network)
        require(m.target == n)
        require(self.idle(n))
        # A node's message to itself never crosses the network, and arrives once.
        if m.source == n:
            self.network -= {m}
        if m.term > self.term[n]:
            self.handling[n] = m
        elif m.term == self.term[n]:
            self.take_in(n, m)
        # A request of an earlier term may be answered, to depose its sender. All other messages of
        # earlier terms are ignored.
        elif m.kind in (Kind.APPEND, Kind.HEARTBEAT) or not in_force("ignore stale-term messages"):
            self.handling[n] = m

    @action
    def drop(self, n: Node) -> None:
        """Node n ignores a message.

        It may ignore a request of an earlier term. It may also ignore a candidate while it hears
        from its leader (section 4.2.3).
        """
        m = self.handling[n]
        require(m is not None)
        require(
            m.term < self.term[n]
            or (m.term > self.term[n] and m.kind == Kind.VOTE and self.lead[n] is not None)
        )
        self.handling[n] = None

    # --- Log replication (section 3.5)

    @action
    def propose(self, n: Node) -> None:
        """Leader n appends a command, or its term's empty first entry (sections 3.5 and 6.4)."""
        require(self.opening[n] or self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(self.opening[n] or self.is_member(n, n))
        self.opening[n] = False
        self.log[n] = self.log[n].append(Entry(self.term[n], None))

    @action
    def acknowledge(self, n: Node) -> None:
        """Leader n acknowledges its own entries, once they are on its disk."""
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        self.queued |= {
            self.message(Kind.APPEND_REPLY, self.term[n], n, n, self.log[n].last, Term(0), Index(0))
        }

    @action
    def send_append(self, n: Node, p: Node, last: Index) -> None:
        """Leader n sends AppendEntries to member p.

        The request carries the entries from next_index up to last, or none.
        """
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(p != n)
        require(self.is_member(n, p))
        # A member that needs a snapshot gets no entries until it has one.
        require(self.progress[n, p] != Progress.SNAPSHOT)
        prev = self.next_index[n, p] - 1
        require(self.compacted[n] <= prev)
        require(prev <= last)
        require(last <= self.log[n].last)
        entries = self.log[n].window(prev, last)
        self.queued |= {
            Message(
                Kind.APPEND,
                self.term[n],
                n,
                p,
                prev,
                self.term_at(n, prev),
                entries,
                self.commit[n],
                False,
                Index(0),
            )
        }
        if self.progress[n, p] == Progress.REPLICATE:
            self.next_index[n, p] = last + 1

    @action
    def send_heartbeat(self, n: Node, p: Node) -> None:
        """Leader n sends member p a heartbeat with its commit index."""
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(p != n)
        require(self.is_member(n, p))
        self.queued |= {
            self.message(
                Kind.HEARTBEAT,
                self.term[n],
                n,
                p,
                Index(0),
                Term(0),
                min(self.match_index[n, p], self.commit[n]),
            )
        }

    @action
    def answer_append(self, n: Node) -> None:
        """Follower n stores the leader's entries, or refuses them (section 3.5).

        A refusal says where the two logs may agree.
        """
        m = self.handling[n]
        require(m is not None)
        require(m.kind == Kind.APPEND)
        require(m.term == self.term[n] or not in_force("ignore stale-term messages"))
        require(self.role[n] == Role.FOLLOWER)
        self.handling[n] = None
        self.lead[n] = m.source
        if m.index < self.commit[n]:
            # What is committed agrees with every later leader's log.
            self.queued |= {
                self.message(
                    Kind.APPEND_REPLY, self.term[n], n, m.source, self.commit[n], Term(0), Index(0)
                )
            }
        elif self.follows_on(n, m):
            self.store(n, m)
            self.queued |= {
                self.message(
                    Kind.APPEND_REPLY, self.term[n], n, m.source, m.entries.last, Term(0), Index(0)
                )
            }
        else:
            at = self.guess(n, min(m.index, self.log[n].last), m.log_term)
            self.queued |= {
                Message(
                    Kind.APPEND_REPLY,
                    self.term[n],
                    n,
                    m.source,
                    m.index,
                    self.known_term(n, at),
                    nothing(),
                    Index(0),
                    True,
                    at,
                )
            }

    @action
    def answer_stale(self, n: Node) -> None:
        """Node n answers a request of an earlier term (CheckQuorum, PreVote).

        The answer tells the sender of the later term.
        """
        m = self.handling[n]
        require(m is not None)
        require(m.term < self.term[n])
        self.handling[n] = None
        self.queued |= {
            self.message(Kind.APPEND_REPLY, self.term[n], n, m.source, Index(0), Term(0), Index(0))
        }

    @action
    def answer_heartbeat(self, n: Node) -> None:
        """Follower n learns the commit index from a heartbeat."""
        m = self.handling[n]
        require(m is not None)
        require(m.kind == Kind.HEARTBEAT)
        require(m.term == self.term[n])
        require(self.role[n] == Role.FOLLOWER)
        # A heartbeat's commit index never exceeds what the follower has acknowledged.
        require(m.commit <= self.log[n].last)
        self.handling[n] = None
        self.lead[n] = m.source
        self.commit[n] = max(self.commit[n], m.commit)
        self.queued |= {
            self.message(
                Kind.HEARTBEAT_REPLY, self.term[n], n, m.source, Index(0), Term(0), Index(0)
            )
        }

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        """Leader n commits up to an entry of its own term that a quorum has on disk.

        A quorum includes a majority of each set of voters (sections 3.6.2 and 4.3).
        """
        require(self.role[n] == Role.LEADER)
        require(self.recount[n])
        require(self.commit[n] < i)
        require(i <= self.log[n].last)
        require(self.agreed(n, i), rule="commit needs a majority")
        # It commits all that it can.
        require(i == self.log[n].last or not self.agreed(n, i + 1))
        # An entry of an earlier term may still be overwritten although a majority holds it.
        require(self.log[n][i].term == self.term[n], rule="commit only entries of the current term")
        self.recount[n] = False
        self.commit[n] = i
        self.committed = self.committed.extend(self.log[n].window(Index(0), i))
        self.commitments |= {Commitment(self.term[n], i)}

    @action
    def keep_commit(self, n: Node) -> None:
        """Leader n finds nothing more to commit."""
        require(self.role[n] == Role.LEADER)
        require(self.recount[n])
        # The next entry that could be committed lacks a majority, or is of an earlier term. In that
        # case, so are all entries with a majority.
        require(
            self.commit[n] == self.log[n].last
            or not self.agreed(n, self.commit[n] + 1)
            or all(
                self.log[n][i].term != self.term[n] or not self.agreed(n, i)
                for i in self.log[n].indices()
                if i > self.commit[n]
            )
        )
        self.recount[n] = False

    @action
    def report_unreachable(self, n: Node, p: Node) -> None:
        """Leader n learns that a message to member p was lost.

        It sends again from the last entry that p acknowledged.
        """
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(self.progress[n, p] == Progress.REPLICATE)
        require(p != n)
        self.progress[n, p] = Progress.PROBE
        self.next_index[n, p] = self.match_index[n, p] + 1

    # --- Helpers

    def take_in(self, n: Node, m: Message) -> None:
        """Receive a message of the node's own term."""
        if m.kind == Kind.VOTE or (
            self.role[n] != Role.LEADER and m.kind in (Kind.APPEND, Kind.HEARTBEAT, Kind.SNAPSHOT)
        ):
            self.handling[n] = m
        if m.kind == Kind.VOTE_REPLY and self.role[n] == Role.CANDIDATE:
            # The first answer of a voter counts.
            if m.source not in self.granted[n] and m.source not in self.denied[n]:
                if m.reject:
                    self.denied[n] |= {m.source}
                else:
                    self.granted[n] |= {m.source}
            if self.won(n) or self.lost(n):
                self.handling[n] = m
        if (
            m.kind == Kind.APPEND_REPLY
            and self.role[n] == Role.LEADER
            and self.is_member(n, m.source)
        ):
            if m.reject:
                self.back_off(n, m.source, m)
            else:
                self.note_match(n, m.source, m)

    def note_match(self, n: Node, p: Node, m: Message) -> None:
        """Record how far member p holds the leader's log, if the leader did not know it yet."""
        moved = m.index > self.match_index[n, p]
        probed = self.progress[n, p] == Progress.PROBE and m.index == self.match_index[n, p]
        if moved:
            self.match_index[n, p] = m.index
            self.next_index[n, p] = max(self.next_index[n, p], m.index + 1)
        if moved or probed:
            self.recount[n] = True
            # The leader's log still has the entries after this index.
            if self.progress[n, p] == Progress.PROBE or (
                self.progress[n, p] == Progress.SNAPSHOT
                and self.compacted[n] <= self.match_index[n, p]
            ):
                self.progress[n, p] = Progress.REPLICATE
                self.next_index[n, p] = self.match_index[n, p] + 1
                self.pending_snapshot[n, p] = Index(0)

    def back_off(self, n: Node, p: Node, m: Message) -> None:
        """Go back to where the log of member p may agree, after a refusal (section 3.5).

        The leader never goes below what p is known to hold.
        """
        if self.progress[n, p] == Progress.REPLICATE:
            if m.index > self.match_index[n, p]:
                self.progress[n, p] = Progress.PROBE
                self.next_index[n, p] = self.match_index[n, p] + 1
        elif self.next_index[n, p] == m.index + 1:
            at = self.guess(n, m.hint, m.log_term) if m.log_term > 0 else m.hint
            self.next_index[n, p] = max(min(m.index, at + 1), self.match_index[n, p] + 1)

    def store(self, n: Node, m: Message) -> None:
        """Store the entries of an AppendEntries, and its commit index (section 3.5)."""
        new = first(
            i
            for i in m.entries.indices()
            if i > self.log[n].last or self.log[n][i].term != m.entries[i].term
        )
        if new is not None:
            # What is committed is never replaced.
            require(new > self.commit[n])
            self.log[n] = self.log[n].splice(new, m.entries)
        # Beyond the last entry that the AppendEntries covers, the log may still differ from the
        # leader's.
        covered = (
            m.entries.last if in_force("clamp the leader's commit index") else self.log[n].last
        )
        self.commit[n] = max(self.commit[n], min(m.commit, covered))

    # --- Conditions

    def agreed(self, n: Node, i: Index) -> bool:
        """Whether enough voters are known to leader n to hold its log up to i."""
        return self.suffice(n, Set({p for p in Node if i <= self.match_index[n, p]}))

    def follows_on(self, n: Node, m: Message) -> bool:
        """Whether node n holds the entry before those of an AppendEntries."""
        # A log has no gaps, even if the rule below is removed.
        gapless = m.index <= self.log[n].last
        return gapless and (
            self.term_at(n, m.index) == m.log_term
            or not in_force("AppendEntries consistency check")
        )

    def guess(self, n: Node, at: Index, t: Term) -> Index:
        """The highest position up to `at` where the logs may agree.

        Its term is at most t, or node n does not know its term.
        """
        later = first(i for i in self.log[n].indices() if self.log[n][i].term > t)
        # Terms never decrease along a log.
        bound = at if later is None or later > at else later - 1
        unknown = at > self.log[n].last or at < self.compacted[n]
        below = self.compacted[n] - 1 if self.compacted[n] > 0 else Index(0)
        return at if unknown else max(bound, below)

    def known_term(self, n: Node, i: Index) -> Term:
        """The term of an entry, or 0 if node n does not know it."""
        return Term(0) if i > self.log[n].last or i < self.compacted[n] else self.term_at(n, i)
