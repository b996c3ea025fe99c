"""Derives the IR of a spec after its faults have ended: only the live nodes act.

The derived spec has further variables and guards, but no Python methods for them. So only compiled
code may run it.
"""

import functools
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.declarations.switches import at_switches
from ionian.language.errors import is_shipped
from ionian.language.introspection.parse_record import reading_of
from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.scope_bounds.capping import capped
from ionian.language.scope_bounds.conditions import TRUE, all_of, compare, either, exists, negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, SetType
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.symmetry import demand_symmetric
from ionian.model_check.explore.common.contract import MAX_PERMUTATIONS
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.confirm.unused_reductions import permutation_count
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.recovery.delivery import Delivery, addressed_sets
from ionian.model_check.recovery.participants import (
    LIVE,
    accesses,
    accesses_of,
    participants_of,
    value_of,
)
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.shared.running.history import unread_history, without_history
from ionian.spec.language import Protocol, Step

# No spec can have a variable whose name begins with two underscores.
HAS_REQUESTED = "__has_requested"
NOT_RECOVERED = "__has_not_recovered"
"""The only invariant. A recovery is a violation of it."""
HAS_NO_LEADER = "__has_no_leader"
"""The first witness."""
STOPS_A_LIVE_NODE = "__stops_a_live_node"
"""The second witness, if the spec declares which of its nodes are down."""


