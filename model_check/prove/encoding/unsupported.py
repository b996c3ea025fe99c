"""Rejects, by name, the constructs that can be translated only for a fixed scope.

First-order formulas over unbounded sorts can compare elements, but cannot add them.
"""

from collections.abc import Iterator

from ionian.language import ir
from ionian.language.scope_bounds.conditions import Sliced
from ionian.language.types import EnumType, MapType, SortType, Type, closure
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque, translated
from ionian.model_check.prove.encoding.refusals import raise_together, refusal
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.shared.loading.known_kinds import refuse_unknown_kinds
from ionian.model_check.shared.running.sort_ends import ring_step
from ionian.spec.language import SpecError

_KNOWN = {
    *(ir.Const, ir.Name, ir.Read, ir.Entry, ir.Field, ir.RecordExpr, ir.Some, ir.Unwrap, ir.IsNone),
    *(ir.Compare, ir.Junction, ir.Not, ir.Conditional, ir.Quantifier, ir.First, ir.Call, ir.LetIn),
    *(ir.Member, ir.SetExpr, ir.SetOperation, ir.SetComprehension, ir.MapComprehension),
    *(ir.EmptySeq, ir.Bound, ir.At, ir.Append, ir.Slice, ir.Splice, ir.Extend, ir.Part, ir.Concat),
    *(ir.Neighbour, ir.Shift, ir.Fits, ir.Extremum, ir.ExtremumOver, ir.InForce),
    *(ir.IsQuorum, ir.IsMajority, ir.Size, ir.Total, ir.SortSize, ir.Constant),
    *(ir.Arithmetic, ir.Ordinal),
}
"""The kinds of expressions that the prover translates, or rejects by name."""

_NESTED_MAP = ("a map inside another type", "use a map with several keys, or several variables")
_FOR_AN_ELEMENT = "let `init` take that element as a parameter, and store it"


def refuse_unknown(protocol: ir.ProtocolIR) -> None:
    """Raise SpecError for a kind of node or domain that the prover was not written for."""
    refuse_unknown_kinds(protocol, "first-order formulas", _KNOWN.__contains__)


def refuse_what_needs_a_scope(protocol: ir.ProtocolIR) -> None:
    """Raise one SpecError for all of `what_needs_a_scope`."""
    raise_together(what_needs_a_scope(protocol))


def what_needs_a_scope(protocol: ir.ProtocolIR) -> list[SpecError]:
    """The places in the state, the steps and the claims that have a meaning only in one scope."""
    if channels := _of_channels(protocol):
        return channels  # sends and losses become code that the user has not written
    proved = (p.body for p in protocol.safety_properties)
    mapped = (value for r in protocol.refinements for _, value in r.assignments)
    nodes = list(translated((protocol.init, *protocol.actions, *proved, *mapped)))
    values = [node for node in nodes if isinstance(node, ir.Expr)]
    of_values = [*_of_expressions(values), *inventory_of(protocol).refusals]
    return [
        *_of_maps(protocol),
        *_of_tables(protocol),
        *_of_refinements(protocol),
        *_one_for_each_slice(values, of_values),
    ]


def _one_for_each_slice(values: list[ir.Expr], refusals: list[SpecError]) -> list[SpecError]:
    """The user has not written the sums and comparisons that clamp the bounds of a slice."""
    of_slices = []
    for part in values:
        if not isinstance(part, ir.Part) or Sliced() not in part.notes:
            continue
        if any(_place_of(each) == part.place for each in refusals):
            instead = "write s[:i] or s[i:] with a position i, which may be the action's parameter"
            of_slices.append(refusal(part.place, "the bound of this slice", instead))
    places = set(map(_place_of, of_slices))
    return [*of_slices, *(each for each in refusals if _place_of(each) not in places)]


def _place_of(error: SpecError) -> ir.Place:
    return ir.Place(error.file, error.line, error.column)


