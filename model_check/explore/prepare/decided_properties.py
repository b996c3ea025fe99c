"""Settles the properties that would cost a search its reductions, before that search begins.

Sending early could hide a violation of an invariant that demands a message, or of a property of
steps that reads messages. But most of these follow from the text of each step, so a solver can
prove them. It may assume the other invariants, because the search checks those: by induction, the
first violation in a run is never one of a proved property alone.

A witness needs only one run, which a random walk may find. What is not settled stays in the search.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TypeAlias

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.common.time_limit import in_time
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.interpreted.random_walks import Task, walk
from ionian.model_check.explore.prepare.normal_form.steps import respelled
from ionian.model_check.explore.prepare.reduction.message_sets import (
    evaluated,
    hindrances,
    received_sets,
)
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.verdict import properties_of
from ionian.spec.language import Protocol, SpecError, ir

Claims: TypeAlias = Sequence[ir.Property]
Prover: TypeAlias = Callable[[Protocol, Claims, Claims], tuple[str, ...]]
"""Names those of some properties that hold for as long as some other invariants do."""
_WALKS, _STEPS = 25, 60


@dataclass(frozen=True)
class Settled:
    """The proved properties, and the depth at which a walk has reached each witness."""

    proved: tuple[str, ...] = ()
    reached: Mapping[str, int] = field(default_factory=dict)


def search_the_rest(
    protocol: Protocol,
    options: Options,
    prover: Prover,
    search: Callable[[Protocol, Options], Result],
) -> Result:
    """The result for all properties, from a search without the settled ones."""
    began = time.perf_counter()
    costly = _costly(protocol, options)
    if not costly:
        return search(protocol, options)
    found = in_time(options.max_time, lambda: _settle(protocol, options, costly, prover))
    if not found or found == Settled():
        return search(protocol, options)
    seconds = time.perf_counter() - began
    chosen = options.properties and tuple(n for n in options.properties if n not in found.proved)
    smaller = _without(protocol, (*found.proved, *found.reached))
    result = search(smaller, replace(options, properties=chosen))
    result.origin, result.proved = Origin.of(protocol), found.proved
    result.trace = result.trace and replace(result.trace, origin=result.origin)
    result.properties = options.properties or (*properties_of(protocol), *result.temporal)
    result.checked += found.proved
    result.witnesses |= found.reached
    result.compile_seconds += seconds
    return result


def _costly(protocol: Protocol, options: Options) -> Claims:
    """The properties without which the search would reduce a further set."""
    received = received_sets(protocol.ir)
    claims = [p for p in evaluated(protocol.ir, options) if p.kind != "constraint"]
    if not received & ir.reads(*claims):
        return ()
    plain = respelled(protocol, options.cover)
    gained = received & message_sets(_without(plain, [p.name for p in claims]), options)
    places = {cause.place for cause in hindrances(plain.ir, options) if cause.variable in gained}
    return [claim for claim in claims if claim.place in places]


def _settle(protocol: Protocol, options: Options, costly: Claims, prover: Prover) -> Settled:
    """CPython's walks look for the witnesses, and are the second opinion beside the solver."""
    wanted = [claim for claim in costly if claim.kind != "witness"]
    task = Task(0, _WALKS, _STEPS, tuple(claim.name for claim in wanted), None, guided=True)
    try:
        walked = walk(protocol, task)
    except SpecError:
        return Settled()  # the search reports it, with a short run
    if walked.stopped:
        raise KeyboardInterrupt
    if walked.violation is not None:
        return Settled()
    # A walk does not heed constraints.
    depths = {p.name: walked.witnesses.get(p.name) for p in costly if not options.constraints}
    others = [p for p in evaluated(protocol.ir, options) if p.kind == "invariant"]
    proved = prover(protocol, wanted, others) if wanted else ()
    return Settled(proved, {name: depth for name, depth in depths.items() if depth is not None})


def _without(protocol: Protocol, names: Collection[str]) -> Protocol:
    kept = tuple(claim for claim in protocol.ir.properties if claim.name not in names)
    return with_ir(protocol, replace(protocol.ir, properties=kept))
