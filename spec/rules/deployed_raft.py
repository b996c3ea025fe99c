"""The rules that `deployed_raft.py` adds: writes, membership changes, reads and leases.

The spec has many actions, so each search takes only those that its rule concerns.
"""

from dataclasses import replace

from ionian.spec.language import Scope
from ionian.spec.rules import raft
from ionian.spec.rules.record import Rule, Search

_ELECTS = ("timeout", "handle_request_vote", "handle_vote_reply", "become_leader")
_COPIES = (
    *_ELECTS,
    "advance_commit",
    "append_entries",
    "handle_append_entries",
    "handle_append_reply",
)
_WRITES = (*_COPIES, "client_request")
_CHANGES = (*_COPIES, "change_members")
_TWO_ENTRIES = raft.TWO_TERMS.replace(index=2)
_MEMBERS = _TWO_ENTRIES.replace(members=1)


def _search(scope: Scope, *actions: str) -> Search:
    """A search in which every election has one candidate, who wins it."""
    return Search(scope, ("one_candidate_per_term", "elections_are_won"), actions, cover=True)


_A_CHANGE = _search(_MEMBERS, *_CHANGES)
_A_READ = _search(
    _TWO_ENTRIES.replace(reads=1), *_WRITES, "begin_read", "confirm_read", "answer_read"
)
_A_LEASE = _search(_TWO_ENTRIES.replace(leases=1), *_WRITES, "expire_lease", "read_by_lease")

_ALWAYS_JOINT = "`impl/raft` changes voters only through a joint configuration."

# --- Writes

COUNT_WHAT_IS_WRITTEN = Rule(
    "leader counts what it has written",
    says="A leader counts itself only for entries that are on its own disk.",
    paper="dissertation, section 10.2.1",
    why=(
        "A leader may send entries while it is still writing them. If it counted its unwritten "
        "copy, a crash would leave a committed entry on less than a majority."
    ),
    breaks_at=_search(raft.TWO_TERMS, *_WRITES, "lose_unwritten"),
    violations={
        "lose_unwritten": (
            "{n} counted its own copy of an entry for a commit before it had written the entry"
        )
    },
)

# --- Membership changes

COMMIT_BEFORE_A_CHANGE = Rule(
    "commit before a change",
    says="A leader adds or removes a voter only after it has committed an entry of its term.",
    paper="correction to the dissertation, section 4.1: raft-dev, July 2015",
    why=(
        "An earlier leader may have begun another single change from the same voters. The two "
        "results differ in two voters, so their majorities need not intersect."
    ),
    breaks_at=_search(_MEMBERS.replace(node=4, term=3, index=1), *_CHANGES),
    violations={
        "change_members": "{n} changed a voter before it had committed an entry of its term"
    },
    not_in_code=_ALWAYS_JOINT,
)

ONE_CHANGE = Rule(
    "one change at a time",
    says=(
        "A leader appends a membership change only after the one before is committed. In etcd, "
        "the leader must also have applied it."
    ),
    paper="dissertation, section 4.1",
    why=(
        "The quorums of adjacent configurations intersect. Two changes apart they need not, so "
        "the nodes that have seen neither change could elect a leader of their own."
    ),
    breaks_at=_A_CHANGE,
    violations={"change_members": "{n} appended a configuration before the last one was committed"},
)

END_THE_JOINT = Rule(
    "end the joint configuration first",
    says=(
        "A joint configuration comes between the old and the new one, and is committed before "
        "the new one."
    ),
    paper="Raft, section 6",
    why=(
        "A joint quorum intersects the majorities of its old voters and of its new voters. It need "
        "not intersect a majority of any third group."
    ),
    breaks_at=_A_CHANGE,
    violations={"change_members": "{n} began a change within a joint configuration"},
)

