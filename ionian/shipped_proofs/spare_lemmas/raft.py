"""Spare lemmas for edits of Raft, and the lines that record its history in a new action."""

from ionian.language import ir
from ionian.model_check.infer_lemmas.repair.patch import Recorder
from ionian.proofs.raft.history import Vote
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import lemma
from ionian.spec.raft import Node, Role


def _for_a_leader(node: str) -> tuple[str, ...]:
    return (
        f"if self.role[{node}] == Role.LEADER:",
        f"    self.leader_log[self.current_term[{node}]] = self.log[{node}]",
        f"    self.acked[{node}, self.current_term[{node}]] = self.log[{node}].last",
    )


RECORDERS = (
    Recorder(
        variable="log",
        history="leader_log",
        applies=lambda value: isinstance(value, ir.Append),
        lines=_for_a_leader("{key}"),
        classes=(Role,),
    ),
    Recorder(
        variable="leaders",
        history="leader_log",
        applies=lambda value: isinstance(value, ir.RecordExpr),
        lines=_for_a_leader("{node}"),
        classes=(Role,),
    ),
    Recorder(
        variable="voted_for",
        history="votes",
        applies=lambda value: isinstance(value, ir.Some),
        lines=(
            "if self.voted_for[{key}] == {value}:",
            "    self.votes |= {{Vote(self.current_term[{key}], {key}, {value})}}",
        ),
        classes=(Vote,),
    ),
    Recorder(
        variable="append_replies",
        history="acked",
        applies=lambda value: (
            isinstance(value, ir.RecordExpr) and not isinstance(value.fields[-1], ir.Const)
        ),
        lines=(
            "sent = {value}",
            "if sent.success and sent in self.append_replies:",
            "    known = self.acked[{follower}, {term}]",
            "    self.acked[{follower}, {term}] = max(known, sent.match_index)",
        ),
    ),
)


class Spares(RaftProof):
    """Raft with the spare lemmas."""

    @lemma(
        uses=(
            "acked_in_reached_terms",
            "append_entries_are_slices",
            "append_entries_follow_on",
            "leader_logs_follow_leaders",
            "logs_follow_leaders",
        )
    )
    def acknowledged_entries_are_held(self) -> bool:
        """A node has what it has acknowledged in its current term."""
        return all(
            self.agrees(self.leader_log[t], self.log[n], self.acked[n, t])
            for n in Node
            for t in Term
            if t == self.current_term[n]
        )

    @lemma(uses=("log_terms_reached",))
    def entries_of_the_term_are_acknowledged(self) -> bool:
        """A node has acknowledged each entry of its current term."""
        return all(
            i <= self.acked[n, self.current_term[n]]
            for n in Node
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n]
        )

    @lemma
    def past_leaders_acknowledged_their_logs(self) -> bool:
        """The leader of a term has acknowledged the whole log of that term."""
        return all(self.leader_log[x.term].last <= self.acked[x.node, x.term] for x in self.leaders)

    @lemma
    def candidates_vote_for_themselves(self) -> bool:
        """A candidate or a leader has voted for itself."""
        return all(self.voted_for[n] == n for n in Node if self.role[n] != Role.FOLLOWER)

    @lemma
    def leaders_voted_for_themselves(self) -> bool:
        """The leader of a term has voted for itself in that term."""
        return all(Vote(x.term, x.node, x.node) in self.votes for x in self.leaders)

    @lemma
    def next_index_within_log(self) -> bool:
        """A leader has every entry before the one that it will send next."""
        return all(
            i <= self.log[n].last
            for n in Node
            for p in Node
            for i in Index
            if i < self.next_index[n, p]
        )

    @lemma
    def committed_follows_leaders(self) -> bool:
        """Up to each entry, `committed` equals the log of that entry's term."""
        return all(
            self.agrees(self.committed, self.leader_log[self.committed[i].term], i)
            for i in self.committed.indices()
        )
