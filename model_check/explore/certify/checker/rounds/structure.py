"""Establishes what a search by rounds needs of the form of a spec. Z3 establishes the rest."""

from collections.abc import Collection
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.types import RecordType, SetType, SortType, sorts_of
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.locality import Locality, conjuncts
from ionian.model_check.explore.certify.checker.rounds.approximation import Approximation, Original
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.guards import with_receipt
from ionian.model_check.explore.certify.checker.symmetry import demand_symmetric

MAX_NODES = 9


class Unmet(Rejected):
    """A condition of the search by rounds does not hold at some line of the spec."""

    def __init__(self, found: str, place: ir.Place, fix: Fix) -> None:
        super().__init__(f"{short_path(place.file)}:{place.line}: {found}")
        self.found, self.place, self.fix = found, place, fix


@dataclass(frozen=True)
class NodeAction:
    """An action that reads only its `owner`, shared variables, and at most one message."""

    action: ir.Action
    owner: ir.Expr
    receipt: ir.Binder | None
    """The parameter that chooses the message."""
    receives: str
    """The set of that message; empty if there is none."""
    shared: frozenset[str]
    """The shared variables that it reads or changes."""
    original: Original | None
    """The spec's action, if this one approximates it, and so may have more steps."""


@dataclass(frozen=True)
class InvariantGroup:
    """Invariants whose conjuncts each read some variables of at most a number of nodes."""

    nodes: int
    local: frozenset[str]
    shared: frozenset[str]
    invariants: tuple[ir.Property, ...] = ()


