"""Rejects, by name, the constructs that can be translated only for a fixed scope.

First-order formulas over unbounded sorts can compare numbers, but cannot add them.
"""

from __future__ import annotations

from ionian.model_check.prove.encoding.min_max import is_of_a_sort, ring_step
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque, translated
from ionian.model_check.shared.loading.known_kinds import refuse_unknown_kinds
from ionian.spec.language import ir
from ionian.spec.language.declarations.switches import is_switch
from ionian.spec.language.types import EnumType, MapType, SortType, closure

_COUNTING: dict[type[ir.Expr], str] = {
    ir.Constant: "a constant of the scope",
    ir.Total: "`sum`",
    ir.Size: "`len`",
    ir.SortSize: "`len`",
    ir.ExtremumOver: "`min` or `max` of plain numbers",
    ir.Shift: "a sum or difference other than `x + 1` and `x - 1`",
    ir.Part: "a part of a sequence with new positions",
    ir.Concat: "the concatenation of sequences",
    ir.Arithmetic: "arithmetic",
    ir.Ordinal: "a plain number",
}

_INSTEAD = {
    "`len`": "write `not s` for an empty set, `all(a == b for a in s for b in s)` for at most one "
    "member, and `is_quorum(s, Node)` for a majority; for other sizes, declare kinds of quorum",
    "`sum`": "collect the elements in a set s. Then write `all(a == b for a in s for b in s)` for "
    "at most one, and `is_quorum(s, Node)` for a majority",
    "`is_majority` of a whole sort": "write `is_quorum(s, Node)`",
    "`Channels`": "keep the messages in a set",
    "`subsets`": "let the action take the set as a parameter",
    "a map inside another type": "use a map with several keys, or several variables",
    "an enumeration as the key of a map": "use a variable for each member of the enumeration",
}
"""What a user can write in the place of a construct that is refused."""

_KNOWN = {
    *(ir.Const, ir.Name, ir.Read, ir.Entry, ir.Field, ir.RecordExpr, ir.Some, ir.Unwrap, ir.IsNone),
    *(ir.Compare, ir.Junction, ir.Not, ir.Conditional, ir.Quantifier, ir.First, ir.Call, ir.LetIn),
    *(ir.Member, ir.SetExpr, ir.SetOperation, ir.SetComprehension, ir.MapComprehension),
    *(ir.EmptySeq, ir.Bound, ir.At, ir.Append, ir.Slice, ir.Splice, ir.Extend),
    *(ir.Neighbour, ir.Fits, ir.Extremum, ir.IsQuorum, ir.IsMajority, ir.InForce, *_COUNTING),
}
"""The kinds of expressions that the prover translates, or rejects by name."""


def refuse_unknown(protocol: ir.ProtocolIR) -> None:
    """Raise SpecError for a kind of node or domain that the prover was not written for."""
    refuse_unknown_kinds(protocol, "first-order formulas", _KNOWN.__contains__)


def refuse_what_needs_a_scope(protocol: ir.ProtocolIR) -> None:
    """Raise SpecError if a protocol has a meaning only at a fixed scope.

    This is so if its state holds maps that cannot be translated, or if the steps or properties to
    be proved count something.
    """
    _refuse_maps(protocol)
    _refuse_tables(protocol)
    proved = (p.body for p in protocol.safety_properties)
    mapped = (value for r in protocol.refinements for _, value in r.assignments)
    nodes = list(translated((protocol.init, *protocol.actions, *proved, *mapped)))
    _refuse_refinements(protocol)
    _refuse_counting(nodes)


def _refuse_maps(protocol: ir.ProtocolIR) -> None:
    for variable in protocol.variables:
        if variable.channels:
            _refuse("`Channels`", variable.place)
        if any(isinstance(t, MapType) for t in closure([variable.value_type])):
            _refuse("a map inside another type", variable.place)
        if any(isinstance(key, EnumType) for key in variable.keys):
            _refuse("an enumeration as the key of a map", variable.place)
    for binder in protocol.init.parameters:
        if any(isinstance(part, MapType) for part in closure([binder.type])[:-1]):
            _refuse("a map inside another type", protocol.init.place)


def _refuse_refinements(protocol: ir.ProtocolIR) -> None:
    for mapping in protocol.refinements:
        target: ir.ProtocolIR = vars(mapping.target)["ir"]
        calls = (
            node
            for node in ir.walk_all((target.init, *target.actions))
            if isinstance(node, ir.Call)
        )
        if target.switches or any(is_opaque(call.helper) for call in calls):
            _refuse("the refinement of a protocol with switches or configurations", mapping.place)
        if any(map(_is_over_subsets, ir.walk_all((target.init, *target.actions)))):
            _refuse("the refinement of a protocol that chooses among all subsets", mapping.place)
        if any(isinstance(binder.domain, ir.TypeDomain) for binder in target.init.parameters):
            _refuse(
                "the refinement of a protocol whose `init` takes a map or a record", mapping.place
            )
        _refuse_tables(target)


def _refuse_counting(nodes: list[object]) -> None:
    for node in nodes:
        if isinstance(node, ir.Expr) and any(map(_is_over_subsets, ir.children(node))):
            _refuse("`subsets`", node.place)
        match node:
            case ir.IsMajority(of=ir.SetComprehension(binders=[ir.Binder(filters=[]) as each])):
                if isinstance(each.domain, ir.SortDomain):
                    _refuse("`is_majority` of a whole sort", node.place)
    in_rings = {id(number) for step in map(ring_step, nodes) if step for number in step.numbers}
    uncounted = in_rings | {id(test.size) for test in map(ir.emptiness, nodes) if test}
    for node in nodes:
        if isinstance(node, ir.Part) and node.first == ir.Const(type=node.first.type, value=1):
            uncounted |= {id(node), id(node.first)}  # a prefix keeps its positions
    nodes = [node for node in nodes if id(node) not in uncounted and not is_of_a_sort(node)]
    for node in nodes:
        if isinstance(node, ir.Shift) and ir.wraps_around(node):
            _refuse(
                "a ring with other steps than `next_in_ring` and `previous_in_ring`", node.place
            )
    for node in reversed(nodes):
        if isinstance(node, ir.Expr) and type(node) in _COUNTING and not is_switch(node):
            _refuse(_COUNTING[type(node)], node.place)
        if isinstance(node, ir.Const) and isinstance(node.type, SortType) and node.value:
            _refuse(f"the number {node.value}", node.place)


def _refuse_tables(protocol: ir.ProtocolIR) -> None:
    for table in protocol.tables:
        sort = next(key for key in table.keys if isinstance(key, SortType))
        _refuse(f"{table.name}, which lists the elements of {sort},", table.place)


def _is_over_subsets(node: object) -> bool:
    return isinstance(node, ir.Binder) and isinstance(node.domain, ir.SubsetDomain)


def _refuse(found: str, place: ir.Place) -> None:
    checked = "`ionian bmc` and `ionian check` support it in a fixed scope"
    instead = f". For a proof, {_INSTEAD[found]}" if found in _INSTEAD else ""
    raise place.error(
        f"`prove` cannot translate {found} for clusters of any size; {checked}{instead}"
    )
