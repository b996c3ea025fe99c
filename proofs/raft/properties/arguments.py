"""The five properties of Figure 3 in the extended Raft paper (Ongaro and Ousterhout, 2014)."""

from ionian.model_check.explain_proofs.property_record import Claim, CodeNote, Property
from ionian.proofs.chapters import terms
from ionian.proofs.raft.properties import counterexamples
from ionian.spec.rules import raft as rules

ELECTION_SAFETY = Property(
    "election_safety",
    title="Election Safety",
    chapter=terms.INDUCTION,
    says="At most one leader is elected in a term.",
    paper="Raft, Figure 3 and section 5.2",
    idea="Any two majorities share a node, and that node has only one vote in a term.",
    argument=(
        Claim(
            "A node votes for one candidate in a term, even if it restarts.",
            paper="5.2",
            lemmas=("one_vote_per_term",),
            rules=(rules.VOTE_ONCE.name, rules.VOTES_SURVIVE.name),
            detail=(
                "The node checks `voted_for` before it votes, and clears it only when it enters a "
                "later term. Its term and its vote are on its disk."
            ),
            helped_by=("vote_is_remembered", "votes_within_terms"),
            formulas=("one_vote_per_term",),
        ),
        Claim(
            "A candidate counts only votes for itself in its current term.",
            paper="5.1",
            lemmas=("counted_votes_were_cast",),
            rules=(rules.IGNORE_STALE_TERMS.name,),
            formulas=("counted_votes_were_cast",),
        ),
        Claim(
            "A winner has the votes of a majority. So two winners of a term share a voter. "
            "By claim 1, they are the same node.",
            paper="5.2",
            lemmas=("leaders_were_elected",),
            rules=(rules.MAJORITY_OF_VOTES.name,),
            helped_by=("one_vote_per_term",),
            formulas=("winners_share_a_voter", "election_safety"),
        ),
    ),
    scenarios=(counterexamples.SECOND_VOTE,),
)

LEADER_APPEND_ONLY = Property(
    "leader_append_only",
    title="Leader Append-Only",
    chapter=terms.LOG_MATCHING,
    says="A leader never overwrites or deletes entries in its log; it only appends.",
    paper="Raft, Figure 3 and section 5.3",
    idea=(
        "Only two actions change a log, and only `handle_append_entries` deletes entries. The "
        "question is whether a node can accept an AppendEntries while it stays leader."
    ),
    argument=(
        Claim(
            "`client_request` adds one entry to the end of a leader's log.",
            paper="5.3",
            formulas=("leader_adds_its_own_entries",),
        ),
        Claim(
            "A leader refuses an AppendEntries of an earlier term, and steps down before it "
            "accepts one of a later term.",
            paper="5.1, 5.3",
            formulas=("only_followers_lose_entries",),
        ),
        Claim(
            "No other node sends an AppendEntries of the leader's own term, because a term has "
            "one leader.",
            paper="5.2",
            lemmas=("election_safety",),
            detail=(
                "The spec has a guard that excludes this case, so Z3 needs no lemma for the "
                "property. This claim shows that the guard never blocks a step."
            ),
            helped_by=("leader_was_elected", "append_entries_come_from_leaders"),
            formulas=("leader_hears_no_rival",),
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
    chapter=terms.LOG_MATCHING,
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
            helped_by=("no_leader_no_log",),
            formulas=("log_of_a_term_only_grows",),
        ),
        Claim(
            "An AppendEntries carries a slice of that log, and the index and term of the entry "
            "before the slice.",
            paper="5.3",
            lemmas=("append_entries_are_slices",),
            helped_by=("append_entries_show_the_entry_before",),
            formulas=("append_entries_are_slices", "append_entries_show_the_entry_before"),
        ),
        Claim(
            "A follower accepts only if it has that previous entry. By induction, its log is a "
            "copy up to there. The slice replaces conflicting entries, so the copy grows.",
            paper="5.3",
            lemmas=("logs_follow_leaders",),
            rules=(rules.CONSISTENCY_CHECK.name, rules.TRUNCATE.name),
            detail="For older entries in the slice, the leader's log is itself such a copy.",
            helped_by=(
                "leader_logs_follow_leaders",
                "append_entries_are_slices",
                "append_entries_show_the_entry_before",
            ),
            formulas=("append_entries_follow_on", "logs_follow_leaders"),
        ),
    ),
    scenarios=(counterexamples.UNCHECKED_APPEND, counterexamples.KEPT_CONFLICT),
    builds_on=(ELECTION_SAFETY.name,),
)

