"""Checks a whole protocol beyond its types.

Variables must have initial values, and history variables must influence nothing.
"""

from __future__ import annotations

from collections.abc import Iterator

from ionian.spec.language import ir
from ionian.spec.language.errors import SpecError

_ACTIONS = "only properties and other history variables may read a variable marked History[...]"


def check_protocol(protocol: ir.ProtocolIR) -> None:
    """Refuse variables without an initial value and history that guards or other variables read."""
    for item in ir.walk_all((*protocol.init.parameters, *protocol.init.body)):
        if isinstance(item, ir.Read):
            if protocol.variable(item.variable).channels:
                raise item.place.error(
                    f"`init` cannot use the channels `{item.variable}`, which start empty; "
                    "send in an action"
                )
            raise item.place.error(
                f"`init` cannot read `self.{item.variable}`; write the initial value itself"
            )
    assigned = _assigned(protocol.init.body)
    if unset := [v for v in protocol.variables if v.name not in assigned]:
        message = (
            "`init` does not set the variable `{0}`; add `self.{0} = ...` to it, outside any `if`"
        )
        raise SpecError.of(v.place.error(message.format(v.name)) for v in unset)
    history = {v.name for v in protocol.variables if v.kind == "history"}
    if history:
        for action in protocol.actions:
            for binder in action.parameters:
                if found := _reads(binder.domain, history, {}):
                    raise action.place.error(
                        f"the parameter `{binder.name}` is taken from the history variable "
                        f"`{found}`; {_ACTIONS}"
                    )
            _check_history(action.body, history, ghost=False, tainted={})


def _assigned(body: tuple[ir.Statement, ...]) -> set[str]:
    """The variables that statements assign as a whole on every path."""
    found: set[str] = set()
    for statement in body:
        match statement:
            case ir.Store(variable=variable, keys=()):
                found.add(variable)
            case ir.If(then=then, otherwise=otherwise):
                found |= _assigned(then) & _assigned(otherwise)
            case ir.Perform(procedure=procedure):
                found |= _assigned(procedure.body)
    return found


def _named(found: str) -> str:
    """The part of an error message that says which name reads history.

    If the statement reads none itself, it points to the `if` around it.
    """
    return f" (`{found}`)" if found else ", through the `if` around it"


def _reads(node: object, history: set[str], tainted: dict[str, str]) -> str:
    """A history variable that an expression reads, also through a local name. Empty if none."""
    for item in ir.walk(node):
        if isinstance(item, ir.Read) and item.variable in history:
            return item.variable
        if isinstance(item, ir.Name) and item.name in tainted:
            return tainted[item.name]
    return ""


def _check_history(
    body: tuple[ir.Statement, ...], history: set[str], ghost: bool, tainted: dict[str, str]
) -> None:
    """Walk statements in order; `ghost` inside a branch whose condition reads history."""
    for statement in body:
        match statement:
            case ir.Let(name=name, value=value):
                if found := _reads(value, history, tainted):
                    tainted[name] = found
            case ir.Require(condition=condition):
                found = _reads(condition, history, tainted)
                if found or ghost:
                    raise statement.place.error(
                        f"this guard depends on history{_named(found)}; {_ACTIONS}"
                    )
            case (
                ir.Store(variable=variable)
                | ir.Insert(variable=variable)
                | ir.Remove(variable=variable)
            ):
                found = _reads(statement, history, tainted)
                if variable not in history and (found or ghost):
                    raise statement.place.error(
                        f"the new value of `{variable}` depends on history{_named(found)}; "
                        f"{_ACTIONS}"
                    )
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                inner = ghost or bool(_reads(condition, history, tainted))
                _check_history(then, history, inner, dict(tainted))
                _check_history(otherwise, history, inner, dict(tainted))
            case ir.ForEach(body=inner_body):
                _check_history(inner_body, history, ghost, dict(tainted))
            case ir.Perform(procedure=procedure, arguments=arguments):
                inner_tainted = {
                    p: read
                    for (p, _), a in zip(procedure.parameters, arguments, strict=True)
                    if (read := _reads(a, history, tainted))
                }
                _check_history(procedure.body, history, ghost, inner_tainted)


def order_dependent(binder: str, body: tuple[ir.Statement, ...]) -> str | None:
    """A variable that makes a loop's result depend on the order of its iterations, or None.

    A variable is harmless if the loop only reads it, only adds members, or only removes members. It
    is also harmless if every access has the loop's element at the same position of the key.
    """
    changes: dict[str, set[type[object]]] = {}
    places: dict[str, set[int]] = {}
    for item, own in accesses(body, frozenset({binder})):
        places[item.variable] = places.get(item.variable, own) & own
        changes.setdefault(item.variable, set()).add(type(item))
    for variable, kinds in changes.items():
        if kinds != {ir.Read} and kinds not in ({ir.Insert}, {ir.Remove}) and not places[variable]:
            return variable
    return None


def accesses(
    nodes: tuple[object, ...], own: frozenset[str]
) -> Iterator[tuple[ir.Read | ir.Store | ir.Insert | ir.Remove, set[int]]]:
    """All reads and writes of variables.

    Each has the positions in its key that hold the loop's element, whose names are `own`.
    """
    for item in (found for node in nodes for found in ir.walk(node, into_helpers=False)):
        match item:
            case (
                ir.Read(keys=keys)
                | ir.Store(keys=keys)
                | ir.Insert(keys=keys)
                | ir.Remove(keys=keys)
            ):
                yield (
                    item,
                    {
                        i
                        for i, key in enumerate(keys)
                        if isinstance(key, ir.Name) and key.name in own
                    },
                )
            case ir.Call(helper=helper, arguments=arguments):
                yield from accesses((helper.body,), _passed_on(helper.parameters, arguments, own))
            case ir.Perform(procedure=procedure, arguments=arguments):
                yield from accesses(
                    procedure.body, _passed_on(procedure.parameters, arguments, own)
                )


def _passed_on(
    parameters: tuple[tuple[str, object], ...], arguments: tuple[ir.Expr, ...], own: frozenset[str]
) -> frozenset[str]:
    return frozenset(
        name
        for (name, _), a in zip(parameters, arguments, strict=True)
        if isinstance(a, ir.Name) and a.name in own
    )
