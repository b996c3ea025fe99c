"""Finds the obligations that an edit has left as they were, so that the search can skip them."""

from collections.abc import Callable, Mapping

from ionian.language import ir
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.prove.solving.cache import Caching, ObligationCache
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.spec.language import Protocol

_TIMEOUT = 0.6
"""This is enough for most hints. An obligation that fails takes half of it."""


def settled_obligations(
    proof: type[Protocol],
    parent: ir.ProtocolIR | None,
    hints: Mapping[Obligation, Discharge],
    caching: Caching,
    show: Callable[[str], None],
) -> dict[Obligation, set[str]]:
    """The obligations that still hold, each with the lemmas that it needs.

    They are the same as the parent's, or in the cache, or Z3 quickly discharges them with their
    hints. The cache keeps those answers for the final proof.
    """
    prover = Prover(proof, frozenset(), Limits(_TIMEOUT))
    cache = None if caching is Caching.OFF else ObligationCache(prover.known, prover.limits.seed)
    same = _unchanged(proof.ir, parent)
    found = {}
    for obligation in prover.encoding.obligations:
        hint = hints.get(obligation)
        used = {name for support in hint.support for name in support} if hint else None
        if used is not None and {obligation.action, obligation.lemma, *used} <= same:
            found[obligation] = used
            continue
        show(f"checking {obligation.label}")
        if (supports := _quickly(prover, obligation, hint, cache)) is not None:
            found[obligation] = {name for support in supports for name in support}
    return found


def _quickly(
    prover: Prover, obligation: Obligation, hint: Discharge | None, cache: ObligationCache | None
) -> tuple[Support, ...] | None:
    encoding = prover.encoding
    usable = prover.everything(obligation)
    queries = encoding.queries(obligation)
    key = cache.key_of(obligation, queries) if cache else ""
    if cache and (kept := cache.find(key, encoding.axioms, usable)) is not None:
        return kept
    hinted = (each or (obligation.lemma,) for each in prover.hinted(hint, len(queries)))
    supports = tuple(tuple(name for name in each if name in usable) for each in hinted)
    if not all(prover.confirms(*each, 0) for each in zip(queries, supports, strict=True)):
        return None
    if cache:
        cache.keep(key, encoding.axioms, supports)
    return supports


def _unchanged(spec: ir.ProtocolIR, parent: ir.ProtocolIR | None) -> set[str]:
    """The names of the parts that two specs share. Other quorums change the meaning of all."""
    if parent is None or spec.meetings != parent.meetings:
        return set()
    old = _parts(parent)
    return {IMPLICATION, DEFINED, *(part.name for part in _parts(spec) if part in old)}


def _parts(spec: ir.ProtocolIR) -> list[ir.Action | ir.Property | ir.Refinement | ir.Variable]:
    return [spec.init, *spec.actions, *spec.properties, *spec.refinements, *spec.variables]
