"""Establishes what each step and each property can read of a box.

A variable is *local* if its first key is a node. The others are *shared*, or hold messages.
A *term* is a parameter or a bound variable, or a field of one. It names one node at a time.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.types import KeyType
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected

type Terms = Mapping[str, ir.Expr | None]
"""The term that each name equals. Any other name may mean any node."""


@dataclass(frozen=True)
class Access:
    """A read or a write. `node` is its first key, if that is a term."""

    variable: str
    node: ir.Expr | None
    writes: bool


@dataclass(frozen=True)
class Footprint:
    """What one evaluation depends on. A step also depends on the whole node that takes it.

    Attributes:
        nodes: The number of nodes whose `view` it reads.
        view: Some local variables.
        shared: Whether it uses shared variables.
        one_of: The sets of which a step needs a single message.
        all_of: The sets of messages that it reads as a whole.
    """

    nodes: int = 0
    view: frozenset[str] = frozenset()
    shared: bool = False
    one_of: frozenset[str] = frozenset()
    all_of: frozenset[str] = frozenset()


class Locality:
    """The footprints of a claim, for boxes with some number of nodes."""

    def __init__(self, claim: Claim, messages: frozenset[str], node: KeyType, nodes: int) -> None:
        variables = claim.protocol.ir.variables
        self.messages = messages
        self.nodes = nodes
        self.local = frozenset(v.name for v in variables if v.keys[:1] == (node,))
        self.shared = frozenset(v.name for v in variables) - self.local - messages
        self.mapping = list(_accesses(claim.mapping, {}))
        on_steps = (p.body for p in claim.properties if p.on_step)
        self._step_conjuncts = [self.mapping, *(c for e in on_steps for c in conjuncts(e, {}))]

    def owner(self, action: ir.Action) -> ir.Expr | None:
        """The node that takes a step. Raises Rejected if the step may change another one."""
        accesses = [a for a in _of_action(action) if a.variable in self.local]
        changed = {access.node for access in accesses if access.writes}
        if len(changed) > 1 or None in changed:
            raise Rejected(f"`{action.name}` may change several nodes")
        read = {access.node for access in accesses} - {None}
        return min(changed or read, key=_path, default=None)

    def of_action(self, action: ir.Action, owner: ir.Expr | None) -> Footprint:
        """The footprint of a step, together with the properties of that step."""
        accesses = _of_action(action)
        used = {a.variable for a in accesses}
        written = {a.variable for a in accesses if a.writes}
        foreign = {a.variable for a in accesses if owner is None or a.node != owner}
        # Any other conjunct sees a stutter, and each state is tested with one.
        for conjunct in self._step_conjuncts:
            read = {access.variable for access in conjunct}
            if read & written:
                used |= read
                if read & written & self.shared or self._nodes_read(conjunct) > 1:
                    foreign |= read
        received = [a.variable for a in accesses if a.variable in self.messages and not a.writes]
        chosen = [name for name in _sets_chosen_from(action) if received.count(name) == 1]
        one_of = frozenset(chosen[:1])
        all_of = frozenset(received) - one_of
        return Footprint(self.nodes, self.local & foreign, bool(used & self.shared), one_of, all_of)

    def of_conjuncts(self, parts: Sequence[list[Access]]) -> Footprint:
        """A footprint that is large enough for any one of some conjuncts."""
        read = {access.variable for conjunct in parts for access in conjunct}
        messages = self.messages & read
        # The possible messages depend on all nodes.
        nodes = self.nodes if messages else max(map(self._nodes_read, parts))
        return Footprint(nodes, self.local & read, bool(self.shared & read), all_of=messages)

    def _nodes_read(self, accesses: Iterable[Access]) -> int:
        terms = {access.node for access in accesses if access.variable in self.local}
        return self.nodes if None in terms else min(len(terms), self.nodes)


def conjuncts(e: ir.Expr, terms: Terms, value: bool = True) -> list[list[Access]]:
    """Split the claim that a condition equals a value into parts, and list the reads of each.

    If the claim fails in a state, it fails wherever the reads of one part give the same values.
    """
    both, every = ("and", "all") if value else ("or", "any")
    match e:
        case ir.Not():
            return conjuncts(e.operand, terms, not value)
        case ir.Junction() if e.operator == both:
            return [part for operand in e.operands for part in conjuncts(operand, terms, value)]
        case ir.Junction(operands=(*conditions, rest)):
            context = list(_accesses(conditions, terms))
        case ir.Quantifier(body=rest) if e.operator == every:
            context = []
            for binder in e.binders:
                context += _accesses([binder.domain], terms)
                # A helper may bind the same name as its caller.
                unique = ir.Name(type=binder.type, name=f"{binder.name} {id(binder)}")
                terms = {**terms, binder.name: unique}
                context += _accesses(binder.filters, terms)
        case ir.LetIn(body=rest):
            context = list(_accesses([e.value], terms))
            terms = {**terms, e.name: _term(e.value, terms)}
        case ir.Call(helper=ir.Helper(body=rest)):
            context = list(_accesses(e.arguments, terms))
            terms = _passed(e.helper, e.arguments, terms)
        case _:
            return [list(_accesses([e], terms))]
    return [context + part for part in conjuncts(rest, terms, value)]


def _of_action(action: ir.Action) -> list[Access]:
    terms = {p.name: ir.Name(type=p.type, name=p.name) for p in action.parameters}
    domains = (part for p in action.parameters for part in ir.children(p))
    return list(_accesses([*domains, *action.body], terms))


def _accesses(parts: Iterable[object], outer: Terms) -> Iterator[Access]:
    items = [item for part in parts for item in ir.walk(part, into_helpers=False)]
    bindings = [item for item in items if isinstance(item, ir.Binder | ir.Let | ir.LetIn)]
    times_bound = Counter([*outer, *(binding.name for binding in bindings)])
    terms = {name: term for name, term in outer.items() if times_bound[name] == 1}
    for binding in bindings:
        if times_bound[binding.name] == 1 and not isinstance(binding, ir.Binder):
            terms[binding.name] = _term(binding.value, terms)
    for item in items:
        match item:
            case ir.Read() | ir.Store() | ir.Insert() | ir.Remove():
                node = _term(item.keys[0], terms) if item.keys else None
                yield Access(item.variable, node, writes=not isinstance(item, ir.Read))
            case ir.Call(helper=helper):
                yield from _accesses([helper.body], _passed(helper, item.arguments, terms))
            case ir.Perform(procedure=procedure):
                yield from _accesses(procedure.body, _passed(procedure, item.arguments, terms))


def _passed(callee: ir.Helper | ir.Procedure, arguments: Iterable[ir.Expr], terms: Terms) -> Terms:
    pairs = zip(callee.parameters, arguments, strict=True)
    return {name: _term(argument, terms) for (name, _), argument in pairs}


def _term(e: ir.Expr, terms: Terms) -> ir.Expr | None:
    if isinstance(e, ir.Field) and (record := _term(e.record, terms)):
        return replace(e, record=record)
    return terms.get(e.name) if isinstance(e, ir.Name) else None


def _path(term: ir.Expr | None) -> str:
    assert isinstance(term, ir.Name | ir.Field)
    return f"{_path(term.record)}.{term.name}" if isinstance(term, ir.Field) else term.name


def _sets_chosen_from(action: ir.Action) -> list[str]:
    """The sets of which a parameter or a guard asks for one member."""
    domains = [parameter.domain for parameter in action.parameters]
    for statement in action.body:
        match statement:
            case ir.Require(rule="", condition=ir.Member(set=members)):
                domains.append(ir.SetDomain(members))
            case ir.Require(rule="", condition=ir.Quantifier(operator="any", binders=binders)):
                domains += [binder.domain for binder in binders]
    sets = (domain.set for domain in domains if isinstance(domain, ir.SetDomain))
    return [members.variable for members in sets if isinstance(members, ir.Read)]
