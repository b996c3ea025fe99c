"""Checks a whole protocol beyond its types.

Variables must have initial values, and history variables must influence nothing.
"""

from collections.abc import Iterator
from typing import NoReturn

from ionian.language import ir
from ionian.language.errors import SpecError

_ACTIONS = "only properties and other history variables may read a variable marked History[...]"


def check_protocol(protocol: ir.ProtocolIR) -> None:
    """Refuse variables without an initial value and history that guards or other variables read."""
    for item in ir.walk_all((*protocol.init.parameters, *protocol.init.body)):
        if isinstance(item, ir.Read):
            problem = f"cannot read `self.{item.variable}`; write the initial value itself"
            if protocol.variable(item.variable).channels:
                channels = f"the channels `{item.variable}`, which start empty"
                problem = f"cannot use {channels}; send in an action"
            raise item.place.error(f"`init` {problem}")
    assigned = _assigned(protocol.init.body)
    if unset := [v for v in protocol.variables if v.name not in assigned]:
        problem = "`init` does not set the variable `{0}`"
        message = problem + "; add `self.{0} = ...` to it, outside any `if`"
        raise SpecError.of(v.place.error(message.format(v.name)) for v in unset)
    history = {v.name for v in protocol.variables if v.kind == "history"}
    for action in protocol.actions if history else ():
        for binder in action.parameters:
            if read := _reads(binder.domain, history, {}):
                problem = f"the parameter `{binder.name}` is taken from the history variable"
                raise action.place.error(f"{problem} `{read}`; {_ACTIONS}")
        _check_history(action.body, history, ghost=False, tainted={})


def _assigned(body: tuple[ir.Statement, ...]) -> set[str]:
    """The variables that statements assign as a whole on every path."""
    variables: set[str] = set()
    for statement in body:
        match statement:
            case ir.Store(variable=variable, keys=()):
                variables.add(variable)
            case ir.If(then=then, otherwise=otherwise):
                variables |= _assigned(then) & _assigned(otherwise)
            case ir.Perform(procedure=procedure):
                variables |= _assigned(procedure.body)
    return variables


def _refuse_history(statement: ir.Statement, what: str, variable: str) -> NoReturn:
    """Refuse a statement that reads a history variable. Without one, an `if` around it does."""
    reason = f" (`{variable}`)" if variable else ", through the `if` around it"
    raise statement.place.error(f"{what} depends on history{reason}; {_ACTIONS}")


def _reads(node: object, history: set[str], tainted: dict[str, str]) -> str:
    """A history variable that an expression reads, also through a local name. Empty if none."""
    for item in ir.walk(node):
        if isinstance(item, ir.Read) and item.variable in history:
            return item.variable
        if isinstance(item, ir.Name) and tainted.get(item.name):
            return tainted[item.name]
    return ""


def _check_history(
    body: tuple[ir.Statement, ...], history: set[str], ghost: bool, tainted: dict[str, str]
) -> None:
    """Walk statements in order; `ghost` inside a branch whose condition reads history."""
    for statement in body:
        match statement:
            case ir.Let(name=name, value=value):
                if read := _reads(value, history, tainted):
                    tainted[name] = read
            case ir.Require(condition=condition):
                read = _reads(condition, history, tainted)
                if read or ghost:
                    _refuse_history(statement, "this guard", read)
            case ir.Store() | ir.Insert() | ir.Remove():
                read = _reads(statement, history, tainted)
                if statement.variable not in history and (read or ghost):
                    _refuse_history(statement, f"the new value of `{statement.variable}`", read)
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                inner = ghost or bool(_reads(condition, history, tainted))
                _check_history(then, history, inner, dict(tainted))
                _check_history(otherwise, history, inner, dict(tainted))
            case ir.ForEach(body=inner_body):
                _check_history(inner_body, history, ghost, dict(tainted))
            case ir.Perform(procedure=procedure, arguments=arguments):
                pairs = zip(procedure.parameters, arguments, strict=True)
                passed = {name: _reads(given, history, tainted) for (name, _), given in pairs}
                _check_history(procedure.body, history, ghost, passed)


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
    for item in (part for node in nodes for part in ir.walk(node, into_helpers=False)):
        match item:
            case ir.Read() | ir.Store() | ir.Insert() | ir.Remove():
                yield item, {i for i, key in enumerate(item.keys) if _is_among(key, own)}
            case ir.Call(helper=helper):
                yield from accesses((helper.body,), _passed_on(helper, item.arguments, own))
            case ir.Perform(procedure=procedure):
                yield from accesses(procedure.body, _passed_on(procedure, item.arguments, own))


def _passed_on(
    callee: ir.Helper | ir.Procedure, arguments: tuple[ir.Expr, ...], own: frozenset[str]
) -> frozenset[str]:
    """The parameters that get the loop's element."""
    pairs = zip(callee.parameters, arguments, strict=True)
    return frozenset(name for (name, _), argument in pairs if _is_among(argument, own))


def _is_among(value: ir.Expr, names: frozenset[str]) -> bool:
    return isinstance(value, ir.Name) and value.name in names
