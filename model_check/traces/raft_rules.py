"""The rules of Raft that a report on a trace cites, each with its section.

"Raft" is the extended paper of Ongaro and Ousterhout (2014), "dissertation" is Ongaro's (2014).
"""

from __future__ import annotations

from typing import Final

NAMED: Final = {
    "vote once per term": "A node votes for at most one candidate in a term (Raft, section 5.2).",
    "candidate's log must be up to date": "A node votes only for a candidate whose log is at least as up to date as its own (Raft, section 5.4.1).",
    "leader needs a majority of votes": "A candidate needs the votes of a majority to become leader (Raft, section 5.2).",
    "ignore stale-term messages": "A node rejects requests of an earlier term, and ignores replies of an earlier term (Raft, section 5.1).",
    "commit needs a majority": "A leader commits an entry when a majority of the nodes hold it (Raft, section 5.3).",
    "commit only entries of the current term": (
        "A leader counts replicas only for entries of its own term. Earlier entries are committed together with one of these (Raft, section 5.4.2)."
    ),
    "votes and terms survive a restart": "Term, vote and log are on the disk before a node answers, and survive a crash (Raft, Figure 2).",
    "AppendEntries consistency check": (
        "A node accepts an AppendEntries only if its log has an entry of term prevLogTerm at prevLogIndex (Raft, section 5.3)."
    ),
    "truncate on conflict": "An entry that conflicts with the leader's is deleted, with all entries after it (Raft, section 5.3).",
    "clamp the leader's commit index": (
        "A follower commits up to leaderCommit, but not beyond the last entry that the AppendEntries covers (Raft, Figure 2, AppendEntries, rule 5)."
    ),
    "leader counts what it has written": "A leader counts itself only for entries that are on its own disk (dissertation, section 10.2.1).",
    "promises survive a restart": "Term, vote and log are on the disk before a node answers, and survive a crash (Raft, Figure 2).",
    "promises wait for the disk": "A vote or an acknowledgement leaves only after it is on the disk (Raft, Figure 2).",
    "one change at a time": "A leader appends a change of members only after it has applied the one before (dissertation, section 4.1).",
    "a simple change concerns one voter": "A change without a joint configuration adds or removes one voter (dissertation, section 4.1).",
    "a joint configuration needs both majorities": "A joint configuration decides with a majority of the old voters and one of the new (Raft, section 6).",
    "end the joint configuration first": (
        "A joint configuration lies between the old and the new one, and is committed before the new one (Raft, section 6)."
    ),
    "commit before a change": (
        "A leader adds or removes a voter only after it has committed an entry of its term (correction to the dissertation, section 4.1: raft-dev, July 2015)."
    ),
    "read at the commit index or later": "A read waits until the leader has applied all that it had committed (dissertation, section 6.4).",
    "read at an entry of the term": "A read waits until the leader has committed an entry of its own term (dissertation, section 6.4).",
    "confirm no earlier term": "A node in a later term does not confirm a leader (dissertation, section 6.4).",
    "a read needs a majority": "A leader answers a read after a majority has answered a later heartbeat (dissertation, section 6.4).",
    "a lease needs an entry of the term": "A leader has a lease only from a committed entry of its own term (compare dissertation, section 6.4.1).",
    "read only within the lease": "A leader answers reads alone only until its lease ends (dissertation, section 6.4.1).",
    "wait for old leases": "A new leader commits nothing until the leases of earlier leaders have ended (compare dissertation, section 6.4.1).",
    "apply committed changes only": "etcd applies a change of members only after it is committed.",
    "apply committed changes before campaigning": "etcd starts no election while a committed change of members is not applied.",
}
"""By the name that the specs give to a rule."""

