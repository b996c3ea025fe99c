"""Small scopes in which the shipped specs are known to reach their witnesses.

If a variant or an edited copy misses such a witness in a scope that is no smaller, then the cause
is its own change, and its check does not pass. `tests/spec/test_witnesses.py` confirms the table.
"""

from dataclasses import dataclass

from ionian.spec.language import Protocol, Scope

_ONE_TERM = Scope(node=2, term=1, index=1, value=1)
_TWO_TERMS = Scope(node=2, term=2, index=1, value=1)
_ONE_BALLOT = Scope(acceptor=2, ballot=1, value=1)
_TWO_BALLOTS = Scope(acceptor=2, ballot=2, value=1)

_OF_ONE_TERM = (
    "a_leader_is_elected",
    "an_election_is_recorded",
    "an_entry_is_committed",
    "a_follower_learns_of_the_commit",
)
_RAFT = {
    **dict.fromkeys(_OF_ONE_TERM, _ONE_TERM),
    "a_leader_is_deposed": _TWO_TERMS,
    "a_conflicting_suffix_is_truncated": _TWO_TERMS.replace(node=3),
    "an_entry_of_an_earlier_term_is_committed": _TWO_TERMS.replace(index=2),
}
_DEPLOYED_RAFT = {
    **_RAFT,
    "a_server_recalls_its_snapshot": _ONE_TERM,
    "a_leader_loses_what_it_had_sent": _ONE_TERM,
    "a_read_is_confirmed": _ONE_TERM.replace(reads=1),
    "a_leader_has_a_lease": _ONE_TERM.replace(leases=1),
    "a_change_of_members_is_committed": _ONE_TERM.replace(index=2, members=1),
}

REACHED_IN = {
    "Raft": _RAFT,
    "DeployedRaft": _DEPLOYED_RAFT,
    "DurableRaft": {
        **dict.fromkeys(_OF_ONE_TERM, _ONE_TERM.replace(round=1)),
        "a_server_recalls_its_snapshot": _ONE_TERM.replace(round=1),
        "a_leader_loses_what_it_had_sent": _ONE_TERM.replace(round=1),
        "a_crash_loses_a_vote": _ONE_TERM.replace(round=1),
        "a_leader_is_deposed": _TWO_TERMS.replace(round=1),
    },
    "OnePageRaft": {"a_leader_follows_a_commit": _TWO_TERMS},
    "Paxos": {"a_value_is_chosen": _ONE_BALLOT, "a_vote_is_adopted": _TWO_BALLOTS},
    "MultiPaxos": {
        "every_slot_is_chosen": _ONE_BALLOT.replace(slot=1),
        "a_vote_is_adopted": _TWO_BALLOTS.replace(slot=1),
        "a_stale_read_is_prevented": _TWO_BALLOTS.replace(slot=1, leases=1, time=2),
    },
    "Voting": {"a_value_is_chosen": _ONE_BALLOT},
    "Comparison": {
        "a_wrong_node_stops": Scope(node=3, index=1),
        "a_new_command_gets_into_a_snapshot": Scope(node=3, index=2),
    },
    "Candidates": {"a_joint_configuration_is_committed": Scope(node=3, term=1, index=2)},
}
"""By the name of the class, because people edit a spec where it is."""


@dataclass(frozen=True)
class Parent:
    """A shipped spec, and some witnesses that it reaches in a given scope."""

    name: str
    witnesses: tuple[str, ...]
    sizes: frozenset[str]
    """The names of its sizes. Any other one is new in the variant."""


def known_parent(protocol: Protocol) -> Parent | None:
    """What the shipped original of a protocol reaches in the same scope, if that is known."""
    classes = type(protocol).__mro__
    original = next((each for each in classes if each.__name__ in REACHED_IN), None)
    if original is None or protocol.quorum_systems:
        return None
    name = original.__name__
    own = protocol.scope.sizes
    added = (each for each in classes if each not in original.__mro__)
    overridden = {member for each in added for member in vars(each)}
    reached = (
        witness
        for witness, least in REACHED_IN[name].items()
        if witness not in overridden
        if all(own.get(size, 0) >= number for size, number in least.sizes.items())
    )
    sizes = (size for least in REACHED_IN[name].values() for size in least.sizes)
    return Parent(name, tuple(reached), frozenset(sizes))
