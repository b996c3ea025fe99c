"""Derives the IR of a spec after its faults have ended: only the live nodes act.

The derived spec has further variables and guards, but no Python methods for them. So only compiled
code may run it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.declarations.switches import at_switches
from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.scope_bounds.capping import capped
from ionian.language.scope_bounds.conditions import TRUE, all_of, compare, negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, SetType
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.symmetry import demand_symmetric
from ionian.model_check.explore.common.contract import MAX_PERMUTATIONS
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.confirm.unused_reductions import permutation_count
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.shared.running.history import unread_history, without_history
from ionian.spec.language import Protocol, Step

# No spec can have a variable whose name begins with two underscores.
LIVE = "__live"
HAS_REQUESTED = "__has_requested"
NOT_RECOVERED = "__has_not_recovered"
"""The only invariant. A recovery is a violation of it."""
HAS_NO_LEADER = "__has_no_leader"
"""The only witness."""

_ACCESSES = (ir.Read, ir.Store, ir.Insert, ir.Remove)


def lost_copy(name: str) -> str:
    """The variable with the members of a remembered set that can no longer be received."""
    return f"__lost_{name}"


@dataclass(frozen=True)
class Participants:
    """The nodes whose variables an action uses."""

    named: tuple[ir.Expr, ...]
    """Parameters, and their fields."""
    polls: bool
    """Whether it also uses other nodes, as a PreVote does that asks all of them in one step."""


class AfterFaults:
    """The derivation for one scope."""

    def __init__(self, whole: Protocol, recovery: ParsedRecovery) -> None:
        self.recovery = recovery
        self.declared = recovery.declared
        self._live = ir.Read(type=SetType(recovery.nodes), variable=LIVE)
        self._has_requested = ir.Read(type=BOOL, variable=HAS_REQUESTED)
        self._goal = self._call(whole, recovery.goal)
        self._has_leader = recovery.has_leader and self._call(whole, recovery.has_leader)
        ignored = unread_history(whole.ir, self._goal, self._has_leader or TRUE)
        self.spec = without_history(whole, ignored)
        """The spec itself, without the history that the goal does not read."""
        variables = {v.name: v for v in self.spec.ir.variables}
        self.messages = frozenset(self.declared.messages) & variables.keys()
        domains = (p.domain for action in self.spec.ir.actions for p in action.parameters)
        received = ir.reads(*domains)
        self.remembered = tuple(name for name in self.declared.remembered if name in received)
        """Only these need a copy. The other remembered sets are never received."""
        self.kept = tuple(v for v in variables.values() if v.name not in self.messages)
        self.local = frozenset(v.name for v in self.kept if v.keys[:1] == (recovery.nodes,))
        self.participants = {a.name: self._participants(a) for a in self.spec.ir.actions}
        polls = any(each.polls for each in self.participants.values())
        self.sees_down_nodes = polls or self._conditions_see_down_nodes()
        """Whether the state of a node that is down can matter."""

    def _call(self, whole: Protocol, helper: ir.Helper) -> ir.Expr:
        arguments = (self._live,) * len(helper.parameters)
        call = ir.Call(type=BOOL, helper=helper, arguments=arguments)
        call_here = at_switches(whole.context.constants, call)
        if missing := ir.reads(call_here) - {LIVE, *(v.name for v in whole.ir.variables)}:
            raise Undecided(f"`{helper.name}` reads `{min(missing)}`, which is switched off")
        return call_here

    def _conditions_see_down_nodes(self) -> bool:
        """Whether the goal, or the test for a leader, may read a node that is not live."""
        conditions = (self._goal, self._has_leader or TRUE)
        return any(node is None for node in self._nodes_in(conditions, {}))

    def derived(self) -> Protocol:
        """The protocol of the recoveries."""
        spec = self.spec.ir
        added = [(LIVE, self._live.type), (HAS_REQUESTED, BOOL)]
        added += [(lost_copy(name), spec.variable(name).type) for name in self.remembered]
        variables = (
            ir.Variable(name, type_, "persistent", "", spec.place) for name, type_ in added
        )
        not_recovered = negated(all_of(self._has_requested, self._goal))
        has_no_leader = negated(self._has_leader) if self._has_leader else TRUE
        properties = (
            ir.Property(NOT_RECOVERED, "invariant", False, capped(not_recovered), "", spec.place),
            ir.Property(HAS_NO_LEADER, "witness", False, capped(has_no_leader), "", spec.place),
        )
        new = replace(
            spec,
            variables=(*spec.variables, *variables),
            actions=tuple(self._action(a) for a in spec.actions if self._may_happen(a)),
            properties=properties,
            refinements=(),
        )
        return normalized(with_ir(self.spec, new), cover=True)

    def without_properties(self) -> Protocol:
        """The protocol whose reachable states are the starts. CPython can run it."""
        bare = replace(self.spec.ir, properties=(), refinements=())
        return normalized(with_ir(self.spec, bare), cover=True)

    def nodes_of(self, step: Step) -> set[Any]:
        """The nodes that must be live for a step."""
        arguments = dict(step.arguments)
        return {_value(node, arguments) for node in self.participants[step.action].named}

    def _may_happen(self, action: ir.Action) -> bool:
        """A fault of a node that is down helps only if the others can see it."""
        if action.name not in self.declared.faults:
            return True
        return self.sees_down_nodes and bool(self.participants[action.name].named)

    def _action(self, action: ir.Action) -> ir.Action:
        guards: list[ir.Expr] = []
        effects: list[ir.Statement] = []
        participants = self.participants[action.name]
        if action.name in self.declared.timers and self._has_leader:
            guards.append(negated(self._another_leads(self._has_leader, participants.named)))
        if action.name == self.declared.request:
            guards += [negated(self._has_requested), self._has_leader or TRUE]
            effects.append(ir.Store(variable=HAS_REQUESTED, keys=(), value=TRUE))
        for node in participants.named:
            is_live = ir.Member(type=BOOL, element=node, set=self._live)
            guards.append(negated(is_live) if action.name in self.declared.faults else is_live)
        for parameter in action.parameters:
            guards += self._guards_for(parameter, participants)
        body = self._among_live(action.body) if participants.polls else action.body
        first = (ir.Require(condition=guard) for guard in guards if guard is not TRUE)
        return replace(action, body=(*first, *body, *effects))

    def _another_leads(self, has_leader: ir.Expr, nodes: tuple[ir.Expr, ...]) -> ir.Expr:
        """The leader's own timer may fire: a variant may use it to give up on a follower."""
        if not (isinstance(has_leader, ir.Call) and has_leader.arguments and nodes):
            return has_leader
        own = ir.SetExpr(type=self._live.type, elements=nodes)
        others = ir.SetOperation(type=self._live.type, operator="-", left=self._live, right=own)
        return all_of(has_leader, replace(has_leader, arguments=(others,)))

    def _guards_for(self, parameter: ir.Binder, participants: Participants) -> Iterator[ir.Expr]:
        match parameter.domain:
            case ir.SetDomain(set=ir.Read(variable=name) as members) if name in self.remembered:
                lost = replace(members, variable=lost_copy(name))
                yield negated(ir.Member(type=BOOL, element=parameter.as_name, set=lost))
            case ir.QuorumDomain(sort=sort) if participants.polls and sort == self.recovery.nodes:
                yield compare(parameter.as_name, "<=", self._live)

    def _among_live(self, node: Any) -> Any:
        """A part of a step that polls all nodes. Only the live ones answer, so only they count."""
        node = with_parts(node, self._among_live)
        match node:
            case ir.IsQuorum() | ir.IsMajority() if node.members.type == self._live.type:
                live = ir.SetOperation(
                    type=self._live.type, operator="&", left=node.members, right=self._live
                )
                return replace(node, members=live)
            case ir.Binder(domain=ir.QuorumDomain(sort=sort)) if sort == self.recovery.nodes:
                is_live = compare(node.as_name, "<=", self._live)
                return replace(node, filters=(is_live, *node.filters))
            case ir.Call(helper=helper):
                return replace(node, helper=replace(helper, body=self._among_live(helper.body)))
            case ir.Perform(procedure=procedure):
                body = self._among_live(procedure.body)
                return replace(node, procedure=replace(procedure, body=body))
        return node

    def _participants(self, action: ir.Action) -> Participants:
        names = {parameter.name: parameter.as_name for parameter in action.parameters}
        nodes = list(self._nodes_in((*action.parameters, *action.body), names))
        nodes += [names[name] for of, name in self.recovery.addressees if of == action.name]
        named = dict.fromkeys(node for node in nodes if node is not None)
        return Participants(tuple(named), polls=None in nodes)

    def _nodes_in(
        self, parts: Sequence[object], outer: Mapping[str, ir.Expr | None]
    ) -> Iterator[ir.Expr | None]:
        """The node of each access to a local variable. None if no parameter names it."""
        names = dict(outer)
        for part in parts:
            match part:
                case ir.Let() | ir.LetIn():
                    names[part.name] = _in_parameters(part.value, names)
                case ir.Call(helper=callee) | ir.Perform(procedure=callee):
                    pairs = zip(callee.parameters, part.arguments, strict=True)
                    passed = {name: _in_parameters(value, names) for (name, _), value in pairs}
                    body = (callee.body,) if isinstance(callee, ir.Helper) else callee.body
                    yield from self._nodes_in(body, passed)
                case _ if isinstance(part, _ACCESSES) and part.variable in self.local:
                    yield _in_parameters(part.keys[0], names) if part.keys else None
            yield from self._nodes_in(ir.children(part), names | self._live_binders(part, names))

    def _live_binders(
        self, part: object, names: Mapping[str, ir.Expr | None]
    ) -> dict[str, ir.Expr | None]:
        """The names that a part binds to live nodes. Only the goal and `has_leader` have them."""
        binders = (child for child in ir.children(part) if isinstance(child, ir.Binder))
        return {
            binder.name: self._live
            for binder in binders
            if isinstance(binder.domain, ir.SetDomain)
            and _in_parameters(binder.domain.set, names) == self._live
        }


def _in_parameters(value: ir.Expr, names: Mapping[str, ir.Expr | None]) -> ir.Expr | None:
    """A value in terms of the action's parameters, if it is one of them or a field of one."""
    match value:
        case ir.Name(name=name):
            return names.get(name)
        case ir.Field(record=record) if whole := _in_parameters(record, names):
            return replace(value, record=whole)
        case ir.Read(variable=variable) if variable == LIVE:
            return value
    return None


def _value(node: ir.Expr, arguments: Mapping[str, Any]) -> Any:
    if isinstance(node, ir.Field):
        return getattr(_value(node.record, arguments), node.name)
    assert isinstance(node, ir.Name)
    return arguments[node.name]


def is_symmetric(protocol: Protocol) -> bool:
    """Whether a search may rename the elements of all unordered sorts."""
    sorts = [sort for sort in protocol.ir.sorts if not sort.ordered]
    try:
        demand_symmetric(Claim(protocol, (), protocol.ir.properties), sorts)
    except Rejected:
        return False
    return 1 < permutation_count(protocol) <= MAX_PERMUTATIONS
