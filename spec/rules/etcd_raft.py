"""The rules of `spec/raft_family/etcd_raft/`.

Only the violations within one election are shallow enough for a search. For each other rule,
`tests/spec/raft_family/test_etcd_raft_rules.py` has a run that breaks it.
"""

from ionian.spec.language import Scope
from ionian.spec.rules import deployed_raft, raft
from ionian.spec.rules.record import Rule, Search

_AN_ELECTION = Search(
    Scope(node=2, term=1, index=1, slot=1),
    ("all_servers_vote", "no_entries", "no_pre_votes", "servers_take_turns", "disks_are_quick"),
)

_TOO_DEEP = (
    raft.IGNORE_STALE_TERMS,
    raft.UP_TO_DATE,
    raft.MAJORITY_OF_COPIES,
    raft.CONSISTENCY_CHECK,
    raft.CLAMP_COMMIT,
    raft.COMMIT_OWN_TERM,
    deployed_raft.ONE_CHANGE,
    deployed_raft.BOTH_MAJORITIES,
    deployed_raft.ONE_VOTER,
)

RULES = (
    raft.VOTE_ONCE.broken_at(_AN_ELECTION),
    raft.MAJORITY_OF_VOTES.broken_at(_AN_ELECTION),
    Rule(
        "promises wait for the disk",
        says="A vote or an acknowledgement is sent only after it is on the disk.",
        paper="Raft, Figure 2",
        why="Otherwise a crash could lose a vote or an entry that another node counts on.",
        breaks_at=_AN_ELECTION,
    ),
    Rule(
        "promises survive a restart",
        says=raft.VOTES_SURVIVE.says,
        paper=raft.VOTES_SURVIVE.paper,
        why=raft.VOTES_SURVIVE.why,
        breaks_at=_AN_ELECTION,
    ),
    *(rule.broken_at(None) for rule in _TOO_DEEP),
    Rule(
        "apply committed changes only",
        says="etcd applies a membership change only after it is committed.",
        paper="",
        why="etcd cannot undo an applied change, and an uncommitted entry may be replaced.",
        breaks_at=None,
    ),
    Rule(
        "apply committed changes before campaigning",
        says="etcd starts no election while a committed membership change is not applied.",
        paper="",
        why="The node could win with the majority of a configuration that is no longer in use.",
        breaks_at=None,
    ),
)