class AfterFaults:
    """The derivation for one scope."""

    def __init__(
        self, whole: Protocol, recovery: ParsedRecovery, live_sets: Sequence[Live]
    ) -> None:
        self.recovery = recovery
        self.declared = recovery.declared
        self._has_bystanders = max(map(len, live_sets), default=0) > 2
        self._live = ir.Read(type=SetType(recovery.nodes), variable=LIVE)
        self._has_requested = ir.Read(type=BOOL, variable=HAS_REQUESTED)
        self._goal = self._call(whole, recovery.goal)
        self._has_leader = recovery.has_leader and self._call(whole, recovery.has_leader)
        self.stops_a_live_node = self._of_a_live_node(whole, recovery.is_down)
        """Whether `down` is true of a live node. None if the spec can stop no node."""
        self._conditions = (self._goal, self._has_leader or TRUE, self.stops_a_live_node or TRUE)
        self.spec = without_history(whole, unread_history(whole.ir, *self._conditions))
        """The spec itself, without the history that the goal does not read."""
        variables = {v.name: v for v in self.spec.ir.variables}
        self.messages = frozenset(self.declared.messages) & variables.keys()
        self.kept = tuple(v for v in variables.values() if v.name not in self.messages)
        self.local = frozenset(v.name for v in self.kept if v.keys[:1] == (recovery.nodes,))
        self.participants = {
            action.name: participants_of(action, recovery, self.local)
            for action in self.spec.ir.actions
        }
        self.sees_down_nodes = self._sees_down_nodes()
        """Whether the state of a node that is down can matter."""

    def _call(self, whole: Protocol, helper: ir.Helper) -> ir.Expr:
        arguments = (self._live,) * len(helper.parameters)
        call = ir.Call(type=BOOL, helper=helper, arguments=arguments)
        call_here = at_switches(whole.context.constants, call)
        if missing := _switched_off(call_here, whole):
            raise Undecided(f"`{helper.name}` reads `{min(missing)}`, which is switched off")
        return call_here

    def _of_a_live_node(self, whole: Protocol, is_down: ir.Helper | None) -> ir.Expr | None:
        if is_down is None:
            return None
        node = ir.Binder("__node", self.recovery.nodes, ir.SetDomain(self._live))
        call = ir.Call(type=BOOL, helper=is_down, arguments=(node.as_name,))
        found = at_switches(whole.context.constants, exists((node,), call))
        return None if _switched_off(found, whole) else found

    def _sees_down_nodes(self) -> bool:
        if any(each.polls for each in self.participants.values()):
            return True
        of_any_node = {a.variable for a in accesses(self._conditions, {}) if a.node is None}
        if not of_any_node.isdisjoint(self.local):
            return True
        # The others may wait for a fault to tell them that a node is down.
        by_faults = set[str]()
        for action in self.spec.ir.actions:
            named = self.participants[action.name].named
            if action.name not in self.declared.faults:
                if self.participants[action.name].observed:
                    return True
                of_any_node |= {a.variable for a in accesses_of(action) if a.node not in named}
            elif named:
                by_faults.update(*map(ir.written, action.body))
        shared = {v.name for v in self.kept if v.name not in self.local}
        return bool(by_faults & shared & of_any_node)

    @functools.cached_property
    def delivery(self) -> Delivery:
        """The actions, as far as they depend on who gets which message."""
        spec = self.spec.ir
        addressed = addressed_sets(spec, self.recovery)
        if not self._has_bystanders:
            # No node of Raft sends to itself or takes its own message, so only the other one can.
            addressed = [n for n in addressed if not is_shipped(spec.variable(n).place.file)]
        if addressed or self.declared.remembered:
            spec = self.without_properties.ir
        return Delivery(spec, self.recovery, self.participants, addressed)

    def without_actor(self) -> list[str]:
        """The actions in which no node takes part, unless the spec means that."""
        owner = reading_of(self.recovery.first_owner).ir
        meant = {*self.recovery.actors, *self.declared.faults}
        meant.update(action.name for action in owner.actions if is_shipped(owner.place.file))
        nodeless = (name for name, each in self.participants.items() if not each.acting)
        return [name for name in nodeless if name not in meant]

    def derived(self) -> Protocol:
        """The protocol of the recoveries."""
        spec = self.spec.ir
        added = [(LIVE, self._live.type), (HAS_REQUESTED, BOOL), *self.delivery.copies]
        variables = (
            ir.Variable(name, type_, "persistent", "", spec.place) for name, type_ in added
        )
        not_recovered = negated(all_of(self._has_requested, self._goal))
        has_no_leader = negated(self._has_leader) if self._has_leader else TRUE
        conditions = {NOT_RECOVERED: not_recovered, HAS_NO_LEADER: has_no_leader}
        if self.stops_a_live_node is not None:
            conditions[STOPS_A_LIVE_NODE] = self.stops_a_live_node
        kinds = dict.fromkeys(conditions, "witness") | {NOT_RECOVERED: "invariant"}
        properties = (
            ir.Property(name, kinds[name], False, capped(condition), "", spec.place)
            for name, condition in conditions.items()
        )
        new = replace(
            spec,
            variables=(*spec.variables, *variables),
            actions=tuple(self._action(a) for a in self.delivery.actions if self._may_happen(a)),
            properties=tuple(properties),
            refinements=(),
        )
        return normalized(with_ir(self.spec, new), cover=True)

    @functools.cached_property
    def without_properties(self) -> Protocol:
        """The protocol whose reachable states are the starts. CPython can run it."""
        bare = replace(self.spec.ir, properties=(), refinements=())
        return normalized(with_ir(self.spec, bare), cover=True)

    def nodes_of(self, step: Step) -> set[Any]:
        """The nodes that must be live for a step."""
        arguments = dict(step.arguments)
        return {value_of(node, arguments) for node in self.participants[step.action].named}

    def actors_of(self, step: Step) -> set[Any]:
        """The same without the step's addressees."""
        arguments = dict(step.arguments)
        return {value_of(node, arguments) for node in self.participants[step.action].acting}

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
            if action.name in self.declared.faults:
                guards.append(negated(is_live))
            elif node in participants.observed and self.stops_a_live_node is not None:
                guards.append(either(is_live, self._is_down(node)))
            else:
                guards.append(is_live)
        for parameter in action.parameters if participants.polls else ():
            domain = parameter.domain
            if isinstance(domain, ir.QuorumDomain) and domain.sort == self.recovery.nodes:
                guards.append(compare(parameter.as_name, "<=", self._live))
        changed = set[str]().union(*map(ir.written, action.body))
        if self.stops_a_live_node and not changed.isdisjoint(ir.reads(self.stops_a_live_node)):
            effects.append(ir.Require(condition=negated(self.stops_a_live_node)))
        body = self._among_live(action.body) if participants.polls else action.body
        first = (ir.Require(condition=guard) for guard in guards if guard is not TRUE)
        return replace(action, body=(*first, *body, *effects))

    def _is_down(self, node: ir.Expr) -> ir.Expr:
        assert self.recovery.is_down is not None
        call = ir.Call(type=BOOL, helper=self.recovery.is_down, arguments=(node,))
        return at_switches(self.spec.context.constants, call)

    def _another_leads(self, has_leader: ir.Expr, nodes: tuple[ir.Expr, ...]) -> ir.Expr:
        """The leader's own timer may fire: a variant may use it to give up on a follower."""
        if not (isinstance(has_leader, ir.Call) and has_leader.arguments and nodes):
            return has_leader
        own = ir.SetExpr(type=self._live.type, elements=nodes)
        others = ir.SetOperation(type=self._live.type, operator="-", left=self._live, right=own)
        return all_of(has_leader, replace(has_leader, arguments=(others,)))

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


def _switched_off(condition: ir.Expr, protocol: Protocol) -> set[str]:
    """The variables that a condition reads, but a protocol lacks at its switches."""
    return ir.reads(condition) - {LIVE, *(variable.name for variable in protocol.ir.variables)}


def is_symmetric(protocol: Protocol) -> bool:
    """Whether a search may rename the elements of all unordered sorts."""
    sorts = [sort for sort in protocol.ir.sorts if not sort.ordered]
    try:
        demand_symmetric(Claim(protocol, (), protocol.ir.properties), sorts)
    except Rejected:
        return False
    return 1 < permutation_count(protocol) <= MAX_PERMUTATIONS
