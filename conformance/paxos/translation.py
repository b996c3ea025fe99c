"""Translates acceptors, ballots and values of the Paxos implementations to those of the specs."""

import itertools
from collections.abc import Collection
from functools import lru_cache

from ionian.conformance.oracles.checker import HUGE
from ionian.conformance.oracles.describe import describe_ballot
from ionian.impl import paxos as impl
from ionian.language.declarations.scope_sizes import sort_option
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Protocol, Scope, Set
from ionian.spec.paxos import Proposal
from ionian.spec.paxos_family.multi_paxos import MultiPaxos


class Translation:
    """Translates for one run. The same thing always gets the same name.

    Args:
        ids: the acceptors.
        system: the quorum system of the implementation's Config; None for majorities.
        sizes: instead of a system, the size of the quorums in each of the two phases.
        proposers: the nodes that own ballots; by default the acceptors.
    """

    def __init__(
        self,
        ids: list[int],
        system: impl.QuorumSystem | None = None,
        sizes: tuple[int, int] | None = None,
        proposers: Collection[int] = (),
    ) -> None:
        self._owners = sorted(proposers or ids)
        self._acceptors = {n: Acceptor(i) for i, n in enumerate(sorted(ids))}
        self._values: dict[bytes, Value] = {}
        self._commands: list[bytes] = []
        self._ballots: dict[impl.Ballot, Ballot] = {}
        self.quorums = _minimal_quorums(self._acceptors, system)
        wider = [] if system is None else _with_one_more(self.quorums, self._acceptors.values())
        self.promising = [*self.quorums, *wider]
        """The quorums whose promises may decide a proposal. The spec has all of them."""
        if sizes is not None:
            everyone = self._acceptors.values()
            self.promising, self.quorums = (
                [Set(q) for q in itertools.combinations(everyone, size)] for size in sizes
            )

    def legend(self) -> dict[str, str]:
        """What acceptors, ballots and values of the spec represent."""
        acceptors = {repr(a): f"n{n}" for n, a in self._acceptors.items()}
        ballots = {
            f"ballot={number}": describe_ballot(ballot)
            for ballot, number in sorted(self._ballots.items())
        }
        values = {
            repr(v): repr(command) if command else "the no-op"
            for command, v in self._values.items()
        }
        return acceptors | ballots | values

    def spec(self, protocol: type[Protocol], **sizes: int) -> Protocol:
        """A spec with these acceptors and quorums, and the other sizes of its scope.

        A variant's own sorts count the code's numbers, so they get no real bound.
        """
        own = [sort for sort in protocol.ir.sorts if sort not in MultiPaxos.ir.sorts]
        sizes |= {sort_option(sort.name): HUGE for sort in own}
        acceptors = len(self._acceptors)
        quorums = () if protocol.ir.quorum_kinds else self.quorum_system(acceptors)
        return _spec(protocol, quorums, acceptor=acceptors, **sizes)  # type: ignore[arg-type]  # classes are hashable

    def quorum_system(self, _: int) -> tuple[frozenset[int], ...]:
        """The quorums, as the spec takes them."""
        return tuple(frozenset(a.number for a in q) for q in self.promising)

    def separate_quorums(self) -> str:
        """Two quorums without a common member; empty if there are none."""
        pairs = itertools.product(self.promising, self.quorums)
        found = next(((p, q) for p, q in pairs if not p & q), ())
        names = {a: f"n{n}" for n, a in self._acceptors.items()}
        return " and ".join("{" + ", ".join(sorted(names[a] for a in q)) + "}" for q in found)

    def acceptor(self, n: int) -> Acceptor:
        """A node."""
        return self._acceptors[n]

    def ballot(self, b: impl.Ballot) -> Ballot:
        """A ballot's number in the order of all ballots: by rounds, then by proposers."""
        found = self._ballots.get(b)
        if found is None:
            found = self._ballots[b] = Ballot(
                (b.round - 1) * len(self._owners) + self._owners.index(b.proposer)
            )
        return found

    def is_own(self, a: Acceptor, b: Ballot) -> bool:
        """Whether a ballot belongs to a node."""
        return self._acceptors.get(self._owners[b % len(self._owners)]) == a

    def value(self, command: bytes) -> Value:
        """A command: equal commands are one Value."""
        found = self._values.get(command)
        if found is None:
            found = self._values[command] = Value(len(self._commands))
            self._commands.append(command)
        return found

    def command(self, v: Value) -> bytes:
        """The command that a Value represents."""
        return self._commands[v.number]

    def proposal(self, b: impl.Ballot, command: bytes) -> Proposal:
        """A vote."""
        return Proposal(self.ballot(b), self.value(command))

    def vote(self, p: impl.Proposal | None) -> Proposal | None:
        """A vote, or none."""
        return None if p is None else self.proposal(p.ballot, p.value)


@lru_cache(maxsize=32)
def _spec(protocol: type[Protocol], quorums: tuple[frozenset[int], ...], **sizes: int) -> Protocol:
    """Runs share it, because a short run takes less time than making its spec."""
    return protocol(Scope(**sizes), quorums={"acceptor": lambda _: quorums} if quorums else None)


def _minimal_quorums(
    acceptors: dict[int, Acceptor], system: impl.QuorumSystem | None
) -> list[Set[Acceptor]]:
    """The quorums that contain no smaller one."""
    sizes = [len(acceptors) // 2 + 1] if system is None else range(1, len(acceptors) + 1)
    found: list[Set[Acceptor]] = []
    for nodes in (frozenset(c) for size in sizes for c in itertools.combinations(acceptors, size)):
        q = Set({acceptors[n] for n in nodes})
        if system is None or (system(nodes) and not any(smaller <= q for smaller in found)):
            found.append(q)
    return found


def _with_one_more(
    minimal: list[Set[Acceptor]], acceptors: Collection[Acceptor]
) -> list[Set[Acceptor]]:
    """Each minimal quorum with one more member, unless a minimal quorum in it has that member.

    With weights, a proposer may hear of the highest vote from a member that its quorum turns out
    not to need. It may adopt that vote: a larger set still intersects every quorum, which is all
    that the proofs assume. Among majorities there is no such member.
    """
    found: dict[Set[Acceptor], None] = {}
    for q, a in itertools.product(minimal, acceptors):
        wider = Set({*q, a})
        if not any(a in other and other <= wider for other in minimal):
            found[wider] = None
    return list(found)
