"""Proves properties from the other invariants, so that a search need not evaluate them.

`explore/prepare/decided_properties.py` chooses them.
Each invariant is either proved here or checked by the search. So each may be assumed before a step.
The search also shows that the actions have a value.
"""

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ionian.language import ir
from ionian.model_check.prove.encoding.environment import Frame
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.unsupported import refuse_what_needs_a_scope
from ionian.model_check.prove.proof_obligations.counting import monotonicity
from ionian.model_check.prove.proof_obligations.definedness import DEFINED, Definedness
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    Encoding,
    Obligation,
    Query,
    untouched,
)
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.running.history import ir_without_history, unread_history
from ionian.model_check.shared.running.scope_bounds import growing_history
from ionian.model_check.shared.verdicts.quorum_notes import unmet
from ionian.spec.language import Protocol, SpecError

_SECONDS = 0.5
"""The time for one query, in the solver's own steps. A hard proof is not worth the wait."""
_NO_CLOCK = Limits(timeout=math.inf)
"""Only these steps end a query, so that a slow machine chooses the same reductions."""


def proved_beside(
    protocol: Protocol, wanted: Sequence[ir.Property], invariants: Sequence[ir.Property]
) -> tuple[str, ...]:
    """The names of the wanted properties that no step from a state with the invariants violates."""
    whole = replace(protocol.ir, refinements=(), counting_facts=())
    if protocol.quorum_systems or unmet(protocol):
        return ()  # the solver assumes that quorums intersect
    if any(action.name == IMPLICATION for action in whole.actions):
        return ()
    given = {claim.name: claim for claim in (*wanted, *invariants)}
    claims = tuple(claim for claim in given.values() if _suits(whole, claim))
    part = ir_without_history(replace(whole, properties=claims), unread_history(whole, *claims))
    cls = type(protocol)
    own = {"__module__": cls.__module__, "ir": part, "theorems": (), "side_conditions": ()}
    spec: type[Protocol] = type(cls.__name__, (cls,), own | {"order": ()})
    try:
        prover, idle = Prover(spec, protocol.without, _NO_CLOCK), untouched(spec)
        return tuple(p.name for p in wanted if p in claims and _holds(prover, p, idle))
    except SpecError:
        return ()  # some construct cannot be translated


def _suits(whole: ir.ProtocolIR, claim: ir.Property) -> bool:
    """Whether a proof of a property needs no facts about counts, nor that history fits."""
    alone = replace(whole, properties=(claim,))
    try:
        refuse_what_needs_a_scope(alone)
        if claim.name == DEFINED or monotonicity(alone) or inventory_of(alone).compares_numbers:
            return False
    except SpecError:
        return False
    return set(growing_history(whole)) <= set(unread_history(whole, claim))


def _holds(prover: Prover, claim: ir.Property, idle: frozenset[Obligation]) -> bool:
    encoding = prover.encoding
    for obligation in encoding.obligations:
        if obligation.lemma != claim.name or obligation in idle:
            continue
        usable = tuple(prover.usable(obligation))
        own = tuple(name for name in usable if name == claim.name)
        supports = dict.fromkeys((own, usable, prover.everything(obligation)))
        for query in (*encoding.queries(obligation), *_undefined(encoding, claim, obligation)):
            if not any(prover.confirms(query, each, _SECONDS) for each in supports):
                return False
    return True


def _undefined(encoding: Encoding, claim: ir.Property, obligation: Obligation) -> Iterator[Query]:
    """The claims that a property has no value at the end of a path."""
    paths, free = encoding.paths(obligation.action)
    for path in paths if ir.may_lack_value(claim.body) else ():
        ground, after = path.ground.copy(goal=True), path.frame.state
        frame = Frame({}, encoding.state, after) if claim.on_step else Frame({}, after)
        with encoding.universe.names_from(free):
            goal = Definedness(encoding.formulas).undefined(claim.body, frame, ground)
        yield Query(tuple(ground.facts), goal)
