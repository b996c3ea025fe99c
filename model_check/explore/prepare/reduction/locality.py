"""Finds in the IR which node owns each step, and how many nodes each property relates.

The search over boxes (`search/boxes/`) requires this analysis. A variable is *local* if its
first key is a node, and *shared* if it is neither local nor a set of messages.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.types import KeyType
from ionian.language.unedited import is_unedited
from ionian.model_check.explore.prepare.reduction.monotone import ranges_over
from ionian.spec.language import IonianError

type Term = tuple[str, ...]
"""An expression that names one node throughout: a parameter or a bound name, then some fields."""
type Names = Mapping[str, Term]
ANY_NODE: Term = ("any node",)
_SHARED: Term = ("shared variables",)
_ACCESSES = (ir.Read, ir.Store, ir.Insert, ir.Remove)


class NotLocal(IonianError):
    """Boxes do not apply, so the search enumerates states. The message gives the reason."""


class Unsuited(NotLocal):
    """One place of the spec is the reason. `instead` says what to write there."""

    def __init__(self, reason: str, place: ir.Place, instead: str) -> None:
        super().__init__(reason)
        self.place, self.instead = place, instead


@dataclass(frozen=True)
class Owned:
    """An action that changes at most one node, its `owner`."""

    action: ir.Action
    owner: Term | None
    receives: bool
    foreign: frozenset[str] = frozenset()
    """The local variables that it may read of other nodes. If there are any, it is *joint*."""
    relaxed: ir.Action | None = None
    """A joint action without its guards on other nodes, if nothing else reads these nodes."""
    may_be_relaxed: bool = False
    """Whether `relaxed` may replace the action: the dropped guards are always defined."""
    needs_several: bool = False
    """Whether one step may need several messages, such as a quorum of replies."""


@dataclass(frozen=True)
class Reach:
    """What a property reads. One conjunct reads at most `nodes` nodes; None means all."""

    local: frozenset[str]
    reads_shared: bool
    nodes: int | None
    is_narrow: bool
    """Whether each conjunct reads either one node or the shared variables."""
    reads_messages: bool = False


class Locality:
    """The split of a spec by one sort. Raises NotLocal if an action does not fit."""

    def __init__(self, spec: ir.ProtocolIR, node: KeyType, sent: frozenset[str]) -> None:
        self.node, self.sent = node, sent
        self.local = frozenset(v.name for v in spec.variables if v.keys[:1] == (node,))
        self.shared = frozenset(v.name for v in spec.variables) - self.local - sent
        self.actions = [self._owned(action) for action in spec.actions]
        self.joint = [owned for owned in self.actions if owned.foreign]
        changes = (ir.written(owned.action) for owned in self.actions if not owned.foreign)
        if not any(names & self.local and not names & self.shared for names in changes):
            raise NotLocal("no action is local to one node")

    @classmethod
    def of(cls, spec: ir.ProtocolIR, sent: frozenset[str]) -> Locality:
        """The split by the sort that is the first key of most variables, among those that fit."""
        reasons = []
        for node, _ in Counter(v.keys[0] for v in spec.variables if v.keys).most_common():
            try:
                return cls(spec, node, sent)
            except NotLocal as reason:
                reasons.append(reason)
        raise reasons[0] if reasons else NotLocal("no variable is a map from nodes")

    def touches_shared(self, action: ir.Action) -> bool:
        """Whether an action reads or writes a shared variable."""
        return bool((ir.reads(action) | ir.written(action)) & self.shared)

    def reach(self, body: ir.Expr, *, negated: bool) -> Reach:
        """The reach of a property. That of a witness is the reach of its negation."""
        conjuncts, read = self._conjuncts(body, {}, negated), ir.reads(body)
        is_open = any(ANY_NODE in terms for terms in conjuncts)
        return Reach(
            local=self.local & read,
            reads_shared=bool(self.shared & read),
            nodes=None if is_open else max(len(terms - {_SHARED}) for terms in conjuncts),
            is_narrow=not is_open and all(len(terms) <= 1 for terms in conjuncts),
            reads_messages=bool(self.sent & read),
        )

    def reach_of_mapping(self, mapping: ir.Refinement) -> Reach:
        """A step of the abstract protocol may depend on all that the mapping reads."""
        local = self.local & ir.reads(*(value for _, value in mapping.assignments))
        return Reach(local, True, None if local else 0, not local)

    def _owned(self, action: ir.Action) -> Owned:
        names = _within(action.body, {p.name: (p.name,) for p in action.parameters})
        uses = list(self._uses((*action.parameters, *action.body), names))
        changed = {use.node for use in uses if use.writes}
        if len(changed) > 1 or ANY_NODE in changed:
            place = _own_place(action, [use.place for use in uses if use.writes])
            instead = "change one node that a parameter names, and send the others a message"
            raise Unsuited(f"`{action.name}` may change several nodes", place, instead)
        owner = min(changed or {use.node for use in uses} - {ANY_NODE}, default=None)
        foreign = frozenset(use.variable for use in uses if use.node != owner)
        read = [x for x in ir.walk(action) if isinstance(x, ir.Read) and x.variable in self.sent]
        several = bool(read) and (len(read) > 1 or not _receives_one(action, read[0].variable))
        owned = Owned(action, owner, bool(read), foreign, needs_several=several)
        if foreign and owned.receives:
            place = _own_place(action, [use.place for use in uses if use.node != owner])
            instead = "put what the receiver needs into the message, or into its own variables"
            raise Unsuited(f"`{action.name}` reads both a message and another node", place, instead)
        return self._with_relaxed(owned, names) if foreign and owner else owned

    def _with_relaxed(self, owned: Owned, names: Names) -> Owned:
        def is_foreign(part: object) -> bool:
            return any(use.node != owned.owner for use in self._uses((part,), names))

        action = owned.action
        lost = list(filter(is_foreign, (*action.parameters, *action.body)))
        partial = [part for part in lost if ir.may_lack_value(part) or ir.may_leave_scope(part)]
        # A later guard must not hide that a dropped one is undefined.
        is_last = all(part is action.body[-1] for part in partial)
        if not is_last or not all(isinstance(part, ir.Require) for part in lost):
            return owned
        relaxed = replace(action, body=tuple(s for s in action.body if not is_foreign(s)))
        return replace(owned, relaxed=relaxed, may_be_relaxed=not partial)

    def _uses(self, parts: Iterable[object], names: Names) -> Iterator[_Use]:
        """All accesses to local variables, those of helpers included."""
        for item in (x for part in parts for x in ir.walk(part, into_helpers=False)):
            if isinstance(item, _ACCESSES) and item.variable in self.local:
                node = _term(item.keys[0], names) if item.keys else ANY_NODE
                yield _Use(item.variable, node, not isinstance(item, ir.Read), item.place)
            elif isinstance(item, ir.Call | ir.Perform):
                body = (item.helper.body,) if isinstance(item, ir.Call) else item.procedure.body
                yield from self._uses(body, _within(body, _passed(item, names)))

    def _terms(self, parts: Sequence[object], names: Names) -> set[Term]:
        """The nodes that some expressions read, and whether they read shared variables."""
        nodes = {use.node for use in self._uses(parts, _within(parts, names))}
        return nodes | {_SHARED} if ir.reads(*parts) & self.shared else nodes

    def _conjuncts(self, e: ir.Expr, names: Names, negated: bool) -> list[set[Term]]:
        """What each conjunct reads, with all that decides whether it is evaluated."""
        every, both = ("any", "or") if negated else ("all", "and")
        match e:
            case ir.Not(operand=operand):
                return self._conjuncts(operand, names, not negated)
            case ir.Junction(operator=operator, operands=operands) if operator == both:
                return [terms for x in operands for terms in self._conjuncts(x, names, negated)]
            case ir.Junction(operands=(*conditions, rest)):
                given = self._terms(conditions, names)
            case ir.Quantifier(operator=operator, binders=binders, body=rest) if operator == every:
                given = set()
                for binder in binders:
                    given |= self._terms([binder.domain], names)
                    names = {**names, binder.name: (f"{binder.name} {id(binder)}",)}
                    given |= self._terms(binder.filters, names)
            case ir.LetIn(name=name, value=value, body=rest):
                given, names = self._terms([value], names), {**names, name: _term(value, names)}
            case ir.Call(helper=helper, arguments=arguments):
                given, names, rest = self._terms(arguments, names), _passed(e, names), helper.body
            case _:
                return [self._terms([e], names)]
        return [given | terms for terms in self._conjuncts(rest, names, negated)]


@dataclass(frozen=True)
class _Use:
    variable: str
    node: Term
    writes: bool
    place: ir.Place


def _own_place(action: ir.Action, places: Sequence[ir.Place]) -> ir.Place:
    """Among some places in an action, one that the user can change."""
    return next((place for place in places if not is_unedited(place.file)), action.place)


def _term(e: ir.Expr, names: Names) -> Term:
    match e:
        case ir.Name(name=name):
            return names.get(name, ANY_NODE)
        case ir.Field(record=record, name=name) if (whole := _term(record, names)) != ANY_NODE:
            return (*whole, name)
    return ANY_NODE


def _passed(call: ir.Call | ir.Perform, names: Names) -> Names:
    """The terms of a helper's parameters."""
    callee = call.helper if isinstance(call, ir.Call) else call.procedure
    pairs = zip(callee.parameters, call.arguments, strict=True)
    return {name: _term(argument, names) for (name, _), argument in pairs}


def _within(body: Sequence[object], outer: Names) -> Names:
    """The names that denote one term throughout a body. A name that is bound twice does not."""
    items = (x for part in body for x in ir.walk(part, into_helpers=False))
    bound = [x for x in items if isinstance(x, ir.Binder | ir.Let | ir.LetIn)]
    times = Counter([*outer, *(x.name for x in bound)])
    names = {name: term for name, term in outer.items() if times[name] == 1}
    for x in bound:
        if times[x.name] == 1 and not isinstance(x, ir.Binder):
            names[x.name] = _term(x.value, names)
    return names


def _receives_one(action: ir.Action, variable: str) -> bool:
    """Whether the only read of a set of messages is satisfied by one member."""
    is_parameter = any(ranges_over(p, variable) for p in action.parameters)
    return is_parameter or any(_asks_for_one(s, variable) for s in action.body)


def _asks_for_one(statement: ir.Statement, variable: str) -> bool:
    """Whether a statement is a guard that one member of a set satisfies."""
    match statement:
        case ir.Require(condition=ir.Member(set=ir.Read(variable=name))):
            return name == variable
        case ir.Require(condition=ir.Quantifier(operator="any", binders=binders)):
            return any(ranges_over(binder, variable) for binder in binders)
    return False
