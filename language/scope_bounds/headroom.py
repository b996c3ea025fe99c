"""Computes how many extra elements an engine needs for the values within a step."""

import math
from collections.abc import Iterator, Mapping

from ionian.language import ir
from ionian.language.scope_bounds.capping import Capping, Sums
from ionian.language.scope_bounds.flow import Flow, given, sort_of_sum
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import (
    INT,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    number_of_elements,
)
from ionian.language.values.context import Context

MAX_ROOM = 4096
"""No engine but the interpreter gives a sort more headroom."""
type Reasons = Mapping[SortType, ir.Place]


def roomy_sorts(protocol: ir.ProtocolIR, sums: Sums = Sums.COUNTED) -> Reasons:
    """The sorts that need headroom, each with a place that is the reason."""
    return {sort: at for _, _, roomy in _needs(protocol, sums) for sort, at in roomy.items()}


def sizes_with_room(protocol: ir.ProtocolIR, context: Context) -> dict[type, int]:
    """The sizes of the sorts at which capping changes no result."""
    sizes = dict(context.sizes)
    for flow, nodes, roomy in _needs(protocol, Sums.COUNTED):
        if sorts := [sort.cls for sort in roomy if sort.cls in sizes]:
            excess = _Excess(flow, context)
            for node in nodes:
                excess.of(node)
            for cls in sorts:
                sizes[cls] = max(sizes[cls], context.sizes[cls] + excess.most.get(cls, 0))
    return sizes


def too_much_room(protocol: ir.ProtocolIR, context: Context) -> ir.Place | None:
    """The place of a value that may need more than `MAX_ROOM`."""
    sizes = sizes_with_room(protocol, context)
    large = {cls for cls in sizes if sizes[cls] - context.sizes[cls] > MAX_ROOM}
    return next((at for sort, at in roomy_sorts(protocol).items() if sort.cls in large), None)


def _needs(spec: ir.ProtocolIR, sums: Sums) -> Iterator[tuple[Flow, tuple[object, ...], Reasons]]:
    """The inlined parts of each definition, with the sorts that it needs headroom in."""
    # An abstract protocol gets its values from this one, in the same codes.
    for each in (spec, *(vars(mapping.target)["ir"] for mapping in spec.refinements)):
        for action in (each.init, *each.actions):
            rewritten = explicit(each, action, sums)
            yield rewritten.flow, rewritten.flow.body, rewritten.roomy
    for prop in filter(_has_sums, spec.properties):
        for condition in filter(None, (prop.premise, prop.body)):
            flow = Flow(condition, frozenset())
            capping, inlined = Capping(flow, sums), flow.inlined(condition)
            capping.value(inlined)
            yield flow, (inlined,), capping.roomy


def _has_sums(prop: ir.Property) -> bool:
    """Whether a property may exceed a sort. It is cached, because each circuit asks again."""
    known: dict[str, bool] = ir.results_for(prop)
    if "has sums" not in known:
        known["has sums"] = ir.may_leave_scope(prop)
    return known["has sums"]


class _Excess:
    """Upper bounds: how far a value is beyond its sorts, or a plain number from 0."""

    def __init__(self, flow: Flow, context: Context) -> None:
        self.flow, self.context = flow, context
        self.most: dict[type, int] = {}
        self._names: dict[str, int] = {}
        self._variables: dict[str, int] = {}

    def of(self, node: object) -> int:
        match node:
            case ir.Name():
                return self._names.get(node.name, 0)
            case ir.Let(value=source) | ir.LetIn(value=source) | ir.Binder(domain=source):
                self._names[node.name] = excess = self.of(source)
                rest = [self.of(part) for part in ir.children(node)[1:]]
                return rest[0] if isinstance(node, ir.LetIn) else excess
            case ir.Call() if node.type == INT:
                return self.of(self.flow.inliner.call(node))
        parts = sorted(ir.children(node), key=lambda part: not isinstance(part, ir.Binder))
        bounds = {id(part): self.of(part) for part in parts}
        excess = max(bounds.values(), default=0)
        if isinstance(node, ir.Store | ir.Insert):
            held = self._variables.get(node.variable, 0)
            self._variables[node.variable] = max(held, bounds[id(given(node))])
        if not isinstance(node, ir.Expr):
            return excess
        if node.type == INT:
            return self._number(node, [bounds[id(part)] for part in parts])
        if not self.flow.exceeds(node):
            return 0
        if ir.is_sum(node):
            return self._sum(node, [bounds[id(part)] for part in parts])
        return self._variables.get(node.variable, 0) if isinstance(node, ir.Read) else excess

    def _sum(self, e: ir.Expr, parts: list[int]) -> int:
        cls = sort_of_sum(e).cls
        if isinstance(e, ir.Neighbour | ir.Append):
            found = max(parts[0] + 1, *parts)
        else:
            found = sum(parts) + (self.context.sizes[cls] if isinstance(e, ir.Concat) else 0)
        self.most[cls] = max(self.most.get(cls, 0), found)
        return found

    def _number(self, e: ir.Expr, parts: list[int]) -> int:
        match e:
            case ir.Const():
                return abs(e.value or 0)
            case ir.Constant():
                return self.context.constants[e.name]
            case ir.SortSize():
                return self._count(e.of, 0)
            case ir.Ordinal():
                return self._count(e.of.type, parts[0]) - 1
            case ir.Size(
                of=ir.Expr(type=SetType(of=of) | SeqType(index=of) | WindowType(index=of))
            ):
                return self._count(of, parts[0])
            case ir.Arithmetic(operator="+" | "-"):
                return sum(parts)
            case ir.Arithmetic(operator="*"):
                return math.prod(parts)
            case ir.Total():
                rounds = (self._count(b.type, self._names[b.name]) for b in e.binders)
                return math.prod(rounds) * parts[-1]
        return max(parts)

    def _count(self, type_: Type, excess: int) -> int:
        """At least the number of values of a type, or more than `MAX_ROOM`."""

        def count(part: Type) -> int:
            return self._count(part, excess)

        def power(base: int, exponent: int) -> int:
            return int(base ** min(exponent, MAX_ROOM.bit_length()))

        match type_:
            case OptionType(of=of):
                return 1 + count(of)
            case RecordType(fields=fields):
                return math.prod(count(part) for _, part in fields)
            case SetType(of=of):
                return power(2, count(of))
            case SeqType(index=index, of=of) | WindowType(index=index, of=of):
                return power(1 + count(of), count(index))
            case MapType(keys=keys, value=of):
                return power(count(of), math.prod(map(count, keys)))
        return number_of_elements(type_, self.context.sizes) + excess
