"""Establishes that a renamed state has the renamed steps, and satisfies the same properties.

The initial states need not be symmetric, because the checker looks up each of them.
"""

import itertools
from collections.abc import Iterator, Sequence

from ionian.language import ir
from ionian.language.types import SortType, sorts_of
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.spec.language import Protocol


def renamings(sizes: Sequence[int]) -> Iterator[tuple[tuple[int, ...], ...]]:
    """Each renaming of sorts with these sizes, as a permutation of each. The identity is first."""
    return itertools.product(*(itertools.permutations(range(size)) for size in sizes))


def demand_symmetric(claim: Claim, sorts: Sequence[SortType]) -> None:
    """Raise Rejected unless the claim treats the elements of each sort alike."""
    conditions = (*claim.properties, *claim.constraints, *claim.mapping)
    for sort in sorts:
        is_symmetric = _is_symmetric(claim.protocol, conditions, sort)
        if claim.refinement:
            abstract, _ = abstraction(claim.protocol, claim.refinement.name)
            is_symmetric &= _is_symmetric(abstract, (), sort)
        if not is_symmetric:
            raise Rejected(f"the spec is not symmetric in {sort}")


def _is_symmetric(protocol: Protocol, conditions: Sequence[object], sort: SortType) -> bool:
    # The type checker allows neither order nor arithmetic on the other sorts.
    if sort.ordered:
        return False
    for item in ir.walk_once((*protocol.ir.actions, *conditions)):
        match item:
            case ir.Const(value=int()) | ir.Constant() | ir.First() if sort in sorts_of(item.type):
                return False
            case ir.IsQuorum(quorums=domain) | (ir.QuorumDomain() as domain):
                if domain.sort == sort and not _has_symmetric_quorums(protocol, domain):
                    return False
    return True


def _has_symmetric_quorums(protocol: Protocol, domain: ir.QuorumDomain) -> bool:
    """Whether each adjacent transposition preserves the quorums, and so every permutation."""
    size = protocol.context.sizes[domain.sort.cls]
    quorums = set(protocol.context.quorums[domain.cls](size))
    pairs = [{i, i + 1} for i in range(size - 1)]
    return all(q ^ pair in quorums for q in quorums for pair in pairs if len(q & pair) == 1)
