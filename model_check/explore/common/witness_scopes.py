"""Small scopes in which the shipped Raft and Paxos are known to reach their witnesses.

If a variant or an edited copy misses such a witness in a scope that is no smaller, then the cause
is its own change, and the advice to raise a size would send its author the wrong way. The table
only chooses that advice, and `tests/spec/test_witnesses.py` confirms it.
"""

from __future__ import annotations

from dataclasses import dataclass

from ionian.spec.language import Protocol, Scope

_ONE_TERM = Scope(node=2, term=1, index=1, value=1)
_TWO_TERMS = Scope(node=2, term=2, index=1, value=1)
_ONE_BALLOT = Scope(acceptor=2, ballot=1, value=1)
_TWO_BALLOTS = Scope(acceptor=2, ballot=2, value=1)

REACHED_IN = {
    "Raft": {
        "a_leader_is_elected": _ONE_TERM,
        "an_election_is_recorded": _ONE_TERM,
        "an_entry_is_committed": _ONE_TERM,
        "a_follower_learns_of_the_commit": _ONE_TERM,
        "a_leader_is_deposed": _TWO_TERMS,
        "a_conflicting_suffix_is_truncated": _TWO_TERMS.replace(node=3),
        "an_entry_of_an_earlier_term_is_committed": _TWO_TERMS.replace(index=2),
    },
    "Paxos": {"a_value_is_chosen": _ONE_BALLOT, "a_vote_is_adopted": _TWO_BALLOTS},
    "MultiPaxos": {
        "every_slot_is_chosen": _ONE_BALLOT.replace(slot=1),
        "a_vote_is_adopted": _TWO_BALLOTS.replace(slot=1),
    },
}
"""By the name of the class that defines the witness, because people edit a spec where it is."""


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
    name = next((each.__name__ for each in classes if each.__name__ in REACHED_IN), None)
    if name is None or protocol.quorum_systems:
        return None
    own = protocol.scope.sizes
    overridden = {member for each in classes if each.__name__ != name for member in vars(each)}
    reached = (
        witness
        for witness, least in REACHED_IN[name].items()
        if witness not in overridden
        if all(own.get(size, 0) >= number for size, number in least.sizes.items())
    )
    sizes = (size for least in REACHED_IN[name].values() for size in least.sizes)
    return Parent(name, tuple(reached), frozenset(sizes))
