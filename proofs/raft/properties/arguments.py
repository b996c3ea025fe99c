"""The five properties of Figure 3 in the extended Raft paper (Ongaro and Ousterhout, 2014)."""

from __future__ import annotations

from ionian.model_check.explain_proofs.property_record import Claim, CodeNote, Property
from ionian.proofs.raft.properties import counterexamples
from ionian.spec.rules import raft as rules

ELECTION_SAFETY = Property(
    "election_safety",
    title="Election Safety",
    says="At most one leader is elected in a term.",
    paper="Raft, Figure 3 and section 5.2",
    idea="Any two majorities share a node, and that node has only one vote in a term.",
    argument=(
        Claim(
            "A node votes for one candidate in a term, even if it restarts.",
            paper="5.2",
            lemmas=("one_vote_per_term",),
            rules=(rules.VOTE_ONCE.name, rules.VOTES_SURVIVE.name),
            detail="Its term and its vote are on its disk.",
            helped_by=("vote_is_remembered", "votes_within_terms"),
        ),
        Claim(
            "A candidate counts only votes for itself in its current term.",
            paper="5.1",
            lemmas=("counted_votes_were_cast",),
            rules=(rules.IGNORE_STALE_TERMS.name,),
        ),
        Claim(
            "A winner has the votes of a majority. So two winners of a term share a voter. "
            "By claim 1, they are the same node.",
            paper="5.2",
            lemmas=("leaders_were_elected",),
            rules=(rules.MAJORITY_OF_VOTES.name,),
        ),
    ),
    scenarios=(counterexamples.SECOND_VOTE,),
)

LEADER_APPEND_ONLY = Property(
    "leader_append_only",
    title="Leader Append-Only",
    says="A leader never overwrites or deletes entries in its log; it only appends.",
    paper="Raft, Figure 3 and section 5.3",
    idea=(
        "Only two actions change a log. Both preserve the property in any state, so it needs no "
        "lemma and none of the removable rules."
    ),
    argument=(
        Claim("`client_request` adds one entry to the end of a leader's log.", paper="5.3"),
        Claim(
            "`handle_append_entries` may delete entries, but only a follower's. A leader that "
            "hears of a later term steps down first.",
            paper="5.1, 5.3",
        ),
    ),
    scenarios=(counterexamples.CANCELLED_REQUEST,),
    in_code=CodeNote(
        "A node becomes a follower before it reaches the line that replaces entries",
        near=rules.TRUNCATE.name,
    ),
)

LOG_MATCHING = Property(
    "log_matching",
    title="Log Matching",
    says="If two logs have an entry with the same index and term, they are equal up to that entry.",
    paper="Raft, Figure 3 and section 5.3",
    idea=(
        "Up to an entry of term t, every log is a copy of the log of term t's leader. Two logs "
        "with that entry are copies of the same log, so they are equal."
    ),
    argument=(
        Claim(
            "A term has one leader, which only appends. So a term has one log.",
            paper="5.2, 5.3",
            lemmas=("winner_is_first", "leader_has_its_log"),
            rules=(rules.MAJORITY_OF_VOTES.name,),
        ),
        Claim(
            "An AppendEntries carries a slice of that log, and the index and term of the entry "
            "before the slice.",
            paper="5.3",
            lemmas=("append_entries_are_slices",),
            helped_by=("append_entries_show_the_entry_before",),
        ),
        Claim(
            "A follower accepts only if it has that previous entry. By induction, its log is a "
            "copy up to there. The slice replaces conflicting entries, so the copy grows.",
            paper="5.3",
            lemmas=("logs_follow_leaders",),
            rules=(rules.CONSISTENCY_CHECK.name, rules.TRUNCATE.name),
            detail="For older entries in the slice, the leader's log is itself such a copy.",
            helped_by=("leader_logs_follow_leaders",),
        ),
    ),
    scenarios=(counterexamples.UNCHECKED_APPEND, counterexamples.KEPT_CONFLICT),
    builds_on=(ELECTION_SAFETY.name,),
)

LEADER_COMPLETENESS = Property(
    "leader_completeness",
    title="Leader Completeness",
    says="An entry committed in a term is in the log of every leader of a later term.",
    paper="Raft, Figure 3 and section 5.4.3",
    idea=(
        "A later leader may win before the old one commits. So the proof protects each choosable "
        "entry: one that a majority stored in the entry's term, or still can."
    ),
    argument=(
        Claim(
            "A leader commits when a majority has an entry of the leader's term. That entry is "
            "choosable.",
            paper="5.4.2",
            lemmas=("commit_points_are_justified",),
            rules=(rules.MAJORITY_OF_COPIES.name, rules.COMMIT_OWN_TERM.name),
            detail="The entries before it are committed with it.",
            helped_by=("matches_are_acknowledged",),
        ),
        Claim(
            "A node that stored the entry keeps it: every leader elected since has it.",
            paper="5.4.3, no. 4",
            lemmas=("choosable_stays_in_logs",),
            rules=(rules.IGNORE_STALE_TERMS.name,),
            detail="This is an induction over the elections. The node rejects earlier leaders.",
            helped_by=("append_entries_keep_choosable",),
        ),
        Claim(
            "That node votes only for a log as up to date as its own. Such a log has the entry, "
            "too.",
            paper="5.4.3, no. 5-7",
            lemmas=("choosable_is_in_candidates",),
            rules=(rules.UP_TO_DATE.name,),
            detail=(
                "If the candidate's log ends in the entry's term, it is a copy of the same log, "
                "and at least as long. If it ends in a later term, it came from a leader that had "
                "the entry."
            ),
            helped_by=("grants_keep_choosable", "later_entries_imply_choosable"),
        ),
        Claim(
            "Majorities overlap, so each later winner has such a voter.",
            paper="5.4.3, no. 2-3",
            lemmas=("choosable_is_in_later_leaders",),
            rules=(rules.MAJORITY_OF_VOTES.name,),
            detail="The common voter is now in a later term, so it stored the entry before voting.",
            helped_by=("leaders_were_elected", "winner_has_choosable"),
        ),
        Claim(
            "By Log Matching, the winner also has all entries before that entry.",
            paper="5.4.3, no. 8-9",
            lemmas=("leaders_have_what_is_committed",),
            helped_by=("winner_has_committed", "counted_entries_are_agreed"),
        ),
    ),
    scenarios=(counterexamples.STALE_WINNER, counterexamples.FIGURE_8),
    builds_on=(ELECTION_SAFETY.name, LOG_MATCHING.name),
)

