"""Parses a protocol's actions, and finds the values that their parameters range over."""

import ast
import dataclasses
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.declarations.captions import read_caption
from ionian.language.introspection.functions import Definition
from ionian.language.parsing.body_parser import BodyParser
from ionian.language.parsing.context import map_form
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import Environment
from ionian.language.parsing.signatures import annotation_of, check_signature, parameter_type
from ionian.language.parsing.statements.inherited import action_body, parameter_names
from ionian.language.parsing.statements.loops import refuse_members_beyond_scope
from ionian.language.parsing.tuples import is_name
from ionian.language.scope_bounds.flow import Change
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.source import Source, docstring
from ionian.language.types import (
    KeyType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    TupleType,
    Type,
    WindowType,
    closure,
)


def parse_action(definitions: Definitions, method: Definition) -> ir.Action:
    """The IR of an action, or of `init`."""
    source, tree = method.source, method.tree
    check_signature(source, tree)
    arguments = tree.args.args
    if tree.returns is not None and ast.unparse(tree.returns) != "None":
        problem = f"the action `{tree.name}` returns {ast.unparse(tree.returns)}"
        source.error(tree.returns, problem, "an action returns nothing: write `-> None`")
    env = Environment({arguments[0].arg: False}, in_action=True, writable=True, method=method)
    annotated = [(a.arg, annotation_of(source, a)) for a in arguments[1:]]
    types = [parameter_type(source, node, definitions.quorums) for _, node in annotated]
    names = [env.bind(name, type_) for (name, _), (type_, _) in zip(annotated, types, strict=True)]
    errors = len(definitions.errors)
    body = action_body(method, BodyParser(source, definitions, env))
    parameters: list[ir.Binder] = []
    for (_, node), name, (type_, domain) in zip(annotated, names, types, strict=True):
        chosen = domain or _membership_domain(body, name, [p.name for p in parameters])
        if chosen is None and method.kind == "init":
            chosen = _any_value(source, node, name, type_)
        chosen = chosen or _implied_domain(body, name, [p.name for p in parameters])
        if chosen is None:
            if definitions.errors[errors:]:
                # The refused line may be the guard that gives the parameter its values.
                raise definitions.errors[errors]
            problem = f"the parameter `{name}: {type_}` would range over every possible {type_}"
            source.error(node, problem, _instead_of_parameter(name, type_, body))
        parameters.append(ir.Binder(name, type_, chosen))
    _check_shared_maps(definitions, body)
    if method.kind == "init":
        body = _without_reads(body, Inliner((), env.taken))
    doc, place = docstring(tree), source.place(tree)
    action = ir.Action(tree.name, tuple(parameters), tuple(body), doc, place, _caption(method))
    refuse_members_beyond_scope(action, definitions.loops_over_sets)
    return action


def _without_reads(body: list[ir.Statement], inliner: Inliner) -> list[ir.Statement]:
    """`init` has no state to read, so it computes the value of a variable again."""
    values: dict[str, ir.Expr] = {}

    def inlined(node: Any) -> Any:
        node = with_parts(node, inlined)
        if not isinstance(node, ir.Read) or node.variable not in values:
            return node
        value = inliner.copy(values[node.variable])
        if not node.keys:
            return replace(value, notes=(*value.notes, *node.notes))
        if not isinstance(value, ir.MapComprehension) or ir.may_leave_scope(*body):
            return node  # the key may be beyond the scope
        keys = zip(value.binders, node.keys, strict=True)
        lets = [ir.Let(name=binder.name, value=key) for binder, key in keys]
        return replace(ir.below(lets, value.value), notes=node.notes)

    statements = []
    for line in body:
        for variable in ir.written(line):
            values.pop(variable, None)
        statements.append(new := inlined(line))
        if isinstance(new, ir.Store) and not new.keys:
            values[new.variable] = new.value
    return statements


def _any_value(source: Source, node: ast.expr, name: str, type_: Type) -> ir.Domain:
    """The domain of a parameter of `init` that is a map, a record or another compound value."""
    for part in closure([type_]):
        is_wide_set = isinstance(part, SetType) and len(closure([part.of])) > 1
        fields = dataclasses.fields(part.cls) if isinstance(part, RecordType) else ()
        has_constant = not all(field.init for field in fields)
        if is_wide_set or has_constant or isinstance(part, SeqType | WindowType):
            problem = f"the parameter `{name}: {type_}` would range over every possible {part}"
            source.error(node, problem, "choose its parts as parameters, and build it from them")
    return ir.TypeDomain(type_)


