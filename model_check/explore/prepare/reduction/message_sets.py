"""Finds the reducible sets of messages (`messages.py`), and says why other sets do not qualify."""

from collections.abc import Iterator
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.types import RecordType, SetType
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.reduction.directions import Cause, Rules, causes
from ionian.model_check.explore.prepare.reduction.findings import finding_of
from ionian.model_check.explore.prepare.reduction.monotone import other_reads
from ionian.model_check.explore.prepare.reduction.reasons import quoted, reason_in_action

_PROVABLE = "add the invariants from which Z3 can show that each step keeps it"
_APART = "check it alone in a small scope, and name the other properties with --property"


@dataclass(frozen=True)
class Obstacle:
    """A use of a set that keeps it from being a set of messages, and what to write instead."""

    variable: str
    place: ir.Place
    found: str
    instead: str


def received_sets(spec: ir.ProtocolIR) -> frozenset[str]:
    """The sets of records that guards or parameters read."""
    guards = (x for x in ir.walk_all(spec.actions) if isinstance(x, ir.Require))
    read = ir.reads(*guards, *(p for action in spec.actions for p in action.parameters))
    types = {v.name: v.type.of for v in spec.variables if isinstance(v.type, SetType)}
    return frozenset(name for name in read if isinstance(types.get(name), RecordType))


def evaluated(spec: ir.ProtocolIR, options: Options) -> list[ir.Property]:
    """The properties that a search with `eager` evaluates."""
    chosen = options.properties
    claims = (p for p in spec.safety_properties if chosen is None or p.name in chosen)
    bounds = (p for p in spec.of_kind("constraint") if p.name in options.constraints)
    return [*claims, *spec.of_kind("witness"), *bounds]


def rules_for_properties(options: Options) -> Rules:
    """The forms that a search understands in its properties."""
    return Rules.ALL if options.all_forms else Rules.OLD_FOR_PROPERTIES


def obstacles(spec: ir.ProtocolIR, options: Options) -> Iterator[Obstacle]:
    """All that keeps a variable from being a set of messages."""
    sets = {v.name for v in spec.variables if isinstance(v.type, SetType)}
    for action in spec.actions:
        yield from _in_action(action, sets, options)
    # A set that no step receives is a record of the past. It stays a part of the state.
    watchable = frozenset[str]() if options.as_written else received_sets(spec)
    claims = evaluated(spec, options)
    for claim in (*claims, *spec.safety_properties):
        for name in ir.reads(claim.body) - watchable:
            yield Obstacle(name, claim.place, f"`{claim.name}` reads it", _APART)
    for claim in claims:
        if ir.reads(claim.body) & watchable:
            yield from _in_property(claim, rules_for_properties(options))
    for mapping in (r for r in spec.refinements if r.name == options.refinement):
        for name in ir.reads(*(value for _, value in mapping.assignments)):
            instead = "map a `History` variable that records only what the abstract spec needs"
            yield Obstacle(name, mapping.place, f"`{mapping.name}` reads it", instead)


def _in_action(action: ir.Action, sets: set[str], options: Options) -> Iterator[Obstacle]:
    for item in ir.walk(action):
        if isinstance(item, ir.Store | ir.Remove):
            found = f"`{action.name}` may remove messages from it"
            instead = f"only add them, with `self.{item.variable} |= {{m}}`; delivery is optional"
            yield Obstacle(item.variable, item.place, found, instead)
    rules = Rules.ALL if options.all_forms else Rules.OLD_FOR_GUARDS
    for statement in action.body:
        names = ir.reads(statement)
        if options.cover:
            names = other_reads((statement,), options.with_counts, rules)
        names &= sets  # only a set can hold messages, and a reason takes long to find
        for read in (x for x in _reads_in(statement) if x.variable in names):
            why = reason_in_action(action, statement, read, options.cover)
            yield Obstacle(read.variable, why.place, why.found, why.instead)


def _in_property(claim: ir.Property, rules: Rules) -> Iterator[Obstacle]:
    name = f"`{claim.name}`"
    if claim.kind == "constraint":
        found, instead = f"the constraint {name} reads it", "bound the variables of the nodes"
    elif claim.on_step:
        found = f"{name} reads it, and relates two states"
        instead = "write a condition on one state, without `after`"
        instead += "" if claim.kind == "witness" else f"; or {_PROVABLE}"
    elif claim.kind == "witness":
        found = f"a further message could make {name} false"
        instead = "ask only for messages that are there, as in `any(... for m in self.sent)`"
    else:
        found = f"a further message could make {name} true again"
        instead = f"{_PROVABLE}; or {_APART}"
    is_of_states = claim.kind != "constraint" and not claim.on_step
    every_read = map(Cause, _reads_in(claim.body))
    for cause in causes(finding_of(claim), rules=rules) if is_of_states else every_read:
        where = f", because of `{quoted(cause.unclear)}`" if cause.unclear else ""
        yield Obstacle(cause.read.variable, claim.place, found + where, instead)


def _reads_in(node: object) -> list[ir.Read]:
    return [item for item in ir.walk(node) if isinstance(item, ir.Read)]
