"""Decides from the form of a spec whether a search may go round by round. This does not load Z3."""

from collections import Counter
from collections.abc import Collection
from contextlib import suppress

from ionian.language import ir
from ionian.language.types import RecordType, SetType, SortType, Type, is_ordered
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.structure import Structure, Unmet
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.prepare.reduction.message_sets import received_sets
from ionian.model_check.explore.search.rounds.data_flow import is_counter
from ionian.model_check.explore.search.rounds.hiding import irregular_sets
from ionian.spec.language import Protocol


def structure_of(protocol: Protocol, options: Options, left_out: Collection[str] = ()) -> Structure:
    """The parts of a spec. Raises Rejected with the condition that it does not meet.

    The invariants that were not requested are checked too, if they fit and are not `left_out`.
    A side condition may need them.
    """
    spec, chosen = protocol.ir, options.properties
    if is_costly(protocol):
        raise Rejected("a single state is too large")
    keys = Counter(variable.keys[0] for variable in spec.variables if variable.keys)
    nodes = [key for key, _ in keys.most_common() if isinstance(key, SortType) and not key.ordered]
    if not nodes:
        raise Unmet("no variable is a map from interchangeable nodes", spec.place, Fix.NONE)
    claim = Claim(
        protocol,
        tuple(protocol.initial_states()),
        tuple(p for p in spec.safety_properties if chosen is None or p.name in chosen),
        next((r for r in spec.refinements if r.name == options.refinement), None),
    )
    structure = _with_regular_sets(claim, nodes[0], _message_sets(spec))
    if not rank_candidates(spec, structure.node, structure.messages):
        found = "no map from nodes to an ordered sort has a field in a message"
        raise Unmet(found, spec.place, Fix.NONE)
    further: list[str] = []
    for each in spec.of_kind("invariant"):
        if each in claim.properties or each.name in left_out:
            continue
        names = [*further, each.name]
        with suppress(Rejected):
            structure = Structure(claim, nodes[0], structure.messages, names, structure.hidden)
            further = names
    return structure


def _message_sets(spec: ir.ProtocolIR) -> frozenset[str]:
    """The sets of records that guards read, or that nothing but actions reads."""
    mapped = (value for each in spec.refinements for _, value in each.assignments)
    only_read = ir.reads(*spec.actions) - ir.reads(*spec.safety_properties, *mapped)
    others = (v for v in spec.variables if v.name in only_read and v.kind != "history")
    return received_sets(spec) | {v.name for v in others if _field_types(v)}


def _field_types(variable: ir.Variable) -> set[Type]:
    """Those of the members of a set of records. Any other variable has none."""
    match variable.type:
        case SetType(of=RecordType(fields=fields)):
            return {type_ for _, type_ in fields}
    return set()


def _with_regular_sets(claim: Claim, node: SortType, messages: frozenset[str]) -> Structure:
    """Hide the sets that are not just added to and received from, if that is the only obstacle."""
    try:
        return Structure(claim, node, messages, ())
    except Unmet:
        spec = claim.protocol.ir
        for rank in rank_candidates(spec, node, messages)[:1]:
            if (hidden := irregular_sets(spec, messages, rank.name)) < messages:
                with suppress(Rejected):
                    return Structure(claim, node, messages, (), hidden)
        raise


def rank_candidates(
    spec: ir.ProtocolIR, node: SortType, messages: frozenset[str]
) -> list[ir.Variable]:
    """The maps from nodes to an ordered sort that messages have a field of, the likeliest first."""
    counts = Counter(type_ for name in messages for type_ in _field_types(spec.variable(name)))
    maps = (v for v in spec.variables if v.keys == (node,) and is_ordered(v.value_type))
    carried = (v for v in maps if counts[v.value_type] or not messages)
    return sorted(carried, key=lambda v: (not is_counter(spec, v.name), -counts[v.value_type]))