BOTH_MAJORITIES = Rule(
    "a joint configuration needs both majorities",
    says="A joint configuration decides only with majorities of both the old and the new voters.",
    paper="Raft, section 6",
    why=(
        "During a change, some nodes still count only the old voters. Without their majority, "
        "old and new voters could each decide alone (Figure 10)."
    ),
    breaks_at=_A_CHANGE,
)

ONE_VOTER = Rule(
    "a simple change concerns one voter",
    says="A change without a joint configuration adds or removes one voter.",
    paper="dissertation, section 4.1",
    why="If two groups differ in more than one voter, their majorities need not intersect.",
    breaks_at=_search(_MEMBERS, *_CHANGES, "client_request"),
    violations={"change_members": "{n} changed several voters without a joint configuration"},
)

# --- ReadIndex

READ_MAJORITY = Rule(
    "a read needs a majority",
    says="A leader answers a read only after a majority has answered a later heartbeat.",
    paper="dissertation, section 6.4",
    why="A leader may be deposed without knowing it. Its successor may have committed more.",
    breaks_at=_A_READ,
)

CONFIRM_NO_EARLIER_TERM = Rule(
    "confirm no earlier term",
    says="A node in a later term does not confirm a leader.",
    paper="dissertation, section 6.4",
    why=(
        "The confirming majority shares a node with the majority of any later leader. Only that "
        "node's refusal keeps the deposed leader from answering."
    ),
    breaks_at=_A_READ,
)

READ_IN_THE_TERM = Rule(
    "read at an entry of the term",
    says="A read waits until the leader has committed an entry of its own term.",
    paper="dissertation, section 6.4",
    why=(
        "A new leader holds all committed entries, but does not know which they are. Its commit "
        "index may be behind that of its predecessor."
    ),
    breaks_at=_A_READ,
)

READ_AT_THE_COMMIT = Rule(
    "read at the commit index or later",
    says="A read waits until the leader has applied all that it had committed.",
    paper="dissertation, section 6.4",
    why="A client may already know that these entries are committed. The read must see them.",
    breaks_at=_A_READ,
)

# --- Leases

WAIT_FOR_OLD_LEASES = Rule(
    "wait for old leases",
    says="A new leader commits nothing until the leases of earlier leaders have ended.",
    paper="compare dissertation, section 6.4.1",
    why="A deposed leader answers reads locally while its lease lasts. It would miss the commit.",
    breaks_at=_A_LEASE,
)

READ_WITHIN_THE_LEASE = Rule(
    "read only within the lease",
    says="A leader answers reads locally only until its lease ends.",
    paper="dissertation, section 6.4.1",
    why="After the lease has ended, a later leader may commit entries that this one never sees.",
    breaks_at=_A_LEASE,
)

LEASE_OF_THE_TERM = Rule(
    "a lease needs an entry of the term",
    says="A leader has a lease only from a committed entry of its own term.",
    paper="compare dissertation, section 6.4.1",
    why=(
        "Until that commit, the leader does not know all that is committed. And later leaders "
        "wait only for a lease that they find in their logs."
    ),
    breaks_at=_A_LEASE,
)


def _with_the_actions_of_raft(rule: Rule) -> Rule:
    """A rule of Figure 2. Its search leaves out the added actions."""
    assert rule.breaks_at is not None, "a search breaks each rule of Figure 2"
    return rule.broken_at(replace(rule.breaks_at, actions=(*_WRITES, "restart")))


RULES = (
    *map(_with_the_actions_of_raft, raft.RULES),
    COUNT_WHAT_IS_WRITTEN,
    COMMIT_BEFORE_A_CHANGE,
    ONE_CHANGE,
    END_THE_JOINT,
    BOTH_MAJORITIES,
    ONE_VOTER,
    READ_MAJORITY,
    CONFIRM_NO_EARLIER_TERM,
    READ_IN_THE_TERM,
    READ_AT_THE_COMMIT,
    WAIT_FOR_OLD_LEASES,
    READ_WITHIN_THE_LEASE,
    LEASE_OF_THE_TERM,
)
