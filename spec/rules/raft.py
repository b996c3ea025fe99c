"""The ten rules of `spec/raft.py`.

"Raft" is the extended paper of Ongaro and Ousterhout (2014). "Dissertation" is Ongaro's (2014).
"""

from ionian.spec.language import Scope
from ionian.spec.rules.record import Rule, Search

ONE_TERM = Scope(node=3, term=1, index=1, value=1)
TWO_TERMS = ONE_TERM.replace(term=2)

# --- Elections

VOTE_ONCE = Rule(
    "vote once per term",
    says="A node votes for at most one candidate in a term.",
    paper="Raft, section 5.2",
    why=(
        "Any two majorities share a node. If that node can vote twice, two candidates can each "
        "count a majority, and the term has two leaders."
    ),
    breaks_at=Search(ONE_TERM),
    violations={
        "handle_request_vote": (
            "{n} voted for {m.candidate} in term {m.term}, but had already voted for {voted_for}"
        )
    },
    common_mistake="two requests are handled at the same time, or the vote is only in memory",
)

MAJORITY_OF_VOTES = Rule(
    "leader needs a majority of votes",
    says="A candidate needs the votes of a majority to become leader.",
    paper="Raft, section 5.2",
    why=(
        "Two smaller groups need not share a node. Each could elect its own leader in the same "
        "term, although every node votes only once."
    ),
    breaks_at=Search(ONE_TERM),
    violations={
        "become_leader": (
            "{n} became leader with votes from {votes_granted} only; the spec requires a majority"
        )
    },
)

VOTES_SURVIVE = Rule(
    "votes and terms survive a restart",
    says="Term, vote and log are on the disk before a node answers, and survive a crash.",
    paper="Raft, Figure 2",
    why=(
        "A node that has forgotten its vote can vote again in the same term, and help to elect "
        "a second leader. A node that has forgotten its term obeys a deposed leader again."
    ),
    # Without this list, the search would stop at the decreasing term, before any harm is done.
    breaks_at=Search(
        ONE_TERM,
        properties=(
            "election_safety",
            "log_matching",
            "leader_completeness",
            "state_machine_safety",
        ),
    ),
    common_mistake="term or vote are only in memory, or reach the disk after the reply is sent",
)

IGNORE_STALE_TERMS = Rule(
    "ignore stale-term messages",
    says="A node rejects requests of an earlier term, and ignores replies of an earlier term.",
    paper="Raft, section 5.1",
    why=(
        "A message can arrive long after its term has ended. An old vote is not for the current "
        "election, an old acknowledgement may be for an entry that was replaced since, and a "
        "deposed leader would overwrite its successor's entries."
    ),
    breaks_at=Search(TWO_TERMS),
    violations={
        "handle_request_vote": (
            "{n} voted for {m.candidate} in term {m.term}, but is already in term {current_term}"
        ),
        "handle_vote_reply": (
            "{n} counted a vote of term {m.term}, but is already in term {current_term}"
        ),
        "handle_append_reply": (
            "{n} accepted an AppendReply of term {m.term}, but is already in term {current_term}"
        ),
    },
)

UP_TO_DATE = Rule(
    "candidate's log must be up to date",
    says="A node votes only for a candidate whose log is at least as up to date as its own.",
    paper="Raft, section 5.4.1",
    why=(
        "A leader commits an entry of its own term only if a majority holds it, so every later "
        "election asks a node that holds it. A log without that entry is less up to date than "
        "this node's, so the node refuses it. Otherwise the new leader would overwrite the entry."
    ),
    breaks_at=Search(TWO_TERMS),
    violations={
        "handle_request_vote": (
            "{n} voted for {m.candidate}, but {n}'s log is more up to date than {m.candidate}'s"
        )
    },
    common_mistake="only the lengths of the logs are compared",
)

# --- Replication

MAJORITY_OF_COPIES = Rule(
    "commit needs a majority",
    says=(
        "A leader commits an entry only if a majority holds it. That is enough only for an entry "
        "of its own term."
    ),
    paper="Raft, sections 5.3 and 5.4.2",
    why=(
        "If fewer nodes hold the entry, the others are a majority. They can elect a leader that "
        "lacks it."
    ),
    breaks_at=Search(TWO_TERMS),
    violations={"advance_commit": "{n} committed entry {i} before a majority was known to hold it"},
    common_mistake=(
        "the leader counts a reply to a heartbeat as an acknowledgement of entries, or takes "
        "half of the nodes for a majority"
    ),
)

CONSISTENCY_CHECK = Rule(
    "AppendEntries consistency check",
    says=(
        "A node accepts an AppendEntries only if its log has an entry of term prevLogTerm at "
        "prevLogIndex."
    ),
    paper="Raft, section 5.3",
    why=(
        "An acknowledgement covers the whole log up to its index. Without the check, a "
        "follower would keep an entry of a deposed leader below the new ones, and commit it."
    ),
    breaks_at=Search(TWO_TERMS),
    violations={
        "handle_append_entries": (
            "{n} accepted entries after index {m.prev_log_index}, but its log differs from the "
            "leader's there"
        )
    },
    common_mistake=(
        "the follower checks that it has an entry at prevLogIndex, and ignores its term"
    ),
)

TRUNCATE = Rule(
    "truncate on conflict",
    says="An entry that conflicts with the leader's is deleted, with all entries after it.",
    paper="Raft, section 5.3",
    why=(
        "The follower acknowledges the leader's entry at that index. If it kept its own entry "
        "there, it would later commit a command that the leader has not committed."
    ),
    breaks_at=Search(TWO_TERMS),
)

CLAMP_COMMIT = Rule(
    "clamp the leader's commit index",
    says=(
        "A follower commits up to leaderCommit, but not beyond the last entry that the "
        "AppendEntries covers."
    ),
    paper="Raft, Figure 2, AppendEntries, rule 5",
    why=(
        "The consistency check shows only that the logs agree up to the request's last entry. "
        "Beyond it, the follower may still hold entries of a deposed leader."
    ),
    breaks_at=Search(TWO_TERMS),
    common_mistake=(
        "the follower compares leaderCommit with the end of its log, not with the last entry of "
        "the message"
    ),
)

COMMIT_OWN_TERM = Rule(
    "commit only entries of the current term",
    says=(
        "A leader counts replicas only for entries of its own term. Earlier entries are "
        "committed together with one of these."
    ),
    paper="Raft, section 5.4.2",
    why=(
        "Voters compare last terms first. A node that lacks an old entry can have a later last "
        "term than the majority that holds it. It then wins an election, and overwrites the "
        "entry (Figure 8)."
    ),
    breaks_at=Search(
        ONE_TERM.replace(term=4),
        constraints=(
            "one_candidate_per_term",
            "elections_are_won",
            "one_vote_for_a_candidate",
            "no_restarts",
            "only_earlier_entries_are_sent",
            "no_heartbeats_of_new_leaders",
        ),
    ),
    violations={
        "advance_commit": (
            "{n} committed entry {i} of an earlier term by counting its copies (Figure 8 of the "
            "Raft paper)"
        )
    },
    common_mistake="the leader counts the nodes that hold an entry, and ignores the entry's term",
)

RULES = (
    VOTE_ONCE,
    MAJORITY_OF_VOTES,
    VOTES_SURVIVE,
    IGNORE_STALE_TERMS,
    UP_TO_DATE,
    MAJORITY_OF_COPIES,
    CONSISTENCY_CHECK,
    TRUNCATE,
    CLAMP_COMMIT,
    COMMIT_OWN_TERM,
)
