"""The rules of `durable_raft.py`, in which a write takes time and a crash can tear it.

Every write adds several steps to a run. So the searches need more constraints than those of Raft.
"""

from ionian.spec.language import Scope
from ionian.spec.quorums import weighted
from ionian.spec.rules import deployed_raft, raft
from ionian.spec.rules.record import Rule, Search

_WRITES = ("begin_write", "write_hard_state", "finish_write")
_VOTES = ("timeout", "handle_request_vote", "handle_vote_reply", "become_leader", *_WRITES)
_LEADS = (*_VOTES, "client_request", "write_log", "advance_commit")
_COPIES = (*_LEADS, "append_entries", "handle_append_entries", "handle_append_reply")
_READS = ("begin_read", "confirm_read", "answer_read")
_PROBES = (*_COPIES, *_READS, "send_probe", "answer_probe")

_UNCONTESTED = (
    "one_candidate_per_term",
    "elections_are_won",
    "one_vote_for_a_candidate",
    "no_refusals",
)
_IN_TURN = (*_UNCONTESTED, "one_node_runs_ahead")
_FEW = ("no_snapshots", "no_heartbeats_of_new_leaders", "one_request_per_term")
_DIRECT = (*_IN_TURN, *_FEW, "one_follower_per_term")
_CUT_OFF = (*_IN_TURN, "first_leader_is_cut_off")
_TWO_AHEAD = (*_UNCONTESTED, *_FEW, "one_write_at_a_time")
_DEPOSED = (*_DIRECT, "first_leader_is_cut_off", "one_probe", "only_stale_reads")

_TWO_TERMS = raft.TWO_TERMS.replace(round=1)
_ONE_TERM = _TWO_TERMS.replace(term=1)
_WITH_READS = _TWO_TERMS.replace(index=2, reads=1)

_FIGURE_2 = (
    raft.VOTE_ONCE.broken_at(Search(_ONE_TERM, ("one_node_runs_ahead",), _VOTES)),
    raft.MAJORITY_OF_VOTES.broken_at(Search(_ONE_TERM.replace(node=2), (), _VOTES)),
    raft.IGNORE_STALE_TERMS.broken_at(Search(_TWO_TERMS, (*_IN_TURN, *_FEW), _COPIES)),
    raft.UP_TO_DATE.broken_at(Search(_TWO_TERMS, _DIRECT, _COPIES)),
    raft.MAJORITY_OF_COPIES.broken_at(Search(_TWO_TERMS, _DIRECT, _COPIES)),
    raft.CONSISTENCY_CHECK.broken_at(Search(_TWO_TERMS, _CUT_OFF, _COPIES)),
    raft.TRUNCATE.broken_at(Search(_TWO_TERMS, _CUT_OFF, _COPIES)),
    raft.CLAMP_COMMIT.broken_at(Search(_TWO_TERMS, _CUT_OFF, _COPIES)),
    raft.COMMIT_OWN_TERM.broken_at(
        Search(
            _TWO_TERMS.replace(term=4),
            (*_DIRECT, "only_earlier_entries_are_sent"),
            (*_COPIES, "choose_next_index"),
        )
    ),
)


def _with_a_crash(scope: Scope, constraints: tuple[str, ...], actions: tuple[str, ...]) -> Search:
    return Search(scope, constraints, (*actions, "restart"))


_BEFORE_ANSWERING = "Raft, Figure 2, persistent state"

_WRITE_RULES = (
    Rule(
        "a vote waits for the write",
        says="A vote is sent only after it is on the voter's disk.",
        paper=_BEFORE_ANSWERING,
        why="A node that loses its vote in a crash could vote again in the same term.",
        breaks_at=_with_a_crash(_ONE_TERM, (), _VOTES),
    ),
    Rule(
        "a request for votes waits for the write",
        says="A RequestVote is sent only after the candidate's term and log are on its disk.",
        paper=_BEFORE_ANSWERING,
        why="A crash could lose the log for which the candidate gets its votes.",
        breaks_at=_with_a_crash(_TWO_TERMS, _TWO_AHEAD, _COPIES),
    ),
    Rule(
        "an acknowledgement waits for the write",
        says="An acknowledgement is sent only after its entries are on the follower's disk.",
        paper=_BEFORE_ANSWERING,
        why="A follower that loses an entry in a crash could vote for a log without it.",
        breaks_at=_with_a_crash(_TWO_TERMS, _DIRECT, _COPIES),
    ),
    Rule(
        "a leader counts only its written copy",
        says=deployed_raft.COUNT_WHAT_IS_WRITTEN.says,
        paper=deployed_raft.COUNT_WHAT_IS_WRITTEN.paper,
        why=deployed_raft.COUNT_WHAT_IS_WRITTEN.why,
        breaks_at=_with_a_crash(_TWO_TERMS, _TWO_AHEAD, _COPIES),
    ),
    Rule(
        "the hard state is written first",
        says="Term and vote reach the disk before the entries of the same write.",
        paper="",
        why=(
            "A crash could leave new entries with an old term. Back in that term, the node "
            "would let an old leader replace them."
        ),
        breaks_at=_with_a_crash(_TWO_TERMS, (*_CUT_OFF, "no_heartbeats_of_new_leaders"), _COPIES),
    ),
    Rule(
        "a write leaves unchanged entries alone",
        says="An entry that is on the disk is written again only if it was replaced.",
        paper="",
        why=(
            "A write first deletes the entries from its beginning on. A crash just then would "
            "lose entries that the node has acknowledged."
        ),
        breaks_at=_with_a_crash(_TWO_TERMS, _DIRECT, _COPIES),
    ),
    Rule(
        "a snapshot is of entries handed out",
        says="A snapshot covers only entries that the node has handed out as committed.",
        paper="Raft, section 7",
        why="After a restart, the node treats all entries of its snapshot as committed.",
        breaks_at=_with_a_crash(_ONE_TERM.replace(node=1), (), _LEADS),
    ),
    Rule(
        "a write ends with the hard state on disk",
        says="A write is finished only when its term and its vote are on the disk.",
        paper=_BEFORE_ANSWERING,
        why="The votes that are sent at the end of the write promise this term and this vote.",
        breaks_at=_with_a_crash(_ONE_TERM, (), _VOTES),
    ),
    Rule(
        "a write ends with the log on disk",
        says="A write is finished only when its entries are on the disk.",
        paper=_BEFORE_ANSWERING,
        why="The acknowledgements that are sent at the end of the write promise these entries.",
        breaks_at=_with_a_crash(_TWO_TERMS, _DIRECT, _COPIES),
    ),
    Rule(
        "a leader's term is on disk",
        says="A candidate becomes leader only after its term is on its disk.",
        paper="",
        why=(
            "A leader sends entries without waiting for its disk. If a crash reverted its term, "
            "it could lead that term again, and send other entries with the same index and term."
        ),
        # A candidate that needs another node's vote has written its term before it asks. So this
        # rule matters only where one node is a quorum.
        breaks_at=Search(
            _ONE_TERM.replace(node=2, value=2),
            actions=(*_COPIES, "restart"),
            quorums={"node": weighted((1, 0))},
        ),
    ),
)