def _instead_of_parameter(name: str, type_: Type, body: list[ir.Statement]) -> str:
    """What to write instead of a parameter of an action that has too many values."""
    if isinstance(type_, MapType):
        return "only `init` can choose a whole map; let an action choose one key and its value"
    if isinstance(type_, OptionType) and isinstance(type_.of, KeyType):
        return f"write {name}: {type_.of}, and another parameter of type bool for None"
    if isinstance(type_, SetType):
        return (
            "choose the senders as `q: Quorum[Node]`, and select their messages from the variable"
        )
    if isinstance(type_, TupleType):
        return (
            f"take each value as a parameter, or start with require({name} in self.x) for a set x"
        )
    if isinstance(type_, RecordType) and _is_tested_by_helper(name, body):
        fields = ", ".join(f"{field}: {of}" for field, of in type_.fields)
        made = f"{type_}({', '.join(field for field, _ in type_.fields)})"
        return f"take its fields as parameters ({fields}), and begin with {name} = {made}"
    return f"start the action with require({name} in self.x), where x is a set of them"


def _is_tested_by_helper(name: str, body: list[ir.Statement]) -> bool:
    """Whether an action begins with a guard such as `require(e in EDGES)`."""
    match body:
        case [ir.Require(condition=ir.Call(arguments=[ir.Name(name=tested), *_])), *_]:
            return tested == name
    return False


def _check_shared_maps(definitions: Definitions, body: list[ir.Statement]) -> None:
    """Refuse a change of an entry after `self.x = c`: under CPython, it would also change c."""
    if not definitions.shared_maps:
        return
    writes = [s for s in ir.walk_all(tuple(body)) if isinstance(s, Change)]
    changed = {statement.variable for statement in writes if statement.keys}
    for statement in writes:
        name = definitions.shared_maps.get(statement.place)
        if name and statement.variable in changed:
            copy_ = map_form(definitions.variables[statement.variable].type, name)
            problem = f"this step also changes an entry of `{statement.variable}`"
            raise statement.place.error(f"{problem}, so it needs a copy of `{name}`; write {copy_}")


def _caption(method: Definition) -> str:
    """An action's caption.

    An action without one inherits it from the action that it extends, if their parameters match.
    """
    own = read_caption(method.source, method.tree) if method.kind == "action" else ""
    if own or method.above is None or parameter_names(method.above) != parameter_names(method):
        return own
    return _caption(method.above)


def _membership_domain(body: list[ir.Statement], name: str, earlier: list[str]) -> ir.Domain | None:
    """The state set that `require(name in self.set)` draws a parameter from.

    The guard becomes the domain. No statement before it may change the set.
    """
    changed: set[str] = set()
    for i, statement in enumerate(body):
        match statement:
            case ir.Require(
                condition=ir.Member(element=element, set=ir.Read() as members), rule=""
            ) if is_name(element, name) and members.variable not in changed:
                if all(isinstance(key, ir.Name) and key.name in earlier for key in members.keys):
                    del body[i]
                    return ir.SetDomain(members)
        changed |= ir.written(statement)
    return None


def _implied_domain(body: list[ir.Statement], name: str, earlier: list[str]) -> ir.Domain | None:
    """The domain from a guard such as `m in self.sent and ...`, or `m in some` for a subset."""
    locals_: dict[str, ir.Expr] = {}
    tried: list[ir.Statement] = []
    for position, statement in enumerate(body):
        match statement:
            case ir.Require(condition=ir.Junction(operator="and", operands=tests), rule=""):
                guards = [replace(statement, condition=test) for test in tests]
                body[position : position + 1] = guards
                direct = _membership_domain(body, name, earlier)
                return direct or _implied_domain(body, name, earlier)
            case ir.Require(condition=ir.Member() as test):
                wider = replace(test, set=_superset(test.set, locals_))
                tried.append(replace(statement, condition=wider))
            case ir.Let():
                locals_[statement.name] = statement.value
            case _:
                tried.append(statement)
    return _membership_domain(tried, name, earlier)


def _superset(members: ir.Expr, locals_: dict[str, ir.Expr]) -> ir.Expr:
    """The set from which an expression selects its members."""
    match members:
        case ir.Name(name=name) if name in locals_:
            return _superset(locals_[name], locals_)
        case ir.SetComprehension(
            element=ir.Name(name=name), binders=[ir.Binder(domain=ir.SetDomain(set=whole)) as only]
        ) if name == only.name:
            return _superset(whole, locals_)
        case ir.Call(helper=helper):
            result = _superset(helper.body, {})
            return result if isinstance(result, ir.Read) and not result.keys else members
    return members
