"""Proves the conditions of `prove --invariant`, with the lemmas of the spec's proof.

The author of a subclass would decide whether a new invariant is a theorem, which follows from the
lemmas in one state, or needs induction. Here Z3 decides: a theorem has a single obligation, so that
is tried first. The choice is not trusted, because the proof that follows has all obligations.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.result import Proof
from ionian.model_check.shared.loading.conditions import (
    Claim,
    Condition,
    claims_for,
    errors_in,
    with_claims,
)
from ionian.platforms.progress import aside
from ionian.shipped_proofs.inherited import Load, with_all_lemmas
from ionian.shipped_proofs.named import prove_named, prove_undiagnosed
from ionian.spec.language import Protocol

_ONLY_WORDS = re.compile(r"[\w -]+")


def claims_to_prove(spec: type[Protocol], invariants: Sequence[str]) -> tuple[Claim, ...]:
    """The claim for each invariant. A name may also be that of an inherited lemma."""
    if any(map(_ONLY_WORDS.fullmatch, invariants)):
        spec = with_all_lemmas(spec)
    return claims_for(spec, [Condition("invariant", text) for text in invariants])


def prove_claims(
    load: Load, claims: Sequence[Claim], *, selection: Selection, **options: Any
) -> Proof:
    """Like `prove_named`, for the claims and whatever else is selected."""
    names = dict.fromkeys((*selection.lemmas, *(claim.name for claim in claims)))
    with errors_in(claims):
        # The selected actions say which of the two forms the user means.
        if not selection.actions:
            theorems = _implied(load, claims, options)
        else:
            theorems = _new_invariants(claims) if IMPLICATION in selection.actions else ()
        subclass = partial(_subclass, load, claims, theorems)
        return prove_named(subclass, selection=replace(selection, lemmas=tuple(names)), **options)


def _new_invariants(claims: Sequence[Claim]) -> tuple[str, ...]:
    return tuple(claim.name for claim in claims if claim.body and not claim.on_step)


def _implied(load: Load, claims: Sequence[Claim], options: dict[str, Any]) -> tuple[str, ...]:
    """The new invariants that follow from the lemmas."""
    names = _new_invariants(claims)
    if not names:
        return ()
    silent = {key: value for key, value in options.items() if key not in ("progress", "watcher")}
    subclass = partial(_subclass, load, claims, names)
    with aside("deriving the invariant from the lemmas"):
        found = prove_undiagnosed(subclass, Selection(names, (IMPLICATION,)), **silent)
    if found.stopped:
        raise KeyboardInterrupt
    return tuple(each.obligation.lemma for each in found.outcomes if each.discharged)


def _subclass(load: Load, claims: Sequence[Claim], theorems: Sequence[str]) -> type[Protocol]:
    return with_claims(load(), claims, theorems)