_READ_RULES = (
    deployed_raft.READ_AT_THE_COMMIT.broken_at(
        Search(_WITH_READS.replace(node=1, term=1), (), (*_LEADS, *_READS))
    ),
    deployed_raft.READ_IN_THE_TERM.broken_at(
        _with_a_crash(_WITH_READS.replace(node=1, index=1), (), (*_LEADS, *_READS))
    ),
    deployed_raft.READ_MAJORITY.broken_at(Search(_WITH_READS, _DEPOSED, (*_COPIES, *_READS))),
    deployed_raft.CONFIRM_NO_EARLIER_TERM.broken_at(Search(_WITH_READS, _DEPOSED, _PROBES)),
    Rule(
        "a read needs echoes of a later round",
        says="Only the answer to a heartbeat that was sent after a read arrived confirms the read.",
        paper="dissertation, section 6.4",
        why="An answer to an earlier heartbeat may be from before a later leader was elected.",
        breaks_at=Search(_WITH_READS, _DEPOSED, _PROBES),
    ),
)

_CHANGES = (
    *_VOTES,
    "change_members",
    "append_entries",
    "handle_append_entries",
    "write_log",
    "advance_commit",
)
_MEMBERS = _TWO_TERMS.replace(members=1)
_ONE_CHANGE = Search(_MEMBERS, _DIRECT, _CHANGES)
_TWO_CHANGES = Search(_MEMBERS.replace(index=2), _DIRECT, (*_CHANGES, "handle_append_reply"))

_MEMBERSHIP_RULES = (
    deployed_raft.ONE_CHANGE.broken_at(_TWO_CHANGES),
    deployed_raft.END_THE_JOINT.broken_at(_TWO_CHANGES),
    deployed_raft.BOTH_MAJORITIES.broken_at(_ONE_CHANGE),
    deployed_raft.ONE_VOTER.broken_at(_TWO_CHANGES),
    deployed_raft.COMMIT_BEFORE_A_CHANGE.broken_at(
        # Two leaders each keep one of two voters. Neither needs to send its entry.
        Search(
            _MEMBERS.replace(term=3),
            (*(name for name in _IN_TURN if name != "one_vote_for_a_candidate"), "no_snapshots"),
            (*_VOTES, "bootstrap", "change_members", "write_log", "advance_commit"),
        )
    ),
)

_WITH_LEASES = _TWO_TERMS.replace(index=2, leases=1, moment=1)
_LEASES = ("begin_lease_wait", "read_by_lease")
# One node is a quorum, so it deposes the other one in few steps.
_OUTLIVED = Search(
    _WITH_LEASES.replace(node=2),
    ("one_candidate_per_term", "one_node_runs_ahead", "no_refusals", *_FEW),
    (*_COPIES, *_LEASES, "expire_lease", "let_time_pass"),
    quorums={"node": weighted((1, 0))},
)

_LEASE_RULES = (
    deployed_raft.WAIT_FOR_OLD_LEASES.broken_at(_OUTLIVED),
    deployed_raft.READ_WITHIN_THE_LEASE.broken_at(_OUTLIVED),
    deployed_raft.LEASE_OF_THE_TERM.broken_at(
        _with_a_crash(_WITH_LEASES.replace(node=1), (), (*_LEADS, *_LEASES))
    ),
)

RULES = (*_FIGURE_2, *_WRITE_RULES, *_READ_RULES, *_MEMBERSHIP_RULES, *_LEASE_RULES)
