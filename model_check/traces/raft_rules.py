"""The rules of Raft that a report on a trace cites, each with its section.

`spec/rules/` has the rules that a spec can remove. The others here are part of a step's meaning.
"Raft" is the extended paper of Ongaro and Ousterhout (2014), "dissertation" is Ongaro's (2014).
"""

from typing import Final

from ionian.spec.rules import deployed_raft, etcd_raft

_RECORDS = (*deployed_raft.RULES, *etcd_raft.RULES)

NAMED: Final = {rule.name: rule.cited for rule in _RECORDS}
"""The citation of each rule, by its name in the specs."""

TERM_RISES = (
    "A node's term never falls, and it adopts a later term that it hears of (Raft, section 5.1)."
)
CANDIDATE_VOTES = "A candidate votes for itself (Raft, section 5.2)."
VOTE_OF_TERM = (
    "votedFor is the vote in the current term, so a new term begins without one (Raft, Figure 2)."
)
CANDIDATE_ASKS = (
    "A node starts a new term as candidate before it sends RequestVote (Raft, section 5.2)."
)
ONE_LEADER = "A term has at most one leader (Raft, section 5.2)."
ONE_COMMITTED_ENTRY = "No two nodes commit different entries at one index (Raft, section 5.4.3)."
LEADER_IS_COMPLETE = (
    "A leader has every entry that was committed in an earlier term (Raft, section 5.4)."
)
STARTS_AS_FOLLOWER = "A node starts as follower (Raft, section 5.2)."
LEADERS_START_NO_ELECTION = "Only followers and candidates start an election (Raft, Figure 4)."
BEGINS_AS_CANDIDATE = "A node starts a new term by becoming candidate (Raft, section 5.2)."
CANDIDATE_YIELDS = (
    "A candidate becomes follower when the leader of its term sends AppendEntries (Raft, "
    "section 5.2)."
)
ENTRIES_OF_ITS_TERM = "A new entry carries the leader's term (Raft, section 5.3)."
LEADER_SENDS = "Only the leader appends commands and sends AppendEntries (Raft, section 5.3)."
LEADER_APPENDS_ONLY = "A leader never deletes entries of its log (Raft, section 5.3)."
ONLY_CONFLICTS_GO = (
    "A follower deletes entries only where they conflict with the leader's (Raft, Figure 2, "
    "AppendEntries, rules 3 and 4)."
)
NEW_ENTRIES_ARE_STORED = (
    "A follower appends the new entries of an AppendEntries to its log (Raft, Figure 2, "
    "AppendEntries, rule 4)."
)
LOG_FROM_LEADER = (
    "A follower's log changes only by AppendEntries and snapshots of the leader (Raft, "
    "section 5.3)."
)
COMMIT_FROM_LEADER = "A follower learns from the leader what is committed (Raft, section 5.3)."
COMMIT_RISES = "commitIndex never falls, except after a crash (Raft, Figure 2)."
SNAPSHOT_IS_COMMITTED = "A snapshot covers only committed entries (Raft, section 7)."
SNAPSHOT_REPLACES = (
    "A snapshot replaces the whole log unless the log holds its last entry (Raft, Figure 13, "
    "rules 6 and 7)."
)
NEWEST_SNAPSHOT = (
    "A snapshot replaces only a snapshot with a smaller index (Raft, Figure 13, rule 5)."
)
STATES_ITS_LOG = (
    "RequestVote carries the index and term of the candidate's last entry (Raft, Figure 2)."
)
ENTRIES_FROM_LOG = (
    "AppendEntries carries entries of the leader's log, its term and its commitIndex (Raft, "
    "Figure 2)."
)
SNAPSHOT_NAMES_ITS_END = (
    "InstallSnapshot carries the leader's term, and the index and term of the snapshot's last "
    "entry (Raft, Figure 13)."
)
ACKNOWLEDGES_ITS_LOG = (
    "The reply to AppendEntries says whether the log matched, and up to which entry it does (Raft, "
    "section 5.3)."
)
CHANGE_AFTER_COMMIT = (
    "A leader appends a membership change only after the one before is committed (dissertation, "
    "section 4.1)."
)
JOINT_CHANGE = NAMED["end the joint configuration first"]
REPLIES = "A node replies only to a request that it received (Raft, Figure 2)."

OFTEN: Final = {
    **{rule.cited: rule.common_mistake for rule in _RECORDS if rule.common_mistake},
    STATES_ITS_LOG: "an empty log is treated as if its last entry were of the current term",
    ONLY_CONFLICTS_GO: (
        "the follower deletes everything after prevLogIndex, also for a repeated or old message"
    ),
    SNAPSHOT_REPLACES: "the follower installs a snapshot, and leaves its old log in place",
    TERM_RISES: "the node adopts the term of every message, also an earlier one",
    COMMIT_RISES: "the follower adopts leaderCommit although it is lower than its own",
    CANDIDATE_VOTES: "a candidate keeps its role when it votes for another node in a later term",
    LEADER_SENDS: "another thread changes the term while the leader appends or sends",
    ENTRIES_FROM_LOG: (
        "the message is built in parts: entries join a queued message that they do not follow, "
        "or the log changes while it is read"
    ),
    CHANGE_AFTER_COMMIT: "the leader does not note that a change is in progress",
}
"""How implementations break a rule. Each of these bugs was found in a published implementation.
"""
