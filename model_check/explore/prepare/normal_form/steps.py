"""Rewrites the statements of actions, and makes the protocol that a search explores."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, INT, SetType
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.ir_copies import ReadBefore, is_total, uses, with_ir
from ionian.model_check.explore.prepare.normal_form.conditions import Conditions
from ionian.model_check.explore.prepare.normal_form.sets import Sets, Source, joined
from ionian.model_check.explore.saved.options import asked_of
from ionian.model_check.explore.saved.spec_digest import as_saved, spec_digest
from ionian.model_check.shared.running.history import without_history
from ionian.spec.language import Protocol

type Body = tuple[ir.Statement, ...]


def searched(protocol: Protocol, options: Options) -> Protocol:
    """The protocol that a search explores: in normal form, and without ignored history."""
    smaller = without_history(protocol, options.ignored)
    if options.as_written:
        return smaller
    if options.save and options.save.resume:
        # An older search has kept its conditions as they were written, and so must its rest.
        older = _with_normal_sets(smaller, smaller.ir, options.cover, options.with_counts)
        if asked_of(options.save).get("spec digest") == spec_digest(as_saved(older)):
            return older
    return normalized(smaller, options.cover, options.with_counts)


def normalized(protocol: Protocol, cover: bool = False, with_counts: bool = True) -> Protocol:
    """The protocol with the new IR. It is the same object if there is nothing to rewrite."""
    spec, conditions = protocol.ir, Conditions()
    actions = tuple(replace(a, body=conditions.of_statements(a.body)) for a in spec.actions)
    properties = tuple(map(conditions.of_property, spec.properties))
    spec = replace(spec, actions=actions, properties=properties)
    return _with_normal_sets(protocol, spec, cover, with_counts)


def _with_normal_sets(
    protocol: Protocol, spec: ir.ProtocolIR, cover: bool, with_counts: bool
) -> Protocol:
    sets = Sets(protocol.context.sizes)
    actions = tuple(
        _Action(sets, action, cover, with_counts).rewritten() for action in spec.actions
    )
    properties = tuple(with_parts(claim, sets.rewritten) for claim in spec.properties)
    if (actions, properties) == (protocol.ir.actions, protocol.ir.properties):
        return protocol
    return with_ir(protocol, replace(spec, actions=actions, properties=properties))


class _Action:
    """Rewrites one action, statement by statement."""

    def __init__(self, sets: Sets, action: ir.Action, cover: bool, with_counts: bool) -> None:
        self.in_guards = (BOOL, INT) if with_counts else (BOOL,)
        self.sets, self.copier, self.action, self.cover = sets, sets.copier, action, cover
        self.changed: set[str] = set()
        """The variables that the statements so far may have changed."""

    def rewritten(self) -> ir.Action:
        return replace(self.action, body=self._block(self.action.body))

    def _block(self, body: Body) -> Body:
        done: list[ir.Statement] = []
        while body:
            statement, body = body[0], body[1:]
            match statement:
                case ir.Let() if (inlined := self._without_name(statement, body)) is not None:
                    body = inlined
                case ir.Perform() if self._builds_set(statement):
                    body = (*self.copier.performed(statement), *body)
                case _:
                    done += self._statement(statement)
                    self.changed |= ir.written(statement)
        return tuple(done)

    def _builds_set(self, call: ir.Perform) -> bool:
        for item in ir.walk(call):
            is_large = isinstance(item, ir.Expr) and self.sets.is_large(item.type)
            if is_large and not isinstance(item, ir.Read):
                return True
        return False

    def _statement(self, s: ir.Statement) -> Sequence[ir.Statement]:
        match s:
            case ir.Require(condition=condition, rule="") if self._is_repeated(condition):
                return ()
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                before = set(self.changed)
                then = self._block(then)
                self.changed = before
                test, otherwise = self.sets.rewritten(condition), self._block(otherwise)
                return (replace(s, condition=test, then=then, otherwise=otherwise),)
            case ir.ForEach(body=body):
                self.changed |= ir.written(s)
                return (replace(s, body=self._block(body)),)
        s = with_parts(s, self.sets.rewritten)
        if isinstance(s, ir.Store) and not s.keys and self.sets.is_computed(s.value):
            return self._store(s)
        return (s,)

    def _is_repeated(self, guard: ir.Expr) -> bool:
        """Whether a guard only repeats the domain of a parameter, as one from `super()` may."""
        match guard:
            case ir.Member(element=ir.Name(name=name), set=ir.Read(variable=variable) as members):
                domains = {p.name: p.domain for p in self.action.parameters}
                return domains.get(name) == ir.SetDomain(members) and variable not in self.changed
        return False

    # --- Local names

    def _without_name(self, let: ir.Let, rest: Body) -> Body | None:
        """A local set and the statements after it, without its name. None if the name stays."""
        value = let.value
        if not self.sets.is_large(value.type):
            return self._into_guards(let, rest)
        first: Body
        if isinstance(value, ir.SetExpr):
            named = [ir.Let(name=self.copier.fresh(let.name), value=e) for e in value.elements]
            names = tuple(ir.Name(type=each.value.type, name=each.name) for each in named)
            first, value = tuple(named), replace(value, elements=names)
        else:
            first = self._evaluation(self.sets.rewritten(value))
        stale = _read(value) & _changed_before_use(rest, let.name)
        if stale & self.changed:
            return None
        return (*first, *self.copier.substituted(rest, {let.name: self._before(value, stale)}))

    def _into_guards(self, let: ir.Let, rest: Body) -> Body | None:
        """Covering must see that a name such as `voters` only asks for messages in a guard."""
        value = let.value
        if not self.cover or not (value.type in self.in_guards or isinstance(value.type, SetType)):
            return None
        asks = any(isinstance(x, ir.Read) and self.sets.is_large(x.type) for x in ir.walk(value))
        if not asks or not is_total(value) or _read(value) & _changed_before_use(rest, let.name):
            return None
        if not all(isinstance(s, ir.Require | ir.Let) for s in rest if uses(s, let.name)):
            return None
        return self.copier.substituted(rest, {let.name: value})

    def _before(self, node: Any, stale: set[str]) -> Any:
        """An expression that reads some variables as they were before the step."""
        if isinstance(node, ir.Call) and _read(node.helper.body) & stale:
            return self._before(self.copier.opened(node), stale)
        if isinstance(node, ir.Read) and node.variable in stale:
            node = ReadBefore(**vars(node))
        return with_parts(node, lambda part: self._before(part, stale))

    def _evaluation(self, value: ir.Expr) -> Body:
        if is_total(value):
            return ()
        return (ir.Let(name=self.copier.fresh("unused"), value=self.sets.evaluation(value)),)

    # --- Changes of large sets

    def _store(self, s: ir.Store) -> Body:
        value, old = s.value, ir.Read(type=s.value.type, variable=s.variable)
        operands = list(_united(value))
        added = [operand for operand in operands if operand != old]
        if old in operands and not any(s.variable in _read(operand) for operand in added):
            sources = [source for operand in added for source in self.sets.sources(operand)]
            if all(isinstance(b.domain, ir.SortDomain) for x in sources for b in x.binders):
                return (*self._evaluation(value), *(_insertion(s, source) for source in sources))
        if isinstance(value, ir.SetOperation) and value.left == old and value.operator != "&":
            value = replace(value, right=self.sets.as_comprehensions(value.right))
        else:
            value = self.sets.as_comprehensions(value)
        return (*self._evaluation(s.value), replace(s, value=value))


def _insertion(store: ir.Store, source: Source) -> ir.Statement:
    """A statement that adds the members of a source one by one."""
    found: ir.Statement
    found = ir.Insert(variable=store.variable, keys=(), element=source.element, place=store.place)
    for binder in reversed(source.binders):
        body = (_if(binder.filters, found),)
        found = ir.ForEach(binder=replace(binder, filters=()), body=body, place=store.place)
    return _if(source.guards, found)


def _if(tests: Sequence[ir.Expr], then: ir.Statement) -> ir.Statement:
    return ir.If(condition=joined("and", tests), then=(then,), otherwise=()) if tests else then


def _united(e: ir.Expr) -> Iterator[ir.Expr]:
    if isinstance(e, ir.SetOperation) and e.operator == "|":
        yield from (*_united(e.left), *_united(e.right))
    else:
        yield e


def _read(e: ir.Expr) -> set[str]:
    """The variables whose current value an expression reads."""
    return {x.variable for x in ir.walk(e) if type(x) is ir.Read}


def _changed_before_use(body: Body, name: str) -> set[str]:
    """The variables that some statements may change before they last use a name."""
    last = max((i for i, statement in enumerate(body) if uses(statement, name)), default=None)
    if last is None:
        return set()
    found = set[str]().union(*map(ir.written, body[:last]))
    match body[last]:
        case ir.If(then=then, otherwise=otherwise):
            return found | _changed_before_use(then, name) | _changed_before_use(otherwise, name)
        case ir.ForEach() as loop:
            return found | ir.written(loop)
    return found