class Structure:
    """The variables, actions and invariants of a claim, by their parts in the argument.

    `further` names invariants that are checked as well, so that the conditions may assume them.
    The `actions` use no variable that is `hidden`.
    Raises Rejected.
    """

    def __init__(
        self,
        claim: Claim,
        node: SortType,
        messages: frozenset[str],
        further: Collection[str],
        hidden: frozenset[str] = frozenset(),
    ) -> None:
        protocol, spec = claim.protocol, claim.protocol.ir
        self.claim, self.hidden = claim, hidden
        self.protocol, self.node, self.messages = protocol, node, messages
        self.nodes = protocol.context.sizes[node.cls]
        self.refinement = claim.refinement
        self.on_steps = tuple(p for p in claim.properties if p.on_step)
        requested = tuple(p for p in claim.properties if not p.on_step)
        others = (p for p in spec.of_kind("invariant") if p.name in further and p not in requested)
        self.invariants = (*requested, *others)
        if claim.constraints:
            raise Rejected("a constraint may hold in only part of a box")
        if not 2 <= self.nodes <= MAX_NODES:
            raise Rejected(f"rounds need 2 to {MAX_NODES} nodes")
        if len(claim.initial_states) != 1:
            raise Unmet("there are several initial states", spec.init.place, Fix.ONE_START)
        (self.initial,) = claim.initial_states
        self._demand_plain_messages(claim)
        demand_symmetric(replace(claim, properties=(*self.on_steps, *self.invariants)), [node])
        self._locality = Locality(Claim(protocol, (), ()), messages, node, self.nodes)
        self.local, self.shared = self._locality.local, self._locality.shared
        self.observed = frozenset(ir.reads(*self.invariants, *self.on_steps, *claim.mapping))
        if not hidden <= (self.local | messages) - self.observed:
            raise Rejected("its plan hides a variable that is shared, or that a property reads")
        self.actions = [self._of_node(action) for action in spec.actions]
        self.groups = self._groups()

    def hiding(self, hidden: frozenset[str]) -> Structure:
        """The same claim, with other hidden variables."""
        if hidden == self.hidden:
            return self
        further = [each.name for each in self.invariants]
        return Structure(self.claim, self.node, self.messages, further, hidden)

    def record_of(self, variable: str) -> RecordType:
        """The type of the members of a set of records."""
        declared = self.protocol.ir.variable(variable)
        match declared.type:
            case SetType(of=RecordType() as record):
                return record
        raise Unmet(f"`{variable}` is not a set of records", declared.place, Fix.RECORDS)

    def _demand_plain_messages(self, claim: Claim) -> None:
        for name in sorted(self.messages):
            self.record_of(name)
            if self.initial[name]:
                raise Unmet(
                    f"`{name}` is not empty at first", self.protocol.ir.init.place, Fix.ONE_START
                )
        for each in (*self.invariants, *self.on_steps):
            if ir.reads(each.body) & self.messages:
                raise Unmet(
                    f"`{each.name}` reads messages, which a round forgets",
                    each.place,
                    Fix.CHECK_APART,
                )
        if claim.refinement and ir.reads(*claim.mapping) & self.messages:
            raise Unmet(
                "the mapping reads messages, which a round forgets",
                claim.refinement.place,
                Fix.MAP_HISTORY,
            )

    def _of_node(self, action: ir.Action) -> NodeAction:
        action, original = with_receipt(action, self.messages - self.hidden), None
        owner = self._owner(action)
        if self._uses_unknown(action, owner):
            action = with_receipt(action, self.messages)
            result = Approximation(action, owner, self.local, self.hidden)
            if result.action:
                action, original, owner = result.action, result.original, self._owner(result.action)
        if owner is None and not ir.written(action):  # any node can do nothing
            node = ir.Binder("node__free", self.node, ir.SortDomain(self.node))
            action, owner = replace(action, parameters=(*action.parameters, node)), node.as_name
        if owner is None:
            raise Unmet(f"`{action.name}` belongs to no node", action.place, Fix.ONE_NODE)
        if names := _used(action) & self.hidden:
            found = f"`{action.name}` needs more of `{min(names)}` than single values"
            raise Unmet(found, action.place, Fix.NONE)
        if self._uses_unknown(action, owner):
            raise Unmet(f"`{action.name}` reads another node", action.place, Fix.ASK_BY_MESSAGE)
        receipt, receives = self._receipt(action)
        return NodeAction(action, owner, receipt, receives, _used(action) & self.shared, original)

    def _owner(self, action: ir.Action) -> ir.Expr | None:
        try:
            return self._locality.owner(action)
        except Rejected as reason:
            raise Unmet(str(reason), action.place, Fix.ONE_NODE) from None

    def _uses_unknown(self, action: ir.Action, owner: ir.Expr | None) -> bool:
        return bool(_used(action) & self.hidden or self._locality.of_action(action, owner).view)

    def _receipt(self, action: ir.Action) -> tuple[ir.Binder | None, str]:
        """The only read of messages must choose a parameter. So more messages disable nothing."""
        items = ir.walk(action)
        for item in items:
            if isinstance(item, ir.Store | ir.Remove) and item.variable in self.messages:
                raise Unmet(
                    f"`{action.name}` does more than add to `{item.variable}`",
                    item.place,
                    Fix.ONLY_SEND,
                )
        reads = [x for x in items if isinstance(x, ir.Read) and x.variable in self.messages]
        if not reads:
            return None, ""
        chosen = [p for p in action.parameters if p.domain == ir.SetDomain(reads[0])]
        if len(reads) > 1 or not chosen:
            raise Unmet(
                f"`{action.name}` does more than receive one message", action.place, Fix.ONE_MESSAGE
            )
        return chosen[0], reads[0].variable

    def _groups(self) -> list[InvariantGroup]:
        members: dict[InvariantGroup, list[ir.Property]] = {}
        for each in self.invariants:
            reads = self._locality.of_conjuncts(conjuncts(each.body, {}))
            if reads.nodes > 2:
                raise Unmet(
                    f"`{each.name}` relates more than two nodes", each.place, Fix.CHECK_APART
                )
            if reads.nodes == 2 and any(map(self.names_peers, reads.view)):
                raise Unmet(
                    f"`{each.name}` relates two nodes that name other nodes",
                    each.place,
                    Fix.CHECK_APART,
                )
            shared = frozenset(ir.reads(each.body) & self.shared)
            is_alone = reads.nodes == 1 and not shared
            group = InvariantGroup(reads.nodes, self.local if is_alone else reads.view, shared)
            members.setdefault(group, []).append(each)
        # These two also test that all values are within their types.
        members.setdefault(InvariantGroup(1, self.local, frozenset()), [])
        members.setdefault(InvariantGroup(0, frozenset(), self.shared), [])
        return [replace(group, invariants=tuple(each)) for group, each in members.items()]

    def names_peers(self, name: str) -> bool:
        """Whether the entry of a node in a local variable may name another node."""
        variable = self.protocol.ir.variable(name)
        return self.node in variable.keys[1:] or self.node in sorts_of(variable.value_type)


def _used(action: ir.Action) -> frozenset[str]:
    return frozenset(ir.reads(action) | ir.written(action))
