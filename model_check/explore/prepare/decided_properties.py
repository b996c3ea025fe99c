"""Decides, before the search, the properties that would disable its reductions.

Sending eagerly could hide a violation of an invariant that requires a message, or of an action
property that reads messages. But most such properties are inductive, so a solver can prove them. It
may assume the other invariants, because the search checks those: by induction, the first violation
in a run is never one of a proved property alone.

A witness needs only one run, which a random walk may find. What is not decided stays in the search.
"""

import time
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.common.stages import Claims, Prover, Request
from ionian.model_check.explore.interpreted.random_walks import Task, walk
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.prepare.reduction.message_sets import (
    evaluated,
    obstacles,
    received_sets,
)
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.platforms.time_limit import in_time
from ionian.spec.language import Protocol, SpecError

_WALKS, _STEPS = 25, 60


@dataclass(frozen=True)
class Decided:
    """The proved properties, and the depth at which a walk has reached each witness."""

    proved: tuple[str, ...] = ()
    reached: Mapping[str, int] = field(default_factory=dict)
    seconds: float = 0.0

    def rest_of(self, protocol: Protocol, options: Options) -> tuple[Protocol, Options]:
        """The search for the other properties."""
        if not self.proved and not self.reached:
            return protocol, options
        chosen = options.properties and tuple(n for n in options.properties if n not in self.proved)
        smaller = _without(protocol, (*self.proved, *self.reached))
        return smaller, replace(options, properties=chosen)


def decide_properties(request: Request) -> Decided:
    """Try to decide the properties without which the search would reduce more."""
    protocol, options, prover = request.protocol, request.options, request.prover
    if prover is None or not options.eager or options.save or request.on or request.start:
        return Decided()
    began = time.perf_counter()
    costly = _costly(protocol, options)
    if not costly:
        return Decided()
    found = in_time(options.max_time, lambda: _decide(protocol, options, costly, prover))
    return replace(found or Decided(), seconds=time.perf_counter() - began)


def _costly(protocol: Protocol, options: Options) -> Claims:
    """The properties without which the search would reduce a further set."""
    received = received_sets(protocol.ir)
    claims = [p for p in evaluated(protocol.ir, options) if p.kind != "constraint"]
    if not received & ir.reads(*claims):
        return ()
    plain = normalized(protocol, options.cover)
    gained = received & message_sets(_without(plain, [p.name for p in claims]), options)
    places = {cause.place for cause in obstacles(plain.ir, options) if cause.variable in gained}
    return [claim for claim in claims if claim.place in places]


def _decide(protocol: Protocol, options: Options, costly: Claims, prover: Prover) -> Decided:
    """Random walks under CPython look for the witnesses, and cross-check the solver."""
    wanted = [claim for claim in costly if claim.kind != "witness"]
    task = Task(0, _WALKS, _STEPS, tuple(claim.name for claim in wanted), None, guided=True)
    try:
        walked = walk(protocol, task)
    except SpecError:
        return Decided()  # the search reports it, with a short run
    if walked.stopped:
        raise KeyboardInterrupt
    if walked.violation is not None:
        return Decided()
    # Walks ignore constraints.
    depths = {p.name: walked.witnesses.get(p.name) for p in costly if not options.constraints}
    others = [p for p in evaluated(protocol.ir, options) if p.kind == "invariant"]
    proved = prover(protocol, wanted, others) if wanted else ()
    return Decided(proved, {name: depth for name, depth in depths.items() if depth is not None})


def _without(protocol: Protocol, names: Collection[str]) -> Protocol:
    kept = tuple(claim for claim in protocol.ir.properties if claim.name not in names)
    return with_ir(protocol, replace(protocol.ir, properties=kept))