LEADER_COMPLETENESS = Property(
    "leader_completeness",
    title="Leader Completeness",
    chapter=terms.ON_ONE_PAGE,
    says="An entry committed in a term is in the log of every leader of a later term.",
    paper="Raft, Figure 3 and section 5.4.3",
    idea=(
        "A later leader may win before the old one commits. So the proof protects each choosable "
        "entry: one that a majority stored, or can still store, in its term."
    ),
    argument=(
        Claim(
            "A leader commits only if a majority has an entry of the leader's term. That entry is "
            "choosable forever.",
            paper="5.4.2",
            lemmas=("commit_points_are_justified",),
            rules=(rules.MAJORITY_OF_COPIES.name, rules.COMMIT_OWN_TERM.name),
            detail=(
                "No acknowledgement is ever taken back. Any other entry can stop being "
                "choosable, but can never start again. So claims 2 to 4 can be proved together, "
                "by induction: assume all three before a step, and show each after it."
            ),
            helped_by=(
                "matches_are_acknowledged",
                "leader_holds_its_log",
                "acked_within_leader_log",
                "no_leader_no_log",
                "winner_is_first",
                "leader_has_its_log",
            ),
            formulas=(
                "counted_entry_is_acknowledged",
                "acknowledged_entry_is_choosable",
                "acknowledgements_stay",
                "nothing_becomes_choosable",
            ),
        ),
        Claim(
            "A node that stored a choosable entry in the entry's term keeps it.",
            paper="5.4.3, no. 4",
            lemmas=("choosable_stays_in_logs",),
            rules=(rules.IGNORE_STALE_TERMS.name,),
            detail=(
                "Only an AppendEntries can remove the entry. The node rejects leaders of earlier "
                "terms. A leader of a later term was elected before this step, so by the "
                "induction hypothesis (claim 4) it has the entry, and sends no conflicting one."
            ),
            helped_by=("append_entries_keep_choosable",),
            formulas=("choosable_stays_in_logs",),
        ),
        Claim(
            "That node votes only for a log as up to date as its own. Such a log has the entry, "
            "too.",
            paper="5.4.3, no. 5-7",
            lemmas=("choosable_is_in_candidates",),
            rules=(rules.UP_TO_DATE.name,),
            detail=(
                "If the candidate's log ends in the entry's term, both are prefixes of one log, "
                "and it is no shorter. If it ends in a later term, it is a prefix of the log of a "
                "leader that was elected before this step. By the induction hypothesis (claim 4), "
                "that leader had the entry."
            ),
            helped_by=("grants_keep_choosable", "later_entries_imply_choosable"),
            formulas=("choosable_is_in_candidates",),
        ),
        Claim(
            "Majorities overlap, so each later winner has such a voter, and the entry.",
            paper="5.4.3, no. 2-3",
            lemmas=("choosable_is_in_later_leaders",),
            rules=(rules.MAJORITY_OF_VOTES.name,),
            detail=(
                "Some node is both among the winner's voters and in the majority that can choose "
                "the entry. It has left the entry's term, so it has stored the entry already. By "
                "claim 3, the winner has the entry. This closes the induction."
            ),
            helped_by=("leaders_were_elected", "votes_within_terms", "winner_has_choosable"),
            formulas=("later_leaders_have_such_a_voter", "choosable_is_in_later_leaders"),
        ),
        Claim(
            "By Log Matching, the winner also has all entries before that entry.",
            paper="5.4.3, no. 8-9",
            lemmas=("leaders_have_what_is_committed",),
            detail="So an entry of an earlier term is safe once a later entry is committed.",
            helped_by=("later_leaders_agree", "winner_has_committed"),
            formulas=("later_leaders_agree",),
        ),
    ),
    scenarios=(counterexamples.STALE_WINNER, counterexamples.FIGURE_8),
    builds_on=(ELECTION_SAFETY.name, LOG_MATCHING.name),
)

STATE_MACHINE_SAFETY = Property(
    "state_machine_safety",
    title="State Machine Safety",
    chapter=terms.WITH_MESSAGES,
    says="No two nodes apply different entries at the same index.",
    paper="Raft, Figure 3 and section 5.4.3",
    idea=(
        "A node applies entries up to its commit index. The proof shows that this part of every "
        "log is a copy of one committed log."
    ),
    argument=(
        Claim(
            "What a leader may commit is in the logs of all later leaders. So no two leaders "
            "commit different entries at one index.",
            paper="5.4.3",
            lemmas=("counted_entries_are_agreed", "counted_entries_match_committed"),
            detail=(
                "A deposed leader may lack committed entries. But whatever it can still commit "
                "is choosable, so the leaders that replaced it have the same entries."
            ),
            formulas=("counted_entries_are_agreed", "counted_entries_match_committed"),
        ),
        Claim(
            "After it accepts an AppendEntries, a follower has the leader's log up to the "
            "message's last entry.",
            paper="5.3",
            lemmas=("logs_follow_leaders", "append_entries_follow_on"),
            rules=(rules.CONSISTENCY_CHECK.name, rules.TRUNCATE.name),
            helped_by=("append_entries_are_slices", "leader_logs_follow_leaders"),
            formulas=("follower_has_what_it_acknowledges",),
        ),
        Claim(
            "The follower commits only that far, and no further than the leader. It rejects "
            "earlier leaders, which may lack these entries.",
            paper="Figure 2",
            lemmas=("state_machine_safety", "nodes_know_commit_points"),
            rules=(rules.CLAMP_COMMIT.name, rules.IGNORE_STALE_TERMS.name),
            detail="So no AppendEntries removes an entry that the follower has applied.",
            helped_by=("append_entries_keep_committed", "commit_within_log"),
            formulas=("nodes_know_commit_points", "applied_entries_stay"),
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