def nested_map_refusal(protocol: ir.ProtocolIR, type_: Type) -> SpecError | None:
    """The error of the first variable that has a map of this type inside another type."""
    for variable in protocol.variables:
        if isinstance(type_, MapType) and type_ in closure([variable.value_type]):
            return refusal(variable.place, *_NESTED_MAP)
    return None


def _of_channels(protocol: ir.ProtocolIR) -> list[SpecError]:
    instead = "keep the messages in a set"
    return [refusal(v.place, "`Channels`", instead) for v in protocol.variables if v.channels]


def _of_maps(protocol: ir.ProtocolIR) -> Iterator[SpecError]:
    for variable in protocol.variables:
        if any(isinstance(t, MapType) for t in closure([variable.value_type])):
            yield refusal(variable.place, *_NESTED_MAP)
        if any(isinstance(key, EnumType) for key in variable.keys):
            instead = "use a variable for each member of the enumeration"
            yield refusal(variable.place, "an enumeration as the key of a map", instead)
    for binder in protocol.init.parameters:
        if any(isinstance(part, MapType) for part in closure([binder.type])[:-1]):
            yield refusal(protocol.init.place, *_NESTED_MAP)


def _of_tables(protocol: ir.ProtocolIR) -> Iterator[SpecError]:
    for table in protocol.tables:
        sort = next(key for key in table.keys if isinstance(key, SortType))
        what = f"{table.name}, which lists the elements of {sort},"
        yield refusal(table.place, what, "let `init` take the map as a parameter")


def _of_refinements(protocol: ir.ProtocolIR) -> Iterator[SpecError]:
    for mapping in protocol.refinements:
        target: ir.ProtocolIR = vars(mapping.target)["ir"]
        nodes = ir.walk_all((target.init, *target.actions))
        tests = any(isinstance(node, ir.Call) and is_opaque(node.helper) for node in nodes)
        domains = (binder.domain for binder in target.init.parameters)
        for which, is_found in {
            "with switches or configurations": bool(target.switches) or tests,
            "that chooses among all subsets": any(map(_is_over_subsets, nodes)),
            "whose `init` takes a map or a record": ir.TypeDomain in map(type, domains),
        }.items():
            if is_found:
                instead = "state the abstract spec's properties in this one, without the mapping"
                yield refusal(mapping.place, f"the refinement of a protocol {which}", instead)
        yield from _of_tables(target)


def _of_expressions(nodes: list[ir.Expr]) -> Iterator[SpecError]:
    firsts = {id(node.first) for node in nodes if isinstance(node, ir.Part)}
    for node in nodes:
        if any(map(_is_over_subsets, ir.children(node))):
            yield refusal(node.place, "`subsets`", "let the action take the set as a parameter")
        match node:
            case ir.Shift() if ring_step(node):
                pass
            case ir.Shift() if ir.wraps_around(node):
                what = "a ring with other steps than `next_in_ring` and `previous_in_ring`"
                yield refusal(node.place, what, "call one of these several times")
            case ir.Shift():
                instead = "for an amount, keep a set and test its `len`; else take a parameter"
                what = "a sum or difference other than `x + 1` and `x - 1`"
                yield refusal(node.place, what, instead)
            case ir.Concat():
                instead = "append one entry in each step, or use `extend` with a window"
                yield refusal(node.place, "the concatenation of sequences", instead)
            case ir.Constant(type=SortType()):
                yield refusal(node.place, "a constant of the scope", _FOR_AN_ELEMENT)
            case ir.Const(value=1 | 2) if id(node) in firsts:
                pass  # a prefix, or `tail`
            case ir.Const(type=SortType(), value=value) if value:
                yield refusal(node.place, f"the number {value}", _FOR_AN_ELEMENT)


def _is_over_subsets(node: object) -> bool:
    return isinstance(node, ir.Binder) and isinstance(node.domain, ir.SubsetDomain)