TERM_RISES = "A node's term never falls, and it adopts a later term that it hears of (Raft, section 5.1)."
CANDIDATE_VOTES = "A candidate votes for itself (Raft, section 5.2)."
VOTE_OF_TERM = "votedFor is the vote in the current term, so a new term begins without one (Raft, Figure 2)."
CANDIDATE_ASKS = "A node starts a new term as candidate before it sends RequestVote (Raft, section 5.2)."
ONE_LEADER = "A term has at most one leader (Raft, section 5.2)."
ONE_COMMITTED_ENTRY = "No two nodes commit different entries at one index (Raft, section 5.4.3)."
LEADER_IS_COMPLETE = "A leader has every entry that was committed in an earlier term (Raft, section 5.4)."
STARTS_AS_FOLLOWER = "A node starts as follower (Raft, section 5.2)."
LEADERS_DO_NOT_STAND = "Only followers and candidates start an election (Raft, Figure 4)."
BEGINS_AS_CANDIDATE = "A node starts a new term by becoming candidate (Raft, section 5.2)."
CANDIDATE_YIELDS = "A candidate becomes follower when the leader of its term sends AppendEntries (Raft, section 5.2)."
ENTRIES_OF_ITS_TERM = "A new entry carries the leader's term (Raft, section 5.3)."
LEADER_SENDS = "Only the leader appends commands and sends AppendEntries (Raft, section 5.3)."
LEADER_APPENDS_ONLY = "A leader never deletes entries of its log (Raft, section 5.3)."
ONLY_CONFLICTS_GO = "A follower deletes entries only where they conflict with the leader's (Raft, Figure 2, AppendEntries, rules 3 and 4)."
NEW_ENTRIES_ARE_STORED = "A follower appends the new entries of an AppendEntries to its log (Raft, Figure 2, AppendEntries, rule 4)."
LOG_FROM_LEADER = "A follower's log changes only by AppendEntries and snapshots of the leader (Raft, section 5.3)."
COMMIT_FROM_LEADER = "A follower learns from the leader what is committed (Raft, section 5.3)."
COMMIT_RISES = "commitIndex never falls, except after a crash (Raft, Figure 2)."
SNAPSHOT_IS_COMMITTED = "A snapshot covers only committed entries (Raft, section 7)."
SNAPSHOT_REPLACES = "A snapshot replaces the whole log unless the log holds its last entry (Raft, Figure 13, rules 6 and 7)."
NEWEST_SNAPSHOT = "A snapshot replaces only a snapshot with a smaller index (Raft, Figure 13, rule 5)."
STATES_ITS_LOG = "RequestVote carries the index and term of the candidate's last entry (Raft, Figure 2)."
ENTRIES_FROM_LOG = "AppendEntries carries entries of the leader's log, its term and its commitIndex (Raft, Figure 2)."
SNAPSHOT_NAMES_ITS_END = "InstallSnapshot carries the leader's term, and the index and term of the snapshot's last entry (Raft, Figure 13)."
ACKNOWLEDGES_ITS_LOG = "The reply to AppendEntries says whether the log matched, and up to which entry it does (Raft, section 5.3)."
CHANGE_AFTER_COMMIT = "A leader appends a change of members only after the one before is committed (dissertation, section 4.1)."
TERM_BEFORE_CHANGE = NAMED["commit before a change"]
JOINT_CHANGE = NAMED["end the joint configuration first"]
REPLIES = "A node replies only to a request that it received (Raft, Figure 2)."

OFTEN: Final = {
    NAMED["vote once per term"]: "two requests are handled at the same time, or the vote is only in memory",
    NAMED["candidate's log must be up to date"]: "only the lengths of the logs are compared",
    NAMED["commit needs a majority"]: "the leader counts a reply to a heartbeat as an acknowledgement of entries, or takes half of the nodes for a majority",
    NAMED["commit only entries of the current term"]: "the leader counts the nodes that hold an entry, and ignores the entry's term",
    NAMED["votes and terms survive a restart"]: "term or vote are only in memory, or reach the disk after the reply has left",
    NAMED["AppendEntries consistency check"]: "the follower checks that it has an entry at prevLogIndex, and ignores its term",
    NAMED["clamp the leader's commit index"]: "the follower compares leaderCommit with the end of its log, not with the last entry of the message",
    STATES_ITS_LOG: "an empty log is treated as if its last entry were of the current term",
    ONLY_CONFLICTS_GO: "the follower deletes everything after prevLogIndex, also for a repeated or old message",
    SNAPSHOT_REPLACES: "the follower installs a snapshot, and leaves its old log in place",
    TERM_RISES: "the node adopts the term of every message, also an earlier one",
    COMMIT_RISES: "the follower adopts leaderCommit although it is lower than its own",
    CANDIDATE_VOTES: "a candidate keeps its role when it votes for another node in a later term",
    LEADER_SENDS: "another thread changes the term while the leader appends or sends",
    ENTRIES_FROM_LOG: (
        "the message is built in parts: entries join a queued message that they do not follow, "
        "or the log changes while it is read"
    ),
    CHANGE_AFTER_COMMIT: "the leader does not note that a change is under way",
}
"""How implementations break a rule. Each of these mistakes was found in a Raft that people can install."""