STATE_MACHINE_SAFETY = Property(
    "state_machine_safety",
    title="State Machine Safety",
    says="No two nodes apply different entries at the same index.",
    paper="Raft, Figure 3 and section 5.4.3",
    idea=(
        "A node applies entries up to its commit index. The proof shows that this part of every "
        "log is a copy of one committed log."
    ),
    argument=(
        Claim(
            "A leader has all committed entries, so it commits no other entry at the same index.",
            paper="5.4.3",
            lemmas=("leaders_have_what_is_committed", "counted_entries_match_committed"),
        ),
        Claim(
            "After it accepts an AppendEntries, a follower has the leader's log up to the "
            "message's last entry.",
            paper="5.3",
            lemmas=("logs_follow_leaders", "append_entries_follow_on"),
            rules=(rules.CONSISTENCY_CHECK.name, rules.TRUNCATE.name),
        ),
        Claim(
            "The follower commits only that far, and no further than the leader. It rejects "
            "earlier leaders, which may lack these entries.",
            paper="Figure 2",
            lemmas=("state_machine_safety", "nodes_know_commit_points"),
            rules=(rules.CLAMP_COMMIT.name, rules.IGNORE_STALE_TERMS.name),
            detail="So no AppendEntries removes an entry that the follower has applied.",
            helped_by=("append_entries_keep_committed",),
        ),
    ),
    scenarios=(counterexamples.BLIND_COMMIT,),
    builds_on=(ELECTION_SAFETY.name, LOG_MATCHING.name, LEADER_COMPLETENESS.name),
)

PROPERTIES = (
    ELECTION_SAFETY,
    LEADER_APPEND_ONLY,
    LOG_MATCHING,
    LEADER_COMPLETENESS,
    STATE_MACHINE_SAFETY,
)

_MAJORITIES = (rules.MAJORITY_OF_VOTES.name, rules.MAJORITY_OF_COPIES.name, "has_quorum")

SYNONYMS = {
    "up-to-date": (rules.UP_TO_DATE.name,),
    "election restriction": (rules.UP_TO_DATE.name,),
    "committing entries from previous terms": (rules.COMMIT_OWN_TERM.name,),
    "safety argument": (LEADER_COMPLETENESS.name,),
    "Figure 9": (LEADER_COMPLETENESS.name,),
    "Figure 7": (rules.CONSISTENCY_CHECK.name, rules.TRUNCATE.name),
    "Figure 2": tuple(rule.name for rule in rules.RULES),
    "leader election": (ELECTION_SAFETY.name,),
    "log replication": (LOG_MATCHING.name,),
    "first-come-first-served": (rules.VOTE_ONCE.name,),
    "persistent state": (rules.VOTES_SURVIVE.name,),
    "stable storage": (rules.VOTES_SURVIVE.name,),
    "majority": _MAJORITIES,
    "quorum": _MAJORITIES,
    "term": ("current_term",),
    "election timeout": ("timeout",),
    "split vote": ("timeout",),
    "crash": ("restart",),
    "server": ("role",),
    "follower": ("role",),
    "candidate": ("role",),
    "leader": ("role",),
    "Figure 4": ("role",),
    "Figure 5": ("current_term",),
    "Figure 6": ("log",),
    "log entry": ("log",),
    "commitment": ("advance_commit",),
    "lastApplied": (STATE_MACHINE_SAFETY.name, "commit_index"),
    "candidateId": ("handle_request_vote",),
    "leaderId": ("handle_append_entries",),
    "heartbeat": ("append_entries",),
    "RequestVote": ("handle_request_vote",),
    "AppendEntries": ("append_entries", "handle_append_entries", rules.CONSISTENCY_CHECK.name),
    "lastLogIndex": (rules.UP_TO_DATE.name,),
    "lastLogTerm": (rules.UP_TO_DATE.name,),
    "prevLogIndex": (rules.CONSISTENCY_CHECK.name,),
    "prevLogTerm": (rules.CONSISTENCY_CHECK.name,),
    "leaderCommit": (rules.CLAMP_COMMIT.name,),
}
"""The paper's terms, where they differ from the names in the proof."""

DEPLOYED_SYNONYMS = {
    "joint consensus": (
        "a joint configuration needs both majorities",
        "end the joint configuration first",
    ),
    "membership changes": ("change_members",),
    "log compaction": ("compact",),
    "InstallSnapshot": ("send_snapshot",),
    "ReadIndex": ("begin_read", "confirm_read", "answer_read"),
}
"""The terms for what `deployed-raft` adds."""
