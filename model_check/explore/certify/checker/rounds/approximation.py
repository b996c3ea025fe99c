"""Rewrites an action so that it reads no other node, and uses no hidden variable.

Such a read is *unknown*. Where an effect of the action depends on one, it becomes a free parameter:

    require(self.term[n] < self.term[p])        require(self.term[n] < x)
    require(self.role[p] == Role.LEADER)
    self.term[n] = self.term[p]                 self.term[n] = x

Any other guard with an unknown read is dropped, and so is each change of a hidden variable.
`Conditions.approximations_keep_steps` proves that the result has all steps of the original.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.flow import Change, given
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import (
    BOOL,
    BoolType,
    EnumType,
    OptionType,
    RecordType,
    SetType,
    SortType,
)
from ionian.model_check.explore.common.ir_copies import Copier


@dataclass(frozen=True)
class Original:
    """An action of the spec that is approximated."""

    action: ir.Action
    annotated: ir.Action
    """The same action, which also assigns to each free parameter the value that it replaces."""


class Approximation:
    """`action` is the result. It is None if an effect needs what no parameter can represent."""

    def __init__(
        self,
        action: ir.Action,
        owner: ir.Expr | None,
        local: frozenset[str],
        hidden: frozenset[str],
    ) -> None:
        self._local, self._hidden, self._owner = local, hidden, owner
        self._copier = Copier("free")
        self._aliases: dict[str, ir.Expr] = {}
        self._free: dict[ir.Expr, ir.Binder] = {}
        self._free_names: set[str] = set()
        self._assignments: list[ir.Let] = []
        self._unknown: set[str] = set()
        """The names that the result lacks."""
        self._once = {parameter.name for parameter in action.parameters}
        """The names that have only one value in a step."""
        for parameter in filter(self._is_unknown, action.parameters):
            self._unknown.add(parameter.name)
        self._owner = owner and self._named(owner)
        annotated = replace(action, body=tuple(self._annotated(action.body)))
        self.original = Original(action, annotated)
        self._unknown |= self._free_names - self._needed(annotated)
        body = tuple(self._sliced(annotated.body))
        parameters = (*action.parameters, *self._free.values())
        known = tuple(each for each in parameters if each.name not in self._unknown)
        result = replace(action, parameters=known, body=body)
        self.action = None if self._is_unknown(result) else result

    def _is_unknown(self, node: object) -> bool:
        for item in ir.walk(node):
            match item:
                case ir.Name() if item.name in self._unknown:
                    return True
                case ir.Read() if item.variable in self._hidden:
                    return True
                case ir.Read() if item.variable in self._local and item.keys[:1] != (self._owner,):
                    return True
        return False

    # --- Naming the unknown values

    def _annotated(self, body: Iterable[ir.Statement], loops: bool = False) -> list[ir.Statement]:
        block: list[ir.Statement] = []
        for s in body:
            match s:
                case ir.Perform():
                    block += self._annotated(self._copier.performed(s), loops)
                case ir.Let() if _is_term(s.value):
                    self._aliases[s.name] = self._inlined(s.value)
                case ir.ForEach():
                    block.append(replace(s, body=tuple(self._annotated(s.body, loops=True))))
                case ir.If():
                    condition = self._named(self._inlined(s.condition))
                    block += self._taken_assignments()
                    then = tuple(self._annotated(s.then, loops))
                    otherwise = tuple(self._annotated(s.otherwise, loops))
                    block.append(replace(s, condition=condition, then=then, otherwise=otherwise))
                case _:
                    new = self._named(self._inlined(s))
                    if ir.written(s) - self._hidden:
                        new = self._named(new, compound=True)
                    block += (*self._taken_assignments(), new)
                    if isinstance(new, ir.Let) and not loops:
                        self._once.add(new.name)
                    if isinstance(new, ir.Let) and self._is_unknown(new):
                        self._unknown.add(new.name)
        return block

    def _taken_assignments(self) -> list[ir.Let]:
        taken, self._assignments = self._assignments, []
        return taken

    def _inlined(self, node: Any) -> Any:
        """A node without helpers and aliases, so that each read shows whose variable it is."""
        match node:
            case ir.Call():
                return self._inlined(self._copier.opened(node))
            case ir.LetIn() if _is_term(node.value):
                self._aliases[node.name] = self._inlined(node.value)
                return self._inlined(node.body)
            case ir.Name():
                return self._aliases.get(node.name, node)
        return with_parts(node, self._inlined)

    def _named(self, node: Any, compound: bool = False) -> Any:
        """A node with parameters for its smallest unknown parts that have simple types."""
        node = with_parts(node, lambda part: self._named(part, compound))
        return self._as_parameters(node, compound) if isinstance(node, ir.Expr) else node

    def _as_parameters(self, e: ir.Expr, compound: bool) -> ir.Expr:
        bound = {x.name for x in ir.walk(e) if isinstance(x, ir.Binder | ir.LetIn)}
        may_exceed = e.type != BOOL and ir.may_leave_scope(e)
        if may_exceed or not self._is_unknown(e) or not _names(e) <= bound | self._once:
            return e
        match e.type:
            case SortType() | EnumType() | BoolType():
                return self._parameter(e, ir.SortDomain(e.type))
            case SetType(of=SortType() as sort) if compound:
                return self._parameter(e, ir.SubsetDomain(sort))
            case OptionType(of=of) if compound:
                is_none = self._as_parameters(ir.IsNone(type=BOOL, option=e), compound)
                value = self._as_parameters(ir.Unwrap(type=of, option=e), compound)
                none, some = ir.Const(type=e.type, value=None), ir.Some(type=e.type, value=value)
                return ir.Conditional(type=e.type, condition=is_none, then=none, otherwise=some)
            case RecordType(fields=fields) if compound:
                parts = (ir.Field(type=type_, record=e, name=name) for name, type_ in fields)
                values = tuple(self._as_parameters(part, compound) for part in parts)
                return ir.RecordExpr(type=e.type, fields=values)
        return e

    def _parameter(self, e: ir.Expr, domain: ir.Domain) -> ir.Name:
        """Equal expressions share one, so a guard on it still restricts the effect."""
        binder = self._free.setdefault(e, ir.Binder(self._copier.fresh("any"), e.type, domain))
        self._once.add(binder.name)
        self._free_names.add(binder.name)
        self._assignments.append(ir.Let(name=binder.name, value=e))
        return binder.as_name

    # --- Dropping what no effect needs

    def _needed(self, action: ir.Action) -> set[str]:
        needed = _names(self._owner)
        for s in ir.walk(action):  # this visits the later statements first
            match s:
                case ir.Let() if s.name in needed - self._free_names:
                    needed |= _names(s)
                case ir.If() | ir.Store() | ir.Insert() | ir.Remove() if self._has_effect(s):
                    needed |= _names(s.condition if isinstance(s, ir.If) else s)
        return needed

    def _has_effect(self, s: ir.Statement) -> bool:
        return bool(ir.written(s) - self._hidden)

    def _sliced(self, body: Iterable[ir.Statement]) -> Iterator[ir.Statement]:
        for s in body:
            match s:
                case ir.Let() if s.name in self._free_names:
                    pass
                case ir.Let() if self._is_unknown(s):
                    self._unknown.add(s.name)
                case ir.Require():
                    yield replace(s, condition=self._weakened(s.condition))
                case ir.If() if self._has_effect(s) or not self._is_unknown(s.condition):
                    then, otherwise = (tuple(self._sliced(x)) for x in (s.then, s.otherwise))
                    yield replace(s, then=then, otherwise=otherwise)
                case ir.ForEach():
                    yield replace(s, body=tuple(self._sliced(s.body)))
                case _ if isinstance(s, ir.Let) or self._has_effect(s):
                    yield s
                # The boxes can show that this value is defined, even if the invariants cannot.
                case _ if isinstance(s, Change) and ir.may_lack_value(value := given(s)):
                    if not self._is_unknown(value):
                        yield ir.Let(name=self._copier.fresh("unused"), value=value)

    def _weakened(self, guard: ir.Expr) -> ir.Expr:
        if isinstance(guard, ir.Junction) and guard.operator == "and":
            return with_parts(guard, self._weakened)
        return ir.Const(type=BOOL, value=True) if self._is_unknown(guard) else guard


def _is_term(e: ir.Expr) -> bool:
    return _is_term(e.record) if isinstance(e, ir.Field) else isinstance(e, ir.Name)


def _names(node: object) -> set[str]:
    return {item.name for item in ir.walk(node) if isinstance(item, ir.Name)}
