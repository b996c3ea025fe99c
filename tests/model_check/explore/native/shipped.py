"""The shipped protocols at scopes small enough for the interpreter."""

from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.consensus_log import ConsensusLog
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.abstract.voting import Voting
from ionian.spec.language import Protocol, Scope
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.raft import Raft

SMALL: list[tuple[type[Protocol], Scope, int | None]] = [
    (Consensus, Scope(value=3), None),
    (Voting, Scope(acceptor=3, ballot=2, value=2), None),
    (Voting, Scope(acceptor=2, ballot=3, value=1), None),
    (Paxos, Scope(acceptor=3, ballot=2, value=2), 6),
    (Paxos, Scope(acceptor=2, ballot=2, value=3), 6),
    (ConsensusLog, Scope(slot=2, value=2), None),
    (MultiPaxos, Scope(acceptor=2, ballot=2, slot=2, value=1), 7),
    (ReplicatedLog, Scope(term=2, index=2, value=2), None),
    (Raft, Scope(node=2, term=2, index=1, value=1), 7),
    (Raft, Scope(node=3, term=2, index=2, value=2), 4),
]
"""Protocol, scope, and depth limit where the whole space is too large."""


def fitting(cls: type[Protocol], scope: Scope) -> Scope:
    """The scope, limited to the sorts that the protocol has."""
    return Scope(**{n: scope.sizes[n] for n in cls.sort_names() if n in scope.sizes})
