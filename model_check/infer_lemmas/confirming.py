"""Lets the ordinary prover check a draft. Nothing that the search has found is trusted."""

import itertools
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from ionian.model_check.infer_lemmas.candidates.houdini import Houdini
from ionian.model_check.infer_lemmas.lemmas import Draft
from ionian.model_check.prove.counterexamples.finite_models import SmallStep
from ionian.model_check.prove.encoding.sort_order import order_of
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof import search_small_scopes
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover
from ionian.platforms.deadline import TimeIsUpError
from ionian.spec.language import SpecError

_OTHER_ORDERS = 5
_SECONDS_FOR_A_PART = 2.0


class _Prover(Prover):
    """The ordinary prover, without its search for a counterexample in small clusters.

    That search proves nothing, and the search for lemmas has been through these clusters.
    """

    def small_step(self, obligation: Obligation) -> SmallStep | None:
        return None


def proof_of(draft: Draft, limits: Limits, first: Obligation | None = None) -> Proof:
    """The proof as `ionian prove` makes it, up to the first open obligation, or the deadline.

    It gets no help but the draft's text, so `ionian prove` succeeds with that text, too.
    """
    began = time.perf_counter()
    spec = provable_part(draft.load)
    prover = _Prover(spec, frozenset(), limits)
    hints = read_hints(spec)
    outcomes: list[Discharge] = []
    for obligation in sorted(obligations_of(spec), key=lambda each: each != first):
        if outcomes and not outcomes[-1].discharged:
            outcomes.append(Discharge(obligation, "not tried"))
            continue
        try:
            outcomes.append(prover.discharge(obligation, hints.get(obligation)))
        except TimeIsUpError:
            outcomes.append(Discharge(obligation, "unknown"))
    seconds = time.perf_counter() - began
    proof = Proof(spec, tuple(outcomes), Selection(), frozenset(), limits, seconds)
    if proof.open:
        return proof
    names = {outcome.obligation.lemma for outcome in outcomes}
    return replace(proof, cross_check=search_small_scopes(spec, names, (), limits.seed))


def confirm(draft: Draft, limits: Limits, tick: Callable[[], None]) -> tuple[Draft, Proof]:
    """The draft and its proof. If the solver is undecided, other orders of sorts are tried."""
    proof = proof_of(draft, limits)
    return in_another_order(draft, proof, tick) or (draft, proof)


def in_another_order(
    draft: Draft, proof: Proof, tick: Callable[[], None]
) -> tuple[Draft, Proof] | None:
    """The draft with an order of sorts that decides what its proof has left undecided."""
    if not proof.open or proof.open[0].result != "unknown":
        return None
    limits = replace(proof.limits, timeout=proof.limits.timeout / 4)
    for other in _in_other_orders(draft):
        tick()
        try:
            again = proof_of(other, limits, proof.open[0].obligation)
        except SpecError:
            continue  # a sequence does not fit this order
        if not again.open:
            return other, again
    return None


def _in_other_orders(draft: Draft) -> Iterator[Draft]:
    if not draft.spec.order:
        orders = itertools.permutations(order_of(draft.spec))
        for order in itertools.islice(orders, 1, 1 + _OTHER_ORDERS):
            yield replace(draft, order=order)


def proved_names(draft: Draft, names: set[str], limits: Limits) -> set[str]:
    """Those of some lemmas and properties that the prover shows without any others."""
    quick = replace(limits, timeout=min(limits.timeout, _SECONDS_FOR_A_PART))
    search = Houdini(provable_part(draft.load), names, frozenset(), quick)
    search.run()
    return search.alive
